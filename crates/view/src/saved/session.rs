//! The saved sessions of the sandbox: a reload changes nothing, and the start page can lead back to the last
//! one another day. An address that names a scene or a link begins anew.

use serde::{Deserialize, Serialize};
use windtunnel_lesson::link::{Link, LinkError};

use crate::Entity;
use crate::drawer::OpenPanels;

/// A session as it is stored, in JSON.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SavedSession {
    /// The text of a link with its scene, its inputs, and the position of its end.
    link: String,
    /// The position that was shown.
    pub position: u64,
    /// The drawer's open tab and its height.
    pub panels: OpenPanels,
    /// The id of the selected thing.
    selection: Option<String>,
}

impl SavedSession {
    /// Creates the stored form of a session.
    pub fn new(link: &Link, position: u64, panels: OpenPanels, selection: Option<&Entity>) -> Self {
        Self { link: link.encode(), position, panels, selection: selection.map(Entity::id) }
    }

    /// Returns its scene and inputs.
    ///
    /// # Errors
    /// Why they cannot be read.
    pub fn link(&self) -> Result<Link, LinkError> {
        Link::decode_saved(&self.link)
    }

    /// Returns the selected thing.
    pub fn selection(&self) -> Option<Entity> {
        Entity::from_id(self.selection.as_deref()?)
    }
}

/// How the user has come to a page, which decides what it restores.
#[derive(Debug, Clone, Copy)]
pub struct Visit {
    /// False for a lesson or an embed, which save their states in other ways.
    pub is_sandbox: bool,
    /// True if the page was reloaded or returned to.
    pub is_revisit: bool,
    /// True if the address asks for the last session.
    pub resume: bool,
}

/// The two sessions that a page can restore.
#[derive(Debug, Default)]
pub struct Sessions {
    /// The session of this tab at this address.
    pub of_tab: Option<SavedSession>,
    /// The last session of any tab in which something was done.
    pub last: Option<SavedSession>,
}

impl Sessions {
    /// Returns the session to show: on a revisit that of the tab, and if the address says so the last one.
    pub fn to_restore(&self, visit: Visit) -> Option<&SavedSession> {
        if !visit.is_sandbox {
            return None;
        }
        let of_tab = self.of_tab.as_ref().filter(|_| visit.is_revisit);
        of_tab.or_else(|| self.last.as_ref().filter(|_| visit.resume))
    }

    /// Keeps a session for a reload of this tab. If something was done in it, it also becomes the last one.
    pub fn save(&mut self, session: SavedSession, has_inputs: bool) {
        if has_inputs {
            self.last = Some(session.clone());
        }
        self.of_tab = Some(session);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::drawer::DrawerTab;
    use windtunnel_lesson::link::SceneRef;

    fn link() -> Link {
        Link::up_to(SceneRef::Named("one-order".to_owned()), &[], 40)
    }

    fn session(position: u64) -> SavedSession {
        let panels = OpenPanels { tab: Some(DrawerTab::Wire), height: Some(40) };
        SavedSession::new(&link(), position, panels, Some(&Entity::Cluster(1)))
    }

    fn read(stored: &str) -> Option<SavedSession> {
        serde_json::from_str(stored).ok()
    }

    #[test]
    fn a_stored_session_is_read_as_it_was() {
        let read = read(&serde_json::to_string(&session(7)).unwrap()).unwrap();
        assert_eq!(read, session(7));
        assert_eq!(read.link().ok(), Some(link()));
        assert_eq!(read.selection(), Some(Entity::Cluster(1)));
    }

    #[test]
    fn damaged_sessions_are_not_restored() {
        assert_eq!(read(&format!("{}\n7\n0100\nc:1", link().encode())), None);
        let damaged = read(r#"{"link":"?","position":7,"panels":{},"selection":"?"}"#).unwrap();
        assert_eq!((damaged.link().ok(), damaged.selection()), (None, None));
    }

    #[test]
    fn the_address_and_the_kind_of_visit_choose_the_session() {
        let mut sessions = Sessions::default();
        sessions.save(session(1), true);
        // Only looking at a scene does not replace the last session.
        sessions.save(session(2), false);
        let restored = |visit| sessions.to_restore(visit).map(|saved| saved.position);
        let plain = Visit { is_sandbox: true, is_revisit: false, resume: false };
        let resume = Visit { resume: true, ..plain };
        assert_eq!(restored(plain), None);
        assert_eq!(restored(Visit { is_revisit: true, ..plain }), Some(2));
        assert_eq!(restored(resume), Some(1));
        assert_eq!(restored(Visit { is_revisit: true, ..resume }), Some(2));
        assert_eq!(restored(Visit { is_sandbox: false, is_revisit: true, ..resume }), None);
    }
}
