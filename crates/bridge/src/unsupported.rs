//! The options of nats-server that the bridge does not simulate: it warns of those that only tune a server,
//! and refuses the others. The names are those that nats-server 2.15 reads in `server/opts.go`.

use anyhow::Result;

use super::conf::{ConfEntry, ConfValue};

/// The treatment of an option.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Treatment {
    /// Accepted with a warning. Its value is a plain value, or a block whose keys are in [`OPTIONS`].
    Tuning,
    /// Accepted with a warning. Its value is a block of plain values under any keys.
    Labels,
    /// A port that is not opened, accepted with a warning. The keys of its block are in [`OPTIONS`].
    Listener,
    /// Refused, with this advice.
    Refused(&'static str),
}

use Treatment::{Labels, Listener, Refused, Tuning};

const SECURITY: Treatment = Refused(
    "the bridge has no accounts, authentication, TLS or encryption, and lets every client do \
     everything. Remove the setting and listen on 127.0.0.1 only, or use a real nats-server",
);
const CLUSTERING: Treatment = Refused(
    "a bridge does not connect to other servers. Remove the setting; for several servers, start \
     one bridge with --topology FILE (see docs/bridge.md)",
);
const PROTOCOL: Treatment = Refused(
    "clients would not get what it asks for. Remove the setting, or use a real nats-server",
);
const SIGNAL: Treatment = Refused("send the signal with kill instead");

/// The block name that stands for the keys outside any block.
pub(crate) const TOP: &str = "";
/// The block name that stands for the flags of the command line.
const FLAGS: &str = "-";

/// Options that are treated alike.
struct OptionGroup {
    /// The names of the blocks in which they stand.
    blocks: &'static [&'static str],
    kind: Treatment,
    /// Their names, with spaces between them.
    names: &'static str,
}

const OPTIONS: &[OptionGroup] = &[
    OptionGroup {
        blocks: &[TOP],
        kind: Tuning,
        names: "client_advertise connect_error_reports disable_sublist_cache http_base_path \
                log_max_num log_size_limit logfile_max_num logfile_size_limit logtime_utc \
                max_closed_clients max_conn max_connections max_control_line max_pending \
                max_sub_tokens max_subs max_subscription_tokens max_subscriptions \
                max_traced_msg_len no_fast_producer_stall no_sublist_cache no_sys_acc no_system \
                no_system_account prof_block_rate prof_port reconnect_error_reports \
                remote_syslog syslog trace_headers trace_verbose write_deadline write_timeout",
    },
    OptionGroup { blocks: &[TOP], kind: Labels, names: "feature_flags server_metadata" },
    OptionGroup { blocks: &[TOP], kind: Listener, names: "leaf leafnodes mqtt websocket ws" },
    OptionGroup {
        blocks: &[TOP],
        kind: SECURITY,
        names: "account_resolver accounts accounts_resolver allow_non_tls authorization \
                default_sentinel https https_port no_auth_user ocsp ocsp_cache operator \
                operators proxies resolver resolver_pinned_accounts resolver_preload \
                resolver_tls root root_operator root_operators roots system system_account tls \
                trusted trusted_keys",
    },
    OptionGroup { blocks: &[TOP], kind: CLUSTERING, names: "cluster default_js_domain gateway" },
    OptionGroup {
        blocks: &[TOP],
        kind: PROTOCOL,
        names: "mappings maps no_header_support proxy_protocol",
    },
    OptionGroup {
        blocks: &["jetstream"],
        kind: Tuning,
        names: "extension_hint info_queue_limit max_buffered_msgs max_buffered_size \
                max_concurrent_io max_outstanding_catchup meta_compact meta_compact_size \
                meta_compact_sync request_queue_limit unique_tag",
    },
    OptionGroup {
        blocks: &["jetstream"],
        kind: SECURITY,
        names: "cipher ek encryption_key key prev_ek prev_encryption_key prev_key tpm",
    },
    OptionGroup {
        blocks: &["limits"],
        kind: Tuning,
        names: "batch duplicate_window max_ack_pending max_ha_assets max_request_batch",
    },
    OptionGroup {
        blocks: &["batch"],
        kind: Tuning,
        names: "max_inflight_per_stream max_inflight_total max_msgs timeout",
    },
    OptionGroup {
        blocks: &["leaf", "leafnodes", "mqtt", "websocket", "ws"],
        kind: Tuning,
        names: "host listen net port",
    },
    OptionGroup {
        blocks: &["leaf", "leafnodes", "mqtt", "websocket", "ws"],
        kind: SECURITY,
        names: "authorization tls",
    },
    OptionGroup {
        blocks: &["mqtt", "websocket", "ws"],
        kind: SECURITY,
        names: "authentication no_auth_user",
    },
    OptionGroup {
        blocks: &["leaf", "leafnodes"],
        kind: Tuning,
        names: "advertise compression dial_timeout isolate isolate_leafnode_interest \
                leafnode_advertise min_version minimum_version no_advertise reconnect \
                reconnect_delay reconnect_interval write_deadline write_timeout",
    },
    OptionGroup { blocks: &["leaf", "leafnodes"], kind: CLUSTERING, names: "remotes" },
    OptionGroup {
        blocks: &["compression"],
        kind: Tuning,
        names: "mode rtt rtt_thresholds rtts thresholds",
    },
    OptionGroup {
        blocks: &["websocket", "ws"],
        kind: Tuning,
        names: "advertise compress compression handshake_timeout no_tls ping_interval",
    },
    OptionGroup { blocks: &["websocket", "ws"], kind: Labels, names: "headers" },
    OptionGroup {
        blocks: &["websocket", "ws"],
        kind: SECURITY,
        names: "allow_origin allow_origins allowed_origin allowed_origins jwt_cookie origin \
                origins pass_cookie same_origin token_cookie user_cookie",
    },
    OptionGroup {
        blocks: &["mqtt"],
        kind: Tuning,
        names: "ack_wait ackwait api_timeout consumer_auto_cleanup consumer_inactive_threshold \
                consumer_memory_storage consumer_replicas downgrade_qos2_subscribe \
                js_api_timeout js_domain max_ack_pending max_inflight max_pending \
                reject_qos2_publish stream_replicas",
    },
    OptionGroup {
        blocks: &[FLAGS],
        kind: Tuning,
        names: "client_advertise connect_retries log_size_limit logtime_utc max_traced_msg_len \
                no_advertise profile r remote_syslog s syslog",
    },
    OptionGroup {
        blocks: &[FLAGS],
        kind: SECURITY,
        names: "auth help_tls https_port ms pass tls tlscacert tlscert tlskey tlsverify user",
    },
    OptionGroup {
        blocks: &[FLAGS],
        kind: CLUSTERING,
        names: "cluster cluster_advertise cluster_listen cluster_name routes",
    },
    OptionGroup { blocks: &[FLAGS], kind: SIGNAL, names: "signal sl" },
];

