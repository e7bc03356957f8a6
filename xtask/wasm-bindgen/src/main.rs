//! The part of wasm-bindgen's CLI that Trunk calls. The real CLI also has a test runner, whose web server and
//! HTTP client make up most of its dependencies. This one compiles sooner, and skips an unchanged module.

#![allow(clippy::print_stdout, reason = "Trunk reads the version from standard output")]

use std::fs::{self, File};
use std::path::PathBuf;

use anyhow::{Context, Result, ensure};
use lexopt::prelude::*;
use wasm_bindgen_cli_support::Bindgen;

fn main() -> Result<()> {
    let mut bindgen = Bindgen::new();
    // The real CLI's defaults, where those of the library differ.
    bindgen.typescript(true).omit_default_module_path(false);
    let mut input = None;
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
            Long("out-dir") => out_dir = Some(PathBuf::from(parser.value()?)),
            Long("out-name") => _ = bindgen.out_name(&parser.value()?.string()?),
            Long("keep-debug") => _ = bindgen.keep_debug(true),
            Long("no-typescript") => _ = bindgen.typescript(false),
            Value(module) => input = Some(module),
            _ => return Err(argument.unexpected().into()),
        }
    }
    let input = input.context("the module is missing")?;
    let out_dir = out_dir.context("--out-dir is missing")?;
    bindgen.input_path(&input);

    // Trunk calls this after every edit, even of a style sheet. So the output gets the modification time of
    // its input, by which the next call knows that there is nothing to do.
    let output = out_dir.join(format!("{}_bg.wasm", bindgen.stem()?));
    let modified = fs::metadata(&input)?.modified()?;
    if fs::metadata(&output).and_then(|file| file.modified()).is_ok_and(|time| time == modified) {
        return Ok(());
    }
    bindgen.generate(&out_dir)?;
    Ok(File::options().write(true).open(output)?.set_modified(modified)?)
}
