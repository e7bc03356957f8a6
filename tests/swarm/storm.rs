//! A world under load and faults, checked all the time and in the end.

use std::collections::BTreeMap;
use std::fmt::Write;

use windtunnel_engine::client::kv::{Op, OpKind};
use windtunnel_engine::client::{Call, Draft};
use windtunnel_engine::kernel::{LinkSpec, Rng, Span};
use windtunnel_engine::world::faults::{CRASH, LOSE_DISK, POWER_CUT};
use windtunnel_engine::world::{ClusterId, Input};
use windtunnel_testing::check::{
    DeniedSubjects, Tasks, Violation, all_is_mirrored, has_converged, has_recovered,
    mirrored_before_removal, mirrors_agree, mirrors_are_complete, nothing_is_lost,
    nothing_is_overdue, sources_agree, sources_are_complete, sourcings_have_caught_up,
};

use crate::cluster::{Cluster, api};
use crate::fault_counts::FaultCounts;
use crate::plan::{Plan, server_names};
use crate::power;
use crate::reasons::Reasons;

/// The time between two checks whether a world has settled.
const SETTLE_CHECK_INTERVAL: Span = Span::secs(10);

/// A world, its plan, and the record of its inputs and faults.
pub(crate) struct Storm {
    pub(crate) cluster: Cluster,
    pub(crate) plan: Plan,
    pub(crate) rng: Rng,
    /// All servers, as `cluster/server`.
    pub(crate) servers: Vec<String>,
    /// The properties of changed links before the change.
    links: BTreeMap<(String, String), LinkSpec>,
    denied: DeniedSubjects,
    pub(crate) tasks: Tasks,
    pub(crate) reasons: Reasons,
    published: u32,
    /// The number of faults of each kind.
    pub(crate) faults: FaultCounts,
    /// All inputs, one on each line.
    pub(crate) log: String,
}

impl Storm {
    /// Builds the world of a plan. Everything that happens follows from the topology's seed.
    pub(crate) fn new(plan: Plan) -> Self {
        let storm = Self {
            cluster: Cluster::start(plan.topology.clone()),
            rng: Rng::new(plan.topology.seed).fork("storm"),
            servers: server_names(&plan.topology),
            plan,
            links: BTreeMap::new(),
            denied: DeniedSubjects::default(),
            tasks: Tasks::default(),
            reasons: Reasons::default(),
            published: 0,
            faults: FaultCounts::default(),
            log: String::new(),
        };
        let made = storm.cluster.world.streams().len();
        assert_eq!(made, storm.plan.streams, "not all streams could be made");
        storm
    }

    /// Runs the plan: load and faults; then all is healed and must settle; then everybody publishes.
    pub(crate) fn run(&mut self) -> Result<(), Violation> {
        self.publish();
        self.run_for(Span::secs(2))?;
        for _ in 0..self.plan.actions {
            (self.plan.act)(self);
            let span = self.random_pause();
            self.run_for(span)?;
        }
        self.heal()?;
        (self.plan.once_healed)(self);
        self.settle()?;
        self.lose_disks()?;
        let before = self.acknowledged();
        self.load();
        self.settle()?;
        let more = self.acknowledged() - before;
        assert_eq!(more, self.plan.publishes.len(), "not all publishes were acknowledged at rest");
        Ok(())
    }

    /// Returns the number of acknowledged messages.
    pub(crate) fn acknowledged(&self) -> usize {
        self.cluster.world.acked_messages().len()
    }

    pub(crate) fn apply_input(&mut self, input: Input) {
        let now = self.cluster.world.now().0 as f64 / 1e9;
        let lost_messages = match &input {
            Input::Fault(fault) if *fault.kind == POWER_CUT => self
                .cluster
                .world
                .process(fault.target_name())
                .map_or(0, |id| power::would_forget(&self.cluster.world, id)),
            _ => 0,
        };
        let refused = self.cluster.world.try_apply_input(&input).err();
        if refused.is_none() {
            self.faults.count_input(&input);
            if lost_messages > 0 {
                self.faults.add("power cut that took messages");
            }
        }
        let _ = write!(self.log, "{now:10.4} {input:?}");
        // A client that is down accepts no calls.
        let _ = match refused {
            Some(why) => writeln!(self.log, " ({why})"),
            None => writeln!(self.log),
        };
    }

    /// Sends a request to the JetStream API, which may fail.
    pub(crate) fn ask(&mut self, client: &str, what: &str, body: &str) {
        self.apply_input(Input::Call { client: client.to_owned(), call: api(what, body) });
    }

    pub(crate) fn publish(&mut self) {
        let publishes = self.plan.publishes.clone();
        if publishes.is_empty() {
            return;
        }
        let (client, subject) = self.one_of(&publishes);
        let count = 1 + self.rng.below(6) as u32;
        self.publish_on(client, subject, count);
    }

    /// Publishes a message on every subject.
    pub(crate) fn load(&mut self) {
        for (client, subject) in self.plan.publishes.clone() {
            self.publish_on(client, subject, 1);
        }
    }

    pub(crate) fn publish_on(&mut self, client: String, subject: String, count: u32) {
        self.published += 1;
        let text = format!("{}-{{{{Count}}}}", self.published);
        let message = Draft { subject, text, ..Draft::default() };
        self.apply_input(Input::Call {
            client,
            call: Call::JsPublish { message, count, retries: 2, timeout: None },
        });
    }

