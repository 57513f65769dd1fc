//! Query parameters of requests that act on packs.

use crate::{
    api::problem::Problem,
    bulk::service as bulk,
    http::{
        app_state::SharedState,
        request::{RequestContext, parameter},
    },
    packs::service::action::ActionParams,
    services::Services,
    trade::service as trade,
};
use medproof_core::{event::EventKind, identity::MemberId};
use medproof_rules::body::{CountryCode, SiteId, TradeId, number};

/// The parameters of an action. Each is parsed only when the action needs it.
#[derive(Clone, Copy)]
pub(crate) struct ActionQueryParams<'a> {
    context: &'a RequestContext,
    services: &'a Services,
    /// The event kind to undo if the query names none.
    default_undone: EventKind,
    /// The number of the order to compare the items with.
    order: Option<&'a str>,
    /// The reason for accepting items that differ from the order.
    override_reason: Option<&'a str>,
}

impl<'a> ActionQueryParams<'a> {
    pub(crate) fn new(app: &'a SharedState, context: &'a RequestContext) -> Self {
        let (order, override_reason) = (context.text("order"), context.text("override"));
        Self { context, services: app, default_undone: number::DISPENSE, order, override_reason }
    }

    /// Sets the order and the override, for a request that has them in its body.
    pub(crate) const fn with_order(self, order: Option<&'a str>, override_reason: Option<&'a str>) -> Self {
        Self { order, override_reason, ..self }
    }

    /// Sets the event kind to undo if the query names none.
    pub(crate) const fn with_default_undone(self, default_undone: EventKind) -> Self {
        Self { default_undone, ..self }
    }
}

impl ActionParams for ActionQueryParams<'_> {
    type Error = Problem;

    fn site(&self) -> Result<SiteId, Problem> {
        match (self.context.text("ward"), self.context.optional("site")?) {
            (Some(ward), None) => bulk::ward(self.services, self.context.caller()?.member, ward),
            (Some(_), Some(_)) => Err(parameter("site").because("invalid.ward-and-site")),
            (None, site) => Ok(SiteId(site.unwrap_or(self.services.node.config().member.site))),
        }
    }

    fn consignee(&self) -> Result<MemberId, Problem> {
        self.context.required("consignee").map(MemberId)
    }

    fn trade(&self) -> Result<Option<TradeId>, Problem> {
        self.context.text("trade").map(|text| trade::id(text).ok_or_else(|| parameter("trade"))).transpose()
    }

    fn order(&self) -> Option<&str> {
        self.order
    }

    fn override_reason(&self) -> Option<&str> {
        self.override_reason
    }

    fn reason<T>(&self, from_number: fn(u8) -> Option<T>) -> Result<Option<T>, Problem> {
        let number = self.context.optional("reason")?;
        number.map(|number| from_number(number).ok_or_else(|| parameter("reason"))).transpose()
    }

    fn country(&self) -> Result<CountryCode, Problem> {
        let letters = self.context.text("country").and_then(|text| text.as_bytes().try_into().ok());
        letters.and_then(|letters| CountryCode::new(letters).ok()).ok_or_else(|| parameter("country"))
    }

    fn undone(&self) -> Result<EventKind, Problem> {
        Ok(EventKind(self.context.optional("kind")?.unwrap_or(self.default_undone.0)))
    }

    fn allowance_minutes(&self) -> Result<u16, Problem> {
        Ok(self.context.optional("allowance_minutes")?.unwrap_or(0))
    }
}
