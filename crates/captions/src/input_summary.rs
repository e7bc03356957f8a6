//! Short descriptions of inputs, for the list of branches and for the actions of a lesson.

use windtunnel_console::describe_growth;
use windtunnel_diagnosis::cause::state::SWITCHED_OFF;
use windtunnel_engine::world::Input;
use windtunnel_model::caption_builder::CaptionBuilder;
use windtunnel_text::{capitalized, list};

use super::app_settings::describe_changes;
use super::describe_call;
use super::input::describe_program_input;

/// Returns an input in a few words: "checkout publishes orders.new".
pub fn describe_input(input: &Input) -> String {
    match input {
        Input::Call { client, call } => {
            let sentence =
                describe_call(CaptionBuilder::default().text(client), call).build().text();
            sentence.trim_end_matches('.').to_owned()
        }
        Input::AddClient(spec) => format!("{} is added", spec.name),
        Input::RemoveClient { client } => format!("{client} is removed"),
        Input::MoveClient { client, cluster, fallbacks } => match fallbacks.as_slice() {
            [] => format!("{client} moves to {cluster}"),
            others => format!("{client} runs in {cluster} and can fall back to {}", list(others)),
        },
        Input::SetBehaviour { client, behaviour } if behaviour.is_running() => {
            format!("{client} becomes a {}", behaviour.kind())
        }
        Input::SetBehaviour { client, .. } => format!("{client} is {SWITCHED_OFF}"),
        Input::ChangeSetting { client, setting, value } => {
            format!("{client} {}", describe_changes(&[(setting, value.clone())]))
        }
        Input::Bytes { client, .. } => format!("{client} sends bytes"),
        Input::Read { client, .. } => format!("{client} reads"),
        Input::Program { client, does } => format!("{client}{}", describe_program_input(does)),
        Input::Grow(growth) => describe_growth(growth),
        Input::Fault(fault) => fault.sentence(),
        Input::Restart { process } => format!("{process} restarts"),
        Input::Resume { process } => format!("{process} resumes"),
        Input::Heal { a, b } => format!("the link {a} – {b} is healed"),
        Input::HealAll => "all faults are healed".to_owned(),
        Input::Link { a, b, .. } => format!("the link {a} – {b} changes"),
    }
}

/// Returns an input as a sentence.
pub fn input_sentence(input: &Input) -> String {
    let text = describe_input(input);
    // Names keep their case: an app is called checkout, not Checkout.
    let starts_with_name =
        text.split(' ').next().is_some_and(|word| !["the", "all", "each"].contains(&word));
    if starts_with_name { format!("{text}.") } else { format!("{}.", capitalized(&text)) }
}
