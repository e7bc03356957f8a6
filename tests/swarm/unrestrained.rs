//! Unrestrained faults: streams and consumers are created, deleted and moved meanwhile, or disks are lost and
//! power fails anywhere, even everywhere at once. Data may be lost then, in real clusters too. But when all
//! is healed, everything that still exists must be available again soon.
//!
//! A storm never has both moves and lost disks: if the members of a group change and then forget the change
//! with their disks, they wait for servers that are no longer members. Raft relies on members that keep what
//! they have confirmed, and healing servers and links cannot restore that.

use std::sync::Arc;

use windtunnel_engine::kernel::Span;
use windtunnel_engine::nats::api::{StreamConfig, to_json_text};
use windtunnel_engine::world::faults::{CRASH, LOSE_DISK, PAUSE, POWER_CUT, STOP};
use windtunnel_engine::world::{ClusterId, Input};
use windtunnel_testing::check::{Violation, time_has_not_overshot};

use crate::storm::Storm;

impl Storm {
    /// Runs random faults, then heals everything.
    pub(crate) fn run_unrestrained(&mut self) -> Result<(), Violation> {
        self.publish();
        self.run_for_unchecked(Span::secs(2))?;
        let moves = self.rng.below(2) == 0;
        for _ in 0..self.plan.actions {
            match self.rng.below(3) {
                0 => self.break_anything(!moves),
                1 => self.manage(moves),
                _ => self.act(),
            }
            let span = self.random_pause();
            self.run_for_unchecked(span)?;
        }
        self.apply_input(Input::HealAll);
        // Sometimes links stay slow and lossy.
        if self.rng.below(4) > 0 {
            self.restore_links();
        }
        self.recover(Self::run_for_unchecked)
    }

    /// Lets time pass without checking the properties of data.
    fn run_for_unchecked(&mut self, span: Span) -> Result<(), Violation> {
        let end = self.cluster.world.now() + span;
        self.cluster.world.run_until(end);
        self.reasons.check(&self.cluster.world);
        time_has_not_overshot(end, self.cluster.world.now())
    }

    /// Injects a fault into a server or a whole cluster.
    fn break_anything(&mut self, may_lose_data: bool) {
        let clusters = self.plan.topology.clusters.iter().map(|cluster| cluster.name.clone());
        let cluster_names: Vec<String> = clusters.collect();
        let process =
            if self.rng.below(4) == 0 { self.one_of(&cluster_names) } else { self.server() };
        let input = match self.rng.below(6) {
            0 if may_lose_data => CRASH.set(process, LOSE_DISK),
            1..=2 if may_lose_data => POWER_CUT.at(process),
            3 => STOP.at(process),
            4 => PAUSE.at(process),
            _ => Input::Restart { process },
        };
        self.apply_input(input);
    }

    /// Sends a random request to the API; if `moves`, sometimes one that moves replicas to other servers.
    fn manage(&mut self, moves: bool) {
        let views = self.cluster.world.streams();
        let streams: Vec<(ClusterId, Arc<StreamConfig>)> = views
            .iter()
            .filter_map(|view| Some((view.cluster, Arc::clone(view.config()?))))
            .collect();
        if streams.is_empty() {
            return;
        }
        let (at, config) = self.one_of(&streams);
        let stream = &config.name;
        let cluster = &self.plan.topology.clusters[at];
        let client = format!("{}-a", cluster.name);
        let servers = cluster.servers.clone();
        let replicas = 1 + self.rng.below(4);
        let consumer = self.one_of(&["one", "two"]);
        let (what, body) = match self.rng.below(12) {
            0..=2 if moves => {
                let config = StreamConfig { num_replicas: replicas as i64, ..(*config).clone() };
                (format!("STREAM.UPDATE.{stream}"), to_json_text(&config))
            }
            3 if moves => {
                let peer = self.one_of(&servers);
                (format!("STREAM.PEER.REMOVE.{stream}"), format!(r#"{{"peer":"{peer}"}}"#))
            }
            0..=4 => (format!("STREAM.LEADER.STEPDOWN.{stream}"), String::new()),
            5..=8 => {
                let config = format!(
                    r#"{{"durable_name":"{consumer}","ack_policy":"explicit","num_replicas":{replicas}}}"#
                );
                let body = format!(r#"{{"stream_name":"{stream}","config":{config}}}"#);
                (format!("CONSUMER.DURABLE.CREATE.{stream}.{consumer}"), body)
            }
            9 => (format!("CONSUMER.DELETE.{stream}.{consumer}"), String::new()),
            10 => (format!("CONSUMER.LEADER.STEPDOWN.{stream}.{consumer}"), String::new()),
            _ => (format!("STREAM.DELETE.{stream}"), String::new()),
        };
        self.ask(&client, &what, &body);
    }
}
