//! Builds the application that a click adds, in the cluster and on the stream of the selection.

use windtunnel_console as console;
use windtunnel_engine::client::Behaviour;
use windtunnel_engine::world::{ClientSpec, ClusterId, World};
use windtunnel_query::Entity;

/// Returns a new application of this kind, near the selected thing.
pub fn new_app(world: &World, kind: &str, near: Option<&Entity>) -> Option<ClientSpec> {
    let cluster = near.and_then(|entity| cluster_of(world, entity)).unwrap_or(ClusterId::FIRST);
    let stream = match near.and_then(stream_of) {
        None if kind == "publisher" => newest_worker_stream(world, cluster),
        selected => selected,
    };
    console::new_app(world, kind, cluster, stream)
}

/// Returns the stream of the newest worker in a cluster: a new publisher should give it work.
fn newest_worker_stream(world: &World, cluster: ClusterId) -> Option<&str> {
    let local_apps = world.apps().filter(|app| world.cluster_of(*app) == Some(cluster));
    local_apps
        .filter_map(|app| match &**world.client(app)?.app()?.behaviour() {
            Behaviour::Worker(worker) => Some(worker.stream.as_str()),
            _ => None,
        })
        .last()
}

/// Returns the name of the stream that a thing is, or belongs to.
pub(crate) fn stream_of(entity: &Entity) -> Option<&str> {
    match entity {
        Entity::Stream { name, .. } => Some(name),
        Entity::Message { stream, .. } | Entity::Consumer { stream, .. } => Some(stream),
        _ => None,
    }
}

/// Returns the cluster that a thing is in.
pub(crate) fn cluster_of(world: &World, entity: &Entity) -> Option<ClusterId> {
    match entity {
        Entity::Cluster(cluster) => Some(*cluster),
        Entity::Server(process) | Entity::App(process) => world.cluster_of(*process),
        Entity::Link(a, _) => world.cluster_of(*a),
        _ => entity.stream().map(|(cluster, _)| cluster),
    }
}

#[cfg(test)]
mod tests {
    use windtunnel_engine::kernel::Span;
    use windtunnel_engine::world::Input;
    use windtunnel_engine::world::results::Count;
    use windtunnel_testing::worlds;

    use super::*;

    #[test]
    fn new_apps_fit_into_the_world_they_are_added_to() {
        let mut world = World::new(worlds::one_order()).expect("a valid world");
        for (kind, expected) in [
            ("publisher", r#""subject":"orders.new""#),
            ("worker", r#""stream":"ORDERS""#),
            ("subscriber", r#""core":{"subject":"orders.>""#),
        ] {
            let spec = new_app(&world, kind, None).expect(kind);
            let text = serde_json::to_string(&spec).unwrap();
            assert!(text.contains(expected), "{text}");
            assert_eq!(spec.name, format!("{kind}-1"));
            world.try_apply_input(&Input::AddClient(spec)).expect("possible");
        }
        let second = new_app(&world, "worker", None).expect("a worker");
        assert_eq!(second.name, "worker-2");
        let stream = Entity::Stream { cluster: ClusterId(0), name: "ORDERS".into() };
        let reader = new_app(&world, "subscriber", Some(&stream)).expect("a subscriber");
        let text = serde_json::to_string(&reader).unwrap();
        assert!(text.contains(r#""ordered":{"stream":"ORDERS""#), "{text}");
        assert!(new_app(&world, "broker", None).is_none());
    }

    #[test]
    fn two_counters_race_whenever_the_second_is_added() {
        for delay_millis in [100, 300, 500, 700, 900] {
            let mut world = World::new(worlds::config_bucket()).expect("a valid world");
            for wait in [delay_millis, 5_000] {
                let spec = new_app(&world, "counter", None).expect("a counter");
                world.try_apply_input(&Input::AddClient(spec)).expect("possible");
                world.run_until(world.now() + Span::millis(wait));
            }
            let refused = |name| Some(world.count_of(world.process(name)?, Count::Rejected));
            assert!(refused("counter-1").max(refused("counter-2")) > Some(0), "{delay_millis} ms");
        }
    }
}
