//! Readable names for the subjects of the JetStream API.

use windtunnel_model::traffic_class::is_api;

/// Returns the readable name of an API subject: `$JS.API.STREAM.INFO.ORDERS` becomes `STREAM.INFO
/// ORDERS`.
pub fn api_name(subject: &str) -> String {
    if !is_api(subject) {
        return subject.to_owned();
    }
    let Some((_, rest)) = subject.split_once(".API.") else {
        return subject.to_owned();
    };
    let verb_tokens =
        if THREE_TOKEN_VERBS.iter().any(|verb| rest.starts_with(verb)) { 3 } else { 2 };
    let mut tokens = rest.splitn(verb_tokens + 1, '.');
    let verb: Vec<&str> = tokens.by_ref().take(verb_tokens).collect();
    match tokens.next() {
        Some(name) => format!("{} {}", verb.join("."), name.replacen('.', " ", 1)),
        None => verb.join("."),
    }
}

/// API verbs of three words.
const THREE_TOKEN_VERBS: [&str; 10] = [
    "CONSUMER.MSG.NEXT",
    "CONSUMER.DURABLE.CREATE",
    "CONSUMER.LEADER.STEPDOWN",
    "STREAM.MSG.GET",
    "STREAM.MSG.DELETE",
    "STREAM.LEADER.STEPDOWN",
    "STREAM.PEER.REMOVE",
    "STREAM.PEER.EVACUATE",
    "CONSUMER.PEER.REMOVE",
    "CONSUMER.PEER.EVACUATE",
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_api_subject_reads_as_a_verb_and_a_name() {
        assert_eq!(api_name("$JS.API.STREAM.INFO.ORDERS"), "STREAM.INFO ORDERS");
        assert_eq!(api_name("$JS.hub.API.STREAM.NAMES"), "STREAM.NAMES");
        assert_eq!(api_name("$JS.API.CONSUMER.INFO.ORDERS.work"), "CONSUMER.INFO ORDERS work");
        assert_eq!(api_name("$JS.API.CONSUMER.MSG.NEXT.S.c"), "CONSUMER.MSG.NEXT S c");
        assert_eq!(api_name("$JS.API.INFO"), "INFO");
        assert_eq!(api_name("orders.new"), "orders.new");
    }
}
