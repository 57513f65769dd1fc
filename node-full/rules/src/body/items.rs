//! The units and packs in an event, and the sender's relationship to them (such as holder or issuer). Salts prove that
//! relationship.
//!
//! ```text
//! items = capacity u8 ‖ salts ‖ units ‖ packs                  (1 to 10,000 units and packs together)
//! salts = count u16 ‖ count × event salt 32, strictly ascending, each used
//! units = count u16 ‖ count × (unit ref ‖ salt index u16), strictly ascending
//! packs = count u16 ‖ count × (product code ‖ count u16 ≥ 1 ‖ count × (serial ‖ salt index u16))
//! ```

use super::field::{BodyField, MAX_ITEMS, words};
use medproof_core::{
    encoding::{DecodeError, Reader, WireFormat, put_count16},
    identity::{PackId, ProductCode, Serial},
    leaf::ParentUnitId,
};

words! {
    /// The sender's relationship to an item, which entitles the sender to act on it.
    Capacity {
        /// The sender holds the item. The salts open the holder commitments.
        Holder = 1,
        /// The sender issued the pack's lot or product.
        Issuer = 2,
        /// The sender is a regulator.
        Regulator = 3,
        /// The sender made the item's last change and is acting at the same site again. The item's salt proves this by
        /// opening its place commitment (a salted hash of the member and the site).
        Shipper = 4,
    }
}

impl Capacity {
    /// Returns the capacity's letter in the role table.
    pub const fn letter(self) -> char {
        match self {
            Self::Holder => 'h',
            Self::Issuer => 'i',
            Self::Regulator => 'r',
            Self::Shipper => 's',
        }
    }

    const fn has_salts(self) -> bool {
        matches!(self, Self::Holder | Self::Shipper)
    }
}

/// The salt of the event that last set an item's holder or place. Revealing it opens the corresponding commitment in
/// the item's leaf.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[expect(clippy::exhaustive_structs, reason = "32 bytes and nothing else")]
pub struct EventSalt(pub [u8; 32]);

/// A logistic unit that an event refers to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a name and a salt")]
pub struct EventUnitRef {
    /// The unit.
    pub unit: ParentUnitId,
    /// The salt that opens the item's holder or place commitment. Set only if the sender's `Capacity` requires a salt.
    pub salt: Option<EventSalt>,
}

/// A pack that an event refers to.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a name and a salt")]
pub struct EventPackRef {
    /// The pack.
    pub pack: PackId,
    /// The salt that opens the item's holder or place commitment. Set only if the sender's `Capacity` requires a salt.
    pub salt: Option<EventSalt>,
}

/// The units and packs of an event. The order in which they are added does not matter.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "items have these parts in rules version 0")]
pub struct EventItems {
    /// The capacity in which the sender acts.
    pub capacity: Capacity,
    /// The units.
    pub units: Vec<EventUnitRef>,
    /// The packs.
    pub packs: Vec<EventPackRef>,
}

impl EventItems {
    /// Creates an empty list.
    pub const fn new(capacity: Capacity) -> Self {
        Self { capacity, units: Vec::new(), packs: Vec::new() }
    }

    /// Adds a pack.
    #[must_use]
    pub fn pack(mut self, pack: PackId, salt: impl Into<Option<EventSalt>>) -> Self {
        self.packs.push(EventPackRef { pack, salt: salt.into() });
        self
    }

    /// Adds a unit.
    #[must_use]
    pub fn unit(mut self, unit: ParentUnitId, salt: impl Into<Option<EventSalt>>) -> Self {
        self.units.push(EventUnitRef { unit, salt: salt.into() });
        self
    }

    /// Returns the number of items.
    pub const fn len(&self) -> usize {
        self.units.len() + self.packs.len()
    }

    /// Returns true if there are no items.
    pub const fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Sorts the items into encoding order.
    pub(crate) fn sort(&mut self) {
        self.units.sort_by_key(|item| item.unit);
        self.packs.sort_by(|a, b| pack_order(&a.pack).cmp(&pack_order(&b.pack)));
    }

