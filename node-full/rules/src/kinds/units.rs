//! Events that pack items into logistic units (aggregation) and take them out again (disaggregation). See
//! `docs/reference/events.md` section 5.

use crate::{
    body::{
        Capacity, EventItems, EventSalt, EventUnitRef,
        field::{BodyField, fields},
        items::UnitContents,
    },
    check::ItemRequirements,
    context::ExecutionContext,
    exposure,
    item::{ItemLeaf, ItemWorkingCopy},
    overlay::ReadError,
    refusal::{ExecutionError, Rule, refuse, require},
    table::ItemColumn,
};
use medproof_core::{
    custody::CustodyChainHead,
    encoding::{DecodeError, Reader},
    leaf::{
        Leaf, LogisticUnitLeaf, MAX_UNIT_DEPTH, ParentUnitId, State, StorageLimits, TemperatureExposure, UnitLocation,
    },
};

/// An event that packs items into a logistic unit. A unit's SSCC (shipping container code) can be reused, and each use
/// is called a generation. If `unit` is the SSCC's next generation, the event creates that unit.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a kind has these fields in rules version 0")]
pub struct AggregationBody {
    /// The target unit.
    pub unit: ParentUnitId,
    /// The salt that opens the unit's holder commitment, or `None` if this event creates the unit.
    pub unit_salt: Option<EventSalt>,
    /// The items to pack, which the sender must hold.
    pub items: EventItems,
}

/// Items are removed from a unit.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a kind has these fields in rules version 0")]
pub struct DisaggregationBody {
    /// The source unit.
    pub unit: ParentUnitId,
    /// The salt that opens its holder commitment.
    pub unit_salt: EventSalt,
    /// The direct children to remove, without salts.
    pub items: EventItems,
}

fields! {
    /// An event that empties a unit completely. The unit's SSCC can then be reused for a new unit.
    Dissolve {
        /// The unit.
        unit: ParentUnitId,
        /// The salt that opens the holder commitment of the outermost unit.
        salt: EventSalt,
    }
}

const AS_PARENT: ItemRequirements = ItemRequirements::new(ItemColumn::DisaggregateParent, Capacity::Holder);

pub(crate) fn aggregate(
    context: &mut ExecutionContext<'_, '_>,
    fields: &AggregationBody,
) -> Result<(), ExecutionError> {
    if let Some(index) = fields.items.units.iter().position(|item| item.unit == fields.unit) {
        return refuse(Rule::UnitSelf).map_err(|error: ExecutionError| error.at_item(index));
    }
    let mut unit = load_or_create_unit(context, fields)?;
    context.leave_dissolved_unit(&mut unit)?;
    context.append_once(&mut unit);
    let mut totals = UnitTotals::of(context, &unit)?;
    let check = ItemRequirements::new(ItemColumn::AggregateChild, fields.items.capacity);
    context.for_each_checked(&fields.items, check, |context, item| {
        add_child(context, item, fields.unit, &unit, &mut totals)
    })?;
    totals.check()?;
    totals.put(context, &mut unit);
    context.write_item(unit);
    Ok(())
}

pub(crate) fn disaggregate(
    context: &mut ExecutionContext<'_, '_>,
    fields: &DisaggregationBody,
) -> Result<(), ExecutionError> {
    let mut unit = context.load_checked_unit(fields.unit, Some(fields.unit_salt), &AS_PARENT)?;
    context.leave_dissolved_unit(&mut unit)?;
    context.append_once(&mut unit);
    let (units, packs) = (&fields.items.units, &fields.items.packs);
    for (index, child) in units.iter().enumerate() {
        let found = context.find_unit(child.unit);
        found.and_then(|item| remove_child(context, item, fields.unit, &unit)).map_err(|error| error.at_item(index))?;
    }
    for (index, child) in (units.len()..).zip(packs) {
        let found = context.find_pack(&child.pack);
        found.and_then(|item| remove_child(context, item, fields.unit, &unit)).map_err(|error| error.at_item(index))?;
    }
    drop_children(&mut unit, fields.items.len())?;
    context.write_item(unit);
    Ok(())
}

pub(crate) fn dissolve(context: &mut ExecutionContext<'_, '_>, fields: &Dissolve) -> Result<(), ExecutionError> {
    let item = context.find_unit(fields.unit)?;
    let location = context.locate(&item)?;
    match location.parent.filter(|outer| !outer.is_dissolved()) {
        None => {
            let check = ItemRequirements::new(ItemColumn::Dissolve, Capacity::Holder);
            let mut unit = context.load_checked_unit(fields.unit, Some(fields.salt), &check)?;
            context.leave_dissolved_unit(&mut unit)?;
            context.mark_dissolved(&mut unit);
            context.write_item(unit);
            Ok(())
        }
        Some(outer) => dissolve_inside(context, item, outer.unit, fields.salt),
    }
}

