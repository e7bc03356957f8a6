//! Saves the user's work in a playground or lesson soon after each action, and when the page is hidden
//! or left. If that fails, the user hears of it at once, and can download the work.

use gloo_timers::future::TimeoutFuture;
use leptos::ev;
use leptos::prelude::*;
use leptos::task::spawn_local;
use leptos_use_event_listener::{
    UseEventListenerOptions, use_event_listener, use_event_listener_with_options,
};
use windtunnel_lesson::limits::Limits;
use windtunnel_lesson::saved_run::FormatError;
use windtunnel_player::saved::{Capture, SaveError, SavedWork, Stamp, WorkLabel};
use windtunnel_player::{Player, PlayerCommand, SessionFingerprint};

use super::drafts::Drafts;
use super::handle::PlayerHandle;
use super::panels::Panels;
use super::progress::ProgressStore;
use super::work_store::{self, Slot};
use crate::browser::dom::confirm;
use crate::browser::url_options::{UrlOptions, is_framed};

/// The delay between an action and the save, in milliseconds. Actions in that time share one save.
const DELAY_MS: u32 = 1_000;

/// The state of the work on the stage, compared with its saved entry in the browser.
#[derive(Clone, Copy, PartialEq)]
enum SaveState {
    /// Restoring has failed or was stopped. Nothing is written until the user acts, because the slot has more
    /// than the stage. `had_changes` is true if the slot also has more than the entry.
    Unrestored { had_changes: bool },
    /// The entry has all that the user has done, which may be nothing.
    Saved,
    /// The entry lacks a part that exceeds its limits, such as a file or the run of a program.
    Partial,
    /// The user has done something that the entry lacks.
    Changed,
}

impl SaveState {
    /// See [`SavedWork::has_changes`].
    const fn has_changes(self) -> bool {
        matches!(self, Self::Changed | Self::Unrestored { had_changes: true })
    }
}

/// The work on the stage, and where it is saved.
#[derive(Clone)]
pub(super) struct Session {
    pub(super) slot: Slot,
    pub(super) label: WorkLabel,
    /// See [`SavedWork::stamp`].
    stamp: Option<Stamp>,
    state: SaveState,
    /// True if the user has not acted since they downloaded the work.
    is_downloaded: bool,
}

impl Session {
    /// Creates the session of content with this label, which may continue some work.
    pub(super) fn new(
        slot: Slot,
        label: WorkLabel,
        work: Option<&SavedWork>,
        is_complete: bool,
    ) -> Self {
        let state = match (is_complete, work.is_some_and(|work| work.has_changes)) {
            (false, had_changes) => SaveState::Unrestored { had_changes },
            (true, true) => SaveState::Changed,
            (true, false) => SaveState::Saved,
        };
        let mut session = Self { slot, label, stamp: None, state, is_downloaded: false };
        let Some(work) = work else { return session };
        // Neither a part of the work nor another text of its playground may take the place of its entry.
        if is_complete && work.label.markdown == session.label.markdown {
            session.stamp.clone_from(&work.stamp);
            // A file has no label.
            if !work.label.key.is_empty() {
                session.label = work.label.clone();
            }
        }
        session.label.is_from_link |= work.label.is_from_link;
        session
    }

    /// Returns whether the user has done nothing in it, now or on an earlier visit.
    const fn is_new(&self) -> bool {
        self.stamp.is_none() && !self.state.has_changes()
    }

    /// Returns whether some of the work is neither in the entry nor in a file.
    fn is_at_risk(&self) -> bool {
        (self.state.has_changes() || self.state == SaveState::Partial) && !self.is_downloaded
    }
}