    pub(crate) fn put(&mut self) {
        let buckets = self.plan.buckets.clone();
        if buckets.is_empty() {
            return self.publish();
        }
        self.published += 1;
        let (client, bucket) = self.one_of(&buckets);
        let key = self.one_of(&["colour", "size", "mode"]);
        let op = Op::key(OpKind::Put, &bucket, key).value(&format!("value-{}", self.published));
        self.apply_input(Input::Call { client, call: Call::Kv(Box::new(op)) });
    }

    /// In every cluster, crashes a server that holds the only copy of no stream, erases its disk, and
    /// restarts it empty while all others run. Raft cannot survive more than that, because a forgotten vote
    /// may be given twice.
    fn lose_disks(&mut self) -> Result<(), Violation> {
        let mut clusters_done: Vec<Option<ClusterId>> = Vec::new();
        for process in self.plan.disks.clone() {
            let Some(id) = self.cluster.world.process(&process) else { continue };
            let Some(server) = self.cluster.world.server(id) else { continue };
            let cluster = self.cluster.world.cluster_of(id);
            let has_only_copy = server.streams().any(|(_, hosted)| hosted.group.is_none());
            if server.config().members.len() < 3
                || clusters_done.contains(&cluster)
                || has_only_copy
            {
                continue;
            }
            clusters_done.push(cluster);
            self.apply_input(CRASH.set(process.clone(), LOSE_DISK));
            self.publish();
            let span = self.span_up_to_one_of_millis(&[10, 1_000, 15_000]);
            self.run_for(span)?;
            self.apply_input(Input::Restart { process });
            self.load();
            self.settle()?;
        }
        Ok(())
    }

    pub(crate) fn run_for(&mut self, span: Span) -> Result<(), Violation> {
        self.cluster.try_run_for(span)?;
        self.faults.watch(&self.cluster.world);
        self.reasons.check(&self.cluster.world);
        self.tasks.watch(&self.cluster.world);
        self.denied.watch(&self.cluster.world);
        nothing_is_overdue(&self.cluster.world)?;
        mirrors_agree(&self.cluster.world)?;
        sources_agree(&self.cluster.world)?;
        self.denied.none_crossed_a_link(&self.cluster.world)?;
        mirrored_before_removal(&self.cluster.world)?;
        self.tasks.none_is_lost(&self.cluster.world)
    }

    /// Heals all faults, and checks that everything is available again soon.
    fn heal(&mut self) -> Result<(), Violation> {
        self.apply_input(Input::HealAll);
        self.restore_links();
        self.recover(Self::run_for)
    }

    /// Changes a link until all is healed.
    pub(crate) fn change_link(&mut self, a: String, b: String, spec: LinkSpec) {
        let ends = (self.cluster.world.process(&a), self.cluster.world.process(&b));
        let (Some(from), Some(to)) = ends else { return };
        let link = self.cluster.world.sim().link(from, to);
        let usual = link.map_or(LinkSpec::latency(Span::micros(200)), |link| link.spec);
        let ends = if a < b { (a.clone(), b.clone()) } else { (b.clone(), a.clone()) };
        self.links.entry(ends).or_insert(usual);
        self.apply_input(Input::Link { a, b, spec });
    }

    /// Restores all links.
    pub(crate) fn restore_links(&mut self) {
        for ((a, b), spec) in std::mem::take(&mut self.links) {
            self.apply_input(Input::Link { a, b, spec });
        }
    }

    /// Waits until all servers run and everything has a leader.
    pub(crate) fn recover(
        &mut self,
        run_for: impl Fn(&mut Self, Span) -> Result<(), Violation>,
    ) -> Result<(), Violation> {
        let end = self.cluster.world.now() + self.plan.recovery;
        while has_recovered(&self.cluster.world).is_err() && self.cluster.world.now() < end {
            run_for(self, Span::secs(1))?;
        }
        has_recovered(&self.cluster.world)
    }

    /// Waits until the world has settled, for as long as the plan allows.
    pub(crate) fn settle(&mut self) -> Result<(), Violation> {
        let end = self.cluster.world.now() + self.plan.rest;
        loop {
            self.run_for(SETTLE_CHECK_INTERVAL)?;
            let found = self.check_settled();
            let busy = self.moving_stream();
            if found.is_ok() && busy.is_none() {
                return found;
            }
            if self.cluster.world.now() >= end {
                return found.map(|()| panic!("{busy:?}"));
            }
        }
    }

    fn check_settled(&self) -> Result<(), Violation> {
        has_converged(&self.cluster.world)?;
        nothing_is_lost(&self.cluster.world)?;
        mirrors_are_complete(&self.cluster.world)?;
        sources_are_complete(&self.cluster.world)?;
        sourcings_have_caught_up(&self.cluster.world)?;
        all_is_mirrored(&self.cluster.world)?;
        self.tasks.all_are_done(&self.cluster.world)
    }

    /// Describes a stream or consumer that still moves.
    fn moving_stream(&self) -> Option<String> {
        let world = &self.cluster.world;
        for (_, _, server) in world.servers() {
            for (name, known) in server.assignments().streams() {
                let moves = known.consumers.values().any(|consumer| consumer.desired.is_some());
                let hosted = known.peers.contains(&server.config().me);
                if moves || known.desired.is_some() || server.stream(name).is_some() != hosted {
                    return Some(format!("{name} still moves: {known:?}"));
                }
            }
        }
        None
    }
}

impl AsRef<Self> for Storm {
    fn as_ref(&self) -> &Self {
        self
    }
}
