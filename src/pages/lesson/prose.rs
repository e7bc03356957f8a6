//! The blocks of a lesson's Markdown as elements. Their words are always text, never HTML.

use leptos::prelude::*;
use windtunnel_lesson::prose::Block;
use windtunnel_model::lesson::WordsView;

use super::inline::words;
use crate::state::handle::PlayerHandle;

/// Draws a block, and those inside it.
pub(in crate::pages) fn block(player: PlayerHandle, prose: Block<WordsView>) -> AnyView {
    let draw_blocks =
        |blocks: Vec<_>| blocks.into_iter().map(|it| block(player, it)).collect_view();
    match prose {
        Block::Paragraph(text) => view! { <p>{words(player, text)}</p> }.into_any(),
        Block::Heading(text) => view! { <h3 class="prose">{words(player, text)}</h3> }.into_any(),
        Block::List { start, points } => {
            let points =
                points.into_iter().map(|it| view! { <li>{draw_blocks(it)}</li> }).collect_view();
            match start {
                Some(start) => view! { <ol class="points" start=start>{points}</ol> }.into_any(),
                None => view! { <ul class="points">{points}</ul> }.into_any(),
            }
        }
        Block::Quote(blocks) => {
            view! { <blockquote class="prose">{draw_blocks(blocks)}</blockquote> }.into_any()
        }
        Block::Table(rows) => table(player, rows),
        Block::Code { text, .. } => {
            view! { <pre class="prose" translate="no">{text}</pre> }.into_any()
        }
        Block::Rule => view! { <hr/> }.into_any(),
    }
}

fn table(player: PlayerHandle, rows: Vec<Vec<Vec<WordsView>>>) -> AnyView {
    let row = |(n, cells): (usize, Vec<_>)| {
        let cell = |text| match n {
            0 => view! { <th scope="col">{words(player, text)}</th> }.into_any(),
            _ => view! { <td>{words(player, text)}</td> }.into_any(),
        };
        view! { <tr>{cells.into_iter().map(cell).collect_view()}</tr> }
    };
    let rows = rows.into_iter().enumerate().map(row).collect_view();
    view! { <table class="prose"><tbody>{rows}</tbody></table> }.into_any()
}
