//! Compares the rows with the engine's validation, which is the authority.

use serde_json::{Value, json};
use windtunnel_engine::client::{Dialect, kv, object};
use windtunnel_engine::jetstream::consumer::{AdmissionContext, admit};
use windtunnel_engine::jetstream::stream::{check_update, normalise_update};
use windtunnel_engine::nats::api::{ConsumerConfig, ConsumerCreateRequest, StreamConfig};
use windtunnel_engine::nats::go_json::from_slice;

use crate::value::SECOND;
use crate::{DefaultValue, Editable, Setting, ValueType, bucket, consumer, store, stream};

/// Returns the configuration that the engine makes of a request, or `None` if it refuses the request. The
/// second argument is the existing configuration, for an update.
type Validate = fn(&Value, Option<&Value>) -> Option<Value>;

fn validate_stream(request: &Value, existing: Option<&Value>) -> Option<Value> {
    let normalised = |json: &Value| {
        normalise_update(from_slice(json.to_string().as_bytes()).ok()?, &|_| None).ok()
    };
    let mut config = normalised(request)?;
    if let Some(existing) = existing {
        config = check_update(&normalised(existing)?, config, true).ok()?;
    }
    Some(json!(config))
}

fn validate_consumer(request: &Value, existing: Option<&Value>) -> Option<Value> {
    let stream = StreamConfig { num_replicas: 5, ..StreamConfig::new("S", ["s.>"]) };
    let parsed = |json: &Value| from_slice::<ConsumerConfig>(json.to_string().as_bytes()).unwrap();
    let existing = existing.map(parsed);
    let existing = existing.as_ref();
    let context = AdmissionContext {
        stream: &stream,
        existing,
        others: &[],
        is_bound: false,
        max_consumers: -1,
    };
    Some(json!(
        admit(ConsumerCreateRequest { config: parsed(request), ..Default::default() }, context)
            .ok()?
    ))
}

/// Returns every setting with the validation that applies to it.
fn all_settings() -> impl Iterator<Item = (&'static Setting, Validate)> {
    let of_streams = [stream::ALL, bucket::ALL, store::ALL].into_iter().flatten();
    let of_consumers = consumer::ALL.iter().map(|it| (it, validate_consumer as Validate));
    of_streams.map(|it| (it, validate_stream as Validate)).chain(of_consumers)
}

/// Returns a request with this value, and with the other fields that the setting needs.
fn request(setting: &Setting, value: &Value) -> Value {
    let mut request = match setting.field {
        "discard_new_per_subject" => json!({ "discard": "new", "max_msgs_per_subject": 1 }),
        "subject_delete_marker_ttl" => json!({ "allow_msg_ttl": true }),
        "mirror_direct" => json!({ "mirror": { "name": "ORIGIN" } }),
        "opt_start_seq" => json!({ "deliver_policy": "by_start_sequence" }),
        "opt_start_time" => json!({ "deliver_policy": "by_start_time" }),
        "deliver_group" | "idle_heartbeat" | "rate_limit_bps" => json!({ "deliver_subject": "to" }),
        "flow_control" => json!({ "deliver_subject": "to", "idle_heartbeat": SECOND }),
        "priority_policy" => json!({ "priority_groups": ["a"] }),
        "priority_groups" | "priority_timeout" => {
            json!({ "priority_policy": "pinned_client", "priority_groups": ["a"] })
        }
        _ => json!({}),
    };
    request["name"] = json!("S");
    if !value.is_null() {
        request[setting.field] = value.clone();
    }
    request
}

/// Returns a value of a setting's type. Another `n` gives another value.
fn example(setting: &Setting, n: i64) -> Value {
    let value = match setting.value_type {
        ValueType::Switch => json!(true),
        ValueType::Count | ValueType::Bytes => json!(n),
        ValueType::Duration => json!(n * SECOND),
        ValueType::Time => json!(format!("2030-01-0{n}T00:00:00Z")),
        ValueType::Subjects => json!([n.to_string()]),
        ValueType::Pairs => json!({ "n": n.to_string() }),
        ValueType::Origin => json!({ "name": n.to_string() }),
        ValueType::Object => setting.parts.iter().map(|it| (it.field, example(it, n))).collect(),
        _ => json!(n.to_string()),
    };
    if setting.is_list { json!([value]) } else { value }
}

/// Asserts that a configuration has the default of a setting. JSON omits most zero values.
fn assert_default(setting: &Setting, config: &Value) {
    let mut found = config[setting.field].clone();
    if let Some(fields) = found.as_object_mut() {
        fields.retain(|name, _| !name.starts_with("_nats."));
    }
    let expected = match setting.default {
        DefaultValue::Unset => vec![Value::Null, json!(0), json!({})],
        DefaultValue::Off => vec![Value::Null, json!(false)],
        DefaultValue::NoLimit => vec![json!(-1)],
        DefaultValue::Number(number) => vec![json!(number)],
        DefaultValue::Word(word) if found.is_null() => {
            // The engine omits only the default word.
            let only_word = json!({ "name": "S", setting.field: word });
            let validate =
                if consumer::ALL.contains(setting) { validate_consumer } else { validate_stream };
            vec![validate(&only_word, None).unwrap()[setting.field].clone()]
        }
        DefaultValue::Word(word) => vec![json!(word)],
    };
    assert!(expected.contains(&found), "{}: the engine has {found}", setting.field);
}