/// A value that changes when there is something new to save.
#[derive(Clone, Copy, PartialEq)]
struct Version {
    run: SessionFingerprint,
    code_edits: u64,
    console_changes: u64,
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

/// The saving of the page, as a context.
#[derive(Clone, Copy)]
pub(crate) struct Autosave {
    /// The reason why the latest work is not saved, unless the user has dismissed it.
    pub(crate) problem: RwSignal<Option<SaveError>>,
    /// The work of an earlier visit to this content, until the user acts in this one.
    pub(crate) offer: RwSignal<Option<SavedWork>>,
    /// The problem that the user has dismissed.
    dismissed: StoredValue<Option<SaveError>>,
    /// None until the first content is open.
    session: StoredValue<Option<Session>>,
    /// The version at the last attempt to save.
    saved: StoredValue<Option<Version>>,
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
            dismissed: StoredValue::new(None),
            session: StoredValue::new(None),
            saved: StoredValue::new(None),
            is_touched: StoredValue::new(false),
            player,
            panels,
            drafts,
            progress: expect_context(),
        };
        this.save_after_changes();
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

    fn save_after_changes(self) {
        let is_due = StoredValue::new(false);
        Effect::new(move || {
            self.player.model.track();
            self.player.console_version.track();
            self.drafts.edits.track();
            let Some(saved) = self.saved.get_value() else { return };
            let version = self.version();
            if self.has_acted() && self.offer.read_untracked().is_some() {
                self.offer.set(None);
            }
            if version != saved && !is_due.get_value() {
                is_due.set_value(true);
                spawn_local(async move {
                    TimeoutFuture::new(DELAY_MS).await;
                    is_due.set_value(false);
                    // A step that is being shown would be saved as the end of the one before it.
                    if !self.player.with_own_player(|own| own.is_showing_step()) {
                        self.save();
                    }
                });
            }
        });
    }

    /// Begins to save what is on the stage now. If that is new, offers earlier work in the same content.
    pub(super) fn begin(self, session: Session) {
        let earlier = if session.is_new() && !is_framed() { work_store::all() } else { Vec::new() };
        self.offer.set(earlier.into_iter().find(|work| session.label.has_content_of(&work.label)));
        self.session.set_value(Some(session));
        self.saved.set_value(Some(self.version()));
        self.report(Ok(()));
        self.save();
    }

    /// Returns the current session; none until the first content is open.
    pub(super) fn session(self) -> Option<Session> {
        self.session.get_value()
    }

    /// Returns whether the work on the stage began with a link or a file.
    pub(crate) fn is_from_link(self) -> bool {
        self.session.read_value().as_ref().is_some_and(|session| session.label.is_from_link)
    }

    /// Saves the work now.
    pub(crate) fn save(self) {
        let Some(mut session) = self.session() else { return };
        let version = self.version();
        if self.has_acted() {
            session.state = SaveState::Changed;
            session.is_downloaded = false;
        }
        self.saved.set_value(Some(version));
        if is_kept_by_host() {
            if version.code_edits > 0
                && let Err(error) = session.slot.write_programs(&self.drafts.save())
            {
                self.report(Err(error));
            }
        } else if !matches!(session.state, SaveState::Unrestored { .. }) {
            let result = self.write(&mut session);
            // Content that the user has only looked at is no loss.
            let result = if session.is_new() { Ok(()) } else { result };
            self.report(result);
        }
        self.session.set_value(Some(session));
    }

    fn write(self, session: &mut Session) -> Result<(), SaveError> {
        let Capture { mut work, omission } = self.capture(session, Limits::SAVED)?;
        work.check_code_size()?;
        let in_browser = if self.outlives_tab() {
            work_store::write(&mut work, &mut session.slot)
        } else {
            Ok(())
        };
        session.stamp.clone_from(&work.stamp);
        session.state = match &omission {
            _ if work.has_changes => SaveState::Changed,
            // Asking the user to stay makes sense only if a download would keep more.
            Some(omission) if omission.offers_download() && !session.is_new() => SaveState::Partial,
            _ => SaveState::Saved,
        };
        let in_tab = session.slot.write(&work);
        in_browser?;
        if work.has_changes {
            in_tab?;
        } else if in_tab.is_err() {
            // A reload then offers the entry in the browser, instead of restoring an older state.
            session.slot.clear();
        }
        if self.is_in_lesson() && self.progress.has_failed.get_untracked() {
            return Err(SaveError::Storage);
        }
        if let Some(omission) = omission {
            return Err(omission);
        }
        if self.version().compared_end.is_some() && work.comparison.is_none() {
            return Err(SaveError::WhatIf);
        }
        if is_framed() && self.is_worth_keeping() && !self.player.presenting.get_untracked() {
            return Err(SaveError::Framed);
        }
        Ok(())
    }

