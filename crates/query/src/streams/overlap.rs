//! Streams in different JetStream domains that store the same publish. Within a domain the servers refuse
//! overlapping subjects; across a leaf link nothing checks them.

use windtunnel_engine::nats::subject::{is_subset, overlaps};
use windtunnel_engine::world::{ClusterId, ClusterLink, LinkKind, StreamView, World};

/// The subjects of buckets, which servers never send over a leaf link between domains.
const BUCKET_SUBJECTS: &str = "$KV.>";

/// Another stream that stores publishes of a stream as well.
#[derive(Debug, Clone)]
pub struct Overlap<'a> {
    /// The stream that gets the same publishes over the link.
    pub other: StreamView<'a>,
    /// The subjects that both have: the narrower of the two patterns.
    pub subject: &'a str,
    /// A leaf link that carries them.
    pub link: &'a ClusterLink,
}

/// Returns the streams that store publishes of this one as well, as long as all links are up.
pub fn overlaps_of<'a>(
    world: &'a World,
    streams: &[StreamView<'a>],
    stream: &StreamView<'a>,
) -> Vec<Overlap<'a>> {
    let overlap_with = |other: &StreamView<'a>| {
        let pairs =
            stream.subjects().iter().flat_map(|a| other.subjects().iter().map(move |b| (a, b)));
        let both = pairs.filter(|(a, b)| overlaps(a, b));
        let narrower = both.map(|(a, b)| if is_subset(b, a) { b } else { a });
        narrower.filter(|subject| !is_subset(subject, BUCKET_SUBJECTS)).find_map(|subject| {
            let link = shared_leaf_link(world, subject, [stream.cluster, other.cluster])?;
            Some(Overlap { other: other.clone(), subject, link })
        })
    };
    streams
        .iter()
        .filter(|other| other.cluster != stream.cluster)
        .filter_map(overlap_with)
        .collect()
}

/// Returns a leaf link over which a publish from some cluster reaches both clusters in `ends`.
fn shared_leaf_link<'a>(
    world: &'a World,
    subject: &str,
    ends: [ClusterId; 2],
) -> Option<&'a ClusterLink> {
    let clusters = world.topology().cluster_ids();
    ends.into_iter().chain(clusters).find_map(|from| {
        let reached = reached_clusters(world, subject, from);
        let [a, b] = ends.map(|end| reached.iter().find(|(cluster, _)| *cluster == end));
        a?.1.or(b?.1)
    })
}

/// Returns the clusters that a publish in the cluster `from` reaches, each with the last leaf link that it
/// crosses.
pub(crate) fn reached_clusters<'a>(
    world: &'a World,
    subject: &str,
    from: ClusterId,
) -> Vec<(ClusterId, Option<&'a ClusterLink>)> {
    let denies = |patterns: &[String]| patterns.iter().any(|denied| is_subset(subject, denied));
    let mut reached = vec![(from, None)];
    let mut visited = 0;
    while let Some(&(at, last_leaf_link)) = reached.get(visited) {
        visited += 1;
        for link in world.topology().links.iter().filter(|link| !denies(&link.deny_imports)) {
            let next = match (world.cluster_id(&link.from), world.cluster_id(&link.to)) {
                (Some(leaf), Some(hub)) if leaf == at && !denies(&link.deny_exports) => hub,
                (Some(leaf), Some(hub)) if hub == at => leaf,
                _ => continue,
            };
            if reached.iter().all(|(cluster, _)| *cluster != next) {
                let leaf_link =
                    if link.kind == LinkKind::Leaf { Some(link) } else { last_leaf_link };
                reached.push((next, leaf_link));
            }
        }
    }
    reached
}
