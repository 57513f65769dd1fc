//! Query parameters of requests that act on packs.

use crate::{
    api::problem::Problem,
    http::{
        app_state::SharedState,
        request::{RequestContext, parameter},
    },
    packs::service::action::ActionParams,
    trade::service as trade,
};
use medproof_core::{event::EventKind, identity::MemberId};
use medproof_rules::body::{CountryCode, SiteId, TradeId, number};

/// The parameters of an action. Each is parsed only when the action needs it.
#[derive(Clone, Copy)]
pub(crate) struct ActionQueryParams<'a> {
    context: &'a RequestContext,
    /// The node's own site, used if the query names none.
    own_site: u64,
    /// The event kind to undo if the query names none.
    default_undone: EventKind,
}

impl<'a> ActionQueryParams<'a> {
    pub(crate) fn new(app: &SharedState, context: &'a RequestContext) -> Self {
        Self { context, own_site: app.node.config().member.site, default_undone: number::DISPENSE }
    }

    /// Sets the event kind to undo if the query names none.
    pub(crate) const fn with_default_undone(self, default_undone: EventKind) -> Self {
        Self { default_undone, ..self }
    }
}

impl ActionParams for ActionQueryParams<'_> {
    type Error = Problem;

    fn site(&self) -> Result<SiteId, Problem> {
        Ok(SiteId(self.context.optional("site")?.unwrap_or(self.own_site)))
    }

    fn consignee(&self) -> Result<MemberId, Problem> {
        self.context.required("consignee").map(MemberId)
    }

    fn trade(&self) -> Result<Option<TradeId>, Problem> {
        self.context.text("trade").map(|text| trade::id(text).ok_or_else(|| parameter("trade"))).transpose()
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
