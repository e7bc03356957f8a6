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
}

impl Session {
    /// Returns the settings, for [`Self::restore_settings`].
    pub fn settings(&self) -> SessionSettings {
        SessionSettings {
            client: self.client.clone(),
            contexts: self.contexts.clone(),
            dropped: self.dropped.clone(),
        }
    }

    /// Replaces the settings. The client stays as it is if `world` has no console of the saved name.
    pub fn restore_settings(&mut self, settings: SessionSettings, world: &World) {
        let SessionSettings { client, contexts, dropped } = settings;
        let is_console = |spec: &ClientSpec| spec.name == client && spec.role == Role::Console;
        if world.topology().clients.iter().any(is_console)
            || missing_console(world, &client).is_some()
        {
            self.client = client;
        }
        self.contexts = contexts;
        self.dropped.extend(dropped);
    }
}
