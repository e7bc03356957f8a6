//! The way back from *Export*: finds a design in a zip, a folder or a playground's file, and opens it.

use leptos::ev;
use leptos::prelude::*;
use leptos::task::spawn_local;
use leptos_use_event_listener::use_event_listener;
use windtunnel_export::{DesignFiles, OwnProgram, PLAYGROUND_FILE, PROGRAM_FOLDER};
use windtunnel_lesson::design_file::is_design;
use windtunnel_lesson::page;
use windtunnel_lesson::playground::EMPTY;
use windtunnel_player::PlayerCommand;
use windtunnel_player::saved::{ProgramDraft, ProgramDrafts};
use windtunnel_scorm::read_design_zip;

use crate::browser::read_file::{Listing, allow_drop, has_files, read_bytes, read_text};
use crate::browser::storage::Area;
use crate::browser::url_options::{UrlOptions, site_url};
use crate::state::drafts::{Drafts, NEW_DRAFT};
use crate::state::handle::PlayerHandle;
use crate::state::loader::Loader;
use crate::state::panels::Panels;
use crate::state::slices::pause;
use crate::widgets::dialog::Dialog;
use crate::widgets::translation::phrase;

/// The name in an export of the draft for a new program, which has none on the page.
const NEW_DRAFT_FILE: &str = "draft";
/// The most bytes of a zip that is searched for a design.
const MAX_ZIP_BYTES: f64 = 30_000_000.0;
/// How many folders may lie around a design. Some tools unpack a zip into a further folder with its name.
const MAX_DEPTH: usize = 2;
/// The key under which a tab carries a design from the start page to a playground.
const PASSED_ON_KEY: &str = "windtunnel.v2.dropped-design";

/// Opens the designs that the user drops or chooses.
#[derive(Clone, Copy)]
pub(crate) struct DesignOpener {
    /// None in an embed, whose content is its host's choice.
    loader: Option<Loader>,
    player: PlayerHandle,
    panels: Panels,
}

impl DesignOpener {
    /// Creates the opener of the page that has the calling component.
    pub(crate) fn new() -> Self {
        let options = UrlOptions::read();
        let loader = if options.embed || options.figure { None } else { use_context::<Loader>() };
        Self { loader, player: expect_context(), panels: expect_context() }
    }

    /// Returns whether this page opens designs.
    pub(crate) const fn is_available(self) -> bool {
        self.loader.is_some()
    }

    /// Opens the design among some files, or shows why that fails. Returns false if they have no design.
    pub(crate) async fn open_any(self, listing: &Listing) -> bool {
        self.try_open_any(listing).await.unwrap_or_else(|why| {
            self.player.dispatch(PlayerCommand::ShowNotice(why));
            true
        })
    }

    /// Opens the design that some files are meant to have, or shows why that fails.
    pub(crate) async fn open(self, listing: &Listing) {
        if self.is_available() && !self.open_any(listing).await {
            self.player.dispatch(PlayerCommand::ShowNotice(not_a_design()));
        }
    }

    /// Opens the design that was dropped on the start page, if there is one, or shows why that fails.
    pub(crate) fn open_passed_on(self) {
        let (Some(loader), Some((playground, drafts))) =
            (self.loader, Area::Tab.read(PASSED_ON_KEY))
        else {
            return;
        };
        Area::Tab.remove(PASSED_ON_KEY);
        spawn_local(async move {
            // A notice needs a stage, and the page's own content would replace the design.
            while loader.loading.get_untracked() {
                pause().await;
            }
            if let Err(why) = loader.open_design(playground, Some(drafts)).await {
                self.player.dispatch(PlayerCommand::ShowNotice(why));
            }
        });
    }

    async fn try_open_any(self, listing: &Listing) -> Result<bool, String> {
        let Some(loader) = self.loader else { return Ok(false) };
        let Some(DesignFiles { playground, programs }) = find(listing).await? else {
            return Ok(false);
        };
        // A dialog would cover the progress and the notices, and is about the design that is replaced.
        for dialog in [self.panels.export, self.panels.saved_work, self.panels.design_test] {
            dialog.set(false);
        }
        self.panels.regions.set(None);
        loader.open_design(playground, Some(unstarted(programs)?)).await?;
        Ok(true)
    }
}

/// Takes the drops on a page that has no stage, and opens their design in a playground.
#[component]
pub(crate) fn DesignDrop() -> impl IntoView {
    let open = RwSignal::new(false);
    let failure = RwSignal::new(String::new());
    let on_drop = move |event: web_sys::DragEvent| {
        if event.default_prevented() || !has_files(&event) {
            return;
        }
        let dropped = Listing::take_drop(&event);
        spawn_local(async move {
            if let Err(why) = pass_on(&dropped).await {
                failure.set(why);
                open.set(true);
            }
        });
    };
    let _ = use_event_listener(window(), ev::dragover, allow_drop);
    let _ = use_event_listener(window(), ev::drop, on_drop);
    view! {
        <Dialog open id="design-drop-title" title="Open a design" class="help">
            <p>{move || phrase(failure.get())}</p>
        </Dialog>
    }
}

