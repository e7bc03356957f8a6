//! One sentence about what just happened. Names in it highlight the things they stand for.

use leptos::prelude::*;

use crate::view::model::{Caption as CaptionModel, CaptionSpan};
use crate::view::{PlayerCommand, Token};

use crate::app::state::handle::PlayerHandle;

/// The caption line.
#[component]
pub(crate) fn Caption() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let caption = Memo::new(move |_| player.model.read().caption.clone());
    let tone = move || {
        caption.with(|caption| match (caption.fault, caption.class) {
            (true, _) => Token::Fault.var(),
            (false, Some(class)) => class.token().var(),
            (false, None) => Token::Muted.var(),
        })
    };
    view! {
        <div class="caption" data-testid="caption">
            <span class="caption__dot" style:background=tone></span>
            <p class="caption__text">{sentence(player, caption)}</p>
        </div>
    }
}

/// Returns the words of a caption; names in it highlight the things they stand for.
pub(crate) fn sentence(player: PlayerHandle, caption: Memo<CaptionModel>) -> impl IntoView {
    move || {
        caption.with(|caption| caption.spans.iter().map(|span| part(player, span)).collect_view())
    }
}

fn part(player: PlayerHandle, span: &CaptionSpan) -> AnyView {
    let (entity, text) = match span {
        CaptionSpan::Text(text) => return view! { <span>{text.clone()}</span> }.into_any(),
        CaptionSpan::Code(text) => return view! { <code>{text.clone()}</code> }.into_any(),
        CaptionSpan::Entity { entity, text } => (entity, text.clone()),
    };
    let hover = move |entity| player.dispatch(PlayerCommand::Hover(entity));
    let (enter, focus, click) = (entity.clone(), entity.clone(), entity.clone());
    view! {
        <button
            type="button"
            class="entity"
            on:pointerenter=move |_| hover(Some(enter.clone()))
            on:pointerleave=move |_| hover(None)
            on:focus=move |_| hover(Some(focus.clone()))
            on:blur=move |_| hover(None)
            on:click=move |_| player.select(Some(click.clone()))
        >
            {text}
        </button>
    }
    .into_any()
}
