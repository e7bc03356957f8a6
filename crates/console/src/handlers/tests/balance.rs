//! Leaders that are spread over the servers.

use serde_json::{Value, json};

use super::*;

fn account(level: u32) -> CallOutcome {
    answer(&json!({ "api": { "level": level } }).to_string())
}

/// Returns the server's info about a stream or consumer with this leader and these replicas.
fn group(leader: &str, replicas: &[&str]) -> Value {
    let peers: Vec<Value> = replicas.iter().map(|name| json!({ "name": name })).collect();
    json!({ "name": "C1", "leader": leader, "replicas": peers })
}

fn streams(groups: &[(&str, Value)]) -> CallOutcome {
    let info =
        |(name, group): &(&str, Value)| json!({ "config": { "name": name }, "cluster": group });
    let infos: Vec<Value> = groups.iter().map(info).collect();
    answer(&json!({ "total": infos.len(), "streams": infos }).to_string())
}

#[test]
fn leaders_move_from_the_busiest_server_to_the_least_busy() {
    let groups = [
        ("D", group("n1", &["n2", "n3"])),
        ("A", group("n1", &[])),
        ("B", group("n1", &["n2", "n3"])),
        ("C", group("n1", &["n2", "n3"])),
        ("E", group("n2", &["n1", "n3"])),
        ("F", group("", &["n1", "n2", "n3"])),
        ("G", group("n1", &["n2", "n3"])),
    ];
    let refused = error(10005, "no suitable peers for placement");
    let (calls, output) = drive(
        "nats stream cluster balance",
        &[streams(&groups), account(2), refused, done(), done(), done()],
    );
    assert_eq!(subject_and_body(&calls[1]), ("$JS.API.INFO", ""));
    let asked: Vec<(&str, &str)> = calls[2..].iter().map(subject_and_body).collect();
    // Each server's share is 2. A has no other replica, B was refused; n3 leads nothing, n2 leads one.
    let to = |server| format!(r#"{{"placement":{{"cluster":"C1","preferred":"{server}"}}}}"#);
    let n2 = to("n2");
    let n3 = to("n3");
    assert_eq!(
        asked,
        [
            ("$JS.API.STREAM.LEADER.STEPDOWN.B", &*n3),
            ("$JS.API.STREAM.LEADER.STEPDOWN.C", &*n3),
            ("$JS.API.STREAM.LEADER.STEPDOWN.D", &*n2),
            ("$JS.API.STREAM.LEADER.STEPDOWN.G", &*n3),
        ]
    );
    let begins = "09:00:00 Found entity without leader F\n\
                  09:00:00 Found cluster C1 with a balanced distribution of 2\n\
                  09:00:00 Cluster C1 has 3 available peers\n\
                  09:00:00 Nats server 'n1' is the lead of 5 entities with a offset of 3\n\
                  09:00:00 Nats server 'n2' is the lead of 1 entities with a offset of -1\n\
                  09:00:00 Nats server 'n3' is the lead of 0 entities with a offset of -2\n\
                  09:00:00\n\
                  09:00:00 Rebalancing server 'n1' with offset of 3\n\
                  09:00:00 Moving B to available server in cluster C1\n\
                  09:00:00 Requesting leader 'n1' step down for stream 'B'. New preferred leader \
                  is n3.\n\
                  09:00:00 Unable to step down leader for  B - no suitable peers for placement \
                  (10005)\n";
    assert!(output.starts_with(begins), "{output}");
    let ends = "09:00:00 Successful step down for stream 'G'\nBalanced 3 streams.";
    assert!(output.ends_with(ends), "{output}");
}

#[test]
fn balanced_leaders_are_not_moved() {
    let groups =
        [("A", group("n1", &["n2", "n3"])), ("B", group("n2", &["n1"])), ("C", group("n3", &[]))];
    let (_, output) = drive("nats stream cluster balance", &[streams(&groups), account(2)]);
    assert!(output.ends_with("\nBalanced 0 streams."), "{output}");
    let (_, output) = drive("nats stream cluster balance", &[streams(&groups), account(0)]);
    let why = "invalid server version. Balancer requires server version 2.11.0 or higher";
    assert_eq!(output, format!("nats: error: failed to balance streams: {why}"));
    // The real CLI prints nothing, either.
    let line = "nats stream cluster balance --leader n9 --cluster C1";
    assert_eq!(drive(line, &[streams(&groups)]).1, "");
    let none = answer(r#"{"total":0,"offset":0,"limit":256,"consumers":[]}"#);
    let (_, output) = drive("nats consumer cluster balance ORDERS", &[stream_info(), none]);
    assert_eq!(output, "No consumers on ORDERS");
}
