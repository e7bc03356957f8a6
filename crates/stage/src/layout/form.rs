//! The forms in which a region draws its contents, from the most to the least detailed. The stage
//! takes the first in which everything fits.

/// The size of the cards of apps.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum CardSize {
    /// A card with the app's values, tasks or chunks.
    Full,
    /// Its name and one line of text.
    TwoLines,
    /// Only its name.
    Low,
}

/// The details that a bucket shows besides its keys.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum BucketView {
    /// Its stream, above them.
    WithStream,
    /// A switch to its stream.
    WithSwitch,
    KeysOnly,
}

/// The sizes of a region's contents, in pixels.
#[derive(Debug, Clone, Copy)]
pub(super) struct Form {
    /// The number of lines of text on a cell.
    pub(super) cell_lines: usize,
    /// Their minimum number in a narrow stream, where one line would not hold the text.
    pub(super) narrow_cell_lines: usize,
    /// The maximum number of rows below the cells. Each shows the statuses of the messages for one copy.
    pub(super) status_rows: usize,
    pub(super) bucket: BucketView,
    /// The height of the row of a key or object.
    pub(super) key_row: f64,
    pub(super) max_key_rows: usize,
    pub(super) cards: CardSize,
    /// The maximum number of rows of cards in a group; further apps are replaced by a count.
    pub(super) card_rows: usize,
    /// True if apps stand beside a region's name or their lane, instead of on lines of their own.
    pub(super) has_inline_apps: bool,
    /// The height of a consumer's lane.
    pub(super) lane: f64,
    /// The maximum number of a stream's lanes; further consumers are replaced by a count.
    pub(super) max_lanes: usize,
    /// The minimum length of an arrow.
    pub(super) arrow: f64,
    /// The minimum distance between two rows of regions.
    pub(super) link: f64,
    /// True if each stream is collapsed to a line beside its name.
    pub(super) has_lines: bool,
    /// The minimum distance between the rows of two servers in an unfolded region.
    pub(super) row_gap: f64,
}

/// The maximum number of rows of keys or objects that a bucket ever has.
pub(crate) const MAX_KEY_ROWS: usize = 15;

/// The maximum number of lanes that a stream ever has.
pub(crate) const MAX_LANES: usize = 12;

const ROOMY: Form = Form {
    cell_lines: 3,
    narrow_cell_lines: 2,
    status_rows: 3,
    bucket: BucketView::WithStream,
    key_row: 30.0,
    max_key_rows: MAX_KEY_ROWS,
    cards: CardSize::Full,
    card_rows: 2,
    has_inline_apps: false,
    lane: 38.0,
    max_lanes: MAX_LANES,
    arrow: 20.0,
    link: 76.0,
    has_lines: false,
    row_gap: 14.0,
};
const USUAL: Form =
    Form { key_row: 21.0, lane: 34.0, arrow: 14.0, link: 68.0, row_gap: 8.0, ..ROOMY };
const SMALL_CARDS: Form =
    Form { cards: CardSize::TwoLines, key_row: 19.0, arrow: 12.0, link: 58.0, ..USUAL };
const COMPACT: Form = Form { cell_lines: 2, key_row: 18.0, link: 48.0, ..SMALL_CARDS };
const LOW: Form = Form {
    status_rows: 1,
    bucket: BucketView::WithSwitch,
    cards: CardSize::Low,
    lane: 24.0,
    arrow: 9.0,
    link: 34.0,
    row_gap: 4.0,
    ..COMPACT
};
const LOWEST: Form =
    Form { cell_lines: 1, max_lanes: 3, max_key_rows: 5, link: 28.0, row_gap: 1.0, ..LOW };

/// The form with the least that a presentation must show. A presentation whose world is too large for it has
/// smaller text.
pub(super) const SMALLEST_IN_PRESENTATION: Form = Form { cards: CardSize::TwoLines, ..LOW };

/// The forms in which every stream shows its messages.
pub(super) const DETAILED: [Form; 12] = [
    ROOMY,
    USUAL,
    SMALL_CARDS,
    COMPACT,
    Form { cards: CardSize::Low, max_key_rows: 8, ..COMPACT },
    SMALLEST_IN_PRESENTATION,
    LOW,
    Form { cards: CardSize::TwoLines, max_key_rows: 9, ..LOW },
    Form { max_key_rows: 5, max_lanes: 8, ..LOW },
    Form { max_key_rows: 5, max_lanes: 4, ..LOW },
    LOWEST,
    Form { status_rows: 0, ..LOWEST },
];