/// The tuning flags that take no value.
pub(crate) const SWITCHES: [&str; 4] = ["logtime_utc", "no_advertise", "s", "syslog"];

fn treatment(block: &str, name: &str) -> Option<Treatment> {
    let mut groups = OPTIONS.iter().filter(|group| group.blocks.contains(&block));
    groups.find(|group| group.names.split(' ').any(|known| known == name)).map(|group| group.kind)
}

fn warning(name: &str) -> String {
    format!("{name:?} is accepted, but has no effect in the bridge")
}

fn refusal(name: &str, advice: &str) -> String {
    format!("{name:?} is not simulated: {advice}")
}

/// Returns the warning for a flag that the bridge does not act on; `name` is without dashes.
///
/// # Errors
/// The flag is refused, or nats-server does not have it either.
pub(crate) fn check_flag(name: &str) -> Result<String, String> {
    match treatment(FLAGS, name) {
        None => Err(format!("flag provided but not defined: -{name}")),
        Some(Refused(advice)) => Err(refusal(&format!("-{name}"), advice)),
        Some(Tuning | Labels | Listener) => Ok(warning(&format!("-{name}"))),
    }
}

/// Returns the warning for an entry of the named block that the bridge does not act on, or none if the entry
/// only defines a variable.
///
/// # Errors
/// The entry or one within it is refused, or nats-server does not have it either.
pub(crate) fn check_entry(block: &str, entry: &ConfEntry) -> Result<Option<String>> {
    let key = &entry.key;
    let kind = match treatment(block, key) {
        Some(kind) => kind,
        // Its value is checked where it is used.
        None if entry.is_variable => return Ok(None),
        None => return Err(entry.unknown()),
    };
    match (kind, &entry.value) {
        (Refused(advice), _) => return Err(entry.error(refusal(key, advice))),
        (Tuning | Listener, ConfValue::Block(inner)) => {
            inner.iter().try_for_each(|inner| check_entry(key, inner).map(drop))?;
        }
        (Labels, ConfValue::Block(inner)) => inner.iter().try_for_each(reject_blocks)?,
        (Labels | Listener, _) => return Err(entry.error(format!("{key:?} wants a block"))),
        (Tuning, _) => reject_blocks(entry)?,
    }
    Ok(Some(match kind {
        Listener => format!("{key:?} is accepted, but the bridge does not open its port"),
        _ => warning(key),
    }))
}

/// Fails if a value has a block in it, where a setting could hide from the checks.
fn reject_blocks(entry: &ConfEntry) -> Result<()> {
    fn has_block(value: &ConfValue) -> bool {
        match value {
            ConfValue::Block(_) => true,
            ConfValue::List(items) => items.iter().any(has_block),
            _ => false,
        }
    }
    if has_block(&entry.value) {
        return Err(entry.error(format!("{:?} wants a value, not a block", entry.key)));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn no_option_has_two_treatments() {
        let mut seen = BTreeSet::new();
        for OptionGroup { blocks, names, .. } in OPTIONS {
            for block in *blocks {
                for name in names.split(' ') {
                    assert!(!name.is_empty() && seen.insert((block, name)), "{block}: {name}");
                }
            }
        }
        assert!(SWITCHES.iter().all(|name| treatment(FLAGS, name) == Some(Tuning)));
    }
}
