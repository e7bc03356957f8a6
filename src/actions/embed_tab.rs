//! The tab *Embed* of the share dialog: what to show in another page and how, a preview, and the HTML.

use leptos::prelude::*;
use windtunnel_authoring::embed::{Embed, EmbedContent, USUAL_FIGURE_HEIGHT};
use windtunnel_lesson::index::LessonSummary;
use windtunnel_lesson::playground;
use windtunnel_player::drawer::DrawerTab;
use windtunnel_player::saved::SharedRun;

use crate::browser::url_options::site_url;
use crate::state::catalog;
use crate::state::handle::PlayerHandle;
use crate::state::loader::Loader;
use crate::widgets::copy_field::CopyField;
use crate::widgets::embed_preview::{AS_FIGURE, EmbedPreview};
use crate::widgets::toggles::checkbox;
use crate::widgets::translation::{phrase, replaced};

/// The description of a link that has only the code of its programs.
pub(super) const ONLY_CODE: &str =
    "The program's run is too long for a link, so this link contains only the program's code.";

/// Something that can be embedded, with its name in the list.
#[derive(Clone, PartialEq)]
struct Choice {
    embed: Embed,
    label: String,
}

impl From<Embed> for Choice {
    fn from(embed: Embed) -> Self {
        Self { label: embed.title.clone(), embed }
    }
}

