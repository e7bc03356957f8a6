//! The user's programs, with workers that follow a script.

mod as_apps;
mod loops;

use windtunnel_engine::client::object::Content;
use windtunnel_engine::client::user_program::{self, Stream};
use windtunnel_engine::kernel::Time;
use windtunnel_engine::world::WorkerCommand;
use windtunnel_engine::world::faults::PAUSE;
use windtunnel_model::ProgramState;

use crate::ProgramCommand;
use crate::testing::programs::*;
use crate::testing::*;

/// Goes back to the moment at which the program has just published its last order.
fn seek_last_order(page: &mut Page) {
    let moments = page.player.playback.timeline.moments().all();
    let last = moments.iter().rfind(|moment| moment.label() == "published").unwrap();
    page.player.dispatch(PlayerCommand::SeekPosition(last.cursor.position));
}

#[test]
fn a_run_is_told_like_any_action_and_comes_to_rest() {
    let mut page = ran(TWO_ORDERS);
    let model = page.player.view_model();
    let program = page.program();
    assert_eq!((program.state, &*page.printed()), (ProgramState::Finished, "ack\nack\nend\n"));
    assert_eq!(
        program.output.text(Stream::Note),
        "localhost:4222 leads to the simulated cluster us-east.\n"
    );
    for sentence in
        ["runs your Python", "publishes to orders.new", "gets the ack", "end of its code"]
    {
        assert_contains(&page.player.all_captions(), sentence);
    }
    assert!(model.playback.at_rest, "a library that only pings is at rest");
    let pill = model.stage.apps.iter().find(|app| app.process == program.process).unwrap();
    assert!(pill.connected_to.is_some());
    assert_eq!(page.player.world().results().count(Count::Acknowledged), 2);
    assert!(page.player.playback.console_output().is_empty());
    let hops = page.player.playback.timeline.hops();
    assert_eq!(hops.iter().filter(|hop| hop.input).count(), 1, "a reply is no action");
    page.player.dispatch(PlayerCommand::Undo);
    let model = page.player.view_model();
    assert!(model.programs.all.is_empty() && !model.playback.can_undo);
}

#[test]
fn calls_of_the_same_kind_are_all_told() {
    let page = ran("connect\norder\norder\norder");
    assert_eq!(page.player.all_captions().matches("gets the ack").count(), 3);
}

#[test]
fn the_caption_says_that_an_answer_is_empty() {
    let mut page = Page::new();
    // Without a body, the service answers with the payload of the request.
    page.enter("audit> nats reply echo");
    page.run_new("connect\nsend PUB echo _INBOX.a.1 0|\nsleep 500");
    assert_contains(&page.player.all_captions(), "python-1 gets an empty reply.");
}

#[test]
fn the_world_stands_still_until_the_reply_comes() {
    let mut page = Page::new();
    let before = page.player.world().now();
    page.start(TWO_ORDERS);
    for command in [
        PlayerCommand::Play,
        PlayerCommand::RunToIdle,
        PlayerCommand::SetPace(Pace::Clock { factor: 1.0 }),
        PlayerCommand::Play,
    ] {
        page.player.dispatch(command);
        for _ in 0..30 {
            assert!(page.player.tick(100.0));
        }
        assert_eq!(page.player.playback.end_time(), before);
    }
    assert_eq!(page.player.view_model().playback.busy.unwrap().what, "Starting Python");
    while page.serve() {}
    assert_eq!(page.printed(), "ack\n", "replies need no ticks");
}

#[test]
fn the_pace_does_not_change_the_run_of_a_program() {
    let end = Page::new().player.world().now() + Span::secs(8);
    let digest = |pace: Pace, tick_ms: f64| {
        let mut page = Page::new();
        page.player.dispatch(PlayerCommand::SetPace(pace));
        page.start(FOR_EVER);
        while page.player.playback.end_time() < end {
            page.serve();
            page.player.tick(tick_ms);
        }
        page.player.dispatch(PlayerCommand::Pause);
        page.go_to(end);
        (page.player.world().digest(), page.printed().lines().count(), page.spawned)
    };
    let usual = digest(Pace::default(), 100.0);
    assert_eq!((usual.1, usual.2), (8, 1));
    assert_eq!(digest(Pace::Clock { factor: 1.0 }, 17.0), usual);
    assert_eq!(digest(Pace::Clock { factor: 100.0 }, 100.0), usual);
}

#[test]
fn stop_interrupts_an_endless_program_in_its_own_worker_and_then_ends_it() {
    let mut page = Page::new();
    page.start(FOR_EVER);
    assert!(!page.play(300), "it keeps playing");
    stop(&mut page);
    page.settle();
    assert!(page.printed().ends_with("ack\ninterrupted\n"), "{}", page.printed());
    assert_eq!((page.spawned, page.workers.len()), (1, 1));
    stop(&mut page);
    page.apply(Input::HealAll);
    assert_eq!((page.program().state, page.workers.len()), (ProgramState::Stopped, 0));
    page.run("print new");
    assert_eq!(page.printed(), "new\n");
}

