//! The names in a world that completion and forms offer. A plain value, gathered when they are needed.

/// The names in a world.
#[derive(Debug, Clone, Default)]
pub struct WorldNames {
    /// The applications by name.
    pub clients: Vec<String>,
    /// The servers, as `cluster/server`, and the apps.
    pub processes: Vec<String>,
    /// The clusters by name.
    pub clusters: Vec<String>,
    /// The servers, by their names within their clusters.
    pub(crate) servers: Vec<String>,
    /// The JetStream domain of each server that has one.
    pub(crate) domains: Vec<String>,
    /// The streams of all regions, those of buckets included.
    pub streams: Vec<StreamFacts>,
    /// The objects in object stores: bucket and name.
    pub objects: Vec<(String, String)>,
    /// The files that were given to the console.
    pub files: Vec<String>,
    pub(crate) consumers: Vec<ConsumerFacts>,
    /// The subjects on which applications of this world publish.
    pub subjects: Vec<String>,
}

/// What completion and forms need to know of a stream.
#[derive(Debug, Clone, Default)]
pub struct StreamFacts {
    /// Its name in the API; that of a bucket begins with `KV_` or `OBJ_`.
    pub name: String,
    /// The subjects it captures.
    pub subjects: Vec<String>,
    /// The first keys, for a key-value bucket.
    pub keys: Vec<String>,
    /// Its name as the origin of a mirror or source: `DOMAIN/NAME` if the world has several domains.
    pub origin: String,
}

/// What completion and forms need to know of a consumer.
#[derive(Debug, Clone, Default)]
pub(crate) struct ConsumerFacts {
    /// The stream it belongs to.
    pub(crate) stream: String,
    pub(crate) name: String,
}
