//! A lesson in the player, as a learner sees it, forwards and backwards.
#![allow(clippy::unwrap_used, reason = "what goes wrong here is to stop the test")]

use std::sync::Arc;

use windtunnel_engine::world::faults::CRASH;
use windtunnel_engine::world::{ClusterId, Input};
use windtunnel_lesson::Lesson;
use windtunnel_lesson::link::{Link, SceneRef};
use windtunnel_lesson::prose::Block;
use windtunnel_samples::Language;
use windtunnel_view::model::lesson::{LessonItem, LessonView, NextStep, Verdict};

use super::*;
use crate::LessonCommand;
use crate::sample_lesson::small_lesson;

fn player() -> Player {
    Player::for_lesson(small_lesson()).unwrap()
}

fn run_lesson_command(player: &mut Player, command: LessonCommand) {
    player.dispatch(PlayerCommand::Lesson(command));
    for _ in 0..20_000 {
        if !player.tick(16.0) {
            return;
        }
    }
}

fn panel(player: &mut Player) -> LessonView {
    (*player.view_model().lesson.unwrap()).clone()
}

fn messages(player: &Player) -> u64 {
    let view = player.world().stream(ClusterId(0), "ORDERS").unwrap();
    view.best().unwrap().stream.store().state().messages
}

#[test]
fn a_lesson_opens_at_rest_and_goes_from_step_to_step() {
    let mut player = player();
    assert!(!player.is_active());
    let first = panel(&mut player);
    assert_eq!((first.next, first.step, first.items.len()), (NextStep::Choose, 0, 2));
    let LessonItem::Prose(Block::Paragraph(words)) = &first.items[0] else { panic!("prose") };
    assert!(matches!(words[1].entity, Some(Entity::Stream { .. })), "{words:?}");
    assert!(matches!(words[3].entity, Some(Entity::Server(_))), "{words:?}");
    run_lesson_command(&mut player, LessonCommand::Choose(1, Some(1)));
    let after = panel(&mut player);
    assert_eq!((after.next, messages(&player)), (NextStep::Next, 2));
    let LessonItem::Ask(asked) = &after.items[1] else { panic!("a prediction") };
    assert_eq!(asked.verdict, Some(Verdict::Wrong));
    assert_eq!(asked.choices[0].right, Some(true));
    assert_eq!(after.code.len(), 2);
    assert!(
        after.code[0].text(Language::Python).contains("js.publish(\"orders.new\", b\"b\")"),
        "{:?}",
        after.code
    );
    assert!(after.code[1].text(Language::Cli).contains("--replicas 3"), "{:?}", after.code);
    run_lesson_command(&mut player, LessonCommand::Next);
    assert_eq!(panel(&mut player).next, NextStep::Do);
    run_lesson_command(&mut player, LessonCommand::DoIt);
    let end = panel(&mut player);
    assert_eq!((end.next, messages(&player)), (NextStep::End, 3));
    assert!(end.steps.iter().all(|step| step.over && step.entered));
}

#[test]
fn a_learner_who_tries_something_out_comes_back_to_the_same_world() {
    let mut player = player();
    run_lesson_command(&mut player, LessonCommand::Choose(1, None));
    let digest = player.world().digest();
    let now = player.world().now();
    let before = panel(&mut player);
    let server = "us-east/n2".to_owned();
    player.dispatch(PlayerCommand::ApplyInput(CRASH.at(server)));
    while player.tick(16.0) {}
    assert!(panel(&mut player).is_free);
    assert_ne!(player.world().digest(), digest);
    run_lesson_command(&mut player, LessonCommand::Return);
    assert_eq!((player.world().digest(), player.world().now()), (digest, now));
    assert_eq!(panel(&mut player), before);
    // The lesson continues as if nothing had happened.
    run_lesson_command(&mut player, LessonCommand::Next);
    run_lesson_command(&mut player, LessonCommand::DoIt);
    assert_eq!(panel(&mut player).next, NextStep::End);
    assert_eq!(player.playback.playthrough().unwrap().failures().count(), 0);
}

#[test]
fn back_restores_text_and_world() {
    let mut player = player();
    run_lesson_command(&mut player, LessonCommand::Choose(1, Some(0)));
    let digest = player.world().digest();
    let first = panel(&mut player);
    run_lesson_command(&mut player, LessonCommand::Next);
    run_lesson_command(&mut player, LessonCommand::DoIt);
    let later = player.world().digest();
    let second = panel(&mut player);
    run_lesson_command(&mut player, LessonCommand::Back);
    let again = panel(&mut player);
    assert_eq!(player.world().digest(), digest);
    assert_eq!((again.step, again.next), (0, NextStep::Next));
    assert_eq!(again.items, first.items, "the step is there as it was left");
    assert!(again.steps[1].entered);
    run_lesson_command(&mut player, LessonCommand::Next);
    assert_eq!(player.world().digest(), later);
    assert_eq!(panel(&mut player), second);
}

