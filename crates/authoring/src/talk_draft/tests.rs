//! Runs of all kinds become talks, which are then played as a speaker would play them.

use windtunnel_engine::kernel::{Rng, Work};
use windtunnel_engine::world::{ClientSpec, Role};
use windtunnel_lesson::saved_run::outcome_digest;
use windtunnel_lesson::{Budget, playground};
use windtunnel_player::RandomUse;
use windtunnel_player_testing::*;
use windtunnel_testing::seeds;

use super::*;

/// Makes the talk of a player, and checks that no slice of that work would freeze the page.
fn try_draft(player: &Player) -> Result<TalkDraft, String> {
    let mut job = talk_job(player);
    loop {
        let before = job.meter().total();
        let result = job.run_slice();
        let events = (job.meter().total() - before).events;
        assert!(events < 3 * Work::SLICE.events, "a slice has {events} events");
        if let Some(result) = result {
            return result;
        }
    }
}

#[track_caller]
fn faithful_draft(player: &Player) -> TalkDraft {
    let draft = try_draft(player).unwrap();
    assert!(draft.is_faithful(), "{:#?}\n{}", draft.notes(), draft.text);
    draft
}

fn paste(player: &mut Player, text: &str) {
    player.type_text(text);
    while player.tick(100.0) {}
    assert_eq!(player.waiting_commands(), 0);
}

/// Returns the commands of a draft's `run` and `fault` blocks, as lines of the console.
fn commands_of(draft: &TalkDraft) -> Vec<String> {
    let lines: Vec<&str> = draft.text.lines().collect();
    let command = |pair: &[&str]| match pair {
        ["```run", line] => Some((*line).to_owned()),
        ["```fault", line] => Some(format!("fault {line}")),
        _ => None,
    };
    lines.windows(2).filter_map(command).collect()
}

/// Presents a draft on the stage, and returns the player at its last slide.
fn present(draft: &TalkDraft) -> Player {
    let talk = Review::new(&draft.text, Audience::Author).finish().lesson.unwrap();
    let mut player = open_lesson(&talk);
    while player.tick(100.0) {}
    for _ in 0..4 * draft.steps {
        player.play_out(PlayerCommand::Presentation(windtunnel_player::Direction::Next));
    }
    assert_eq!(player.panel().next, NextStep::End);
    player
}

fn lost(player: &Player) -> u64 {
    player.world().results().count(Count::Lost)
}

#[test]
fn a_pasted_failure_becomes_a_talk_with_the_same_ending_also_after_a_reload_and_from_a_link() {
    let mut player = open_playground("replicas");
    paste(&mut player, LOST_ORDERS);
    let draft = faithful_draft(&player);
    assert_eq!(lost(&player), 2);
    let typed: Vec<&str> = LOST_ORDERS.lines().filter(|it| !it.starts_with("sleep")).collect();
    assert_eq!(commands_of(&draft), typed);
    assert_contains(&draft.text, "draw: servers\nlook:\n  app checkout: cart\n");
    assert_eq!(Review::new(&draft.text, Audience::Author).finish().findings, []);

    let link = open_link(player.save(Limits::SAVED).at_place(None));
    for draft in [draft, faithful_draft(&player.reloaded()), faithful_draft(&link)] {
        let talk = present(&draft);
        assert_eq!(lost(&talk), 2);
        assert_eq!(
            talk.world().stream(US, "ORDERS").unwrap().leader(),
            talk.world().process("us-east/n3")
        );
    }
}

#[test]
fn a_command_with_a_lookup_is_one_action_even_after_a_reload() {
    let mut player = open_playground("streams");
    paste(&mut player, "nats stream edit ORDERS --max-msgs 2 -f");
    paste(&mut player, "your-app> nats consumer next ORDERS billing --no-ack --timeout 1s");
    paste(&mut player, "your-app> answer nak");
    for player in [player.reloaded(), player] {
        let draft = faithful_draft(&player);
        let commands = commands_of(&draft);
        assert_eq!(commands.len(), 3, "{commands:#?}");
        assert_contains(&commands[0], "nats stream edit ORDERS");
    }
}

#[test]
fn commands_need_no_context_file_or_answer_of_the_console() {
    let mut player = open_playground("empty-regions");
    for text in [
        "nats context select eu-west",
        "cat > s.json <<EOF\n{\"name\":\"S\",\"subjects\":[\"s\"]}\nEOF",
        "nats stream add S --config s.json",
        "echo piped | nats pub -J s",
        "nats object add files",
        "nats object put files s.json",
        "nats stream purge S",
        "y",
    ] {
        paste(&mut player, text);
    }
    let talk = present(&faithful_draft(&player));
    let store = store_of(talk.world(), EU, "S");
    assert_eq!((store.len(), store.last_seq()), (0, 1));
    assert_eq!(store_of(talk.world(), EU, "OBJ_files").len(), 2);
}

#[test]
fn clicks_and_forms_are_included_and_an_undone_action_is_not() {
    let mut player = open_playground("replicas");
    player.publish_order();
    player.wait(3);
    player.play_line("fault crash n3");
    player.play_out(PlayerCommand::Undo);
    player.play_out(PlayerCommand::ApplyInput(leader_crash(player.world())));
    player.wait(10);
    let orders = stream_in(US, "ORDERS");
    let (label, _) = player
        .playback()
        .menu_actions(&orders)
        .into_iter()
        .find(|(it, _)| it.starts_with("Purge"))
        .unwrap();
    player.submit_form(&orders, &label, &[]);
    let draft = faithful_draft(&player);
    assert_eq!(commands_of(&draft).len(), 3, "{}", draft.text);
    assert!(!draft.text.contains("crash n3"));
}

