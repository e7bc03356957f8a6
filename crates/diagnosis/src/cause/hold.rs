//! The wording of each reason for a held delivery, shared by the stage, captions, statuses and diagnoses.

use windtunnel_engine::jetstream::consumer::Hold;

use crate::explanation::Tense;

/// Returns the reason in a few words for the consumer's lane, and a shorter form for a narrow one.
pub const fn labels(hold: Hold) -> [&'static str; 2] {
    match hold {
        Hold::Paused(_) => ["paused", "paused"],
        Hold::MaxAckPending(_) => ["at max ack pending", "at limit"],
        Hold::FlowControl => ["flow control", "held"],
        Hold::Replay(_) | Hold::RateLimit(_) => ["delaying delivery", "delayed"],
        Hold::NoSubscriber => ["no subscriber", "no app"],
        Hold::NoPull => ["no pull request", "no pull"],
        Hold::Standby => ["pulls on standby", "standby"],
    }
}

/// Returns why a consumer holds back a delivery, to follow "the consumer".
pub fn reason(hold: Hold, tense: Tense) -> String {
    let is = tense.pick("is", "was");
    let has = tense.pick("has", "had");
    match hold {
        Hold::Paused(_) => format!("{is} paused"),
        Hold::MaxAckPending(max) => {
            format!("{has} reached its `max_ack_pending` limit of {max}")
        }
        Hold::FlowControl => format!("{has} not received a flow control reply"),
        Hold::Replay(_) => format!("{is} delaying delivery under `replay_policy: original`"),
        Hold::RateLimit(_) => format!("{is} delaying delivery under its `rate_limit_bps`"),
        Hold::NoSubscriber => format!("{has} no subscriber"),
        Hold::NoPull => format!("{has} no open pull request"),
        Hold::Standby => format!("{has} no pull request eligible under its `priority_policy`"),
    }
}
