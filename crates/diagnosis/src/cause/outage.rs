//! Describes what has kept a request or a message from its receiver: an outage, or the loss of one message.

use windtunnel_engine::kernel::{DropReason, ProcId, ProcState, Span};
use windtunnel_engine::nats::Subject;
use windtunnel_engine::world::results::{Past, RequestProgress};
use windtunnel_engine::world::{Absent, ClusterId, Group, Outage, StreamName};
use windtunnel_text::{capitalized, list};

use crate::explanation::{Explanation, Tense};
use crate::stream_ref::describe_stream_name;

/// A fault of servers or links, or the way in which a single request was lost.
#[derive(Debug, Clone, PartialEq, Eq)]
#[expect(missing_docs, reason = "the sentences in `explain` say what the fields mean")]
pub enum OutageCause {
    /// An outage. `dark_region` is set if the absent servers are all those of a region.
    Fault { outage: Outage, dark_region: Option<ClusterId> },
    /// The request or its answer was dropped.
    Dropped { is_answer: bool, reason: DropReason },
    /// The leaf link between two servers has withheld the message.
    Denied { pattern: Subject, from: ProcId, to: ProcId },
    /// The connection has closed before an answer came.
    Disconnected { app: ProcId },
    /// The caller has given up too early.
    Late { waited: Span },
    /// The server had not heard of the receiver, which may be in another JetStream.
    NoInterestYet { server: ProcId, subject: Subject, is_elsewhere: bool },
    /// The request has stopped at a process.
    Stranded { progress: RequestProgress, at: ProcId, slow_disk: Option<ProcId> },
}

impl OutageCause {
    pub(crate) fn explain(&self, past: Past<'_>, tense: Tense) -> Explanation {
        let region_of = |server: &ProcId| past.cluster_name(past.cluster_of(*server));
        Explanation::new(match self {
            Self::Fault {
                outage: Outage::NoQuorum { group: Group::Stream(stream), .. },
                dark_region: Some(dark),
            } if tense == Tense::Past => format!(
                "The request had to reach {}, but {} was down.",
                stream_name(past, stream),
                past.cluster_name(*dark)
            ),
            Self::Fault { outage, dark_region } => {
                let text = describe_outage(past, outage, *dark_region, tense);
                match (tense, outage) {
                    (Tense::Past, _) => format!("At the time of the request, {text}"),
                    // These begin with a name, which keeps its case.
                    (_, Outage::NoServer { .. } | Outage::NotConnected { .. }) => text,
                    _ => capitalized(&text),
                }
            }
            Self::Dropped { is_answer, reason } => describe_drop(*is_answer, *reason),
            Self::Denied { pattern, from, to } => {
                format!(
                    "The leaf link from {} to {} denied `{pattern}`.",
                    region_of(from),
                    region_of(to)
                )
            }
            Self::Disconnected { app } => {
                format!("{} lost its connection before a reply arrived.", past.name(*app))
            }
            Self::Late { waited } => format!(
                "The call timed out after {waited}, while the request or its reply was still in flight."
            ),
            Self::NoInterestYet { server, subject, is_elsewhere: true } => format!(
                "No stream in {} was listening on `{subject}`, and the server knew of no subscriber in \
                 another region.",
                region_of(server)
            ),
            Self::NoInterestYet { server, subject, .. } => {
                format!("{} knew of no subscriber to `{subject}` at the time.", past.name(*server))
            }
            Self::Stranded { progress, at, slow_disk } => {
                let mut text = describe_stranded(*progress, past.name(*at));
                if let Some(server) = slow_disk {
                    text.push_str(&format!(" The disk on {} was slow.", past.name(*server)));
                }
                text
            }
        })
    }
}

/// Describes a request or an answer that was dropped.
fn describe_drop(is_answer: bool, reason: DropReason) -> String {
    let why = match reason {
        DropReason::LinkCut => "a link was cut",
        DropReason::PeerGone => "the recipient was gone",
        DropReason::OneShotFault => "a fault was injected",
    };
    if is_answer {
        format!("The request was answered, but the reply was lost because {why}.")
    } else {
        format!("A message was lost while the request was in flight: {why}.")
    }
}

