//! The status table of a playground or a lesson. It shows the same moment as the stage, but its cells are
//! answered again only if something has changed that they depend on.

use std::sync::Arc;

use windtunnel_engine::kernel::BranchId;
use windtunnel_lesson::ItemId;
use windtunnel_lesson::status_table::StatusTable;
use windtunnel_query::outages::availability;
use windtunnel_query::outages::availability::StatusTableView;

use super::ViewState;
use super::cache::{Cached, WorldKey};
use crate::player::playback::Playback;

#[derive(Debug, Default)]
pub(super) struct StatusTableCache {
    digest: Cached<DigestKey, u64>,
    view: Cached<TableKey, Arc<StatusTableView>>,
}

#[derive(Debug, PartialEq)]
struct DigestKey {
    world: WorldKey,
    /// The number of inputs, so that a fault shows before the slice of the clock ends.
    inputs: usize,
}

#[derive(Debug, PartialEq)]
struct TableKey {
    table: Arc<StatusTable>,
    branch: BranchId,
    digest: u64,
}

impl ViewState {
    /// Returns the status table that is in view, with its answers.
    pub(super) fn status_table(&mut self, playback: &Playback) -> Option<Arc<StatusTableView>> {
        let table = Arc::clone(table_in_view(playback)?);
        let timeline = &playback.timeline;
        let key = DigestKey { world: self.world_key(timeline), inputs: timeline.inputs().len() };
        let cache = &mut self.status_table;
        let digest =
            cache.digest.get(key, timeline.world(), |_, world| availability::state_digest(world));
        let key = TableKey { table, branch: timeline.branch(), digest };
        Some(cache.view.get(key, timeline.world(), |key, world| {
            Arc::new(availability::evaluate(world, &key.table))
        }))
    }
}

/// Returns the table of the playground, or the last one that the reader of the lesson has reached.
fn table_in_view(playback: &Playback) -> Option<&Arc<StatusTable>> {
    let is_reached = |place: ItemId| {
        let Some(play) = playback.playthrough() else { return true };
        place.step < play.step()
            || (place.step == play.step()
                && play.items().iter().any(|(item, _)| *item == place.item))
    };
    let tables = playback.lesson_or_playground()?.status_tables();
    let (_, table) = tables.take_while(|(place, _)| is_reached(*place)).last()?;
    Some(table)
}
