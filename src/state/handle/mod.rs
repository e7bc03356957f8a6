//! The only place that controls the player: commands go in, view models come out.

mod animation;
mod console;
mod results;
mod what_if;
mod workers;

use std::collections::BTreeSet;
use std::sync::Arc;

use leptos::prelude::*;
use windtunnel_comparison::{WhatIf, WhatIfModel};
use windtunnel_engine::client::OpId;
use windtunnel_engine::client::object::File;
use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::world::{Input, World};
use windtunnel_lesson::limits::Limits;
use windtunnel_lesson::saved_run::SavedRun;
use windtunnel_menus::table::MenuAction;
use windtunnel_model::{Motion, ViewModel};
use windtunnel_player::drawer::DrawerTab;
use windtunnel_player::{Direction, Opened, Player, PlayerCommand};
use windtunnel_query::Entity;
use windtunnel_query::outages::availability::StatusTableView;

use super::announcer::{AnnouncementPart, Announcer};
use super::opener::Opener;
use crate::browser::url_options::{UrlOptions, is_framed, was_presenting};
use workers::Workers;

/// The player, and what runs beside it.
struct PlayerState {
    player: Player,
    /// The time of the last animation frame, in milliseconds.
    last_ms: Option<f64>,
    /// True while the next animation frame is requested.
    looping: bool,
    /// The number of wire views on the page.
    wire_views: u32,
    /// The runs that are not on the stage.
    what_if: WhatIf,
    /// True while a what-if is being computed.
    working: bool,
    /// The workers of the user's programs.
    workers: Workers,
}

/// A handle to the player, for every component.
#[derive(Clone, Copy)]
pub(crate) struct PlayerHandle {
    /// The view model to draw.
    pub(crate) model: RwSignal<Arc<ViewModel>>,
    /// The moving parts. They can be newer than those of `model`, whose every change wakes the whole page.
    pub(crate) motion: RwSignal<Motion>,
    /// The state of *What if…*.
    pub(crate) what_if: RwSignal<WhatIfModel>,
    /// True while the story of a presentation, which a what-if would repeat, is not known to its end.
    pub(crate) is_preparing_presentation: RwSignal<bool>,
    /// The number of changes of the console's output.
    pub(crate) console_version: RwSignal<u64>,
    pub(crate) reduced_motion: RwSignal<bool>,
    /// True in presentation mode.
    pub(crate) presenting: RwSignal<bool>,
    /// True if presentation mode has asked for the full screen.
    pub(crate) asked_for_fullscreen: RwSignal<bool>,
    /// A command that was started elsewhere on the page, to be completed in the console.
    pub(crate) prompt: RwSignal<Option<String>>,
    /// The open tab of the drawer, so that a command can show its output.
    pub(crate) drawer_tab: RwSignal<Option<DrawerTab>>,
    /// The fraction of a starting worker's files that has arrived, from 0 to 1; `None` if no worker is
    /// starting.
    pub(crate) runtime_progress: RwSignal<Option<f64>>,
    /// Notifies when another world has been put on the stage.
    pub(crate) opened: Trigger,
    /// Opens other worlds, beside the one on the stage.
    pub(crate) opener: Opener,
    pub(crate) announcer: Announcer,
    state: StoredValue<PlayerState, LocalStorage>,
}

impl PlayerHandle {
    /// Creates the handle of the page's first player.
    pub(crate) fn new(options: &UrlOptions, first: Opened, opener: Opener) -> Self {
        let Opened { mut player, .. } = first;
        let reduced_motion = options.reduce_motion;
        player.dispatch(PlayerCommand::SetReducedMotion(reduced_motion));
        let model = player.view_model();
        let state = PlayerState {
            player,
            last_ms: None,
            looping: false,
            wire_views: 0,
            what_if: WhatIf::default(),
            working: false,
            workers: Workers::default(),
        };
        Self {
            motion: RwSignal::new(model.motion.clone()),
            model: RwSignal::new(Arc::new(model)),
            opener,
            what_if: RwSignal::default(),
            is_preparing_presentation: RwSignal::new(false),
            console_version: RwSignal::new(0),
            reduced_motion: RwSignal::new(reduced_motion),
            presenting: RwSignal::new(was_presenting().unwrap_or(options.present)),
            // The screen around a frame belongs to its host.
            asked_for_fullscreen: RwSignal::new(is_framed()),
            prompt: RwSignal::new(None),
            drawer_tab: RwSignal::new(None),
            runtime_progress: RwSignal::new(None),
            announcer: Announcer::default(),
            opened: Trigger::new(),
            state: StoredValue::new_local(state),
        }
    }

