//! The command line, in the manner of Go's flags: one dash or two, `-flag=value` or `-flag value`.

use super::options::Options;
use super::unsupported;

/// The effect of a flag.
enum FlagKind {
    /// A flag that takes a value.
    Value(fn(&mut Options, &str) -> Result<(), String>),
    /// A boolean flag, which may be written with `=true` or `=false`.
    Switch(fn(&mut Options, bool)),
}

fn set_text<T: From<String>>(slot: &mut Option<T>, value: &str) -> Result<(), String> {
    *slot = Some(value.to_owned().into());
    Ok(())
}

fn set_port(slot: &mut Option<i32>, value: &str) -> Result<(), String> {
    let number = value.parse().ok().filter(|port| (-1..=65_535).contains(port));
    *slot = Some(number.ok_or("a port is a number from 0 to 65535, or -1 for any that is free")?);
    Ok(())
}

/// Returns the effect of a flag that the bridge acts on; `name` is without dashes.
fn supported_flag(name: &str) -> Option<FlagKind> {
    use FlagKind::{Switch, Value};
    Some(match name {
        "a" | "addr" | "net" => Value(|options, value| set_text(&mut options.host, value)),
        "p" | "port" => Value(|options, value| set_port(&mut options.port, value)),
        "m" | "http_port" => Value(|options, value| set_port(&mut options.http_port, value)),
        "n" | "name" | "server_name" => Value(|options, value| set_text(&mut options.name, value)),
        "c" | "config" => Value(|options, value| set_text(&mut options.config, value)),
        "P" | "pid" => Value(|options, value| set_text(&mut options.pid_file, value)),
        "l" | "log" => Value(|options, value| set_text(&mut options.log_file, value)),
        "ports_file_dir" => Value(|options, value| set_text(&mut options.ports_file_dir, value)),
        "sd" | "store_dir" => Value(|options, value| set_text(&mut options.store_dir, value)),
        "topology" => Value(|options, value| set_text(&mut options.topology, value)),
        "js" | "jetstream" => Switch(|options, on| options.jetstream = on),
        "D" | "debug" => Switch(|options, on| options.debug = on),
        "V" | "VV" | "trace" => Switch(|options, on| options.trace = on),
        "DV" | "DVV" => Switch(|options, on| {
            options.debug = on;
            options.trace = on;
        }),
        "T" | "logtime" => Switch(|options, on| options.logtime = Some(on)),
        "t" => Switch(|options, on| options.test = on),
        "h" | "help" => Switch(|options, on| options.help = on),
        "v" | "version" => Switch(|options, on| options.version = on),
        _ => return None,
    })
}

/// Overrides options with the words of the command line.
///
/// # Errors
/// Fails at the first invalid argument, with a message like that of Go's `flag` package.
pub(crate) fn parse(mut options: Options, words: &[String]) -> Result<Options, String> {
    let mut words = words.iter();
    while let Some(word) = words.next() {
        let Some(flag) = word.strip_prefix('-').filter(|rest| !rest.is_empty()) else {
            match word.as_str() {
                "help" => options.help = true,
                "version" => options.version = true,
                other => return Err(format!("unrecognized command: {other:?}")),
            }
            continue;
        };
        let flag = flag.strip_prefix('-').unwrap_or(flag);
        let (name, value) = match flag.split_once('=') {
            Some((name, value)) => (name, Some(value)),
            None => (flag, None),
        };
        let kind = match supported_flag(name) {
            Some(kind) => kind,
            None => {
                options.notices.push(unsupported::check_flag(name)?);
                if unsupported::SWITCHES.contains(&name) {
                    FlagKind::Switch(|_, _| {})
                } else {
                    FlagKind::Value(|_, value| {
                        // A missing value must not swallow the next flag, which could be a security flag.
                        if value.starts_with('-') && value.parse::<i64>().is_err() {
                            return Err("it looks like a flag".to_owned());
                        }
                        Ok(())
                    })
                }
            }
        };
        match kind {
            FlagKind::Switch(set) => set(&mut options, parse_switch(name, value)?),
            FlagKind::Value(set) => {
                let value = value.or_else(|| words.next().map(String::as_str));
                let value = value.ok_or_else(|| format!("flag needs an argument: -{name}"))?;
                set(&mut options, value)
                    .map_err(|why| format!("invalid value {value:?} for flag -{name}: {why}"))?;
            }
        }
    }
    Ok(options)
}

