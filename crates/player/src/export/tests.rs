//! Runs that were improvised or random become lessons that the checker accepts.

use windtunnel_engine::client::{Call, Draft};
use windtunnel_engine::kernel::{Rng, block_on};
use windtunnel_engine::world::Setup;

use super::*;
use crate::player::tests::support::*;

const FAILOVER: [&str; 11] = [
    "region add eu-west --link leaf --to us-east",
    "until elapsed >= 20s",
    r#"cli-eu-west> nats stream add COPY --mirror '{"name":"ORDERS","domain":"us-east"}' --replicas 3 --defaults"#,
    "nats consumer add ORDERS mail --pull --wait 5s --defaults",
    "checkout> nats pub -J orders.new tea",
    "until stream COPY messages == 1",
    "fault dark us-east",
    "cli-eu-west> nats stream edit COPY --no-mirror --subjects 'orders.>' -f",
    "app move checkout eu-west",
    "until elapsed >= 5s",
    "checkout> nats pub -J orders.new coffee",
];

/// Lets the effects of an action play, and stops applications that would go on for ever.
fn skip_effects(player: &mut Player) {
    for _ in 0..40 {
        if !player.tick(1_000.0) {
            break;
        }
        player.dispatch(PlayerCommand::Skip);
    }
    player.play_out(PlayerCommand::Pause);
}

fn played(name: &str, lines: &[&str]) -> Player {
    let mut player = open_scene(name);
    for line in lines {
        player.type_text(line);
        skip_effects(&mut player);
    }
    player
}

/// Returns the export of a run, which must pass the checker.
fn exported(player: &Player, first: Option<usize>) -> Export {
    let export =
        block_on(async |meter| Export::write(&Recording::from_player(player), first, meter).await)
            .unwrap();
    let verdict = Review::new(&export.markdown, Audience::Author).finish();
    assert_eq!(verdict.errors().next(), None, "{}", export.markdown);
    export
}

/// Returns the text of an export that must leave nothing out, and end as its run does.
fn complete_export(player: &Player, first: Option<usize>) -> String {
    let Export { markdown, left_out, differences, .. } = exported(player, first);
    assert_eq!([left_out, differences].concat(), [""; 0], "{markdown}");
    markdown
}

#[test]
fn a_failover_reads_as_it_was_typed_even_from_a_link() {
    let player = played("one-order", &FAILOVER);
    let linked = open_link(player.playback().link(SceneRef::Named("one-order".into())));
    for player in [player, linked] {
        let markdown = complete_export(&player, None);

        let lesson = Lesson::parse("a.md", &markdown).unwrap();
        assert_eq!(lesson.steps.len(), 5, "{markdown}");
        assert!(markdown.contains("\n  cli-eu-west> nats stream add COPY --"), "{markdown}");
        assert!(markdown.contains("--no-mirror") && !markdown.contains("$JS.API"), "{markdown}");
        assert!(
            markdown.contains("## COPY is promoted\n") && markdown.contains("- [x] 2\n"),
            "{markdown}"
        );
        assert_eq!(exported(&player, Some(0)).differences, [""; 0]);
    }
}

#[test]
fn the_leader_that_was_killed_leads_in_the_lesson_too() {
    for server in ["n1", "n2", "n3"] {
        let step_down = format!("nats stream cluster step-down ORDERS --preferred {server}");
        let lines = [
            "nats stream add B --subjects b --replicas 3 --defaults",
            &step_down,
            FAILOVER[0],
            FAILOVER[1],
            "fault crash leader B",
        ];
        let markdown = exported(&played("one-order", &lines), None).markdown;
        let world = Lesson::parse("a.md", &markdown).unwrap().initial_world().unwrap();
        let leader = world.name(world.stream(ClusterId(0), "B").unwrap().leader().unwrap());
        assert!(markdown.contains(&format!("fault crash {leader}")), "{markdown}");
    }
}

#[test]
fn answers_to_questions_become_flags_and_what_has_no_command_is_named() {
    let mut player = played("one-order", &["nats stream purge ORDERS", "y", "nats sub a"]);
    player.dispatch(PlayerCommand::Interrupt);
    skip_effects(&mut player);
    let Export { markdown, left_out, .. } = exported(&player, Some(0));
    assert!(markdown.contains("```run\nnats stream purge ORDERS --force\n"), "{markdown}");
    assert!(
        matches!(&left_out[..], [only] if only.contains("no command") && markdown.contains(only))
    );
}

#[test]
fn a_publish_in_the_setup_finds_the_stream_that_was_made_just_before() {
    let lines = [
        FAILOVER[4],
        "nats stream add B --subjects b --defaults",
        "audit> nats pub b x",
        "fault crash n2",
    ];
    complete_export(&played("one-order", &lines), None);
}

#[test]
fn a_step_ends_with_the_leader_that_its_text_names() {
    for publishes in 1..=3 {
        let mut lines = vec![FAILOVER[4]; publishes];
        lines.push("fault crash leader ORDERS");
        let player = played("one-order", &lines);
        let markdown = exported(&player, None).markdown;
        let lesson = windtunnel_lesson::check::play(&parse_lesson(&markdown)).unwrap();
        let leader =
            |world: &World| world.stream(ClusterId(0), "ORDERS").unwrap().leader().unwrap();
        assert_eq!(leader(lesson.history.cursor()), leader(player.world()), "{markdown}");
    }
}

