//! Causes in the servers and links: what is down, frozen or cut off now, and what a request met on its way.

use windtunnel_console::capitalized;
use windtunnel_engine::kernel::{DropReason, EventId, ProcId, ProcState, Span};
use windtunnel_engine::nats::Subject;
use windtunnel_engine::nats::protocol::ServerOp;
use windtunnel_engine::server::{self, Frame};
use windtunnel_engine::world::results::{Published, Request};
use windtunnel_engine::world::{Event, EventKind, Note, StreamView, World};

use super::explanation::{Explanation, Found, Remedy};
use super::reach::{are_joined, is_cut_off, route};
use super::stream_ref::StreamRef;

/// The number of events after a request in which its fate is looked for.
const FOLLOWED: usize = 5_000;
/// The length of a chain of causes that is followed back to a request.
const CAUSES: usize = 40;
/// The time for which clients wait for an answer by default.
const TIMEOUT: Span = Span::secs(5);

/// A server that does not run.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Absent {
    /// Its full name: "us-east/n1".
    pub server: String,
    /// True if it is frozen, and not down.
    pub is_paused: bool,
}

/// A fault that keeps a message from its stream, or its answer from the application.
#[derive(Debug, Clone, PartialEq, Eq)]
#[expect(missing_docs, reason = "the sentences in `explain` say what the fields mean")]
pub enum Outage {
    /// No server of an application runs, or the one that it is connected to is frozen.
    NoServer { app: String, absent: Absent },
    /// The link between two processes or two regions is cut or blocked.
    LinkDown { a: String, b: String, affected: Option<StreamRef> },
    /// No server of a region on the way runs.
    RegionDown { region: String, affected: Option<StreamRef> },
    /// No links lead from one region to another.
    NotLinked { from: String, to: String },
    /// Too few servers of a stream run.
    NoQuorum { stream: StreamRef, running: usize, replicas: usize, absent: Absent },
    /// The leader of a stream is frozen, and the others have not replaced it yet.
    LeaderPaused { stream: StreamRef, absent: Absent },
    /// A stream has enough servers, but no leader yet.
    Electing { stream: StreamRef },
    /// The meta group has no leader; `absent` is one of its servers if too few run.
    NoMetaLeader { running: u64, needed: u64, absent: Option<Absent> },
    /// A stream had no leader when a request came, and has one again.
    WasLeaderless { stream: StreamRef, length: Span },
    /// A request or its answer was dropped.
    Dropped { is_answer: bool, reason: DropReason },
    /// A leaf link does not carry a subject.
    Denied { pattern: String, from: String, to: String },
    /// The answer came after the application had given up.
    TooLate { waited: Span, took: Span },
}

impl Absent {
    fn of(world: &World, server: ProcId) -> Option<Self> {
        let state = world.sim().state(server).filter(|state| *state != ProcState::Up)?;
        Some(Self { server: world.name(server).to_owned(), is_paused: state == ProcState::Paused })
    }

    fn state(&self) -> String {
        format!("{} is {}", self.server, if self.is_paused { "frozen" } else { "down" })
    }

    fn remedy(&self) -> Remedy {
        let Self { server, is_paused } = self;
        match is_paused {
            true => {
                Remedy { label: format!("Resume {server}"), line: format!("fault resume {server}") }
            }
            false => {
                Remedy { label: format!("Start {server}"), line: format!("fault restart {server}") }
            }
        }
    }
}

