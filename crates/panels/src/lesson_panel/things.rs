//! Resolves the names in a lesson's text and questions to entities of a world.

use windtunnel_engine::world::{ClusterId, World};
use windtunnel_lesson::condition::{Query, Selector};
use windtunnel_lesson::prose::{EntityKind, LinkTarget, StyledText};
use windtunnel_model::lesson::WordsView;
use windtunnel_query::Entity;

/// Looks up the entities of a world by name.
pub(super) struct Things<'a> {
    pub(super) world: &'a World,
}

impl Things<'_> {
    /// Returns the words with the entities that they name or link to.
    pub(super) fn words(&self, words: &[StyledText]) -> Vec<WordsView> {
        words
            .iter()
            .map(|words| WordsView {
                text: words.text.clone(),
                strong: words.strong,
                emphasis: words.emphasis,
                code: words.code,
                entity: match &words.target {
                    Some(LinkTarget::Entity(thing, name)) => self.linked_entity(*thing, name),
                    Some(LinkTarget::Page(_) | LinkTarget::Relative(_)) => None,
                    None if words.code => self.named(&words.text),
                    None => None,
                },
                follows: matches!(words.target, Some(LinkTarget::Entity(EntityKind::Follow, _))),
                url: match &words.target {
                    Some(LinkTarget::Page(url) | LinkTarget::Relative(url)) => Some(url.clone()),
                    _ => None,
                },
                term: None,
            })
            .collect()
    }

    /// Returns the stream, server or app that a query asks about.
    pub(super) fn subject(&self, query: &Query) -> Option<Entity> {
        let selector = match query {
            Query::Of(selector, _) | Query::Looked(selector) => selector,
            Query::Event { words, .. } => {
                return words.iter().find_map(|word| {
                    self.linked_entity(EntityKind::Stream, word).or_else(|| self.named(word))
                });
            }
            Query::Elapsed | Query::Result(_) => return None,
        };
        let (kind, path) = match selector {
            Selector::Stream(cluster, name)
            | Selector::Message(cluster, name, _)
            | Selector::Consumer(cluster, name, _) => {
                (EntityKind::Stream, format!("{cluster}/{name}"))
            }
            Selector::Key(cluster, name, _) => (EntityKind::Stream, format!("{cluster}/KV_{name}")),
            Selector::Store(cluster, name) | Selector::Object(cluster, name, _) => {
                (EntityKind::Stream, format!("{cluster}/OBJ_{name}"))
            }
            Selector::Server(cluster, name) => (EntityKind::Server, format!("{cluster}/{name}")),
            Selector::Link(..) => return None,
            Selector::App(name) => (EntityKind::App, name.clone()),
        };
        self.linked_entity(kind, path.trim_start_matches('/'))
    }

    fn cluster(&self, name: &str) -> Option<ClusterId> {
        self.world.topology().cluster_id(name)
    }

    /// Returns the thing that a link names, if it exists now.
    fn linked_entity(&self, thing: EntityKind, name: &str) -> Option<Entity> {
        let world = self.world;
        let name = &thing.full_name(name, world).ok()?;
        let mut parts = name.split('/');
        let first = parts.next()?;
        match thing {
            EntityKind::Cluster => self.cluster(first).map(Entity::Cluster),
            EntityKind::Server => world.process(name).map(Entity::Server),
            EntityKind::App => world.process(name).map(Entity::App),
            EntityKind::Stream => {
                let view = world.stream(self.cluster(first)?, parts.next()?)?;
                Some(Entity::Stream { cluster: view.cluster, name: view.name.clone() })
            }
            EntityKind::Message | EntityKind::Follow => {
                let view = world.stream(self.cluster(first)?, parts.next()?)?;
                let seq = parts.next()?.parse().ok()?;
                view.best()?.stream.store().get(seq)?;
                Some(Entity::Message { cluster: view.cluster, stream: view.name.clone(), seq })
            }
            EntityKind::Leader => {
                let view = world.stream(self.cluster(first)?, parts.next()?)?;
                view.leader().map(Entity::Server)
            }
        }
    }

    /// Returns the thing with exactly this name: a stream, an app or a server.
    fn named(&self, name: &str) -> Option<Entity> {
        let world = self.world;
        if let Some(view) = world.streams().into_iter().find(|view| **view.name == *name) {
            return Some(Entity::Stream { cluster: view.cluster, name: view.name.clone() });
        }
        if let Some(process) = world.apps().find(|app| world.name(*app) == name) {
            return Some(Entity::App(process));
        }
        let mut servers = world.servers();
        let server = servers.find(|(process, ..)| {
            world.name(*process) == name || world.short_name(*process) == name
        });
        server.map(|(process, ..)| Entity::Server(process))
    }
}
