//! What a host hears of a learner, and what its own messages do.

use proptest::prelude::*;
use serde_json::json;
use windtunnel_lesson::identity;
use windtunnel_lesson::third_party::{Audience, Review};

use super::*;
use crate::testing::*;
use LessonCommand::{Again, Back, Choose, DoIt, GoTo, Next};

/// A player with its host.
struct Embed {
    player: Player,
    reporter: Reporter,
    /// The last state that the host has heard.
    state: String,
}

impl Embed {
    fn new(player: Player) -> Self {
        Self { player, reporter: Reporter::default(), state: String::new() }
    }

    fn for_lesson(lesson: &Arc<Lesson>) -> Self {
        Self::new(open_lesson(lesson))
    }

    fn for_world(name: &str) -> Self {
        Self::new(open_world(name))
    }

    /// Returns the new reports, apart from states.
    fn poll_reports(&mut self) -> Vec<HostReport> {
        let mut reports = self.reporter.poll(&self.player);
        reports.retain(|report| {
            let HostReport::State { state, .. } = report else { return true };
            self.state.clone_from(state);
            false
        });
        reports
    }

    fn play_to_rest(&mut self) -> Vec<HostReport> {
        let mut reports = self.poll_reports();
        while self.player.is_active() {
            self.player.tick(100.0);
            reports.extend(self.poll_reports());
        }
        reports
    }

    fn act(&mut self, command: LessonCommand) -> Vec<HostReport> {
        let mut reports = self.poll_reports();
        self.player.dispatch(PlayerCommand::Lesson(command));
        reports.extend(self.play_to_rest());
        reports
    }

    fn get_state(&self) -> String {
        match self.reporter.state(&self.player) {
            HostReport::State { state, .. } => state,
            other => panic!("{other:?}"),
        }
    }

    fn get_progress(&self) -> String {
        match self.reporter.state(&self.player) {
            HostReport::State { progress, .. } => progress,
            other => panic!("{other:?}"),
        }
    }

    fn set_state(&mut self, state: &str) -> Result<Vec<HostReport>, String> {
        let source = restore(&self.player, state).map_err(|why| why.to_string())?;
        (self.player, self.reporter) = (Player::open(source).unwrap(), Reporter::default());
        Ok(self.play_to_rest())
    }
}

fn step(step: usize) -> HostReport {
    let title = ["First", "Second"][step - 1].to_owned();
    HostReport::Step { lesson: "test".to_owned(), step, of: 2, title }
}

fn answered(correct: bool) -> HostReport {
    HostReport::Answered { lesson: "test".to_owned(), step: 1, correct }
}

fn completed(correct: usize, solved: usize) -> HostReport {
    completed_without(&[], correct, solved)
}

fn completed_without(skipped: &[usize], correct: usize, solved: usize) -> HostReport {
    HostReport::Completed {
        lesson: "test".to_owned(),
        score: Score { correct, of: 1 },
        tasks: Solved { solved, of: 1 },
        tested: Solved::default(),
        skipped: skipped.to_vec(),
    }
}

#[test]
fn the_host_hears_each_step_each_answer_and_the_end_once() {
    let mut embed = Embed::for_lesson(&small_lesson());
    assert_eq!(embed.play_to_rest(), [step(1)]);
    assert_eq!(embed.act(Choose(1, Some(0))), [answered(true)]);
    assert_eq!(embed.act(Next), [step(2)]);
    assert_eq!(embed.act(DoIt), [completed(1, 0)]);
    assert_eq!(embed.act(Back), [step(1)]);
    assert_eq!(embed.act(Next), [step(2)]);
    assert_eq!(embed.reporter.poll(&embed.player), []);
}

#[test]
fn only_the_first_answer_counts_even_across_a_state() {
    for first in [Some(1), None] {
        let mut embed = Embed::for_lesson(&small_lesson());
        assert_eq!(embed.act(Choose(1, first)), [step(1), answered(false)]);
        embed.act(Again);
        let mut later = Embed::for_lesson(&small_lesson());
        later.set_state(&embed.state).unwrap();
        for mut embed in [embed, later] {
            assert_eq!(embed.act(Choose(1, Some(0))), []);
            embed.act(Next);
            assert_eq!(embed.act(DoIt), [completed(0, 0)]);
        }
    }
}

