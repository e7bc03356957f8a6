//! The tab *Results*: the counts, the charts, and the listing that takes their place after a click.

mod chart;
mod listing;

use std::sync::Arc;
use std::time::Duration;

use leptos::prelude::*;
use windtunnel_engine::world::results::HistoryPoint;
use windtunnel_panels::results::{Figure, Listing, RowTarget, Runs, SAME_MESSAGE, column_head};
use windtunnel_player::PlayerCommand;
use windtunnel_query::format::clock;

use crate::browser::dom::focus_first;
use crate::state::handle::PlayerHandle;
use crate::state::panels::Panels;
use crate::widgets::toggles::Disclosure;
use crate::widgets::translation::{phrase, replaced};
use chart::Charts;
use listing::ListingPanel;

/// The time between two updates. Numbers that change faster cannot be read.
const UPDATE_INTERVAL: Duration = Duration::from_millis(250);

#[derive(Clone)]
struct OpenListing {
    listing: Listing,
    /// The ID of the button that opened it, which gets the focus back.
    opener: String,
}

/// A moment in one of the runs that are compared.
#[derive(Clone, Copy)]
struct RunMoment {
    run: usize,
    moment: HistoryPoint,
}

/// The shared state of the tab's parts.
#[derive(Clone, Copy)]
struct Tab {
    player: PlayerHandle,
    runs: RwSignal<Arc<Runs>>,
    /// The open listing. It does not change while the cursor visits its moments.
    listing: RwSignal<Option<OpenListing>>,
    /// The run and the moment at which the user was before visiting a moment of the listing.
    origin: RwSignal<Option<RunMoment>>,
}

impl Tab {
    fn open(self, listing: Option<Listing>, opener: String) {
        self.listing.set(listing.map(|listing| OpenListing { listing, opener }));
    }

    fn close(self) {
        let Some(OpenListing { opener, .. }) = self.listing.try_update(Option::take).flatten()
        else {
            return;
        };
        // The charts, and their buttons, are back in the document only in the next frame.
        request_animation_frame(move || focus_first(&format!("#{opener}")));
    }

    /// Goes to a moment of a run, and remembers the way back.
    fn visit(self, run: usize, target: RowTarget) {
        if self.origin.get_untracked().is_none() {
            let model = self.player.model.get_untracked();
            let here = HistoryPoint { at: model.playback.now, position: model.playback.position };
            self.origin
                .set(Some(RunMoment { run: self.runs.read_untracked().on_stage, moment: here }));
        }
        self.go(run, target);
    }

    fn go_back(self) {
        if let Some(RunMoment { run, moment }) = self.origin.try_update(Option::take).flatten() {
            self.go(run, RowTarget::Position(moment.position));
            focus_first(".drawer__panel");
        }
    }

    fn go(self, run: usize, target: RowTarget) {
        self.player.show_run(run);
        self.player.dispatch(match target {
            RowTarget::Position(position) => PlayerCommand::SeekPosition(position),
            RowTarget::Time(at) => PlayerCommand::SeekTime(at),
        });
    }
}

