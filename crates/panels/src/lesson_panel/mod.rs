//! The contents of the lesson panel, from a lesson being played and the world on the stage.

mod actions;
mod terms;
mod things;

use windtunnel_engine::world::World;
use windtunnel_lesson::model::{Goal, Panel};
use windtunnel_lesson::prose::{Block, StyledText};
use windtunnel_lesson::{ItemState, Judgement, Lesson, Part, Playthrough, WaitReason};
use windtunnel_model::controls::PlaygroundView;
use windtunnel_model::lesson::{
    AskView, ChoiceView, DesignView, ExerciseView, GoalView, LessonItem, LessonView, MissView,
    NextStep, Panels, PredictionVerdict, StepDot, TestState, TestView, WordsView,
};
use windtunnel_samples as samples;

use actions::{describe, describe_scripted, next_commands};
pub use terms::TermMarker;
use things::Things;

/// Returns the panel of a lesson in this world. `is_free` says that the learner has left the lesson to
/// explore.
pub fn panel(play: &Playthrough, world: &World, is_free: bool) -> LessonView {
    let lesson = play.lesson();
    let here = play.step();
    let furthest = play.furthest_step();
    let next = next_step(play);
    let dots = lesson.steps.iter().enumerate().map(|(n, step)| StepDot {
        title: step.title.clone(),
        entered: n <= furthest,
        over: n < furthest || (n == furthest && play.waiting() == Some(WaitReason::End)),
    });
    let exercise = play.exercise().map(|exercise| ExerciseView {
        program: exercise.app.clone(),
        language: exercise.language,
        region: exercise.client(world).cluster,
        start: exercise.start.clone(),
        solution: exercise.solution.clone(),
    });
    let panels =
        needed_panels(&lesson.panels(here), lesson.requested_panels(here), exercise.is_some());
    let mut view = LessonView {
        file: lesson.file.clone(),
        text_digest: lesson.text_digest,
        docs: lesson.docs.clone(),
        minutes: lesson.minutes,
        is_third_party: lesson.is_third_party,
        title: lesson.title.clone(),
        lang: lesson.lang.clone(),
        summary: lesson.summary.clone(),
        takeaway: lesson.takeaway.clone(),
        steps: dots.collect(),
        step: here,
        next,
        commands: next_commands(play, next, world),
        is_free,
        panels,
        exercise,
        design: design(play),
        line: lesson.steps.get(here).and_then(|step| step.show.line.clone()),
        ..LessonView::default()
    };
    let Some(step) = lesson.steps.get(here) else { return view };
    let cx = PanelContext { play, world };
    let miss = if is_free { None } else { play.miss(world) };
    view.miss =
        miss.map(|miss| MissView { reason: cx.words(&miss.text), is_dead_end: miss.is_dead_end });
    let last_passed = play.last_passed_item();
    for (n, state) in play.items() {
        let Some(item) = step.items.get(n) else { continue };
        let index_in_view = view.items.len();
        cx.add(&mut view, n, &item.part, &state);
        if view.items.len() > index_in_view {
            if last_passed.is_some_and(|last_passed| n <= last_passed) {
                view.here = Some(index_in_view);
            }
            // The last item that is shown gets the attention: an open question or task is always the last.
            view.item_to_scroll_to = Some(index_in_view);
        }
        if let ItemState::Failed(why) = state {
            view.trouble.push(why);
        }
    }
    if let Some(mut marker) = TermMarker::for_language(lesson.lang.as_deref()) {
        for item in &mut view.items {
            marker.mark_item(item);
        }
    }
    view
}

/// Returns the text of a playground, whose names stand for things of this world.
pub fn playground(playground: &Lesson, world: &World) -> PlaygroundView {
    let prose = playground.playground_text();
    let resolve = |block: &Block| block.map(&|words| Things { world }.words(words));
    let mut text: Vec<_> = prose.introduction.into_iter().map(resolve).collect();
    if let Some(mut marker) = TermMarker::for_language(playground.lang.as_deref()) {
        for block in &mut text {
            marker.mark_block(block);
        }
    }
    PlaygroundView {
        file: playground.file.clone(),
        title: playground.title.clone(),
        lang: playground.lang.clone(),
        text,
        suggestions: prose.suggestions.map(resolve),
        lessons: playground.lessons.clone(),
        is_third_party: playground.is_third_party,
    }
}

/// Returns an author's text as the page draws it, without links to the things that it names.
pub fn unlinked_words(words: &[StyledText]) -> Vec<WordsView> {
    let unlinked = |words: &StyledText| WordsView {
        text: words.text.clone(),
        strong: words.strong,
        emphasis: words.emphasis,
        code: words.code,
        ..WordsView::default()
    };
    words.iter().map(unlinked).collect()
}