/// The forms that collapse streams to lines. They are tried only if there are many streams.
pub(super) const WITH_COLLAPSED_STREAMS: [Form; 2] =
    [Form { has_lines: true, ..LOW }, Form { has_lines: true, card_rows: 1, ..LOWEST }];

const PLAIN: Form = Form {
    status_rows: 0,
    bucket: BucketView::KeysOnly,
    key_row: 21.0,
    max_key_rows: 5,
    max_lanes: 3,
    ..COMPACT
};
const LOW_PLAIN: Form = Form { key_row: 18.0, max_key_rows: 3, lane: 24.0, arrow: 9.0, ..PLAIN };

/// The forms of a hub and its spokes. They have few details, because the topic is where messages go.
pub(super) const AROUND_HUB: [Form; 4] = [
    PLAIN,
    Form { cell_lines: 1, ..LOW_PLAIN },
    Form { cell_lines: 1, cards: CardSize::Low, ..LOW_PLAIN },
    Form { cell_lines: 1, narrow_cell_lines: 1, cards: CardSize::Low, ..LOW_PLAIN },
];

const LOW_FLOW: Form = Form { arrow: 12.0, ..LOW };
const LOWEST_FLOW: Form = Form { cell_lines: 1, status_rows: 0, max_key_rows: 5, ..LOW_FLOW };
const BARE_FLOW: Form =
    Form { narrow_cell_lines: 1, bucket: BucketView::KeysOnly, max_key_rows: 3, ..LOWEST_FLOW };

/// The forms of a flow that is derived from the world. None of them gives up a lane.
pub(super) const ONE_FLOW: [Form; 12] = [
    ROOMY,
    USUAL,
    SMALL_CARDS,
    COMPACT,
    Form { bucket: BucketView::WithSwitch, status_rows: 1, max_key_rows: 8, ..COMPACT },
    Form { cards: CardSize::TwoLines, max_key_rows: 5, ..LOW_FLOW },
    Form { max_key_rows: 5, ..LOW_FLOW },
    Form { status_rows: 0, max_key_rows: 5, ..LOW_FLOW },
    LOWEST_FLOW,
    BARE_FLOW,
    Form { arrow: LOW.arrow, ..BARE_FLOW },
    Form { arrow: LOW.arrow, has_inline_apps: true, ..BARE_FLOW },
];

const FIGURE: Form = Form { key_row: 23.0, arrow: 16.0, link: 52.0, ..USUAL };
const SMALL_FIGURE: Form = Form { link: 48.0, ..SMALL_CARDS };
const LOWEST_FIGURE: Form =
    Form { cell_lines: 1, cards: CardSize::Low, link: 34.0, row_gap: 4.0, ..LOW_PLAIN };

/// The form of a figure with a line for each stream.
pub(super) const COLLAPSED_FIGURE: Form = Form { has_lines: true, card_rows: 1, ..LOWEST_FIGURE };

/// The forms of a figure. A bucket has no switch there, so it gives up keys before it gives up its stream.
pub(super) const IN_FIGURE: [Form; 8] = [
    FIGURE,
    SMALL_FIGURE,
    Form { cell_lines: 2, ..SMALL_FIGURE },
    Form {
        bucket: BucketView::WithStream,
        max_key_rows: 6,
        max_lanes: 6,
        ..SMALLEST_IN_PRESENTATION
    },
    Form { bucket: BucketView::WithStream, max_key_rows: 4, max_lanes: 4, ..LOW },
    LOWEST_FIGURE,
    Form { narrow_cell_lines: 1, card_rows: 1, max_lanes: 2, ..LOWEST_FIGURE },
    COLLAPSED_FIGURE,
];

/// The share of the spare height that a region takes.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Stretch {
    /// The space above its contents, in pixels.
    pub(super) margin: f64,
    /// The fraction of their extra length that the arrows from writers get, 0 to 1.
    pub(super) above: f64,
    /// The fraction of their extra length that all other arrows get, 0 to 1.
    pub(super) below: f64,
}