/// Dissolves a nested unit by first removing it from its parent, which must be an outermost unit.
fn dissolve_inside(
    context: &mut ExecutionContext<'_, '_>,
    mut item: ItemWorkingCopy,
    outer: ParentUnitId,
    salt: EventSalt,
) -> Result<(), ExecutionError> {
    let mut outer_unit = context.load_checked_unit(outer, Some(salt), &AS_PARENT)?;
    context.leave_dissolved_unit(&mut outer_unit)?;
    context.append_once(&mut outer_unit);
    item.inherit_holds(outer_unit.prior, context.today);
    item.check_state(ItemColumn::Dissolve)?;
    context.inherit_exposure(&item, outer)?;
    context.append_unit_step(&mut item, &outer_unit.path, outer_unit.custody);
    context.mark_dissolved(&mut item);
    drop_children(&mut outer_unit, 1)?;
    context.write_item(outer_unit);
    context.write_item(item);
    Ok(())
}

/// Loads the unit that the items are being packed into. If the event names the next generation of the SSCC, creates the
/// unit instead. Each reuse of an SSCC starts a new generation.
fn load_or_create_unit(
    context: &mut ExecutionContext<'_, '_>,
    fields: &AggregationBody,
) -> Result<ItemWorkingCopy, ExecutionError> {
    let head = context.unit_head(fields.unit.sscc)?;
    if head == Some(fields.unit.generation) {
        let check = ItemRequirements::new(ItemColumn::AggregateParent, Capacity::Holder);
        return context.load_checked_unit(fields.unit, fields.unit_salt, &check);
    }
    let next = head.unwrap_or(0).checked_add(1);
    require(next == Some(fields.unit.generation), Rule::UnitGeneration)?;
    if let Some(generation) = head {
        check_previous_generation(context, ParentUnitId { generation, ..fields.unit })?;
    }
    require(fields.unit_salt.is_none(), Rule::EventBody)?;
    Ok(new_generation(context, fields.unit))
}

/// Checks that the previous generation was dissolved.
fn check_previous_generation(context: &mut ExecutionContext<'_, '_>, last: ParentUnitId) -> Result<(), ExecutionError> {
    let (path, leaf) = context.referenced_unit(last)?;
    if matches!(leaf.place, UnitLocation::Dissolved(_)) {
        return Ok(());
    }
    match leaf.state.known() {
        Some(State::Stolen | State::Destroyed) => refuse(Rule::UnitFinal),
        Some(_) => refuse(Rule::UnitLive),
        None => Err(ReadError::Tree(path).into()),
    }
}

fn new_generation(context: &mut ExecutionContext<'_, '_>, unit: ParentUnitId) -> ItemWorkingCopy {
    let path = context.paths.unit(unit);
    let leaf = LogisticUnitLeaf {
        state: State::Active.into(),
        prior: None,
        since: context.today,
        place: UnitLocation::Holder(context.holder_commitment(&path, context.sender())),
        children: 0,
        levels: 1,
        limits: None,
        events: CustodyChainHead::START.events,
        custody: CustodyChainHead::START.hash,
    };
    context.put(context.paths.unit_head(unit.sscc), Leaf::UnitHead(unit.generation));
    let mut item = ItemWorkingCopy::of_unit(unit, path, leaf, None);
    context.set_holder(&mut item, context.sender());
    item
}

/// A unit's child count, depth, limits and exposure, accumulated while items are added.
struct UnitTotals {
    children: u32,
    levels: u8,
    limits: Option<StorageLimits>,
    exposure: Option<TemperatureExposure>,
    exposure_before: Option<TemperatureExposure>,
}

impl UnitTotals {
    fn of(context: &mut ExecutionContext<'_, '_>, unit: &ItemWorkingCopy) -> Result<Self, ExecutionError> {
        let path = context.exposure_path(&unit.leaf);
        let exposure = context.exposure_at(&path)?;
        let ItemLeaf::Unit { leaf, .. } = &unit.leaf else { return Err(ReadError::Tree(unit.path).into()) };
        let (children, levels, limits) = (leaf.children, leaf.levels, leaf.limits);
        Ok(Self { children, levels, limits, exposure_before: exposure.clone(), exposure })
    }

