//! The language of all code on the page, kept in the browser's local storage if there is one.

use codee::string::FromToStringCodec;
use leptos::prelude::*;
use leptos_use_storage::{UseStorageOptions, use_local_storage_with_options};

use windtunnel_samples::Language;

const KEY: &str = "windtunnel.v2.language";

/// The language that was chosen last, as a context.
#[derive(Clone, Copy)]
pub(crate) struct CodeLanguage {
    pub(crate) current: Signal<Language>,
    /// Changes the language and stores the choice.
    pub(crate) choose: WriteSignal<Language>,
}

impl CodeLanguage {
    /// Reads the stored choice. Other tabs and frames that are open already keep theirs.
    pub(crate) fn new() -> Self {
        let options = UseStorageOptions::default().listen_to_storage_changes(false);
        let (current, choose, _) =
            use_local_storage_with_options::<_, FromToStringCodec>(KEY, options);
        Self { current, choose }
    }
}
