//! `nats account info`: the connection, and the account's use of JetStream.

use serde::Deserialize;
use windtunnel_engine::nats::api::AccountLimits;
use windtunnel_text::comma;

use super::publish::MAX_PAYLOAD;
use super::{HandlerResult, HandlerRun, Invocation};
use crate::columns::Columns;
use crate::format::ibytes;

/// The part of the API's answer that is shown.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct Account {
    memory: u64,
    storage: u64,
    streams: u64,
    consumers: u64,
    domain: String,
    limits: AccountLimits,
}

/// `nats account info`
pub(crate) fn info(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    let response = run.try_api::<Account>("INFO", "")?;
    let mut block = Columns::new("Account Information".to_owned());
    let server = invocation.circumstances.server.as_ref();
    block.row("User", "");
    block.row("Account", "$G");
    block.row("Expires", "never");
    block.row("Headers Supported", true);
    let payload = ibytes(server.map_or(MAX_PAYLOAD, |server| server.max_payload) as u64);
    block.row("Maximum Payload", &payload);
    if let Some(server) = server {
        block.row_if_any("Connected Cluster", server.cluster.as_deref().unwrap_or_default());
        block.row_if_any("Connected Server ID", &server.id);
    }
    block.row("Connected Server Version", windtunnel_engine::nats::api::SERVER_VERSION);
    block.row_if_any("Connected Server Name", server.map_or("", |server| &server.name));
    block.row("TLS Connection", "no");
    if let Ok(account) = &response {
        add_usage(&mut block, account, &payload);
    }
    run.print_all(block.lines());
    if let Err(why) = response {
        run.print("");
        run.print("JetStream Account Information:");
        run.print("");
        return Err(run.fail(format!("could not obtain account information: {why}")));
    }
    Ok(())
}

fn add_usage(block: &mut Columns, account: &Account, payload: &str) {
    let limits = &account.limits;
    let count = |n: u64| comma(n.into());
    block.title("JetStream Account Information");
    block.row_if_any("Domain", &account.domain);
    block.title("Account Usage");
    block.row("Storage", ibytes(account.storage));
    block.row("Memory", ibytes(account.memory));
    block.row("Streams", count(account.streams));
    block.row("Consumers", count(account.consumers));
    block.title("Account Limits");
    block.row("Max Message Payload", payload);
    block.title("Configuration Requirements");
    block.row("Stream Requires Max Bytes Set", limits.max_bytes_required);
    block.row("Consumer Maximum Ack Pending", limit_text(limits.max_ack_pending, count));
    block.title("Stream Resource Usage Limits");
    let of = |used: String, limit: String| format!("{used} of {limit}");
    block.row("Memory", of(ibytes(account.memory), limit_text(limits.max_memory, ibytes)));
    block.row("Memory Per Stream", limit_text(limits.memory_max_stream_bytes, ibytes));
    block.row("Storage", of(ibytes(account.storage), limit_text(limits.max_storage, ibytes)));
    block.row("Storage Per Stream", limit_text(limits.storage_max_stream_bytes, ibytes));
    block.row("Streams", of(count(account.streams), limit_text(limits.max_streams, count)));
    block.row("Consumers", of(count(account.consumers), limit_text(limits.max_consumers, count)));
}

/// Returns a limit as text; zero and negative values mean no limit.
fn limit_text(limit: i64, text: fn(u64) -> String) -> String {
    match u64::try_from(limit) {
        Ok(0) | Err(_) => "Unlimited".to_owned(),
        Ok(limit) => text(limit),
    }
}
