//! Flags in the line. Several fields may belong to one: an origin is written as JSON, a header as
//! `name:value`.

use serde_json::json;

use crate::commands::ArgumentKind;
use crate::echo::LineBuilder;

use super::field::{Field, FieldKind};

/// Writes a flag with the values of all fields that belong to it.
pub(super) fn write(fields: &[Field], name: &str, line: &mut LineBuilder) {
    let mut whole = Vec::new();
    let mut parts = Vec::new();
    for field in fields.iter().filter(|field| field.flag_name() == Some(name)) {
        match field.place {
            FieldKind::Part { of, .. } if !field.value.is_empty() => parts.push((of, field)),
            FieldKind::Flag => whole.push(field),
            _ => {}
        }
    }
    for field in whole {
        // A flag replaces the whole list, so the existing items are repeated if the parts add one.
        let even_if_unchanged = !parts.is_empty();
        field.write(even_if_unchanged, line);
    }
    if let Some((ArgumentKind::Origin, _)) = parts.first() {
        let part = |wanted: &str| {
            let found = parts.iter().find(|(_, field)| field.flag.name == wanted);
            found.map_or("", |(_, field)| field.value.as_str())
        };
        return add(line, name, &origin(part));
    }
    for (_, field) in parts {
        add(line, name, &format!("{}:{}", field.flag.name, field.value));
    }
}

/// Updates a proposed transform, which prefixes all subjects, after its filter has changed from `old`. A
/// transform that the user has edited stays as it is.
pub(super) fn follow_filter(fields: &mut [Field], filter: &Field, old: &str) {
    let is_its_transform =
        |it: &&mut Field| it.place == filter.place && it.flag.name == "transform";
    for transform in fields.iter_mut().filter(is_its_transform) {
        if let Some(prefix) = transform.offered.strip_suffix('>')
            && transform.value == prefixed(prefix, old)
        {
            transform.value = prefixed(prefix, &filter.value);
        }
    }
}

/// Returns the destination of a transform that puts a prefix before the subjects of a filter.
fn prefixed(prefix: &str, filter: &str) -> String {
    let mut wildcards = 0;
    let mut tokens = Vec::new();
    for token in if filter.is_empty() { ">" } else { filter }.split('.') {
        if token == "*" {
            wildcards += 1;
            tokens.push(format!("{{{{wildcard({wildcards})}}}}"));
        } else {
            tokens.push(token.to_owned());
        }
    }
    format!("{prefix}{}", tokens.join("."))
}

/// Adds a flag with a value.
pub(super) fn add(line: &mut LineBuilder, name: &str, value: &str) {
    line.flag(&format!("--{name}"), value);
}

/// Returns an origin as the console reads it: its name, or its settings as JSON. The name may follow its
/// domain and a slash.
fn origin<'a>(part: impl Fn(&str) -> &'a str) -> String {
    let (domain, name) = part("stream").split_once('/').unwrap_or((part("domain"), part("stream")));
    let filter = part("filter");
    let transform = part("transform");
    if domain.is_empty() && filter.is_empty() && transform.is_empty() {
        return name.to_owned();
    }
    let mut settings = json!({ "name": name });
    if !domain.is_empty() {
        settings["external"] = json!({ "api": format!("$JS.{domain}.API") });
    }
    // The server takes a filter or transforms, not both. A transform has its own filter.
    if !transform.is_empty() {
        let src = if filter.is_empty() { ">" } else { filter };
        settings["subject_transforms"] = json!([{ "src": src, "dest": transform }]);
    } else if !filter.is_empty() {
        settings["filter_subject"] = filter.into();
    }
    settings.to_string()
}
