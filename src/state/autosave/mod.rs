//! Saves the user's work in a playground or lesson after each action, and when the page is hidden or left.
//! If that fails, the user hears of it at once, and can download the work.

mod session;

use gloo_timers::future::TimeoutFuture;
use js_sys::Date;
use leptos::ev;
use leptos::prelude::*;
use leptos::task::spawn_local;
use leptos_use_event_listener::{
    UseEventListenerOptions, use_event_listener, use_event_listener_with_options,
};
use windtunnel_export::Design;
use windtunnel_lesson::limits::Limits;
use windtunnel_lesson::saved_run::FormatError;
use windtunnel_player::saved::{Capture, EntryWrite, SaveError, SavedWork, WorkLabel};
use windtunnel_player::{Player, PlayerCommand, SessionFingerprint};

use super::drafts::Drafts;
use super::handle::PlayerHandle;
use super::panels::Panels;
use super::progress::ProgressStore;
use super::slices::now_ms;
use super::work_store::{self, Outcome, Slot, Writer};
use crate::browser::dom::confirm;
use crate::browser::url_options::{UrlOptions, is_framed};
use session::SaveState;
pub(super) use session::{Restored, Session};

/// The pause after a save before that of the next action, as a multiple of the save's duration. A usual run
/// takes a few milliseconds, and a very long one must leave the page time for the user.
const PAUSE_BEFORE_ACTION: f64 = 5.0;
/// The same before a save without an action, as of the replies of a program.
const PAUSE_BEFORE_OTHER: f64 = 50.0;
/// The shortest pause before a save without an action, in milliseconds.
const MIN_PAUSE_BEFORE_OTHER_MS: f64 = 1_000.0;
/// The longest save that shares a task with the drawing of its change, in milliseconds.
const MAX_QUICK_SAVE_MS: f64 = 4.0;

/// A value that changes when there is something new to save.
#[derive(Clone, Copy, PartialEq)]
struct Version {
    run: SessionFingerprint,
    code_edits: u64,
    console_changes: u64,
    /// True while effects are played. An action is saved when it happens, and again with its effects.
    is_playing: bool,
    /// The length of the compared run on the stage, which changes when an action is added to both runs.
    compared_end: Option<u64>,
}

impl Version {
    fn has_action_since(self, earlier: Self) -> bool {
        self.run.has_action_since(earlier.run)
            || self.code_edits != earlier.code_edits
            || self.console_changes != earlier.console_changes
    }
}

/// An attempt to save.
#[derive(Clone, Copy)]
struct Attempt {
    version: Version,
    /// The time of its end, as [`now_ms`] gives it.
    ended_at: f64,
    duration_ms: f64,
}

/// The work of an earlier visit to this content.
#[derive(Clone)]
pub(crate) struct Offer {
    pub(crate) work: SavedWork,
    /// True if the content has further entries.
    pub(crate) has_others: bool,
}

/// The saving of the page, as a context.
#[derive(Clone, Copy)]
pub(crate) struct Autosave {
    /// The reason why the latest work is not saved, unless the user has dismissed it.
    pub(crate) problem: RwSignal<Option<SaveError>>,
    /// The offer to continue, until the user acts in this visit.
    pub(crate) offer: RwSignal<Option<Offer>>,
    /// The title of the design on the stage, if it has one.
    pub(crate) given_title: RwSignal<Option<String>>,
    /// The problem that the user has dismissed.
    dismissed: StoredValue<Option<SaveError>>,
    /// None until the first content is open.
    session: StoredValue<Option<Session>>,
    last_attempt: StoredValue<Option<Attempt>>,
    /// The time at which a timer calls [`Self::save_if_due`].
    wakes_at: StoredValue<Option<f64>>,
    writer: Writer,
    /// True once the user has touched the page. Until then, all that a lesson does is its own doing.
    is_touched: StoredValue<bool>,
    player: PlayerHandle,
    panels: Panels,
    drafts: Drafts,
    progress: ProgressStore,
}

/// Returns whether this is an embed. Several may have the same address, so `src/js/host.js` keeps their runs.
pub(crate) fn is_kept_by_host() -> bool {
    is_framed() && UrlOptions::read().embed
}

