//! The logs of a Raft group side by side: a row for each entry, a column for each member.

use leptos::prelude::*;
use windtunnel_model::{LogMark, LogRow};

use super::entries::more_button;
use crate::state::handle::PlayerHandle;

/// The marks in the legend, in the order in which an entry gets them.
const MARKS: [LogMark; 3] = [LogMark::Written, LogMark::Committed, LogMark::Applied];

/// Returns the table of the logs. `older_count` further rows can be requested; the entries up to
/// `snapshot_index` have been compacted.
pub(crate) fn raft_log(
    player: PlayerHandle,
    members: Vec<String>,
    rows: Vec<LogRow>,
    older_count: u64,
    snapshot_index: u64,
) -> impl IntoView {
    let headers =
        members.iter().map(|name| view! { <th scope="col" class="log__at">{name.clone()}</th> });
    let headers = headers.collect_view();
    let rows = rows.into_iter().map(|row| entry(row, &members)).collect_view();
    view! {
        <section class="table log" data-testid="raft-log">
            <h3 class="kick">"Log entries"</h3>
            <p class="log__key" aria-hidden="true">
                {MARKS.map(|mark| view! { <span>{sign(mark)} {mark.text()}</span> }).collect_view()}
            </p>
            <table>
                <thead>
                    <tr>
                        <th scope="col">"Index"</th>
                        <th scope="col">"Term"</th>
                        <th scope="col">"Entry"</th>
                        {headers}
                    </tr>
                </thead>
                <tbody>{rows}</tbody>
            </table>
            {more_button(player, older_count, "older")}
            {(snapshot_index > 0 && older_count == 0)
                .then(|| view! { <p class="quiet">{format!("Everything up to index {snapshot_index} is in the snapshot.")}</p> })}
        </section>
    }
}

fn entry(row: LogRow, members: &[String]) -> impl IntoView + use<> {
    let marks = row.marks.into_iter().zip(members).map(|(mark, name)| {
        view! {
            <td class="log__at" title=format!("{name}: {}", mark.text())>
                {sign(mark)}
                <span class="unseen">{mark.text()}</span>
            </td>
        }
    });
    view! {
        <tr class:changed=row.changed>
            <td>{row.index}</td>
            <td>{row.term}</td>
            <td class="long">{row.what}</td>
            {marks.collect_view()}
        </tr>
    }
}

fn sign(mark: LogMark) -> impl IntoView {
    let class = match mark {
        LogMark::Absent => "log__sign absent",
        LogMark::Written => "log__sign written",
        LogMark::Committed => "log__sign committed",
        LogMark::Applied => "log__sign applied",
        LogMark::Compacted => "log__sign compacted",
    };
    view! { <i class=class></i> }
}
