//! The settings of a subscriber.

use crate::client::Deliver;

use super::super::value::{self, TextValue};
use super::super::{Source, Subscriber};
use super::{AppSetting, SettingAccess, SettingKind};

pub(super) static SUBSCRIBER: &[SettingAccess<Subscriber>] = &[
    setting!("running", "Running", SettingKind::Switch, "Switches the app on or off.", running),
    setting!(
        "source",
        "Source",
        SettingKind::Choice(&["core", "ordered", "ordered-pull", "ephemeral"]),
        "With core, the app subscribes to a subject. With ordered, it reads a stream in order, and \
         ordered-pull does so with pull requests. With ephemeral, it reads a stream and sends acks.",
        |settings| settings.source.word().to_owned(),
        |settings, text| settings.source.change_kind(text)
    ),
    setting!(
        "subject",
        "Subjects",
        SettingKind::List,
        "The subjects that the app subscribes to. To read the whole stream, leave this empty.",
        |settings| match &settings.source {
            Source::Core { subject, .. } => subject.clone(),
            Source::Ordered { filters, .. } | Source::Ephemeral { filters, .. } => filters.write(),
        },
        |settings, text| match &mut settings.source {
            Source::Core { subject, .. } => value::set(subject, text),
            Source::Ordered { filters, .. } | Source::Ephemeral { filters, .. } => {
                value::set(filters, text)
            }
        }
    ),
    setting!(
        "queue",
        "Queue group",
        SettingKind::Text,
        "Subscribers in the same queue group share the messages. Only for source=core.",
        |settings| match &settings.source {
            Source::Core { queue, .. } => queue.clone().unwrap_or_default(),
            _ => String::new(),
        },
        |settings, text| match &mut settings.source {
            Source::Core { queue, .. } => {
                *queue = Some(text.to_owned()).filter(|text| !text.is_empty());
                Ok(())
            }
            _ if text.is_empty() => Ok(()),
            _ => Err("only source=core can have a queue group".to_owned()),
        }
    ),
    setting!(
        "stream",
        "Stream",
        SettingKind::Text,
        "The stream that the app reads. It is not used with source=core.",
        |settings| settings.source.stream().unwrap_or_default().to_owned(),
        |settings, text| {
            // Naming a stream switches to reading it.
            if !text.is_empty() && matches!(settings.source, Source::Core { .. }) {
                settings.source.change_kind("ordered")?;
            }
            match &mut settings.source {
                Source::Ordered { stream, .. } | Source::Ephemeral { stream, .. } => {
                    value::set(stream, text)
                }
                Source::Core { .. } => Ok(()),
            }
        }
    ),
    setting!(
        "deliver",
        "Deliver policy",
        SettingKind::Choice(&["all", "last", "new", "last-per-subject"]),
        "Where the app starts in the stream: all, last, new, last-per-subject, or a sequence number.",
        |settings| match &settings.source {
            Source::Core { .. } => Deliver::New.write(),
            Source::Ordered { deliver, .. } | Source::Ephemeral { deliver, .. } => deliver.write(),
        },
        |settings, text| match &mut settings.source {
            Source::Core { .. } if text == "new" => Ok(()),
            Source::Core { .. } => {
                Err("a plain subscription receives only new messages; to read a stream, set source=ordered"
                    .to_owned())
            }
            Source::Ordered { deliver, .. } | Source::Ephemeral { deliver, .. } => {
                value::set(deliver, text)
            }
        }
    ),
];

impl Source {
    /// Returns the value of the setting `source`.
    const fn word(&self) -> &'static str {
        match self {
            Self::Core { .. } => "core",
            Self::Ordered { pull: false, .. } => "ordered",
            Self::Ordered { pull: true, .. } => "ordered-pull",
            Self::Ephemeral { .. } => "ephemeral",
        }
    }

    fn stream(&self) -> Option<&str> {
        match self {
            Self::Core { .. } => None,
            Self::Ordered { stream, .. } | Self::Ephemeral { stream, .. } => Some(stream),
        }
    }

    /// Changes the kind of source, and keeps its subjects and stream where possible.
    fn change_kind(&mut self, word: &str) -> Result<(), String> {
        if self.word() == word {
            return Ok(());
        }
        let filters = match self {
            Self::Core { subject, .. } => vec![subject.clone()],
            Self::Ordered { filters, .. } | Self::Ephemeral { filters, .. } => filters.clone(),
        };
        let stream = self.stream().unwrap_or("ORDERS").to_owned();
        let deliver = match self {
            Self::Core { .. } => Deliver::default(),
            Self::Ordered { deliver, .. } | Self::Ephemeral { deliver, .. } => *deliver,
        };
        *self = match word {
            "core" => {
                let subject = filters.first().map_or_else(|| ">".to_owned(), Clone::clone);
                Self::Core { subject, queue: None }
            }
            "ordered" | "ordered-pull" => {
                Self::Ordered { stream, filters, deliver, pull: word == "ordered-pull" }
            }
            "ephemeral" => Self::Ephemeral { stream, filters, deliver },
            other => {
                return Err(format!(
                    "there is no source called {other:?}; choose core, ordered, ordered-pull or ephemeral"
                ));
            }
        };
        Ok(())
    }
}
