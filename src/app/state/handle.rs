//! The only place that controls the player: commands in, frames out, and the animation loop.

use std::sync::Arc;

use bytes::Bytes;
use gloo_timers::future::TimeoutFuture;
use leptos::prelude::*;
use leptos::task::spawn_local;

use crate::client::OpId;
use crate::client::object::File;
use crate::console::{Entry, Form, Output};
use crate::kernel::ProcId;
use crate::lesson::Lesson;
use crate::lesson::link::{Link, SceneRef};
use crate::view::actions::run_until;
use crate::view::actions::table::MenuAction;
use crate::view::query::calls::Calls;
use crate::view::query::files::{self, FilePanel};
use crate::view::{Entity, Player, PlayerCommand, Prepared, SavedLesson, ViewModel};
use crate::world::scenes::{self, Scene};
use crate::world::{Input, Topology, TopologyError, World};

use super::initial_world::InitialWorld;
use super::progress::LessonProgress;
use super::session::SavedSession;
use crate::app::browser::url_options::{UrlOptions, is_revisit, was_presenting};

/// The pause between two slices of background work, in milliseconds, so that the page stays responsive.
const PREPARE_EVERY_MS: u32 = 25;
/// The number of engine steps in such a slice.
const PREPARE_STEPS: u32 = 200;
/// The longest time between two pictures that is played, in milliseconds. After a longer gap, the page was
/// hidden.
const LONGEST_GAP_MS: f64 = 100.0;

/// The player, and the scene it began in.
struct Engine {
    /// The scene in which the session began.
    scene: SceneRef,
    player: Player,
    last_ms: Option<f64>,
    looping: bool,
    /// True while it works ahead because nothing moves.
    preparing: bool,
}

/// A handle to the engine, for every component.
#[derive(Clone, Copy)]
pub(crate) struct PlayerHandle {
    /// The frame to draw.
    pub(crate) model: RwSignal<Arc<ViewModel>>,
    /// The number of changes of the console's output.
    pub(crate) console_version: RwSignal<u64>,
    /// True if motion is reduced.
    pub(crate) reduced_motion: RwSignal<bool>,
    /// True in the mode for talks.
    pub(crate) presenting: RwSignal<bool>,
    /// True if that mode has asked for the full screen.
    pub(crate) asked_for_fullscreen: RwSignal<bool>,
    /// A command that was started elsewhere on the page, to be completed in the console.
    pub(crate) prompt: RwSignal<Option<String>>,
    /// True if the console's output is shown.
    pub(crate) console_open: RwSignal<bool>,
    /// Files that were dropped on a store on the stage, for the panel of that store.
    pub(crate) dropped_files: RwSignal<Option<(Entity, web_sys::FileList)>, LocalStorage>,
    engine: StoredValue<Engine, LocalStorage>,
}

impl PlayerHandle {
    /// Opens a saved session, or else the scene or session in the page's address.
    pub(crate) fn new(
        options: &UrlOptions,
        saved: Option<&SavedSession>,
    ) -> Result<Self, TopologyError> {
        let InitialWorld { mut player, scene } = InitialWorld::new(options, saved)?;
        let reduced_motion = options.reduce_motion;
        player.dispatch(PlayerCommand::SetReducedMotion(reduced_motion));
        let model = RwSignal::new(Arc::new(player.view_model()));
        let (last_ms, looping, preparing) = (None, false, false);
        let engine = Engine { scene, player, last_ms, looping, preparing };
        Ok(Self {
            model,
            console_version: RwSignal::new(0),
            reduced_motion: RwSignal::new(reduced_motion),

            presenting: RwSignal::new(was_presenting().unwrap_or(options.present)),
            asked_for_fullscreen: RwSignal::new(false),
            prompt: RwSignal::new(None),
            console_open: RwSignal::new(false),
            dropped_files: RwSignal::new_local(None),
            engine: StoredValue::new_local(engine),
        })
    }

