//! A piece of the user's work: a run with its programs and panels. A tab keeps it for a reload, the browser
//! for another day, and a file for anywhere else.
//!
//! In the browser, each piece has an entry of its own. Only the user's action creates one, only the tab that
//! continues it changes it, and only the user deletes it. So no link can replace or evict any.

use serde::{Deserialize, Serialize};
use windtunnel_engine::kernel::Digest;
use windtunnel_engine::world::scenes;
use windtunnel_lesson::limits::Limits;
use windtunnel_lesson::link::{Link, LinkError, SceneRef};
use windtunnel_lesson::{Lesson, page, third_party};
use windtunnel_view::query::files;

use super::{ProgramDrafts, SaveError};
use crate::drawer::OpenPanels;
use crate::host::PreparedContent;
use crate::player::SavedRun;

/// The most characters of a title or name in a list.
const MAX_NAME_CHARS: usize = 80;
/// The most streams that a summary names.
const MAX_NAMED_STREAMS: usize = 3;
/// The most drafts of programs in a file.
const MAX_DRAFTS: usize = 1_000;
/// The most bytes of the name of such a draft.
const MAX_DRAFT_NAME_BYTES: usize = 128;

/// A piece of work, as JSON. The sessions and lesson states of versions 1.0 to 1.2 have some of its fields.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct SavedWork {
    /// The run.
    #[serde(flatten)]
    pub run: SavedRun,
    /// The content in which it was made.
    pub label: Label,
    /// The names of its streams, by which the user can tell it from other work.
    pub streams: Vec<String>,
    /// The code in the tab *Program*.
    pub programs: ProgramDrafts,
    /// The drawer's open tab and its height.
    pub panels: OpenPanels,
    /// The id of the selected thing.
    pub selection: Option<String>,
    /// The text of a link to the two runs that are compared, if any are.
    pub comparison: Option<String>,
    /// Its entry in the browser, once it has one.
    pub stamp: Option<Stamp>,
    /// True if the user has changed it since that entry was written.
    pub has_changes: bool,
}

/// The scene, playground or lesson in which work was made.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Label {
    /// Its title; empty up to version 1.2.
    title: String,
    /// A name by which a later visit to the same content finds the work.
    pub key: String,
    /// True if the work began with a link or a file, which may be anyone's.
    pub is_from_link: bool,
    /// The text of a third-party lesson or playground.
    pub markdown: Option<String>,
}

/// An entry in the browser, as a tab has last seen it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Stamp {
    /// The end of its storage key.
    pub id: String,
    /// The time of the user's last change, in milliseconds since 1970; none up to version 1.2.
    pub changed_at: Option<u64>,
}

impl Label {
    /// Creates the label of some content, given the lesson or playground that it names.
    pub fn new(content: &PreparedContent, lesson: Option<&Lesson>) -> Self {
        let scene = match content {
            PreparedContent::Scene(name) => scenes::find(name),
            PreparedContent::Link(link) if let SceneRef::Named(name) = &link.scene => {
                scenes::find(name)
            }
            _ => None,
        };
        let title = match (lesson, scene) {
            (Some(lesson), _) => &lesson.title,
            (None, Some(scene)) => scene.title,
            (None, None) => "Custom clusters",
        };
        let label = Self { title: title.to_owned(), ..Self::default() };
        match content {
            PreparedContent::File(name) | PreparedContent::Scene(name) => {
                Self { key: name.clone(), ..label }
            }
            PreparedContent::Link(link) => {
                Self { key: digest(0, &link.encode()), is_from_link: true, ..label }
            }
            PreparedContent::Markdown(text, _) => {
                let key = digest(lesson.map_or(0, |lesson| lesson.outline), title);
                Self { key, is_from_link: true, markdown: Some(text.clone()), ..label }
            }
        }
    }

    /// Returns the name of the work in a list.
    pub fn title(&self) -> String {
        if self.title.is_empty() {
            return "Sandbox".to_owned();
        }
        shorten(&self.title)
    }
}

fn shorten(name: &str) -> String {
    name.chars().take(MAX_NAME_CHARS).collect()
}

fn digest(seed: u64, text: &str) -> String {
    let mut digest = Digest::new(seed);
    digest.bytes(text.as_bytes());
    format!("{:016x}", digest.value())
}

