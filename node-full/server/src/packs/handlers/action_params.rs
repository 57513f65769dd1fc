//! Query parameters of requests that act on packs.

use crate::http::{app_state::SharedState, query, request::parameter};
use medproof_core::{event::EventKind, identity::MemberId};
use medproof_ledger::node::Node;
use medproof_pharmacy::domain::{action::ActionParams, stock::counted::service as bulk, trade::service as trade};
use medproof_platform::api::{invalid, problem::Problem};
use medproof_rules::body::{CountryCode, SiteId, TradeId, number};
use schemars::JsonSchema;
use serde::Deserialize;
use std::num::NonZeroU16;

/// The parameters of an action, from its query or body. Each is checked only when the action needs it.
#[derive(Clone, Copy)]
pub(crate) struct ActionQueryParams<'a> {
    node: &'a Node,
    member: MemberId,
    site: Option<u64>,
    ward: Option<&'a str>,
    reason: Option<&'a str>,
    consignee: Option<u32>,
    trade: Option<&'a str>,
    order: Option<&'a str>,
    override_reason: Option<&'a str>,
    supplier: Option<&'a str>,
    delivery_note: Option<&'a str>,
    units: Option<NonZeroU16>,
    country: Option<&'a str>,
    /// The event kind to undo.
    kind: Option<u16>,
    allowance_minutes: u16,
    pub(super) note: Option<&'a str>,
}

impl<'a> ActionQueryParams<'a> {
    /// Returns the defaults for an action of `member`.
    pub(crate) fn new(app: &'a SharedState, member: MemberId) -> Self {
        Self {
            node: &app.node,
            member,
            site: None,
            ward: None,
            reason: None,
            consignee: None,
            trade: None,
            order: None,
            override_reason: None,
            supplier: None,
            delivery_note: None,
            units: None,
            country: None,
            kind: None,
            allowance_minutes: 0,
            note: None,
        }
    }

    /// Adds the query of a request under `/v1/packs/`.
    pub(super) fn with_query(self, common: &'a PackParams, own: &'a impl OwnParams) -> Self {
        own.add_to(Self { site: common.site, reason: common.reason.as_deref(), ..self })
    }

    /// Sets the site. The default is the node's own.
    pub(crate) const fn at_site(self, site: Option<u64>) -> Self {
        Self { site, ..self }
    }

    /// Sets the event kind to undo if the query names none.
    pub(crate) fn with_default_undone(self, default_undone: EventKind) -> Self {
        Self { kind: self.kind.or(Some(default_undone.0)), ..self }
    }
}

impl ActionParams for ActionQueryParams<'_> {
    type Error = Problem;

    fn site(&self) -> Result<SiteId, Problem> {
        match (self.ward, self.site) {
            (Some(ward), None) => bulk::ward(self.node, self.member, ward),
            (Some(_), Some(_)) => Err(parameter("site").because("invalid.ward-and-site")),
            (None, site) => Ok(SiteId(site.unwrap_or(self.node.config().member.site))),
        }
    }

    fn consignee(&self) -> Result<MemberId, Problem> {
        self.consignee.map(MemberId).ok_or_else(|| invalid::missing("consignee"))
    }

    fn trade(&self) -> Result<Option<TradeId>, Problem> {
        self.trade.map(|text| trade::id(text).ok_or_else(|| parameter("trade"))).transpose()
    }

    fn order(&self) -> Option<&str> {
        self.order
    }

    fn override_reason(&self) -> Option<&str> {
        self.override_reason
    }

    fn papers(&self) -> Result<Vec<String>, Problem> {
        let supplier = bulk::checked_text("supplier", self.supplier)?;
        Ok(supplier.into_iter().chain(bulk::checked_text("delivery_note", self.delivery_note)?).collect())
    }

    fn reason<T>(&self, from_number: fn(u8) -> Option<T>) -> Result<Option<T>, Problem> {
        let number = self.reason.map(|text| query::integer("reason", text)).transpose()?;
        number.map(|number| from_number(number).ok_or_else(|| parameter("reason"))).transpose()
    }

    fn units(&self) -> Result<NonZeroU16, Problem> {
        self.units.ok_or_else(|| parameter("units"))
    }

    fn country(&self) -> Result<CountryCode, Problem> {
        let letters = self.country.and_then(|text| text.as_bytes().try_into().ok());
        letters.and_then(|letters| CountryCode::new(letters).ok()).ok_or_else(|| parameter("country"))
    }

    fn undone(&self) -> Result<EventKind, Problem> {
        Ok(self.kind.map_or(number::DISPENSE, EventKind))
    }

    fn allowance_minutes(&self) -> Result<u16, Problem> {
        Ok(self.allowance_minutes)
    }
}

/// The query parameters that all actions take.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct PackParams {
    /// `holder`, `issuer`, `regulator` or `shipper`.
    pub(crate) capacity: Option<String>,
    /// A GLN as a number; defaults to the node's site.
    site: Option<u64>,
    /// A reason number from events.md.
    reason: Option<String>,
}

/// The query parameters that only one action takes.
pub(crate) trait OwnParams {
    /// Copies these parameters into `params`.
    fn add_to<'a>(&'a self, params: ActionQueryParams<'a>) -> ActionQueryParams<'a> {
        params
    }
}

/// The parameters of an action that has none of its own.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct NoParams {}

impl OwnParams for NoParams {}

