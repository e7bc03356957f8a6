//! Applications: cards with their name, their activity, their contents, and a button to publish.

use windtunnel_diagnosis::cause::state::CUT_OFF;
use windtunnel_engine::client::{Activity, Client};
use windtunnel_engine::kernel::{EventKind, ProcId, ProcState};
use windtunnel_engine::nats::subject;
use windtunnel_engine::world::{ClientSpec, ClusterId, Role, StreamView, World};
use windtunnel_lesson::LookOf;
use windtunnel_model::{
    AppButton, AppCount, AppPill, Icon, Label, Pill, Point, Rect, Stage, TextStyle, Tone,
};
use windtunnel_query::Entity;
use windtunnel_query::apps::activity;
use windtunnel_query::apps::awaited_ack::AwaitedAck;
use windtunnel_query::apps::holding::Holding;
use windtunnel_query::outages::faults;
use windtunnel_text::count;

use super::a11y;
use super::app_words::{activity_line, icon, is_idle, received, role, tone, value_with_server};
use super::context::StageContext;
use super::fault_mark::mark;
use super::places::AppPlace;
use super::server_roles::is_cut_off;
use super::{app_body, app_record, awaited_ack, plain};
use crate::layout::labels::{LabelPlacer, fit, pick_most_urgent, plate};
use crate::layout::{LOW_CARD_HEIGHT, TWO_LINE_CARD_HEIGHT};

/// The width and height of the button.
const BUTTON_SIZE: f64 = 26.0;
/// The width that an icon takes before the name.
const ICON_WIDTH: f64 = 33.0;
/// The least width of a card with an icon: in a figure whose file has chosen it, and elsewhere.
const MIN_WIDTH_FOR_MOTIF: f64 = 104.0;
const MIN_WIDTH_FOR_ICON: f64 = 160.0;

/// Adds all apps to the stage, and the counts of those without a card.
pub(super) fn draw(
    cx: StageContext<'_>,
    placer: &mut LabelPlacer,
    places: &[AppPlace],
    stage: &mut Stage,
) {
    for (cluster, layout) in ClusterId::enumerate(&cx.layout.clusters) {
        let in_slot = |slot: &usize| {
            places.iter().find(|it| it.cluster == cluster && it.slot == *slot && !is_hidden(cx, it))
        };
        for group in &layout.apps {
            let group_apps: Vec<Option<&AppPlace>> = group.slots.iter().map(in_slot).collect();
            let shown = pick_most_urgent(&group_apps, group.cards.len(), |place| {
                place.map(|it| urgency(cx, it))
            });
            for (place, rect) in shown.iter().zip(&group.cards) {
                stage.apps.extend(place.map(|place| app(cx, placer, place, *rect)));
            }
            let Some(rect) = group.count else { continue };
            let processes = group_apps.iter().flatten().map(|place| place.process);
            let apps: Vec<_> =
                processes.filter(|it| !stage.apps.iter().any(|app| app.process == *it)).collect();
            if !apps.is_empty() {
                let text = format!("+{}", count(apps.len() as u64, "app"));
                let pill = plate(rect.centre(), &text, Tone::Text);
                placer.take(pill.rect);
                stage.clusters[cluster].more_apps.push(AppCount { pill, apps });
            }
        }
    }
    stage.apps.sort_by_key(|app| app.process);
}

/// Returns whether an app is an idle console that gets no card. It keeps its slot, so that the other apps do
/// not move at each command.
fn is_hidden(cx: StageContext<'_>, place: &AppPlace) -> bool {
    let world = cx.world();
    let entity = Entity::App(place.process);
    cx.attention.hides_idle_consoles
        && role(cx.names, place.process) == Role::Console
        && cx.attention.selection != Some(&entity)
        && !cx.attention.topics.contains(&entity)
        && place.holding.is_none()
        && world.is_up(place.process)
        && world.client(place.process).is_some_and(is_idle)
}

/// Returns an app's priority for getting a card: 2 if it does not run, 1 if it has tasks, and otherwise 0.
fn urgency(cx: StageContext<'_>, place: &AppPlace) -> u8 {
    if !cx.world().is_up(place.process) {
        return 2;
    }
    match &place.holding {
        Some(Holding::Tasks { tasks, .. }) if !tasks.is_empty() => 1,
        _ => 0,
    }
}