impl SavedWork {
    /// Reads a file that was downloaded. It may be anyone's, so it gets an entry only when the user acts.
    ///
    /// # Errors
    /// The reason why it cannot be opened, as a clause.
    pub fn from_file(json: &str) -> Result<Self, String> {
        let work: Self = serde_json::from_str(json).map_err(|_| "it is not a Windtunnel file")?;
        if work.programs.all.len() > MAX_DRAFTS {
            return Err(format!("it has too many programs: the limit is {MAX_DRAFTS}"));
        }
        let mut names = work.programs.all.keys().chain(&work.programs.current);
        if names.any(|name| name.len() > MAX_DRAFT_NAME_BYTES) {
            return Err(format!("a program name can be at most {MAX_DRAFT_NAME_BYTES} bytes"));
        }
        let programs = serde_json::to_string(&work.programs).unwrap_or_default();
        if programs.len() > Limits::SAVED.bytes {
            return Err(format!(
                "its code is too long: the limit is {} bytes",
                Limits::SAVED.bytes
            ));
        }
        Ok(Self {
            label: Label { markdown: work.label.markdown, is_from_link: true, ..Label::default() },
            stamp: None,
            has_changes: false,
            ..work
        })
    }

    /// Returns the content in which it continues.
    ///
    /// # Errors
    /// Its run is damaged.
    pub fn content(&self) -> Result<PreparedContent, LinkError> {
        if let Some(text) = &self.label.markdown {
            return Ok(PreparedContent::Markdown(text.clone(), 0));
        }
        let link = self.run.link(Limits::FILE)?;
        Ok(match (link.lesson, link.scene) {
            (Some(place), _) => PreparedContent::File(place.file),
            (None, SceneRef::Named(name)) => PreparedContent::Scene(name),
            (None, scene) => PreparedContent::Link(Box::new(Link::up_to(scene, &[], 0))),
        })
    }

    /// Returns its contents in a few words, such as "ORDERS, TASKS, code".
    pub fn summary(&self) -> String {
        let mut parts: Vec<String> =
            self.streams.iter().take(MAX_NAMED_STREAMS).map(|it| shorten(it)).collect();
        if self.streams.is_empty() {
            parts.push("no streams".to_owned());
        }
        if self.streams.len() > MAX_NAMED_STREAMS {
            parts.push(format!("{} more", self.streams.len() - MAX_NAMED_STREAMS));
        }
        if self.programs.all.values().any(|draft| !draft.code.is_empty()) {
            parts.push("code".to_owned());
        }
        parts.join(", ")
    }

    /// Checks that its code leaves room in the browser for other work.
    ///
    /// # Errors
    /// The limit that it exceeds.
    pub fn check_code_size(&self) -> Result<(), LinkError> {
        Ok(Limits::SAVED
            .check_length(&serde_json::to_string(&self.programs).unwrap_or_default())?)
    }

    /// Checks that its run holds all that the user has done.
    ///
    /// # Errors
    /// The part that is left out.
    pub fn check_complete(&self) -> Result<(), SaveError> {
        let link = self.run.link(Limits::FILE)?;
        if link.has_only_code {
            return Err(SaveError::OnlyCode);
        }
        if files::describe_missing(link.inputs().iter().map(|logged| &logged.input)).is_some() {
            return Err(SaveError::Files);
        }
        Ok(())
    }

    /// Returns the stamp with which to write it to the browser; none if it must not be written. `stored` is
    /// what its entry holds now, and `new` the stamp of a new entry.
    pub fn next_stamp(&self, stored: Option<Self>, new: Stamp) -> Option<Stamp> {
        // The entry stays as it is if another tab has changed it, or if it holds something that this lacks.
        let continued =
            stored.filter(|it| it.stamp == self.stamp && !self.run.drops_part_of(&it.run));
        let own = continued.and_then(|stored| stored.stamp);
        if !self.has_changes {
            return own;
        }
        Some(Stamp { id: own.map_or(new.id, |own| own.id), changed_at: new.changed_at })
    }

    /// Returns the work that *Continue your last session* opens, of a list with the latest first. Trying
    /// someone's link does not push the user's own work out of that place.
    pub fn last(all: &[Self]) -> Option<&Self> {
        all.iter().find(|work| !work.label.is_from_link).or(all.first())
    }

    /// Returns the relative address of the page on which work in some content continues.
    pub fn address(content: &PreparedContent) -> String {
        match content {
            PreparedContent::File(file) => page::for_lesson(file),
            PreparedContent::Scene(name) => page::for_scene(name),
            PreparedContent::Link(_) => page::EMBED.to_owned(),
            PreparedContent::Markdown(text, _) => {
                format!("./{}", third_party::link::encode(text, 0))
            }
        }
    }
}

#[cfg(test)]
mod tests {

    use windtunnel_lesson::playground::TEMPLATE;

    use super::*;
    use crate::player::tests::support::*;
    use crate::sample_lesson::small_lesson;

    fn stamp(id: &str, changed_at: u64) -> Stamp {
        Stamp { id: id.to_owned(), changed_at: Some(changed_at) }
    }

