//! The icons and colours that a file can give to its apps and messages. Files depend on these names, so none
//! may ever be removed or renamed. The crate `shapes` has the drawings.

use strum::{IntoStaticStr, VariantArray};

/// The thing that an icon shows. A file names it in lower case.
#[derive(Debug, Clone, Copy, PartialEq, Eq, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "lowercase")]
#[expect(missing_docs, reason = "each is named after what it shows")]
pub enum Motif {
    Mug,
    Bowl,
    Parcel,
    Gift,
    Cart,
    Bag,
    Receipt,
    Card,
    Tag,
    Shop,
    Warehouse,
    Office,
    Factory,
    Truck,
    Person,
    People,
    Thermometer,
    Gauge,
    Chip,
    Phone,
    Laptop,
    Camera,
    Bulb,
    Car,
    Antenna,
    Mail,
    Chat,
    Bell,
    Wrench,
    Cog,
    Printer,
    Checklist,
    Magnifier,
    Chart,
    Clock,
    Robot,
    Palette,
    Star,
    Flag,
    Lock,
    File,
    Document,
    Photo,
    Film,
    Music,
    Archive,
    Database,
}

/// A colour of messages, in the order in which they are handed out. None looks like a fault, a warning or an
/// ack.
#[derive(Debug, Clone, Copy, PartialEq, Eq, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "lowercase")]
#[expect(missing_docs, reason = "each is named after what it shows")]
pub enum Colour {
    Blue,
    Teal,
    Violet,
    Slate,
    Magenta,
    Olive,
}
