//! Writes JSON as Go does: with `<`, `>`, `&` and the two line separators escaped.

use bytes::Bytes;
use serde::Serialize;
use serde::ser::SerializeMap;

const ESCAPES: [(char, &str); 5] = [
    ('<', r"\u003c"),
    ('>', r"\u003e"),
    ('&', r"\u0026"),
    ('\u{2028}', r"\u2028"),
    ('\u{2029}', r"\u2029"),
];

/// Adds Go's escapes to a complete JSON text, in which these characters can only occur in strings.
fn escape(mut json: String) -> String {
    for (special, escaped) in ESCAPES {
        if json.contains(special) {
            json = json.replace(special, escaped);
        }
    }
    json
}

/// Returns a value as `json.Marshal` writes it, or nothing if JSON cannot express its type.
pub fn to_json_text<T: Serialize + ?Sized>(value: &T) -> String {
    escape(serde_json::to_string(value).unwrap_or_default())
}

/// Returns the same as [`to_json_text`], as a payload.
pub(crate) fn to_json<T: Serialize + ?Sized>(value: &T) -> Bytes {
    to_json_text(value).into()
}

/// Returns a value as `json.MarshalIndent` writes it with two spaces.
pub fn to_json_pretty<T: Serialize + ?Sized>(value: &T) -> String {
    escape(serde_json::to_string_pretty(value).unwrap_or_default())
}

/// Returns whether Go's `omitempty` leaves a value out; for `skip_serializing_if`.
pub fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

/// Serializes an entry of a map unless Go's `omitempty` leaves it out.
pub(crate) fn serialize_unless_default<M: SerializeMap, T: Serialize + Default + PartialEq>(
    map: &mut M,
    key: &str,
    value: &T,
) -> Result<(), M::Error> {
    if is_default(value) { Ok(()) } else { map.serialize_entry(key, value) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn markup_is_escaped_as_go_does() {
        assert_eq!(
            to_json_text(&["a.>", "<b>&\"c\""]),
            r#"["a.\u003e","\u003cb\u003e\u0026\"c\""]"#
        );
        assert_eq!(to_json_text("\u{2028}\u{1}\t"), r#""\u2028\u0001\t""#);
        assert_eq!(to_json_pretty(&["a.>"]), "[\n  \"a.\\u003e\"\n]");
    }
}
