//! Reads the zip of a package that is to be replaced, so that its next version keeps its identifiers and its
//! lessons in any browser. Versions 2.1 and 2.2 wrote no description, so theirs is read from their pages.

use std::io::{Cursor, Read};

use windtunnel_lesson::index::{self, CHALLENGE_FOLDER, TALK_FOLDER};
use windtunnel_lesson::{identity, playground};
use zip::ZipArchive;

use crate::package::{Package, PackedLesson, Reporting};
use crate::{DESCRIPTION, MANIFEST, pages};

/// The most bytes that are read of one file in the zip.
const MAX_FILE_BYTES: u64 = 2_000_000;
/// The most lessons that are read.
const MAX_LESSONS: usize = 200;

/// The contents of a package's zip.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ReplacedPackage {
    /// Its description.
    pub package: Package,
    /// The texts of the author's own lessons in it.
    pub texts: Vec<String>,
}

struct Files<'a>(ZipArchive<Cursor<&'a [u8]>>);

impl ReplacedPackage {
    /// Reads a zip.
    ///
    /// # Errors
    /// A clause that says that it is no package of ours.
    pub fn read(zip: &[u8]) -> Result<Self, &'static str> {
        let mut files =
            Files(ZipArchive::new(Cursor::new(zip)).map_err(|_| "it is not a zip file")?);
        let read = match files.text(DESCRIPTION) {
            Some(json) => files.read_described(&json),
            None => files.read_undescribed(),
        };
        read.ok_or("it is not a SCORM package from Windtunnel")
    }
}

impl Files<'_> {
    fn text(&mut self, path: &str) -> Option<String> {
        let mut text = String::new();
        self.0.by_name(path).ok()?.take(MAX_FILE_BYTES).read_to_string(&mut text).ok()?;
        Some(text)
    }

    /// Returns the text of the author's own lesson with this name in the package.
    fn own_text(&mut self, name: &str) -> Option<String> {
        between(&self.text(&pages::own_page(name))?, r#"<meta name="lesson" content=""#, "\"")
    }

    fn read_described(&mut self, json: &str) -> Option<ReplacedPackage> {
        let package: Package = serde_json::from_str(json).ok()?;
        if package.lessons.len() > MAX_LESSONS {
            return None;
        }
        let names = package.lessons.iter().map(|lesson| package.name_of(&lesson.file));
        let texts = names.filter_map(|name| self.own_text(&name)).collect();
        Some(ReplacedPackage { package, texts })
    }

    fn read_undescribed(&mut self) -> Option<ReplacedPackage> {
        let manifest = self.text(MANIFEST)?;
        let mut lessons: Vec<PackedLesson> = Vec::new();
        let mut texts = Vec::new();
        for name in (1..=MAX_LESSONS).map(|number| number.to_string()) {
            let Some(launch) = self.text(&pages::launch_file(&name)) else { break };
            let file = match self.own_text(&name) {
                None => published_file(&between(&launch, "\"site/", ".html")?)?,
                Some(mut text) => {
                    // Two lessons could have one title, and now need an identity each.
                    if lessons.iter().any(|earlier| earlier.file == identity::file(&text)) {
                        let id = format!("{name}-{}", identity::id(&text));
                        text = identity::with_value(&text, "id", Some(&id));
                    }
                    let file = identity::file(&text);
                    texts.push(text);
                    file
                }
            };
            lessons.push(PackedLesson { file, title: between(&launch, "<title>", "</title>")? });
        }
        if lessons.is_empty() {
            return None;
        }
        let has_course = self.0.index_for_name(pages::COURSE).is_some();
        let reporting = if has_course { Reporting::Combined } else { Reporting::PerLesson };
        let title = between(&manifest, "<title>", "</title>")?;
        let package = Package {
            identifier: between(&manifest, r#"<manifest identifier=""#, "\"")?,
            ..Package::first(&title, lessons, reporting, &[])
        };
        Some(ReplacedPackage { package, texts })
    }
}

/// Returns the file of a published lesson, given the name of its page without `.html`.
fn published_file(page: &str) -> Option<String> {
    let (kind, name) = page.split_once('-')?;
    let folder = match kind {
        "lesson" => "",
        "challenge" => CHALLENGE_FOLDER,
        "talk" => TALK_FOLDER,
        "playground" => playground::FOLDER,
        _ => return None,
    };
    let file = format!("{folder}{name}.md");
    (folder == playground::FOLDER || index::is_file_name(&file)).then_some(file)
}

/// Returns the text between two markers of a page that this crate has written, which escapes only four signs.
fn between(markup: &str, before: &str, after: &str) -> Option<String> {
    let (text, _) = markup.split_once(before)?.1.split_once(after)?;
    Some(
        text.replace("&lt;", "<")
            .replace("&gt;", ">")
            .replace("&quot;", "\"")
            .replace("&amp;", "&"),
    )
}
