//! Spreads the leaders of a whole cluster over its servers.

use super::*;

/// Returns the number of streams or consumers that each server leads, from a report's table.
fn leads(report: &str) -> Vec<(String, u64)> {
    let (_, table) = report.split_once("RAFT Leader Report").expect(report);
    let rows = table.lines().filter_map(|line| {
        let cells: Vec<&str> = line.split('│').map(str::trim).collect();
        Some(((*cells.get(1)?).to_owned(), cells.get(3)?.parse().ok()?))
    });
    rows.collect()
}

#[test]
fn after_balancing_no_server_leads_more_than_its_share() {
    let mut console = TestConsole::new();
    for stream in ["A", "B", "C", "D", "E"] {
        console.enter(&format!("nats stream add {stream} --replicas 3 --defaults"));
        console.enter(&format!("nats stream cluster step-down {stream} --preferred n1"));
        console.enter(&format!("nats consumer add A c{stream} --pull --defaults"));
        console.enter(&format!("nats consumer cluster step-down A c{stream} --preferred n1"));
    }
    for (line, report, ending) in [
        ("nats stream cluster balance", "nats stream report -l", "streams."),
        ("nats consumer cluster balance A", "nats consumer report A -l", "consumers on A"),
    ] {
        let (before, _) = console.enter(report);
        let max_led = |report: &str| leads(report).into_iter().map(|(_, count)| count).max();
        assert!(max_led(&before) >= Some(5), "{before}");
        let text = console.assert_done(line);
        assert!(text.contains("Rebalancing server 'n1' with offset of "), "{text}");
        assert!(text.ends_with(ending) && !text.contains("Unable"), "{text}");
        console.wait(Span::secs(10));
        let (after, _) = console.enter(report);
        assert!(max_led(&after) <= Some(3) && leads(&after).len() == 3, "{after}");
        let (text, _) = console.enter(line);
        assert!(text.ends_with(&format!("Balanced 0 {ending}")), "{text}");
    }
}
