//! One sentence about what just happened. Names in it highlight the things they stand for.

use leptos::prelude::*;

use crate::view::model::{Caption as Told, CaptionSpan};
use crate::view::{PlayerCommand, Token};

use crate::app::browser::entity_id::{entity_of, id_of};
use crate::app::erased::{Memo, on_click, reactive_view, view};
use crate::app::state::handle::Ctx;

/// The caption line.
#[component]
pub(crate) fn Caption() -> impl IntoView {
    let ctx = expect_context::<Ctx>();
    let caption = Memo::new(move |_| ctx.frame.read().caption.clone());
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
            <p class="caption__text">{sentence(ctx, caption)}</p>
        </div>
    }
}

/// Returns the words of a caption; names in it highlight the things they stand for.
pub(crate) fn sentence(ctx: Ctx, caption: Memo<Told>) -> AnyView {
    reactive_view(move || {
        caption.with(|caption| caption.spans.iter().map(|span| part(ctx, span)).collect_view())
    })
    .into_any()
}

fn part(ctx: Ctx, span: &CaptionSpan) -> AnyView {
    let (entity, text) = match span {
        CaptionSpan::Text(text) => return view! { <span>{text.clone()}</span> },
        CaptionSpan::Code(text) => return view! { <code>{text.clone()}</code> },
        CaptionSpan::Entity { entity, text } => (entity, text.clone()),
    };
    let hover = move |id: Option<String>| {
        ctx.send(PlayerCommand::Hover(id.as_deref().and_then(entity_of)));
    };
    let id = id_of(entity);
    let (enter, focus, click) = (id.clone(), id.clone(), id);
    view! {
        <button
            type="button"
            class="entity"
            on:pointerenter=move |_| hover(Some(enter.clone()))
            on:pointerleave=move |_| hover(None)
            on:focus=move |_| hover(Some(focus.clone()))
            on:blur=move |_| hover(None)
            on:click=on_click(move |_| ctx.select(entity_of(&click)))
        >
            {text}
        </button>
    }
}
