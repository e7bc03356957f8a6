//! Checks that the programs leave out no row of the table of calls, and no setting that the engine knows.

use std::collections::BTreeSet;

use anyhow::{Result, ensure};
use serde::de::value::Error;
use serde::de::{DeserializeOwned, Deserializer, Error as _, Visitor};
use serde_json::Value;
use windtunnel_engine::nats::api::{ConsumerConfig, StreamConfig, StreamSource};
use windtunnel_samples::{self as samples, Code, Language};

/// The settings of push consumers and of the server's own, for which there are no samples.
const WITHOUT_SAMPLES: [&str; 7] = [
    "deliver_subject",
    "deliver_group",
    "flow_control",
    "idle_heartbeat",
    "rate_limit_bps",
    "direct",
    "sourcing",
];

pub(super) fn check(codes: &[Code], shown: &[Value]) -> Result<()> {
    for language in Language::ALL {
        let made: Vec<&str> = codes.iter().filter_map(|code| code.title_in(language)).collect();
        let missing: Vec<&str> =
            samples::titles_in(language).filter(|it| !made.contains(it)).collect();
        ensure!(
            missing.is_empty(),
            "no program in {language} makes these calls: {}",
            missing.join("; ")
        );
    }
    let mut streams = Vec::new();
    let mut consumers = Vec::new();
    for call in shown.iter().filter(|it| it["shows"]["kind"] == "Call") {
        for stream in items(&call["streams"]) {
            let old = items(&call["before"]).find(|old| old["config"] == stream["config"]);
            streams.extend(old.is_none().then_some(&stream["config"]));
            let is_new =
                |new: &&Value| old.is_some_and(|old| items(&old["consumers"]).all(|it| it != *new));
            consumers.extend(
                items(&stream["consumers"])
                    .filter(is_new)
                    .filter(|it| it["durable_name"].is_string()),
            );
        }
    }
    let sources: Vec<&Value> =
        streams.iter().flat_map(|config| items(&config["sources"])).collect();
    let missing = [
        unvaried::<StreamConfig>(&streams),
        unvaried::<ConsumerConfig>(&consumers),
        unvaried::<StreamSource>(&sources),
    ]
    .concat();
    ensure!(missing.is_empty(), "no call in tests/clients sets: {}", missing.join(", "));
    Ok(())
}

fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

/// Returns the fields of a type that have the same value in all these configurations.
fn unvaried<T: DeserializeOwned>(configs: &[&Value]) -> Vec<&'static str> {
    let mut names: &[&str] = &["(the fields of a configuration cannot be listed)"];
    // It always fails, after it has noted the names.
    let _ = T::deserialize(FieldNames(&mut names));
    let is_unvaried = |name: &&str| {
        let values: BTreeSet<String> =
            configs.iter().map(|config| config[name].to_string()).collect();
        values.len() < 2 && !WITHOUT_SAMPLES.contains(name)
    };
    names.iter().copied().filter(is_unvaried).collect()
}

/// A deserializer that only notes the names of a struct's fields.
struct FieldNames<'a>(&'a mut &'static [&'static str]);

impl<'de> Deserializer<'de> for FieldNames<'_> {
    type Error = Error;

    fn deserialize_any<V: Visitor<'de>>(self, _: V) -> Result<V::Value, Error> {
        Err(Error::custom("there is no data"))
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        fields: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        *self.0 = fields;
        self.deserialize_any(visitor)
    }

    serde::forward_to_deserialize_any! {
        bool i8 i16 i32 i64 u8 u16 u32 u64 f32 f64 char str string bytes byte_buf option unit unit_struct
        newtype_struct seq tuple tuple_struct map enum identifier ignored_any
    }
}
