//! The small pictures of the start page's topics. They are drawn by hand, and show no run of the engine.

use maud::{Markup, html};

/// The size of a cell, and the distance from one to the next.
const CELL_WIDTH: u32 = 44;
const CELL_HEIGHT: u32 = 24;
const CELL_PITCH: u32 = 48;

/// Returns the picture for the topic with this name; an empty one if there is none.
pub(crate) fn picture(name: &str) -> Markup {
    let parts = match name {
        "streams" => streams(),
        "retention" => retention(),
        "key-value" => key_value(),
        "objects" => objects(),
        "work-queue" => work_queue(),
        "mirror" => mirror(),
        "sources" => sources(),
        "replicas" => replicas(),
        "regions" => regions(),
        _ => html! {},
    };
    html! { svg .topic__picture viewBox="0 0 340 100" aria-hidden="true" translate="no" { (parts) } }
}

fn streams() -> Markup {
    html! {
        (cells(84, 8, &["blue"; 5]))
        @for (y, consumer, done) in [(38, "billing", 4), (68, "packing", 1)] {
            text .name x="10" y=(y + 16) { (consumer) }
            @for n in 0..done { (plate(84 + n * CELL_PITCH, y, CELL_WIDTH, "teal", "✓")) }
            (plate(84 + done * CELL_PITCH, y, CELL_WIDTH, "plain", "next"))
        }
    }
}

fn retention() -> Markup {
    html! {
        @for (y, policy, removed) in [(8, "limits", 1), (38, "interest", 2), (68, "work", 4)] {
            text .name x="10" y=(y + 16) { (policy) }
            (cells(84, y, &[vec!["expected"; removed], vec!["blue"; 5 - removed]].concat()))
        }
    }
}

fn key_value() -> Markup {
    html! {
        @for (y, key) in [(8, "mug"), (38, "teapot"), (68, "saucer")] {
            text .name x="10" y=(y + 16) { (key) }
        }
        (plate(90, 8, 54, "blue", "rev 1"))
        (plate(150, 38, 54, "teal", "rev 2"))
        (plate(210, 68, 54, "violet", "rev 3"))
        (plate(270, 8, 54, "blue solid", "rev 4"))
    }
}

fn objects() -> Markup {
    html! {
        (plate(28, 10, 284, "teal", "mug.mp4, 768 KiB"))
        (arrow(170, 34, 64))
        (cells(28, 66, &["teal"; 6]))
    }
}

fn work_queue() -> Markup {
    html! {
        (cells(52, 10, &["blue"; 5]))
        (arrow(74, 34, 64))
        (arrow(218, 34, 64))
        (plate(52, 66, 110, "plain", "packer-1"))
        (plate(178, 66, 110, "red", "✕ packer-2"))
    }
}

fn mirror() -> Markup {
    html! {
        (cells(28, 10, &["blue"; 6]))
        (arrow(242, 34, 64))
        (cells(28, 66, &["blue", "blue", "blue", "blue", "expected", "expected"]))
    }
}

fn sources() -> Markup {
    html! {
        @for (x, tint) in [(8, "blue"), (124, "teal"), (240, "violet")] {
            (cells(x, 10, &[tint; 2]))
            (arrow(x + 46, 34, 64))
        }
        (cells(28, 66, &["blue", "teal", "violet", "teal", "blue", "violet"]))
    }
}

fn replicas() -> Markup {
    html! {
        @for (y, server, held) in [(8, "n1", 5), (38, "n2", 5), (68, "n3", 2)] {
            text .name x="30" y=(y + 16) { (server) }
            (cells(62, y, &["blue"; 5][..held]))
        }
        text .down x="166" y="84" { "✕ down" }
    }
}

fn regions() -> Markup {
    html! {
        (plate(28, 10, 130, "red", "✕ us-east"))
        (plate(182, 10, 130, "teal", "eu-west"))
        (arrow(120, 34, 64))
        (arrow(220, 34, 64))
        (plate(90, 66, 160, "violet", "head-office"))
    }
}

/// Draws a row of numbered cells, each with its class.
fn cells(x: u32, y: u32, classes: &[&str]) -> Markup {
    html! {
        @for (n, class) in (0..).zip(classes) {
            (plate(x + n * CELL_PITCH, y, CELL_WIDTH, class, &format!("#{}", n + 1)))
        }
    }
}

fn plate(x: u32, y: u32, width: u32, class: &str, label: &str) -> Markup {
    html! {
        g class=(class) {
            rect x=(x) y=(y) width=(width) height=(CELL_HEIGHT) rx="6" {}
            text x=(x + 8) y=(y + 16) { (label) }
        }
    }
}

/// Draws an arrow downwards.
fn arrow(x: u32, from: u32, to: u32) -> Markup {
    html! { path d={ "M" (x) " " (from) "V" (to) "m-5 -7l5 7l5 -7" } {} }
}
