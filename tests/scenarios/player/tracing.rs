//! A message traced at the console is followed on the stage: its path is highlighted and described.

use super::*;

/// Returns the highlighted links, streams and apps.
fn lit(stage: &Stage) -> Vec<String> {
    let links = stage.links.iter().filter(|link| link.highlighted);
    let links = links.map(|link| link.names.join(" - "));
    let stream_rows = stage.stream_rows.iter().filter(|row| row.highlighted);
    let apps = stage.apps.iter().filter(|app| app.highlighted);
    let named = stream_rows.map(|row| &row.name).chain(apps.map(|app| &app.name));
    let mut lit: Vec<String> = links.chain(named.map(|name| name.text.clone())).collect();
    lit.sort();
    lit
}

#[test]
fn the_path_of_a_traced_message_is_highlighted_and_captioned() {
    let mut player = open_world("one-order");
    player.dispatch(PlayerCommand::Fold(US));
    player.enter("nats trace orders.new");
    let mut seen: Vec<(String, usize)> = Vec::new();
    let mut has_highlighted_packet = false;
    while player.is_active() {
        let model = player.view_model();
        has_highlighted_packet |= model.motion.packets.iter().any(|packet| packet.highlighted);
        let now = (model.caption.text(), lit(&model.stage).len());
        if seen.last() != Some(&now) {
            seen.push(now);
        }
        player.tick(16.0);
    }
    assert!(has_highlighted_packet, "the message itself is marked");
    for (caption, count) in [
        ("cli publishes an order.", 0),
        ("From n2, the trace of orders.new leads to n3 and to ORDERS.", 4),
        ("From n3, the trace of orders.new leads to audit.", 6),
    ] {
        assert!(seen.contains(&(caption.to_owned(), count)), "{caption} {count}: {seen:#?}");
    }
    assert_eq!(
        player.caption(),
        "The trace of orders.new leads from cli to n2, from n2 to n3 and to ORDERS, from n3 to audit."
    );
    let whole = [
        "ORDERS",
        "audit",
        "audit - us-east/n3",
        "cli",
        "cli - us-east/n2",
        "us-east/n2 - us-east/n3",
    ];
    assert_eq!(lit(&player.stage()), whole);
    // The next trace replaces it.
    player.play_line("nats trace nobody");
    let nowhere = "The trace of nobody leads from cli to n2 and no further: no subscriber or stream \
                   wants it.";
    assert_eq!(player.caption(), nowhere);
    assert_eq!(lit(&player.stage()), ["cli", "cli - us-east/n2"]);
}
