//! Makes a player of a scene, a link, saved work or a lesson. All of them go through the same steps: the
//! world is built, the recorded inputs are replayed, and the cursor goes to the moment to show.
//!
//! That happens in slices and beside whatever is on the stage. So it can be stopped, and an error changes
//! nothing.

use std::rc::Rc;
use std::sync::Arc;

use windtunnel_engine::client::CallOutcome;
use windtunnel_engine::kernel::{Job, Meter, Work, block_on};
use windtunnel_engine::world::{Role, World};
use windtunnel_lesson::index::TALK_FOLDER;
use windtunnel_lesson::link::{LessonPosition, Link, LinkError, SceneRef};
use windtunnel_lesson::{Lesson, LessonEvent, Playthrough};
use windtunnel_view::model::Busy;
use windtunnel_view::query::files;
use windtunnel_view::stage::layout::Unfolding;

use super::bookmark::find_choices;
use super::command::LessonCommand;
use super::lesson_runner::{LessonRunner, PrepareUntil};
use super::modes::{Mode, Showing, Until};
use super::playback::Playback;
use super::replay::{ReadUpTo, Replay, Status, is_presented};
use super::timeline::Timeline;
use super::undo::UndoStack;
use super::view_state::UNFOLDED_SCENE;
use super::{LessonStart, OpenError, Opened, Player, SavedRun, Source};

/// The notice if a recorded session does not lead to exactly the same world.
const VERSION_NOTICE: &str = "This session could not be repeated exactly. It may have been recorded with \
     another version of the simulator.";
/// The notice if a recorded session has only the code of its programs.
const ONLY_CODE_NOTICE: &str = "The program's run was too long to keep, so only its code is here.";
/// The notice if a link was made in a lesson that began in another world.
const OTHER_LESSON_NOTICE: &str =
    "The lesson has changed since this link was made. This is the shared run without the lesson.";
/// The notice if a run began without some of the apps that its playground has now.
const OTHER_PLAYGROUND_NOTICE: &str = "This run is from an earlier version of the playground, so some controls \
     are unavailable. Reset opens the current version.";
/// The notice if the learner's actions no longer lead through a lesson.
const ACTIONS_LOST_NOTICE: &str = "Your earlier run of this lesson cannot be repeated. You are at the same \
     step, but without your own changes.";
/// The notice if the user has stopped the opening before its end.
const STOPPED_NOTICE: &str =
    "You stopped the restore, so this is only part of the run. Reload to restore all of it.";

/// A job that opens a [`Source`], one slice at a time.
#[derive(Debug)]
pub struct Opening {
    job: Job<Result<Opened, OpenError>>,
    status: Rc<Status>,
    what: &'static str,
}

impl Opening {
    /// Creates the job without starting it.
    pub fn new(source: Source) -> Self {
        let what = match source {
            Source::Scene(_) => "Building the simulation",
            Source::Link(_) => "Opening the link",
            Source::Saved { .. } => "Restoring your session",
            Source::Lesson(ref lesson, _) if lesson.is_playground => "Opening the playground",
            Source::Lesson(..) => "Opening the lesson",
        };
        let status = Rc::new(Status::default());
        let job_status = Rc::clone(&status);
        let job =
            Job::new(Meter::default(), async move |meter| open(source, meter, &job_status).await);
        Self { job, status, what }
    }

    /// Lets long slices end early, in this work and in the player that it makes: see [`Meter::set_clock`].
    #[must_use]
    pub fn with_clock(self, now_ms: fn() -> u64) -> Self {
        self.job.meter().set_clock(now_ms);
        self
    }

    /// Works for one slice. Returns the result at the end; after that it must not be called again.
    pub fn run_slice(&mut self) -> Option<Result<Opened, OpenError>> {
        let is_building_world = self.status.done.get().is_none();
        if self.status.is_stopped.get() && is_building_world {
            return Some(Err(OpenError::Stopped));
        }
        self.job.run_slice()
    }

    /// Asks the job to end early, with the part of the run that it has replayed so far.
    pub fn stop(&self) {
        self.status.is_stopped.set(true);
    }

    /// Returns the progress of the job.
    pub fn progress(&self) -> Busy {
        Busy { what: self.what.to_owned(), done: self.status.done.get() }
    }

    /// Returns the simulation work that the job has done so far.
    pub fn work(&self) -> Work {
        self.job.meter().total()
    }
}

/// Opening at once: for tests and native programs, never for the page.
impl Player {
    /// Opens a source synchronously, without the slices of an [`Opening`].
    ///
    /// # Errors
    /// Why it cannot be opened.
    pub fn open(source: Source) -> Result<Self, OpenError> {
        block_on(async |meter| Ok(open(source, meter, &Status::default()).await?.player))
    }

