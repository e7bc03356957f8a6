//! Streams with schedules, times to live and `max_age` under random faults. Near and distant deadlines come
//! in any order, and none may stay overdue.

use windtunnel_engine::client::{Call, Draft};
use windtunnel_engine::kernel::{Rng, Span};
use windtunnel_engine::nats::time::rfc3339;
use windtunnel_engine::server::{Note, Removal};
use windtunnel_engine::world::Input;
use windtunnel_testing::seeds::are_default;

use crate::cluster::one_cluster;
use crate::plan::Plan;
use crate::seeds::{run_all, seeds};
use crate::storm::Storm;

/// The number of seeds that the test command runs.
const SEEDS: u64 = 12;

const CLIENT: &str = "a";

fn plan(seed: u64) -> Plan {
    let mut rng = Rng::new(seed).fork("plan");
    let servers = [1, 3, 3][rng.below(3) as usize];
    let max_age = Span::secs([0, 4, 3_600][rng.below(3) as usize]);
    let markers = Span::secs([0, 0, 2][rng.below(3) as usize]);
    let about = format!("stream on {servers} servers, max_age {max_age}, markers for {markers}");
    let mut plan = Plan::new(one_cluster(seed, servers, &[CLIENT]), about);
    let config = format!(
        r#""name":"S","subjects":["s.>"],"allow_msg_schedules":true,"allow_msg_ttl":true,
        "max_age":{},"subject_delete_marker_ttl":{}"#,
        max_age.as_nanos(),
        markers.as_nanos()
    );
    plan.stream(CLIENT, config, servers);
    plan.publishes = vec![(CLIENT.to_owned(), "s.plain".to_owned())];
    Plan { actions: 60, act, disks: Vec::new(), ..plan }
}

/// Publishes a message with a deadline, or injects a fault. Clock faults are left out, since timers ignore
/// them.
fn act(storm: &mut Storm) {
    let seconds = storm.one_of(&[1, 2, 5, 20, 600]);
    match storm.rng.below(16) {
        0..=2 => {
            let at = storm.cluster.world.now() + Span::secs(seconds);
            storm.schedule(format!("@at {}", rfc3339(at)));
        }
        3 => storm.schedule(format!("@every {seconds}s")),
        4..=5 => storm.publish_with("s.short", vec![("Nats-TTL", format!("{seconds}s"))]),
        6 => storm.publish_with("s.kept", vec![("Nats-TTL", "never".to_owned())]),
        7 => storm.ask(CLIENT, "STREAM.LEADER.STEPDOWN.S", ""),
        8 => storm.crash_cluster(),
        9..=10 => storm.apply_input(Input::HealAll),
        _ => storm.break_something(),
    }
}

impl Storm {
    /// Publishes a schedule, which may replace an earlier one.
    fn schedule(&mut self, pattern: String) {
        let subject = format!("s.schedule.{}", self.rng.below(4));
        let target = "s.target".to_owned();
        let mut headers = vec![("Nats-Schedule", pattern), ("Nats-Schedule-Target", target)];
        if self.rng.below(2) == 0 {
            // Otherwise `max_age` ends most schedules early.
            headers.push(("Nats-TTL", "never".to_owned()));
        }
        self.publish_with(&subject, headers);
    }

    fn publish_with(&mut self, subject: &str, headers: Vec<(&str, String)>) {
        let headers = headers.into_iter().map(|(name, value)| (name.to_owned(), value)).collect();
        let message = Draft { subject: subject.to_owned(), headers, ..Draft::default() };
        let call = Call::JsPublish { message, count: 1, retries: 2, timeout: None };
        self.apply_input(Input::Call { client: CLIENT.to_owned(), call });
    }
}

#[test]
fn every_world_with_deadlines_meets_them() {
    let seeds = seeds(0..SEEDS, &[]);
    let begin = |seed| Storm::new(plan(seed));
    let counts = run_all(&seeds, begin, |storm| {
        storm.run()?;
        let is_scheduled =
            |note: &Note| matches!(note, Note::Stored { subject, .. } if &**subject == "s.target");
        let is_expiry = |note: &Note| matches!(note, Note::Removed { reason: Removal::Age, .. });
        Ok((storm.cluster.count_notes(is_scheduled), storm.cluster.count_notes(is_expiry)))
    });
    // Worlds in which nothing comes due would prove nothing.
    let scheduled: usize = counts.iter().map(|(scheduled, _)| scheduled).sum();
    let expired: usize = counts.iter().map(|(_, expired)| expired).sum();
    if are_default() {
        assert!(scheduled.min(expired) > seeds.len(), "{scheduled} scheduled, {expired} expired");
    }
}