impl Outage {
    pub(super) fn explain(&self) -> Explanation {
        let says = |text: String| Explanation::new(text);
        let about = |stream: &StreamRef| capitalized(&stream.to_string());
        match self {
            Self::NoServer { app, absent } => {
                says(format!("{app} reaches no running server: {}.", absent.state()))
                    .or_try(Some(absent.remedy()))
            }
            Self::LinkDown { a, b, affected } => {
                let effect = affected.as_ref().map(|it| format!(", so {it} is out of reach"));
                says(format!(
                    "The link between {a} and {b} is broken{}.",
                    effect.unwrap_or_default()
                ))
                .remedy("Heal the link", format!("fault heal {a} {b}"))
            }
            Self::RegionDown { region, affected } => says(format!(
                "No server of {region} runs, and the way{} leads through it.",
                affected.as_ref().map(|it| format!(" to {it}")).unwrap_or_default()
            ))
            .remedy(format!("Start {region}"), format!("fault restart {region}")),
            Self::NotLinked { from, to } => says(format!("No link leads from {from} to {to}."))
                .remedy("Link them", format!("region link {from} {to}")),
            Self::NoQuorum { stream, running, replicas, absent } => says(match replicas {
                1 => format!("{} has only one replica, and {}.", about(stream), absent.state()),
                _ => format!(
                    "{} needs {} of its {replicas} servers, and has {running}: {}.",
                    about(stream),
                    replicas / 2 + 1,
                    absent.state()
                ),
            })
            .or_try(Some(absent.remedy())),
            Self::LeaderPaused { stream, absent } => says(format!(
                "{}, and still leads {stream}. The others have not noticed yet.",
                absent.state()
            ))
            .or_try(Some(absent.remedy())),
            Self::Electing { stream } => says(format!(
                "{} is electing a leader. Let some seconds pass, and try again.",
                about(stream)
            ))
            .clue(stream.info(), "Leader"),
            Self::NoMetaLeader { running, needed, absent: Some(absent) } => says(format!(
                "This request needs a meta leader. That takes {needed} servers, and only \
                 {running} can vote: {}.",
                absent.state()
            ))
            .or_try(Some(absent.remedy())),
            Self::NoMetaLeader { absent: None, .. } => says(
                "The servers are electing a meta leader. Let some seconds pass, and try again."
                    .to_owned(),
            ),
            Self::WasLeaderless { stream, length } => says(format!(
                "{} had no leader for {length}, just then. It has one again, so try once more.",
                about(stream)
            )),
            Self::Dropped { is_answer, reason } => {
                let why = match reason {
                    DropReason::LinkCut => "a link was cut",
                    DropReason::PeerGone => "its receiver had gone",
                    DropReason::OneShotFault => "a fault dropped it",
                };
                says(match is_answer {
                    true => format!("The request was carried out, but its answer was lost: {why}."),
                    false => format!("A message was lost on the way of the request: {why}."),
                })
            }
            Self::Denied { pattern, from, to } => {
                says(format!("The leaf link from {from} to {to} denies `{pattern}`."))
                    .remedy("Let it carry all subjects", format!("region deny {from} {to}"))
            }
            Self::TooLate { waited, took } => says(format!(
                "The answer came after {took}, but the caller had waited only {waited}."
            )),
        }
    }
}

/// Returns a cause with the moment at which its server went away.
fn since_absent(
    world: &World,
    server: ProcId,
    cause: impl FnOnce(Absent) -> Outage,
) -> Option<Found<Outage>> {
    let is_it = |event: &Event| {
        event.place == server && matches!(event.kind, EventKind::Crashed { .. } | EventKind::Paused)
    };
    Some(Found::shown_by(cause(Absent::of(world, server)?), world, is_it))
}

fn link_down(world: &World, a: &str, b: &str, affected: Option<StreamRef>) -> Found<Outage> {
    let is_it = |event: &Event| {
        matches!(event.kind, EventKind::LinkCut { .. } | EventKind::LinkBlocked { .. })
    };
    Found::shown_by(Outage::LinkDown { a: a.to_owned(), b: b.to_owned(), affected }, world, is_it)
}

/// Returns the broken link between two of these servers, if there is one.
fn broken_among(
    world: &World,
    servers: &[ProcId],
    affected: Option<StreamRef>,
) -> Option<Found<Outage>> {
    let mut pairs = servers.iter().flat_map(|a| servers.iter().map(move |b| (*a, *b)));
    let (a, b) = pairs.find(|(a, b)| a < b && is_cut_off(world, *a, *b))?;
    Some(link_down(world, world.name(a), world.name(b), affected))
}

