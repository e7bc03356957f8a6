//! `/connz`: the connected clients and their traffic.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use serde_json::{Value, json};
use windtunnel_engine::kernel::{ProcId, Span, Time};
use windtunnel_engine::nats::time::{go_duration, rfc3339};
use windtunnel_engine::server::{ClientConn, Server};

use super::engine::{ClosedConn, Engine, SocketStats};

/// The default number of connections on a page.
const DEFAULT_LIMIT: i64 = 1_024;

/// The query parameters of the page.
#[derive(Debug, Default, PartialEq)]
struct Query {
    offset: usize,
    limit: usize,
    /// The ID of the only connection to list, if one is given.
    cid: Option<u64>,
    subs: Subs,
    /// True if open connections are listed.
    open: bool,
    /// True if closed connections are listed.
    closed: bool,
    sort: String,
}

/// The form in which subscriptions are shown.
#[derive(Debug, Default, Clone, Copy, PartialEq)]
enum Subs {
    #[default]
    Count,
    Subjects,
    Detail,
}

/// A connection in the list.
struct ConnRow<'a> {
    client: &'a ClientConn,
    socket: Option<SocketStats>,
    /// When and why the connection ended; `None` while it is open.
    stop: Option<Stop>,
}

/// When and why a connection ended.
#[derive(Clone, Copy)]
struct Stop {
    at: Time,
    reason: &'static str,
}

/// Adds the connections of a server to `page`, as nats-server's `Server.Connz` lists them.
///
/// # Errors
/// Fails with nats-server's message if the query is invalid.
pub(crate) fn connz(
    engine: &Engine,
    server: &Server,
    query: &str,
    mut page: Value,
) -> Result<Value, String> {
    let query = parse(query)?;
    let mut rows = Vec::new();
    if query.open {
        let sockets: BTreeMap<ProcId, SocketStats> = engine.sockets().collect();
        rows.extend(server.router().clients().values().map(|client| {
            let socket = sockets.get(&client.peer).copied();
            ConnRow { client, socket, stop: None }
        }));
    }
    if query.closed {
        let name = &server.config().name;
        let cluster = &server.config().cluster;
        let is_of_this_server = |closed: &&ClosedConn| {
            *closed.server_name.server == **name && *closed.server_name.cluster == **cluster
        };
        let known: BTreeMap<u64, &ClosedConn> = engine
            .closed_conns()
            .filter(is_of_this_server)
            .map(|closed| (closed.cid, closed))
            .collect();
        rows.extend(server.router().clients().closed_connections().map(|(at, client)| {
            let closed = known.get(&client.id);
            let reason = closed.map_or("Client Closed", |closed| closed.reason);
            ConnRow {
                client,
                socket: closed.map(|closed| closed.socket),
                stop: Some(Stop { at, reason }),
            }
        }));
    }
    sort(&mut rows, &query.sort);
    let total = rows.len();
    if let Some(cid) = query.cid {
        rows.retain(|row| row.client.id == cid);
    }
    let now = engine.world().now();
    let on_page = rows.iter().skip(query.offset).take(query.limit);
    let shown: Vec<Value> = on_page.map(|row| connection(row, now, query.subs)).collect();
    if let Some(page) = page.as_object_mut() {
        page.remove("server_name");
    }
    page["num_connections"] = json!(shown.len());
    page["total"] = json!(total);
    page["offset"] = json!(query.offset);
    page["limit"] = json!(query.limit);
    page["connections"] = json!(shown);
    Ok(page)
}