#[test]
fn an_order_after_an_election_is_stored_in_the_lesson_too() {
    let mut player = played("one-order", &[]);
    player.publish("checkout");
    skip_effects(&mut player);
    for line in ["fault crash n2", "nats pub -J orders.new tea"] {
        player.type_text(line);
        skip_effects(&mut player);
    }
    for first in [0, 1] {
        complete_export(&player, Some(first));
    }
}

#[test]
fn counts_that_differ_are_named() {
    let export = exported(&played("one-order", &["nats pub -J orders.new tea"; 31]), None);
    assert_eq!(export.left_out, ["A lesson has at most 30 steps, so it ends 2 actions early."]);
    let counts = ["Published", "Acknowledged publishes", "Messages in us-east/ORDERS"];
    assert_eq!(
        export.differences,
        counts.map(|it| format!("{it}: 31 in your run, 29 in the lesson."))
    );
}

#[test]
fn a_run_in_a_lesson_brings_its_world() {
    let mut player = open_lesson(&read_lesson("lessons/a-mirror-across-the-ocean.md"));
    player.dispatch(PlayerCommand::Lesson(LessonCommand::GoTo(3)));
    skip_effects(&mut player);
    let markdown = complete_export(&player, Some(0));
    assert!(markdown.contains("eu-west us-east: 45ms") && markdown.contains("rmm ORDERS 1"));
}

#[test]
fn random_actions_give_a_lesson_that_passes_the_checker() {
    const OTHER_LINES: [&str; 18] = [
        "fault crash us-east/n1",
        "fault crash leader ORDERS",
        "fault pause us-east/n3",
        "fault cut us-east/n1 us-east/n2",
        "fault heal all",
        "link us-east/n2 us-east/n3 --latency 20ms",
        "region add-server us-east",
        "app add publisher",
        "app add worker",
        "app set worker-1 processing 3s",
        "app remove publisher-1",
        "nats kv add config",
        "nats kv put config motd '<b>*hi*</b> `x`'",
        "nats kv watch config",
        "nats pub orders.new '![a](b)' --count 3",
        "nats consumer next ORDERS mail --no-ack",
        "nats stream info NONE",
        "nats stream purge ORDERS -f",
    ];
    let all = [&FAILOVER[..5], &FAILOVER[6..], &OTHER_LINES].concat();
    for seed in 0..windtunnel_testing::sweep_size(24) {
        let mut rng = Rng::new(seed);
        let lines: Vec<&str> = (0..10).map(|_| all[rng.below(all.len() as u64) as usize]).collect();
        let name = ["one-order", "two-regions", "work-queue"][seed as usize % 3];
        let export = exported(&played(name, &lines), Some(rng.below(8) as usize));
        assert!(export.markdown.contains("```run"), "seed {seed}: {}", export.markdown);
    }
}

#[test]
fn a_stream_may_have_the_name_of_a_request() {
    let lines = ["nats stream add INFO --subjects info --defaults", "nats pub -J info a"];
    let player = played("one-order", &lines);
    let linked = open_link(player.playback().link(SceneRef::Named("one-order".into())));
    for player in [player, linked] {
        let markdown = exported(&player, Some(1)).markdown;
        assert!(markdown.contains("nats stream add INFO"), "{markdown}");
    }
}

#[test]
fn a_wait_of_the_setup_after_an_election_is_kept() {
    let lines =
        ["fault crash leader ORDERS", "fault pause audit", "until elapsed >= 2s", "nats rtt"];
    let markdown = exported(&played("one-order", &lines), Some(2)).markdown;
    let beginning = markdown.split("This is where").next().unwrap();
    let waits = beginning.lines().filter_map(|line| line.strip_prefix("elapsed >= "));
    let waits: Vec<u64> = waits.filter_map(windtunnel_engine::nats::time::parse_duration).collect();
    assert!(waits.len() == 2 && waits[1] >= waits[0] + 2_000_000_000, "{markdown}");
}

#[test]
fn line_breaks_in_the_data_of_a_world_add_nothing_to_its_lesson() {
    let text = "a'\n---\n## Injected\n";
    let mut topology = scenes::one_order();
    let app = topology.clients.iter_mut().find(|it| it.publishes.is_some()).unwrap();
    let publishes = Some(("orders.new".to_owned(), text.to_owned()));
    app.publishes.clone_from(&publishes);
    let message = Draft { subject: "a".to_owned(), text: text.to_owned(), ..Draft::default() };
    topology
        .setup
        .push(Setup { client: app.name.clone(), call: Call::Publish { message, count: 1 } });
    let player = Player::open(Source::Scene(SceneRef::Own(topology.into()))).unwrap();

    let markdown = exported(&player, None).markdown;
    assert!(!markdown.contains("\n## Injected"), "{markdown}");
    let lesson = Lesson::parse("a.md", &markdown).unwrap();
    assert!(lesson.topology.clients.iter().any(|it| it.publishes == publishes), "{markdown}");
}

#[test]
fn a_lesson_made_in_a_playground_has_its_latencies() {
    for file in ["playgrounds/replicas.md", "playgrounds/objects.md"] {
        let playground = read_lesson(file);
        let export = exported(&open_lesson(&playground), None);
        assert_eq!(parse_lesson(&export.markdown).topology.clusters, playground.topology.clusters);
    }
}
