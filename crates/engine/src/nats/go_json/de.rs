//! A serde `Deserializer` that reads JSON as Go does, with its error texts.
//!
//! Go assigns the members of an object to a struct one after the other. So a field can be assigned several
//! values, which are merged, whereas serde visits each field once. Therefore a [`Destination`] holds all
//! values for one field. Go also reads on after an error, and reports the first one in the end; this
//! deserializer does the same.
//!
//! One difference remains: if a later member replaces a list, or sets an optional field to null, errors
//! inside the earlier value are not noticed.

use std::cell::{OnceCell, RefCell};
use std::collections::BTreeMap;
use std::fmt::Display;
use std::str::FromStr;

use serde::de::value::{MapDeserializer, SeqDeserializer};
use serde::de::{self, DeserializeOwned, IntoDeserializer, Visitor};

use super::strings::{lossy, names_field, quote, unquote};
use super::syntax::{self, JsonKind, JsonSlice, SyntaxError};
use crate::nats::time::{ZERO_TIME, parse_rfc3339};

/// The reason why JSON cannot be read, in Go's words.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct Error(String);

impl de::Error for Error {
    fn custom<T: Display>(message: T) -> Self {
        Self(message.to_string())
    }
}

type Result<T> = std::result::Result<T, Error>;

/// The serde name of a field that is an embedded struct in Go: it gets the members that the other fields do
/// not. `#[serde(flatten)]` cannot be used for that, because it reads values before their types are known.
const EMBEDDED: &str = "$embedded";

/// Reads exactly one value and ignores unknown fields, as `json.Unmarshal` does.
///
/// # Errors
/// A syntax error, or else the first value that does not fit.
pub fn from_slice<T: DeserializeOwned>(body: &[u8]) -> Result<T> {
    let value = syntax::only_value(body).map_err(|error| match error {
        SyntaxError::UnexpectedEnd => Error("unexpected end of JSON input".to_owned()),
        SyntaxError::Invalid { text, .. } => Error(text),
    })?;
    let denies_unknown_fields = false;
    Document::read(vec![value], denies_unknown_fields)
}

/// Reads any number of values into one and refuses unknown fields, as the server does with a `json.Decoder`
/// for most requests.
///
/// # Errors
/// The first error of the first value that has one.
pub(crate) fn from_slice_strict<T: DeserializeOwned>(body: &[u8]) -> Result<T> {
    let (values, syntax_error) = syntax::all_values(body);
    let denies_unknown_fields = true;
    let read = Document::read(values, denies_unknown_fields)?;
    match syntax_error {
        None => Ok(read),
        Some(SyntaxError::UnexpectedEnd) => Err(Error("unexpected EOF".to_owned())),
        Some(SyntaxError::Invalid { text, offset }) => {
            Err(Error(format!("{text} at offset {offset}")))
        }
    }
}

/// The state of reading one body.
struct Document<'a> {
    values: Vec<JsonSlice<'a>>,
    denies_unknown_fields: bool,
    /// The Go type of the outermost struct.
    root_type: OnceCell<&'static str>,
    /// The offset and the error of the earliest value with an error so far.
    first_error: RefCell<Option<(usize, Error)>>,
}

impl<'a> Document<'a> {
    fn read<T: DeserializeOwned>(
        values: Vec<JsonSlice<'a>>,
        denies_unknown_fields: bool,
    ) -> Result<T> {
        let (root_type, first_error) = Default::default();
        let document = Self { values, denies_unknown_fields, root_type, first_error };
        let read = T::deserialize(document.destination(document.values.clone()));
        document.first_error.take().map_or(read, |(_, error)| Err(error))
    }

