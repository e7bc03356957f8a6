//! The roles of servers: a fault hits "the leader" or "a follower", whichever server that is in another run.
//!
//! An input names a server, not a role. The role is what that server was when the fault came. A repeat picks
//! the server that is most like it, and remembers its choice for the restart or the heal.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::Arc;

use crate::kernel::{ProcId, ProcState};
use crate::world::faults::{PAUSE, Target};
use crate::world::{ClusterId, Fault, Growth, Input, World};

use super::busy_worker;

/// The faults that one kind of input heals.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum FaultFamily {
    /// Those that a restart heals.
    Down,
    /// Those that a resume heals.
    Paused,
    /// Those that healing a link removes.
    Links,
    /// Those of the kind with this name, which has a heal of its own.
    Own(&'static str),
}

impl FaultFamily {
    fn from_fault(fault: &Fault) -> Self {
        if *fault.kind == PAUSE {
            return Self::Paused;
        }
        match fault.kind.target {
            Target::Process | Target::Server => Self::Down,
            Target::Link | Target::Direction | Target::Sides => Self::Links,
            _ => Self::Own(fault.kind.name),
        }
    }
}

/// Something for which a server can have a role.
#[derive(Debug, Clone)]
enum Group {
    Stream(Arc<str>),
    Consumer(Arc<str>, Arc<str>),
    /// An app, which is "led" by the server that it is connected to.
    App(String),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Role {
    Leader,
    Follower,
    Outsider,
}

impl Group {
    fn role_of(&self, world: &World, server: ProcId) -> Role {
        let cluster = world.cluster_of(server).unwrap_or(ClusterId::FIRST);
        let found = match self {
            Self::Stream(name) => world.stream(cluster, name).map(|view| {
                (view.leader(), view.replicas.iter().any(|replica| replica.server == server))
            }),
            Self::Consumer(stream, name) => world.consumer(cluster, stream, name).map(|view| {
                (view.leader(), view.replicas.iter().any(|replica| replica.server == server))
            }),
            Self::App(name) => Some((server_of(world, name), false)),
        };
        match found {
            Some((leader, _)) if leader == Some(server) => Role::Leader,
            Some((_, true)) => Role::Follower,
            _ => Role::Outsider,
        }
    }
}

/// A server that a fault names, with its roles in order of importance: the groups that it leads come first,
/// and streams are ordered by their last sequence, highest first.
#[derive(Debug, Clone)]
struct FaultTarget {
    name: String,
    roles: Vec<(Group, Role)>,
}

impl FaultTarget {
    fn new(world: &World, server: ProcId, apps: &[&str]) -> Self {
        let cluster = world.cluster_of(server);
        let mut streams = world.streams();
        streams.retain(|view| Some(view.cluster) == cluster);
        streams.sort_by_key(|view| Reverse(view.best().map(|best| best.stream.store().last_seq())));
        let consumers = world.consumers().into_iter().filter(|view| {
            Some(view.cluster) == cluster && view.config().is_some_and(|it| it.is_durable())
        });
        let groups = (apps.iter().map(|app| Group::App((*app).to_owned())))
            .chain(streams.iter().map(|view| Group::Stream(Arc::clone(view.name))))
            .chain(consumers.map(|it| Group::Consumer(Arc::clone(it.stream), Arc::clone(it.name))));
        let mut roles: Vec<_> = groups.map(|it| (it.clone(), it.role_of(world, server))).collect();
        roles.sort_by_key(|(_, role)| *role != Role::Leader);
        Self { name: world.name(server).to_owned(), roles }
    }

    /// Returns the stream whose leader was meant, if any.
    fn leads(&self) -> Option<&str> {
        match self.roles.first()? {
            (Group::Stream(name), Role::Leader) => Some(name),
            _ => None,
        }
    }

