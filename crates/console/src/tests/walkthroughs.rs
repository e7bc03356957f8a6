//! The steps of the NATS documentation's walkthroughs for JetStream, key-value and object store, in their
//! order, with other names and values.

use super::terminal::User;
use windtunnel_engine::world::World;
use windtunnel_testing::worlds;

fn user_in_empty_world() -> User {
    let mut user = User::new(World::new(worlds::empty()).unwrap());
    user.follow(&[("nats account info", "JetStream Account Information")]);
    user
}

#[test]
fn the_jetstream_walkthrough_can_be_followed() {
    let mut user = user_in_empty_world();
    user.follow(&[
        ("nats stream add tide_log", "? Subjects"),
        ("tide", "? Use the defaults"),
        ("", "Stream tide_log was created"),
        ("nats stream info tide_log", "Subjects: tide"),
        // The publisher keeps running during the next steps.
        (
            r#"nats pub tide --count=500 --sleep 2s "level #{{.Count}} at {{.TimeStamp}}""#,
            "Ctrl+C stops it",
        ),
        ("nats stream view tide_log", "level #1 at 2026-01-05T09:00:0"),
        ("nats stream get tide_log", "? Message Sequence"),
        ("1", "level #1 at"),
        ("nats consumer add", "? Select a Stream"),
        ("tide_log", "? Consumer name"),
        ("harbour", "? Delivery target"),
        ("", "? Use the defaults"),
        ("", "Information for Consumer tide_log > harbour"),
        ("nats consumer next tide_log harbour --count 3", "level #3 at"),
        ("nats consumer info", "? Select a Stream"),
        ("tide_log", "? Select a Consumer"),
        ("harbour", "Acknowledgment Floor: Consumer sequence: 3"),
        ("nats consumer rm", "? Select a Stream"),
        ("tide_log", "? Select a Consumer"),
        ("harbour", "? Really delete"),
        ("y", ""),
        ("nats consumer add tide_log harbour --defaults", "Pull Mode: true"),
        ("nats consumer next tide_log harbour", "level #1 at"),
        ("nats stream purge", "? Select a Stream"),
        ("tide_log", "? Really purge"),
        ("y", " Messages: 0"),
        ("nats stream rm", "? Select a Stream"),
        ("tide_log", "? Really delete"),
        ("y", ""),
        ("nats stream ls", "No Streams defined"),
    ]);
}

#[test]
fn the_key_value_walkthrough_can_be_followed() {
    let mut user = user_in_empty_world();
    user.follow(&[
        ("nats kv add ship-log", "KV_ship-log"),
        ("nats kv put ship-log Course North", "North"),
        ("nats kv get ship-log Course", "North"),
        ("nats kv del ship-log Course", "? Delete"),
        ("y", ""),
        // The walkthrough uses a second bucket that it never creates.
        ("nats kv create berths Pier7 Ada", "nats kv add berths"),
        ("nats kv add berths", "KV_berths"),
        ("nats kv create berths Pier7 Ada", "Ada"),
        ("nats kv create berths Pier7 Ada", "wrong last sequence: 1"),
        ("nats kv update berths Pier7 Bob 1", "Bob"),
        ("nats kv update berths Pier7 Bob 1", "wrong last sequence: 2"),
        (
            "nats kv watch ship-log\nnats kv put ship-log Course South",
            "PUT ship-log > Course: South",
        ),
        ("nats kv rm ship-log", "? Delete"),
        ("y", ""),
    ]);
    assert_eq!(user.enter("nats kv ls --names"), "berths");
}

#[test]
fn the_object_store_walkthrough_can_be_followed() {
    let mut user = user_in_empty_world();
    user.follow(&[
        ("nats object add charts", "OBJ_charts"),
        ("nats object put charts ~/Maps/north-sea.png", "? Drop or choose a file"),
        ("depths and buoys", "Object information for charts > ~/Maps/north-sea.png"),
        (
            "nats object put --name /Maps/north-sea.png charts ~/Maps/north-sea.png",
            "charts > /Maps/north-sea.png",
        ),
        ("nats object ls charts", "~/Maps/north-sea.png"),
        ("nats object get charts ~/Maps/north-sea.png", "Wrote: 16 B to north-sea.png"),
        ("nats object get charts --output /out/copy.png /Maps/north-sea.png", "to /out/copy.png"),
        ("nats object rm charts ~/Maps/north-sea.png", "? Delete"),
        ("y", "Removed charts > ~/Maps/north-sea.png"),
        ("nats object info charts", "Sealed: false"),
        ("nats object watch charts", "DEL charts > ~/Maps/north-sea.png"),
        ("nats object seal charts", "? Really seal"),
        ("y", "Sealed: true"),
        ("nats object rm charts", "? Delete"),
        ("y", "was removed"),
    ]);
}

#[test]
fn a_context_is_chosen_from_a_list() {
    User::new(World::new(worlds::empty_regions()).unwrap()).follow(&[
        ("nats context select", r#"? Select a Context ["eu-west", "us-east"]"#),
        ("eu", "now run in eu-west"),
        ("echo hi | nats pub a --force-stdin", "Published 3 bytes"),
    ]);
}
