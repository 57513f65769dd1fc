//! Reads the number of tablets, ampoules or other units from a product's pack size.
//!
//! The text is split into terms, each a number with the word after it. Strengths and volumes are dropped, and the
//! other terms are multiplied if the text says so. Anything else counts as one unit, so the pack is dispensed whole.

use crate::domain::medicines::types::quantity::{BaseUnit, Container, PackContents};
use medproof_basics::error::Result;
use medproof_core::{identity::ProductCode, info::ProductInfo};
use medproof_ledger::index::LedgerIndex;
use std::num::NonZeroU16;

/// Returns the number of units in a pack that can be dispensed separately, such as 24 for `12片×2板`. Returns 1 for a
/// volume, a mass, or an unclear pack size.
pub fn units_per_pack(info: &ProductInfo) -> NonZeroU16 {
    pack_contents(info).per_pack.unwrap_or(NonZeroU16::MIN)
}

/// Reads the base unit and its number from the pack size. A volume or a mass is one container, and an unclear pack size
/// has no number.
pub fn pack_contents(info: &ProductInfo) -> PackContents {
    let text = normalize(&info.pack_size);
    let terms = terms(&text);
    let is_one_container = matches!(terms.as_slice(), [only] if only.noun == Noun::Measure);
    let Some(per_pack) = count(&text).or(is_one_container.then_some(1)).and_then(NonZeroU16::new) else {
        return PackContents::default();
    };
    let named =
        |noun| terms.iter().find(|term| term.noun == noun).and_then(|term| BaseUnit::from_word(term.after.trim()));
    let container =
        || text.split(['/', ' ']).filter(|word| noun(word) == Noun::Container).find_map(BaseUnit::from_word);
    let unit =
        named(Noun::Dose).or_else(|| named(Noun::Container)).or_else(|| container().filter(|_| per_pack.get() == 1));
    let unnamed = if per_pack.get() == 1 { BaseUnit::Pack } else { BaseUnit::Unit };
    let container = match text.rsplit_once('/').map(|(_, outer)| outer.trim()).filter(|_| per_pack.get() > 1) {
        Some("瓶" | "bottle") => Some(Container::Bottle),
        Some("箱" | "件" | "case") => Some(Container::Carton),
        Some("袋" | "bag") => Some(Container::Bag),
        _ => None,
    };
    PackContents { unit: unit.unwrap_or(unnamed), per_pack: Some(per_pack), container }
}

/// Returns [`units_per_pack`] for a product on the ledger, or 1 for an unknown one. `code` may be an alias.
pub fn units_of_product(index: &LedgerIndex<'_>, code: &ProductCode) -> Result<NonZeroU16> {
    let Some((product, _)) = index.product(code)? else { return Ok(NonZeroU16::MIN) };
    Ok(index.product_info(&product)?.as_ref().map_or(NonZeroU16::MIN, units_per_pack))
}

/// Returns true if `word` names the one container that a pack is, such as 瓶 for `100片/瓶` or "bottle" for `100 mL`.
pub(crate) fn is_whole_pack(info: &ProductInfo, word: &str) -> bool {
    let word = word.trim().trim_matches(['{', '}']).to_lowercase();
    let is_word = |name: &str| word == name || word.strip_suffix(['s', 'n']) == Some(name);
    let Some(names) = CONTAINERS.iter().find(|names| names.split(' ').any(is_word)) else { return false };
    let text = normalize(&info.pack_size);
    let is_stated = |names: &str| names.split(' ').any(|name| text.contains(name));
    let mut counts = terms(&text);
    counts.retain(|term| term.noun != Noun::Measure && term.number != "1");
    let is_single = match counts.as_slice() {
        [] => is_stated(names) || !CONTAINERS.into_iter().any(is_stated),
        [only] => only.noun == Noun::Dose && is_stated(names),
        _ => false,
    };
    is_single && pack_contents(info).per_pack.is_some()
}

/// A number with the text around it, up to the neighbouring numbers.
struct Term<'a> {
    before: &'a str,
    number: &'a str,
    after: &'a str,
    noun: Noun,
}

/// The thing that a number counts.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Noun {
    None,
    Measure,
    Dose,
    Container,
    Blister,
    Carton,
    Unknown,
}