    /// Shows another player, and returns the one before.
    pub(crate) fn replace_player(self, mut opened: Opened) -> Opened {
        let reduced_motion = self.reduced_motion.get_untracked();
        opened.player.dispatch(PlayerCommand::SetReducedMotion(reduced_motion));
        self.state.update_value(|state| {
            opened.player.dispatch(PlayerCommand::SetHints(state.player.view().hints()));
            state.what_if = WhatIf::default();
            state.workers.terminate_all();
            std::mem::swap(&mut state.player, &mut opened.player);
        });
        self.refresh();
        self.opened.notify();
        Opened { is_complete: true, ..opened }
    }

    /// Shows the beginning of a playground again, and starts its clock. A figure that was paused stays so.
    pub(crate) fn reset_to(self, beginning: Opened) {
        let was_paused = self.model.read_untracked().playback.is_paused_figure();
        self.replace_player(beginning);
        if !self.query(|player| player.view().hints().is_figure) {
            self.dispatch(PlayerCommand::Resume);
        } else if !was_paused {
            self.dispatch(PlayerCommand::PlayUnlessAtRest);
        }
    }

    /// Asks the player on the stage for something that the view model lacks, without subscribing to changes.
    pub(crate) fn query<T>(self, read: impl FnOnce(&Player) -> T) -> T {
        read(&self.state.read_value().player)
    }

    /// Returns the status table of the world on the stage, without subscribing to changes.
    pub(crate) fn status_table(self) -> Option<Arc<StatusTableView>> {
        self.state.try_update_value(|state| state.player.status_table())?
    }

    /// Reads the user's own player, even while a what-if is on the stage.
    pub(crate) fn with_own_player<T>(self, read: impl FnOnce(&Player) -> T) -> T {
        self.state.with_value(|state| read(state.what_if.parked_session().unwrap_or(&state.player)))
    }

    /// Returns the language that the lesson or playground states for its text.
    pub(crate) fn lesson_lang(self) -> Memo<Option<String>> {
        Memo::new(move |_| {
            let model = self.model.read();
            match &model.lesson {
                Some(lesson) => lesson.lang.clone(),
                None => model.playground.as_ref()?.lang.clone(),
            }
        })
    }

    /// Returns the names of the files that have come from the user's disk, in their own run or in a what-if.
    pub(crate) fn own_files(self) -> BTreeSet<String> {
        let mut names = self.with_own_player(|own| own.own_files().clone());
        names.extend(self.query(|shown| shown.own_files().clone()));
        names
    }

    /// Returns the run up to the current moment, without the contents of any files.
    pub(crate) fn run_to_moment(self) -> SavedRun {
        let link_to_this_run = || self.state.with_value(|state| state.player.playback().link());
        self.pair_link()
            .map_or_else(link_to_this_run, |link| link.without_program_run_if_over(Limits::LINK))
    }

    /// Returns the run up to the current moment of a third-party lesson, for a link that has its text too.
    pub(crate) fn run_beside_text(self) -> Option<SavedRun> {
        if self.pair_link().is_some() {
            return None;
        }
        self.state.with_value(|state| state.player.playback().link_beside_text())
    }

    /// Returns a link to the beginning of this branch, with everything that follows; none in a lesson, which
    /// has an address of its own.
    pub(crate) fn link_from_start(self) -> Option<SavedRun> {
        self.state.with_value(|state| state.player.playback().link_from_start())
    }