    /// Returns the items' salts and `of_unit` (the enclosing unit's salt), sorted and without duplicates.
    fn salts(&self, of_unit: Option<EventSalt>) -> Vec<EventSalt> {
        let of_packs = self.packs.iter().filter_map(|item| item.salt);
        let mut salts: Vec<_> = self.units.iter().filter_map(|item| item.salt).chain(of_packs).chain(of_unit).collect();
        salts.sort_unstable();
        salts.dedup();
        salts
    }

    fn put_with(&self, salts: &[EventSalt], out: &mut Vec<u8>) {
        let mut sorted = self.clone();
        sorted.sort();
        self.capacity.put(out);
        put_count16(out, salts.len());
        salts.iter().for_each(|salt| out.extend_from_slice(&salt.0));
        put_count16(out, sorted.units.len());
        for item in &sorted.units {
            WireFormat::put(&item.unit, out);
            put_index(item.salt, salts, out);
        }
        put_packs(&sorted.packs, salts, out);
    }

    fn get_with(reader: &mut Reader<'_>, table: &mut SaltTable) -> Result<Self, DecodeError> {
        let capacity = Capacity::get(reader)?;
        table.read(reader)?;
        let count = reader.count16(0..=MAX_ITEMS, 14)?;
        let mut units = Vec::with_capacity(count);
        for _ in 0..count {
            units.push(EventUnitRef { unit: WireFormat::get(reader)?, salt: table.at(reader.u16()?)? });
        }
        if !units.is_sorted_by(|a, b| a.unit < b.unit) {
            return Err(DecodeError::Order);
        }
        let packs = get_packs(reader, table)?;
        let items = Self { capacity, units, packs };
        if (1..=MAX_ITEMS).contains(&items.len()) { Ok(items) } else { Err(DecodeError::Bounds) }
    }

    /// Checks that every item has a salt if `is_salted` is true, and that none has one otherwise.
    fn check_salts(&self, is_salted: bool) -> Result<(), DecodeError> {
        let units = self.units.iter().map(|item| item.salt.is_some());
        let packs = self.packs.iter().map(|item| item.salt.is_some());
        if units.chain(packs).all(|has_salt| has_salt == is_salted) { Ok(()) } else { Err(DecodeError::Value) }
    }
}

impl BodyField for EventItems {
    fn put(&self, out: &mut Vec<u8>) {
        self.put_with(&self.salts(None), out);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let mut table = SaltTable::default();
        let items = Self::get_with(reader, &mut table)?;
        items.check_salts(items.capacity.has_salts())?;
        table.check_used()?;
        Ok(items)
    }
}

/// Items together with the unit that they are packed into or taken out of. Encoded as unit ref ‖ salt index u16 ‖
/// items.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct UnitContents<const SALTED: bool> {
    pub(crate) unit: EventUnitRef,
    pub(crate) items: EventItems,
}

impl<const SALTED: bool> BodyField for UnitContents<SALTED> {
    fn put(&self, out: &mut Vec<u8>) {
        let salts = self.items.salts(self.unit.salt);
        WireFormat::put(&self.unit.unit, out);
        put_index(self.unit.salt, &salts, out);
        self.items.put_with(&salts, out);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let (unit, index) = (WireFormat::get(reader)?, reader.u16()?);
        let mut table = SaltTable::default();
        let items = EventItems::get_with(reader, &mut table)?;
        items.check_salts(SALTED)?;
        let salt = table.at(index)?;
        table.check_used()?;
        // Only a unit that is being created may omit its salt.
        let is_opened = SALTED || salt.is_some();
        if is_opened { Ok(Self { unit: EventUnitRef { unit, salt }, items }) } else { Err(DecodeError::Value) }
    }
}

/// A list of packs without salts, as used in a suspicion report.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a list")]
pub struct PackIdList(pub Vec<PackId>);

