//! The parts common to buckets and object stores: the contents, the watchers, and a note if older messages
//! were not searched.

use windtunnel_engine::world::StreamView;
use windtunnel_model::{Row, Section, Tone};
use windtunnel_query::Entity;
use windtunnel_query::names::Names;
use windtunnel_query::stores::bucket::Watcher;
use windtunnel_text::count;

use super::parts::{row, table};

/// Returns the contents, another section, the watchers, and a note with the number of keys or objects that
/// are left out.
pub(super) fn sections(
    names: Names<'_>,
    view: &StreamView<'_>,
    contents: Section,
    extra: Option<Section>,
    left_out: u64,
    noun: &str,
) -> Vec<Section> {
    let mut sections = vec![contents];
    sections.extend(extra);
    sections.push(watchers(names, view));
    if left_out > 0 {
        let text = format!("Not listed: {}.", count(left_out, noun));
        sections.push(Section::Note(text));
    }
    sections
}

fn watchers(names: Names<'_>, view: &StreamView<'_>) -> Section {
    let consumers = names.world().consumers_of(view.cluster, view.name);
    let rows = consumers.iter().filter_map(|consumer| {
        let watcher = Watcher::from_consumer(names, consumer)?;
        let entity = Entity::consumer(view.cluster, view.name, consumer.name);
        let who = watcher.app.map_or_else(|| "no subscriber".to_owned(), |app| names.name(app));
        let cells = vec![who, watcher.what, consumer.name.to_string()];
        Some(Row { entity: Some(entity), tone: Some(Tone::Deliver), ..row(cells) })
    });
    let empty = "No watchers.";
    table("Watchers", vec!["App", "Watches", "Consumer"], rows.collect(), empty)
}
