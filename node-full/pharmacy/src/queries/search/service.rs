//! Searches medicines, batches, packs, orders and members with one text.

use crate::{
    domain::{
        medicines::service as medicines, members, members::types::Member, stock::inventory::service::book::StockBook,
        trade::service::orders::view as orders,
    },
    queries::{items::service::Viewer, search::types::SearchHits},
};
use icu_normalizer::ComposingNormalizerBorrowed;
use medproof_basics::{
    caller::Caller,
    error,
    search::{
        initials::{initials, pinyin_spellings},
        spelling::spellings,
    },
};
use medproof_core::{
    coverage::LotKey,
    identity::{Lot, PackId, ProductCode, Serial, Sscc},
    leaf::Leaf,
};
use medproof_ledger::items::CanonicalItem;
use medproof_platform::{
    api::{names::parameter, problem::Problem},
    permission::READ_ORDERS,
    submit::Submitter,
};
use std::collections::BTreeSet;

/// Returns the first matches of each kind.
pub fn search(submitter: Submitter<'_>, caller: &Caller, text: &str) -> Result<SearchHits, Problem> {
    if text.trim().is_empty() || text.chars().count() > MAX_CHARS {
        return Err(parameter("text").because("invalid.search-text").with("expected", MAX_CHARS));
    }
    // Chinese input methods type full-width letters and digits.
    let text = ComposingNormalizerBorrowed::new_nfkc().normalize(text.trim());
    let code: String = text.split_whitespace().collect();
    let viewer = Viewer::new(submitter, caller)?;
    let (index, mut truncated) = (viewer.index(), Vec::new());
    let lots = index.lot_numbers()?;
    let (products, similar) = medicines::find_by_text(&index, &text)?;
    let mut medicines = Vec::new();
    for product in first("medicines", products, &mut truncated) {
        let Some((_, leaf)) = index.product(&product)? else { continue };
        medicines.push(medicines::describe(&index, &product, &leaf)?);
    }
    let items = first("items", items(&viewer, &lots, &code)?, &mut truncated);
    let batches = first("batches", batches(&lots, &code), &mut truncated);
    let orders = if viewer.has(READ_ORDERS) {
        orders::search(submitter.node, caller.member, &text, MAX_HITS + 1)?
    } else {
        Vec::new()
    };
    let mut members = members::service::list(submitter.node)?.members;
    members.retain(|member| is_named(member, &text));
    Ok(SearchHits {
        medicines,
        similar,
        batches: batches.iter().map(|(product, lot)| viewer.batch(product, lot)).collect::<error::Result<_>>()?,
        items: items.iter().map(|item| viewer.item_with_batch(item)).collect::<error::Result<_>>()?,
        orders: first("orders", orders, &mut truncated),
        members: first("members", members, &mut truncated),
        truncated,
    })
}

/// Shortens a list of matches, and notes its name if some are left out.
fn first<T>(name: &str, mut matches: Vec<T>, truncated: &mut Vec<String>) -> Vec<T> {
    if matches.len() > MAX_HITS {
        matches.truncate(MAX_HITS);
        truncated.push(name.to_owned());
    }
    matches
}

/// Returns the lots whose number contains `code`, shortest first, so that an exact match leads.
fn batches<'a>(lots: &'a [(ProductCode, Lot)], code: &str) -> Vec<&'a (ProductCode, Lot)> {
    let wanted = LotKey::new(code);
    let mut found: Vec<_> =
        lots.iter().filter(|(_, lot)| LotKey::from(lot).as_str().contains(wanted.as_str())).collect();
    found.sort_by_key(|(_, lot)| lot.as_str().len());
    found
}

/// Finds packs by their serial, as typed or in one case, and a unit by its SSCC.
fn items(viewer: &Viewer<'_>, lots: &[(ProductCode, Lot)], code: &str) -> error::Result<Vec<CanonicalItem>> {
    let (index, mut found) = (viewer.index(), Vec::new());
    if let Some(unit) = Sscc::new(code).ok().map(|sscc| index.unit(sscc)).transpose()?.flatten() {
        let unit = CanonicalItem::Unit(unit);
        if viewer.is_regulator || viewer.holder(&unit)? == viewer.member() {
            found.push(unit);
        }
    }
    let forms = [code.to_owned(), code.to_ascii_uppercase(), code.to_ascii_lowercase()];
    let serials: BTreeSet<_> = forms.iter().filter_map(|form| Serial::new(form).ok()).collect();
    // The state is keyed by product and serial, so try each product that has lots.
    for product in lots.iter().map(|(product, _)| product).collect::<BTreeSet<_>>() {
        for serial in &serials {
            let pack = PackId { product: product.clone(), serial: serial.clone() };
            if matches!(index.leaf(&index.paths().pack(&pack))?, Some(Leaf::Pack(_))) && is_visible(viewer, &pack)? {
                found.push(CanonicalItem::Pack(pack));
            }
        }
    }
    Ok(found)
}

/// Returns true if the caller may find a pack without knowing its product. Otherwise a search could harvest valid codes.
fn is_visible(viewer: &Viewer<'_>, pack: &PackId) -> error::Result<bool> {
    if viewer.oversees(&pack.product)? || viewer.holder(&CanonicalItem::Pack(pack.clone()))? == viewer.member() {
        return Ok(true);
    }
    Ok(StockBook::open(viewer.submitter.node, viewer.member())?.pack(pack)?.is_some())
}

/// Returns true if each word of `text` is in one of the member's names, or is its GLN.
fn is_named(member: &Member, text: &str) -> bool {
    let mut names = spellings(&member.name_en);
    names.extend(spellings(&member.name_zh).into_iter().chain(pinyin_spellings(&member.name_zh)));
    names.extend(initials(&member.name_zh));
    let has = |word: &str| spellings(word).iter().any(|word| names.iter().any(|name| name.contains(word.as_str())));
    text.split_whitespace().all(|word| word == member.gln || has(word))
}

/// Maximum number of matches of each kind.
const MAX_HITS: usize = 20;

/// Maximum length of the search text.
const MAX_CHARS: usize = 200;
