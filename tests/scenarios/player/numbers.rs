//! A number that the page shows in two places is the same in both, because both read the world's record.

use windtunnel_engine::world::results::{DETAILED_MESSAGES, Downtime, Measure};
use windtunnel_menus::advice::advice;
use windtunnel_panels::results::Runs;
use windtunnel_panels::status::status_lines;

use super::*;

const PROMOTE: &str = "cli-eu-west> nats stream edit COPY --no-mirror --subjects orders.> -f";
const PUBLISHES: [Count; 4] =
    [Count::Published, Count::Acknowledged, Count::Rejected, Count::Unanswered];

/// Returns the numbers in the inspector of an application.
fn inspected(world: &World, app: &str) -> Vec<u64> {
    let mut player = Player::new(world.clone());
    player.dispatch(PlayerCommand::Select(world.process(app).map(Entity::App)));
    let stats = player.view_model().inspection.unwrap().stats.clone();
    stats.iter().map(|stat| stat.value.parse().unwrap()).collect()
}

fn world_after(lines: &[&str]) -> World {
    let mut world = World::new(worlds::one_order()).unwrap();
    type_lines(&mut world, lines);
    world
}

/// Returns a world in which COPY in eu-west mirrors ORDERS.
fn with_mirror() -> World {
    let mut world = world_after(&["region add eu-west --servers 1 --link leaf --to us-east -f"]);
    pass(&mut world, 20);
    let mirror = r#"--mirror '{"name":"ORDERS","domain":"us-east"}' --defaults"#;
    type_lines(&mut world, &[&format!("cli-eu-west> nats stream add COPY {mirror}")]);
    pass(&mut world, 5);
    world
}

fn counts(world: &World) -> [u64; 4] {
    let results = world.results();
    PUBLISHES.map(|count| results.count(count))
}

#[test]
fn publishes_count_while_no_stream_has_their_subject() {
    let mut world = world_after(&["app add publisher shop --set subject=orders.new"]);
    pass(&mut world, 3);
    type_lines(&mut world, &["stream edit ORDERS --subjects x.> -f"]);
    pass(&mut world, 20);
    type_lines(&mut world, &["stream edit ORDERS --subjects orders.> -f"]);
    pass(&mut world, 10);
    let [published, .., unanswered] = counts(&world);
    assert_eq!(inspected(&world, "shop"), counts(&world));
    let shop = world.client(world.process("shop").unwrap()).unwrap();
    assert_eq!(published, shop.app().unwrap().counters().published);
    assert!(unanswered >= 4, "{:?}", counts(&world));
    let results = world.results();
    let [outage] = results.periods(Downtime::FailedPublishes) else { panic!("not one outage") };
    assert!(
        outage.is_over
            && outage.length() > Span::secs(19)
            && outage.stream.as_ref().is_some_and(|it| &*it.name == "ORDERS"),
        "{outage:?}"
    );
    assert_eq!(results.periods(Downtime::NoLeader), []);
}

#[test]
fn a_stream_is_without_a_leader_from_the_moment_that_its_leader_is_cut_off() {
    // The old leader gets its majority back, or the majority elects another.
    for seconds in [2, 30] {
        let mut world = world_after(&["stream add S --subjects s --replicas 3 --defaults"]);
        let leader = world.stream(US, "S").unwrap().leader().unwrap();
        let leader = world.short_name(leader).to_owned();
        let others: Vec<&str> = ["n1", "n2", "n3"].into_iter().filter(|it| *it != leader).collect();
        let cut_at = world.now();
        type_lines(
            &mut world,
            &[&format!("fault partition {leader} {} --silent", others.join(","))],
        );
        pass(&mut world, seconds);
        type_lines(&mut world, &["fault heal all"]);
        pass(&mut world, 30);
        let results = world.results();
        let gap = results.periods(Downtime::NoLeader).iter().find(|gap| gap.name() == "S").unwrap();
        assert_eq!((gap.from.at, gap.is_over), (cut_at, true));
        assert!((Span::secs(2)..Span::secs(15)).contains(&gap.length()), "{gap:?}");
    }
}

#[test]
fn a_stream_is_without_a_leader_once_its_followers_are_lame_ducks() {
    let mut world = world_after(&["stream add S --subjects s --replicas 3 --defaults"]);
    let leader = world.stream(US, "S").unwrap().leader().unwrap();
    let leader = world.short_name(leader).to_owned();
    for follower in ["n1", "n2", "n3"].into_iter().filter(|it| *it != leader) {
        type_lines(&mut world, &[&format!("fault lame-duck {follower}")]);
    }
    pass(&mut world, 4);
    let results = world.results();
    let gap = results.periods(Downtime::NoLeader).iter().find(|gap| gap.name() == "S").unwrap();
    assert!(gap.length() > Span::secs(3) && !gap.is_over, "{gap:?}");
}

#[test]
fn a_publish_counts_from_its_call_and_only_once() {
    let mut world = world_after(&[
        "fault cut checkout us-east",
        "app add publisher shop --set subject=orders.new --set limit=1 --set running=off",
        "fault cut shop us-east",
        "app set shop running on",
    ]);
    pass(&mut world, 3);
    assert_eq!(counts(&world), [1, 0, 0, 0]);
    type_lines(&mut world, &["fault heal all"]);
    pass(&mut world, 10);
    assert_eq!(counts(&world), [1, 1, 0, 0]);
    assert_eq!(world.results().entries(Count::Published).next().unwrap().message.tries, 1);
}