/// The results up to the cursor, or those of the two runs that are compared.
#[component]
pub(crate) fn ResultsTab() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let runs = RwSignal::new(Arc::new(player.results()));
    let tab = Tab { player, runs, listing: RwSignal::new(None), origin: RwSignal::new(None) };
    let shown_version = StoredValue::new(player.results_version());
    let update = move || {
        let version = player.results_version();
        if shown_version.with_value(|shown_version| *shown_version != version) {
            shown_version.set_value(version);
            runs.set(Arc::new(player.results()));
        }
    };
    if let Ok(timer) = set_interval_with_handle(update, UPDATE_INTERVAL) {
        on_cleanup(move || timer.clear());
    }
    let names = Memo::new(move |_| runs.read().names());
    // A listing closes when the run or the branch changes, because its moments are then no longer valid.
    let history_key = Memo::new(move |_| {
        let model = player.model.read();
        let lesson = model.lesson.as_ref().map(|lesson| (lesson.file.clone(), lesson.text_digest));
        (names.get(), lesson, model.playback.start, model.playback.branches.len())
    });
    Effect::watch(
        move || history_key.get(),
        move |_, _, _| {
            tab.listing.set(None);
            tab.origin.set(None);
        },
        false,
    );
    let count_to_list = expect_context::<Panels>().count_to_list;
    Effect::new(move |_| {
        let Some(count) = count_to_list.get() else { return };
        count_to_list.set(None);
        update();
        let runs = runs.get_untracked();
        tab.open(runs.list(runs.on_stage, Figure::Count(count)), "results".to_owned());
    });
    let headline = Memo::new(move |_| tab.runs.read().headline());
    let note = Memo::new(move |_| tab.runs.read().headline_note());
    let headline = move || {
        let note = note.get().map(|note| view! { " " <small>{note}</small> });
        headline.get().map(|text| view! { <p class="results__headline">{text} {note}</p> })
    };
    let shows_all = RwSignal::new(false);
    let counts = Memo::new(move |_| {
        if shows_all.get() { runs.read().tables() } else { runs.read().tables_without_zeros() }
    });
    let tables = move || {
        let names = names.get();
        let tables = counts.get().into_iter();
        tables.map(|(title, counts)| table(tab, title, &counts, &names)).collect_view()
    };
    let wants_charts = RwSignal::new(false);
    let shows_charts = Memo::new(move |_| wants_charts.get() || runs.read().is_worth_charts());
    let listing_or_charts = move || match tab.listing.get() {
        Some(OpenListing { listing, .. }) => view! { <ListingPanel tab listing/> }.into_any(),
        None if shows_charts.get() => view! { <Charts tab/> }.into_any(),
        None => ().into_any(),
    };
    let back = move || {
        let label = format!("Back to {}", clock(tab.origin.get()?.moment.at));
        Some(view! {
            <div class="results__back">
                <button type="button" class="btn pri" on:click=move |_| tab.go_back()>{phrase(label)}</button>
            </div>
        })
    };
    view! {
        <div class="results" id="results" tabindex="-1" data-testid="results">
            {replaced(headline)}
            <div class="results__counts">
                {tables}
                <p class="results__foot">
                    <Disclosure open=shows_all>
                        {move || phrase(if shows_all.get() { "Hide zeros" } else { "All counts" })}
                    </Disclosure>
                    <Disclosure open=wants_charts attr:hidden=move || runs.read().is_worth_charts()>
                        "Charts"
                    </Disclosure>
                    {move || shows_all.get().then(|| phrase(SAME_MESSAGE))}
                </p>
            </div>
            {replaced(listing_or_charts)}
            {back}
        </div>
    }
    .into_any()
}

/// Returns a table of counts, with a column for each run.
fn table(tab: Tab, title: &'static str, figures: &[Figure], names: &[String]) -> AnyView {
    let is_pair = names.len() > 1;
    let head = |(run, name): (usize, &String)| {
        if !is_pair {
            return view! { <td></td> }.into_any();
        }
        let head = column_head(run, name).to_owned();
        view! { <th scope="col" title=name.clone()>{phrase(head)}{sample(run, 0)}</th> }.into_any()
    };
    let row = |(index, &figure): (usize, &Figure)| {
        let row = Memo::new(move |_| tab.runs.read().row(figure));
        let cell = |(run, name): (usize, &String)| {
            let cell = Memo::new(move |_| row.read().cells.get(run).cloned().unwrap_or_default());
            let id = format!("count-{title}-{index}-{run}");
            let name = if is_pair {
                format!("{}, {name}", figure.label())
            } else {
                figure.label().to_owned()
            };
            let opener = id.clone();
            let open =
                move |_| tab.open(tab.runs.get_untracked().list(run, figure), opener.clone());
            view! {
                <td>
                    <button
                        type="button"
                        id=id
                        translate="no"
                        class:is-trouble=move || cell.read().is_trouble
                        aria-label=move || format!("{name}: {}", cell.read().text)
                        on:click=open
                    >
                        {move || cell.read().text.clone()}
                    </button>
                </td>
            }
        };
        view! {
            <tr title=figure.meaning() class:differs=move || row.read().differs>
                <th scope="row">{phrase(figure.label())}</th>
                {names.iter().enumerate().map(cell).collect_view()}
            </tr>
        }
    };
    view! {
        <table class="counts" class:pair=is_pair aria-label=title>
            <thead>
                <tr>
                    <th scope="col">{phrase(title)}</th>{names.iter().enumerate().map(head).collect_view()}
                </tr>
            </thead>
            <tbody>{figures.iter().enumerate().map(row).collect_view()}</tbody>
        </table>
    }
    .into_any()
}

/// Returns a piece of the line that the charts draw for a measure of a run.
fn sample(run: usize, measure: usize) -> AnyView {
    let class = format!("chart-line run-{run} measure-{measure}");
    let line = view! { <path class=class d="M1 4H17"></path> };
    view! { <svg class="chart-sample" aria-hidden="true">{line}</svg> }.into_any()
}
