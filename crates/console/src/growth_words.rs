//! The words for a growth of the world and for its consequences, which the console and the page share.

use windtunnel_engine::world::{ClusterLink, Consequence, Growth, LinkKind, RestartReason};

/// Returns a growth in a few words: "us-east gets another server".
pub fn describe_growth(growth: &Growth) -> String {
    let describe_link = |link: &ClusterLink| match link.kind {
        LinkKind::Leaf => format!("a leaf link to {}", link.to),
        LinkKind::Gateway => format!("a gateway to {}", link.to),
    };
    match growth {
        Growth::AddRegion { name, link: None, .. } => format!("the region {name} starts"),
        Growth::AddRegion { name, link: Some(link), .. } => {
            format!("the region {name} starts, with {}", describe_link(link))
        }
        Growth::AddServer { cluster } => format!("{cluster} gets another server"),
        Growth::AddLink { link } => format!("{} gets {}", link.from, describe_link(link)),
        Growth::RemoveLink { a, b } => format!("the leaf link {a} – {b} is removed"),
        Growth::Deny { a, b, subjects } if subjects.is_empty() => {
            format!("the leaf link {a} – {b} is set to carry all subjects")
        }
        Growth::Deny { a, b, subjects } => {
            format!("the leaf link {a} – {b} is set to deny {}", subjects.join(", "))
        }
        Growth::Tag { server, .. } => format!("{server} gets new tags"),
        Growth::Retire { server } => format!("{server} is retired"),
    }
}

/// Returns whether [`describe_growth`] begins with a name, which keeps its case.
pub const fn growth_begins_with_name(growth: &Growth) -> bool {
    !matches!(growth, Growth::AddRegion { .. } | Growth::RemoveLink { .. } | Growth::Deny { .. })
}

/// Returns a consequence in one or two sentences.
pub fn describe_consequence(consequence: &Consequence) -> String {
    match consequence {
        Consequence::Restart { cluster, servers, reason } => {
            let restarts = match servers {
                1 => format!("The server in {cluster} restarts"),
                _ => format!("The servers in {cluster} restart one at a time"),
            };
            format!("{restarts}: a reload cannot {}.", describe_restart_reason(reason))
        }
        Consequence::OrphanedStreams(streams) => format!(
            "A standalone server deletes its streams when it joins other servers, because the meta group \
             does not know about these streams. First back up {}, or create mirrors in another region.",
            streams.join(", ")
        ),
        Consequence::LargerMetaGroup { voters, quorum } => format!(
            "The meta group grows to {voters} servers. Streams and consumers can then be created only \
             while at least {quorum} of these servers can reach each other."
        ),
        Consequence::DependsOnHub { leaf, hub } => format!(
            "{leaf} reaches the other regions only through {hub}. While {hub} is down, {leaf} is cut off."
        ),
        Consequence::Loop { from, to } => format!(
            "Links already connect {from} and {to}, so this one closes a loop whenever they are all up. \
             Servers that detect a loop of leaf links close one, and try again every 30 s."
        ),
        Consequence::CutOffCopies(streams) => {
            format!("Without this link, {} cannot reach an origin.", windtunnel_text::list(streams))
        }
        Consequence::Retired { server } => format!(
            "{server} no longer counts towards a majority and cannot come back. Other servers take over \
             its replicas."
        ),
        Consequence::MissingReplica(streams) => {
            format!("Until you add a server, one replica is missing from {}.", streams.join(", "))
        }
        Consequence::OnlyReplicaLost(streams) => format!(
            "This server holds the only replica of {}, which will start again with no messages.",
            streams.join(", ")
        ),
    }
}

/// Returns the words that follow "a reload cannot".
fn describe_restart_reason(reason: &RestartReason) -> String {
    match reason {
        RestartReason::Clustering => "make a server part of a cluster".to_owned(),
        RestartReason::FirstGateway => "add the first gateway".to_owned(),
        RestartReason::Domain(domain) => format!(
            "give it the JetStream domain {domain}, which other regions use to reach its streams"
        ),
        RestartReason::LeafPort => "open a port for leaf links".to_owned(),
        RestartReason::LeafSubjects => "change the subjects that a leaf link carries".to_owned(),
    }
}
