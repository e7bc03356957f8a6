//! Consumers below their streams: each is a bar with its progress.

use windtunnel_engine::nats::api::ConsumerInfo;
use windtunnel_engine::world::{ConsumerView, StreamView};

use super::consumer_words::{consumers_in_use, entity, has_bar, name, progress, shortened};
use super::context::StageContext;
use crate::base::palette::Token;
use crate::model::{Anchor, ConsumerForm, ConsumerMark, Label, Point, Rect, TextStyle};
use crate::stage::layout::StreamRowPlace;
use crate::stage::layout::labels::{LabelPlacer, fit, fit_name, in_row};
use crate::text::caption::a11y;

/// The space at the ends of a bar, and between its words.
const PAD: f64 = 11.0;

/// Draws the consumers of a stream whose cells are drawn.
pub(super) fn draw(
    cx: StageContext<'_>,
    placer: &mut LabelPlacer,
    stream: &StreamView<'_>,
    place: &StreamRowPlace,
) -> Vec<ConsumerMark> {
    let bar = |consumer: &ConsumerView<'_>| {
        let rect = place.bars.iter().find(|bar| bar.name == *consumer.name)?.rect;
        placer.take(rect);
        Some(bar(cx, stream, consumer, rect))
    };
    consumers_in_use(cx.consumers, stream).into_iter().filter_map(bar).collect()
}

/// Returns the mark of a consumer without its labels, and the consumer's info.
pub(super) fn mark(
    cx: StageContext<'_>,
    stream: &StreamView<'_>,
    consumer: &ConsumerView<'_>,
    at: Point,
    form: ConsumerForm,
) -> (ConsumerMark, Option<ConsumerInfo>) {
    let world = cx.names.world();
    let server = consumer.best().and_then(|best| world.server(best.server));
    let info = server.and_then(|it| it.consumer_info(world.now(), stream.name, consumer.name));
    let entity = entity(stream, consumer);
    let mark = ConsumerMark {
        at,
        form,
        labels: Vec::new(),
        paused: info.as_ref().is_some_and(|info| info.paused),
        has_leader: consumer.leader().is_some(),
        selected: cx.selected.is_focus(&entity),
        highlighted: cx.hovered.is_focus(&entity),
        a11y: a11y::consumer(cx.names, consumer, info.as_ref()),
        entity,
    };
    (mark, info)
}

/// Draws a consumer as a bar, with its name and as much of its progress as fits.
fn bar(
    cx: StageContext<'_>,
    stream: &StreamView<'_>,
    consumer: &ConsumerView<'_>,
    rect: Rect,
) -> ConsumerMark {
    let (mut mark, info) = mark(cx, stream, consumer, rect.centre(), ConsumerForm::Bar(rect));
    let name = if has_bar(consumer) {
        fit_name(consumer.name, TextStyle::Name, rect.w - 2.0 * PAD)
    } else {
        fit(&name(cx, consumer), TextStyle::Name, rect.w - 2.0 * PAD)
    };
    let name = in_row(name, rect, rect.x + PAD, TextStyle::Name, Token::Text);
    let style = TextStyle::Small;
    let kind = in_row("consumer".to_owned(), rect, name.rect().right() + PAD, style, Token::Muted);
    let mut end = rect.right() - PAD;
    let words = progress(cx, consumer, info.as_ref());
    let fits_after =
        |label: &Label, text: &String| label.rect().right() + PAD + style.width(text) <= end;
    let text = shortened(&words).find(|text| fits_after(&kind, text));
    if let Some(text) = text.or_else(|| shortened(&words).find(|text| fits_after(&name, text))) {
        let tone = if mark.has_leader { Token::Muted } else { Token::Fault };
        let label = Label { anchor: Anchor::End, ..in_row(text, rect, end, style, tone) };
        end = label.rect().x - PAD;
        mark.labels.push(label);
    }
    mark.labels.insert(0, name);
    mark.labels.extend(Some(kind).filter(|kind| kind.rect().right() <= end));
    mark
}
