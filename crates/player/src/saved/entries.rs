//! The entries of saved work in the browser: how one is listed even if it cannot be opened, and which entry
//! takes a run after the user has switched between runs.

use windtunnel_lesson::saved_run::FormatError;

use super::{SavedWork, Stamp};

/// An entry as the browser has it. It may be damaged, or come from a later version.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StoredEntry {
    /// The end of its storage key.
    pub id: String,
    /// The stored text, unchanged.
    pub text: String,
    /// The work in that text, or the reason why its JSON cannot be read.
    pub work: Result<SavedWork, FormatError>,
}

impl StoredEntry {
    /// Parses the text of an entry, without unpacking its run.
    pub fn new(id: String, text: String) -> Self {
        let work = serde_json::from_str(&text)
            .map_err(|why| if why.is_data() { FormatError::Unknown } else { FormatError::Damaged });
        Self { id, text, work }
    }

    /// Returns its name in a list.
    pub fn title(&self) -> String {
        self.work.as_ref().map_or_else(|_| "Unreadable work".to_owned(), |work| work.label.title())
    }

    /// Returns the time of the user's last change in milliseconds since 1970, if that can be read.
    pub fn changed_at(&self) -> Option<u64> {
        Some(self.work.as_ref().ok()?.stamp.as_ref()?.changed_at)
    }

    /// Returns the reason why it cannot be opened, as a clause. This unpacks its run.
    pub fn problem(&self) -> Option<String> {
        match self.work.clone().and_then(|work| work.decode_run()) {
            Ok(_) => None,
            // The usual words are about a link that was copied in part.
            Err(FormatError::Damaged) => Some("it is damaged".to_owned()),
            Err(why) => Some(why.to_string()),
        }
    }
}

/// The entries that the work on the stage has written and left, because it went on with another run. If the
/// user switches back to such a run, its entry is continued instead of copied.
#[derive(Debug, Clone, Default)]
pub struct EarlierEntries(Vec<Stamp>);

impl EarlierEntries {
    /// Returns the stamp with which to write work, as [`SavedWork::next_stamp`] does. `read` returns the work
    /// in the entry with an ID, and `new` is the stamp of a new entry.
    pub fn next_stamp(
        &mut self,
        work: &SavedWork,
        read: impl Fn(&str) -> Option<SavedWork>,
        new: Stamp,
    ) -> Option<Stamp> {
        let Some(own) = &work.stamp else {
            // New work, as after *Reset*, must not take over the entries of the work before.
            self.0.clear();
            return work.next_stamp(None, new);
        };
        let mut next = work.next_stamp(read(&own.id), new.clone())?;
        if !work.has_changes {
            return Some(next);
        }
        for earlier in &self.0 {
            let Some(stored) = read(&earlier.id) else { continue };
            let is_better = next.id == new.id || has_all_actions_of(&stored, work);
            let moved = SavedWork { stamp: Some(earlier.clone()), ..work.clone() };
            if is_better
                && let Some(stamp) = moved.next_stamp(Some(stored), new.clone())
                && stamp.id == earlier.id
            {
                next = stamp;
            }
        }
        if next.id != own.id && !self.0.contains(own) {
            self.0.push(own.clone());
        }
        Some(next)
    }

    /// Notes that an entry was written, and is now the work's own.
    pub fn remove(&mut self, id: &str) {
        self.0.retain(|earlier| earlier.id != id);
    }
}

fn has_all_actions_of(stored: &SavedWork, work: &SavedWork) -> bool {
    match (stored.decode_run(), work.decode_run()) {
        (Ok(stored), Ok(run)) => !stored.drops_part_of(&run),
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use windtunnel_engine::kernel::Digest;
    use windtunnel_lesson::limits::Limits;

    use super::*;
    use crate::drawer::OpenPanels;
    use crate::host::HostContent;
    use crate::player::tests::support::*;
    use crate::saved::WorkLabel;

    /// Returns the text of a run that has added these buckets.
    fn run_with(buckets: &[&str]) -> String {
        let mut player = open_playground("empty");
        for bucket in buckets {
            player.play_line(&format!("nats kv add {bucket}"));
        }
        player.save(Limits::SAVED).encode()
    }

    /// Saves runs one after the other as one piece of work, and returns those in the entries, oldest entry
    /// first.
    fn entries_after(runs: &[&String]) -> Vec<String> {
        let mut entries: BTreeMap<String, SavedWork> = BTreeMap::new();
        let mut earlier = EarlierEntries::default();
        let mut work = SavedWork { has_changes: true, ..SavedWork::default() };
        for (now, run) in (0..).zip(runs) {
            work.run.clone_from(run);
            let new = Stamp { id: now.to_string(), changed_at: now };
            let stamp = earlier.next_stamp(&work, |id| entries.get(id).cloned(), new).unwrap();
            earlier.remove(&stamp.id);
            work.stamp = Some(stamp.clone());
            entries.insert(stamp.id, work.clone());
        }
        entries.into_values().map(|work| work.run).collect()
    }

    #[test]
    fn switching_between_runs_keeps_one_entry_for_each() {
        let [a, ab, ac, abd] =
            [&["a"][..], &["a", "b"], &["a", "c"], &["a", "b", "d"]].map(run_with);
        assert_eq!(entries_after(&[&ab, &ac, &ab, &ac, &ab]), [&*ab, &*ac]);
        assert_eq!(entries_after(&[&ab, &a, &ab, &a, &ab]), [&*ab, &*a], "a is a part of ab");
        assert_eq!(entries_after(&[&ab, &ac, &abd]), [&*abd, &*ac], "a switch and an action");
    }

    #[test]
    fn a_link_finds_its_work_by_the_key_that_version_2_1_gave_it() {
        let file = include_str!(
            "../../../../tests/compatibility/stored-2.1/empty-cluster.windtunnel.json"
        );
        let link = SavedWork::from_file(file).unwrap().run;
        let mut digest = Digest::new(0);
        digest.bytes(link.as_bytes());
        let label = WorkLabel::new(&HostContent::Link(link).prepare().unwrap(), None);
        assert_eq!(label.key, format!("{:016x}", digest.value()));
    }

    #[test]
    fn an_entry_opens_whatever_its_panels_say() {
        let work = SavedWork { run: run_with(&["a"]), ..SavedWork::default() };
        let mut json = serde_json::to_value(&work).unwrap();
        json["panels"] = serde_json::json!({ "tab": "Radar", "height": 900 });
        let entry = StoredEntry::new(String::new(), json.to_string());
        assert_eq!(entry.problem(), None);
        assert_eq!(entry.work.unwrap().panels, OpenPanels::default());
    }

    #[test]
    fn an_entry_that_cannot_be_opened_says_why() {
        let run = run_with(&["a"]);
        let with_run = |run: &str| {
            serde_json::to_string(&SavedWork { run: run.to_owned(), ..SavedWork::default() })
                .unwrap()
        };
        let problem =
            |text: &str| StoredEntry::new(String::new(), text.to_owned()).problem().unwrap();
        assert_contains(&problem(&with_run(&run)[..40]), "damaged");
        assert_contains(&problem(&with_run(&run[..40])), "damaged");
        assert_contains(&problem(&with_run("999.AAAA")), "unknown");
        assert_contains(&problem(r#"{"run":[]}"#), "unknown");
    }
}
