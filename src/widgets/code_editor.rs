//! An editor for Python and JavaScript. It knows nothing of the player: code and marks go in, changes come
//! out.

use leptos::html::Div;
use leptos::prelude::*;
use leptos::task::spawn_local;
use wasm_bindgen::prelude::*;
use windtunnel_engine::client::user_program::Language;
use windtunnel_panels::editing::LineMarks;
use windtunnel_text::short;

use crate::browser::programs::{Editor, EditorModule, load};

/// The most characters of code that are shown outside the editor. The editor lays out only what is in view,
/// but the browser all of a plain text, and a link can hold megabytes.
pub(crate) const MAX_PLAIN_CODE_CHARS: usize = 10_000;

/// The editor, which fills its parent. Until it has loaded, or if it cannot, the code is shown as text.
#[component]
pub(crate) fn CodeEditor(
    /// Its name for screen readers.
    label: &'static str,
    /// The text that it shows while it is empty.
    placeholder: &'static str,
    /// The name of what is edited. Undo does not reach back over a change of it.
    #[prop(into)]
    file: Signal<String>,
    #[prop(into)] code: Signal<String>,
    /// The language, for colours and indentation.
    #[prop(into)]
    language: Signal<Language>,
    /// The lines to mark.
    #[prop(into)]
    marks: Signal<LineMarks>,
    /// When this becomes true, the editor takes the focus and sets it back to false.
    wants_focus: RwSignal<bool>,
    /// Gets the code after each change by the user, and whether that was a paste.
    on_change: impl Fn(String, bool) + Copy + 'static,
    /// Is called for Ctrl+Enter.
    on_run: impl Fn() + Copy + 'static,
) -> impl IntoView {
    let host = NodeRef::<Div>::new();
    let editor = RwSignal::new_local(None::<Editor>);
    let failure = RwSignal::new(None);
    spawn_local(async move {
        let module = load::<EditorModule>("editor.js").await;
        // The component may be gone by now.
        let Some(host) = host.try_get_untracked().flatten() else { return };
        let on_change = Closure::<dyn Fn(String, bool)>::new(on_change).into_js_value();
        let on_run = Closure::<dyn Fn()>::new(on_run).into_js_value();
        match module {
            Ok(module) => {
                let (on_change, on_run) = (on_change.unchecked_ref(), on_run.unchecked_ref());
                let created = module.create_editor(&host, label, placeholder, on_change, on_run);
                editor.set(Some(created));
            }
            Err(why) => failure.set(Some(why)),
        }
    });
    Effect::new(move |_| {
        let Some(editor) = &*editor.read() else { return };
        editor.show(&file.read(), &code.read(), language.get().name());
        let LineMarks { waiting, source, error } = marks.get();
        editor.mark(waiting, source, error);
    });
    Effect::new(move |_| {
        if let Some(editor) = editor.read().as_ref()
            && wants_focus.get()
        {
            wants_focus.set(false);
            editor.focus();
        }
    });
    on_cleanup(move || _ = editor.try_with_untracked(|it| it.as_ref().map(Editor::destroy)));
    let stand_in = move || {
        editor.read().is_none().then(|| {
            view! {
                <div class="code-editor__text" tabindex="0">
                    <p role="status">{move || failure.get().unwrap_or("Loading the editor…")}</p>
                    <pre>{move || short(&code.read(), MAX_PLAIN_CODE_CHARS)}</pre>
                </div>
            }
        })
    };
    view! {
        <div class="code-editor">
            <div class="code-editor__host" data-testid="editor" node_ref=host></div>
            {stand_in}
        </div>
    }
}
