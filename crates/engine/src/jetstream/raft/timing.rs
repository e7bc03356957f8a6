//! The times and limits of the protocol, as in `raft.go` of nats-server 2.15.
//!
//! They are a value, not constants, so that tests and lessons can use others.

use crate::kernel::Span;

/// The times and limits of a Raft group. [`Timing::default`] is nats-server's.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Timing {
    /// The shortest election timeout: the random time after which a member that hears from no leader
    /// campaigns.
    pub election_min: Span,
    /// The longest election timeout.
    pub election_max: Span,
    /// The shortest random delay before a member campaigns after it refused a vote because its own log is
    /// newer.
    pub campaign_min: Span,
    /// The longest random delay before a member campaigns after it refused a vote because its own log is
    /// newer.
    pub campaign_max: Span,
    /// The delay before the preferred member of a brand-new group campaigns.
    pub first_campaign: Span,
    /// The delay before the member named in a leadership transfer campaigns.
    pub transfer_campaign: Span,
    /// The interval at which a leader checks whether a heartbeat is due. It is due if nothing was appended
    /// for as long.
    pub heartbeat: Span,
    /// The time without contact to a majority after which a leader steps down. It is also the interval of the
    /// check, so an isolated leader leads for one to two such times.
    pub lost_quorum: Span,
    /// The interval at which a candidate without a quorum reports that.
    pub lost_quorum_again: Span,
    /// The time without progress after which a catch-up is restarted when its follower asks.
    pub stalled: Span,
    /// The time within which a member must have been heard from to get a leadership transfer.
    pub transfer_health: Span,
    /// The maximum number of entries in one `Append`.
    pub append_batch: u64,
}

/// A bias of a member's election timeout. Each is an outcome that the random timeout could have too.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ElectionBias {
    /// It waits the shortest time: it will be the first.
    First,
    /// It waits the longest time: another one will be the first.
    Last,
    /// It campaigns at the same time as all others with this bias: the vote will be split. The attempt after
    /// that is random again.
    Together,
}

impl Default for Timing {
    fn default() -> Self {
        Self {
            election_min: Span::secs(4),
            election_max: Span::secs(9),
            campaign_min: Span::millis(100),
            campaign_max: Span::millis(800),
            first_campaign: Span::millis(50),
            transfer_campaign: Span::millis(10),
            heartbeat: Span::secs(1),
            lost_quorum: Span::secs(10),
            lost_quorum_again: Span::secs(20),
            stalled: Span::secs(2),
            transfer_health: Span::secs(3),
            append_batch: 4_096,
        }
    }
}