impl BodyField for PackIdList {
    fn put(&self, out: &mut Vec<u8>) {
        let mut packs: Vec<_> = self.0.iter().map(|pack| EventPackRef { pack: pack.clone(), salt: None }).collect();
        packs.sort_by(|a, b| pack_order(&a.pack).cmp(&pack_order(&b.pack)));
        put_packs(&packs, &[], out);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let packs = get_packs(reader, &mut SaltTable::default())?;
        if packs.is_empty() {
            Err(DecodeError::Bounds)
        } else {
            Ok(Self(packs.into_iter().map(|item| item.pack).collect()))
        }
    }
}

/// The salt table of a body that is being decoded. It tracks which salts have been used.
#[derive(Default)]
struct SaltTable {
    salts: Vec<EventSalt>,
    used: Vec<bool>,
}

impl SaltTable {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), DecodeError> {
        let count = reader.count16(0..=MAX_ITEMS, 32)?;
        for _ in 0..count {
            self.salts.push(EventSalt(reader.array()?));
        }
        self.used = vec![false; count];
        if self.salts.is_sorted_by(|a, b| a < b) { Ok(()) } else { Err(DecodeError::Order) }
    }

    fn at(&mut self, index: u16) -> Result<Option<EventSalt>, DecodeError> {
        if index == NO_SALT {
            return Ok(None);
        }
        let index = usize::from(index);
        *self.used.get_mut(index).ok_or(DecodeError::Value)? = true;
        Ok(self.salts.get(index).copied())
    }

    fn check_used(&self) -> Result<(), DecodeError> {
        if self.used.iter().all(|used| *used) { Ok(()) } else { Err(DecodeError::Value) }
    }
}

/// Returns a sort key that matches the encoded order, in which lengths precede characters.
pub(crate) fn pack_order(pack: &PackId) -> (u8, usize, &str, usize, &str) {
    let serial = pack.serial.as_str();
    let (scheme, len, code) = product_order(&pack.product);
    (scheme, len, code, serial.len(), serial)
}

fn product_order(product: &ProductCode) -> (u8, usize, &str) {
    (product.scheme() as u8, product.code().len(), product.code())
}

fn put_index(salt: Option<EventSalt>, salts: &[EventSalt], out: &mut Vec<u8>) {
    let index = salt.and_then(|salt| salts.binary_search(&salt).ok()).and_then(|index| u16::try_from(index).ok());
    index.unwrap_or(NO_SALT).put(out);
}

fn put_packs(packs: &[EventPackRef], salts: &[EventSalt], out: &mut Vec<u8>) {
    let products = || packs.chunk_by(|a, b| a.pack.product == b.pack.product);
    put_count16(out, products().count());
    for of_product in products() {
        if let Some(first) = of_product.first() {
            WireFormat::put(&first.pack.product, out);
        }
        put_count16(out, of_product.len());
        for item in of_product {
            WireFormat::put(&item.pack.serial, out);
            put_index(item.salt, salts, out);
        }
    }
}

fn get_packs(reader: &mut Reader<'_>, table: &mut SaltTable) -> Result<Vec<EventPackRef>, DecodeError> {
    let products = reader.count16(0..=MAX_ITEMS, 9)?;
    let mut packs: Vec<EventPackRef> = Vec::new();
    for _ in 0..products {
        let product: ProductCode = WireFormat::get(reader)?;
        if packs.last().is_some_and(|last| product_order(&last.pack.product) >= product_order(&product)) {
            return Err(DecodeError::Order);
        }
        let count = reader.count16(1..=MAX_ITEMS, 4)?;
        packs.reserve(count);
        let first = packs.len();
        for _ in 0..count {
            let serial: Serial = WireFormat::get(reader)?;
            let salt = table.at(reader.u16()?)?;
            packs.push(EventPackRef { pack: PackId { product: product.clone(), serial }, salt });
        }
        if packs.len() > MAX_ITEMS {
            return Err(DecodeError::Bounds);
        }
        if !packs.iter().skip(first).is_sorted_by(|a, b| pack_order(&a.pack) < pack_order(&b.pack)) {
            return Err(DecodeError::Order);
        }
    }
    Ok(packs)
}

/// The index that means "no salt".
const NO_SALT: u16 = u16::MAX;
