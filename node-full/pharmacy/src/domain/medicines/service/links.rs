//! The codes that a member treats as one medicine, such as a box's shop barcode and its trace code.
//!
//! A link binds only the member's own stock and patients. The codes stay separate products on the ledger, so a link can
//! be undone.

use super::{
    super::types::links::{CodeLink, LinkedCodes},
    mass, own, pack_contents,
    search_index::SearchIndex,
};
use medproof_basics::{
    db::{IndexEntries, Table, Transaction},
    error::Result,
    identifiers::{named_products, product_text},
};
use medproof_core::{
    header::UnixMillis,
    identity::{Lot, MemberId, ProductCode},
    info::ProductInfo,
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::api::{invalid, names, problem::Problem};
use medproof_rules::Rule;

/// Links two codes, or removes their link.
pub fn decide(node: &Node, member: MemberId, request: &CodeLink) -> std::result::Result<LinkedCodes, Problem> {
    let product = names::product(request.product.trim())?;
    let other = names::product(request.other.trim())?;
    if request.is_same {
        link(node, member, &product, &other)?;
    } else {
        node.db().write(member, |tx| {
            separate(tx, &LedgerIndex::new(&node.view()), (member, node.clock().now()), &product, &other)
        })?;
    }
    let codes = products(&LedgerIndex::new(&node.view()), member, &product)?;
    Ok(LinkedCodes { codes: codes.iter().map(product_text).collect() })
}

/// Makes `other` and its linked codes further codes of the medicine `product`.
pub(super) fn link(
    node: &Node,
    member: MemberId,
    product: &ProductCode,
    other: &ProductCode,
) -> std::result::Result<(), Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    check_link(&index, member, product, own::info(&index, member, &canonical(&index, other)?)?.as_ref())?;
    Ok(node.db().write(member, |tx| join(tx, &index, (member, node.clock().now()), product, other))?)
}

/// Checks that `product` is on the ledger, and that a code with these details can be the same medicine.
pub(crate) fn check_link(
    index: &LedgerIndex<'_>,
    member: MemberId,
    product: &ProductCode,
    other: Option<&ProductInfo>,
) -> std::result::Result<(), Problem> {
    let info =
        own::info(index, member, &canonical(index, product)?)?.ok_or_else(|| Problem::new(Rule::ProductAbsent))?;
    match other {
        Some(other) if !other.strength.is_empty() && !info.strength.is_empty() && !is_same_strength(&info, other) => {
            Err(invalid::value("strength", &other.strength, "invalid.differs-from-medicine")
                .with("expected", &info.strength))
        }
        _ => Ok(()),
    }
}

/// Stores a link.
pub(crate) fn join(
    tx: &Transaction<'_>,
    index: &LedgerIndex<'_>,
    (member, now): (MemberId, UnixMillis),
    product: &ProductCode,
    other: &ProductCode,
) -> Result {
    let main_of = |code| -> Result<ProductCode> {
        let code = canonical(index, code)?;
        Ok(MAIN_CODES.get(tx, &(member, code.clone()))?.unwrap_or(code))
    };
    let (main, joining) = (main_of(product)?, main_of(other)?);
    if main == joining {
        return Ok(());
    }
    super::changes::note(tx, member, &main)?;
    let linked = BY_MAIN_CODE.under(tx, &(member, joining.clone())).keys().collect::<Result<Vec<_>>>()?;
    linked
        .into_iter()
        .map(|key| key.2)
        .chain([joining])
        .try_for_each(|code| set_main(tx, (member, now), code, Some(&main)))
}

/// Takes `other` out of the medicine `product`, and remembers that they differ.
pub(crate) fn separate(
    tx: &Transaction<'_>,
    index: &LedgerIndex<'_>,
    (member, now): (MemberId, UnixMillis),
    product: &ProductCode,
    other: &ProductCode,
) -> Result {
    let (product, other) = (canonical(index, product)?, canonical(index, other)?);
    let codes = products(index, member, &product)?;
    if product != other && codes.contains(&other) {
        for code in codes {
            let main = (code != product && code != other).then_some(&product);
            set_main(tx, (member, now), code, main)?;
        }
    }
    DISTINCT.insert(tx, &(member, product.clone(), other.clone()), &())?;
    DISTINCT.insert(tx, &(member, other, product), &())
}

/// Returns the ledger's canonical code, or `code` itself if it is not on the ledger.
pub fn canonical(index: &LedgerIndex<'_>, code: &ProductCode) -> Result<ProductCode> {
    Ok(index.product(code)?.map_or_else(|| code.clone(), |(canonical, _)| canonical))
}

