//! The whole picture: three regions that store their own orders and mirror each other, and a hub that
//! collects all.

use serde::Serialize;

use windtunnel_engine::client::app_config::{Job, KvApp, Publisher, Source, Subscriber, Worker};
use windtunnel_engine::client::kv::{Bucket, Op, OpKind};
use windtunnel_engine::client::object::{Content, Op as ObjectOp};
use windtunnel_engine::client::{Behaviour, Call, Deliver, Dialect};
use windtunnel_engine::kernel::{LinkSpec, Span};
use windtunnel_engine::nats::api::{Discard, External, Retention, Storage, SubjectTransform};
use windtunnel_engine::nats::go_json::is_default;
use windtunnel_engine::world::{Cluster, ClusterLink};

use super::{ClientSpec, Role, Setup, Topology, app, client};

/// A region: its name, its short name, and its latency to the hub.
struct Region {
    name: &'static str,
    short: &'static str,
    hub_latency: Span,
    /// The interval between orders.
    order_interval: Span,
    /// The interval between tasks.
    task_interval: Span,
}

const REGIONS: [Region; 3] = [
    Region {
        name: "us-east",
        short: "us",
        hub_latency: Span::millis(40),
        order_interval: Span::millis(1_000),
        task_interval: Span::millis(1_500),
    },
    Region {
        name: "eu-west",
        short: "eu",
        hub_latency: Span::millis(15),
        order_interval: Span::millis(1_300),
        task_interval: Span::millis(1_900),
    },
    Region {
        name: "ap-south",
        short: "ap",
        hub_latency: Span::millis(60),
        order_interval: Span::millis(1_700),
        task_interval: Span::millis(2_300),
    },
];

/// The cluster that collects everything. It is also the hub: the regions reach each other through it.
const HUB: &str = "analytics";

/// The subjects that stay in the region in which they are published. Otherwise an order would be stored by
/// every region whose ORDERS stream has the subject, and acknowledged by each.
///
/// The subject of an ack names the stream and the consumer, but no domain, and these names are the same in
/// all regions. An ack that left its region would remove the task with that sequence from the other queues
/// too (the recorded case `domain-ack-crosses`).
const LOCAL_SUBJECTS: [&str; 3] = ["orders.>", "tasks.>", "$JS.ACK.TASKS.>"];

/// Returns three regions of three servers and a hub, with streams, buckets and applications in each.
pub fn whole_picture() -> Topology {
    let mut topology = Topology::single("us-east", &["n1", "n2", "n3"]);
    let template = topology.clusters[0].clone();
    let cluster = |name: &str, servers: Vec<String>| Cluster {
        name: name.to_owned(),
        domain: Some(name.to_owned()),
        servers,
        ..template.clone()
    };
    let regions = REGIONS.iter().map(|region| cluster(region.name, template.servers.clone()));
    let hub = cluster(HUB, vec!["n1".to_owned()]);
    topology.clusters = regions.chain([hub]).collect();
    let denied = || LOCAL_SUBJECTS.map(str::to_owned).to_vec();
    topology.links = REGIONS
        .iter()
        .map(|region| ClusterLink {
            link: LinkSpec::latency(region.hub_latency),
            deny_imports: denied(),
            deny_exports: denied(),
            ..ClusterLink::leaf(region.name, HUB)
        })
        .collect();
    topology.clients = REGIONS.iter().flat_map(apps).collect();
    topology.clients.extend([hub_reader("dashboard", "ORDERS-GLOBAL"), console(HUB)]);
    topology.setup = setup();
    topology
}

/// Returns the name of the console in a cluster.
fn console_of(cluster: &str) -> String {
    if cluster == "us-east" { "cli".to_owned() } else { format!("cli-{cluster}") }
}

fn console(cluster: &str) -> ClientSpec {
    let server = if cluster == HUB { "n1" } else { "n2" };
    client(&console_of(cluster), cluster, server, Role::Console)
}

