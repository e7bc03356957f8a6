//! The settings of behaviours as a table: a name, the kind of value, a help text, and functions to read and
//! write the value as text. Lessons, the console and the page's sliders use it.

/// Creates an entry of a table. After name, label, kind and help comes a getter and a setter, or the name of
/// a field, or `create.field` for a field of the consumer that a worker creates.
macro_rules! setting {
    ($name:literal, $label:literal, $kind:expr, $help:literal, $get:expr, $set:expr) => {
        SettingAccess {
            setting: AppSetting { name: $name, label: $label, help: $help, kind: $kind },
            get: $get,
            set: $set,
        }
    };
    ($name:literal, $label:literal, $kind:expr, $help:literal, $field:ident) => {
        setting!(
            $name,
            $label,
            $kind,
            $help,
            |settings| settings.$field.write(),
            |settings, text| value::set(&mut settings.$field, text)
        )
    };
    ($name:literal, $label:literal, $kind:expr, $help:literal, create.$field:ident) => {
        setting!(
            $name,
            $label,
            $kind,
            $help,
            |settings| settings
                .create
                .as_ref()
                .map_or_else(String::new, |create| create.$field.write()),
            |settings, text| value::set(&mut consumer_draft(settings).$field, text)
        )
    };
}

mod kv_app;
mod publisher;
mod steps;
mod subscriber;
mod worker;

use crate::kernel::{Ratio, Span};

use super::value::TextValue;
use super::{Behaviour, Job, KvApp};
pub use publisher::PER_SECOND;
use publisher::PUBLISHER;
use subscriber::SUBSCRIBER;
use worker::WORKER;

/// A setting of a behaviour.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct AppSetting {
    /// Its name in lessons, at the console and in errors.
    pub name: &'static str,
    /// Its label on the page. It contains the words of the name.
    pub label: &'static str,
    /// A help text of one sentence.
    pub help: &'static str,
    /// The kind of its values.
    pub kind: SettingKind,
}

/// The kind of a setting's values.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SettingKind {
    /// `on` or `off`.
    Switch,
    /// One of these words.
    Choice(&'static [&'static str]),
    /// A duration such as `1.5s`, with the usual values, which may include `none`.
    Duration(&'static [&'static str]),
    /// A probability such as `10%` or `1/3`, with the usual values.
    Chance(&'static [&'static str]),
    /// A number, with the usual values, which may include `none`.
    Number(&'static [&'static str]),
    /// Any text.
    Text,
    /// A list of texts separated by commas; may be empty.
    List,
}

impl SettingKind {
    /// Returns the usual values, smallest first: the steps of a slider.
    pub const fn steps(self) -> &'static [&'static str] {
        match self {
            Self::Duration(steps) | Self::Chance(steps) | Self::Number(steps) => steps,
            Self::Switch | Self::Choice(_) | Self::Text | Self::List => &[],
        }
    }

    /// Returns whether one value, as text, is less than another. `none` is less than any other value;
    /// unreadable values and kinds without an order give false.
    pub fn is_below(self, a: &str, b: &str) -> bool {
        fn less<T: TextValue>(a: &str, b: &str, size: impl Fn(T) -> u128) -> bool {
            let size = |text| T::read(text).map(&size);
            matches!((size(a), size(b)), (Ok(a), Ok(b)) if a < b)
        }
        match self {
            Self::Duration(_) => {
                less(a, b, |span: Option<Span>| span.map_or(0, |span| u128::from(span.0) + 1))
            }
            Self::Chance(_) => less(a, b, |chance: Ratio| {
                u128::from(chance.numerator) * 1_000_000 / u128::from(chance.denominator.max(1))
            }),
            Self::Number(_) => less(a, b, |n: Option<u64>| n.map_or(0, |n| u128::from(n) + 1)),
            Self::Switch | Self::Choice(_) | Self::Text | Self::List => false,
        }
    }
}

/// A setting, with the functions that read and write it.
struct SettingAccess<T: 'static> {
    setting: AppSetting,
    get: fn(&T) -> String,
    set: fn(&mut T, &str) -> Result<(), String>,
}

