//! Runs the program of the page with the number in its argument. `$SNIPPETS` names the file with the programs
//! when this is compiled.

use std::env::{self, VarError};

/// Returns the address to which the programs connect.
fn url() -> Result<String, VarError> {
    env::var("NATS_URL")
}

#[allow(unused, clippy::all, reason = "shown to readers as it is")]
mod shown {
    include!(env!("SNIPPETS"));
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), async_nats::Error> {
    shown::run(env::args().nth(1).ok_or("give the number of a program")?.parse()?).await
}