#[test]
fn a_skipped_question_earns_nothing_until_it_is_answered() {
    let mut embed = Embed::for_lesson(&small_lesson());
    assert_eq!(embed.act(GoTo(1)), [step(1), step(2)]);
    assert_eq!(embed.act(DoIt), [completed_without(&[1], 0, 0)]);
    let mut later = Embed::for_lesson(&small_lesson());
    assert_eq!(later.set_state(&embed.state).unwrap(), [step(2), completed_without(&[1], 0, 0)]);
    for command in [Back, Again, Choose(1, Some(0)), Next] {
        embed.act(command);
    }
    assert_eq!(embed.act(DoIt), [completed(1, 0)]);
}

#[test]
fn a_state_restores_step_world_and_score() {
    let mut embed = Embed::for_lesson(&small_lesson());
    embed.act(Choose(1, Some(0)));
    embed.act(Next);
    let mut later = Embed::for_lesson(&small_lesson());
    assert_eq!(later.set_state(&embed.state).unwrap(), [step(2)]);
    embed.player.enter("nats pub -J orders.new mine");
    assert_eq!(embed.play_to_rest(), [completed(1, 1)]);
    assert_eq!(later.set_state(&embed.state).unwrap(), [step(2), completed(1, 1)]);
    assert_eq!(later.player.world().digest(), embed.player.world().digest());
    assert_eq!(later.set_state("").unwrap(), [step(1)]);
    assert_eq!(later.act(Choose(1, Some(1))), [answered(false)]);
}

#[test]
fn the_state_that_comes_with_a_step_leads_to_that_step() {
    let lesson = read_lesson("lessons/a-worker-dies.md");
    let mut embed = Embed::for_lesson(&lesson);
    embed.act(GoTo(1));
    let reports = embed.act(Choose(0, Some(0)));
    assert!(matches!(reports[..], [HostReport::Answered { step: 2, .. }]), "{reports:?}");
    embed.player.dispatch(PlayerCommand::Lesson(Next));
    let reports = embed.poll_reports();
    assert!(matches!(reports[..], [HostReport::Step { step: 3, .. }]), "{reports:?}");
    assert!(embed.player.runner().is_showing());
    let first = embed.state.clone();
    embed.player.tick(100.0);
    let halfway = embed.get_state();
    assert_eq!(embed.play_to_rest(), []);
    for state in [first, halfway, embed.state] {
        let reports = Embed::for_lesson(&lesson).set_state(&state).unwrap();
        assert!(matches!(reports[..], [HostReport::Step { step: 3, .. }]), "{reports:?}");
    }
}

#[test]
fn an_answer_is_in_the_state_while_its_outcome_is_still_playing() {
    let mut embed = Embed::for_lesson(&small_lesson());
    embed.play_to_rest();
    embed.player.dispatch(PlayerCommand::Lesson(Choose(1, Some(1))));
    embed.player.finish_work();
    assert_eq!(embed.poll_reports(), [], "the result is not told before the learner sees it");
    assert!(embed.player.runner().is_showing());

    let mut later = Embed::for_lesson(&small_lesson());
    later.set_state(&embed.state).unwrap();
    assert_eq!(later.player.panel().next, NextStep::Next);
    for command in [Again, Choose(1, Some(0)), Next] {
        later.act(command);
    }
    assert_eq!(later.act(DoIt), [completed(0, 0)], "the first answer counts");
}

fn third_party_embed(text: &str) -> Embed {
    Embed::for_lesson(&Review::new(text, Audience::Learner).finish().lesson.unwrap())
}

