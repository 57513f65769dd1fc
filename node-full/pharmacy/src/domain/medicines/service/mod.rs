//! Medicine search and product changes.

pub(crate) mod changes;
pub mod corrections;
pub mod goods_events;
pub mod links;
pub(crate) mod mass;
pub mod own;
pub mod ownership;
mod pack_size;
pub(crate) mod past_links;
pub mod plausibility;
mod search_index;
pub mod synonyms;

use super::types::links::ChangeResult;
use crate::domain::medicines::types::{
    Medicine, MedicineInfo, MedicineLot, MedicineSearchResults, NewMedicine, NewProductAlias, Product,
    RegisteredMedicine, TemperatureLimits,
};
use medproof_basics::search::medicine_keys;
use medproof_basics::{clock, code::Code, error::NodeError, role::Role, text::check_name};
use medproof_core::{
    identity::{Lot, MemberId, ProductCode},
    info::ProductInfo,
    leaf,
};
use medproof_ledger::{
    index::{LedgerIndex, NO_ISSUER},
    node::Node,
};
use medproof_platform::{
    api::{
        names,
        names::{parameter, state_name},
        problem::Problem,
    },
    submit::role::may_record,
    submit::{Submitter, call::MemberRequest, role},
};
use medproof_rules::{
    Rule,
    body::{Act, ProductAlias, ProductChange, ProductRegister},
};
pub(crate) use pack_size::is_whole_pack;
pub use pack_size::{pack_contents, units_of_product, units_per_pack};
use search_index::SearchIndex;

/// Returns the name under which patients' records show a medicine: both names and the strength.
pub(crate) fn record_name(info: Option<&ProductInfo>) -> String {
    let words = info.into_iter().flat_map(|info| [&*info.name_zh, &*info.name_en, &*info.strength]);
    words.filter(|word| !word.is_empty()).collect::<Vec<_>>().join(" ")
}

/// Parameters of a medicine search.
pub struct MedicineQuery<'a> {
    /// Words that must all match. An empty text matches every product.
    pub text: &'a str,
    /// Number of matches to skip.
    pub offset: usize,
    /// Page size, capped at 200.
    pub limit: Option<usize>,
    /// Restricts the search to products that have this lot.
    pub lot: Option<Lot>,
}

/// Returns one page of matching products, with their lots.
pub fn search(node: &Node, member: MemberId, query: &MedicineQuery<'_>) -> Result<MedicineSearchResults, Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let words = mass::query_words(&query.text.to_lowercase());
    let (matches, similar) = find(&index, &words, query.lot.as_ref())?;
    let page = matches.iter().skip(query.offset).take(query.limit.unwrap_or(MAX_RESULTS).min(MAX_RESULTS));
    let medicines = page.map(|product| describe_with_lots(&index, member, product)).collect::<Result<_, _>>()?;
    Ok(MedicineSearchResults { medicines, total: matches.len(), similar })
}

/// Returns all products that match the words of `text`, and whether the matches are only approximate.
pub(crate) fn find_by_text(index: &LedgerIndex<'_>, text: &str) -> Result<(Vec<ProductCode>, bool), NodeError> {
    find(index, &mass::query_words(&text.to_lowercase()), None)
}

/// Looks up products by comma-separated codes, and returns them without their lots. Invalid codes are skipped, because
/// documents from trading partners may contain them.
pub fn by_codes(node: &Node, member: MemberId, codes: &str) -> Result<MedicineSearchResults, Problem> {
    let codes: Vec<&str> = codes.split(',').filter(|code| !code.is_empty()).collect();
    if codes.len() > MAX_RESULTS {
        return Err(parameter("codes"));
    }
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let mut medicines = Vec::new();
    for code in codes.into_iter().filter_map(|code| names::product(code).ok()) {
        if let Some((product, leaf)) = index.product(&code)? {
            medicines.push(Medicine { product: describe_for(&index, member, &product, &leaf)?, lots: Vec::new() });
        }
    }
    Ok(MedicineSearchResults { total: medicines.len(), medicines, similar: false })
}

