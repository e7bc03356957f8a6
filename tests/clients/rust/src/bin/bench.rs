//! The speed of a server for a client: `bench URL [KIND]...` prints for each kind of traffic and each round
//! its name, the number of messages, and the nanoseconds they took.

use std::error::Error;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use async_nats::Client;
use async_nats::jetstream::consumer::{AckPolicy, PullConsumer, pull, push};
use async_nats::jetstream::object_store::ObjectStore;
use async_nats::jetstream::stream::{Config, RetentionPolicy, Stream};
use async_nats::jetstream::{self, Context, kv, object_store};
use futures_util::StreamExt;
use tokio::io::AsyncReadExt;

type Fallible<T = ()> = Result<T, Box<dyn Error + Send + Sync>>;

/// The number of messages published, and consumed, in a round.
const MESSAGES: usize = 30_000;
/// The number of messages that each go to every subscriber.
const FAN_OUT: usize = 1_000;
const SUBSCRIBERS: usize = 100;
const WORKERS: usize = 10;
/// The number of keys that are put and got, one after the other.
const KEYS: usize = 2_000;
/// The number of watchers of a bucket, and of values that are put while they watch.
const WATCHES: usize = 50;
const CHANGES: usize = 100;
/// The number of chunks in an object; each has 128 KiB.
const CHUNKS: usize = 128;
const CHUNK_BYTES: usize = 128 * 1024;
/// The number of publishes that wait for their acknowledgement at a time, and of messages in a pull request.
const WINDOW: usize = 500;
const PAYLOAD_BYTES: usize = 128;
const ROUNDS: usize = 3;
/// The time a worker waits for a message before it checks whether any are left.
const POLL_TIMEOUT: Duration = Duration::from_millis(100);
/// The longest duration of a round; a longer one counts as endless.
const ROUND_TIMEOUT: Duration = Duration::from_secs(60);

#[tokio::main(flavor = "current_thread")]
async fn main() -> Fallible {
    let words: Vec<String> = std::env::args().skip(1).collect();
    let [url, kinds @ ..] = words.as_slice() else { return Err("bench URL [KIND]...".into()) };
    let client = async_nats::connect(url).await?;
    let js = jetstream::new(client.clone());
    // An earlier run may have left this stream behind.
    let _ = js.delete_stream("BENCH").await;
    macro_rules! measure {
        ($name:literal, $messages:expr, $round:expr) => {{
            let wanted = kinds.is_empty() || kinds.iter().any(|kind| kind == $name);
            for _ in 0..if wanted { ROUNDS } else { 0 } {
                let round = tokio::time::timeout(ROUND_TIMEOUT, $round);
                let took = round.await.map_err(|_| concat!($name, " does not end"))??;
                println!("{} {} {}", $name, $messages, took.as_nanos());
                for left in ["BENCH", "KV_bench", "OBJ_bench"] {
                    let _ = js.delete_stream(left).await;
                }
            }
        }};
    }
    measure!("publish", MESSAGES, publish(&js));
    measure!("pull", MESSAGES, consume(&js));
    measure!("fan-out", FAN_OUT * SUBSCRIBERS, fan_out(url, &js));
    measure!("work-queue", MESSAGES, work_queue(url, &js));
    measure!("key-value", 2 * KEYS, key_value(&js));
    measure!("watch", WATCHES * CHANGES, watch(&js));
    measure!("object-put", CHUNKS, object_put(&js));
    measure!("object-get", CHUNKS, object_get(&js));
    Ok(())
}

async fn create_stream(js: &Context, retention: RetentionPolicy) -> Fallible<Stream> {
    let config = Config {
        name: "BENCH".to_owned(),
        subjects: vec!["bench".to_owned()],
        retention,
        ..Config::default()
    };
    Ok(js.create_stream(config).await?)
}

async fn fill(js: &Context, messages: usize) -> Fallible {
    let payload = bytes(PAYLOAD_BYTES);
    let mut left = messages;
    while left > 0 {
        let batch_size = left.min(WINDOW);
        let mut acks = Vec::with_capacity(batch_size);
        for _ in 0..batch_size {
            acks.push(js.publish("bench", payload.clone().into()).await?);
        }
        for ack in acks {
            ack.await?;
        }
        left -= batch_size;
    }
    Ok(())
}

fn bytes(len: usize) -> Vec<u8> {
    vec![b'x'; len]
}

/// Publishes with acknowledgements, a window at a time.
async fn publish(js: &Context) -> Fallible<Duration> {
    create_stream(js, RetentionPolicy::Limits).await?;
    let begun = Instant::now();
    fill(js, MESSAGES).await?;
    Ok(begun.elapsed())
}

async fn create_worker_consumer(stream: &Stream) -> Fallible<PullConsumer> {
    let config = pull::Config {
        durable_name: Some("worker".to_owned()),
        max_ack_pending: 10_000,
        ..pull::Config::default()
    };
    Ok(stream.create_consumer(config).await?)
}

/// Pulls and acknowledges every message.
async fn consume(js: &Context) -> Fallible<Duration> {
    let stream = create_stream(js, RetentionPolicy::Limits).await?;
    fill(js, MESSAGES).await?;
    let consumer = create_worker_consumer(&stream).await?;
    let begun = Instant::now();
    let mut messages = consumer.stream().max_messages_per_batch(WINDOW).messages().await?;
    for n in 1..=MESSAGES {
        let message = messages.next().await.ok_or("no message")??;
        if n == MESSAGES {
            message.double_ack().await?;
        } else {
            message.ack().await?;
        }
    }
    Ok(begun.elapsed())
}

