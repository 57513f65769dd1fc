//! Products, lots and packs that hospitals record because the manufacturer is not a member (rules version 3).
//!
//! Nobody owns a recorded product until a manufacturer takes it over. So any hospital may add lots and packs, and only
//! a regulator may restrict them. From rules version 5 on, wholesalers and pharmacies record like hospitals.

use super::{
    lots::{self, LotRelease},
    movement::ReturnReason,
    outside, ownership,
    packs::{self, PackRegister},
    products,
    reports::RecallReports,
};
use crate::{
    body::{EventItems, SiteId, field::fields},
    check::{ItemRequirements, refuse_unless_active},
    context::ExecutionContext,
    hold,
    item::ItemLeaf,
    refusal::{ExecutionError, RefusedObjectKind, Rule, refuse, require},
    table::ItemColumn,
};
use medproof_core::{
    event::MemberRole,
    identity::{Day, Lot, PackId, ProductCode},
    info::ProductInfo,
    leaf::{self, Leaf, LeafPathBuilder, Product, RecordedProduct, State, StateCode},
    state::Path,
};
use std::num::NonZeroU16;

fields! {
    /// The information that a hospital records for a product, or that its manufacturer states when taking it over.
    ProductRecord {
        /// The product's code.
        product: ProductCode,
        /// Names, details and storage limits.
        info: ProductInfo,
    }
}

fields! {
    /// The return of packs to a supplier that is not a member.
    ReturnOutside {
        /// The reason.
        reason: ReturnReason,
        /// The site that the packs leave.
        site: SiteId,
        /// The packs.
        items: EventItems,
    }
}

fields! {
    /// The holder of recorded packs corrects their lot (rules version 4).
    PackLotCorrection {
        /// The lot that is printed on the packs.
        lot: Lot,
        /// The packs.
        items: EventItems,
    }
}

fields! {
    /// The holder of recorded packs corrects their size (rules version 5).
    PackSizeCorrection {
        /// The number of dose units in a full pack.
        size: NonZeroU16,
        /// The units that the ledger has in each pack.
        before: NonZeroU16,
        /// The units that are really in each pack. An opened one may turn out to be empty.
        after: u16,
        /// The packs.
        items: EventItems,
    }
}

pub(crate) fn record_product(
    context: &mut ExecutionContext<'_, '_>,
    fields: &ProductRecord,
) -> Result<(), ExecutionError> {
    context.require_free_product(&fields.product)?;
    let product = described(context, &fields.info);
    let leaf = RecordedProduct { product, is_taken_over: false, last_expiry: Day(0), restricted: Vec::new() };
    products::put_recorded(context, &fields.product, None, leaf, Some(fields.info.clone()));
    Ok(())
}

pub(crate) fn take_over(context: &mut ExecutionContext<'_, '_>, fields: &ProductRecord) -> Result<(), ExecutionError> {
    let before = context.product(&fields.product)?;
    let Some(recorded) = context.recorded_product(&fields.product)?.filter(|leaf| !leaf.is_taken_over) else {
        return refuse(Rule::ProductOwned);
    };
    if context.rules_version()? >= 4 {
        ownership::use_consent(context, &fields.product)?;
    }
    let product = Product { state: before.state, ..described(context, &fields.info) };
    let leaf = RecordedProduct { product, is_taken_over: true, ..recorded };
    products::put_recorded(context, &fields.product, Some(before), leaf, Some(fields.info.clone()));
    Ok(())
}

/// Records a lot. After a takeover only the manufacturer or a regulator may, for goods made before it joined.
pub(crate) fn record_lot(context: &mut ExecutionContext<'_, '_>, fields: &LotRelease) -> Result<(), ExecutionError> {
    let (path, lot) = lots::new_lot(context, fields, true)?;
    let Some(recorded) = context.recorded_product(&fields.product)? else { return refuse(Rule::ProductOwned) };
    match recorded.owner() {
        _ if context.is_regulator() => {}
        Some(owner) => require(owner == context.sender(), Rule::ProductOwned)?,
        None => require(context.head.role != MANUFACTURER, Rule::IssuerOther)?,
    }
    context.put(path, Leaf::RecordedLot(lot.clone()));
    lots::mark_unmoved(context, &path)?;
    if context.rules_version()? >= 4 {
        context.put(LeafPathBuilder::lot_shared(&path), shared_flag(false));
    }
    lots::put(context, &fields.product, path, None, lot)
}

