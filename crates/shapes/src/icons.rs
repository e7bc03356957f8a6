//! The drawings of icons. They are those of [Lucide](https://lucide.dev), whose licence is in this crate's
//! folder. The linker leaves out all that are not named here.

use icondata_core::IconData;
use icondata_lu as lucide;
use windtunnel_engine::world::faults::FaultIcon;
use windtunnel_lesson::Motif;
use windtunnel_model::{Face, Icon, Point, Tone, decimal, px};
use xmlparser::{Token, Tokenizer};

use super::shape::{Shape, rounded_rect_path};

/// The width and height of Lucide's drawings, in their own units.
const GRID: f64 = 24.0;

/// Draws an icon for a button or a text. It is hidden from screen readers: the button around it has a name.
pub fn icon(icon: Icon) -> Shape {
    Shape::new("svg")
        .attr("class", "icon")
        .attr("viewBox", format!("0 0 {GRID} {GRID}"))
        .attr("width", "16")
        .attr("height", "16")
        .attr("aria-hidden", "true")
        .children(elements(icon))
}

/// Draws an icon within a picture. `size` is its width and height in pixels.
pub(crate) fn icon_at(class: &'static str, icon: Icon, centre: Point, size: f64) -> Shape {
    let [x, y] = [centre.x, centre.y].map(|it| px(it - size / 2.0));
    let transform = format!("translate({x} {y}) scale({})", decimal(size / GRID, 3));
    Shape::group(class).attr("transform", transform).children(elements(icon))
}

/// Draws the icon of a message in its colour, or its strip of a picture.
pub(crate) fn face(face: &Face, tone: Tone) -> Shape {
    let icon = |class| icon_at(class, Icon::Motif(face.motif), face.centre, face.size);
    let Some(strip) = face.strip else { return icon("face").attr("stroke", tone.var()) };
    let [x, y, w, h] = [strip.x, strip.y, strip.w, strip.h].map(px);
    // A nested drawing cuts off what lies outside it.
    let window = Shape::new("svg").attr("viewBox", format!("{x} {y} {w} {h}"));
    let window = window.px_attr("x", strip.x).px_attr("y", strip.y);
    let ground =
        Shape::path("strip-ground", rounded_rect_path(strip, 3.0)).attr("fill", tone.var());
    let window = window.px_attr("width", strip.w).px_attr("height", strip.h);
    window.child(ground).child(icon("face on-strip"))
}

/// Returns the paths, circles and other elements of an icon. Lucide does not nest them.
fn elements(icon: Icon) -> Vec<Shape> {
    let markup = drawing(icon).data;
    let mut elements: Vec<Shape> = Vec::new();
    for token in Tokenizer::from_fragment(markup, 0..markup.len()).flatten() {
        match (token, elements.last_mut()) {
            (Token::ElementStart { local, .. }, _) => elements.push(Shape::new(local.as_str())),
            (Token::Attribute { local, value, .. }, Some(element)) => {
                element.attributes.push((local.as_str(), value.as_str().into()));
            }
            _ => {}
        }
    }
    elements
}

