//! The code in the tab *Program*: a draft for each program, and one for a new program.
//!
//! Drafts are not part of the world, so going back in time leaves them alone. They are saved with the user's
//! work, and the one that was changed last comes along to other playgrounds.

use leptos::prelude::*;
use windtunnel_diagnosis::Offer;
use windtunnel_engine::client::user_program::Language;
use windtunnel_model::lesson::ExerciseView;
use windtunnel_model::{ProgramState, ProgramView, Programs};
use windtunnel_player::saved::{ProgramDraft, ProgramDrafts, WorkLabel};
use windtunnel_player::{PlayerCommand, ProgramCommand};

use super::handle::PlayerHandle;
use crate::browser::storage::Area;
use crate::browser::url_options::is_framed;

/// The storage key of the draft that was changed last. A frame has none.
const LAST_KEY: &str = "windtunnel.v2.program";
/// The most bytes of that draft. No list shows it, so it must not fill the storage.
const MAX_LAST_BYTES: usize = 50_000;
/// The name of the draft for a new program.
pub(crate) const NEW_DRAFT: &str = "";
/// The name of the draft for Python that was typed at the console.
const FROM_CONSOLE: &str = "from the console";

/// The drafts, as a context.
#[derive(Clone, Copy)]
pub(crate) struct Drafts {
    /// The name of the draft in the editor: that of its program, or [`NEW_DRAFT`].
    pub(crate) name: Memo<String>,
    /// The draft in the editor.
    pub(crate) draft: Memo<ProgramDraft>,
    /// The program of the draft in the editor, if it exists at this moment.
    pub(crate) program: Memo<Option<ProgramView>>,
    /// The exercise of the lesson's step, if it has one.
    pub(crate) exercise: Memo<Option<ExerciseView>>,
    /// True if the editor should take the focus.
    pub(crate) wants_focus: RwSignal<bool>,
    /// The number of changes that the user has made to any code.
    pub(crate) edits: RwSignal<u64>,
    /// True if the state that the host of this embed has got last has the code.
    pub(crate) is_in_host_state: RwSignal<bool>,
    player: PlayerHandle,
    stored: RwSignal<ProgramDrafts>,
    /// The draft that was changed last in this browser, before these were loaded.
    last: RwSignal<Option<ProgramDraft>>,
    /// False if the code may have come with a link, a file or a host. It then stays in this work.
    is_users_own: StoredValue<bool>,
}

fn find<'a>(programs: &'a Programs, name: &str) -> Option<&'a ProgramView> {
    programs.all.iter().find(|program| program.name == name)
}

/// Returns the newest program that has begun with the last fragment of an older one.
fn successor<'a>(programs: &'a Programs, name: &str) -> Option<&'a ProgramView> {
    let last = find(programs, name)?.fragments.last()?;
    let mut newer = programs.all.iter().rev().take_while(|it| it.name != name);
    newer.find(|it| it.fragments.first().is_some_and(|first| first.code == last.code))
}

impl Drafts {
    /// Creates an empty set of drafts.
    pub(crate) fn new(player: PlayerHandle) -> Self {
        let stored = RwSignal::new(ProgramDrafts::default());
        let last = RwSignal::new(None);
        let programs = Memo::new(move |_| player.model.read().programs.clone());
        // Until the user chooses a draft, the first program is shown, such as that of a shared link.
        let name = Memo::new(move |_| {
            let first = || programs.read().all.first().map(|program| program.name.clone());
            let name = stored.read().current.clone().or_else(first).unwrap_or_default();
            let follows_code = stored.read().follows_code;
            match successor(&programs.read(), &name) {
                Some(successor) if follows_code => successor.name.clone(),
                _ => name,
            }
        });
        let program = Memo::new(move |_| find(&programs.read(), &name.read()).cloned());
        let draft = Memo::new(move |_| {
            let stored = stored.read();
            let found = stored.all.get(&*name.read()).cloned();
            let found = found.or_else(|| program.read().as_ref().map(ProgramDraft::from_program));
            let found = found.or_else(|| if stored.current.is_none() { last.get() } else { None });
            found.unwrap_or_default().within(&programs.read().regions)
        });
        let edits = RwSignal::new(0);
        let wants_focus = RwSignal::new(false);
        let exercise = Memo::new(move |_| player.model.read().lesson.as_ref()?.exercise.clone());
        let drafts = Self {
            name,
            draft,
            program,
            exercise,
            wants_focus,
            edits,
            is_in_host_state: RwSignal::new(false),
            player,
            stored,
            last,
            is_users_own: StoredValue::new(false),
        };
        Effect::new(move |_| {
            exercise.track();
            untrack(|| drafts.open_exercise(None));
        });
        drafts
    }

