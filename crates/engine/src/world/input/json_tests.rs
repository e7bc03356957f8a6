//! Inputs as JSON, which share links hold.

use super::Input;
use crate::client::Call;
use crate::kernel::Span;

/// Checks that reading and writing the JSON of share links gives exactly the same text.
#[test]
fn every_input_survives_a_json_round_trip() {
    let span = Span::millis(1).0;
    let message = r#""message":{"subject":"a","reply":"r","headers":[["H","v"]],"text":"t"}"#;
    let calls = [
        format!(r#"{{"call":"publish",{message},"count":3}}"#),
        format!(r#"{{"call":"js_publish",{message},"count":3,"retries":1}}"#),
        format!(r#"{{"call":"request",{message},"timeout":{span},"replies":2}}"#),
        r#"{"call":"api","subject":"$JS.API.INFO","body":"{}"}"#.to_owned(),
        r#"{"call":"subscribe","subject":"a","queue":"q","max":1}"#.to_owned(),
        r#"{"call":"reply","subject":"a","queue":null,"body":"b","max":null}"#.to_owned(),
        r#"{"call":"next","stream":"S","consumer":"c","batch":2,"expires":5,"no_wait":true,"heartbeat":2,"max_bytes":9,"domain":"hub","more":{"group":"g"},"answer":{"answer":"nak","delay":7}}"#.to_owned(),
        r#"{"call":"consume","stream":"S","consumer":"c","create":{"filters":["a"],"deliver":"last_per_subject","ack_wait":1,"backoff":[1,2],"max_deliver":3,"max_ack_pending":4,"inactive_threshold":5,"idle_heartbeat":6},"queue":"q","answer":{"answer":"term","reason":"r"},"domain":"hub","batch":7,"max":8}"#.to_owned(),
        r#"{"call":"ordered","stream":"S","filters":["a"],"deliver":12,"max":1}"#.to_owned(),
        r#"{"call":"ordered","stream":"S","deliver":"all","pull":true,"domain":"hub"}"#.to_owned(),
        r#"{"call":"answer","op":4,"message":2,"answer":{"answer":"in_progress"},"wait":true}"#.to_owned(),
        r#"{"call":"object","act":"put","bucket":"b","name":"n","content":{"generated":9}}"#.to_owned(),
        r#"{"call":"upload","subject":"a","content":{"text":"t"},"piece":7,"then":{"subject":"b","text":"m"},"at_once":true}"#.to_owned(),
        r#"{"call":"flush"}"#.to_owned(),
        r#"{"call":"cancel","op":4}"#.to_owned(),
    ];
    let calls = calls.map(|call| format!(r#"{{"input":"call","client":"c","call":{call}}}"#));
    let link = r#"{"latency":1,"jitter":2,"loss":{"numerator":1,"denominator":3},"bandwidth":4}"#;
    let worker = r#"{"does":"worker","running":false,"stream":"S","consumer":"c","mode":"queue","create":null,"processing":1,"crash":{"numerator":1,"denominator":3},"nak":{"numerator":2,"denominator":3},"nak_delay":2,"term":{"numerator":3,"denominator":4},"in_progress":3,"batch":4,"max_in_hand":5,"restart":null}"#;
    let publisher = r#"{"does":"publisher","running":false,"subject":"s","text":"t","size":1,"every":2,"limit":3,"message_ids":true,"acknowledged":false}"#;
    let sources = [
        r#"{"core":{"subject":"a","queue":"q"}}"#,
        r#"{"ordered":{"stream":"S","filters":["a"],"deliver":"new"}}"#,
        r#"{"ephemeral":{"stream":"S","deliver":3}}"#,
    ];
    let sources = sources.map(|source| {
        let does = format!(r#"{{"does":"subscriber","running":true,"source":{source}}}"#);
        format!(r#"{{"input":"set_behaviour","client":"c","behaviour":{does}}}"#)
    });
    let others = [
        format!(
            r#"{{"input":"add_client","name":"n","cluster":"c","server":"s","role":"worker","publishes":["a","b"],"behaviour":{worker}}}"#
        ),
        format!(r#"{{"input":"set_behaviour","client":"c","behaviour":{publisher}}}"#),
        r#"{"input":"change_setting","client":"c","setting":"k","value":"v"}"#.to_owned(),
        r#"{"input":"bytes","client":"c","bytes":"UElORw0K"}"#.to_owned(),
        r#"{"input":"read","client":"c","operations":5}"#.to_owned(),
        r#"{"input":"remove_client","client":"c"}"#.to_owned(),
        r#"{"input":"restart","process":"p"}"#.to_owned(),
        r#"{"input":"resume","process":"p"}"#.to_owned(),
        r#"{"input":"heal","a":"x","b":"y"}"#.to_owned(),
        r#"{"input":"heal_all"}"#.to_owned(),
        format!(r#"{{"input":"link","a":"x","b":"y","spec":{link}}}"#),
    ];
    for text in calls.iter().chain(&sources).chain(&others) {
        let input: Input = serde_json::from_str(text).expect(text);
        assert_eq!(serde_json::to_string(&input).unwrap(), *text);
    }
}

#[test]
fn omitted_fields_of_a_call_get_their_defaults() {
    for (text, expected) in [
        (
            r#"{"call":"js_publish","message":{"subject":"a"}}"#,
            r#"{"call":"js_publish","message":{"subject":"a","text":""},"count":1,"retries":2}"#,
        ),
        (
            r#"{"call":"consume","stream":"S","create":{}}"#,
            r#"{"call":"consume","stream":"S","create":{"deliver":"all"},"batch":100}"#,
        ),
        (
            r#"{"call":"answer","op":1}"#,
            r#"{"call":"answer","op":1,"answer":{"answer":"ack"},"wait":false}"#,
        ),
        (
            r#"{"call":"next","stream":"S","consumer":"c","unknown":1}"#,
            r#"{"call":"next","stream":"S","consumer":"c","batch":1,"no_wait":false}"#,
        ),
    ] {
        let call: Call = serde_json::from_str(text).expect(text);
        assert_eq!(serde_json::to_string(&call).unwrap(), expected);
    }
    for invalid in [
        r#"{"call":"cancel"}"#,
        r#"{"call":"wait"}"#,
        r#"{"op":1}"#,
        r#"{"call":"consume","stream":"S","create":{"deliver":"soon"}}"#,
        r#"{"call":"consume","stream":"S","create":{"colour":1}}"#,
    ] {
        assert!(serde_json::from_str::<Call>(invalid).is_err(), "{invalid}");
    }
}
