//! Tabs save their work into a model of the browser's database.

use std::collections::BTreeMap;

use windtunnel_engine::kernel::Digest;
use windtunnel_lesson::limits::Limits;

use super::*;
use crate::drawer::OpenPanels;
use crate::host::HostContent;
use crate::saved::WorkLabel;
use crate::testing::*;

#[derive(Default)]
struct Browser(BTreeMap<String, StoredEntry>);

impl Browser {
    /// Executes a write, and returns the key under which it was stored.
    fn store(&mut self, write: &EntryWrite) -> Option<String> {
        let mut id = write.stamp.id.clone();
        loop {
            match write.placement(self.0.get(&id)) {
                Placement::Here => break,
                Placement::Nowhere => return None,
                Placement::Elsewhere => id = write.id_after(&id),
            }
        }
        self.0.insert(id.clone(), StoredEntry::new(id.clone(), write.work.to_json()));
        Some(id)
    }

    /// Returns the buckets of each entry, as sorted texts.
    fn rows(&self) -> Vec<String> {
        let buckets = |entry: &StoredEntry| entry.work.clone().unwrap().streams.concat();
        let mut rows: Vec<_> = self.0.values().map(|it| buckets(it).replace("KV_", "")).collect();
        rows.sort();
        rows
    }
}

struct Tab {
    player: Player,
    entries: OwnEntries,
}

impl Tab {
    fn new() -> Self {
        Self { player: open_playground("empty"), entries: OwnEntries::new("first".to_owned()) }
    }

    /// Opens the browser's only entry.
    fn continuing(browser: &Browser, writer: &str) -> Self {
        assert_eq!(browser.0.len(), 1);
        let work = browser.0.values().next().unwrap().work.clone().unwrap();
        let run = work.decode_run().unwrap();
        let player = Player::open(SessionSource::Saved(run.clone())).unwrap();
        let mut entries = OwnEntries::new(writer.to_owned());
        entries.add_restored(work.stamp.unwrap(), run, player.playback().branch());
        Self { player, entries }
    }

    /// Prepares a write. The clock stands still.
    fn prepare(&mut self, has_changes: bool) -> Option<EntryWrite> {
        let mut capture = Capture::new(&self.player).unwrap();
        capture.work.has_changes = has_changes;
        self.entries.prepare_write(&capture, 1)
    }

    fn save(&mut self, has_changes: bool, browser: &mut Browser) {
        if let Some(write) = self.prepare(has_changes)
            && let Some(id) = browser.store(&write)
        {
            self.entries.confirm(&write, &id);
        }
    }

    fn add(&mut self, bucket: &str, browser: &mut Browser) {
        self.player.play_line(&format!("nats kv add {bucket}"));
        self.save(true, browser);
    }

    fn command(&mut self, command: PlayerCommand, browser: &mut Browser) {
        self.player.dispatch(command);
        self.player.watch();
        self.save(true, browser);
    }
}

#[test]
fn only_an_action_creates_an_entry_or_brings_a_deleted_one_back() {
    let (mut tab, mut browser) = (Tab::new(), Browser::default());
    assert_eq!(tab.prepare(false), None);
    tab.add("a", &mut browser);
    browser.0.clear();
    tab.save(false, &mut browser);
    assert!(browser.0.is_empty());
    tab.add("b", &mut browser);
    assert_eq!(browser.rows(), ["ab"]);
}

#[test]
fn each_run_keeps_one_entry_while_the_user_switches_between_them() {
    let (mut tab, mut browser) = (Tab::new(), Browser::default());
    tab.add("a", &mut browser);
    let (first, after_a) = (tab.player.playback().branch(), tab.player.world().position());
    tab.add("b", &mut browser);
    tab.player.dispatch(PlayerCommand::SeekPosition(after_a));
    tab.add("c", &mut browser);
    let second = tab.player.playback().branch();
    for branch in [first, second, first] {
        tab.command(PlayerCommand::SwitchBranch(branch), &mut browser);
        assert_eq!(browser.rows(), ["ab", "ac"]);
    }
    tab.player.dispatch(PlayerCommand::Last);
    tab.add("d", &mut browser);
    assert_eq!(browser.rows(), ["abd", "ac"]);
}