    /// Puts the exercise into the editor: this code, else what the learner has made of it so far.
    pub(crate) fn open_exercise(self, code: Option<String>) {
        if let Some(exercise) = self.exercise.get_untracked() {
            self.stored.update(|stored| stored.open_exercise(exercise, code));
        }
    }

    /// Replaces all drafts by those of other work.
    pub(crate) fn load(self, drafts: ProgramDrafts, label: &WorkLabel) {
        self.is_users_own.set_value(!label.is_from_link && !is_framed());
        self.last.set(Area::Browser.read(LAST_KEY));
        self.stored.set(drafts);
        self.open_exercise(None);
    }

    /// Returns whether any draft is more than a sample.
    pub(crate) fn has_own_code(self) -> bool {
        self.stored.read_untracked().all.values().any(|it| !it.is_sample && !it.code.is_empty())
    }

    /// Returns all drafts, for saving.
    pub(crate) fn save(self) -> ProgramDrafts {
        self.stored.get_untracked()
    }

    /// Returns whether the draft in the editor is that of the exercise.
    pub(crate) fn is_for_exercise(self) -> bool {
        self.exercise.read().as_ref().is_some_and(|exercise| exercise.program == *self.name.read())
    }

    /// Returns the names of all programs and drafts, except [`NEW_DRAFT`].
    pub(crate) fn names(self) -> Vec<String> {
        let mut names: Vec<String> = self.stored.read().all.keys().cloned().collect();
        names.extend(self.player.model.read().programs.all.iter().map(|it| it.name.clone()));
        names.push(self.name.get());
        names.retain(|name| name != NEW_DRAFT);
        names.sort();
        names.dedup();
        names
    }

    /// Puts another draft into the editor. A new one has the language and the region of the one before it.
    pub(crate) fn choose(self, name: &str) {
        let before = self.name.get_untracked();
        let draft = self.draft.get_untracked();
        let empty = ProgramDraft { code: String::new(), is_sample: false, ..draft.clone() };
        self.stored.update(|stored| {
            stored.all.insert(before, draft);
            stored.all.entry(NEW_DRAFT.to_owned()).or_insert(empty);
            stored.show(name.to_owned());
        });
    }

    /// Changes the draft in the editor.
    pub(crate) fn edit(self, change: impl FnOnce(&mut ProgramDraft)) {
        let mut draft = ProgramDraft { is_sample: false, ..self.draft.get_untracked() };
        change(&mut draft);
        if self.is_users_own.get_value() && draft.code.len() <= MAX_LAST_BYTES {
            // This is only a copy. The user hears of it if their work cannot be saved.
            let _ = Area::Browser.write(LAST_KEY, &draft);
        }
        self.put(self.name.get_untracked(), draft);
    }

    /// Runs the draft in the editor: in the test of its exercise, as the next fragment of its program if that
    /// is possible, or else as a new program.
    pub(crate) fn run(self) {
        let name = self.name.get_untracked();
        let draft = self.draft.get_untracked();
        if draft.code.trim().is_empty() {
            return;
        }
        if untrack(|| self.is_for_exercise()) {
            let test = ProgramCommand::Test { language: draft.language, code: draft.code };
            return self.player.dispatch(PlayerCommand::Program(test));
        }
        let program = self.program.get_untracked().filter(|program| draft.suits(program));
        if program.is_none() {
            self.stored.update(|stored| _ = stored.all.remove(&name));
        }
        self.start(program.as_ref(), draft);
    }

