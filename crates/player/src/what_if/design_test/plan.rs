//! The faults that a design is tested with.

use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::world::faults::{CRASH, CUT, POWER_CUT};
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

/// Returns a run without a fault, and the loss of each region, each link and each leader, and a power cut in
/// each region.
pub(super) fn scenarios(world: &World) -> Vec<Scenario> {
    let topology = world.topology();
    let scenario = |label, fault| Scenario { label, detail: None, fault: Some(fault) };
    let mut all = vec![Scenario { label: "No fault".to_owned(), detail: None, fault: None }];
    for region in topology.clusters.iter().map(|it| &it.name) {
        all.push(scenario(format!("{region} goes down"), CRASH.at(region)));
    }
    for link in &topology.links {
        let label = format!("The link {} – {} is cut", link.from, link.to);
        all.push(scenario(label, CUT.between(&link.from, &link.to)));
    }
    // The loss of a region's only server has a row already.
    for (region, _) in topology.clusters_with_ids().filter(|(_, it)| it.servers.len() > 1) {
        for server in world.processes_of(region) {
            let led = led_by(world, server);
            if !led.is_empty() {
                let name = world.name(server);
                let detail = Some(format!("Leads {}", list(&led)));
                all.push(Scenario {
                    detail,
                    ..scenario(format!("{name} goes down"), CRASH.at(name))
                });
            }
        }
    }
    for region in topology.clusters.iter().map(|it| &it.name) {
        all.push(scenario(format!("{region} loses power"), POWER_CUT.at(region)));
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
