//! Checks dispensings and vaccinations that another system reports. They are past facts, so they are stored in any case.

use crate::domain::{
    doses::Dose,
    medicines::service::{find_by_text, own},
    restrictions::{
        arrivals, boxes,
        letters::{self, types::LetterStatus},
        matching::Matcher,
        stock_holds,
        usability::{Restriction, Usability},
    },
    stock::counted::service::scan,
};
use medproof_basics::{
    alert::Alert,
    clock::format_day,
    code::Code,
    error::NodeError,
    identifiers::product_text,
    search::{
        medicine_keys,
        name_kind::{NameKind, NameKinds},
    },
};
use medproof_core::{
    identity::{Lot, MemberId, ProductCode},
    leaf::{Leaf, State},
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::api::problem::Problem;
use medproof_records::GivenBatch;
use medproof_rules::{RefusedObjectKind, Rule};
use serde_json::json;
use std::collections::BTreeSet;

/// Raises an alert if a patient got stock that must not be used, and returns true if so. The alert names no patient.
pub fn check(node: &Node, member: MemberId, given: &GivenBatch) -> Result<bool, Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let dose = Dose::read(&index, member, given)?;
    let lot = &dose.goods.lot;
    let mut products = dose.products.clone();
    if !dose.has_known_code && (lot.is_some() || letters::store::has_any(&view, member)?) {
        products.extend(by_name(&index, member, &dose)?);
    }
    reopen_letters(node, index, member, &dose, &products)?;
    if !dose.has_known_code && dose.synonym.is_none() {
        for entry in
            letters::unidentified::near_lines(&view, member, (given.stated_name(), &dose.keys), !products.is_empty())?
        {
            if Matcher::new(index, member).best(&dose.goods, &entry.line.scopes())?.is_some() {
                letters::reopen(node, member, &entry.letter)?;
            }
        }
    }
    if products.is_empty()
        && dose.synonym.is_none()
        && !NameKinds::of(&given.names).0.contains(&Some(NameKind::Generic))
    {
        ask_about_name(node, index, member, &dose)?;
    }
    for product in &products {
        // A record without a known code counts as the medicines of its name that have its batch.
        if !dose.products.contains(product)
            && lot.as_ref().map(|lot| index.lot(product, lot)).transpose()?.flatten().is_none()
        {
            continue;
        }
        let Some(code) = reason(node, index, member, (product, &dose), given)? else { continue };
        let details = json!({ "item": { "product": product_text(product), "lot": lot.as_ref().map(Lot::as_str) }, "refusal": code.as_str() });
        let alert =
            Alert::new("stock", Code::NodeStockUnusableGiven.as_str(), node.clock().now(), details)?.for_member(member);
        node.db().write(medproof_basics::alert::storage::SCOPE, |tx| alert.save_unless_duplicate(tx))?;
        return Ok(true);
    }
    Ok(false)
}

/// Searches for the medicines that a record without a known code may mean.
fn by_name(index: &LedgerIndex<'_>, member: MemberId, dose: &Dose) -> Result<BTreeSet<ProductCode>, Problem> {
    let search = |key: &String| find_by_text(index, key.rsplit(' ').next().unwrap_or_default()).map(|found| found.0);
    let (parts, names): (Vec<_>, Vec<_>) = dose.keys.iter().partition(|key| key.starts_with(medicine_keys::PART));
    let mut products = BTreeSet::new();
    for key in names {
        products.extend(search(key)?);
    }
    // A brand may precede the name. Other medicines share its parts, so those need a second look.
    if products.is_empty() {
        let wanted = medicine_keys::counterparts(&dose.keys);
        for product in parts.into_iter().map(search).collect::<Result<Vec<_>, _>>()?.concat() {
            let keys = letters::keys::keys_of(&product, own::info(index, member, &product)?.as_ref());
            products.extend((!keys.is_disjoint(&wanted)).then_some(product));
        }
    }
    Ok(products)
}