#[test]
fn work_is_kept_when_only_the_prose_of_its_lesson_changes() {
    let longer = LESSON
        .replace("## First", "## Other\n\nOne more.\n\nAnd another.")
        .replace("```goal", "Try it.\n\nGo on.\n\n```goal");
    let reword_choice = |line: &str| {
        let end = if line.starts_with("- [") { ": I think" } else { "" };
        format!("{line}{end}\n")
    };
    let longer: String = longer.lines().map(reword_choice).collect();
    for (before, after) in [(LESSON, &*longer), (&longer, LESSON)] {
        let mut embed = third_party_embed(before);
        embed.act(Choose(if before == LESSON { 1 } else { 3 }, Some(1)));
        embed.act(Next);
        for line in ["nats kv add mine", "nats pub -J orders.new mine"] {
            embed.player.enter(line);
            embed.play_to_rest();
            let mut later = third_party_embed(after);
            later.set_state(&embed.state).unwrap();
            assert_eq!(later.player.world().digest(), embed.player.world().digest());
            let [now, then] =
                [&later, &embed].map(|it| it.player.playback().playthrough().unwrap());
            assert_eq!((now.step(), now.answers().count()), (then.step(), 1));
            assert!(now.saved_choices()[0].is_some());
            assert_eq!(later.player.view_model().notice, None);
        }
    }
}

#[test]
fn the_learner_hears_if_work_does_not_fit_a_changed_lesson() {
    let changed = LESSON.replace("orders.new", "orders.other");
    let state = third_party_embed(LESSON).get_state();
    let retitled = identity::with_value(&changed, "title", Some("Other"));
    let why = third_party_embed(&retitled).set_state(&state).unwrap_err();
    assert_eq!(why, StateError::LessonChanged.to_string());

    let mut built_in = Embed::for_lesson(&small_lesson());
    built_in.act(Choose(1, Some(0)));
    built_in.act(Next);
    let mut later = Embed::for_lesson(&parse_lesson(&changed));
    assert_eq!(later.set_state(&built_in.state).unwrap(), [step(2)]);
    assert!(later.player.view_model().notice.is_some());
}

#[test]
fn a_state_belongs_to_the_id_of_its_lesson_whatever_the_text() {
    let with_id = |text: &str, id| identity::with_value(text, "id", Some(id));
    let mut embed = third_party_embed(&with_id(LESSON, "one"));
    embed.act(Choose(1, Some(0)));
    embed.act(Next);
    let changed = LESSON.replace("orders.new", "orders.other");
    let changed = identity::with_value(&changed, "title", Some("Other"));
    let mut later = third_party_embed(&with_id(&changed, "one"));
    later.set_state(&embed.state).unwrap();
    assert_eq!(later.get_progress(), embed.get_progress());
    let why = third_party_embed(&with_id(LESSON, "two")).set_state(&embed.state).unwrap_err();
    assert_eq!(why, StateError::LessonChanged.to_string());
}

#[test]
fn the_progress_alone_shows_a_finished_lesson_with_its_answers_and_score() {
    for (choice, progress) in [(0, "Y"), (1, "1")] {
        let mut embed = Embed::for_lesson(&small_lesson());
        for command in [Choose(1, Some(choice)), Next] {
            embed.act(command);
        }
        embed.player.enter("nats pub -J orders.new mine");
        let end = embed.play_to_rest();
        assert!(embed.get_progress().contains(&format!(".{progress}.Y.")));
        let mut later = Embed::for_lesson(&small_lesson());
        assert_eq!(later.set_state(&embed.get_progress()).unwrap()[1..], end);
        assert_eq!(later.player.panel().score, embed.player.panel().score);
        let answers: Vec<_> = later.player.playback().playthrough().unwrap().answers().collect();
        assert_eq!(answers, [Some(choice)]);
        for command in [Back, Again, Choose(1, Some(1 - choice)), Next, DoIt] {
            later.act(command);
        }
        assert_eq!(later.player.panel().score, embed.player.panel().score, "the first try counts");
    }
    for wrong in ["p.", "p.1.1.0.Y", "p.x.1.0..", "p.0.9.0..", "p.1.0.0.."] {
        assert!(Embed::for_lesson(&small_lesson()).set_state(wrong).is_err(), "{wrong}");
    }
}

