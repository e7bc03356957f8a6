//! Entities as text, for `data-entity` attributes: a single listener on a layer finds the thing that was hit.

use windtunnel_engine::kernel::{EventId, ProcId};

use super::entity::Entity;

impl Entity {
    /// Returns a text that identifies it.
    pub fn id(&self) -> String {
        match self {
            Self::Cluster(cluster) => format!("c:{cluster}"),
            Self::Server(process) => format!("s:{}", process.0),
            Self::App(process) => format!("a:{}", process.0),
            Self::Stream { cluster, name } => format!("t:{cluster}:{name}"),
            Self::Message { cluster, stream, seq } => format!("m:{cluster}:{seq}:{stream}"),
            // Names may contain colons, so the length of the stream's name is given.
            Self::Consumer { cluster, stream, name } => {
                format!("k:{cluster}:{}:{stream}{name}", stream.len())
            }
            Self::Feed { cluster, stream, source } => format!("f:{cluster}:{source}:{stream}"),
            Self::Link(a, b) => format!("l:{}:{}", a.0, b.0),
            Self::Event(event) => format!("e:{}", event.0),
        }
    }

    /// Returns the entity with this [`Self::id`]; none if the text is not an id.
    pub fn from_id(id: &str) -> Option<Self> {
        let (kind, rest) = id.split_once(':')?;
        let process = |text: &str| text.parse().ok().map(ProcId);
        Some(match kind {
            "c" => Self::Cluster(rest.parse().ok()?),
            "s" => Self::Server(process(rest)?),
            "a" => Self::App(process(rest)?),
            "t" => {
                let (cluster, name) = rest.split_once(':')?;
                Self::Stream { cluster: cluster.parse().ok()?, name: name.into() }
            }
            "m" => {
                let (cluster, rest) = rest.split_once(':')?;
                let (seq, stream) = rest.split_once(':')?;
                Self::Message {
                    cluster: cluster.parse().ok()?,
                    stream: stream.into(),
                    seq: seq.parse().ok()?,
                }
            }
            "k" => {
                let (cluster, rest) = rest.split_once(':')?;
                let (length, names) = rest.split_once(':')?;
                let (stream, name) = names.split_at_checked(length.parse().ok()?)?;
                let cluster = cluster.parse().ok()?;
                Self::Consumer { cluster, stream: stream.into(), name: name.into() }
            }
            "f" => {
                let (cluster, rest) = rest.split_once(':')?;
                let (source, stream) = rest.split_once(':')?;
                let cluster = cluster.parse().ok()?;
                let source = source.parse().ok()?;
                Self::Feed { cluster, stream: stream.into(), source }
            }
            "l" => {
                let (a, b) = rest.split_once(':')?;
                Self::link(process(a)?, process(b)?)
            }
            "e" => Self::Event(EventId(rest.parse().ok()?)),
            _ => return None,
        })
    }
}

#[cfg(test)]
mod tests {
    use windtunnel_engine::world::ClusterId;

    use super::*;

    #[test]
    fn an_id_leads_back_to_its_entity_even_if_names_contain_colons() {
        let cluster = ClusterId(2);
        let stream = || "a:1".into();
        for entity in [
            Entity::Cluster(cluster),
            Entity::Server(ProcId(3)),
            Entity::App(ProcId(3)),
            Entity::Stream { cluster, name: stream() },
            Entity::Message { cluster, stream: stream(), seq: 7 },
            Entity::Consumer { cluster, stream: stream(), name: "ü:2".into() },
            Entity::Feed { cluster, stream: stream(), source: 1 },
            Entity::link(ProcId(4), ProcId(1)),
            Entity::Event(EventId(9)),
        ] {
            assert_eq!(Entity::from_id(&entity.id()), Some(entity));
        }
    }

    #[test]
    fn malformed_ids_are_rejected() {
        for text in ["", "s", "s:", "x:1", "k:0:9:short", "k:0:1:ü"] {
            assert_eq!(Entity::from_id(text), None, "{text}");
        }
    }
}
