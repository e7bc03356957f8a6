//! The lessons, challenges, talks and playgrounds that are published with the site.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use anyhow::{Context, Result, anyhow};
use windtunnel_lesson::index::{self, CHALLENGE_FOLDER, LessonSummary, TALK_FOLDER};
use windtunnel_lesson::playground::{self, Published};
use windtunnel_lesson::{Lesson, page};

/// The four lists, each in its order.
pub(crate) struct Catalog {
    folder: PathBuf,
    pub(crate) lessons: Vec<LessonSummary>,
    pub(crate) challenges: Vec<LessonSummary>,
    pub(crate) talks: Vec<LessonSummary>,
    pub(crate) playgrounds: Vec<Arc<Lesson>>,
}

impl Catalog {
    /// Reads the lists of the site in a folder.
    pub(crate) fn read(folder: &Path) -> Result<Self> {
        let list = |file: &str| {
            index::read(&text(folder, file)?).map_err(|why| anyhow!("{}: {why}", index::path(file)))
        };
        let lessons = list("index.json")?;
        let challenges = list(&format!("{CHALLENGE_FOLDER}index.json"))?;
        let talks = list(&format!("{TALK_FOLDER}index.json"))?;
        let parse = |it: Published| Lesson::parse(it.file, it.text).map(Arc::new);
        let playgrounds = playground::published().map(parse).collect::<Result<_, _>>()?;
        Ok(Self { folder: folder.to_owned(), lessons, challenges, talks, playgrounds })
    }

    /// Returns the lessons and challenges to which a playground links, in its order.
    pub(crate) fn linked_by(&self, playground: &Lesson) -> impl Iterator<Item = &LessonSummary> {
        let all = || self.lessons.iter().chain(&self.challenges);
        playground
            .lessons
            .iter()
            .filter_map(move |name| all().find(|it| page::name(&it.file) == name))
    }

    /// Reads a lesson or a talk.
    pub(crate) fn lesson(&self, entry: &LessonSummary) -> Result<Arc<Lesson>> {
        Ok(Arc::new(Lesson::parse(&entry.file, &text(&self.folder, &entry.file)?)?))
    }
}

fn text(folder: &Path, file: &str) -> Result<String> {
    let path = index::path(file);
    fs::read_to_string(folder.join(&path)).with_context(|| format!("cannot read {path}"))
}
