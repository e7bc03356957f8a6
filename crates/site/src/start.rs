//! The start page: a scene, the playgrounds, the lessons, the scenes, the demonstrations, and how to embed
//! one.
//!
//! It stays when the engine runs. `src/pages/start.rs` then brings the elements with an id to life.

use std::sync::Arc;

use anyhow::Result;
use maud::{Markup, html};
use windtunnel_engine::world::scenes::{self, Scene};
use windtunnel_lesson::index::{self, LessonSummary};
use windtunnel_lesson::{Lesson, page, playground};
use windtunnel_player::embed::{Embed, Subject};
use windtunnel_view::ViewModel;
use windtunnel_view::shapes::Icon;

use crate::catalog::Catalog;
use crate::document::{Page, START};
use crate::guides::GROUPS;
use crate::picture::{HERO, SMALL_HERO, brand, patterns};
use crate::still::beginning;

/// Returns the start page. `url` is the site's address, if it is known.
pub(crate) fn page(catalog: &Catalog, url: Option<&str>) -> Result<Page> {
    let mut player = beginning(&scenes::ALL[0])?;
    let pictures = html! { (patterns()) (HERO.draw(&mut player)) (SMALL_HERO.draw(&mut player)) };
    let model = HERO.lay_out(&mut player);
    let playgrounds: Vec<Markup> =
        catalog.playgrounds.iter().map(playground_card).collect::<Result<_>>()?;
    let lessons_for_talks = catalog.lessons.iter().filter(|entry| entry.demonstration);
    let talks = catalog.demonstrations.iter().chain(lessons_for_talks);
    let body = html! {
        div #still .start {
            a .skip href="#lessons" { "Skip to the lessons" }
            (header())
            main .start__main {
                (hero(catalog, &model, &pictures))
                (section("playgrounds", "Playgrounds", "press a button, and see what happens", &html! {
                    ul .cards.cards--playgrounds { @for card in &playgrounds { (card) } }
                }))
                (section("lessons", "Lessons", "each takes a few minutes and shows a failure", &html! {
                    @for (topic, entries) in index::by_topic(&catalog.lessons) {
                        h3 .cards__about { (topic) }
                        ol .cards.path[topic == index::FIRST_TOPIC] {
                            @for entry in entries { (lesson_card(entry, &entry.label())) }
                        }
                    }
                    div #clear-progress {}
                }))
                (section("challenges", "Challenges", "design it yourself, and test it under faults", &html! {
                    ul .cards { @for entry in &catalog.challenges { (lesson_card(entry, &entry.title)) } }
                }))
                (section("scenes", "Scenes", "break things, step back, and try again", &html! {
                    ul .cards { @for scene in scenes::LISTED { (scene_card(scene)) } }
                }))
                (section("talks", "Demonstrations", "for talks: press Page down, and watch", &html! {
                    ul .cards { @for entry in talks { (demonstration_card(entry)) } }
                }))
                (section("embed", "On your own page", "one line, any static host, no cookies", &embed(url)))
                (section("guides", "Guides", "for learners, authors and instructors", &guides()))
            }
            footer .start__footer {
                a href=(page::for_guide("changelog")) { "Windtunnel " (env!("CARGO_PKG_VERSION")) }
                " · "
                a href="LICENSES.txt" { "Licences" }
            }
        }
    };
    Ok(Page {
        file: START.to_owned(),
        opens: None,
        title: "Windtunnel: NATS JetStream made visible".to_owned(),
        description: "See how NATS JetStream works: whole clusters, simulated in your browser, with every message visible.".to_owned(),
        picture: Some(model),
        body,
    })
}

fn header() -> Markup {
    html! {
        header .header {
            (brand())
            span .spacer {}
            nav .start__nav aria-label="Main" {
                a .btn.ghost href="#playgrounds" { "Playgrounds" }
                a .btn.ghost href="#lessons" { "Lessons" }
                a .btn.ghost href="#challenges" { "Challenges" }
                a .btn.ghost href="#scenes" { "Scenes" }
                a .btn.ghost href="#talks" { "Demonstrations" }
                a .btn.ghost href="#embed" { "Embed" }
                a .btn.ghost href="#guides" { "Guides" }
                a .btn.ghost href="./?write" { "Write a lesson" }
            }
            button type="button" #simplified-button .btn.ghost aria-haspopup="dialog" { "What is simplified" }
            span #theme-place {
                button type="button" #theme .btn.ghost.theme aria-label="Change the theme" {
                    (icon(Icon::Theme))
                    span .wide-word { "Theme" }
                }
            }
        }
    }
}

