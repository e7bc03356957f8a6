//! A leader steps down in favour of a server: the leader of the meta group, or that of a stream.

use crate::server::Condition;
use crate::world::NodeInput;

use super::{
    Example, Experiments, FaultIcon, FaultKind, FaultMenuTarget, FaultTarget, ValueKind, election,
};

/// A server takes over from a leader.
pub static TAKE_OVER: FaultKind = FaultKind {
    value_kind: ValueKind::Stream,
    notes: &[
        "If you name no stream, the meta leader steps down. If the server lags behind, another server",
        "takes over. Nothing happens if the server is already the leader, or if there is no leader.",
    ],
    icon: FaultIcon::Arrow,
    sentence: "{} is asked to take over as the leader {of}",
    menu_entries: &[FaultMenuTarget::MetaFollower.entry("Make it the meta leader")],
    limit: election::check_has_voters,
    examples: &[
        Example {
            command: "take-over us-east/n1",
            json: r#"{"input":"take_over","process":"us-east/n1","stream":null}"#,
            state: "",
        },
        Example {
            command: "take-over us-east/n3 ORDERS",
            json: r#"{"input":"take_over","process":"us-east/n3","stream":"ORDERS"}"#,
            state: "",
        },
    ],
    ..FaultKind::new(
        "take-over",
        "take_over",
        FaultTarget::SingleServer,
        "Make a leader step down in favour of a server",
        Experiments::NONE,
        |world, fault| {
            let to = world.find("server", fault.target_name())?;
            let cluster = world.cluster_of(to).unwrap_or_default();
            let stream = fault.stream.as_deref();
            let leader = match stream {
                Some(stream) => world.stream(cluster, stream).and_then(|view| view.leader()),
                None => world.meta_group(cluster).and_then(|group| group.leader),
            };
            let request = Condition::HandOver { stream: stream.map(Into::into), to };
            Ok(world.sim.input(leader.unwrap_or(to), NodeInput::Condition(request)))
        },
    )
};
