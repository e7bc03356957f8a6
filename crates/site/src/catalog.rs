//! The lessons, challenges, talks, playgrounds and figures that are published with the site.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use anyhow::{Context, Result, anyhow};
use windtunnel_lesson::index::{self, CHALLENGE_FOLDER, LessonSummary, TALK_FOLDER};
use windtunnel_lesson::playground::{self, FIGURE_FOLDER, PublishedPlayground};
use windtunnel_lesson::{Lesson, page};

/// The five lists, each in its order.
pub(crate) struct Catalog {
    folder: PathBuf,
    pub(crate) lessons: Vec<LessonSummary>,
    pub(crate) challenges: Vec<LessonSummary>,
    pub(crate) talks: Vec<LessonSummary>,
    pub(crate) playgrounds: Vec<Arc<Lesson>>,
    pub(crate) figures: Vec<Arc<Lesson>>,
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
        let parse = |it: PublishedPlayground| Lesson::parse(it.file, it.text).map(Arc::new);
        let playgrounds = playground::ALL.into_iter().map(parse).collect::<Result<_, _>>()?;
        let figures = read_figures(folder)?;
        Ok(Self { folder: folder.to_owned(), lessons, challenges, talks, playgrounds, figures })
    }

    /// Returns the lesson, challenge or talk with this name.
    pub(crate) fn entry(&self, name: &str) -> Option<&LessonSummary> {
        let mut all = self.lessons.iter().chain(&self.challenges).chain(&self.talks);
        all.find(|entry| page::name(&entry.file) == name)
    }

    /// Returns the figure with this file.
    pub(crate) fn figure(&self, file: &str) -> Result<&Arc<Lesson>> {
        self.figures.iter().find(|it| *it.file == *file).context("there is no such figure")
    }

    /// Reads the text of a lesson, a talk or a figure.
    pub(crate) fn text(&self, file: &str) -> Result<String> {
        text(&self.folder, file)
    }

    /// Reads the Markdown of a chapter or of the tour.
    pub(crate) fn article(&self, name: &str) -> Result<String> {
        read(&self.folder.join(format!("chapters/{name}.md")))
    }

    /// Reads a lesson or a talk.
    pub(crate) fn lesson(&self, entry: &LessonSummary) -> Result<Arc<Lesson>> {
        Ok(Arc::new(Lesson::parse(&entry.file, &text(&self.folder, &entry.file)?)?))
    }
}

/// Reads all figures, in the order of their names.
fn read_figures(folder: &Path) -> Result<Vec<Arc<Lesson>>> {
    let mut files = Vec::new();
    for entry in fs::read_dir(folder.join(FIGURE_FOLDER))? {
        let name = entry?.file_name().to_string_lossy().into_owned();
        if name.ends_with(".md") {
            files.push(format!("{FIGURE_FOLDER}{name}"));
        }
    }
    files.sort();
    files.iter().map(|file| Ok(Arc::new(Lesson::parse(file, &text(folder, file)?)?))).collect()
}

fn text(folder: &Path, file: &str) -> Result<String> {
    read(&folder.join(index::path(file)))
}

/// Reads a text file.
pub(crate) fn read(path: &Path) -> Result<String> {
    let text = fs::read(path).and_then(|bytes| windtunnel_text::decode(&bytes));
    text.with_context(|| format!("cannot read {}", path.display()))
}
