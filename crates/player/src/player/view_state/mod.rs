//! The state of the view, such as the selection and the size, and the view model that follows from it.

mod bar;
mod cache;
mod controls;
mod journey;
mod stage;

use std::sync::Arc;

use windtunnel_diagnosis::Diagnosis;
use windtunnel_engine::kernel::Time;
use windtunnel_engine::world::{ClusterId, Topology, scenes};
use windtunnel_lesson::Lesson;
use windtunnel_view::actions::{faults, link_sliders};
use windtunnel_view::base::entity::Entity;
use windtunnel_view::base::names::Names;
use windtunnel_view::base::traffic_class::Class;
use windtunnel_view::events::filter::Appearance;
use windtunnel_view::events::related::Related;
use windtunnel_view::events::wire;
use windtunnel_view::model::lesson::LessonView;
use windtunnel_view::model::{
    Caption, CaptionSpan, Diagram, Faults, Following, Inspection, LayoutHints, LinkSliders, Motion,
    PlaybackView, Programs, Stage, Status, StatusLine, ViewModel, WireLine,
};
use windtunnel_view::panels::diagram::lanes::Folds;
use windtunnel_view::panels::diagram::{self, DiagramInput};
use windtunnel_view::panels::inspect::{self, DEFAULT_ROWS};
use windtunnel_view::panels::status::status_lines;
use windtunnel_view::query::diagnosis;
use windtunnel_view::stage::layout::{Layout, Slots, Unfolding};
use windtunnel_view::stage::parts::{countdowns, motion};
use windtunnel_view::text::caption;

use super::playback::Playback;
use super::policy::{Policy, Rest};
use super::runner::Runner;
use super::timeline::Timeline;
use super::timeline_scale::Scale;
use bar::PausedStatus;
use cache::{Cache, Cached, DrawnAt, Key};
use stage::Subject;

/// The number of lines in the wire view.
const WIRE_LINES: usize = 40;

/// The state of the view, and the parts of the last picture.
#[derive(Debug, Default)]
pub struct ViewState {
    /// The space to draw in.
    hints: LayoutHints,
    /// The selected thing.
    selection: Option<Entity>,
    hover: Option<Entity>,
    /// True while the page does not show the wire view, so that it need not be drawn.
    hides_wire: bool,
    /// True if the exact sentence for the latest hop is shown.
    details: bool,
    /// A counter of changes of the view.
    version: u64,
    /// The buckets and object stores that are shown as plain streams.
    plain: Vec<Entity>,
    /// The clusters whose lanes in the diagram were folded or unfolded by hand.
    folds: Folds,
    slots: Slots,
    /// When regions show their servers, unless the user goes from hop to hop.
    unfolding: Unfolding,
    /// The number of rows shown of a long list in the inspector.
    rows: usize,
    /// The slice of the clock that is drawn, while it runs too fast to follow each step.
    slice: Option<u64>,
    cache: Cache,
}

impl ViewState {
    pub(super) fn new(topology: &Topology, lesson: Option<&Lesson>) -> Self {
        let unfolding = match lesson {
            Some(lesson) if lesson.shows_servers => Unfolding::Always,
            // A link or a what-if may have the scene `one_order` with another seed or other streams, so only
            // the clients are compared.
            None if topology.clients == scenes::one_order().clients => Unfolding::WhileSmall,
            _ => Unfolding::OnRequest,
        };
        let mut slots = Slots::default();
        slots.fit(topology);
        slots.unfolding = unfolding;
        Self { slots, unfolding, rows: DEFAULT_ROWS, ..Self::default() }
    }

    pub(super) const fn selection(&self) -> Option<&Entity> {
        self.selection.as_ref()
    }

    /// Returns the size of the drawing area.
    pub const fn hints(&self) -> LayoutHints {
        self.hints
    }

    pub(super) fn select(&mut self, entity: Option<Entity>) {
        self.selection = entity;
        self.rows = DEFAULT_ROWS;
        self.cache.inspection = Cached::default();
    }

