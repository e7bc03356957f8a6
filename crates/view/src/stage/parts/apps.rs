//! Applications: pills with their type, their activity, and a button to publish.

use std::sync::Arc;

use windtunnel_engine::client::app_config::Job;
use windtunnel_engine::client::{Activity, Behaviour, Call, Client, Outcome};
use windtunnel_engine::kernel::{ProcId, Time};
use windtunnel_engine::world::{ClientSpec, Role, World};

use super::fault_mark::mark;
use super::{StageContext, up_state};
use crate::base::entity::Entity;
use crate::base::names::Names;
use crate::base::palette::Token;
use crate::model::caption_builder::inbox;
use crate::model::{
    Anchor, AppButton, AppIcon, AppPill, Label, Pill, Point, ProgramState, Rect, TextStyle,
    UpState, WorkRing,
};
use crate::query::activity;
use crate::stage::layout::labels::{LabelPlacer, fit, plate};
use crate::stage::layout::{Side, Slots};
use crate::text::caption::a11y;

#[derive(Debug, Clone, Copy)]
pub(super) struct AppPlace {
    process: ProcId,
    cluster: usize,
    place: usize,
}

/// Assigns places to apps.
pub(super) fn places(names: Names<'_>, places: &mut Slots) -> Vec<AppPlace> {
    let world = names.world();
    world
        .apps()
        .filter_map(|process| {
            let cluster = world.cluster_of(process)?;
            let side = match role(names, process) {
                Role::Publisher | Role::Program => Side::Left,
                Role::Subscriber | Role::Worker => Side::Right,
                Role::Wire => Side::Middle,
                Role::Console => Side::Console,
            };
            let name: Arc<str> = world.name(process).into();
            Some(AppPlace { process, cluster, place: places.app(cluster, &name, side)? })
        })
        .collect()
}

/// Draws all apps.
pub(super) fn draw(
    view: StageContext<'_>,
    placer: &mut LabelPlacer,
    places: &[AppPlace],
) -> Vec<AppPill> {
    places.iter().filter_map(|place| app(view, placer, *place)).collect()
}

/// Returns the apps of a cluster that have no room for their names.
pub(super) fn counted(view: StageContext<'_>, cluster: usize, places: &[AppPlace]) -> Vec<ProcId> {
    let has_no_room = |it: &&AppPlace| {
        it.cluster == cluster && view.layout.clusters[cluster].apps.get(it.place) == Some(&None)
    };
    places.iter().filter(has_no_room).map(|it| it.process).collect()
}

/// Returns whether an app is a console that has nothing to do with this moment.
fn is_idle_console(view: StageContext<'_>, process: ProcId) -> bool {
    let waits = |client: &Client| client.ops().any(|(_, op)| op.outcome.is_none());
    role(view.names, process) == Role::Console
        && view.attention.actor != Some(process)
        && !view.selected.process(process)
        && !view.names.world().client(process).is_some_and(waits)
}

fn app(view: StageContext<'_>, placer: &mut LabelPlacer, place: AppPlace) -> Option<AppPill> {
    let world = view.names.world();
    let process = place.process;
    let client = world.client(process);
    let others = &view.layout.clusters.get(place.cluster)?.apps;
    let rect = others.get(place.place).copied().flatten()?;
    if view.is_folded(process) && is_idle_console(view, process) {
        return None;
    }
    let spec = view.names.spec(process);
    let state = up_state(world.sim().state(process));
    placer.take(rect);
    let button = spec.and_then(|spec| button(spec, rect, state == UpState::Up));
    let work = client.filter(|_| rect.h >= LOW).and_then(|client| work(client, world.now(), rect));
    let right = match (&button, &work) {
        (Some(button), _) => button.rect.x - 4.0,
        (None, Some(ring)) => ring.centre.x - RING - 4.0,
        (None, None) => rect.right() - 7.0,
    };
    // In a narrow pill the button says enough about the type, and a complete name is worth more than an icon.
    let name = TextStyle::Name.width(world.short_name(process));
    let icon_room = if rect.w < NARROW { 29.0 } else { 34.0 };
    let has_icon = name <= right - rect.x - icon_room && (rect.w >= NARROW || button.is_none());
    let left = rect.x + if has_icon { icon_room } else { 7.5 };
    let low = rect.h < LOW;
    let label = |text: &str, y: f64, style: TextStyle, tone: Token| Label {
        text: fit(text, style, right - left),
        at: Point::new(left, rect.y + y),
        anchor: Anchor::Start,
        style,
        tone,
    };
    let room = ((right - left) / TextStyle::SmallMono.width("0")) as usize;
    let does = program_state_text(world, process)
        .unwrap_or_else(|| activity_text(spec, role(view.names, process), client, room));
    // The end of a subject tells more than its beginning.
    let published =
        spec.and_then(|spec| spec.publishes.as_ref()).filter(|(subject, _)| *subject == does);
    let does = published.map_or(does.clone(), |_| subject_tail(&does, right - left));
    let entity = Entity::App(process);
    let leads = client.and_then(|client| client.app()?.kv_data()?.leads).is_some();
    let mut pill = AppPill {
        selected: view.selected.is_focus(&entity),
        highlighted: view.pointed.process(process),
        entity,
        process,
        rect,
        icon: icon(view.names, process, client, leads),
        leads,
        name: label(
            world.short_name(process),
            if low { rect.h / 2.0 + 4.0 } else { 18.0 },
            TextStyle::Name,
            Token::Text,
        ),
        does: Some(label(&does, 33.0, TextStyle::SmallMono, tone(client)))
            .filter(|label| !low && !label.text.is_empty()),
        state,
        is_off: client.and_then(Client::activity) == Some(Activity::Off),
        connected_to: world.connected_to(process),
        button,
        mark: mark(view.names, view.faults, process, rect.w)
            .map(|text| on_edge(rect, others, &text)),
        work,
        received: client.and_then(received),
        a11y: String::new(),
    };
    if let Some(mark) = &pill.mark {
        placer.take(mark.rect);
    }
    let said = client.and_then(activity::words).unwrap_or(does);
    pill.a11y = a11y::app(view.names, &pill, &said);
    Some(pill)
}

