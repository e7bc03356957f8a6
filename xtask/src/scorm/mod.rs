//! `cargo xtask scorm`: packs lessons as a SCORM 1.2 course. The package holds a launch page for each lesson,
//! and the part of the built site that these pages frame. `launch.js` talks to the learning platform.

mod manifest;

use std::collections::BTreeMap;
use std::fs;
use std::io::{Cursor, Write};
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, bail, ensure};
use clap::Args;
use zip::ZipWriter;
use zip::write::SimpleFileOptions;

use self::manifest::escape;
use crate::util::root;

/// The site's page for a lesson that has none of its own.
const EMBED_PAGE: &str = "embed.html";
/// The option that leaves out the tab *Program*, and with it the *Run* of samples.
const PANELS_WITHOUT_PROGRAM: &str = "&panels=results,sequence,wire,console,legend";

/// The contents of files, by their path in the package.
type Files = BTreeMap<String, Vec<u8>>;

/// The arguments of `cargo xtask scorm`.
#[derive(Args)]
pub(crate) struct ScormArgs {
    /// Names of published lessons, such as 3-a-worker-dies, or Markdown files of your own
    #[arg(required = true, value_name = "LESSON")]
    lessons: Vec<String>,
    /// The zip file to write
    #[arg(long, short, value_name = "FILE", default_value = "windtunnel-scorm.zip")]
    output: PathBuf,
    /// The course's title [default: that of its only lesson, or "NATS JetStream"]
    #[arg(long)]
    title: Option<String>,
    /// The built site, or the unpacked zip of a release [default: dist/]
    #[arg(long, env = "DIST", value_name = "FOLDER")]
    site: Option<PathBuf>,
}

/// A lesson of the course. SCORM calls it a sharable content object.
struct Sco {
    title: String,
    /// The page of the site that shows it.
    page: String,
    /// The text of an author's own lesson, which the launch page passes in.
    markdown: Option<String>,
    /// The files that only this lesson needs.
    files: Files,
}

impl Sco {
    /// Reads a Markdown file if the argument ends in `.md`, and otherwise a lesson of the site.
    fn read(site: &Path, argument: &str) -> Result<Self> {
        if Path::new(argument).extension().is_some_and(|extension| extension == "md") {
            let text = fs::read_to_string(argument)
                .with_context(|| format!("{argument} cannot be read"))?;
            let title = title_of(argument, &text)?;
            let page = EMBED_PAGE.to_owned();
            let files = copy(site, runtime_files(site, &text)?.iter().chain([&page]))?;
            return Ok(Self { title, files, page, markdown: Some(text) });
        }
        let page = format!("lesson-{argument}.html");
        let source = format!("lessons/{argument}.md");
        if !site.join(&page).is_file() {
            let mut names: Vec<String> = (file_names(site)?.iter())
                .filter_map(|name| name.strip_prefix("lesson-")?.strip_suffix(".html"))
                .map(str::to_owned)
                .collect();
            names.sort_by_key(|name| name.split('-').next()?.parse::<u32>().ok());
            let names = names.join("\n  ");
            bail!("there is no lesson {argument:?}. Name a file *.md, or one of these:\n  {names}");
        }
        let text = fs::read_to_string(site.join(&source))?;
        let files = copy(site, runtime_files(site, &text)?.iter().chain([&page, &source]))?;
        Ok(Self { title: title_of(&source, &text)?, files, page, markdown: None })
    }

    fn launch_page(&self) -> String {
        let markdown = self.markdown.as_deref().map(escape).unwrap_or_default();
        let has_runtimes = self.files.keys().any(|path| path.starts_with("site/programs/"));
        let panels = if has_runtimes { "" } else { PANELS_WITHOUT_PROGRAM };
        format!(
            include_str!("launch.html"),
            title = escape(&self.title),
            page = escape(&self.page),
            options = escape(&format!("embed=1{panels}")),
            markdown = markdown,
        )
    }
}

