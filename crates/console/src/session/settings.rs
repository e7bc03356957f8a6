//! The part of a session that does not follow from the inputs of a run, in the form that saved work has.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use windtunnel_engine::world::{ClientSpec, Role, World};

use super::Session;
use crate::contexts::Contexts;
use crate::regions::missing_console;

/// The client and the contexts of a [`Session`], and the origin of its files.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct SessionSettings {
    client: String,
    contexts: Contexts,
    /// The digests for which [`Session::is_dropped`] holds.
    dropped: BTreeSet<String>,
    /// The names for [`Session::own_files`]. Work from 2.2 has only `dropped`.
    own_files: BTreeSet<String>,
}

/// The name of a dropped file of which only the digest was saved.
const UNNAMED_FILE: &str = "a file that you have replaced since";

impl SessionSettings {
    /// Gives the dropped files their names, if these were not saved. `files` are the names and digests of the
    /// console's files.
    #[must_use]
    pub fn with_own_files<'a>(mut self, files: impl Iterator<Item = (&'a str, &'a str)>) -> Self {
        if self.own_files.is_empty() && !self.dropped.is_empty() {
            let dropped = files.filter(|(_, digest)| self.dropped.contains(*digest));
            self.own_files = dropped.map(|(name, _)| name.to_owned()).collect();
            if self.own_files.is_empty() {
                self.own_files.insert(UNNAMED_FILE.to_owned());
            }
        }
        self
    }
}

impl Session {
    /// Returns the settings, for [`Self::restore_settings`].
    pub fn settings(&self) -> SessionSettings {
        SessionSettings {
            client: self.client.clone(),
            contexts: self.contexts.clone(),
            dropped: self.dropped.clone(),
            own_files: self.own_files.clone(),
        }
    }

    /// Replaces the settings. The client stays as it is if `world` has no console of the saved name.
    pub fn restore_settings(&mut self, settings: SessionSettings, world: &World) {
        let SessionSettings { client, contexts, dropped, own_files } = settings;
        let is_console = |spec: &ClientSpec| spec.name == client && spec.role == Role::Console;
        if world.topology().clients.iter().any(is_console)
            || missing_console(world, &client).is_some()
        {
            self.client = client;
        }
        self.contexts = contexts;
        self.dropped.extend(dropped);
        self.own_files.extend(own_files);
    }
}
