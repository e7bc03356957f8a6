//! Captions and the stage name the same causes as the console.

use super::*;

#[test]
fn the_line_below_the_caption_has_the_diagnosis_of_the_console() {
    let sessions: [&[&str]; 5] = [
        &["pub -J order.new x"],
        &["stream add NEW --subjects orders.new --defaults"],
        &["stream edit ORDERS --max-msg-size 1 -f", "pub -J orders.new long"],
        &[
            "consumer add ORDERS c --pull --filter orders.b --defaults",
            "pub -J orders.a x",
            "consumer next ORDERS c --timeout 1s",
        ],
        &[
            "link audit us-east --latency 10ms",
            "audit> nats reply orders.price 42",
            "request orders.price x",
        ],
    ];
    for lines in sessions {
        let mut player = open_world("one-order");
        let captions = player.run(lines);
        let (_, found) = player.playback().console_diagnosis().expect(lines[0]);
        let why = format!("Why: {}", found.plain_text());
        assert_eq!(player.outlook(), why, "{captions:#?}");
    }
}

#[test]
fn only_the_region_that_is_cut_off_says_so() {
    let mut world = busy_whole_picture();
    pass(&mut world, 5);
    type_lines(&mut world, &["fault cut eu-west analytics"]);
    pass(&mut world, 4);
    for region in &Player::new(world).stage().clusters {
        let said = if region.name.text == "eu-west" { "cut off" } else { "nothing from eu-west" };
        assert!(region.a11y.contains(said), "{}", region.a11y);
    }
}

#[test]
fn the_reason_for_a_failure_outlasts_the_rest_of_its_block() {
    let mut player = open_playground("empty");
    player.type_text(
        "nats s add LOG --subjects log --max-msgs 1 --discard new --defaults
         nats pub log a; nats pub log b; nats pub -J log b
         nats s edit LOG --max-msgs 9 -f; nats pub log c; nats s rm LOG -f",
    );
    while player.tick(1_000.0) {}
    let lines = player.playback().console_output();
    let explained = lines
        .iter()
        .filter(|(entry, output)| player.playback().recorded_failure(entry, output).is_some());
    assert_eq!(lines.len(), 7);
    assert_eq!(
        explained.map(|(entry, _)| &*entry.line).collect::<Vec<_>>(),
        ["nats pub log b", "nats pub -J log b"]
    );
}

#[test]
fn no_sample_message_is_offered_for_a_misspelt_filter() {
    for (filter, offers) in [("orders.paied", 0), ("orders.packed", 1)] {
        let mut player = open_playground("replicas");
        player.type_text(&format!(
            "pub -J orders.paid a; c add ORDERS w --pull --filter {filter} --defaults"
        ));
        while player.tick(1_000.0) {}
        let world = player.world();
        let found = windtunnel_diagnosis::diagnose_consumer(world, &world.consumers()[0]).unwrap();
        assert_eq!(found.remedies.len(), offers, "{filter}");
    }
}