impl Autosave {
    /// Saves each session that begins from now on.
    pub(crate) fn new(player: PlayerHandle, panels: Panels, drafts: Drafts) -> Self {
        let this = Self {
            problem: RwSignal::new(None),
            offer: RwSignal::new(None),
            given_title: RwSignal::new(None),
            dismissed: StoredValue::new(None),
            session: StoredValue::new(None),
            last_attempt: StoredValue::new(None),
            wakes_at: StoredValue::new(None),
            writer: Writer::default(),
            is_touched: StoredValue::new(false),
            player,
            panels,
            drafts,
            progress: expect_context(),
        };
        Effect::new(move || {
            player.model.track();
            player.console_version.track();
            drafts.edits.track();
            let is_drawing = true;
            untrack(|| this.save_if_due(is_drawing));
        });
        for name in ["click", "input", "keydown"] {
            let event = ev::Custom::<web_sys::Event>::new(name);
            let options = UseEventListenerOptions::default().capture(true);
            let _ = use_event_listener_with_options(
                window(),
                event,
                move |_| this.is_touched.set_value(true),
                options,
            );
        }
        // On a phone, a page in the background may end without further notice.
        let _ = use_event_listener(document(), ev::visibilitychange, move |_| this.save());
        let _ = use_event_listener(window(), ev::pagehide, move |_| this.save());
        let _ = use_event_listener(window(), ev::beforeunload, move |event| {
            this.save();
            if this.would_lose_work() {
                // The browser then asks the user whether to leave.
                event.prevent_default();
            }
        });
        this
    }

    /// Saves what is new, now or at the end of the pause after the last save.
    fn save_if_due(self, is_drawing: bool) {
        let Some(last) = self.last_attempt.get_value() else { return };
        let has_acted = self.has_acted();
        if has_acted && self.offer.read_untracked().is_some() {
            self.offer.set(None);
        }
        // A step that is being shown would be saved as the end of the one before it.
        if self.version() == last.version || self.player.with_own_player(Player::is_showing_step) {
            return;
        }
        let pause_ms = if has_acted {
            last.duration_ms * PAUSE_BEFORE_ACTION
        } else {
            (last.duration_ms * PAUSE_BEFORE_OTHER).max(MIN_PAUSE_BEFORE_OTHER_MS)
        };
        let (due, now) = (last.ended_at + pause_ms, now_ms());
        if now >= due && !(is_drawing && last.duration_ms > MAX_QUICK_SAVE_MS) {
            return self.save();
        }
        if self.wakes_at.get_value().is_none_or(|at| due < at) {
            self.wakes_at.set_value(Some(due));
            spawn_local(async move {
                TimeoutFuture::new((due - now).ceil() as u32).await;
                if self.wakes_at.try_get_value() == Some(Some(due)) {
                    self.wakes_at.set_value(None);
                    let is_drawing = false;
                    self.save_if_due(is_drawing);
                }
            });
        }
    }

    /// Begins to save what is on the stage now, which may be `restored` work.
    pub(super) fn begin(self, session: Session, restored: Option<&SavedWork>) {
        if let Some(work) = restored
            && work.stamp.is_some()
        {
            self.writer.set_stored_files(work.files.keys());
        }
        self.offer.set(None);
        self.given_title.set(session.label.design_title.clone());
        self.session.set_value(Some(session));
        self.last_attempt.set_value(None);
        self.report(Ok(()));
        self.save();
    }

    /// Offers earlier work in the same content, unless the user has done something in this session.
    pub(super) fn offer_earlier_work(self) {
        let new_session = move || {
            self.with_session(|it| it.is_new().then(|| it.entries.writer().to_owned())).flatten()
        };
        let Some(session) = new_session() else { return };
        spawn_local(async move {
            self.writer.flush().await;
            let all = work_store::all().await;
            let Some(label) = self.label() else { return };
            if new_session() == Some(session) && !self.has_acted() {
                let mut earlier = all.into_iter().filter(|work| label.has_content_of(&work.label));
                let latest = earlier.next();
                self.offer.set(latest.map(|work| Offer { work, has_others: earlier.count() > 0 }));
            }
        });
    }

    /// Reads the current session; none until the first content is open.
    fn with_session<T>(self, read: impl FnOnce(&Session) -> T) -> Option<T> {
        self.session.try_with_value(|session| session.as_ref().map(read))?
    }

    /// Returns the label of the work on the stage; none until the first content is open.
    pub(super) fn label(self) -> Option<WorkLabel> {
        self.with_session(|session| session.label.clone())
    }

    /// Returns the slot of the work on the stage, likewise.
    pub(super) fn slot(self) -> Option<Slot> {
        self.with_session(|session| session.slot.clone())
    }

    /// Returns whether the work on the stage began with a link or a file.
    pub(crate) fn is_from_link(self) -> bool {
        self.with_session(|session| session.label.is_from_link) == Some(true)
    }

