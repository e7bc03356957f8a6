//! The arrows between the apps and the streams of a folded region, where no line leads to a server.

use windtunnel_engine::client::app_config::{Job, Source};
use windtunnel_engine::client::{Behaviour, Client};
use windtunnel_engine::nats::subject;
use windtunnel_engine::world::Role;

use super::StageContext;
use crate::base::entity::Entity;
use crate::base::palette::Token;
use crate::model::{AppArrow, AppPill, Point, Rect, Stage, Tape, Way};
use crate::query::bucket::Watcher;
use crate::stage::layout::edges::straightened;

/// The distance of an arrow from the app below which it turns, and from the streams beside which it passes.
const BELOW: f64 = 4.0;
const BESIDE: [f64; 3] = [8.0, 11.5, 15.0];

/// A reference to a stream, by its name or by a subject.
#[derive(Clone, Copy)]
pub(super) enum StreamRef<'a> {
    Named(&'a str),
    /// It stores this subject.
    Storing(&'a str),
}

impl StreamRef<'_> {
    /// Returns that stream among those of a cluster.
    pub(super) fn find(self, stage: &Stage, cluster: usize) -> Option<&Tape> {
        stage.tapes.iter().find(|tape| match (&tape.entity, self) {
            (Entity::Stream { cluster: own, .. }, _) if *own != cluster => false,
            (Entity::Stream { name, .. }, Self::Named(wanted)) => **name == *wanted,
            (_, Self::Storing(wanted)) => {
                tape.subjects.iter().any(|it| subject::matches(it, wanted))
            }
            _ => false,
        })
    }
}

/// Draws the arrows of all apps. Streams that are lines have no room for them.
pub(super) fn draw(view: StageContext<'_>, stage: &Stage) -> Vec<AppArrow> {
    let own = |app: &AppPill| {
        let cluster = view.names.world().cluster_of(app.process)?;
        let layout = view.layout.clusters.get(cluster)?;
        let is_console = view.names.spec(app.process)?.role == Role::Console;
        (layout.folded && !layout.tapes.first()?.is_line && !is_console)
            .then(|| of_app(view, stage, app, cluster))
    };
    stage.apps.iter().filter_map(own).flatten().collect()
}

/// Returns the arrows for what an app is set up to do, for its latest publish, and for its watches.
fn of_app(view: StageContext<'_>, stage: &Stage, app: &AppPill, cluster: usize) -> Vec<AppArrow> {
    let world = view.names.world();
    let mut arrows = Vec::new();
    let mut add = |stream: StreamRef<'_>, tone: Token| {
        let Some(tape) = stream.find(stage, cluster) else { return };
        let way = way(stage, app.rect, tape);
        let way = if tone == Token::Deliver { way.reversed() } else { way };
        let arrow = AppArrow { stream: tape.entity.clone(), way, tone };
        if !arrows.contains(&arrow) {
            arrows.push(arrow);
        }
    };
    match world.client(app.process).and_then(Client::app).map(|it| &**it.behaviour()) {
        Some(Behaviour::Publisher(it)) => add(StreamRef::Storing(&it.subject), Token::Publish),
        Some(Behaviour::Worker(it)) => add(StreamRef::Named(&it.stream), Token::Deliver),
        Some(Behaviour::Subscriber(it)) => {
            if let Source::Ordered { stream, .. } = &it.source {
                add(StreamRef::Named(stream), Token::Deliver);
            }
        }
        Some(Behaviour::Kv(it)) => {
            let tone = if it.job == Job::Config { Token::Deliver } else { Token::Publish };
            add(StreamRef::Named(&format!("KV_{}", it.bucket)), tone);
        }
        None => {
            let latest = world.latest_messages_of(app.process).next().map(|it| &*it.subject);
            let usual = || Some(view.names.spec(app.process)?.publishes.as_ref()?.0.as_str());
            if let Some(subject) = latest.or_else(usual) {
                add(StreamRef::Storing(subject), Token::Publish);
            }
            for consumer in view.consumers.iter().filter(|it| it.cluster == cluster) {
                if Watcher::of(view.names, consumer).is_some_and(|it| it.app == Some(app.process)) {
                    add(StreamRef::Named(consumer.stream), Token::Deliver);
                }
            }
        }
    }
    arrows
}

/// Returns the way from an app to a stream below it: straight down if nothing is between them, else beside
/// the other streams.
pub(super) fn way(stage: &Stage, app: Rect, tape: &Tape) -> Way {
    let row = tape.rect;
    let others =
        stage.tapes.iter().filter(|other| other.entity != tape.entity).map(Tape::with_name);
    let plates =
        stage.flows.iter().flat_map(|flow| &flow.plate).chain(&tape.badge).map(|pill| pill.rect);
    let words = std::iter::once(tape.name.rect()).chain(tape.switch.iter().map(|it| it.rect));
    let apps = stage.apps.iter().map(|other| other.rect).filter(|other| *other != app);
    let solid: Vec<Rect> =
        others.chain(plates).chain(words).chain(apps).map(|it| it.grow(3.0)).collect();
    let starts =
        [0.5, 0.7, 0.3, 0.88, 0.12].map(|part| Point::new(app.x + part * app.w, app.bottom()));
    let above = starts.into_iter().filter(|at| row.x < at.x && at.x < row.right());
    let mut straight = above.map(|at| Way::Legs(vec![at, Point::new(at.x, row.y)]));
    straight.find(|way| !solid.iter().any(|it| way.crosses(it))).unwrap_or_else(|| {
        let start = starts[0];
        // The arrows of neighbouring streams must not merge.
        let beside = BESIDE
            [stage.tapes.iter().take_while(|it| it.entity != tape.entity).count() % BESIDE.len()];
        let (end, x) = match start.x < row.centre().x {
            true => (tape.with_name().x, tape.with_name().x - beside),
            false => (row.right(), row.right() + beside),
        };
        // Between two rows of apps, a tip from below would seem to come from the lower one.
        let side = Point::new(if x < app.x { app.x } else { app.right() }, app.centre().y);
        let out = Way::Legs(vec![side, Point::new(x, side.y)]);
        let is_free = !(app.x..app.right()).contains(&x) && !solid.iter().any(|it| out.crosses(it));
        let (start, turn) = if is_free { (side, side.y) } else { (start, start.y + BELOW) };
        // Arrows between streams are in the middle.
        let y = row.y + 7.0;
        let corners =
            [Point::new(start.x, turn), Point::new(x, turn), Point::new(x, y), Point::new(end, y)];
        Way::Legs(straightened(&[&[start][..], &corners].concat()))
    })
}
