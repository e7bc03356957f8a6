//! The servers that a stream may live on: those of one cluster that have the tags of its placement, and
//! the storage that it reserves.

use std::collections::BTreeSet;
use std::fmt;

use crate::kernel::ProcId;
use crate::nats::api::{ApiError, Refusal, StreamConfig};

use super::Cluster;

/// The reasons why servers were not chosen for a stream.
#[derive(Debug, Default)]
pub(super) struct Rejections<'a> {
    /// True if a cluster has enough servers, but no quorum of them is up.
    pub(super) offline: bool,
    /// True if a server lacked the storage that the stream reserves.
    lacks_storage: bool,
    /// The highest number of eligible servers in any one cluster.
    eligible: u64,
    /// Tags that a server lacked.
    missing: BTreeSet<&'a str>,
    /// Tags that a server had, and must not have.
    excluded: BTreeSet<&'a str>,
}

impl fmt::Display for Rejections<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("no suitable peers for placement")?;
        if self.offline {
            f.write_str(", peer offline")?;
        }
        if self.lacks_storage {
            f.write_str(", insufficient storage")?;
        }
        for (what, tags) in [("not matched", &self.missing), ("excluded", &self.excluded)] {
            if !tags.is_empty() {
                let tags: Vec<&str> = tags.iter().copied().collect();
                write!(f, ", tags {what} ['{}']", tags.join("', '"))?;
            }
        }
        Ok(())
    }
}

impl Rejections<'_> {
    /// Returns the error for a stream that cannot be placed.
    pub(super) fn error(&self, config: &StreamConfig) -> ApiError {
        let replicas = config.num_replicas.unsigned_abs();
        if self.offline || self.lacks_storage || self.eligible >= replicas {
            return ApiError::no_peers(self);
        }
        let placement = Some(self.to_string());
        Refusal::TooFewServers { servers: self.eligible, replicas, placement }.into()
    }
}

impl Cluster {
    /// Returns the clusters that a stream may go to, best first: the one that its placement names, or else
    /// all, beginning with that of the server which got the request.
    pub(super) fn clusters_for<'a>(
        &'a self,
        config: &'a StreamConfig,
        asker: ProcId,
    ) -> Vec<&'a str> {
        match config.placement.as_ref().filter(|placement| !placement.cluster.is_empty()) {
            Some(placement) => vec![placement.cluster.as_str()],
            None => self.config.clusters_near(asker),
        }
    }

    /// Returns the servers of a cluster that match the tags of a stream's placement, in any letter case. A
    /// tag that begins with `!` excludes the servers that have it. Each other server is rejected at the first
    /// tag that it does not match. So is one without the storage for the stream's `max_bytes`.
    pub(super) fn candidates<'a>(
        &self,
        cluster: &str,
        config: &'a StreamConfig,
        rejections: &mut Rejections<'a>,
    ) -> Vec<ProcId> {
        let wanted = config.placement.as_ref().map_or(&[][..], |placement| &placement.tags);
        let matches = |server: &ProcId| {
            let own = self.config.tags.get(server).map_or(&[][..], Vec::as_slice);
            let has = |tag: &str| own.iter().any(|own| own.eq_ignore_ascii_case(tag));
            for tag in wanted {
                match tag.strip_prefix('!') {
                    Some(tag) if has(tag) => rejections.excluded.insert(tag),
                    None if !has(tag) => rejections.missing.insert(tag.as_str()),
                    _ => continue,
                };
                return false;
            }
            true
        };
        let mut eligible: Vec<ProcId> = self.config.servers_in(cluster).filter(matches).collect();
        if config.max_bytes > 0 {
            let matching = eligible.len();
            let assignments = self.proposed_assignments();
            eligible.retain(|server| self.has_storage(*server, config, &assignments));
            rejections.lacks_storage |= eligible.len() < matching;
        }
        rejections.eligible = rejections.eligible.max(eligible.len() as u64);
        eligible
    }
}