    /// Returns the title of the design on the stage, or the default one.
    pub(crate) fn design_title(self) -> String {
        self.given_title.get_untracked().unwrap_or_else(|| Design::DEFAULT_TITLE.to_owned())
    }

    /// Gives the design on the stage a title, under which its work is saved.
    pub(crate) fn set_design_title(self, title: String) {
        if let Some(session) = self.session.write_value().as_mut() {
            session.label.design_title = Some(title.clone());
            session.state = SaveState::Changed;
            session.is_downloaded = false;
        }
        self.given_title.set(Some(title));
        self.save();
    }

    /// Saves the work, and waits until the browser has answered.
    pub(crate) async fn save_and_wait(self) {
        self.save();
        self.writer.flush().await;
    }

    /// Saves the work in the tab now, and starts the write of its entry.
    pub(super) fn save(self) {
        let started_at = now_ms();
        let (version, has_acted) = (self.version(), self.has_acted());
        let mut session = self.session.write_value();
        let Some(session) = session.as_mut() else { return };
        if has_acted {
            session.state = SaveState::Changed;
            session.is_downloaded = false;
        }
        if is_kept_by_host() {
            if version.code_edits > 0
                && let Err(error) = session.slot.write_programs(&self.drafts.save())
            {
                self.report(Err(error));
            }
        } else if !matches!(session.state, SaveState::Unrestored { .. }) {
            let result = self.write(session);
            // Content that the user has only looked at is no loss.
            self.report(if session.is_new() { Ok(()) } else { result });
        }
        let ended_at = now_ms();
        let attempt = Attempt { version, ended_at, duration_ms: ended_at - started_at };
        self.last_attempt.set_value(Some(attempt));
    }

    fn write(self, session: &mut Session) -> Result<(), SaveError> {
        let capture = self.capture(session)?;
        let write = if self.outlives_tab(session) || (!is_framed() && !capture.work.fits_tab()) {
            session.entries.prepare_write(&capture, Date::now() as u64)
        } else {
            None
        };
        let Capture { mut work, omission, .. } = capture;
        work.stamp = None;
        // While the browser refuses, the slot cannot rely on the entry.
        if let Some(write) = &write
            && !session.is_refused
        {
            session.state = SaveState::Saved;
            work.stamp = Some(write.stamp.clone());
            work.has_changes = false;
        }
        if let Some(write) = write {
            self.writer.push(write, move |write, outcome| self.end_write(write, outcome));
        }
        let lacks_comparison = self.version().compared_end.is_some() && work.comparison.is_none();
        match session.slot.write(work) {
            Err(why) if session.state.has_changes() || why == SaveError::WhatIf => return Err(why),
            // A reload then offers the entry in the browser, instead of restoring an older state.
            Err(_) => session.slot.clear(),
            Ok(()) => {}
        }
        if session.is_refused || (self.is_in_lesson() && self.progress.has_failed.get_untracked()) {
            return Err(SaveError::Storage);
        }
        if let Some(omission) = omission {
            return Err(omission);
        }
        if lacks_comparison {
            return Err(SaveError::WhatIf);
        }
        if is_framed() && self.is_worth_keeping() && !self.player.presenting.get_untracked() {
            return Err(SaveError::Framed);
        }
        Ok(())
    }

    /// Notes the browser's answer to a write, and saves again if the slot has assumed another one.
    fn end_write(self, write: &EntryWrite, outcome: Outcome) {
        let is_slot_wrong = self.session.try_update_value(|session| {
            let session = session.as_mut().filter(|it| it.entries.writer() == write.origin)?;
            let is_refused = matches!(outcome, Outcome::Refused);
            let mut is_slot_wrong =
                std::mem::replace(&mut session.is_refused, is_refused) != is_refused;
            match &outcome {
                Outcome::Stored(id) => {
                    session.entries.confirm(write, id);
                    is_slot_wrong |= *id != write.stamp.id;
                }
                Outcome::Refused if write.has_action() => session.state = SaveState::Changed,
                Outcome::Refused | Outcome::Skipped => {}
            }
            Some(is_slot_wrong)
        });
        if is_slot_wrong == Some(Some(true)) {
            self.save();
        }
    }

    fn capture(self, session: &Session) -> Result<Capture, FormatError> {
        let player = self.player;
        let capture = player.with_own_player(Capture::new)?;
        let work = SavedWork {
            label: session.label.clone(),
            programs: self.drafts.save(),
            panels: self.panels.open(),
            selection: player.selection().map(|entity| entity.id()),
            comparison: player.pair_link().and_then(|link| link.encode_within(Limits::SAVED).ok()),
            stamp: session.entries.stamp().cloned(),
            has_changes: session.state.has_changes(),
            ..capture.work
        };
        Ok(Capture { work, ..capture })
    }