    fn destination(&'a self, values: Vec<JsonSlice<'a>>) -> Destination<'a> {
        Destination { document: self, values, go_type: None, is_slice: false, outer_fields: &[] }
    }

    /// Records an error in a value, unless an earlier value has one.
    fn report(&self, value: JsonSlice<'_>, text: impl FnOnce() -> String) {
        let mut first = self.first_error.borrow_mut();
        if first.as_ref().is_none_or(|(offset, _)| value.offset < *offset) {
            *first = Some((value.offset, Error(text())));
        }
    }

    /// Returns where a value is, such as `Go struct field StreamConfig.sources.0.name`.
    fn describe_position(&self, value: JsonSlice<'_>) -> String {
        let root = self.root_type.get().and_then(|name| name.rsplit('.').next());
        let mut path = root.unwrap_or_default().to_owned();
        let mut position = "Go value".to_owned();
        let mut outer = self.values.iter().copied().find(|outer| outer.contains(value));
        while let Some(parent) = outer.take().filter(|outer| outer.offset != value.offset) {
            if parent.kind() == JsonKind::Object {
                if let Some((key, child)) = parent.members().find(|(_, it)| it.contains(value)) {
                    path = format!("{path}.{}", unquote(key.bytes));
                    position = format!("Go struct field {path}");
                    outer = Some(child);
                }
            } else if let Some((child, index)) =
                parent.children().zip(0..).find(|(it, _)| it.contains(value))
            {
                path = format!("{path}.{index}");
                position = path.clone();
                outer = Some(child);
            }
        }
        position
    }
}

/// A variable in Go, with the values that are assigned to it in order.
struct Destination<'a> {
    document: &'a Document<'a>,
    values: Vec<JsonSlice<'a>>,
    /// Its type, if a newtype has named it.
    go_type: Option<&'static str>,
    /// True if the variable is a slice, but its value is not an array. The value is then read as an element,
    /// because only the element's `Deserialize` knows the type name for the error.
    is_slice: bool,
    /// The fields of the struct in which it is embedded.
    outer_fields: &'static [&'static str],
}

impl<'a> Destination<'a> {
    /// Returns the values of one kind, and reports the others. Null is neither: it changes nothing.
    fn values_of(&self, kind: JsonKind, go_type: &str) -> impl Iterator<Item = JsonSlice<'a>> {
        let values = self.values.iter().copied().filter(|value| value.kind() != JsonKind::Null);
        values.filter(move |value| {
            let fits = value.kind() == kind && !self.is_slice;
            if !fits {
                self.report_mismatch(*value, &value.kind(), go_type);
            }
            fits
        })
    }

    fn report_mismatch(&self, value: JsonSlice<'_>, found: &dyn Display, go_type: &str) {
        self.document.report(value, || {
            let position = self.document.describe_position(value);
            let go_type = self.go_type.unwrap_or(go_type);
            let go_type = if self.is_slice {
                format!("[]{go_type}")
            } else {
                go_type.trim_start_matches('*').to_owned()
            };
            format!("json: cannot unmarshal {found} into {position} of type {go_type}")
        });
    }

    /// Returns the values after the last null, which resets a pointer, slice or map.
    fn since_null(&self) -> &[JsonSlice<'a>] {
        self.values.rsplit(|value| value.kind() == JsonKind::Null).next().unwrap_or_default()
    }

    fn integer<T: FromStr + Default>(&self, go_type: &str) -> T {
        let parse = |value: JsonSlice<'_>| {
            let text = lossy(value.bytes);
            let report = |_: &_| self.report_mismatch(value, &format!("number {text}"), go_type);
            text.parse().inspect_err(report).ok()
        };
        self.values_of(JsonKind::Number, go_type).filter_map(parse).last().unwrap_or_default()
    }

    /// Returns the text of a `time.Time`.
    fn time(&self) -> String {
        let parse = |value: JsonSlice<'_>| {
            let text = unquote(value.bytes).into_owned();
            if parse_rfc3339(&text).is_some() {
                return Some(text);
            }
            let text = quote(&text);
            let layout = r#""2006-01-02T15:04:05Z07:00""#;
            let why = format!(r#"parsing time {text} as {layout}: cannot parse {text} as "2006""#);
            self.document.report(value, || why);
            None
        };
        let last = self.values_of(JsonKind::String, "time.Time").filter_map(parse).last();
        last.unwrap_or_else(|| ZERO_TIME.to_owned())
    }
}

