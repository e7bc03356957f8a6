//! An object store: each object is a row of chunks and a meta message; one upload was interrupted.

use windtunnel_engine::client::object::{BucketConfig, Content, ObjectMeta, Op, OpKind};
use windtunnel_engine::client::{Call, Draft};

use super::{Role, Topology, client, console_call};

/// The ID of the interrupted upload.
const INTERRUPTED_UPLOAD: &str = "Q7xCmP0vTn2RkYw5uLd9Ze";

/// Returns a store with three replicas: a drawing, a note, and the chunks of an interrupted upload.
pub fn object_store() -> Topology {
    const CLUSTER: &str = "us-east";
    let mut topology = Topology::single(CLUSTER, &["n1", "n2", "n3"]);
    topology.clients = vec![client("cli", CLUSTER, "n2", Role::Console)];
    let config = BucketConfig { replicas: Some(3), ..BucketConfig::default() };
    let add = Op { config: Some(Box::new(config)), ..Op::new(OpKind::Add, "assets") };
    topology.setup = vec![console_call(Call::Object(Box::new(add)))];
    let objects = [
        (
            "logo.svg",
            "Three waves",
            "<svg viewBox=\"0 0 24 24\"><path d=\"M2 6q5-4 10 0t10 0M2 12q5-4 10 0t10 0\" fill=\"none\" \
             stroke=\"teal\"/><path d=\"M2 18q5-4 10 0t10 0\" fill=\"none\" stroke=\"tomato\"/></svg>\n",
        ),
        ("motd.txt", "", "Store files as messages.\n"),
    ];
    for (name, description, text) in objects {
        // Chunks of 64 bytes, so that a small drawing has three of them.
        let meta = ObjectMeta {
            description: Some(description.to_owned()).filter(|text| !text.is_empty()),
            max_chunk_size: Some(64),
            ..ObjectMeta::default()
        };
        let put = Op::put("assets", name, Content::Text(text.into()));
        let put = Op { meta: Some(Box::new(meta)), ..put };
        topology.setup.push(console_call(Call::Object(Box::new(put))));
    }
    for text in ["0".repeat(64), "1".repeat(64)] {
        let subject = format!("$O.assets.C.{INTERRUPTED_UPLOAD}");
        let message = Draft { subject, text, ..Draft::default() };
        topology.setup.push(console_call(Call::JsPublish {
            message,
            count: 1,
            retries: 0,
            timeout: None,
        }));
    }
    topology
}