#[test]
fn the_place_and_the_answers_stay_with_their_steps_and_questions() {
    // Each step has a question of its own, whose first choice is right.
    let step_with = |name: &str| {
        let attribute = match name {
            "Right" => "messages",
            "Wrong" | "Reworded" => "last",
            "Here" => "consumers",
            "Later" => "bytes",
            _ => "first",
        };
        format!(
            "## {name}\n\n```ask\n{name}?\n- [x] 0\n- [ ] 1\nanswer: stream ORDERS {attribute}\n```\n\n"
        )
    };
    let lesson_of = |names: &str| {
        let steps: String = names.split(' ').map(step_with).collect();
        parse_lesson(&format!("{}{steps}", LESSON.split_once("## First").unwrap().0))
    };
    let learner = |names| {
        let mut embed = Embed::for_lesson(&lesson_of(names));
        for command in [Choose(0, Some(0)), Next, Choose(0, Some(1)), Next] {
            embed.act(command);
        }
        embed
    };
    let (halfway, finished) = (learner("Right Wrong Here Later"), learner("Right Wrong"));
    let (right, wrong) = (Some(true), Some(false));
    for (embed, names, step, tries) in [
        (&halfway, "New Right Wrong Here Later", 0, vec![None, right, wrong, None, None]),
        (&halfway, "Wrong Right Here Later", 2, vec![wrong, right, None, None]),
        (&halfway, "Wrong Here Later", 1, vec![wrong, None, None]),
        (&halfway, "Right Wrong Later", 2, vec![right, wrong, None]),
        (&halfway, "Right Reworded Here New", 2, vec![right, wrong, None, None]),
        (&halfway, "Right New Here Later", 1, vec![right, None, None, None]),
        (&finished, "New Right Wrong", 2, vec![None, right, wrong]),
    ] {
        let lesson = lesson_of(names);
        for state in [embed.get_state(), embed.get_progress()] {
            let mut later = Embed::for_lesson(&lesson);
            later.set_state(&state).unwrap();
            let playback = later.player.playback();
            assert_eq!(playback.own_first_tries().save(&lesson).answers, tries, "{names}");
            let play = playback.playthrough().unwrap();
            assert_eq!(play.step(), step, "{names}");
            let shown = play.saved_choices().into_iter().map(|it| Some(it?.index == 0));
            assert!(shown.take(step).eq(tries.iter().copied().take(step)), "{names}");
            assert!(later.player.view_model().notice.unwrap().contains("has changed"), "{names}");
        }
    }
}

#[test]
fn a_jump_over_a_tested_task_is_reported_as_skipped() {
    let challenge = read_lesson("challenges/bill-every-order.md");
    let (task, _) = challenge.goals().next().unwrap();
    let mut embed = Embed::for_lesson(&challenge);
    embed.act(GoTo(challenge.steps.len() - 1));
    let score = embed.player.playback().own_first_tries().score(&challenge);
    assert!(score.skipped.contains(&(task.step + 1)), "{score:?}");
}

#[test]
fn the_link_of_a_finished_lesson_shows_its_answers_and_score_but_earns_nothing() {
    let mut embed = Embed::for_lesson(&small_lesson());
    for command in [Choose(1, Some(1)), Again, Choose(1, Some(0)), Next] {
        embed.act(command);
    }
    embed.player.enter("nats pub -J orders.new mine");
    embed.play_to_rest();
    let link = SavedRun::decode(&embed.player.playback().link().encode()).unwrap();
    let source = SessionSource::Lesson(small_lesson(), LessonStart::Link(link));
    let mut other = Embed::new(Player::open(source).unwrap());
    assert_eq!(other.play_to_rest(), [step(2), completed_without(&[1, 2], 0, 0)]);
    let mut expected = embed.player.panel().score.clone().unwrap();
    assert_eq!((expected.questions.solved, expected.tasks.solved), (0, 1));
    expected.is_from_link = true;
    let mut reloaded = Embed::for_lesson(&small_lesson());
    reloaded.set_state(&other.state).unwrap();
    for embed in [&mut other, &mut reloaded] {
        assert_eq!(embed.player.panel().score.as_ref(), Some(&expected));
        let answers: Vec<_> = embed.player.playback().playthrough().unwrap().answers().collect();
        assert_eq!(answers, [Some(0)]);
    }
}

