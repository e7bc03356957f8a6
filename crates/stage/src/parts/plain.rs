//! The plain picture of a figure. It has apps, streams and messages. Servers and routine status lines appear
//! only if the file asks for them, or if a fault concerns them.
//!
//! A console has no card, unless the file draws `api` or has no other app. An app that writes only when a
//! control is pressed has its arrow from the start, because the stage gets the controls' calls.

use windtunnel_engine::client::Activity;
use windtunnel_engine::kernel::{ProcId, ProcState};
use windtunnel_engine::world::ClusterId;
use windtunnel_model::{ClusterPanel, Health, Point, TextStyle, Tone};
use windtunnel_query::apps::holding::Holding;
use windtunnel_query::outages::faults::faults_besides_state;
use windtunnel_text::list;

use super::app_words::has_no_result;
use super::context::StageContext;
use super::places::AppPlace;
use crate::layout::Framing;
use crate::layout::labels::{LabelPlacer, fit, plate};

/// The distance between the places that are tried for the plate with the faults of servers.
const SEARCH_STEP: f64 = 6.0;
/// The width that such a plate has beyond its text.
const PLATE_PADDING: f64 = 16.0;

/// Returns whether the servers of a region, and the replicas on them, are a topic of the picture.
pub(super) fn is_about_servers(cx: StageContext<'_>, cluster: ClusterId) -> bool {
    match cx.layout.clusters[cluster].framing {
        Framing::Foldable | Framing::Fixed => true,
        Framing::Named | Framing::Frameless => !server_faults(cx, cluster).is_empty(),
    }
}

/// Describes what is wrong with the servers of a region and with the links between them: "n2 is down".
fn server_faults(cx: StageContext<'_>, cluster: ClusterId) -> Vec<String> {
    let world = cx.world();
    let servers: Vec<ProcId> = world.processes_of(cluster).collect();
    let name = |server: &ProcId| world.short_name(*server).to_owned();
    let mut faults = Vec::new();
    for state in [ProcState::Down, ProcState::Paused] {
        let affected = servers.iter().filter(|it| world.sim().state(**it) == Some(state));
        let names: Vec<String> = affected.map(name).collect();
        match names.as_slice() {
            [] => {}
            [only] => faults.push(format!("server {only} is {}", state.name())),
            several => faults.push(format!("servers {} are {}", list(several), state.name())),
        }
    }
    for (n, server) in servers.iter().enumerate() {
        let own = faults_besides_state(cx.names, cx.faults, *server);
        faults.extend(own.iter().map(|fault| format!("{}: {fault}", name(server))));
        for other in servers.iter().skip(n + 1) {
            if world.is_cut_off(*server, *other) {
                faults.push(format!("link {}–{} is broken", name(server), name(other)));
            }
        }
    }
    faults
}

/// Adds a plate with the faults of a region's servers, if they have no place and nothing else tells of them.
pub(super) fn add_server_faults(
    cx: StageContext<'_>,
    cluster: ClusterId,
    panel: &mut ClusterPanel,
    placer: &mut LabelPlacer,
) {
    let layout = &cx.layout.clusters[cluster];
    let is_told = layout.framing == Framing::Named
        && panel.health != Health::Well
        && (panel.note.is_some() || panel.warning.is_some());
    if layout.radius > 0.0 || is_told {
        return;
    }
    let faults = server_faults(cx, cluster);
    let Some(first) = faults.first() else { return };
    let area = panel.rect;
    let text = |text: &str| fit(text, TextStyle::SmallMono, area.w - PLATE_PADDING);
    let brief = match faults.len() - 1 {
        0 => first.trim_start_matches("servers ").trim_start_matches("server ").to_owned(),
        more => format!("{first}, +{more}"),
    };
    // The plate of a region that is down is solid.
    let tone = if panel.health == Health::Dark { Tone::OnMark } else { Tone::Fault };
    let at_origin = |words: &str| plate(Point::default(), &text(words), tone);
    let free = [faults.join(" · "), brief.clone()].iter().find_map(|words| {
        let pill = at_origin(words);
        if pill.label.text != *words {
            return None;
        }
        let half = Point::new(pill.rect.w / 2.0, pill.rect.h / 2.0);
        let ys = std::iter::successors(Some(area.y + half.y), |y| Some(y + SEARCH_STEP));
        let xs = [area.x + half.x, area.right() - half.x, area.centre().x];
        let places =
            ys.take_while(|y| *y < area.bottom()).flat_map(|y| xs.map(|x| Point::new(x, y)));
        places.map(|at| pill.moved(at)).find(|pill| placer.is_free(&pill.rect))
    });
    // A fault is never left out, so without a free place it stands on the upper edge.
    let pill =
        free.unwrap_or_else(|| at_origin(&brief).moved(Point::new(area.centre().x, area.y + 1.0)));
    placer.take(pill.rect);
    panel.warning = Some(pill);
}

/// Returns whether a figure leaves out an app's status, because it says only that the app works as usual.
pub(super) fn hides_status(cx: StageContext<'_>, place: &AppPlace) -> bool {
    let world = cx.world();
    if !cx.is_figure || cx.draw.status || world.app_outage(place.process).is_some() {
        return false;
    }
    let Some(client) = world.client(place.process) else { return false };
    let has_arrow = !place.uses.writes.is_empty() || place.uses.reads.is_some();
    match client.activity() {
        // Without an arrow, only the status says what the app is for.
        Some(Activity::Idle | Activity::Publishing { .. }) => has_arrow,
        Some(_) => false,
        None => {
            !matches!(place.holding, Some(Holding::Object(_)))
                && has_no_result(world, place.process)
        }
    }
}