fn drawing(icon: Icon) -> &'static IconData {
    match icon {
        Icon::Motif(motif) => motif_drawing(motif),
        Icon::Back => lucide::LuChevronLeft,
        Icon::Ballot => lucide::LuVote,
        Icon::Beat => lucide::LuActivity,
        Icon::Bolt | Icon::Fault(FaultIcon::Bolt) => lucide::LuZap,
        Icon::Cart => lucide::LuShoppingCart,
        Icon::Chart => lucide::LuChartLine,
        Icon::Close => lucide::LuX,
        Icon::Code => lucide::LuCodeXml,
        Icon::Cog => lucide::LuSettings,
        Icon::Copy => lucide::LuCopy,
        Icon::Crown | Icon::Fault(FaultIcon::Crown) => lucide::LuCrown,
        Icon::Fit => lucide::LuMaximize,
        Icon::Fold => lucide::LuMinimize2,
        Icon::Forward => lucide::LuChevronRight,
        Icon::Globe => lucide::LuGlobe,
        Icon::Key => lucide::LuKeyRound,
        Icon::More => lucide::LuEllipsis,
        Icon::Pause | Icon::Fault(FaultIcon::Pause) => lucide::LuPause,
        Icon::Play => lucide::LuPlay,
        Icon::Plug => lucide::LuPlug,
        Icon::Plus => lucide::LuPlus,
        Icon::Prompt => lucide::LuTerminal,
        Icon::Queue => lucide::LuList,
        Icon::Restart => lucide::LuRotateCw,
        Icon::Scissors | Icon::Fault(FaultIcon::Scissors) => lucide::LuScissors,
        Icon::Send => lucide::LuSend,
        Icon::Server => lucide::LuHexagon,
        Icon::Share => lucide::LuExternalLink,
        Icon::Skip => lucide::LuFastForward,
        Icon::Sliders => lucide::LuSlidersHorizontal,
        Icon::Stream => lucide::LuColumns3,
        Icon::Tally => lucide::LuTally5,
        Icon::Theme => lucide::LuMoon,
        Icon::Unfold => lucide::LuMaximize2,
        Icon::ZoomIn => lucide::LuZoomIn,
        Icon::ZoomOut => lucide::LuZoomOut,
        Icon::Fault(FaultIcon::Arrow) => lucide::LuArrowRight,
        Icon::Fault(FaultIcon::Ban) => lucide::LuBan,
        Icon::Fault(FaultIcon::Clock) => lucide::LuClock,
        Icon::Fault(FaultIcon::DamagedDisk) => lucide::LuDatabaseZap,
        Icon::Fault(FaultIcon::Disk) => lucide::LuDatabase,
        Icon::Fault(FaultIcon::Exit) => lucide::LuLogOut,
        Icon::Fault(FaultIcon::LostMail) => lucide::LuMailX,
        Icon::Fault(FaultIcon::Power) => lucide::LuPower,
        Icon::Fault(FaultIcon::Stop) => lucide::LuSquare,
    }
}

fn motif_drawing(motif: Motif) -> &'static IconData {
    match motif {
        Motif::Mug => lucide::LuCoffee,
        Motif::Bowl => lucide::LuSoup,
        Motif::Parcel => lucide::LuPackage,
        Motif::Gift => lucide::LuGift,
        Motif::Cart => lucide::LuShoppingCart,
        Motif::Bag => lucide::LuShoppingBag,
        Motif::Receipt => lucide::LuReceipt,
        Motif::Card => lucide::LuCreditCard,
        Motif::Tag => lucide::LuTag,
        Motif::Shop => lucide::LuStore,
        Motif::Warehouse => lucide::LuWarehouse,
        Motif::Office => lucide::LuBuilding2,
        Motif::Factory => lucide::LuFactory,
        Motif::Truck => lucide::LuTruck,
        Motif::Person => lucide::LuUser,
        Motif::People => lucide::LuUsers,
        Motif::Thermometer => lucide::LuThermometer,
        Motif::Gauge => lucide::LuGauge,
        Motif::Chip => lucide::LuCpu,
        Motif::Phone => lucide::LuSmartphone,
        Motif::Laptop => lucide::LuLaptop,
        Motif::Camera => lucide::LuCamera,
        Motif::Bulb => lucide::LuLightbulb,
        Motif::Car => lucide::LuCar,
        Motif::Antenna => lucide::LuRadioTower,
        Motif::Mail => lucide::LuMail,
        Motif::Chat => lucide::LuMessageSquare,
        Motif::Bell => lucide::LuBell,
        Motif::Wrench => lucide::LuWrench,
        Motif::Cog => lucide::LuSettings,
        Motif::Printer => lucide::LuPrinter,
        Motif::Checklist => lucide::LuClipboardList,
        Motif::Magnifier => lucide::LuSearch,
        Motif::Chart => lucide::LuChartLine,
        Motif::Clock => lucide::LuClock,
        Motif::Robot => lucide::LuBot,
        Motif::Palette => lucide::LuPalette,
        Motif::Star => lucide::LuStar,
        Motif::Flag => lucide::LuFlag,
        Motif::Lock => lucide::LuLock,
        Motif::File => lucide::LuFile,
        Motif::Document => lucide::LuFileText,
        Motif::Photo => lucide::LuImage,
        Motif::Film => lucide::LuFilm,
        Motif::Music => lucide::LuMusic,
        Motif::Archive => lucide::LuArchive,
        Motif::Database => lucide::LuDatabase,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_icon_has_the_elements_of_its_drawing() {
        let written: Vec<String> = elements(Icon::ZoomIn).iter().map(Shape::to_string).collect();
        assert_eq!(written.len(), 4);
        assert_eq!(written.join("\n"), lucide::LuZoomIn.data.replace(" />", "/>"));
    }
}