/// Returns the applications of a region: one that publishes orders, one that publishes tasks, two workers,
/// one that reads the configuration, and the console.
fn apps(region: &Region) -> Vec<ClientSpec> {
    let Region { name, short, order_interval, task_interval, .. } = region;
    let shop = Publisher {
        subject: "orders.{{Cycle standard standard premium}}.new".to_owned(),
        text: format!("{{\"{short}\":{{{{Count}}}}}}"),
        every: *order_interval,
        ..Publisher::default()
    };
    let desk = Publisher {
        subject: "tasks.{{Cycle resize mail bill}}".to_owned(),
        text: "{\"task\":{{Count}}}".to_owned(),
        every: *task_interval,
        message_ids: true,
        ..Publisher::default()
    };
    let worker = |n: u32, server: &str| {
        let settings = Worker { processing: Span::secs(2), create: None, ..Worker::default() };
        app(&format!("worker-{short}-{n}"), name, server, Behaviour::Worker(Box::new(settings)))
    };
    let config = KvApp { key: "db.>".to_owned(), ..KvApp::new(Job::Config) };
    let mut apps = vec![
        app(&format!("shop-{short}"), name, "n1", Behaviour::Publisher(Box::new(shop))),
        app(&format!("desk-{short}"), name, "n3", Behaviour::Publisher(Box::new(desk))),
        worker(1, "n1"),
        worker(2, "n2"),
        app(&format!("api-{short}"), name, "n3", Behaviour::Kv(Box::new(config))),
        console(name),
    ];
    if *name == "us-east" {
        apps.push(ClientSpec {
            publishes: Some(("$KV.config.db.host".to_owned(), "db-{{Count}}.internal".to_owned())),
            ..client("admin", name, "n2", Role::Publisher)
        });
    }
    apps
}

/// Returns an application that reads all messages of a stream of the hub.
fn hub_reader(name: &str, stream: &str) -> ClientSpec {
    let source = Source::Ordered {
        stream: stream.to_owned(),
        filters: Vec::new(),
        deliver: Deliver::All,
        pull: false,
    };
    let subscriber = Subscriber { source, ..Subscriber::default() };
    app(name, HUB, "n1", Behaviour::Subscriber(Box::new(subscriber)))
}

/// Returns the setup steps, each by the console of its own region.
fn setup() -> Vec<Setup> {
    let mut setup = Vec::new();
    for Region { name, .. } in &REGIONS {
        setup.push(stream(name, &Stream::replicated("ORDERS", &["orders.>"])));
        let retention = Retention::WorkQueue;
        setup
            .push(stream(name, &Stream { retention, ..Stream::replicated("TASKS", &["tasks.>"]) }));
        let workers = super::consumer_request("TASKS", "workers");
        setup.push(api(name, "CONSUMER.CREATE.TASKS.workers", &workers));
    }
    let first = &REGIONS[0];
    setup.push(bucket(first.name, Bucket { history: 5, ..Bucket::default() }));
    let values = [("db.host", "db-0.internal"), ("db.port", "5432"), ("log.level", "info")];
    for (key, value) in values {
        let put = Op::key(OpKind::Put, "config", key).value(value);
        setup.push(setup_call(first.name, Call::Kv(Box::new(put))));
    }
    let assets = Stream {
        allow_rollup_hdrs: true,
        allow_direct: true,
        discard: Discard::New,
        ..Stream::replicated("OBJ_assets", &["$O.assets.C.>", "$O.assets.M.>"])
    };
    setup.push(stream(first.name, &assets));
    let motd =
        ObjectOp::put("assets", "motd.txt", Content::Text("Store files as messages.\n".into()));
    setup.push(setup_call(first.name, Call::Object(Box::new(motd))));
    for region in &REGIONS {
        for origin in REGIONS.iter().filter(|origin| origin.name != region.name) {
            let name = format!("ORDERS-{}", origin.short.to_ascii_uppercase());
            setup.push(mirror(region.name, &name, "ORDERS", origin.name));
        }
        if region.name != first.name {
            let mirrored = Bucket {
                history: 5,
                mirror: "config".to_owned(),
                mirror_domain: first.name.to_owned(),
                ..Bucket::default()
            };
            setup.push(bucket(region.name, mirrored));
            setup.push(mirror(region.name, "OBJ_assets", "OBJ_assets", first.name));
        }
    }
    let source = |Region { name, short, .. }: &Region| {
        let src = "orders.>".to_owned();
        let dest = format!("{short}.orders.>");
        Origin {
            subject_transforms: vec![SubjectTransform { src, dest }],
            ..Origin::external("ORDERS", name)
        }
    };
    let sources = REGIONS.iter().map(source).collect();
    setup.push(stream(HUB, &Stream { name: "ORDERS-GLOBAL", sources, ..Stream::default() }));
    let filter_subject = "*.orders.premium.>";
    let sources = vec![Origin { name: "ORDERS-GLOBAL", filter_subject, ..Origin::default() }];
    setup.push(stream(HUB, &Stream { name: "HIGH-VALUE-ORDERS", sources, ..Stream::default() }));
    setup
}

