//! Applications move between regions, and the page tells what a failover has cost.

use windtunnel_engine::client::{Call, Draft};
use windtunnel_model::{Section, Sign};
use windtunnel_panels::inspect;
use windtunnel_testing::worlds::two_regions;

use super::*;

/// Returns the world of two regions with a single server in each, which is quick.
fn small_two_regions() -> World {
    let mut topology = two_regions();
    for cluster in &mut topology.clusters {
        cluster.servers.truncate(1);
    }
    topology.clients.retain(|client| client.name != "reports");
    for client in &mut topology.clients {
        client.server = None;
    }
    topology.setup.clear();
    World::new(topology).unwrap()
}

/// Returns the name of the server that an app is connected to.
fn server<'a>(world: &'a World, app: &str) -> Option<&'a str> {
    let client = world.client(world.process(app)?)?;
    Some(world.name(client.connection().connected_to()?))
}

/// Returns the counts of `Count::FAILOVER`, in that order.
fn failover_counts(world: &World) -> [u64; 4] {
    let results = world.results();
    Count::FAILOVER.map(|count| results.count(count))
}

/// Returns the marked sequences of each stream on the stage.
fn marked_sequences(world: &World) -> Vec<Vec<u64>> {
    let stage = Player::new(world.clone()).stage();
    let seqs = |row: &StreamRow| {
        let mut seqs: Vec<u64> =
            row.cells.iter().filter(|cell| cell.differs).map(|cell| cell.seq).collect();
        seqs.sort_unstable();
        assert_eq!(row.a11y.contains(" differ"), !seqs.is_empty(), "{}", row.a11y);
        assert!(seqs.is_empty() || stage.legend.signs.contains(&Sign::Differs));
        seqs
    };
    stage.stream_rows.iter().map(seqs).collect()
}

/// Returns a world in which the mirror has the orders 1 to 3 of 5, its origin is down, and it is promoted.
/// The worker has finished this many.
fn promoted(finished: u64) -> World {
    let mut world = small_two_regions();
    let off = "app set mailer running off";
    type_lines(
        &mut world,
        &[
            "stream add ORDERS --subjects orders.> --defaults",
            r#"web> nats stream add ORDERS --mirror '{"name":"ORDERS","domain":"us-east"}' --defaults"#,
            "app add worker mailer --cluster us-east --set stream=ORDERS --set processing=10ms",
        ],
    );
    for n in 1..=5 {
        if n == finished + 1 {
            type_lines(&mut world, &[off]);
        }
        if n == 4 {
            type_lines(&mut world, &["fault cut us-east eu-west"]);
        }
        type_lines(&mut world, &[&format!("checkout> nats pub -J orders.new us-{n}")]);
    }
    let promote = "web> nats stream edit ORDERS --no-mirror --subjects orders.> -f";
    type_lines(&mut world, &["fault dark us-east", promote]);
    world
}

#[test]
fn an_app_of_a_dark_region_is_moved_by_pointing() {
    let mut player = Player::new(small_two_regions());
    let captions = player.run(&["fault dark us-east"]);
    assert!(captions[0].0.contains("crash"), "{captions:?}");
    let checkout = player.world().process("checkout").unwrap();
    let line = player.open_form(&Entity::App(checkout), "Move to another region", &[]).line();
    assert_eq!(line, "app move checkout eu-west");
    let captions = player.run(&[&line]);
    assert_eq!(captions[0].0, "checkout moves to eu-west.");
    assert_eq!(server(player.world(), "checkout"), Some("eu-west/n1"));
    let stage = player.stage();
    let pill = stage.apps.iter().find(|pill| pill.process == checkout).unwrap();
    let [old, new] = [0, 1].map(|n| stage.clusters[n].rect.centre().distance(pill.rect.centre()));
    assert!(new < old, "it is drawn with its new cluster");
}

