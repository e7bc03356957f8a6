//! The pair, as the page uses it.

use windtunnel_engine::client::Behaviour;
use windtunnel_engine::world::results::Downtime;
use windtunnel_what_if::ChangeLine;

use super::{ComparedAt, OnStage, WhatIf, WhatIfMenu};
use crate::Direction;
use crate::player::tests::other_engine::{with_idle_steps, with_other_digest, with_scaled_steps};
use crate::player::tests::overload::Page;
use crate::player::tests::support::*;

impl Page {
    fn for_lesson(file: &str) -> Self {
        Self::open(SessionSource::Lesson(read_lesson(file), LessonStart::Step(0)))
    }

    fn play(&mut self, command: PlayerCommand) {
        self.command(|_, stage| stage.player.dispatch(command));
    }

    /// Returns a page on which an order was published, and the leader was killed.
    fn after_a_kill() -> Self {
        let mut page = Self::with_one_order();
        page.play(PlayerCommand::Publish(page.player.world().process("checkout").unwrap()));
        page.play(PlayerCommand::ApplyInput(leader_crash(page.player.world())));
        page
    }

    /// Gives a command, and waits until everything has come to rest.
    fn command(&mut self, command: impl FnOnce(&mut WhatIf, &mut OnStage<'_>)) {
        self.call("a command", command);
        while self.call("a what-if", WhatIf::work) {}
        // Tick until the player rests, at most 5,000 times.
        (0..5_000).all(|_| self.player.tick(100.0));
    }

    fn choose(&mut self, label: &str) {
        let menu = self.what_if.menu(&self.player);
        let rows = menu.rows.into_iter();
        let mut choices = rows.flat_map(|row| row.targets).flat_map(|target| target.choices);
        let change = choices.find(|choice| choice.label == label).unwrap().change;
        self.command(|what_if, stage| what_if.choose(stage, change));
    }

    fn for_link(link: &SavedRun) -> Self {
        let mut page = Self::open(SessionSource::Link(link.clone()));
        page.command(|what_if, stage| what_if.open_link(stage, link));
        page
    }

    fn replicas(&self) -> usize {
        self.player.world().stream(ClusterId(0), "ORDERS").unwrap().replicas.len()
    }
}

#[test]
fn there_is_nothing_to_repeat_before_something_has_happened() {
    let page = Page::with_one_order();
    let WhatIfMenu { rows, refusal, .. } = page.what_if.menu(&page.player);
    assert!(rows.is_empty() && refusal.is_some());
}

#[test]
fn the_stage_switches_between_the_runs_and_ends_with_the_own_one() {
    let mut page = Page::after_a_kill();
    let inputs = page.player.playback().inputs().to_vec();
    page.choose("R1");
    let pair = page.what_if.model().pair.unwrap();
    assert!(pair.scoreboard.has_difference(), "{pair:?}");
    assert_eq!(pair.shows_both, Some(ComparedAt::End), "there is no damage");
    assert_eq!((pair.shows_changed, page.replicas()), (true, 1));
    assert_eq!(page.player.world().position(), pair.end);
    page.command(WhatIf::switch);
    assert_eq!((page.what_if.model().pair.unwrap().shows_changed, page.replicas()), (false, 3));
    page.command(WhatIf::switch);
    page.choose("memory");
    assert_eq!(page.replicas(), 3, "only one thing is changed");
    page.command(WhatIf::end);
    assert_eq!((page.what_if.model().pair, page.player.playback().inputs()), (None, &*inputs));
}

#[test]
fn acting_ends_the_comparison_and_keeps_the_own_run() {
    let mut page = Page::after_a_kill();
    page.choose("R1");
    page.play(PlayerCommand::StepBack);
    assert!(page.what_if.model().pair.is_some(), "looking is not acting");
    page.play(PlayerCommand::ApplyInput(CRASH.at("audit")));
    let model = page.what_if.model();
    assert_eq!((model.pair, model.is_away, page.replicas()), (None, true, 1));
    page.command(WhatIf::end);
    assert_eq!(page.replicas(), 3);
}

#[test]
fn a_share_link_restores_both_compared_runs() {
    let mut page = Page::after_a_kill();
    page.choose("R1");
    let link = SavedRun::decode(&page.what_if.link(&page.player).unwrap().encode()).unwrap();
    let other = Page::for_link(&link);
    assert_eq!(other.what_if.model(), page.what_if.model());
    assert_eq!(other.player.world().digest(), page.player.world().digest());
}

#[test]
fn a_linked_what_if_keeps_its_moment_in_another_engine_and_says_if_an_outcome_has_changed() {
    let mut page = Page::after_a_kill();
    page.choose("R1");
    page.command(WhatIf::switch);
    page.play(PlayerCommand::StepBack);
    let link = page.what_if.link(&page.player).unwrap();
    assert!(link.what_if.as_ref().unwrap().shown.is_some());
    for same in
        [with_scaled_steps(&link, 80), with_scaled_steps(&link, 120), with_idle_steps(&link)]
    {
        let mut other = Page::for_link(&same);
        assert!(other.what_if.model().pair.is_some());
        assert_eq!(other.player.world().now(), page.player.world().now());
        assert_eq!(other.player.view_model().notice, None);
    }
    for digest in ["/w/r/0", "/w/r/1"] {
        let notice = Page::for_link(&with_other_digest(&link, digest)).player.view_model().notice;
        assert_contains(&notice.unwrap(), "another version");
    }
}

#[test]
fn the_link_of_a_prepared_what_if_has_the_same_outcomes() {
    for talk in ["quorum-lost", "power-cut"] {
        let mut page = Page::for_lesson(&format!("talks/{talk}.md"));
        page.command(|what_if, stage| what_if.ask(stage, 0));
        page.command(|what_if, stage| assert!(what_if.move_slide(stage, Direction::Next)));
        let link = page.what_if.link(&page.player).unwrap();
        assert!(serde_json::to_value(&link).unwrap()["w"]["r"].is_array());
        assert_eq!(Page::for_link(&link).player.view_model().notice, None, "{talk}");
    }
}

#[test]
fn the_user_hears_that_actions_in_the_what_if_of_a_lesson_are_not_saved() {
    let mut page = Page::for_lesson("talks/power-cut.md");
    page.choose("R1");
    assert!(!page.what_if.model().is_unsaved);
    page.play(PlayerCommand::ApplyInput(CRASH.at("us-east/n1")));
    assert!(page.what_if.model().is_unsaved);
    assert_eq!(page.player.view_model().notice.as_deref(), Some(super::NOT_SAVED));
}

#[test]
fn a_presented_lesson_compares_its_whole_story_from_its_first_slide() {
    // Outside the folder of talks and without its what-ifs, this text is a lesson.
    let text = windtunnel_testing::read_content("talks/a-rolling-upgrade.md");
    let lesson = parse_lesson(text.split("```what-if").next().unwrap());
    let mut page = Page::open(SessionSource::Lesson(lesson, LessonStart::Step(0)));
    assert!(page.player.complete_story().is_none(), "a learner compares the steps so far");
    page.play(PlayerCommand::SetHints(LayoutHints {
        is_presented: true,
        ..LayoutHints::default()
    }));
    assert!(!page.player.is_preparing_presentation());
    page.choose("R1");
    let [(_, original), _] = page.what_if.results().unwrap();
    assert!(original.longest(Downtime::FailedPublishes) > Span::secs(12), "the last outage");
}

#[test]
fn both_outcomes_are_shown_where_they_fit_until_the_user_moves_in_one() {
    let mut page = Page::after_a_kill();
    page.choose("R1");
    for (width, fits) in [(700.0, false), (1400.0, true)] {
        page.player.resize(width, 700.0);
        assert_eq!(page.what_if.outcomes(&page.player).is_some(), fits, "{width}");
    }
    let shows_both = |page: &Page| page.what_if.model().pair.unwrap().shows_both.is_some();
    assert!(shows_both(&page));
    page.play(PlayerCommand::StepBack);
    page.command(WhatIf::end_if_user_acted);
    assert!(!shows_both(&page));
    page.command(WhatIf::show_both);
    page.command(WhatIf::end_if_user_acted);
    assert!(shows_both(&page));
}

#[test]
fn a_comparison_opens_at_the_damage_of_one_run_and_its_end_is_one_press_away() {
    // The talk, the change, and whether the damage is in the changed run.
    for (file, label, is_in_changed) in
        [("talks/fail-back.md", "all", true), ("talks/slow-worker.md", "30 s", false)]
    {
        let mut page = Page::for_lesson(file);
        page.choose(label);
        page.command(WhatIf::end_if_user_acted);
        let model = page.what_if.model().pair.unwrap();
        assert_eq!(model.shows_both, Some(ComparedAt::Damage), "{file}");
        assert_eq!(model.shows_changed, is_in_changed, "{file}");
        let worlds = &page.what_if.pair.as_ref().unwrap().damage.as_ref().unwrap().worlds;
        let [damaged, other] = [is_in_changed, !is_in_changed].map(|it| &worlds[usize::from(it)]);
        assert_eq!(damaged.digest(), page.player.world().digest(), "{file}");
        assert_eq!(damaged.now(), other.now(), "{file}");
        assert!(damaged.harms().next().is_some() && other.harms().next().is_none(), "{file}");
        for (direction, at) in
            [(Direction::Next, ComparedAt::End), (Direction::Previous, ComparedAt::Damage)]
        {
            page.command(|what_if, stage| assert!(what_if.move_slide(stage, direction)));
            assert_eq!(page.what_if.model().pair.unwrap().shows_both, Some(at), "{file}");
        }
    }
}

#[test]
fn a_run_that_escapes_damage_by_stopping_is_compared_at_the_end() {
    let mut page = Page::for_lesson("talks/leader-dies-before-the-ack.md");
    page.choose("R2");
    let pair = page.what_if.model().pair.unwrap();
    assert_eq!(pair.shows_both, Some(ComparedAt::End));
    let marked = |run: usize| pair.scoreboard.rows.iter().any(|row| row.cells[run].is_damage);
    assert!(marked(0) && marked(1), "{:?}", pair.scoreboard);
}

#[test]
fn a_frozen_leader_loses_its_lock_unawares_but_a_restarted_one_does_not() {
    for (title, is_unaware) in [("Freeze instead of crash", true), ("Fault duration", false)] {
        let mut page = Page::for_lesson("talks/two-candidates.md");
        let rows = page.what_if.menu(&page.player).rows;
        let row = rows.into_iter().find(|row| row.title == title).unwrap();
        let mut choices = row.targets.into_iter().flat_map(|target| target.choices);
        let change = choices.find(|choice| choice.label == "10 s").unwrap().change;
        page.command(|what_if, stage| what_if.choose(stage, change));
        let pair = page.what_if.model().pair.unwrap();
        assert_eq!(pair.has_damage, is_unaware, "{title}: {:?}", pair.scoreboard);
    }
}

#[test]
fn a_publisher_that_was_stopped_to_settle_a_run_goes_on_after_the_comparison() {
    let mut page = Page::with_one_order();
    page.play(PlayerCommand::SetReducedMotion(true));
    let behaviour = Behaviour::Publisher(Box::default());
    let input = Input::SetBehaviour { client: "checkout".to_owned(), behaviour };
    page.play(PlayerCommand::ApplyInput(input));
    page.choose("R1");
    page.play(PlayerCommand::SetReducedMotion(true));
    page.play(PlayerCommand::ApplyInput(CRASH.at("audit")));
    let mut later = page.player.world().clone();
    later.run_until(later.now() + Span::secs(10));
    let [before, after] =
        [page.player.world(), &later].map(|it| it.results().count(Count::Published));
    assert!(after > before, "{before}");
}

#[test]
fn a_prepared_what_if_shows_its_question_then_its_answer_and_returns_to_the_talk() {
    let mut page = Page::for_lesson("talks/quorum-lost.md");
    let digest = page.player.world().digest();
    let next = |what_if: &mut WhatIf, stage: &mut OnStage<'_>| {
        assert!(what_if.move_slide(stage, Direction::Next));
    };
    page.command(|what_if, stage| what_if.ask(stage, 0));
    let model = page.what_if.model();
    assert_eq!((model.slide.unwrap().answer, model.pair), (None, None), "nothing gives it away");
    page.command(next);
    assert!(page.what_if.model().slide.unwrap().answer.unwrap().text.is_ok());
    assert!(page.what_if.answer_pictures(&page.player, 600.0, 400.0).is_some());
    page.command(WhatIf::show_both);
    assert_eq!(page.what_if.model().slide, None);
    page.command(WhatIf::show_answer);
    page.command(next);
    assert_eq!(page.what_if.model(), super::WhatIfModel::default());
    assert_eq!(page.player.world().digest(), digest);
}