    /// Returns the built-in scene it began in, if it is one.
    pub(crate) fn scene(self) -> Option<&'static Scene> {
        self.engine.with_value(|engine| match &engine.scene {
            SceneRef::Named(name) => scenes::find(name),
            SceneRef::Own(_) => None,
        })
    }

    /// Opens a lesson in place of the current world: as this tab has saved it, else at the place of a shared
    /// session, else at the step that the learner has reached.
    pub(crate) fn open_lesson(
        self,
        lesson: Lesson,
        saved: Option<SavedLesson>,
        link: Option<Link>,
        progress: Option<LessonProgress>,
    ) -> Result<(), TopologyError> {
        let scene = SceneRef::Own(Box::new(lesson.beginning()?));
        let lesson = Arc::new(lesson);
        // A link to a finished lesson leads to its beginning.
        let continues = is_revisit() || matches!(progress, Some(LessonProgress::Reached { .. }));
        if let Some(player) =
            saved.filter(|_| continues).and_then(|saved| Player::reopen(&lesson, &saved))
        {
            self.replace_player(scene, player);
        } else if let Some(link) = link {
            self.resume_lesson(lesson, scene, &link)?;
        } else {
            let step = match progress {
                Some(LessonProgress::Reached { step, of }) if of == lesson.steps.len() => {
                    step.saturating_sub(1)
                }
                _ => 0,
            };
            self.replace_player(scene, Player::for_lesson_at(lesson, step)?);
        }
        Ok(())
    }

    /// Returns the state of the lesson for a reload; none outside lessons.
    pub(crate) fn save_lesson(self) -> Option<SavedLesson> {
        self.engine.with_value(|engine| engine.player.save_lesson())
    }

    /// Resumes the lesson of a shared session, at its place or beside it.
    fn resume_lesson(
        self,
        lesson: Arc<Lesson>,
        scene: SceneRef,
        link: &Link,
    ) -> Result<(), TopologyError> {
        let Some(place) = &link.lesson else { return Ok(()) };
        if scene != link.scene {
            let notice = "The lesson has changed since this link was made. You see what was shared, \
                          without the lesson.";
            self.dispatch(PlayerCommand::ShowNotice(notice.to_owned()));
            return Ok(());
        }
        let mut player = Player::resume(lesson, place, &link.inputs(), link.position)?;
        player.report_differences(link);
        self.replace_player(scene, player);
        Ok(())
    }

    fn replace_player(self, scene: SceneRef, mut player: Player) {
        player.dispatch(PlayerCommand::SetReducedMotion(self.reduced_motion.get_untracked()));
        self.engine.update_value(|engine| {
            player.dispatch(PlayerCommand::SetHints(engine.player.hints()));
            engine.scene = scene;
            engine.player = player;
        });
        self.refresh();
    }

    /// Returns the session as a link with everything that follows this moment, and the position of this
    /// moment. None in a lesson, which is saved by itself.
    pub(crate) fn session(self) -> Option<(Link, u64)> {
        self.engine.with_value(|engine| engine.player.save(engine.scene.clone()))
    }

    /// Begins the scene again; nothing of the session is left.
    pub(crate) fn restart(self) {
        let link = self.engine.with_value(|engine| engine.player.link(engine.scene.clone()));
        if let Ok(world) = link.world() {
            self.replace_player(link.scene, Player::new(world));
        }
    }

    /// Returns the conditions to run to that make sense for the selected thing.
    pub(crate) fn run_until_suggestions(self) -> Vec<run_until::Suggestion> {
        self.engine.with_value(|engine| engine.player.suggested_conditions())
    }

    /// Returns the sentence for the event at a position of this branch.
    pub(crate) fn caption_at(self, position: u64) -> Option<String> {
        self.engine.with_value(|engine| engine.player.caption_at(position))
    }

    /// Returns the text of a link to the current moment.
    pub(crate) fn share_link(self) -> String {
        self.engine.with_value(|engine| engine.player.link(engine.scene.clone())).encode()
    }

    /// Returns the text of a link to the beginning of this branch, with everything that follows; none in a
    /// lesson, which has an address of its own.
    pub(crate) fn talk_link(self) -> Option<String> {
        self.engine
            .with_value(|engine| engine.player.talk_link(engine.scene.clone()))
            .map(|link| link.encode())
    }

    /// Gives the player a command.
    pub(crate) fn dispatch(self, command: PlayerCommand) {
        self.engine.update_value(|engine| {
            engine.player.dispatch(command);
        });
        self.refresh();
    }

    /// Reduces motion, or shows all of it again.
    pub(crate) fn set_reduced_motion(self, reduced: bool) {
        self.reduced_motion.set(reduced);
        self.dispatch(PlayerCommand::SetReducedMotion(reduced));
    }

    /// Gives the world an input.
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

    /// Selects something.
    pub(crate) fn select(self, entity: Option<Entity>) {
        self.dispatch(PlayerCommand::Select(entity));
    }

    /// Selects the newest stream of this name.
    pub(crate) fn select_stream(self, name: &str) {
        self.select(self.engine.with_value(|engine| engine.player.newest_stream(name)));
    }

    /// Returns the calls to show as code.
    pub(crate) fn calls(self) -> Calls {
        self.engine.with_value(|engine| engine.player.calls())
    }

    /// Returns the file panel of the selected thing.
    pub(crate) fn files(self) -> Option<FilePanel> {
        self.engine.with_value(|engine| engine.player.file_panel(None))
    }

    /// Returns the file panel of a store that need not be selected.
    pub(crate) fn files_of(self, store: &Entity) -> Option<FilePanel> {
        self.engine.with_value(|engine| engine.player.file_panel(Some(store)))
    }

    /// Makes a file available to console commands.
    pub(crate) fn add_file(self, file: Arc<File>) {
        self.dispatch(PlayerCommand::AddFile(file));
    }

    /// Makes a client do something, and returns the number of that operation.
    pub(crate) fn start_operation(self, client: ProcId, input: Input) -> Option<OpId> {
        let next = self.engine.with_value(|engine| engine.player.next_op(client));
        self.apply_input(input);
        next
    }

    /// Returns the result of a client's download, once it has ended.
    pub(crate) fn download_result(self, client: ProcId, op: OpId) -> Option<files::Download> {
        self.engine.with_value(|engine| engine.player.download(client, op))
    }

    /// Returns the object that was downloaded by the console line typed at this position: its name and its
    /// chunks.
    pub(crate) fn download_of_line(self, position: u64) -> Option<(String, Vec<Bytes>)> {
        self.engine.with_value(|engine| {
            let got = engine.player.console_download(position)?;
            Some((got.info.name.clone(), got.chunks.clone()))
        })
    }

    /// Runs a line of the console.
    pub(crate) fn enter_line(self, line: &str) {
        self.engine.update_value(|engine| {
            if let Some(topology) = engine.player.enter(line) {
                engine.leave_for(topology);
            }
        });
        self.refresh();
    }

    /// Runs a line that was not typed, and shows the console with it.
    pub(crate) fn run_line(self, line: &str) {
        self.console_open.set(true);
        self.enter_line(line);
    }

    /// Returns the actions that a thing offers, with their labels.
    pub(crate) fn menu_actions(self, entity: &Entity) -> Vec<(String, MenuAction)> {
        self.engine.with_value(|engine| engine.player.menu_actions(entity))
    }

    /// Returns the form of an action.
    pub(crate) fn form(self, action: MenuAction, entity: &Entity) -> Option<Form> {
        self.engine.with_value(|engine| engine.player.form(action, entity))
    }

    /// Returns the form that copies a stream to another place.
    pub(crate) fn copy_form(self, from: &Entity, to: &Entity) -> Option<Form> {
        self.engine.with_value(|engine| engine.player.copy_form(from, to))
    }

    /// Returns the output of every console line with this text at this moment, oldest first.
    pub(crate) fn outputs(self, line: &str) -> Vec<Output> {
        let printed = self.console_lines().into_iter();
        printed.filter(|(entry, _)| entry.line == line).map(|(_, output)| output).collect()
    }

    /// Interrupts the console's latest line.
    pub(crate) fn interrupt(self) {
        self.dispatch(PlayerCommand::Interrupt);
    }

    /// Returns the completions of a console line: the start of the word, the options, and their common
    /// beginning.
    pub(crate) fn complete(self, line: &str) -> (usize, Vec<String>, String) {
        self.engine.with_value(|engine| {
            let completion = engine.player.complete(line);
            let common = completion.common().to_owned();
            (completion.start, completion.options, common)
        })
    }

    /// Returns the client whose connection the console uses by default.
    pub(crate) fn console_client(self) -> String {
        self.engine.with_value(|engine| engine.player.console_client().to_owned())
    }

    /// Returns whether this is the client at whose console lines are typed.
    pub(crate) fn is_console_client(self, entity: &Entity) -> bool {
        self.engine.with_value(|engine| engine.player.is_console_client(entity))
    }

    /// Returns the console line before or after the one shown.
    pub(crate) fn recall(self, current: &str, older: bool) -> Option<String> {
        let mut line = None;
        self.engine.update_value(|engine| line = engine.player.recall(current, older));
        line
    }

    /// Returns the console's lines with their output at this moment.
    pub(crate) fn console_lines(self) -> Vec<(Entry, Output)> {
        self.engine.with_value(|engine| engine.player.console_output())
    }

    /// Publishes the player's state, and starts the animation loop if there is something to play.
    fn refresh(self) {
        let mut start = false;
        self.engine.update_value(|engine| {
            self.model.set(Arc::new(engine.player.view_model()));
            if engine.player.is_active() && !engine.looping {
                engine.looping = true;
                engine.last_ms = None;
                start = true;
            }
        });
        self.console_version.update(|count| *count += 1);
        if start {
            request_animation_frame(move || self.tick());
        }
        self.prepare(false);
    }

    /// Lets the player work ahead while nothing moves, one slice at a time.
    fn prepare(self, again: bool) {
        let (mut more, mut changed) = (false, false);
        self.engine.try_update_value(|engine| {
            if again || !engine.preparing {
                Prepared { more, changed } = engine.player.prepare(PREPARE_STEPS);
                engine.preparing = more;
            }
        });
        // The lesson has moved to its own cluster.
        if changed {
            self.refresh();
        }
        if more {
            spawn_local(async move {
                TimeoutFuture::new(PREPARE_EVERY_MS).await;
                self.prepare(true);
            });
        }
    }

    /// Plays one picture of the animation.
    fn tick(self) {
        let now = window().performance().map_or(0.0, |clock| clock.now());
        let mut more = false;
        self.engine.try_update_value(|engine| {
            let gap = engine.last_ms.map_or(16.0, |last| now - last);
            engine.last_ms = Some(now);
            engine.player.tick(gap.clamp(0.0, LONGEST_GAP_MS));
            more = engine.player.is_active();
            engine.looping = more;
            self.model.set(Arc::new(engine.player.view_model()));
        });
        self.console_version.update(|count| *count += 1);
        if more {
            request_animation_frame(move || self.tick());
        }
    }
}

impl Engine {
    /// Shows another world. Like another scene, it is a new page.
    fn leave_for(&mut self, topology: Topology) {
        match World::new(topology.clone()) {
            Ok(world) => {
                let link = Link::new(SceneRef::Own(Box::new(topology)), &[], &world).encode();
                let _ = window().location().set_href(&format!("?s={link}"));
            }
            Err(why) => self.player.dispatch(PlayerCommand::ShowNotice(why.to_string())),
        }
    }
}