/// Registers a product.
pub async fn register(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    medicine: NewMedicine,
) -> Result<RegisteredMedicine, Problem> {
    let product = names::product(&medicine.product)?;
    if medicine.issuer.is_some() {
        return Err(parameter("issuer"));
    }
    let is_recorded = |(_, leaf): (_, leaf::Product)| leaf.issuer == NO_ISSUER;
    if LedgerIndex::new(&submitter.node.view()).product(&product)?.is_some_and(is_recorded) {
        return Err(Problem::new(Rule::ProductPresent).because("invalid.recorded-product"));
    }
    let random_serials = medicine.random_serials.unwrap_or_default();
    check_limits(&medicine)?;
    let info = medicine.into_info(None);
    let registered = MedicineInfo::from(&info);
    let recorded =
        call.submit(submitter, Act::ProductRegister(ProductRegister { product, info, random_serials })).await?;
    Ok(RegisteredMedicine { recorded, info: registered })
}

/// Changes a product, and its issuer if the request names one. If another hospital recorded the product, changes only the
/// member's own details.
pub async fn change(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    medicine: NewMedicine,
) -> Result<ChangeResult, Problem> {
    let (node, member) = (submitter.node, call.caller.member);
    let fields = change_fields(&LedgerIndex::new(&node.view()), medicine)?;
    let recorder = own::product_recorder(&LedgerIndex::new(&node.view()), &fields.product)?;
    let is_own_only = recorder.is_some_and(|recorder| recorder != member)
        && fields.new_issuer.is_none()
        && !node.roles(member)?.contains(&Role::Regulator)
        && may_record(node, member)?;
    let (product, info) = (fields.product.clone(), fields.info.clone());
    let earlier = own::info(&LedgerIndex::new(&node.view()), member, &product)?.unwrap_or_default();
    let result = if is_own_only {
        check_info(&info)?;
        ChangeResult::Own { is_own_only }
    } else {
        ChangeResult::Ledger(call.submit(submitter, Act::ProductChange(fields)).await?)
    };
    links::reconsider(node, member, &product, [&earlier, &info])?;
    node.db().write(member, |tx| {
        own::set_info(tx, member, &product, is_own_only.then_some(&info))?;
        changes::note(tx, member, &product)
    })?;
    Ok(result)
}

/// Registers another code for a product. Only the issuer or a regulator may do so for the whole network, so a hospital's
/// code for an outside product becomes a link of its own.
pub async fn add_alias(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    request: NewProductAlias,
) -> Result<ChangeResult, Problem> {
    let alias = ProductAlias { alias: names::product(&request.alias)?, canonical: names::product(&request.product)? };
    let is_outside = own::product_recorder(&LedgerIndex::new(&submitter.node.view()), &alias.canonical)?.is_some();
    if is_outside && !role::is_regulator(submitter.node, call.caller)? {
        links::link(submitter.node, call.caller.member, &alias.canonical, &alias.alias)?;
        return Ok(ChangeResult::Own { is_own_only: true });
    }
    let (member, product) = (call.caller.member, alias.canonical.clone());
    let receipt = call.submit(submitter, Act::ProductAlias(alias)).await?;
    submitter.node.db().write(member, |tx| changes::note(tx, member, &product))?;
    Ok(ChangeResult::Ledger(receipt))
}

/// Builds the JSON form of a product from its leaf, aliases and information.
pub fn describe(index: &LedgerIndex<'_>, product: &ProductCode, leaf: &leaf::Product) -> Result<Product, Problem> {
    Ok(Product::new(product, leaf, &index.aliases(product)?, index.product_info(product)?.as_ref()))
}

/// Like [`describe`], with the member's own details in `info`.
pub(crate) fn describe_for(
    index: &LedgerIndex<'_>,
    member: MemberId,
    product: &ProductCode,
    leaf: &leaf::Product,
) -> Result<Product, Problem> {
    Ok(Product {
        info: own::info(index, member, product)?.as_ref().map(MedicineInfo::from),
        ..describe(index, product, leaf)?
    })
}

