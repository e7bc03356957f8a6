//! The motion of a packet along its link.

/// Maps a packet's progress (0 to 1) to its position on the link, with ease-out timing.
pub fn ease(progress: f64) -> f64 {
    let rest = 1.0 - progress.clamp(0.0, 1.0);
    1.0 - rest * rest * (0.6 + 0.4 * rest)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn easing_goes_from_start_to_end_without_turning_back() {
        assert_eq!((ease(0.0), ease(1.0)), (0.0, 1.0));
        let mut previous = 0.0;
        for n in 0..=100 {
            let position = ease(f64::from(n) / 100.0);
            assert!(position >= previous);
            previous = position;
        }
        assert!(ease(0.5) > 0.5, "fast first");
    }
}