/// Writes the package.
pub(crate) fn run(args: &ScormArgs) -> Result<()> {
    let site = args.site.clone().unwrap_or_else(|| root().join("dist"));
    let files = package(&site, &args.lessons, args.title.as_deref())?;
    let mut zip = ZipWriter::new(Cursor::new(Vec::new()));
    for (path, bytes) in &files {
        zip.start_file(path, SimpleFileOptions::default())?;
        zip.write_all(bytes)?;
    }
    let bytes = zip.finish()?.into_inner();
    let output = args.output.display();
    fs::write(&args.output, &bytes).with_context(|| format!("{output} cannot be written"))?;
    println!("Wrote {output} ({} kB). Upload it as a SCORM 1.2 package.", bytes.len() / 1000);
    Ok(())
}

fn package(site: &Path, lessons: &[String], title: Option<&str>) -> Result<Files> {
    ensure!(
        site.join(EMBED_PAGE).is_file(),
        "{} is no built site. Run `cargo xtask build`, or name an unpacked release with --site",
        site.display()
    );
    let scos = lessons.iter().map(|name| Sco::read(site, name)).collect::<Result<Vec<_>>>()?;
    let title =
        title.unwrap_or(if let [only] = &scos[..] { &only.title } else { "NATS JetStream" });

    let mut files = shared_files(site)?;
    let shared: Vec<String> = files.keys().cloned().collect();
    let mut items = Vec::new();
    for (sco, number) in scos.iter().zip(1..) {
        let launch = format!("launch-{number}.html");
        files.insert(launch.clone(), sco.launch_page().into_bytes());
        files.extend(sco.files.clone());
        let files = sco.files.keys().cloned().collect();
        items.push(manifest::Item { title: &sco.title, launch, files });
    }
    files
        .insert("imsmanifest.xml".to_owned(), manifest::write(title, &items, &shared).into_bytes());
    Ok(files)
}

/// Returns the files that all lessons need: the engine, and the scripts, styles and fonts that a page loads.
fn shared_files(site: &Path) -> Result<Files> {
    let html = fs::read_to_string(site.join(EMBED_PAGE))?;
    let mut names = file_names(site)?;
    // The page links to them as "./NAME". The service worker is not among them: an embed needs none.
    names.retain(|name| {
        [".css", ".js", ".wasm"].iter().any(|end| name.ends_with(end))
            && html.contains(&format!("\"./{name}\""))
    });
    names.push("lessons/index.json".to_owned());
    names.extend(paths_below(site, "fonts").context("the site has no fonts")?);
    let mut files = copy(site, &names)?;
    for (name, text) in [
        ("launch.css", include_str!("launch.css")),
        ("launch.js", include_str!("launch.js")),
        ("LICENSE.txt", include_str!("../../../LICENSE")),
    ] {
        files.insert(name.to_owned(), text.into());
    }
    Ok(files)
}

/// Returns the files of the site's folder `programs` if a lesson has a `program` block, and otherwise none.
fn runtime_files(site: &Path, lesson: &str) -> Result<Vec<String>> {
    let mut fences = lesson.lines().filter_map(|line| line.trim_start().strip_prefix("```"));
    if !fences.any(|info| info.trim_start_matches('`').split_whitespace().next() == Some("program"))
    {
        return Ok(Vec::new());
    }
    paths_below(site, "programs").context("a lesson has a program, but the site has no runtimes")
}

/// Returns the paths of all files below a folder of the site.
fn paths_below(site: &Path, folder: &str) -> Result<Vec<String>> {
    let mut paths = Vec::new();
    for name in file_names(&site.join(folder))? {
        let path = format!("{folder}/{name}");
        if site.join(&path).is_dir() {
            paths.extend(paths_below(site, &path)?);
        } else {
            paths.push(path);
        }
    }
    Ok(paths)
}

/// Reads files of the site, for the package's folder `site`.
fn copy<'a>(site: &Path, names: impl IntoIterator<Item = &'a String>) -> Result<Files> {
    let read = |name: &String| {
        let bytes = fs::read(site.join(name)).with_context(|| format!("the site lacks {name}"))?;
        Ok((format!("site/{name}"), bytes))
    };
    names.into_iter().map(read).collect()
}

fn file_names(folder: &Path) -> Result<Vec<String>> {
    let entries = fs::read_dir(folder)?;
    entries.map(|entry| Ok(entry?.file_name().to_string_lossy().into_owned())).collect()
}

