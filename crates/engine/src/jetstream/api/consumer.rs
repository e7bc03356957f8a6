//! The API endpoints for the consumers of a stream, by subject.

use super::Body;

/// An API request about a stream's consumers. Names are those in the subject.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ConsumerCall<'a> {
    /// `CONSUMER.CREATE.<s>[.<c>[.<filter>]]`
    Create {
        /// The consumer's name, if the subject has one.
        name: Option<&'a str>,
        /// The filter, if the subject has one.
        filter: Option<&'a str>,
    },
    /// `CONSUMER.DURABLE.CREATE.<s>.<c>`
    CreateDurable(&'a str),
    /// `CONSUMER.NAMES.<s>`
    Names,
    /// `CONSUMER.LIST.<s>`
    List,
    /// `CONSUMER.INFO.<s>.<c>`
    Info(&'a str),
    /// `CONSUMER.DELETE.<s>.<c>`
    Delete(&'a str),
    /// `CONSUMER.PAUSE.<s>.<c>`
    Pause(&'a str),
    /// `CONSUMER.UNPIN.<s>.<c>`
    Unpin(&'a str),
    /// `CONSUMER.LEADER.STEPDOWN.<s>.<c>`
    LeaderStepDown(&'a str),
    /// `CONSUMER.PEER.REMOVE.<s>.<c>`
    PeerRemove(&'a str),
    /// `CONSUMER.PEER.EVACUATE.<s>.<c>`
    PeerEvacuate(&'a str),
}

impl<'a> ConsumerCall<'a> {
    /// Reads the stream and the request from the tokens after `$JS.API.CONSUMER.`. `rest` is those tokens as
    /// one string.
    pub(super) fn parse(tokens: &[&'a str], rest: &'a str) -> Option<(&'a str, Self)> {
        Some(match *tokens {
            ["CREATE", stream] => (stream, Self::Create { name: None, filter: None }),
            ["CREATE", stream, name] => (stream, Self::Create { name: Some(name), filter: None }),
            ["CREATE", stream, name, ..] => {
                let filter = rest.splitn(4, '.').nth(3);
                (stream, Self::Create { name: Some(name), filter })
            }
            ["DURABLE", "CREATE", stream, name] => (stream, Self::CreateDurable(name)),
            ["NAMES", stream] => (stream, Self::Names),
            ["LIST", stream] => (stream, Self::List),
            ["INFO", stream, name] => (stream, Self::Info(name)),
            ["DELETE", stream, name] => (stream, Self::Delete(name)),
            ["PAUSE", stream, name] => (stream, Self::Pause(name)),
            ["UNPIN", stream, name] => (stream, Self::Unpin(name)),
            ["LEADER", "STEPDOWN", stream, name] => (stream, Self::LeaderStepDown(name)),
            ["PEER", "REMOVE", stream, name] => (stream, Self::PeerRemove(name)),
            ["PEER", "EVACUATE", stream, name] => (stream, Self::PeerEvacuate(name)),
            _ => return None,
        })
    }

    /// Returns the name of the consumer; none for lists, and if the server is to generate a name.
    pub fn consumer(self) -> Option<&'a str> {
        match self {
            Self::Create { name, .. } => name,
            Self::Names | Self::List => None,
            Self::CreateDurable(name)
            | Self::Info(name)
            | Self::Delete(name)
            | Self::Pause(name)
            | Self::Unpin(name)
            | Self::LeaderStepDown(name)
            | Self::PeerRemove(name)
            | Self::PeerEvacuate(name) => Some(name),
        }
    }

    /// Returns the type of its responses, without the common prefix and `_response`.
    pub(super) fn kind(self) -> &'static str {
        match self {
            Self::Create { .. } | Self::CreateDurable(_) => "consumer_create",
            Self::Names => "consumer_names",
            Self::List => "consumer_list",
            Self::Info(_) => "consumer_info",
            Self::Delete(_) => "consumer_delete",
            Self::Pause(_) => "consumer_pause",
            Self::Unpin(_) => "consumer_unpin",
            Self::LeaderStepDown(_) => "consumer_leader_stepdown",
            Self::PeerRemove(_) => "consumer_remove_peer",
            Self::PeerEvacuate(_) => "consumer_evacuate_peer",
        }
    }

    /// Returns how the endpoint treats the body of a request.
    pub(super) fn body(self) -> Body {
        match self {
            Self::Info(_) | Self::Delete(_) => Body::Empty,
            Self::PeerRemove(_) | Self::PeerEvacuate(_) => Body::Required,
            _ => Body::Optional,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::Endpoint;
    use super::*;

    #[test]
    fn consumer_subjects_are_parsed_into_calls() {
        let create = |name, filter| Some(ConsumerCall::Create { name, filter });
        for (rest, expected) in [
            ("CREATE.S", create(None, None)),
            ("CREATE.S.c", create(Some("c"), None)),
            ("CREATE.S.c.a.*.>", create(Some("c"), Some("a.*.>"))),
            ("DURABLE.CREATE.S.c", Some(ConsumerCall::CreateDurable("c"))),
            ("DURABLE.CREATE.S.c.d", None),
            ("PEER.EVACUATE.S.c", Some(ConsumerCall::PeerEvacuate("c"))),
            ("PEER.REMOVE.S", None),
            ("INFO.S", None),
            // These two are not API endpoints, but subscriptions of the consumer's leader.
            ("RESET.S.c", None),
            ("MSG.NEXT.S.c", None),
        ] {
            let subject = format!("$JS.API.CONSUMER.{rest}");
            let parsed = match Endpoint::parse(&subject) {
                Some(Endpoint::Consumer { stream, call }) => Some((stream, call)),
                _ => None,
            };
            assert_eq!(parsed, expected.map(|call| ("S", call)), "{rest}");
        }
    }
}