/// The contents of the tab, for the moment at which it is opened. That moment is among the choices only if
/// `may_share_run`.
#[component]
pub(super) fn EmbedTab(may_share_run: bool) -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let SharedRun { run: moment, omissions } = SharedRun::new(player.run_to_moment());
    let text = moment.shareable();
    let loader = expect_context::<Loader>();
    let third_party = untrack(|| loader.shown_third_party())
        .map(|it| Embed::from_markdown(EmbedContent::third_party(&it.text), &it.text));
    let is_in_playground = loader.playground.read_untracked().is_some();
    let link = if may_share_run { text.as_deref().ok() } else { None };
    let first_playground = || EmbedContent::Lesson(playground::ALL[0].file.to_owned());
    let first = third_party
        .as_ref()
        .map(|it| it.subject.clone())
        .or_else(|| link.map(EmbedContent::default_for));
    let subject = RwSignal::new(first.unwrap_or_else(first_playground));
    let moment_subject = link.map(EmbedContent::from_share_link);
    let only_code = if moment.has_only_code { ONLY_CODE } else { "" };
    let left_out = format!("{only_code} {omissions}").trim().to_owned();
    let omission_note = move || {
        let is_of_moment = subject.with(|subject| moment_subject.as_ref() == Some(subject));
        (is_of_moment && !left_out.is_empty()).then(|| view! { <p>{phrase(left_out.clone())}</p> })
    };
    let untitled = |subject| Embed::new(subject, "a simulation");
    let this_moment = |link| Choice {
        embed: untitled(EmbedContent::from_share_link(link)),
        label: "This moment".to_owned(),
    };
    let mut current_choices = Vec::from_iter(link.map(this_moment));
    current_choices.extend(third_party.map(Choice::from));
    let lessons = LocalResource::new(catalog::lessons);
    let challenges = LocalResource::new(catalog::challenges);
    let talks = LocalResource::new(catalog::talks);
    let groups = Memo::new(move |_| {
        let playground_choice = |it: playground::PublishedPlayground| {
            Choice::from(Embed::from_markdown(EmbedContent::Lesson(it.file.to_owned()), it.text))
        };
        [
            ("Here", current_choices.clone()),
            ("Playgrounds", playground::ALL.map(playground_choice).into()),
            ("Lessons", lesson_choices(lessons.get())),
            ("Challenges", lesson_choices(challenges.get())),
            ("Talks", lesson_choices(talks.get())),
        ]
    });
    let choices = move || groups.get().into_iter().flat_map(|(_, choices)| choices);
    let theme = RwSignal::new(String::new());
    let panels = RwSignal::new(DrawerTab::ALL.to_vec());
    let is_element = RwSignal::new(false);
    // The empty playground is used through its console, which a figure lacks.
    let wants_figure = RwSignal::new(!loader.shows(playground::EMPTY));
    let figure_height = RwSignal::new(USUAL_FIGURE_HEIGHT);
    let is_playground = Memo::new(move |_| match &*subject.read() {
        EmbedContent::Lesson(file) => playground::is_playground_file(file),
        EmbedContent::Linked { .. } => is_in_playground,
    });
    let embed = Memo::new(move |_| {
        let subject = subject.get();
        let panels = panels.get();
        let chosen = choices().map(|choice| choice.embed).find(|it| it.subject == subject);
        Embed {
            is_figure: is_playground.get() && wants_figure.get(),
            theme: Some(theme.get()).filter(|theme| !theme.is_empty()),
            panels: (panels != DrawerTab::ALL).then(|| panels.iter().map(|tab| tab.id()).collect()),
            ..chosen.unwrap_or_else(|| untitled(subject))
        }
    });
    let html = Signal::derive(move || {
        if is_element.get() {
            embed.read().element(&site_url(), figure_height.get())
        } else {
            embed.read().iframe(&site_url(), figure_height.get())
        }
    });
    let choose = move |event: web_sys::Event| {
        let index = event_target::<web_sys::HtmlSelectElement>(&event).selected_index();
        if let Some(chosen) = usize::try_from(index).ok().and_then(|index| choices().nth(index)) {
            subject.set(chosen.embed.subject);
        }
    };
    let group = move |(label, choices): (&'static str, Vec<Choice>)| {
        let option = |choice: Choice| {
            let is_selected = choice.embed.subject == subject.get_untracked();
            view! { <option prop:selected=is_selected>{choice.label}</option> }
        };
        view! { <optgroup label=label>{choices.into_iter().map(option).collect_view()}</optgroup> }
    };
    view! {
        <div class="embed-options">
            <label>
                "Show"
                <select on:change=choose>
                    {replaced(move || groups.get().into_iter().map(group).collect_view())}
                </select>
            </label>
            <label>
                "Theme"
                <select on:change=move |event| theme.set(event_target_value(&event))>
                    <option value="">"Automatic"</option>
                    <option value="light">"Light"</option>
                    <option value="dark">"Dark"</option>
                </select>
            </label>
            <label>
                "As"
                <select on:change=move |event| is_element.set(event_target_value(&event) == "element")>
                    <option value="iframe">"<iframe>: works nearly everywhere"</option>
                    <option value="element">"<wind-tunnel>: adapts to your page"</option>
                </select>
            </label>
            {move || is_playground.get().then(|| checkbox(wants_figure, AS_FIGURE))}
            <fieldset hidden=move || embed.read().is_figure>
                <legend>"Panels"</legend>
                {DrawerTab::ALL.iter().map(|&tab| panel_checkbox(tab, panels)).collect_view()}
            </fieldset>
        </div>
        {text.err().map(|why| view! { <p>{why}</p> })}
        {omission_note}
        <CopyField text=html label="The HTML for your page" rows=3/>
        <EmbedPreview embed figure_height/>
    }
    .into_any()
}

/// Returns the lessons of a list, once it has loaded.
fn lesson_choices(list: Option<Result<Vec<LessonSummary>, String>>) -> Vec<Choice> {
    let entries = list.and_then(Result::ok).unwrap_or_default();
    entries
        .into_iter()
        .map(|entry| Embed {
            summary: entry.summary,
            ..Embed::new(EmbedContent::Lesson(entry.file), &entry.title)
        })
        .map(Choice::from)
        .collect()
}

fn panel_checkbox(tab: DrawerTab, offered: RwSignal<Vec<DrawerTab>>) -> impl IntoView {
    let toggle = move |_| {
        let before = offered.get_untracked();
        // The clicked tab is toggled; the others keep their state.
        let is_offered = |other: &DrawerTab| before.contains(other) != (*other == tab);
        offered.set(DrawerTab::ALL.iter().copied().filter(is_offered).collect());
    };
    view! { <label class="check"><input type="checkbox" checked=true on:change=toggle/>{tab.name()}</label> }
}
