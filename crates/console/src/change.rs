//! Changes to a world from outside (faults, links, apps). The console and lessons both read them from command
//! lines.

use windtunnel_engine::client::Behaviour;
use windtunnel_engine::kernel::{LinkSpec, ProcState, Ratio, Span};
use windtunnel_engine::nats::time::parse_duration;
use windtunnel_engine::world::bucket::BucketKind;
use windtunnel_engine::world::faults::{CRASH, FaultTarget, LOSE_DISK, ValueKind, partition};
use windtunnel_engine::world::{ClientSpec, ClusterId, Fault, FaultKind, Input, World};

use super::format::percent;
use super::handlers::{Invocation, Verb};
use super::move_app::MoveApp;
use super::new_app::new_app;

/// A change of a world.
#[derive(Debug, Clone, PartialEq)]
pub enum WorldChange {
    /// An input that does not depend on the world's state.
    Input(Input),
    /// A fault that hits the server that leads a stream at that moment.
    Leader {
        /// The fault, without its target.
        fault: Fault,
        /// The cluster's name, if given.
        cluster: Option<String>,
        /// The JetStream domain of the cluster, if given.
        domain: Option<String>,
        /// The stream's name.
        stream: String,
    },
    /// All servers of a cluster crash.
    Dark {
        /// The cluster's name.
        cluster: String,
        /// True if their disks are lost, too.
        lose_disk: bool,
    },
    /// An application is added.
    AddApp(NewApp),
    /// An application moves.
    MoveApp(MoveApp),
    /// A link changes.
    Link {
        /// The name of the server, client or cluster at one end.
        a: String,
        /// The name of the server, client or cluster at the other end.
        b: String,
        /// The new properties.
        change: LinkChange,
    },
}

/// An application to add. If no settings are given, it gets ones that suit the existing streams.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewApp {
    /// Its kind: one of [`Behaviour::KINDS`].
    pub kind: String,
    /// Its name, if given.
    pub name: Option<String>,
    /// Its cluster's name, if given.
    pub cluster: Option<String>,
    /// The stream or bucket it works with, if given.
    pub stream: Option<String>,
    /// Settings and their values.
    pub settings: Vec<(String, String)>,
}

/// The properties of a link to change; the others stay as they are.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct LinkChange {
    /// The time that a packet takes.
    pub latency: Option<Span>,
    /// The maximum random time on top of that.
    pub jitter: Option<Span>,
    /// The probability that a packet is lost.
    pub loss: Option<Ratio>,
    /// Bytes a second; 0 for no limit.
    pub bandwidth: Option<u64>,
}

impl WorldChange {
    /// Returns the change that a line asks for, or `None` if the line is another kind of command.
    ///
    /// # Errors
    /// The line lacks an argument, or has one too many.
    pub fn read(invocation: &Invocation) -> Option<Result<Self, String>> {
        let word = |n: usize| invocation.word(n).to_owned();
        Some(Ok(Self::Input(match invocation.verb {
            Verb::Fault(kind) => return Some(Self::fault(kind, invocation)),
            Verb::Link => return Some(Self::link(invocation)),
            Verb::Dark => {
                return Some(Ok(Self::Dark {
                    cluster: word(0),
                    lose_disk: invocation.is_on("lose-disk"),
                }));
            }
            Verb::Restart => Input::Restart { process: word(0) },
            Verb::Resume => Input::Resume { process: word(0) },
            Verb::Heal => match (invocation.arg(0), invocation.arg(1)) {
                (Some("all"), None) => Input::HealAll,
                (Some(a), Some(b)) => Input::Heal { a: a.to_owned(), b: b.to_owned() },
                _ => return Some(Err("heal A B, or heal all".to_owned())),
            },
            Verb::AddApp => return Some(Ok(Self::AddApp(NewApp::read(invocation)))),
            Verb::MoveApp => return Some(MoveApp::read(invocation).map(Self::MoveApp)),
            Verb::SetApp => {
                Input::ChangeSetting { client: word(0), setting: word(1), value: word(2) }
            }
            Verb::RemoveApp => Input::RemoveClient { client: word(0) },
            _ => return None,
        })))
    }

