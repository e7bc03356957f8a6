//! The dialog *Export*: the design on the stage as files for real servers, to download or to copy.

use leptos::prelude::*;
use windtunnel_export::{DEFAULT_PORT, ExportFile, OwnProgram, files, playground};
use windtunnel_lesson::saved_run::link;
use windtunnel_scorm::FileContent;

use super::zip::{DOWNLOAD, Zip, download_button};
use crate::browser::url_options::site_url;
use crate::state::drafts::{Drafts, NEW_DRAFT};
use crate::state::handle::PlayerHandle;
use crate::widgets::copy_field::CopyField;
use crate::widgets::dialog::Dialog;

/// The name of the zip, and of the folder in it.
const FOLDER: &str = "nats-design";
/// The number of a file's lines that are visible at once.
const ROWS: u32 = 12;

#[component]
pub(crate) fn ExportDialog(open: RwSignal<bool>) -> impl IntoView {
    view! {
        <Dialog open id="export-title" title="Export" class="help export">
            <Show when=move || open.get()><ExportedFiles/></Show>
        </Dialog>
    }
}

/// The files of the design at the moment at which the dialog is opened.
#[component]
fn ExportedFiles() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let drafts = own_programs(expect_context::<Drafts>());
    let (all, markdown) =
        player.query(|it| (files(it.world(), &drafts, DEFAULT_PORT), playground(it.world())));
    let editor = format!("{}?write=playground{}", site_url(), link::encode(&markdown, 0));
    let options =
        all.iter().map(|file| view! { <option>{file.path.clone()}</option> }).collect_view();
    let all = StoredValue::new(all);
    let chosen = RwSignal::new(0);
    let choose = move |event| {
        let path = event_target_value(&event);
        chosen.set(all.read_value().iter().position(|file| file.path == path).unwrap_or(0));
    };
    let text = Signal::derive(move || {
        all.read_value().get(chosen.get()).map(|file| file.text.clone()).unwrap_or_default()
    });
    let contents = move || {
        let in_folder =
            |ExportFile { path, text }| (format!("{FOLDER}/{path}"), FileContent::Text(text));
        let files = all.get_value().into_iter().map(in_folder).collect();
        async { Ok(Zip { name: format!("{FOLDER}.zip"), files }) }
    };
    view! {
        <p>
            "The servers, streams and durable consumers of this moment, for nats-server on your own machine. "
            "Messages, latency, accounts and TLS are left out. Unpack the zip, and run:"
        </p>
        <pre translate="no">"sh servers.sh start\nsh setup.sh"</pre>
        {download_button(DOWNLOAD, contents)}
        <label class="export__file">"File" <select translate="no" on:change=choose>{options}</select></label>
        <div translate="no"><CopyField text label="The file's text" rows=ROWS/></div>
        <p>
            <a href=editor target="_blank" rel="noopener">"Open the design in the editor"</a>
            ", as a playground for your course."
        </p>
    }
    .into_any()
}

/// Returns the code that the user has written in the tab *Program*.
fn own_programs(drafts: Drafts) -> Vec<OwnProgram> {
    let own = drafts.save().all.into_iter().filter(|(_, draft)| !draft.is_sample);
    own.map(|(name, draft)| OwnProgram {
        name: if name == NEW_DRAFT { "draft".to_owned() } else { name },
        language: draft.language,
        code: draft.code,
    })
    .collect()
}
