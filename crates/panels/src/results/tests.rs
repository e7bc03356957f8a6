//! The table, the listings and the charts of a run in which an ack gets lost, alone and beside a calm one.

use windtunnel_engine::client::{Call, Draft};
use windtunnel_engine::kernel::{LinkSpec, Span, Time};
use windtunnel_engine::world::faults::{CRASH, LOSE_ACK};
use windtunnel_engine::world::results::{Count, Downtime};
use windtunnel_engine::world::{Input, World};
use windtunnel_testing::worlds;

use super::{Figure, RowTarget, Runs, TimeAxis};

/// What happens to the ack of the first publish.
enum FirstAck {
    Arrives,
    Lost,
}

/// Returns a world in which an order is published twice, six seconds apart.
fn world(first_ack: FirstAck) -> World {
    let mut world = World::new(worlds::one_order()).unwrap();
    if matches!(first_ack, FirstAck::Lost) {
        world.try_apply_input(&LOSE_ACK.at("checkout")).unwrap();
    }
    publish(&mut world);
    publish(&mut world);
    world
}

/// Publishes the order, and lets six seconds pass.
fn publish(world: &mut World) {
    let message = Draft { subject: "orders.new".into(), text: "one".into(), ..Draft::default() };
    let call = Call::JsPublish { message, count: 1, retries: 0, timeout: None };
    world.try_apply_input(&Input::Call { client: "checkout".into(), call }).unwrap();
    world.run_until(world.now() + Span::secs(6));
}

fn runs(worlds: &[(&str, &World)]) -> Runs {
    let all = worlds.iter().map(|(name, world)| ((*name).to_owned(), world.results())).collect();
    Runs {
        all,
        on_stage: 0,
        cursor: worlds[0].1.now(),
        reached: worlds[0].1.now(),
        has_bucket: false,
        has_program: false,
    }
}

#[test]
fn the_table_shows_where_two_runs_differ() {
    let runs = runs(&[("this run", &world(FirstAck::Lost)), ("calm", &world(FirstAck::Arrives))]);
    let texts = |count| runs.row(count).cells.into_iter().map(|cell| cell.text).collect::<Vec<_>>();
    assert_eq!(texts(Figure::Count(Count::Published)), ["1", "2"]);
    assert_eq!(texts(Figure::Time(Downtime::FailedPublishes)), ["checkout: 6 s", "0 s"]);
    let twice = runs.row(Figure::Count(Count::StoredTwice));
    assert!(twice.differs && twice.cells[0].is_trouble && !twice.cells[1].is_trouble);
    assert!(!runs.row(Figure::Count(Count::Lost)).differs);
    assert_eq!(runs.headline(), None);
    let drawn = format!("{:?}", runs.charts()[0].shapes());
    assert!(
        drawn.contains("run-0")
            && drawn.contains("run-1")
            && drawn.contains("the next ack to or from")
    );
}

#[test]
fn the_headline_names_the_publishes_that_no_stream_took() {
    let mut world = world(FirstAck::Arrives);
    let leader = world.streams()[0].leader().unwrap();
    let crash = CRASH.at(world.name(leader));
    world.try_apply_input(&crash).unwrap();
    world.run_until(world.now() + Span::millis(500));
    publish(&mut world);
    let headline = runs(&[("", &world)]).headline().unwrap();
    assert_eq!(headline, "0 messages lost, 0 stored twice, 1 unanswered");
    let headers = vec![("Nats-Expected-Stream".to_owned(), "OTHER".to_owned())];
    let message = Draft { subject: "orders.new".into(), headers, ..Draft::default() };
    let call = Call::JsPublish { message, count: 1, retries: 0, timeout: None };
    world.run_until(world.now() + Span::secs(10));
    world.try_apply_input(&Input::Call { client: "checkout".into(), call }).unwrap();
    world.run_until(world.now() + Span::secs(1));
    assert!(runs(&[("", &world)]).headline().unwrap().ends_with("1 unanswered, 1 rejected"));
}