#[test]
fn undo_and_redo_change_the_entry_also_after_a_reload() {
    let (mut tab, mut browser) = (Tab::new(), Browser::default());
    for bucket in ["a", "b", "c"] {
        tab.add(bucket, &mut browser);
    }
    tab.command(PlayerCommand::Undo, &mut browser);
    assert_eq!(browser.rows(), ["ab"]);
    tab.command(PlayerCommand::Redo, &mut browser);
    assert_eq!(browser.rows(), ["abc"]);

    let mut tab = Tab::continuing(&browser, "reloaded");
    tab.command(PlayerCommand::Undo, &mut browser);
    tab.command(PlayerCommand::Undo, &mut browser);
    tab.add("d", &mut browser);
    assert_eq!(browser.rows(), ["ad"]);
}

#[test]
fn the_second_of_two_tabs_to_act_gets_a_new_entry() {
    let mut browser = Browser::default();
    Tab::new().add("a", &mut browser);
    let [mut one, mut other] = ["one", "other"].map(|writer| Tab::continuing(&browser, writer));
    one.add("b", &mut browser);
    other.save(false, &mut browser);
    assert_eq!(browser.rows(), ["ab"]);
    for bucket in ["c", "d"] {
        other.add(bucket, &mut browser);
    }
    one.add("e", &mut browser);
    assert_eq!(browser.rows(), ["abe", "acd"]);
}

#[test]
fn unconfirmed_writes_give_the_same_entries_in_any_order_and_if_repeated() {
    for has_rival in [false, true] {
        let mut start = Browser::default();
        Tab::new().add("a", &mut start);
        let mut tab = Tab::continuing(&start, "closing");
        if has_rival {
            Tab::continuing(&start, "rival").add("x", &mut start);
        }
        tab.player.play_line("nats kv add b");
        let first = tab.prepare(true).unwrap();
        tab.player.play_line("nats kv add c");
        let second = tab.prepare(true).unwrap();
        // The page saves once more when it is left, and that write replaces the record of `second`.
        let last = tab.prepare(false).unwrap();
        let writes = [first, second, last];
        for order in [&[2][..], &[0, 2], &[1, 2, 2], &[2, 0], &[0, 1, 0]] {
            let mut browser = Browser(start.0.clone());
            for &index in order {
                browser.store(&writes[index]);
            }
            assert_eq!(browser.rows(), &["abc", "ax"][..=usize::from(has_rival)], "{order:?}");
        }
    }
}

#[test]
fn an_entry_that_cannot_be_read_is_not_replaced() {
    let (mut tab, mut browser) = (Tab::new(), Browser::default());
    tab.add("a", &mut browser);
    let damaged = StoredEntry::new(tab.entries.stamp().unwrap().id.clone(), "{".to_owned());
    browser.0.insert(damaged.id.clone(), damaged.clone());
    tab.add("b", &mut browser);
    assert_eq!((browser.0.len(), &browser.0[&damaged.id]), (2, &damaged));
}

fn some_run() -> String {
    let mut player = open_playground("empty");
    player.play_line("nats kv add a");
    player.save(Limits::SAVED).encode()
}

#[test]
fn a_link_finds_its_work_by_the_key_that_version_2_1_gave_it() {
    let file =
        include_str!("../../../../../tests/compatibility/stored-2.1/empty-cluster.windtunnel.json");
    let link = serde_json::from_str::<SavedWork>(file).unwrap().run;
    let mut digest = Digest::new(0);
    digest.bytes(link.as_bytes());
    let label = WorkLabel::new(&HostContent::Link(link).prepare().unwrap(), None);
    assert_eq!(label.key, format!("{:016x}", digest.value()));
}

#[test]
fn an_entry_opens_whatever_its_panels_say() {
    let work = SavedWork { run: some_run(), ..SavedWork::default() };
    let mut json = serde_json::to_value(&work).unwrap();
    json["panels"] = serde_json::json!({ "tab": "Radar", "height": 900 });
    let entry = StoredEntry::new(String::new(), json.to_string());
    assert_eq!(entry.problem(), None);
    assert_eq!(entry.work.unwrap().panels, OpenPanels::default());
}

#[test]
fn an_entry_that_cannot_be_opened_says_why() {
    let run = some_run();
    let with_run = |run: &str| SavedWork { run: run.to_owned(), ..SavedWork::default() }.to_json();
    let problem = |text: &str| StoredEntry::new(String::new(), text.to_owned()).problem().unwrap();
    assert_contains(&problem(&with_run(&run)[..40]), "damaged");
    assert_contains(&problem(&with_run(&run[..40])), "damaged");
    assert_contains(&problem(&with_run("999.AAAA")), "unknown");
    assert_contains(&problem(r#"{"run":[]}"#), "unknown");
}