/// Builds the JSON form of a product together with its lots.
fn describe_with_lots(index: &LedgerIndex<'_>, member: MemberId, product: &ProductCode) -> Result<Medicine, Problem> {
    let Some((_, leaf)) = index.product(product)? else { return Err(Problem::new(Code::NodeIndex)) };
    let lots = index.lots(product)?.into_iter().map(|lot| MedicineLot {
        lot: lot.lot.as_str().to_owned(),
        expiry: clock::format_day(lot.expiry),
        state: state_name(lot.state).to_owned(),
    });
    Ok(Medicine { product: describe_for(index, member, product, &leaf)?, lots: lots.collect() })
}

/// Finds products whose names, pinyin, strength, codes, holder or ATC code contain all of the lower-case `words`. If
/// `lot` is given, only products with that lot match.
///
/// Falls back to fuzzy matching if nothing matches exactly. The returned flag is true if the results are fuzzy matches.
fn find(index: &LedgerIndex<'_>, words: &[String], lot: Option<&Lot>) -> Result<(Vec<ProductCode>, bool), NodeError> {
    let with_lot = |products: Vec<&ProductCode>| {
        let mut found = Vec::new();
        for product in products {
            let leaf = lot.map(|lot| index.leaf(&index.paths().lot(product, lot))).transpose()?;
            found.extend(leaf.is_none_or(|leaf| leaf.is_some()).then(|| product.clone()));
        }
        Ok::<_, NodeError>(found)
    };
    let search = SearchIndex::of(index)?;
    let mut found = with_lot(search.exact(words))?;
    if found.is_empty() {
        let keys = medicine_keys::of_number(&words.concat());
        found = with_lot(keys.iter().flat_map(|key| search.with_number(key)).collect())?;
    }
    let similar = if found.is_empty() { with_lot(search.similar(words))? } else { Vec::new() };
    Ok(if similar.is_empty() { (found, false) } else { (similar, true) })
}

/// Builds the action that updates a product. Omitted optional fields keep their values, so that `random_serials` and
/// the storage limits are not reset by accident.
fn change_fields(index: &LedgerIndex<'_>, medicine: NewMedicine) -> Result<ProductChange, Problem> {
    let product = names::product(&medicine.product)?;
    check_limits(&medicine)?;
    // If `product` is an alias or is unknown, the ledger rules will reject the change later.
    let current = index.product(&product)?.filter(|(canonical, _)| *canonical == product);
    let is_random = current.is_some_and(|(_, leaf)| leaf.random_serials);
    Ok(ProductChange {
        random_serials: medicine.random_serials.unwrap_or(is_random),
        new_issuer: medicine.issuer.map(MemberId),
        info: medicine.into_info(index.product_info(&product)?),
        product,
    })
}

/// Rejects a temperature range whose minimum exceeds its maximum. The ledger rules would only report a malformed event,
/// so this check gives a clearer error.
fn check_limits(medicine: &NewMedicine) -> Result<(), Problem> {
    check_range(medicine.limits.flatten())
}

fn check_range(limits: Option<TemperatureLimits>) -> Result<(), Problem> {
    if limits.is_some_and(|limits| limits.min_decicelsius > limits.max_decicelsius) {
        return Err(Problem::new(Rule::EventBody).because("invalid.temperature-range"));
    }
    Ok(())
}

/// Checks that the ledger can store these details, and names the field that it cannot.
pub(crate) fn check_info(info: &ProductInfo) -> Result<(), Problem> {
    let ProductInfo { name_zh, name_en, holder, form, strength, pack_size, approval_number, atc, limits } = info;
    let names = ["name_zh", "name_en", "holder", "form", "strength", "pack_size", "approval_number", "atc"];
    for (name, text) in
        names.into_iter().zip([name_zh, name_en, holder, form, strength, pack_size, approval_number, atc])
    {
        if text.len() > MAX_TEXT_BYTES {
            return Err(parameter(name).because("invalid.medicine-text").with("expected", MAX_TEXT_BYTES));
        }
        check_name(name, text)?;
    }
    check_range(limits.map(TemperatureLimits::from))
}

/// Maximum length of each of a product's texts on the ledger.
pub(crate) const MAX_TEXT_BYTES: usize = 200;

/// Maximum number of products in one response.
const MAX_RESULTS: usize = 200;
