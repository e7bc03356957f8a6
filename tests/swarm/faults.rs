//! Random load and faults of all kinds for a [`Storm`].

use windtunnel_engine::kernel::{LinkSpec, ProcId, ProcState, Ratio, Span};
use windtunnel_engine::world::faults::{
    BLOCK, CLOCK, CORRUPT_LOG, CORRUPT_MESSAGE, CRASH, CUT, DUPLICATE, LAME_DUCK, LOSE_ACK, PAUSE,
    POWER_CUT, SLOW_DISK, SPLIT_VOTE, STOP, WIN, partition,
};
use windtunnel_engine::world::{ClusterId, Input};

use crate::power;
use crate::storm::Storm;

/// A link that loses a fifth of all packets.
pub(crate) const LOSSY: LinkSpec = LinkSpec {
    jitter: Span::millis(3),
    loss: Ratio::percent(20),
    ..LinkSpec::latency(Span::micros(500))
};

impl Storm {
    pub(crate) fn one_of<T: Clone>(&mut self, choices: &[T]) -> T {
        choices[self.rng.below(choices.len() as u64) as usize].clone()
    }

    pub(crate) fn server(&mut self) -> String {
        self.one_of(&self.servers.clone())
    }

    /// Returns a random span of up to one of these numbers of milliseconds.
    pub(crate) fn span_up_to_one_of_millis(&mut self, longest: &[u64]) -> Span {
        let longest = self.one_of(longest);
        self.rng.span(Span::ZERO, Span::millis(longest))
    }

    /// Returns a random span: mostly short, now and then enough for elections and timeouts.
    pub(crate) fn random_pause(&mut self) -> Span {
        self.span_up_to_one_of_millis(&[1, 10, 200, 2_000, 8_000])
    }

    /// Returns a random server, or in one of five cases a client.
    fn process(&mut self) -> String {
        if self.rng.below(5) > 0 {
            return self.server();
        }
        self.client()
    }

    /// Returns the two ends of a link, if there is one.
    fn ends(&mut self) -> Option<(String, String)> {
        let a = self.process();
        let from = self.cluster.world.process(&a)?;
        let links = self.cluster.world.sim().links();
        let names: Vec<String> = links
            .filter_map(|((left, right), _)| match from {
                _ if left == from => Some(right),
                _ if right == from => Some(left),
                _ => None,
            })
            .map(|other| self.cluster.world.name(other).to_owned())
            .collect();
        if names.is_empty() { None } else { Some((a, self.one_of(&names))) }
    }

    /// Returns a server that leads some stream.
    fn leader(&mut self) -> Option<String> {
        let views = self.cluster.world.streams();
        let leaders: Vec<_> = views.iter().filter_map(|view| view.leader()).collect();
        let names: Vec<String> =
            leaders.iter().map(|leader| self.cluster.world.name(*leader).to_owned()).collect();
        if names.is_empty() { None } else { Some(self.one_of(&names)) }
    }

    /// Publishes, crashes or freezes a server, or cuts, blocks or degrades a link.
    pub(crate) fn break_something(&mut self) {
        let process = self.server();
        let a = self.process();
        let b = self.server();
        let are_different = a != b;
        let input = match self.rng.below(20) {
            0..=1 => CRASH.at(process),
            2..=3 => Input::Restart { process },
            4 => STOP.at(process),
            5 => PAUSE.at(process),
            6 => Input::Resume { process },
            7 if are_different => CUT.between(a, b),
            8 if are_different => BLOCK.between(a, b),
            9 if are_different => BLOCK.between(b, a),
            10..=11 if are_different => Input::Heal { a, b },
            12 if are_different => return self.change_link(a, b, LOSSY),
            13 => Input::HealAll,
            _ => return self.publish(),
        };
        self.apply_input(input);
    }

