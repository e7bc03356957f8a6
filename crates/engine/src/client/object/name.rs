//! The names in an object store: the stream of a bucket, the subjects of chunks and metas.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE;

/// Returns the stream of a bucket.
pub fn stream(bucket: &str) -> String {
    format!("OBJ_{bucket}")
}

/// Returns the bucket of a stream, if it belongs to an object store.
pub fn bucket_of(stream: &str) -> Option<&str> {
    stream.strip_prefix("OBJ_").filter(|bucket| !bucket.is_empty())
}

/// Returns the subjects of a bucket's stream: its chunks, its metas.
pub fn subjects(bucket: &str) -> [String; 2] {
    [format!("$O.{bucket}.C.>"), metas(bucket)]
}

/// Returns the pattern for all metas of a bucket.
pub fn metas(bucket: &str) -> String {
    format!("$O.{bucket}.M.>")
}

/// Returns the subject of all chunks of an upload, which has its own id.
pub fn chunks(bucket: &str, nuid: &str) -> String {
    format!("$O.{bucket}.C.{nuid}")
}

/// Returns the subject of an object's meta. The object's name may contain anything, so it is encoded in
/// base64.
pub fn meta(bucket: &str, name: &str) -> String {
    format!("$O.{bucket}.M.{}", URL_SAFE.encode(name))
}

/// Returns the name of an object from the last token of its meta subject.
pub(crate) fn decode(token: &str) -> Option<String> {
    String::from_utf8(URL_SAFE.decode(token).ok()?).ok()
}

/// Checks whether this can be the name of a bucket.
///
/// # Errors
/// The text says which names are valid.
pub(crate) fn check_bucket(bucket: &str) -> Result<(), String> {
    let good = |c: char| c.is_ascii_alphanumeric() || matches!(c, '_' | '-');
    if !bucket.is_empty() && bucket.chars().all(good) {
        return Ok(());
    }
    Err(format!("invalid object-store name: use only A–Z, a–z, 0–9, _ and -, not {bucket:?}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_become_the_subjects_of_the_reference() {
        assert_eq!(meta("assets", "hello.txt"), "$O.assets.M.aGVsbG8udHh0");
        assert_eq!(meta("assets", "big.bin"), "$O.assets.M.YmlnLmJpbg==");
        assert_eq!(meta("assets", "logo.png"), "$O.assets.M.bG9nby5wbmc=");
        assert_eq!(subjects("assets"), ["$O.assets.C.>", "$O.assets.M.>"]);
        assert_eq!(stream("assets"), "OBJ_assets");
        assert_eq!(bucket_of("OBJ_assets"), Some("assets"));
        assert_eq!((bucket_of("OBJ_"), bucket_of("KV_a")), (None, None));
    }

    #[test]
    fn a_bucket_has_a_simple_name() {
        assert_eq!(check_bucket("My_store-2"), Ok(()));
        for bad in ["", "a.b", "a b", "ü", "a/b", ">"] {
            assert!(check_bucket(bad).is_err(), "{bad}");
        }
    }
}
