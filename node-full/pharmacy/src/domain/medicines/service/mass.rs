//! Masses in search words and strengths, so that `0.5g` finds `500 mg`.

/// Splits a lower-case query into words. A mass is one word, also in `0.5 g` and `阿莫西林0.5g`.
pub(super) fn query_words(query: &str) -> Vec<String> {
    let mut words: Vec<String> = Vec::new();
    for word in query.split_whitespace() {
        if let Some(last) = words.last_mut().filter(|last| unit(word).is_some() && last.ends_with(is_digit)) {
            last.push_str(word);
        } else {
            words.push(word.to_owned());
        }
    }
    words.into_iter().flat_map(split_after_name).collect()
}

/// Parses a word that is only a mass, and returns it in nanograms.
pub(crate) fn parse(word: &str) -> Option<u64> {
    let (number, name) = word.split_at(word.find(|letter| !is_numeric(letter))?);
    nanograms(number, unit(name)?)
}

/// Returns the masses in a lower-case text, in nanograms.
pub(crate) fn find_all(text: &str) -> Vec<u64> {
    let (mut masses, mut rest) = (Vec::new(), text);
    while let Some(start) = rest.find(is_digit) {
        let (_, tail) = rest.split_at(start);
        let (number, after) = tail.split_at(number_len(tail));
        let after = after.trim_start();
        let is_unit = |(name, _): &&(&str, u32)| {
            after
                .strip_prefix(name)
                .is_some_and(|next| !next.starts_with(|it: char| it.is_ascii_alphabetic() && it != 'x'))
        };
        masses.extend(UNITS.iter().find(is_unit).and_then(|(_, zeros)| nanograms(&number.replace(' ', ""), *zeros)));
        rest = after;
    }
    masses
}

/// Returns the length of the number at the start of `text`, including groups of thousands as in `1 000`.
fn number_len(text: &str) -> usize {
    let len = text.find(|letter| !is_numeric(letter)).unwrap_or(text.len());
    if text.get(len..).is_some_and(|rest| rest.starts_with(" 000")) { len + " 000".len() } else { len }
}

/// Separates a mass from the Chinese name in front of it.
fn split_after_name(word: String) -> Vec<String> {
    let parts = word.find(is_digit).map(|start| word.split_at(start));
    match parts.filter(|(name, mass)| name.ends_with(|letter: char| !letter.is_ascii()) && parse(mass).is_some()) {
        Some((name, mass)) => vec![name.to_owned(), mass.to_owned()],
        None => vec![word],
    }
}

/// Multiplies a decimal number by ten to the power of `zeros`. A comma is a decimal mark, except in `1,000`.
fn nanograms(number: &str, zeros: u32) -> Option<u64> {
    let is_grouped = number.split_once(',').is_some_and(|(whole, group)| whole != "0" && group.len() == 3);
    let number = number.replace(',', if is_grouped { "" } else { "." });
    let (whole, fraction) = number.split_once('.').unwrap_or((&number, ""));
    let zeros = zeros.checked_sub(u32::try_from(fraction.len()).ok()?)?;
    [whole, fraction].concat().parse::<u64>().ok()?.checked_mul(10_u64.pow(zeros))
}

fn unit(name: &str) -> Option<u32> {
    UNITS.iter().find(|(known, _)| *known == name).map(|(_, zeros)| *zeros)
}

const fn is_digit(letter: char) -> bool {
    letter.is_ascii_digit()
}

const fn is_numeric(letter: char) -> bool {
    matches!(letter, '0'..='9' | '.' | ',')
}

/// Units of mass, with the power of ten that converts them to nanograms.
const UNITS: [(&str, u32); 9] =
    [("g", 9), ("克", 9), ("mg", 6), ("毫克", 6), ("\u{b5}g", 3), ("\u{3bc}g", 3), ("ug", 3), ("mcg", 3), ("微克", 3)];
