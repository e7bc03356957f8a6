//! The field that a server's error is about, so that the form can show the error beside it.

use windtunnel_engine::nats::NO_RESPONDERS;

use super::{Field, Form};

/// Returns the names of the fields that an error of the JetStream API, or the status "no responders", can be
/// about, the likeliest first. Errors whose number says less have none.
fn fields_of(err_code: u16) -> &'static [&'static str] {
    match err_code {
        10056 | 10058 | 10059 | 10128 | 10130 => &["stream", "bucket"],
        10013 | 10014 | 10102 | 10127 | 10132 | 10148 | 10149 => &["consumer"],
        10034 | 10065 => &["subjects"],
        10005 => &["replicas", "tag", "tags", "cluster"],
        10023 | 10074 | 10126 | 10133 | 10134 => &["replicas"],
        10028 | 10047 | 10113 | 10122 => &["max-bytes", "max-bucket-size"],
        10030 | 10031 | 10055 | 10142 | 10143 | 10150..=10152 | 10154 => &["mirror"],
        10046 | 10140 | 10141 | 10144..=10147 => &["source"],
        10099 | 10100 | 10131 | 10136..=10139 => &["filter"],
        10082 | 10084 | 10098 | 10181 => &["ack"],
        10101 => &["deliver"],
        10116 => &["max-deliver"],
        10121 => &["max-pending"],
        10037 | 10043 => &["id", "sequence", "revision"],
        10071 | 10164 => &["revision", "key", "header"],
        10060 | 10070 => &["header"],
        10054 => &["value", "body"],
        10158 => &["Nats-Msg-Id"],
        10165 | 10166 => &["ttl", "header"],
        NO_RESPONDERS => &["subject"],
        _ => &[],
    }
}

/// Returns whether an error only says that a configuration is invalid.
fn is_general(err_code: u16) -> bool {
    matches!(err_code, 10012 | 10025 | 10049 | 10052 | 10069 | 10094)
}

impl Form {
    /// Returns the index of the field that an error of the JetStream API is about. If it says only that the
    /// configuration is invalid, that is the only field that was changed.
    pub fn rejected_field(&self, err_code: u16) -> Option<usize> {
        let names = fields_of(err_code);
        let shown = || self.fields.iter().enumerate().filter(|(_, field)| !field.is_fixed);
        let is_changed = |field: &Field| field.value != field.offered;
        let is_named = |field: &Field| names.contains(&field.flag.name);
        let is_part = |field: &Field| field.flag_name().is_some_and(|name| names.contains(&name));
        // A field that was changed is likelier than one that was offered.
        let tests: [&dyn Fn(&Field) -> bool; 4] = [
            &|field| is_named(field) && is_changed(field),
            &|field| is_part(field) && is_changed(field),
            &is_named,
            &is_part,
        ];
        let find =
            |is_it: &&dyn Fn(&Field) -> bool| Some(shown().find(|(_, field)| is_it(field))?.0);
        if let Some(found) = tests.iter().find_map(find) {
            return Some(found);
        }
        let mut changed = shown().filter(|(_, field)| is_changed(field));
        match (changed.next(), changed.next()) {
            (Some((only, _)), None) if is_general(err_code) => Some(only),
            _ => None,
        }
    }
}