/// Returns what keeps an application from its servers.
pub(super) fn of_app(world: &World, app: ProcId) -> Option<Found<Outage>> {
    let known = world.client(app).map(|client| client.connection().servers());
    let known = known.or_else(|| Some(world.program(app)?.known_servers()))?;
    let connected = world.connected_to(app);
    let servers = if connected.is_some() { connected.as_slice() } else { known };
    let mut running =
        servers.iter().filter(|server| Absent::of(world, **server).is_none()).peekable();
    let Some(&&first) = running.peek() else {
        let app = world.name(app).to_owned();
        return since_absent(world, *servers.first()?, |absent| Outage::NoServer { app, absent });
    };
    let is_cut = running.all(|server| is_cut_off(world, app, *server));
    is_cut.then(|| link_down(world, world.name(app), world.name(first), None))
}

/// Returns what keeps a stream on these servers from working for lack of a majority.
pub(super) fn of_servers(
    world: &World,
    stream: StreamRef,
    servers: &[ProcId],
) -> Option<Found<Outage>> {
    let absent: Vec<ProcId> =
        servers.iter().copied().filter(|it| Absent::of(world, *it).is_some()).collect();
    let replicas = servers.len();
    let running = replicas - absent.len();
    let first = *absent.first().filter(|_| running * 2 <= replicas)?;
    since_absent(world, first, |absent| Outage::NoQuorum { stream, running, replicas, absent })
}

/// Returns what keeps a stream from working, wherever it is asked from.
pub(super) fn of_stream(world: &World, view: &StreamView<'_>) -> Option<Found<Outage>> {
    let stream = || StreamRef::of(world, view);
    // A server that has crashed has no replica of a stream in memory.
    let assigned =
        view.best().and_then(|best| world.server(best.server)?.assignments().get(view.name));
    let hosts = || view.replicas.iter().map(|replica| replica.server).collect();
    let servers: Vec<ProcId> =
        assigned.filter(|it| it.desired.is_none()).map_or_else(hosts, |it| it.peers.clone());
    if let Some(found) = of_servers(world, stream(), &servers) {
        return Some(found);
    }
    let running: Vec<ProcId> =
        servers.iter().copied().filter(|it| Absent::of(world, *it).is_none()).collect();
    let has_majority = |one: ProcId| {
        running.iter().filter(|other| !is_cut_off(world, one, **other)).count() * 2 > servers.len()
    };
    match view.leader() {
        Some(leader) if running.contains(&leader) && has_majority(leader) => None,
        Some(leader) if !running.contains(&leader) => {
            since_absent(world, leader, |absent| Outage::LeaderPaused { stream: stream(), absent })
        }
        None if running.iter().any(|one| has_majority(*one)) => {
            Some(Found::now(Outage::Electing { stream: stream() }))
        }
        _ => broken_among(world, &running, Some(stream())),
    }
}

/// Returns what lies between a server and the cluster of a stream, or its leader there.
pub(super) fn on_the_way(
    world: &World,
    from: ProcId,
    stream: Option<StreamRef>,
    cluster: usize,
    leader: Option<ProcId>,
) -> Option<Found<Outage>> {
    let here = world.cluster_of(from)?;
    if here == cluster {
        return broken_among(world, &[from, leader?], stream);
    }
    if are_joined(world, here, cluster) {
        return None;
    }
    let name = |cluster: usize| Some(world.topology().clusters.get(cluster)?.name.clone());
    let Some(route) = route(world, here, cluster) else {
        return Some(Found::now(Outage::NotLinked { from: name(here)?, to: name(cluster)? }));
    };
    if let Some(dark) = route.iter().find(|at| !windtunnel_console::is_running(world, **at)) {
        return Some(Found::now(Outage::RegionDown { region: name(*dark)?, affected: stream }));
    }
    let (a, b) =
        route.iter().zip(route.iter().skip(1)).find(|(a, b)| !are_joined(world, **a, **b))?;
    Some(link_down(world, &name(*a)?, &name(*b)?, stream))
}

