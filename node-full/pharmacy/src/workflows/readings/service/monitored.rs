//! Stock of any kind, with the times for which a logger monitored it.

use super::periods::Periods;
use crate::{
    domain::{
        medicines::{service::own::BatchKey, types::quantity::PackContents},
        pack_history::{DispensingEvent, HistoryReader},
        stock::{
            counted::service::batch::Batch,
            inventory::service::book::{BookedPack, Flow, Location, StockBook, StockKey},
        },
    },
    workflows::readings::types::StockFate,
};
use medproof_basics::error::Result;
use medproof_core::identity::{Lot, MemberId, PackId, ProductCode};
use medproof_ledger::items::CanonicalItem;
use medproof_rules::body::{SiteId, number};

#[derive(Clone)]
pub(super) struct Monitored {
    pub(super) stock: Stock,
    /// The batch and the quantity. A case or pallet has none.
    pub(super) goods: Option<Goods>,
    pub(super) fate: StockFate,
    pub(super) ward: Option<u64>,
    /// The times at which it was, or may have been, with the logger.
    pub(super) stays: Periods,
}

#[derive(Clone)]
pub(super) enum Stock {
    /// A pack or unit on the ledger.
    Item(CanonicalItem),
    /// All counted stock of a batch at one location.
    Counted(SiteId),
    /// Counted units that left at this time, in Unix ms.
    Departed(u64),
    /// Units that a patient got from a pack before the last of it left, at this time.
    Portion(u64),
}

#[derive(Clone)]
pub(super) struct Goods {
    pub(super) product: ProductCode,
    pub(super) lot: Lot,
    pub(super) contents: PackContents,
    pub(super) units: u64,
}

impl Monitored {
    /// Describes an item that a request names. It may still be on its way, and not in the book.
    pub(super) fn named(book: &StockBook, item: CanonicalItem) -> Result<Self> {
        let mut monitored = Self {
            stock: Stock::Item(item.clone()),
            goods: None,
            fate: StockFate::OnHand,
            ward: None,
            stays: Periods::always(),
        };
        if let CanonicalItem::Pack(pack) = &item
            && let Some(leaf) = book.index().lot_of(pack)?
        {
            monitored.goods =
                Some(Goods::of_pack(book, pack, leaf.lot, book.index().quantity_left(pack)?.unwrap_or(0))?);
            monitored.ward = book.pack(pack)?.and_then(|booked| booked.location.ward());
        }
        Ok(monitored)
    }

    /// Describes a pack that the member has or had.
    pub(super) fn booked(book: &StockBook, pack: PackId, booked: BookedPack, stays: Periods) -> Result<Self> {
        let fate = match booked.left_by {
            None => StockFate::OnHand,
            Some(Flow::Dispensed) => StockFate::Dispensed,
            Some(Flow::Returned) => StockFate::SentOn,
            Some(_) => StockFate::WrittenOff,
        };
        let ward = booked.location.ward().filter(|_| booked.is_on_hand());
        let goods = Some(Goods::of_pack(book, &pack, booked.lot, booked.units)?);
        Ok(Self { stock: Stock::Item(CanonicalItem::Pack(pack)), goods, fate, ward, stays })
    }

    /// Describes the units that patients got from this pack, apart from those that emptied it.
    pub(super) fn portions(&self, book: &StockBook, member: MemberId) -> Result<Vec<Self>> {
        let (Some(CanonicalItem::Pack(pack)), Some(goods)) = (self.item(), &self.goods) else { return Ok(Vec::new()) };
        if goods.units >= goods.contents.size() {
            return Ok(Vec::new());
        }
        let mut given = HistoryReader::new(&book.index()).read(pack)?.dispensings;
        given.retain(|it| it.head.member == member && it.head.kind == number::DISPENSE_PARTLY);
        let portion = |it: &DispensingEvent| Self {
            stock: Stock::Portion(it.head.time.0),
            goods: Some(Goods { units: it.outstanding().into(), ..goods.clone() }),
            fate: StockFate::Dispensed,
            ward: None,
            stays: self.stays.intersection(&Periods::one(0..it.head.time.0)),
        };
        Ok(given.iter().map(portion).collect())
    }

    pub(super) const fn item(&self) -> Option<&CanonicalItem> {
        if let Stock::Item(item) = &self.stock { Some(item) } else { None }
    }

    pub(super) fn batch_key(&self, member: MemberId) -> Option<BatchKey> {
        self.goods.as_ref().map(|goods| (member, goods.product.clone(), goods.lot.clone()))
    }
}

impl Goods {
    pub(super) fn of(batch: &Batch, contents: PackContents, units: u64) -> Self {
        Self { product: batch.product.clone(), lot: batch.lot.clone(), contents, units }
    }

    fn of_pack(book: &StockBook, pack: &PackId, lot: Lot, units: u16) -> Result<Self> {
        let key = StockKey { product: pack.product.clone(), lot, location: Location::STORE, is_serialised: true };
        Ok(Self { contents: book.contents(&key)?, product: key.product, lot: key.lot, units: units.into() })
    }
}
