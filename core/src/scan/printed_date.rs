//! Expiry dates as they are printed on packs, such as `05/2035`, `MAY.2035` or `2035-05-31`.

use super::{ai::date, split::is_digits};
use alloc::vec::Vec;

/// Returns each day that `text` can mean, as the value of AI 17. A month without a day has the day `00`.
pub(super) fn days(text: &[u8]) -> Vec<Vec<u8>> {
    let class = |c: &u8| (c.is_ascii_digit(), c.is_ascii_alphabetic());
    let words = text.chunk_by(|a, b| class(a) == class(b)).filter(|word| word.iter().all(u8::is_ascii_alphanumeric));
    let mut words: Vec<&[u8]> = words.collect();
    let mut orders = ORDERS.as_slice();
    if let [word] = *words.as_slice()
        && matches!(word.len(), 6 | 8)
    {
        let (front, day) = word.split_at(word.len() - 2);
        let (year, month) = front.split_at(front.len() - 2);
        words = Vec::from([year, month, day]);
        // `052035` is more likely May 2035 than 20 May, so the month must be in the middle.
        orders = &["Ymd", "ymd", "dmy"];
    }
    let mut days = Vec::new();
    for order in orders {
        if let Some(day) = in_order(&words, order.as_bytes())
            && date(&day, true).is_some()
            && !days.contains(&day)
        {
            days.push(day);
        }
    }
    days
}

/// Reads `words` in the given order of year, month and day.
fn in_order(words: &[&[u8]], order: &[u8]) -> Option<Vec<u8>> {
    let (mut year, mut month, mut day) = ([b'0'; 2], [b'0'; 2], [b'0'; 2]);
    for (word, part) in words.iter().zip(order) {
        match (*part, *word) {
            (b'Y', &[b'2', b'0', tens, ones]) | (b'y', &[tens, ones]) => year = [tens, ones],
            (b'm', _) => month = two_digits(word).or_else(|| month_of(word))?,
            (b'd', _) => day = two_digits(word)?,
            _ => return None,
        }
    }
    Some([year, month, day].concat()).filter(|digits| words.len() == order.len() && is_digits(digits))
}

fn two_digits(word: &[u8]) -> Option<[u8; 2]> {
    match *word {
        [ones] => Some([b'0', ones]),
        [tens, ones] => Some([tens, ones]),
        _ => None,
    }
}

fn month_of(word: &[u8]) -> Option<[u8; 2]> {
    let start = word.get(..3)?;
    let (_, month) = MONTHS.chunks(3).zip(1_u8..).find(|(name, _)| name.eq_ignore_ascii_case(start))?;
    Some([b'0' + month / 10, b'0' + month % 10])
}

/// The possible orders. `Y` is a year of four digits and `y` one of two.
const ORDERS: [&str; 9] = ["Ym", "mY", "my", "Ymd", "dmY", "mdY", "ymd", "dmy", "mdy"];

const MONTHS: &[u8] = b"janfebmaraprmayjunjulaugsepoctnovdec";
