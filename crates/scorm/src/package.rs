//! The parts of a package that stay the same in every version. A platform keeps its records under the
//! identifiers in the manifest, so the first version fixes them.
//!
//! The first version has the identifiers that Windtunnel 2.2 gave to the same lessons. So it can replace such
//! a package, whose records know a lesson only by its position.

use serde::{Deserialize, Serialize};
use windtunnel_engine::kernel::Digest;

use crate::manifest;
use crate::unit::Unit;

/// The most lessons of a package. A record has room for the results and steps of so many.
const MAX_LESSONS: usize = 100;

/// The way in which a package of several lessons reports to the platform.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Reporting {
    /// As one item, which is completed when all its lessons are.
    Combined,
    /// As an item for each lesson. By default, Moodle then takes the best for the whole package.
    PerLesson,
}

/// A version of a package, as the editor remembers it and as its zip describes it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Package {
    /// The identifier of its manifest.
    pub identifier: String,
    /// Its title.
    pub title: String,
    /// Its way of reporting; none while it has only ever had one lesson, when both are the same.
    pub reporting: Option<Reporting>,
    /// Its lessons, in order.
    pub lessons: Vec<PackedLesson>,
    /// The files of the lessons of its first version, in order.
    pub(crate) first_lessons: Vec<String>,
}

/// A lesson of a [`Package`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PackedLesson {
    /// Its identity: see [`Lesson::file`](windtunnel_lesson::Lesson::file).
    pub file: String,
    /// Its title.
    pub title: String,
}

/// Returns the short name under which a record has the results of the lesson with this file.
pub(crate) fn record_key(file: &str) -> String {
    let mut digest = Digest::new(0);
    digest.bytes(file.as_bytes());
    format!("{:08x}", digest.value() >> 32)
}

impl Package {
    /// Creates the first version of a package. Its identifier is one that none of the `others` has.
    pub(crate) fn first(
        title: &str,
        lessons: Vec<PackedLesson>,
        reporting: Reporting,
        others: &[Self],
    ) -> Self {
        let plain = manifest::identifier(title);
        let mut identifier = plain.clone();
        let mut number = 1;
        while others.iter().any(|other| other.identifier == identifier) {
            number += 1;
            identifier = format!("{plain}-{number}");
        }
        Self {
            identifier,
            title: title.to_owned(),
            reporting: (lessons.len() > 1).then_some(reporting),
            first_lessons: lessons.iter().map(|lesson| lesson.file.clone()).collect(),
            lessons,
        }
    }

    /// Creates a package that is not a version of any of the `others`.
    ///
    /// # Errors
    /// A sentence that says what is wrong with the lessons.
    pub fn new(
        title: &str,
        units: &[Unit],
        reporting: Reporting,
        others: &[Self],
    ) -> Result<Self, String> {
        Ok(Self::first(title, checked_lessons(units)?, reporting, others))
    }

    /// Returns its next version. `reporting` counts only if the package has none yet, because a platform
    /// cannot split or join its records.
    ///
    /// # Errors
    /// A sentence that says what is wrong with the lessons.
    pub fn revise(
        &self,
        title: &str,
        units: &[Unit],
        reporting: Reporting,
    ) -> Result<Self, String> {
        let lessons = checked_lessons(units)?;
        let has_first_lessons = lessons.iter().map(|lesson| &lesson.file).eq(&self.first_lessons);
        let reporting = self.reporting.or((!has_first_lessons).then_some(reporting));
        Ok(Self { title: title.to_owned(), reporting, lessons, ..self.clone() })
    }

    /// Returns the name of a lesson in the identifier of its item and in its files.
    pub(crate) fn name_of(&self, file: &str) -> String {
        match self.first_lessons.iter().position(|first| first == file) {
            Some(index) => (index + 1).to_string(),
            None => record_key(file),
        }
    }

    /// Returns the name of the item that has all lessons. One that has grown from a single lesson keeps that
    /// lesson's, and with it the records.
    pub(crate) const fn name_of_course(&self) -> &'static str {
        if self.first_lessons.len() == 1 { "1" } else { "all" }
    }
}

fn checked_lessons(units: &[Unit]) -> Result<Vec<PackedLesson>, String> {
    if units.is_empty() {
        return Err("Tick a lesson first.".to_owned());
    }
    if units.len() > MAX_LESSONS {
        return Err(format!("A package can have at most {MAX_LESSONS} lessons."));
    }
    let mut lessons: Vec<PackedLesson> = Vec::new();
    for Unit { lesson, .. } in units {
        let key = record_key(&lesson.file);
        if let Some(twin) = lessons.iter().find(|earlier| record_key(&earlier.file) == key) {
            return Err(format!(
                "“{}” and “{}” have the same id, so they would share their results. If they are versions of \
                 one lesson, include only one. Otherwise, change the id in the front matter of the newer one.",
                twin.title, lesson.title
            ));
        }
        lessons.push(PackedLesson { file: lesson.file.to_string(), title: lesson.title.clone() });
    }
    Ok(lessons)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_key_of_a_lesson_stays_the_same() {
        assert_eq!(record_key("a-worker-dies.md"), "00419403");
    }
}
