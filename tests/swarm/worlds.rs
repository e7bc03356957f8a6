//! The playgrounds and the test worlds, under random faults. The seeds take
//! turns among them.
//!
//! The load is that of their own apps, and more of the writes that their buttons and setups make. All
//! properties apply to all of these worlds.

use windtunnel_engine::client::{Behaviour, Call, kv};
use windtunnel_engine::world::{Input, Setup, Topology, World};
use windtunnel_lesson::{Lesson, playground};
use windtunnel_testing::check::Violation;
use windtunnel_testing::seeds::are_default;
use windtunnel_testing::worlds;

use crate::plan::Plan;
use crate::seeds::{run_all, seeds};
use crate::storm::Storm;

/// The number of seeds that `cargo xtask test --full` runs for each world.
const SEEDS_PER_WORLD: u64 = 20;

/// The number of messages after which the publishers of these worlds have used all their subjects.
const SUBJECT_CYCLE: u64 = 3;

/// Returns the name and the first state of every test world, and of every listed playground.
fn built_in_worlds() -> Vec<(String, World)> {
    let mut worlds = Vec::new();
    for named in worlds::ALL {
        worlds.push((format!("world {}", named.name), World::new((named.topology)()).unwrap()));
    }
    for published in playground::ALL {
        let lesson = Lesson::parse(published.file, published.text).unwrap();
        worlds.push((format!("playground {}", published.title()), lesson.initial_world().unwrap()));
    }
    worlds
}

/// Plans faults of all kinds for a world, which starts again with this seed.
fn plan(name: &str, world: &World, seed: u64) -> Plan {
    let topology = Topology { seed, ..world.topology().clone() };
    let mut publishes = Vec::new();
    let mut buckets = Vec::new();
    for client in &topology.clients {
        if let Some((subject, _)) = &client.publishes {
            publishes.push((client.name.clone(), subject.clone()));
        }
        if let Some(Behaviour::Publisher(publisher)) = &client.behaviour {
            let subjects = publisher.first_subjects(&client.name, SUBJECT_CYCLE);
            publishes.extend(subjects.map(|subject| (client.name.clone(), subject)));
        }
    }
    for Setup { client, call } in &topology.setup {
        match call {
            Call::JsPublish { message, .. } => {
                publishes.push((client.clone(), message.subject.clone()));
            }
            Call::Kv(op) if op.act == kv::OpKind::Put => {
                buckets.push((client.clone(), op.bucket.clone()));
                publishes.push((client.clone(), format!("$KV.{}.{}", op.bucket, op.key)));
            }
            _ => {}
        }
    }
    publishes.sort();
    publishes.dedup();
    Plan {
        publishes,
        buckets,
        streams: world.streams().len(),
        act: Storm::act_or_use_objects,
        once_healed: Storm::stop_publishers,
        ..Plan::new(topology, name.to_owned())
    }
}

impl Storm {
    /// Sometimes repeats a call of the setup to an object store; otherwise publishes or injects a fault.
    fn act_or_use_objects(&mut self) {
        let setup = self.plan.topology.setup.iter();
        let calls: Vec<Setup> =
            setup.filter(|step| matches!(step.call, Call::Object(_))).cloned().collect();
        if calls.is_empty() || self.rng.below(4) > 0 {
            return self.act();
        }
        let Setup { client, call } = self.one_of(&calls);
        self.apply_input(Input::Call { client, call });
    }

    /// Switches off the apps that publish by themselves, so that the world can come to rest.
    fn stop_publishers(&mut self) {
        for client in self.plan.topology.clients.clone() {
            if let Some(Behaviour::Publisher(_)) = client.behaviour {
                let setting = "running".to_owned();
                let value = "off".to_owned();
                self.apply_input(Input::ChangeSetting { client: client.name, setting, value });
            }
        }
    }
}

#[test]
#[ignore = "a sweep: run it with --ignored"]
fn every_world_of_the_page_survives_its_faults() {
    let worlds = built_in_worlds();
    let count = worlds.len() as u64;
    let begin = |seed| {
        let (name, world) = &worlds[(seed % count) as usize];
        Storm::new(plan(name, world, seed))
    };
    let seeds = seeds(0..windtunnel_testing::sweep_size(SEEDS_PER_WORLD) * count, &[]);
    let acknowledged = run_all(&seeds, begin, |storm| {
        storm.run()?;
        Ok(storm.acknowledged())
    });
    // Worlds in which nothing gets through would prove nothing.
    let sum: usize = acknowledged.iter().sum();
    if are_default() {
        assert!(sum > 20 * seeds.len(), "only {sum} acknowledged");
    }
}

#[test]
fn an_ack_that_removes_a_task_in_another_domain_is_found() {
    let mut topology = worlds::whole_picture();
    for link in &mut topology.links {
        for denied in [&mut link.deny_imports, &mut link.deny_exports] {
            denied.retain(|subject| !subject.starts_with("$JS.ACK."));
        }
    }
    let world = World::new(topology).unwrap();
    let found = (0..SEEDS_PER_WORLD)
        .find_map(|seed| Storm::new(plan("whole picture", &world, seed)).run().err());
    assert!(matches!(found, Some(Violation::TaskLost { .. })), "{found:?}");
}
