//! The form that downloads lessons, the author's own or ours, as a zip for a platform or a static host.

use std::sync::Arc;

use leptos::prelude::*;
use leptos::task::spawn_local;
use windtunnel_authoring::lesson_editor::{self, Draft, DraftId};
use windtunnel_lesson::third_party::{Audience, Review};
use windtunnel_lesson::{identity, playground};
use windtunnel_scorm::{FILE_LIST, Package, ReplacedPackage, Reporting, Unit, plan};

use super::drafts::DraftStore;
use super::package_choice::{Choice, Form, PackageChoice};
use super::solutions;
use crate::actions::zip::{DOWNLOAD, Zip, checked_download_button};
use crate::browser::dom::confirm;
use crate::browser::fetch::fetch_text;
use crate::browser::read_file::{read_bytes, take_chosen_file};
use crate::state::catalog;
use crate::state::slices::{work_briefly, yield_to_browser};
use crate::widgets::toggles::Checkbox;
use crate::widgets::translation::phrase;

/// The sentences that say what a platform makes of several lessons.
const COMBINED: &str =
    "The package is completed when all its lessons are. Its score is their average.";
const PER_LESSON: &str = "Each lesson is reported separately, and your platform decides what counts. By \
     default, Moodle takes the best lesson's score, and any one lesson completes the package.";

/// The title of a course of several lessons that was given none.
const UNTITLED: &str = "NATS JetStream";

/// The largest zip that is opened, in bytes.
const MAX_ZIP_BYTES: f64 = 100e6;

/// The form as its parts read and change it.
#[derive(Clone, Copy)]
struct FormState {
    store: DraftStore,
    choice: PackageChoice,
    form: Memo<Form>,
    /// The sentence that says what came of opening or remembering a package.
    note: RwSignal<String>,
    is_for_draft: bool,
}

#[component]
pub(in crate::pages) fn PackageForm(
    store: DraftStore,
    #[prop(default = PackageChoice::new())] choice: PackageChoice,
    /// True if the text in the editor is chosen at first, and the list is folded.
    is_for_draft: bool,
) -> impl IntoView {
    let form = Memo::new(move |_| {
        let drafts = store.all();
        if let Some(mut form) = choice.form.get() {
            // A revised text that was opened or pasted takes the place of the one before.
            form.lessons.retain_mut(|(choice, _)| {
                let Choice::Draft(id) = choice else { return true };
                let Some(chosen) = drafts.iter().find(|draft| draft.id == *id) else {
                    return false;
                };
                *id = drafts.iter().find(|draft| draft.is_version_of(chosen)).unwrap_or(chosen).id;
                true
            });
            return form;
        }
        let open = if is_for_draft { drafts.first() } else { None };
        let file = open.map(|draft| identity::file(&draft.text));
        let packages = choice.packages.read();
        let has_open = |it: &&Package| it.lessons.iter().any(|it| Some(&it.file) == file.as_ref());
        match packages.iter().find(has_open).or(packages.first()) {
            Some(package) => Form::replacing(package, &drafts),
            None => Form::new(open),
        }
    });
    let state = FormState { store, choice, form, note: RwSignal::default(), is_for_draft };
    let is_single = move || !form.read().is_course();
    let is_per_lesson = Memo::new(move |_| form.read().is_per_lesson);
    let set_per_lesson = move |is_checked| state.change(|form| form.is_per_lesson = is_checked);
    let explanation = move || phrase(if is_per_lesson.get() { PER_LESSON } else { COMBINED });
    // Typing changes the size too little to review the drafts again.
    let chosen =
        Memo::new(move |_| form.read().lessons.iter().map(|it| it.0.clone()).collect::<Vec<_>>());
    let estimate = move || {
        chosen.track();
        let (form, drafts) = untrack(|| (form.get(), store.all()));
        async move {
            let units = review_lessons(&form, &drafts).await?;
            plan_zip(&describe(&form, &units, &[])?, &units).await
        }
    };
    view! {
        <div class="package">
            <p>
                "One zip with the simulator in it. Upload it to your learning platform as SCORM 1.2, "
                "or unpack it on any web server."
            </p>
            {state.replaced_view()}
            {state.order_view()}
            <details open=!is_for_draft>
                <summary>{move || phrase(format!("Lessons included: {}", chosen.read().len()))}</summary>
                <div class="package__lessons">{state.checkboxes()}</div>
            </details>
            <label hidden=is_single>
                "Course title "
                <input
                    placeholder=UNTITLED
                    prop:value=move || form.read().title.clone()
                    on:input=move |event| state.change(|form| form.title = event_target_value(&event))
                />
            </label>
            <div hidden=is_single>
                <div hidden=move || form.read().has_fixed_reporting()>
                    <Checkbox checked=is_per_lesson on_change=set_per_lesson>"Report each lesson separately"</Checkbox>
                </div>
                <p class="quiet">{explanation}</p>
            </div>
            {checked_download_button(DOWNLOAD, estimate, move || state.publish())}
        </div>
    }
    .into_any()
}

