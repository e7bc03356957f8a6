//! Links of earlier versions of this code, one for every kind of fault: each still shows the same.

use super::link::Link;
use crate::console::Session;
use crate::world::{History, World};

/// Opens a link as the page does: gives the inputs at their positions, then advances to the link's position.
pub(super) fn open(link: &Link) -> World {
    let mut history = History::new(link.world().unwrap(), 500);
    for logged in link.inputs() {
        while history.cursor().position() < logged.position && history.forward() {}
        history.idle_until(logged.at);
        history.apply_input(logged.input);
    }
    while history.cursor().position() < link.position && history.forward() {}
    history.cursor().clone()
}

/// Returns the visible state: the faults, the processes' states, and the content and leader of each stream.
fn shown(world: &World) -> String {
    let mut session = Session::new("cli");
    let submission = session.submit("fault ls", world).unwrap();
    let entry = &session.entries()[submission.entry.unwrap()];
    let lines =
        session.render(entry, world).lines.into_iter().map(|line| format!("  {}\n", line.text));
    let mut text: String = lines.collect();
    let clients = world.clients().map(|(id, state, _)| (id, state));
    let processes = world.servers().map(|(id, state, _)| (id, state)).chain(clients);
    let states = processes.map(|(id, state)| format!("{} {state:?}", world.name(id)));
    text.push_str(&format!("  {}\n", states.collect::<Vec<_>>().join(", ")));
    for view in world.streams() {
        let leader = view.leader().map_or("nobody", |id| world.name(id));
        let copies = view.replicas.iter().map(|copy| copy.stream.store().last_seq().to_string());
        let copies = copies.collect::<Vec<_>>().join(" ");
        text.push_str(&format!("  {}: {copies}, led by {leader}\n", view.name));
    }
    text
}

/// The file contains each link with its visible state.
#[test]
fn a_link_with_any_fault_shows_what_it_showed_when_it_was_made() {
    let mut links = 0;
    for part in include_str!("link_faults.txt").split("\n\n") {
        let mut lines = part.lines();
        let text = lines.next().unwrap();
        let was: String = lines.map(|line| format!("{line}\n")).collect();
        let link = Link::decode(text).unwrap();
        let world = open(&link);
        assert_eq!(shown(&world), was, "{part}");
        assert!(link.is_reproduced_by(&world), "{part}");
        let again = Link::decode(&link.encode()).unwrap();
        assert_eq!(again, link, "its inputs are written as they are read");
        links += 1;
    }
    assert_eq!(links, 34);
}
