//! Lines as people type them, and the errors of wrong ones.

use proptest::prelude::*;

use super::*;
use crate::tests::parsed;
use windtunnel_engine::kernel::Span;

fn error(line: &str) -> String {
    parse(line).map(|p| format!("{p:?}")).expect_err(line).lines().join("\n")
}

#[test]
fn flags_and_arguments_stand_anywhere() {
    for line in [
        r#"nats pub orders.new '{"id":101}' --count 3 -H a:b -J"#,
        r#"pub --count=3 orders.new -Ha:b '{"id":101}' --jetstream"#,
        r#"nats publish -J -H "a:b" --count 3 -- orders.new '{"id":101}'"#,
    ] {
        let publish = parsed(line);
        assert_eq!(publish.verb, Verb::Publish);
        assert_eq!(publish.arg(0), Some("orders.new"));
        assert_eq!(publish.arg(1), Some(r#"{"id":101}"#));
        assert_eq!(publish.number("count"), Some(3));
        assert_eq!(publish.values("header"), ["a:b"]);
        assert!(publish.is_on("jetstream"));
    }
    let edit =
        parsed("s edit ORDERS --max-msgs -1 --no-ack --max-age=1h --subjects a,b --subjects c -f");
    assert_eq!(edit.number("max-msgs"), Some(-1));
    assert_eq!(edit.toggle("ack"), Some(false));
    assert_eq!(edit.span("max-age"), Some(Span::secs(3_600)));
    assert_eq!(edit.values("subjects"), ["a,b", "c"]);
    let sub = parsed("sub -rs n1 'orders.>'");
    assert!(sub.is_on("raw"));
    assert_eq!(sub.text("server"), Some("n1"));
}

#[test]
fn aliases_are_those_of_the_cli() {
    for (line, path) in [
        ("nats s ls", "stream ls"),
        ("nats str list", "stream ls"),
        ("nats st i A", "stream info"),
        ("nats stream cluster stepdown A", "stream cluster step-down"),
        ("nats s c sd A", "stream cluster step-down"),
        ("nats req a", "request"),
        ("nats subscribe a", "sub"),
        ("srv ls", "server ls"),
        ("nats stream create A", "stream add"),
        ("nats stream del A -f", "stream rm"),
    ] {
        parsed(line);
        let help = parse(&format!("{line} --help"));
        assert!(matches!(help, Ok(Parsed::Help(words)) if words.join(" ") == path), "{line}");
    }
}

#[test]
fn the_line_may_say_who_types_it() {
    assert_eq!(parsed("checkout> nats pub a b").client.as_deref(), Some("checkout"));
    assert_eq!(parsed("checkout> pub a b").client.as_deref(), Some("checkout"));
    assert_eq!(parsed("nats --as checkout pub a b").client.as_deref(), Some("checkout"));
    assert_eq!(parsed("nats pub a b").client, None);
}

#[test]
fn errors_have_the_text_of_the_cli_and_add_a_suggestion() {
    for (line, expected) in [
        ("nats steam ls", "expected command but got \"steam\"\nDid you mean 'nats stream'?"),
        (
            "nats stream ifno A",
            "expected command but got \"ifno\"\nDid you mean 'nats stream info'?",
        ),
        ("nats pub a b --cuont 3", "unknown long flag '--cuont'\nDid you mean '--count'?"),
        ("nats pub a b -z", "unknown short flag '-z'\nSee 'nats help pub'."),
        ("nats pub", "required argument 'subject' not provided\nSee 'nats help pub'."),
        ("nats stream", "must select a subcommand of 'stream'\nSee 'nats help stream'."),
        (
            "nats pub a b c",
            "unexpected argument 'c'\nPut text with spaces in quotes. See 'nats help pub'.",
        ),
        (
            "nats stream ls --js-domain a.b",
            "--js-domain takes a name without spaces, dots, * or >, not \"a.b\"",
        ),
        ("nats pub a --count", "expected argument for flag '--count'"),
        ("nats pub a --count x", "--count takes a whole number, not \"x\""),
        ("nats pub a --count 1 --count 2", "flag 'count' cannot be repeated"),
        ("nats pub a 'b", "a quote is missing"),
        ("nats s add A --storage disk", "enum value must be one of file,f,memory,m, got 'disk'"),
        (
            "nats s add A --discard ol",
            "enum value must be one of new,old, got 'ol'\nDid you mean 'old'?",
        ),
        (
            "nats counter ls",
            "'counter' is not part of this simulation\nPublish with the header Nats-Incr to a stream with --allow-counter.",
        ),
        ("nats s add A --validate", "--validate is not part of this simulation"),
        ("nats pub a..b x", "<subject> takes a subject such as orders.new, not \"a..b\""),
        ("nats pub a b --quiet=yes", "flag '--quiet' takes no value"),
        ("nats help stream ad", "expected command but got \"ad\"\nDid you mean 'nats stream add'?"),
    ] {
        assert_eq!(error(line), format!("nats: error: {expected}"), "{line}");
    }
}

#[test]
fn help_is_asked_for_in_many_ways() {
    for (line, path) in [
        ("nats", &[][..]),
        ("help", &[]),
        ("nats --help", &[]),
        ("nats stream -h", &["stream"]),
        ("nats stream help", &["stream"]),
        ("nats help server report jetstream", &["server", "report", "jetstream"]),
        ("nats stream add --help", &["stream", "add"]),
        ("nats help s c sd", &["stream", "cluster", "step-down"]),
    ] {
        match parse(line) {
            Ok(Parsed::Help(found)) => assert_eq!(found, path, "{line}"),
            other => panic!("{line}: {other:?}"),
        }
    }
    for line in ["", "   ", "# a comment", "cli>"] {
        assert!(matches!(parse(line), Ok(Parsed::Nothing)), "{line}");
    }
}

proptest! {
    #[test]
    fn no_line_makes_the_parser_panic(line in r#"(nats |help )?(stream|pub|s|server|st)? ?.{0,60}"#) {
        if let Err(e) = parse(&line) {
            prop_assert!(e.lines()[0].starts_with("nats: error: "));
        }
    }

    #[test]
    fn no_mixture_of_known_words_makes_the_parser_panic(
        words in proptest::collection::vec(proptest::sample::select(vec![
            "nats", "stream", "pub", "add", "--", "-", "--subjects", "--count", "-H", "-f", "a.b",
            "a>", "--count=", "--=", "---", "-1", "--no-ack", "--no-", "''", "x:y", "c", "sd",
        ]), 0..8)
    ) {
        let _ = parse(&words.join(" "));
    }
}

#[test]
fn the_error_for_a_too_large_number_names_the_limit() {
    for (line, expected) in [
        ("pub a b --count 99999999999999999999", "a whole number up to 9223372036854775807, not"),
        ("pub a b --count 9x", "a whole number, not"),
        ("s add A --max-age 300y", "a duration of up to 292 years, not"),
        ("s add A --max-age 300q", "a duration such as"),
        ("s add A --max-bytes 8388608TB", "a size of less than 8388608TB, not"),
        ("s add A --max-bytes 12Q", "a size such as"),
    ] {
        assert!(error(line).contains(expected), "{}", error(line));
    }
}

#[test]
fn python_is_distinguished_from_a_mistyped_command() {
    for line in [
        r#"sub = await nc.subscribe("orders.>")"#,
        r#"await kv.put("temperature", b"-5")"#,
        "js.stream_info(name)",
        "config = ConsumerConfig(ack_wait=2)",
        "import nats",
        "try:",
        r#"a.b(""#,
    ] {
        assert_eq!(parse(line).expect_err(line), UsageError::Python, "{line}");
    }
    for line in ["steam ls", "pub orders.new (x)", "pub orders.new a.b(c)", ".(", "é.é(é"] {
        assert_ne!(parse(line).err(), Some(UsageError::Python), "{line}");
    }
}
