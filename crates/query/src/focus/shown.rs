//! The part of a world that is in the picture while only some of its streams are shown. The stage and the
//! captions share this rule.

use std::sync::Arc;

use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::world::{ClientSpec, ClusterId, Role, World};

use crate::Entity;
use crate::apps::app_streams::Uses;
use crate::names::Names;

/// Some streams and apps, together with the apps that use those streams.
#[derive(Clone, Copy)]
pub struct Shown<'a> {
    names: Names<'a>,
    listed: &'a [Entity],
    selection: Option<&'a Entity>,
}

impl<'a> Shown<'a> {
    /// Creates the rule for a list of streams and apps. An empty list hides nothing.
    pub fn new(world: &'a World, listed: &'a [Entity]) -> Self {
        Self { names: Names::new(world), listed, selection: None }
    }

    /// Also shows the selected app, or the stream to which the selection belongs.
    pub const fn with_selection(self, selection: Option<&'a Entity>) -> Self {
        Self { selection, ..self }
    }

    /// Returns whether a thing is left out. Regions, servers and links never are.
    pub fn hides(&self, entity: &Entity) -> bool {
        if self.listed.is_empty() {
            return false;
        }
        if let Entity::App(app) = entity {
            let world = self.names.world();
            let uses = Uses::new(self.names, *app, &world.streams(), &[]);
            return self.hides_app(*app, &uses);
        }
        entity.stream().is_some_and(|(cluster, name)| self.hides_stream(cluster, name))
    }

    /// Returns whether a stream is left out.
    pub fn hides_stream(&self, cluster: ClusterId, name: &Arc<str>) -> bool {
        !self.listed.is_empty() && self.things().all(|it| it.stream() != Some((cluster, name)))
    }

    /// Returns whether an app that uses these streams is left out.
    pub fn hides_app(&self, app: ProcId, uses: &Uses) -> bool {
        if self.listed.is_empty() || self.things().any(|it| *it == Entity::App(app)) {
            return false;
        }
        // The user's own code may turn to any stream at any moment.
        let role = self.names.spec(app).map(ClientSpec::shown_role);
        if matches!(role, Some(Role::Program | Role::Wire)) {
            return false;
        }
        let world = self.names.world();
        let Some(cluster) = world.cluster_of(app) else { return true };
        if uses.names().next().is_some() {
            // In a super-cluster, the stream may be in another region.
            let home = |name: &str| world.stream(cluster, name).map_or(cluster, |it| it.cluster);
            return uses.names().all(|name| self.hides_stream(home(name), name));
        }
        // No flow would ever show a core subscriber, or a console that only manages streams.
        if role != Some(Role::Publisher) {
            return false;
        }
        let streams = world.streams();
        let remote = uses.remote(self.names, app, &streams);
        // Nor would one show a built-in publisher whose messages reach no stream.
        if remote.is_empty() {
            return world.client(app).is_none_or(|client| client.app().is_none());
        }
        remote.iter().all(|it| self.hides_stream(it.cluster, it.name))
    }

    fn things(&self) -> impl Iterator<Item = &Entity> {
        self.listed.iter().chain(self.selection)
    }
}
