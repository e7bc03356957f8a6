//! Decides when harm takes the place of other captions: from the step at which the harm grows until the user
//! has had time to read it, for as long as it keeps growing, and again as the outcome of the action that
//! caused it.
//!
//! The sentence is written again from the world on the screen, so its number is never out of date.

use std::collections::{BTreeMap, BTreeSet};

use windtunnel_captions::{MIN_NEWS_WEIGHT, Story, Topic, harmed_stream};
use windtunnel_engine::kernel::{EventId, Span};
use windtunnel_engine::world::World;
use windtunnel_engine::world::results::{Count, Harm, HarmKind};
use windtunnel_model::{Caption, CaptionSpan};
use windtunnel_query::apps::busy::is_busy;
use windtunnel_query::focus::shown::Shown;

use super::Playback;
use crate::player::narration::feedback::HarmReading;
use crate::player::narration::shown;
use crate::player::playground::presses::Failure;
use crate::player::policy::timing::MAX_READ_MS;
use crate::player::timeline::moments::{Moment, MomentReason};

/// The longest virtual time between two messages of a harm that counts as going on.
const MAX_GAP: Span = Span::secs(5);
/// The length limit, in characters, for a caption that joins harm and later news. A figure has room for that
/// much text.
const MAX_JOINED_CHARS: usize = 165;

/// Harm that takes precedence over every other caption.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct HarmNews {
    /// Its kinds.
    pub counts: BTreeSet<Count>,
    /// The sentence with its number and its cause.
    pub caption: Caption,
}

impl Playback {
    /// Returns the harm in the caption, if it is still new.
    ///
    /// While apps run by themselves, harm is new only if it is unread or has grown within `MAX_GAP`.
    /// Otherwise it is new for as long as it has the caption. Returns `None` while a failed press is being
    /// read.
    pub fn harm_news(&self) -> Option<HarmNews> {
        let world = self.world();
        let harms = self.told_harms();
        let is_new = |harm: &&Harm| self.is_unread(harm) || goes_on(world, harm);
        if is_busy(world) && !harms.iter().any(is_new) {
            return None;
        }
        let counts = harms.iter().map(|harm| harm.kind.count).collect();
        Some(HarmNews { counts, caption: self.harm_story()?.caption })
    }

    /// Returns the failure of the latest press, while the caption is about that press.
    pub(crate) fn failed_press(&self) -> Option<&Failure> {
        self.current_failure().filter(|_| self.told_harms().is_empty())
    }

    /// Returns the story of the caption: that of harm, or else of the current moment.
    pub fn story(&self) -> Option<Story> {
        // The sentence that was recorded for harm would have an old number.
        self.harm_story()
            .or_else(|| self.current_moment().filter(|it| !it.is_harm())?.story.clone())
    }

    /// Returns the story of the harm that the caption tells of, new or not.
    fn harm_story(&self) -> Option<Story> {
        let harms = self.told_harms();
        let mut story = Story::for_harm(self.world(), &harms)?;
        if let Some(news) = self.news_after(&harms) {
            let length = story.caption.text().chars().count() + news.text().chars().count();
            if length < MAX_JOINED_CHARS {
                story.caption.spans.push(CaptionSpan::Text(" ".to_owned()));
                story.caption.spans.extend(news.spans.iter().cloned());
            } else if !harms.iter().any(|harm| self.is_unread(harm)) {
                return None;
            }
        }
        Some(story)
    }

    /// Returns the caption to append to the sentence about `harms`: the current moment's caption, if that
    /// moment is later news. Returns `None` during steady traffic, where the appended text would come and go.
    fn news_after(&self, harms: &[&Harm]) -> Option<&Caption> {
        let moment = self.current_moment()?;
        let is_later = harms.iter().all(|harm| harm.grew.position < moment.cursor.position);
        let repeats_it = moment.is_harm() || moment.topic() == Some(Topic::DoneTwice);
        let is_news = !repeats_it && moment.weight() >= MIN_NEWS_WEIGHT;
        if !is_later || !is_news || is_busy(self.world()) {
            return None;
        }
        Some(&moment.story.as_ref()?.caption)
    }

    /// Returns the harms for the caption: the latest harm, all unread harms, and harms that grew at about the
    /// same time as the latest. The list is empty if the caption is about something else.
    fn told_harms(&self) -> Vec<&Harm> {
        let mut harms = self.harms_in_view();
        let Some(latest) = harms.iter().copied().max_by_key(|harm| harm.grew) else { return harms };
        let is_unread = harms.iter().any(|harm| self.is_unread(harm));
        if !(is_unread || self.has_last_word(latest)) || self.gives_way(latest) {
            return Vec::new();
        }
        // Without a window, harms that keep growing would replace each other in the caption with each
        // message.
        let runs_by_itself = is_busy(self.world()) || self.policy().is_guided;
        let window = if runs_by_itself { MAX_GAP } else { Span::ZERO };
        harms.retain(|harm| self.is_unread(harm) || latest.grew.at <= harm.grew.at + window);
        harms
    }

