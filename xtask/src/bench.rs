//! Measuring the engine: natively, in a browser (compiled like the page), and against a real nats-server;
//! and measuring the built page.

use std::path::PathBuf;

use anyhow::{Context, Result, ensure};
use clap::Args;
use xshell::{Shell, cmd};

use crate::clients::{build_rust_client, run_client};
use crate::requirements::{self, Requirement, WASM_TARGET, require};
use crate::rust_tools::{Purpose, WASM_TEST_RUNNER};
use crate::tools;
use crate::util::{BENCH_PROFILE, build_binary, cargo};

/// The arguments of `cargo xtask bench`.
#[derive(Args)]
#[group(multiple = false)]
pub(crate) struct BenchArgs {
    /// Measure in a browser, compiled like the page
    #[arg(long)]
    browser: bool,
    /// Measure the built page (dist/, or the folder in $DIST): frames, memory after an hour, size
    #[arg(long)]
    page: bool,
    /// Try to freeze the built page: the longest task and the peak memory of each try
    #[arg(long)]
    overload: bool,
    /// Use each feature of the built page at a usual size and at ten times that: time, memory and ratio
    #[arg(long)]
    scaling: bool,
    /// Load the built page on slow 4G: bytes, and the times until it can be read and used
    #[arg(long)]
    loading: bool,
    /// Start programs in the built page's sandbox: time and memory of each language
    #[arg(long)]
    programs: bool,
    /// Start every figure of the built tour: download and memory
    #[arg(long)]
    tour: bool,
    /// Send the same traffic to the real nats-server, the bridge and the engine
    #[arg(long)]
    real: bool,
    /// Arguments for `cargo bench`
    #[arg(trailing_var_arg = true, allow_hyphen_values = true)]
    cargo_args: Vec<String>,
}

/// Runs the benchmarks.
pub(crate) fn run(sh: &Shell, args: &BenchArgs) -> Result<()> {
    if args.browser {
        bench_in_browser(sh)
    } else if args.page {
        bench_built_page(sh, "page.mjs")
    } else if args.overload {
        bench_built_page(sh, "overload.mjs")
    } else if args.scaling {
        bench_built_page(sh, "scaling.mjs")
    } else if args.loading {
        bench_built_page(sh, "loading.mjs")
    } else if args.programs {
        bench_built_page(sh, "programs.mjs")
    } else if args.tour {
        bench_built_page(sh, "tour.mjs")
    } else if args.real {
        compare_with_real_server(sh)
    } else {
        Ok(cargo(sh, "bench").arg("--bench=engine").args(&args.cargo_args).run()?)
    }
}

fn bench_built_page(sh: &Shell, script: &str) -> Result<()> {
    require(sh, &[Requirement::Node, Requirement::Browser])?;
    let dist = PathBuf::from(sh.var_os("DIST").unwrap_or_else(|| "dist".into()));
    let is_built = sh.path_exists(dist.join("index.html"));
    ensure!(is_built, "there is no page in {}; `cargo xtask build` makes it", dist.display());
    Ok(cmd!(sh, "node xtask/bench/{script}").env("CHROMIUM", requirements::browser()?).run()?)
}

fn bench_in_browser(sh: &Shell) -> Result<()> {
    require(sh, &[Requirement::WasmTarget, Requirement::Browser, Requirement::ChromeDriver])?;
    WASM_TEST_RUNNER.install(sh, Purpose::Development)?;
    let capabilities = tools::folder().join("webdriver.json");
    let browser = format!("{:?}", requirements::browser()?);
    let template = sh.read_file("crates/engine/webdriver.json")?;
    sh.write_file(&capabilities, template.replace("\"/usr/bin/chromium\"", &browser))?;
    // It runs as a test, because under `cargo bench` the runner would look for its own kind of benchmarks.
    cmd!(sh, "cargo test --locked --release --target {WASM_TARGET} -p windtunnel-engine")
        .args(["--bench", "browser", "--", "--nocapture"])
        .env("CHROMEDRIVER", requirements::chromedriver()?)
        .env("WASM_BINDGEN_TEST_WEBDRIVER_JSON", capabilities)
        .env("WASM_BINDGEN_TEST_TIMEOUT", "180")
        .run()?;
    Ok(())
}

/// The number of times that the real server, the bridge and the engine are each measured. They take turns, so
/// that other load on the machine affects all three.
const TURNS: usize = 3;

/// The kinds of traffic: their names in the benches, and their descriptions.
const TRAFFIC: [(&str, &str); 8] = [
    ("publish", "publish, with acknowledgements"),
    ("pull", "pull, consume and acknowledge"),
    ("fan-out", "push to 100 subscribers"),
    ("work-queue", "work queue, 10 workers"),
    ("key-value", "put and get values, one by one"),
    ("watch", "values to 50 watchers of a bucket"),
    ("object-put", "put objects, chunks of 128 KiB"),
    ("object-get", "get objects, chunks of 128 KiB"),
];

