//! Message loops, which the real server handles for ever. Here virtual time passes meanwhile, so that the
//! page does not hang and the user can stop them.

use windtunnel_engine::world::{Cluster, ClusterId, ClusterLink};

use super::*;

/// Returns the number of messages that a stream has ever stored.
fn stored(world: &World, name: &str) -> u64 {
    let view = world.stream(ClusterId(0), name).expect("a stream");
    view.best().expect("a copy").stream.store().last_seq()
}

#[test]
fn a_republish_loop_ends_at_the_header_size_limit() {
    let mut world = single_server();
    for (name, from, to) in [("A", "a.>", "b.>"), ("B", "b.>", "a.>")] {
        let republish = format!(r#""republish":{{"src":"{from}","dest":"{to}"}}"#);
        let config = format!(r#""name":"{name}","subjects":["{from}"],"max_msgs":10,{republish}"#);
        api(&mut world, &format!("STREAM.CREATE.{name}"), &config);
    }
    publish(&mut world, "a.x", "1");
    run_for(&mut world, Span::secs(1));
    // The real server stored 256 messages: each republish adds five headers, which are limited to 64 KiB.
    assert!((200..300).contains(&stored(&world, "A")), "{}", stored(&world, "A"));
}

#[test]
fn time_passes_while_a_message_redelivers_itself() {
    let mut world = single_server();
    api(&mut world, "STREAM.CREATE.S", r#""name":"S","subjects":["s.>"]"#);
    publish(&mut world, "s.a", "-NAK");
    create_consumer(&mut world, "");
    // The message is delivered to the subject on which it is acknowledged.
    let to = "$JS.ACK.S.C.1.1.1.1.0";
    let body = r#"{"batch":1000000000}"#;
    let pull = format!("PUB $JS.API.CONSUMER.MSG.NEXT.S.C {to} {}\r\n{body}\r\n", body.len());
    world.try_apply_input(&Input::Bytes { client: "c".to_owned(), bytes: pull.into() }).unwrap();
    let began = world.now();
    for _ in 0..20_000 {
        world.step();
    }
    assert!(world.now() > began + Span::millis(50), "{}", world.now().since(began));
    send(&mut world, "PING\r\n");
    api(&mut world, "STREAM.DELETE.S", "");
    run_for(&mut world, Span::secs(10));
}

#[test]
fn a_pull_request_ends_if_a_leaf_link_denies_its_reply_subject() {
    let cluster = |name: &str| Cluster {
        domain: Some(name.to_owned()),
        ..Cluster::new(name.to_owned(), vec!["n1".to_owned()])
    };
    let mut topology = Topology::single("hub", &["n1"]);
    topology.clusters = vec![cluster("hub"), cluster("leaf")];
    topology.links = vec![ClusterLink {
        deny_exports: vec!["in.>".to_owned()],
        ..ClusterLink::leaf("leaf", "hub")
    }];
    let mut world = World::new(topology).unwrap();
    for (client, cluster) in [("hub", "hub"), ("c", "leaf")] {
        world.try_apply_input(&Input::AddClient(ClientSpec::wire(client, cluster, None))).unwrap();
    }
    world.run_until(world.now() + Span::millis(100));
    let hello = "CONNECT {\"headers\":true,\"no_responders\":true}\r\nSUB in.x 1\r\n";
    world.try_apply_input(&Input::Bytes { client: "hub".to_owned(), bytes: hello.into() }).unwrap();
    send(&mut world, "CONNECT {\"headers\":true}\r\n");
    api(&mut world, "STREAM.CREATE.S", r#""name":"S","subjects":["s.>"]"#);
    publish(&mut world, "s.a", "1");
    create_consumer(&mut world, "");
    run_for(&mut world, Span::secs(1));
    send(&mut world, "PUB $JS.API.CONSUMER.MSG.NEXT.S.C in.x 11\r\n{\"batch\":5}\r\n");
    run_for(&mut world, Span::secs(10));
    let consumer = world.consumer(ClusterId(1), "S", "C").expect("a consumer");
    let best = consumer.replicas.first().expect("a copy");
    assert_eq!(best.consumer.waiting().count(), 0);
}
