//! Sets the linker's options for the unoptimised page of `cargo xtask serve`. The published page needs none.

use std::env;

/// The size of the stack in bytes. Unoptimised code overflows the usual 1 MiB when it opens a lesson.
const STACK_SIZE: usize = 8 << 20;

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    let is_wasm = env::var("CARGO_CFG_TARGET_ARCH").is_ok_and(|arch| arch == "wasm32");
    let is_unoptimised = env::var("OPT_LEVEL").is_ok_and(|level| level == "0");
    if is_wasm && is_unoptimised {
        println!("cargo::rustc-link-arg=-zstack-size={STACK_SIZE}");
        // Even in a stripped module, wasm-bindgen must see which WebAssembly features are in use.
        println!("cargo::rustc-link-arg=--keep-section=target_features");
    }
}
