//! Many faults that are one to a reader: the cut or blocked links of a partition, or the servers of a region.

use windtunnel_diagnosis::cause::state::CUT_OFF;
use windtunnel_engine::world::faults::{BLACK_HOLE, CUT};
use windtunnel_engine::world::{ClusterId, Fault, World};
use windtunnel_text::list;

use crate::names::Names;

/// Cut links that together separate some processes from others.
#[derive(Debug, Clone, PartialEq)]
pub struct Partition {
    /// The indices of its links in the list of faults.
    pub links: Vec<usize>,
    /// Its description, with the smaller side first: "n1 is cut off from n2 and n3".
    pub text: String,
}

/// Returns the partitions among some faults, given by their indices.
pub fn partitions(
    names: Names<'_>,
    faults: &[Fault],
    mut unassigned: Vec<usize>,
) -> Vec<Partition> {
    unassigned.retain(|n| [&CUT, &BLACK_HOLE].contains(&faults[*n].kind));
    let mut found = Vec::new();
    // Each round starts with one link, and adds links of the same kind that touch the sides found so far.
    while let Some(kind) = unassigned.first().map(|first| faults[*first].kind) {
        let mut sides: [Vec<&str>; 2] = Default::default();
        let mut links = Vec::new();
        loop {
            let joins = |fault: &Fault| {
                // A link between servers of the same side is another fault.
                let [a, b] = ends(fault).map(|end| side_of(&sides, end));
                *fault.kind == *kind && (links.is_empty() || a != b)
            };
            let next = unassigned.iter().position(|n| joins(&faults[*n]));
            let Some(link) = next.map(|next| unassigned.remove(next)) else { break };
            links.push(link);
            let [a, b] = ends(&faults[link]);
            // Both ends of a link are on different sides.
            let opposite = side_of(&sides, b).map_or(0, |side| 1 - side);
            let side = side_of(&sides, a).unwrap_or(opposite);
            for (end, side) in [(a, side), (b, 1 - side)] {
                if side_of(&sides, end).is_none() {
                    sides[side].push(end);
                }
            }
        }
        let [one, other] = &sides;
        if links.len() > 1 && is_complete(names, faults, &links, &sides) {
            let (smaller, larger) =
                if one.len() <= other.len() { (one, other) } else { (other, one) };
            let names = |side: &[&str]| {
                let id = |name: &&str| names.world().process(name);
                let names: Vec<String> =
                    side.iter().filter_map(id).map(|id| names.name(id)).collect();
                list(&names)
            };
            let are = if smaller.len() == 1 { "is" } else { "are" };
            let text = format!("{} {are} {CUT_OFF} from {}", names(smaller), names(larger));
            found.push(Partition { links, text });
        }
    }
    found
}

fn side_of(sides: &[Vec<&str>; 2], end: &str) -> Option<usize> {
    sides.iter().position(|side| side.contains(&end))
}

fn ends(fault: &Fault) -> [&str; 2] {
    [0, 1].map(|end| fault.at.get(end).map_or("", String::as_str))
}

/// Returns whether `links` includes every link between the two sides.
fn is_complete(
    names: Names<'_>,
    faults: &[Fault],
    links: &[usize],
    sides: &[Vec<&str>; 2],
) -> bool {
    let world = names.world();
    let [one, other] = sides;
    let is_cut = |a: &str, b: &str| {
        let mut cut_links = links.iter().filter_map(|n| faults.get(*n)).map(ends);
        cut_links.any(|ends| ends == [a, b] || ends == [b, a])
    };
    one.iter().all(|a| {
        other.iter().all(|b| {
            let link = world.process(a).zip(world.process(b));
            is_cut(a, b) || link.is_none_or(|(a, b)| world.sim().link(a, b).is_none())
        })
    })
}

/// Returns whether all servers of a region are down.
pub fn is_region_down(world: &World, region: ClusterId) -> bool {
    world.processes_of(region).all(|server| world.is_down(server))
}