/// Returns a text that cannot be packed into a state.
fn noise() -> String {
    (1..=700_u64).map(|n| format!("{:x}", n.pow(3).wrapping_mul(0x9e37_79b9_7f4a_7c15))).collect()
}

#[test]
fn a_state_that_would_be_too_long_keeps_step_and_score() {
    let mut embed = Embed::for_lesson(&small_lesson());
    embed.act(Choose(1, Some(0)));
    embed.act(Next);
    embed.player.enter(&format!("nats pub other {}", noise()));
    embed.play_to_rest();
    assert!(embed.player.playback().link().encode().len() > Limits::HOST_STATE.chars);
    assert!(embed.reporter.lacks_actions());
    let state = embed.get_state();
    assert!(state.len() <= Limits::HOST_STATE.chars);
    let mut later = Embed::for_lesson(&small_lesson());
    assert_eq!(later.set_state(&state).unwrap(), [step(2)]);
    assert_eq!(later.act(DoIt), [completed(1, 0)]);
}

#[test]
fn the_state_of_a_link_without_a_playground_is_its_moment() {
    let mut embed = Embed::for_world("one-order");
    let mut later = Embed::for_world("one-order");
    let start = later.player.world().digest();
    embed.player.enter("nats pub -J orders.new a");
    assert_eq!(embed.play_to_rest(), []);
    later.set_state(&embed.get_state()).unwrap();
    assert_eq!(later.player.world().digest(), embed.player.world().digest());
    later.set_state("").unwrap();
    assert_eq!(later.player.world().digest(), start);
}

#[test]
fn a_state_of_something_else_is_refused() {
    let mut lesson = Embed::for_lesson(&small_lesson());
    let mut world = Embed::for_world("one-order");
    let of_lesson = lesson.get_state();
    let of_world = world.get_state();
    assert!(lesson.set_state(&of_world).unwrap_err().contains("custom clusters"));
    assert!(world.set_state(&of_lesson).unwrap_err().contains("the lesson \"test\""));
    assert!(Embed::for_world("two-regions").set_state(&of_world).is_err());
    assert!(lesson.set_state(&of_lesson[..40]).unwrap_err().contains("damaged"));
    let mut shorter = Lesson::clone(&small_lesson());
    shorter.steps.remove(0);
    // Version 2.2 wrote no keys, by which the remaining step could be found.
    let limits = Limits::HOST_STATE;
    let mut old: serde_json::Value = saved_run::from_text(&of_lesson, limits).unwrap();
    old.as_object_mut().unwrap().remove("keys").unwrap();
    let old = saved_run::to_text(&old, limits).unwrap();
    let why = Embed::for_lesson(&Arc::new(shorter)).set_state(&old).unwrap_err();
    assert_contains(&why, "changed");
}

#[test]
fn a_host_cannot_go_to_a_step_that_does_not_exist() {
    let lesson = Embed::for_lesson(&small_lesson()).player;
    let world = Embed::for_world("one-order").player;
    assert_eq!(step_command(&lesson, 2), Ok(PlayerCommand::Lesson(GoTo(1))));
    for wrong in [0, 3] {
        assert!(step_command(&lesson, wrong).unwrap_err().contains("steps 1 to 2"));
    }
    assert!(step_command(&world, 1).unwrap_err().contains("Only a lesson"));
}

