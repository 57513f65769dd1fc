//! Builds an action on packs and units from its kind, its items, and the parameters of a request or document.

use crate::api::fault::Fault;
use medproof_core::{event::EventKind, identity::MemberId};
use medproof_rules::{
    Rule,
    body::{
        Act, AtSite, Country, Destroy, DestroyReason, DispensePartly, Export, Items, Lock, PackHoldReason, Portion,
        Quarantine, Receive, Release, Return, ReturnReason, Ship, Site, TakeBack, TradeId, Undo, Unlock, number,
    },
};

/// The parameters of an action other than its kind and items. Only those that the kind needs are read.
pub(crate) trait Said {
    /// The error for a missing or invalid parameter.
    type Error: From<Fault>;

    /// Returns the site where the action takes place.
    fn site(&self) -> Result<Site, Self::Error>;

    /// Returns the member that will receive the items.
    fn consignee(&self) -> Result<MemberId, Self::Error>;

    /// Returns the trade that a movement belongs to.
    fn trade(&self) -> Result<Option<TradeId>, Self::Error>;

    /// Returns the reason, decoded by the kind's `from_number`.
    fn reason<T>(&self, from_number: fn(u8) -> Option<T>) -> Result<Option<T>, Self::Error>;

    /// Returns the destination country of an export.
    fn country(&self) -> Result<Country, Self::Error>;

    /// Returns the kind of event to undo.
    fn undone(&self) -> Result<EventKind, Self::Error>;

    /// Returns how many more minutes the items may spend outside their temperature range.
    fn allowance_minutes(&self) -> Result<u16, Self::Error>;
}

/// Builds the action of `kind` on `items`. For partial dispensing, `portions` gives the amount taken from each pack.
pub(crate) fn act<S: Said>(
    kind: EventKind,
    items: Items,
    said: &S,
    portions: impl FnOnce(Items) -> Result<Vec<Portion>, S::Error>,
) -> Result<Act, S::Error> {
    let site = said.site()?;
    let at = |items| AtSite { site, items };
    Ok(match kind {
        number::SHIP => Act::Ship(Ship { consignee: said.consignee()?, site, trade: said.trade()?, items }),
        number::SHIP_CANCEL => Act::ShipCancel(at(items)),
        number::RETURN => {
            let reason = said.reason(ReturnReason::from_number)?.unwrap_or(ReturnReason::NotStated);
            Act::Return(Return { reason, consignee: said.consignee()?, site, trade: said.trade()?, items })
        }
        number::RECEIVE => Act::Receive(Receive { site, trade: said.trade()?, items }),
        number::PUT_AWAY => Act::PutAway(at(items)),
        number::WARD_ISSUE => Act::WardIssue(at(items)),
        number::DISPENSE => Act::Dispense(at(items)),
        number::DISPENSE_PARTLY => Act::DispensePartly(DispensePartly { site, portions: portions(items)? }),
        number::SAMPLE => Act::Sample(at(items)),
        number::EXPORT => Act::Export(Export { country: said.country()?, site, items }),
        number::DESTROY => {
            let reason = said.reason(DestroyReason::from_number)?.unwrap_or(DestroyReason::NotStated);
            Act::Destroy(Destroy { reason, site, items })
        }
        number::STOLEN => Act::Stolen(at(items)),
        number::UNDO => Act::Undo(Undo { undone: said.undone()?, site, items }),
        number::TAKE_BACK => Act::TakeBack(TakeBack { items }),
        number::LOCK => Act::Lock(Lock { reason: hold_reason(said)?, items }),
        number::UNLOCK => Act::Unlock(Unlock { items }),
        number::QUARANTINE => Act::Quarantine(Quarantine { reason: hold_reason(said)?, items }),
        number::RELEASE => Act::Release(Release { allowance_minutes: said.allowance_minutes()?, items }),
        _ => return Err(Fault::new(Rule::EventKind).into()),
    })
}

fn hold_reason<S: Said>(said: &S) -> Result<PackHoldReason, S::Error> {
    Ok(said.reason(PackHoldReason::from_number)?.unwrap_or(PackHoldReason::NotStated))
}