    /// Clears the cache, whose keys do not say which message is followed.
    pub(super) fn clear_cache(&mut self) {
        self.cache = Cache::default();
    }

    pub(super) fn set_hover(&mut self, entity: Option<Entity>) {
        self.hover = entity;
    }

    pub(super) const fn set_hints(&mut self, hints: LayoutHints) {
        self.hints = hints;
    }

    /// Sets whether view models include the wire view. By default they do.
    pub const fn show_wire(&mut self, shown: bool) {
        self.hides_wire = !shown;
    }

    pub(super) const fn show_details(&mut self, shown: bool) {
        self.details = shown;
    }

    /// Doubles the length of the inspector's long lists.
    pub(super) fn show_more_rows(&mut self) {
        self.rows *= 2;
        self.cache.inspection = Cached::default();
    }

    /// Folds the lanes of a cluster in the diagram into one, or unfolds them.
    pub(super) fn fold_lanes(&mut self, cluster: ClusterId, folded: bool) {
        self.folds.insert(cluster, folded);
        self.version += 1;
    }

    /// Switches a bucket or an object store to the plain stream, or back.
    pub(super) fn switch_view(&mut self, stream: Entity) {
        let shown = self.plain.iter().position(|plain| *plain == stream);
        match shown {
            Some(n) => drop(self.plain.remove(n)),
            None => self.plain.push(stream),
        }
        self.version += 1;
    }

    /// Folds a region's servers into a row, or unfolds them.
    pub(super) fn fold(&mut self, cluster: ClusterId) {
        let layout = Layout::new(&self.slots, self.hints);
        let Some(now) = layout.cluster(cluster) else {
            return;
        };
        self.slots.fold(cluster, !now.folded);
        self.version += 1;
    }

    /// Folds the same regions as another view, so that their runs are easy to compare.
    pub(crate) fn fold_like(&mut self, other: &Self) {
        self.unfolding = other.unfolding;
        self.slots.fold_like(&other.slots);
        self.version += 1;
    }

    /// Returns the picture of the current moment, without a notice. `is_playing` is true if it moves, or is
    /// about to.
    pub(super) fn view_model(
        &mut self,
        playback: &mut Playback,
        runner: &Runner,
        is_playing: bool,
    ) -> ViewModel {
        let policy = playback.policy();
        self.slice = bar::clock_slice(playback, runner);
        // The publishes of a lesson or a talk are not the user's.
        let lit = playback.timeline.highlighted_message(self.selection.as_ref());
        let (lit, following) =
            lit.filter(|(_, why)| !policy.is_guided || *why != Following::Published).unzip();
        let step =
            playback.lesson.playthrough().and_then(|play| play.lesson().steps.get(play.step()));
        let is_about_hops = policy.tells_hops() || step.is_some_and(|step| step.show.servers);
        let unfolding = if is_about_hops { Unfolding::Always } else { self.unfolding };
        if std::mem::replace(&mut self.slots.unfolding, unfolding) != unfolding {
            self.version += 1;
        }
        let caption = caption(playback, is_playing);
        let lesson = self.lesson_panel(playback);
        let pins_lit = following != Some(Following::Published);
        let stage = self.stage(
            playback,
            Subject { lit: lit.as_ref(), pins_lit, caption: &caption, lesson: lesson.as_deref() },
        );
        let motion = self.motion(playback, &stage, is_playing);
        let timeline = &playback.timeline;
        let details = self.details(timeline, policy);
        let world = timeline.world();
        let follows_selection =
            timeline.is_following() && matches!(self.selection, Some(Entity::Message { .. }));
        ViewModel {
            motion,
            diagram: self.diagram(timeline),
            // The exact sentence is shown only where it differs from the story.
            details: details.filter(|exact| exact.text() != caption.text()),
            shows_details: self.details,
            in_use: self.in_use(playback, &caption),
            caption,
            wire: if self.hides_wire { Arc::default() } else { self.wire(timeline) },
            inspection: self.inspection(timeline),
            // A followed message is not stored yet at its first moments, which needs no diagnosis.
            diagnosis: if follows_selection { None } else { self.diagnosis(timeline) },
            status_lines: self.status_lines(timeline),
            journey: self.journey(timeline),
            following: following.unwrap_or(Following::Unavailable),
            lesson,
            playground: self.playground(playback),
            controls: self.controls(playback),
            sliders: self.sliders(timeline, &stage),
            playback: self.playback_bar(playback, runner, is_playing),
            classes: self.cache.classes.get(self.sliced_key(timeline), || classes(timeline)),
            inner: timeline.filter().shows_inner(),
            faults: self.faults(timeline),
            programs: self.programs(timeline),
            selection: self.selection.clone(),
            hover: self.hover.clone(),
            status: Status {
                seed: world.topology().seed,
                events: world.sim().trace().len(),
                digest: format!("{:016x}", world.digest()).chars().take(8).collect(),
                now: world.now(),
            },
            announcement: playback.feedback.announcement().clone(),
            notice: None,
            stage,
        }
    }

