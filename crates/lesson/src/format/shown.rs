//! The streams and apps to which a control or a step limits the stage, so that one flow can be followed in a
//! large world.

use std::sync::Arc;

use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::world::{StreamName, StreamView, World};

use crate::format::error::{Diagnostic, ParseResult, bail};

/// The most names in a line. They are looked up for every picture.
const MAX_NAMES: usize = 20;

/// The names in a line such as `show: us-east/ORDERS shop`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ShownNames {
    /// The line of the file; 0 if no file has these names.
    line: u32,
    /// Each is `CLUSTER/STREAM`, `STREAM` for that stream in every cluster, or `APP`.
    names: Arc<[String]>,
}

impl ShownNames {
    pub(crate) fn parse(text: &str, line: u32) -> ParseResult<Self> {
        let names: Arc<[String]> = text.split_whitespace().map(str::to_owned).collect();
        if !(1..=MAX_NAMES).contains(&names.len()) {
            bail!(line, "name 1 to {MAX_NAMES} streams or apps, such as us-east/ORDERS");
        }
        Ok(Self { line, names })
    }

    /// Returns the names that show a stream with its copies, as the line `show: CLUSTER/STREAM` would.
    pub fn for_stream(world: &World, stream: &StreamName) -> Self {
        let name = format!("{}/{}", world.past().cluster_name(stream.cluster), stream.name);
        Self { line: 0, names: [name].into() }
    }

    /// Returns the names as the author wrote them.
    pub(crate) fn names(&self) -> &[String] {
        &self.names
    }

    /// Returns the named streams, and all that copy from them, directly or through others.
    pub fn streams(&self, world: &World) -> Vec<StreamName> {
        let is_named =
            |it: &StreamView<'_>| self.names.iter().any(|name| has_name(world, it, name));
        with_copies(world, &world.streams(), is_named)
    }

    /// Returns the named apps.
    pub fn apps(&self, world: &World) -> impl Iterator<Item = ProcId> {
        world.apps().filter(|app| self.names.iter().any(|name| name == world.name(*app)))
    }

    /// Returns an error for the first name that fits nothing in any of these worlds.
    pub(crate) fn missing_in(&self, worlds: &[&World]) -> Option<Diagnostic> {
        let exists = |name: &str, world: &World| {
            world.apps().any(|app| world.name(app) == name)
                || world.streams().iter().any(|stream| has_name(world, stream, name))
        };
        let missing = self.names.iter().find(|name| !worlds.iter().any(|it| exists(name, it)))?;
        let what = format!(
            "there is no stream or app {missing}; for a bucket or an object store, write KV_NAME or OBJ_NAME"
        );
        Some(Diagnostic::new(self.line, what))
    }
}

/// Returns the chosen ones of a world's streams, followed by all that copy from them, directly or through
/// others. A stream comes after the first of its origins.
pub fn with_copies<'a>(
    world: &World,
    streams: impl IntoIterator<Item = &'a StreamView<'a>>,
    is_chosen: impl Fn(&StreamView<'_>) -> bool,
) -> Vec<StreamName> {
    let (mut found, mut others): (Vec<_>, Vec<_>) =
        streams.into_iter().partition(|it| is_chosen(it));
    let mut visited = 0;
    while let Some(origin) = found.get(visited).copied() {
        found.extend(others.extract_if(.., |it| copies_from(world, it, origin)));
        visited += 1;
    }
    found.iter().map(|it| StreamName { cluster: it.cluster, name: Arc::clone(it.name) }).collect()
}

fn has_name(world: &World, stream: &StreamView<'_>, name: &str) -> bool {
    match name.split_once('/') {
        Some((cluster, name)) => {
            **stream.name == *name && world.cluster_id(cluster) == Some(stream.cluster)
        }
        None => **stream.name == *name,
    }
}

/// Returns whether a stream is configured to mirror or source another, whether or not its servers run.
fn copies_from(world: &World, copy: &StreamView<'_>, origin: &StreamView<'_>) -> bool {
    let Some(config) = copy.config() else { return false };
    config.mirror.iter().chain(&config.sources).any(|source| {
        *source.name == **origin.name
            && world.origin_cluster(copy.cluster, source) == Some(origin.cluster)
    })
}
