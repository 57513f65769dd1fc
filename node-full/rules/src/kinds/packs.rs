//! Event kinds 600 and 601: registration of packs and pack aliases.

use super::{lots, products};
use crate::{
    body::field::{BodyField, ListEntry, fields},
    body::items::pack_order,
    context::ExecutionContext,
    effect::{LeafEffect, PackEffect},
    item::ItemLeaf,
    refusal::{ExecutionError, Rule, require},
    table::{ItemColumn, LotColumn, ProductColumn},
};
use medproof_core::{
    custody::{CustodyChainHead, CustodyStep},
    encoding::{DecodeError, Reader},
    identity::{Lot, PackId, ProductCode, Serial},
    leaf::{self, Leaf, Pack, PackLocation, State},
    state::Path,
};
use std::num::NonZeroU16;

fields! {
    /// Packs of one lot are registered by its issuer, or recorded by a hospital.
    PackRegister {
        /// Their product.
        product: ProductCode,
        /// Their lot.
        lot: Lot,
        /// The number of dose units (such as tablets) in each pack.
        quantity: NonZeroU16,
        /// Their serials, 1 to 10,000.
        serials: Vec<Serial>,
    }
}

fields! {
    /// An event that adds aliases to packs. The registration must be each pack's only event so far.
    PackAlias {
        /// The aliases, each with its pack's canonical identity. There must be 1 to 10,000 entries.
        aliases: Vec<AliasPair>,
    }
}

fields! {
    /// An alias (an additional code on a pack) and the pack that it refers to.
    AliasPair {
        /// The additional identity. Its product code must be an alias of the pack's product.
        alias: PackId,
        /// The pack's canonical identity.
        canonical: PackId,
    }
}

impl ListEntry for AliasPair {
    const MIN_LEN_BYTES: usize = 14;

    fn before(&self, other: &Self) -> bool {
        pack_order(&self.alias) < pack_order(&other.alias)
    }
}

impl BodyField for NonZeroU16 {
    fn put(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(&self.get().to_be_bytes());
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        Self::new(reader.u16()?).ok_or(DecodeError::Value)
    }
}

pub(crate) fn register(context: &mut ExecutionContext<'_, '_>, fields: &PackRegister) -> Result<(), ExecutionError> {
    let (path, lot) = open_lot(context, fields)?;
    require(!context.is_recorded_lot(&path)?, Rule::LotRecorded)?;
    context.require_issuer(&[lot.issuer])?;
    let template = new_pack(context, fields);
    for (index, serial) in fields.serials.iter().enumerate() {
        let pack = PackId { product: fields.product.clone(), serial: serial.clone() };
        register_one(context, pack, &fields.lot, &template).map_err(|error| error.at_item(index))?;
    }
    Ok(())
}

/// Loads a lot, and checks that it and its product can take new packs.
pub(super) fn open_lot(
    context: &mut ExecutionContext<'_, '_>,
    fields: &PackRegister,
) -> Result<(Path, leaf::Lot), ExecutionError> {
    let product = context.product(&fields.product)?;
    products::check_state(context, &product, ProductColumn::PackRegister)?;
    let (path, lot) = lots::find(context, &fields.product, &fields.lot)?;
    lots::check_state(context, &lot, LotColumn::PackRegister)?;
    require(context.now.0 < lot.expiry.end_ms(), Rule::Expired)?;
    Ok((path, lot))
}

/// Builds the leaf that the event's packs share, apart from their holder commitments.
pub(super) fn new_pack(context: &ExecutionContext<'_, '_>, fields: &PackRegister) -> Pack {
    let custody = CustodyChainHead::START.after(&context.entry);
    Pack {
        state: State::Active.into(),
        lot: context.paths.lot_ref(&fields.product, &fields.lot),
        prior: None,
        quantity_left: fields.quantity.get(),
        since: context.today,
        place: PackLocation::Holder(custody.hash),
        registering_key: context.head.key_number,
        registered: context.today,
        events: custody.events,
        custody: custody.hash,
    }
}

/// Registers one pack, using `leaf` as a template and adding its holder commitment.
pub(super) fn register_one(
    context: &mut ExecutionContext<'_, '_>,
    pack: PackId,
    lot: &Lot,
    leaf: &Pack,
) -> Result<(), ExecutionError> {
    let path = context.paths.pack(&pack);
    if !matches!(context.leaves.leaf(&path)?, Some(Leaf::Pack(pack)) if was_taken_back(pack)) {
        context.require_free_pack(&path)?;
    }
    let after =
        Pack { place: PackLocation::Holder(context.holder_commitment(&path, context.sender())), ..leaf.clone() };
    context.put(path, Leaf::Pack(after.clone()));
    let (lot, held, steps) =
        (lot.clone(), Some(context.held_by(context.sender())), vec![CustodyStep::Own(context.entry)]);
    context.effects.push(LeafEffect::Pack(PackEffect {
        pack,
        path,
        lot,
        before: None,
        after,
        held,
        undo: None,
        steps,
    }));
    Ok(())
}

/// Returns true if the pack's registration was cancelled, so that its serial is free again.
pub fn was_taken_back(pack: &Pack) -> bool {
    pack.is_taken_back()
}

pub(crate) fn add_aliases(context: &mut ExecutionContext<'_, '_>, fields: &PackAlias) -> Result<(), ExecutionError> {
    for (index, pair) in fields.aliases.iter().enumerate() {
        add_alias(context, pair).map_err(|error| error.at_item(index))?;
    }
    Ok(())
}

fn add_alias(context: &mut ExecutionContext<'_, '_>, pair: &AliasPair) -> Result<(), ExecutionError> {
    let canonical_path = context.paths.pack(&pair.canonical);
    let is_alias = matches!(context.leaves.leaf(&canonical_path)?, Some(Leaf::PackAlias(_)));
    require(!is_alias, Rule::AliasOfAlias)?;
    let mut item = context.find_pack(&pair.canonical)?;
    item.check_state(ItemColumn::Alias)?;
    let issuers = context.issuers(&item)?;
    context.require_issuer(issuers.get(..1).unwrap_or(&[]))?;
    require(matches!(&item.leaf, ItemLeaf::Pack { leaf, .. } if leaf.events == 1), Rule::AliasLate)?;
    let product_path = context.product_path(&pair.alias.product);
    let is_alias = matches!(
        context.leaves.leaf(&product_path)?,
        Some(Leaf::ProductAlias(product)) if *product == pair.canonical.product
    );
    require(is_alias, Rule::AliasProduct)?;
    let path = context.paths.pack(&pair.alias);
    context.require_free_pack(&path)?;
    context.put(path, Leaf::PackAlias(pair.canonical.clone()));
    let (alias, canonical) = (pair.alias.clone(), pair.canonical.clone());
    context.effects.push(LeafEffect::PackAlias { alias, canonical });
    Ok(())
}