fn count(text: &str) -> Option<u16> {
    let mut terms = terms(text);
    let is_only_number = terms.len() == 1;
    terms.retain(|term| term.noun != Noun::Measure && (term.noun, term.number) != (Noun::Carton, "1"));
    let is_clear = |term: &Term<'_>| match term.noun {
        Noun::None if is_only_number => term.before.trim().is_empty() || ends_with_times(term.before),
        Noun::None => ends_with_times(term.before) || term.after.trim() == "*",
        Noun::Dose | Noun::Container | Noun::Blister => true,
        Noun::Measure | Noun::Carton | Noun::Unknown => false,
    };
    let number_of = |noun| terms.iter().filter(|term| term.noun == noun).count();
    let is_product = terms.iter().skip(1).all(|term| ends_with_times(term.before) || is_per_unit(term.before));
    let has_units =
        number_of(Noun::Blister) < terms.len() && number_of(Noun::Dose) < 2 && number_of(Noun::Container) < 2;
    if !(is_product && has_units && terms.iter().all(is_clear)) {
        return None;
    }
    terms.iter().try_fold(1_u16, |product, term| product.checked_mul(term.number.parse().ok()?))
}

fn terms(text: &str) -> Vec<Term<'_>> {
    let is_digit = |c: char| c.is_ascii_digit();
    let (mut terms, mut rest) = (Vec::new(), text);
    while let Some(start) = rest.find(is_digit) {
        let (before, tail) = rest.split_at(start);
        let run = tail.split(|c| !is_digit(c) && c != '.' && c != ',').next().unwrap_or_default();
        let (number, tail) = tail.split_at(run.trim_end_matches(['.', ',']).len());
        let after = tail.split(is_digit).next().unwrap_or_default();
        terms.push(Term { before, number, after, noun: noun(after.trim_start()) });
        rest = tail;
    }
    terms
}

/// Classifies the word at the start of `text`.
fn noun(text: &str) -> Noun {
    if text.is_empty() || text.starts_with('*') {
        return Noun::None;
    }
    let word = text.split(|c: char| !c.is_alphabetic() && !matches!(c, '%' | '\'')).next().unwrap_or_default();
    let matches = |known: &str| known.strip_suffix('-').map_or(word == known, |stem| word.starts_with(stem));
    NOUNS.iter().find(|(_, words)| words.split_whitespace().any(matches)).map_or(Noun::Unknown, |(noun, _)| *noun)
}

/// Returns true if `text` ends with a multiplication sign or a word such as "of".
fn ends_with_times(text: &str) -> bool {
    let last = text.split_whitespace().next_back().unwrap_or_default();
    last.ends_with('*') || ["of", "de", "à", "zu", "mit"].contains(&last)
}

/// Returns true for the text between the two numbers of `12片/板,2板` or `每板12片,每盒2板`.
fn is_per_unit(text: &str) -> bool {
    ["/板", "/瓶", "/袋", "每"].iter().any(|word| text.contains(word))
}

/// Converts to lower case and ASCII digits, drops text in brackets, and writes every multiplication sign as `*`.
fn normalize(text: &str) -> String {
    let half_width = |c: char| match c {
        '！'..='～' => char::from_u32(u32::from(c) - 0xfee0).unwrap_or(c),
        _ => c,
    };
    let text = text.chars().map(half_width).collect::<String>().to_lowercase();
    let (mut normalized, mut depth) = (String::new(), 0_usize);
    for (at, c) in text.char_indices() {
        let precedes_number = || text.get(at + 1..).is_some_and(|rest| rest.trim_start().starts_with(char::is_numeric));
        match c {
            '(' | '[' => depth += 1,
            ')' | ']' => depth = depth.saturating_sub(1),
            _ if depth > 0 => {}
            '×' | '✕' => normalized.push('*'),
            'x' if precedes_number() && !normalized.ends_with("bo") => normalized.push('*'),
            _ => normalized.push(c),
        }
    }
    normalized
}

/// The words for each container that can be a whole pack.
const CONTAINERS: [&str; 4] = ["bottle btl bot flasche flacon frasco 瓶", "tube 支 管", "jar 罐", "bag 袋 包"];

/// The known words of each noun. A word that ends in `-` matches any ending. The first match counts.
const NOUNS: [(Noun, &str); 5] = [
    (
        Noun::Measure,
        "% g mg mcg ug µg μg kg l ml iu ui u unit- miu mmol microg- gram- 克- 毫克- 微克- 毫升- 升- 万- 单位- 国际单位-",
    ),
    (
        Noun::Dose,
        "'s s st stk stück pc pcs piece- tab- tbl filmtab- film cap- kaps- hartkaps- pill- lozenge- supp- patch- \
         comprim- gélule- gelule- pastille- ovule- dose- 剂- 人份- 片- 粒- 丸- 枚- 贴- 个-",
    ),
    (
        Noun::Container,
        "vial- amp- bottle- sachet- bag- syringe- pen pens flacon- seringue- poche- stylo- 支- 瓶- 袋- 包-",
    ),
    (Noun::Blister, "blister- strip- plaquette- 板-"),
    (Noun::Carton, "box boxes pack packs carton- boîte- boite- 盒-"),
];
