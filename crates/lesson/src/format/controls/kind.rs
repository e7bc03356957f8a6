//! The kinds of control, and the questions that other code asks about a kind.
//!
//! Every match lists all kinds, so a new kind does not compile until each question has its answer. Other code
//! asks one of these questions, or lists all kinds too.

use super::{Steps, Switch};
use crate::format::shown::ShownNames;

/// The kind of a control.
#[derive(Debug, Clone, PartialEq)]
pub enum ControlKind {
    /// A heading for the controls after it.
    Heading,
    /// A button.
    Button,
    /// A line of text.
    Field,
    /// A button that asks for a file. Its value is the file's name.
    File,
    /// A slider with these steps.
    Slider(Steps),
    /// A switch.
    Switch(Box<Switch>),
    /// A line that limits the stage to these streams and apps. It is not drawn.
    Show(ShownNames),
}

impl ControlKind {
    /// Returns whether the user can operate a control of this kind.
    pub const fn is_interactive(&self) -> bool {
        match self {
            Self::Button | Self::Field | Self::File | Self::Slider(_) | Self::Switch(_) => true,
            Self::Heading | Self::Show(_) => false,
        }
    }

    /// Returns whether a use is a single click, without a value.
    pub const fn is_clicked(&self) -> bool {
        match self {
            Self::Button | Self::Switch(_) => true,
            Self::Heading | Self::Field | Self::File | Self::Slider(_) | Self::Show(_) => false,
        }
    }

    /// Returns whether every use runs the same commands, as the button beside a field does.
    pub const fn is_button(&self) -> bool {
        match self {
            Self::Button => true,
            Self::Heading
            | Self::Field
            | Self::File
            | Self::Slider(_)
            | Self::Switch(_)
            | Self::Show(_) => false,
        }
    }

    /// Returns whether the user types or picks a value.
    pub const fn takes_value(&self) -> bool {
        match self {
            Self::Field | Self::Slider(_) => true,
            Self::Heading | Self::Button | Self::File | Self::Switch(_) | Self::Show(_) => false,
        }
    }

    /// Returns whether a use needs a file from the user, so that no check can make one.
    pub const fn takes_file(&self) -> bool {
        match self {
            Self::File => true,
            Self::Heading
            | Self::Button
            | Self::Field
            | Self::Slider(_)
            | Self::Switch(_)
            | Self::Show(_) => false,
        }
    }

    /// Returns the steps among which the user picks, if the kind has steps.
    pub const fn steps(&self) -> Option<&Steps> {
        match self {
            Self::Slider(steps) => Some(steps),
            Self::Heading
            | Self::Button
            | Self::Field
            | Self::File
            | Self::Switch(_)
            | Self::Show(_) => None,
        }
    }

    /// Returns the conditions and actions for turning the control off, if the kind has two states.
    pub const fn switch(&self) -> Option<&Switch> {
        match self {
            Self::Switch(switch) => Some(switch),
            Self::Heading
            | Self::Button
            | Self::Field
            | Self::File
            | Self::Slider(_)
            | Self::Show(_) => None,
        }
    }

    /// Returns the streams and apps to which the control limits the stage, if the kind does that.
    pub const fn shown_names(&self) -> Option<&ShownNames> {
        match self {
            Self::Show(names) => Some(names),
            Self::Heading
            | Self::Button
            | Self::Field
            | Self::File
            | Self::Slider(_)
            | Self::Switch(_) => None,
        }
    }
}
