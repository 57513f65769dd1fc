//! Builds an action on packs and units from its kind, its items, and the parameters of a request or document.

use medproof_basics::{code::Code, error::NodeError};
use medproof_core::{event::EventKind, identity::MemberId};
use medproof_platform::api::problem::Problem;
use medproof_rules::{
    Rule,
    body::{
        Act, CountryCode, Destroy, DestroyReason, DispensedPortion, EventItems, Export, ItemsAtSite, Lock,
        PackHoldReason, PartialDispenseBody, PartialWriteOff, Quarantine, Receive, Release, Return, ReturnOutside,
        ReturnReason, Ship, SiteId, TakeBack, TradeId, Undo, Unlock, number,
    },
};
use std::num::NonZeroU16;

/// The parameters of an action other than its event kind and items. A parameter is read only if the event kind needs
/// it.
pub trait ActionParams {
    /// The error for a missing or invalid parameter.
    type Error: From<NodeError>;

    /// Returns the site where the action takes place.
    fn site(&self) -> Result<SiteId, Self::Error>;

    /// Returns the member that will receive the items.
    fn consignee(&self) -> Result<MemberId, Self::Error> {
        Err(missing("consignee").into())
    }

    /// Returns the ID of the trade that a shipment, return or receipt belongs to, if any.
    fn trade(&self) -> Result<Option<TradeId>, Self::Error> {
        Ok(None)
    }

    /// Returns the number or ID of the order that a shipment or receipt fills, if any.
    fn order(&self) -> Option<&str> {
        None
    }

    /// Returns the caller's reason for shipping or receiving items that do not fit their order, if any.
    fn override_reason(&self) -> Option<&str> {
        None
    }

    /// Returns the outside company and the delivery note, as far as they are given.
    fn papers(&self) -> Result<Vec<String>, Self::Error> {
        Ok(Vec::new())
    }

    /// Returns the reason for the action, using the given function to decode its numeric code.
    fn reason<T>(&self, _: fn(u8) -> Option<T>) -> Result<Option<T>, Self::Error> {
        Ok(None)
    }

    /// Returns the number of base units to write off from each pack.
    fn units(&self) -> Result<NonZeroU16, Self::Error> {
        Err(missing("units").into())
    }

    /// Returns the destination country of an export.
    fn country(&self) -> Result<CountryCode, Self::Error> {
        Err(missing("country").into())
    }

    /// Returns the kind of event to undo.
    fn undone(&self) -> Result<EventKind, Self::Error> {
        Err(missing("kind").into())
    }

    /// Returns how many more minutes the items may spend outside their temperature range.
    fn allowance_minutes(&self) -> Result<u16, Self::Error> {
        Ok(0)
    }
}

/// The parameters of a receipt that names no trade step.
pub(crate) struct ReceiptParams<'a> {
    pub(crate) site: SiteId,
    pub(crate) order: Option<&'a str>,
    pub(crate) override_reason: Option<&'a str>,
}

impl ActionParams for ReceiptParams<'_> {
    type Error = Problem;

    fn site(&self) -> Result<SiteId, Problem> {
        Ok(self.site)
    }

    fn order(&self) -> Option<&str> {
        self.order
    }

    fn override_reason(&self) -> Option<&str> {
        self.override_reason
    }
}

/// Builds an action of the given `kind` for `items`. For partial dispensing, `portions` gives the amount taken from
/// each pack.
pub fn act<S: ActionParams>(
    kind: EventKind,
    items: EventItems,
    params: &S,
    portions: impl FnOnce(EventItems) -> Result<Vec<DispensedPortion>, S::Error>,
) -> Result<Act, S::Error> {
    let site = params.site()?;
    let at = |items| ItemsAtSite { site, items };
    Ok(match kind {
        number::SHIP => Act::Ship(Ship { consignee: params.consignee()?, site, trade: params.trade()?, items }),
        number::SHIP_CANCEL => Act::ShipCancel(at(items)),
        number::SHIP_OUTSIDE => Act::ShipOutside(at(items)),
        number::RETURN => {
            let reason = params.reason(ReturnReason::from_number)?.unwrap_or(ReturnReason::NotStated);
            Act::Return(Return { reason, consignee: params.consignee()?, site, trade: params.trade()?, items })
        }
        number::RETURN_OUTSIDE => {
            let reason = params.reason(ReturnReason::from_number)?.unwrap_or(ReturnReason::NotStated);
            Act::ReturnOutside(ReturnOutside { reason, site, items })
        }
        number::RECEIVE => Act::Receive(Receive { site, trade: params.trade()?, items }),
        number::PUT_AWAY => Act::PutAway(at(items)),
        number::WARD_ISSUE => Act::WardIssue(at(items)),
        number::DISPENSE => Act::Dispense(at(items)),
        number::DISPENSE_PARTLY => Act::DispensePartly(PartialDispenseBody { site, portions: portions(items)? }),
        number::SAMPLE => Act::Sample(at(items)),
        number::EXPORT => Act::Export(Export { country: params.country()?, site, items }),
        number::DESTROY => {
            let reason = params.reason(DestroyReason::from_number)?.unwrap_or(DestroyReason::NotStated);
            Act::Destroy(Destroy { reason, site, items })
        }
        number::WRITE_OFF_PARTLY => {
            let reason = params.reason(DestroyReason::from_number)?.unwrap_or(DestroyReason::NotStated);
            Act::WriteOffPartly(PartialWriteOff { reason, amount: params.units()?, items })
        }
        number::STOLEN => Act::Stolen(at(items)),
        number::UNDO => Act::Undo(Undo { undone: params.undone()?, site, items }),
        number::TAKE_BACK => Act::TakeBack(TakeBack { items }),
        number::LOCK => Act::Lock(Lock { reason: hold_reason(params)?, items }),
        number::UNLOCK => Act::Unlock(Unlock { items }),
        number::QUARANTINE => Act::Quarantine(Quarantine { reason: hold_reason(params)?, items }),
        number::RELEASE => Act::Release(Release { allowance_minutes: params.allowance_minutes()?, items }),
        _ => return Err(NodeError::new(Rule::EventKind).into()),
    })
}

fn hold_reason<S: ActionParams>(params: &S) -> Result<PackHoldReason, S::Error> {
    Ok(params.reason(PackHoldReason::from_number)?.unwrap_or(PackHoldReason::NotStated))
}

fn missing(name: &str) -> NodeError {
    NodeError::new(Code::RequestParameter).with("name", name)
}