impl FormState {
    fn change(self, change: impl FnOnce(&mut Form)) {
        let mut form = self.form.get_untracked();
        change(&mut form);
        self.choice.form.set(Some(form));
    }

    /// Fills the form for the next version of a package, or for a new one.
    fn start_from(self, package: Option<&Package>) {
        let drafts = untrack(|| self.store.all());
        self.choice.form.set(Some(match package {
            Some(package) => Form::replacing(package, &drafts),
            None if self.is_for_draft => Form::new(drafts.first()),
            None => Form::new(None),
        }));
    }

    /// Draws the controls that choose the package which the zip replaces.
    fn replaced_view(self) -> AnyView {
        let Self { form, note, choice: PackageChoice { packages, .. }, .. } = self;
        let current = Memo::new(move |_| Some(form.read().replaced.as_ref()?.identifier.clone()));
        let options = move || {
            let option = |package: Package| {
                let identifier = package.identifier.clone();
                let is_chosen = move || current.read().as_ref() == Some(&identifier);
                view! { <option translate="no" value=package.identifier prop:selected=is_chosen>{package.title}</option> }
            };
            packages.get().into_iter().map(option).collect_view()
        };
        let choose = move |event: web_sys::Event| {
            let identifier = event_target_value(&event);
            note.set(String::new());
            self.start_from(packages.get_untracked().iter().find(|it| it.identifier == identifier));
        };
        let forget = move |_| {
            let Some(package) = form.get_untracked().replaced else { return };
            if confirm(&format!(
                "Forget “{}”? To revise it later, you will need its zip.",
                package.title
            )) {
                self.remember(&package.identifier, None);
                self.start_from(None);
            }
        };
        let open = move |event: web_sys::Event| {
            if let Some(file) = take_chosen_file(&event) {
                spawn_local(self.open_zip(file));
            }
        };
        let explanation = move || match current.get() {
            Some(_) => {
                "Upload the zip in place of this package, and learners keep their results in the lessons that \
                 stay."
            }
            None => {
                "If learners already use a package, open its zip first, so that they keep their results."
            }
        };
        view! {
            <p class="package__replaced">
                <label hidden=move || packages.read().is_empty()>
                    "Package "
                    <select on:change=choose>
                        {options}
                        <option value="" prop:selected=move || current.read().is_none()>"A new package"</option>
                    </select>
                </label>
                <label class="btn">
                    "Open a package's zip"
                    <input type="file" class="unseen" accept=".zip" on:change=open/>
                </label>
                <button type="button" class="btn ghost" hidden=move || current.read().is_none() on:click=forget>"Forget it"</button>
            </p>
            <p class="quiet" role="status">
                {move || phrase(format!("{} {}", note.get(), explanation()).trim_start().to_owned())}
            </p>
        }
        .into_any()
    }

    /// Takes the identifiers and the lessons from the zip of a package.
    async fn open_zip(self, file: web_sys::File) {
        let read = async {
            if file.size() > MAX_ZIP_BYTES {
                return Err("it is too large for a package from Windtunnel".to_owned());
            }
            let bytes = read_bytes(&file).await?;
            Ok(ReplacedPackage::read(&bytes)?)
        };
        let read = read.await;
        if self.note.is_disposed() {
            return;
        }
        match read {
            Err(why) => self.note.set(format!("{} was not opened: {why}.", file.name())),
            Ok(ReplacedPackage { package, texts }) => {
                let mut note = format!("Opened {}.", file.name());
                for title in self.store.add_published(&texts) {
                    note += &format!(
                        " “{title}” has unpublished edits here, so the zip's text is not used. If that is newer, \
                         restore it from your earlier drafts."
                    );
                }
                self.note.set(note);
                self.remember(&package.identifier, Some(package.clone()));
                self.start_from(Some(&package));
            }
        }
    }

    fn remember(self, identifier: &str, package: Option<Package>) {
        if self.choice.store(identifier, package).is_err() {
            let note = "This browser's storage is full or turned off. Keep the zip, to open it for the next \
                        version.";
            self.note.try_set(note.to_owned());
        }
    }

