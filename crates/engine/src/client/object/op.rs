//! The operations on object stores, as data.

use serde::{Deserialize, Serialize};

use crate::client::Dialect;
use crate::nats::go_json::is_default;

use super::content::{Content, MAX_SIZE};
use super::{BucketConfig, CHUNK_SIZE, Link, ObjectMeta, name};

/// The kinds of operations on object stores.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum OpKind {
    /// Create a bucket.
    Add,
    /// Delete a bucket with all its objects.
    Remove,
    /// Get a bucket's state.
    #[default]
    Status,
    /// Make a bucket read-only, permanently.
    Seal,
    /// Put an object.
    Put,
    /// Get an object, and check its digest.
    Get,
    /// Read the meta of an object.
    Info,
    /// List all metas.
    List,
    /// List all metas, and continue with new ones.
    Watch,
    /// Delete an object.
    Delete,
    /// Change an object's meta, or rename it.
    Update,
    /// Create a link to an object or a bucket. nats-py has no links: these are nats.go's messages.
    Link,
}

/// An operation on an object store. Fields that its kind does not need are ignored.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Op {
    /// The kind of operation.
    pub act: OpKind,
    /// The object store's name, without the `OBJ_` of its stream.
    pub bucket: String,
    /// The object.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub name: String,
    /// The description of an object that is put or changed. In an update, its name, if any, becomes the
    /// object's new name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub meta: Option<Box<ObjectMeta>>,
    /// The content to put.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub content: Option<Content>,
    /// The target of a link.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub link: Option<Link>,
    /// The configuration of a bucket to create.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub config: Option<Box<BucketConfig>>,
    /// True to include a deleted object, which has no content.
    #[serde(default, skip_serializing_if = "is_default")]
    pub show_deleted: bool,
    /// True if lists and watches leave out deleted objects. By default nats-py includes them, the CLI does
    /// not.
    #[serde(default, skip_serializing_if = "is_default")]
    pub ignore_deletes: bool,
    /// True if a watch starts with all stored metas instead of the last of each object; these are the same,
    /// as each meta replaces the previous one.
    #[serde(default, skip_serializing_if = "is_default")]
    pub history: bool,
    /// True if a watch delivers new changes only.
    #[serde(default, skip_serializing_if = "is_default")]
    pub updates: bool,
    /// True if the caller has already looked up the bucket.
    #[serde(default, skip_serializing_if = "is_default")]
    pub bound: bool,
    /// The library to behave like.
    #[serde(default, skip_serializing_if = "is_default")]
    pub dialect: Dialect,
    /// The JetStream domain of the bucket.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub domain: Option<String>,
}

impl Op {
    /// Creates an operation on a bucket, for nats-py.
    pub fn new(act: OpKind, bucket: &str) -> Self {
        Self { act, bucket: bucket.to_owned(), ..Self::default() }
    }

    /// Creates an operation on an object, for nats-py.
    pub fn object(act: OpKind, bucket: &str, name: &str) -> Self {
        Self { name: name.to_owned(), ..Self::new(act, bucket) }
    }

    /// Creates an operation that puts an object, for nats-py.
    pub fn put(bucket: &str, name: &str, content: Content) -> Self {
        Self { content: Some(content), ..Self::object(OpKind::Put, bucket, name) }
    }

    /// Returns whether it runs until it is cancelled.
    pub fn runs_until_cancelled(&self) -> bool {
        self.act == OpKind::Watch
    }

    /// Returns the object's name after the operation.
    pub fn new_name(&self) -> &str {
        let name = self.meta.as_ref().map(|meta| meta.name.as_str());
        name.filter(|name| !name.is_empty()).unwrap_or(&self.name)
    }

    /// Returns the chunk size in bytes for an object to put.
    pub fn chunk_size(&self) -> u32 {
        let size = self.meta.as_ref().and_then(|meta| meta.max_chunk_size);
        // Go's client treats 0 as the default.
        size.filter(|size| *size > 0 || self.dialect == Dialect::Python).unwrap_or(CHUNK_SIZE)
    }

    /// Checks whether it is valid.
    ///
    /// # Errors
    /// The text says what is wrong, and what would be right.
    pub(in crate::client) fn check(&self) -> Result<(), String> {
        name::check_bucket(&self.bucket)?;
        match self.act {
            OpKind::Add => self.config.iter().try_for_each(|config| config.check(self.dialect)),
            OpKind::Put
            | OpKind::Get
            | OpKind::Info
            | OpKind::Delete
            | OpKind::Update
            | OpKind::Link
                if self.name.is_empty() =>
            {
                Err("name is required".to_owned())
            }
            OpKind::Put if self.chunk_size() == 0 => {
                Err("a chunk must be at least one byte".to_owned())
            }
            OpKind::Put
                if self.content.as_ref().is_some_and(|content| content.size() > MAX_SIZE) =>
            {
                let max_mib = MAX_SIZE >> 20;
                Err(format!("objects are limited to {max_mib} MiB here"))
            }
            OpKind::Link => match &self.link {
                Some(link) => name::check_bucket(&link.bucket),
                None => Err("a link must point to an object or a bucket".to_owned()),
            },
            _ => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_op_is_read_as_it_is_written() {
        for rest in [
            r#""act":"add","bucket":"b","config":{"description":"d","ttl":5,"max_bytes":6,"storage":"memory","replicas":3,"cluster":"c","tags":["t"],"compression":true,"metadata":{"k":"v"}},"dialect":"go""#,
            r#""act":"status","bucket":"b","dialect":"go","domain":"hub""#,
            r#""act":"put","bucket":"b","name":"n","meta":{"description":"d","headers":[["A","b"]],"metadata":{"k":"v"},"max_chunk_size":9},"content":{"generated":7}"#,
            r#""act":"get","bucket":"b","name":"n","show_deleted":true"#,
            r#""act":"watch","bucket":"b","ignore_deletes":true,"history":true,"updates":true,"bound":true"#,
            r#""act":"update","bucket":"b","name":"n","meta":{"name":"m"}"#,
            r#""act":"link","bucket":"b","name":"n","link":{"bucket":"c","name":"m"}"#,
        ] {
            let text = format!("{{{rest}}}");
            let op: Op = serde_json::from_str(&text).expect(&text);
            assert_eq!(serde_json::to_string(&op).unwrap(), text);
            assert_eq!(op.check(), Ok(()));
        }
        for wrong in [r#"{"bucket":"b"}"#, r#"{"act":"eat","bucket":"b"}"#] {
            assert!(serde_json::from_str::<Op>(wrong).is_err(), "{wrong}");
        }
    }

    #[test]
    fn invalid_object_operations_are_refused() {
        let mut no_chunk = Op::put("b", "n", Content::default());
        let meta = ObjectMeta { max_chunk_size: Some(0), ..ObjectMeta::default() };
        no_chunk.meta = Some(meta.into());
        let huge = Content::Generated { size: MAX_SIZE + 1, seed: 0 };
        let config = BucketConfig { compression: true, ..BucketConfig::default() };
        let add = Op { config: Some(config.into()), ..Op::new(OpKind::Add, "b") };
        for (op, expected) in [
            (add, "unexpected keyword argument 'compression'"),
            (Op::new(OpKind::Status, "a.b"), "object-store name"),
            (Op::put("b", "", Content::default()), "name is required"),
            (no_chunk, "at least one byte"),
            (Op::put("b", "n", huge), "64 MiB"),
            (Op::object(OpKind::Link, "b", "n"), "must point to"),
        ] {
            let why = op.check().expect_err(expected);
            assert!(why.contains(expected), "{why}");
        }
    }
}
