//! The packages that this browser has made or opened, and the author's choices for the next one.

use leptos::prelude::*;
use windtunnel_authoring::lesson_editor::{self, Draft, DraftId};
use windtunnel_lesson::identity;
use windtunnel_player::saved::SaveError;
use windtunnel_scorm::{Package, PackedLesson, Reporting};

use crate::browser::storage::{Area, request_persistence};

const KEY: &str = "windtunnel.v2.packages";

/// A lesson that is chosen for a package.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) enum Choice {
    /// One of the author's drafts.
    Draft(DraftId),
    /// The published lesson with this file.
    BuiltIn(String),
    /// The own lesson with this file, which is in the package that is replaced but in none of the drafts.
    Missing(String),
}

/// The contents of the form.
#[derive(Clone, Default, PartialEq)]
pub(super) struct Form {
    /// The package that the next zip replaces, if any.
    pub(super) replaced: Option<Package>,
    pub(super) title: String,
    pub(super) is_per_lesson: bool,
    /// The lessons in their order, each with its title when it was chosen.
    pub(super) lessons: Vec<(Choice, String)>,
}

/// The remembered packages and the form, which stay while the author looks at another tab.
#[derive(Clone, Copy)]
pub(in crate::pages) struct PackageChoice {
    /// The latest comes first.
    pub(super) packages: RwSignal<Vec<Package>>,
    /// None until the author changes something.
    pub(super) form: RwSignal<Option<Form>>,
}

impl Form {
    /// Creates the form for a new package, with a draft if one is given.
    pub(super) fn new(draft: Option<&Draft>) -> Self {
        let lesson = |it: &Draft| (Choice::Draft(it.id), lesson_editor::title(&it.text).to_owned());
        Self { lessons: draft.map(lesson).into_iter().collect(), ..Self::default() }
    }

    /// Creates the form for the next version of a package. Of drafts with one identity, the first counts.
    pub(super) fn replacing(package: &Package, drafts: &[Draft]) -> Self {
        let choice = |lesson: &PackedLesson| {
            if !lesson.file.starts_with(identity::FOLDER) {
                return Choice::BuiltIn(lesson.file.clone());
            }
            match drafts.iter().find(|draft| identity::file(&draft.text) == lesson.file) {
                Some(draft) => Choice::Draft(draft.id),
                None => Choice::Missing(lesson.file.clone()),
            }
        };
        Self {
            replaced: Some(package.clone()),
            // A package of one lesson has that lesson's title.
            title: package.reporting.map(|_| package.title.clone()).unwrap_or_default(),
            is_per_lesson: package.reporting == Some(Reporting::PerLesson),
            lessons: package.lessons.iter().map(|it| (choice(it), it.title.clone())).collect(),
        }
    }

    /// Returns whether the records of the package that is replaced have fixed the way of reporting.
    pub(super) fn has_fixed_reporting(&self) -> bool {
        self.replaced.as_ref().is_some_and(|package| package.reporting.is_some())
    }

    /// Returns whether the package is more than one lesson, so that it has a title of its own.
    pub(super) fn is_course(&self) -> bool {
        self.lessons.len() > 1 || self.has_fixed_reporting()
    }
}

impl PackageChoice {
    pub(in crate::pages) fn new() -> Self {
        Self { packages: RwSignal::new(stored()), form: RwSignal::new(None) }
    }

    /// Remembers a version of a package in place of the earlier one, or only forgets that for `None`.
    pub(super) fn store(self, identifier: &str, package: Option<Package>) -> Result<(), SaveError> {
        // Another tab may have made a package meanwhile.
        let mut packages = stored();
        packages.retain(|other| other.identifier != identifier);
        packages.splice(..0, package);
        let result = Area::Browser.write(KEY, &packages);
        request_persistence();
        self.packages.try_set(packages);
        result
    }
}

fn stored() -> Vec<Package> {
    Area::Browser.read(KEY).unwrap_or_default()
}