    #[test]
    fn only_an_action_creates_an_entry_and_only_its_own_tab_changes_it() {
        let next = |own, stored: Option<Stamp>, has_changes| {
            let work = SavedWork { stamp: own, has_changes, ..SavedWork::default() };
            let stored = stored.map(|it| SavedWork { stamp: Some(it), ..SavedWork::default() });
            work.next_stamp(stored, stamp("new", 9))
        };
        let own = || Some(stamp("a", 1));
        assert_eq!(next(None, None, false), None);
        assert_eq!(next(None, None, true), Some(stamp("new", 9)));
        assert_eq!(next(own(), own(), false), own());
        assert_eq!(next(own(), own(), true), Some(stamp("a", 9)));
        for changed_or_deleted in [Some(stamp("a", 2)), None] {
            assert_eq!(next(own(), changed_or_deleted.clone(), false), None);
            assert_eq!(next(own(), changed_or_deleted, true), Some(stamp("new", 9)));
        }
    }

    #[test]
    fn an_action_in_the_past_leaves_the_entry_with_the_later_actions() {
        let scene = SceneRef::Named("empty".to_owned());
        let mut player = Player::for_scene("empty").unwrap();
        let enter = |player: &mut Player, line| {
            player.play_line(line);
            let run = player.save(&scene, Limits::SAVED).unwrap();
            SavedWork { run, stamp: Some(stamp("a", 1)), has_changes: true, ..SavedWork::default() }
        };
        let first = enter(&mut player, "nats kv add one");
        let second = enter(&mut player, "nats kv add two");
        assert_eq!(second.next_stamp(Some(first), stamp("new", 2)), Some(stamp("a", 2)));
        player.dispatch(PlayerCommand::Undo);
        let other = enter(&mut player, "nats stream ls");
        assert_eq!(other.next_stamp(Some(second), stamp("new", 2)), Some(stamp("new", 2)));
    }

    #[test]
    fn taking_a_step_again_leaves_the_entry_with_the_learners_actions() {
        let mut player = Player::for_lesson(small_lesson()).unwrap();
        let saved = |player: &mut Player| {
            while player.tick(100.0) {}
            player.save(&SceneRef::default(), Limits::SAVED).unwrap()
        };
        player.dispatch(PlayerCommand::Lesson(LessonCommand::GoTo(1)));
        let untouched = saved(&mut player);
        player.enter("nats kv add mine");
        let own = saved(&mut player);
        assert!(!own.drops_part_of(&untouched));
        player.dispatch(PlayerCommand::Lesson(LessonCommand::Again));
        assert!(saved(&mut player).drops_part_of(&own));
    }

    #[test]
    fn work_keeps_its_starting_world_when_its_playground_changes() {
        let playground = |text: &str| Arc::new(Lesson::parse("playgrounds/a.md", text).unwrap());
        let mut player = Player::for_lesson(playground(TEMPLATE)).unwrap();
        let scene = SceneRef::Own(Box::new(player.world().topology().clone()));
        player.play_line("nats kv add mine");
        let run = player.save(&scene, Limits::SAVED).unwrap();
        let work = SavedWork { run, stamp: Some(stamp("a", 1)), ..SavedWork::default() };
        let read = SavedWork::from_file(&serde_json::to_string(&work).unwrap()).unwrap();
        assert_eq!(read.next_stamp(Some(work), stamp("new", 2)), None, "a file is not stored");

        let changed = playground(&TEMPLATE.replace("topology:", "seed: 77\ntopology:"));
        assert_ne!(changed.topology.seed, player.world().topology().seed);
        let again = Player::open(Source::from_saved(read.run, Some(changed)).unwrap()).unwrap();
        assert_eq!(again.world().digest(), player.world().digest());
        assert!(again.playback().playground().is_some());
    }

    #[test]
    fn a_run_is_saved_only_if_it_can_be_read_back() {
        let scene = SceneRef::Named("one-order".to_owned());
        let mut player = Player::for_scene("one-order").unwrap();
        player.enter(&format!("nats pub a {}", "x".repeat(3_000)));
        let why = player.save(&scene, Limits { bytes: 2_000, ..Limits::SAVED }).unwrap_err();
        assert!(matches!(why, LinkError::TooLarge(_)));
        assert!(player.save(&scene, Limits::SAVED).unwrap().link(Limits::SAVED).is_ok());
    }

    #[test]
    fn other_files_are_refused() {
        let mut long_name = SavedWork::default();
        long_name.programs.show("x".repeat(5_000));
        let long_name = serde_json::to_string(&long_name).unwrap();
        for text in ["", "{}", "[]", r#"{"link":7}"#, &long_name] {
            assert!(SavedWork::from_file(text).is_err(), "{text}");
        }
    }
}