#[test]
fn the_learner_reaches_a_goal_by_the_button() {
    let mut player = player();
    run_lesson_command(&mut player, LessonCommand::Choose(1, Some(0)));
    run_lesson_command(&mut player, LessonCommand::Next);
    let shop = player.world().process("shop").unwrap();
    player.dispatch(PlayerCommand::Publish(shop));
    while player.tick(16.0) {}
    let end = panel(&mut player);
    assert_eq!((end.next, end.is_free), (NextStep::End, false));
}

#[test]
fn without_motion_a_lesson_is_at_its_next_stop_at_once() {
    let mut player = player();
    player.dispatch(PlayerCommand::SetReducedMotion(true));
    player.dispatch(PlayerCommand::Lesson(LessonCommand::Choose(1, Some(0))));
    assert_eq!((panel(&mut player).next, messages(&player)), (NextStep::Next, 2));
    assert!(!player.runner.is_showing());
}

#[test]
fn what_happened_is_told_in_few_moments_and_can_be_seen_again() {
    let mut player = player();
    player.dispatch(PlayerCommand::Lesson(LessonCommand::Choose(1, Some(0))));
    let bar = player.view_model().playback;
    assert!(bar.playing && (1..=5).contains(&bar.events.len()), "{bar:#?}");
    assert!(bar.events.last().unwrap().label.is_none(), "the end is not given away");
    assert_eq!(messages(&player), 0, "it is shown from its beginning");
    assert_eq!(panel(&mut player).next, NextStep::Engine);
    while player.tick(16.0) {}
    let end = player.world().digest();
    let caption = player.view_model().caption.text();
    assert_eq!((panel(&mut player).next, messages(&player)), (NextStep::Next, 2));
    assert!(caption.len() > 10, "the last moment stays: {caption:?}");
    // Back and forth, from moment to moment; the text stays.
    let items = panel(&mut player).items.len();
    player.dispatch(PlayerCommand::StepBack);
    assert_ne!(player.world().digest(), end);
    assert_eq!(panel(&mut player).items.len(), items);
    player.dispatch(PlayerCommand::Toggle);
    while player.tick(16.0) {}
    assert_eq!(player.world().digest(), end);
    player.dispatch(PlayerCommand::Toggle);
    assert!(player.runner.is_showing(), "there is nothing new, so it is shown again");
    player.dispatch(PlayerCommand::Skip);
    assert_eq!(player.world().digest(), end);
}

#[test]
fn an_action_during_highlights_applies_at_the_shown_moment() {
    let mut player = player();
    run_lesson_command(&mut player, LessonCommand::Choose(1, Some(0)));
    run_lesson_command(&mut player, LessonCommand::Next);
    let shop = player.world().process("shop").unwrap();
    player.dispatch(PlayerCommand::Publish(shop));
    player.tick(16.0);
    let branches = player.playback.timeline.history().branches().len();
    player.dispatch(PlayerCommand::Publish(shop));
    let now = player.playback.timeline.history().branches().len();
    assert_eq!(now, branches, "nobody has seen what would have been");
    while player.tick(16.0) {}
    assert_eq!(panel(&mut player).next, NextStep::End);
    let inputs = player.playback.timeline.inputs();
    let presses = |logged: &&LoggedInput<Input>| {
        matches!(
            &logged.input,
            Input::Call { call: windtunnel_engine::client::Call::JsPublish { .. }, .. }
        )
    };
    assert_eq!(inputs.iter().filter(presses).count(), 4, "both orders were published");
}

#[test]
fn a_step_taken_again_has_its_questions_and_tasks_open() {
    let mut player = player();
    run_lesson_command(&mut player, LessonCommand::Choose(1, Some(1)));
    run_lesson_command(&mut player, LessonCommand::Again);
    let again = panel(&mut player);
    assert_eq!((again.next, again.step, messages(&player)), (NextStep::Choose, 0, 0));
    let LessonItem::Ask(asked) = &again.items[1] else { panic!("a prediction") };
    assert!(asked.is_open && asked.choices.iter().all(|choice| !choice.chosen));
    run_lesson_command(&mut player, LessonCommand::Choose(1, Some(0)));
    run_lesson_command(&mut player, LessonCommand::Next);
    run_lesson_command(&mut player, LessonCommand::DoIt);
    run_lesson_command(&mut player, LessonCommand::Again);
    let again = panel(&mut player);
    assert_eq!((again.next, again.step, messages(&player)), (NextStep::Do, 1, 2));
    player.dispatch(PlayerCommand::Undo);
    assert_eq!((panel(&mut player).next, messages(&player)), (NextStep::End, 3));
}

