//! The entries of saved work in IndexedDB, and the contents of their files, each once under its digest.
//!
//! A transaction ends as soon as it has no request, so the functions here await nothing but its requests.

use std::sync::Arc;

use idb::builder::{IndexBuilder, ObjectStoreBuilder};
use idb::{Database, KeyPath, ObjectStore, TransactionMode};
use js_sys::{Array, Object, Reflect, Uint8Array};
use wasm_bindgen::{JsCast, JsValue};
use windtunnel_engine::client::object::File;
use windtunnel_player::saved::{Placement, SavedWork, StoredEntry};

const NAME: &str = "windtunnel";
const VERSION: u32 = 1;
/// The store of entries. Each is an object with the fields [`ID`], [`TEXT`] and [`DIGESTS`].
const ENTRIES: &str = "entries";
const ID: &str = "id";
const TEXT: &str = "text";
/// The field with the digests of an entry's files, and the index by them.
const DIGESTS: &str = "digests";
/// The store of contents. Each is a `Uint8Array`, because WebKit stores no `Blob` in a private window.
const FILES: &str = "files";

/// The browser's storage is full, turned off or broken.
#[derive(Debug)]
pub(super) struct Refused;

impl From<idb::Error> for Refused {
    fn from(_: idb::Error) -> Self {
        Self
    }
}

impl From<JsValue> for Refused {
    fn from(_: JsValue) -> Self {
        Self
    }
}

/// The stores, within one transaction.
struct Stores {
    entries: ObjectStore,
    files: ObjectStore,
}

/// Runs a transaction, and returns its result once it is committed. Each has a connection of its own, because
/// Safari loses those that stay open in the background.
async fn transact<T>(
    mode: TransactionMode,
    work: impl AsyncFnOnce(&Stores) -> Result<T, Refused>,
) -> Result<T, Refused> {
    let by_digest = IndexBuilder::new(DIGESTS.to_owned(), KeyPath::new_single(DIGESTS));
    let entries = ObjectStoreBuilder::new(ENTRIES).key_path(Some(KeyPath::new_single(ID)));
    let database = Database::builder(NAME)
        .version(VERSION)
        .add_object_store(entries.add_index(by_digest.multi_entry(true)))
        .add_object_store(ObjectStoreBuilder::new(FILES))
        .build()
        .await?;
    let transaction = database.transaction(&[ENTRIES, FILES], mode);
    // The connection stays until its transaction has ended.
    database.close();
    let transaction = transaction?;
    let stores = Stores {
        entries: transaction.object_store(ENTRIES)?,
        files: transaction.object_store(FILES)?,
    };
    let result = work(&stores).await;
    if result.is_err() {
        _ = transaction.abort();
    } else if transaction.await?.is_aborted() {
        return Err(Refused);
    }
    result
}

/// Returns all entries.
pub(super) async fn entries() -> Result<Vec<StoredEntry>, Refused> {
    transact(TransactionMode::ReadOnly, async |stores| {
        Ok(stores.entries.get_all(None, None)?.await?.iter().map(to_entry).collect())
    })
    .await
}

/// Returns the entry with this key.
pub(super) async fn entry(id: &str) -> Result<Option<StoredEntry>, Refused> {
    transact(TransactionMode::ReadOnly, async |stores| {
        Ok(stores.record(id).await?.as_ref().map(to_entry))
    })
    .await
}

/// Returns the contents with these digests, as files without names. Missing ones are left out.
pub(super) async fn contents(
    digests: impl Iterator<Item = &String>,
) -> Result<Vec<Arc<File>>, Refused> {
    transact(TransactionMode::ReadOnly, async |stores| {
        let mut files = Vec::new();
        for digest in digests {
            if let Some(value) = stores.files.get(JsValue::from(digest))?.await? {
                let bytes = value.dyn_into::<Uint8Array>()?.to_vec();
                files.push(Arc::new(File::new("", bytes.into(), digest.clone())));
            }
        }
        Ok(files)
    })
    .await
}

/// Stores a text with the files of `work`, under `id` or a key after it. `placement` decides by the entry
/// that a key has. Returns the key; none if nothing was stored.
pub(super) async fn put(
    mut id: String,
    text: &str,
    work: &SavedWork,
    placement: impl Fn(Option<&StoredEntry>) -> Placement,
    id_after: impl Fn(&str) -> String,
) -> Result<Option<String>, Refused> {
    transact(TransactionMode::ReadWrite, async |stores| {
        let replaced = loop {
            let record = stores.record(&id).await?;
            match placement(record.as_ref().map(to_entry).as_ref()) {
                Placement::Here => break record,
                Placement::Nowhere => return Ok(None),
                Placement::Elsewhere => id = id_after(&id),
            }
        };
        for file in &work.contents {
            stores.add_content(file).await?;
        }
        let record = Object::new();
        let digests: Array = work.files.keys().map(JsValue::from).collect();
        for (field, value) in [(ID, (&id).into()), (TEXT, text.into()), (DIGESTS, digests.into())] {
            Reflect::set(&record, &field.into(), &value)?;
        }
        stores.entries.put(&record, None)?.await?;
        stores.delete_unused_contents(replaced).await?;
        Ok(Some(id))
    })
    .await
}

/// Deletes an entry, and the contents that no other entry uses.
pub(super) async fn delete(id: &str) -> Result<(), Refused> {
    transact(TransactionMode::ReadWrite, async |stores| {
        let record = stores.record(id).await?;
        stores.entries.delete(JsValue::from(id))?.await?;
        stores.delete_unused_contents(record).await
    })
    .await
}

impl Stores {
    async fn record(&self, id: &str) -> Result<Option<JsValue>, Refused> {
        Ok(self.entries.get(JsValue::from(id))?.await?)
    }

    /// Stores the content of a file, unless it is there.
    async fn add_content(&self, file: &File) -> Result<(), Refused> {
        let digest = JsValue::from(&file.digest);
        if let Some(bytes) = &file.bytes
            && self.files.get_key(digest.clone())?.await?.is_none()
        {
            self.files.put(&Uint8Array::from(&bytes[..]), Some(&digest))?.await?;
        }
        Ok(())
    }

    /// Deletes the contents of a record that was deleted or replaced, unless an entry uses them.
    async fn delete_unused_contents(&self, former: Option<JsValue>) -> Result<(), Refused> {
        let Some(former) = former else { return Ok(()) };
        let users = self.entries.index(DIGESTS)?;
        let digests = Reflect::get(&former, &DIGESTS.into())?.dyn_into::<Array>();
        for digest in digests.unwrap_or_default() {
            if users.get_key(digest.clone())?.await?.is_none() {
                self.files.delete(digest)?.await?;
            }
        }
        Ok(())
    }
}

fn to_entry(record: &JsValue) -> StoredEntry {
    let field = |name: &str| Reflect::get(record, &name.into()).ok()?.as_string();
    StoredEntry::new(field(ID).unwrap_or_default(), field(TEXT).unwrap_or_default())
}
