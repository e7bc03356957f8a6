//! The simpler monitoring pages: health, configuration, connections and JetStream totals.

use std::io;
use std::rc::Rc;

use httparse::Status;
use serde_json::{Value, json};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::task::spawn_local;
use windtunnel_engine::kernel::Time;
use windtunnel_engine::nats::api::{API_LEVEL, SERVER_VERSION, Storage};
use windtunnel_engine::nats::time::{go_duration, rfc3339};
use windtunnel_engine::server::Server;

use super::address::is_own_host;
use super::connz::connz;
use super::engine::{Engine, MAX_PENDING, ServerName};
use super::listener::Listener;
use super::serve::Bridge;

/// The maximum size of a request line and its headers, in bytes.
const MAX_HEAD: usize = 16 << 10;
/// The maximum number of headers of a request.
const MAX_HEADERS: usize = 100;
/// One second, in nanoseconds.
const SECOND: u64 = 1_000_000_000;
const TEXT: &str = "text/plain; charset=utf-8";
const JSON: &str = "application/json";

/// The state that the monitoring pages show.
pub(crate) struct Monitor {
    pub(crate) bridge: Rc<Bridge>,
    pub(crate) server_name: ServerName,
    pub(crate) http_host: String,
    pub(crate) http_port: u16,
    pub(crate) store_dir: String,
    pub(crate) start: Time,
}

/// The parts of a request that decide its answer.
struct Request {
    path: String,
    /// True if it is meant for this machine. One without a `Host` comes from no browser.
    is_allowed: bool,
    /// True if the client sends no further request on this connection.
    wants_close: bool,
}

struct Response {
    /// The code and its phrase, such as `200 OK`.
    status: &'static str,
    content_type: &'static str,
    body: String,
}

impl Response {
    fn new(status: &'static str, content_type: &'static str, body: impl Into<String>) -> Self {
        Self { status, content_type, body: body.into() }
    }
}

impl Monitor {
    /// Spawns a task that answers HTTP requests on this listener.
    pub(crate) fn serve(self, listener: Listener) {
        let monitor = Rc::new(self);
        spawn_local(async move {
            loop {
                let (stream, _) = listener.next_connection(&monitor.bridge.log).await;
                let monitor = Rc::clone(&monitor);
                // An error on one connection does not affect the others.
                spawn_local(async move { monitor.respond(stream).await });
            }
        });
    }

    async fn respond(&self, mut stream: TcpStream) -> io::Result<()> {
        let mut received = Vec::new();
        loop {
            let Some(request) = self.next_request(&mut stream, &mut received).await? else {
                return Ok(());
            };
            // The body of a refused request could pose as the next request.
            let is_last_request = !request.is_allowed || request.wants_close;
            let Response { status, content_type, body } = if request.is_allowed {
                self.page(&request.path)
            } else {
                let body = "the Host must be localhost, an IP address or the configured host\n";
                Response::new("403 Forbidden", TEXT, body)
            };
            let connection = if is_last_request { "Connection: close\r\n" } else { "" };
            // There is no CORS header, unlike in nats-server, so that no other site can read the answer.
            let answer = format!(
                "HTTP/1.1 {status}\r\nContent-Type: {content_type}\r\n\
                 {connection}Content-Length: {}\r\n\r\n{body}",
                body.len()
            );
            stream.write_all(answer.as_bytes()).await?;
            if is_last_request {
                return stream.shutdown().await;
            }
        }
    }

