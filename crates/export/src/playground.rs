//! Writes a design as a playground's file, with which an author can begin.

use windtunnel_console::{LineBuilder, example_subject};
use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::world::{ClientSpec, ClusterId, ClusterLink, Topology, World};
use windtunnel_samples::{Language, Snippet, code};

use crate::assets::{self, Asset};
use crate::front_matter;

/// The subject of the button, if no stream has one that can stand in the file as it is.
const FALLBACK_SUBJECT: &str = "orders.new";

/// Returns the file of a playground that begins with the regions, streams, consumers and apps of a world.
pub fn playground(world: &World) -> String {
    let topology = world.topology();
    let links = topology.links.iter().map(|link| current_link(link, world));
    let apps = world.apps().filter_map(|app| current_app(app, world));
    let design = Topology { links: links.collect(), clients: apps.collect(), ..topology.clone() };
    let assets = assets::all(world);
    let creations = assets.iter().map(|asset| in_region(asset, &creation(asset, world), world));
    let seals = assets.iter().filter(|asset| asset.is_sealed).map(|asset| {
        let line = LineBuilder::new("nats stream seal --force").arg(&asset.stream).build();
        in_region(asset, &line, world)
    });
    let setup: Vec<String> = creations.chain(seals).collect();
    let file = format!(
        "---\ntitle: My design\nsummary: Publish a message, and see where it goes.\n{}",
        front_matter::design(&design, &setup)
    );
    format!(
        "{file}---\n\nSay here what to try.\n\n```controls\nfield subject: Subject = {}\nbutton: Publish\n\
         do: nats pub -J {{subject}} 'message {{results published + 1}}'\nmain\n```\n",
        first_subject(world)
    )
}

/// Returns a link with the latency that it has now.
fn current_link(link: &ClusterLink, world: &World) -> ClusterLink {
    let first_server = |name: &str| world.processes_of(world.cluster_id(name)?).next();
    let current = || world.sim().link(first_server(&link.from)?, first_server(&link.to)?);
    ClusterLink { link: current().map_or(link.link, |it| it.spec), ..link.clone() }
}

/// Returns an app with the region and the settings that it has now, and without a preferred server.
fn current_app(app: ProcId, world: &World) -> Option<ClientSpec> {
    if world.is_removed(app) {
        return None;
    }
    Some(ClientSpec {
        cluster: world.cluster_name(app),
        server: None,
        behaviour: world.client(app)?.app().map(|app| (**app.behaviour()).clone()),
        ..world.client_spec(app)?.clone()
    })
}

/// Returns the command that creates an asset: that of *Code* if it is a single line, or else the request.
fn creation(asset: &Asset, world: &World) -> String {
    let cluster =
        world.topology().cluster(asset.cluster).map(|it| it.name.clone()).unwrap_or_default();
    let stream = asset.stream.clone();
    let snippet = match (&asset.consumer, stream.strip_prefix("KV_"), stream.strip_prefix("OBJ_")) {
        (Some(name), ..) => Snippet::Consumer { cluster, stream, name: name.clone() },
        (None, Some(bucket), _) => Snippet::Bucket { cluster, bucket: bucket.to_owned() },
        (None, _, Some(store)) => Snippet::Store { cluster, store: store.to_owned() },
        (None, None, None) => Snippet::Stream { cluster, name: stream },
    };
    let sample = code(&snippet, world, None).map(|it| it.text_within(Language::Cli, usize::MAX));
    if let Some(sample) = sample
        && let [line] = sample.lines().collect::<Vec<_>>()[..]
        && !asset.is_sealed
    {
        return line.to_owned();
    }
    let config: serde_json::Value = serde_json::from_str(&asset.json).unwrap_or_default();
    let (subject, body) = match &asset.consumer {
        None => (format!("$JS.API.STREAM.CREATE.{}", asset.stream), config),
        Some(name) => (
            format!("$JS.API.CONSUMER.CREATE.{}.{name}", asset.stream),
            serde_json::json!({ "stream_name": asset.stream, "config": config }),
        ),
    };
    LineBuilder::new("nats request").template_arg(&subject).template_arg(&body.to_string()).build()
}

/// Returns a line for the console of an asset's region.
fn in_region(asset: &Asset, line: &str, world: &World) -> String {
    match world.topology().cluster(asset.cluster) {
        Some(region) if asset.cluster != ClusterId::FIRST => format!("cli-{}> {line}", region.name),
        _ => line.to_owned(),
    }
}

/// Returns a subject that a stream of the first region stores.
fn first_subject(world: &World) -> String {
    let streams = world.streams();
    let own = streams.iter().filter(|view| view.cluster == ClusterId::FIRST);
    let mut subjects = own.flat_map(|view| view.subjects()).map(|it| example_subject(it));
    let is_plain = |it: &String| it.chars().all(|c| c.is_alphanumeric() || "._-".contains(c));
    subjects.find(is_plain).unwrap_or_else(|| FALLBACK_SUBJECT.to_owned())
}