    /// Draws the chosen lessons in their order, with the buttons that change it.
    fn order_view(self) -> AnyView {
        let Self { form, store, .. } = self;
        let index_of =
            move |choice: &Choice| form.read().lessons.iter().position(|(it, _)| it == choice);
        let row = move |(choice, packed_title): (Choice, String)| {
            let choice = StoredValue::new(choice);
            let title = Memo::new(move |_| match choice.get_value() {
                Choice::Draft(id) => {
                    let drafts = store.all();
                    let Some(draft) = drafts.iter().find(|draft| draft.id == id) else {
                        return String::new();
                    };
                    let mut newer = drafts.iter().take_while(|other| other.id != id);
                    let is_outdated =
                        newer.any(|it| identity::id(&it.text) == identity::id(&draft.text));
                    let file = identity::file(&draft.text);
                    let replaced = &form.read().replaced;
                    let remark = if is_outdated {
                        " (a later draft has the same id)"
                    } else if replaced
                        .as_ref()
                        .is_some_and(|it| it.lessons.iter().all(|it| it.file != file))
                    {
                        " (new in this package)"
                    } else {
                        ""
                    };
                    format!("{}{remark}", lesson_editor::title(&draft.text))
                }
                Choice::BuiltIn(_) => packed_title.clone(),
                Choice::Missing(_) => format!("{packed_title} (not among your drafts)"),
            });
            let move_button = move |label: &'static str, offset: isize| {
                let target = move || {
                    let from = index_of(&choice.get_value())?;
                    let to = from.checked_add_signed(offset)?;
                    (to < form.read().lessons.len()).then_some((from, to))
                };
                let press = move |event: web_sys::MouseEvent| {
                    let Some((from, to)) = untrack(target) else { return };
                    self.change(|form| form.lessons.swap(from, to));
                    // A row that moves loses the focus.
                    let button: web_sys::HtmlElement = event_target(&event);
                    request_animation_frame(move || _ = button.focus());
                };
                view! {
                    <button type="button" class="btn ghost" on:click=press
                        aria-label=move || format!("{label}: {}", title.get())
                        aria-disabled=move || target().is_none().to_string()>{label}</button>
                }
            };
            let remove =
                move |_| self.change(|form| form.lessons.retain(|it| it.0 != choice.get_value()));
            view! {
                <li>
                    <span>
                        <span translate="no">{title}</span>
                        {move_button("Up", -1)}
                        {move_button("Down", 1)}
                        <button type="button" class="btn ghost" on:click=remove
                            aria-label=move || format!("Remove: {}", title.get())>"Remove"</button>
                    </span>
                </li>
            }
        };
        view! {
            <ol class="package__order" aria-label="Order of the lessons" hidden=move || form.read().lessons.is_empty()>
                <For each=move || form.get().lessons key=|(choice, _)| choice.clone() children=row/>
            </ol>
        }
        .into_any()
    }

    /// Draws a checkbox for each draft, and for each of our lessons and playgrounds.
    fn checkboxes(self) -> AnyView {
        let Self { form, store, is_for_draft, .. } = self;
        let checkbox = move |choice: Choice, title: String, remark: &str| {
            let label = format!("{title}{remark}");
            let lesson = StoredValue::new((choice, title));
            let is_this = move |(other, _): &(Choice, String)| *other == lesson.read_value().0;
            let checked = Signal::derive(move || form.read().lessons.iter().any(is_this));
            let on_change = move |is_checked: bool| {
                self.change(|form| {
                    form.lessons.retain(|other| !is_this(other));
                    form.lessons.extend(is_checked.then(|| lesson.get_value()));
                });
            };
            view! { <Checkbox checked on_change>{phrase(label)}</Checkbox> }.into_any()
        };
        let drafts = move || {
            let row = |(n, draft): (usize, Draft)| {
                let whose = if n == 0 { " (your draft)" } else { " (an earlier draft)" };
                checkbox(
                    Choice::Draft(draft.id),
                    lesson_editor::title(&draft.text).to_owned(),
                    whose,
                )
            };
            let all = store.all();
            let is_offered = |(n, draft): &(usize, Draft)| {
                (is_for_draft || draft.is_work())
                    && !all[..*n].iter().any(|later| later.is_version_of(draft))
            };
            all.iter().cloned().enumerate().filter(is_offered).map(row).collect_view()
        };
        let list = LocalResource::new(catalog::lessons);
        let challenges = LocalResource::new(catalog::challenges);
        let built_in = move || match list.get() {
            None => "Loading…".into_any(),
            Some(Err(why)) => why.into_any(),
            Some(Ok(lessons)) => lessons
                .into_iter()
                .chain(challenges.get().and_then(Result::ok).unwrap_or_default())
                .map(|it| checkbox(Choice::BuiltIn(it.file), it.title, ""))
                .collect_view()
                .into_any(),
        };
        let playgrounds = playground::ALL.map(|it| {
            checkbox(Choice::BuiltIn(it.file.to_owned()), it.title().to_owned(), " (playground)")
        });
        view! { {drafts}{built_in}{playgrounds} }.into_any()
    }

    /// Checks the lessons, remembers the package, and returns its contents. Fails with a sentence.
    async fn publish(self) -> Result<Zip, String> {
        let form = self.form.get_untracked();
        let mut chosen = Vec::new();
        for (choice, _) in &form.lessons {
            if let Choice::Draft(id) = choice {
                chosen.push(*id);
            }
        }
        self.store.identify(&chosen);
        let (drafts, others) = untrack(|| (self.store.all(), self.choice.packages.get()));
        let units = review_lessons(&form, &drafts).await?;
        let package = describe(&form, &units, &others)?;
        check_latest(&chosen, &drafts)?;
        let is_open = || !self.note.is_disposed();
        for Unit { lesson, markdown } in &units {
            if markdown.is_none() || !lesson.goals().any(|(_, goal)| goal.is_tested()) {
                continue;
            }
            let errors = solutions::run(Arc::new(lesson.clone()), is_open).await;
            if let Some(error) = errors.ok_or("Stopped.")?.first() {
                return Err(format!("Correct “{}” first. {error}", lesson.title));
            }
        }
        let zip = plan_zip(&package, &units).await?;
        if !is_open() {
            return Err("Stopped.".to_owned());
        }
        // A draft that was edited while its solutions ran is not the one in the zip.
        let now = untrack(|| self.store.all());
        chosen.retain(|id| drafts.iter().any(|it| it.id == *id && now.contains(it)));
        self.store.mark_published(&chosen);
        self.note.set(String::new());
        self.remember(&package.identifier, Some(package.clone()));
        self.choice.form.set(Some(Form { replaced: Some(package), ..form }));
        Ok(zip)
    }
}