    /// Accepts an offer for the program in the editor. The editor follows its code to another region.
    pub(crate) fn accept(self, offer: Offer) {
        let Some(program) = self.program.get_untracked() else { return };
        if offer.rerun_in.as_ref().is_some_and(|region| *region != program.region) {
            let name = self.player.new_program_name(program.language);
            self.stored.update(|stored| {
                stored.set_aside(&name, &[]);
                stored.current = Some(program.name.clone());
                stored.follows_code = true;
            });
        }
        let command = ProgramCommand::Accept { program: program.name, offer };
        self.player.dispatch(PlayerCommand::Program(command));
    }

    /// Runs a sample, and leaves the user's own drafts alone. It continues the program of an earlier sample
    /// if it can, because a new one takes time and memory.
    pub(crate) fn run_sample(self, language: Language, region: Option<&str>, code: String) {
        let programs = self.player.model.read_untracked().programs.clone();
        let region = region.unwrap_or_default().to_owned();
        let draft =
            ProgramDraft { code, language, region, is_sample: true }.within(&programs.regions);
        let stored = self.stored.get_untracked();
        let reusable = programs.all.iter().find(|program| {
            stored.all.get(&program.name).is_some_and(|draft| draft.is_sample)
                && matches!(program.state, ProgramState::Finished | ProgramState::Failed)
                && draft.suits(program)
        });
        self.choose(NEW_DRAFT);
        self.start(reusable, draft);
    }

    /// Adds a line of Python to the console's draft, and puts that into the editor. Other drafts stay.
    pub(crate) fn open_console_line(self, line: &str) {
        let earlier = self.stored.read_untracked().all.get(FROM_CONSOLE).cloned();
        let code = match earlier {
            Some(draft) if draft.code.ends_with(line) => draft.code,
            Some(draft) => format!("{}\n{line}", draft.code.trim_end()),
            None => line.to_owned(),
        };
        let region = self.draft.read_untracked().region.clone();
        self.choose(NEW_DRAFT);
        let draft = ProgramDraft { code, language: Language::Python, region, is_sample: true };
        self.put(FROM_CONSOLE.to_owned(), draft);
        self.wants_focus.set(true);
    }

    /// Interrupts or ends the program of the draft in the editor.
    pub(crate) fn stop(self) {
        let program = self.name.get_untracked();
        self.player.dispatch(PlayerCommand::Program(ProgramCommand::Stop { program }));
    }

    fn start(self, program: Option<&ProgramView>, draft: ProgramDraft) {
        let ProgramDraft { code, language, region, .. } = draft.clone();
        let name = program.map(|program| program.name.clone());
        let name = name.unwrap_or_else(|| self.player.new_program_name(language));
        if program.is_none() {
            // After Reset or Undo, a name is free in the world but may still have a draft.
            self.stored.update(|stored| stored.set_aside(&name, &[&code]));
        }
        let has_this_code_pending = |program: &ProgramView| {
            program.fragments.last().is_some_and(|last| !last.is_done && *last.code == *code)
        };
        let command = match program {
            Some(program)
                if program.state == ProgramState::Dormant && has_this_code_pending(program) =>
            {
                ProgramCommand::Continue { program: name.clone() }
            }
            Some(_) => ProgramCommand::Run { program: name.clone(), code },
            None => ProgramCommand::New { language, region, code },
        };
        self.put(name, draft);
        self.player.dispatch(PlayerCommand::Program(command));
    }

    /// Stores a draft, and puts it into the editor.
    fn put(self, name: String, draft: ProgramDraft) {
        self.edits.update(|count| *count += 1);
        self.stored.update(|stored| {
            stored.all.insert(name.clone(), draft);
            stored.show(name);
        });
    }
}
