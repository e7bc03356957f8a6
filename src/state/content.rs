//! The content that an address, a tab, a host or saved work asks the page to show. `loader` opens it.

use std::sync::Arc;

use windtunnel_authoring::lesson_editor::Drafts;
use windtunnel_engine::world::{ClientSpec, Role, Topology};
use windtunnel_lesson::saved_run::SavedRun;
use windtunnel_lesson::third_party::{Audience, Finding};
use windtunnel_lesson::{Lesson, playground};
use windtunnel_player::host::{HostContent, PreparedContent};
use windtunnel_player::saved::{SavedWork, StoredEntry};
use windtunnel_player::{LessonStart, SessionSource};

use super::review::Reviewer;
use super::{catalog, work_store};
use crate::browser::dom::root_attribute;
use crate::browser::storage::Area;
use crate::browser::url_options::UrlOptions;

/// The storage key of the editor's drafts.
pub(crate) const DRAFTS_KEY: &str = "windtunnel.v2.drafts";

/// Returns the editor's drafts in this browser.
pub(crate) fn stored_drafts() -> Drafts {
    Area::Browser.read_text(DRAFTS_KEY).map(|json| Drafts::from_json(&json)).unwrap_or_default()
}

/// A third-party lesson that was opened.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct ThirdParty {
    pub(crate) text: String,
    /// The errors that the review has found in the lesson.
    pub(crate) errors: Vec<Finding>,
    pub(crate) supplier: Supplier,
}

/// The way by which a third-party lesson has arrived.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Supplier {
    /// A link, which anyone can make. The lesson must not pass for one of ours.
    Link,
    /// The page around the frame, whose own content it is.
    Host,
    /// The editor in this browser, which has the same text as a draft.
    Editor,
}

/// The state in which content opens.
pub(super) enum Start {
    /// The page has just loaded. A reload restores it, and a lesson goes on where the learner is.
    Visit,
    /// The beginning, or the moment of a link. One of our playgrounds is as this tab has left it.
    Switch,
    /// The state of this work.
    Work(Box<SavedWork>),
}

/// Something to open.
pub(super) struct OpenTarget {
    pub(super) content: PreparedContent,
    pub(super) supplier: Supplier,
    pub(super) start: Start,
    /// The relative address that the page gets, if that changes.
    pub(super) address: Option<String>,
}

/// The files of an [`OpenTarget`], fetched and checked.
#[derive(Default)]
pub(super) struct Fetched {
    /// Its lesson or playground, if it has one.
    pub(super) lesson: Option<Arc<Lesson>>,
    pub(super) third_party: Option<ThirdParty>,
}

impl OpenTarget {
    /// Creates a target that leaves the address as it is.
    pub(super) const fn new(content: PreparedContent, start: Start) -> Self {
        Self { content, supplier: Supplier::Link, start, address: None }
    }

    /// Returns what an address names. The error is a sentence.
    pub(super) async fn from_address(options: &UrlOptions) -> Result<Self, String> {
        let content = if let Some(fragment) = &options.markdown {
            let run = options.state.as_ref().map(|text| format!("&s={text}")).unwrap_or_default();
            HostContent::Link(format!("{fragment}{run}")).prepare()?
        } else if let Some(text) = &options.state {
            HostContent::Link(text.clone()).prepare()?
        } else if let Some(id) = &options.resume {
            return Self::from_work(work_to_resume(id).await?);
        } else if let Some(name) = &options.lesson {
            HostContent::Lesson(name.clone()).prepare()?
        } else if root_attribute("data-start-page").is_some() {
            // `boot.js` shows the still of this playground in place of the start page.
            PreparedContent::File(playground::ALL[0].file.to_owned())
        } else {
            PreparedContent::World(blank_world())
        };
        Ok(Self::new(content, Start::Visit))
    }

    /// Returns the target that continues some work on its own page. The error is a sentence.
    pub(super) fn from_work(work: SavedWork) -> Result<Self, String> {
        let content = work.content().map_err(not_restored)?;
        let address = Some(SavedWork::address(&content));
        Ok(Self { address, ..Self::new(content, Start::Work(Box::new(work))) })
    }

