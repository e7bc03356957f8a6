//! The menu *Add*: streams, buckets, stores and regions through their forms, applications with a click.

use leptos::prelude::*;

use windtunnel_view::actions::add_menu::{AddMenuItem, AddTarget, GROUPS, cluster_action};
use windtunnel_view::{Entity, PlayerCommand};

use crate::state::handle::PlayerHandle;
use crate::state::overlays::Overlays;
use crate::widgets::icon::{Icon, IconView};
use crate::widgets::popover::Popover;

/// The button with its menu. An application is added near the selected thing, with settings that suit it.
#[component]
pub(crate) fn AddMenu() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let overlays = expect_context::<Overlays>();
    let regions = Memo::new(move |_| player.model.read().stage.clusters.len());
    let done = Trigger::new();
    let add = move |adds: AddTarget| {
        done.notify();
        match adds {
            AddTarget::App(kind) => player.dispatch(PlayerCommand::AddApp(kind)),
            // The menu takes the focus to its button first, then the form takes it from there.
            AddTarget::Action(label) => request_animation_frame(move || {
                if let Some(action) = cluster_action(label) {
                    overlays.start_action(player, action, &Entity::Cluster(0));
                }
            }),
        }
    };
    let item = move |&AddMenuItem { name, about, icon, adds }: &AddMenuItem| {
        view! {
            <button type="button" class="add__item" on:click=move |_| add(adds)>
                {icon.view()}
                <b>{name}</b>
                " "
                <small>{about}</small>
            </button>
        }
    };
    let group = move |(title, entries): (&'static str, &'static [AddMenuItem])| {
        view! {
            <div role="group" aria-label=title>
                <p class="kick" aria-hidden="true">{title}</p>
                {move || {
                    let regions = regions.get();
                    entries.iter().filter(|entry| entry.fits(regions)).map(item).collect_view()
                }}
            </div>
        }
    };
    let button = view! { {Icon::Plus.view()}<span>"Add"</span> };
    view! {
        <Popover class="menu-button add" button=button.into_any() done>
            {GROUPS.into_iter().map(group).collect_view()}
        </Popover>
    }
    .into_any()
}
