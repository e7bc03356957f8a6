//! The space-time diagram: lanes, arrows and marks around the current moment.
//!
//! It reads the trace of a later world of the branch, so that events after the current moment are there as
//! well, and draws only what is in the window.

mod axis;
pub mod lanes;

use std::collections::{BTreeMap, BTreeSet};

use windtunnel_engine::kernel::{EventId, EventKind, Time};
use windtunnel_engine::server;
use windtunnel_engine::server::Frame;
use windtunnel_engine::world::{Event, Note, World};
use windtunnel_events::filter::Appearance;
use windtunnel_events::related::Related;
use windtunnel_events::step_index::{StepIndex, VisibleEvent};
use windtunnel_model::traffic_class::Class;
use windtunnel_model::{
    Anchor, Arrow, ArrowState, Diagram, IdleGap, Label, LayoutHints, Mark, Point, Rect, TextStyle,
    Tone,
};
use windtunnel_query::format::seconds;
use windtunnel_query::names::{Names, SentFrame};
use windtunnel_stage::layout::labels::LabelPlacer;
use windtunnel_stage::parts::motion::tag;
use windtunnel_text::count;

use axis::Axis;
use lanes::{Folds, Lanes};

/// The number of visible events before the cursor that are considered; more never fit on the axis.
const EVENTS_BEFORE_CURSOR: usize = 420;
/// The number of visible events after the cursor that are considered.
const EVENTS_AFTER_CURSOR: usize = 160;
/// The highest number of arrows. With marks, lanes and ticks, the diagram has fewer than 1,500 nodes.
const MAX_ARROWS: usize = 260;
/// The highest number of marks.
const MAX_MARKS: usize = 160;
/// In a folded cluster, equal arrows or marks that are closer than this are drawn once.
const MERGE_DISTANCE: f64 = 3.0;

/// Everything that the diagram is drawn from.
#[derive(Debug, Clone, Copy)]
pub struct DiagramInput<'a> {
    /// The world at the current moment.
    pub world: &'a World,
    /// The furthest world of the branch that knows the events around the current moment.
    pub head: &'a World,
    /// The visible events of the branch.
    pub step_index: &'a StepIndex,
    /// The size of the drawing area.
    pub hints: LayoutHints,
    /// The clusters that the user folded or unfolded.
    pub folds: &'a Folds,
    /// Everything related to the selected thing.
    pub selected: &'a Related,
    /// Everything related to the thing under the pointer.
    pub pointed: &'a Related,
}

/// Draws the diagram.
pub fn build(input: DiagramInput<'_>) -> Diagram {
    let w = input.hints.diagram_width;
    let h = input.hints.diagram_height;
    if w < 200.0 || h < 60.0 {
        return Diagram::default();
    }
    let (items, truncated) = window(input);
    let lanes_x = Lanes::begin(input.head, w);
    let axis = axis(input, items, lanes_x, w - 10.0 - lanes_x);
    let mut lanes = Lanes::new(input.head, input.folds, lanes_x, h);
    let is_highlighted =
        |process| input.pointed.process(process) || input.selected.process(process);
    lanes.mark(is_highlighted, input.step_index, &axis);
    let placer = LabelPlacer::new(Rect::new(0.0, 0.0, w, h));
    let mut drawing = Drawing { input, axis: &axis, lanes: &lanes, placer };
    for lane in &lanes.lanes {
        drawing.placer.take(lane.name.rect());
        drawing.placer.take(Rect::new(lanes_x, lane.y - 1.0, w, 2.0));
    }
    // The labels of idle gaps are placed first: without its duration, a long gap would look like a short one.
    let idle_gaps = drawing.idle_gaps();
    let (arrows, more_arrows) = drawing.arrows(items);
    let (marks, more_marks) = drawing.marks(items);
    let ticks = ticks(&axis, axis.x(input.world.now()));
    let left_out = more_arrows + more_marks;
    let truncated = match (left_out, truncated) {
        (0, false) => None,
        (0, true) => Some("Earlier events are not shown".to_owned()),
        (n, _) => Some(format!(
            "Not drawn: {}. Hide some kinds of messages to see more",
            count(n as u64, "event")
        )),
    };
    let a11y = format!(
        "Sequence diagram: {} lanes, {} frames, {} marks between {} and {}",
        lanes.lanes.len(),
        arrows.len(),
        marks.len(),
        seconds(axis.window().0, false),
        seconds(axis.window().1, false),
    );
    Diagram {
        view: Rect::new(0.0, 0.0, w, h),
        lanes_x,
        cursor_x: axis.x(input.world.now()),
        lanes: lanes.lanes,
        folds: lanes.heads,
        arrows,
        marks,
        ticks,
        idle_gaps,
        truncated,
        a11y,
    }
}