/// Returns the lessons of a form, or a sentence that says what is wrong with one.
async fn review_lessons(form: &Form, drafts: &[Draft]) -> Result<Vec<Unit>, String> {
    let mut units = Vec::new();
    for (choice, title) in &form.lessons {
        let draft = match choice {
            Choice::BuiltIn(file) => {
                units.push(Unit { lesson: catalog::lesson(file).await?, markdown: None });
                continue;
            }
            Choice::Draft(id) => drafts.iter().find(|draft| draft.id == *id),
            Choice::Missing(file) => drafts.iter().find(|it| identity::file(&it.text) == *file),
        };
        let Some(draft) = draft else {
            return Err(format!(
                "“{title}” is not among your drafts. Open the package's zip to get it back, or remove it."
            ));
        };
        units.push(review_draft(&draft.text).await?);
    }
    Ok(units)
}

/// Fails with a sentence if a chosen draft has a later one with its `id` and another title, which may be its
/// next version or a copy that has become another lesson.
fn check_latest(chosen: &[DraftId], drafts: &[Draft]) -> Result<(), String> {
    for (n, draft) in drafts.iter().enumerate().filter(|(_, draft)| chosen.contains(&draft.id)) {
        let id = identity::id(&draft.text);
        if let Some(later) = drafts[..n].iter().find(|it| identity::id(&it.text) == id) {
            let [old, new] = [draft, later].map(|it| lesson_editor::title(&it.text));
            return Err(format!(
                "Your later draft “{new}” has the id of “{old}”. If it is the next version, include it instead. \
                 Otherwise, change its id, or delete it."
            ));
        }
    }
    Ok(())
}

/// Returns the package that a form makes of its lessons. A new one differs from the `others`.
fn describe(form: &Form, units: &[Unit], others: &[Package]) -> Result<Package, String> {
    let title = match (units, form.title.trim()) {
        ([only], _) if !form.is_course() => &only.lesson.title,
        (_, "") => UNTITLED,
        (_, given) => given,
    };
    let is_per_lesson = form.is_per_lesson && form.is_course();
    let reporting = if is_per_lesson { Reporting::PerLesson } else { Reporting::Combined };
    match &form.replaced {
        Some(package) => package.revise(title, units, reporting),
        None => Package::new(title, units, reporting, others),
    }
}

async fn plan_zip(package: &Package, units: &[Unit]) -> Result<Zip, String> {
    let files = plan(package, units, &fetch_text(FILE_LIST).await?);
    Ok(Zip { name: format!("{}.zip", lesson_editor::file_stem(&package.title)), files })
}

/// Plays a draft as a learner's page will, so that no package has a lesson with an error.
async fn review_draft(text: &str) -> Result<Unit, String> {
    let mut review = Review::new(text, Audience::Learner);
    while work_briefly(|| (!review.advance()).then_some(())).is_none() {
        yield_to_browser().await;
    }
    let verdict = review.finish();
    if let Some(error) = verdict.errors().next() {
        return Err(format!("Correct “{}” first. {error}", lesson_editor::title(text)));
    }
    Ok(Unit { lesson: Arc::unwrap_or_clone(verdict.lesson?), markdown: Some(text.to_owned()) })
}