/// The parameters of a receipt.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct ReceiveParams {
    /// The related trade step.
    trade: Option<String>,
    /// The number or ID of the order to compare the items with.
    order: Option<String>,
    /// The reason for accepting items that do not fit the order.
    #[serde(rename = "override")]
    override_reason: Option<String>,
}

impl OwnParams for ReceiveParams {
    fn add_to<'a>(&'a self, params: ActionQueryParams<'a>) -> ActionQueryParams<'a> {
        ActionQueryParams {
            trade: self.trade.as_deref(),
            order: self.order.as_deref(),
            override_reason: self.override_reason.as_deref(),
            ..params
        }
    }
}

/// The parameters of a shipment.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct ShipParams {
    /// The receiving member.
    consignee: u32,
    /// The related trade step.
    trade: Option<String>,
    /// The number or ID of the order to compare the items with.
    order: Option<String>,
    /// The reason for accepting items that do not fit the order.
    #[serde(rename = "override")]
    override_reason: Option<String>,
}

impl OwnParams for ShipParams {
    fn add_to<'a>(&'a self, params: ActionQueryParams<'a>) -> ActionQueryParams<'a> {
        ActionQueryParams {
            consignee: Some(self.consignee),
            trade: self.trade.as_deref(),
            order: self.order.as_deref(),
            override_reason: self.override_reason.as_deref(),
            ..params
        }
    }
}

/// The parameters of a return.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct ReturnParams {
    /// The receiving member.
    consignee: u32,
    /// The related trade step.
    trade: Option<String>,
}

impl OwnParams for ReturnParams {
    fn add_to<'a>(&'a self, params: ActionQueryParams<'a>) -> ActionQueryParams<'a> {
        ActionQueryParams { consignee: Some(self.consignee), trade: self.trade.as_deref(), ..params }
    }
}

/// The parameters of a return to a supplier that is not a member. They stay on this node.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct OutsideReturnParams {
    /// The supplier's name, up to 200 characters.
    supplier: Option<String>,
    /// The number of the delivery note.
    delivery_note: Option<String>,
}

impl OwnParams for OutsideReturnParams {
    fn add_to<'a>(&'a self, params: ActionQueryParams<'a>) -> ActionQueryParams<'a> {
        ActionQueryParams { supplier: self.supplier.as_deref(), delivery_note: self.delivery_note.as_deref(), ..params }
    }
}

/// The parameters of a shipment to a company that is not a member. They stay on this node.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct OutsideShipmentParams {
    /// The customer's name, up to 200 characters.
    customer: Option<String>,
    /// The number of the delivery note.
    delivery_note: Option<String>,
}

impl OwnParams for OutsideShipmentParams {
    fn add_to<'a>(&'a self, params: ActionQueryParams<'a>) -> ActionQueryParams<'a> {
        ActionQueryParams { supplier: self.customer.as_deref(), delivery_note: self.delivery_note.as_deref(), ..params }
    }
}

/// The parameters of a write-off of part of a pack.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct PartParams {
    /// The number of base units, such as ampoules, to take from each pack. At least one must remain.
    units: u16,
}

impl OwnParams for PartParams {
    fn add_to<'a>(&'a self, params: ActionQueryParams<'a>) -> ActionQueryParams<'a> {
        ActionQueryParams { units: NonZeroU16::new(self.units), ..params }
    }
}

/// The parameters of an issue to a ward.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct WardParams {
    /// The name or site number of a known ward, instead of `site`.
    ward: Option<String>,
}

impl OwnParams for WardParams {
    fn add_to<'a>(&'a self, params: ActionQueryParams<'a>) -> ActionQueryParams<'a> {
        ActionQueryParams { ward: self.ward.as_deref(), ..params }
    }
}

/// The parameters of an undo.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct UndoParams {
    /// The event kind to undo; defaults to 1000, or 1001 for one partly dispensed pack.
    kind: Option<u16>,
}

impl OwnParams for UndoParams {
    fn add_to<'a>(&'a self, params: ActionQueryParams<'a>) -> ActionQueryParams<'a> {
        ActionQueryParams { kind: self.kind, ..params }
    }
}

/// The parameters of an export.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct ExportParams {
    /// ISO 3166-1, two letters.
    #[schemars(required)]
    country: Option<String>,
}

impl OwnParams for ExportParams {
    fn add_to<'a>(&'a self, params: ActionQueryParams<'a>) -> ActionQueryParams<'a> {
        ActionQueryParams { country: self.country.as_deref(), ..params }
    }
}

/// The parameters for unlocking.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct UnlockParams {
    /// The reason in words, up to 200 characters; it stays on this node.
    note: Option<String>,
}

impl OwnParams for UnlockParams {
    fn add_to<'a>(&'a self, params: ActionQueryParams<'a>) -> ActionQueryParams<'a> {
        ActionQueryParams { note: self.note.as_deref(), ..params }
    }
}

/// The parameters of a release from quarantine.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct ReleaseParams {
    /// The reason in words, up to 200 characters; it stays on this node.
    note: Option<String>,
    /// The accepted number of minutes out of temperature range.
    #[serde(default)]
    allowance_minutes: u16,
}

impl OwnParams for ReleaseParams {
    fn add_to<'a>(&'a self, params: ActionQueryParams<'a>) -> ActionQueryParams<'a> {
        ActionQueryParams { note: self.note.as_deref(), allowance_minutes: self.allowance_minutes, ..params }
    }
}
