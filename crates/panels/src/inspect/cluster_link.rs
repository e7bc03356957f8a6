//! The common part of leaf links and gateways. The links between the servers of two clusters have one name
//! and one state, and are cut and healed together.

use windtunnel_engine::kernel::{Link, ProcId};
use windtunnel_engine::world::ClusterId;
use windtunnel_model::{Action, Badge, Fact, Inspection, Row, Tab, Tone};
use windtunnel_query::Entity;
use windtunnel_query::names::Names;

use super::link::{cut_action, flights, flights_table, heal_action};
use super::parts::{badge, facts, note, stat, table};

/// Two clusters with links between their servers.
#[derive(Clone, Copy)]
pub(super) struct ClusterPair<'a> {
    pub(super) names: Names<'a>,
    /// Their identifiers.
    pub(super) clusters: [ClusterId; 2],
}

impl<'a> ClusterPair<'a> {
    /// Returns whether two processes are servers, one of each cluster.
    pub(super) fn joins(self, a: ProcId, b: ProcId) -> bool {
        let world = self.names.world();
        if world.server(a).is_none() || world.server(b).is_none() {
            return false;
        }
        let [one, other] = self.clusters.map(Some);
        let homes = [world.home_of(a), world.home_of(b)];
        homes == [one, other] || homes == [other, one]
    }

    /// Returns the inspection of the gateway or leaf link, which was selected by two of its servers.
    pub(super) fn inspect(
        self,
        [a, b]: [ProcId; 2],
        overview: Vec<Fact>,
        connections: Vec<Row>,
        explanation: &str,
    ) -> Option<Inspection> {
        let world = self.names.world();
        let is_gateway = world.gateway_between(a, b).is_some();
        let (kind, name) = if is_gateway { ("gateway", "Gateway") } else { ("leaf link", "Link") };
        let flights = flights(self.names, |from, to| self.joins(from, to));
        let stats = vec![
            stat("latency", world.sim().link(a, b)?.spec.latency),
            stat("connections", connections.len()),
            stat("in flight", flights.len()),
        ];
        let columns = vec!["From", "To", "Remote interest"];
        let connections = table("Connections", columns, connections, "No connections.");
        let sections =
            vec![facts("", overview), connections, flights_table(flights), note(explanation)];
        let tabs = vec![Tab { name, sections }];
        let [one, other] = self.clusters.map(|cluster| self.names.cluster(cluster));
        let heading = Inspection::new(Entity::link(a, b), kind, format!("{one} – {other}"));
        Some(Inspection {
            badges: vec![self.state()],
            stats,
            tabs,
            actions: self.actions(),
            ..heading
        })
    }

    /// Returns the state of all their links, in a word or two.
    fn state(self) -> Badge {
        let links = self.links();
        match links.iter().filter(|link| link.is_faulty()).count() {
            0 => badge("open", Tone::Ack),
            _ if links.iter().all(|link| link.cut) => badge("cut", Tone::Fault),
            broken if broken == links.len() => badge("blocked", Tone::Fault),
            _ => badge("partly broken", Tone::Fault),
        }
    }

    /// Returns *Heal* if one of their links is broken, and *Cut* if one is not.
    fn actions(self) -> Vec<Action> {
        let [one, other] = self.clusters.map(|cluster| self.names.cluster(cluster));
        let links = self.links();
        let mut actions = Vec::new();
        if links.iter().any(|link| link.is_faulty()) {
            actions.push(heal_action(one, other));
        }
        if links.iter().any(|link| !link.is_faulty()) {
            actions.push(cut_action(one, other));
        }
        actions
    }

    /// Returns the links between their servers, without those of retired ones.
    fn links(self) -> Vec<&'a Link> {
        let world = self.names.world();
        let mut links = Vec::new();
        for ((a, b), link) in world.sim().links() {
            if self.joins(a, b) && !world.is_removed(a) && !world.is_removed(b) {
                links.push(link);
            }
        }
        links
    }
}
