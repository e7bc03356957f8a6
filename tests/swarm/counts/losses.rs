//! The record searches for lost messages only after the events that can change them. This checks it against a
//! search after every step, while messages and their copies are under way.

use std::collections::BTreeSet;

use windtunnel_console::Session;
use windtunnel_engine::kernel::{Machine, Rng, Span};
use windtunnel_engine::world::World;
use windtunnel_engine::world::results::Count;

use super::script::{REGIONS, Script, regions};
use crate::seeds::{run_all, seeds};

const DESIGN: &str = r#"
    nats stream add A --subjects a --replicas 3 --defaults
    cli-eu> nats stream add B --subjects b --max-msgs 12 --defaults
    nats stream add ALL --source A --source '{"name":"B","domain":"eu"}' --replicas 3 --defaults
    cli-ap> nats stream add M --mirror '{"name":"A","domain":"us"}' --defaults
    sleep 5"#;
const FAULTS: [&str; 5] =
    ["power-cut us", "power-cut eu", "power-cut us/n1", "crash us/n2 --lose-disk", "crash us/n3"];
const ROUNDS: usize = 3;

/// A script whose lines do not wait for each other.
struct Run<'a> {
    script: &'a mut Script,
    rng: Rng,
    /// The kinds of loss that have occurred.
    seen: BTreeSet<Count>,
}

impl Run<'_> {
    fn enter(&mut self, line: &str) {
        self.script.log += &format!("{line}\n");
        for input in Session::new("cli-us").enter(line, &self.script.world) {
            let _ = self.script.world.try_apply_input(&input);
            self.check();
        }
    }

    /// Publishes messages, some of which repeat earlier ones, with pauses of up to this length.
    fn publish(&mut self, count: usize, max_pause_ms: u64) {
        for _ in 0..count {
            let region = REGIONS[self.rng.below(3) as usize];
            let subject = ["a", "b"][self.rng.below(2) as usize];
            let id = self.rng.below(20);
            self.enter(&format!(
                "cli-{region}> nats req {subject} m{id} -H Nats-Msg-Id:{subject}{id}"
            ));
            let end = self.script.world.now() + Span::millis(self.rng.below(max_pause_ms));
            while self.script.world.next_at().is_some_and(|next| next <= end) {
                self.script.world.step();
                self.check();
            }
            self.script.world.idle_until(end);
        }
    }

    fn check(&mut self) {
        let world: &World = &self.script.world;
        for stream in world.streams() {
            let lost = world.lost_messages(&stream);
            for count in [Count::Lost, Count::LostButCopied] {
                let found = lost.iter().filter(|it| it.count == count).count() as u64;
                let recorded = world.harm_total(count, &stream.key());
                assert_eq!(recorded, found, "{count:?} in {} at {:?}", stream.name, world.now());
                if found > 0 {
                    self.seen.insert(count);
                }
            }
        }
    }
}

#[test]
fn the_record_has_each_loss_from_the_step_in_which_it_happens() {
    let begin = |seed| Script::new(regions(seed));
    let runs = run_all(&seeds(0..20, &[]), begin, |script| {
        script.run(DESIGN);
        let rng = Rng::new(script.world.topology().seed);
        let mut run = Run { script, rng, seen: BTreeSet::new() };
        for _ in 0..ROUNDS {
            run.publish(8, 60);
            let fault = FAULTS[run.rng.below(FAULTS.len() as u64) as usize];
            run.enter(&format!("fault {fault}"));
            run.publish(2, 1_000);
            run.enter("fault heal all");
            run.publish(15, 3_000);
        }
        Ok(run.seen)
    });
    let seen: BTreeSet<Count> = runs.into_iter().flatten().collect();
    assert_eq!(seen, BTreeSet::from([Count::Lost, Count::LostButCopied]));
}