#[test]
fn every_default_is_that_of_the_engine() {
    let new_stream = validate_stream(&json!({ "name": "S" }), None).unwrap();
    for setting in stream::ALL {
        if *setting == stream::SUBJECTS {
            assert_eq!(new_stream[setting.field], json!(["S"]));
        } else {
            assert_default(setting, &new_stream);
        }
    }
    for setting in consumer::ALL {
        let mut request = json!({ "durable_name": "c", "ack_policy": "explicit" });
        request.as_object_mut().unwrap().remove(setting.field);
        assert_default(setting, &validate_consumer(&request, None).unwrap());
    }
    for dialect in [Dialect::Python, Dialect::Go] {
        let new_bucket = kv::Bucket::default().body("b", kv::OpKind::Add, dialect);
        let new_store = object::BucketConfig::default().stream("b", dialect);
        for (settings, request) in [(bucket::ALL, new_bucket), (store::ALL, new_store)] {
            let config = validate_stream(&serde_json::from_str(&request).unwrap(), None).unwrap();
            for setting in settings {
                if *setting == bucket::DIRECT && dialect == Dialect::Go {
                    assert_eq!(config[setting.field], true);
                } else {
                    assert_default(setting, &config);
                }
            }
        }
    }
}

#[test]
fn the_engine_accepts_exactly_the_changes_that_a_row_calls_editable() {
    for (setting, validate) in all_settings() {
        let values = match setting.value_type {
            ValueType::Choice(words) => words.iter().map(|word| json!(word)).collect(),
            ValueType::Switch => vec![json!(false), json!(true)],
            _ => vec![Value::Null, example(setting, 2), example(setting, 3)],
        };
        let created = |value| Some((value, validate(&request(setting, value), None)?));
        let valid: Vec<(&Value, Value)> = values.iter().filter_map(created).collect();
        assert!(valid.len() > 1, "{}: add the fields that it needs to `request`", setting.field);
        for (old, old_config) in &valid {
            for (new, new_config) in valid.iter().filter(|(new, _)| new != old) {
                let is_editable = match setting.editable {
                    Editable::Always => true,
                    Editable::Never => false,
                    Editable::TurnOnOnly => **new == true,
                    Editable::RemoveOnly => new.is_null(),
                    Editable::ReplaceOnly => !old.is_null() && !new.is_null(),
                    Editable::Except(word) => **old != word && **new != word,
                };
                let updated = validate(&request(setting, new), Some(old_config));
                let is_changed =
                    updated.is_some_and(|it| it[setting.field] == new_config[setting.field]);
                assert_eq!(is_changed, is_editable, "{} from {old} to {new}", setting.field);
            }
        }
    }
}

#[test]
fn the_engine_accepts_the_ends_of_a_range_and_nothing_beyond() {
    for (setting, validate) in all_settings() {
        let Some((least, greatest)) = setting.range else { continue };
        let is_valid = |number: i64| validate(&request(setting, &json!(number)), None).is_some();
        assert!(is_valid(least) && is_valid(greatest), "{}", setting.field);
        // Zero asks for the default.
        assert!(least == 1 || !is_valid(least - 1), "{}", setting.field);
        // Clients limit the history, so the console's tests check that.
        if greatest < i64::MAX && *setting != bucket::HISTORY {
            assert!(!is_valid(greatest + 1), "{}", setting.field);
        }
    }
}

#[test]
fn every_field_of_the_engine_has_a_row() {
    // Names identify a stream or consumer, and only a server sets `direct` and `sourcing`.
    const NO_SETTINGS: &[&str] = &["name", "durable_name", "direct", "sourcing"];
    // Unlike JSON, the debug format has the fields with zero values too.
    let of_stream = format!("{:#?}", StreamConfig::default());
    let of_consumer = format!("{:#?}", ConsumerConfig::default());
    for (settings, config) in [(stream::ALL, of_stream), (consumer::ALL, of_consumer)] {
        let fields = config.lines().filter_map(|line| line.strip_prefix("    ")?.split_once(':'));
        let mut fields: Vec<&str> = fields.map(|(field, _)| field).collect();
        fields.retain(|field| !field.starts_with(' ') && !NO_SETTINGS.contains(field));
        let mut rows: Vec<&str> = settings.iter().map(|setting| setting.field).collect();
        fields.sort_unstable();
        rows.sort_unstable();
        assert_eq!(rows, fields);
    }
}

#[test]
fn every_row_has_a_description_of_one_or_two_sentences() {
    let mut settings: Vec<&Setting> = all_settings().map(|(setting, _)| setting).collect();
    while let Some(Setting { field, description, parts, .. }) = settings.pop() {
        assert!(description.ends_with('.') && description.matches(". ").count() < 2, "{field}");
        settings.extend(*parts);
    }
}