/// Returns a plate with an app's faults: on its lower edge or, if another app is there, on its upper edge.
fn on_edge(rect: Rect, others: &[Option<Rect>], text: &str) -> Pill {
    let at = |y: f64| plate(Point::new(rect.centre().x, y), text, Token::Fault);
    let below = at(rect.bottom() + 5.0);
    let is_covered =
        others.iter().flatten().any(|other| *other != rect && other.overlaps(&below.rect));
    if is_covered { at(rect.y - 1.0) } else { below }
}

fn icon(names: Names<'_>, process: ProcId, client: Option<&Client>, leads: bool) -> AppIcon {
    let does = client.and_then(Client::app).map(|program| &**program.behaviour());
    let has_button = || names.spec(process).is_some_and(|spec| spec.publishes.is_some());
    match does {
        Some(Behaviour::Kv(app)) => match app.job {
            Job::Config => AppIcon::Config,
            Job::Service => AppIcon::Service,
            Job::Elector if leads => AppIcon::Leader,
            Job::Elector => AppIcon::Candidate,
            Job::Counter => AppIcon::Counter,
        },
        _ => match role(names, process) {
            // It does only what is typed for it.
            Role::Publisher if does.is_none() && !has_button() => AppIcon::Console,
            Role::Publisher => AppIcon::Publisher,
            Role::Subscriber => AppIcon::Subscriber,
            Role::Worker => AppIcon::Worker,
            Role::Console => AppIcon::Console,
            Role::Wire => AppIcon::Wire,
            Role::Program => AppIcon::Program,
        },
    }
}

/// The radius of the ring around the message in progress, stroke included.
const RING: f64 = 11.0;
/// The width below which a pill is drawn more densely.
const NARROW: f64 = 140.0;
/// The height below which a pill shows only the name.
const LOW: f64 = 40.0;

/// Returns the ring of an app that works on a message.
fn work(client: &Client, now: Time, rect: Rect) -> Option<WorkRing> {
    let Activity::Working { task, since, until, .. } = client.activity()? else { return None };
    let centre = Point::new(rect.right() - RING - 8.0, rect.y + rect.h / 2.0);
    let tone = Token::of_subject(&task.subject);
    let label = Label {
        text: fit(&task.seq.to_string(), TextStyle::SmallMono, 2.0 * RING + 6.0),
        at: Point::new(centre.x, centre.y + 3.5),
        anchor: Anchor::Middle,
        style: TextStyle::SmallMono,
        tone: Token::Text,
    };
    Some(WorkRing { centre, fraction: activity::progress(since, until, now), label, tone })
}

/// Returns the colour of an app's activity.
fn tone(client: Option<&Client>) -> Token {
    match client.and_then(Client::activity) {
        Some(Activity::Crashed { .. }) => Token::Fault,
        Some(Activity::Working { .. }) => Token::Text,
        _ => Token::Muted,
    }
}