    /// Publishes or injects a fault of any kind.
    pub(crate) fn act(&mut self) {
        let process = self.process();
        let ends = self.ends();
        let input = match (self.rng.below(45), ends) {
            (0..=1, _) => CRASH.at(process),
            (2..=4, _) => Input::Restart { process },
            (5, _) => STOP.at(self.server()),
            (6, _) => PAUSE.at(process),
            (7, _) => Input::Resume { process },
            (8, Some((a, b))) => CUT.between(a, b),
            (9, Some((from, to))) => BLOCK.between(from, to),
            (10..=11, Some((a, b))) => Input::Heal { a, b },
            (12, _) => Input::HealAll,
            (13..=14, Some((a, b))) => return self.degrade_link(a, b),
            (15..=16, _) => match self.leader() {
                Some(process) => CRASH.at(process),
                None => return self.publish(),
            },
            (17..=19, _) => return self.put(),
            (20, _) => return self.crash_cluster(),
            (21..=22, _) => return self.cut_power(),
            (23..=24, _) => SLOW_DISK.with_duration(self.server(), self.write_latency()),
            (25, _) => return self.set_clock(),
            (26, _) => return self.partition(),
            (27, Some((a, b))) => Input::Fault(partition(&[vec![a], vec![b]], true)),
            (28, _) => LOSE_ACK.at(self.client()),
            (29, _) => DUPLICATE.at(self.client()),
            (30..=31, _) => return self.bias_election(),
            (32, _) => return self.split_vote(),
            (33, _) => return self.damage_disk(),
            (34, _) => LAME_DUCK.at(self.server()),
            _ => return self.publish(),
        };
        self.apply_input(input);
    }

    /// Crashes all servers of a cluster.
    pub(crate) fn crash_cluster(&mut self) {
        let server = self.server();
        let prefix = server.split_once('/').map_or("", |(cluster, _)| cluster).to_owned() + "/";
        for process in self.servers.clone().into_iter().filter(|name| name.starts_with(&prefix)) {
            self.apply_input(CRASH.at(process));
        }
    }

    /// Makes a link lossy, slow, or narrow and uneven.
    fn degrade_link(&mut self, a: String, b: String) {
        let ends = (self.cluster.world.process(&a), self.cluster.world.process(&b));
        let (Some(from), Some(to)) = ends else { return };
        let Some(usual) = self.cluster.world.sim().link(from, to).map(|link| link.spec) else {
            return;
        };
        let spec = match self.rng.below(3) {
            0 => {
                let loss = Ratio::percent(5 + self.rng.below(20) as u32);
                LinkSpec { jitter: Span::millis(3), loss, ..usual }
            }
            1 => {
                let latency = self.rng.span(Span::millis(20), Span::millis(300));
                LinkSpec { latency, ..usual }
            }
            _ => {
                let jitter = self.rng.span(Span::millis(5), Span::millis(200));
                let bandwidth = 20_000 + self.rng.below(500_000);
                LinkSpec { jitter, bandwidth, ..usual }
            }
        };
        self.change_link(a, b, spec);
    }

    /// Cuts the power of a server, or of its whole cluster, if no promised data is lost.
    fn cut_power(&mut self) {
        let clusters = &self.plan.topology.clusters;
        let world = &self.cluster.world;
        let all = clusters.iter().map(|cluster| &cluster.name).chain(&self.servers);
        let is_running = |id: &ProcId| world.sim().state(*id) != Some(ProcState::Down);
        let may_lose_power = |name: &&String| {
            let all = world.servers().map(|(id, ..)| id);
            let mut members = all.filter(|id| world.name(*id).starts_with(&format!("{name}/")));
            match world.process(name) {
                Some(id) => is_running(&id) && power::may_fail(world, id),
                None => members.all(|id| is_running(&id) && power::flushes_always(world, id)),
            }
        };
        let candidates: Vec<String> = all.filter(may_lose_power).cloned().collect();
        if !candidates.is_empty() {
            let process = self.one_of(&candidates);
            self.apply_input(POWER_CUT.at(process));
        }
    }

    /// Damages a replicated stream on the disk of a server, and crashes it before anybody reads from it. The
    /// server finds the damage when it starts, because something was stored since it last wrote the index of
    /// its files. The other replicas have everything that it drops.
    fn damage_disk(&mut self) {
        let process = self.server();
        let world = &self.cluster.world;
        let found = world.process(&process).and_then(|id| Some((id, world.server(id)?)));
        let Some((id, server)) = found else { return };
        let unsynced_streams = server.streams().filter(|(_, hosted)| {
            hosted.group.is_some() && server.unsynced(world.now(), hosted) > 0
        });
        let unsynced_streams: Vec<String> =
            unsynced_streams.map(|(name, _)| name.to_string()).collect();
        let is_up = world.sim().state(id) == Some(ProcState::Up);
        if !is_up || unsynced_streams.is_empty() || !power::may_fail(world, id) {
            return self.publish();
        }
        let kind = self.one_of(&[&CORRUPT_MESSAGE, &CORRUPT_LOG]);
        let stream = self.one_of(&unsynced_streams);
        self.apply_input(kind.for_stream(process.clone(), Some(stream)));
        self.apply_input(CRASH.at(process));
    }

