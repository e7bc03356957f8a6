//! The door to a design of one's own, on the start page and at the end of the last chapter.

use maud::{Html, html};
use windtunnel_lesson::page;

/// The words that lead to it.
pub(crate) const TITLE: &str = "Build your own";

/// Draws the two kinds of links to begin with, and the ways to learn more.
pub(crate) fn choice() -> Html {
    let start = |file: &str| page::for_lesson(file) + "?tab=console";
    html! {
        div .own-design {
            a href=(start("playgrounds/empty-regions.md")) {
                b { "With leaf links" }
                " Each region has its own JetStream."
            }
            a href=(start("playgrounds/empty-super-cluster.md")) {
                b { "With gateways" }
                " All regions share one JetStream."
            }
            p {
                a href=(page::for_lesson("talks/leaf-links-or-gateways.md")) { "Leaf links or gateways?" }
                a href={ (page::for_guide("explore")) "#build-your-own" } {
                    "From the first stream to real servers"
                }
            }
        }
    }
}
