//! The pages of a package: those that launch one lesson or all, and a list of them for a static host.

use maud::{DOCTYPE, Html, html};

use crate::package::{Package, record_key};
use crate::unit::Unit;

/// The script in which the owner of a copy for figures lists the origins of other sites.
pub(crate) const ALLOWED_HOSTS: &str = "allowed-hosts.js";

/// The launch page of all lessons together.
pub(crate) const COURSE: &str = "course.html";

/// The option that leaves out the tab *Program*, and with it the *Run* of samples.
const PANELS_WITHOUT_PROGRAM: &str = "&panels=results,sequence,wire,console,legend";

/// Returns the path of the launch page of the lesson with this name in its package.
pub(crate) fn launch_file(name: &str) -> String {
    format!("launch-{name}.html")
}

/// Returns the path of the page that plays the author's own lesson with this name in its package.
pub(crate) fn own_page(name: &str) -> String {
    format!("site/own-{name}.html")
}

/// Returns a page of the site that plays only its own content, or this lesson. A package lies on a school's
/// domain, where no link or message may put a stranger's text. `src/js/host.js` reads what is added.
pub fn restrict_page(page: &str, markdown: Option<&str>) -> String {
    let lesson = html! { @if let Some(text) = markdown { meta name="lesson" content=(text); } };
    let page = page.replacen("<html", "<html data-package", 1);
    page.replacen("</head>", &format!("{}</head>", lesson.into_string()), 1)
}

/// Returns a page of the site for the copy that has only the files for figures. That lies on an author's
/// domain, so it takes content only from the pages of some origins. `src/js/boot.js` reads what is added.
pub fn restrict_to_hosts(page: &str) -> String {
    let page = page.replacen("<html", "<html data-figures-only", 1);
    page.replacen("<script", &format!(r#"<script src="{ALLOWED_HOSTS}"></script><script"#), 1)
}

/// Returns the page that frames one lesson, as an item of its own.
pub(crate) fn launch(package: &Package, unit: &Unit) -> String {
    let file = unit.lesson.file.to_string();
    launch_page(package, &unit.lesson.title, std::slice::from_ref(unit), &[file])
}

/// Returns the page that frames one lesson after the other.
pub(crate) fn course(package: &Package, units: &[Unit]) -> String {
    launch_page(package, &package.title, units, &package.first_lessons)
}

/// Returns a launch page. `launch.js` shows its menu if it has several lessons. `by_position` has the files
/// of the lessons to which a record from version 2.2 or earlier refers.
fn launch_page(package: &Package, title: &str, units: &[Unit], by_position: &[String]) -> String {
    let by_position: Vec<String> = by_position.iter().map(|file| record_key(file)).collect();
    let body = html! {
        main .launch {
            h1 { (title) }
            noscript { p { "This lesson needs JavaScript. Enable it, then open the lesson again." } }
            p #notice role="alert" hidden {}
            p #back hidden { a href="index.html" { "All lessons" } }
            nav #course aria-label="Lessons" hidden {
                select #lessons aria-label="Lesson" data-by-position=(by_position.join(" ")) {
                    @for unit in units {
                        option value=(frame_address(package, unit)) data-key=(record_key(&unit.lesson.file)) {
                            (unit.lesson.title)
                        }
                    }
                }
                span #progress role="status" {}
                button #next type="button" hidden { "Next lesson" }
            }
            iframe #lesson title=(title) allow="fullscreen; clipboard-write" {}
        }
        script src="record.js" {}
        script src="launch.js" {}
    };
    document(title, &body)
}

fn frame_address(package: &Package, unit: &Unit) -> String {
    let panels = if unit.languages().is_empty() { PANELS_WITHOUT_PROGRAM } else { "" };
    format!("{}?embed=1{panels}", unit.packed_page(package))
}

/// Returns the list of lessons. Its links tell `launch.js` that no platform is to be expected.
pub(crate) fn index(package: &Package, units: &[Unit]) -> String {
    let title = &package.title;
    let body = html! {
        main .contents {
            h1 { (title) }
            ol {
                @for Unit { lesson, .. } in units {
                    @let page = launch_file(&package.name_of(&lesson.file));
                    li { a href={ (page) "#site" } { (lesson.title) } p { (lesson.summary) } }
                }
            }
        }
    };
    document(title, &body)
}

fn document(title: &str, body: &Html) -> String {
    let page = html! {
        (DOCTYPE)
        html lang="en" {
            head {
                meta charset="utf-8";
                meta name="viewport" content="width=device-width, initial-scale=1";
                meta name="color-scheme" content="light dark";
                title { (title) }
                link rel="stylesheet" href="launch.css";
            }
            body { (body) }
        }
    };
    page.into_string()
}