/// Returns the code that stands for the whole medicine.
pub fn main_code(index: &LedgerIndex<'_>, member: MemberId, code: &ProductCode) -> Result<ProductCode> {
    let code = canonical(index, code)?;
    MAIN_CODES.get(index.view(), &(member, code.clone()))?.map_or(Ok(code), |main| canonical(index, &main))
}

/// Like [`main_code`], but keeps a code with another pack size apart, so that numbers of packs can be compared.
pub fn main_code_of_pack(index: &LedgerIndex<'_>, member: MemberId, code: &ProductCode) -> Result<ProductCode> {
    let (code, main) = (canonical(index, code)?, main_code(index, member, code)?);
    if code == main {
        return Ok(main);
    }
    let sizes = own::contents(index, member, &code)?.per_pack.zip(own::contents(index, member, &main)?.per_pack);
    Ok(if sizes.is_some_and(|(own, other)| own != other) { code } else { main })
}

/// Lists the canonical codes of a medicine, starting with that of `code`.
pub fn products(index: &LedgerIndex<'_>, member: MemberId, code: &ProductCode) -> Result<Vec<ProductCode>> {
    let code = canonical(index, code)?;
    let main = MAIN_CODES.get(index.view(), &(member, code.clone()))?.unwrap_or_else(|| code.clone());
    let mut codes = vec![code];
    for linked in
        BY_MAIN_CODE.under(index.view(), &(member, main.clone())).keys().map(|key| Ok(key?.2)).chain([Ok(main)])
    {
        let linked: Result<ProductCode> = linked;
        let linked = canonical(index, &linked?)?;
        if !codes.contains(&linked) {
            codes.push(linked);
        }
    }
    Ok(codes)
}

/// Returns true if the member has linked two codes, or declared them different.
pub(crate) fn is_decided(
    index: &LedgerIndex<'_>,
    member: MemberId,
    one: &ProductCode,
    other: &ProductCode,
) -> Result<bool> {
    Ok(products(index, member, one)?.contains(other)
        || DISTINCT.contains(index.view(), &(member, one.clone(), other.clone()))?)
}

/// Lists the pairs of codes that the member has declared different medicines, in both orders.
pub(crate) fn separated(index: &LedgerIndex<'_>, member: MemberId) -> Result<Vec<(ProductCode, ProductCode)>> {
    DISTINCT.under(index.view(), &member).keys().map(|key| key.map(|(_, one, other)| (one, other))).collect()
}

/// Takes back the decision that two codes are different medicines.
pub(crate) fn reopen(tx: &Transaction<'_>, member: MemberId, one: &ProductCode, other: &ProductCode) -> Result {
    DISTINCT.remove(tx, &(member, one.clone(), other.clone()))?;
    DISTINCT.remove(tx, &(member, other.clone(), one.clone()))
}

/// Takes back each such decision about a product whose `corrected` details now look like the other code's.
pub(super) fn reconsider(
    node: &Node,
    member: MemberId,
    product: &ProductCode,
    [earlier, corrected]: [&ProductInfo; 2],
) -> Result {
    let view = node.view();
    for key in DISTINCT.under(&view, &(member, product.clone())).keys() {
        let (_, _, other) = key?;
        let info = own::info(&LedgerIndex::new(&view), member, &other)?.unwrap_or_default();
        if looks_same(corrected, &info) && (!looks_same(earlier, &info) || earlier.holder != corrected.holder) {
            node.db().write(member, |tx| reopen(tx, member, product, &other))?;
        }
    }
    Ok(())
}

/// Lists the codes that are part of any of the member's links.
pub(crate) fn all_linked(index: &LedgerIndex<'_>, member: MemberId) -> Result<Vec<ProductCode>> {
    let links = MAIN_CODES.under(index.view(), &member).collect::<Result<Vec<_>>>()?;
    let mut codes: Vec<_> = links.into_iter().flat_map(|((_, code), main)| [code, main]).collect();
    codes.sort();
    codes.dedup();
    Ok(codes)
}

/// Lists every code by which the member's patient records may name the medicine. `searched` is a code or a scan.
pub fn record_codes(index: &LedgerIndex<'_>, member: MemberId, searched: &str) -> Result<Vec<String>> {
    let mut codes = medproof_records::codes(index, searched)?;
    for named in named_products(searched.rsplit('|').next().unwrap_or_default().trim()) {
        for linked in products(index, member, &named)?.iter().skip(1) {
            codes.extend(medproof_records::codes(index, &product_text(linked))?);
        }
    }
    Ok(codes)
}