    fn fault(kind: &'static FaultKind, invocation: &Invocation) -> Result<Self, String> {
        let words = (0..3).map_while(|n| invocation.arg(n)).map(str::to_owned).collect::<Vec<_>>();
        let is_switch_on =
            kind.value_kind.switch().is_some_and(|switch| invocation.is_on(switch.name));
        let mut fault = match kind.target {
            FaultTarget::Sides => {
                let sides = words.iter().map(|side| side.split(',').map(str::to_owned).collect());
                return Ok(Self::Input(Input::Fault(partition(
                    &sides.collect::<Vec<_>>(),
                    is_switch_on,
                ))));
            }
            FaultTarget::Link | FaultTarget::Direction => kind.fault(words, 0),
            _ => kind.fault(words.into_iter().take(1).collect(), 0),
        };
        let second_arg = invocation.arg(1);
        match kind.value_kind {
            ValueKind::None => {}
            ValueKind::Switch(_) => fault.value = i64::from(is_switch_on),
            ValueKind::Duration(_) | ValueKind::Offset(..) => {
                let time = i64::try_from(second_arg.map_or(0, nanos)).unwrap_or(i64::MAX);
                // The switch of an offset, such as `--behind`, makes it negative.
                fault.value = if is_switch_on { -time } else { time };
            }
            ValueKind::Stream => fault.stream = second_arg.map(str::to_owned),
        }
        if matches!(kind.target, FaultTarget::Process | FaultTarget::Server) {
            match (fault.target_name(), second_arg) {
                ("leader", Some(path)) => {
                    return Ok(Self::on_leader(fault, path, invocation.domain()));
                }
                ("leader", None) => {
                    return Err("leader of which stream? Type leader STREAM".to_owned());
                }
                (_, Some(extra_arg)) => {
                    return Err(format!(
                        "unexpected argument '{extra_arg}'; only leader takes a stream"
                    ));
                }
                (_, None) => {}
            }
        }
        Ok(Self::Input(Input::Fault(fault)))
    }

    /// Creates a fault of the leader of the stream that `path` names, as `STREAM` or `CLUSTER/STREAM`.
    fn on_leader(fault: Fault, path: &str, domain: Option<&str>) -> Self {
        let (cluster, stream) = match path.split_once('/') {
            Some((cluster, stream)) => (Some(cluster.to_owned()), stream),
            None => (None, path),
        };
        let domain = domain.map(str::to_owned);
        Self::Leader { fault, cluster, domain, stream: stream.to_owned() }
    }

    fn link(invocation: &Invocation) -> Result<Self, String> {
        let (Some(a), Some(b)) = (invocation.arg(0), invocation.arg(1)) else {
            return Err("a link has two ends: link A B --latency 84ms".to_owned());
        };
        let change = LinkChange {
            latency: invocation.span("latency"),
            jitter: invocation.span("jitter"),
            loss: invocation.text("loss").and_then(percent),
            bandwidth: invocation.bytes("bandwidth").map(|bytes| u64::try_from(bytes).unwrap_or(0)),
        };
        if change == LinkChange::default() {
            return Err(
                "specify what to change: use --latency, --jitter, --loss or --bandwidth".to_owned()
            );
        }
        Ok(Self::Link { a: a.to_owned(), b: b.to_owned(), change })
    }

    /// Returns the inputs that make this change now, in order.
    ///
    /// # Errors
    /// The change is impossible. If a name is unknown, the message lists the existing ones.
    pub fn inputs(&self, world: &World) -> Result<Vec<Input>, String> {
        let inputs = match self {
            Self::Input(input) => vec![with_full_names(input, world)?],
            Self::Leader { fault, cluster, domain, stream } => {
                let process = leader_name(world, cluster.as_deref(), domain.as_deref(), stream)?;
                vec![Input::Fault(Fault { at: vec![process], ..fault.clone() })]
            }
            Self::Dark { cluster, lose_disk } => {
                let wanted = Some(cluster_of(world, cluster)?);
                let has_live_server = world.servers().any(|(process, state, _)| {
                    state != ProcState::Down && world.cluster_of(process) == wanted
                });
                let crash = CRASH.set(cluster, if *lose_disk { LOSE_DISK } else { 0 });
                if has_live_server { vec![crash] } else { Vec::new() }
            }
            Self::AddApp(app) => vec![Input::AddClient(app.spec(world)?)],
            Self::MoveApp(app) => app.inputs(world)?,
            Self::Link { a, b, change } => {
                let a = world.full_name(a)?;
                let b = world.full_name(b)?;
                let ends = world.between(&a, &b).map_err(|why| why.to_string())?;
                let mut links = ends.iter().filter_map(|(a, b)| world.sim().link(*a, *b));
                let current = links.next().map(|link| link.spec).unwrap_or_default();
                let spec = LinkSpec {
                    latency: change.latency.unwrap_or(current.latency),
                    jitter: change.jitter.unwrap_or(current.jitter),
                    loss: change.loss.unwrap_or(current.loss),
                    bandwidth: change.bandwidth.unwrap_or(current.bandwidth),
                };
                vec![Input::Link { a, b, spec }]
            }
        };
        for input in &inputs {
            world.check(input).map_err(|why| why.to_string())?;
        }
        Ok(inputs)
    }
}

