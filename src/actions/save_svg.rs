//! Saves the stage as an SVG file, for slides.

use leptos::prelude::*;
use leptos::task::spawn_local;
use web_sys::Element;
use windtunnel_player::PlayerCommand;
use windtunnel_shapes::svg::{self, ColorScheme, Painter};

use crate::browser::dom::query;
use crate::browser::download;
use crate::browser::fetch::fetch_text;
use crate::browser::theme::Theme;
use crate::state::handle::PlayerHandle;

/// Saves the whole stage as it is now, in the colours of the page. `prefers_dark` is the system's choice.
pub(crate) fn save(player: PlayerHandle, theme: Theme, prefers_dark: bool) {
    let model = player.model.get_untracked();
    let scheme = match (theme, prefers_dark) {
        (Theme::Dark, _) | (Theme::Auto, true) => ColorScheme::Dark,
        (Theme::Light, _) | (Theme::Auto, false) => ColorScheme::Light,
    };
    spawn_local(async move {
        match style_sheet().await {
            Ok(css) => {
                let file = svg::file(&model, &Painter::new(&scheme.resolve(&css), scheme));
                download::save("windtunnel.svg".to_owned(), vec![file.into()], |_| true).await;
            }
            Err(why) => player.dispatch(PlayerCommand::ShowNotice(why)),
        }
    });
}

/// Returns the text of the page's one style sheet.
pub(crate) async fn style_sheet() -> Result<String, String> {
    let path = query::<Element>("link[rel=stylesheet]").and_then(|link| link.get_attribute("href"));
    fetch_text(&path.ok_or("The page has no style sheet.")?).await
}
