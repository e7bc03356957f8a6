//! The settings of the selected application's behaviour.
//!
//! They are separate from the inspector's text, which is redrawn at every moment: they stay, so that a
//! slider can be held and a field keeps its focus while the world goes on.

use leptos::prelude::*;
use leptos::tachys::dom::event_target_value;
use windtunnel_engine::client::app_config::SettingKind;
use windtunnel_model::{SettingRow, SettingsPanel};
use windtunnel_player::PlayerCommand;

use crate::state::handle::PlayerHandle;
use crate::widgets::drag_number::drag_number;

/// Changes a setting, and returns the old value if the new one is refused.
type SetValue = Callback<String, Option<String>>;

/// The settings of the selected application; nothing if it has none.
#[component]
pub(crate) fn AppSettings() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let panel = Memo::new(move |_| player.model.read().inspection.as_ref()?.settings.clone());
    let layout_key = Memo::new(move |_| panel.with(|panel| panel.as_ref().map(layout_key)));
    move || {
        let (client, kind, names) = layout_key.get()?;
        let label = format!("Settings for {kind} {client}");
        let rows = names.into_iter().map(|name| {
            let row = Memo::new(move |_| {
                panel.read().as_ref()?.settings.iter().find(|row| row.setting.name == name).cloned()
            });
            view! { <Row client=client.clone() row/> }
        });
        Some(view! {
            <section class="settings" translate="no" data-testid="settings" aria-label=label>
                <h3 class="kick">"Settings"</h3>
                {rows.collect_view()}
            </section>
        })
    }
}

/// Returns the application's name and kind, and the names of its settings. The rows are redrawn only when
/// these change.
fn layout_key(panel: &SettingsPanel) -> (String, &'static str, Vec<&'static str>) {
    (panel.client.clone(), panel.kind, panel.settings.iter().map(|row| row.setting.name).collect())
}

#[component]
fn Row(client: String, row: Memo<Option<SettingRow>>) -> impl IntoView {
    let initial = row.get_untracked()?;
    let player = expect_context::<PlayerHandle>();
    let setting = initial.setting;
    let id = format!("setting-{}", setting.name);
    let value = move || row.get().map(|row| row.value).unwrap_or_default();
    let error = RwSignal::new(None::<String>);
    let set_value = move |new_value: String| set_value(player, &client, row, error, &new_value);
    let set_value: SetValue = Callback::new(set_value);
    let help = format!("{id}-help");
    let control = match setting.kind {
        SettingKind::Switch => view! {
            <input
                type="checkbox"
                role="switch"
                id=id.clone()
                aria-describedby=help.clone()
                prop:checked=move || value() == "on"
                on:change=move |event| {
                    set_value.run(if event_target_checked(&event) { "on" } else { "off" }.to_owned());
                }
            />
        }.into_any(),
        SettingKind::Choice(words) => {
            let options = words.iter().map(|&word| {
                view! { <option value=word selected=word == initial.value>{word}</option> }
            });
            let choose = move |event| _ = set_value.run(event_target_value(&event));
            view! {
                <select id=id.clone() aria-describedby=help.clone() prop:value=value on:change=choose>
                    {options.collect_view()}
                </select>
            }.into_any()
        }
        SettingKind::Text | SettingKind::List => {
            field(id.clone(), None, Some(help.clone()), value, set_value).into_any()
        }
        SettingKind::Duration(steps) | SettingKind::Chance(steps) | SettingKind::Number(steps) => {
            slider(&id, setting.label, steps, row, set_value)
        }
    };
    // Only a switch shows its help text, because its name does not say what happens when it is off.
    let help_class =
        if matches!(setting.kind, SettingKind::Switch) { "setting__help" } else { "unseen" };
    Some(view! {
        <div class="setting" class:setting--slides=!setting.kind.steps().is_empty() title=setting.help>
            <label for=id>{setting.label}</label>
            {control}
            <span class=help_class id=help>{setting.help}</span>
            {move || error.get().map(|why| view! { <p class="setting__error" role="alert">{why}</p> })}
        </div>
    })
}

/// Draws a slider over the usual values, and a field for any other, which can be dragged too.
fn slider(
    id: &str,
    label: &str,
    steps: &'static [&str],
    row: Memo<Option<SettingRow>>,
    set_value: SetValue,
) -> AnyView {
    let value = move || row.get().map(|row| row.value).unwrap_or_default();
    let step = move || row.read().as_ref().map_or(0, SettingRow::step);
    let last_step = steps.len().saturating_sub(1);
    let value_at = move |step: usize| steps.get(step.min(last_step)).map(|&it| it.to_owned());
    let slide = move |event: web_sys::Event| {
        if let Some(new_value) = event_target_value(&event).parse().ok().and_then(value_at) {
            set_value.run(new_value);
        }
    };
    let dragged_value = RwSignal::new(None::<String>);
    let drag = move |by: i32, ended: bool| {
        let Some(new_value) = value_at(untrack(step).saturating_add_signed(by as isize)) else {
            return;
        };
        dragged_value.set((!ended).then(|| new_value.clone()));
        if ended && by != 0 {
            set_value.run(new_value);
        }
    };
    let shown = move || dragged_value.get().unwrap_or_else(value);
    let label = format!("{label}, exact value");
    view! {
        <input
            type="range"
            id=id.to_owned()
            min="0"
            max=last_step.to_string()
            step="1"
            aria-valuetext=value
            aria-describedby=format!("{id}-help")
            prop:value=move || step().to_string()
            on:change=slide
        />
        {drag_number(field(format!("{id}-value"), Some(label), None, shown, set_value), drag)}
    }
    .into_any()
}

/// Returns a text field for a value.
fn field(
    id: String,
    label: Option<String>,
    help_id: Option<String>,
    value: impl Fn() -> String + Send + Sync + 'static,
    set_value: SetValue,
) -> impl IntoView {
    view! {
        <input
            type="text"
            class="setting__value"
            id=id
            aria-label=label
            aria-describedby=help_id
            autocomplete="off"
            spellcheck="false"
            prop:value=value
            on:change=move |event| {
                // A refused value does not stay in the field.
                if let Some(old) = set_value.run(event_target_value(&event)) {
                    let target: web_sys::HtmlInputElement = event_target(&event);
                    target.set_value(&old);
                }
            }
        />
    }
}

/// Changes a setting. If the value is refused, returns the old one, and shows the reason below the field.
fn set_value(
    player: PlayerHandle,
    client: &str,
    row: Memo<Option<SettingRow>>,
    error: RwSignal<Option<String>>,
    new_value: &str,
) -> Option<String> {
    let before = row.get_untracked()?;
    if before.value != new_value {
        player.apply_input(before.input_for(client, new_value));
    }
    let value_after = row.get_untracked()?.value;
    let notice = player.model.with_untracked(|model| model.notice.clone());
    let is_unchanged = value_after == before.value;
    let refusal = if is_unchanged { notice } else { None };
    if refusal.is_some() {
        player.dispatch(PlayerCommand::DismissNotice);
    }
    error.set(refusal);
    is_unchanged.then_some(value_after)
}
