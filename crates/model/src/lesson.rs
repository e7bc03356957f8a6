//! A lesson as plain data: the learner's position, the texts, predictions and tasks.

use std::sync::Arc;

use windtunnel_engine::client::user_program::Language;
use windtunnel_lesson::place::Solved;
use windtunnel_lesson::prose::Block;
use windtunnel_query::Entity;
use windtunnel_samples::Code;

/// The lesson panel.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct LessonView {
    /// The name of its file.
    pub file: Arc<str>,
    /// A digest that tells the versions of a third-party text apart.
    pub text_digest: u64,
    /// The address of a page to read after it.
    pub docs: Option<String>,
    /// The number of minutes it takes.
    pub minutes: u32,
    /// True if the lesson is not one of the built-in ones.
    pub is_third_party: bool,
    /// The `title` of the lesson's front matter.
    pub title: String,
    /// The language of its text, if its front matter states one.
    pub lang: Option<String>,
    /// The `summary` of the lesson's front matter.
    pub summary: String,
    /// The takeaway that is shown at its end: one or two short lines.
    pub takeaway: String,
    /// Its steps, in order.
    pub steps: Vec<StepDot>,
    /// The index of the current step.
    pub step: usize,
    /// The visible items of this step. They stay when the learner steps back on the stage.
    pub items: Vec<LessonItem>,
    /// The index of the item that belongs to the moment on the stage.
    pub here: Option<usize>,
    /// The index of the item to scroll to: the open task or question, the latest answer, or the newest one.
    pub item_to_scroll_to: Option<usize>,
    /// The calls of this step as code.
    pub code: Vec<Code>,
    /// What has to happen for the lesson to go on.
    pub next: NextStep,
    /// The commands of an operator that the lesson runs when it goes on from here.
    pub commands: Option<NextCommands>,
    /// True if the learner has left the lesson to try something out.
    pub is_free: bool,
    /// A note that says why, if the lesson has just replaced the learner's world with its own.
    pub changed_world: Option<String>,
    /// True if the learner has acted since the open task appeared.
    pub has_tried: bool,
    /// Why the learner's attempt has not reached the goal, if that is known.
    pub miss: Option<MissView>,
    /// The code to repair in this step, once its task has appeared.
    pub exercise: Option<ExerciseView>,
    /// The state of the exercise's test.
    pub test: TestState,
    /// The tests of the design in this step, once its task has appeared.
    pub design: Option<DesignView>,
    /// The panels that the step needs beside the stage.
    pub panels: Panels,
    /// A text in the console's output to scroll to and mark.
    pub line: Option<String>,
    /// True if the learner has changed the lesson's world. Then `trouble` need not be the author's mistake.
    pub has_learner_acted: bool,
    /// The statements of this step that turned out false.
    pub trouble: Vec<String>,
    /// The score, at the end of a lesson that is no talk.
    pub score: Option<LessonScore>,
}

/// The score in a lesson, which counts first tries.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct LessonScore {
    /// The questions whose first answer was right.
    pub questions: Solved,
    /// The tasks that were solved without help.
    pub tasks: Solved,
    /// Those of them that have tests.
    pub tested: Solved,
    /// The steps with a question or task that was never tried, counted from 1.
    pub skipped: Vec<usize>,
    /// True if it came with a link, and is not the learner's own.
    pub is_from_link: bool,
}

impl LessonView {
    /// Returns the words of the question or task that waits for the learner.
    pub fn open_task(&self) -> Option<&[WordsView]> {
        match (self.next, self.items.last()?) {
            (NextStep::Choose, LessonItem::Ask(ask)) => Some(&ask.question),
            (NextStep::Do, LessonItem::Goal(goal)) => Some(&goal.task),
            _ => None,
        }
    }

    /// Returns the entities that the open question or task mentions. Those in its hint come first, because
    /// the hint names what to press.
    pub(crate) fn open_task_entities(&self) -> Vec<Entity> {
        let hint = match (self.next, self.items.last()) {
            (NextStep::Do, Some(LessonItem::Goal(goal))) => goal.hint.as_deref(),
            _ => None,
        };
        let words = hint.into_iter().chain(self.open_task()).flatten();
        let asked = match (self.next, self.items.last()) {
            (NextStep::Choose, Some(LessonItem::Ask(ask))) => ask.subject.clone(),
            _ => None,
        };
        asked.into_iter().chain(words.filter_map(|words| words.entity.clone())).collect()
    }

