//! Writes a design as a playground's file, with which an author can begin.

use windtunnel_console::{LineBuilder, example_subject};
use windtunnel_engine::client::Behaviour;
use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::nats::time::go_duration;
use windtunnel_engine::world::{ClusterId, ClusterLink, LinkKind, Role, World};
use windtunnel_samples::{Language, Snippet, code, shell};

use crate::assets::{self, Asset};

/// The subject of the button, if no stream has one that can stand in the file as it is.
const FALLBACK_SUBJECT: &str = "orders.new";

/// Returns the file of a playground that begins with the regions, streams, consumers and apps of a world.
pub fn playground(world: &World) -> String {
    let topology = world.topology();
    let regions =
        topology.clusters.iter().map(|it| format!("{}: {}", it.name, it.servers.join(" ")));
    let assets = assets::all(world);
    let creations = assets.iter().map(|asset| in_region(asset, &creation(asset, world), world));
    let seals = assets.iter().filter(|asset| asset.is_sealed).map(|asset| {
        let line = LineBuilder::new("nats stream seal --force").arg(&asset.stream).build();
        in_region(asset, &line, world)
    });
    let sections: [(&str, Vec<String>); 4] = [
        ("topology", regions.collect()),
        ("links", topology.links.iter().map(|link| link_line(link, world)).collect()),
        ("apps", world.apps().filter_map(|app| app_line(app, world)).collect()),
        ("setup", creations.chain(seals).collect()),
    ];
    let mut file =
        String::from("---\ntitle: My design\nsummary: Publish a message, and see where it goes.\n");
    for (key, lines) in sections.into_iter().filter(|(_, lines)| !lines.is_empty()) {
        file += &format!("{key}:\n  {}\n", lines.join("\n  "));
    }
    format!(
        "{file}---\n\nSay here what to try.\n\n```controls\nfield subject: Subject = {}\nbutton: Publish\n\
         do: nats pub -J {{subject}} 'message {{results published + 1}}'\nmain\n```\n",
        first_subject(world)
    )
}

/// Returns a link's line, with the latency that the link has now.
fn link_line(link: &ClusterLink, world: &World) -> String {
    let first_server = |name: &str| world.processes_of(world.cluster_id(name)?).next();
    let current = || world.sim().link(first_server(&link.from)?, first_server(&link.to)?);
    let latency = current().map_or(link.link.latency, |it| it.spec.latency);
    let mut line = format!("{} {}: {}", link.from, link.to, go_duration(latency.as_nanos()));
    if link.kind == LinkKind::Gateway {
        line += " gateway";
    }
    for (key, subjects) in
        [("deny-exports", &link.deny_exports), ("deny-imports", &link.deny_imports)]
    {
        if !subjects.is_empty() {
            line += &format!(" {key}={}", subjects.join(","));
        }
    }
    line
}

/// Returns the line of a built-in app, with the settings that differ from the defaults of its kind.
fn app_line(app: ProcId, world: &World) -> Option<String> {
    let spec = world.client_spec(app)?;
    if matches!(spec.role, Role::Console | Role::Wire | Role::Program) || world.is_removed(app) {
        return None;
    }
    let mut settings = Vec::new();
    let kind = if let Some(behaviour) = world.client(app)?.app().map(|app| app.behaviour()) {
        let defaults = Behaviour::from_kind(behaviour.kind()).ok()?;
        for name in behaviour.settings().iter().map(|setting| setting.name) {
            let value = behaviour.get(name).ok()?;
            // Without `every`, a publisher would have a button instead of a timer.
            if name == "every" || defaults.get(name).as_ref() != Ok(&value) {
                settings.push((name, value));
            }
        }
        // In a file, a worker creates its consumer unless this says otherwise.
        if matches!(&**behaviour, Behaviour::Worker(worker) if worker.create.is_none()) {
            settings.push(("create", "no".to_owned()));
        }
        behaviour.kind()
    } else if let Some((subject, text)) = spec.publishes.clone() {
        settings.extend([("subject", subject), ("text", text)]);
        "publisher"
    } else {
        "client"
    };
    let words = settings.iter().map(|(name, value)| format!(" {name}={}", shell::quote(value)));
    let region = world.cluster_name(app);
    Some(format!("{}: {region} {kind}{}", spec.name, words.collect::<String>()))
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
