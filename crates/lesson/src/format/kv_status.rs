//! The words for the status of an app with a key-value bucket. The page shows them, and conditions read them
//! as the attribute `says`.

use windtunnel_engine::client::app_config::KvStatus;

/// Returns a status in a few words: "leader, revision 3".
pub fn describe_kv_status(status: &KvStatus) -> String {
    match status {
        KvStatus::Unconfigured => "no configuration".to_owned(),
        KvStatus::Configured { key, value, others: 0 } => format!("{key} = {value}"),
        KvStatus::Configured { key, value, others } => format!("{key} = {value}, {others} more"),
        KvStatus::Renews { every } => format!("every {every}"),
        KvStatus::Leads { revision } => format!("leader, revision {revision}"),
        KvStatus::Follows => "follower".to_owned(),
        KvStatus::Read(number) => format!("read {number}"),
        KvStatus::Wrote(number) => format!("wrote {number}"),
    }
}
