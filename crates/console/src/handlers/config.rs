//! Makes a stream's configuration from the flags of `nats stream add` and `edit`.

use serde::Deserialize;
use serde_json::{Value, json};
use windtunnel_engine::kernel::Span;
use windtunnel_engine::nats::api::{
    External, Placement, Republish, StreamConfig, StreamSource, SubjectTransform,
};
use windtunnel_engine::nats::go_json;
use windtunnel_settings::{Setting, ValueType, parts, stream};
use windtunnel_text::comma;

use super::Invocation;

/// The CLI's errors if one flag of a pair is missing.
const INCOMPLETE_REPUBLISH: &str =
    "must specify both --republish-source and --republish-destination";
const INCOMPLETE_TRANSFORM: &str =
    "must specify both --transform-source and --transform-destination";

/// Returns the configuration that `nats stream add --defaults` starts from.
pub(super) fn defaults(name: &str, invocation: &Invocation) -> StreamConfig {
    let max_age = invocation.span(stream::MAX_AGE.flag.name).unwrap_or(Span::ZERO);
    let usual_window = Span(stream::DUPLICATE_WINDOW.default.number().unsigned_abs());
    let duplicate_window =
        if invocation.has_flag(stream::MIRROR.flag.name) { Span::ZERO } else { usual_window };
    let duplicate_window =
        if max_age > Span::ZERO { duplicate_window.min(max_age) } else { duplicate_window };
    StreamConfig {
        name: name.to_owned(),
        max_consumers: -1,
        max_msgs: -1,
        max_bytes: -1,
        max_msgs_per_subject: -1,
        max_msg_size: -1,
        num_replicas: 1,
        duplicate_window: nanos(duplicate_window),
        allow_direct: true,
        ..StreamConfig::default()
    }
}

/// Changes a configuration according to the flags of a line.
pub(super) fn apply(config: &mut StreamConfig, invocation: &Invocation) -> Result<(), String> {
    check_limits(invocation)?;
    let mut json = json!(config);
    for setting in stream::ALL {
        if let Some(value) = flag_value(setting, invocation) {
            json[setting.field] = value;
        }
    }
    for part in stream::CONSUMER_LIMITS.parts {
        if let Some(value) = flag_value(part, invocation) {
            json[stream::CONSUMER_LIMITS.field][part.field] = value;
        }
    }
    *config = serde_json::from_value(json).map_err(|why| why.to_string())?;
    apply_placement(config, invocation);
    apply_origins(config, invocation)?;
    apply_rewrites(config, invocation)
}

/// Refuses the numbers that the CLI does not send to the server.
fn check_limits(invocation: &Invocation) -> Result<(), String> {
    if invocation.number(stream::REPLICAS.flag.name).is_some_and(|replicas| replicas < 1) {
        return Err("replicas should be >= 1".to_owned());
    }
    if let Some(bytes) = invocation.bytes(stream::MAX_MSG_SIZE.flag.name)
        && let Some((_, max)) = stream::MAX_MSG_SIZE.range
        && bytes > max
    {
        let [bytes, max] = [bytes, max].map(|size| comma(size.into()));
        return Err(format!("max value size {bytes} is too big maximum is {max}"));
    }
    Ok(())
}

/// Returns the JSON of a setting if the line sets it. Origins and objects have functions of their own.
fn flag_value(setting: &Setting, invocation: &Invocation) -> Option<Value> {
    let flag = setting.flag.name;
    let text = invocation.text(flag)?;
    Some(match setting.value_type {
        ValueType::Switch => json!(invocation.is_on(flag) != setting.flag.is_inverse),
        ValueType::Count if *setting == stream::FIRST_SEQUENCE => json!(invocation.unsigned(flag)?),
        // To the CLI, zero means "not given", and any negative size means no limit.
        ValueType::Count => json!(invocation.number(flag).filter(|n| *n != 0)?),
        ValueType::Bytes => json!(invocation.bytes(flag).filter(|n| *n != 0)?.max(-1)),
        ValueType::Duration => json!(nanos(invocation.span(flag)?)),
        // The CLI's words are those of JSON, or their beginnings.
        ValueType::Choice(words) => json!(words.iter().find(|word| word.starts_with(text))?),
        ValueType::Text | ValueType::Subject => json!(text),
        ValueType::Subjects => invocation.patterns(flag).collect(),
        ValueType::Pairs => json!(invocation.metadata()),
        ValueType::Origin
        | ValueType::Object
        | ValueType::Time
        | ValueType::Bucket
        | ValueType::Domain => return None,
    })
}

