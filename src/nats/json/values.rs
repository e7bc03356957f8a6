//! Reads plain values from JSON: numbers, texts, lists, and options.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::Arc;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use serde_json::{Map, Value};

use super::{FromJson, Json, JsonError, Result, one_of, text};
use crate::kernel::{Ratio, Span, Time};

/// Reads plain values: each type with its name in Go, and in this crate's errors.
macro_rules! plain {
    ($($type:ty, $go_type:literal, $expected:literal: $found:expr;)+) => {
        $(
            impl FromJson for $type {
                const GO_TYPE: &'static str = $go_type;

                fn read(from: &Json<'_>) -> Result<Self> {
                    let found: fn(&Value) -> Option<Self> = $found;
                    found(from.value).map_or_else(|| from.refuse($expected, $go_type), Ok)
                }
            }
        )+
    };
}

plain! {
    bool, "bool", "a boolean": Value::as_bool;
    u64, "uint64", "a whole number from 0 to 18446744073709551615": Value::as_u64;
    u32, "uint32", "a whole number from 0 to 4294967295": |value| value.as_u64()?.try_into().ok();
    u16, "uint16", "a whole number from 0 to 65535": |value| value.as_u64()?.try_into().ok();
    usize, "int", "a whole number from 0": |value| value.as_u64()?.try_into().ok();
    i64, "int64", "a whole number": Value::as_i64;
    i32, "int32", "a whole number of 32 bits": |value| value.as_i64()?.try_into().ok();
    String, "string", "a string": |value| value.as_str().map(Into::into);
    Arc<str>, "string", "a string": |value| value.as_str().map(Into::into);
    Cow<'static, str>, "string", "a string": |value| Some(Cow::Owned(value.as_str()?.to_owned()));
    Map<String, Value>, "", "a map": |value| value.as_object().cloned();
    Value, "", "": |value| Some(value.clone());
}

/// Bytes are in base64, as in Go.
impl FromJson for Vec<u8> {
    fn read(from: &Json<'_>) -> Result<Self> {
        STANDARD.decode(String::read(from)?).map_err(|why| JsonError(why.to_string()))
    }
}

/// Returns the items of a list that must have exactly `N`.
///
/// # Errors
/// If it is not a list, or has more or fewer.
pub fn tuple<'a, const N: usize>(from: &Json<'a>) -> Result<&'a [Value; N]> {
    let items = from.value.as_array().ok_or_else(|| from.mistaken("a sequence", ""))?;
    let wrong = || JsonError(format!("invalid length {}, expected {N} items", items.len()));
    items.as_slice().try_into().map_err(|_| wrong())
}

impl<T: FromJson> FromJson for Option<T> {
    const GO_TYPE: &'static str = T::GO_TYPE;

    fn read(from: &Json<'_>) -> Result<Self> {
        if from.value.is_null() { Ok(None) } else { T::read(from).map(Some) }
    }
}

impl<T: FromJson> FromJson for Box<T> {
    fn read(from: &Json<'_>) -> Result<Self> {
        T::read(from).map(Self::new)
    }

    fn read_into(&mut self, from: &Json<'_>) -> Result<()> {
        (**self).read_into(from)
    }
}

impl<T: FromJson> FromJson for Arc<T> {
    fn read(from: &Json<'_>) -> Result<Self> {
        T::read(from).map(Self::new)
    }
}

impl<T: FromJson> FromJson for Vec<T> {
    fn read(from: &Json<'_>) -> Result<Self> {
        let mut items = Self::new();
        from.each(T::GO_TYPE, &mut |item| {
            items.push(T::read(item)?);
            Ok(())
        })?;
        Ok(items)
    }
}

impl<T: FromJson> FromJson for BTreeMap<String, T> {
    fn read(from: &Json<'_>) -> Result<Self> {
        let Some(fields) = from.value.as_object() else {
            return from.refuse("a map", "map[string]string");
        };
        let mut entries = Self::new();
        for (name, value) in fields {
            entries.insert(name.clone(), T::read(&from.field(name, value, ""))?);
        }
        Ok(entries)
    }
}

/// Reads one of several words. `unknown` is the server's error text for others; if it ends with a space, the
/// word follows.
///
/// # Errors
/// If it is none of them.
pub fn word<T: Copy>(from: &Json<'_>, words: &[(&str, T)], unknown: &str) -> Result<T> {
    let found = from.value.as_str();
    if let Some((_, meaning)) = words.iter().find(|(word, _)| Some(*word) == found) {
        return Ok(*meaning);
    }
    let known: Vec<&str> = words.iter().map(|(word, _)| *word).collect();
    Err(unknown_word(from, &known, unknown))
}

fn unknown_word(from: &Json<'_>, known: &[&str], unknown: &str) -> JsonError {
    match from.value.as_str() {
        // Unlike in other fields, null and the empty text are errors.
        _ if from.is_go() => {
            let found = text(from.value);
            JsonError(match unknown {
                "" => format!("can not unmarshal {found:?}"),
                unknown if unknown.ends_with(' ') => format!("{unknown}{found}"),
                unknown => unknown.to_owned(),
            })
        }
        Some(found) => one_of("variant", found, known),
        None => from.mistaken("a string", ""),
    }
}

impl FromJson for (String, String) {
    fn read(from: &Json<'_>) -> Result<Self> {
        let [first, second] = tuple(from)?;
        Ok((FromJson::from_json(first)?, FromJson::from_json(second)?))
    }
}

impl FromJson for Span {
    fn read(from: &Json<'_>) -> Result<Self> {
        u64::read(from).map(Self)
    }
}

impl FromJson for Time {
    fn read(from: &Json<'_>) -> Result<Self> {
        u64::read(from).map(Self)
    }
}

super::as_json! {
    lenient Ratio, from Self::ZERO;
    numerator required, denominator required
}
