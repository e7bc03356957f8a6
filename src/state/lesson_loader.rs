//! Loads lessons into the page: the one in the address, and in a talk the demonstrations after it. These
//! replace each other without a new page, because a new page would end the full screen.

use std::sync::Arc;

use leptos::ev;
use leptos::prelude::*;
use leptos::task::spawn_local;
use leptos_use_event_listener::use_event_listener;
use windtunnel_lesson::link::Link;
use windtunnel_lesson::third_party::{self, Audience, Finding, Verdict};
use windtunnel_player::SavedLesson;
use windtunnel_player::saved::LessonProgress;
use windtunnel_player::what_if::WhatIf;
use windtunnel_view::LessonView;
use windtunnel_view::model::controls::PlaygroundView;

use super::handle::PlayerHandle;
use super::progress::ProgressStore;
use super::review::Reviewer;
use super::{autosave, catalog};
use crate::browser::url_options::{UrlOptions, is_revisit};

/// The current lesson, for the parts of the page.
pub(crate) type CurrentLesson = Memo<Option<Arc<LessonView>>>;

/// A third-party lesson that was opened.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct ThirdParty {
    pub(crate) text: String,
    /// The errors that the review has found in the lesson.
    pub(crate) errors: Vec<Finding>,
    pub(crate) supplier: Supplier,
}

/// The way by which a third-party lesson has arrived.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Supplier {
    /// A link, which anyone can make. The lesson must not pass for one of ours.
    Link,
    /// The page around the frame, whose own content it is.
    Host,
}

/// A demonstration that a talk can return to, with the state in which it was left.
struct EarlierDemo {
    file: String,
    saved: Option<SavedLesson>,
}

/// The lesson of the page, as a context.
#[derive(Clone, Copy)]
pub(crate) struct LessonLoader {
    /// The lesson, once it is loaded.
    pub(crate) lesson: CurrentLesson,
    /// The playground, if one is shown.
    pub(crate) playground: Memo<Option<Arc<PlaygroundView>>>,
    /// True if a lesson is shown or being loaded.
    pub(crate) in_lesson: Memo<bool>,
    /// The reason why a lesson could not be loaded.
    pub(crate) error: RwSignal<Option<String>>,
    /// True while a lesson is being loaded or checked.
    pub(crate) loading: RwSignal<bool>,
    /// The check of a third-party lesson.
    pub(crate) reviewer: Reviewer,
    /// The address of a third-party lesson's file, for its relative links, if the host has given one.
    pub(crate) base: RwSignal<Option<String>>,
    /// The third-party lesson that was opened last.
    third_party: RwSignal<Option<ThirdParty>>,
    /// The file of the built-in lesson to show. Setting it loads the lesson.
    file: RwSignal<Option<String>>,
    /// The demonstrations that led here, the latest last.
    earlier: StoredValue<Vec<EarlierDemo>>,
    /// The state in which the next lesson opens, if the talk returns to it.
    returning: StoredValue<Option<SavedLesson>>,
    player: PlayerHandle,
}

impl LessonLoader {
    /// Begins to load the lesson that the address names, if it names one.
    pub(crate) fn new(player: PlayerHandle, options: &UrlOptions) -> Self {
        let store = expect_context::<ProgressStore>();
        // A link that was made in a lesson leads back into it.
        let link = options.state.as_deref().and_then(|text| Link::decode(text).ok());
        let link = link.filter(|link| link.lesson.is_some());
        let place = link.as_ref().and_then(|link| link.lesson.clone());
        let name = place.map(|place| place.file).or_else(|| options.lesson.clone());
        let loading = RwSignal::new(name.is_some());
        let file = name.map(|name| if name.ends_with(".md") { name } else { format!("{name}.md") });
        let lesson: CurrentLesson = Memo::new(move |_| player.model.read().lesson.clone());
        let playground = Memo::new(move |_| player.model.read().playground.clone());
        let this = Self {
            lesson,
            playground,
            in_lesson: Memo::new(move |_| {
                lesson.read().is_some() || (loading.get() && playground.read().is_none())
            }),
            error: RwSignal::new(None),
            loading,
            reviewer: Reviewer::new(),
            base: RwSignal::new(None),
            third_party: RwSignal::new(None),
            file: RwSignal::new(file),
            earlier: StoredValue::new(Vec::new()),
            returning: StoredValue::new(None),
            player,
        };
        Effect::new(move |before: Option<()>| {
            let Some(file) = this.file.get() else { return };
            let is_first = before.is_none();
            let saved = untrack(|| autosave::watch_lesson(player));
            let link = if is_first { link.clone() } else { None };
            let returning = this.returning.try_update_value(Option::take).flatten();
            let progress = store.progress.get_untracked();
            spawn_local(async move {
                let opened = async {
                    let lesson = catalog::lesson(&file).await?;
                    // A talk begins without the answers of its rehearsal.
                    let is_new_talk = player.presenting.get_untracked() && !is_revisit();
                    let progress = progress.get(&lesson.file).filter(|_| is_first && !is_new_talk);
                    // A link to a finished lesson leads to its beginning.
                    let unfinished = matches!(progress, Some(LessonProgress::Reached { .. }));
                    let continues = if lesson.is_playground {
                        link.is_none() || is_revisit()
                    } else {
                        is_first && (is_revisit() || unfinished)
                    };
                    let saved = if continues { saved } else { None };
                    player
                        .open_lesson(lesson, returning.or(saved), link, progress)
                        .await
                        .map_err(|why| format!("The lesson cannot be opened: {why}."))
                };
                this.error.set(opened.await.err());
                loading.set(false);
            });
        });
        if let Some(fragment) = &options.markdown {
            // This call also starts the saving, so it is made on a first visit too.
            let saved = autosave::watch_lesson(player);
            this.open_fragment(fragment, if is_revisit() { saved } else { None });
        }
        // For a link that differs only in its fragment, browsers load no page.
        let _ = use_event_listener(window(), ev::hashchange, move |_| {
            let fragment = window().location().hash().unwrap_or_default();
            if fragment.starts_with(third_party::link::PREFIX) {
                this.open_fragment(&fragment, None);
            }
        });
        // A saved comparison of two runs is shown on top of the lesson, so it is opened only once that has
        // loaded.
        let mut pair = autosave::watch_what_if(player, options.state.as_deref());
        Effect::new(move || {
            if let Some(link) = pair.take_if(|_| !loading.get()) {
                untrack(|| {
                    player.command_what_if(|what_if, stage| what_if.open_link(stage, &link))
                });
            }
        });
        this
    }

