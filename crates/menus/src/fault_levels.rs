//! The faults of a server that have a value, such as its disk and its clock: the values to choose from, and
//! the current one among them.

use windtunnel_engine::world::faults::FAULTS;
use windtunnel_engine::world::{FaultKind, Input, World};
use windtunnel_model::{FaultLevel, FaultLevels, InspectorActionKind};
use windtunnel_query::Entity;
use windtunnel_query::outages::faults::value_text;

/// Returns the adjustable faults of a thing.
pub(crate) fn levels(world: &World, entity: &Entity) -> Vec<FaultLevels> {
    let Entity::Server(id) = entity else { return Vec::new() };
    let Some(server) = world.server(*id) else { return Vec::new() };
    let dial = |kind: &'static FaultKind| {
        let dial = kind.value_kind.levels()?;
        let choices = choices(world, kind, world.name(*id), dial.steps, kind.on(server));
        Some(FaultLevels { name: dial.label, kind: InspectorActionKind::Fault(kind), choices })
    };
    FAULTS.into_iter().filter_map(dial).collect()
}

/// Returns the choices for a fault's value: the usual ones and the current one, sorted.
fn choices(
    world: &World,
    kind: &'static FaultKind,
    process: &str,
    presets: &[i64],
    current: i64,
) -> Vec<FaultLevel> {
    let mut values = presets.to_vec();
    values.push(current);
    values.sort();
    values.dedup();
    let choice = |value: i64| {
        let fault = kind.fault(vec![process.to_owned()], value);
        let text = value_text(&fault);
        let input = Input::Fault(fault);
        let refused = world.check(&input).err().map(|why| why.to_string());
        FaultLevel { text, on: value == current, fault: value != 0, refused, input }
    };
    values.into_iter().map(choice).collect()
}

#[cfg(test)]
mod tests {
    use windtunnel_engine::kernel::{Span, Time};
    use windtunnel_engine::world::faults::CLOCK;
    use windtunnel_query::names::Names;
    use windtunnel_query::outages::faults::describe_faults;
    use windtunnel_testing::worlds;

    use super::*;
    use crate::faults::build;

    const N2: &str = "us-east/n2";

    /// Creates a world of this age.
    fn world(age: Span) -> World {
        let mut world = World::new(worlds::one_order()).unwrap();
        world.run_until(Time(age.0));
        world
    }

    fn levels(world: &World) -> Vec<FaultLevels> {
        build(world, Some(&Entity::Server(world.process(N2).unwrap()))).levels
    }

    /// Returns the choices as text: the current one in brackets, impossible ones with a cross.
    fn texts(world: &World) -> Vec<String> {
        let written = |choice: &FaultLevel| match (choice.on, &choice.refused) {
            (true, _) => format!("[{}]", choice.text),
            (_, Some(_)) => format!("×{}", choice.text),
            _ => choice.text.clone(),
        };
        let texts =
            |dial: FaultLevels| dial.choices.iter().map(written).collect::<Vec<_>>().join(" | ");
        levels(world).into_iter().map(texts).collect()
    }

    #[test]
    fn every_fault_level_can_be_set_shows_a_badge_and_can_be_reset() {
        let healthy = world(Span::secs(7_200));
        let server = healthy.process(N2).unwrap();
        let clock = "−1 h | −1 min | [correct] | +1 min | +1 h";
        assert_eq!(texts(&healthy), ["[0 ms] | 5 ms | 50 ms | 500 ms", clock]);
        for dial in levels(&healthy) {
            let neutral: Vec<_> = dial.choices.iter().filter(|choice| !choice.fault).collect();
            assert!(matches!(neutral[..], [one] if one.on), "{}", dial.name);
            for choice in dial.choices.iter().filter(|choice| choice.fault) {
                let mut world = healthy.clone();
                world.try_apply_input(&choice.input).unwrap();
                let badges = describe_faults(Names::new(&world), &world.faults(), server);
                assert!(matches!(&badges[..], [one] if one.ends_with(&choice.text)), "{badges:?}");
                world.try_apply_input(&neutral[0].input).unwrap();
                assert_eq!(world.faults(), []);
            }
        }
    }

    /// No clock can show a time before the world began.
    #[test]
    fn a_clock_offset_before_the_start_is_refused_with_a_reason() {
        let young = world(Span::secs(90));
        assert_eq!(texts(&young)[1], "×−1 h | −1 min | [correct] | +1 min | +1 h");
        let hour = &levels(&young)[1].choices[0];
        assert!(hour.refused.as_ref().is_some_and(|why| why.contains("when the simulation began")));
    }

    #[test]
    fn a_custom_fault_value_is_listed_among_the_choices() {
        let mut world = world(Span::secs(100));
        let mut slower = levels(&world)[0].choices[1].input.clone();
        if let Input::Fault(fault) = &mut slower {
            fault.value = 20_000_000;
        }
        world.try_apply_input(&slower).unwrap();
        world.try_apply_input(&CLOCK.set(N2, -90_000_000_000)).unwrap();
        assert_eq!(texts(&world)[0], "0 ms | 5 ms | [20 ms] | 50 ms | 500 ms");
        assert!(texts(&world)[1].contains("| [−1 min 30 s] | −1 min |"));
    }
}
