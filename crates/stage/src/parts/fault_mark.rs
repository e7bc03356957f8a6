//! The plate that names the faults of a server or an app.

use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::world::Fault;
use windtunnel_model::{Point, Tone};
use windtunnel_query::names::Names;
use windtunnel_query::outages::faults::describe_faults;

use crate::layout::labels::plate;

/// Returns the text of the plate with the faults of a process. If several faults do not fit into `width`, the
/// text only counts them.
pub(super) fn mark(
    names: Names<'_>,
    faults: &[Fault],
    process: ProcId,
    width: f64,
) -> Option<String> {
    let words = describe_faults(names, faults, process);
    let joined = words.join(" · ");
    match words.len() {
        0 => None,
        2.. if plate(Point::default(), &joined, Tone::Fault).rect.w > width => {
            Some(format!("{} faults", words.len()))
        }
        _ => Some(joined),
    }
}

#[cfg(test)]
mod tests {
    use windtunnel_engine::kernel::Span;
    use windtunnel_engine::world::World;
    use windtunnel_engine::world::faults::{CLOCK, SLOW_DISK};
    use windtunnel_testing::worlds;

    use super::*;

    const N2: &str = "us-east/n2";

    #[test]
    fn the_plate_names_all_faults_if_they_fit_and_otherwise_counts_them() {
        let mut world = World::new(worlds::one_order()).unwrap();
        world.run_until(world.now() + Span::secs(100));
        let server = world.process(N2).unwrap();
        world.try_apply_input(&SLOW_DISK.set(N2, 20_000_000)).unwrap();
        world.try_apply_input(&CLOCK.set(N2, -90_000_000_000)).unwrap();
        let mark = |width| mark(Names::new(&world), &world.faults(), server, width);
        assert_eq!(mark(250.0).as_deref(), Some("disk 20 ms · clock −1 min 30 s"));
        assert_eq!(mark(120.0).as_deref(), Some("2 faults"));
    }
}
