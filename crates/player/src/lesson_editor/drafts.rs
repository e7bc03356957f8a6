//! The author's drafts. All tabs share one list, and each has its own text in its editor. A draft leaves the
//! list only when the author edits or deletes it.

use serde::{Deserialize, Serialize};
use windtunnel_lesson::TEMPLATE;
use windtunnel_lesson::playground;

/// The bytes that an edit can always remove without leaving an earlier draft.
const MAX_SMALL_EDIT_BYTES: usize = 100;

/// The author's drafts, as the browser stores them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Drafts {
    /// The text that was edited or opened last.
    text: String,
    /// The other texts, the latest first.
    earlier: Vec<String>,
}

impl Default for Drafts {
    fn default() -> Self {
        Self { text: TEMPLATE.to_owned(), earlier: Vec::new() }
    }
}

impl Drafts {
    /// Reads the stored list. A damaged one becomes an earlier draft, so that saving does not overwrite it.
    pub fn from_json(json: &str) -> Self {
        serde_json::from_str(json).unwrap_or_else(|_| {
            let unescape = |part: &str| part.replace(r"\n", "\n").replace(r#"\""#, "\"");
            let texts = json.split(r"\\").map(unescape).collect::<Vec<_>>().join(r"\");
            let recovered = format!("title: Recovered from damaged storage\n\n{texts}");
            Self { earlier: vec![recovered], ..Self::default() }
        })
    }

    /// Returns the drafts that differ from a text, the latest first.
    pub fn except(&self, text: &str) -> Vec<String> {
        let all = std::iter::once(&self.text).chain(&self.earlier);
        all.filter(|draft| *draft != text && is_work(draft)).cloned().collect()
    }

    /// Returns whether one of the drafts has this text.
    pub fn contains(&self, text: &str) -> bool {
        self.text == text || self.earlier.iter().any(|earlier| earlier == text)
    }

    /// Makes a text the latest draft.
    fn push(&mut self, text: &str) {
        self.earlier = self.except(text);
        text.clone_into(&mut self.text);
    }

    fn remove(&mut self, text: &str) {
        self.earlier.retain(|earlier| earlier != text);
        if self.text == text {
            TEMPLATE.clone_into(&mut self.text);
        }
    }
}

/// Returns whether a text is worth keeping.
fn is_work(text: &str) -> bool {
    let templates = [TEMPLATE, playground::TEMPLATE, playground::FIGURE_TEMPLATE];
    !text.trim().is_empty() && !templates.contains(&text)
}

/// The text in one tab's editor, and the changes of the list that the tab has yet to store.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct OpenDraft {
    text: String,
    /// True if the text has come with the address, and the author has not edited it.
    is_linked: bool,
    /// The texts to add to the list, the latest last.
    added: Vec<String>,
    /// The texts to remove from it.
    removed: Vec<String>,
}

impl OpenDraft {
    /// Opens the latest draft.
    pub fn latest(drafts: &Drafts) -> Self {
        Self { text: drafts.text.clone(), ..Self::default() }
    }

    /// Opens a text from the address. Anyone can send the author there, so it changes no list.
    pub fn linked(text: &str) -> Self {
        Self { text: normalize(text), is_linked: true, ..Self::default() }
    }

    /// Returns the text in the editor.
    pub fn text(&self) -> &str {
        &self.text
    }

    /// Puts another text into the editor, and keeps the one before.
    pub fn open(&mut self, text: &str) {
        self.text = normalize(text);
        self.is_linked = false;
        self.added.push(self.text.clone());
    }

    /// Replaces the open text by its next version. An edit that removes most of a text may be a slip,
    /// so that text stays as an earlier draft.
    pub fn edit(&mut self, text: &str) {
        let may_be_slip =
            removed_bytes(&self.text, text) > MAX_SMALL_EDIT_BYTES.max(self.text.len() / 2);
        if !self.is_linked && !may_be_slip {
            if self.added.last() == Some(&self.text) {
                self.added.pop();
            } else {
                self.removed.push(self.text.clone());
            }
        }
        self.open(text);
    }

    /// Deletes another draft.
    pub fn delete(&mut self, text: String) {
        self.added.retain(|added| *added != text);
        self.removed.push(text);
    }