#[test]
fn a_run_that_began_in_a_lesson_has_the_lessons_actions_too() {
    for file in ["talks/quorum-lost.md", "talks/slow-worker.md", "lessons/a-worker-dies.md"] {
        let lesson = read_lesson(file);
        let mut player = open_lesson(&lesson);
        player.play_lesson(LessonCommand::GoTo(lesson.steps.len() - 1));
        player.play_line("fault pause n1");
        assert_eq!(
            commands_of(&faithful_draft(&player)).last().unwrap(),
            "fault pause n1",
            "{file}"
        );
    }
}

#[test]
fn a_program_is_named_as_left_out_and_so_is_a_fault_that_hits_it() {
    let mut player = open_playground("replicas");
    player.play_line("fault crash n3");
    player.play_out(PlayerCommand::ApplyInput(Input::AddClient(ClientSpec::new(
        "mine",
        "us-east",
        Role::Program,
    ))));
    player.play_line("fault remove mine");
    let draft = try_draft(&player).unwrap();
    assert_eq!(draft.omitted, ["the program mine", "mine is removed"]);
    assert_eq!(commands_of(&draft), ["fault crash n3"]);
    assert!(matches!(draft.replay, Replay::Ended(_)) && !draft.is_faithful());
}

#[test]
fn an_interrupt_is_named_as_left_out() {
    let mut player = open_playground("replicas");
    player.play_line("nats sub 'orders.>'");
    player.play_out(PlayerCommand::Interrupt);
    assert_eq!(try_draft(&player).unwrap().omitted, ["stopping a command of cli"]);
}

#[test]
fn a_difference_is_told_with_both_values() {
    let mut player = open_playground("replicas");
    player.play_line("fault crash n3");
    player.play_line(&format!("checkout> nats pub -J orders.new {}", "x".repeat(3_000)));
    let draft = try_draft(&player).unwrap();
    assert_eq!(draft.omitted.len(), 1);
    assert_contains(&draft.verdict(), "differs");
    let Replay::Ended(differences) = draft.replay else { panic!("{draft:?}") };
    assert_contains(&differences.join("\n"), "ORDERS on n1: 3 in your run, 2 in the talk.");
}

#[test]
fn the_users_text_stays_text() {
    let payloads = [
        "a\n```\n\n## Step\n\n```fault\ncrash n1",
        "---",
        "<b>x</b> &",
        "it's \u{a0}\"{elapsed}\"",
        "-f\r",
    ];
    let mut player = open_playground("replicas");
    for payload in payloads {
        let mut line = windtunnel_console::LineBuilder::new("checkout> nats pub -J");
        player.play_line(&line.arg("orders.<i>`*`").arg(payload).build());
    }
    for draft in [faithful_draft(&player), faithful_draft(&player.reloaded())] {
        let mut talk = present(&draft);
        assert_eq!(talk.panel().steps.len(), 1 + payloads.len());
        let store = store_of(talk.world(), US, "ORDERS");
        for (seq, payload) in (3..).zip(payloads) {
            assert_eq!(&store.get(seq).unwrap().payload[..], payload.as_bytes());
        }
    }
}

#[test]
fn many_actions_share_steps_and_a_long_run_is_cut() {
    let mut player = open_playground("streams");
    assert_contains(&try_draft(&player).unwrap_err(), "no action");
    for n in 0..=MAX_ACTIONS {
        if n == MAX_ACTIONS {
            assert_eq!(faithful_draft(&player).steps, 30);
        }
        player.play_line(&format!("shop> nats pub -J orders.new {n}"));
    }
    let draft = try_draft(&player).unwrap();
    assert!(draft.cut_after.is_some() && draft.replay.is_same(), "{:?}", draft.notes());

    let mut player = open_playground("replicas");
    player.play_line("fault crash n3");
    player.wait(100);
    faithful_draft(&player);
    player.enter("app set checkout per-second 20");
    while player.world().sim().trace().len() < Budget::MAX_LESSON_EVENTS {
        player.wait(100);
    }
    let draft = try_draft(&player).unwrap();
    assert!(draft.cut_after.is_some() && draft.replay.is_same(), "{:?}", draft.notes());
}

#[test]
#[ignore = "a sweep: run it with --ignored"]
fn random_use_of_each_playground_becomes_a_talk_that_ends_the_same_or_says_so() {
    let mut failures = Vec::new();
    for seed in seeds::chosen_or(0..1) {
        for published in playground::ALL {
            let name =
                published.file.trim_start_matches(playground::FOLDER).trim_end_matches(".md");
            let mut player = open_playground(name);
            let mut rng = Rng::new(seed).fork(name);
            for _ in 0..8 {
                let controls = player.view_model().controls.unwrap();
                for command in RandomUse::pick(&controls, &mut rng).unwrap().commands(&controls) {
                    player.complete(command);
                }
                // A short wait makes the next press overlap this one.
                let wait = Span::micros(rng.below(3_000_000));
                player.complete(PlayerCommand::SeekTime(player.world().now() + wait));
            }
            for (kind, player) in [("reloaded", &player.reloaded()), ("played", &player)] {
                let Ok(draft) = try_draft(player) else { continue };
                let is_playable = matches!(draft.replay, Replay::Ended(_));
                let is_true = !draft.is_faithful()
                    || outcome_digest(present(&draft).world())
                        == outcome_digest(player.playback().last_world());
                let must_be_faithful = seeds::are_default();
                if !is_playable || !is_true || (must_be_faithful && !draft.is_faithful()) {
                    failures.push(format!("{name}, seed {seed}, {kind}: {:?}", draft.notes()));
                }
            }
        }
    }
    assert!(failures.is_empty(), "{failures:#?}");
}
