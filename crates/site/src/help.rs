//! The section *What is simplified* of the help, which is the beginning of the guide with that title.

use anyhow::{Context, Result};
use maud::{Html, html};
use pulldown_cmark::{Event, HeadingLevel, Tag, TagEnd};
use windtunnel_lesson::page;

use crate::{guides, markdown};

/// The first heading of the guide whose section is too detailed for the help.
const FIRST_DETAILED_HEADING: &str = "\n## Network and clusters\n";

/// Returns the template of the help. In a hidden element, its link would come before the page's skip link.
pub(crate) fn simplified() -> Result<String> {
    let guide = &guides::SIMPLIFIED;
    let (_title, text) = guide.text.split_once('\n').unwrap_or_default();
    let (text, _details) = text
        .split_once(FIRST_DETAILED_HEADING)
        .with_context(|| format!("docs/simplified.md has no heading {FIRST_DETAILED_HEADING:?}"))?;
    let text = markdown::to_html(markdown::parse(text, guides::address).into_iter().map(in_dialog));
    let element = html! {
        template #simplified {
            (Html::from_already_escaped(text))
            p {
                a href=(page::for_guide(guide.name)) target="_blank" { "All known differences" }
            }
        }
    };
    Ok(element.into_string())
}

/// Puts a heading below that of the dialog, and removes its ID, which the rest of the page may use.
fn in_dialog(event: Event<'_>) -> Event<'_> {
    let level = HeadingLevel::H3;
    match event {
        Event::Start(Tag::Heading { classes, attrs, .. }) => {
            Event::Start(Tag::Heading { level, id: None, classes, attrs })
        }
        Event::End(TagEnd::Heading(_)) => Event::End(TagEnd::Heading(level)),
        other => other,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_help_begins_with_the_losses_of_real_servers_and_has_none_of_the_tables() {
        let html = simplified().unwrap();
        let (_, first_section) = html.split_once("<h3>").unwrap();
        assert!(first_section.starts_with("Where a real server loses messages</h3>"), "{html}");
        assert!(html.contains("<code>Nats-TTL: 9999999999</code>") && !html.contains("<table"));
    }
}
