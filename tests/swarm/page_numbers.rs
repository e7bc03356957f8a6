//! Random edits of a stream, power cuts and failovers under load. Each number that the page shows for a
//! publisher or a stream must be that of *Results*, and that of the recount.

use std::collections::BTreeSet;

use windtunnel_console::Session;
use windtunnel_engine::kernel::{Rng, Span};
use windtunnel_engine::world::results::Count;
use windtunnel_engine::world::{Topology, World};
use windtunnel_player::{Player, PlayerCommand};
use windtunnel_query::Entity;
use windtunnel_testing::{seeds, worlds};

use crate::recount;

const SEEDS: u64 = 12;
/// The number of changes in each world.
const CHANGES: usize = 4;

const SETUP: [&str; 3] = [
    "region add eu-west --servers 1 --link leaf --to us-east -f",
    r#"cli-eu-west> nats stream add COPY --mirror '{"name":"ORDERS","domain":"us-east"}' --defaults"#,
    "app add publisher shop --set subject=orders.new --set every=100ms --set retries=0",
];

/// The edits and faults that a run draws from. Some seconds pass after each line.
const INCIDENTS: [&[&str]; 4] = [
    &["stream edit ORDERS --subjects x.> -f", "stream edit ORDERS --subjects orders.> -f"],
    &["stream edit ORDERS --max-msg-size 1 -f", "stream edit ORDERS --max-msg-size 1000 -f"],
    &["fault crash leader us-east/ORDERS", "fault heal all"],
    &["fault lose-ack shop"],
];

/// The ways in which a run ends: the last orders reach no mirror, and then are lost or left behind.
const ENDINGS: [&[&str]; 2] = [
    &["fault cut us-east eu-west", "fault power-cut us-east", "fault restart us-east"],
    &[
        "fault cut us-east eu-west",
        "fault dark us-east",
        "cli-eu-west> nats stream edit COPY --no-mirror --subjects orders.> -f",
        "app move shop eu-west",
    ],
];

fn enter(world: &mut World, line: &str, wait_after: Span) {
    let mut session = Session::new("cli");
    let inputs = session.enter(line, world);
    assert!(!inputs.is_empty(), "{line} does nothing");
    for input in &inputs {
        _ = world.try_apply_input(input).unwrap();
    }
    session.run(world, Span::secs(20));
    world.run_until(world.now() + wait_after);
}

fn play(seed: u64) -> World {
    let mut rng = Rng::new(seed);
    let mut world = World::new(Topology { seed, ..worlds::one_order() }).unwrap();
    for line in SETUP {
        enter(&mut world, line, Span::secs(20));
    }
    let mut lines: Vec<&str> = Vec::new();
    for _ in 0..CHANGES {
        lines.extend(INCIDENTS[rng.below(INCIDENTS.len() as u64) as usize]);
    }
    lines.extend(ENDINGS[seed as usize % ENDINGS.len()]);
    for line in lines {
        enter(&mut world, line, Span::millis(5_000 + rng.below(8_000)));
    }
    enter(&mut world, "app set shop running off", Span::secs(30));
    world
}

/// Returns the number at the beginning of a text; 0 if there is none.
fn number(text: &str) -> u64 {
    text.split(' ').next().and_then(|word| word.replace(',', "").parse().ok()).unwrap_or(0)
}

#[test]
fn inspector_stage_and_results_agree_with_a_recount() {
    let mut seen = BTreeSet::new();
    for seed in seeds::chosen_or(0..SEEDS) {
        let world = play(seed);
        let results = world.results();
        seen.extend(Count::ALL.into_iter().filter(|count| results.count(*count) > 0));
        let assert_count = |count, other: u64, place| {
            assert_eq!(results.count(count), other, "seed {seed}: {count:?} in {place}")
        };

        let recount = recount::check(&world);
        for count in [Count::Published, Count::Acknowledged, Count::Lost, Count::LeftBehind] {
            assert_count(count, recount.payloads(count).len() as u64, "the recount");
        }

        let mut player = Player::new(world.clone());
        player.dispatch(PlayerCommand::Select(world.process("shop").map(Entity::App)));
        let model = player.view_model();
        let stats = &model.inspection.as_ref().unwrap().stats;
        let counts = [Count::Published, Count::Acknowledged, Count::Rejected, Count::Unanswered];
        for (n, count) in counts.into_iter().enumerate() {
            assert_count(count, number(&stats[n].value), "the inspector");
        }
        let stream_row =
            model.stage.stream_rows.iter().find(|it| it.name.text == "ORDERS").unwrap();
        let badges = model.stage.clusters.iter().flat_map(|cluster| &cluster.harm);
        let lost = badges.filter(|badge| badge.count == Count::Lost);
        assert_count(
            Count::Lost,
            lost.map(|badge| number(&badge.pill.label.text)).sum(),
            "the stage",
        );
        let differing = stream_row.a11y.split(", ").find(|part| part.contains(" differ"));
        assert_count(Count::Diverged, differing.map_or(0, number), "the stage");
    }
    if seeds::are_default() {
        let wanted =
            [Count::Rejected, Count::Unanswered, Count::Lost, Count::LeftBehind, Count::Diverged];
        assert!(wanted.iter().all(|count| seen.contains(count)), "only {seen:?} occurred");
    }
}