/// Returns the visible events around the cursor, and whether there were earlier ones.
fn window<'a>(input: DiagramInput<'a>) -> (&'a [VisibleEvent], bool) {
    let items = input.step_index.items();
    let cursor = input.step_index.count_visible(input.world.sim().trace().len());
    let trace = input.head.sim().trace();
    let from = cursor
        .saturating_sub(EVENTS_BEFORE_CURSOR)
        .max(input.step_index.count_visible(trace.first().0));
    let to = (cursor + EVENTS_AFTER_CURSOR).min(input.step_index.count_visible(trace.len()));
    (items.get(from..to).unwrap_or_default(), from > 0 || trace.first().0 > 0)
}

fn axis(input: DiagramInput<'_>, items: &[VisibleEvent], x0: f64, width: f64) -> Axis {
    let mut times: Vec<Time> = items.iter().map(|item| item.at).collect();
    let trace = input.head.sim().trace();
    // The arrival of a frame in flight is part of the picture as well.
    let mut spans: Vec<(Time, Time)> = Vec::new();
    for item in items {
        let Appearance::Leaves(_) = item.appearance else { continue };
        let Some(EventKind::Sent { arrives, .. }) = trace.get(item.event).map(|e| &e.kind) else {
            continue;
        };
        if *arrives < Time::MAX {
            spans.push((item.at, *arrives));
            times.push(*arrives);
        }
    }
    times.sort();
    times.dedup();
    let idle = |n: usize| match (times.get(n), times.get(n + 1)) {
        (Some(a), Some(b)) => !spans.iter().any(|(from, to)| from < b && to > a),
        _ => false,
    };
    Axis::new(&times, idle, input.world.now(), x0, width)
}

/// The arrival or loss of a frame.
#[derive(Clone, Copy)]
struct ArrowEnd {
    at: Time,
    state: ArrowState,
    event: EventId,
}

/// Shared state for drawing arrows and marks.
struct Drawing<'a> {
    input: DiagramInput<'a>,
    axis: &'a Axis,
    lanes: &'a Lanes,
    placer: LabelPlacer,
}