/// Returns the button of an app that publishes.
fn button(spec: &ClientSpec, rect: Rect, enabled: bool) -> Option<AppButton> {
    let (subject, _) = spec.publishes.as_ref()?;
    Some(AppButton {
        rect: Rect::new(
            rect.right() - if rect.w < NARROW { 32.0 } else { 36.0 },
            rect.y + (rect.h - 28.0) / 2.0,
            28.0,
            28.0,
        ),
        label: "Publish".to_owned(),
        a11y: format!("{}: publish {}", spec.name, subject),
        enabled,
    })
}

fn role(names: Names<'_>, process: ProcId) -> Role {
    names.spec(process).map_or(Role::Publisher, ClientSpec::acts_as)
}

/// Returns as many of a subject's last tokens as fit.
fn subject_tail(subject: &str, width: f64) -> String {
    let mut rest = subject;
    let mut text = subject.to_owned();
    while TextStyle::SmallMono.width(&text) > width
        && let Some((_, shorter)) = rest.split_once('.')
    {
        rest = shorter;
        text = format!("….{rest}");
    }
    text
}

/// Returns an app's activity in a few words; its pill has room for this many characters.
fn activity_text(
    spec: Option<&ClientSpec>,
    role: Role,
    client: Option<&Client>,
    room: usize,
) -> String {
    if let Some(words) = client.and_then(|client| activity::few_words(client, room)) {
        return words;
    }
    if let Some(words) = client.filter(|_| role == Role::Publisher).and_then(last_call) {
        return words;
    }
    if let Some((subject, _)) = spec.and_then(|spec| spec.publishes.as_ref()) {
        return subject.clone();
    }
    let subscribed = client.and_then(|client| {
        let mut subjects = client.subscriptions().map(|(_, subject)| subject);
        subjects.find(|subject| inbox(subject).is_none()).map(str::to_owned)
    });
    let subscribed = subscribed.or_else(|| watched(client?));
    subscribed.unwrap_or_else(|| {
        match role {
            Role::Publisher => "client",
            Role::Subscriber => "subscriber",
            Role::Worker => "worker",
            Role::Console => "nats",
            Role::Wire => "from outside",
            Role::Program => "program",
        }
        .to_owned()
    })
}

/// Returns the state of a user's program in a few words.
fn program_state_text(world: &World, process: ProcId) -> Option<String> {
    let program = world.program(process)?;
    Some(match (ProgramState::of(program, world.sim().state(process)?), program.waits()) {
        (ProgramState::Running, _) if program.is_stalled(world.now()) => {
            ProgramState::Dormant.label().to_owned()
        }
        (ProgramState::Running, Some(source)) => format!("at line {}", source.line),
        (state, _) => state.label().to_owned(),
    })
}

/// Returns what an app's last call waits for, or its answer. An ack needs no words: the message is in the
/// stream.
fn last_call(client: &Client) -> Option<String> {
    let (_, op) = client.ops().rev().find(|(_, op)| op.part_of.is_none())?;
    let asks_for = match &*op.call {
        Call::JsPublish { .. } => "ack",
        Call::Request { .. } => "answer",
        _ => return None,
    };
    Some(match op.outcome.as_deref() {
        None => format!("no {asks_for} yet"),
        Some(outcome) if outcome.error().is_some() => "got an error".to_owned(),
        Some(Outcome::Replies(replies)) => format!("got {}", replies.first()?.text()),
        Some(Outcome::TimedOut { .. }) => format!("got no {asks_for}"),
        Some(Outcome::NoResponders) => "no responders".to_owned(),
        _ => return None,
    })
}

/// Returns the keys that an app watches in a bucket: "watches db.>".
fn watched(client: &Client) -> Option<String> {
    client.ops().find_map(|(_, op)| match &*op.call {
        Call::Kv(watch) if op.outcome.is_none() && watch.runs_until_cancelled() => {
            Some(match watch.keys.as_slice() {
                [] => format!("watches {}", watch.bucket),
                [all] if all == ">" => format!("watches {}", watch.bucket),
                keys => format!("watches {}", keys.join(", ")),
            })
        }
        _ => None,
    })
}

/// Returns the number of messages that an app's subscriptions have received.
fn received(client: &Client) -> Option<u64> {
    if let Some(program) = client.app() {
        return Some(program.counters().received).filter(|received| *received > 0);
    }
    let counts = client.ops().filter_map(|(_, op)| {
        let listens = match &*op.call {
            Call::Subscribe { .. } => true,
            Call::Kv(watch) => watch.runs_until_cancelled(),
            _ => false,
        };
        listens.then_some(op.received_total)
    });
    counts.reduce(|a, b| a + b)
}
