//! The bridge's options: those of the configuration file, overridden by the command line.

use std::path::{Path, PathBuf};

use anyhow::Result;
use windtunnel_engine::kernel::Span;
use windtunnel_engine::nats::time::go_duration;
use windtunnel_engine::server::{JetStreamSettings, ServerSettings};

use super::conf::{self, ConfEntry, ConfValue};
use super::listener::DEFAULT_HOST;
use super::unsupported;

/// The options of the bridge.
#[derive(Debug, Default, Clone, PartialEq)]
pub(crate) struct Options {
    pub(crate) name: Option<String>,
    /// Without one, the bridge listens on the loopback addresses. nats-server listens on all interfaces, but
    /// the bridge has no authentication.
    pub(crate) host: Option<String>,
    /// -1 means any free port. The default is 4222.
    pub(crate) port: Option<i32>,
    pub(crate) http_host: Option<String>,
    /// The port of the monitoring pages; -1 means any free port, and 0 none.
    pub(crate) http_port: Option<i32>,
    pub(crate) pid_file: Option<PathBuf>,
    pub(crate) log_file: Option<PathBuf>,
    pub(crate) ports_file_dir: Option<PathBuf>,
    /// On by default.
    pub(crate) logtime: Option<bool>,
    pub(crate) debug: bool,
    pub(crate) trace: bool,
    pub(crate) jetstream: bool,
    pub(crate) store_dir: Option<PathBuf>,
    pub(crate) domain: Option<String>,
    pub(crate) config: Option<PathBuf>,
    /// The warnings for settings that are accepted but have no effect.
    pub(crate) notices: Vec<String>,
    pub(crate) settings: ServerSettings,
    pub(crate) js: JetStreamSettings,
    pub(crate) topology: Option<PathBuf>,
    /// True if the configuration is only checked, and no server is started.
    pub(crate) test: bool,
    pub(crate) help: bool,
    pub(crate) version: bool,
}

impl Options {
    /// Reads a configuration file.
    ///
    /// # Errors
    /// Fails if the file cannot be read or has a mistake.
    pub(crate) fn read(file: &Path) -> Result<Self> {
        let mut options = Self::default();
        for entry in conf::read(file)? {
            options.apply_entry(&entry)?;
        }
        Ok(options)
    }

    fn apply_entry(&mut self, entry: &ConfEntry) -> Result<()> {
        match entry.key.as_str() {
            "listen" => {
                let (host, port) = entry.address()?;
                self.host = host.or(self.host.take());
                self.port = Some(port);
            }
            "host" | "net" => self.host = Some(entry.text()?),
            "port" => self.port = Some(entry.port()?),
            "server_name" => {
                let name = entry.text()?;
                if name.contains(char::is_whitespace) {
                    return Err(entry.error("server name cannot contain spaces"));
                }
                self.name = Some(name);
            }
            "http" | "http_port" | "monitor_port" => {
                let (host, port) = entry.address()?;
                self.http_host = host;
                self.http_port = Some(port);
            }
            "max_payload" => {
                let size = entry.size()?;
                if !(1..=MAX_PAYLOAD).contains(&size) {
                    let what = format!("\"max_payload\" must be from 1 to {MAX_PAYLOAD} bytes");
                    return Err(entry.error(what));
                }
                self.settings.max_payload = size as usize;
            }
            "ping_interval" => {
                let span = entry.span()?;
                if span == Span::ZERO {
                    return Err(entry.error("\"ping_interval\" must be more than 0"));
                }
                self.settings.ping_interval = span;
            }
            "ping_max" => self.settings.ping_max = entry.number(1_000_000)? as u32,
            "lame_duck_duration" => {
                let span = entry.span()?;
                if span < MIN_LAME_DUCK_DURATION {
                    let span = go_duration(span.0);
                    let what =
                        format!("invalid lame_duck_duration of {span}, minimum is 30 seconds");
                    return Err(entry.error(what));
                }
                self.settings.lame_duck_duration = span;
            }
            // Zero keeps the default.
            "lame_duck_grace_period" => match entry.span()? {
                Span::ZERO => {}
                span => self.settings.lame_duck_grace_period = span,
            },
            "server_tags" => self.settings.tags = entry.texts()?,
            "ports_file_dir" => self.ports_file_dir = Some(entry.text()?.into()),
            "pidfile" | "pid_file" => self.pid_file = Some(entry.text()?.into()),
            "logfile" | "log_file" => self.log_file = Some(entry.text()?.into()),
            "logtime" => self.logtime = Some(entry.boolean()?),
            "debug" => self.debug = entry.boolean()?,
            "trace" => self.trace = entry.boolean()?,
            "jetstream" => self.apply_jetstream(entry)?,
            "store_dir" | "storedir" => self.store_dir = Some(entry.text()?.into()),
            _ => self.notices.extend(unsupported::check_entry(unsupported::TOP, entry)?),
        }
        Ok(())
    }