#[test]
fn something_else_after_a_prepared_what_if_changes_the_whole_talk() {
    let mut page = Page::for_lesson("talks/quorum-lost.md");
    let menu = page.what_if.menu(&page.player);
    page.choose("R1");
    let direct = page.what_if.model();
    page.command(|what_if, stage| what_if.ask(stage, 0));
    page.command(WhatIf::show_answer);
    assert_eq!(page.what_if.menu(&page.player), menu);
    page.choose("R1");
    assert_eq!(page.what_if.model(), direct);
}

#[test]
fn a_false_answer_is_not_shown() {
    let text = windtunnel_testing::read_content("talks/quorum-lost.md");
    let lesson = parse_lesson(&text.replace("ORDERS replicas 5", "ORDERS replicas 2"));
    let mut page = Page::open(SessionSource::Lesson(lesson, LessonStart::Step(0)));
    page.command(|what_if, stage| what_if.ask(stage, 0));
    page.command(WhatIf::show_answer);
    assert!(page.what_if.model().slide.unwrap().answer.unwrap().text.is_err());
}

#[test]
fn each_change_of_a_menu_is_read_back_from_its_line() {
    for file in ["talks/two-candidates.md", "talks/one-ack-two-queues.md", "talks/power-cut.md"] {
        let page = Page::for_lesson(file);
        let run = page.player.complete_story().unwrap().run();
        let targets = page.what_if.menu(&page.player).rows.into_iter().flat_map(|row| row.targets);
        for change in targets.flat_map(|target| target.choices).map(|choice| choice.change) {
            let line = change.line(&run).unwrap().to_string();
            let read = ChangeLine::parse(&line).and_then(|line| line.resolve(&run));
            assert_eq!(read, Ok(change), "{file}: {line}");
        }
    }
}