    /// Returns the work on the stage.
    pub(super) fn current_work(self) -> Option<SavedWork> {
        let capture = self.with_session(|session| {
            let mut capture = self.capture(session).ok()?;
            // The work must not pass for the entry if that has actions which the work lacks.
            if !session.entries.is_continued_by(&capture.run) {
                capture.work.stamp = None;
            }
            Some(capture)
        });
        Some(capture??.work)
    }

    /// Shows why the latest work is not saved, or takes that notice away.
    pub(super) fn report(self, result: Result<(), SaveError>) {
        let problem = result.err();
        if problem.is_none() {
            self.dismissed.set_value(None);
        }
        let problem =
            problem.filter(|it| self.dismissed.get_value().is_none_or(|old| !it.repeats(&old)));
        if *self.problem.read_untracked() != problem {
            self.problem.set(problem);
        }
    }

    /// Hides the problem for as long as it lasts.
    pub(crate) fn dismiss(self) {
        self.dismissed.set_value(self.problem.get_untracked());
        self.problem.set(None);
    }

    /// Makes the browser save the work on the stage as a file.
    pub(crate) fn download(self) {
        // Otherwise the next save would take an earlier action for one that the file lacks.
        self.save();
        let Some(capture) = self.with_session(|session| self.capture(session)) else { return };
        let downloaded = capture.map_err(|why| why.to_string());
        let notice = match downloaded.and_then(|it| work_store::download(it.work)) {
            Err(why) => format!("This run is too large for a file: {why}."),
            Ok(Some(names)) => format!("The download has no room for {names}."),
            Ok(None) => {
                if let Some(session) = self.session.write_value().as_mut() {
                    session.is_downloaded = true;
                }
                "To open the file later, go to any Windtunnel playground and choose Saved work from \
                 the ⋯ menu."
                    .to_owned()
            }
        };
        self.player.dispatch(PlayerCommand::ShowNotice(notice));
    }

    /// Saves the work before it is replaced. If that fails, returns whether the user agrees to lose it.
    pub(super) async fn may_replace(self) -> bool {
        self.save_and_wait().await;
        !self.would_lose_work() || confirm("Your current work is not saved. Leave anyway?")
    }

    /// Returns whether the last save has left work that is neither in the browser nor in a file.
    fn would_lose_work(self) -> bool {
        if self.player.what_if.read_untracked().is_unsaved && !is_framed() {
            return true;
        }
        let is_at_risk = |session: &Session| {
            (self.outlives_tab(session) && session.is_at_risk())
                || (self.writer.is_at_risk() && !session.is_downloaded)
        };
        self.with_session(is_at_risk) == Some(true)
    }

    /// Returns whether the work gets an entry in the browser, whatever its size.
    fn outlives_tab(self, session: &Session) -> bool {
        !is_framed() && (self.is_worth_keeping() || session.entries.stamp().is_some())
    }

    /// Returns false for a lesson in which the learner neither designs something nor writes code, and for a
    /// problem that they have only tried.
    fn is_worth_keeping(self) -> bool {
        let is_for_building = self.player.with_own_player(|own| {
            let lesson = own.playback().playthrough().map(|play| play.lesson());
            !own.playback().is_problem_as_published()
                && lesson.is_none_or(|lesson| lesson.goals().any(|(_, goal)| goal.is_tested()))
        });
        is_for_building || self.drafts.has_own_code()
    }

    /// Returns whether the user has acted since the last attempt to save.
    fn has_acted(self) -> bool {
        if self.is_in_lesson() && !self.is_touched.get_value() {
            return false;
        }
        let last = self.last_attempt.get_value();
        last.is_some_and(|last| self.version().has_action_since(last.version))
    }

    fn is_in_lesson(self) -> bool {
        self.player.with_own_player(|own| own.playback().playthrough().is_some())
    }

    fn version(self) -> Version {
        Version {
            run: self.player.with_own_player(|own| own.playback().revision()),
            code_edits: self.drafts.edits.get_untracked(),
            console_changes: self.player.with_own_player(Player::console_changes),
            is_playing: self.player.with_own_player(|own| own.runner().is_showing()),
            compared_end: self.player.what_if.read_untracked().pair.as_ref().map(|pair| pair.end),
        }
    }
}