fn app(cx: StageContext<'_>, placer: &mut LabelPlacer, place: &AppPlace, rect: Rect) -> AppPill {
    let world = cx.world();
    let process = place.process;
    let client = world.client(process);
    let state = world.sim().state(process).unwrap_or(ProcState::Down);
    placer.take(rect);
    let button = match cx.names.spec(process) {
        Some(spec) if !cx.is_figure && !cx.follows_one_flow() => {
            button(spec, rect, state == ProcState::Up)
        }
        _ => None,
    };
    let is_low = rect.h < TWO_LINE_CARD_HEIGHT;
    let has_body = rect.h > TWO_LINE_CARD_HEIGHT;
    let is_worker = matches!(place.holding, Some(Holding::Tasks { .. }));
    let is_slim = cx.is_slim(place.cluster);
    let right = match &button {
        Some(button) => button.rect.x - 4.0,
        None if is_worker && is_low && !is_slim => rect.right() - app_body::LOW_CARD_TASK_WIDTH,
        None => rect.right() - 8.0,
    };
    // The icon is left out if the name would have to be shortened for it.
    let name = world.short_name(process);
    let motif = cx.draw.looks.find(LookOf::App, name).motif;
    let for_task = if is_worker && !is_low { app_body::LOW_CARD_TASK_WIDTH - 8.0 } else { 0.0 };
    let has_icon = TextStyle::Name.width(name) <= right - rect.x - ICON_WIDTH - for_task
        && rect.w
            >= if motif.is_some() && cx.is_figure {
                MIN_WIDTH_FOR_MOTIF
            } else {
                MIN_WIDTH_FOR_ICON
            };
    let left = rect.x + if has_icon { ICON_WIDTH } else { 9.0 };
    let label = |text: &str, y: f64, style: TextStyle, tone: Tone| {
        Label::new(fit(text, style, right - left), Point::new(left, rect.y + y), style, tone)
    };
    let (activity_text, tone) = status(cx, place, right - left);
    let entity = Entity::App(process);
    let leads = client.and_then(|client| client.app()?.kv_data()?.leads).is_some();
    let others = cx.layout.clusters[place.cluster].cards();
    let has_crashed = matches!(client.and_then(Client::activity), Some(Activity::Crashed { .. }));
    // The card's own line says so.
    let is_fault_told =
        has_crashed && !is_low && faults::describe_faults(cx.names, cx.faults, process).len() == 1;
    let name_y = if is_low { rect.h / 2.0 + 4.0 } else { 19.0 };
    let icon_y = rect.y + if has_body { 16.0 } else { rect.h / 2.0 };
    let fault = if is_fault_told { None } else { mark(cx.names, cx.faults, process, rect.w) };
    let ack_wait = AwaitedAck::find(world, process).map(|it| it.wait);
    let has_lost_ack = ack_wait.as_ref().is_some_and(|it| it.is_lost);
    let fault = fault.or_else(|| has_lost_ack.then(|| "ack lost".to_owned()));
    let mut pill = AppPill {
        selected: cx.selected.is_focus(&entity),
        highlighted: cx.hovered.process(process),
        entity,
        process,
        rect,
        icon: match motif {
            Some(motif) if !leads => Icon::Motif(motif),
            _ => icon(cx.names, process, client, leads),
        },
        icon_at: has_icon.then(|| Point::new(rect.x + 18.0, icon_y)),
        leads,
        name: label(name, name_y, TextStyle::Name, Tone::Text),
        activity: (!is_low).then(|| label(&activity_text, 34.0, TextStyle::Small, tone)),
        words: Vec::new(),
        chips: Vec::new(),
        held: None,
        ack_wait,
        timer: None,
        slides: cx.followers.iter().any(|it| it.process == process),
        state,
        is_off: client.is_some_and(activity::is_off),
        is_cut_off: cut_off_words(cx, place).is_some(),
        connected_to: world.connected_to(process),
        button,
        mark: fault.map(|text| fault_plate(rect, others, &text)),
        received: client.and_then(received),
        details: Vec::new(),
        a11y: String::new(),
    };
    pill.details = details(cx, place, activity_text);
    app_body::add(cx, place, &mut pill);
    if is_slim {
        // The name comes first, because the lane also says which worker has a task.
        let name = pill.name.rect();
        pill.chips.retain(|chip| !chip.rect.overlaps(&name));
    }
    let hides_status = plain::hides_status(cx, place) && !pill.is_cut_off;
    if hides_status && let Some(activity) = &mut pill.activity {
        activity.text.clear();
    }
    app_record::add_failed_publishes(cx, &mut pill);
    pill.activity.take_if(|label| label.text.is_empty());
    if hides_status && !has_body {
        centre_only_line(&mut pill);
    }
    if rect.h < LOW_CARD_HEIGHT {
        move_fault_inside(&mut pill);
    }
    placer.take_pills(&pill.mark);
    awaited_ack::add(cx, placer, place, &mut pill);
    pill.a11y = a11y::app(cx.names, &pill);
    pill
}

