//! Applications as they are drawn: pills with a button and with the work on a message.

use crate::base::entity::Entity;
use crate::base::palette::Token;
use windtunnel_engine::kernel::ProcId;

use super::geometry::{Label, Pill, Point, Rect};
use super::stage::UpState;

/// The icon of an application.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AppIcon {
    /// A publisher: a cart.
    Publisher,
    /// A subscriber: an ear, or a chart.
    Subscriber,
    /// A worker that processes tasks: a cog.
    Worker,
    /// The person at the console: a prompt.
    Console,
    /// A connection from outside: a plug.
    Wire,
    /// A user's program: angle brackets.
    Program,
    /// An application that reads its configuration: sliders.
    Config,
    /// A service that sends heartbeats: a heartbeat.
    Service,
    /// A candidate in a leader election: a ballot box.
    Candidate,
    /// The candidate that leads, as far as it knows: a crown.
    Leader,
    /// A counter: +1.
    Counter,
}

/// An application: a pill with an icon, its name and what it does.
#[derive(Debug, Clone, PartialEq)]
pub struct AppPill {
    /// What a click on it selects.
    pub entity: Entity,
    /// Its ID in the simulation.
    pub process: ProcId,
    /// The pill; its corners have a radius of 10. The icon (16 by 16) is at its left, 10 px in.
    pub rect: Rect,
    /// Shows what kind of application it is.
    pub icon: AppIcon,
    /// True if it is the leader, as far as it knows: its crown is filled.
    pub leads: bool,
    /// Its name.
    pub name: Label,
    /// Its activity in words.
    pub does: Option<Label>,
    /// Its process state.
    pub state: UpState,
    /// True if it is switched off: it runs, but does nothing.
    pub is_off: bool,
    /// The server it is connected to.
    pub connected_to: Option<ProcId>,
    /// The button on it, if it has one.
    pub button: Option<AppButton>,
    /// Its problem in a word or two, on a plate.
    pub mark: Option<Pill>,
    /// The message it works on, if it does.
    pub work: Option<WorkRing>,
    /// The number of messages it received, if it subscribes to something.
    pub received: Option<u64>,
    /// True if it is selected.
    pub selected: bool,
    /// True if it is related to the thing under the pointer.
    pub highlighted: bool,
    /// Its name and state in words.
    pub a11y: String,
}

/// The progress of the work on a message: a ring at the right of the pill, radius 9, with the message's
/// sequence in it.
#[derive(Debug, Clone, PartialEq)]
pub struct WorkRing {
    /// The centre, in stage coordinates.
    pub centre: Point,
    /// The closed part of the ring, clockwise from the top, 0 to 1.
    pub fraction: f64,
    /// The sequence, where there is room.
    pub label: Label,
    /// Its colour.
    pub tone: Token,
}

/// The button that triggers an application's action.
#[derive(Debug, Clone, PartialEq)]
pub struct AppButton {
    /// Its box, on the pill's lower edge. At least 24 by 24.
    pub rect: Rect,
    /// Its text: "Publish".
    pub label: String,
    /// Its accessible name: "checkout: publish orders.new".
    pub a11y: String,
    /// True if it can be pressed: the application runs.
    pub enabled: bool,
}