    /// Returns the time that a slow disk takes for a write: mostly short, sometimes longer than others wait.
    /// A good disk takes no time.
    fn write_latency(&mut self) -> Span {
        self.span_up_to_one_of_millis(&[0, 5, 50, 50, 500, 6_000])
    }

    /// Sets a clock wrong by a little or by much, but not by more than the time to settle in the end: a
    /// restarted consumer counts the ack wait of pending messages from their timestamps, as in nats-server,
    /// so a message from the future is redelivered only after that time.
    fn set_clock(&mut self) {
        let process = self.server();
        let max_offset = self.one_of(&[Span::millis(100), Span::secs(5), Span::secs(120)]);
        let offset = self.rng.span(Span(1), max_offset);
        let ahead = match self.rng.below(2) {
            0 => offset.0.cast_signed(),
            // No clock can show a time before the beginning.
            _ => -offset.0.min(self.cluster.world.now().0).cast_signed(),
        };
        self.apply_input(CLOCK.set(process, ahead));
    }

    /// Separates two sides, sometimes three: either their connections break, or packets are dropped silently.
    /// Some processes are on no side.
    fn partition(&mut self) {
        // Three sides in one of four cases.
        let sides = 2 + self.rng.below(4) / 3;
        let silent = self.rng.below(2) == 0;
        let mut members_by_side = vec![Vec::new(); sides as usize];
        let clients: Vec<String> =
            self.plan.topology.clients.iter().map(|spec| spec.name.clone()).collect();
        for name in self.servers.iter().chain(&clients) {
            if let Some(side) = members_by_side.get_mut(self.rng.below(sides + 1) as usize) {
                side.push(name.clone());
            }
        }
        self.apply_input(Input::Fault(partition(&members_by_side, silent)));
    }

    fn client(&mut self) -> String {
        let at = self.rng.below(self.plan.topology.clients.len() as u64) as usize;
        self.plan.topology.clients[at].name.clone()
    }

    /// Returns a stream that has a group, with its cluster; or none, for all groups of a cluster.
    fn group(&mut self) -> (ClusterId, Option<String>) {
        let views = self.cluster.world.streams();
        let groups = views.iter().filter(|view| view.group.is_some());
        let groups: Vec<(ClusterId, String)> =
            groups.map(|view| (view.cluster, view.name.to_string())).collect();
        if groups.is_empty() || self.rng.below(3) == 0 {
            return (self.plan.any_cluster(&mut self.rng), None);
        }
        let (cluster, stream) = self.one_of(&groups);
        (cluster, Some(stream))
    }

    /// Sets the winner of the next election. Usually also crashes the current leader, to cause that election.
    fn bias_election(&mut self) {
        let (cluster, stream) = self.group();
        let cluster = &self.plan.topology.clusters[cluster];
        let names: Vec<String> =
            cluster.servers.iter().map(|server| format!("{}/{server}", cluster.name)).collect();
        let process = self.one_of(&names);
        self.apply_input(WIN.for_stream(process, stream.clone()));
        self.crash_leader(stream);
    }

    /// Makes the next vote a split one, and usually crashes the current leader.
    fn split_vote(&mut self) {
        let (cluster, stream) = self.group();
        let cluster = self.plan.topology.clusters[cluster].name.clone();
        self.apply_input(SPLIT_VOTE.for_stream(cluster, stream.clone()));
        self.crash_leader(stream);
    }

    fn crash_leader(&mut self, stream: Option<String>) {
        let views = self.cluster.world.streams();
        let found =
            views.iter().find(|view| stream.as_ref().is_some_and(|name| name == &**view.name));
        let leader =
            found.and_then(|view| view.leader()).map(|id| self.cluster.world.name(id).to_owned());
        if let Some(process) = leader
            && self.rng.below(4) > 0
        {
            self.apply_input(CRASH.at(process));
        }
    }
}