    /// Opens the scene with this name.
    ///
    /// # Errors
    /// The scene is unknown.
    pub fn for_scene(name: &str) -> Result<Self, OpenError> {
        Self::open(Source::Scene(SceneRef::Named(name.to_owned())))
    }

    /// Opens a lesson at its beginning.
    ///
    /// # Errors
    /// If the lesson's world is invalid.
    pub fn for_lesson(lesson: Arc<Lesson>) -> Result<Self, OpenError> {
        Self::open(Source::Lesson(lesson, LessonStart::Step(0)))
    }
}

/// Opens a source. The work of its worlds is charged to `meter`.
pub(crate) async fn open(
    source: Source,
    meter: &Meter,
    status: &Status,
) -> Result<Opened, OpenError> {
    let opener = Opener { meter, status, playground: None };
    let is_users_own =
        matches!(source, Source::Saved { .. } | Source::Lesson(_, LessonStart::Saved(..)));
    // These futures hold players. Together, they would fill the stack of a build without optimisation.
    let mut opened = match source {
        Source::Scene(scene) => {
            let world = World::build(scene.topology()?, meter, World::MAX_SETUP).await?;
            Opened { player: opener.player(world, &scene), scene, is_complete: true }
        }
        Source::Link(link) => Box::pin(opener.open_link(link)).await?,
        Source::Saved { link, shown, is_presented } => {
            Box::pin(opener.replay_session(link, shown, is_presented)).await?
        }
        Source::Lesson(lesson, start) if lesson.is_playground => {
            Box::pin(opener.open_playground(lesson, start)).await?
        }
        Source::Lesson(lesson, start) => Box::pin(opener.open_lesson(lesson, start)).await?,
    };
    if is_users_own {
        opened.player.show_last_slide();
    }
    opened.is_complete = !status.is_stopped.get();
    if status.is_too_large.get() {
        let why = OpenError::TooLarge;
        opened.player.notice = Some(format!("This is only the first part of your run: {why}."));
        return if is_users_own { Ok(opened) } else { Err(why) };
    }
    if status.is_stopped.get() {
        opened.player.notice = Some(STOPPED_NOTICE.to_owned());
    }
    Ok(opened)
}

/// Checks that no call of a world's setup was refused, for example for being too large.
fn check_setup(world: &World) -> Result<(), OpenError> {
    let mut ops = world.clients().flat_map(|(.., client)| client.ops());
    let refusal = ops.find_map(|(_, op)| match op.outcome.as_deref()? {
        CallOutcome::Invalid(why) => Some(OpenError::Setup(why.to_string().into())),
        _ => None,
    });
    refusal.map_or(Ok(()), Err)
}

/// The steps that all sources share.
#[derive(Clone, Copy)]
struct Opener<'a> {
    meter: &'a Meter,
    status: &'a Status,
    /// The playground that is opened, if it is one.
    playground: Option<&'a Arc<Lesson>>,
}

