//! The plan of a [`Storm`]: its world and the faults in it. A world of the swarm has clusters with leaf links
//! between them, streams, mirrors, sources, work queues and buckets in them, and applications. All of it
//! follows from the seed.

use windtunnel_engine::client::app_config::{Worker, WorkerMode};
use windtunnel_engine::client::kv::{Bucket, Op, OpKind};
use windtunnel_engine::client::{Behaviour, Call, ConsumerDraft};
use windtunnel_engine::kernel::{LinkSpec, Ratio, Rng, Span};
use windtunnel_engine::world::{
    ClientSpec, Cluster, ClusterId, ClusterLink, LinkKind, Role, Setup, Topology,
};

use crate::cluster::api;
use crate::storm::Storm;

/// The sizes of clusters to choose from: worlds of all sizes, but not too many large ones.
const SIZES: [usize; 8] = [1, 1, 2, 3, 3, 3, 4, 5];

/// The time in which a healed world must settle: a mirror or source waits 30 s for an answer of its origin,
/// and up to 120 s more after many failures; the tasks of a lost worker wait for the ack wait.
const SETTLE_TIME: Span = Span::secs(300);

/// A world before its start, and the faults in it.
pub(crate) struct Plan {
    pub(crate) topology: Topology,
    /// Clients, and the subjects that they publish on.
    pub(crate) publishes: Vec<(String, String)>,
    /// Clients, and the buckets that they write.
    pub(crate) buckets: Vec<(String, String)>,
    /// The number of streams, buckets included.
    pub(crate) streams: usize,
    /// The world in a few words.
    pub(crate) about: String,
    /// The number of steps before all is healed.
    pub(crate) actions: u32,
    /// Performs a step: load or a fault.
    pub(crate) act: fn(&mut Storm),
    /// Performs a last step once all is healed.
    pub(crate) once_healed: fn(&mut Storm),
    /// Servers that may lose their disks in the end: in every cluster the first that can.
    pub(crate) disks: Vec<String>,
    /// The longest time until a healed world serves everything again.
    pub(crate) recovery: Span,
    /// The longest time from then on until all its properties hold.
    pub(crate) rest: Span,
}

impl Plan {
    /// Plans faults of all kinds for a world without streams.
    pub(crate) fn new(topology: Topology, about: String) -> Self {
        Self {
            disks: server_names(&topology),
            topology,
            publishes: Vec::new(),
            buckets: Vec::new(),
            streams: 0,
            about,
            actions: 40,
            act: Storm::act,
            once_healed: |_| {},
            recovery: Span::secs(90),
            rest: SETTLE_TIME,
        }
    }

    /// Plans faults of all kinds for a random world with streams of all kinds.
    pub(crate) fn random(seed: u64) -> Self {
        let mut rng = Rng::new(seed).fork("plan");
        let clusters = clusters(&mut rng);
        let (shape, links) = links(&mut rng, &clusters);
        let topology = Topology { seed, clusters, links, ..Topology::single("c", &["n"]) };
        Self::with_streams(rng, topology, shape)
    }

    /// Plans faults of all kinds for these clusters, with streams of all kinds.
    pub(crate) fn with_streams(mut rng: Rng, topology: Topology, shape: &str) -> Self {
        let sizes: Vec<usize> =
            topology.clusters.iter().map(|cluster| cluster.servers.len()).collect();
        let seed = topology.seed;
        let about = format!("{shape} of {sizes:?} servers");
        let mut plan = Self::new(topology, about);
        for home in plan.topology.cluster_ids() {
            plan.add_own_streams(&mut rng, home);
        }
        for home in plan.topology.cluster_ids() {
            plan.add_mirror_and_sources(&mut rng, home);
        }
        let mut rng = Rng::new(seed).fork("more");
        for home in plan.topology.cluster_ids() {
            plan.add_mirrored_queues(&mut rng, home);
        }
        let has_gateways = plan.topology.links.iter().any(|link| link.kind == LinkKind::Gateway);
        if rng.below(2) == 0 && !has_gateways {
            plan.add_local_streams(&mut rng);
        }
        plan.set_sync_intervals(&mut Rng::new(seed).fork("flush"));
        plan
    }

