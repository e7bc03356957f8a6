//! The flows of a world. A flow is a stream that copies nothing, and everything downstream of it.

use windtunnel_engine::world::{StreamName, StreamView, World};
use windtunnel_lesson::with_copies;

/// A stream with all its copies, direct or not. Flows overlap where a stream has several sources.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Flow {
    /// The stream at which it begins.
    pub root: StreamName,
    /// The name of the root, as `CLUSTER/STREAM` if another flow's root has the same name.
    pub name: String,
    /// The root, then the copies. Each comes after the first of its origins.
    pub streams: Vec<StreamName>,
}

/// Returns the flows of a world, sorted by the names and clusters of their roots.
///
/// Every stream is in at least one. So a copy whose origins do not exist begins a flow too, and so does the
/// first of some streams that copy only from each other.
pub fn flows(world: &World) -> Vec<Flow> {
    let streams = world.streams();
    let mut candidates: Vec<&StreamView<'_>> = streams.iter().collect();
    candidates.sort_by_key(|it| (it.origins().next().is_some(), it.subjects().is_empty()));
    let copies: Vec<_> = streams.iter().filter(|it| it.origins().next().is_some()).collect();
    let mut flows: Vec<Flow> = Vec::new();
    for stream in candidates {
        let root = StreamName { cluster: stream.cluster, name: stream.name.clone() };
        if flows.iter().any(|flow| flow.streams.contains(&root)) {
            continue;
        }
        let is_root = |it: &StreamView<'_>| it.cluster == root.cluster && *it.name == root.name;
        let others = copies.iter().copied().filter(|it| !is_root(it));
        let members = with_copies(world, std::iter::once(stream).chain(others), is_root);
        // An earlier candidate may turn out to be downstream of this one.
        flows.retain(|flow| !members.contains(&flow.root));
        flows.push(Flow { name: root.name.to_string(), root, streams: members });
    }
    flows.sort_by(|a, b| (&a.name, a.root.cluster).cmp(&(&b.name, b.root.cluster)));
    for namesakes in flows.chunk_by_mut(|a, b| a.name == b.name).filter(|it| it.len() > 1) {
        for flow in namesakes {
            if let Some(cluster) = world.topology().cluster(flow.root.cluster) {
                flow.name = format!("{}/{}", cluster.name, flow.name);
            }
        }
    }
    flows
}