#[test]
fn a_task_that_cannot_be_done_any_more_is_done_in_the_lessons_own_cluster() {
    let mut player = player();
    run_lesson_command(&mut player, LessonCommand::Choose(1, Some(0)));
    run_lesson_command(&mut player, LessonCommand::Next);
    player.enter("nats stream rm ORDERS -f");
    while player.tick(16.0) {}
    assert!(player.world().stream(ClusterId(0), "ORDERS").is_none());
    run_lesson_command(&mut player, LessonCommand::DoIt);
    let end = panel(&mut player);
    assert_eq!((end.next, end.is_free, messages(&player)), (NextStep::End, false, 3));
    assert!(end.changed_world.is_some(), "and the learner is told");
    assert_eq!(end.trouble, Vec::<String>::new());
    player.dispatch(PlayerCommand::Undo);
    assert!(player.world().stream(ClusterId(0), "ORDERS").is_none(), "the learner's is kept");
}

#[test]
fn time_stands_still_for_a_question_and_passes_beside_it() {
    let mut player = player();
    let asked = (player.world().digest(), player.world().now());
    for command in [PlayerCommand::RunToIdle, PlayerCommand::StepOver] {
        player.dispatch(command);
        while player.tick(16.0) {}
        assert!(panel(&mut player).is_free);
        run_lesson_command(&mut player, LessonCommand::Return);
        assert_eq!((player.world().digest(), player.world().now()), asked);
    }
    player.enter("nats pub orders.new extra");
    while player.tick(16.0) {}
    assert_eq!(messages(&player), 1);
    run_lesson_command(&mut player, LessonCommand::Choose(1, Some(0)));
    let LessonItem::Ask(asked) = &panel(&mut player).items[1] else { panic!("a prediction") };
    assert_eq!(asked.verdict, Some(Verdict::Right));
}

#[test]
fn the_console_answers_in_every_step_and_on_every_branch() {
    let mut player = player();
    for step in 0..2 {
        for _ in 0..2 {
            player.enter("nats stream ls");
            let mut ms = 0;
            while player.runner.is_showing() && ms < 10_000 {
                player.tick(10.0);
                ms += 10;
            }
            let printed = player.playback.console_output();
            let (entry, output) = printed.last().unwrap();
            assert_eq!(entry.line, "nats stream ls");
            assert_eq!(output.state, windtunnel_console::CommandState::Done, "{output:?}");
            assert!(output.lines.len() > 2, "{output:?}");
            run_lesson_command(&mut player, LessonCommand::Return);
        }
        if step == 0 {
            run_lesson_command(&mut player, LessonCommand::Choose(1, Some(0)));
            run_lesson_command(&mut player, LessonCommand::Next);
        }
    }
}

fn share_link(player: &Player) -> Link {
    let timeline = &player.playback.timeline;
    let scene = SceneRef::Own(Box::new(small_lesson().initial_world().unwrap().topology().clone()));
    let place = player.playback.lesson.place(timeline);
    let link = Link::new(scene, timeline.inputs(), player.world()).in_lesson(place);
    Link::decode(&link.encode()).unwrap()
}

fn opened(link: &Link) -> Player {
    assert_eq!(link.lesson.as_ref().unwrap().file, "test.md");
    Player::open(Source::Lesson(small_lesson(), LessonStart::Link(link.clone()))).unwrap()
}

#[test]
fn a_link_from_anywhere_in_a_lesson_leads_there() {
    let mut player = player();
    let commands = [
        LessonCommand::Choose(1, Some(1)),
        LessonCommand::Next,
        LessonCommand::DoIt,
        LessonCommand::Back,
    ];
    for command in commands {
        let link = share_link(&player);
        let mut again = opened(&link);
        let was = panel(&mut player);
        let is = panel(&mut again);
        assert!(link.is_reproduced_by(again.world()), "before {command:?}");
        assert_eq!((was.step, was.next, was.is_free), (is.step, is.next, false), "{command:?}");
        assert_eq!(was.items.len(), is.items.len(), "before {command:?}");
        run_lesson_command(&mut player, command);
    }
    // The same in the middle of the highlights.
    player.dispatch(PlayerCommand::StepBack);
    let link = share_link(&player);
    let mut again = opened(&link);
    assert!(
        link.is_reproduced_by(again.world()),
        "{:?} {}",
        player.playback.timeline.cursor(),
        again.world().position()
    );
    assert!(!panel(&mut again).is_free);
}