    /// Returns what a presentation shows, one after the other, while the lesson waits: the answer to the
    /// question that was just settled, the last paragraph, the open question or task, and then an operator's
    /// next commands or the takeaway.
    pub fn slides(&self) -> Vec<Slide> {
        let is_open = self.open_task().is_some();
        let past = &self.items[..self.items.len() - usize::from(is_open)];
        let is_prose = |item: &LessonItem| matches!(item, LessonItem::Prose(_));
        let is_stop = |item: &LessonItem| matches!(item, LessonItem::Ask(_) | LessonItem::Goal(_));
        let since_stop = past.iter().rposition(is_stop).map_or(0, |last| last + 1);
        // A task between a question and its answer belongs to the question.
        let before_stop = past[..since_stop].iter().enumerate().rev();
        let answered = before_stop
            .take_while(|(_, item)| !is_prose(item))
            .find(|(_, item)| matches!(item, LessonItem::Ask(ask) if ask.verdict.is_some()));
        let paragraph = past.iter().rposition(is_prose).filter(|last| *last >= since_stop);
        let items = [answered.map(|(n, _)| n), paragraph, is_open.then_some(past.len())];
        let mut slides: Vec<Slide> = items.into_iter().flatten().map(Slide::Item).collect();
        if slides.is_empty() {
            slides.push(Slide::Heading);
        }
        if self.commands.is_some() {
            slides.push(Slide::Commands);
        }
        if self.next == NextStep::End && !self.takeaway.is_empty() {
            slides.push(Slide::Takeaway);
        }
        slides
    }

    /// Returns the index of the question whose outcome is being played.
    pub fn unanswered_question(&self) -> Option<usize> {
        self.items
            .iter()
            .rposition(|item| matches!(item, LessonItem::Ask(ask) if ask.verdict.is_none()))
    }

    /// Returns the things that the step's paragraphs name, those of the last one first.
    pub fn text_entities(&self) -> Vec<Entity> {
        let words = self.items.iter().rev().flat_map(|item| match item {
            LessonItem::Prose(block) => block.texts(),
            _ => Vec::new(),
        });
        words.flatten().filter_map(|words| words.entity.clone()).collect()
    }
}

/// The one thing that a presentation shows below the stage.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Slide {
    /// The paragraph, question or task with this index in [`LessonView::items`].
    Item(usize),
    /// The heading of a step that has no text.
    Heading,
    /// The commands in [`LessonView::commands`], before they are run.
    Commands,
    /// The lesson's takeaway.
    Takeaway,
}

/// Commands that an operator is about to run.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NextCommands {
    /// The heading of their step.
    pub title: String,
    /// The lines as the console takes them; at least one.
    pub lines: Vec<String>,
}

/// The panels a step needs beside text and stage.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Panels {
    /// The console, to type or read there.
    pub console: bool,
    /// The console's output, because the step is about it.
    pub output: bool,
    /// The inspector, to look at something closely.
    pub inspector: bool,
    /// The space-time diagram.
    pub diagram: bool,
    /// The protocol lines.
    pub wire: bool,
    /// The results of the run.
    pub results: bool,
    /// The editor for programs.
    pub program: bool,
}

/// A step as a dot in the lesson's progress bar.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StepDot {
    /// Its heading.
    pub title: String,
    /// True if it was entered, so that the learner can go there.
    pub entered: bool,
    /// True if it is finished.
    pub over: bool,
}

/// What has to happen for a lesson to go on.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum NextStep {
    /// The learner goes to the next step.
    #[default]
    Next,
    /// Something is being shown; the learner can skip to its end.
    Engine,
    /// The learner makes a prediction.
    Choose,
    /// The learner does a task.
    Do,
    /// The lesson is over.
    End,
}

/// A part of a step.
#[derive(Debug, Clone, PartialEq)]
pub enum LessonItem {
    /// Something to read.
    Prose(Block<WordsView>),
    /// The lesson's own actions: console lines and sentences.
    Actions(Vec<ActionText>),
    /// A question that asks the learner to predict.
    Ask(AskView),
    /// Something that the learner has to do.
    Goal(GoalView),
}

