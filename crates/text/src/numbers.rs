//! Numbers as parts of a sentence.

/// Formats a whole number with commas between the thousands: `1,234,567`.
pub fn comma(value: i128) -> String {
    let digits = value.unsigned_abs().to_string();
    let mut text = String::from(if value < 0 { "-" } else { "" });
    for (i, digit) in digits.chars().enumerate() {
        if i > 0 && (digits.len() - i).is_multiple_of(3) {
            text.push(',');
        }
        text.push(digit);
    }
    text
}

/// Returns a number with thousands separators: `1,284`.
pub fn grouped(number: u64) -> String {
    comma(number.into())
}

/// Returns a small number as a word: `two`; others in digits.
pub fn spelled(number: u64) -> String {
    const WORDS: [&str; 11] =
        ["no", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine", "ten"];
    let word = usize::try_from(number).ok().and_then(|number| WORDS.get(number));
    word.map_or_else(|| grouped(number), |word| (*word).to_owned())
}

/// Returns a count and its noun: `1 message`, `3 messages`, `2 retries`.
pub fn count(number: u64, noun: &str) -> String {
    let (stem, suffix) = if number == 1 {
        (noun, "")
    } else if let Some(stem) = noun.strip_suffix("ry") {
        (stem, "ries")
    } else {
        (noun, "s")
    };
    format!("{} {stem}{suffix}", grouped(number))
}

/// Returns "once", "twice" or "3 times".
pub fn times(number: u64) -> String {
    match number {
        1 => "once".to_owned(),
        2 => "twice".to_owned(),
        _ => format!("{number} times"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn thousands_are_separated_by_commas() {
        assert_eq!(comma(0), "0");
        assert_eq!(comma(1_234_567), "1,234,567");
        assert_eq!(comma(-1_000), "-1,000");
        assert_eq!(grouped(1_284), "1,284");
        assert_eq!(grouped(999), "999");
        assert_eq!(grouped(1_000_000), "1,000,000");
        assert_eq!(grouped(u64::MAX), "18,446,744,073,709,551,615");
    }

    #[test]
    fn a_noun_agrees_with_its_count() {
        assert_eq!(count(1, "message"), "1 message");
        assert_eq!([1, 2].map(|n| count(n, "retry")), ["1 retry", "2 retries"]);
    }
}