#[test]
fn failed_publishes_and_a_missing_leader_are_measured_apart_and_named() {
    let times = |world: &World| {
        Downtime::ALL
            .map(|measure| runs(&[("", world)]).row(Figure::Time(measure)).cells.remove(0).text)
    };
    let mut world = world(FirstAck::Arrives);
    world.try_apply_input(&LOSE_ACK.at("checkout")).unwrap();
    publish(&mut world);
    assert_eq!(times(&world), ["0 s", "checkout: at least 5 s"]);
    let headline = runs(&[("", &world)]).headline().unwrap();
    assert_eq!(headline, "0 messages lost, 0 stored twice, 1 stored without an ack");
    for server in ["us-east/n1", "us-east/n2", "us-east/n3"] {
        world.try_apply_input(&CRASH.at(server)).unwrap();
    }
    world.run_until(world.now() + Span::secs(20));
    assert_eq!(times(&world), ["ORDERS: 20 s so far", "checkout: at least 5 s"]);
    world.try_apply_input(&Input::HealAll).unwrap();
    world.run_until(world.now() + Span::secs(60));
    let results = world.results();
    let [gap] = results.periods(Downtime::NoLeader) else { panic!("{:?}", times(&world)) };
    assert!(gap.is_over && (Span::secs(20)..Span::secs(35)).contains(&gap.length()), "{gap:?}");
}

#[test]
fn the_chart_in_which_two_runs_differ_most_comes_first() {
    let mut near = world(FirstAck::Arrives);
    let mut far = world(FirstAck::Arrives);
    let spec = LinkSpec::latency(Span::millis(50));
    far.try_apply_input(&Input::Link { a: "checkout".into(), b: "us-east".into(), spec }).unwrap();
    publish(&mut near);
    publish(&mut far);
    assert_eq!(runs(&[("near", &near), ("far", &far)]).charts()[0].kind.title, "Publish latency");
}

#[test]
fn a_listing_names_the_duplicate_and_leads_to_its_moment() {
    let world = world(FirstAck::Lost);
    let listing = runs(&[("this run", &world)]).list(0, Figure::Count(Count::StoredTwice)).unwrap();
    let [row] = &listing.rows[..] else { panic!("{listing:?}") };
    let story = "checkout sent it 2 times and got an ack. ORDERS stored it as 1 and 2.";
    assert_eq!(row.cells, ["orders.new one", story]);
    assert!(matches!(row.target, RowTarget::Position(position) if position < world.position()));
}

#[test]
fn only_charts_with_values_are_shown_and_their_data_can_be_read() {
    let idle = World::new(worlds::one_order()).unwrap();
    assert!(runs(&[("this run", &idle)]).charts().is_empty());
    let runs = runs(&[("this run", &world(FirstAck::Lost))]);
    let charts = runs.charts();
    let titles: Vec<&str> = charts.iter().map(|chart| chart.kind.title).collect();
    assert_eq!(titles, ["Acknowledged publishes", "Publish latency"]);
    let csv = charts[0].csv();
    let rows: Vec<&str> = csv.lines().collect();
    assert_eq!(rows[0], "Time (s),\"Acknowledged publishes (per second)\",Faults");
    assert!(rows[1].ends_with(",0,\"the next ack to or from checkout will be dropped\""), "{csv}");
    assert!(rows[7].ends_with(",1,"), "{csv}");
    let values: Vec<String> =
        runs.list_chart(&charts[0]).rows.iter().map(|row| row.cells[0].clone()).collect();
    assert_eq!(values, ["0", "0", "1", "0"]);
}

#[test]
fn a_chart_numbers_its_faults_and_lists_them() {
    let chart = runs(&[("now", &world(FirstAck::Lost))]).charts().remove(0);
    assert_eq!(chart.fault_texts(), ["the next ack to or from checkout will be dropped"]);
    let shapes = chart.shapes();
    let labels = shapes.iter().flat_map(|group| &group.children);
    let labels = labels.filter(|it| it.attributes.contains(&("class", "chart-fault-label".into())));
    assert_eq!(labels.map(|label| label.text.as_str()).collect::<Vec<_>>(), ["1"]);
}

#[test]
fn the_time_axis_has_round_ticks_and_finds_the_time_of_a_click() {
    let secs = |secs| Time::ZERO + Span::secs(secs);
    let labels = |axis: TimeAxis| axis.ticks().map(|(_, label)| label).collect::<Vec<_>>();
    let axis = TimeAxis::new(secs(4), secs(33));
    assert_eq!(labels(axis), ["10 s", "20 s", "30 s", "40 s"]);
    assert_eq!((axis.time_at(0.5), axis.time_at(-1.0)), (secs(22), secs(4)));
    assert_eq!(labels(TimeAxis::new(secs(4), secs(4))), ["4 s", "4.5 s", "5 s"]);
    assert_eq!(labels(TimeAxis::new(secs(4), secs(3_600))), ["20 min", "40 min", "60 min"]);
}
