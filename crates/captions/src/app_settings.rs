//! The words for a change of an app's settings, which captions and the list of inputs share.

use windtunnel_diagnosis::cause::state::SWITCHED_OFF;
use windtunnel_engine::client::Behaviour;
use windtunnel_engine::client::app_config::PER_SECOND;

/// Describes changed settings, given by their names or labels, to follow the name of their app: "is switched
/// off", "has a new setting: processing time 15s".
pub(super) fn describe_changes<T: AsRef<str>>(changes: &[(T, String)]) -> String {
    let describe = |(name, value): &(T, String)| {
        let name = name.as_ref();
        let apps = Behaviour::KINDS.iter().filter_map(|kind| Behaviour::from_kind(kind).ok());
        let setting = apps.flat_map(|app| app.settings()).find(|setting| setting.name == name);
        let label = setting.map_or(name, |setting| setting.label).trim_start_matches("… ");
        // "TTL" keeps its capitals.
        let is_ordinary_word = label.chars().nth(1).is_some_and(char::is_lowercase);
        let label = if is_ordinary_word { label.to_lowercase() } else { label.to_owned() };
        format!("{label} {value}")
    };
    match changes {
        [(name, value)] if name.as_ref().eq_ignore_ascii_case("running") => {
            // An app decides which words mean "off".
            let mut app = Behaviour::default();
            let is_off = app.set("running", value).is_ok() && !app.is_running();
            format!("is {}", if is_off { SWITCHED_OFF } else { "switched on" })
        }
        [(name, value)] if name.as_ref() == PER_SECOND => match value.as_str() {
            "0" => "stops publishing".to_owned(),
            // It waits for each ack, so it may not reach that rate.
            "1" => "is set to one message a second".to_owned(),
            rate => format!("is set to {rate} messages a second"),
        },
        changes => {
            let texts: Vec<String> = changes.iter().map(describe).collect();
            let intro = if texts.len() == 1 { "has a new setting" } else { "has new settings" };
            format!("{intro}: {}", texts.join(", "))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_change_is_told_in_words_and_not_with_internal_names() {
        for (name, value, expected) in [
            ("running", "no", "is switched off"),
            ("running", "on", "is switched on"),
            ("in-progress", "4s", "has a new setting: send in progress every 4s"),
            ("nak-delay", "1s", "has a new setting: nak delay 1s"),
            ("ack-wait", "5s", "has a new setting: ack wait 5s"),
        ] {
            assert_eq!(describe_changes(&[(name, value.to_owned())]), expected);
        }
    }
}