#[test]
fn each_kind_of_content_opens_or_says_why_not() {
    let open = |field: &str, value: &str| match Request::parse(
        &json!({ "type": "open", field: value }).to_string(),
    )? {
        Request::Open { content, .. } => content.prepare(),
        other => panic!("{other:?}"),
    };
    assert!(matches!(open("lesson", "3-a"), Ok(PreparedContent::File(file)) if file == "3-a.md"));
    assert!(
        matches!(open("talk", "b.md"), Ok(PreparedContent::File(file)) if file == "talks/b.md")
    );
    assert!(matches!(open("markdown", "c"), Ok(PreparedContent::Markdown(_, 0))));
    let player = open_playground("streams");
    let link = player.playback().link().encode();
    for before in ["", "https://example.org/?panels=none#s=", "./?s="] {
        assert!(matches!(open("link", &format!("{before}{link}")), Ok(PreparedContent::Link(..))));
    }
    let own = format!("./{}", saved_run::link::encode("d", 2));
    assert!(matches!(open("link", &own), Ok(PreparedContent::Markdown(text, 2)) if text == "d"));
    let moment = open("link", &format!("{own}&s={link}"));
    assert!(matches!(moment, Ok(PreparedContent::LessonLink { markdown, .. }) if markdown == "d"));
    assert!(open("link", &format!("{own}&s=6.AAAA")).unwrap_err().contains("damaged"));
    assert!(open("link", "6.AAAA").unwrap_err().contains("damaged"));
    assert!(open("link", "5.AAAA").unwrap_err().contains("format is unknown"));
    // host.js names the right fields, before such a message gets here.
    assert!(open("film", "x").unwrap_err().contains("cannot be read"));
}

#[test]
fn reports_have_the_published_form() {
    let form = |report| serde_json::to_value(report).unwrap();
    let score = json!({ "correct": 1, "of": 1 });
    assert_eq!(
        [form(step(2)), form(answered(true)), form(completed(1, 0))],
        [
            json!({ "type": "step", "lesson": "test", "step": 2, "of": 2, "title": "Second" }),
            json!({ "type": "answered", "lesson": "test", "step": 1, "correct": true }),
            json!({
                "type": "completed", "lesson": "test", "score": score,
                "tasks": { "solved": 0, "of": 1 }, "tested": { "solved": 0, "of": 0 },
                "skipped": [],
            }),
        ]
    );
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(16))]
    #[test]
    fn arbitrary_text_is_refused_as_a_state(text in "6\\.[A-Za-z0-9_-]{1,300}") {
        prop_assert!(Embed::for_world("one-order").set_state(&text).is_err());
    }
}

#[test]
fn what_is_too_large_for_a_host_gets_an_error_that_names_the_limit() {
    let message = json!({ "type": "open", "markdown": "x".repeat(200_000) }).to_string();
    assert!(Request::parse(&message).unwrap_err().contains("the limit is 200000"));

    let mut embed = Embed::for_world("one-order");
    embed.player.enter("nats pub orders.new '{{Random 9000 9000}}'");
    embed.play_to_rest();
    let report = embed.reporter.state(&embed.player);
    assert!(
        matches!(&report, HostReport::Error { message } if message.contains("4096")),
        "{report:?}"
    );
}

#[test]
fn a_host_that_keeps_more_gets_a_long_run_and_the_code() {
    let mut drafts = crate::program_drafts::ProgramDrafts::default();
    drafts.show("mine".to_owned());
    for max_chars in [None, Some(50_000)] {
        let mut embed =
            Embed { reporter: Reporter::new(max_chars), ..Embed::new(open_playground("empty")) };
        embed.poll_reports();
        embed.reporter.set_programs(drafts.clone());
        embed.poll_reports();
        assert_eq!(programs_in(&embed.state), max_chars.map(|_| drafts.clone()));
        assert_eq!(embed.reporter.has_code(), max_chars.is_some());

        let noise: String = (0..1_000_u64)
            .map(|n| format!("{:x}", n.wrapping_mul(0x9e37_79b9_7f4a_7c15)))
            .collect();
        embed.player.enter(&format!("nats pub a {noise}"));
        embed.play_to_rest();
        assert_eq!(embed.reporter.lacks_actions(), max_chars.is_none());
        assert!(embed.state.len() <= max_chars.unwrap_or(Limits::HOST_STATE.chars));
        let again =
            Player::open(restore(&open_playground("empty"), &embed.state).unwrap()).unwrap();
        assert_eq!(again.playback().inputs().len(), usize::from(max_chars.is_some()));
    }
}