/// Sorts connections as `Server.Connz` does: counters descending, and otherwise by connection ID.
fn sort(rows: &mut [ConnRow<'_>], by: &str) {
    rows.sort_by_key(|row| row.client.id);
    match by {
        // The youngest first.
        "uptime" => rows.sort_by_key(|row| Reverse(row.client.since)),
        "idle" => rows.sort_by_key(|row| row.client.active),
        "reason" => rows.sort_by_key(|row| row.stop.map(|stop| stop.reason)),
        "stop" => rows.sort_by_key(|row| Reverse(row.stop.map(|stop| stop.at))),
        _ => rows.sort_by_key(|row| Reverse(sort_counter(row, by))),
    }
}

/// Returns the counter that a sort option names; 0 for options that keep the order by ID.
fn sort_counter(row: &ConnRow<'_>, sort: &str) -> u64 {
    let ConnRow { client, socket, .. } = row;
    let traffic = &client.traffic;
    match sort {
        "subs" => client.subs.len() as u64,
        "pending" => socket.map_or(0, |socket| socket.pending as u64),
        "msgs_to" => traffic.out_msgs,
        "msgs_from" => traffic.in_msgs,
        "bytes_to" => traffic.out_bytes,
        "bytes_from" => traffic.in_bytes,
        "last" => client.active.0,
        "rtt" => socket.and_then(|socket| socket.rtt).map_or(0, Span::as_nanos),
        _ => 0,
    }
}

fn connection(row: &ConnRow<'_>, now: Time, subs: Subs) -> Value {
    let ConnRow { client, socket, stop } = row;
    let now = stop.map_or(now, |stop| stop.at);
    let seconds = |since: Time| {
        let whole = now.since(since).as_nanos() / Span::secs(1).as_nanos();
        go_duration(Span::secs(whole).as_nanos())
    };
    let traffic = &client.traffic;
    let mut shown = json!({
        "cid": client.id,
        "kind": "Client",
        "type": "nats",
        "ip": socket.map_or_else(String::new, |socket| socket.peer.ip().to_string()),
        "port": socket.map_or(0, |socket| socket.peer.port()),
        "start": rfc3339(client.since),
        "last_activity": rfc3339(client.active),
        "uptime": seconds(client.since),
        "idle": seconds(client.active),
        "pending_bytes": socket.map_or(0, |socket| socket.pending),
        "in_msgs": traffic.in_msgs,
        "out_msgs": traffic.out_msgs,
        "in_bytes": traffic.in_bytes,
        "out_bytes": traffic.out_bytes,
        "subscriptions": client.subs.len(),
    });
    if let Some(Stop { at, reason }) = stop {
        shown["stop"] = json!(rfc3339(*at));
        shown["reason"] = json!(reason);
    }
    if let Some(rtt) = socket.and_then(|socket| socket.rtt) {
        shown["rtt"] = json!(go_duration(rtt.as_nanos()));
    }
    let options = &client.options;
    let fields = [("name", &options.name), ("lang", &options.lang), ("version", &options.version)];
    for (key, value) in fields {
        if let Some(text) = value {
            shown[key] = json!(text);
        }
    }
    match subs {
        Subs::Count => {}
        _ if client.subs.is_empty() => {}
        Subs::Subjects => {
            let subjects: Vec<&str> = client.subs.values().map(|sub| &*sub.subject).collect();
            shown["subscriptions_list"] = json!(subjects);
        }
        Subs::Detail => shown["subscriptions_list_detail"] = subscription_details(client),
    }
    shown
}

fn subscription_details(client: &ClientConn) -> Value {
    let list = client.subs.iter().map(|(sid, sub)| {
        let mut subscription = json!({
            "subject": &*sub.subject,
            "sid": &**sid,
            "msgs": sub.delivered,
            "cid": client.id,
        });
        if let Some(queue) = &sub.queue {
            subscription["qgroup"] = json!(&**queue);
        }
        if let Some(max) = sub.max {
            subscription["max"] = json!(max);
        }
        subscription
    });
    list.collect()
}

fn parse(query: &str) -> Result<Query, String> {
    let mut parsed = Query { open: true, ..Query::default() };
    let mut limit = DEFAULT_LIMIT;
    for (key, value) in query.split('&').filter_map(|pair| pair.split_once('=')) {
        match key {
            "offset" => parsed.offset = usize::try_from(parse_int(key, value)?).unwrap_or(0),
            "limit" => limit = parse_int(key, value)?,
            "cid" => parsed.cid = u64::try_from(parse_int(key, value)?).ok().filter(|cid| *cid > 0),
            "subs" => {
                parsed.subs = match value {
                    "detail" => Subs::Detail,
                    _ if parse_bool(key, value)? => Subs::Subjects,
                    _ => Subs::Count,
                }
            }
            "state" => {
                (parsed.open, parsed.closed) = match value.to_ascii_lowercase().as_str() {
                    "" | "open" => (true, false),
                    "closed" => (false, true),
                    "any" | "all" => (true, true),
                    _ => return Err(format!("Error decoding state for {value}")),
                }
            }
            "sort" => {
                const SORT_OPTIONS: &str = "cid start subs pending msgs_to msgs_from bytes_to bytes_from \
                                     last idle uptime stop reason rtt";
                if !value.is_empty() && SORT_OPTIONS.split(' ').all(|known| known != value) {
                    return Err(format!("invalid sorting option: {value}"));
                }
                parsed.sort = value.to_owned();
            }
            _ => {}
        }
    }
    if parsed.cid.is_some() {
        limit = 1;
    }
    let sort = parsed.sort.as_str();
    if matches!(sort, "stop" | "reason") && (parsed.open || !parsed.closed) {
        return Err(format!("sort by {sort} only valid on closed connections"));
    }
    parsed.limit =
        usize::try_from(limit).ok().filter(|limit| *limit > 0).unwrap_or(DEFAULT_LIMIT as usize);
    Ok(parsed)
}

fn parse_int(key: &str, value: &str) -> Result<i64, String> {
    value.parse().map_err(|_| {
        format!("Error decoding int for '{key}': strconv.Atoi: parsing {value:?}: invalid syntax")
    })
}

fn parse_bool(key: &str, value: &str) -> Result<bool, String> {
    match value {
        "1" | "t" | "T" | "TRUE" | "true" | "True" => Ok(true),
        "0" | "f" | "F" | "FALSE" | "false" | "False" => Ok(false),
        _ => Err(format!(
            "Error decoding boolean for '{key}': strconv.ParseBool: parsing {value:?}: invalid \
             syntax"
        )),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_query_selects_connections_paging_and_detail() {
        let plain = Query { limit: 1_024, open: true, ..Query::default() };
        assert_eq!(parse(""), Ok(plain));
        let page = parse("limit=5&offset=10&sort=msgs_to&subs=detail").unwrap();
        assert_eq!((page.limit, page.offset, page.sort.as_str()), (5, 10, "msgs_to"));
        assert_eq!(page.subs, Subs::Detail);
        let one = parse("cid=7&subs=true&limit=9").unwrap();
        assert_eq!((one.cid, one.limit, one.subs), (Some(7), 1, Subs::Subjects));
        let both = |query| parse(query).map(|query| (query.open, query.closed)).unwrap();
        assert_eq!((both("state=closed"), both("state=Any")), ((false, true), (true, true)));
        assert_eq!(parse("limit=-3").unwrap().limit, 1_024);
    }

    #[test]
    fn an_invalid_query_gets_the_error_message_of_nats_server() {
        assert_eq!(parse("sort=size"), Err("invalid sorting option: size".to_owned()));
        let message = parse("sort=stop").unwrap_err();
        assert_eq!(message, "sort by stop only valid on closed connections");
        assert!(parse("sort=stop&state=closed").is_ok());
        assert_eq!(parse("state=shut"), Err("Error decoding state for shut".to_owned()));
        let message = parse("limit=x").unwrap_err();
        assert!(message.starts_with("Error decoding int for 'limit'"), "{message}");
        let message = parse("subs=maybe").unwrap_err();
        assert!(message.starts_with("Error decoding boolean for 'subs'"), "{message}");
    }
}