impl Drawing<'_> {
    /// Returns whether an event is related to the selected thing or the one under the pointer.
    fn is_highlighted(&self, event: EventId) -> bool {
        let names = Names::new(self.input.head);
        self.input.selected.event(names, event) || self.input.pointed.event(names, event)
    }

    /// Returns the frames sent in the window, and the number left out.
    fn arrows(&mut self, items: &[VisibleEvent]) -> (Vec<Arrow>, usize) {
        let trace = self.input.head.sim().trace();
        // The outcome of each frame, as far as the branch goes.
        let mut ends: BTreeMap<EventId, ArrowEnd> = BTreeMap::new();
        for item in items {
            let Some(event) = trace.get(item.event) else { continue };
            let (sent, state) = match &event.kind {
                EventKind::Arrived { sent, .. } => (sent, ArrowState::Arrived),
                EventKind::Dropped { sent, .. } => (sent, ArrowState::Dropped),
                _ => continue,
            };
            ends.insert(*sent, ArrowEnd { at: event.at, state, event: event.id });
        }
        let mut sent: BTreeSet<EventId> = ends.keys().copied().collect();
        let leaves = |item: &&VisibleEvent| matches!(item.appearance, Appearance::Leaves(_));
        sent.extend(items.iter().filter(leaves).map(|item| item.event));
        let mut arrows: Vec<Arrow> = Vec::new();
        let mut left_out = 0;
        let mut ticks = BTreeSet::new();
        for id in sent.into_iter().rev() {
            let Some(event) = trace.get(id) else { continue };
            let Some(arrow) = self.arrow(event, ends.get(&id).copied()) else { continue };
            let place = (arrow.from_lane, arrow.class, (arrow.a.x / MERGE_DISTANCE) as i64);
            if arrow.is_tick() && !ticks.insert(place) && !arrow.highlighted {
                continue;
            }
            if arrows.len() >= MAX_ARROWS { left_out += 1 } else { arrows.push(arrow) }
        }
        arrows.reverse();
        self.label_arrows(&mut arrows);
        (arrows, left_out)
    }

    fn arrow(&self, event: &Event, end: Option<ArrowEnd>) -> Option<Arrow> {
        let EventKind::Sent { to, arrives, .. } = &event.kind else { return None };
        let (from_lane, y0) = self.lanes.position(event.place)?;
        let (to_lane, y1) = self.lanes.position(*to)?;
        let events_so_far = self.input.world.sim().trace().len();
        let now = self.input.world.now();
        let future = event.id.0 >= events_so_far;
        // A frame that arrives after the current moment is still under way.
        let end = end.filter(|end| future || end.event.0 < events_so_far);
        let (until, state) = match end {
            Some(end) => (end.at, end.state),
            None if *arrives == Time::MAX => (event.at, ArrowState::Held),
            None => (*arrives, ArrowState::InFlight),
        };
        let a = Point::new(self.axis.x(event.at), y0);
        let b = match state {
            ArrowState::Held => Point::new(a.x + 14.0, y0 + (y1 - y0) * 0.35),
            ArrowState::InFlight => {
                let flight_nanos = until.since(event.at).0.max(1) as f64;
                let progress = (now.since(event.at).0 as f64 / flight_nanos).clamp(0.0, 1.0);
                a.lerp(Point::new(self.axis.x(until), y1), progress)
            }
            ArrowState::Arrived | ArrowState::Dropped => Point::new(self.axis.x(until), y1),
        };
        if !self.axis.shows(a.x) || b.x > self.input.hints.diagram_width + 40.0 {
            return None;
        }
        Some(Arrow {
            sent: event.id,
            from_lane,
            to_lane,
            a,
            b,
            class: Class::from_event(self.input.head.sim().trace(), event)?,
            state,
            future,
            label: None,
            highlighted: self.is_highlighted(event.id),
        })
    }

    /// Labels arrows where there is room: highlighted ones and the most interesting classes first.
    fn label_arrows(&mut self, arrows: &mut [Arrow]) {
        let names = Names::new(self.input.head);
        let mut arrows: Vec<&mut Arrow> = arrows.iter_mut().rev().collect();
        arrows.sort_by_key(|arrow| (!arrow.highlighted, arrow.class));
        for arrow in arrows {
            let Some(SentFrame { frame, .. }) = names.sent(arrow.sent) else { continue };
            // A message that is forwarded between servers has its label on the first hop.
            let to_or_from_app = matches!(frame, Frame::Client(_) | Frame::Server(_));
            // A hop over a gateway is labelled too, because the lanes do not show how two clusters are
            // joined.
            let is_gateway = matches!(frame, Frame::Gateway(_));
            let deserves_label = match arrow.class {
                Class::Mirror => true,
                Class::Publish | Class::Deliver | Class::Rejection | Class::Ack => {
                    to_or_from_app || is_gateway
                }
                _ => false,
            };
            let has_no_room = arrow.is_tick() || arrow.a.distance(arrow.b) < 24.0;
            if has_no_room || !(deserves_label || arrow.highlighted) {
                continue;
            }
            let Some(text) = tag(frame, arrow.class) else { continue };
            let label = |text: &String, t: f64| {
                let at = arrow.a.lerp(arrow.b, t);
                Label::new(
                    text.clone(),
                    Point::new(at.x + 7.0, at.y + 4.0),
                    TextStyle::SmallMono,
                    arrow.class.token(),
                )
            };
            let places = [0.5, 0.3, 0.7, 0.2, 0.8];
            let with_gateway_prefix = is_gateway.then(|| format!("gateway: {text}"));
            arrow.label = with_gateway_prefix.iter().chain([&text]).find_map(|text| {
                places.into_iter().find_map(|t| self.placer.label(label(text, t)))
            });
        }
    }

    /// Returns the marks on lanes in the window, and the number left out.
    fn marks(&mut self, items: &[VisibleEvent]) -> (Vec<Mark>, usize) {
        let names = Names::new(self.input.head);
        let events_so_far = self.input.world.sim().trace().len();
        let mut marks: Vec<Mark> = Vec::new();
        let mut left_out = 0;
        let mut drawn = BTreeSet::new();
        for item in items.iter().rev() {
            let Appearance::Mark { kind, .. } = item.appearance else { continue };
            let Some(event) = names.event(item.event) else { continue };
            let Some((lane, y)) = self.lanes.position(event.place) else { continue };
            let x = self.axis.x(item.at);
            if !self.axis.shows(x) {
                continue;
            }
            let folded = self.lanes.lanes.get(lane).is_some_and(|lane| lane.process.is_none());
            let is_duplicate = folded && !drawn.insert((lane, kind, (x / MERGE_DISTANCE) as i64));
            if is_duplicate && !self.is_highlighted(event.id) {
                continue;
            }
            if marks.len() >= MAX_MARKS {
                left_out += 1;
                continue;
            }
            let tone = kind.tone();
            let label = mark_text(event).and_then(|text| {
                self.placer.label(Label::new(
                    text,
                    Point::new(x + 6.0, y - 6.0),
                    TextStyle::SmallMono,
                    tone,
                ))
            });
            marks.push(Mark {
                event: event.id,
                at: Point::new(x, y),
                kind,
                label,
                future: event.id.0 >= events_so_far,
                highlighted: self.is_highlighted(event.id),
                a11y: windtunnel_captions::event(names.into(), event).text(),
            });
        }
        marks.reverse();
        (marks, left_out)
    }

    fn idle_gaps(&mut self) -> Vec<IdleGap> {
        let mut idle_gaps = Vec::new();
        for axis::IdleStretch { x, w, span } in &self.axis.idle_gaps {
            let label = Label::new(
                span.to_string(),
                Point::new(x + w / 2.0, self.input.hints.diagram_height - 4.0),
                TextStyle::SmallMono,
                Tone::Faint,
            )
            .anchored(Anchor::Middle);
            idle_gaps.push(IdleGap { x: *x, w: *w, label: self.placer.label(label) });
        }
        idle_gaps
    }
}