    fn key(&self, timeline: &Timeline) -> Key {
        Key {
            branch: timeline.branch(),
            moment: DrawnAt::Position(timeline.world().position()),
            now: None,
            end: 0,
            is_following: timeline.is_following(),
            version: self.version + timeline.filter_version(),
            selection: self.selection.clone(),
            hover: self.hover.clone(),
            hints: Some(self.hints),
        }
    }

    /// Returns the key of a part that takes long to draw. While the clock runs fast, something happens in
    /// every frame; such a part is then drawn once per slice, and only the moving things in between.
    fn sliced_key(&self, timeline: &Timeline) -> Key {
        let key = self.key(timeline);
        Key { moment: self.slice.map_or(key.moment, DrawnAt::Slice), ..key }
    }

    fn in_use(&mut self, playback: &Playback, caption: &Caption) -> Vec<Entity> {
        if !playback.policy().shows_things_in_use {
            return Vec::new();
        }
        let timeline = &playback.timeline;
        let end = caption.event.map_or(0, |event| event.0);
        let key =
            Key { hover: None, selection: None, hints: None, end, ..self.sliced_key(timeline) };
        self.cache.in_use.get(key, || timeline.in_use(caption))
    }

    fn faults(&mut self, timeline: &Timeline) -> Arc<Faults> {
        let key = Key { hover: None, hints: None, ..self.sliced_key(timeline) };
        let world = timeline.world();
        let selection = self.selection.as_ref();
        self.cache.faults.get(key, || Arc::new(faults::build(world, selection)))
    }

    fn programs(&mut self, timeline: &Timeline) -> Arc<Programs> {
        let world = timeline.world();
        let workers = timeline.workers();
        let version =
            world.programs().filter(|(.., program)| workers.may_run(program)).count() as u64;
        let key = Key { hover: None, hints: None, version, ..self.sliced_key(timeline) };
        let selection = self.selection.as_ref();
        self.cache
            .programs
            .get(key, || Arc::new(inspect::program::programs(world, workers, selection)))
    }

    fn diagram(&mut self, timeline: &Timeline) -> Arc<Diagram> {
        let world = timeline.world();
        let head = timeline.history().furthest_state_covering(world.position());
        let key = match self.slice {
            Some(_) => self.sliced_key(timeline),
            None => Key { now: Some(world.now()), end: head.position(), ..self.key(timeline) },
        };
        let hints = self.hints;
        let folds = &self.folds;
        let step_index = timeline.index();
        let selection = &self.selection;
        let hover = &self.hover;
        self.cache.diagram.get(key, || {
            let selected = Related::new(head, selection);
            let pointed = Related::new(head, hover);
            let selected = &selected;
            let pointed = &pointed;
            let input = DiagramInput { world, head, step_index, hints, folds, selected, pointed };
            Arc::new(diagram::build(input))
        })
    }

