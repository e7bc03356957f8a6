//! A program as a user of async-nats would write it: streams, consumers of every kind, buckets, errors.
//!
//! `api-tour URL [SECTION...]` prints the result of everything, without times and without names and ids that
//! servers generate, so that its output on the bridge must equal that on the real nats-server. Every section
//! cleans up after itself.

mod buckets;
mod consumers;
mod core;
mod say;
mod stores;
mod streams;

use std::time::Duration;

use async_nats::jetstream;
use futures_util::TryStreamExt;
use say::Fallible;

/// The connection that all sections use.
struct Nats {
    client: async_nats::Client,
    js: jetstream::Context,
}

macro_rules! sections {
    ($only:expr, $nats:expr, $($module:ident :: $name:ident),+ $(,)?) => {
        $(
            if $only.is_empty() || $only.iter().any(|name| name == stringify!($name)) {
                println!("section {}", stringify!($name));
                let limit = Duration::from_secs(30);
                match tokio::time::timeout(limit, $module::$name($nats)).await {
                    Ok(Ok(())) => {}
                    Ok(Err(error)) => println!("  ended by {error}"),
                    Err(_) => println!("  ended by the clock"),
                }
                clean($nats).await?;
            }
        )+
    };
}

/// The time a busy real server may take to remove the folder of its last stream. A stream that is created
/// meanwhile can lose its folder with it, and is refused ("error creating store for stream").
const FOLDER_REMOVAL_TIME: Duration = Duration::from_millis(250);

/// Deletes all streams, for the next section.
async fn clean(nats: &Nats) -> Fallible {
    let names: Vec<String> = nats.js.stream_names().try_collect().await?;
    let had_streams = !names.is_empty();
    for name in names {
        nats.js.delete_stream(name).await?;
    }
    if had_streams {
        tokio::time::sleep(FOLDER_REMOVAL_TIME).await;
    }
    Ok(())
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Fallible {
    let mut words = std::env::args().skip(1);
    let url = words.next().ok_or("api-tour URL [SECTION...]")?;
    let only: Vec<String> = words.collect();
    let client = async_nats::connect(url).await?;
    let mut js = jetstream::new(client.clone());
    js.set_timeout(Duration::from_secs(2));
    let nats = &Nats { client, js };
    sections!(
        only,
        nats,
        core::connection,
        core::subjects,
        core::requests,
        core::queue_group,
        streams::configuration,
        streams::publishing,
        streams::reading,
        streams::listing,
        consumers::pull,
        consumers::pull_continuously,
        consumers::push,
        consumers::push_group,
        consumers::ordered_pull,
        consumers::ordered_push,
        consumers::redelivery,
        consumers::work_queue,
        consumers::administration,
        buckets::key_value,
        buckets::key_value_watch,
        buckets::object_store,
        stores::key_value_in_full,
        stores::key_value_time_to_live,
        stores::object_store_in_full,
    );
    Ok(())
}