impl NewApp {
    fn read(invocation: &Invocation) -> Self {
        let text = |text: Option<&str>| text.map(str::to_owned);
        let pairs = invocation.values("set").iter().filter_map(|pair| pair.split_once('='));
        Self {
            kind: invocation.word(0).to_owned(),
            name: text(invocation.arg(1)),
            cluster: text(invocation.text("cluster")),
            stream: text(invocation.text("stream")),
            settings: pairs.map(|(name, value)| (name.to_owned(), value.to_owned())).collect(),
        }
    }

    fn spec(&self, world: &World) -> Result<ClientSpec, String> {
        let stream = self.stream.as_deref();
        let is_wanted_stream = |name: &str| {
            stream.is_some_and(|wanted| {
                name == wanted
                    || BucketKind::from_stream_name(name).is_some_and(|kind| kind.name() == wanted)
            })
        };
        let found = world.streams().into_iter().find(|view| is_wanted_stream(view.name));
        let cluster = match &self.cluster {
            Some(name) => cluster_of(world, name)?,
            None => found.as_ref().map_or(ClusterId::FIRST, |view| view.cluster),
        };
        let stream = found.map(|view| view.name.to_string());
        let mut spec = new_app(world, &self.kind, cluster, stream.as_deref())
            .ok_or_else(|| format!("there is no kind of app called {:?}", self.kind))?;
        if let Some(name) = &self.name {
            name.clone_into(&mut spec.name);
        }
        // Explicit settings without a stream apply to the plain defaults, not to those that suit the world.
        let mut behaviour = match spec.behaviour.take() {
            Some(suitable) if stream.is_some() || self.settings.is_empty() => suitable,
            _ => Behaviour::from_kind(&self.kind)?,
        };
        for (name, value) in &self.settings {
            behaviour.set(name, value)?;
        }
        Ok(ClientSpec { behaviour: Some(behaviour), ..spec })
    }
}

/// Returns an input with the short names of servers written out, so that the log and links have full names.
///
/// # Errors
/// A short name fits several servers. The message lists them.
pub fn with_full_names(input: &Input, world: &World) -> Result<Input, String> {
    let mut input = input.clone();
    let names: Vec<&mut String> = match &mut input {
        Input::Fault(fault) => fault.at.iter_mut().collect(),
        Input::Restart { process } | Input::Resume { process } => vec![process],
        Input::Heal { a, b } | Input::Link { a, b, .. } => vec![a, b],
        Input::AddClient(spec) => {
            *spec = world.topology().with_cluster(spec.clone())?;
            Vec::new()
        }
        _ => Vec::new(),
    };
    for name in names {
        // One side of a partition is several names, separated by commas.
        let members = name.split(',').map(|member| world.full_name(member));
        *name = members.collect::<Result<Vec<_>, _>>()?.join(",");
    }
    Ok(input)
}

/// Returns the identifier of the cluster with this name.
fn cluster_of(world: &World, name: &str) -> Result<ClusterId, String> {
    let clusters = &world.topology().clusters;
    world.cluster_id(name).ok_or_else(|| {
        let known: Vec<&str> = clusters.iter().map(|cluster| &*cluster.name).collect();
        format!("there is no cluster called {name:?}; available: {}", known.join(", "))
    })
}

/// Returns the name of the server that leads a stream.
fn leader_name(
    world: &World,
    cluster: Option<&str>,
    domain: Option<&str>,
    stream: &str,
) -> Result<String, String> {
    let wanted = cluster.map(|name| cluster_of(world, name)).transpose()?;
    let topology = world.topology();
    let path = |at: ClusterId, stream: &str| {
        let cluster = topology.cluster(at).map_or("", |cluster| &*cluster.name);
        format!("{cluster}/{stream}")
    };
    let fits = |at: ClusterId| {
        let its_domain = topology.cluster(at).and_then(|cluster| cluster.domain.as_deref());
        wanted.is_none_or(|wanted| wanted == at) && (domain.is_none() || domain == its_domain)
    };
    let streams = world.streams();
    let mut found = streams.iter().filter(|view| **view.name == *stream && fits(view.cluster));
    let Some(view) = found.next() else {
        let known: Vec<String> = streams.iter().map(|view| path(view.cluster, view.name)).collect();
        let known = if known.is_empty() { "none".to_owned() } else { known.join(", ") };
        return Err(format!("there is no such stream {stream:?}; available: {known}"));
    };
    if let Some(other) = found.next() {
        let matching = [view, other].into_iter().chain(found);
        let paths: Vec<String> = matching.map(|view| path(view.cluster, stream)).collect();
        return Err(format!("which {stream}? Type {}, or add --domain", paths.join(" or ")));
    }
    let leader = view.leader().map(|leader| world.name(leader).to_owned());
    leader.ok_or_else(|| format!("{} has no leader now", path(view.cluster, stream)))
}

/// Returns the nanoseconds of a text that was already checked to be a duration.
fn nanos(text: &str) -> u64 {
    parse_duration(text).unwrap_or(0)
}
