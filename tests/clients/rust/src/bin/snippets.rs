//! Runs the programs that the page shows. `$SNIPPETS` names the file with them when this is compiled. A line
//! of input has the program's number, the server's URL, and how long it may run, in milliseconds. The answer
//! is a line `@ ok` or `@ ERROR`, after what the program prints.

use std::sync::Mutex;
use std::time::Duration;

static URL: Mutex<String> = Mutex::new(String::new());

/// Returns the address to which the programs connect.
fn url() -> String {
    URL.lock().map(|url| url.clone()).unwrap_or_default()
}

#[allow(unused, clippy::all, reason = "shown to readers as it is")]
mod shown {
    include!(env!("SNIPPETS"));
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), async_nats::Error> {
    for line in std::io::stdin().lines() {
        let line = line?;
        let words: Vec<&str> = line.split(' ').collect();
        let [number, url, limit] = words.as_slice() else { return Err("NUMBER URL LIMIT".into()) };
        if let Ok(mut own) = URL.lock() {
            (*url).clone_into(&mut own);
        }
        let limit = Duration::from_millis(limit.parse()?);
        match tokio::time::timeout(limit, shown::run(number.parse()?)).await {
            Ok(Ok(())) => println!("@ ok"),
            Ok(Err(error)) => println!("@ {}", format!("{error:?}").replace('\n', " ")),
            Err(_) => println!("@ runs"),
        }
    }
    Ok(())
}