pub(crate) fn record_packs(
    context: &mut ExecutionContext<'_, '_>,
    fields: &PackRegister,
) -> Result<(), ExecutionError> {
    let (path, lot) = packs::open_lot(context, fields)?;
    require(context.is_recorded_lot(&path)?, Rule::ProductOwned)?;
    note_second_hospital(context, &path, &lot)?;
    let template = packs::new_pack(context, fields);
    for (index, serial) in fields.serials.iter().enumerate() {
        let pack = PackId { product: fields.product.clone(), serial: serial.clone() };
        let recorded = match context.leaves.leaf(&context.paths.pack(&pack))? {
            Some(Leaf::Pack(leaf)) if leaf.is_returned_outside() && leaf.lot == template.lot => {
                record_again(context, &pack, fields.quantity)
            }
            _ => packs::register_one(context, pack, &fields.lot, &template),
        };
        recorded.map_err(|error| error.at_item(index))?;
    }
    Ok(())
}

/// Moves recorded packs to another recorded lot. They cannot leave a restricted, reported or expired one.
pub(crate) fn correct_lot(
    context: &mut ExecutionContext<'_, '_>,
    fields: &PackLotCorrection,
) -> Result<(), ExecutionError> {
    let check = ItemRequirements::new(ItemColumn::Destroy, fields.items.capacity);
    context.update_items(&fields.items, check, |context, item| {
        let ItemLeaf::Pack { pack, lot, leaf, before } = &mut item.leaf else { return refuse(Rule::EventBody) };
        let (old_path, old) = lots::find(context, &pack.product, lot)?;
        let (path, new) = lots::find(context, &pack.product, &fields.lot)?;
        require(context.is_recorded_lot(&old_path)? && context.is_recorded_lot(&path)?, Rule::ProductOwned)?;
        refuse_unless_active(old.state, RefusedObjectKind::Lot)?;
        let is_reported = RecallReports::load(context, &old_path)?.open().next().is_some();
        let is_marked = before.state == State::Recalled.into();
        require(!is_reported && !is_marked, Rule::State(State::Recalled, RefusedObjectKind::Lot))?;
        require(context.now.0 < old.expiry.end_ms(), Rule::Expired)?;
        leaf.lot = context.paths.lot_ref(&pack.product, &fields.lot);
        *lot = fields.lot.clone();
        lots::mark_moved(context, &path)?;
        note_second_hospital(context, &path, &new)
    })
}

/// Changes the units in recorded packs, also under a hold or inside a case. An unopened pack stays full.
pub(crate) fn correct_size(
    context: &mut ExecutionContext<'_, '_>,
    fields: &PackSizeCorrection,
) -> Result<(), ExecutionError> {
    let check = ItemRequirements::new(ItemColumn::Quarantine, fields.items.capacity);
    context.update_items(&fields.items, check, |context, item| {
        let ItemLeaf::Pack { pack, lot, .. } = &item.leaf else { return refuse(Rule::EventBody) };
        let (path, _) = lots::find(context, &pack.product, lot)?;
        require(context.is_recorded_lot(&path)?, Rule::ProductOwned)?;
        let is_opened = match hold::underlying_state(item.state, item.prior).known() {
            Some(State::Active) => false,
            Some(State::PartlyDispensed) => true,
            _ => return item.refuse_state(State::InTransit),
        };
        require(item.quantity() == fields.before.get(), Rule::QuantityShort)?;
        require(fields.after == fields.size.get() || (is_opened && fields.after < fields.size.get()), Rule::EventBody)?;
        item.set_quantity(fields.after);
        match &mut item.prior {
            Some(leaf::PriorState::Held { state, .. }) if fields.after == 0 => *state = State::Dispensed.into(),
            Some(leaf::PriorState::Held { .. }) => {}
            // An undo would restore the units of the old size.
            prior => *prior = None,
        }
        if fields.after == 0 && item.prior.is_none() {
            item.set_state(State::Dispensed, context.today);
        }
        Ok(())
    })
}