#[test]
fn a_worker_that_never_replies_can_be_stopped() {
    let mut page = Page::new();
    page.start("connect\nspin");
    assert!(!page.play(20));
    assert_eq!(page.player.view_model().playback.busy.unwrap().what, "python-1 is computing");
    page.dispatch(PlayerCommand::Cancel);
    assert_eq!((page.program().state, page.workers.len()), (ProgramState::Stopped, 0));
}

#[test]
fn the_next_fragment_and_a_file_go_to_the_same_worker() {
    let mut page = ran("connect");
    let Content::File(file) = Content::file("model.pkl", "x") else { unreachable!() };
    page.player.dispatch(PlayerCommand::AddFile(file));
    // Its lookahead passes twenty seconds, and discards them.
    page.player.apply(CRASH.at("checkout"));
    for _ in 0..2 {
        page.run("order");
    }
    assert_eq!((&*page.printed(), page.spawned), ("model.pkl\nack\nack\n", 1));
}

#[test]
fn effects_after_a_blocking_sleep_wait_for_their_time() {
    let start = Page::new().player.world().now();
    let mut page = ran("print a\nblock 2000\nprint b");
    assert_eq!(page.printed(), "a\nb\n");
    page.go_to(start + Span::millis(1_999));
    assert_eq!(page.printed(), "a\n");
}

#[test]
fn a_fault_in_the_past_lets_the_program_go_on_differently() {
    let mut page = ran(TWO_ORDERS);
    let first = page.player.world().digest();
    seek_last_order(&mut page);
    let before = page.printed();
    page.apply(leader_crash(page.player.world()));
    assert!(page.printed().starts_with(&format!("{before}timeout\n")), "{}", page.printed());
    assert_eq!((page.spawned, page.workers.len()), (2, 1));
    page.player.dispatch(PlayerCommand::Undo);
    page.dispatch(PlayerCommand::Last);
    assert_eq!((page.player.world().digest(), page.spawned), (first, 2));
}

#[test]
fn an_action_in_the_past_that_the_program_does_not_notice_needs_no_new_worker() {
    let mut page = ran(TWO_ORDERS);
    seek_last_order(&mut page);
    page.apply(PAUSE.at("checkout"));
    assert_eq!((&*page.printed(), page.spawned), ("ack\nack\nend\n", 1));
}

#[test]
fn a_program_that_does_not_repeat_itself_ends() {
    let mut page = ran("luck\nconnect\norder");
    seek_last_order(&mut page);
    page.apply(CRASH.at("us-east"));
    let program = page.program();
    assert_eq!(program.state, ProgramState::Stopped);
    assert!(program.output.text(Stream::Note).contains("behaved differently when it was replayed"));
}

#[test]
fn a_killed_program_starts_again_with_its_fragments_in_turn() {
    let mut page = ran("connect\norder");
    page.run("print two");
    page.enter("fault crash python-1");
    assert_eq!((page.program().state, page.workers.len()), (ProgramState::Killed, 0));
    page.apply(Input::Restart { process: NAME.to_owned() });
    assert_eq!(page.printed(), "ack\ntwo\n".repeat(2));
}

#[test]
fn a_program_that_is_frozen_during_its_turn_goes_on_when_it_resumes() {
    let mut page = Page::new();
    page.start(TWO_ORDERS);
    page.apply(PAUSE.at(NAME));
    assert_eq!((page.program().state, &*page.printed()), (ProgramState::Paused, ""));
    page.apply(Input::Resume { process: NAME.to_owned() });
    assert_eq!((&*page.printed(), page.spawned), ("ack\nack\nend\n", 1));
}

#[test]
fn several_programs_run_at_once() {
    let mut page = Page::new();
    page.start(FOR_EVER);
    page.play(50);
    page.start(TWO_ORDERS);
    page.go_to(page.player.playback.end_time() + Span::secs(2));
    let programs = page.player.view_model().programs;
    let states: Vec<_> = programs.all.iter().map(|one| (&*one.name, one.state)).collect();
    assert_eq!(states, [(NAME, ProgramState::Running), ("python-2", ProgramState::Finished)]);
    assert_eq!(page.spawned, 2);
}

#[test]
fn a_message_leads_to_the_line_that_sent_it() {
    let mut page = ran(TWO_ORDERS);
    let last = store_of(page.player.world(), US, "ORDERS").last_seq();
    for (seq, line) in [(last - 1, 2), (last, 4)] {
        let message = Entity::Message { cluster: US, stream: "ORDERS".into(), seq };
        page.player.click(message);
        let sender = page.player.view_model().programs.sender;
        assert_eq!(
            sender,
            Some((page.program().process, user_program::Source { fragment: 1, line }))
        );
    }
}