    /// Returns the file of our lesson or playground that it shows, if any.
    pub(super) fn file(&self) -> Option<&str> {
        match &self.content {
            PreparedContent::File(file) => Some(file),
            PreparedContent::Link(link, _) => Some(&link.place.as_ref()?.file),
            PreparedContent::Markdown(..)
            | PreparedContent::LessonLink { .. }
            | PreparedContent::World(_) => None,
        }
    }

    /// Returns its share link, if it is one.
    pub(super) fn link(&self) -> Option<&SavedRun> {
        match &self.content {
            PreparedContent::Link(run, _) | PreparedContent::LessonLink { run, .. } => Some(run),
            PreparedContent::File(_)
            | PreparedContent::Markdown(..)
            | PreparedContent::World(_) => None,
        }
    }

    /// Fetches our lesson, or checks a third party's. The error is a sentence.
    pub(super) async fn fetch(&self, reviewer: Reviewer) -> Result<Fetched, String> {
        if let Some(text) = self.content.markdown() {
            let verdict = reviewer.review(text, Audience::Learner).await;
            let verdict =
                verdict.map_err(|_| "You stopped the check, so the file was not opened.")?;
            let errors = verdict.errors().cloned().collect();
            let is_draft = stored_drafts().contains(text);
            let supplier = if is_draft { Supplier::Editor } else { self.supplier };
            let third_party = ThirdParty { text: text.to_owned(), errors, supplier };
            return Ok(Fetched { lesson: Some(verdict.lesson?), third_party: Some(third_party) });
        }
        let Some(file) = self.file() else { return Ok(Fetched::default()) };
        Ok(Fetched { lesson: Some(Arc::new(catalog::lesson(file).await?)), third_party: None })
    }

    /// Returns the source that opens it without saved work. Our lessons open at the step with this index.
    pub(super) fn source(&self, lesson: Option<Arc<Lesson>>, step: usize) -> SessionSource {
        match (self.content.clone(), lesson) {
            (
                PreparedContent::Link(run, _) | PreparedContent::LessonLink { run, .. },
                Some(lesson),
            ) => SessionSource::Lesson(lesson, LessonStart::Link(*run)),
            (PreparedContent::Markdown(_, step), Some(lesson)) => {
                let last = lesson.steps.len().saturating_sub(1);
                SessionSource::Lesson(lesson, LessonStart::Step(step.min(last)))
            }
            (_, Some(lesson)) => SessionSource::Lesson(lesson, LessonStart::Step(step)),
            (PreparedContent::Link(link, _), None) => SessionSource::Link(*link),
            (PreparedContent::World(topology), None) => SessionSource::World(topology),
            (_, None) => SessionSource::World(blank_world()),
        }
    }

    /// Returns the word for it in an error.
    pub(super) const fn noun(&self) -> &'static str {
        match self.content {
            PreparedContent::File(_) => "lesson",
            PreparedContent::Markdown(..) => "file",
            PreparedContent::World(_) => "simulation",
            PreparedContent::Link(..) | PreparedContent::LessonLink { .. } => "link",
        }
    }
}

/// Returns the world of a page whose content has yet to arrive: one server, and a console.
pub(crate) fn blank_world() -> Box<Topology> {
    let mut topology = Topology::single("us-east", &["n1"]);
    topology.clients.push(ClientSpec::new("cli", "us-east", Role::Console));
    Box::new(topology)
}

/// Returns the address that continues some work in this browser.
pub(crate) fn resume_address(work: &SavedWork) -> String {
    format!("?resume={}", work.stamp.as_ref().map_or("", |stamp| &stamp.id))
}

/// Returns the work with an id, or the last session if the id is empty. The error is a sentence.
async fn work_to_resume(id: &str) -> Result<SavedWork, String> {
    let mut entries = work_store::entries().await;
    entries.retain(|entry| id.is_empty() || entry.id == id);
    let readable: Vec<_> = entries.iter().filter_map(|entry| entry.work.clone().ok()).collect();
    SavedWork::last(&readable).cloned().ok_or_else(|| {
        match entries.first().and_then(StoredEntry::problem) {
            Some(why) => {
                format!(
                    "{} You can download it under Saved work on the start page.",
                    not_restored(why)
                )
            }
            None => "There is no saved work here.".to_owned(),
        }
    })
}

/// Returns the sentence for work that cannot be restored.
pub(super) fn not_restored(why: impl std::fmt::Display) -> String {
    format!("Your saved work cannot be restored: {why}.")
}