/// Describes a request that has stopped at a process without an answer.
fn describe_stranded(progress: RequestProgress, process: &str) -> String {
    match progress {
        RequestProgress::Arrived => {
            format!("The request reached {process}, but the call timed out.")
        }
        RequestProgress::Proposed => format!(
            "{process} proposed the request to its Raft group, but the call timed out. A proposed request \
             can still take effect."
        ),
        RequestProgress::Done => {
            format!("{process} carried out the request, but no reply reached the caller in time.")
        }
    }
}

/// Describes an outage. The text begins in lower case.
pub(crate) fn describe_outage(
    past: Past<'_>,
    outage: &Outage,
    dark_region: Option<ClusterId>,
    tense: Tense,
) -> String {
    let is = tense.pick("is", "was");
    let has = tense.pick("has", "had");
    let region = |cluster: &ClusterId| past.cluster_name(*cluster);
    let effect_on = |affected: &Option<StreamName>| match affected {
        Some(stream) => format!(", so {} {is} unreachable", stream_name(past, stream)),
        None => String::new(),
    };
    let broken_link = |a: &str, b: &str, affected| {
        format!("the link between {a} and {b} {is} down{}.", effect_on(affected))
    };
    let because_of = |text: String, absent: &[Absent]| match &dark_region {
        Some(dark) => format!("{text}: {} {is} down.", region(dark)),
        None => format!("{text}: {}.", describe_absent(past, absent, tense)),
    };
    match outage {
        Outage::NoServer { app, absent } => {
            because_of(format!("{} {has} no server available", past.name(*app)), absent)
        }
        Outage::LinkDown { a, b, affected } => broken_link(past.name(*a), past.name(*b), affected),
        Outage::NotConnected { a, b } => {
            format!("{} {is} not yet connected to {}.", past.name(*a), past.name(*b))
        }
        Outage::RegionsApart { a, b, affected } => broken_link(region(a), region(b), affected),
        Outage::RegionDown { region: down, affected } => {
            format!("no server of {} {is} running{}.", region(down), effect_on(affected))
        }
        Outage::NotLinked { from, to } => {
            format!("there {is} no link from {} to {}.", region(from), region(to))
        }
        Outage::NoQuorum { group, servers: 1, absent } => {
            let group = group_name(past, group);
            because_of(format!("the only replica of {group} {is} unavailable"), absent)
        }
        Outage::NoQuorum { group, servers, absent } if absent.len() == *servers => {
            because_of(format!("{} {is} unavailable", group_name(past, group)), absent)
        }
        Outage::NoQuorum { group, servers, absent } => {
            let text = format!(
                "{} {} {} of its {servers} servers to elect a leader but {has} {}",
                group_name(past, group),
                tense.pick("needs", "needed"),
                servers / 2 + 1,
                servers - absent.len()
            );
            because_of(text, absent)
        }
        Outage::LeaderPaused { group, leader } => because_of(
            format!("the leader of {} {is} not responding", group_name(past, group)),
            &[*leader],
        ),
        Outage::Electing { group } => {
            format!("{} {is} electing a leader.", group_name(past, group))
        }
    }
}

fn stream_name(past: Past<'_>, stream: &StreamName) -> String {
    describe_stream_name(&stream.name, past.region(stream.cluster))
}

fn group_name(past: Past<'_>, group: &Group) -> String {
    match group {
        Group::Meta => "the meta group".to_owned(),
        Group::Stream(stream) => stream_name(past, stream),
        Group::Consumer(_, name) => format!("the consumer {name}"),
    }
}

/// Returns "n1 and n3 are down, and n2 is paused".
fn describe_absent(past: Past<'_>, absent: &[Absent], tense: Tense) -> String {
    let mut parts = Vec::new();
    for (is_paused, state) in [(false, ProcState::Down.name()), (true, ProcState::Paused.name())] {
        let in_state = absent.iter().filter(|it| it.is_paused == is_paused);
        let names: Vec<&str> = in_state.map(|it| past.name(it.server)).collect();
        match names.len() {
            0 => {}
            1 => parts.push(format!("{} {} {state}", list(&names), tense.pick("is", "was"))),
            _ => parts.push(format!("{} {} {state}", list(&names), tense.pick("are", "were"))),
        }
    }
    parts.join(", and ")
}
