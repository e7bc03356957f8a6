//! The commands of the page to the player.
//!
//! Every button, key, click and message from a host page becomes one of these. Only the console's lines have
//! methods of their own: `Player::type_text` and `Player::enter`.

use std::sync::Arc;

use windtunnel_diagnosis::Offer;
use windtunnel_engine::client::object::File;
use windtunnel_engine::client::user_program::Language;
use windtunnel_engine::kernel::{BranchId, EventId, ProcId, Time};
use windtunnel_engine::world::{ClusterId, Input};
use windtunnel_lesson::controls::Values;
use windtunnel_model::traffic_class::Class;
use windtunnel_model::{LayoutHints, Pace};
use windtunnel_panels::explain::Pointer;
use windtunnel_query::Entity;

/// Something that the user asks of the player. Requests are executed one after the other.
#[derive(Debug)]
pub(super) enum Request {
    Command(PlayerCommand),
    /// A complete line for the console, from a form or a button.
    Line(String),
    /// Text that was typed or pasted at the console.
    Text(String),
    /// A file for the console's open question.
    File(Arc<File>),
}

impl Request {
    /// Returns whether it may apply inputs to the world at the moment that the user sees.
    pub(super) const fn has_inputs(&self) -> bool {
        use PlayerCommand::{AddApp, ApplyInput, Publish, UseControl};
        match self {
            Self::Command(command) => {
                matches!(command, Publish(_) | UseControl { .. } | AddApp(_) | ApplyInput(_))
            }
            Self::Line(_) | Self::Text(_) => true,
            Self::File(_) => false,
        }
    }

    /// Returns whether it waits for the console's running command, as in a shell. A fault does not.
    pub(super) fn waits_for_console(&self) -> bool {
        match self {
            Self::Line(text) | Self::Text(text) => !text.trim_start().starts_with("fault"),
            Self::Command(_) | Self::File(_) => false,
        }
    }
}

/// A command to the player.
#[derive(Debug, Clone, PartialEq)]
pub enum PlayerCommand {
    /// Starts or resumes playback at the current moment.
    Play,
    /// Stops virtual time.
    Pause,
    /// Plays if paused, pauses if playing. A figure in which nothing more happens plays its last press again.
    Toggle,
    /// Skips to the end of what is being shown, or of a long wait.
    Skip,
    /// Goes to the next moment that has a caption.
    StepForward,
    /// Goes to the moment with a caption before the current one.
    StepBack,
    /// Goes to the next visible event. Until the user plays or takes another kind of step, the effects of
    /// their actions are not played either.
    HopForward,
    /// Goes to the previous visible event.
    HopBack,
    /// Shows the next part of a presentation or a lesson.
    NextPart,
    /// Goes back to the end of the part before.
    PreviousPart,
    /// Notes that the learner has looked at the solution of the open task.
    NoteHelp,
    /// Goes to the next or the previous slide of a presentation, which are finer than its parts.
    Presentation(Direction),
    /// Runs to the end of the client operation under way.
    StepOver,
    /// Runs until no client operation is open.
    RunToIdle,
    /// Applies an input that starts an operation of this client, and runs to its end.
    RunOperation(ProcId, Input),
    /// Goes to a position of this branch.
    SeekPosition(u64),
    /// Goes to a virtual time of this branch.
    SeekTime(Time),
    /// Goes to a place on the timeline, 0 to 1.
    SeekFraction(f64),
    /// Goes to the moment just after an event of this branch.
    SeekEvent(EventId),
    /// Goes to the beginning.
    First,
    /// Goes to the furthest moment reached on this branch.
    Last,
    /// Follows the highlighted message: steps, *Play* and the timeline then cover only its moments.
    Follow,
    /// Stops following a message, and returns to the moment at which following began.
    StopFollowing,
    /// Changes the pace.
    SetPace(Pace),
    /// Lets an application publish, as its button does (see [`windtunnel_model::AppButton`]).
    Publish(ProcId),
    /// Uses a control of the playground or of the lesson's step.
    UseControl {
        /// The index of the control.
        index: usize,
        /// The values that the user has entered.
        values: Values,
    },
    /// Starts the clock of a newly opened playground, if it has traffic or a countdown.
    Resume,
    /// Like [`Self::Resume`], but also with reduced motion, because the user has asked for it.
    PlayUnlessAtRest,
    /// Adds an application of this kind (see [`windtunnel_engine::client::Behaviour::KINDS`]) near the
    /// selected thing, and selects it.
    AddApp(&'static str),
    /// Applies an input to the world. In the past, that begins a new branch.
    ApplyInput(Input),
    /// Gives the console and programs a file that they can name.
    AddFile(Arc<File>),
    /// Records that a file with this name has come from the user's disk into the editor of programs.
    NoteOwnFile(String),
    /// Stops long work, and interrupts the console's latest line.
    Interrupt,
    /// Runs or stops a user's program.
    Program(ProgramCommand),
    /// Gives the current lesson a command.
    Lesson(LessonCommand),
    /// Shows or hides a class of traffic, on the stage, in the diagram and as steps.
    ShowClass(Class, bool),
    /// Toggles between showing all Raft and heartbeat traffic (`Class::INNER`) and the default part of it.
    ToggleInner,
    /// Folds the lanes of a cluster in the diagram into one, or unfolds them.
    FoldLanes(ClusterId, bool),
    /// Switches to another branch.
    SwitchBranch(BranchId),
    /// Returns to the branch and moment before the last input, fork or switch. Playing on does not repeat
    /// that input.
    Undo,
    /// Returns to the branch and moment that the last `Undo` has left.
    Redo,
    /// Shows more rows of a list that the inspector shortens at first.
    MoreRows,
    /// Switches between the views of a bucket or an object store: as such, or as a plain stream.
    SwitchView(Entity),
    /// Moves a slider that decides which controls or streams are shown.
    Choose {
        /// The name of the slider.
        name: String,
        /// The value of one of its steps.
        value: String,
    },
    /// Folds the servers of a cluster into a row, or unfolds them.
    Fold(ClusterId),
    /// Selects something, or nothing.
    Select(Option<Entity>),
    /// Highlights the thing under the pointer or with the keyboard focus, or nothing.
    Hover(Option<Entity>),
    /// Explains a part of the picture, or ends that.
    Ask(Pointer),
    /// Stops long work at the moment that is on screen, and drops the commands that wait for it.
    Cancel,
    /// Sets the size of the drawing area.
    SetHints(LayoutHints),
    /// Sets whether the person prefers reduced motion (`prefers-reduced-motion`).
    SetReducedMotion(bool),
    /// Shows a notice until it is dismissed.
    ShowNotice(String),
    /// Closes the panel of an error or a notice.
    DismissNotice,
    /// Sets whether the exact sentence for the latest hop is shown below the caption.
    ShowDetails(bool),
}

impl PlayerCommand {
    /// Returns whether the command changes neither the world nor the cursor, so that it can run while the
    /// player is working.
    pub(crate) const fn is_view_only(&self) -> bool {
        matches!(
            self,
            Self::SwitchView(_)
                | Self::Choose { .. }
                | Self::Fold(_)
                | Self::MoreRows
                | Self::NoteHelp
                | Self::FoldLanes(..)
                | Self::Select(_)
                | Self::Hover(_)
                | Self::Ask(_)
                | Self::SetHints(_)
                | Self::SetReducedMotion(_)
                | Self::SetPace(_)
                | Self::AddFile(_)
                | Self::NoteOwnFile(_)
                | Self::ShowNotice(_)
                | Self::DismissNotice
                | Self::ShowDetails(_)
        )
    }