    /// Returns the stored list with the changes of this tab.
    pub fn apply_to(&self, mut drafts: Drafts) -> Drafts {
        for text in &self.removed {
            drafts.remove(text);
        }
        for text in &self.added {
            drafts.push(text);
        }
        drafts
    }

    /// Forgets the changes, once they are stored.
    pub fn mark_stored(&mut self) {
        self.added.clear();
        self.removed.clear();
    }

    /// Returns whether closing the tab would lose a text.
    pub fn has_unsaved_work(&self) -> bool {
        self.added.iter().any(|text| is_work(text))
    }
}

/// Returns the length of the part of a text that an edit has deleted or replaced.
fn removed_bytes(old: &str, new: &str) -> usize {
    let same_start = old.bytes().zip(new.bytes()).take_while(|(a, b)| a == b).count();
    let same_end = old.bytes().rev().zip(new.bytes().rev()).take_while(|(a, b)| a == b).count();
    old.len().saturating_sub(same_start + same_end)
}

/// Returns a text as a text area has it: without a byte order mark, and with `\n` for line breaks.
fn normalize(text: &str) -> String {
    text.trim_start_matches('\u{feff}').replace("\r\n", "\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn store(tab: &mut OpenDraft, drafts: &mut Drafts) {
        *drafts = tab.apply_to(drafts.clone());
        tab.mark_stored();
    }

    #[test]
    fn no_number_of_other_texts_pushes_a_draft_out() {
        let mut drafts = Drafts::default();
        let mut tab = OpenDraft::latest(&drafts);
        for n in 0..100 {
            tab.open(&format!("{n}\r\n"));
            store(&mut tab, &mut drafts);
        }
        assert_eq!(drafts.except("").len(), 100, "the template is no work");
        assert_eq!(drafts.except("")[99], "0\n");
    }

    #[test]
    fn the_texts_in_a_damaged_list_outlive_the_next_edit() {
        let mine = "## Mine\nprint(\"a\\n\")";
        let whole = Drafts { text: "other".to_owned(), earlier: vec![mine.to_owned()] };
        let json = serde_json::to_string(&whole).unwrap();
        assert_eq!(Drafts::from_json(&json), whole);
        for damaged in [json.replace("]}", ""), json.replace("\"other\"", "7")] {
            let mut drafts = Drafts::from_json(&damaged);
            let mut tab = OpenDraft::latest(&drafts);
            tab.edit("new");
            store(&mut tab, &mut drafts);
            assert!(drafts.except("new")[0].contains(mine), "{drafts:?}");
        }
    }

    #[test]
    fn a_linked_text_is_stored_only_once_it_is_edited() {
        let mut drafts = Drafts { text: "mine".to_owned(), earlier: Vec::new() };
        let mut tab = OpenDraft::linked("theirs");
        assert_eq!(tab.apply_to(drafts.clone()), drafts);
        for text in ["theirs!", "theirs!!"] {
            tab.edit(text);
            store(&mut tab, &mut drafts);
        }
        assert_eq!(drafts.except(""), ["theirs!!", "mine"]);
    }

    #[test]
    fn a_text_that_is_typed_over_stays() {
        let mine = "word ".repeat(50);
        let drafts = Drafts { text: mine.clone(), earlier: Vec::new() };
        for other in ["c".to_owned(), "pasted".repeat(50)] {
            let mut tab = OpenDraft::latest(&drafts);
            tab.edit(&other);
            assert_eq!(tab.apply_to(drafts.clone()).except(&other), [mine.as_str()]);
        }
    }

    #[test]
    fn two_tabs_keep_each_others_work_also_after_failed_writes() {
        let mut drafts = Drafts { text: "a".to_owned(), earlier: Vec::new() };
        let mut one = OpenDraft::latest(&drafts);
        let mut other = one.clone();
        one.edit("ab");
        one.edit("abc");
        one.open("new");
        assert!(one.has_unsaved_work());
        other.edit("ax");
        store(&mut other, &mut drafts);
        store(&mut one, &mut drafts);
        assert_eq!(drafts.except(""), ["new", "abc", "ax"]);
    }
}
