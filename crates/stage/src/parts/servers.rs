//! Servers: hexagons with their state and their crown. In an unfolded region, words and a row follow each.

use windtunnel_engine::kernel::{ProcId, ProcState};
use windtunnel_engine::world::ClusterId;
use windtunnel_engine::world::bucket::BucketKind;
use windtunnel_model::{Point, Rect, ServerHex, TextStyle, Tone};
use windtunnel_query::Entity;
use windtunnel_query::outages::faults::faults_besides_state;
use windtunnel_text::list;

use super::fault_mark::mark;
use super::{StageContext, plain, server_roles, stream_health};
use crate::layout::labels::{LabelPlacer, centred, fit, plate};

/// The size of the place for a crown or a cross.
const SIGN_WIDTH: f64 = 16.0;
const SIGN_HEIGHT: f64 = 12.0;

/// Draws all servers, cluster by cluster.
pub(super) fn draw(
    cx: StageContext<'_>,
    placer: &mut LabelPlacer,
    selection: Option<&Entity>,
) -> Vec<ServerHex> {
    let world = cx.world();
    let mut drawn = Vec::new();
    for ((id, cluster), layout) in world.topology().clusters_with_ids().zip(&cx.layout.clusters) {
        let is_hidden = layout.radius <= 0.0 || !plain::is_about_servers(cx, id);
        for (n, (name, centre)) in cluster.servers.iter().zip(&layout.servers).enumerate() {
            let Some(process) = world.process(&format!("{}/{name}", cluster.name)) else {
                continue;
            };
            let mut hex = hexagon(cx, id, process, *centre, layout.radius);
            hex.is_hidden = is_hidden;
            let mut of_replica = Vec::new();
            let mut has_unnamed_faults = mark(cx.names, cx.faults, process, 0.0).is_some();
            match layout.rows.get(n) {
                Some(row) => {
                    let role = server_roles::add(cx, id, *row, selection, &mut hex);
                    has_unnamed_faults &= !role.names_faults;
                    of_replica = role.details;
                }
                None if cluster.servers.len() == 1 || is_hidden => {}
                None => add_crown(cx, id, selection, &mut hex),
            }
            // That a server does not run is visible anyway.
            if has_unnamed_faults && hex.state == ProcState::Up && !is_hidden {
                let at = Point::new(centre.x, centre.y + (0.8 * hex.radius).max(14.0));
                hex.mark = Some(plate(at, "!", Tone::Fault));
            }
            placer.take(hex.rect());
            placer.take_labels(&hex.words);
            hex.details = details(cx, &hex, of_replica);
            hex.a11y = format!("server {}, {}", cx.names.name(process), hex.details.join(", "));
            drawn.push(hex);
        }
    }
    drawn
}

/// Returns a server's state, the drawn streams that it leads, its faults, and the words for its row.
fn details(cx: StageContext<'_>, hex: &ServerHex, of_replica: Vec<String>) -> Vec<String> {
    let mut details = vec![hex.state.name().to_owned()];
    let mut leads = Vec::new();
    for place in cx.placed.iter().filter(|it| it.stream.leader() == Some(hex.process)) {
        let bucket = place.stream.config().and_then(|config| BucketKind::from_config(config));
        leads.push(bucket.map_or_else(|| place.stream.name.to_string(), |it| it.name().to_owned()));
    }
    if !leads.is_empty() {
        details.push(format!("leader of {}", list(&leads)));
    }
    if hex.meta_leader {
        let of = if hex.in_super_cluster { " of the super-cluster" } else { "" };
        details.push(format!("meta leader{of}"));
    }
    // Faults are always spelled out here, even if the server's label has room only for a symbol.
    details.extend(faults_besides_state(cx.names, cx.faults, hex.process));
    details.extend(of_replica);
    details
}

/// Returns a server with its name and state. Its sign is above it.
fn hexagon(
    cx: StageContext<'_>,
    cluster: ClusterId,
    process: ProcId,
    centre: Point,
    radius: f64,
) -> ServerHex {
    let world = cx.world();
    let state = world.sim().state(process).unwrap_or(ProcState::Down);
    // A figure has no legend that could explain the star of the meta leader.
    let meta =
        if cx.is_figure { None } else { world.server(process).and_then(|server| server.meta()) };
    let entity = Entity::Server(process);
    let sign_y = centre.y - radius - SIGN_HEIGHT - 1.0;
    let name = fit(world.short_name(process), TextStyle::Mono, radius * 1.75);
    let tone = if state == ProcState::Up { Tone::Text } else { Tone::Muted };
    ServerHex {
        selected: cx.selected.is_focus(&entity),
        highlighted: cx.hovered.process(process),
        entity,
        process,
        cluster,
        full_name: world.name(process).into(),
        centre,
        radius,
        name: centred(name, Rect::around(centre, 0.0), TextStyle::Mono, tone),
        state,
        is_hidden: false,
        election: None,
        crowned: false,
        sign: Rect::new(centre.x - SIGN_WIDTH / 2.0, sign_y, SIGN_WIDTH, SIGN_HEIGHT),
        words: Vec::new(),
        cut_off: None,
        meta_leader: meta.is_some_and(|meta| meta.is_leader() && state != ProcState::Down),
        in_super_cluster: world.is_in_super_cluster(cluster),
        mark: None,
        details: Vec::new(),
        a11y: String::new(),
    }
}

/// Crowns a server of a folded region if it leads the region's only stream, or its selected stream or
/// consumer. The crowns of several streams would look like rival leaders.
fn add_crown(cx: StageContext<'_>, at: ClusterId, selection: Option<&Entity>, hex: &mut ServerHex) {
    let server = hex.process;
    let has_several = cx.streams.iter().filter(|it| it.cluster == at).count() > 1;
    let mut led_streams = cx.streams.iter().filter(|stream| {
        stream.leader() == Some(server) || stream_health::rivals(stream).contains(&server)
    });
    let leads =
        match selection {
            Some(
                Entity::Stream { cluster, name } | Entity::Message { cluster, stream: name, .. },
            ) if *cluster == at => led_streams.any(|stream| stream.name == name),
            // It is the consumer's own leader that delivers the messages.
            Some(Entity::Consumer { cluster, stream, name }) if *cluster == at => {
                let consumer = cx.world().consumer(at, stream, name);
                consumer.is_some_and(|it| it.leader() == Some(server))
            }
            _ => !has_several && led_streams.next().is_some(),
        };
    hex.crowned = leads && hex.state == ProcState::Up;
}