impl Opener<'_> {
    async fn open_link(self, link: Link) -> Result<Opened, OpenError> {
        let shown = link.position;
        let is_presented = is_presented(&link.inputs(), shown);
        let mut opened = self.replay_session(link, shown, is_presented).await?;
        // The actions in a link are someone else's.
        opened.player.playback.undo = UndoStack::default();
        Ok(opened)
    }

    async fn open_playground(
        self,
        playground: Arc<Lesson>,
        start: LessonStart,
    ) -> Result<Opened, OpenError> {
        let opener = Opener { playground: Some(&playground), ..self };
        let mut opened = match start {
            // A link has its own world, in which the controls work as far as their names fit.
            LessonStart::Link(link) => opener.open_link(link).await?,
            LessonStart::Step(_) => opener.new_playground(&playground).await?,
            LessonStart::Saved(saved, _) | LessonStart::SavedStep(saved, _) => {
                let Some(mut link) = saved.link_in(&playground) else {
                    return opener.new_playground(&playground).await;
                };
                // Work of version 1.2 has no starting world, and the state of an embed may have no room
                // for it.
                if link.scene == SceneRef::default() {
                    link.scene = opener.new_playground(&playground).await?.scene;
                }
                let shown = saved.shown.unwrap_or(link.position);
                opener.replay_session(link, shown, saved.is_presented).await?
            }
        };
        let start = opened.player.playback.timeline.history().start().topology();
        let has_app = |name: &str| start.clients.iter().any(|it| it.name == name);
        let mut apps = playground.topology.clients.iter().filter(|it| it.role != Role::Console);
        if !apps.all(|it| has_app(&it.name)) {
            opened.player.notice.get_or_insert_with(|| OTHER_PLAYGROUND_NOTICE.to_owned());
        }
        Ok(opened)
    }

    async fn new_playground(self, playground: &Lesson) -> Result<Opened, OpenError> {
        let world = playground.build_world(self.meter).await?;
        let scene = SceneRef::Own(Box::new(world.topology().clone()));
        Ok(Opened { player: self.player(world, &scene), scene, is_complete: true })
    }

    fn player(self, world: World, scene: &SceneRef) -> Player {
        let mut player = Player::new(world);
        if matches!(scene, SceneRef::Named(name) if name == UNFOLDED_SCENE) {
            player.view.set_unfolding(Unfolding::WhileSmall);
        }
        if let Some(playground) = self.playground {
            player.set_playground(Arc::clone(playground));
        }
        player
    }

    /// Builds the link's world, replays its inputs, and goes to the position `shown`.
    async fn replay_session(
        self,
        link: Link,
        shown: u64,
        is_presented: bool,
    ) -> Result<Opened, OpenError> {
        let world = World::build(link.scene.topology()?, self.meter, World::MAX_SETUP).await;
        let world = world.map_err(LinkError::from)?;
        check_setup(&world)?;
        let mut player = self.player(world, &link.scene);
        player.playback.set_choices(&link.choices);
        player.playback.timeline.set_presentation(is_presented);
        self.replay(&link).run(&mut player.playback).await;
        // The digest of a link is that of the world at its position.
        self.show(&mut player, link.position).await;
        player.notice = missing_or_changed_notice(&link, player.world());
        self.show(&mut player, shown).await;
        player.playback.undo.forget_from(shown);
        if let Some(followed) = &link.followed {
            player.follow_linked(followed);
            self.finish_work(&mut player).await;
        }
        if self.status.is_stopped.get() {
            player.playback.timeline.set_presentation(false);
        }
        Ok(Opened { player, scene: link.scene, is_complete: true })
    }

    async fn open_lesson(
        self,
        lesson: Arc<Lesson>,
        start: LessonStart,
    ) -> Result<Opened, OpenError> {
        let world = lesson.build_world(self.meter).await?;
        let scene = SceneRef::Own(Box::new(world.topology().clone()));
        let new_player = || {
            let play = Playthrough::new(Arc::clone(&lesson), &world);
            let timeline = Timeline::new(world.clone());
            let runner = LessonRunner::new(play, &timeline);
            Player::with_playback(Playback::new(timeline, runner))
        };
        // The world is built: from here on, a stop keeps what has been restored.
        self.status.done.set(Some(0.0));
        let mut player = match start {
            LessonStart::Step(step) => self.open_at_step(new_player(), step).await,
            LessonStart::Link(link) => match &link.lesson {
                Some(place) if link.scene == scene => {
                    self.open_lesson_link(new_player, &link, place).await
                }
                _ => {
                    let mut opened = self.open_link(link).await?;
                    opened.player.notice = Some(OTHER_LESSON_NOTICE.to_owned());
                    return Ok(opened);
                }
            },
            LessonStart::Saved(saved, step) => {
                match self.restore_lesson(new_player, &lesson, &saved).await {
                    Some(player) => player,
                    None => self.open_at_step(new_player(), step).await,
                }
            }
            LessonStart::SavedStep(saved, step) => {
                let step_of =
                    |player: &Player| player.playback.playthrough().map(Playthrough::chosen_step);
                let mut player = self.restore_lesson(new_player, &lesson, &saved).await;
                // A step that was still being shown is saved as the end of the previous step.
                if let Some(player) = player.as_mut().filter(|it| step_of(it) < Some(step)) {
                    player.dispatch_lesson(LessonCommand::Next);
                    self.settle(player).await;
                }
                match player.filter(|player| step_of(player) == Some(step)) {
                    Some(player) => player,
                    None => self.open_at_step(new_player(), step).await,
                }
            }
        };
        if lesson.file.starts_with(TALK_FOLDER) {
            // A what-if repeats all of a talk, and its menu opens at once.
            let Playback { lesson, timeline, .. } = &mut player.playback;
            while !lesson.play_ahead(PrepareUntil::All, timeline.filter()) {
                self.meter.pause().await;
            }
        }
        Ok(Opened { player, scene, is_complete: true })
    }

    async fn open_at_step(self, player: Player, step: usize) -> Player {
        self.open_after_event(player, step, LessonEvent::Entered(step)).await
    }

    /// Goes to the moment after an event of a step, in the world of the reference run.
    async fn open_after_event(self, mut player: Player, step: usize, event: LessonEvent) -> Player {
        if event != LessonEvent::Entered(0) {
            player.skip_to(step, event, |_| {});
        }
        self.settle(&mut player).await;
        player
    }

    /// Replays a link with its lesson. If the lesson behaves differently now, replays it beside the lesson.
    async fn open_lesson_link(
        self,
        new_player: impl Fn() -> Player,
        link: &Link,
        place: &LessonPosition,
    ) -> Player {
        let mut player = new_player();
        let replay = self.replay(link);
        if !replay.run_in_lesson(&mut player.playback, place, ReadUpTo::Marks, &[]).await {
            player = new_player();
            player.playback.leave_lesson();
            self.replay(link).run(&mut player.playback).await;
        }
        self.resume(&mut player, link).await;
        player
    }

    /// Restores a saved lesson, in the reference run's world if the learner's cannot be reproduced. Returns
    /// none if the state is damaged or belongs to another lesson.
    async fn restore_lesson(
        self,
        new_player: impl Fn() -> Player,
        lesson: &Lesson,
        saved: &SavedRun,
    ) -> Option<Player> {
        let link = saved.link_in(lesson)?;
        let place = link.lesson.as_ref()?;
        let bookmark = saved.bookmark_in(lesson);
        let mut answers = find_choices(lesson, &saved.choices);
        let mut finished = saved.finished;
        if let Some(bookmark) = bookmark {
            bookmark.complete_choices(&mut answers);
            finished = bookmark.finished_items(lesson, saved.furthest);
        }
        let read = bookmark.map_or(ReadUpTo::Step(saved.furthest), ReadUpTo::Bookmark);
        let mut notice = link.has_only_code.then_some(ONLY_CODE_NOTICE);
        let mut player = new_player();
        if self.replay(&link).run_in_lesson(&mut player.playback, place, read, &answers).await {
            self.resume(&mut player, &link).await;
        } else {
            // `finished` counts items of the furthest step. Go to the end of the last of them, or else to the
            // step's beginning.
            let last_finished = finished.checked_sub(1);
            let event =
                last_finished.map_or(LessonEvent::Entered(saved.furthest), LessonEvent::Passed);
            player = self.open_after_event(new_player(), saved.furthest, event).await;
            let mut repeated = player.playback.inputs().iter();
            if !link.inputs().iter().all(|own| repeated.any(|it| it.input == own.input)) {
                notice = Some(ACTIONS_LOST_NOTICE);
            }
        }
        if saved.has_passed {
            player.return_to_lesson();
            player.runner.then("pass the exercise", |player| player.playback.pass_exercise());
            self.settle(&mut player).await;
        }
        if player.playback.is_in_lesson() && saved.step < saved.furthest {
            player.dispatch_lesson(LessonCommand::GoTo(saved.step));
            self.settle(&mut player).await;
        }
        player.playback.lesson.restore_help(&saved.help);
        player.notice = notice.map(str::to_owned);
        Some(player)
    }

    /// Shows the position of a link in a lesson that was replayed.
    async fn resume(self, player: &mut Player, link: &Link) {
        if player.playback.is_in_lesson() {
            player.playback.undo = UndoStack::default();
        }
        // The replayed lesson may have run past the link's position. Then the rest is shown from that
        // position on.
        let has_done_more = player.world().position() > link.position;
        player.pause();
        if has_done_more {
            self.show(player, link.position).await;
        }
        player.notice = missing_or_changed_notice(link, player.world());
        if has_done_more {
            player.look_ahead(Until::LessonWaits, Showing::default(), |_| {});
        }
        self.settle(player).await;
    }

    fn replay(&self, link: &Link) -> Replay<'_> {
        Replay { inputs: link.inputs(), end: link.position, meter: self.meter, status: self.status }
    }

    /// Goes to a position, unless the opening was stopped.
    async fn show(self, player: &mut Player, position: u64) {
        player.pause();
        if position != player.world().position() && !self.status.is_stopped.get() {
            player.seek(position);
            self.finish_work(player).await;
            player.playback.feedback.clear_pulses();
        }
    }

    /// Lets a player finish its work, and its lesson go on to the first picture.
    async fn settle(self, player: &mut Player) {
        player.runner.then("react", Player::react);
        self.finish_work(player).await;
    }

    async fn finish_work(self, player: &mut Player) {
        player.run_slice();
        while player.runner.is_working() {
            self.meter.pause().await;
            if self.status.is_stopped.get() {
                player.stop_work();
                player.runner.mode = Mode::Stopped;
            }
            player.run_slice();
        }
    }
}

/// Returns a notice about what a link omits: a long run of programs, or the user's own files. If it omits
/// nothing, returns a notice only if `world` differs from the one that was shared.
fn missing_or_changed_notice(link: &Link, world: &World) -> Option<String> {
    let omitted_run = link.has_only_code.then(|| ONLY_CODE_NOTICE.to_owned());
    let files = files::describe_missing(link.inputs().iter().map(|logged| &logged.input));
    let sentences: Vec<String> = omitted_run.into_iter().chain(files).collect();
    if sentences.is_empty() {
        return (!link.is_reproduced_by(world)).then(|| VERSION_NOTICE.to_owned());
    }
    Some(sentences.join(" "))
}
