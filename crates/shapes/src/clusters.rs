//! Clusters on the stage: their panels, their health, and the buttons that fold them.

use windtunnel_model::{ClusterPanel, Health, Icon, Point, Rect, Tone, px};
use windtunnel_query::Entity;

use super::icons::icon_at;
use super::shape::{Shape, classes, cross_path};

/// The width and height of the arrows on the button that folds a cluster, in pixels.
const FOLD_ICON_SIZE: f64 = 13.0;
use super::signs::{HEALTH, hit_area};

/// Returns the optional CSS classes of a cluster, each with whether it applies.
fn class_flags(cluster: &ClusterPanel) -> [(&'static str, bool); 3] {
    let is_dark = cluster.health == Health::Dark;
    [("selected", cluster.selected), ("folded", cluster.fold.folded), ("dark", is_dark)]
}

/// Draws the background of a cluster, which selects nothing.
pub(crate) fn panel(cluster: &ClusterPanel) -> Shape {
    Shape::entity(&cluster.entity, classes("cluster__back", &class_flags(cluster)))
        .key(format!("panel {}", cluster.entity.id()))
        .child(Shape::rect("cluster__panel", cluster.rect, 16.0))
}

/// Draws the first line of a cluster: its state, and its name, which selects it.
pub(crate) fn cluster(cluster: &ClusterPanel, focusable: impl Fn(Shape) -> Shape) -> Shape {
    let health_at = Point::new(cluster.name.at.x - 12.0, cluster.name.at.y - 4.5);
    let health_area = Rect::around(health_at, 10.0);
    Shape::entity(&cluster.entity, classes("cluster", &class_flags(cluster)))
        .child(hit_area(health_area).explained_by(HEALTH))
        .child(health(cluster.health, health_at).explained_by(HEALTH))
        .child(focusable(Shape::rect("cluster__name", cluster.name.rect().grow(4.0), 7.0)))
        .child(Shape::label(&cluster.name))
        .children(cluster.note.as_ref().map(Shape::label))
        .children(counts(cluster))
}

/// Draws the counts of a cluster's streams and apps that are not shown.
pub(crate) fn counts(cluster: &ClusterPanel) -> impl Iterator<Item = Shape> {
    let apps = cluster.more_apps.iter().map(|count| Shape::pill("cluster__apps", &count.pill));
    cluster.more_streams.iter().map(Shape::label).chain(apps)
}

/// Draws a cluster's warning. It belongs in the top layer, so that nothing covers it.
pub(crate) fn warning(cluster: &ClusterPanel) -> Option<Shape> {
    let pill = cluster.warning.as_ref()?;
    let class = if pill.label.tone == Tone::Deliver { "wrong waiting" } else { "wrong" };
    let plate = Shape::pill(class, pill);
    let group = Shape::new("g").attr("class", classes("cluster__warning", &class_flags(cluster)));
    Some(group.key(format!("warning {}", cluster.entity.id())).child(plate))
}

/// Draws the badges that count a cluster's harm. They belong in the top layer too.
pub(crate) fn harm_badges(cluster: &ClusterPanel) -> impl Iterator<Item = Shape> {
    cluster.harm.iter().enumerate().map(|(index, badge)| {
        let name = badge.count.name();
        let nth = cluster.harm[..index].iter().filter(|it| it.count == badge.count).count();
        let rect = badge.pill.rect;
        let button = Shape::rect("harm-badge__plate", rect, rect.h / 2.0).button(&badge.a11y);
        let (attribute, target) = match &badge.hidden_stream {
            Some(stream) => ("data-entity", stream.id()),
            None => ("data-harm", name.to_owned()),
        };
        Shape::group("harm-badge")
            .key(format!("harm {} {name} {nth}", cluster.entity.id()))
            .attr(attribute, target)
            .child(button)
            .child(Shape::label(&badge.pill.label))
    })
}

/// Draws a cluster's state: a disc, a triangle, or a cross.
fn health(health: Health, Point { x, y }: Point) -> Shape {
    let (class, d) = match health {
        Health::Well => {
            ("health well", format!("M{} {}a4 4 0 1 0 8 0a4 4 0 1 0-8 0z", px(x - 4.0), px(y)))
        }
        Health::Ailing => ("health ailing", format!("M{} {}l5.5 9.5h-11z", px(x), px(y - 5.5))),
        Health::Dark => ("health dark", cross_path(Point { x, y }, 8.0)),
    };
    Shape::path(class, d)
}

/// Draws the button that folds and unfolds a cluster.
pub(crate) fn fold(cluster: &ClusterPanel) -> Option<Shape> {
    let fold = &cluster.fold;
    let Entity::Cluster(n) = cluster.entity else { return None };
    let icon = if fold.folded { Icon::Unfold } else { Icon::Fold };
    let button = Shape::rect("fold__plate", fold.rect, 7.0)
        .button(&fold.a11y)
        .attr("aria-expanded", (!fold.folded).to_string())
        .title(&fold.a11y);
    let group = Shape::group("fold").key(format!("fold {n}")).attr("data-fold", n.to_string());
    Some(group.child(button).child(icon_at("fold__icon", icon, fold.rect.centre(), FOLD_ICON_SIZE)))
}