    /// Returns the harms since the setup and the beginning of a lesson's step, in the streams that are shown.
    fn harms_in_view(&self) -> Vec<&Harm> {
        let world = self.world();
        if world.harms().next().is_none() || self.timeline.is_following() {
            return Vec::new();
        }
        let start = self.timeline.history().start_position().max(self.lesson.step_start());
        let entities = shown::entities(self.shown_names(), world);
        let shown = Shown::new(world, &entities);
        // What the user has done is told whatever the stage shows.
        let told_at = self.current_moment().filter(|it| it.is_harm()).map(|it| it.cursor.at);
        let is_in_view = |harm: &&Harm| {
            harm.grew.position > start
                && (told_at == Some(harm.grew.at)
                    || !shown.hides(&harmed_stream(world, &harm.kind.stream)))
        };
        world.harms().filter(is_in_view).collect()
    }

    fn is_unread(&self, harm: &Harm) -> bool {
        self.feedback.harms.get(&harm.kind).is_some_and(|reading| reading.due_ms > 0.0)
    }

    /// Returns whether `harm` may stay in the caption after it has been read.
    ///
    /// It may stay if the current moment is no later than `harm`, or is itself about harm. It also returns at
    /// the last moment of a part that includes harm, so that an action ends with the harm as its outcome,
    /// unless the recorder has a summary to show.
    fn has_last_word(&self, harm: &Harm) -> bool {
        let Some(moment) = self.current_moment() else { return true };
        if moment.cursor.position <= harm.grew.position || moment.is_harm() {
            return true;
        }
        let moments = self.timeline.moments();
        let position = self.world().position();
        self.recorder.summary().is_none()
            && moments.ends_part(position)
            && moments
                .part_at(position)
                .is_some_and(|it| moments.in_part(it).iter().any(Moment::is_harm))
    }

    /// Returns whether harm must leave the caption to a failed press or to the current moment.
    ///
    /// A failed press wins if it failed after `latest` grew, and otherwise for `MAX_READ_MS`. During steady
    /// traffic, a moment that is neither harm nor routine wins for `MAX_READ_MS`, once all harm has been
    /// read. Without that rule, harm that keeps growing would hide every answer and all news.
    fn gives_way(&self, latest: &Harm) -> bool {
        let feedback = &self.feedback;
        if let Some(failure) = self.current_failure()
            && (failure.end() > latest.step || feedback.failure_ms() < MAX_READ_MS)
        {
            return true;
        }
        let is_known = |it: &HarmReading| it.due_ms <= 0.0 || it.shown_ms >= MAX_READ_MS;
        let stands_out = |it: &Moment| !it.is_harm() && it.reason != MomentReason::Routine;
        !feedback.harms.is_empty()
            && feedback.harms.values().all(is_known)
            && feedback.caption_ms() < MAX_READ_MS
            && self.current_moment().is_some_and(stands_out)
            && is_busy(self.world())
    }

    /// Notes the harm that has grown since the last picture.
    pub(crate) fn note_harm(&mut self) {
        let world = self.timeline.world();
        let now = EventId(world.sim().trace().len());
        let seen = self.feedback.seen_until.replace(now).unwrap_or(now);
        let mut readings: BTreeMap<HarmKind, HarmReading> = BTreeMap::new();
        for harm in self.harms_in_view() {
            let mut reading = self.feedback.harms.get(&harm.kind).copied().unwrap_or_default();
            if harm.step >= seen {
                reading.due_ms = MAX_READ_MS;
            }
            if reading.due_ms > 0.0 || (reading.shown_ms > 0.0 && goes_on(world, harm)) {
                readings.insert(harm.kind.clone(), reading);
            }
        }
        self.feedback.harms = readings;
    }

    /// Counts screen time for the harm that the caption tells of.
    pub(crate) fn read_harm(&mut self, ms: f64) {
        if self.feedback.harms.is_empty() || self.told_harms().is_empty() {
            return;
        }
        for reading in self.feedback.harms.values_mut() {
            reading.due_ms -= ms;
            reading.shown_ms += ms;
        }
    }
}

fn goes_on(world: &World, harm: &Harm) -> bool {
    world.now() <= harm.grew.at + MAX_GAP
}
