//! Describes packs, cases, batches and medicines for one caller.
//!
//! Allowed actions come from dry runs of the ledger's rules, so this module has no state table of its own.

pub mod batch;
mod goods_history;
pub mod item;
mod journey;
pub mod medicine;
pub mod summary;

use crate::{
    domain::stock::inventory::{service::book::Location, types::Ward},
    queries::items::types::{GoodsAction, HistoryEntry, MemberName},
    workflows::{
        packs::service::allowed::is_accepted,
        recalls::types::{NewRestriction, RestrictionAction},
    },
};
use clap::ValueEnum;
use medproof_basics::{
    caller::Caller,
    clock::format_day,
    code::Code,
    error::{NodeError, Result},
};
use medproof_core::{
    encoding::WireFormat,
    event::{EventKind, LogEntry},
    hash::Digest,
    identity::{Lot, MemberId, ProductCode},
    leaf,
    log::LeafIndex,
};
use medproof_ledger::{genesis_file::Role, index::LedgerIndex};
use medproof_platform::{
    api::{names::product_text, problem::Problem},
    permission,
    permission::{ENTER_NOTICE, Permission},
    submit::{Submitter, call::MemberRequest, role},
};
use medproof_rules::{
    Rule,
    body::{Act, EventBody, RecallDepth, number},
    kind,
};
use medproof_store::StoreView;

/// A caller with a view of the ledger.
pub struct Viewer<'a> {
    pub(crate) submitter: Submitter<'a>,
    call: MemberRequest<'a>,
    view: StoreView,
    roles: Vec<Role>,
    pub(crate) is_regulator: bool,
    wards: Vec<Ward>,
}

impl<'a> Viewer<'a> {
    /// Opens the newest state for `caller`.
    pub fn new(submitter: Submitter<'a>, caller: &'a Caller) -> Result<Self> {
        Ok(Self {
            submitter,
            call: MemberRequest { caller, role: None, id: Digest::ZERO },
            view: submitter.node.view(),
            roles: submitter.node.roles(caller.member)?,
            is_regulator: role::is_regulator(submitter.node, caller)?,
            wards: crate::domain::stock::inventory::service::wards::list(&submitter.node.view(), caller.member)?,
        })
    }

    /// Returns the ledger's index.
    pub fn index(&self) -> LedgerIndex<'_> {
        LedgerIndex::new(&self.view)
    }

    /// Returns the caller's member.
    pub const fn member(&self) -> MemberId {
        self.call.caller.member
    }

    /// Returns true if the caller has the permission.
    pub(crate) fn has(&self, permission: Permission) -> bool {
        permission.check(self.call.caller, &self.roles).is_ok()
    }

    /// Returns true if the caller sees every holder of the product's packs, as in a recall: a regulator or the issuer.
    pub(crate) fn oversees(&self, product: &ProductCode) -> Result<bool> {
        Ok(self.is_regulator || self.product(product)?.1.issuer == self.member())
    }

    fn may_record(&self, kind: EventKind) -> bool {
        permission::for_event(kind).is_some_and(|permission| self.has(permission))
    }

    /// Returns true if the rules would accept the action from the caller.
    fn accepts(&self, act: Act) -> std::result::Result<bool, Problem> {
        is_accepted(self.call.check(self.submitter.node, act))
    }

    /// Returns the restrictions that the caller may impose on a lot or product, or lift from it.
    fn measures(
        &self,
        product: &ProductCode,
        lot: Option<&Lot>,
    ) -> std::result::Result<Vec<RestrictionAction>, Problem> {
        let mut allowed = Vec::new();
        for &measure in RestrictionAction::value_variants().iter().filter(|_| self.may_record(number::LOT_RECALL)) {
            let (product, lot) = (product_text(product), lot.map(|lot| lot.as_str().to_owned()));
            let depth = RecallDepth::Patients as u8;
            let request = NewRestriction { measure, product, lot, severity: 0, depth, reason: 0, cause: 0 };
            // A regulator that is a hospital too would otherwise be offered recalls of its own products only.
            let is_recall = matches!(measure, RestrictionAction::Recall | RestrictionAction::Withdraw);
            let call = MemberRequest { role: (is_recall && self.is_regulator).then_some("regulator"), ..self.call };
            if is_accepted(request.act().and_then(|act| call.check(self.submitter.node, act)))? {
                allowed.push(measure);
            }
        }
        Ok(allowed)
    }

    /// Returns the action of entering a recall notice, if the caller may and none is in force.
    fn notice_action(&self, notice: Option<&String>) -> Option<GoodsAction> {
        (notice.is_none() && self.has(ENTER_NOTICE)).then_some(GoodsAction::EnterNotice)
    }

    /// Returns a product's canonical code and leaf.
    fn product(&self, code: &ProductCode) -> Result<(ProductCode, leaf::Product)> {
        self.index().product(code)?.ok_or_else(|| NodeError::new(Rule::ProductAbsent))
    }

    /// Returns a member's names, or `None` for the placeholder issuer of recorded goods.
    fn name(&self, member: MemberId) -> Result<Option<MemberName>> {
        let info = self.index().member(member)?;
        Ok(info.map(|info| MemberName { member: member.0, name_zh: info.name_zh, name_en: info.name_en }))
    }

    /// Returns the ward at a location, or `None` for the store.
    fn ward(&self, location: Location) -> Option<Ward> {
        let site = location.ward()?;
        Some(self.wards.iter().find(|ward| ward.site == site).cloned().unwrap_or(Ward { site, name: String::new() }))
    }

    /// Returns the public facts about the event at a log index.
    fn entry(&self, position: LeafIndex) -> Result<HistoryEntry> {
        let height = self.view.height_of(position)?.ok_or_else(index_error)?;
        let entry = self.view.entry(position)?.and_then(|bytes| LogEntry::from_wire(&bytes).ok());
        let entry = entry.ok_or_else(index_error)?;
        Ok(HistoryEntry {
            kind: kind_name(entry.kind),
            kind_number: entry.kind.0,
            day: format_day(entry.day),
            time_ms: self.view.header(height)?.ok_or_else(index_error)?.time().0,
            height: height.0,
            role: entry.role.0,
            ..HistoryEntry::default()
        })
    }

    /// Reads the action of the event at a log index.
    fn act(&self, position: LeafIndex) -> Result<Act> {
        let event = self.index().event(position)?.ok_or_else(index_error)?;
        Ok(EventBody::decode(event.head().kind, event.body()).map_err(|cause| index_error().with_source(cause))?.act)
    }
}

fn kind_name(kind: EventKind) -> String {
    kind::find(kind).map_or("other", |kind| kind.name).to_owned()
}

fn index_error() -> NodeError {
    NodeError::new(Code::NodeIndex).with("table", "events")
}
