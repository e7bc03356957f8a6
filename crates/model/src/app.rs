//! Applications as they are drawn: cards with a button and their tasks, values or chunks.

use windtunnel_engine::kernel::{ProcId, ProcState};
use windtunnel_query::Entity;
use windtunnel_query::apps::awaited_ack::AckWait;

use super::chip::Chip;
use super::geometry::{Label, Pill, Point, Rect};
use super::icon::Icon;
use super::timer::Timer;

/// An application's card, with its icon, name, activity, and tasks, values or chunks.
#[derive(Debug, Clone, PartialEq)]
pub struct AppPill {
    /// What a click on it selects.
    pub entity: Entity,
    /// Its ID in the simulation.
    pub process: ProcId,
    /// The card.
    pub rect: Rect,
    /// Shows what kind of application it is.
    pub icon: Icon,
    /// The centre of the icon, if there is room for it.
    pub icon_at: Option<Point>,
    /// True if it is the leader, as far as it knows: its crown is filled.
    pub leads: bool,
    /// Its name.
    pub name: Label,
    /// Its activity in words.
    pub activity: Option<Label>,
    /// Its process state.
    pub state: ProcState,
    /// True if it is switched off: it runs, but does nothing.
    pub is_off: bool,
    /// True if it cannot reach a majority of its cluster's servers.
    pub is_cut_off: bool,
    /// The server it is connected to.
    pub connected_to: Option<ProcId>,
    /// The button on it, if it has one.
    pub button: Option<AppButton>,
    /// A plate that names its faults.
    pub mark: Option<Pill>,
    /// The words at the right of its name, and the values that it watches.
    pub words: Vec<Label>,
    /// Its tasks, or the chunks of its object.
    pub chips: Vec<Chip>,
    /// The message for whose ack it waits, beside its card.
    pub held: Option<Chip>,
    /// Its wait for the ack of a publish.
    pub ack_wait: Option<AckWait>,
    /// The progress bar of the task that it is working on, or the ring of its wait for an ack.
    pub timer: Option<Timer>,
    /// True if it follows its message along a row of tokens.
    pub slides: bool,
    /// The number of messages it received, if it subscribes to something.
    pub received: Option<u64>,
    /// True if it is selected.
    pub selected: bool,
    /// True if it is related to the thing under the pointer.
    pub highlighted: bool,
    /// Its activity, its faults and its failures, each in a few words.
    pub details: Vec<String>,
    /// Its name and state, for screen readers.
    pub a11y: String,
}

/// The button that triggers an application's action.
#[derive(Debug, Clone, PartialEq)]
pub struct AppButton {
    /// Its box, at the card's right end. At least 24 by 24.
    pub rect: Rect,
    /// Its accessible name: "checkout: publish orders.new".
    pub a11y: String,
    /// True if it can be pressed: the application runs.
    pub enabled: bool,
}