    /// Returns the exact sentence for the latest hop, if the user has asked for details, goes from hop to
    /// hop, or shows Raft's messages.
    fn details(&mut self, timeline: &Timeline, policy: Policy) -> Option<Caption> {
        if !self.details && !policy.tells_hops() && !timeline.filter().shows_inner() {
            return None;
        }
        let key = Key { hover: None, selection: None, hints: None, ..self.key(timeline) };
        let names = Names::new(timeline.world());
        self.cache.details.get(key, || timeline.hop().map(|hop| caption::hop(names, &hop)))
    }

    fn playback_bar(
        &mut self,
        playback: &Playback,
        runner: &Runner,
        is_playing: bool,
    ) -> PlaybackView {
        let timeline = &playback.timeline;
        let width = self.hints.timeline_width;
        let key = Key { hover: None, selection: None, ..self.key(timeline) };
        let moments = timeline.shown_moments();
        let seen = playback.recorder.seen_until(timeline);
        let passed = moments.until(timeline.world().position()).len();
        // The marks change only from moment to moment.
        let moment = DrawnAt::Position(passed as u64);
        let end = moments.until(seen).len() as u64;
        let events_key = Key { moment, end, version: moments.version(), ..key.clone() };
        let events = || Arc::new(Scale::new(timeline).events(passed, seen, width));
        let events = self.cache.events.get(events_key, events);
        if !runner.mode.is_paused() || is_playing {
            let bar = bar::build(playback, runner, events, PausedStatus::default());
            return PlaybackView { playing: is_playing, ..bar };
        }
        let now = Some(timeline.world().now());
        let end = timeline.history().end_position();
        let key = Key { now, end, version: key.version + playback.lesson.version(), ..key };
        let paused = self.cache.paused_status.get(key, || PausedStatus::new(playback));
        bar::build(playback, runner, events, paused)
    }

    fn motion(&self, playback: &mut Playback, stage: &Stage, is_playing: bool) -> Motion {
        let mut flights = playback.timeline.flights().to_vec();
        let policy = playback.policy();
        let is_over = playback.timeline.at_head() || policy.rest == Rest::ForLearner;
        if is_over && !is_playing && !policy.shows_leftover_frames {
            // Frames still in flight don't belong to the story that was told.
            flights.retain(|flight| flight.arrives == Time::MAX);
        }
        let world = playback.timeline.world();
        let reduced_motion = !policy.is_animated;
        if !policy.tells_hops() {
            flights.retain(|flight| !playback.timeline.is_unrelated_to_followed(flight.sent));
        }
        let selected = Related::new(world, &self.selection);
        let pointed = Related::new(world, &self.hover);
        Motion {
            packets: motion::packets(world, stage, &flights, &selected, &pointed, reduced_motion),
            pulses: playback.feedback.pulses(world, stage, reduced_motion),
            countdowns: countdowns::countdowns(world.now(), stage, reduced_motion),
        }
    }

    fn lesson_panel(&mut self, playback: &Playback) -> Option<Arc<LessonView>> {
        let timeline = &playback.timeline;
        let lesson = &playback.lesson;
        let version = lesson.version();
        let key = Key { hover: None, selection: None, hints: None, version, ..self.key(timeline) };
        self.cache.lesson.get(key, || lesson.view(timeline))
    }

    /// Returns the last shown frames as protocol lines.
    fn wire(&mut self, timeline: &Timeline) -> Arc<Vec<WireLine>> {
        let key = Key { hints: None, ..self.sliced_key(timeline) };
        let world = timeline.world();
        let current_hop = timeline.exact_hop();
        let step_index = timeline.index();
        let selection = &self.selection;
        let hover = &self.hover;
        self.cache.wire.get(key, || {
            let names = Names::new(world);
            let selected = Related::new(world, selection);
            let pointed = Related::new(world, hover);
            let visible_count = step_index.count_visible(world.sim().trace().len());
            let sent = step_index.items().iter().take(visible_count).rev();
            let sent = sent.filter(|item| matches!(item.appearance, Appearance::Leaves(_)));
            let mut lines: Vec<WireLine> = sent
                .take(WIRE_LINES)
                .filter_map(|item| {
                    let event = names.event(item.event)?;
                    let marked = [&selected, &pointed].iter().any(|r| r.event(names, event.id));
                    let line = wire::line(names, event, marked)?;
                    let now =
                        current_hop.is_some_and(|hop| hop.first <= event.id && event.id < hop.end);
                    Some(WireLine { now, ..line })
                })
                .collect();
            lines.reverse();
            Arc::new(lines)
        })
    }

