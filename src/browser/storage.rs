//! Web Storage, for work that must not be lost silently: a write reports failure. The signals of
//! `use_storage` write later, so the caller would not learn of it.
//!
//! The host of a frame can ask for its state, and can move it. So a frame has keys of its own for each host,
//! and never sees what the user has made elsewhere.

use codee::string::JsonSerdeCodec;
use codee::{Decoder, Encoder};
use js_sys::Promise;
use leptos::task::spawn_local;
use leptos_use_storage::StorageType;
use serde::Serialize;
use serde::de::DeserializeOwned;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;
use web_sys::Storage;
use windtunnel_player::saved::SaveError;

use super::dom::root_attribute;
use super::url_options::is_framed;

/// The key under which a tab notes that it has asked for persistent storage.
const HAS_ASKED_KEY: &str = "windtunnel.v2.asked-to-persist";

// Both fail on a page that does not come over HTTPS or from localhost.
#[wasm_bindgen(js_namespace = ["navigator", "storage"])]
extern "C" {
    #[wasm_bindgen(catch)]
    fn persist() -> Result<Promise, JsValue>;

    #[wasm_bindgen(catch)]
    fn persisted() -> Result<Promise, JsValue>;
}

/// Asks the browser not to delete the site's data by itself. Firefox passes the question on to the user, so
/// a tab asks only once, and a frame never.
pub(crate) fn request_persistence() {
    if is_framed() || Area::Tab.read_text(HAS_ASKED_KEY).is_some() {
        return;
    }
    if Area::Tab.write(HAS_ASKED_KEY, &true).is_ok() {
        spawn_local(async { _ = resolves_to_true(persist()).await });
    }
}

/// Returns whether the browser has agreed not to delete the site's data by itself.
pub(crate) async fn is_persistent() -> bool {
    resolves_to_true(persisted()).await
}

async fn resolves_to_true(promise: Result<Promise, JsValue>) -> bool {
    let Ok(promise) = promise else { return false };
    JsFuture::from(promise).await.is_ok_and(|answer| answer.is_truthy())
}

/// Returns the key under which this page stores something.
pub(crate) fn scoped_key(key: &str) -> String {
    if !is_framed() {
        return key.to_owned();
    }
    // `src/js/host.js` has put the host's origin there.
    format!("windtunnel.v2.frame {} {key}", root_attribute("data-host").unwrap_or_default())
}

/// One of the two kinds of storage.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Area {
    /// `sessionStorage`, which belongs to this tab and ends with it.
    Tab,
    /// `localStorage`, which all tabs share.
    Browser,
}

impl Area {
    /// Returns the value under a key. Returns `None` if it is missing or cannot be parsed.
    pub(crate) fn read<T: DeserializeOwned>(self, key: &str) -> Option<T> {
        JsonSerdeCodec::decode(&self.read_text(key)?).ok()
    }

    /// Returns the text under a key, without parsing it.
    pub(crate) fn read_text(self, key: &str) -> Option<String> {
        self.storage()?.get_item(&scoped_key(key)).ok()?
    }

    /// Stores a value as JSON. If that fails, the old value stays.
    pub(crate) fn write(self, key: &str, value: &impl Serialize) -> Result<(), SaveError> {
        let json = JsonSerdeCodec::encode(value).map_err(|_| SaveError::Storage)?;
        let storage = self.storage().ok_or(SaveError::Storage)?;
        storage.set_item(&scoped_key(key), &json).map_err(|_| SaveError::Storage)
    }

    /// Removes the value under a key.
    pub(crate) fn remove(self, key: &str) {
        if let Some(storage) = self.storage() {
            let _ = storage.remove_item(&scoped_key(key));
        }
    }

    /// Returns the rest of each key that begins with a prefix.
    pub(crate) fn keys_after(self, prefix: &str) -> Vec<String> {
        let Some(storage) = self.storage() else { return Vec::new() };
        let prefix = scoped_key(prefix);
        let keys = (0..storage.length().unwrap_or(0)).filter_map(|n| storage.key(n).ok()?);
        keys.filter_map(|key| Some(key.strip_prefix(&prefix)?.to_owned())).collect()
    }

    /// Returns whether the browser lets the page use it.
    pub(crate) fn is_available(self) -> bool {
        self.storage().is_some()
    }

    fn storage(self) -> Option<Storage> {
        let storage = match self {
            Self::Tab => StorageType::Session,
            Self::Browser => StorageType::Local,
        };
        storage.into_storage().ok().flatten()
    }
}
