//! The pages of a package: one that launches each lesson, and a list of them for a static host.

use maud::{DOCTYPE, Markup, html};

use crate::unit::Unit;

/// The script in which the owner of a copy for figures lists the origins of other sites.
pub(crate) const ALLOWED_HOSTS: &str = "allowed-hosts.js";

/// The option that leaves out the tab *Program*, and with it the *Run* of samples.
const PANELS_WITHOUT_PROGRAM: &str = "&panels=results,sequence,wire,console,legend";

/// Returns the name of the launch page of the lesson with this index.
pub(crate) fn launch_file(index: usize) -> String {
    format!("launch-{}.html", index + 1)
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

/// Returns the page that frames the lesson with this index.
pub(crate) fn launch(unit: &Unit, index: usize) -> String {
    let title = &unit.lesson.title;
    let panels = if unit.languages().is_empty() { PANELS_WITHOUT_PROGRAM } else { "" };
    let body = html! {
        main .launch {
            h1 { (title) }
            noscript { p { "This lesson needs JavaScript. Enable it, then open the lesson again." } }
            p #notice role="alert" hidden {}
            p #back hidden { a href="index.html" { "All lessons" } }
            iframe #lesson title=(title) allow="fullscreen; clipboard-write"
                data-page=(unit.packed_page(index))
                data-options={ "embed=1" (panels) } {}
        }
        script src="launch.js" {}
    };
    document(title, &body)
}

/// Returns the list of lessons. Its links tell `launch.js` that no platform is to be expected.
pub(crate) fn index(title: &str, units: &[Unit]) -> String {
    let body = html! {
        main .contents {
            h1 { (title) }
            ol {
                @for (n, Unit { lesson, .. }) in units.iter().enumerate() {
                    li { a href={ (launch_file(n)) "#site" } { (lesson.title) } p { (lesson.summary) } }
                }
            }
        }
    };
    document(title, &body)
}

fn document(title: &str, body: &Markup) -> String {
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
