//! Coordinates and other numbers of a picture, rounded for SVG and CSS.

/// Returns a coordinate or a length in a picture, rounded to a tenth.
pub fn px(value: f64) -> f64 {
    rounded(value, 1)
}

/// Returns a number rounded to at most this many decimals, for SVG and CSS: never `-0`, `NaN` or `inf`.
pub fn rounded(value: f64, decimals: i32) -> f64 {
    let unit = 10_f64.powi(decimals);
    let rounded = (value * unit).round() / unit;
    if rounded.is_normal() { rounded } else { 0.0 }
}

/// Returns [`rounded`] as text. A picture has thousands of numbers, and this is several times faster than
/// formatting a float.
pub fn decimal(value: f64, decimals: u32) -> String {
    let scaled = (value * f64::from(10_u32.pow(decimals))).round();
    let mut rest = if scaled.is_finite() { scaled.abs() as u64 } else { 0 };
    let is_negative = rest > 0 && value < 0.0;
    let mut decimals = decimals;
    while decimals > 0 && rest.is_multiple_of(10) {
        (rest, decimals) = (rest / 10, decimals - 1);
    }
    // The digits are produced in reverse order.
    let mut text = Vec::with_capacity(8);
    for place in 0.. {
        if place == decimals && place > 0 {
            text.push(b'.');
        }
        text.push(b'0' + (rest % 10) as u8);
        rest /= 10;
        if rest == 0 && place >= decimals {
            break;
        }
    }
    if is_negative {
        text.push(b'-');
    }
    text.reverse();
    String::from_utf8(text).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_decimal_reads_like_the_rounded_float() {
        let edge_cases = [f64::NAN, f64::INFINITY, -0.0, -0.004, 0.05, 1e9, 100.0, -100.04];
        for value in (-3_000..3_000).map(|n| f64::from(n) * 0.037).chain(edge_cases) {
            for decimals in 0..3_u8 {
                let float = rounded(value, decimals.into()).to_string();
                assert_eq!(decimal(value, decimals.into()), float);
            }
        }
    }

    #[test]
    fn rounding_never_yields_negative_zero_or_nan() {
        let written = |value, decimals| rounded(value, decimals).to_string();
        let cases = [(12.54, "12.5"), (-3.04, "-3"), (-0.04, "0"), (0.05, "0.1"), (9.96, "10")];
        for (value, text) in cases {
            assert_eq!(px(value).to_string(), text);
        }
        assert_eq!((written(1.005, 3), written(0.2, 3)), ("1.005".to_owned(), "0.2".to_owned()));
        assert_eq!((written(7.5, 0), written(f64::NAN, 1)), ("8".to_owned(), "0".to_owned()));
    }
}