/// Goes to the playground that opens the design among some files. The error is a sentence.
async fn pass_on(listing: &Listing) -> Result<(), String> {
    let DesignFiles { playground, programs } = find(listing).await?.ok_or_else(not_a_design)?;
    let stored = Area::Tab.write(PASSED_ON_KEY, &(playground, unstarted(programs)?));
    stored.map_err(|_| "The design cannot be opened from this page. Drop it on a playground.")?;
    _ = window().location().assign(&(site_url() + &page::for_lesson(EMPTY)));
    Ok(())
}

/// Returns the code that the user has written in the tab *Program*.
pub(crate) fn own_programs(drafts: Drafts) -> Vec<OwnProgram> {
    let own = drafts.save().all.into_iter().filter(|(_, draft)| !draft.is_sample);
    own.map(|(name, draft)| OwnProgram {
        name: if name == NEW_DRAFT { NEW_DRAFT_FILE.to_owned() } else { name },
        language: draft.language,
        code: draft.code,
    })
    .collect()
}

/// Returns programs as drafts, the first of which is in the editor. The error is a sentence.
fn unstarted(programs: Vec<OwnProgram>) -> Result<ProgramDrafts, String> {
    let mut drafts = ProgramDrafts::default();
    for OwnProgram { name, language, code } in programs {
        let name = if name == NEW_DRAFT_FILE { NEW_DRAFT.to_owned() } else { name };
        // Files in two languages may have one name.
        drafts.set_aside(&name, &[]);
        drafts.all.insert(name, ProgramDraft { code, language, ..ProgramDraft::default() });
    }
    drafts.current = drafts.all.keys().next().cloned();
    drafts.check_size().map_err(not_opened)?;
    Ok(drafts)
}

/// Returns the design among some files, if there is one. The error is a sentence.
async fn find(listing: &Listing) -> Result<Option<DesignFiles>, String> {
    if let ([file], []) = (&listing.files[..], &listing.folders[..]) {
        return in_file(file).await;
    }
    let mut inner = None;
    for _ in 0..=MAX_DEPTH {
        let here = inner.as_ref().unwrap_or(listing);
        if let Some(file) = here.files.iter().find(|file| file.name() == PLAYGROUND_FILE) {
            return with_programs(file, here).await;
        }
        let ([], [folder]) = (&here.files[..], &here.folders[..]) else { break };
        inner = Some(Listing::of_folder(folder).await?);
    }
    Ok(None)
}

/// Returns the design in a zip or in a playground's file, which may have been renamed.
async fn in_file(file: &web_sys::File) -> Result<Option<DesignFiles>, String> {
    let name = file.name().to_lowercase();
    match name.rsplit('.').next() {
        Some("zip") if file.size() <= MAX_ZIP_BYTES => {
            read_design_zip(&read_bytes(file).await.map_err(not_opened)?).map_err(not_opened)
        }
        Some("md") => with_programs(file, &Listing::default()).await,
        _ => Ok(None),
    }
}

/// Returns the design in a playground's file, with the programs in the folder beside that.
async fn with_programs(
    file: &web_sys::File,
    beside: &Listing,
) -> Result<Option<DesignFiles>, String> {
    let mut room = DesignFiles::MAX_BYTES as f64 - file.size();
    let text = if room >= 0.0 { read_text(file).await.ok() } else { None };
    let Some(playground) = text.filter(|text| is_design(text)) else { return Ok(None) };
    let mut programs = Vec::new();
    if let Some(folder) = beside.folders.iter().find(|it| it.name() == PROGRAM_FOLDER) {
        for file in Listing::of_folder(folder).await?.files {
            let Some(program) = OwnProgram::for_file(&file.name()) else { continue };
            room -= file.size();
            if room < 0.0 {
                let limit = DesignFiles::MAX_BYTES / 1_000_000;
                return Err(not_opened(format!("its files are larger than {limit} MB")));
            }
            let code = read_text(&file).await;
            let code = code.map_err(|why| format!("{} was not opened: {why}.", file.name()))?;
            programs.push(OwnProgram { code, ..program });
        }
    }
    Ok(Some(DesignFiles { playground, programs }))
}

fn not_a_design() -> String {
    format!(
        "That is not a design. Use the zip from Export, its folder, or its file {PLAYGROUND_FILE}."
    )
}

fn not_opened(why: impl std::fmt::Display) -> String {
    format!("The design cannot be opened: {why}.")
}
