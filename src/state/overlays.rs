//! The actions on the page that open something first: a menu, a form, or a cut over the stage.

use leptos::prelude::*;
use windtunnel_console::Form;
use windtunnel_engine::world::Input;
use windtunnel_menus::table::MenuAction;
use windtunnel_model::Point;
use windtunnel_query::Entity;

use super::handle::PlayerHandle;
use crate::browser::dom::focus_first;

/// The open menu and form, and the cut that is being drawn.
#[derive(Clone, Copy, Default)]
pub(crate) struct Overlays {
    /// True while a cut is being drawn over the stage.
    pub(crate) cutting: RwSignal<bool>,
    /// True if traffic is dropped silently, not cut with a TCP reset.
    pub(crate) silent: RwSignal<bool>,
    /// The place of the open menu of the selected thing, in pixels of the window.
    pub(crate) menu: RwSignal<Option<Point>>,
    /// The open form.
    pub(crate) form: RwSignal<Option<Form>>,
    /// The bucket key whose value was last read with its button. That key's inspector shows the answer.
    pub(crate) read_key: RwSignal<Option<Entity>>,
}

impl Overlays {
    /// Closes the menu if it is open, and returns the focus to the stage.
    pub(crate) fn close_menu(self) {
        if self.menu.get_untracked().is_some() {
            self.menu.set(None);
            focus_stage();
        }
    }

    /// Gives the world the input that was chosen in the menu.
    pub(crate) fn apply_input(self, player: PlayerHandle, input: Input) {
        self.close_menu();
        player.apply_input(input);
    }

    /// Does what a thing offers: at once, or once its form is filled in and its consequences are read.
    pub(crate) fn start_action(self, player: PlayerHandle, action: MenuAction, entity: &Entity) {
        self.close_menu();
        self.read_key.set(action.reads_key().then(|| entity.clone()));
        match player.query(|player| player.playback().form(action, entity)) {
            Some(form) if action.reads_key() => player.enter_line(&form.line()),
            Some(form) if form.is_shown() || !player.consequences(&form.line()).is_empty() => {
                self.form.set(Some(form));
            }
            Some(form) => player.run_line(&form.line()),
            None => {}
        }
    }
}

/// Returns the focus to the stage.
pub(crate) fn focus_stage() {
    focus_first(".stage__svg [data-stop][tabindex=\"0\"]");
}
