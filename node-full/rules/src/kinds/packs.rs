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
    leaf::{Leaf, Pack, PackLocation, State},
};
use std::num::NonZeroU16;

fields! {
    /// Packs of one lot are registered by its issuer.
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
    let product = context.product(&fields.product)?;
    products::check_state(context, &product, ProductColumn::PackRegister)?;
    let (_, lot) = lots::find(context, &fields.product, &fields.lot)?;
    lots::check_state(context, &lot, LotColumn::PackRegister)?;
    require(context.now.0 < lot.expiry.end_ms(), Rule::Expired)?;
    context.require_issuer(&[lot.issuer])?;
    let custody = CustodyChainHead::START.after(&context.entry);
    let leaf = Pack {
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
    };
    for (index, serial) in fields.serials.iter().enumerate() {
        let pack = PackId { product: fields.product.clone(), serial: serial.clone() };
        register_one(context, pack, &fields.lot, &leaf).map_err(|error| error.at_item(index))?;
    }
    Ok(())
}

/// Registers one pack, using `leaf` as a template and adding its holder commitment.
fn register_one(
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
///
/// Such a pack is destroyed, empty and has exactly two events. No pack that was moved or dispensed can reach that
/// state.
pub fn was_taken_back(pack: &Pack) -> bool {
    (pack.state, pack.quantity_left, pack.events) == (State::Destroyed.into(), 0, 2)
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
