//! A figure in an article, with the two folds below it: *Code* and *Embed*. `src/js/article.js` shows the
//! reader's language there, and fills in the site's address.

use std::sync::Arc;

use anyhow::{Context, Result, anyhow, ensure};
use maud::{Html, html};
use windtunnel_authoring::embed::{Embed, EmbedContent, USUAL_FIGURE_HEIGHT};
use windtunnel_authoring::lesson_editor;
use windtunnel_authoring::own_figure::OwnFigure;
use windtunnel_console::Session;
use windtunnel_engine::kernel::Span;
use windtunnel_engine::world::World;
use windtunnel_lesson::playground::FIGURE_FOLDER;
use windtunnel_lesson::saved_run::link;
use windtunnel_lesson::{Lesson, page, parse_snippet};
use windtunnel_player::Player;
use windtunnel_samples::{self as samples, Code, Language};

use crate::catalog::Catalog;

/// The folder of the figures' images, for paper and for readers whose browsers cannot run them.
pub(crate) const IMAGE_FOLDER: &str = "figures";
/// The width of an article's column, in pixels.
const COLUMN_WIDTH: f64 = 640.0;
/// The usual height of a figure's caption, timeline and controls, and that of its chart, in pixels.
const CAPTION_AND_CONTROLS_HEIGHT: u32 = 144;
const CHART_HEIGHT: u32 = 104;
/// The characters that fit on a line of code in that column.
const CODE_COLUMNS: usize = 72;
/// The simulated time that a command in a `code` block may take.
const COMMAND_TIMEOUT: Span = Span::secs(10);
/// The placeholder for the site's address until the script has filled it in.
const UNKNOWN_SITE: &str = "https://HOST/PATH/";

/// A figure as an article places it.
pub(crate) struct Placed {
    /// Its file: `figures/NAME.md`.
    pub(crate) file: String,
    /// A sentence for readers without scripts.
    pub(crate) description: String,
    /// The labels of the controls that the text above it asks the reader to use, in order.
    pub(crate) instruction: Vec<String>,
    /// The calls to show as code, one on each line.
    pub(crate) calls: String,
}

/// Draws a figure with its folds.
pub(crate) fn draw(placed: &Placed, catalog: &Catalog, is_draft: bool) -> Result<Html> {
    let figure = catalog.figure(&placed.file)?;
    let source = catalog.text(&placed.file)?;
    let height = if is_draft { USUAL_FIGURE_HEIGHT } else { estimated_height(figure)? };
    let embed = Embed {
        summary: placed.description.clone(),
        is_figure: true,
        starts_by_itself: lesson_editor::has_steady_traffic(figure),
        ..Embed::new(EmbedContent::Lesson(placed.file.clone()), &figure.title)
    };
    let own = OwnFigure { text: &source, height, starts_by_itself: embed.starts_by_itself };
    let codes = codes(&placed.calls, figure)?;
    let name = page::name(&placed.file).trim_start_matches(FIGURE_FOLDER);
    // A screen reader lists the folds of all figures together.
    let of_figure = html! { span .unseen { ": " (figure.title) } };
    Ok(html! {
        figure id=(name) data-presses=(presses(placed, figure)?) {
            wind-tunnel figure=(name) start=[embed.starts_by_itself.then_some("auto")]
                initial-height=(height) title=(figure.title) { (placed.description) }
            @if !is_draft {
                img .article__image.needs-styles src={ (IMAGE_FOLDER) "/" (name) ".svg" }
                    alt=(figure.title) loading="lazy" hidden;
            }
            div .article__folds {
                @if !codes.is_empty() {
                    details name=(name) { summary { "Code" (of_figure) } (listings(&codes)) }
                }
                details .article__embed name=(name) {
                    summary { "Embed" (of_figure) }
                    p { "Paste this HTML into your page:" (copy_button("Copy the HTML")) }
                    pre tabindex="0" data-site=(UNKNOWN_SITE) { (embed.element(UNKNOWN_SITE, height)) }
                    p {
                        span {
                            "To change it, keep the script and paste this block into your Markdown, or "
                            a href={ "./?write" (link::encode(&source, 0)) } { "open a copy in the editor" }
                            "."
                        }
                        (copy_button("Copy the block"))
                    }
                    pre tabindex="0" { (own.block()) }
                }
            }
        }
    })
}

/// Returns the number of uses of the figure's controls after which the reader has followed its instruction.
/// Fails if the instruction names a control that the figure does not have.
fn presses(placed: &Placed, figure: &Lesson) -> Result<usize> {
    let controls = figure.playground_controls().context("the figure has no controls")?;
    for label in &placed.instruction {
        let is_known = controls.all.iter().any(|control| control.has_label(label));
        ensure!(is_known, "the instruction names {label:?}, but no control has that label");
    }
    Ok(placed.instruction.len().max(1))
}

/// Returns the height for which the article leaves room until the figure has measured itself, in pixels.
fn estimated_height(figure: &Arc<Lesson>) -> Result<u32> {
    let picture = Player::for_lesson(Arc::clone(figure))?.figure_height(COLUMN_WIDTH) as u32;
    let chart = if figure.chart().is_some() { CHART_HEIGHT } else { 0 };
    Ok(picture + chart + CAPTION_AND_CONTROLS_HEIGHT)
}

/// Returns the code of these calls, with the names and values of the figure's starting world.
fn codes(calls: &str, figure: &Lesson) -> Result<Vec<Code>> {
    if calls.is_empty() {
        return Ok(Vec::new());
    }
    let world = figure.initial_world()?;
    calls.lines().map(|line| code(line, &world).with_context(|| line.to_owned())).collect()
}

/// Returns the code for a line of a lesson's `code` block, or for the call that a console command makes.
fn code(line: &str, world: &World) -> Result<Code> {
    if !line.contains("nats ") {
        let snippet = parse_snippet(line).map_err(|why| anyhow!(why))?;
        return samples::code(&snippet, world, None).context("the figure does not begin with that");
    }
    let mut world = world.clone();
    let mut console = Session::new("cli");
    for input in console.submit(line, &world)?.inputs {
        world.try_apply_input(&input)?;
    }
    console.run(&mut world, COMMAND_TIMEOUT);
    samples::latest(&world).context("there is no sample for this call")
}

/// Draws the calls in all languages, of which one is shown.
fn listings(codes: &[Code]) -> Html {
    html! {
        select aria-label="Language" translate="no" {
            @for language in Language::ALL { option { (language) } }
        }
        @for language in Language::ALL {
            div data-language=(language) hidden[language != Language::default()] {
                @for code in codes {
                    p { (code.title()) @if let Some(region) = code.region() { ", in " (region) } }
                    pre tabindex="0" { (code.text_within(language, CODE_COLUMNS)) }
                }
            }
        }
    }
}

/// Draws the button that copies the listing below its paragraph.
fn copy_button(label: &str) -> Html {
    html! { button type="button" .btn.ghost data-copy aria-live="polite" { (label) } }
}
