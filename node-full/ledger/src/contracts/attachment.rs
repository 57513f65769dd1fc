//! Builds the attachment of an outgoing event that runs contracts.

use crate::index::LedgerIndex;
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    text,
};
use medproof_core::{event::MAX_BODY_BYTES, identity::MemberId, leaf::ContractId};
use medproof_rules::{
    ItemId,
    body::{EventBody, EventItems},
    contract::{
        ContractAttachment, ContractLeaves, MAX_CONTENTS_PACKS, MAX_CONTRACTS_PER_KIND, MAX_REASON_BYTES, Override,
    },
};

tokio::task_local! {
    static OVERRIDE: Option<OverrideRequest>;
}

/// A person's decision to send events even if these contracts refuse them.
///
/// It is task-local, so that every service that sends events honours it without passing it on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OverrideRequest {
    contracts: Vec<ContractId>,
    reason: String,
}

impl OverrideRequest {
    /// Validates an override.
    pub fn new(contracts: Vec<ContractId>, reason: &str) -> Result<Self> {
        let reason = reason.trim();
        let is_valid = (1..=MAX_CONTRACTS_PER_KIND).contains(&contracts.len())
            && (1..=MAX_REASON_BYTES).contains(&reason.len())
            && reason.chars().count() <= MAX_REASON_CHARS
            && !reason.contains(text::is_unsafe_in_name);
        let invalid = || medproof_contracts::parameters::error("override", "invalid.contract-override");
        is_valid.then(|| Self { contracts, reason: reason.to_owned() }).ok_or_else(invalid)
    }

    /// Runs `work`, and applies `request` to every event that it signs.
    pub async fn scope<T>(request: Option<Self>, work: impl Future<Output = T>) -> T {
        OVERRIDE.scope(request, work).await
    }

    /// Returns the current task's override, if it has one.
    pub fn current() -> Option<Self> {
        OVERRIDE.try_with(Clone::clone).ok()?
    }

    /// Returns the contracts and the reason, as [`Self::new`] takes them.
    pub fn into_parts(self) -> (Vec<ContractId>, String) {
        (self.contracts, self.reason)
    }

    /// Returns the reason of the current task's override, if it has one.
    pub fn current_reason() -> Option<String> {
        OVERRIDE.try_with(|request| Some(request.as_ref()?.reason.clone())).ok()?
    }

    /// Returns the current task's reason for overriding `contract`, if it does.
    pub fn reason_for(contract: ContractId) -> Option<String> {
        let request = Self::current()?;
        request.contracts.contains(&contract).then_some(request.reason)
    }
}

/// Builds the attachment for an event of `member`. It is empty if the event runs no contract.
pub(crate) fn attachment_for(
    mut index: LedgerIndex<'_>,
    member: MemberId,
    body: &EventBody,
) -> Result<ContractAttachment> {
    let (mut attachment, triggered) = (ContractAttachment::default(), index.triggered(member, body.kind())?);
    for (contract, _) in &triggered {
        if let Some(reason) = OverrideRequest::reason_for(*contract) {
            attachment.overrides.push(Override { contract: *contract, is_skipped: false });
            attachment.reason = reason;
        }
    }
    let Some(items) = body.act.items().filter(|items| !triggered.is_empty() && !items.units.is_empty()) else {
        return Ok(attachment);
    };
    // Contents that do not fit are left out. The contracts then fail, and the sender can override them.
    let Some(with_contents) = with_contents(index, items, attachment.clone())? else { return Ok(attachment) };
    let mut bytes = body.to_bytes();
    with_contents.append_to(&mut bytes);
    Ok(if bytes.len() <= MAX_BODY_BYTES { with_contents } else { attachment })
}

/// Adds the contents of the event's units. Returns `None` if there are too many.
fn with_contents(
    index: LedgerIndex<'_>,
    items: &EventItems,
    mut attachment: ContractAttachment,
) -> Result<Option<ContractAttachment>> {
    let mut unopened: Vec<_> = items.units.iter().map(|item| item.unit).collect();
    while let Some(unit) = unopened.pop() {
        for path in index.child_paths(unit)? {
            match index.item(&path)?.ok_or_else(|| NodeError::new(Code::NodeIndex).with("table", "item"))?.name {
                ItemId::Pack(pack) => attachment.packs.push(pack),
                ItemId::Unit(inner) => {
                    attachment.units.push(inner);
                    unopened.push(inner);
                }
            }
            if attachment.packs.len() > MAX_CONTENTS_PACKS || attachment.units.len() > MAX_INNER_UNITS {
                return Ok(None);
            }
        }
    }
    Ok(Some(attachment))
}

const MAX_INNER_UNITS: usize = 10_000;
const MAX_REASON_CHARS: usize = 200;
