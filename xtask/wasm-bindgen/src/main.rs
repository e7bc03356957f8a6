//! The part of wasm-bindgen's CLI that Trunk calls. The real CLI also has a test runner, whose web server and
//! HTTP client make up most of its dependencies. This one compiles sooner, and its lock file is ours.

use anyhow::{Context, Result, ensure};
use lexopt::prelude::*;
use wasm_bindgen_cli_support::Bindgen;

fn main() -> Result<()> {
    let mut bindgen = Bindgen::new();
    // The real CLI's defaults, where those of the library differ.
    bindgen.typescript(true).omit_default_module_path(false);
    let mut out_dir = None;
    let mut parser = lexopt::Parser::from_env();
    while let Some(argument) = parser.next()? {
        match argument {
            Long("version") => {
                println!("wasm-bindgen {}", env!("CARGO_PKG_VERSION"));
                return Ok(());
            }
            Long("target") => {
                ensure!(parser.value()? == "web", "the only target is web");
                bindgen.web(true)?;
            }
            Long("out-dir") => out_dir = Some(parser.value()?),
            Long("out-name") => _ = bindgen.out_name(&parser.value()?.string()?),
            Long("keep-debug") => _ = bindgen.keep_debug(true),
            Long("no-typescript") => _ = bindgen.typescript(false),
            Value(module) => _ = bindgen.input_path(module),
            _ => return Err(argument.unexpected().into()),
        }
    }
    bindgen.generate(out_dir.context("--out-dir is missing")?)
}