#[test]
fn the_lost_updates_are_the_writes_that_a_counter_lacks() {
    for safe in ["off", "on"] {
        let mut world = world_after(&["kv add stock"]);
        for (name, think) in [("a", "700ms"), ("b", "2500ms"), ("c", "100ms")] {
            let settings = format!("--set bucket=stock --set safe={safe} --set think={think}");
            type_lines(&mut world, &[&format!("app add counter {name} {settings}")]);
        }
        pass(&mut world, 20);
        let last = store_of(&world, US, "KV_stock").last_of("$KV.stock.count").unwrap();
        let value: u64 = String::from_utf8_lossy(&last.payload).parse().unwrap();
        let lost = world.results().count(Count::LostUpdates);
        assert_eq!((lost, lost > 0), (last.seq - value, safe == "off"));
        let runs = Runs { all: vec![(String::new(), world.results())], ..Runs::default() };
        assert_eq!(runs.headline().unwrap().starts_with(&format!("{lost} updates lost")), lost > 0);
    }
}

#[test]
fn what_both_regions_have_stored_is_not_offered_for_recovery() {
    let mut world = with_mirror();
    type_lines(&mut world, &[PROMOTE, "pub -J orders.new both"]);
    let notes = |world: &World| advice(world, &stream_in(EU, "COPY")).notes.concat();
    let mut alone = world.clone();
    let fence = "stream edit ORDERS --subjects fenced.> -f";
    type_lines(&mut world, &[fence]);
    assert_eq!(world.results().count(Count::LeftBehind), 0);
    assert_contains(&notes(&world), "nothing more to recover");

    type_lines(&mut alone, &["fault cut us-east eu-west", "pub -J orders.new one", fence]);
    assert_eq!(alone.results().count(Count::LeftBehind), 1);
    assert_contains(&notes(&alone), "with 1 message that never reached the mirror.");
}

#[test]
fn an_aggregate_that_copies_a_message_twice_has_a_duplicate() {
    let mut world = world_after(&[
        "stream add COPY --mirror ORDERS --defaults",
        "stream add ALL --source ORDERS --source COPY --defaults",
        "pub -J orders.new one --count 3",
    ]);
    pass(&mut world, 5);
    assert_eq!(store_of(&world, US, "ALL").last_seq(), 6);
    assert_eq!(world.results().count(Count::StoredTwice), 3);
}

#[test]
fn older_messages_are_only_counted() {
    let total = DETAILED_MESSAGES + 5;
    let world = world_after(&[
        "stream add S --subjects s --defaults",
        "consumer add S c --pull --defaults",
        &format!("pub s x --count {total}"),
    ]);
    let stream = stream_in(US, "S");
    let status = status_lines(&world, &stream, None).into_iter().map(|line| line.text);
    let status = status.collect::<Vec<_>>().join("\n");
    assert!(status.contains("1,005 messages (5 too old to check, 1,000 waiting)."), "{status}");
}

#[test]
fn a_lost_message_is_not_left_behind_as_well() {
    let wipe = "fault crash us-east --lose-disk";
    for faults in [[wipe, PROMOTE], [PROMOTE, wipe]] {
        let mut world = with_mirror();
        type_lines(&mut world, &["fault cut us-east eu-west", "pub -J orders.a x --count 3"]);
        type_lines(&mut world, &faults);
        pass(&mut world, 3);
        let counts = [Count::Lost, Count::LeftBehind].map(|count| world.results().count(count));
        assert_eq!(counts, [3, 0], "{faults:?}");
    }
}

#[test]
fn the_highest_lag_is_what_a_promotion_leaves_behind() {
    let mut world = with_mirror();
    type_lines(&mut world, &["fault cut us-east eu-west", "pub -J orders.a x --count 3"]);
    type_lines(&mut world, &["fault dark us-east", PROMOTE]);
    pass(&mut world, 3);
    let results = world.results();
    assert_eq!((results.count(Count::LeftBehind), results.peak(Measure::TrueLag)), (3, Some(3.0)));
}

#[test]
fn a_large_object_is_whole_and_leaves_an_older_one_in_its_row() {
    let world = world_after(&[
        "object add o",
        "object put o --name small --size 10B",
        "object put o --name video --size 2561B --chunk-size 1B",
    ]);
    let mut player = Player::new(world);
    let rows = player.stream_row("OBJ_o").card.unwrap().rows;
    let rows: Vec<&str> = rows.iter().map(|row| row.a11y.as_str()).collect();
    let [small, video] = rows[..] else { panic!("{rows:?}") };
    assert_contains(small, "1 chunk");
    assert_contains(video, "2,561 chunks");
    assert!(!video.contains("missing"), "{video}");
}

#[test]
fn keys_that_are_not_listed_are_still_counted() {
    let world =
        world_after(&["kv add b", "pub '$KV.b.k{{Count}}' x --count 2501", "kv del b k1 -f"]);
    let mut player = Player::new(world);
    let card = player.stream_row("KV_b").card.unwrap();
    let hidden = windtunnel_text::grouped(2_501 - card.rows.len() as u64);
    assert_eq!(card.more.unwrap().text, format!("+{hidden} more keys"));
    player.click(stream_in(US, "KV_b"));
    assert_eq!(player.view_model().inspection.unwrap().stats[0].value, "2,500");
}

#[test]
fn the_size_of_a_broken_object_counts_the_chunks_that_it_should_have() {
    let world = world_after(&[
        "object add o",
        "object put o --name video --size 3B --chunk-size 1B",
        "stream rmm OBJ_o 2 -f",
    ]);
    let mut player = Player::new(world);
    player.click(stream_in(US, "OBJ_o"));
    assert_contains(&format!("{:?}", player.view_model().inspection), "3 B in 3 chunks");
}
