//! The guide to the format of lessons: the short reference, and the full one on request.

use leptos::html::custom;
use leptos::prelude::*;
use windtunnel_authoring::lesson_editor::guide::{self, GuideNode};

use crate::widgets::translation::replaced;

#[component]
pub(super) fn Guide(is_figure: Memo<bool>, is_playground: Memo<bool>) -> impl IntoView {
    let [figure, playground, lesson, full] = guide::parts();
    // The reference for what is being written comes first.
    let short = move || {
        if is_figure.get() {
            return draw(figure.clone());
        }
        let order =
            if is_playground.get() { [&playground, &lesson] } else { [&lesson, &playground] };
        draw(order.into_iter().flatten().cloned().collect())
    };
    view! {
        {replaced(short)}
        <details>
            <summary>"The full guide: all blocks, apps, faults and conditions"</summary>
            {draw(full)}
        </details>
    }
    .into_any()
}

fn draw(nodes: Vec<GuideNode>) -> Vec<AnyView> {
    let draw_node = |node| match node {
        GuideNode::Element(name, children) => {
            let translate = (name == "code" || name == "pre").then_some("no");
            custom(name).attr("translate", translate).child(draw(children)).into_any()
        }
        GuideNode::Text(text) => text.into_any(),
    };
    nodes.into_iter().map(draw_node).collect()
}
