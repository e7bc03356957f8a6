//! The entries of the menu *Add*: each with a few words on what it is for.

use super::table::{ACTIONS, AppliesTo, MenuAction};
use crate::shapes::Icon;

/// An entry of the menu.
#[derive(Debug, Clone, Copy)]
pub struct AddMenuItem {
    /// The text in the menu.
    pub name: &'static str,
    /// Its description, in a few words.
    pub about: &'static str,
    /// Shown beside the name.
    pub icon: Icon,
    /// The thing that it adds.
    pub adds: AddTarget,
}

/// The thing that an entry adds.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AddTarget {
    /// What the action of a cluster with this label creates.
    Action(&'static str),
    /// An application of this kind (see [`windtunnel_engine::client::Behaviour::KINDS`]).
    App(&'static str),
}

/// The label of the action that links two regions.
const ADD_LINK: &str = "Add link{regions}";

impl AddMenuItem {
    /// Returns whether it makes sense in a world with this many regions.
    pub fn fits(&self, regions: usize) -> bool {
        regions > 1 || self.adds != AddTarget::Action(ADD_LINK)
    }
}

/// Returns the action of a cluster that has this label.
pub fn cluster_action(label: &str) -> Option<MenuAction> {
    ACTIONS.iter().find(|action| action.on == AppliesTo::Cluster && action.label == label).copied()
}

const fn form(
    name: &'static str,
    label: &'static str,
    icon: Icon,
    about: &'static str,
) -> AddMenuItem {
    AddMenuItem { name, about, icon, adds: AddTarget::Action(label) }
}

const fn app(
    name: &'static str,
    kind: &'static str,
    icon: Icon,
    about: &'static str,
) -> AddMenuItem {
    AddMenuItem { name, about, icon, adds: AddTarget::App(kind) }
}

/// The groups of the menu, with their titles.
pub const GROUPS: [(&str, &[AddMenuItem]); 2] = [("On the servers", ON_SERVERS), ("Apps", APPS)];

const ON_SERVERS: &[AddMenuItem] = &[
    form("Stream", "Create stream", Icon::Stream, "Stores messages in order"),
    form("Work queue", "Create work queue", Icon::Queue, "Keeps each task until a worker acks it"),
    form("Key-value bucket", "Create bucket", Icon::Key, "Keys with values, history and a TTL"),
    form("Object store", "Create object store", Icon::Copy, "Files with metadata"),
    form("Message", "Publish", Icon::Send, "Publish one by hand"),
    form("Region", "Add region", Icon::Globe, "A cluster far away, linked to one that is here"),
    form("Server", "Add server", Icon::Server, "One more in a cluster"),
    form("Link", ADD_LINK, Icon::Plug, "Connects two regions"),
];

const APPS: &[AddMenuItem] = &[
    app("Publisher", "publisher", Icon::Cart, "Publishes a message again and again"),
    app("Worker", "worker", Icon::Cog, "Takes a task, works on it, then acks it"),
    app("Subscriber", "subscriber", Icon::Chart, "Gets every message on a subject"),
    app("Config watcher", "config", Icon::Sliders, "Watches a bucket and sees every change"),
    app("Counter", "counter", Icon::PlusOne, "Adds 1 to a key. Two of them race"),
    app("Service", "service", Icon::Beat, "Renews its key, which expires if it dies"),
    app("Elector", "elector", Icon::Crown, "Competes for a key to become the leader"),
];

#[cfg(test)]
mod tests {
    use super::*;
    use windtunnel_engine::client::Behaviour;

    #[test]
    fn the_menu_has_every_kind_of_app_and_every_action_of_a_cluster() {
        let listed: Vec<AddTarget> =
            GROUPS.iter().flat_map(|(_, entries)| *entries).map(|entry| entry.adds).collect();
        let actions = ACTIONS.iter().filter(|action| action.on == AppliesTo::Cluster);
        let mut expected: Vec<AddTarget> =
            actions.map(|action| AddTarget::Action(action.label)).collect();
        expected.extend(Behaviour::KINDS.map(AddTarget::App));
        assert_eq!(listed.len(), expected.len());
        assert!(expected.iter().all(|adds| listed.contains(adds)), "{listed:?}");
    }
}