/// Returns the variant of one of the server's enums, or its error text. Each has an `UnmarshalJSON` of its
/// own; all but one compare the JSON as it is written.
fn variant<'v>(
    go_type: &str,
    variants: &[&'v str],
    value: JsonSlice<'_>,
) -> std::result::Result<&'v str, String> {
    let find = |word: &str| variants.iter().copied().find(|variant| *variant == word);
    let json = lossy(value.bytes);
    let found = json.strip_prefix('"').and_then(|rest| find(rest.strip_suffix('"')?));
    match (go_type, value.kind()) {
        ("server.StoreCompression", JsonKind::String | JsonKind::Null) => {
            find(&unquote(value.bytes)).ok_or_else(|| "unknown compression algorithm".to_owned())
        }
        ("server.StoreCompression", kind) => {
            Err(format!("json: cannot unmarshal {kind} into Go value of type string"))
        }
        ("server.PriorityPolicy", _) => {
            found.ok_or_else(|| format!("unknown priority policy: {json}"))
        }
        ("server.ConsumerAction", _) => {
            found.ok_or_else(|| format!("unknown consumer action: {json}"))
        }
        _ => found.ok_or_else(|| format!("can not unmarshal {}", quote(&json))),
    }
}

impl IntoDeserializer<'_, Error> for Destination<'_> {
    type Deserializer = Self;

    fn into_deserializer(self) -> Self {
        self
    }
}

impl<'de> de::Deserializer<'de> for Destination<'_> {
    type Error = Error;

    fn deserialize_bool<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        let last = self.values_of(JsonKind::Bool, "bool").last();
        visitor.visit_bool(last.is_some_and(|value| value.bytes == b"true"))
    }

    fn deserialize_i32<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        visitor.visit_i32(self.integer("int32"))
    }

    fn deserialize_i64<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        visitor.visit_i64(self.integer("int64"))
    }

    fn deserialize_u64<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        visitor.visit_u64(self.integer("uint64"))
    }

    fn deserialize_string<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        let last = self.values_of(JsonKind::String, "string").last();
        visitor.visit_str(&last.map(|value| unquote(value.bytes)).unwrap_or_default())
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        match self.since_null().to_vec() {
            values if values.is_empty() => visitor.visit_none(),
            values => visitor.visit_some(Self { values, ..self }),
        }
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(
        self,
        go_type: &'static str,
        visitor: V,
    ) -> Result<V::Value> {
        match go_type {
            "time.Time" => visitor.visit_newtype_struct(self.time().into_deserializer()),
            _ => visitor.visit_newtype_struct(Self { go_type: Some(go_type), ..self }),
        }
    }

    fn deserialize_enum<V: Visitor<'de>>(
        self,
        go_type: &'static str,
        variants: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value> {
        // After an error any variant will do.
        let mut chosen = variants.first().copied().unwrap_or_default();
        for &value in &self.values {
            match variant(go_type, variants, value) {
                Ok(variant) => chosen = variant,
                Err(text) => self.document.report(value, || text),
            }
        }
        visitor.visit_enum(chosen.into_deserializer())
    }

    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        let element = |value| self.document.destination(vec![value]);
        let non_array =
            self.values.iter().find(|it| !matches!(it.kind(), JsonKind::Array | JsonKind::Null));
        let elements: Vec<_> = match (non_array, self.since_null().last()) {
            (Some(non_array), _) => vec![Self { is_slice: true, ..element(*non_array) }],
            (None, Some(array)) => array.children().map(element).collect(),
            (None, None) => Vec::new(),
        };
        visitor.visit_seq(SeqDeserializer::new(elements.into_iter()))
    }

    fn deserialize_map<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        let first_offset = self.since_null().first().map_or(usize::MAX, |value| value.offset);
        // This is the only type of map in requests.
        let objects = self.values_of(JsonKind::Object, "map[string]string");
        let entries =
            objects.filter(|object| object.offset >= first_offset).flat_map(JsonSlice::members);
        visitor.visit_map(MapDeserializer::new(
            entries
                .map(|(key, value)| (unquote(key.bytes), self.document.destination(vec![value]))),
        ))
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        go_type: &'static str,
        fields: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value> {
        let document = self.document;
        document.root_type.get_or_init(|| go_type);
        let embeds = fields.contains(&EMBEDDED);
        let mut assigned: BTreeMap<&str, Vec<JsonSlice<'_>>> = BTreeMap::new();
        for object in self.values_of(JsonKind::Object, go_type) {
            for (key, value) in object.members() {
                let name = unquote(key.bytes);
                let is_named = |field: &&str| *field != EMBEDDED && names_field(&name, field);
                if let Some(field) = fields.iter().copied().find(is_named) {
                    assigned.entry(field).or_default().push(value);
                } else if document.denies_unknown_fields
                    && !embeds
                    && !self.outer_fields.iter().any(is_named)
                {
                    document.report(key, || format!("json: unknown field {}", quote(&name)));
                }
            }
            if embeds {
                assigned.entry(EMBEDDED).or_default().push(object);
            }
        }
        visitor.visit_map(MapDeserializer::new(assigned.into_iter().map(|(field, values)| {
            let outer_fields = if field == EMBEDDED { fields } else { &[] };
            (field, Self { outer_fields, ..document.destination(values) })
        })))
    }

    fn deserialize_ignored_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        visitor.visit_unit()
    }

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        let expected: &dyn de::Expected = &visitor;
        Err(Error(format!("{expected} has no type in Go that is known here")))
    }

    serde::forward_to_deserialize_any! {
        i8 i16 u8 u16 u32 f32 f64 char str bytes byte_buf unit unit_struct tuple tuple_struct identifier
    }
}

