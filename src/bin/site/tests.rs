//! Writes the site from the files of the repository.

use std::collections::BTreeSet;
use std::sync::Arc;

use windtunnel::lesson::Lesson;

use super::*;

const TEMPLATE: &str = include_str!("../../../index.html");
const URL: &str = "https://example.org/nats/";

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

#[test]
fn every_page_is_linked_and_has_a_picture_that_needs_no_browser() {
    let pages = pages(&Catalog::read(root()).unwrap(), Some(URL), false).unwrap();
    let sheets = fs::read_dir(root().join("style")).unwrap().map(|file| file.unwrap().path());
    let sheets: BTreeSet<_> = sheets.collect();
    let css: String = sheets.iter().map(|sheet| read(sheet).unwrap()).collect();
    let css = ColorScheme::Light.resolve(&css);
    let painter = Painter::new(&css, ColorScheme::Light);
    for page in &pages {
        let (Some(model), file) = (&page.picture, &page.file) else { continue };
        let html = page.html(TEMPLATE, Some(URL)).unwrap();
        assert!(html.contains(&format!("\"og:image\" content=\"{URL}stills/")), "{file}");
        let is_linked = pages[0].body.0.contains(&format!("href=\"{file}"));
        assert!(is_linked || file == document::START, "{file}");

        let picture = svg::file(model, &painter);
        for modern in ["var(", "color-mix", "transparent", "class=", "paint-order"] {
            assert!(!picture.contains(modern), "{file}: {modern}");
        }
        if file.starts_with("lesson-") {
            // In a folded cluster, a stream is a line with marks.
            let shows_messages = model.stage.tapes.iter().any(|tape| {
                !tape.cells.is_empty() || tape.line.iter().any(|line| !line.marks.is_empty())
            });
            assert!(shows_messages, "{file}");
        }
    }
}

#[test]
fn a_lesson_is_written_as_text_and_never_as_html() {
    let text = read(&root().join("demos/worker-dies.md")).unwrap();
    let text = text.replace("A worker dies", "A \"><script>").replace("The shop", "The <img> shop");
    let lesson = Arc::new(Lesson::parse("demos/worker-dies.md", &text).unwrap());
    let html = still::lesson(&lesson, true).unwrap().html(TEMPLATE, None).unwrap();
    assert!(html.contains("data-opens=\"lesson=demos/worker-dies\""));
    assert!(html.contains("The &lt;img&gt; shop publishes tasks. <code>worker-1</code> does them"));
    assert!(html.contains("A &quot;&gt;&lt;script&gt;") && !html.contains("<script>"));
}

#[test]
fn a_preview_has_its_text_in_both_fonts() {
    let fonts = preview::fonts();
    let png = |font: &str, text: &str| {
        let family = ColorScheme::Light.resolve(font);
        let text = format!(r#"<text y="20" font-family="{family}">{text}</text>"#);
        let svg =
            format!(r#"<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 80 40">{text}</svg>"#);
        preview::png(&svg, &fonts).unwrap()
    };
    let all = [png("var(--sans)", ""), png("var(--sans)", "n1"), png("var(--mono)", "n1")];
    assert_eq!(BTreeSet::from(all).len(), 3);
}