#[test]
fn a_link_from_beside_a_lesson_leads_beside_it_and_back() {
    let mut player = player();
    run_lesson_command(&mut player, LessonCommand::Choose(1, Some(0)));
    run_lesson_command(&mut player, LessonCommand::Next);
    let step = panel(&mut player).step;
    player.playback.leave_lesson();
    player.dispatch(PlayerCommand::ApplyInput(CRASH.at("us-east/n3")));
    player.dispatch(PlayerCommand::HopForward);
    let link = share_link(&player);
    let mut again = opened(&link);
    assert!(link.is_reproduced_by(again.world()));
    assert!(panel(&mut again).is_free);
    run_lesson_command(&mut again, LessonCommand::Return);
    let back = panel(&mut again);
    assert!(!back.is_free);
    assert_eq!((back.step, back.next), (step, NextStep::Do));
    assert_eq!(messages(&again), 2);
}

#[test]
fn a_step_opens_without_the_end_of_the_step_before() {
    let mut player = player();
    run_lesson_command(&mut player, LessonCommand::Choose(1, Some(1)));
    assert!(!player.view_model().caption.spans.is_empty());
    run_lesson_command(&mut player, LessonCommand::Next);
    let open = player.view_model();
    assert_eq!(open.caption.text(), "");
    assert!(open.playback.ends_part);
    assert!(!panel(&mut player).has_tried);
    player.enter("nats stream ls");
    while player.tick(16.0) {}
    assert!(panel(&mut player).has_tried, "what does not reach the goal is noticed");
}

#[test]
fn a_learner_types_at_the_console_where_the_task_is() {
    let text = crate::sample_lesson::LESSON
        .replace("  us-east: n1 n2 n3\n", "  us-east: n1 n2 n3\n  eu-west: n1\n")
        .replace("do: run shop> nats", "do: run cli-eu-west> nats");
    let lesson = Arc::new(Lesson::parse("test.md", &text).unwrap());
    let mut player = Player::for_lesson(lesson).unwrap();
    run_lesson_command(&mut player, LessonCommand::Choose(1, Some(0)));
    assert_eq!(player.playback.console_client(), "cli");
    run_lesson_command(&mut player, LessonCommand::Next);
    assert_eq!(
        (panel(&mut player).next, player.playback.console_client()),
        (NextStep::Do, "cli-eu-west")
    );
    // Another console that they select stays selected.
    let other = player.world().process("cli").unwrap();
    player.dispatch(PlayerCommand::Select(Some(Entity::App(other))));
    while player.tick(16.0) {}
    assert_eq!((panel(&mut player).next, player.playback.console_client()), (NextStep::Do, "cli"));
}

#[test]
fn background_retries_do_not_replace_the_caption_of_a_command() {
    // Meanwhile, a mirror keeps asking an origin that is down.
    let text = crate::sample_lesson::LESSON
        .replace("  us-east: n1 n2 n3\n", "  us-east: n1 n2 n3\n  eu-west: n1\nlinks:\n  eu-west us-east: 45ms\n")
        .replace(
            "setup:\n",
            "setup:\n  cli-eu-west> nats stream add FAR --subjects 'far.>' --defaults\n  \
             nats stream add NEAR --mirror '{\"name\":\"FAR\",\"external\":{\"api\":\"$JS.eu-west.API\"}}' \
             --defaults\n",
        );
    for since in [4, 8, 12, 16] {
        let dark = format!(
            "## Second\n\n```fault\ncrash eu-west/n1\n```\n\n```until\nelapsed >= {since}s\n```\n"
        );
        let lesson = Lesson::parse("test.md", &text.replace("## Second\n", &dark)).unwrap();
        let mut player = Player::for_lesson(Arc::new(lesson)).unwrap();
        run_lesson_command(&mut player, LessonCommand::Choose(1, Some(0)));
        run_lesson_command(&mut player, LessonCommand::Next);
        player.enter("nats pub nowhere hi");
        // It plays on after a first pause.
        for _ in 0..1_000 {
            player.tick(16.0);
        }
        let model = player.view_model();
        let caption = model.caption.text();
        assert!(caption.contains("nowhere"), "{since} s after the crash: {caption}");
        assert!(!model.playback.events.is_empty(), "its moments stay on the timeline");
    }
}

#[test]
fn seeking_the_first_moment_keeps_the_later_marks_on_the_timeline() {
    let mut player = player();
    run_lesson_command(&mut player, LessonCommand::Choose(1, Some(0)));
    run_lesson_command(&mut player, LessonCommand::Next);
    run_lesson_command(&mut player, LessonCommand::DoIt);
    let labels = |player: &mut Player| -> Vec<(String, u64)> {
        let events = player.view_model().playback.events;
        events.iter().map(|event| (event.caption.clone().unwrap(), event.position)).collect()
    };
    let all = labels(&mut player);
    assert!(all.len() > 1, "{all:?}");
    player.dispatch(PlayerCommand::SeekPosition(all[0].1));
    assert_eq!(labels(&mut player), all);
}
