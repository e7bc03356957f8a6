//! Sentences for the use of object stores by applications.

use windtunnel_engine::client::Upload;
use windtunnel_engine::client::object::{Content, ObjectError, ObjectResult, Op, OpKind};
use windtunnel_model::caption_builder::CaptionBuilder;
use windtunnel_model::traffic_class::Class;
use windtunnel_query::format::size;
use windtunnel_text::count;

/// Adds the description of a call, to follow the client's name: " puts logo.png into store assets".
pub(crate) fn describe(out: CaptionBuilder, op: &Op) -> CaptionBuilder {
    let store = |out: CaptionBuilder| out.code(&op.bucket);
    let object = |out: CaptionBuilder| store(out.code(&op.name).text(" in object store "));
    match op.act {
        OpKind::Add => store(out.text(" creates object store ")),
        OpKind::Remove => store(out.text(" deletes object store ")),
        OpKind::Status => store(out.text(" checks the status of object store ")),
        OpKind::Seal => store(out.text(" seals object store ")).text(": it can no longer change"),
        OpKind::Put => {
            let bytes = op.content.as_ref().map_or(0, Content::size);
            store(out.text(" puts ").code(&op.name).text(" into object store "))
                .text(&format!(": {}", size(bytes)))
        }
        OpKind::Get => object(out.text(" gets ")),
        OpKind::Info => object(out.text(" reads the metadata for ")),
        OpKind::List => store(out.text(" lists object store ")),
        OpKind::Watch => store(out.text(" watches object store ")),
        OpKind::Delete => object(out.text(" deletes ")),
        OpKind::Update if op.new_name() != op.name => {
            object(out.text(" renames ")).text(" to ").code(op.new_name())
        }
        OpKind::Update => object(out.text(" changes the description of ")),
        OpKind::Link => {
            let out = object(out.text(" creates link ")).text(" to ");
            match &op.link {
                Some(link) if link.name.is_empty() => out.text("all of store ").code(&link.bucket),
                Some(link) => out.code(&link.name).text(" in ").code(&link.bucket),
                None => out.text("nothing"),
            }
        }
    }
}

/// Adds the description of an upload, to follow the client's name.
pub(crate) fn describe_upload(out: CaptionBuilder, upload: &Upload) -> CaptionBuilder {
    let out = out.text(&format!(" publishes {} in chunks on ", size(upload.content.size())));
    out.code(&upload.subject).text(if upload.at_once {
        ", all at once, followed by the metadata"
    } else {
        ", each after the ack for the previous chunk"
    })
}

/// Adds the result of a call, to follow the client's name.
pub(crate) fn ended(
    out: CaptionBuilder,
    result: &Result<ObjectResult, ObjectError>,
) -> CaptionBuilder {
    match result {
        Ok(ObjectResult::Downloaded(got)) if !got.chunks.is_empty() => out
            .class(Class::ControlReply)
            .text(&format!(
                " gets {}, and the digest matches: ",
                size_and_chunks(got.info.size, got.info.chunks)
            ))
            .code(got.info.digest.as_deref().unwrap_or_default()),
        Ok(done) => {
            out.class(Class::ControlReply).text(" gets the reply: ").text(&result_text(done))
        }
        Err(ObjectError::DigestMismatch { expected, found }) => out
            .fault()
            .text(" gets corrupt data: the digest should be ")
            .code(expected)
            .text(" but is ")
            .code(found),
        Err(why) => out.fault().text(" gets an error: ").code(&why.to_string()),
    }
}

/// Describes the result of a call to an object store in a few words, such as "it is deleted".
pub fn result_text(done: &ObjectResult) -> String {
    match done {
        ObjectResult::Bucket(info) => {
            format!("the store holds {}", count(info.state.messages, "message"))
        }
        ObjectResult::Stored(info) => match info.link() {
            Some(_) => "the link is stored".to_owned(),
            None => format!("stored {}", size_and_chunks(info.size, info.chunks)),
        },
        ObjectResult::Info(info, _) if info.deleted => "it is deleted".to_owned(),
        ObjectResult::Info(info, _) => size_and_chunks(info.size, info.chunks),
        ObjectResult::Downloaded(got) => size_and_chunks(got.info.size, got.info.chunks),
        ObjectResult::List(metas) => count(metas.len() as u64, "object"),
        ObjectResult::Gone => "it is gone".to_owned(),
    }
}

fn size_and_chunks(bytes: u64, chunks: u64) -> String {
    format!("{} in {}", size(bytes), count(chunks, "chunk"))
}