fn parse_switch(name: &str, value: Option<&str>) -> Result<bool, String> {
    match value {
        None => Ok(true),
        Some("1" | "t" | "T" | "true" | "TRUE" | "True") => Ok(true),
        Some("0" | "f" | "F" | "false" | "FALSE" | "False") => Ok(false),
        Some(other) => Err(format!("invalid boolean value {other:?} for -{name}: true or false")),
    }
}

pub(crate) const USAGE: &str = "
Usage: bridge [options]
       bridge fault TOPOLOGY_FILE KIND SERVER FROM TO STREAM
       bridge fault TOPOLOGY_FILE slow-disk CLUSTER/SERVER 50ms   (and the console's other faults)
       bridge type TOPOLOGY_FILE 'APP> nats ...'

A simulated NATS server, or several, behind real TCP ports. The options are nats-server's own:

    -a, --addr, --net <host>         Bind to host address (default: 127.0.0.1 and ::1)
    -p, --port <port>                Use port for clients (default: 4222, -1 for any that is free)
    -n, --name, --server_name <name> Server name (default: auto)
    -P, --pid <file>                 File to store PID
    -m, --http_port <port>           Use port for http monitoring
    -c, --config <file>              Configuration file
    -t                               Test configuration and exit
        --ports_file_dir <dir>       Creates a ports file (nats-server_<pid>.ports) in that directory
    -l, --log <file>                 File to redirect log output
    -T, --logtime                    Timestamp log entries (default: true)
    -D, --debug   -V, --trace   -VV   -DV   -DVV
    -js, --jetstream                 Enable JetStream
    -sd, --store_dir <dir>           Keep the input log there, and replay it at the next start
    -h, --help   -v, --version

Its tuning flags are accepted with a warning; those for security and clustering are refused.
The bridge has one of its own:

        --topology <file>            Serve every server of a topology, each at its own address
";

#[cfg(test)]
mod tests {
    use super::*;

    fn parsed(line: &str) -> Result<Options, String> {
        parse(Options::default(), &line.split_whitespace().map(str::to_owned).collect::<Vec<_>>())
    }

    #[test]
    fn a_value_may_follow_a_space_or_an_equals_sign() {
        let expected =
            Options { port: Some(-1), store_dir: Some("/x".into()), ..Options::default() };
        for line in ["-p -1 -sd /x", "--port -1 --store_dir=/x", "-p=-1 -sd=/x", "-port=-1 --sd /x"]
        {
            assert_eq!(parsed(line), Ok(expected.clone()), "{line}");
        }
    }

    #[test]
    fn a_switch_takes_no_second_word() {
        let options = parsed("-js -DV -a 127.0.0.1").unwrap();
        assert!(options.jetstream && options.debug && options.trace);
        assert_eq!(options.host.as_deref(), Some("127.0.0.1"));
        assert!(!parsed("-js -js=false").unwrap().jetstream);
    }

    #[test]
    fn tuning_is_accepted_and_security_and_clustering_are_refused() {
        let options = parsed("--logtime_utc --connect_retries 3 -p 1").unwrap();
        assert_eq!((options.port, options.notices.len()), (Some(1), 2));
        for line in ["--user a", "-pass=b", "--auth t", "--tls", "--tlsverify", "-ms 1", "-s -tls"]
        {
            assert!(
                parsed(line).unwrap_err().contains("not simulated: the bridge has no"),
                "{line}"
            );
        }
        assert!(parsed("--routes nats://a").unwrap_err().contains("--topology"));
        assert!(parsed("--profile --tls").unwrap_err().contains("looks like a flag"));
    }

    #[test]
    fn errors_name_the_invalid_argument() {
        let error_of = |line| parsed(line).unwrap_err();
        assert_eq!(error_of("-foo"), "flag provided but not defined: -foo");
        assert_eq!(error_of("-p"), "flag needs an argument: -p");
        assert!(error_of("-p x").contains("invalid value \"x\" for flag -p"));
        assert!(error_of("-p 70000").contains("0 to 65535"));
        assert!(error_of("-js=maybe").contains("true or false"));
        assert_eq!(error_of("start"), "unrecognized command: \"start\"");
    }
}