fn apply_placement(config: &mut StreamConfig, invocation: &Invocation) {
    let tags =
        [invocation.values(stream::TAG.name), invocation.values(parts::TAGS.flag.name)].concat();
    if !invocation.has_flag(parts::CLUSTER.flag.name) && tags.is_empty() {
        return;
    }
    let mut placement = config.placement.take().unwrap_or_default();
    if let Some(cluster) = invocation.text(parts::CLUSTER.flag.name) {
        placement.cluster = cluster.to_owned();
    }
    if !tags.is_empty() {
        placement.tags = tags.into_iter().filter(|tag| !tag.is_empty()).collect();
    }
    config.placement = Some(placement).filter(|placement| *placement != Placement::default());
}

fn apply_origins(config: &mut StreamConfig, invocation: &Invocation) -> Result<(), String> {
    if invocation.is_on(stream::NO_MIRROR.name) {
        config.mirror = None;
        // Only a mirror can answer reads for another stream.
        config.mirror_direct = false;
    }
    if let Some(text) = invocation.text(stream::MIRROR.flag.name) {
        config.mirror = Some(parse_origin(text)?);
    }
    if invocation.is_on("no-source") {
        config.sources.clear();
    }
    if invocation.has_flag(stream::SOURCES.flag.name) {
        config.sources = invocation
            .values(stream::SOURCES.flag.name)
            .iter()
            .map(|text| parse_origin(text))
            .collect::<Result<_, _>>()?;
    }
    Ok(())
}

/// Reads a mirror's or source's origin: a stream name, or its settings as JSON. As in client libraries,
/// `domain` is short for the API prefix of that domain.
fn parse_origin(text: &str) -> Result<StreamSource, String> {
    if !text.trim_start().starts_with('{') {
        return Ok(StreamSource { name: text.to_owned(), ..StreamSource::default() });
    }
    let invalid = |why| format!("invalid stream source {text}: {why}");
    #[derive(Default, Deserialize)]
    #[serde(default, rename = "nats.StreamSource")]
    struct Origin {
        #[serde(rename = "$embedded")]
        source: StreamSource,
        domain: Option<String>,
    }
    let Origin { mut source, domain } = go_json::from_slice(text.as_bytes()).map_err(invalid)?;
    if let Some(domain) = domain {
        let api = format!("$JS.{domain}.API");
        source.external = Some(External { api, ..source.external.unwrap_or_default() });
    }
    Ok(source)
}

/// Applies the flags for republishing and for the subject transform.
fn apply_rewrites(config: &mut StreamConfig, invocation: &Invocation) -> Result<(), String> {
    if invocation.is_on(stream::NO_REPUBLISH.name) {
        config.republish = None;
    }
    match (
        invocation.text(parts::REPUBLISH_SOURCE.flag.name),
        invocation.text(parts::REPUBLISH_DESTINATION.flag.name),
    ) {
        (Some(src), Some(dest)) => {
            config.republish = Some(Republish {
                src: src.to_owned(),
                dest: dest.to_owned(),
                headers_only: invocation.is_on(parts::REPUBLISH_HEADERS.flag.name),
            });
        }
        (None, None) if !invocation.is_on(parts::REPUBLISH_HEADERS.flag.name) => {}
        (None, None) => return Err(format!("{INCOMPLETE_REPUBLISH} when using --headers-only")),
        _ => return Err(INCOMPLETE_REPUBLISH.to_owned()),
    }
    if invocation.is_on(stream::NO_TRANSFORM.name) {
        config.subject_transform = None;
    }
    match (
        invocation.text(parts::TRANSFORM_SOURCE.flag.name),
        invocation.text(parts::TRANSFORM_DESTINATION.flag.name),
    ) {
        (Some(src), Some(dest)) => {
            config.subject_transform =
                Some(SubjectTransform { src: src.to_owned(), dest: dest.to_owned() });
        }
        (None, None) => {}
        _ => return Err(INCOMPLETE_TRANSFORM.to_owned()),
    }
    Ok(())
}

/// Returns a duration as the API takes it.
pub(super) fn nanos(span: Span) -> i64 {
    i64::try_from(span.as_nanos()).unwrap_or(i64::MAX)
}