    /// Returns the lesson that is shown, if it is a third party's.
    pub(crate) fn shown_third_party(self) -> Option<ThirdParty> {
        let is_shown = self
            .lesson
            .with(|view| view.as_ref().is_some_and(|view| view.is_third_party))
            || self.playground.with(|view| view.as_ref().is_some_and(|view| view.is_third_party));
        if is_shown { self.third_party.get() } else { None }
    }

    /// Returns whether the lesson that is shown has arrived in a link.
    pub(crate) fn is_from_link(self) -> bool {
        self.shown_third_party().is_some_and(|lesson| lesson.supplier == Supplier::Link)
    }

    /// Opens the third-party lesson in the fragment of an address.
    fn open_fragment(self, fragment: &str, saved: Option<SavedLesson>) {
        match third_party::link::decode(fragment) {
            Ok((text, step)) => self.open_third_party(text, Supplier::Link, step, saved),
            Err(why) => self.error.set(Some(why)),
        }
    }

    /// Checks a third-party lesson, then opens it as it was saved, or else at a step. If it cannot be played,
    /// `error` says why, and the page stays as it is.
    pub(crate) fn open_third_party(
        self,
        text: String,
        supplier: Supplier,
        step: usize,
        saved: Option<SavedLesson>,
    ) {
        self.loading.set(true);
        self.error.set(None);
        self.reviewer.start(text.clone(), Audience::Learner, move |verdict| {
            spawn_local(async move {
                self.error
                    .set(self.open_reviewed(verdict, text, supplier, step, saved).await.err());
                self.loading.set(false);
            });
        });
    }

    async fn open_reviewed(
        self,
        verdict: Option<Verdict>,
        text: String,
        supplier: Supplier,
        step: usize,
        saved: Option<SavedLesson>,
    ) -> Result<(), String> {
        let verdict = verdict.ok_or("You stopped the check, so the lesson was not opened.")?;
        let errors = verdict.errors().cloned().collect();
        let lesson = Arc::unwrap_or_clone(verdict.lesson?);
        let of = lesson.steps.len();
        let progress = LessonProgress::Reached { step: of.min(step + 1), of };
        let opened = self.player.open_lesson(lesson, saved, None, Some(progress)).await;
        opened.map_err(|why| format!("This lesson cannot be played: {why}."))?;
        self.file.set(None);
        self.third_party.set(Some(ThirdParty { text, errors, supplier }));
        Ok(())
    }

    /// Returns whether the page shows the lesson with this file.
    pub(crate) fn shows(self, file: &str) -> bool {
        self.file.with_untracked(|own| own.as_deref() == Some(file))
    }

    /// Shows another of our playgrounds, if one of them is shown. Returns whether that is so.
    pub(crate) fn switch_playground(self, file: &str) -> bool {
        if self.playground.read_untracked().as_ref().is_none_or(|it| it.is_third_party) {
            return false;
        }
        if !self.shows(file) {
            self.player.command_what_if(WhatIf::end);
            autosave::leave_lesson(self.player);
            self.show(file.to_owned());
        }
        true
    }

    /// Goes on to another demonstration.
    pub(crate) fn open_next_demonstration(self, file: String) {
        // Ignores a second press while the demonstration is being loaded.
        let Some(left) = self.file.get_untracked().filter(|left| *left != file) else { return };
        self.earlier.update_value(|earlier| {
            earlier.push(EarlierDemo { file: left, saved: self.player.save_lesson() })
        });
        self.show(file);
    }

    /// Returns to the demonstration that has led to this one, if there is one.
    pub(crate) fn go_back(self) {
        if let Some(EarlierDemo { file, saved }) = self.earlier.try_update_value(Vec::pop).flatten()
        {
            self.returning.set_value(saved);
            self.show(file);
        }
    }

    /// Loads a lesson, and puts it into the address for a reload.
    fn show(self, file: String) {
        if let Ok(history) = window().history() {
            let state = history.state().unwrap_or_default();
            let _ = history.replace_state_with_url(&state, "", Some(&catalog::address(&file)));
        }
        self.file.set(Some(file));
    }
}