fn find_setting<'a, T>(
    mut table: impl Iterator<Item = &'a SettingAccess<T>> + Clone,
    kind: &str,
    name: &str,
) -> Result<&'a SettingAccess<T>, String> {
    let names = table.clone().map(|entry| entry.setting.name);
    table.find(|entry| entry.setting.name == name).ok_or_else(|| {
        let names: Vec<&str> = names.collect();
        format!("a {kind} has no setting {name:?}; it has {}", names.join(", "))
    })
}

impl Behaviour {
    /// The kinds of behaviours.
    pub const KINDS: [&str; 7] =
        ["publisher", "worker", "subscriber", "config", "service", "elector", "counter"];

    /// Returns a behaviour of this kind with its default settings.
    ///
    /// # Errors
    /// The text lists the kinds.
    pub fn from_kind(kind: &str) -> Result<Self, String> {
        match kind {
            "publisher" => Ok(Self::Publisher(Box::default())),
            "worker" => Ok(Self::Worker(Box::default())),
            "subscriber" => Ok(Self::Subscriber(Box::default())),
            other => match Job::from_name(other) {
                Some(job) => Ok(Self::Kv(Box::new(KvApp::new(job)))),
                None => Err(format!(
                    "there is no kind of app called {other:?}; choose from {}",
                    Self::KINDS.join(", ")
                )),
            },
        }
    }

    /// Returns its settings.
    pub fn settings(&self) -> Vec<AppSetting> {
        match self {
            Self::Publisher(_) => {
                let settings = PUBLISHER.iter().map(|entry| entry.setting);
                settings.filter(|setting| setting.name != PER_SECOND).collect()
            }
            Self::Worker(_) => WORKER.iter().map(|entry| entry.setting).collect(),
            Self::Subscriber(_) => SUBSCRIBER.iter().map(|entry| entry.setting).collect(),
            Self::Kv(app) => kv_app::entries(app.job).map(|entry| entry.setting).collect(),
        }
    }

    /// Returns a setting's value, as text that [`Behaviour::set`] accepts.
    ///
    /// # Errors
    /// The text lists the settings.
    pub fn get(&self, name: &str) -> Result<String, String> {
        let kind = self.kind();
        Ok(match self {
            Self::Publisher(settings) => {
                (find_setting(PUBLISHER.iter(), kind, name)?.get)(settings)
            }
            Self::Worker(settings) => (find_setting(WORKER.iter(), kind, name)?.get)(settings),
            Self::Subscriber(settings) => {
                (find_setting(SUBSCRIBER.iter(), kind, name)?.get)(settings)
            }
            Self::Kv(settings) => {
                (find_setting(kv_app::entries(settings.job), kind, name)?.get)(settings)
            }
        })
    }

    /// Returns the settings with another value in `other`, by their labels, with those values; empty if
    /// `other` is of another kind.
    pub(crate) fn changed_settings(&self, other: &Self) -> Vec<(&'static str, String)> {
        if self.kind() != other.kind() {
            return Vec::new();
        }
        let changed = |setting: AppSetting| {
            let value = other.get(setting.name).ok()?;
            (self.get(setting.name).as_ref() != Ok(&value)).then_some((setting.label, value))
        };
        self.settings().into_iter().filter_map(changed).collect()
    }

