//! The numbers of links, disks, clocks and topologies: those out of range are rejected, and no others do
//! harm.

use windtunnel_engine::kernel::LinkSpec;
use windtunnel_engine::world::faults::{CLOCK, FAULTS, FaultKind, ValueKind};

use super::*;

#[test]
fn links_disks_and_clocks_survive_extreme_numbers() {
    let world = world_with_consumer();
    let server = "main/n1".to_owned();
    let client = "c".to_owned();
    for what in ["latency", "jitter", "bandwidth", "read"] {
        try_extremes(&world, what, |world, number| {
            let number = number.parse().unwrap_or(u64::MAX);
            let mut spec = LinkSpec::default();
            match what {
                "latency" => spec.latency = Span(number),
                "jitter" => spec.jitter = Span(number),
                _ => spec.bandwidth = number,
            }
            let input = match what {
                "read" => Input::Read { client: client.clone(), operations: number },
                _ => Input::Link { a: server.clone(), b: client.clone(), spec },
            };
            let _ = world.try_apply_input(&input);
        });
    }
    for kind in FAULTS.into_iter().filter(|kind| kind.value_kind.levels().is_some()) {
        try_extremes(&world, kind.name, |world, number| {
            let _ = world.try_apply_input(&kind.set(&server, number.parse().unwrap_or(i64::MAX)));
        });
    }
}

#[test]
fn numbers_out_of_range_are_refused_with_their_limit() {
    let mut world = single_server();
    let process = "main/n1".to_owned();
    let client = "c".to_owned();
    let long = Span(u64::MAX);
    let is_disk = |kind: &&FaultKind| matches!(kind.value_kind, ValueKind::Duration(_));
    let disk = FAULTS.into_iter().find(is_disk).unwrap();
    let link = |spec| Input::Link { a: process.clone(), b: client.clone(), spec };
    for (input, expected) in [
        (link(LinkSpec::latency(long)), "the latency of a link can be at most 1h0m0s, not "),
        (
            link(LinkSpec { jitter: long, ..LinkSpec::default() }),
            "the jitter of a link can be at most",
        ),
        (disk.with_duration(process.clone(), long), "a write can be at most 1h0m0s"),
        (CLOCK.set(process.clone(), i64::MAX), "offset can be at most 87600h0m0s"),
        (CLOCK.set(process.clone(), i64::MIN), "can go back by at most"),
    ] {
        let why = world.try_apply_input(&input).unwrap_err().to_string();
        assert!(why.contains(expected), "{why}");
    }
    for (json, expected) in [
        (r#""start":18446744073709551615"#, "must begin before 2199-"),
        (
            r#""links":[],"seed":18446744073709551616"#,
            "seed: invalid type: floating point `1.8446744073709552e+19`, expected u64",
        ),
        (
            r#""links":[{"from":"a","to":"b","link":{"latency":9000000000000000000}}]"#,
            "at most 1h0m0s",
        ),
    ] {
        let text = format!(r#"{{"clusters":[{{"name":"a","servers":["n1"]}}],{json}}}"#);
        let why = Topology::from_json(&text).unwrap_err().to_string();
        assert!(why.contains(expected), "{why}");
    }
    for (settings, expected) in [
        (r#""ping_interval":0"#, "ping_interval must be at least 10ms"),
        (r#""max_payload":18446744073709551615"#, "max_payload must be 1 to 67108864"),
    ] {
        let cluster =
            format!(r#"{{"name":"a","servers":["n1"],"settings":{{"n1":{{{settings}}}}}}}"#);
        let why = Topology::from_json(&format!(r#"{{"clusters":[{cluster}]}}"#)).unwrap_err();
        assert!(why.to_string().contains(expected), "{why}");
    }
}
