//! The left panel: a description of the scene, things to try, and faults.

use leptos::prelude::*;

use crate::view::model::{LinkKind, LinkState, Stage, UpState};
use crate::view::{Entity, PlayerCommand};
use crate::world::Input;
use crate::world::faults::{CRASH, CUT, PAUSE};

use super::wire::Wire;
use crate::app::actions::add_app::AddApp;
use crate::app::actions::buttons::button;
use crate::app::actions::command_link::with_command_links;
use crate::app::state::handle::PlayerHandle;
use crate::app::widgets::icon::Icon;

/// The scene panel.
#[component]
pub(crate) fn SceneInfo() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let stage = Memo::new(move |_| player.model.read().stage.clone());
    let broken = Memo::new(move |_| !player.model.read().faults.active.is_empty());
    let scene = player.scene();
    view! {
        <section class="sec">
            <p class="kick">"Sandbox"</p>
            <h2>{scene.map_or("Custom clusters", |scene| scene.title)}</h2>
            <p class="quiet">{scene.map(|scene| scene.about)}</p>
            <ol class="steps">
                {scene
                    .map_or(&[][..], |scene| scene.tries)
                    .iter()
                    .map(|try_this| view! { <li>{with_command_links(player, try_this)}</li> })
                    .collect_view()}
            </ol>
            <PublishButton/>
            <StartAfresh/>
        </section>
        {create(player)}
        <AddApp/>
        <section class="sec" aria-labelledby="break-title">
            <h2 class="kick" id="break-title">"Break something"</h2>
            <div class="faults">
                {move || {
                    let broken = broken.get();
                    stage.with(|stage| quick_faults(stage, broken))
                        .into_iter()
                        .map(|(icon, label, breaks, input)| {
                            view! {
                                <button
                                    type="button"
                                    class="btn"
                                    class:danger=breaks
                                    aria-disabled=input.is_none().to_string()
                                    on:click=move |_| {
                                        if let Some(input) = input.clone() {
                                            player.apply_input(input);
                                        }
                                    }
                                >
                                    {icon.view()}
                                    <span>{label}</span>
                                </button>
                            }
                        })
                        .collect_view()
                }}
            </div>
        </section>
        <Wire/>
    }
    .into_any()
}

/// Returns the buttons that create streams and buckets.
fn create(player: PlayerHandle) -> impl IntoView {
    let place = Entity::Cluster(0);
    let offered = player.menu_actions(&place).into_iter();
    view! {
        <section class="sec" aria-labelledby="create-title">
            <h2 class="kick" id="create-title">"Create"</h2>
            <div class="offers">{offered.map(|(label, action)| button(player, label, action, &place)).collect_view()}</div>
        </section>
    }
}

/// The button that begins the scene again. The session is kept otherwise, even after a reload.
#[component]
fn StartAfresh() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let begun = Memo::new(move |_| {
        let model = player.model.read();
        model.playback.end > model.playback.start
    });
    move || {
        begun.get().then(|| {
            view! {
                <button type="button" class="btn ghost afresh" on:click=move |_| player.restart()>
                    {Icon::Restart.view()}
                    <span>"Start afresh"</span>
                </button>
            }
        })
    }
}

/// The main button: publish a message.
#[component]
fn PublishButton() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let publisher = Memo::new(move |_| {
        let model = player.model.read();
        let app = model.stage.apps.iter().find(|app| app.button.is_some())?;
        Some((app.process, app.name.text.clone()))
    });
    view! {
        {move || {
            publisher
                .get()
                .map(|(process, name)| {
                    view! {
                        <button type="button" class="btn pri" data-testid="publish" on:click=move |_| player.dispatch(PlayerCommand::Press(process))>
                            {Icon::Send.view()}
                            <span>{format!("Publish as {name}")}</span>
                        </button>
                    }
                })
        }}
    }
}

/// A button: icon, text, true if it injects a fault, and its input if it is possible now.
type QuickFault = (Icon, String, bool, Option<Input>);

/// Returns the most useful faults as buttons; all others are in the inspector of the thing they affect. A
/// button keeps its place whatever happens; those that come and go are at the end.
fn quick_faults(stage: &Stage, broken: bool) -> Vec<QuickFault> {
    let leader = stage.servers.iter().find(|s| s.crowned && s.state == UpState::Up);
    let several = stage.clusters.len() > 1;
    let name = match leader {
        Some(leader) if several => leader.full_name.replace('/', " "),
        leader => leader.map_or_else(String::new, |leader| leader.name.text.to_string()),
    };
    let process = leader.map(|leader| leader.full_name.to_string());
    let crash = process.clone().map(|process| CRASH.at(process));
    let pause = process.map(|process| PAUSE.at(process));
    let mut quick: Vec<QuickFault> = vec![
        (Icon::Fault(&CRASH), "Kill leader".to_owned(), true, crash),
        (Icon::Pause, format!("Pause {name}").trim_end().to_owned(), true, pause),
    ];
    for link in stage.links.iter().filter(|link| link.kind != LinkKind::Access) {
        let [mut a, mut b] = link.names.clone().map(|name| name.to_string());
        let short = |name: &str| name.rsplit('/').next().unwrap_or(name).to_owned();
        if link.kind == LinkKind::Leaf {
            // All links between two clusters at once: if one is left, a leaf node uses it.
            [&mut a, &mut b].into_iter().for_each(|end| {
                end.truncate(end.find('/').unwrap_or(end.len()));
            });
        }
        let pair = format!("{}–{}", short(&a), short(&b));
        let known = quick.iter().any(|(_, label, ..)| label.ends_with(&format!(" {pair}")));
        // With several clusters, the links between them are enough.
        if known || several && link.kind == LinkKind::Route {
            continue;
        }
        quick.push(if link.state == LinkState::Ok {
            (Icon::Scissors, format!("Cut {pair}"), true, Some(CUT.between(a, b)))
        } else {
            (Icon::Heal, format!("Heal {pair}"), false, Some(Input::Heal { a, b }))
        });
    }
    quick.push((Icon::Heal, "Heal all".to_owned(), false, broken.then_some(Input::HealAll)));
    for server in &stage.servers {
        let process = server.full_name.to_string();
        let name = &server.name.text;
        quick.push(match server.state {
            UpState::Up => continue,
            UpState::Paused => {
                let resume = Input::Resume { process };
                (Icon::Play, format!("Resume {name}"), false, Some(resume))
            }
            UpState::Down => {
                let restart = Input::Restart { process };
                (Icon::Restart, format!("Restart {name}"), false, Some(restart))
            }
        });
    }
    quick
}