#[test]
fn an_app_falls_back_by_itself_over_the_link_between_the_regions() {
    let mut world = small_two_regions();
    type_lines(&mut world, &["app move checkout --fallback eu-west"]);
    assert_eq!(server(&world, "checkout"), Some("us-east/n1"));
    type_lines(&mut world, &["fault dark us-east", "fault restart us-east"]);
    assert_eq!(server(&world, "checkout"), Some("eu-west/n1"), "it does not come back");
    let [checkout, far] = ["checkout", "eu-west/n1"].map(|name| world.process(name).unwrap());
    assert_eq!(
        (world.home_of(checkout), world.cluster_of(checkout)),
        (Some(ClusterId(0)), Some(ClusterId(1)))
    );
    let latency = |world: &World| world.sim().link(checkout, far).unwrap().spec.latency;
    assert_eq!(latency(&world), Span::millis(45));
    type_lines(&mut world, &["checkout> nats stream add HERE --subjects here --defaults"]);
    assert!(world.stream(ClusterId(1), "HERE").is_some());

    for fault in ["fault cut us-east eu-west", "fault partition eu-west us-east"] {
        let mut world = world.clone();
        type_lines(&mut world, &[fault]);
        assert_eq!(server(&world, "checkout"), Some("us-east/n1"), "{fault}");
        type_lines(&mut world, &["fault heal eu-west us-east"]);
        assert_eq!(world.faults(), []);
    }
    type_lines(&mut world, &["link us-east eu-west --latency 80ms"]);
    assert_eq!(latency(&world), Span::millis(80));
    type_lines(&mut world, &["app move checkout eu-west"]);
    assert_eq!(latency(&world), Span::micros(200));
}

#[test]
fn a_fallback_behind_a_cut_is_out_of_reach_until_the_app_moves_there() {
    let mut world = small_two_regions();
    type_lines(&mut world, &["fault cut us-east eu-west", "app move checkout --fallback eu-west"]);
    type_lines(&mut world, &["fault dark us-east"]);
    assert_eq!(server(&world, "checkout"), None);
    type_lines(
        &mut world,
        &["fault crash checkout", "app move checkout eu-west", "fault restart checkout"],
    );
    assert_eq!(server(&world, "checkout"), Some("eu-west/n1"));
    let fallbacks = vec!["eu-west".to_owned()];
    let twice =
        Input::MoveClient { client: "web".to_owned(), cluster: "eu-west".to_owned(), fallbacks };
    assert!(world.check(&twice).unwrap_err().to_string().contains("already"));
}

#[test]
fn orders_are_marked_as_left_behind_until_they_are_recovered() {
    let left_behind = |world: &World| -> Vec<u64> {
        let stage = Player::new(world.clone()).stage();
        true_picture::check_cells_and_badges(world, &stage).unwrap();
        let cells = stage.stream_rows.iter().flat_map(|row| &row.cells);
        cells.filter(|cell| cell.harm == Some(Count::LeftBehind)).map(|cell| cell.seq).collect()
    };
    let mut world = promoted(5);
    assert_eq!(left_behind(&world), [4, 5]);

    let source = r#"{"name":"ORDERS","domain":"us-east","opt_start_seq":5}"#;
    let recover = format!("web> nats stream edit ORDERS --source '{source}' -f");
    type_lines(&mut world, &["fault restart us-east", "fault heal us-east eu-west", &recover]);
    pass(&mut world, 90);
    assert_eq!(left_behind(&world), [4]);
}

#[test]
fn workers_repeat_or_skip_by_where_their_new_consumer_starts() {
    let world = promoted(2);
    assert_eq!(failover_counts(&world), [2, 0, 0, 0]);
    for (name, deliver, repeated, skipped) in [
        ("workers", "all", 2, 0),
        ("other", "2", 1, 0),
        ("other", "3", 0, 0),
        ("other", "new", 0, 1),
    ] {
        let mut world = world.clone();
        type_lines(
            &mut world,
            &[
                &format!("web> nats consumer add ORDERS {name} --deliver {deliver} --defaults"),
                &format!("app move mailer eu-west --consumer {name}"),
                "app set mailer running on",
            ],
        );
        assert_eq!(failover_counts(&world), [2, 0, repeated, skipped], "{deliver}");
        assert_eq!(world.results().count(Count::DoneTwice), 0);
    }
    // A new worker takes over only if its consumer has the same name.
    for (name, repeated) in [("workers", 2), ("audit", 0)] {
        let mut world = world.clone();
        let add = "app add worker --cluster eu-west --set stream=ORDERS --set processing=10ms";
        type_lines(&mut world, &[&format!("{add} --set consumer={name}")]);
        assert_eq!(failover_counts(&world), [2, 0, repeated, 0], "{name}");
    }
}

