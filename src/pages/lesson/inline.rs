//! The words of a lesson. Words that stand for a thing highlight it, and a click on a command runs it.

use leptos::prelude::*;
use web_sys::Url;
use windtunnel_lesson::page;
use windtunnel_model::lesson::WordsView;

use crate::actions::command_link::command;
use crate::actions::entity_link::entity_link;
use crate::actions::follow::follow_link;
use crate::browser::url_options::UrlOptions;
use crate::state::handle::PlayerHandle;
use crate::state::loader::Loader;
use crate::widgets::definition;
use crate::widgets::translation::phrase;

/// The beginning of a console command in a text.
const COMMAND_PREFIX: &str = "nats ";

/// Draws the words of a text.
pub(super) fn words(player: PlayerHandle, mut words: Vec<WordsView>) -> impl IntoView {
    let mut drawn = Vec::new();
    for n in 0..words.len() {
        // Takes the leading punctuation off the next words, so that it wraps with the name before it.
        let punctuation = match words.get_mut(n + 1) {
            Some(next) if next.entity.is_none() && !next.code => {
                let is_punctuation =
                    |letter: char| matches!(letter, '.' | ',' | ':' | ';' | '?' | '!' | ')' | '’');
                let rest = next.text.trim_start_matches(is_punctuation).len();
                let rest = next.text.split_off(next.text.len() - rest);
                std::mem::replace(&mut next.text, rest)
            }
            _ => String::new(),
        };
        let Some(word) = words.get_mut(n).map(std::mem::take) else { continue };
        let is_name = word.entity.is_some() || word.code;
        let word_view = styled_span(player, word);
        drawn.push(match (punctuation.as_str(), is_name) {
            ("", _) => word_view,
            (_, true) => {
                view! { <span class="unbroken">{word_view}{punctuation}</span> }.into_any()
            }
            (_, false) => view! { {word_view}{punctuation} }.into_any(),
        });
    }
    drawn
}

/// Draws words without links or commands, for use inside a button.
pub(super) fn plain(words: Vec<WordsView>) -> impl IntoView {
    let plain = |words: WordsView| styled(style(&words), words.text);
    words.into_iter().map(plain).collect_view()
}

fn styled_span(player: PlayerHandle, words: WordsView) -> AnyView {
    let class = style(&words);
    let WordsView { text, entity, url, follows, term, .. } = words;
    if let Some(id) = term {
        return definition::term(id, styled(class, text));
    }
    match (entity, url) {
        (Some(message), _) if follows => follow_link(player, message, text),
        (Some(entity), _) => entity_link(player, entity, text, format!("word {class}"))
            .attr("tabindex", "-1")
            .into_any(),
        (None, Some(url)) => page_link(url, text, class),
        (None, None) if class == "code" && is_command(&text) => command(player, text).into_any(),
        (None, None) => styled(class, text),
    }
}

/// Draws a link to a page. A relative URL is resolved against the lesson's address; without one, the text
/// says that the link cannot be opened. A third party's link is followed by its host.
fn page_link(url: String, text: String, class: &'static str) -> AnyView {
    let loader = use_context::<Loader>();
    let is_third_party = loader.is_some_and(|it| untrack(|| it.shown_third_party()).is_some());
    let is_in_lesson = loader.is_some_and(|loader| loader.lesson.read_untracked().is_some());
    if is_in_lesson && !is_third_party && Url::new(&url).is_err() {
        return site_link(&url, text, class);
    }
    let base = loader.map(|loader| loader.base);
    let link = move || {
        let relative = || {
            let absolute = Url::new_with_base(&url, &base?.get()?).ok()?;
            matches!(absolute.protocol().as_str(), "https:" | "http:").then_some(absolute)
        };
        let Some(absolute) = Url::new(&url).ok().or_else(relative) else {
            return phrase(format!("{text} ({url} cannot be opened from here)"));
        };
        let text = text.clone();
        // Anyone can give a link the text of another address. `<bdi>` keeps that text from reversing the
        // host.
        let host = is_third_party.then(|| {
            let host = if absolute.protocol() == "mailto:" { absolute.href() } else { absolute.host() };
            view! { " "<bdi class="quiet link-host" dir="ltr" translate="no">{format!("({host})")}</bdi> }
        });
        view! { <a href=absolute.href() target="_blank" rel="noopener noreferrer" class=class><bdi>{text}</bdi></a>{host} }
            .into_any()
    };
    link.into_any()
}

/// Draws a relative link of a built-in lesson, which leads to another page of the site. An embed gets only
/// the text: it stays on what its author chose, and a SCORM package has no other lessons.
fn site_link(url: &str, text: String, class: &'static str) -> AnyView {
    if UrlOptions::read().embed {
        return styled("em", text);
    }
    let address = page::for_link(url).to_owned();
    view! { <a href=address class=class>{text}</a> }.into_any()
}

/// Returns whether a text is a console command: `nats …`, or `web> nats …`.
fn is_command(text: &str) -> bool {
    let line = text.split_once("> ").map_or(text, |(_, line)| line);
    line.starts_with(COMMAND_PREFIX)
}

fn style(words: &WordsView) -> &'static str {
    match (words.strong, words.emphasis, words.code) {
        (true, ..) => "strong",
        (_, true, _) => "em",
        (.., true) => "code",
        _ => "",
    }
}

fn styled(class: &'static str, text: String) -> AnyView {
    match class {
        "strong" => view! { <strong>{text}</strong> }.into_any(),
        "em" => view! { <em>{text}</em> }.into_any(),
        "code" => view! { <code translate="no">{text}</code> }.into_any(),
        _ => text.into_any(),
    }
}
