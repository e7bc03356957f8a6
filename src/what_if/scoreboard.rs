//! The scoreboard of a comparison: a table with a column for each run, and the few sentences around it.

use leptos::prelude::*;
use windtunnel_player::what_if::{PairModel, ScoreCell, ScoreRow};
use windtunnel_text::count;

use crate::actions::names::named_phrase;
use crate::state::announcer::AnnouncementPart;
use crate::state::handle::PlayerHandle;
use crate::widgets::toggles::Disclosure;
use crate::widgets::translation::{phrase, replaced};

/// The number of remarks that are shown without being asked for.
const MAX_UNFOLDED_REMARKS: usize = 2;

/// The scoreboard, in the place of the caption. It is empty unless a compared run rests at its end.
#[component]
pub(crate) fn Scoreboard() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let pair = Memo::new(move |_| player.finished_comparison());
    player
        .announcer
        .watch(AnnouncementPart::Scoreboard, move || pair.read().as_ref().map(spoken_summary));
    view! {
        <div class="scoreboard-place">
            {replaced(move || pair.get().map(|pair| board(player, pair)))}
        </div>
    }
    .into_any()
}

/// Returns the rows that differ or show damage as sentences. The table has the rest.
fn spoken_summary(pair: &PairModel) -> String {
    let [original_title, changed_title] = PairModel::TITLES;
    let mut lines = vec!["Scoreboard".to_owned()];
    let settings = PairModel::TITLES.iter().zip(&pair.settings);
    lines.extend(settings.map(|(title, setting)| format!("{title}: {setting}")));
    lines.extend(pair.warnings.iter().cloned());
    for ScoreRow { label, subject, cells: [original, changed], differs, .. } in
        &pair.scoreboard.rows
    {
        if *differs || original.is_damage || changed.is_damage {
            lines.push(format!("{label} {}", subject.as_deref().unwrap_or_default()));
            lines.push(format!("{original_title}: {}", original.text));
            lines.push(format!("{changed_title}: {}", changed.text));
        }
    }
    if pair.is_same {
        lines.push(PairModel::NO_DIFFERENCE.to_owned());
    }
    lines.extend(pair.remarks.iter().take(MAX_UNFOLDED_REMARKS).cloned());
    lines.push(pair.note.to_string());
    lines.join("\n")
}

fn board(player: PlayerHandle, pair: PairModel) -> AnyView {
    let PairModel {
        scoreboard, settings, warnings, is_same, remarks, note, line, last_step, ..
    } = pair;
    let is_unfolded = RwSignal::new(false);
    let is_folding = move || player.presenting.get() && !is_unfolded.get();
    let folded = scoreboard.rows.iter().filter(|row| row.is_folded_in_presentation).count() as u64;
    let row = move |ScoreRow { label, subject, cells, differs, is_folded_in_presentation }| {
        let is_quiet = !differs && !cells.iter().any(|cell: &ScoreCell| cell.is_damage);
        let [original, changed] = cells.map(cell);
        view! {
            <tr class:quiet=is_quiet hidden=move || is_folded_in_presentation && is_folding()>
                <th scope="row">{label}{subject.map(subject_view)}</th>
                {original}
                {changed}
            </tr>
        }
    };
    let warning = |text| view! { <p><strong>{named_phrase(player, text)}</strong></p> };
    let head = |(title, setting): (&'static str, String)| {
        view! { <th scope="col">{title}{subject_view(setting)}</th> }
    };
    view! {
        <section class="scoreboard" aria-label="Scoreboard" tabindex="0" data-testid="scoreboard">
            {warnings.into_iter().map(warning).collect_view()}
            // The pictures have these headings above the same columns.
            <table>
                <thead class:unseen=move || player.shows_outcomes()>
                    <tr><td></td>{PairModel::TITLES.into_iter().zip(settings).map(head).collect_view()}</tr>
                </thead>
                <tbody>{scoreboard.rows.into_iter().map(row).collect_view()}</tbody>
            </table>
            <Disclosure open=is_unfolded class="btn ghost" attr:hidden=move || folded == 0 || !player.presenting.get()>
                {phrase(count(folded, "more difference"))}
            </Disclosure>
            {is_same.then(|| view! { <p><strong>{PairModel::NO_DIFFERENCE}</strong></p> })}
            {(!note.is_empty()).then(|| view! { <p>{note}</p> })}
            {small_print(player, remarks)}
            <p class="scoreboard__small">
                {last_step}" "{PairModel::ONE_RUN}" "
                {line.map(|line| view! { <code class="scoreboard__line" translate="no">{format!("change: {line}")}</code> })}
            </p>
        </section>
    }
    .into_any()
}

fn cell(ScoreCell { text, subject, is_damage }: ScoreCell) -> impl IntoView {
    view! { <td class:damage=is_damage>{text}{subject.map(subject_view)}</td> }
}

fn subject_view(name: String) -> impl IntoView {
    view! { " "<small translate="no">{name}</small> }
}

/// Draws the remarks.
fn small_print(player: PlayerHandle, mut remarks: Vec<String>) -> impl IntoView {
    let more = remarks.split_off(remarks.len().min(MAX_UNFOLDED_REMARKS));
    let paragraph =
        move |text| view! { <p class="scoreboard__small">{named_phrase(player, text)}</p> };
    view! {
        {(!remarks.is_empty()).then(|| paragraph(remarks.join(" ")))}
        {(!more.is_empty()).then(|| {
            let summary = format!("{} more", more.len());
            let more = more.into_iter().map(paragraph).collect_view();
            view! { <details><summary class="scoreboard__small">{summary}</summary>{more}</details> }
        })}
    }
}