/// Returns what has kept the message of a publisher from a subscriber.
pub(super) fn between_apps(
    world: &World,
    publisher: ProcId,
    subscriber: ProcId,
    published: &Published,
) -> Option<Found<Outage>> {
    let to = world.last_server(subscriber)?;
    on_the_way(world, world.last_server(publisher)?, None, world.cluster_of(to)?, Some(to)).or_else(
        || {
            lost(world, published.event, &published.subject, None)
                .filter(|found| matches!(found.cause, Outage::Denied { .. }))
        },
    )
}

/// Returns why a server has no meta leader, if it has none.
pub(super) fn of_meta_group(world: &World, server: ProcId) -> Option<Found<Outage>> {
    let meta = world.server(server)?.meta()?;
    let members: Vec<ProcId> = meta.peers().iter().map(|id| ProcId(*id)).collect();
    let is_up = |member: &ProcId| Absent::of(world, *member).is_none();
    let running = members.iter().filter(|member| is_up(member)).count() as u64;
    let needed = members.len() as u64 / 2 + 1;
    if running < needed {
        let first = *members.iter().find(|member| !is_up(member))?;
        return since_absent(world, first, |absent| Outage::NoMetaLeader {
            running,
            needed,
            absent: Some(absent),
        });
    }
    let reached =
        members.iter().filter(|it| is_up(it) && !is_cut_off(world, server, **it)).count() as u64;
    if reached < needed {
        let other = members.iter().find(|it| is_cut_off(world, server, **it))?;
        return broken_among(world, &[server, *other], None);
    }
    let is_led = meta.leader().is_some_and(|leader| is_up(&ProcId(leader)));
    (!is_led).then(|| Found::now(Outage::NoMetaLeader { running, needed, absent: None }))
}

/// Returns what a request has met that is over now, or that concerned only it.
pub(super) fn met_by(
    world: &World,
    request: &Request,
    stream: Option<&StreamView<'_>>,
) -> Option<Found<Outage>> {
    let sent = request.sent.at;
    let answered = request.answers.first().map(|(at, _)| *at);
    if let Some((given_up, answered)) = request.given_up.zip(answered) {
        return Some(Found::now(Outage::TooLate {
            waited: given_up.since(sent),
            took: answered.since(sent),
        }));
    }
    let until = answered.or(request.given_up).unwrap_or(sent + TIMEOUT);
    let gap = stream.and_then(|stream| {
        let mut gaps = world.leader_gaps().into_iter();
        let gap = gaps.find(|gap| {
            gap.stream == *stream.name && gap.is_over && gap.from.at <= until && sent <= gap.to
        })?;
        Some(Outage::WasLeaderless { stream: StreamRef::of(world, stream), length: gap.length() })
    });
    gap.map(Found::now).or_else(|| {
        lost(world, request.event, &request.message.subject, request.message.reply.as_ref())
    })
}

/// Returns the event in which a request, or a message that it has led to, was dropped or held back.
fn lost(
    world: &World,
    sending: EventId,
    own: &Subject,
    reply: Option<&Subject>,
) -> Option<Found<Outage>> {
    let trace = world.sim().trace();
    let follows =
        |event: EventId| trace.causes(event).take(CAUSES).any(|cause| cause.id == sending);
    trace.since(sending).take(FOLLOWED).find_map(|event| {
        let cause = match &event.kind {
            EventKind::Dropped { sent, reason } if follows(*sent) => {
                let is_answer = matches!(
                    &trace.get(*sent)?.kind,
                    EventKind::Sent { frame: Frame::Server(ServerOp::Msg { message, .. }), .. }
                        if reply == Some(&message.subject)
                );
                Outage::Dropped { is_answer, reason: *reason }
            }
            EventKind::Note(Note::Server(server::Note::Withheld { subject, peer, pattern }))
                if subject == own && follows(event.id) =>
            {
                let [from, to] = [event.place, *peer].map(|server| world.cluster_name(server));
                let mut links = world.topology().links.iter();
                links.find(|link| {
                    link.deny_exports.iter().chain(&link.deny_imports).any(|it| **it == **pattern)
                })?;
                Outage::Denied { pattern: pattern.to_string(), from, to }
            }
            _ => return None,
        };
        Some(Found { cause, moment: Some(event.id) })
    })
}