/// Reopens the closed letters that may cover a dose, which is of one of `products` or known only by its name.
fn reopen_letters(
    node: &Node,
    index: LedgerIndex<'_>,
    member: MemberId,
    dose: &Dose,
    products: &BTreeSet<ProductCode>,
) -> Result<(), Problem> {
    let matcher = Matcher::new(index, member);
    let mut ids = BTreeSet::new();
    for product in products {
        ids.extend(matcher.hits(&dose.as_goods(&index, member, product)?)?.into_iter().map(|hit| hit.letter));
    }
    for key in dose.keys.iter().filter(|_| !dose.has_known_code) {
        for entry in letters::store::lines_with(index.view(), member, key.clone())? {
            ids.extend(matcher.best(&dose.goods, &entry.line.scopes())?.map(|_| entry.letter));
        }
    }
    if let Some(lot) = dose.telling_batch() {
        ids.extend(letters::store::naming_batch(index.view(), member, &lot.into())?);
    }
    ids.iter().try_for_each(|id| letters::reopen(node, member, id))
}

/// Makes sure that an open letter asks about a name that the node cannot identify. The answer then reopens the right ones.
fn ask_about_name(node: &Node, index: LedgerIndex<'_>, member: MemberId, dose: &Dose) -> Result<(), Problem> {
    for letter in letters::store::newest(index.view(), member, None, false) {
        let letter = letter?;
        for line in letter.lines.iter().filter(|_| letter.status != LetterStatus::Lifted) {
            if Matcher::new(index, member).best(&dose.goods, &line.scopes())?.is_some() {
                return letters::reopen(node, member, &letter.id);
            }
        }
    }
    Ok(())
}

fn reason(
    node: &Node,
    index: LedgerIndex<'_>,
    member: MemberId,
    (product, dose): (&ProductCode, &Dose),
    given: &GivenBatch,
) -> Result<Option<Code>, Problem> {
    let lot = dose.goods.lot.as_ref();
    let leaf = lot.map(|lot| index.lot(product, lot)).transpose()?.flatten();
    let expiry = leaf.map(|leaf| own::expiry(&index, member, product, &leaf)).transpose()?;
    // An old record of a batch that has expired since is no finding.
    let was_in_date =
        expiry.zip(given.date.as_deref()).is_some_and(|(expiry, date)| date <= format_day(expiry).as_str());
    let applies = |found: &Restriction| !(was_in_date && matches!(found, Restriction::Expired { .. }));
    if let Some(found) = Usability::new(node, index, member)
        .restrictions_of(&dose.as_goods(&index, member, product)?)?
        .into_iter()
        .find(applies)
    {
        return Ok(Some(found.code()));
    }
    if let Some(pack) = &dose.pack {
        if boxes::is_suspect(&index, member, pack)? {
            return Ok(Some(Code::NodeStockSuspect));
        }
        if stock_holds::on_box(&index, member, pack)?.is_some()
            || arrivals::awaiting_quarantine(&index, member)?.contains(pack)
        {
            return Ok(Some(Code::NodeStockHeld));
        }
    }
    if let Some(path) = dose.pack.as_ref().map(|pack| index.paths().pack(pack))
        && let Some(Leaf::Pack(leaf)) = index.leaf(&path)?
    {
        return Ok(match index.pack_standing(&path, &leaf)?.state.known() {
            Some(State::Quarantined | State::Locked) => Some(Code::NodeStockHeld),
            Some(state @ (State::Stolen | State::Destroyed)) => {
                Some(Rule::State(state, RefusedObjectKind::Pack).into())
            }
            _ => None,
        });
    }
    let mut lines = Vec::new();
    for batch in scan::in_stock(&index, member, product, lot)? {
        let sites = batch.sites(index.view(), member)?.into_iter();
        lines.extend(
            sites.map(|site| batch.stock(index.view(), &index, member, site)).collect::<Result<Vec<_>, NodeError>>()?,
        );
    }
    Ok((!lines.is_empty() && lines.iter().all(|line| line.free() == 0)).then_some(Code::NodeStockHeld))
}