fn mark_text(event: &Event) -> Option<String> {
    Some(match &event.kind {
        EventKind::Note(Note::Server(note)) => match note {
            server::Note::Stored { seq, .. } => format!("{seq}"),
            server::Note::Elected { term, .. } => format!("leads, term {term}"),
            server::Note::Rejected { error, .. } => error.err_code.to_string(),
            server::Note::Duplicate { .. } => "duplicate".to_owned(),
            server::Note::QuorumLost { .. } => "no majority".to_owned(),
            _ => return None,
        },
        EventKind::Crashed { .. } => "crashes".to_owned(),
        EventKind::Removed => "leaves".to_owned(),
        EventKind::Paused => "paused".to_owned(),
        EventKind::Started => "starts".to_owned(),
        EventKind::LinkCut { .. } => "cut".to_owned(),
        _ => return None,
    })
}

/// Returns times along the axis, where there is room. The cursor's own time is on the clock.
fn ticks(axis: &Axis, cursor: f64) -> Vec<Label> {
    let mut ticks: Vec<Label> = Vec::new();
    let mut next_free_x = f64::MIN;
    for (at, x) in axis.moments() {
        let label =
            Label::new(seconds(at, false), Point::new(x, 12.0), TextStyle::SmallMono, Tone::Faint);
        let repeats_label = ticks.last().is_some_and(|tick| tick.text == label.text);
        let right = x + label.rect().w;
        let under_cursor = x - 8.0 < cursor && cursor < right + 8.0;
        if x >= next_free_x && !repeats_label && !under_cursor && axis.shows(right) {
            next_free_x = x + label.rect().w + 28.0;
            ticks.push(label);
        }
    }
    ticks
}
