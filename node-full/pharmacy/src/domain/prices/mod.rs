//! Selling prices, and the costs of receipts.

pub mod costs;
pub mod selling;
pub mod types;

use super::{
    medicines::types::quantity::{BaseUnit, PackContents},
    money::{Money, UnitValue},
    stock::counted::service::journal,
};
use medproof_basics::{db::Readable, error::NodeError};
use medproof_core::identity::MemberId;
use medproof_ledger::node::Node;
use serde::{Deserialize, Serialize};
use std::num::NonZeroU16;

/// The price of one pack, as it was entered.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
pub(crate) struct Price {
    pub(crate) price: String,
    currency: String,
    /// The base units in that pack, if they were known. Otherwise the price is for a pack of any size.
    pack_size: Option<NonZeroU16>,
    /// The medicine's pack size today. If it was corrected, the price is still that of one pack.
    #[serde(skip)]
    current_size: Option<NonZeroU16>,
}

/// The place of a movement in the member's books.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Position {
    /// The log index of an event.
    Log(u64),
    /// The number of a journal entry.
    Journal(u64),
}

/// The end of the books when a price was entered. It tells earlier movements from later ones, whatever the clocks say.
#[derive(Clone, Copy, Deserialize, Serialize)]
struct Mark {
    time_ms: u64,
    log_size: u64,
    journal_len: u64,
}

impl Mark {
    fn now(node: &Node, rows: &impl Readable, member: MemberId) -> Result<Self, NodeError> {
        let (log_size, journal_len) = (node.view().log_size().0, journal::Head::read(rows, member)?.count);
        Ok(Self { time_ms: node.clock().now().0, log_size, journal_len })
    }

    const fn is_before(self, position: Position) -> bool {
        match position {
            Position::Log(index) => self.log_size <= index,
            Position::Journal(number) => self.journal_len < number,
        }
    }
}

impl Price {
    pub(crate) fn new(price: Money, currency: &str, pack_size: Option<NonZeroU16>) -> Self {
        Self {
            price: price.as_price(currency).to_string(),
            currency: currency.to_owned(),
            pack_size,
            current_size: None,
        }
    }

    /// Returns the value of one base unit of stock with these contents, or `None` if the price has another currency.
    pub(crate) fn unit_value(&self, contents: PackContents, currency: &str) -> Option<UnitValue> {
        let size = self.pack_size.filter(|size| size.get() > 1 && contents.unit != BaseUnit::Pack);
        let size = size.filter(|_| self.current_size.is_none_or(|current| Some(current) != contents.per_pack));
        let price = Money::parse(&self.price).filter(|_| self.currency == currency)?;
        Some(UnitValue::of_pack(price, size.map_or(contents.size(), |size| size.get().into()), currency))
    }
}
