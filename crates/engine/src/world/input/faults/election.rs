//! Common parts of the faults that rig a Raft group's next election: each member gets an [`ElectionBias`].

use crate::jetstream::raft::ElectionBias;
use crate::kernel::{EventId, ProcId};
use crate::server::Condition;
use crate::world::input::apply::last_event;
use crate::world::{InputError, NodeInput, World};

use super::{Fault, FaultKind};

/// Sets the bias of the next election on all servers of a cluster.
pub(super) fn apply(
    world: &mut World,
    cluster: &str,
    fault: &Fault,
    bias: impl Fn(ProcId) -> ElectionBias,
) -> Result<EventId, InputError> {
    let mut event = last_event(world);
    for server in world.voters(cluster, fault.stream.as_deref())? {
        let stream = fault.stream.as_deref().map(Into::into);
        let bias = Some(bias(server));
        let input = NodeInput::Condition(Condition::ElectionBias { stream, bias });
        event = world.sim.input(server, input);
    }
    Ok(event)
}

/// Checks that the fault's stream, if it names one, is replicated in the cluster of its server.
pub(super) fn check_has_voters(world: &World, fault: &Fault) -> Result<(), InputError> {
    let cluster = world.cluster_name(world.find("server", fault.target_name())?);
    world.voters(&cluster, fault.stream.as_deref()).map(|_| ())
}

/// Returns a fault for each Raft group member whose bias is `wanted`. `target` names the member's server or
/// its cluster; equal faults are merged.
pub(super) fn active(
    kind: &'static FaultKind,
    world: &World,
    wanted: ElectionBias,
    target: impl Fn(ProcId) -> String,
) -> Vec<Fault> {
    let mut faults = Vec::new();
    for (process, _, server) in world.servers() {
        let of_streams = server.streams().filter_map(|(name, hosted)| {
            let (_, member) = hosted.group.as_ref()?;
            Some((Some(name.to_string()), member.raft.bias()?))
        });
        // If the meta group has a bias, all groups have it, which the stream `None` stands for.
        let biases: Vec<_> = match server.meta().and_then(|meta| meta.bias()) {
            Some(bias) => vec![(None, bias)],
            None => of_streams.collect(),
        };
        for (stream, bias) in biases {
            let fault = Fault { stream, ..kind.fault(vec![target(process)], Fault::NO_VALUE) };
            if bias == wanted && !faults.contains(&fault) {
                faults.push(fault);
            }
        }
    }
    faults
}