    /// Returns a sort key for how well `server` can stand in for this one: a score for each role (2 for the
    /// same role, 0 if only one of them leads, else 1), and then whether it is the same server.
    fn similarity(&self, world: &World, server: ProcId) -> (Vec<u8>, bool) {
        let score = |(group, wanted): &(Group, Role)| match (*wanted, group.role_of(world, server))
        {
            (wanted, found) if wanted == found => 2,
            (Role::Leader, _) | (_, Role::Leader) => 0,
            _ => 1,
        };
        (self.roles.iter().map(score).collect(), world.name(server) == self.name)
    }
}

/// The roles of the servers and apps of a fault when it was injected. Empty for other inputs.
#[derive(Debug, Clone, Default)]
pub(super) struct Roles {
    /// Its servers, leaders first.
    victims: Vec<FaultTarget>,
    /// The processes that had a fault of the same family already.
    affected: Vec<String>,
    /// The apps that a partition left on the side of their server.
    with_their_server: Vec<String>,
    /// True if the fault hit a worker during a task.
    hits_busy_worker: bool,
}

impl Roles {
    /// Returns the roles in a world, just before the input.
    pub(super) fn new(world: &World, input: &Input) -> Self {
        let fault = match input {
            Input::Fault(fault) if !is_heal(fault) => fault,
            _ => return Self::default(),
        };
        let is_partition = fault.kind.target == Target::Sides;
        let mut apps: Vec<&str> = target_names(fault).collect();
        apps.retain(|name| !is_partition && server_of(world, name).is_some());
        let servers = target_names(fault).filter_map(|name| world.process(name));
        let servers = servers.filter(|process| world.server(*process).is_some());
        let mut victims: Vec<_> =
            servers.map(|server| FaultTarget::new(world, server, &apps)).collect();
        victims.sort_by_key(|victim| victim.leads().is_none());
        let mut active = world.faults();
        active.retain(|other| FaultFamily::from_fault(other) == FaultFamily::from_fault(fault));
        let is_with_its_server = |app: &&str| {
            let server = server_of(world, app).map(|server| world.name(server));
            let side = |name| fault.at.iter().position(|side| side_contains(side, name));
            is_partition && server.is_some_and(|server| side(server) == side(app))
        };
        Self {
            victims,
            hits_busy_worker: busy_worker::is_busy(world, fault.target_name()),
            affected: active.iter().flat_map(target_names).map(str::to_owned).collect(),
            with_their_server: target_names(fault)
                .filter(is_with_its_server)
                .map(str::to_owned)
                .collect(),
        }
    }
}

/// The servers that a what-if lets a fault hit, by their role in the fullest stream of their cluster.
#[derive(Debug, Clone, Copy)]
pub(super) enum Victim {
    Leader,
    Follower,
    All,
    /// The server to which the app of the fault is connected.
    AppServer,
}

/// The servers that stand in for those of the original run.
#[derive(Debug, Default)]
pub(super) struct ServerMapping {
    /// For the last fault of a family on an original server, the server that was hit instead; `None` if the
    /// fault was left out.
    chosen: BTreeMap<(FaultFamily, String), Option<String>>,
    /// The server to which the what-if has already redirected its fault.
    redirected_to: Option<String>,
}

impl ServerMapping {
    /// Returns an input with the servers that it means in this world.
    ///
    /// `is_simultaneous` is true if the input comes at the same moment as the one before. It then needs no
    /// leader: all servers of a region that goes dark die, whoever leads.
    ///
    /// # Errors
    /// Why there is no such server.
    pub(super) fn translate(
        &mut self,
        world: &World,
        input: &Input,
        roles: &Roles,
        is_simultaneous: bool,
    ) -> Result<Input, String> {
        Ok(match input {
            Input::Fault(fault) => {
                for victim in &roles.victims {
                    self.choose(
                        world,
                        FaultFamily::from_fault(fault),
                        victim,
                        roles,
                        is_simultaneous,
                    )?;
                }
                if fault.kind.target == Target::Process && roles.victims.is_empty() {
                    self.choose_worker(world, fault, roles);
                }
                Input::Fault(self.translate_fault(world, fault, roles)?)
            }
            Input::Restart { process } => {
                Input::Restart { process: self.get(FaultFamily::Down, process)? }
            }
            Input::Grow(Growth::Retire { server }) => {
                let server = self
                    .get(FaultFamily::Down, server)
                    .map_err(|_| format!("{server} is not down"))?;
                Input::Grow(Growth::Retire { server })
            }
            Input::Resume { process } => {
                Input::Resume { process: self.get(FaultFamily::Paused, process)? }
            }
            Input::Heal { a, b } => Input::Heal {
                a: self.get(FaultFamily::Links, a)?,
                b: self.get(FaultFamily::Links, b)?,
            },
            other => other.clone(),
        })
    }

    /// Returns a fault that hits other servers of its cluster.
    ///
    /// # Errors
    /// There is no such server.
    pub(super) fn redirect(
        &mut self,
        world: &World,
        fault: &Fault,
        victim: Victim,
    ) -> Result<Input, String> {
        let cluster = fault.target_name().split('/').next().unwrap_or_default();
        let streams =
            world.streams().into_iter().filter(|it| Some(it.cluster) == world.cluster_id(cluster));
        let fullest =
            streams.max_by_key(|view| view.best().map(|best| best.stream.store().last_seq()));
        let leader = fullest.as_ref().and_then(|stream| stream.leader());
        let followers = fullest
            .iter()
            .flat_map(|stream| &stream.replicas)
            .filter(|it| it.state == ProcState::Up && Some(it.server) != leader)
            .filter(|it| self.redirected_to.as_deref() != Some(world.name(it.server)));
        let name = match victim {
            Victim::All => cluster,
            Victim::AppServer => {
                // The app is hit as well, and its restart remains its own.
                let server =
                    server_of(world, fault.target_name()).ok_or("the app has no connection")?;
                return Ok(fault.kind.at(world.name(server)));
            }
            Victim::Leader => world.name(leader.ok_or("there is no leader")?),
            // The last server is the least likely to have apps, which would lose their connections too.
            Victim::Follower => world
                .name(followers.max_by_key(|it| it.server).ok_or("there is no follower")?.server),
        };
        // The original's restart names one thing, so after two victims it restarts the cluster.
        let is_second = self.redirected_to.replace(name.to_owned()).is_some();
        let to_restart = if is_second { cluster } else { name };
        self.chosen.insert(
            (FaultFamily::from_fault(fault), fault.target_name().to_owned()),
            Some(to_restart.to_owned()),
        );
        Ok(Input::Fault(Fault { at: vec![name.to_owned()], ..fault.clone() }))
    }