/// An action of the lesson.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ActionText {
    /// A line at the console.
    Typed(String),
    /// Something else, in words.
    Described(String),
    /// A fault, in words.
    Fault(String),
}

/// A span of text with its formatting and its link.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct WordsView {
    /// The words.
    pub text: String,
    /// True if they are bold.
    pub strong: bool,
    /// True if they are emphasised.
    pub emphasis: bool,
    /// True if they are code.
    pub code: bool,
    /// The entity that the words name, which is highlighted together with them.
    pub entity: Option<Entity>,
    /// True if `entity` is a message, and a click on the words follows it.
    pub follows: bool,
    /// The address of the page they link to. It may be relative to the lesson's file.
    pub url: Option<String>,
    /// The id of their entry in the glossary, if they are a term that is explained here.
    pub term: Option<&'static str>,
}

/// A multiple-choice question about what will happen.
#[derive(Debug, Clone, PartialEq)]
pub struct AskView {
    /// The index of the step's item.
    pub item: usize,
    /// The question.
    pub question: Vec<WordsView>,
    /// The entity at which the answer will become visible.
    pub subject: Option<Entity>,
    /// The choices.
    pub choices: Vec<ChoiceView>,
    /// True if the learner can still choose.
    pub is_open: bool,
    /// True if the learner declined to predict.
    pub declined: bool,
    /// The result, once the engine has answered.
    pub verdict: Option<PredictionVerdict>,
}

/// A choice of a prediction.
#[derive(Debug, Clone, PartialEq)]
pub struct ChoiceView {
    /// The text.
    pub label: Vec<WordsView>,
    /// True if the learner chose it.
    pub chosen: bool,
    /// True if it is the engine's answer; none before there is one.
    pub right: Option<bool>,
}

/// The result of a prediction.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PredictionVerdict {
    /// The prediction was right.
    Right,
    /// The prediction was wrong.
    Wrong,
    /// The learner made no prediction.
    Seen,
}

/// The reason why a task is still open.
#[derive(Debug, Clone, PartialEq)]
pub struct MissView {
    /// The reason.
    pub reason: Vec<WordsView>,
    /// True if something is gone that the lesson needs, so that the learner should restart the step.
    pub is_dead_end: bool,
}

/// Something that the learner has to do.
#[derive(Debug, Clone, PartialEq)]
pub struct GoalView {
    /// The index of the step's item.
    pub item: usize,
    /// The instruction.
    pub task: Vec<WordsView>,
    /// A hint.
    pub hint: Option<Vec<WordsView>>,
    /// True if the learner has reached the goal.
    pub reached: bool,
    /// True if it is being done for the learner.
    pub is_being_done: bool,
    /// True if it is done by repairing [`LessonView::exercise`].
    pub is_exercise: bool,
    /// True if it is done by passing the tests of [`LessonView::design`].
    pub is_design: bool,
    /// True if the learner has asked for its solution, or has had it done for them.
    pub was_helped: bool,
    /// True if the learner has skipped it, so that the lesson has gone on with its own solution.
    pub was_skipped: bool,
}

/// The tests of a learner's design.
#[derive(Debug, Clone, PartialEq)]
pub struct DesignView {
    /// The tests, in order.
    pub tests: Vec<TestView>,
    /// True if the design has changed since its tests were run.
    pub is_outdated: bool,
    /// The index of the test whose run is on the stage.
    pub watched: Option<usize>,
    /// The author's solution.
    pub solution: Vec<ActionText>,
}

/// A test of a design.
#[derive(Debug, Clone, PartialEq)]
pub struct TestView {
    /// Its name.
    pub name: String,
    /// Its last result.
    pub state: TestState,
}

/// Code that the learner repairs.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ExerciseView {
    /// The name of the program.
    pub program: String,
    /// The language of the code.
    pub language: Language,
    /// The region in which it runs.
    pub region: String,
    /// The code that the learner gets.
    pub start: String,
    /// Code that passes the test.
    pub solution: String,
}

/// The state of a test.
#[derive(Debug, Clone, PartialEq, Default)]
pub enum TestState {
    /// It has not been run.
    #[default]
    None,
    /// The test is running or being shown; the value is the percentage of its time that has passed.
    Running(u64),
    /// It has failed; the value is the reason.
    Failed(Vec<WordsView>),
    /// It has passed; the value is what the author says about that.
    Passed(Vec<WordsView>),
}
