//! Programs as applications: on the stage, at the console, and in the flow of time.

use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::world::faults::{CUT, partition};
use windtunnel_model::{LinkState, ProgramState};

use super::*;

/// Returns the program's links on the stage: the server, the state, and whether it is connected there.
fn program_links(page: &mut Page) -> Vec<(ProcId, LinkState, bool)> {
    let process = page.program().process;
    let model = page.player.view_model();
    let own = model.stage.links.iter().filter(|line| line.ends[0] == process);
    own.map(|line| (line.ends[1], line.state, line.connected)).collect()
}

#[test]
fn the_line_of_a_program_stays_with_its_last_server() {
    let mut page = ran("connect");
    page.player.dispatch(PlayerCommand::Fold(US));
    page.run_new("connect");
    let ends = |page: &mut Page| {
        page.player.stage().links.iter().map(|line| line.ends).collect::<Vec<_>>()
    };
    let before = ends(&mut page);
    stop(&mut page);
    page.apply(CRASH.at("python-2"));
    assert_eq!(ends(&mut page), before);
    assert!(!program_links(&mut page)[0].2);
}

#[test]
fn isolating_a_program_is_one_fault_that_leaves_the_regions_joined() {
    let mut page = Page::with_player(open_playground("empty-regions"));
    page.run_new("connect");
    let parties = page.player.view_model().faults.parties.clone();
    let (own, others): (Vec<String>, _) = parties.into_iter().partition(|name| name == NAME);
    page.apply(Input::Fault(partition(&[own, others], false)));
    let model = page.player.view_model();
    let [fault] = &model.faults.active[..] else { panic!("{:?}", model.faults.active) };
    assert!(fault.text.starts_with("python-1 is cut off from"), "{}", fault.text);
    let mut captions = model.playback.events.iter().filter_map(|moment| moment.caption.as_ref());
    assert!(captions.any(|caption| caption.contains("links to python-1 are cut")));
    page.run("order");
    assert_eq!(page.printed(), "timeout\n");
}

#[test]
fn the_cut_link_of_a_program_is_drawn_and_the_heal_is_told() {
    let mut page = ran("connect");
    page.player.dispatch(PlayerCommand::Fold(US));
    let first = program_links(&mut page)[0].0;
    let a = NAME.to_owned();
    let b = page.player.world().name(first).to_owned();
    page.apply(CUT.between(&a, &b));
    let drawn = program_links(&mut page);
    assert!(drawn.len() == 2 && drawn.contains(&(first, LinkState::Cut, false)), "{drawn:?}");
    page.apply(Input::Heal { a, b });
    assert_eq!(program_links(&mut page).len(), 1);
    assert_contains(&page.player.all_captions(), "is restored");
}

#[test]
fn a_heal_keeps_its_mark_while_a_program_goes_on() {
    let mut page = Page::new();
    page.start(FOR_EVER);
    for input in [CUT.between(NAME, "us-east"), Input::HealAll] {
        page.play(100);
        page.player.apply(input);
    }
    page.play(100);
    page.player.dispatch(PlayerCommand::Play);
    page.play(1_000);
    page.player.dispatch(PlayerCommand::Pause);
    let marks = page.player.view_model().playback.events;
    let moments = page.player.playback.timeline.moments().all().len();
    assert!(moments > marks.len(), "not all {moments} moments have a mark");
    let captions: Vec<&String> = marks.iter().filter_map(|mark| mark.caption.as_ref()).collect();
    assert!(captions.iter().any(|text| text.contains("are restored")), "{captions:#?}");
}

/// Returns whether the picture of the streams has these words.
fn shows(page: &mut Page, words: &str) -> bool {
    format!("{:?}", page.player.stage().stream_rows).contains(words)
}

#[test]
fn the_chunks_of_a_program_are_an_upload_until_the_program_ends() {
    let mut page = ran("connect");
    page.enter("nats object add files");
    page.run(&format!("send PUB $O.files.C.{} 2|hi\nlisten", "n".repeat(22)));
    assert!(shows(&mut page, "so far"));
    stop(&mut page);
    page.settle();
    assert!(shows(&mut page, "orphaned"));
}

#[test]
fn the_console_knows_a_program() {
    let mut page = ran("connect");
    for (line, answer) in [
        ("topology", "python-1"),
        ("app move python-1 us-east", "the Program tab"),
        ("nats pub a b --as python-1", "python-1 is a program"),
        ("python-1> nats stream ls", "one of these clients: checkout, audit, cli."),
        ("nats pub a b --as python-2", "there is no client"),
    ] {
        page.enter(line);
        let outputs = page.player.playback.console_output();
        let lines = &outputs.last().unwrap().1.lines;
        assert!(lines.iter().any(|line| line.text.contains(answer)), "{lines:?}");
    }
}

#[test]
fn a_program_that_only_waits_lets_time_stand_still_and_still_gets_messages() {
    let pull = "send PUB $JS.API.CONSUMER.MSG.NEXT.NONE.none 1|1";
    let polls = format!("connect\n{pull}\nsleep 5000\nagain");
    for (code, seconds) in [(&*polls, 65), ("connect\nlisten", 5)] {
        let start = Page::new().player.world().now();
        let mut page = ran(code);
        assert!(page.player.playback.end_time() < start + Span::secs(seconds), "{code}");
        assert_eq!(page.program().state, ProgramState::Running);
        if code.ends_with("listen") {
            page.enter("nats pub news hi");
            assert_eq!(page.program().state, ProgramState::Finished);
        }
    }
}

#[test]
fn play_lets_a_long_sleep_pass() {
    let mut page = ran("sleep 61000\nprint awake");
    let outlook = page.player.outlook();
    assert!(page.printed().is_empty() && outlook.contains("python-1 is waiting"), "{outlook}");
    page.dispatch(PlayerCommand::Play);
    assert_eq!(page.printed(), "awake\n");
}

#[test]
fn an_action_after_the_last_moment_does_not_run_a_waiting_program_again() {
    let mut page = Page::new();
    page.start("connect\nsleep 1000\nagain");
    let has_looked_ahead = (0..2_000).any(|_| {
        page.play(1);
        !page.player.runner.is_working()
    });
    assert!(has_looked_ahead);
    let timeline = &page.player.playback.timeline;
    let last = timeline.moments().all().last().unwrap().cursor.at;
    page.player.dispatch(PlayerCommand::SeekTime(last + Span::millis(500)));
    let here = page.player.world().position();
    assert!(page.player.playback.timeline.has_turns_since(here), "its timer was run ahead");
    page.player.apply(CUT.between(NAME, "us-east"));
    page.play(20);
    assert_eq!(page.spawned, 1);
}

#[test]
fn the_tab_says_why_a_program_runs_again() {
    let mut page = Page::new();
    page.start(TWO_ORDERS);
    assert_eq!(page.player.view_model().programs.rerun, None);
    page.settle();
    seek_last_order(&mut page);
    page.player.apply(CUT.between(NAME, "us-east"));
    let said = page.player.view_model().programs.rerun.clone().unwrap();
    assert_eq!(said, "To continue from this moment, python-1 must first be replayed.");
    while page.serve() {}
    assert_eq!(page.player.view_model().programs.rerun, None);
}
