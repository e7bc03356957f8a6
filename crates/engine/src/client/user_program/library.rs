//! The client library of a program, as its `CONNECT` names it.
//!
//! A link or saved work can be older than the library that the page has now. The other version alone is no
//! reason to end a program, but the user should know of it.

use std::borrow::Cow;
use std::fmt;

use serde_json::{Deserializer, Map, Value};

use super::protocol::{EffectKind, Reply};

/// The most bytes of a library's language or version.
const MAX_WORD_BYTES: usize = 24;

/// A client library in one of its versions.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Library {
    lang: String,
    version: String,
}

impl fmt::Display for Library {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // The JavaScript clients give their own name as their language.
        let name = if self.lang == "python3" { "nats-py" } else { &self.lang };
        write!(f, "{name} {}", self.version)
    }
}

/// The two libraries of a program that was recorded with one, and is run again with another.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LibraryChange {
    /// The library of the recorded run.
    pub recorded: Library,
    /// The library that the page has now.
    pub current: Library,
}

impl LibraryChange {
    /// Returns the change from one library to another; none if they are the same.
    pub fn between(recorded: &Library, current: &Library) -> Option<Self> {
        if recorded == current {
            return None;
        }
        Some(Self { recorded: recorded.clone(), current: current.clone() })
    }
}

/// A write that begins with a `CONNECT`.
struct Connect<'a> {
    library: Library,
    /// The options, without the library's version.
    options: Map<String, Value>,
    /// The bytes after the options.
    rest: &'a [u8],
}

impl<'a> Connect<'a> {
    fn parse(effect: &'a EffectKind) -> Option<Self> {
        let EffectKind::Bytes { bytes, .. } = effect else { return None };
        let json = bytes.strip_prefix(b"CONNECT ")?;
        let mut values = Deserializer::from_slice(json).into_iter::<Map<String, Value>>();
        let mut options = values.next()?.ok()?;
        let lang = word(options.get("lang")?)?;
        let version = word(&options.remove("version")?)?;
        let rest = json.get(values.byte_offset()..)?;
        Some(Self { library: Library { lang, version }, options, rest })
    }

    fn without_version(&self) -> Vec<u8> {
        let options = serde_json::to_vec(&self.options).unwrap_or_default();
        [b"CONNECT ".as_slice(), &options, self.rest].concat()
    }
}

/// Returns a text if it is one short word. It comes from a link or a worker, and is shown in a notice.
fn word(value: &Value) -> Option<String> {
    let text = value.as_str()?;
    let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b".-+".contains(&byte);
    if text.len() > MAX_WORD_BYTES || !text.bytes().all(is_plain) {
        return None;
    }
    Some(text.to_owned())
}

impl Reply {
    /// Returns the library with which the program connects in this turn, if it does.
    pub fn library(&self) -> Option<Library> {
        let connect = self.effects.iter().find_map(|effect| Connect::parse(&effect.kind))?;
        Some(connect.library)
    }

    /// Returns the reply as it would be if no `CONNECT` named a version.
    pub(super) fn without_library_version(&self) -> Cow<'_, Self> {
        let mut reply = Cow::Borrowed(self);
        for (index, effect) in self.effects.iter().enumerate() {
            if let Some(connect) = Connect::parse(&effect.kind)
                && let EffectKind::Bytes { bytes, .. } = &mut reply.to_mut().effects[index].kind
            {
                *bytes = connect.without_version().into();
            }
        }
        reply
    }
}

#[cfg(test)]
mod tests {
    use super::super::protocol::Effect;
    use super::*;
    use crate::kernel::Time;

    fn sends(text: &'static str) -> Reply {
        let kind = EffectKind::Bytes { conn: 0, bytes: text.into(), source: None };
        Reply { effects: vec![Effect { at: Time::ZERO, kind }], ..Reply::default() }
    }

    #[test]
    fn only_the_version_in_a_connect_is_left_out_of_a_comparison() {
        let old = sends(r#"CONNECT {"lang":"python3","version":"2.16.0","echo":true} PING"#);
        let is_same = |text| sends(text).without_library_version() == old.without_library_version();
        assert!(is_same(r#"CONNECT {"lang":"python3","version":"2.17.0","echo":true} PING"#));
        assert!(!is_same(r#"CONNECT {"lang":"python3","version":"2.17.0","echo":false} PING"#));
        assert!(!is_same(r#"CONNECT {"lang":"python3","version":"2.17.0","echo":true} PONG"#));
    }

    #[test]
    fn a_library_is_named_only_in_short_words() {
        let named = |text| sends(text).library().map(|library| library.to_string());
        let python = named(r#"CONNECT {"lang":"python3","version":"2.16.0"}"#);
        assert_eq!(python.as_deref(), Some("nats-py 2.16.0"));
        assert_eq!(named(r#"CONNECT {"lang":"python3","version":"2. Call us"}"#), None);
        assert_eq!(named(r#"CONNECT {"lang":"python3","version":"2.16.0""#), None);
    }
}