#[test]
fn marks_and_counts_follow_fencing_recovering_and_failing_back() {
    let mut world = promoted(5);
    type_lines(&mut world, &["web> nats pub -J orders.new eu-{{Count}} --count 2"]);
    let mut player = Player::new(world.clone());
    let captions = player.run(&["fault restart us-east"]);
    assert_captions_end_with(&captions[..1].to_vec(), &["It diverges from"]);

    type_lines(&mut world, &["fault heal all"]);
    pass(&mut world, 5);
    type_lines(&mut world, &["checkout> nats pub -J orders.new both"]);
    assert_eq!(marked_sequences(&world), [[4, 5], [4, 5]], "both have stored the same message 6");
    assert_eq!(failover_counts(&world), [2, 2, 0, 0]);
    let fourth = Entity::Message { cluster: EU, stream: "ORDERS".into(), seq: 4 };
    let sections = &inspect::inspect(&world, &fourth, 50, &[]).unwrap().tabs[0].sections;
    assert!(matches!(sections[0], Section::Note(_)));
    let sides = format!("{:?}", sections[1]);
    assert!(sides.contains("us-4") && sides.contains("eu-1"), "{sides}");

    type_lines(&mut world, &["stream edit ORDERS --subjects fenced.> -f"]);
    assert_eq!(failover_counts(&world), [2, 2, 0, 0]);
    let mut unrecovered = world.clone();
    type_lines(&mut unrecovered, &["stream rm ORDERS -f"]);
    assert_eq!(failover_counts(&unrecovered), [2, 0, 0, 0]);

    let source = r#"'{"name":"ORDERS","domain":"us-east","opt_start_seq":4}'"#;
    type_lines(&mut world, &[&format!("web> nats stream edit ORDERS --source {source} -f")]);
    pass(&mut world, 2);
    assert_eq!(failover_counts(&world), [0, 2, 0, 0]);
    assert_eq!(marked_sequences(&world), [[4, 5]; 2]);
    assert_eq!(world.duplicates()[0].seqs, [6, 9]);

    type_lines(
        &mut world,
        &[
            "web> nats stream edit ORDERS --no-source -f",
            "stream rm ORDERS -f",
            r#"stream add ORDERS --mirror '{"name":"ORDERS","domain":"eu-west"}' --defaults"#,
            "web> nats stream edit ORDERS --subjects fenced.> -f",
            "stream edit ORDERS --no-mirror --subjects orders.> -f",
            "checkout> nats pub -J orders.new home",
            "web> nats stream rm ORDERS -f",
        ],
    );
    assert_eq!(store_of(&world, US, "ORDERS").last_seq(), 10);
    assert_eq!((failover_counts(&world), marked_sequences(&world)), ([0; 4], vec![vec![]]));
    let results = world.results();
    assert_eq!([Count::Lost, Count::StoredTwice].map(|count| results.count(count)), [0, 1]);
}

#[test]
fn the_revisions_of_a_promoted_bucket_are_marked() {
    let mut world = small_two_regions();
    let own = serde_json::json!({
        "name": "KV_config", "subjects": ["$KV.config.>"], "max_msgs_per_subject": 5, "discard": "new",
        "allow_direct": true, "allow_rollup_hdrs": true, "deny_delete": true,
    });
    type_lines(
        &mut world,
        &[
            "kv add config --history 5",
            "kv add config --history 5 --mirror config --mirror-domain us-east --js-domain eu-west",
            "kv put config host a",
            "fault cut us-east eu-west",
            &format!("web> nats request '$JS.API.STREAM.UPDATE.KV_config' '{own}'"),
            "kv put config host b",
            "web> nats kv put config host c",
        ],
    );
    assert_eq!(failover_counts(&world), [1, 1, 0, 0]);
    assert_eq!(marked_sequences(&world), [[2]; 2]);
}

#[test]
fn an_outage_ends_when_a_mirror_of_another_name_has_taken_over() {
    let mut world = small_two_regions();
    type_lines(
        &mut world,
        &[
            "stream add ORDERS --subjects orders.> --defaults",
            r#"web> nats stream add COPY --mirror '{"name":"ORDERS","domain":"us-east"}' --defaults"#,
            "fault dark us-east",
            "app move checkout eu-west",
        ],
    );
    let message =
        Draft { subject: "orders.new".into(), text: "in vain".into(), ..Draft::default() };
    let call = Call::JsPublish { message, count: 1, retries: 0, timeout: None };
    world.try_apply_input(&Input::Call { client: "checkout".into(), call }).unwrap();
    pass(&mut world, 1);

    let promote = "web> nats stream edit COPY --no-mirror --subjects orders.> -f";
    type_lines(&mut world, &[promote, "checkout> nats pub -J orders.new stored"]);
    let results = world.results();
    let [gaps, outages] =
        windtunnel_engine::world::results::Downtime::ALL.map(|it| results.periods(it));
    assert!(matches!(gaps, [gap] if gap.name() == "ORDERS" && !gap.is_over), "{gaps:?}");
    assert!(matches!(outages, [outage] if outage.is_over), "{outages:?}");
}