    /// Returns the inspector's contents, with the changes since one hop before.
    fn inspection(&mut self, timeline: &Timeline) -> Option<Arc<Inspection>> {
        let entity = self.selection.clone()?;
        let hop_number = timeline.hop_number();
        // Ages change as time passes; a tenth of a second is precise enough.
        let tenth = Time(timeline.world().now().0 / 100_000_000);
        let key = Key { now: Some(tenth), hover: None, hints: None, ..self.sliced_key(timeline) };
        let world = timeline.world();
        let cache = &mut self.cache;
        let is_about = |known: &Option<(usize, Arc<Inspection>)>, entity: &Entity| {
            known.as_ref().is_some_and(|(_, known)| known.entity == *entity)
        };
        if !is_about(&cache.last, &entity) {
            cache.last = None;
            cache.before = None;
        }
        if cache.last.as_ref().is_some_and(|(last, _)| *last != hop_number) {
            cache.before = cache.last.take();
        }
        let before = cache.before.clone();
        let rows = self.rows;
        let plain = &self.plain;
        let inspection = cache.inspection.get(key, || {
            let mut now = inspect::inspect(world, &entity, rows, plain)?;
            if let Some((_, before)) = &before {
                inspect::mark_changes(&mut now, before);
            }
            Some(Arc::new(now))
        });
        if let Some(inspection) = &inspection {
            cache.last = Some((hop_number, Arc::clone(inspection)));
        }
        inspection
    }

    fn diagnosis(&mut self, timeline: &Timeline) -> Option<Diagnosis> {
        let key = Key { hover: None, hints: None, ..self.sliced_key(timeline) };
        let selection = self.selection.as_ref();
        self.cache.diagnosis.get(key, || diagnosis::of_entity(timeline.world(), selection?))
    }

    fn status_lines(&mut self, timeline: &Timeline) -> Arc<[StatusLine]> {
        let key = Key { hover: None, hints: None, ..self.sliced_key(timeline) };
        let diagnosis = self.diagnosis(timeline);
        let selection = self.selection.as_ref();
        self.cache.status.get(key, || {
            let lines = selection.map(|it| status_lines(timeline.world(), it, diagnosis.as_ref()));
            lines.unwrap_or_default().into()
        })
    }

    /// Returns the sliders of the selected link.
    fn sliders(&self, timeline: &Timeline, stage: &Stage) -> Option<Arc<LinkSliders>> {
        let Some(Entity::Link(a, b)) = self.selection else { return None };
        link_sliders::build(timeline.world(), stage, a, b).map(Arc::new)
    }
}

/// Returns the story of the current moment. Before the first one, a lesson has words of its own.
fn caption(playback: &Playback, is_playing: bool) -> Caption {
    let timeline = &playback.timeline;
    match playback.current_moment().and_then(|moment| moment.story.as_ref()) {
        Some(story) => story.caption.clone(),
        None if playback.lesson.is_active() => Caption::default(),
        None if let Some(playground) = &playback.playground => Caption {
            spans: vec![CaptionSpan::Text(playground.summary.clone())],
            ..Caption::default()
        },
        None => {
            let invites = timeline.talk().is_none() && !is_playing;
            caption::beginning(Names::new(timeline.world()), invites)
        }
    }
}

/// Returns the classes of traffic that can occur in this world, each with whether it is shown.
fn classes(timeline: &Timeline) -> Vec<(Class, bool)> {
    let has_copies =
        timeline.world().streams().iter().any(|stream| {
            stream.config().is_some_and(|c| c.mirror.is_some() || !c.sources.is_empty())
        });
    let possible = Class::ALL.into_iter().filter(|class| *class != Class::Mirror || has_copies);
    possible.map(|class| (class, timeline.filter().shows(class))).collect()
}