/// Returns an app's activity and its faults in full words. `shown` is the activity on its card.
fn details(cx: StageContext<'_>, place: &AppPlace, shown: String) -> Vec<String> {
    let world = cx.world();
    let cut_off = cut_off_words(cx, place);
    let mut details = Vec::new();
    match world.client(place.process).and_then(activity::describe) {
        Some(activity) if outage_words(world, place.process) == Some(&shown) => {
            details.extend([activity, shown]);
        }
        Some(activity) => details.push(activity),
        // The words for its transfer follow, and a client that is down has no activity.
        None if matches!(place.holding, Some(Holding::Object(_)))
            || world.is_down(place.process) => {}
        None if cut_off.as_ref() == Some(&shown) => {}
        None => details.push(shown),
    }
    let state = world.sim().state(place.process).filter(|it| *it != ProcState::Up);
    details.extend(state.map(|it| it.name().to_owned()));
    if cut_off.is_some() {
        details.push(CUT_OFF.to_owned());
    }
    details.extend(faults::faults_besides_state(cx.names, cx.faults, place.process));
    details.dedup();
    details
}

/// Moves the line with an app's name to the middle of its card, if the card has nothing else.
fn centre_only_line(card: &mut AppPill) {
    let is_beside_name = |label: &Label| label.at.y == card.name.at.y;
    if card.activity.is_none() && card.chips.is_empty() && card.words.iter().all(is_beside_name) {
        for label in card.words.iter_mut().chain([&mut card.name]) {
            label.at.y = card.rect.centre().y + 4.0;
        }
    }
}

/// Returns the line below an app's name, and its colour.
fn status(cx: StageContext<'_>, place: &AppPlace, width: f64) -> (String, Tone) {
    let world = cx.world();
    let process = place.process;
    let client = world.client(process);
    let tone = client.map_or(Tone::Muted, tone);
    // An error, or the wait for an answer, says more about a call than its cause does.
    let has_call =
        tone == Tone::Fault || client.is_some_and(|it| it.app().is_none() && it.open_ops() > 0);
    if !has_call && let Some(words) = cut_off_words(cx, place) {
        return (words, Tone::Deliver);
    }
    // A subject or an earlier result would make an app in a dead region look healthy.
    let looks_healthy =
        tone == Tone::Ack || (tone == Tone::Muted && client.is_some_and(|it| it.app().is_none()));
    if looks_healthy && let Some(text) = outage_words(world, process) {
        return (text.to_owned(), Tone::Muted);
    }
    if cx.is_figure
        && !cx.is_folded(process)
        && let Some(text) = value_with_server(cx.names, process, width)
    {
        return (text, tone);
    }
    match remote_target(cx, place, tone) {
        Some(text) => (text, tone),
        None if tone == Tone::Ack && has_reconnected_since_request(cx, place) => {
            ("idle".to_owned(), Tone::Muted)
        }
        None => (activity_line(cx.names, process, width), tone),
    }
}

/// Returns the words for an app that has no working server.
fn outage_words(world: &World, app: ProcId) -> Option<&'static str> {
    world.app_outage(app)?;
    Some(if world.connected_to(app).is_some() { "no server" } else { "not connected" })
}

