//! The modules in the site's folder `programs`, which are built from `src/runtime`: the editor and the
//! sandbox. Each is loaded on first use.

use js_sys::{Function, Object, Promise, Reflect};
use leptos::prelude::window;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;
use web_sys::{HtmlElement, Response};

use super::fetch::check_version;
use super::url_options::site_url;

const NOT_BUILT: &str = "This copy of the site cannot run programs: the folder “programs” is missing. To \
                         build it, install Node 26 or newer, run npm ci, and build the site again.";
const NOT_LOADED: &str = "The files for programs cannot be loaded: the connection failed, or Windtunnel \
     has been updated. Reload the page.";

#[wasm_bindgen]
extern "C" {
    #[wasm_bindgen(js_name = import)]
    fn import_module(url: &str) -> Promise;

    /// The exports of `editor.js`, which documents them.
    pub(crate) type EditorModule;

    /// Puts an editor into an element.
    #[wasm_bindgen(method, js_name = createEditor)]
    pub(crate) fn create_editor(
        this: &EditorModule,
        host: &HtmlElement,
        label: &str,
        hint: &str,
        on_change: &Function,
        on_run: &Function,
    ) -> Editor;

    pub(crate) type Editor;

    /// Shows code.
    #[wasm_bindgen(method)]
    pub(crate) fn show(this: &Editor, file: &str, code: &str, language: &str);

    /// Marks the line at which the program waits, the source line of the selection, and that of an error.
    #[wasm_bindgen(method)]
    pub(crate) fn mark(
        this: &Editor,
        waiting: Option<u32>,
        source: Option<u32>,
        error: Option<u32>,
    );

    /// Focuses the editor.
    #[wasm_bindgen(method)]
    pub(crate) fn focus(this: &Editor);

    /// Removes the editor from the page.
    #[wasm_bindgen(method)]
    pub(crate) fn destroy(this: &Editor);

    /// The exports of `sandbox.js`.
    pub(crate) type SandboxModule;

    #[wasm_bindgen(method)]
    fn spawn(this: &SandboxModule, language: &str, listeners: &Object) -> Worker;

    /// A worker in the sandbox.
    pub(crate) type Worker;

    /// Sends a request to the worker. The request is queued until the worker is ready.
    #[wasm_bindgen(method)]
    pub(crate) fn send(this: &Worker, json: &str);

    #[wasm_bindgen(method)]
    pub(crate) fn terminate(this: &Worker);
}

pub(crate) enum WorkerEvent {
    /// This share of its files has arrived, from 0 to 1.
    Progress(f64),
    /// Its language has started.
    Ready,
    /// Its reply, in JSON.
    Reply(String),
    /// It has ended for this reason.
    Error(String),
}

impl SandboxModule {
    /// Starts a worker for a language. `listen` is not called before this returns, nor after the worker has
    /// ended.
    pub(crate) fn start(
        &self,
        language: &str,
        listen: impl Fn(WorkerEvent) + Copy + 'static,
    ) -> Worker {
        let progress =
            move |done: f64, total: f64| listen(WorkerEvent::Progress(done / total.max(1.0)));
        let ready = move || listen(WorkerEvent::Ready);
        let with_text = |event: fn(String) -> WorkerEvent| {
            Closure::<dyn Fn(String)>::new(move |text| listen(event(text))).into_js_value()
        };
        let listeners = Object::new();
        for (name, listener) in [
            ("onProgress", Closure::<dyn Fn(f64, f64)>::new(progress).into_js_value()),
            ("onReady", Closure::<dyn Fn()>::new(ready).into_js_value()),
            ("onReply", with_text(WorkerEvent::Reply)),
            ("onError", with_text(WorkerEvent::Error)),
        ] {
            let _ = Reflect::set(&listeners, &name.into(), &listener);
        }
        self.spawn(language, &listeners)
    }
}

/// Loads the module in a file. Fails with a text that says what to do.
pub(crate) async fn load<Module: JsCast>(file: &str) -> Result<Module, &'static str> {
    check_version()?;
    let url = format!("{}programs/{file}", site_url());
    if let Ok(module) = JsFuture::from(import_module(&url)).await {
        return Ok(module.unchecked_into());
    }
    // A failed import does not say why.
    let response = JsFuture::from(window().fetch_with_str(&url)).await;
    let is_missing =
        response.is_ok_and(|response| response.unchecked_into::<Response>().status() == 404);
    Err(if is_missing { NOT_BUILT } else { NOT_LOADED })
}
