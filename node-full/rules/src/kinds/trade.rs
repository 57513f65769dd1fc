//! Events that record orders and later trade steps. The line items are not in the events, but in documents that the two
//! parties exchange.

use crate::{
    body::{
        EventBody,
        field::{BodyField, fields},
    },
    context::ExecutionContext,
    refusal::{ExecutionError, Rule, require},
};
use medproof_core::{
    encoding::{DecodeError, Reader},
    identity::MemberId,
};

/// The random id of a trade document.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[expect(clippy::exhaustive_structs, reason = "32 bytes and nothing else")]
pub struct TradeId(pub [u8; 32]);

impl BodyField for TradeId {
    fn put(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(&self.0);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.array().map(Self)
    }
}

fields! {
    /// One step of a trade, with its document.
    TradeStep {
        /// The ID of this step's document.
        trade: TradeId,
        /// The ID of the preceding step, if any.
        follows: Option<TradeId>,
        /// The other party.
        counterparty: MemberId,
    }
}

pub(crate) fn check(
    context: &mut ExecutionContext<'_, '_>,
    body: &EventBody,
    fields: &TradeStep,
) -> Result<(), ExecutionError> {
    require(!body.documents.is_empty(), Rule::TradeDocument)?;
    context.admitted_member(fields.counterparty)?;
    require(fields.counterparty != context.sender(), Rule::TradeSelf)
}