    fn apply_jetstream(&mut self, entry: &ConfEntry) -> Result<()> {
        match &entry.value {
            ConfValue::Bool(on) => self.jetstream = *on,
            ConfValue::Text(text) => match text.to_ascii_lowercase().as_str() {
                "enabled" | "enable" => self.jetstream = true,
                "disabled" | "disable" => self.jetstream = false,
                other => {
                    let what = format!("expected 'enabled' or 'disabled', not {other:?}");
                    return Err(entry.error(what));
                }
            },
            ConfValue::Block(inner) => {
                self.jetstream = true;
                for entry in inner {
                    self.apply_jetstream_entry(entry)?;
                }
            }
            _ => return Err(entry.error("\"jetstream\" wants a block, or 'enabled'")),
        }
        Ok(())
    }

    fn apply_jetstream_entry(&mut self, entry: &ConfEntry) -> Result<()> {
        match entry.key.as_str() {
            "enable" | "enabled" => self.jetstream = entry.boolean()?,
            "strict" => {
                self.js.strict = entry.boolean()?;
                if !self.js.strict {
                    let notice =
                        "\"strict: false\" is accepted, but unknown fields are refused still";
                    self.notices.push(notice.to_owned());
                }
            }
            "store" | "store_dir" | "storedir" => self.store_dir = Some(entry.text()?.into()),
            "max_memory_store" | "max_mem_store" | "max_mem" => {
                self.js.max_memory = entry.size_limit()?.unwrap_or(self.js.max_memory);
            }
            "max_file_store" | "max_file" => {
                self.js.max_storage = entry.size_limit()?.unwrap_or(self.js.max_storage);
            }
            "limits" => self.apply_jetstream_limits(entry)?,
            "sync" | "sync_interval" => {
                let always = entry.text().is_ok_and(|text| text == "always");
                self.js.sync_interval = if always { Span::ZERO } else { entry.span()? };
            }
            "domain" => self.domain = Some(entry.text()?),
            _ => self.notices.extend(unsupported::check_entry("jetstream", entry)?),
        }
        Ok(())
    }

    fn apply_jetstream_limits(&mut self, entry: &ConfEntry) -> Result<()> {
        let ConfValue::Block(inner) = &entry.value else {
            return Err(entry.error("\"limits\" wants a block"));
        };
        for entry in inner {
            match entry.key.as_str() {
                "default_max_consumers" => match entry.value {
                    // 0 keeps the default, and -1 means no limit.
                    ConfValue::Int(0) => {}
                    ConfValue::Int(-1) => self.js.default_max_consumers = -1,
                    _ => self.js.default_max_consumers = entry.number(i64::MAX)?,
                },
                _ => self.notices.extend(unsupported::check_entry("limits", entry)?),
            }
        }
        Ok(())
    }

    /// Returns the configuration of the simulated server, once its port is known.
    pub(crate) fn settings(&self, port: u16) -> ServerSettings {
        ServerSettings {
            host: self.host.as_deref().unwrap_or(DEFAULT_HOST).to_owned(),
            port,
            jetstream: self.jetstream.then(|| self.js.clone()),
            ..self.settings.clone()
        }
    }
}

/// The largest `max_payload` that nats-server accepts.
const MAX_PAYLOAD: u64 = 64 * 1024 * 1024;
/// The shortest `lame_duck_duration` that nats-server accepts.
const MIN_LAME_DUCK_DURATION: Span = Span::secs(30);

#[cfg(test)]
mod tests {
    use std::fs;

    use windtunnel_engine::world::{Topology, World};
    use windtunnel_testing::fuzzer::FuzzTarget;

    use super::super::conf::tests::read_text;
    use super::*;

    fn options(text: &str) -> Result<Options> {
        let mut options = Options::default();
        read_text("options.conf", text)?.iter().try_for_each(|entry| options.apply_entry(entry))?;
        Ok(options)
    }