/// Returns the title in a lesson's front matter.
fn title_of(file: &str, text: &str) -> Result<String> {
    let mut lines = text.trim_start_matches('\u{feff}').lines().map(str::trim_end);
    let has_front_matter = lines.next() == Some("---");
    let title =
        lines.take_while(|line| *line != "---").find_map(|line| line.strip_prefix("title:"));
    let title = title.map(str::trim).filter(|title| has_front_matter && !title.is_empty());
    title.map(str::to_owned).with_context(|| {
        format!("{file} is no lesson: it must begin with a line `---` and a line `title: …`")
    })
}

#[cfg(test)]
mod tests {
    use xshell::{Shell, TempDir};

    use super::*;

    fn site() -> TempDir {
        let sh = Shell::new().unwrap();
        let site = sh.create_temp_dir().unwrap();
        let page = r#"<script src="./boot-1.js"> <meta content="./a.wasm" data-worker="sw.js">"#;
        for (name, text) in [
            ("embed.html", page),
            ("lesson-2-two.html", page),
            ("lesson-10-ten.html", page),
            ("lessons/2-two.md", "---\ntitle: Q&A <two>\n---\n"),
            ("lessons/10-ten.md", "---\ntitle: Ten\n---\n```program python\n```\n"),
            ("programs/sandbox.js", ""),
            ("programs/python/worker.js", ""),
            ("lessons/index.json", "[]"),
            ("own.md", "---\r\ntitle: Mine\r\n---\r\n\"><script>"),
            ("boot-1.js", ""),
            ("a.wasm", ""),
            ("fonts/inter.woff2", ""),
            ("embed.js", ""),
            ("sw.js", ""),
        ] {
            sh.write_file(site.path().join(name), text).unwrap();
        }
        site
    }

    fn text(files: &Files, path: &str) -> String {
        String::from_utf8(files[path].clone()).unwrap()
    }

    #[test]
    fn a_package_holds_only_what_its_lessons_load_and_its_manifest_lists_all() {
        let files = package(site().path(), &["2-two".to_owned()], None).unwrap();
        let of_site: Vec<_> = files.keys().filter_map(|path| path.strip_prefix("site/")).collect();
        assert_eq!(
            of_site,
            [
                "a.wasm",
                "boot-1.js",
                "fonts/inter.woff2",
                "lesson-2-two.html",
                "lessons/2-two.md",
                "lessons/index.json",
            ]
        );
        let manifest = text(&files, "imsmanifest.xml");
        for path in files.keys().filter(|path| *path != "imsmanifest.xml") {
            assert!(manifest.contains(&format!("<file href=\"{path}\"/>")), "{path}");
        }
        assert_eq!(manifest.matches("<title>Q&amp;A &lt;two&gt;</title>").count(), 2);
    }

    #[test]
    fn a_lesson_with_a_program_brings_the_runtimes() {
        let files = package(site().path(), &["10-ten".to_owned()], None).unwrap();
        let runtimes: Vec<_> =
            files.keys().filter_map(|path| path.strip_prefix("site/programs/")).collect();
        assert_eq!(runtimes, ["python/worker.js", "sandbox.js"]);
        assert!(!text(&files, "launch-1.html").contains("panels="));
    }

    #[test]
    fn nothing_in_an_own_lesson_becomes_html() {
        let site = site();
        let own = site.path().join("own.md").display().to_string();
        let page = text(&package(site.path(), &[own], None).unwrap(), "launch-1.html");
        assert!(page.contains("<title>Mine</title>"), "{page}");
        assert!(page.contains("&quot;&gt;&lt;script&gt;\""), "{page}");
    }

    #[test]
    fn an_error_says_what_would_be_right() {
        let site = site();
        let error = |site: &Path, name: &str| {
            package(site, &[name.to_owned()], None).unwrap_err().to_string()
        };
        assert!(error(site.path(), "2").ends_with("\n  2-two\n  10-ten"));
        assert!(error(&site.path().join("lessons"), "2-two").contains("cargo xtask build"));
        assert!(title_of("a.md", "\n---\ntitle: The page would refuse it").is_err());
        assert!(title_of("a.md", "# Notes\ntitle: no").is_err());
        assert!(title_of("a.md", "---\nseed: 1\n---\ntitle: no").is_err());
    }
}