    /// Gives a cluster its streams, a work queue and a bucket, and the applications that use them. Every
    /// cluster has its own subjects, so that no other one stores its messages.
    fn add_own_streams(&mut self, rng: &mut Rng, home: ClusterId) {
        let c = self.topology.clusters[home].name.clone();
        let a = format!("{c}-a");
        let b = format!("{c}-b");
        for name in [&a, &b] {
            self.client(&c, name, Role::Publisher, None);
        }
        let replicas = self.replicas(rng, home);
        self.stream(&a, format!(r#""name":"ORDERS-{c}","subjects":["{c}.o.>"]"#), replicas);
        self.stream(&a, format!(r#""name":"PLAIN-{c}","subjects":["{c}.p.>"]"#), 1);
        let replicas = self.replicas(rng, home);
        let tasks = format!(r#""name":"TASKS-{c}","subjects":["{c}.t"],"retention":"workqueue""#);
        self.stream(&a, tasks, replicas);
        for (client, subject) in
            [(&a, "o.a"), (&b, "o.a"), (&b, "o.b"), (&a, "p.a"), (&a, "t"), (&b, "t")]
        {
            self.publishes.push((client.clone(), format!("{c}.{subject}")));
        }
        let mode = if rng.below(2) == 0 { WorkerMode::Pull } else { WorkerMode::Queue };
        for n in 1..=1 + rng.below(3) {
            let worker = Worker {
                stream: format!("TASKS-{c}"),
                consumer: format!("workers-{c}"),
                mode,
                create: Some(Box::new(ConsumerDraft {
                    ack_wait: Some(Span::secs(3)),
                    ..ConsumerDraft::default()
                })),
                processing: rng.span(Span::millis(1), Span::millis(400)),
                crash: Ratio::percent(rng.below(10) as u32),
                nak: Ratio::percent(rng.below(20) as u32),
                batch: 1 + rng.below(4) as u32,
                max_in_hand: 8,
                ..Worker::default()
            };
            let behaviour = Some(Behaviour::Worker(Box::new(worker)));
            self.client(&c, &format!("{c}-w{n}"), Role::Worker, behaviour);
        }
        let replicas = self.replicas(rng, home) as u32;
        let bucket = format!("config-{c}");
        let config = Some(Box::new(Bucket { history: 64, replicas, ..Bucket::default() }));
        let call = Call::Kv(Box::new(Op { config, ..Op::new(OpKind::Add, &bucket) }));
        self.setup(&b, call);
        self.streams += 1;
        self.buckets.extend([(a, bucket.clone()), (b, bucket)]);
    }

    /// Gives a cluster a mirror and a stream with sources, with origins in any cluster.
    fn add_mirror_and_sources(&mut self, rng: &mut Rng, home: ClusterId) {
        let c = self.topology.clusters[home].name.clone();
        let client = format!("{c}-a");
        let origin = self.any_cluster(rng);
        let filter = ["", r#","filter_subject":"*.o.a""#][rng.below(2) as usize];
        let origin = self.origin("ORDERS", origin, home, filter);
        let replicas = self.replicas(rng, home);
        self.stream(&client, format!(r#""name":"MIRROR-{c}","mirror":{origin}"#), replicas);
        if rng.below(3) == 0 {
            let origin = format!(r#"{{"name":"MIRROR-{c}"}}"#);
            self.stream(&client, format!(r#""name":"AGAIN-{c}","mirror":{origin}"#), 1);
        }
        let mut sources = Vec::new();
        for origin in self.topology.cluster_ids() {
            if origin == home || rng.below(2) == 0 {
                sources.push(self.origin("ORDERS", origin, home, ""));
            }
            if rng.below(3) == 0 {
                let change =
                    r#","subject_transforms":[{"src":"*.p.>","dest":"plain.{{wildcard(1)}}.>"}]"#;
                sources.push(self.origin("PLAIN", origin, home, change));
            }
        }
        let sources = sources.join(",");
        let replicas = self.replicas(rng, home);
        let all = format!(r#""name":"ALL-{c}","subjects":["{c}.all"],"sources":[{sources}]"#);
        self.stream(&client, all, replicas);
        self.publishes.push((client, format!("{c}.all")));
    }

    /// Sometimes gives a cluster a work queue and an interest stream that are mirrored, here or in another
    /// cluster.
    fn add_mirrored_queues(&mut self, rng: &mut Rng, home: ClusterId) {
        let c = self.topology.clusters[home].name.clone();
        for (kind, retention) in [("QUEUE", "workqueue"), ("NEWS", "interest")] {
            if rng.below(3) > 0 {
                continue;
            }
            let client = format!("{c}-b");
            let subject = format!("{c}.{}", kind.to_ascii_lowercase());
            let config = format!(
                r#""name":"{kind}-{c}","subjects":["{subject}"],"retention":"{retention}""#
            );
            let replicas = self.replicas(rng, home);
            self.stream(&client, config, replicas);
            let to = self.any_cluster(rng);
            let origin = self.origin(kind, home, to, "");
            let replicas = self.replicas(rng, to);
            let maker = format!("{}-a", self.topology.clusters[to].name);
            self.stream(&maker, format!(r#""name":"{kind}-OF-{c}","mirror":{origin}"#), replicas);
            self.publishes.push((client, subject));
        }
    }

    /// Gives all clusters a stream with the same subjects, which no link forwards.
    fn add_local_streams(&mut self, rng: &mut Rng) {
        for link in &mut self.topology.links {
            for denied in [&mut link.deny_imports, &mut link.deny_exports] {
                denied.push("home.>".to_owned());
            }
        }
        for home in self.topology.cluster_ids() {
            let c = self.topology.clusters[home].name.clone();
            let client = format!("{c}-a");
            let replicas = self.replicas(rng, home);
            self.stream(&client, format!(r#""name":"HOME-{c}","subjects":["home.>"]"#), replicas);
            self.publishes.push((client, "home.x".to_owned()));
        }
    }

    /// Sets how often the disks of each cluster are flushed: every two minutes as usual, more often, or with
    /// every write.
    fn set_sync_intervals(&mut self, rng: &mut Rng) {
        for cluster in &mut self.topology.clusters {
            let sync_interval = [Span::ZERO, Span::secs(3), Span::secs(120)][rng.below(3) as usize];
            for server in &cluster.servers {
                let settings = cluster.settings.entry(server.clone()).or_default();
                settings.jetstream.get_or_insert_default().sync_interval = sync_interval;
            }
        }
    }

    /// Returns a random cluster.
    pub(crate) fn any_cluster(&self, rng: &mut Rng) -> ClusterId {
        ClusterId(rng.below(self.topology.clusters.len() as u64) as usize)
    }

    /// Returns the source configuration for a stream of cluster `origin_index`, as cluster `home`
    /// must name it.
    fn origin(&self, kind: &str, origin_index: ClusterId, home: ClusterId, more: &str) -> String {
        let Cluster { name: origin_name, domain, .. } = &self.topology.clusters[origin_index];
        let external = match domain {
            Some(other) if *domain != self.topology.clusters[home].domain => {
                format!(r#","external":{{"api":"$JS.{other}.API"}}"#)
            }
            _ => String::new(),
        };
        format!(r#"{{"name":"{kind}-{origin_name}"{external}{more}}}"#)
    }

    /// Returns the number of replicas: mostly three if there are servers for them.
    fn replicas(&self, rng: &mut Rng, home: ClusterId) -> usize {
        let servers = self.topology.clusters[home].servers.len();
        if servers >= 3 && rng.below(5) > 0 { 3 } else { 1 }
    }

    /// Adds a stream, which a client creates at the start.
    pub(crate) fn stream(&mut self, client: &str, config: String, replicas: usize) {
        let name = config.split('"').nth(3).unwrap_or_default();
        let body = format!(r#"{{{config},"num_replicas":{replicas}}}"#);
        self.setup(client, api(&format!("STREAM.CREATE.{name}"), &body));
        self.streams += 1;
    }

    /// Adds a call that a client makes at the start.
    pub(crate) fn setup(&mut self, client: &str, call: Call) {
        self.topology.setup.push(Setup { client: client.to_owned(), call });
    }

    fn client(&mut self, cluster: &str, name: &str, role: Role, behaviour: Option<Behaviour>) {
        let spec = ClientSpec { behaviour, ..ClientSpec::new(name, cluster, role) };
        self.topology.clients.push(spec);
    }
}

/// Returns all servers, as `cluster/server`.
pub(crate) fn server_names(topology: &Topology) -> Vec<String> {
    let clusters = topology.clusters.iter();
    clusters.flat_map(|c| c.servers.iter().map(|name| format!("{}/{name}", c.name))).collect()
}

/// Returns one to four clusters, each with its own domain.
fn clusters(rng: &mut Rng) -> Vec<Cluster> {
    let count = 1 + rng.below(4);
    let cluster = |n| {
        let size = SIZES[rng.below(SIZES.len() as u64) as usize];
        let servers: Vec<String> = (1..=size).map(|n| format!("n{n}")).collect();
        let name = format!("c{n}");
        let domain = Some(format!("c{n}"));
        Cluster { name, domain, servers, ..Topology::single("c", &["n"]).clusters[0].clone() }
    };
    (1..=count).map(cluster).collect()
}

/// Returns the network between two clusters.
pub(crate) fn distance(rng: &mut Rng) -> LinkSpec {
    let latency = rng.span(Span::millis(1), Span::millis(80));
    LinkSpec { jitter: Span::millis(rng.below(5)), ..LinkSpec::latency(latency) }
}

/// Returns the links: a hub with leaves, or a chain.
fn links(rng: &mut Rng, clusters: &[Cluster]) -> (&'static str, Vec<ClusterLink>) {
    let chain = rng.below(2) == 0;
    let mut links = Vec::new();
    for (n, leaf) in clusters.iter().enumerate().skip(1) {
        let hub = &clusters[if chain { n - 1 } else { 0 }];
        links.push(ClusterLink { link: distance(rng), ..ClusterLink::leaf(&leaf.name, &hub.name) });
    }
    (if chain { "chain" } else { "hub" }, links)
}