    fn jetstream(inner: &str) -> JetStreamSettings {
        options(&format!("jetstream {{ {inner} }}")).unwrap().js
    }

    fn assert_refused(texts: &[&str], expected_message: &str) {
        for text in texts {
            let error = options(text).unwrap_err().to_string();
            assert!(error.contains(expected_message), "{text}: {error}");
        }
    }

    #[test]
    fn tuning_is_accepted_with_a_warning_each() {
        let text = "PORT: 5, port: $PORT, Write_Deadline: '10s', server_metadata { rack: a }
            jetstream { request_queue_limit: 9, limits { batch { max_msgs: 5 } } }
            leafnodes { port: 7422, compression { mode: s2_auto, rtt_thresholds: ['10ms'] } }";
        let options = options(text).unwrap();
        let names: Vec<_> =
            options.notices.iter().filter_map(|text| text.split('"').nth(1)).collect();
        let expected =
            ["write_deadline", "server_metadata", "request_queue_limit", "batch", "leafnodes"];
        assert_eq!((options.port, names), (Some(5), expected.to_vec()));
    }

    #[test]
    fn an_unknown_key_is_accepted_only_if_it_is_used_as_a_variable() {
        assert_eq!(options("MINE: 5, port: $MINE").unwrap().port, Some(5));
        assert_refused(&["MINE: 5, port: 5"], "unknown field");
    }

    #[test]
    fn security_settings_are_refused_wherever_they_appear() {
        let known = [
            "authorization { user: a, password: b }",
            "Accounts { A {} }",
            "tls {}",
            "https_port: 1",
            "jetstream { enabled: false, key: secret }",
            "leafnodes { port: 1, authorization { user: a } }",
            "websocket { port: 1, tls {} }",
            "mqtt { no_auth_user: a }",
            "WS: { tls {} }, websocket: $WS",
            "no_auth_user: a, server_name: $no_auth_user",
        ];
        assert_refused(&known, "is not simulated: the bridge has no accounts");
        assert_refused(&["write_deadline { tls {} }", "ws { port { tls {} } }"], "unknown field");
        let hidden = ["max_subs: [{ tls {} }]", "server_metadata { tls { verify: true } }"];
        assert_refused(&hidden, "not a block");
        assert_refused(&["leafnodes: [{ tls {} }]"], "wants a block");
    }

    #[test]
    fn clustering_is_refused_and_typos_stay_errors() {
        assert_refused(
            &["cluster {}", "gateway {}", "leafnodes { remotes: [] }"],
            "--topology FILE",
        );
        let typos = [
            "write_dedline: 1",
            "authorisation {}",
            "jetstream { write_deadline: 1 }",
            "ws { prot: 1 }",
        ];
        assert_refused(&typos, "unknown field");
    }

    #[test]
    fn values_that_mean_unset_keep_the_defaults() {
        let defaults = JetStreamSettings::default();
        let nothing =
            "max_memory_store: -1, max_file_store: -1, limits { default_max_consumers: 0 }";
        assert_eq!(jetstream(nothing), defaults);
        let limited = jetstream("max_file: 1KB, limits { default_max_consumers: 5 }");
        assert_eq!((limited.max_storage, limited.default_max_consumers), (1_024, 5));
        assert_eq!(jetstream("limits { default_max_consumers: -1 }").default_max_consumers, -1);
    }

    /// The fuzz target `config`; `cargo xtask search` finds it by this name. The others are in
    /// `tests/scenarios/fuzz`.
    #[test]
    fn config() {
        let run = |input: &[u8]| {
            let text = String::from_utf8_lossy(input);
            let Ok(entries) = read_text("fuzz.conf", &text) else { return false };
            let mut options = Options::default();
            if entries.iter().any(|entry| options.apply_entry(entry).is_err()) {
                return false;
            }
            let mut topology = Topology::single("main", &["n1"]);
            topology.clusters[0].settings.insert("n1".to_owned(), options.settings(4222));
            let Ok(mut world) = World::new(topology) else { return false };
            world.run_until(world.now() + Span::secs(1));
            true
        };
        let files = concat!(env!("CARGO_WORKSPACE_DIR"), "/tests/scenarios/fuzz/conf");
        let files =
            fs::read_dir(files).unwrap().map(|file| fs::read(file.unwrap().path()).unwrap());
        FuzzTarget { name: "config", samples: files.collect(), cases: 400, run: &run }.fuzz();
    }
}