    /// Returns whether the command ends hop-by-hop stepping.
    pub(crate) const fn ends_stepping(&self) -> bool {
        self.is_step()
            || matches!(
                self,
                Self::Play
                    | Self::Toggle
                    | Self::Follow
                    | Self::StopFollowing
                    | Self::Lesson(_)
                    | Self::Program(_)
            )
    }

    /// Returns whether the command goes to the next or previous step or part.
    pub(crate) const fn is_step(&self) -> bool {
        matches!(
            self,
            Self::StepForward
                | Self::StepBack
                | Self::NextPart
                | Self::PreviousPart
                | Self::Presentation(_)
        )
    }
}

/// One of the two keys of a remote control.
#[derive(Debug, Clone, Copy, PartialEq, Eq, serde::Serialize)]
#[serde(rename_all = "camelCase")]
pub enum Direction {
    /// Page down.
    Next,
    /// Page up.
    Previous,
}

/// A command about a user's program. Code runs only because of one of these, so each must come from a press
/// of a button.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ProgramCommand {
    /// Runs code in a new program.
    New {
        /// The language.
        language: Language,
        /// The name of the cluster in whose region it runs.
        region: String,
        /// The whole source text.
        code: String,
    },
    /// Runs code as the next fragment of a program. A program that is not alive is restarted with that code.
    Run {
        /// The program's name.
        program: String,
        /// The whole source text.
        code: String,
    },
    /// Runs the commands of an offer, and then perhaps the program's last fragment again, as one action.
    Accept {
        /// The program's name.
        program: String,
        /// The offer.
        offer: Offer,
    },
    /// Runs code in the test of the lesson's exercise.
    Test {
        /// The language.
        language: Language,
        /// The code.
        code: String,
    },
    /// Interrupts a program, like Ctrl+C. Ends it instead if it was interrupted before, or cannot react to an
    /// interrupt.
    Stop {
        /// The program's name.
        program: String,
    },
    /// Lets a dormant program go on, and plays.
    Continue {
        /// The program's name.
        program: String,
    },
}

/// A command to a lesson.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LessonCommand {
    /// Goes to the next step.
    Next,
    /// Goes back to the previous step.
    Back,
    /// Goes to a step, whether it was entered before or not.
    GoTo(usize),
    /// Answers a question, given the index of its item and that of the choice. `None` skips the question.
    Choose(usize, Option<usize>),
    /// Does the open task for the learner.
    DoIt,
    /// Tests the learner's design.
    RunTests,
    /// Plays the run of the test with this index on the stage. `Return` leads back to the design.
    Watch(usize),
    /// Applies the author's solution to the design. The tests still have to be run.
    ShowSolution,
    /// Restarts the step from its beginning, with its questions and tasks open.
    Again,
    /// Returns to where the lesson was left.
    Return,
}
