//! The charts of the results. A click on one moves the cursor to that time.

use leptos::prelude::*;
use leptos::svg::Svg;
use leptos::task::spawn_local;
use windtunnel_panels::results::{ChartKind, ResultsChart, RowTarget};

use super::{Tab, sample};
use crate::browser::download::save;
use crate::widgets::svg::Drawing;

/// The charts that have something to show.
#[component]
pub(super) fn Charts(tab: Tab) -> impl IntoView {
    let charts = Memo::new(move |_| tab.runs.read().charts());
    let kinds = move || charts.read().iter().map(|chart| chart.kind).collect::<Vec<_>>();
    let slot = move |kind: ChartKind| {
        let chart =
            Memo::new(move |_| charts.read().iter().find(|chart| chart.kind == kind).cloned());
        figure(tab, kind, chart)
    };
    // All charts have the same faults.
    let faults = Memo::new(move |_| {
        charts.read().first().map(ResultsChart::fault_texts).unwrap_or_default()
    });
    view! {
        <div class="results__charts">
            <ol class="results__faults" aria-label="Faults shown in the charts"
                hidden=move || faults.read().is_empty()>
                {move || faults.get().into_iter().map(|what| view! { <li>{what}</li> }).collect_view()}
            </ol>
            <For each=kinds key=|kind| kind.title children=slot/>
            <p class="results__empty" hidden=move || !charts.read().is_empty()>
                "Charts appear here when a stream acknowledges your next publish."
            </p>
        </div>
    }
    .into_any()
}

fn figure(tab: Tab, kind: ChartKind, chart: Memo<Option<ResultsChart>>) -> AnyView {
    let plot = NodeRef::<Svg>::new();
    let seek = move |event: web_sys::MouseEvent| {
        let Some((plot, chart)) = plot.get_untracked().zip(chart.get_untracked()) else { return };
        let area = plot.get_bounding_client_rect();
        let at =
            chart.axis.time_at((f64::from(event.client_x()) - area.left()) / area.width().max(1.0));
        let run = tab.runs.read_untracked().on_stage;
        tab.visit(run, RowTarget::Time(at));
    };
    let number = ChartKind::ALL.iter().position(|it| *it == kind).unwrap_or(0);
    let id = move || format!("chart-table-{number}");
    let open_table = move |_| {
        tab.open(
            chart.get_untracked().map(|chart| tab.runs.get_untracked().list_chart(&chart)),
            id(),
        );
    };
    let download = move |_| {
        if let Some(chart) = chart.get_untracked() {
            spawn_local(save(kind.file_name(), vec![chart.csv().into()], |_| true));
        }
    };
    let named = kind.measures.iter().enumerate().filter(|(_, (_, word))| !word.is_empty());
    let legend =
        named.map(|(measure, (_, word))| view! { <span>{*word}{sample(0, measure)}</span> });
    view! {
        <figure class="chart">
            <figcaption title=kind.meaning>{kind.title}" "<span>"("{kind.unit}")"</span></figcaption>
            <div class="chart__plot" translate="no">
                <svg
                    role="img"
                    aria-label=move || chart.read().as_ref().map(ResultsChart::description)
                    node_ref=plot
                    on:click=seek
                >
                    <Drawing shapes=move || {
                        chart.read().as_ref().map(ResultsChart::shapes).unwrap_or_default()
                    }/>
                </svg>
            </div>
            <div class="chart__foot">
                {legend.collect_view()}
                <button type="button" id=id() aria-label=format!("Table: {}", kind.title) on:click=open_table>
                    "Table"
                </button>
                <button type="button" aria-label=format!("Download CSV: {}", kind.title) on:click=download>
                    "CSV"
                </button>
            </div>
        </figure>
    }
    .into_any()
}
