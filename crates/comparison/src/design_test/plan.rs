//! The faults that a design is tested with.

use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::world::faults::{DesignTestRows, DesignTestTargets, FAULTS, FaultKind};
use windtunnel_engine::world::{Input, World};
use windtunnel_text::list;

use super::services::durable_consumers;

/// One row of the test, before it is run.
#[derive(Debug, Clone)]
pub(super) struct Scenario {
    /// The fault in words.
    pub(super) label: String,
    /// What the server that it hits leads.
    pub(super) detail: Option<String>,
    /// `None` for the run that shows what the test's own messages do.
    pub(super) fault: Option<Input>,
}

/// Returns a run without a fault, and the runs that the rows of the faults ask for.
pub(super) fn scenarios(world: &World) -> Vec<Scenario> {
    let mut groups = Vec::new();
    for kind in FAULTS {
        groups.extend(kind.experiments.design_tests.iter().map(|rows| (kind, rows)));
    }
    groups.sort_by_key(|(_, rows)| rows.rank);
    let mut all = vec![Scenario { label: "No fault".to_owned(), detail: None, fault: None }];
    for (kind, rows) in groups {
        all.extend(scenarios_of_fault(world, kind, rows));
    }
    all
}

/// Returns a run with this fault for each of the targets that `rows` names.
fn scenarios_of_fault(
    world: &World,
    kind: &'static FaultKind,
    rows: &DesignTestRows,
) -> Vec<Scenario> {
    let topology = world.topology();
    let mut all = Vec::new();
    let mut add = |target: &str, detail, fault| {
        all.push(Scenario { label: rows.label.replace("{}", target), detail, fault: Some(fault) });
    };
    match rows.targets {
        DesignTestTargets::Regions => {
            for region in &topology.clusters {
                add(&region.name, None, kind.at(&region.name));
            }
        }
        DesignTestTargets::Links => {
            for link in &topology.links {
                add(
                    &format!("{} – {}", link.from, link.to),
                    None,
                    kind.between(&link.from, &link.to),
                );
            }
        }
        DesignTestTargets::Leaders => {
            // The loss of a region's only server has a row already.
            for (region, _) in topology.clusters_with_ids().filter(|(_, it)| it.servers.len() > 1) {
                for server in world.processes_of(region) {
                    let led = led_by(world, server);
                    if !led.is_empty() {
                        let name = world.name(server);
                        add(name, Some(format!("Leads {}", list(&led))), kind.at(name));
                    }
                }
            }
        }
    }
    all
}

/// Returns the names of all that a server leads.
fn led_by(world: &World, server: ProcId) -> Vec<String> {
    let mut led = Vec::new();
    for stream in world.streams().iter().filter(|it| it.leader() == Some(server)) {
        led.push(stream.name.to_string());
    }
    for consumer in durable_consumers(world).iter().filter(|it| it.leader() == Some(server)) {
        led.push(format!("the consumer {}", consumer.name));
    }
    if world.server(server).and_then(|it| it.meta()).is_some_and(|meta| meta.is_leader()) {
        led.push("the meta group".to_owned());
    }
    led
}