/// Delivers messages through a push consumer whose deliver subject has many subscribers.
async fn fan_out(url: &str, js: &Context) -> Fallible<Duration> {
    let stream = create_stream(js, RetentionPolicy::Limits).await?;
    fill(js, FAN_OUT).await?;
    let mut listeners = Vec::new();
    for _ in 0..SUBSCRIBERS {
        let client: Client = async_nats::connect(url).await?;
        let mut subscription = client.subscribe("to.everybody").await?;
        // The reply shows that the server has processed the subscription; "no responders" is enough.
        let _ = client.request("nobody", "".into()).await;
        listeners.push(tokio::spawn(async move {
            for _ in 0..FAN_OUT {
                subscription.next().await.ok_or("no message")?;
            }
            drop(client);
            Ok::<_, Box<dyn Error + Send + Sync>>(())
        }));
    }
    let begun = Instant::now();
    let config = push::Config {
        durable_name: Some("news".to_owned()),
        deliver_subject: "to.everybody".to_owned(),
        ack_policy: AckPolicy::None,
        ..push::Config::default()
    };
    js.create_consumer_on_stream(config, stream.cached_info().config.name.clone()).await?;
    for listener in listeners {
        listener.await??;
    }
    Ok(begun.elapsed())
}

/// Consumes a work queue with several workers, each with its own connection.
async fn work_queue(url: &str, js: &Context) -> Fallible<Duration> {
    let stream = create_stream(js, RetentionPolicy::WorkQueue).await?;
    fill(js, MESSAGES).await?;
    create_worker_consumer(&stream).await?;
    let mut workers = Vec::new();
    for _ in 0..WORKERS {
        let js = jetstream::new(async_nats::connect(url).await?);
        let consumer: PullConsumer = js.get_consumer_from_stream("worker", "BENCH").await?;
        workers.push(consumer);
    }
    let begun = Instant::now();
    let left = Arc::new(AtomicUsize::new(MESSAGES));
    let mut tasks = Vec::new();
    for consumer in workers {
        let left = Arc::clone(&left);
        tasks.push(tokio::spawn(async move {
            let mut messages =
                consumer.stream().max_messages_per_batch(WINDOW / WORKERS).messages().await?;
            let mut last = begun;
            while left.load(Ordering::Relaxed) > 0 {
                // The first to ask get the last messages; the others check again whether all is done.
                let next = tokio::time::timeout(POLL_TIMEOUT, messages.next()).await;
                let Ok(message) = next else { continue };
                message.ok_or("no message")??.ack().await?;
                left.fetch_sub(1, Ordering::Relaxed);
                last = Instant::now();
            }
            Ok::<_, Box<dyn Error + Send + Sync>>(last)
        }));
    }
    let mut last = begun;
    for task in tasks {
        last = last.max(task.await??);
    }
    Ok(last - begun)
}

async fn create_bucket(js: &Context) -> Fallible<kv::Store> {
    let config = kv::Config { bucket: "bench".to_owned(), ..kv::Config::default() };
    Ok(js.create_key_value(config).await?)
}

/// Puts a value and gets it, key after key.
async fn key_value(js: &Context) -> Fallible<Duration> {
    let bucket = create_bucket(js).await?;
    let value = bytes(PAYLOAD_BYTES);
    let begun = Instant::now();
    for n in 0..KEYS {
        let key = format!("key.{n}");
        bucket.put(&key, value.clone().into()).await?;
        bucket.get(&key).await?.ok_or("no value")?;
    }
    Ok(begun.elapsed())
}

/// Puts values until all watchers have them.
async fn watch(js: &Context) -> Fallible<Duration> {
    let bucket = create_bucket(js).await?;
    let mut watches = Vec::new();
    for _ in 0..WATCHES {
        watches.push(bucket.watch("key.*").await?);
    }
    let begun = Instant::now();
    // A bucket keeps only the last value of a key, and watchers may miss earlier ones: so each value has its
    // own key.
    for n in 0..CHANGES {
        bucket.put(format!("key.{n}"), bytes(PAYLOAD_BYTES).into()).await?;
    }
    for mut watch in watches {
        for _ in 0..CHANGES {
            watch.next().await.ok_or("no value")??;
        }
    }
    Ok(begun.elapsed())
}

async fn create_store(js: &Context) -> Fallible<ObjectStore> {
    let config =
        object_store::Config { bucket: "bench".to_owned(), ..object_store::Config::default() };
    Ok(js.create_object_store(config).await?)
}

/// Puts an object, chunk after chunk.
async fn object_put(js: &Context) -> Fallible<Duration> {
    let store = create_store(js).await?;
    let content = bytes(CHUNKS * CHUNK_BYTES);
    let begun = Instant::now();
    store.put("blob.bin", &mut content.as_slice()).await?;
    Ok(begun.elapsed())
}

/// Gets an object and checks its digest.
async fn object_get(js: &Context) -> Fallible<Duration> {
    let store = create_store(js).await?;
    let content = bytes(CHUNKS * CHUNK_BYTES);
    store.put("blob.bin", &mut content.as_slice()).await?;
    let begun = Instant::now();
    let mut got = Vec::new();
    store.get("blob.bin").await?.read_to_end(&mut got).await?;
    if got.len() != content.len() {
        return Err("not all of it came".into());
    }
    Ok(begun.elapsed())
}