    /// Dispatches a command to the player.
    pub(crate) fn dispatch(self, command: PlayerCommand) {
        if let Some(text) = self.model.with_untracked(|model| confirmation(&command, model)) {
            self.announcer.say(AnnouncementPart::Playback, text);
        }
        self.state.update_value(|state| state.player.dispatch(command));
        self.refresh();
    }

    /// Does what a key of a remote control does in a presentation. Returns false if there is no further step
    /// in that direction.
    pub(crate) fn move_presentation(self, direction: Direction) -> bool {
        if self.command_what_if(|what_if, stage| what_if.move_slide(stage, direction)) == Some(true)
        {
            return true;
        }
        let is_comparing = self.what_if.read_untracked().has_other_run();
        let has_step = self.state.with_value(|state| state.player.has_presentation_step(direction));
        if has_step || is_comparing {
            self.dispatch(PlayerCommand::Presentation(direction));
        } else {
            return false;
        }
        true
    }

    /// Reduces motion, or shows all of it again.
    pub(crate) fn set_reduced_motion(self, reduced: bool) {
        self.reduced_motion.set(reduced);
        self.dispatch(PlayerCommand::SetReducedMotion(reduced));
    }

    /// Applies an input to the world.
    pub(crate) fn apply_input(self, input: Input) {
        self.dispatch(PlayerCommand::ApplyInput(input));
    }

    /// Returns the selected thing, without subscribing to changes.
    pub(crate) fn selection(self) -> Option<Entity> {
        self.model.with_untracked(|model| model.selection.clone())
    }

    /// Returns the input that changes the latency of the selected link by one step: down if `less`, else up.
    pub(crate) fn latency_step(self, less: bool) -> Option<Input> {
        self.model.with_untracked(|model| model.sliders.as_ref()?.step(less))
    }

    pub(crate) fn select(self, entity: Option<Entity>) {
        self.dispatch(PlayerCommand::Select(entity));
    }

    /// Selects the newest stream of this name.
    pub(crate) fn select_stream(self, name: &str) {
        self.select(self.state.with_value(|state| newest_stream(state.player.world(), name)));
    }

    /// Makes a file available to console commands and programs.
    pub(crate) fn add_file(self, file: Arc<File>) {
        self.dispatch(PlayerCommand::AddFile(file));
    }

    /// Makes a client do something, runs to its end, and returns the number of that operation.
    pub(crate) fn run_operation(self, client: ProcId, input: Input) -> Option<OpId> {
        let next =
            self.state.with_value(|state| Some(state.player.world().client(client)?.next_op()));
        self.dispatch(PlayerCommand::RunOperation(client, input));
        next
    }

    /// Returns the actions that a thing offers, with their labels.
    pub(crate) fn menu_actions(self, entity: &Entity) -> Vec<(String, MenuAction)> {
        self.state.with_value(|state| state.player.playback().menu_actions(entity))
    }
}

/// Returns what a screen reader says about a command whose effect has no caption, given the model before it.
fn confirmation(command: &PlayerCommand, model: &ViewModel) -> Option<&'static str> {
    match command {
        PlayerCommand::Toggle if model.playback.playing => Some("Paused."),
        PlayerCommand::Toggle if model.playback.can_play() => Some("Playing."),
        PlayerCommand::Undo if model.playback.can_undo => Some("Undone."),
        PlayerCommand::Redo if model.playback.can_redo => Some("Redone."),
        _ => None,
    }
}

/// Returns the newest stream of this name.
fn newest_stream(world: &World, name: &str) -> Option<Entity> {
    let streams = world.streams();
    let named = streams.iter().filter(|stream| **stream.name == *name);
    let newest = named.max_by_key(|stream| stream.best().map(|copy| copy.stream.created()))?;
    Some(Entity::Stream { cluster: newest.cluster, name: Arc::clone(newest.name) })
}