/// The request for a stream. Unlike `StreamConfig` it has only what this world sets, as a person would write
/// it.
#[derive(Default, Serialize)]
struct Stream<'a> {
    name: &'a str,
    storage: Storage,
    #[serde(skip_serializing_if = "is_default")]
    subjects: &'a [&'a str],
    #[serde(skip_serializing_if = "is_default")]
    retention: Retention,
    #[serde(skip_serializing_if = "is_default")]
    num_replicas: u32,
    #[serde(skip_serializing_if = "is_default")]
    allow_rollup_hdrs: bool,
    #[serde(skip_serializing_if = "is_default")]
    allow_direct: bool,
    #[serde(skip_serializing_if = "is_default")]
    discard: Discard,
    #[serde(skip_serializing_if = "Option::is_none")]
    mirror: Option<Origin<'a>>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    sources: Vec<Origin<'a>>,
}

impl<'a> Stream<'a> {
    fn replicated(name: &'a str, subjects: &'a [&'a str]) -> Self {
        Self { name, subjects, num_replicas: 3, ..Self::default() }
    }
}

/// A mirror or source in such a request.
#[derive(Default, Serialize)]
struct Origin<'a> {
    name: &'a str,
    #[serde(skip_serializing_if = "str::is_empty")]
    filter_subject: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    external: Option<External>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    subject_transforms: Vec<SubjectTransform>,
}

impl<'a> Origin<'a> {
    fn external(name: &'a str, domain: &str) -> Self {
        let external = External { api: format!("$JS.{domain}.API"), ..External::default() };
        Self { name, external: Some(external), ..Self::default() }
    }
}

fn setup_call(cluster: &str, call: Call) -> Setup {
    Setup { client: console_of(cluster), call }
}

fn api(cluster: &str, subject: &str, body: &str) -> Setup {
    let subject = format!("$JS.API.{subject}");
    setup_call(cluster, Call::Api { subject, body: body.to_owned() })
}

fn stream(cluster: &str, config: &Stream<'_>) -> Setup {
    let body = serde_json::to_string(config).unwrap_or_default();
    api(cluster, &format!("STREAM.CREATE.{}", config.name), &body)
}

fn mirror(cluster: &str, name: &str, origin: &str, domain: &str) -> Setup {
    let mirror = Some(Origin::external(origin, domain));
    stream(cluster, &Stream { mirror, ..Stream::replicated(name, &[]) })
}

fn bucket(cluster: &str, config: Bucket) -> Setup {
    let config = Some(Box::new(Bucket { replicas: 3, direct: true, ..config }));
    // As the nats command does: the Python client does not know mirrored buckets.
    let dialect = Dialect::Go;
    setup_call(
        cluster,
        Call::Kv(Box::new(Op { config, dialect, ..Op::new(OpKind::Add, "config") })),
    )
}
