//! What the browser keeps between visits, and the rules for changing it. The page only stores it, as JSON.

mod progress;
mod session;

pub use progress::{LessonProgress, Progress};
pub use session::{SavedSession, Sessions, Visit};