/// Returns the tests of the step's design task, without results.
fn design(play: &Playthrough) -> Option<DesignView> {
    let (task, tests) = play.design_task()?;
    let Part::Goal(goal) = &play.lesson().item(task)?.part else { return None };
    let tests =
        tests.iter().map(|test| TestView { name: test.name.clone(), state: TestState::None });
    let solution = goal.actions.iter().filter_map(describe).collect();
    Some(DesignView { tests: tests.collect(), is_outdated: false, watched: None, solution })
}

/// Returns the state of a test that is over.
pub fn test_result(play: &Playthrough, world: &World, judgement: &Judgement) -> TestState {
    let why = PanelContext { play, world }.words(&judgement.text);
    if judgement.has_passed { TestState::Passed(why) } else { TestState::Failed(why) }
}

/// Returns the panels that a step needs; `requested` are those it asks for explicitly.
fn needed_panels(panels: &[Panel], requested: &[Panel], program: bool) -> Panels {
    Panels {
        console: panels.contains(&Panel::Console),
        output: requested.contains(&Panel::Console),
        inspector: panels.contains(&Panel::Inspector),
        diagram: panels.contains(&Panel::Diagram),
        wire: panels.contains(&Panel::Wire),
        results: panels.contains(&Panel::Results),
        program,
    }
}

fn next_step(play: &Playthrough) -> NextStep {
    // In a step that is finished, the reader goes on to the next one.
    if play.step() < play.furthest_step() {
        return NextStep::Next;
    }
    match play.pending_wait() {
        None | Some(WaitReason::Engine) => NextStep::Engine,
        Some(WaitReason::Next) => NextStep::Next,
        Some(WaitReason::Choice(_)) => NextStep::Choose,
        Some(WaitReason::Goal(_)) if play.is_solving_goal() => NextStep::Engine,
        Some(WaitReason::Goal(_)) => NextStep::Do,
        Some(WaitReason::End | WaitReason::Stuck) => NextStep::End,
    }
}

struct PanelContext<'a> {
    play: &'a Playthrough,
    world: &'a World,
}

impl PanelContext<'_> {
    fn add(&self, view: &mut LessonView, n: usize, part: &Part, state: &ItemState) {
        let item = match part {
            Part::Prose(block) => LessonItem::Prose(block.map(&|words| self.words(words))),
            Part::Do(actions) => {
                match actions.iter().filter_map(describe_scripted).collect::<Vec<_>>() {
                    none if none.is_empty() => return,
                    actions => LessonItem::Actions(actions),
                }
            }
            Part::Ask(_) => match self.ask(n) {
                Some(ask) => LessonItem::Ask(ask),
                None => return,
            },
            Part::Goal(goal) => LessonItem::Goal(self.goal(n, goal, state)),
            Part::Code(snippets) => {
                let before = self.play.world_at_step_start();
                let code = snippets
                    .iter()
                    .filter_map(|snippet| samples::code(snippet, self.world, before));
                view.code.extend(code);
                return;
            }
            Part::Until(_)
            | Part::Check(_)
            | Part::Controls(_)
            | Part::Status(_)
            | Part::Captions(_)
            | Part::Chart(_) => return,
        };
        view.items.push(item);
    }

    fn ask(&self, n: usize) -> Option<AskView> {
        let step = self.play.lesson().steps.get(self.play.step())?;
        let Part::Ask(ask) = &step.items.get(n)?.part else { return None };
        let state = self.play.prediction_state(n);
        let chosen = state.chosen.flatten();
        let right = state.answer.as_ref().map(|answer| answer.choice);
        let choices = ask.choices.iter().enumerate().map(|(index, choice)| ChoiceView {
            label: self.words(&choice.label),
            chosen: chosen == Some(index),
            right: right.map(|right| right == Some(index)),
        });
        Some(AskView {
            item: n,
            question: self.words(&ask.question),
            subject: ask
                .answer
                .as_ref()
                .and_then(|query| Things { world: self.world }.subject(query)),
            choices: choices.collect(),
            is_open: state.answer.is_none(),
            declined: state.chosen == Some(None),
            verdict: right.map(|right| match chosen {
                None => PredictionVerdict::Seen,
                Some(_) if chosen == right => PredictionVerdict::Right,
                Some(_) => PredictionVerdict::Wrong,
            }),
        })
    }

    fn goal(&self, n: usize, goal: &Goal, state: &ItemState) -> GoalView {
        GoalView {
            item: n,
            task: self.words(&goal.task),
            hint: goal.hint.as_ref().map(|hint| self.words(hint)),
            reached: *state == ItemState::Over,
            is_being_done: *state == ItemState::Current
                && (self.play.is_solving_goal() || self.play.is_done_unrevealed(n)),
            is_exercise: goal.exercise.is_some(),
            is_design: !goal.tests.is_empty(),
            was_helped: false,
            was_skipped: false,
        }
    }

    fn words(&self, words: &[StyledText]) -> Vec<WordsView> {
        Things { world: self.world }.words(words)
    }
}
