//! Writes the site from the files of the repository.

use std::collections::BTreeSet;
use std::sync::Arc;

use windtunnel_lesson::{Lesson, playground};

use super::picture::{MEDIUM, NARROW, SMALL};
use super::*;

const TEMPLATE: &str = include_str!("../../../index.html");
const URL: &str = "https://example.org/nats/";

fn root() -> &'static Path {
    Path::new(env!("CARGO_WORKSPACE_DIR"))
}

/// Asserts that no picture of a page must be scaled down to be as narrow as its size.
fn assert_pictures_fit(page: &Page) {
    for size in [MEDIUM, NARROW, SMALL] {
        let (_, rest) = page.body.0.split_once(&format!("{}\" width=\"", size.class)).unwrap();
        let width: f64 = rest.split('"').next().unwrap().parse().unwrap();
        assert!(width <= size.width, "{}: {} is {width} px wide", page.file, size.class);
    }
}

#[test]
fn the_outline_for_a_class_and_the_tour_link_to_pages_that_exist() {
    let pages = pages(&Catalog::read(&root().join("content")).unwrap(), true).unwrap();
    let body = |file| pages.iter().find(|it| it.file == file).unwrap().body.0.as_str();
    let html = ["guide-class.html", "guide-tour.html"].map(body).concat();
    assert!(html.contains("href=\"talk-worker-dies.html?present=1\""));
    let files = html.split("<a href=\"").skip(1).filter_map(|it| it.split(['"', '?', '#']).next());
    for file in files.filter(|file| file.contains(".html")) {
        assert!(pages.iter().any(|page| page.file == file), "{file}");
    }
}

#[test]
fn each_instruction_of_the_tour_names_only_controls_that_its_figure_has() {
    let html = guides::TOUR.page().body.0;
    let sections: Vec<_> =
        html.split("</wind-tunnel>").filter(|it| it.contains("<wind-tunnel")).collect();
    assert_eq!(sections.len(), playground::TOUR.len());
    for (text_above, figure) in sections.into_iter().zip(playground::TOUR) {
        let section = text_above.rsplit("<blockquote").next().unwrap();
        let name = figure.file.trim_start_matches(playground::FOLDER).trim_end_matches(".md");
        assert!(section.contains(&format!("playground=\"{name}\"")), "{name}");
        let lesson = Lesson::parse(figure.file, figure.text).unwrap();
        assert!(lesson.playground_controls().unwrap().all.len() <= 3, "{name}");
        let (_, controls) = figure.text.split_once("```controls").unwrap();
        for label in section.split("<em>").skip(1).filter_map(|it| it.split('<').next()) {
            let is_built_in = ["Reset", "Skip ahead"].contains(&label);
            assert!(is_built_in || controls.contains(label), "{name}: {label}");
        }
    }
}

#[test]
fn every_page_is_linked_and_has_a_picture_that_needs_no_browser() {
    let pages = pages(&Catalog::read(&root().join("content")).unwrap(), false).unwrap();
    let sheets = fs::read_dir(root().join("style")).unwrap().map(|file| file.unwrap().path());
    let sheets: BTreeSet<_> = sheets.filter(|path| path.is_file()).collect();
    let css: String = sheets.iter().map(|sheet| read(sheet).unwrap()).collect();
    let css = ColorScheme::Light.resolve(&css);
    let painter = Painter::new(&css, ColorScheme::Light);
    for page in &pages {
        let (Some(model), file) = (&page.picture, &page.file) else { continue };
        let html = page.html(TEMPLATE, Some(URL)).unwrap();
        assert!(html.contains(&format!("\"og:image\" content=\"{URL}stills/")), "{file}");
        let is_linked = pages[0].body.0.contains(&format!("href=\"{file}"));
        let is_unlisted = file.starts_with("playground-tour-");
        assert_eq!(is_linked, !is_unlisted && file != document::START, "{file}");

        if file != document::START {
            assert_pictures_fit(page);
        }

        let picture = svg::file(model, &painter);
        for browser_only in ["var(", "color-mix", "transparent", "class=", "paint-order"] {
            assert!(!picture.contains(browser_only), "{file}: {browser_only}");
        }
        if file.starts_with("lesson-") {
            assert!(still::shows_messages(model), "{file}");
        }
    }
}

#[test]
fn the_style_sheet_changes_the_still_of_a_figure_at_each_of_its_widths() {
    let css = read(&root().join("style/figure.css")).unwrap();
    for pair in windtunnel_player::FIGURE_WIDTHS.windows(2) {
        let rule = format!("< {}px) {{\n  .figure__picture[data-width=\"{}\"]", pair[1], pair[0]);
        assert!(css.contains(&rule), "{rule}");
    }
}

#[test]
fn a_lesson_is_written_as_text_and_never_as_html() {
    let text = read(&root().join("content/talks/worker-dies.md")).unwrap();
    let text =
        text.replace("A worker dies", "A \"><script>").replace("The shop", r"The \<img> shop");
    let lesson = Arc::new(Lesson::parse("talks/worker-dies.md", &text).unwrap());
    let html = still::lesson(&lesson, true).unwrap().html(TEMPLATE, None).unwrap();
    assert!(html.contains("data-opens=\"talks/worker-dies\""));
    assert!(html.contains("The &lt;img&gt; shop publishes tasks. A worker processes each task"));
    assert!(html.contains("A &quot;&gt;&lt;script&gt;") && !html.contains("<script>"));
}

#[test]
fn a_still_has_the_language_of_its_lesson() {
    let text = read(&root().join("content/talks/worker-dies.md")).unwrap();
    let text = text.replacen("title:", "lang: pt-BR\ntitle:", 1);
    let lesson = Arc::new(Lesson::parse("talks/worker-dies.md", &text).unwrap());
    let html = still::lesson(&lesson, true).unwrap().body.0;
    assert_eq!(html.matches(" lang=\"pt-BR\"").count(), 2, "{html}");
}

#[test]
fn a_lesson_has_its_code_in_its_step() {
    let file = "put-get-revision.md";
    let text = read(&root().join("content/lessons").join(file)).unwrap();
    let lesson = Arc::new(Lesson::parse(file, &text).unwrap());
    let html = still::lesson(&lesson, false).unwrap().body.0;
    let with_code = |text: &str, heading: &str, code: &str| -> Vec<bool> {
        text.split(heading).take(1 + lesson.steps.len()).map(|step| step.contains(code)).collect()
    };
    assert_eq!(with_code(&html, "<h2>", "<pre>"), with_code(&text, "\n## ", "```code"));
    assert!(html.contains("Put a value, in Python:") && html.contains("await kv.put("), "{html}");
}

#[test]
fn the_static_page_of_a_challenge_has_its_task_but_not_its_solution() {
    let catalog = Catalog::read(&root().join("content")).unwrap();
    for entry in &catalog.challenges {
        let html = still::lesson(&catalog.lesson(entry).unwrap(), true).unwrap().body.0;
        let (_, after_task) = html.split_once("Your turn").unwrap();
        assert!(!after_task.contains("<h2>"), "{}", entry.file);
    }
}
