//! The start page: a mirror to break, the topics, the talks, and the ways to embed and to read on.
//!
//! It stays when the engine runs. `src/pages/start.rs` then brings the elements with an id to life.

use std::collections::BTreeMap;
use std::sync::Arc;

use anyhow::{Result, ensure};
use maud::{Html, html};
use windtunnel_lesson::course::{self, CourseTopic};
use windtunnel_lesson::index::{CHALLENGE_FOLDER, LessonSummary, TALK_FOLDER};
use windtunnel_lesson::{Lesson, page, playground};
use windtunnel_player::{Player, start_page};
use windtunnel_text::count;

use crate::catalog::Catalog;
use crate::document::{Page, START};
use crate::markdown::TOUR;
use crate::picture::{MEDIUM, brand, theme_button};
use crate::{figure, guides, own_design, topic_pictures};

/// The height of the figure's picture at which the topics still begin on a laptop's first screen.
const MAX_PICTURE_HEIGHT: f64 = 420.0;

/// Talks in which the same kind of thing fails.
struct TalkGroup {
    title: &'static str,
    /// The names of their files, without folder and ending.
    names: &'static [&'static str],
}

const TALK_GROUPS: [TalkGroup; 4] = [
    TalkGroup {
        title: "A publish fails",
        names: &["duplicate-after-a-timeout", "full-stream", "abandoned-consumer", "broken-upload"],
    },
    TalkGroup {
        title: "A worker fails",
        names: &["worker-dies", "slow-worker", "poison-task", "workers-away", "two-candidates"],
    },
    TalkGroup {
        title: "A server fails",
        names: &[
            "leader-dies-before-the-ack",
            "quorum-lost",
            "power-cut",
            "replace-a-server",
            "a-rolling-upgrade",
        ],
    },
    TalkGroup {
        title: "The network or a region fails",
        names: &[
            "split-brain",
            "region-goes-dark",
            "fail-over",
            "fail-back",
            "leaf-links-or-gateways",
            "one-ack-two-queues",
        ],
    },
];

/// Returns the start page.
pub(crate) fn page(catalog: &Catalog) -> Result<Page> {
    let mut player = Player::for_lesson(start_page::playground()?)?;
    let (with_topics, others) = catalog.playgrounds.split_at(course::topics().count());
    let body = html! {
        div #still .start {
            a .skip href="#learn" { "Skip to the topics" }
            (header())
            main .start__main {
                (hero(&mut player))
                (section("learn", "Learn", "Nine chapters of five minutes. Read them in order, or pick one", &html! {
                    ul .topics {
                        @for (topic, playground) in course::topics().zip(with_topics) {
                            (card(topic, playground, catalog)?)
                        }
                    }
                    (more(others))
                    div #clear-progress {}
                }))
                (section("build", own_design::TITLE, "Design it, break it, and export it", &own_design::choice()))
                (section("talks", "Teach", "Failures to show in class", &talks(catalog)?))
                div .start__pair {
                    (section("embed", "Embed", "", &embed()))
                    (section("guides", "Guides", "", &guide_links()))
                }
            }
            footer .start__footer {
                a href=(page::for_guide("changelog")) { "Windtunnel " (env!("CARGO_PKG_VERSION")) }
                " · "
                a href="LICENSES.txt" { "Licences" }
                " · "
                button type="button" #simplified-button .start__link aria-haspopup="dialog" { "What is simplified" }
            }
        }
    };
    Ok(Page {
        file: START.to_owned(),
        opens: None,
        title: "Windtunnel: NATS JetStream made visible".to_owned(),
        description: "See how NATS JetStream works: whole clusters, simulated in your browser, with every message visible.".to_owned(),
        picture: Some(MEDIUM.lay_out(&mut player)),
        body: body.into_string(),
    })
}

fn header() -> Html {
    html! {
        header .header {
            (brand())
            span .spacer {}
            nav .start__nav aria-label="Main" {
                a .btn.ghost href="#learn" { "Learn" }
                a .btn.ghost href="#talks" { "Teach" }
                a .btn.ghost href="#embed" { "Embed" }
                a .btn.ghost href="#guides" { "Guides" }
            }
            span #theme-place { (theme_button()) }
        }
    }
}