    /// Changes a setting. After an error it is unchanged.
    ///
    /// # Errors
    /// The text says what is wrong with the name or the value, and what would be right.
    pub fn set(&mut self, name: &str, value: &str) -> Result<(), String> {
        let kind = self.kind();
        let mut changed = self.clone();
        match &mut changed {
            Self::Publisher(settings) => {
                (find_setting(PUBLISHER.iter(), kind, name)?.set)(settings, value)
            }
            Self::Worker(settings) => {
                (find_setting(WORKER.iter(), kind, name)?.set)(settings, value)
            }
            Self::Subscriber(settings) => {
                (find_setting(SUBSCRIBER.iter(), kind, name)?.set)(settings, value)
            }
            Self::Kv(settings) => {
                (find_setting(kv_app::entries(settings.job), kind, name)?.set)(settings, value)
            }
        }
        .and_then(|()| changed.check())
        .map_err(|why| format!("{name}: {why}"))?;
        *self = changed;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::super::WorkerMode;
    use super::*;

    #[test]
    fn every_setting_accepts_and_reads_back_its_own_value_and_all_its_slider_steps() {
        for kind in Behaviour::KINDS {
            let defaults = Behaviour::from_kind(kind).expect("a kind");
            for setting in defaults.settings() {
                let text = defaults.get(setting.name).expect(setting.name);
                let mut same = defaults.clone();
                same.set(setting.name, &text).unwrap_or_else(|why| panic!("{kind}: {why}"));
                assert_eq!(same.get(setting.name), Ok(text), "{kind} {}", setting.name);
                for step in setting.kind.steps() {
                    let mut other = defaults.clone();
                    other.set(setting.name, step).unwrap_or_else(|why| panic!("{kind}: {why}"));
                    assert_eq!(other.get(setting.name).as_deref(), Ok(*step), "{}", setting.name);
                }
            }
        }
    }

    #[test]
    fn a_label_and_an_error_have_the_name_of_their_setting() {
        for kind in Behaviour::KINDS {
            let mut app = Behaviour::from_kind(kind).expect("a kind");
            for AppSetting { name, label, kind, .. } in app.settings() {
                assert!(label.to_lowercase().contains(&name.replace('-', " ")), "{name}: {label}");
                if !kind.steps().is_empty() {
                    assert!(app.set(name, "?").expect_err(name).starts_with(name));
                }
            }
        }
    }

    #[test]
    fn settings_change_the_fields_of_a_worker() {
        let mut worker = Behaviour::from_kind("worker").expect("a kind");
        for (name, value) in [
            ("processing", "1.5s"),
            ("crash", "1/3"),
            ("max-in-flight", "4"),
            ("restart", "none"),
            ("ack-wait", "5s"),
            ("backoff", "1s,5s"),
            ("mode", "queue"),
        ] {
            worker.set(name, value).expect(name);
        }
        let Behaviour::Worker(worker) = worker else { panic!("another kind") };
        assert_eq!(worker.processing, Span::millis(1_500));
        assert_eq!(worker.crash, Ratio { numerator: 1, denominator: 3 });
        assert_eq!((worker.max_in_hand, worker.restart), (4, None));
        assert_eq!(worker.mode, WorkerMode::Queue);
        let create = worker.create.expect("it makes its consumer");
        assert_eq!(create.ack_wait, Some(Span::secs(5)));
        assert_eq!(create.backoff, [Span::secs(1), Span::secs(5)]);
    }

    #[test]
    fn naming_a_stream_makes_a_subscriber_read_it() {
        let mut subscriber = Behaviour::from_kind("subscriber").expect("a kind");
        subscriber.set("stream", "TASKS").expect("a stream");
        subscriber.set("deliver", "7").expect("a sequence");
        assert_eq!(subscriber.get("source").as_deref(), Ok("ordered"));
        assert_eq!(subscriber.get("deliver").as_deref(), Ok("7"));
        assert_eq!(subscriber.get("subject").as_deref(), Ok("orders.>"));
    }

    #[test]
    fn an_invalid_setting_is_reported_and_changes_nothing() {
        let defaults = Behaviour::from_kind("worker").expect("a kind");
        for (name, value, expected) in [
            ("speed", "2s", "it has running, stream"),
            ("processing", "soon", "1.5s"),
            ("crash", "often", "10%"),
            ("crash", "150%", "more than 100%"),
            ("batch", "0", "1 to 1000"),
            ("running", "maybe", "on or off"),
            ("mode", "push", "pull"),
            ("stream", "a b", "stream name"),
        ] {
            let mut worker = defaults.clone();
            let error = worker.set(name, value).expect_err(value);
            assert!(error.contains(expected), "{error}");
            assert_eq!(worker, defaults);
        }
        assert!(Behaviour::from_kind("broker").expect_err("no kind").contains("worker"));
    }
}
