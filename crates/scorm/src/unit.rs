//! A lesson of a course, and the files of the site that it needs.

use windtunnel_engine::client::user_program::Language;
use windtunnel_lesson::{Lesson, index, page};

use crate::package::Package;
use crate::pages;

/// The site's folder with the editor and the runtimes.
pub(crate) const PROGRAMS: &str = "programs/";

/// The large part of [`PROGRAMS`] that only Python needs.
const PYTHON: &str = "programs/python/";

/// A lesson of a course.
#[derive(Debug, Clone)]
pub struct Unit {
    /// The lesson.
    pub lesson: Lesson,
    /// The text of an author's own lesson; `None` for a lesson that is published with the site.
    pub markdown: Option<String>,
}

impl Unit {
    /// Returns the page of the site that shows it.
    pub(crate) fn site_page(&self) -> String {
        if self.markdown.is_some() {
            page::EMBED.to_owned()
        } else {
            page::for_lesson(&self.lesson.file)
        }
    }

    /// Returns the path of that page in a package.
    pub(crate) fn packed_page(&self, package: &Package) -> String {
        if self.markdown.is_some() {
            pages::own_page(&package.name_of(&self.lesson.file))
        } else {
            format!("site/{}", self.site_page())
        }
    }

    /// Returns the languages of its `program` blocks.
    pub(crate) fn languages(&self) -> Vec<Language> {
        self.lesson.items().filter_map(|(_, item)| Some(item.part.exercise()?.language)).collect()
    }

    /// Returns the files of the site that its page needs, and other lessons may not.
    pub(crate) fn files(&self, listed: &str) -> Vec<String> {
        let languages = self.languages();
        let runtimes = listed.lines().filter(|path| {
            if path.starts_with(PYTHON) {
                languages.contains(&Language::Python)
            } else {
                path.starts_with(PROGRAMS) && !languages.is_empty()
            }
        });
        let source = self.markdown.is_none().then(|| index::served_path(&self.lesson.file));
        runtimes.map(str::to_owned).chain(source).collect()
    }
}