/// Notes that a second hospital has read the lot's date from its packs, so that the first may no longer change it.
fn note_second_hospital(
    context: &mut ExecutionContext<'_, '_>,
    path: &Path,
    lot: &leaf::Lot,
) -> Result<(), ExecutionError> {
    if lot.issuer != context.sender() {
        lots::mark_moved(context, path)?;
        if context.rules_version()? >= 4 {
            context.put(LeafPathBuilder::lot_shared(path), shared_flag(true));
        }
    }
    Ok(())
}

/// Records a pack that an outside supplier took back and has delivered again. Its custody chain continues.
fn record_again(
    context: &mut ExecutionContext<'_, '_>,
    pack: &PackId,
    quantity: NonZeroU16,
) -> Result<(), ExecutionError> {
    let mut item = context.find_pack(pack)?;
    item.set_state(State::Active, context.today);
    item.set_quantity(quantity.get());
    context.set_holder(&mut item, context.sender());
    context.write_item(item);
    Ok(())
}

/// Takes recorded packs off the ledger. An opened or quarantined pack is also emptied, so nobody can record it again.
/// From rules version 5 on it also returns a member's packs, which another member may then receive.
pub(crate) fn return_outside(
    context: &mut ExecutionContext<'_, '_>,
    fields: &ReturnOutside,
) -> Result<(), ExecutionError> {
    let check = ItemRequirements::new(ItemColumn::Return, fields.items.capacity);
    context.update_items(&fields.items, check, |context, item| {
        let ItemLeaf::Pack { leaf, .. } = &item.leaf else { return refuse(Rule::EventBody) };
        let is_recorded = context.is_recorded_lot(&leaf.lot.path(&item.path))?;
        require(is_recorded || context.is_network_open()?, Rule::ProductOwned)?;
        if hold::underlying_state(item.state, item.prior) == State::InTransit.into() {
            return item.refuse_state(State::InTransit);
        }
        item.prior = None;
        if item.state != State::Active.into() {
            item.set_quantity(0);
        } else if !is_recorded {
            outside::send(context, item);
            return Ok(());
        }
        item.set_state(State::Exported, context.today);
        Ok(())
    })
}

/// Copies a recorded lot's state and expiry date into its product's leaf.
pub(super) fn update_product(
    context: &mut ExecutionContext<'_, '_>,
    product: &ProductCode,
    lot: &leaf::Lot,
    is_reported: bool,
) -> Result<(), ExecutionError> {
    let Some(mut leaf) = context.recorded_product(product)? else { return Ok(()) };
    leaf.last_expiry = leaf.last_expiry.max(lot.expiry);
    leaf.restricted.retain(|(state, listed)| *listed != lot.lot || *state == RecordedProduct::DISPUTED);
    if lot.state != State::Active.into() {
        leaf.restricted.push((lot.state, lot.lot.clone()));
    } else if is_reported {
        leaf.restricted.push((RecordedProduct::REPORTED, lot.lot.clone()));
    }
    put_with_list(context, product, leaf);
    Ok(())
}

/// Returns the leaf that says whether a second hospital has recorded packs of a lot. A lot without it counts as shared.
pub(super) fn shared_flag(is_shared: bool) -> Leaf {
    Leaf::RuleData(vec![is_shared.into()])
}

/// Writes a product's leaf after one entry was added to its list.
pub(super) fn put_with_list(context: &mut ExecutionContext<'_, '_>, product: &ProductCode, mut leaf: RecordedProduct) {
    let is_mark = |(state, _): &(StateCode, Lot)| state.known().is_none();
    leaf.restricted.sort_by_key(is_mark);
    // A recall is never refused for lack of room. A mark goes first, and else the oldest entry; the lot's own leaf still
    // has the state.
    if leaf.restricted.len() > RecordedProduct::MAX_RESTRICTED {
        leaf.restricted.remove(leaf.restricted.iter().position(is_mark).unwrap_or(0));
    }
    let path = context.product_path(product);
    context.put(path, Leaf::RecordedProduct(leaf));
}

/// Builds the fields of an active product that the sender describes. Its serials count as guessable, because nobody on
/// the ledger chose them.
fn described(context: &ExecutionContext<'_, '_>, info: &ProductInfo) -> Product {
    let (state, issuer) = (State::Active.into(), context.sender());
    Product { state, issuer, info_hash: info.hash(), random_serials: false, limits: info.limits }
}

const MANUFACTURER: MemberRole = MemberRole(2);