#[test]
fn code_from_a_link_waits_for_run_and_the_world_does_not_wait_for_it() {
    let mut page = Page::new();
    page.start(FOR_EVER);
    page.go_to(page.player.playback.end_time() + Span::millis(2_500));
    let link = SavedRun::decode(&page.player.playback.link().encode()).unwrap();
    let mut other = Page::with_player(open_link(link));
    assert_eq!(other.player.world().digest(), page.player.world().digest());
    assert_eq!(other.player.view_model().notice, None);
    let later = other.player.playback.end_time() + Span::secs(5);
    other.go_to(later);
    other.apply(Input::HealAll);
    assert!(
        other.player.playback.end_time() >= later && other.player.view_model().playback.at_rest
    );
    assert_eq!((other.program().state, other.spawned), (ProgramState::Dormant, 0));
    assert_eq!(other.printed(), "ack\n".repeat(3));
    other.command(ProgramCommand::Continue { program: NAME.to_owned() });
    other.go_to(other.player.playback.end_time() + Span::millis(500));
    // As after a freeze, its first timeout is over at once.
    assert!(other.printed().starts_with("ack\nack\nack\ntimeout\nack\n"), "{}", other.printed());
}

#[test]
fn a_link_has_only_the_code_if_the_replies_do_not_fit() {
    let mut page = ran("connect\norder");
    let noise = windtunnel_engine::kernel::Rng::new(1).base62(5_000);
    let code = format!("sleep 1\nprint {noise}\nsleep 1\nagain");
    page.command(ProgramCommand::Run { program: NAME.to_owned(), code });
    page.go_to(page.player.playback.end_time() + Span::millis(1_800));
    let link = SavedRun::decode(&page.player.playback.link().encode()).unwrap();
    let mut other = Page::with_player(open_link(link.clone()));
    assert!(link.is_reproduced_by(other.player.world()));
    assert_eq!((other.program().fragments.len(), &*other.printed()), (2, ""));
    assert!(!page.player.save(Limits::SAVED).has_only_code, "saved work has more room than a link");
    let exceeded = Limits { bytes: 8_000_000, ..Limits::SAVED };
    let saved = page.player.save(exceeded);
    saved.encode_within(exceeded).unwrap();
    for player in
        [&mut other.player, &mut Player::open(SessionSource::from_saved(saved, None)).unwrap()]
    {
        assert!(player.view_model().notice.unwrap().contains("only its code"));
    }
    other.command(ProgramCommand::Continue { program: NAME.to_owned() });
    other.go_to(other.player.playback.end_time() + Span::millis(20));
    assert!(other.printed().starts_with(&format!("ack\n{noise}\n")));
}

#[test]
fn a_hostile_worker_harms_only_its_own_program() {
    let act = |text: &str| format!(r#"{{"acts":[{text}],"until":0}}"#);
    let output =
        format!(r#"{{"at":0,"act":"output","stream":"stdout","text":"{}"}}"#, "é".repeat(99_999));
    let open = |n| format!(r#"{{"at":0,"act":"open","conn":{n},"host":"","port":0}}"#);
    for (reply, ends) in [
        ("nonsense".to_owned(), true),
        (act(r#"{"at":-1,"act":"close","conn":0}"#), true),
        (act(&vec![r#"{"at":0,"act":"close","conn":0}"#; 50_001].join(",")), true),
        (
            act(
                r#"{"at":0,"act":"done","fragment":0},{"at":0,"act":"done","fragment":4294967295}"#,
            ),
            false,
        ),
        (act(&format!(r#"{},{{"at":0,"act":"bytes","conn":0,"bytes":"AAAA"}}"#, open(0))), false),
        (act(&format!(r#"{{"at":{},"act":"close","conn":9}}"#, Time::MAX.0)), false),
        (act(&(0..99).map(open).collect::<Vec<_>>().join(",")), false),
        (act(&output), false),
    ] {
        let mut page = Page::new();
        let start = page.player.world().now();
        page.start("");
        for _ in 0..5 {
            for command in page.player.take_worker_commands() {
                if let WorkerCommand::Send { worker, .. } = command {
                    page.player.worker_replied(worker, &reply);
                }
            }
            page.player.tick(100.0);
        }
        page.player.dispatch(PlayerCommand::Pause);
        page.player.dispatch(PlayerCommand::Last);
        let program = page.program();
        assert_eq!(program.state == ProgramState::Stopped, ends, "{reply:.80}");
        assert!(program.output.text(Stream::Stdout).len() <= 128 << 10);
        assert!(ends || page.player.playback.end_time() > start, "{reply:.80}");
    }
}

#[test]
fn the_output_shows_where_a_later_fragment_begins() {
    let mut page = ran("print one");
    page.run("print two");
    let output = page.program().output;
    let pieces: Vec<_> = output.pieces().map(|piece| (piece.begins, &*piece.text)).collect();
    assert_eq!(pieces, [(None, "one\n"), (Some(2), ""), (None, "two\n")]);
}

#[test]
fn a_running_program_and_its_stream_stay_in_view() {
    let mut page = Page::new();
    page.start(TWO_ORDERS);
    let app = Entity::App(page.player.world().process(NAME).unwrap());
    assert_eq!(page.player.view_model().entities_to_show()[0], app);
    page.settle();
    seek_last_order(&mut page);
    let wanted = [stream_in(US, "ORDERS"), app];
    // Most of these moments are about servers.
    for _ in 0..4 {
        assert!(page.player.view_model().entities_to_show().starts_with(&wanted));
        page.player.dispatch(PlayerCommand::StepBack);
    }
}
