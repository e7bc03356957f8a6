//! Denied subjects stay in their cluster: if all links of a cluster deny a subject, a stream there only has
//! messages that were published there.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::Violation;
use windtunnel_engine::kernel::EventId;
use windtunnel_engine::nats::protocol::ClientOp;
use windtunnel_engine::nats::subject::matches;
use windtunnel_engine::server::Frame;
use windtunnel_engine::world::{ClusterId, EventKind, Topology, World};

/// A message published by a client: cluster, subject and text.
type Published = (ClusterId, Arc<str>, Vec<u8>);

/// Watches the trace of one world and remembers the published messages that must stay in their cluster.
#[derive(Debug, Clone, Default)]
pub struct DeniedSubjects {
    published: BTreeSet<Published>,
    /// The subjects and texts of messages that no link denied at the time. A link may deny them later.
    unrestricted: BTreeSet<(Arc<str>, Vec<u8>)>,
    next_event: u64,
}

impl DeniedSubjects {
    /// Reads the events since the last call.
    pub fn watch(&mut self, world: &World) {
        let trace = world.sim().trace();
        let from = std::mem::replace(&mut self.next_event, trace.len());
        for event in trace.since(EventId(from)) {
            let EventKind::Sent { frame: Frame::Client(ClientOp::Pub(message)), .. } = &event.kind
            else {
                continue;
            };
            let cluster = world.cluster_of(event.place).unwrap_or(ClusterId(0));
            if is_denied(world.topology(), cluster, &message.subject) {
                let subject = Arc::clone(&message.subject);
                self.published.insert((cluster, subject, message.payload.to_vec()));
            } else if !message.subject.starts_with("$JS.") {
                self.unrestricted.insert((Arc::clone(&message.subject), message.payload.to_vec()));
            }
        }
    }

    /// Checks that no stream has such a message from another cluster. Mirrors and sources are left out:
    /// they get their messages over the API, which is not denied.
    ///
    /// # Errors
    /// [`Violation::DeniedSubjectCrossed`].
    pub fn none_crossed_a_link(&self, world: &World) -> Result<(), Violation> {
        for view in world.streams() {
            let config = view.config();
            if config.is_none_or(|config| config.mirror.is_some() || !config.sources.is_empty()) {
                continue;
            }
            for replica in &view.replicas {
                for message in replica.stream.store().iter_from(0) {
                    if is_denied(world.topology(), view.cluster, &message.subject)
                        && !self.may_be_in(view.cluster, &message.subject, &message.payload)
                    {
                        let stream = Arc::clone(view.name);
                        let server = replica.server;
                        return Err(Violation::DeniedSubjectCrossed {
                            stream,
                            server,
                            seq: message.seq,
                        });
                    }
                }
            }
        }
        Ok(())
    }

    /// Returns whether a message was published in this cluster, or while its subject was not denied.
    fn may_be_in(&self, cluster: ClusterId, subject: &Arc<str>, text: &[u8]) -> bool {
        self.published.contains(&(cluster, Arc::clone(subject), text.to_vec()))
            || self.unrestricted.contains(&(Arc::clone(subject), text.to_vec()))
    }
}

/// Returns whether a cluster has links, and all of them deny a subject in both directions.
fn is_denied(topology: &Topology, cluster: ClusterId, subject: &str) -> bool {
    let Some(cluster) = topology.cluster(cluster) else { return false };
    let denies = |list: &[String]| list.iter().any(|pattern| matches(pattern, subject));
    let links = || topology.links.iter().filter(|link| link.other_end(&cluster.name).is_some());
    links().count() > 0 && links().all(|it| denies(&it.deny_imports) && denies(&it.deny_exports))
}

#[cfg(test)]
mod tests {
    use super::*;
    use windtunnel_engine::world::ClusterLink;

    #[test]
    fn a_subject_is_denied_if_all_links_deny_it() {
        let cluster = |name: &str| Topology::single(name, &["n"]).clusters[0].clone();
        let mut topology = Topology::single("a", &["n"]);
        topology.clusters.extend([cluster("b"), cluster("c")]);
        assert!(!is_denied(&topology, ClusterId(0), "home.x"), "without links nothing is denied");
        let home = vec!["home.>".to_owned()];
        let deny_imports = home.clone();
        let deny_exports = home;
        topology.links =
            vec![ClusterLink { deny_imports, deny_exports, ..ClusterLink::leaf("b", "a") }];
        assert_eq!(
            [0, 1, 2].map(|n| is_denied(&topology, ClusterId(n), "home.x")),
            [true, true, false]
        );
        assert!(!is_denied(&topology, ClusterId(0), "away.x"));
        topology.links.push(ClusterLink::leaf("c", "a"));
        assert!(!is_denied(&topology, ClusterId(0), "home.x"), "the other link carries it");
    }

    #[test]
    fn records_the_cluster_in_which_a_message_was_published() {
        let mut home = DeniedSubjects::default();
        home.published.insert((ClusterId(1), "home.x".into(), b"one".to_vec()));
        assert!(home.may_be_in(ClusterId(1), &"home.x".into(), b"one"));
        assert!(!home.may_be_in(ClusterId(0), &"home.x".into(), b"one"));
        assert!(!home.may_be_in(ClusterId(1), &"home.x".into(), b"two"));
    }
}