fn hero(player: &mut Player) -> Html {
    html! {
        section .hero aria-labelledby="hero-title" {
            div .hero__words {
                h1 #hero-title { "See JetStream flow. " span { "Then break it." } }
                p .hero__what {
                    "Whole NATS clusters run on this page. Put a key, slow a mirror down or kill a server, "
                    "and watch every message on its way."
                }
            }
            div #hero-figure .hero__figure role="group" aria-label="A stream and its mirror, live" {
                (figure::draw(player, "playground-mirror.html", MAX_PICTURE_HEIGHT))
            }
            div .hero__next {
                p .hero__ways {
                    a #tour .btn.pri href=(page::for_guide(TOUR)) { "Take the tour" }
                    a .btn href=(page::for_lesson(playground::ALL[0].file)) { "Open the playgrounds" }
                    a .btn href="#build" { (own_design::TITLE) }
                }
                p .hero__saved hidden {
                    span #last-session {
                        a #resume href="?resume" { "Continue your last session" }
                        " · "
                    }
                    button type="button" #saved-work-button .start__link aria-haspopup="dialog" { "Saved work" }
                }
                p .hero__note { "Nothing to install. Checked against nats-server 2.15.1." }
            }
        }
    }
}

fn section(id: &str, title: &str, remark: &str, content: &Html) -> Html {
    html! {
        section id=(id) aria-labelledby={ (id) "-title" } {
            h2 id={ (id) "-title" } { (title) @if !remark.is_empty() { " " small { (remark) } } }
            (content)
        }
    }
}

/// Draws the card that leads to a topic's chapter. Its lessons and its challenge are folded.
fn card(topic: CourseTopic, playground: &Lesson, catalog: &Catalog) -> Result<Html> {
    let entries = topic.lessons().chain(topic.challenge()).filter_map(|name| catalog.entry(name));
    let lessons = count(topic.lessons().count() as u64, "lesson");
    Ok(html! {
        li .topic {
            div .topic__chapter {
                (topic_pictures::picture(topic.name, catalog)?)
                h3 { a href=(page::for_chapter(topic.name)) { (topic.title) } }
                p { (playground.takeaway) }
            }
            details {
                summary {
                    span .unseen { (topic.title) ": " }
                    (lessons) @if topic.challenge().is_some() { " and a challenge" }
                    span .topic__done {}
                }
                ul { @for entry in entries { li { (lesson_link(entry)) } } }
            }
        }
    })
}

fn lesson_link(entry: &LessonSummary) -> Html {
    let is_challenge = entry.file.starts_with(CHALLENGE_FOLDER);
    html! {
        a .topic__lesson href=(page::for_lesson(&entry.file)) title=(entry.summary) data-file=(entry.file) {
            b { (entry.title) }
            small {
                span .card__progress {}
                @if is_challenge { "challenge" } @else { (entry.minutes) " min" }
            }
        }
    }
}

/// Draws the playgrounds that have no chapter.
fn more(playgrounds: &[Arc<Lesson>]) -> Html {
    html! {
        p .start__more {
            "More playgrounds:"
            @for it in playgrounds { a href=(page::for_lesson(&it.file)) title=(it.summary) { (it.title) } }
            a href="playground-empty.html?tab=program" { "Run Python or JavaScript" }
        }
    }
}

fn talks(catalog: &Catalog) -> Result<Html> {
    let talks: BTreeMap<&str, &LessonSummary> = catalog
        .talks
        .iter()
        .map(|it| (page::name(&it.file).trim_start_matches(TALK_FOLDER), it))
        .collect();
    for name in talks.keys() {
        ensure!(TALK_GROUPS.iter().any(|it| it.names.contains(name)), "add {name} to TALK_GROUPS");
    }
    Ok(html! {
        div .start__card.start__talks {
            @for group in &TALK_GROUPS {
                div {
                    h3 { (group.title) }
                    ul .start__links {
                        @for entry in group.names.iter().filter_map(|name| talks.get(name)) {
                            @let address = page::for_lesson(&entry.file) + "?present=1";
                            li { a href=(address) title=(entry.summary) { (entry.title) } }
                        }
                    }
                }
            }
            p {
                a href={ (page::for_guide("class")) "#a-90-minute-class" } { "A 90-minute class outline" }
                button type="button" #site-button .start__link aria-haspopup="dialog" { "Download this site" }
            }
        }
    })
}

fn embed() -> Html {
    html! {
        div .start__card {
            pre .start__embed { r#"<wind-tunnel playground="mirror">"# }
            ul .start__links {
                li { a href=(page::for_guide("course")) { "Put it in your course" } }
                li { a href={ (page::for_guide("embedding")) "#slides" } { "Put it on your slides" } }
                li { a href="./?write=figure" { "Write a figure" } }
                li { a href="./?write" { "Write a lesson" } }
                li { a href="./?write=playground" { "Write a playground" } }
                li {
                    button type="button" #package-button .start__link aria-haspopup="dialog" {
                        "Download a SCORM package"
                    }
                }
            }
        }
    }
}

fn guide_links() -> Html {
    html! {
        ul .start__card.start__links {
            @for guide in guides::FIRST {
                li { a href=(page::for_guide(guide.name)) title=(guide.about) { (guide.title()) } }
            }
            li { a href=(page::for_guide("glossary")) { "Glossary" } }
        }
    }
}