fn hero(catalog: &Catalog, model: &ViewModel, pictures: &Markup) -> Markup {
    html! {
        section .hero aria-labelledby="hero-title" {
            div {
                h1 #hero-title { "See JetStream flow." }
                p .hero__what {
                    "A whole NATS JetStream cluster runs in this page. Put a key, cut a file into chunks or "
                    "slow a mirror down, and watch every message on its way."
                }
                p .hero__ways {
                    a .btn.pri href=(page::for_lesson(playground::ALL[0].file)) { "Open the playgrounds" }
                    @if let Some(first) = catalog.lessons.first() {
                        a #next-lesson .btn href=(page::for_lesson(&first.file)) {
                            "Start: " (first.title.to_lowercase())
                        }
                    }
                    a .btn href={ (page::for_scene("empty")) "?tab=program" } { "Run Python or JavaScript" }
                    a #resume .btn.ghost href="?resume" hidden { "Continue your last session" }
                }
                p .hero__note { "Nothing to install. Nothing leaves your browser. Checked against nats-server 2.15.1." }
            }
            div #hero-scene .hero__scene role="group" aria-label="A live scene" {
                div .stage.hero__still.needs-styles translate="no" hidden { (pictures) }
                div .hero__play {
                    button type="button" #hero-play .round.play aria-label="Publish an order, and watch it" {
                        (icon(Icon::Play))
                    }
                    div .caption { div .caption__lines { p .caption__text { (model.caption.text()) } } }
                }
            }
        }
    }
}

fn section(id: &str, title: &str, remark: &str, content: &Markup) -> Markup {
    html! {
        section id=(id) aria-labelledby={ (id) "-title" } {
            h2 id={ (id) "-title" } { (title) small { (remark) } }
            (content)
        }
    }
}

fn playground_card(playground: &Arc<Lesson>) -> Result<Markup> {
    let entry =
        LessonSummary { stream_rows: index::stream_rows(playground)?, ..LessonSummary::default() };
    Ok(html! {
        li {
            a .card href=(page::for_lesson(&playground.file)) {
                (stream_rows(&entry))
                b { (playground.title) }
                span { (playground.summary) }
            }
        }
    })
}

fn lesson_card(entry: &LessonSummary, title: &str) -> Markup {
    html! {
        li {
            a .card href=(page::for_lesson(&entry.file)) data-file=(entry.file) {
                (stream_rows(entry))
                b { (title) }
                span { (entry.summary) }
                small { span .card__progress {} (entry.minutes) " min" }
            }
        }
    }
}

fn demonstration_card(entry: &LessonSummary) -> Markup {
    html! {
        li {
            a .card href={ (page::for_lesson(&entry.file)) "?present=1" } {
                (stream_rows(entry))
                b { (entry.title) }
                span { (entry.summary) }
            }
        }
    }
}

/// Draws a lesson's streams with the most messages they have.
fn stream_rows(entry: &LessonSummary) -> Markup {
    html! {
        span .card__stream-rows aria-hidden="true" {
            @for (kind, cells) in entry.cells() {
                span .card__stream-row.(kind) { @for is_filled in cells { i .gap[!is_filled] {} } }
            }
        }
    }
}

/// Draws a scene as a card: a hexagon for each of its servers.
fn scene_card(scene: &Scene) -> Markup {
    let servers: usize = (scene.topology)().clusters.iter().map(|it| it.servers.len()).sum();
    // Each hexagon takes 26 units of a picture that is 132 wide. More than five widen the view box, which
    // shrinks them.
    let view_box = format!("0 0 {} 24", (26 * servers).max(132));
    html! {
        li {
            a .card.scene href=(page::for_scene(scene.name)) {
                svg .card__art viewBox=(view_box) preserveAspectRatio="xMinYMid" width="132" height="24" aria-hidden="true" {
                    @for n in 0..servers { path d={ "M" (12 + 26 * n) " 2l9 5v10l-9 5-9-5V7z" } {} }
                }
                b { (scene.title) }
                span { (scene.about) }
                small { (servers) @if servers == 1 { " server" } @else { " servers" } }
            }
        }
    }
}

/// Returns the HTML with which another page shows the first scene.
fn embed(url: Option<&str>) -> Markup {
    let scene = &scenes::ALL[0];
    let code = Embed::new(Subject::Scene(scene.name.to_owned()), scene.title).iframe("");
    // Only the browser knows the site's address for sure, so the page fills in `#site-url`.
    let (before, after) = code.split_at(code.find(&page::for_scene(scene.name)).unwrap_or(0));
    html! {
        pre .start__embed { (before) span #site-url { (url.unwrap_or_default()) } (after) }
        p .start__write {
            a .btn href="./?write" { "Write a lesson" }
            "Your own lesson is one Markdown file. Write it here, beside its preview."
        }
        p .start__write {
            a .btn href="./?write=playground" { "Write a playground" }
            "Buttons and sliders for a world of your own, in the same format."
        }
        p .start__write {
            button type="button" #package-button .btn aria-haspopup="dialog" { "Download lessons" }
            "Our lessons or your own, as a SCORM package that also works on any static host."
        }
    }
}

fn guides() -> Markup {
    html! {
        @for (heading, guides) in GROUPS {
            @if let Some(heading) = heading { h3 .cards__about { (heading) } }
            ul .start__guides {
                @for guide in *guides {
                    li { a href=(page::for_guide(guide.name)) { (guide.title()) } span { (guide.about) } }
                }
            }
        }
    }
}

fn icon(icon: Icon) -> Markup {
    html! { svg .icon viewBox="0 0 16 16" width="16" height="16" aria-hidden="true" { path d=(icon.path()) {} } }
}
