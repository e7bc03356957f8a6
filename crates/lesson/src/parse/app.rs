//! Apps and their settings: `NAME CLUSTER[/SERVER] KIND SETTING=VALUE…`.
//!
//! The settings are those of the console and the page: [`Behaviour::set`] reads them all.

use crate::error::{Diagnostic, ParseResult, unknown};
use crate::script::change_settings;
use windtunnel_engine::client::Behaviour;
use windtunnel_engine::world::{ClientSpec, Role};
use windtunnel_samples::shell;

const KINDS: &[&str] = &Behaviour::KINDS;
/// The kind of an app that does nothing by itself.
const CLIENT: &str = "client";

/// Parses the line of a new app.
pub(super) fn app(line_number: u32, line: &str) -> ParseResult<ClientSpec> {
    let error = |what: String| Diagnostic::new(line_number, what);
    let words = shell::split(line).ok_or_else(|| error("a quote is not closed".to_owned()))?;
    let [name, place, kind, settings @ ..] = words.as_slice() else {
        let form = "NAME CLUSTER[/SERVER] KIND SETTING=VALUE…";
        return Err(error(format!("an app is written {form}, not {line:?}")));
    };
    let (cluster, server) = match place.split_once('/') {
        Some((cluster, server)) => (cluster, Some(server.to_owned())),
        None => (place.as_str(), None),
    };
    let role = match kind.as_str() {
        "publisher" => Role::Publisher,
        "worker" => Role::Worker,
        "subscriber" | "config" => Role::Subscriber,
        "service" | "elector" | "counter" | CLIENT => Role::Publisher,
        other => {
            let kinds = KINDS.iter().copied().chain([CLIENT]);
            return Err(error(unknown("kind of app", other, kinds)));
        }
    };
    let mut settings = parse_settings(settings).map_err(error)?;
    let mut spec = ClientSpec { server, ..ClientSpec::new(name, cluster, role) };
    if kind == CLIENT {
        return match settings.first() {
            None => Ok(spec),
            Some((name, _)) => {
                Err(error(format!("a client has no settings, so {name:?} cannot be set")))
            }
        };
    }
    // A publisher without a rate publishes when its button is pressed.
    if kind == "publisher" && !settings.iter().any(|(name, _)| name == "every") {
        spec.publishes = Some(take_button_settings(&mut settings).map_err(error)?);
        return match settings.first() {
            None => Ok(spec),
            Some((name, _)) => {
                let known = ["subject", "text", "every"];
                Err(error(unknown("setting of a publisher with a button", name, known)))
            }
        };
    }
    let behaviour =
        Behaviour::from_kind(kind).and_then(|defaults| change_settings(&defaults, &settings));
    spec.behaviour = Some(behaviour.map_err(error)?);
    Ok(spec)
}

/// Removes from the settings, and returns, the subject and text that a publisher's button publishes.
fn take_button_settings(settings: &mut Vec<(String, String)>) -> Result<(String, String), String> {
    let mut take = |wanted: &str| {
        let place = settings.iter().position(|(name, _)| name == wanted)?;
        Some(settings.remove(place).1)
    };
    let subject = take("subject").ok_or("subject=… is missing")?;
    Ok((subject, take("text").unwrap_or_else(|| "{\"id\":{{Count}}}".to_owned())))
}

/// Parses `APP SETTING=VALUE…`, the line that changes settings of an app.
pub(super) fn setting_changes(
    line_number: u32,
    line: &str,
) -> ParseResult<(String, Vec<(String, String)>)> {
    let words = shell::split(line).ok_or(Diagnostic::new(line_number, "a quote is not closed"))?;
    match words.as_slice() {
        [app, settings @ ..] if !settings.is_empty() => Ok((
            app.clone(),
            parse_settings(settings).map_err(|why| Diagnostic::new(line_number, why))?,
        )),
        _ => Err(Diagnostic::new(
            line_number,
            format!("settings are changed with APP SETTING=VALUE…, not {line:?}"),
        )),
    }
}

fn parse_settings(words: &[String]) -> Result<Vec<(String, String)>, String> {
    let pairs = words.iter().map(|word| match word.split_once('=') {
        Some((name, value)) => Ok((name.to_owned(), value.to_owned())),
        None => Err(format!("a setting is written NAME=VALUE, not {word:?}")),
    });
    pairs.collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use windtunnel_engine::client::app_config::Source;
    use windtunnel_engine::kernel::{Ratio, Span};

    fn behaviour(line: &str) -> Result<Behaviour, String> {
        let spec = app(1, line).map_err(|error| error.what)?;
        spec.behaviour.ok_or_else(|| "nothing by itself".to_owned())
    }

    #[test]
    fn settings_are_those_of_the_behaviour() {
        let line =
            "w1 us-east worker stream=TASKS processing=2s crash=25% restart=none max-in-flight=2";
        let Ok(Behaviour::Worker(worker)) = behaviour(line) else { panic!("a worker") };
        assert_eq!(worker.processing, Span::secs(2));
        assert_eq!(worker.crash, Ratio::percent(25));
        assert_eq!((worker.restart, worker.max_in_hand), (None, 2));
        let line = "shop us-east publisher subject=tasks.{{Count}} every=500ms limit=10";
        let Ok(Behaviour::Publisher(publisher)) = behaviour(line) else { panic!("a publisher") };
        assert_eq!((publisher.every, publisher.limit), (Span::millis(500), Some(10)));
        assert!(matches!(
            behaviour("e us-east subscriber subject=a.>"),
            Ok(Behaviour::Subscriber(_))
        ));
        for (setting, is_pull) in [("ordered", false), ("ordered-pull", true)] {
            let line = format!("e us-east subscriber source={setting} stream=TASKS");
            let Ok(Behaviour::Subscriber(reader)) = behaviour(&line) else { panic!("{line}") };
            assert!(matches!(reader.source, Source::Ordered { pull, .. } if pull == is_pull));
        }
        let line = "a us-east elector bucket=locks every=1s ttl=none";
        let Ok(Behaviour::Kv(elector)) = behaviour(line) else { panic!("an elector") };
        assert_eq!((elector.every, elector.ttl, &*elector.key), (Span::secs(1), None, "leader"));
    }

    #[test]
    fn settings_are_changed_one_by_one() {
        let Ok(before) = behaviour("w1 us-east worker processing=2s") else { panic!("a worker") };
        let settings = [("crash".to_owned(), "100%".to_owned())];
        let Ok(Behaviour::Worker(worker)) = change_settings(&before, &settings) else {
            panic!("a worker")
        };
        assert_eq!((worker.processing, worker.crash), (Span::secs(2), Ratio::percent(100)));
    }

    #[test]
    fn a_wrong_setting_says_what_would_be_right() {
        let wrong = |line: &str| behaviour(line).err().unwrap_or_default();
        assert!(wrong("w us-east worker colour=red").contains("it has running, stream"));
        assert!(wrong("w us-east worker batch=0").contains("batch must be 1 to"));
        assert!(
            wrong("w us-east worker processing=soon")
                .contains("processing: \"soon\" is not a duration")
        );
        assert!(wrong("c us-east config think=1s").contains("no setting \"think\""));
        assert!(wrong("c us-east config key=.a").contains("invalid key"));
        assert!(wrong("w us-east waiter").contains("available: publisher, worker"));
        assert!(wrong("w us-east worker quick").contains("NAME=VALUE"));
        assert!(
            wrong("s us-east publisher subject=a rate=3")
                .contains("available: subject, text, every")
        );
        assert!(wrong("s us-east publisher every=1s subject=a..b").contains("not a subject"));
    }
}