/// Finds a product on the ledger that looks like the same medicine under another code, unless the member has decided.
///
/// Two codes of one kind are normally two products, so they count only with the same approval number and batch.
pub(crate) fn lookalike(
    index: &LedgerIndex<'_>,
    member: MemberId,
    (code, info): (&ProductCode, &ProductInfo),
    lot: Option<&Lot>,
) -> Result<Option<ProductCode>> {
    let (search, linked) = (SearchIndex::of(index)?, products(index, member, code)?);
    for text in [&info.approval_number, &info.name_zh, &info.name_en].into_iter().filter(|text| !text.is_empty()) {
        for candidate in search.exact(&[text.to_lowercase()]) {
            let is_other_kind = candidate.scheme() != code.scheme();
            if linked.contains(candidate) || (!is_other_kind && info.approval_number.is_empty()) {
                continue;
            }
            let Some(other) = own::info(index, member, candidate)?.filter(|other| looks_same(info, other)) else {
                continue;
            };
            let has_batch = lot.map(|lot| index.lot(candidate, lot)).transpose()?.flatten().is_some();
            let is_suspect = is_other_kind || (has_batch && other.approval_number == info.approval_number);
            if is_suspect && !DISTINCT.contains(index.view(), &(member, code.clone(), candidate.clone()))? {
                return Ok(Some(candidate.clone()));
            }
        }
    }
    Ok(None)
}

/// Returns true if two sets of details have the same approval number, or else the same name and strength, and their
/// pack sizes do not differ.
pub(crate) fn looks_same(one: &ProductInfo, other: &ProductInfo) -> bool {
    let agrees = |one: &str, other: &str| !one.is_empty() && fold(one) == fold(other);
    let sizes = pack_contents(one).per_pack.zip(pack_contents(other).per_pack);
    let is_same_product = if one.approval_number.is_empty() || other.approval_number.is_empty() {
        let has_name = agrees(&one.name_zh, &other.name_zh) || agrees(&one.name_en, &other.name_en);
        has_name && (one.strength.is_empty() || other.strength.is_empty() || is_same_strength(one, other))
    } else {
        agrees(&one.approval_number, &other.approval_number)
    };
    is_same_product && sizes.is_none_or(|(one, other)| one == other)
}

/// Compares two strengths as texts and as masses, so that `0.5g` equals `500 mg`.
pub(crate) fn is_same_strength(one: &ProductInfo, other: &ProductInfo) -> bool {
    let (one, other) = (fold(&one.strength), fold(&other.strength));
    one == other || mass::parse(&one).is_some_and(|mass| mass::parse(&other) == Some(mass))
}

/// Removes spaces and case from a text, for comparing what people typed.
pub(crate) fn fold(text: &str) -> String {
    text.split_whitespace().collect::<String>().to_lowercase()
}

fn set_main(
    tx: &Transaction<'_>,
    (member, now): (MemberId, UnixMillis),
    code: ProductCode,
    main: Option<&ProductCode>,
) -> Result {
    let change = (member, now, code.clone());
    let key = (member, code);
    if !LINK_CHANGES.contains(tx, &change)? {
        LINK_CHANGES.insert(tx, &change, &MAIN_CODES.get(tx, &key)?)?;
    }
    MAIN_CODES.set(tx, &key, main)
}

fn index_link((member, code): &(MemberId, ProductCode), main: &ProductCode, entries: &mut IndexEntries) {
    entries.add(BY_MAIN_CODE, &(*member, main.clone(), code.clone()), &());
}

/// The main code of each linked code. A main code has no row.
pub(super) const MAIN_CODES: Table<(MemberId, ProductCode), ProductCode> =
    Table::new("medicine-link").with_indexes(index_link);
const BY_MAIN_CODE: Table<(MemberId, ProductCode, ProductCode), ()> = Table::new("medicine-link-main");
/// The main code that each code had until a change.
pub(super) const LINK_CHANGES: Table<(MemberId, UnixMillis, ProductCode), Option<ProductCode>> =
    Table::new("medicine-link-change");
/// The pairs of codes that the member has declared different medicines, in both orders.
const DISTINCT: Table<(MemberId, ProductCode, ProductCode), ()> = Table::new("medicine-distinct");