    /// Adds a child with these packing levels, limits and exposure.
    fn add(
        &mut self,
        levels: u8,
        limits: Option<StorageLimits>,
        exposure: Option<&TemperatureExposure>,
    ) -> Result<(), ExecutionError> {
        let is_first = self.children == 0 && self.exposure.is_none();
        let Some(children) = self.children.checked_add(1) else { return refuse(Rule::UnitFull) };
        self.children = children;
        self.levels = self.levels.max(levels);
        require(usize::from(self.levels) <= MAX_UNIT_DEPTH, Rule::UnitTooDeep)?;
        self.limits = match (self.limits, limits) {
            (Some(own), Some(of_child)) => match exposure::narrow(&own, &of_child) {
                None => return refuse(Rule::UnitLimits),
                narrowed => narrowed,
            },
            (own, of_child) => own.or(of_child),
        };
        self.exposure = exposure::with_child(self.exposure.as_ref(), exposure, is_first);
        Ok(())
    }

    /// Rejects the unit if its combined temperature exposure exceeds the strictest storage limits among its contents.
    fn check(&self) -> Result<(), ExecutionError> {
        let is_over =
            self.limits.zip(self.exposure.as_ref()).is_some_and(|(limits, of)| exposure::exceeds_limits(of, &limits));
        require(!is_over, Rule::UnitExposure)
    }

    fn put(self, context: &mut ExecutionContext<'_, '_>, unit: &mut ItemWorkingCopy) {
        if let ItemLeaf::Unit { leaf, .. } = &mut unit.leaf {
            (leaf.children, leaf.levels, leaf.limits) = (self.children, self.levels, self.limits);
        }
        if let Some(exposure) = self.exposure.filter(|exposure| Some(exposure) != self.exposure_before.as_ref()) {
            let path = context.exposure_path(&unit.leaf);
            context.put_exposure(unit.leaf.name(), path, exposure);
        }
    }
}

/// Adds a child to the unit.
fn add_child(
    context: &mut ExecutionContext<'_, '_>,
    mut item: ItemWorkingCopy,
    into: ParentUnitId,
    unit: &ItemWorkingCopy,
    totals: &mut UnitTotals,
) -> Result<(), ExecutionError> {
    context.leave_dissolved_unit(&mut item)?;
    let (levels, limits) = match &item.leaf {
        ItemLeaf::Unit { leaf, .. } => (leaf.levels.saturating_add(1), leaf.limits),
        ItemLeaf::Pack { pack, .. } => (1, context.product(&pack.product)?.limits),
    };
    let exposure_path = context.exposure_path(&item.leaf);
    let exposure = context.exposure_at(&exposure_path)?;
    totals.add(levels, limits, exposure.as_ref())?;
    item.clear_undo();
    context.put_inside(&mut item, into);
    context.append_unit_step(&mut item, &unit.path, unit.custody);
    context.write_item(item);
    Ok(())
}

/// Removes a direct child from the unit. The child inherits the unit's holds and exposure, and the sender becomes its
/// holder.
fn remove_child(
    context: &mut ExecutionContext<'_, '_>,
    mut item: ItemWorkingCopy,
    from: ParentUnitId,
    unit: &ItemWorkingCopy,
) -> Result<(), ExecutionError> {
    require(item.place == UnitLocation::Inside(from), Rule::UnitNotChild)?;
    item.check_state(ItemColumn::DisaggregateChild)?;
    item.inherit_holds(unit.prior, context.today);
    context.inherit_exposure(&item, from)?;
    context.set_holder(&mut item, context.sender());
    context.append_unit_step(&mut item, &unit.path, unit.custody);
    context.write_item(item);
    Ok(())
}

fn drop_children(unit: &mut ItemWorkingCopy, count: usize) -> Result<(), ExecutionError> {
    let path = unit.path;
    let ItemLeaf::Unit { leaf, .. } = &mut unit.leaf else { return Err(ReadError::Tree(path).into()) };
    let count = u32::try_from(count).unwrap_or(u32::MAX);
    leaf.children = leaf.children.checked_sub(count).ok_or(ReadError::Tree(path))?;
    Ok(())
}

impl BodyField for AggregationBody {
    fn put(&self, out: &mut Vec<u8>) {
        let unit = EventUnitRef { unit: self.unit, salt: self.unit_salt };
        UnitContents::<true> { unit, items: self.items.clone() }.put(out);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let UnitContents::<true> { unit, items } = BodyField::get(reader)?;
        Ok(Self { unit: unit.unit, unit_salt: unit.salt, items })
    }
}

impl BodyField for DisaggregationBody {
    fn put(&self, out: &mut Vec<u8>) {
        let unit = EventUnitRef { unit: self.unit, salt: Some(self.unit_salt) };
        UnitContents::<false> { unit, items: self.items.clone() }.put(out);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let UnitContents::<false> { unit, items } = BodyField::get(reader)?;
        Ok(Self { unit: unit.unit, unit_salt: unit.salt.ok_or(DecodeError::Value)?, items })
    }
}
