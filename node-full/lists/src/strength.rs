//! Separates the pack size from a strength that includes it, as Chinese lists do under 规格.

use crate::units::has_measure;

/// Splits `0.25g*24片/盒` into the strength `0.25g` and the pack size `24片/盒`. Returns `None` if there is no count.
pub(crate) fn split(text: &str) -> Option<(&str, &str)> {
    text.char_indices().find_map(|(at, sign)| {
        let is_times = TIMES.contains(&sign);
        if !is_times && !SEPARATORS.contains(&sign) {
            return None;
        }
        let (strength, rest) = text.split_at_checked(at)?;
        let (strength, pack_size) = (strength.trim_end(), rest.strip_prefix(sign)?.trim());
        // The second number of `0,5 g` or `5×7cm` belongs to the strength.
        let is_whole = has_measure(strength) && !strength.ends_with(|c: char| c.is_ascii_digit());
        (is_whole && is_count(pack_size, is_times)).then_some((strength, pack_size))
    })
}

/// Returns true for `24片/盒` or `7片×2板`, and for a bare `24` if `allows_bare` is set.
fn is_count(text: &str, allows_bare: bool) -> bool {
    let text = text.to_lowercase().replace("box", "pack");
    // The bottles in a shipping case are not the contents of the pack that has the barcode.
    if CASES.iter().any(|word| text.contains(word)) {
        return false;
    }
    let nouns: Option<Vec<&str>> = text.split(TIMES).map(noun).collect();
    nouns.is_some_and(|nouns| {
        nouns.iter().all(|noun| noun.is_empty() || is_countable(noun))
            && (allows_bare || nouns.iter().any(|noun| !noun.is_empty()))
    })
}

/// Returns the text after a whole number.
fn noun(term: &str) -> Option<&str> {
    let term = term.trim();
    let rest = term.trim_start_matches(|c: char| c.is_ascii_digit());
    (rest.len() < term.len()).then_some(rest.trim_start())
}

fn is_countable(noun: &str) -> bool {
    noun == "s" || NOUNS.split_whitespace().any(|stem| noun.starts_with(stem))
}

const TIMES: [char; 7] = ['*', '＊', '×', '✕', 'x', 'X', 'ｘ'];
const SEPARATORS: [char; 5] = [' ', ',', '，', ';', '；'];
const CASES: [&str; 3] = ["箱", "件", "case"];

/// The beginnings of the words for things that a pack contains.
const NOUNS: &str = "片 粒 丸 枚 贴 个 支 瓶 袋 包 板 's s/ pc piece tab film cap pill lozenge supp patch vial amp bottle sachet bag \
    syringe pen blister strip";