/// Sends the same traffic to a real nats-server, through the bridge, and through the engine in process, and
/// prints a table.
fn compare_with_real_server(sh: &Shell) -> Result<()> {
    require(sh, &[Requirement::Python])?;
    let server = tools::nats_server(sh)?;
    let bridge = build_binary(sh, "bridge", BENCH_PROFILE)?;
    let client = build_rust_client(sh, "bench", "release")?;
    let traffic = || cargo(sh, "bench").arg("--bench=traffic");
    traffic().arg("--no-run").run()?;
    let [mut real, mut bridged, mut in_process] = [const { Vec::new() }; 3];
    for turn in 1..=TURNS {
        println!("turn {turn} of {TURNS}");
        real.extend(parse_rates(&run_client(cmd!(sh, "{client}"), &server)?));
        bridged.extend(parse_rates(&run_client(cmd!(sh, "{client}"), &bridge)?));
        in_process.extend(parse_rates(&traffic().arg("--quiet").read()?));
    }
    println!("\n{}", table(&real, &bridged, &in_process)?);
    Ok(())
}

/// The result of one round.
#[derive(Debug, PartialEq)]
struct Rate {
    traffic: String,
    messages_per_second: f64,
}

/// Parses the output of a bench: lines with name, messages and nanoseconds.
fn parse_rates(output: &str) -> Vec<Rate> {
    let rate = |line: &str| {
        let [name, messages, nanos] = line.split_whitespace().collect::<Vec<_>>()[..] else {
            return None;
        };
        let messages: f64 = messages.parse().ok()?;
        let nanos: f64 = nanos.parse().ok()?;
        Some(Rate { traffic: name.to_string(), messages_per_second: messages * 1e9 / nanos })
    };
    output.lines().filter_map(rate).collect()
}

/// Returns the median of the rounds of a kind of traffic.
fn median(rates: &[Rate], name: &str) -> Result<f64> {
    let of_traffic =
        rates.iter().filter(|rate| rate.traffic == name).map(|rate| rate.messages_per_second);
    let mut of_traffic: Vec<f64> = of_traffic.collect();
    of_traffic.sort_by(f64::total_cmp);
    let middle = of_traffic.get(of_traffic.len() / 2).copied();
    middle.with_context(|| format!("a benchmark printed nothing about {name}"))
}

/// Returns a Markdown table with messages per second, and their ratio to the real server's.
fn table(real: &[Rate], bridge: &[Rate], in_process: &[Rate]) -> Result<String> {
    let mut table = String::from(
        "| messages a second | nats-server | bridge | ratio | in process | ratio |\n\
         |---|---:|---:|---:|---:|---:|\n",
    );
    for (name, what) in TRAFFIC {
        let real = median(real, name)?;
        let bridge = median(bridge, name)?;
        let in_process = median(in_process, name)?;
        table += &format!(
            "| {what} | {} | {} | {:.2} | {} | {:.2} |\n",
            format_rate(real),
            format_rate(bridge),
            bridge / real,
            format_rate(in_process),
            in_process / real
        );
    }
    Ok(table)
}

/// Returns a rate to the nearest thousand, a small one to the nearest hundred.
fn format_rate(rate: f64) -> String {
    let unit = if rate < 9_950.0 { 100 } else { 1_000 };
    let rate = (rate / unit as f64).round() as u64 * unit;
    match (rate / 1_000_000, rate / 1_000 % 1_000, rate % 1_000) {
        (0, 0, ones) => format!("{ones}"),
        (0, thousands, ones) => format!("{thousands},{ones:03}"),
        (millions, thousands, ones) => format!("{millions},{thousands:03},{ones:03}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_table_shows_rates_and_their_ratios_to_the_real_server() {
        let output = "publish 10000 100000000\npull 10 1000000\nfan-out 10 1000000\n\
                    work-queue 3000 2000000\nkey-value 100 10000000\nwatch 10 1000000\n\
                    object-put 10 10000000\nobject-get 3 10000000\n";
        let real = parse_rates(output);
        assert_eq!(
            real[0],
            Rate { traffic: "publish".to_string(), messages_per_second: 100_000.0 }
        );
        let bridge = parse_rates(&output.replace("10000 100000000", "10000 200000000"));
        let text = table(&real, &bridge, &real).expect("a table");
        assert!(text.contains("| 100,000 | 50,000 | 0.50 | 100,000 | 1.00 |"), "{text}");
        assert!(text.contains("| 1,500,000 |"), "{text}");
        assert!(text.contains("| 1,000 | 1,000 | 1.00 |") && text.contains("| 300 |"), "{text}");
        assert!(table(&real, &bridge, &[]).is_err());
    }

    #[test]
    fn the_median_of_several_rounds_is_reported() {
        let rates = parse_rates("publish 1 1000\npull 1 1\npublish 1 10\npublish 1 100\n");
        assert_eq!(median(&rates, "publish").expect("three rounds"), 1e7);
        assert!(median(&rates, "fan-out").is_err());
    }
}
