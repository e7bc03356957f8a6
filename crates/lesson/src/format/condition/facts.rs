//! The facts about a world that the text of a lesson may mention, as names and values.

use std::collections::BTreeMap;

use windtunnel_engine::world::World;

use super::attributes::Property;
use super::selector::Selector;
use super::value::{ConditionValue, ConditionValueKind};

/// Returns all numbers and texts among the attributes of a world's streams, consumers, keys and objects, each
/// under the name of its thing and attribute.
pub fn facts(world: &World) -> BTreeMap<String, String> {
    let any = || "*".to_owned();
    let wildcards = [
        Selector::Stream(any(), any()),
        Selector::Consumer(any(), any(), any()),
        Selector::Key(any(), any(), ">".to_owned()),
        Selector::Object(any(), any(), any()),
    ];
    let mut by_name = BTreeMap::new();
    for thing in wildcards.iter().flat_map(|wildcard| wildcard.found(world)) {
        let attributes = thing.noun().attributes().iter().filter(|attribute| {
            attribute.argument.is_empty()
                && matches!(attribute.kind(), ConditionValueKind::Number | ConditionValueKind::Text)
        });
        for attribute in attributes {
            let property = Property { attribute, argument: String::new() };
            let value = property.answer(world, &thing);
            if value != ConditionValue::None {
                by_name.insert(format!("{thing} {}", attribute.name), value.to_string());
            }
        }
    }
    by_name
}
