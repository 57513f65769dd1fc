//! Reads storage conditions that are written in words.

use medproof_core::coverage::narrow;

/// Returns the lowest and the highest temperature in tenths of a degree Celsius, if the text states them clearly.
/// An upper limit alone starts at 0 °C.
pub(crate) fn range(text: &str) -> Option<(i16, i16)> {
    let text = text.chars().map(narrow).filter(|c| !c.is_whitespace()).collect::<String>().to_lowercase();
    let text = text.replace("°c", "").replace(['℃', '度', '+'], "").replace(['–', '—', '−'], "-");
    let mut numbers = Vec::new();
    let mut rest = text.as_str();
    while let Some((before, from)) = rest.find(|c: char| c.is_ascii_digit()).map(|at| rest.split_at(at)) {
        let (digits, after) = from.split_at(from.find(|c: char| !c.is_ascii_digit()).unwrap_or(from.len()));
        let is_negative = before.ends_with('-') && (numbers.is_empty() || before != "-");
        let value = i16::from(digits.parse::<u8>().ok()?) * 10;
        numbers.push((before, if is_negative { -value } else { value }));
        rest = after;
    }
    let has = |words: &str| words.split(' ').any(|word| text.contains(word));
    match numbers[..] {
        _ if has("°f ℉ % 零下 开启 开封 opening") || rest == "f" => None,
        [(_, one), (sign, other)] if ["", "~", "至", "到", "to", "and"].contains(&sign.trim_end_matches('-')) => {
            Some((one.min(other), one.max(other)))
        }
        [(_, max @ 100..)] if has("以下 不超过 不高于 ≤ < below upto") => Some((0, max)),
        [] if !has("不 勿 无需 或 避免 禁 no") => {
            WORDS.iter().find(|(words, _)| has(words)).map(|(_, range)| *range)
        }
        _ => None,
    }
}

/// The terms of the Chinese Pharmacopoeia, and the usual range of a refrigerator.
const WORDS: [(&str, (i16, i16)); 4] =
    [("冷藏 refrigerat", (20, 80)), ("冷处", (20, 100)), ("阴凉 凉暗", (0, 200)), ("常温 室温", (100, 300))];

#[cfg(test)]
mod tests {
    #[test]
    fn only_clear_conditions_are_read() {
        for (texts, expected) in [
            ("2-8℃|２～８℃避光|+2 °C to +8 °C|冷藏", Some((20, 80))),
            ("-25~-15℃|-15℃至-25℃", Some((-250, -150))),
            ("阴凉干燥处|不超过20℃|below 20 °C", Some((0, 200))),
            ("密封|不得冷藏|36-46 °F|-20℃以下|2.5℃|25℃以下28天|999-1000", None),
        ] {
            texts.split('|').for_each(|text| assert_eq!(super::range(text), expected, "{text}"));
        }
    }
}
