//! Sentences for the use of object stores by applications.

use crate::client::Upload;
use crate::client::object::{Content, ObjectError, ObjectResult, Op, OpKind};
use crate::view::base::format::{count, size};
use crate::view::base::traffic_class::Class;
use crate::view::model::caption_builder::Say;

/// Adds the description of a call, to follow the client's name: " puts logo.png into store assets".
pub(super) fn describe(say: Say, op: &Op) -> Say {
    let store = |say: Say| say.code(&op.bucket);
    let object = |say: Say| store(say.code(&op.name).text(" of object store "));
    match op.act {
        OpKind::Add => store(say.text(" creates object store ")),
        OpKind::Remove => store(say.text(" deletes object store ")),
        OpKind::Status => store(say.text(" looks at object store ")),
        OpKind::Seal => store(say.text(" seals object store ")).text(": it can no longer change"),
        OpKind::Put => {
            let whole = op.content.as_ref().map_or(0, Content::size);
            store(say.text(" puts ").code(&op.name).text(" into object store "))
                .text(&format!(": {}", size(whole)))
        }
        OpKind::Get => object(say.text(" gets ")),
        OpKind::Info => object(say.text(" reads the meta message of ")),
        OpKind::List => store(say.text(" lists object store ")),
        OpKind::Watch => store(say.text(" watches object store ")),
        OpKind::Delete => object(say.text(" deletes ")),
        OpKind::Update if op.new_name() != op.name => {
            object(say.text(" renames ")).text(" to ").code(op.new_name())
        }
        OpKind::Update => object(say.text(" changes the description of ")),
        OpKind::Link => {
            let say = object(say.text(" creates link ")).text(" to ");
            match &op.link {
                Some(link) if link.name.is_empty() => say.text("all of store ").code(&link.bucket),
                Some(link) => say.code(&link.name).text(" in ").code(&link.bucket),
                None => say.text("nothing"),
            }
        }
    }
}

/// Adds the description of an upload, to follow the client's name.
pub(super) fn describe_upload(say: Say, upload: &Upload) -> Say {
    let say = say.text(&format!(" publishes {} in chunks on ", size(upload.content.size())));
    say.code(&upload.subject).text(if upload.at_once {
        ", all at once, then the meta message"
    } else {
        ", each after the ack for the one before"
    })
}

/// Adds the result of a call, to follow the client's name.
pub(super) fn ended(say: Say, result: &Result<ObjectResult, ObjectError>) -> Say {
    match result {
        Ok(ObjectResult::Downloaded(got)) if !got.chunks.is_empty() => say
            .class(Class::ControlReply)
            .text(&format!(
                " gets {}, and the digest matches: ",
                whole(got.info.size, got.info.chunks)
            ))
            .code(got.info.digest.as_deref().unwrap_or_default()),
        Ok(done) => say.class(Class::ControlReply).text(" gets the answer: ").text(&text(done)),
        Err(ObjectError::DigestMismatch { expected, found }) => say
            .fault()
            .text(" gets the wrong bytes: the digest should be ")
            .code(expected)
            .text(", but is ")
            .code(found),
        Err(why) => say.fault().text(" gets an error: ").code(&why.to_string()),
    }
}

/// Returns the result of a call in a few words.
pub fn outcome(result: &Result<ObjectResult, ObjectError>) -> String {
    match result {
        Ok(done) => text(done),
        Err(why) => why.to_string(),
    }
}

fn text(done: &ObjectResult) -> String {
    match done {
        ObjectResult::Bucket(info) => {
            format!("the store has {}", count(info.state.messages, "message"))
        }
        ObjectResult::Stored(info) => match info.link() {
            Some(_) => "the link is stored".to_owned(),
            None => format!("stored: {}", whole(info.size, info.chunks)),
        },
        ObjectResult::Info(info, _) if info.deleted => "it is deleted".to_owned(),
        ObjectResult::Info(info, _) => whole(info.size, info.chunks),
        ObjectResult::Downloaded(got) => whole(got.info.size, got.info.chunks),
        ObjectResult::List(metas) => count(metas.len() as u64, "object"),
        ObjectResult::Gone => "it is gone".to_owned(),
    }
}

fn whole(bytes: u64, chunks: u64) -> String {
    format!("{} in {}", size(bytes), count(chunks, "chunk"))
}