/// Returns the words for a running app whose server cannot reach a majority of its cluster, or that cannot
/// reach its server.
fn cut_off_words(cx: StageContext<'_>, place: &AppPlace) -> Option<String> {
    let world = cx.world();
    if !world.is_up(place.process) {
        return None;
    }
    let server = world.connected_to(place.process)?;
    let name = world.short_name(server);
    if world.is_cut_off(place.process, server) {
        return Some(format!("{CUT_OFF} from {name}"));
    }
    is_cut_off(world, world.cluster_of(server)?, server).then(|| format!("{name} is {CUT_OFF}"))
}

/// Returns whether an app sent its last request over an earlier connection. That ack would pass for the
/// answer to a publish that was attempted during the outage, or in the app's new region.
fn has_reconnected_since_request(cx: StageContext<'_>, place: &AppPlace) -> bool {
    let world = cx.world();
    let request = world.traffic_of(place.process).and_then(|it| it.requests.iter().next_back());
    let Some(sent) = request.and_then(|it| cx.names.event(it.event)) else { return false };
    let EventKind::Sent { conn, .. } = sent.kind else { return false };
    world.sim().open_conns().all(|(open, _)| open != conn)
}

/// Moves the plate with an app's faults to the place of its tasks. The cards of a lane stand too close for a
/// plate on their edges.
fn move_fault_inside(card: &mut AppPill) {
    let Some(mark) = &mut card.mark else { return };
    let right = card.rect.right() - 1.0;
    if right - mark.rect.w < card.name.rect().right() {
        *mark = plate(mark.rect.centre(), "!", Tone::Fault);
    }
    *mark = mark
        .moved(Point::new(right - mark.rect.right(), card.rect.centre().y - mark.rect.centre().y));
    card.chips.clear();
    card.words.clear();
}

/// Returns a plate with an app's faults: on its lower edge or, if another app is there or the card is
/// high, on its upper edge.
fn fault_plate(rect: Rect, mut others: impl Iterator<Item = Rect>, text: &str) -> Pill {
    let at = |y: f64| plate(Point::new(rect.centre().x, y), text, Tone::Fault);
    if rect.h > TWO_LINE_CARD_HEIGHT {
        // The lower edge of a tall card is at the edge of the region, which leaves no room there.
        let above = at(rect.y - 2.0);
        // A figure may begin right above the card.
        let down = (1.0 - above.rect.y).max(0.0);
        return above.moved(Point::new((rect.w - above.rect.w) / 2.0 - 6.0, down));
    }
    let below = at(rect.bottom() + 5.0);
    let is_covered = others.any(|other| other != rect && other.overlaps(&below.rect));
    if is_covered { at(rect.y - 1.0) } else { below }
}

/// Returns the words for an app whose button publishes to a stream of another region, to which it has no
/// arrow. Returns none while a publish is open or has failed, which matters more.
fn remote_target(cx: StageContext<'_>, place: &AppPlace, tone: Tone) -> Option<String> {
    if !place.uses.writes.is_empty() {
        return None;
    }
    let (subject, _) = cx.names.spec(place.process)?.publishes.as_ref()?;
    let stores_it = |stream: &&StreamView<'_>| {
        stream.subjects().iter().any(|own| subject::matches(own, subject))
    };
    let stream = cx.streams.iter().find(stores_it)?;
    let has_called = cx.world().client(place.process)?.ops().next().is_some();
    (!has_called || tone == Tone::Ack)
        .then(|| format!("writes to {}", cx.names.cluster(stream.cluster)))
}

/// Returns the button of an app that publishes.
fn button(spec: &ClientSpec, rect: Rect, enabled: bool) -> Option<AppButton> {
    let (subject, _) = spec.publishes.as_ref()?;
    let inset = ((rect.h.min(TWO_LINE_CARD_HEIGHT) - BUTTON_SIZE) / 2.0).max(1.0);
    let rect =
        Rect::new(rect.right() - BUTTON_SIZE - inset, rect.y + inset, BUTTON_SIZE, BUTTON_SIZE);
    Some(AppButton { rect, a11y: format!("{}: publish {}", spec.name, subject), enabled })
}