    /// Returns the work on the stage.
    pub(super) fn capture(self, session: &Session, limits: Limits) -> Result<Capture, FormatError> {
        let player = self.player;
        let Capture { work, omission } = player.with_own_player(|own| Capture::new(own, limits))?;
        let work = SavedWork {
            label: session.label.clone(),
            programs: self.drafts.save(),
            panels: self.panels.open(),
            selection: player.selection().map(|entity| entity.id()),
            comparison: player.pair_link().and_then(|link| link.encode_within(Limits::SAVED).ok()),
            stamp: session.stamp.clone(),
            has_changes: session.state.has_changes(),
            ..work
        };
        Ok(Capture { work, omission })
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
        let Some(session) = self.session() else { return };
        let notice = match self.capture(&session, Limits::FILE) {
            Err(why) => format!("This run is too large for a file as well: {why}."),
            Ok(Capture { work, omission }) => {
                work_store::download(&work);
                self.session.set_value(Some(Session { is_downloaded: true, ..session }));
                download_notice(omission)
            }
        };
        self.player.dispatch(PlayerCommand::ShowNotice(notice));
    }

    /// Saves the work before it is replaced. If that fails, returns whether the user agrees to lose it.
    pub(super) fn may_replace(self) -> bool {
        self.save();
        !self.would_lose_work() || confirm("Your current work is not saved. Leave anyway?")
    }

    /// Returns whether the last save has left work that is neither in the browser nor in a file.
    fn would_lose_work(self) -> bool {
        if self.player.what_if.read_untracked().is_unsaved && !is_framed() {
            return true;
        }
        self.outlives_tab() && self.session().is_some_and(|session| session.is_at_risk())
    }

    /// Returns whether the work gets an entry in the browser.
    fn outlives_tab(self) -> bool {
        !is_framed() && self.is_worth_keeping()
    }

    /// Returns false for a lesson in which the learner neither designs something nor writes code.
    fn is_worth_keeping(self) -> bool {
        let is_for_building = self.player.with_own_player(|own| {
            let lesson = own.playback().playthrough().map(|play| play.lesson());
            lesson.is_none_or(|lesson| lesson.goals().any(|(_, goal)| goal.is_tested()))
        });
        is_for_building || self.drafts.has_own_code()
    }

    /// Returns whether the user has acted since the last attempt to save.
    fn has_acted(self) -> bool {
        if self.is_in_lesson() && !self.is_touched.get_value() {
            return false;
        }
        self.saved.get_value().is_some_and(|saved| self.version().has_action_since(saved))
    }

    fn is_in_lesson(self) -> bool {
        self.player.with_own_player(|own| own.playback().playthrough().is_some())
    }

    fn version(self) -> Version {
        Version {
            run: self.player.with_own_player(|own| own.playback().revision()),
            code_edits: self.drafts.edits.get_untracked(),
            console_changes: self.player.with_own_player(Player::console_changes),
            compared_end: self.player.what_if.read_untracked().pair.as_ref().map(|pair| pair.end),
        }
    }
}

/// Returns the notice after a download, given the part that the file lacks.
fn download_notice(omission: Option<SaveError>) -> String {
    match omission {
        Some(SaveError::OnlyCode) => {
            "The program's run is too long for a file too, so the file has only its code.".to_owned()
        }
        Some(SaveError::Files { names, .. }) => format!("The download has no room for {names}."),
        Some(_) => "The download has only a part of the console's history.".to_owned(),
        None => "To open the file later, go to any Windtunnel playground and choose Saved work from the \
                 ⋯ menu."
            .to_owned(),
    }
}
