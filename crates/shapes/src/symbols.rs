//! The outlines of small signs: of the classes of traffic, and of the signs that the legend explains.

use windtunnel_model::{Sign, Symbol, px};

/// Returns the path data of a symbol with the radius `r`, centred at the origin, and whether it is filled.
pub fn symbol_path(symbol: Symbol, r: f64) -> (String, bool) {
    let scaled = |factor: f64| px(factor * r);
    let circle = |factor: f64| {
        let r = scaled(factor);
        let diameter = scaled(2.0 * factor);
        format!("M-{r} 0a{r} {r} 0 1 0 {diameter} 0a{r} {r} 0 1 0 -{diameter} 0z")
    };
    match symbol {
        Symbol::Disc => (circle(1.0), true),
        Symbol::Ring => (circle(1.0), false),
        Symbol::Dot => (circle(0.55), true),
        Symbol::Diamond => {
            let reach = scaled(1.15);
            (format!("M0-{reach}L{reach} 0L0 {reach}L-{reach} 0z"), true)
        }
        Symbol::Cross => {
            let r = px(r);
            (format!("M-{r}-{r}L{r} {r}M{r}-{r}L-{r} {r}"), false)
        }
        Symbol::Triangle | Symbol::HollowTriangle => {
            let tip = scaled(1.2);
            let back = scaled(0.9);
            let r = px(r);
            (format!("M{tip} 0L-{back}-{r}L-{back} {r}z"), symbol == Symbol::Triangle)
        }
    }
}

/// Returns the path data and the CSS classes of a sign's picture in the legend.
pub const fn sign_path(sign: Sign) -> (&'static str, &'static str) {
    match sign {
        Sign::Leader => ("M-5.5 4l1.8-8 3.7 4.5L3.7-4l1.8 8z", "sign crown"),
        Sign::MetaLeader => {
            ("M0-5.5l1.6 3.4 3.7.5-2.7 2.6.7 3.7L0 3l-3.3 1.7.7-3.7-2.7-2.6 3.7-.5z", "sign crown")
        }
        Sign::Gateway => ("M-7-2h14M-7 2h14", "sign link-sign"),
        Sign::LeafLink => ("M-7 0h14", "sign link-sign"),
        Sign::CutOff => ("M-7-4h14v8h-14z", "sign cut-off"),
        Sign::Dead => ("M-4.5-4.5l9 9M4.5-4.5l-9 9", "sign fault"),
        Sign::Paused => ("M-6 4.5l3-9M-1.5 4.5l3-9M3 4.5l3-9", "sign hatch"),
        Sign::AckPending => ("M-6 0h9", "sign ack-wait"),
        Sign::AckRing | Sign::AwaitedAck | Sign::MessageId => {
            ("M0-4.5a4.5 4.5 0 1 1-4.5 4.5", "sign ack-ring")
        }
        Sign::Waiting => ("M-2.5 0a2.5 2.5 0 1 0 5 0a2.5 2.5 0 1 0-5 0z", "sign waiting"),
        Sign::Missed => ("M-3.5-3.5l7 7M3.5-3.5l-7 7", "sign fault"),
        Sign::Next => ("M-3-6h2v2l6 4l-6 4v2h-2z", "sign next"),
        Sign::ElectionTimer => ("M0-5a5 5 0 1 1-5 5", "sign election"),
        Sign::Solid | Sign::Current => ("M-5-5h10V5H-5z", "sign level"),
        Sign::ZoomedOut => ("M-6-5h2V5h-2zM-1-5h2V5h-2zM4-5h2V5H4z", "sign level"),
        Sign::Cut => ("M-7 0h4M3 0h4M-3-4v8M3-4v8", "sign fault"),
        Sign::Feed => ("M-7 0h9M1.5-3.5l5 3.5-5 3.5z", "sign feed"),
        Sign::Damaged => ("M-5-5h10V5H-5zM1.5-5l-3 4h3l-3 6", "sign fault marker"),
        Sign::Retained => ("M-5-5h6l4 4v6h-10z", "sign feed"),
        Sign::Appended => ("M-5-5h10V5H-5z", "sign appended"),
        Sign::Missing => ("M-5-5h10V5H-5z", "sign missing"),
        Sign::Unflushed => ("M-3 0a3 3 0 1 0 6 0a3 3 0 1 0-6 0z", "sign unflushed"),
        Sign::Unreachable => ("M-5-5h10V5H-5zM-5 0l5-5M-5 5L5-5M0 5l5-5", "sign unreachable"),
        Sign::LostMessage => ("M-5-5h10V5H-5z", "sign fault marker"),
        Sign::HarmedMessage => ("M-5-5h10V5H-5z", "sign harmed"),
        Sign::Differs => ("M-5-2h10M-5 2h10M2.5-5.5l-5 11", "sign fault"),
        Sign::Removed => ("M-5-5h10V5H-5z", "sign removed"),
        Sign::Old => ("M-5-5h10V5H-5z", "sign old"),
        Sign::Marker => ("M-5-5h10V5H-5z", "sign marker"),
        Sign::Orphan => ("M-5-5h10V5H-5zM-3 3l6-6", "sign fault marker"),
        Sign::Lost => ("M0-5.5a5.5 5.5 0 1 0 .1 0zM-2.5-2.5l5 5M2.5-2.5l-5 5", "sign fault"),
    }
}