/// The answers of the real server to many more bodies are in `tests/conformance/cases/json`.
#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::nats::api::{StreamConfig, StreamCreateRequest};

    fn read(body: &[u8]) -> Result<StreamConfig> {
        from_slice_strict(body).map(|request: StreamCreateRequest| request.config)
    }

    #[test]
    fn invalid_text_is_replaced() {
        assert_eq!(read(b"{\"description\":\"caf\xe9\"}").unwrap().description, "caf\u{fffd}");
        assert_eq!(read(br#"{"description":"\ud83d"}"#).unwrap().description, "\u{fffd}");
    }

    #[test]
    fn repeated_fields_and_first_errors_are_handled_as_in_go() {
        assert_eq!(read(br#"{"max_msgs":5,"max_msgs":null}"#).unwrap().max_msgs, 5);
        assert_eq!(read(br#"{"max_msgs":1,"MAX_MSGS":2}"#).unwrap().max_msgs, 2);
        assert_eq!(
            read(br#"{"description":"v 1.50","max_msgs":1.5,"name":5}"#).unwrap_err().0,
            "json: cannot unmarshal number 1.5 into Go struct field StreamConfigRequest.max_msgs \
             of type int64"
        );
    }

    #[test]
    fn the_name_of_an_embedded_struct_is_no_field() {
        assert_eq!(
            read(br#"{"$embedded":{}}"#).unwrap_err().0,
            r#"json: unknown field "$embedded""#
        );
    }

    /// Observed on the real server.
    #[test]
    fn nesting_is_limited() {
        let nested = |depth| [r#"{"zz":"#, &"[".repeat(depth), &"]".repeat(depth), "}"].concat();
        assert_eq!(read(nested(9_999).as_bytes()).unwrap_err().0, r#"json: unknown field "zz""#);
        let error = read(nested(10_000).as_bytes()).unwrap_err();
        assert_eq!(error.0, "exceeded max depth at offset 10006");
    }

    proptest! {
        #[test]
        fn what_is_written_is_read(text in any::<String>(), max_age in any::<i64>()) {
            let metadata = [(text.clone(), text.clone())].into();
            let config = StreamConfig { max_age, metadata, ..StreamConfig::new(&text, [&text]) };
            prop_assert_eq!(read(&super::super::to_json(&config)), Ok(config));
        }

        #[test]
        fn any_body_is_read_without_panic(
            body in r#"([{}\[\],:"\\ ]|"(name|sources|mirror|storage|metadata)":|null|-?1|\\ud83d){0,16}"#
        ) {
            let _ = (read(body.as_bytes()), from_slice::<StreamConfig>(body.as_bytes()));
        }
    }
}