    /// Takes the next request out of `received`, which it fills from the stream. Returns `None` if the
    /// connection ends first, or the request is too large.
    async fn next_request(
        &self,
        stream: &mut TcpStream,
        received: &mut Vec<u8>,
    ) -> io::Result<Option<Request>> {
        loop {
            let mut headers = [httparse::EMPTY_HEADER; MAX_HEADERS];
            let mut parsed = httparse::Request::new(&mut headers);
            if let Status::Complete(length) = parsed.parse(received).map_err(io::Error::other)? {
                let values = |name: &'static str| {
                    let named =
                        parsed.headers.iter().filter(move |it| it.name.eq_ignore_ascii_case(name));
                    named.map(|header| String::from_utf8_lossy(header.value))
                };
                let request = Request {
                    path: parsed.path.unwrap_or("/").to_owned(),
                    is_allowed: values("host").all(|host| is_own_host(&host, &self.http_host)),
                    wants_close: parsed.version == Some(0)
                        || values("connection").any(|it| it.to_ascii_lowercase().contains("close")),
                };
                received.drain(..length);
                return Ok(Some(request));
            }
            if received.len() > MAX_HEAD || stream.read_buf(received).await? == 0 {
                return Ok(None);
            }
        }
    }

    fn page(&self, path: &str) -> Response {
        let engine = self.bridge.engine.borrow();
        let world = engine.world();
        let process = world.process(&self.server_name.process());
        let Some(server) = process.and_then(|process| world.server(process)) else {
            return Response::new("503 Service Unavailable", TEXT, "the server is not there\n");
        };
        let (path, query) = path.split_once('?').unwrap_or((path, ""));
        let page = match path {
            "/" => {
                let links: String = ["varz", "connz", "jsz", "routez", "healthz"]
                    .iter()
                    .map(|page| format!("<a href=\"/{page}\">{page}</a><br>\n"))
                    .collect();
                return Response::new("200 OK", "text/html; charset=utf-8", links);
            }
            "/healthz" => return Response::new("200 OK", JSON, r#"{"status":"ok"}"#),
            "/varz" => self.varz(&engine, server),
            "/connz" => match connz(&engine, server, query, common_fields(&engine, server)) {
                Ok(page) => page,
                Err(why) => return Response::new("400 Bad Request", TEXT, why),
            },
            "/jsz" => jsz(&engine, server, &self.store_dir),
            "/routez" => {
                let mut page = common_fields(&engine, server);
                page["num_routes"] = json!(server.router().peers().count());
                page["routes"] = json!([]);
                page
            }
            _ => return Response::new("404 Not Found", TEXT, "404 page not found\n"),
        };
        Response::new("200 OK", JSON, serde_json::to_string_pretty(&page).unwrap_or_default())
    }

    fn varz(&self, engine: &Engine, server: &Server) -> Value {
        let mut page = common_fields(engine, server);
        for part in [self.configuration(engine, server), self.counters(engine, server)] {
            if let (Value::Object(page), Value::Object(part)) = (&mut page, part) {
                page.extend(part);
            }
        }
        page
    }

    fn configuration(&self, engine: &Engine, server: &Server) -> Value {
        let (host, port) = engine.address(&self.server_name);
        let settings = &server.config().settings;
        let jetstream = match &settings.jetstream {
            None => json!({}),
            Some(_) => json!({
                "config": js_config(server, &self.store_dir),
                "limits": {},
                "stats": js_stats(server),
            }),
        };
        json!({
            "version": SERVER_VERSION,
            "proto": 1,
            "go": "go1.26",
            "host": host,
            "port": port,
            "max_connections": 65_536,
            "ping_interval": settings.ping_interval.as_nanos(),
            "ping_max": settings.ping_max,
            "http_host": self.http_host,
            "http_port": self.http_port,
            "http_base_path": "",
            "https_port": 0,
            "auth_timeout": 2,
            "max_control_line": 4_096,
            "max_payload": settings.max_payload,
            "max_pending": MAX_PENDING,
            "cluster": {},
            "gateway": {},
            "leaf": {},
            "mqtt": {},
            "websocket": {},
            "jetstream": jetstream,
            "tls_timeout": 2,
            "write_deadline": 10_000_000_000_u64,
            "tags": settings.tags,
            "system_account": "$SYS",
        })
    }

    fn counters(&self, engine: &Engine, server: &Server) -> Value {
        let clients = server.router().clients();
        let subscriptions: usize = clients.values().map(|client| client.subs.len()).sum();
        let uptime = engine.world().now().since(self.start).as_nanos() / SECOND * SECOND;
        json!({
            "start": rfc3339(self.start),
            "uptime": go_duration(uptime),
            "mem": 0,
            "cores": std::thread::available_parallelism().map_or(1, usize::from),
            "gomaxprocs": 1,
            "cpu": 0,
            "connections": engine.connections(),
            "total_connections": engine.total_connections,
            "routes": server.router().peers().count(),
            "remotes": 0,
            "leafnodes": 0,
            "in_msgs": server.router().clients().in_msgs(),
            "in_bytes": server.router().clients().in_bytes(),
            "out_msgs": engine.out_messages,
            "out_bytes": engine.out_bytes,
            "slow_consumers": engine.slow_consumers,
            "subscriptions": subscriptions,
        })
    }
}

/// Returns the fields with which most pages begin.
fn common_fields(engine: &Engine, server: &Server) -> Value {
    json!({
        "server_id": &**server.router().id(),
        "server_name": &*server.config().name,
        "now": rfc3339(engine.world().now()),
    })
}

fn js_config(server: &Server, store_dir: &str) -> Value {
    match &server.config().settings.jetstream {
        None => json!({"max_memory": 0, "max_storage": 0}),
        Some(js) => {
            let mut config = json!({
                "max_memory": js.max_memory,
                "max_storage": js.max_storage,
                "store_dir": store_dir,
                "strict": js.strict,
            });
            if let Some(domain) = &server.config().domain {
                config["domain"] = json!(&**domain);
            }
            config
        }
    }
}

/// Returns the bytes in all of a server's streams with this kind of storage.
fn js_bytes(server: &Server, storage: Storage) -> u64 {
    let streams = server.streams().map(|(_, hosted)| &hosted.stream);
    streams
        .filter(|stream| stream.config().storage == storage)
        .map(|stream| stream.store().bytes())
        .sum()
}

fn js_stats(server: &Server) -> Value {
    let memory = js_bytes(server, Storage::Memory);
    let storage = js_bytes(server, Storage::File);
    json!({
        "memory": memory,
        "storage": storage,
        "reserved_memory": 0,
        "reserved_storage": 0,
        "accounts": 1,
        "ha_assets": 0,
        "api": {"level": API_LEVEL, "total": server.api().total, "errors": server.api().errors},
    })
}

fn jsz(engine: &Engine, server: &Server, store_dir: &str) -> Value {
    let is_enabled = server.config().settings.jetstream.is_some();
    let mut page = if is_enabled {
        js_stats(server)
    } else {
        json!({"memory": 0, "storage": 0, "accounts": 0, "disabled": true})
    };
    let messages: u64 = server.streams().map(|(_, hosted)| hosted.stream.state().messages).sum();
    let consumers: usize = server.streams().map(|(_, hosted)| hosted.consumers.len()).sum();
    let memory = js_bytes(server, Storage::Memory);
    let storage = js_bytes(server, Storage::File);
    page["server_id"] = json!(&**server.router().id());
    page["now"] = json!(rfc3339(engine.world().now()));
    page["config"] = js_config(server, store_dir);
    page["streams"] = json!(server.streams().count());
    page["consumers"] = json!(consumers);
    page["messages"] = json!(messages);
    page["bytes"] = json!(memory + storage);
    page
}
