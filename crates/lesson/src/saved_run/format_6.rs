//! Migrates the JSON of format 6, which versions 2.0 and 2.1 wrote, to the current format.
//!
//! Format 6 has times only for inputs and decisions. Each other position becomes a moment without a time: so
//! many steps after the last input before it. Its digest of events stays, and tells whether the run has
//! changed. A what-if has its choice as an index, which becomes the word.

use std::collections::BTreeMap;

use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::value::{RawValue, to_raw_value};
use serde_json::{Result, from_slice, from_str, to_vec};
use windtunnel_engine::kernel::RecordedMoment;

/// The beginning of a text in format 6.
pub(super) const PREFIX: &str = "6.";

/// The choices of each kind of what-if, in the order that format 6 counts them in.
const CHOICES: &[(&str, &[&str])] = &[
    ("storage", &["file", "memory"]),
    ("retention", &["limits", "interest", "workqueue"]),
    ("discard", &["old", "new"]),
    ("deliver_policy", &["all", "last", "new", "last_per_subject"]),
    ("ack_policy", &["none", "all", "explicit"]),
    ("consumer_name", &["unique"]),
    ("message_ids", &["off", "on"]),
    ("failure", &["crash", "nak", "term"]),
    ("server", &["n1", "n2", "n3"]),
    ("fault", &["left out"]),
    ("fault_kind", &["crash", "shutdown", "power cut", "disk loss"]),
    (
        "fault_victim",
        &[
            "the leader",
            "a follower",
            "its whole cluster",
            "the leader and a follower",
            "two followers",
        ],
    ),
    ("shared_crash", &["its server"]),
    ("action", &["left out"]),
];

/// A JSON object whose values stay as they were written, unless they are migrated.
type Object = BTreeMap<String, Box<RawValue>>;

/// Migrates a run, or an object with a run under the key `run`.
pub(super) fn migrate(json: &[u8]) -> Result<Vec<u8>> {
    let mut object: Object = from_slice(json)?;
    if object.contains_key("run") {
        replace(&mut object, "run", migrate_run)?;
    } else {
        object = migrate_run(object)?;
    }
    to_vec(&object)
}

fn migrate_run(mut run: Object) -> Result<Object> {
    replace(&mut run, "p", moment)?;
    replace(&mut run, "o", moment)?;
    replace(&mut run, "l", |mut place: Object| {
        replace(&mut place, "left", moment)?;
        replace(&mut place, "designs", |positions: Vec<u64>| {
            positions.into_iter().map(moment).collect::<Result<Vec<_>>>()
        })?;
        Ok(place)
    })?;
    replace(&mut run, "f", |mut followed: Object| {
        replace(&mut followed, "position", moment)?;
        if let Some(shown) = followed.remove("position") {
            followed.insert("shown".to_owned(), shown);
        }
        Ok(followed)
    })?;
    replace(&mut run, "w", |mut what_if: Object| {
        replace(&mut what_if, "p", moment)?;
        replace(&mut what_if, "c", name_choice)?;
        Ok(what_if)
    })?;
    Ok(run)
}

fn moment(position: u64) -> Result<RecordedMoment> {
    Ok(RecordedMoment::untimed(position))
}

/// Replaces the index in a what-if's change by the word, if the change is a choice.
fn name_choice(mut change: Object) -> Result<Object> {
    let kind: Option<String> = change.get("kind").map(|kind| from_str(kind.get())).transpose()?;
    if let Some((_, words)) = CHOICES.iter().find(|(name, _)| Some(*name) == kind.as_deref()) {
        replace(&mut change, "value", |index: usize| Ok(words.get(index)))?;
    }
    Ok(change)
}

/// Replaces the value under a key, unless it is missing or null.
fn replace<Old: DeserializeOwned, New: Serialize>(
    object: &mut Object,
    key: &str,
    convert: impl FnOnce(Old) -> Result<New>,
) -> Result<()> {
    if let Some(value) = object.get_mut(key)
        && let Some(old) = from_str(value.get())?
    {
        *value = to_raw_value(&convert(old)?)?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use windtunnel_what_if::CHANGES;

    use super::*;
    use crate::saved_run::SavedRun;
    use crate::saved_run::pack::pack;

    fn decode(json: &str) -> SavedRun {
        SavedRun::decode(&format!("{PREFIX}{}", pack(json.as_bytes()))).unwrap()
    }

    #[test]
    fn every_position_becomes_a_moment_without_a_time() {
        let run = decode(
            r#"{"p":9,"d":"","o":1,"l":{"file":"a.md","outline":18446744073709551615,"left":2,"designs":[3]},
            "f":{"jetstream":0,"stream":"A","seq":1,"stored":7,"position":4},
            "w":{"c":{"kind":"replicas","target":"a","value":3},"b":true,"p":5}}"#,
        );
        let place = run.place.unwrap();
        let shown_what_if = run.what_if.unwrap().shown.unwrap();
        let moments = [
            run.end,
            run.shown.unwrap(),
            place.left.unwrap(),
            place.designs[0],
            run.followed.unwrap().shown,
            shown_what_if,
        ];
        assert_eq!(moments, [9, 1, 2, 3, 4, 5].map(RecordedMoment::untimed));
        assert_eq!(place.outline, u64::MAX);
    }

    #[test]
    fn the_index_of_each_choice_becomes_a_word_that_the_what_if_still_has() {
        for (name, words) in CHOICES {
            let kind = CHANGES.iter().find(|kind| kind.name == *name).expect(name);
            for (index, word) in words.iter().enumerate() {
                let change = format!(r#"{{"kind":"{name}","target":"a","value":{index}}}"#);
                let run =
                    decode(&format!(r#"{{"p":9,"d":"","w":{{"c":{change},"b":true,"p":null}}}}"#));
                let change = run.what_if.unwrap().change;
                assert!(matches!(change.value, windtunnel_what_if::Value::Number(_)), "{word}");
                assert_eq!(kind.format(&change.value), *word);
                assert!(
                    serde_json::to_string(&change)
                        .unwrap()
                        .contains(&format!(r#""value":"{word}""#))
                );
            }
        }
    }
}