    /// Records that a fault does not happen.
    pub(super) fn leave_out(&mut self, input: &Input, roles: &Roles) {
        let Input::Fault(fault) = input else { return };
        for victim in roles.victims.iter().filter(|it| !roles.affected.contains(&it.name)) {
            self.chosen.insert((FaultFamily::from_fault(fault), victim.name.clone()), None);
        }
    }

    /// Returns the stand-in of a server, or the server itself if it has none. Fails if the fault was left
    /// out.
    fn get(&self, family: FaultFamily, name: &str) -> Result<String, String> {
        let chosen = self.chosen.get(&(family, name.to_owned())).cloned();
        let chosen = chosen.unwrap_or_else(|| Some(name.to_owned()));
        chosen.ok_or_else(|| "there is nothing to heal".to_owned())
    }

    /// Chooses the stand-in of a server, unless it has one for a fault that is still active.
    fn choose(
        &mut self,
        world: &World,
        family: FaultFamily,
        victim: &FaultTarget,
        roles: &Roles,
        is_simultaneous: bool,
    ) -> Result<(), String> {
        let key = (family, victim.name.clone());
        if roles.affected.contains(&victim.name) && self.get(family, &victim.name).is_ok() {
            return Ok(());
        }
        let cluster = world
            .process(&victim.name)
            .and_then(|id| world.cluster_of(id))
            .unwrap_or(ClusterId::FIRST);
        if !is_simultaneous
            && let Some(stream) = victim.leads()
            && world.stream(cluster, stream).and_then(|view| view.leader()).is_none()
        {
            self.chosen.insert(key, None);
            return Err(format!("{stream} has no leader"));
        }
        let earlier = roles.victims.iter().map(|it| &it.name).take_while(|it| **it != victim.name);
        let others = roles.affected.iter().chain(earlier);
        let taken: Vec<String> = others.filter_map(|name| self.get(family, name).ok()).collect();
        let free = world
            .processes_of(cluster)
            .filter(|id| !world.is_removed(*id) && !taken.iter().any(|it| it == world.name(*id)));
        let best = free.max_by_key(|server| victim.similarity(world, *server));
        self.chosen.insert(key, Some(best.map_or(&*victim.name, |id| world.name(id)).to_owned()));
        Ok(())
    }

    /// Chooses the stand-in of a worker that was busy in the original, and forgets an earlier one.
    fn choose_worker(&mut self, world: &World, fault: &Fault, roles: &Roles) {
        let key = (FaultFamily::from_fault(fault), fault.target_name().to_owned());
        if roles.hits_busy_worker
            && let Some(other) = busy_worker::stand_in(world, fault.target_name())
        {
            self.chosen.insert(key, Some(other.to_owned()));
        } else {
            self.chosen.remove(&key);
        }
    }

    fn translate_fault(
        &self,
        world: &World,
        fault: &Fault,
        roles: &Roles,
    ) -> Result<Fault, String> {
        let side = |side: &String| -> Result<Vec<String>, String> {
            side.split(',').map(|name| self.get(FaultFamily::from_fault(fault), name)).collect()
        };
        let mut sides = fault.at.iter().map(side).collect::<Result<Vec<_>, _>>()?;
        for app in &roles.with_their_server {
            let Some(server) = server_of(world, app).map(|server| world.name(server)) else {
                continue;
            };
            let side_of =
                |name: &str| sides.iter().position(|side| side.iter().any(|it| it == name));
            if let (Some(from), Some(to)) = (side_of(app), side_of(server))
                && from != to
            {
                sides[from].retain(|name| name != app);
                sides[to].push(app.clone());
            }
        }
        Ok(Fault { at: sides.iter().map(|side| side.join(",")).collect(), ..fault.clone() })
    }
}

/// Returns whether a fault only sets a condition of a machine back to normal.
pub(super) fn is_heal(fault: &Fault) -> bool {
    fault.value == Fault::NO_VALUE && fault.kind.value_kind.levels().is_some()
}

/// Returns the names of all processes and clusters in a fault.
fn target_names(fault: &Fault) -> impl Iterator<Item = &str> {
    fault.at.iter().flat_map(|side| side.split(','))
}

fn side_contains(side: &str, name: &str) -> bool {
    side.split(',').any(|member| member == name)
}

/// Returns the server that an app is connected to.
fn server_of(world: &World, app: &str) -> Option<ProcId> {
    world.connected_to(world.process(app)?)
}
