//! Converts the value of a configuration entry to a text, number, size, duration or address. If it has
//! another type, the error says where the entry is and what was expected.

use anyhow::{Error, Result};
use windtunnel_engine::kernel::Span;

use super::{ConfEntry, ConfValue, parse_size};

impl ConfEntry {
    /// Returns the error for an unknown key.
    pub(crate) fn unknown(&self) -> Error {
        self.error(format!("unknown field {:?}", self.key))
    }

    pub(crate) fn error(&self, what: impl Into<String>) -> Error {
        self.location.error(&what.into())
    }

    fn expected(&self, what: &str) -> Error {
        self.error(format!("{:?} wants {what}", self.key))
    }

    pub(crate) fn text(&self) -> Result<String> {
        match &self.value {
            ConfValue::Text(text) => Ok(text.clone()),
            ConfValue::Int(number) => Ok(number.to_string()),
            _ => Err(self.expected("a text")),
        }
    }

    pub(crate) fn boolean(&self) -> Result<bool> {
        match self.value {
            ConfValue::Bool(on) => Ok(on),
            _ => Err(self.expected("true or false")),
        }
    }

    /// Returns the value as a number from 0 to `max`.
    pub(crate) fn number(&self, max: i64) -> Result<i64> {
        match self.value {
            ConfValue::Int(number) if (0..=max).contains(&number) => Ok(number),
            _ => Err(self.expected(&format!("a number from 0 to {max}"))),
        }
    }

    /// Returns the value as a number of bytes. Also accepts a text such as "128KB".
    pub(crate) fn size(&self) -> Result<u64> {
        let number = match &self.value {
            ConfValue::Int(number) => Some(*number),
            ConfValue::Text(text) => parse_size(text),
            _ => None,
        };
        let number = number.and_then(|number| u64::try_from(number).ok());
        number.ok_or_else(|| self.expected("a size such as 1048576 or 128KB"))
    }

    /// Returns the value as a limit in bytes, or `None` for -1, which keeps the default.
    pub(crate) fn size_limit(&self) -> Result<Option<u64>> {
        if matches!(self.value, ConfValue::Int(-1)) { Ok(None) } else { self.size().map(Some) }
    }

    /// Returns the value as a port; -1 means any free port.
    pub(crate) fn port(&self) -> Result<i32> {
        match self.value {
            ConfValue::Int(port @ -1..=65_535) => Ok(port as i32),
            _ => Err(self.expected("a port from 0 to 65535, or -1 for any that is free")),
        }
    }

    /// Returns the value as a duration, given as a text such as "2m30s" or a number of seconds.
    pub(crate) fn span(&self) -> Result<Span> {
        let nanos = match &self.value {
            ConfValue::Int(seconds) => {
                u64::try_from(*seconds).ok().map(|n| n.saturating_mul(1_000_000_000))
            }
            ConfValue::Text(text) => windtunnel_engine::nats::time::parse_go_duration(text)
                .ok()
                .and_then(|nanos| u64::try_from(nanos).ok()),
            _ => None,
        };
        nanos.map(Span).ok_or_else(|| self.expected("a duration such as \"2m\" or \"500ms\""))
    }

    /// Returns the value as a list of texts. A single text counts as a list of one.
    pub(crate) fn texts(&self) -> Result<Vec<String>> {
        let text = |value: &ConfValue| match value {
            ConfValue::Text(text) => Ok(text.clone()),
            _ => Err(self.expected("texts")),
        };
        match &self.value {
            ConfValue::List(items) => items.iter().map(text).collect(),
            one => Ok(vec![text(one)?]),
        }
    }

    /// Returns the value as host and port, given as `host:port` or as a port alone.
    pub(crate) fn address(&self) -> Result<(Option<String>, i32)> {
        if let ConfValue::Text(text) = &self.value {
            let parts = text.rsplit_once(':').and_then(|(host, port)| {
                let port = port.parse().ok().filter(|port| (-1..=65_535).contains(port))?;
                Some((host.trim_start_matches('[').trim_end_matches(']').to_owned(), port))
            });
            let (host, port) = parts.ok_or_else(|| self.expected("a port or host:port"))?;
            return Ok((Some(host).filter(|host| !host.is_empty()), port));
        }
        Ok((None, self.port()?))
    }
}

#[cfg(test)]
mod tests {
    use super::super::tests::entry;
    use super::*;

    #[test]
    fn values_convert_to_durations_sizes_addresses_and_lists() {
        assert_eq!(entry("ping_interval: \"2s\"").span().unwrap(), Span::secs(2));
        assert_eq!(entry("ping_interval: 2").span().unwrap(), Span::secs(2));
        assert_eq!(entry("max: \"128KB\"").size().unwrap(), 131_072);
        assert_eq!(entry("max_file: -1").size_limit().unwrap(), None);
        assert_eq!(entry("max_file: 1KB").size_limit().unwrap(), Some(1_024));
        assert_eq!(entry("http: 8222").address().unwrap(), (None, 8222));
        let address = entry("http: 127.0.0.1:-1").address().unwrap();
        assert_eq!(address, (Some("127.0.0.1".to_owned()), -1));
        assert_eq!(entry("tags: [a, \"b:c\"]").texts().unwrap(), ["a", "b:c"]);
        assert_eq!(entry("tags: a").texts().unwrap(), ["a"]);
    }
}
