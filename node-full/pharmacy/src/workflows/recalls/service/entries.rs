//! Lists and ends the entries that only the safety list has: wide rules, unknown batches, serials and hospitals' holds.

use crate::{
    domain::{
        medicines::types::BilingualNames,
        restrictions::{letters::types::LineRule, safety_list::leaves},
    },
    workflows::recalls::types::entries::{EndListedNotice, ListedMeasure, ListedNotice, ListedNotices},
};
use medproof_basics::{caller::Caller, code::Code, error, identifiers::product_text, keyring::to_hex};
use medproof_core::{
    encoding::WireFormat,
    hash::sha256,
    identity::{MemberId, ProductCode},
    leaf::{SafetyEntry, SafetyKey, SafetyMeasure, SafetyScope, SafetyStatus},
    safety::list_prefix,
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::{
    api::{invalid, problem::Problem},
    submit::{
        Submitter,
        call::{MemberRequest, recorded},
        role,
        types::LedgerReceipt,
    },
};
use medproof_rules::{
    body::{Act, NoticeEnd},
    safety::MAX_KEYS,
};
use std::collections::{BTreeMap, BTreeSet};
use tokio::task::block_in_place;

/// Entries that differ only in their scopes.
struct Group {
    first: SafetyEntry,
    keys: Vec<SafetyKey>,
    members: Vec<MemberId>,
    is_undecided: bool,
}

/// Lists the active entries.
pub fn list(node: &Node, caller: &Caller) -> Result<ListedNotices, Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let is_regulator = role::is_regulator(node, caller)?;
    let names = |product: &ProductCode| -> error::Result<_> {
        Ok(leaves::names(&index, product)?.or(index.product_info(product)?).as_ref().map(BilingualNames::from))
    };
    let mut notices = Vec::new();
    for group in groups(&index)? {
        let SafetyEntry { key, severity, causes, changed, .. } = &group.first;
        let shown = group.members.iter().filter(|it| is_regulator || !key.is_report() || **it == caller.member);
        let linked = key.linked_order().map(|order| order.product);
        notices.push(ListedNotice {
            id: group.id(),
            product: product_text(&key.product),
            names: names(&key.product)?,
            rules: group.keys.iter().map(|key| LineRule::from(&key.scope)).collect(),
            measure: match key.measure {
                SafetyMeasure::Recall => ListedMeasure::Recall,
                SafetyMeasure::Withdrawal => ListedMeasure::Withdrawal,
                SafetyMeasure::Lock | SafetyMeasure::Quarantine => ListedMeasure::Hold,
                SafetyMeasure::Expiry(_) => ListedMeasure::Expiry,
            },
            is_report: key.is_report(),
            linked_product: linked.as_ref().map(product_text),
            linked_names: linked.as_ref().map(names).transpose()?.flatten(),
            is_undecided: group.is_undecided,
            severity: *severity,
            cause: causes.checked_ilog2().unwrap_or(0) as u8,
            time_ms: changed.0,
            members: shown.map(|member| member.0).collect(),
        });
    }
    Ok(ListedNotices { notices })
}

/// Dismisses a report, or lifts an order, whoever supports it.
pub async fn end(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    request: &EndListedNotice,
) -> Result<LedgerReceipt, Problem> {
    if let Some((_, receipt)) = call.sent_before(submitter.node)? {
        return Ok(recorded(&receipt));
    }
    let groups = block_in_place(|| groups(&LedgerIndex::new(&submitter.node.view())))?;
    let group =
        groups.into_iter().find(|it| it.id() == request.id).ok_or_else(|| Problem::new(Code::RequestNotFound))?;
    if let Some(order) = group.first.key.linked_order().filter(|_| !request.confirm) {
        return Err(invalid::value("confirm", &product_text(&order.product), "invalid.listed-link"));
    }
    let call = MemberRequest { role: Some("regulator"), ..*call };
    call.submit(submitter, Act::NoticeEnd(NoticeEnd { is_for_all: true, keys: group.keys })).await
}

fn groups(index: &LedgerIndex<'_>) -> error::Result<Vec<Group>> {
    let mut entries = leaves::entries(index, &list_prefix())?;
    entries.retain(|it| it.status == SafetyStatus::Active);
    entries.sort_by(|one, other| one.key.cmp(&other.key));
    let ordered: BTreeSet<_> =
        entries.iter().filter(|it| !it.key.is_report()).map(|it| (&it.key.product, &it.key.scope)).collect();
    let mut alike = BTreeMap::<_, Vec<_>>::new();
    for entry in &entries {
        let SafetyKey { product, scope, measure, source } = &entry.key;
        let members = leaves::supporters(index, &entry.key)?.members().to_vec();
        if !members.is_empty() && !leaves::is_mirrored(index, &entry.key)? {
            let is_confirmed = [scope, &SafetyScope::All].iter().any(|scope| ordered.contains(&(product, *scope)));
            // A hold without a cause mirrors a measure under another code. Its hospital ends it.
            let is_mirror = *measure == SafetyMeasure::Quarantine && entry.causes <= 1;
            let is_undecided = !is_confirmed && !is_mirror;
            alike.entry((entry.changed, product, measure, source, is_undecided, members)).or_default().push(entry);
        }
    }
    let mut groups = Vec::new();
    for ((.., is_undecided, members), entries) in alike.into_iter().rev() {
        for chunk in entries.chunks(MAX_KEYS) {
            let keys = chunk.iter().map(|it| it.key.clone()).collect();
            groups.extend(chunk.first().map(|it| Group {
                first: (*it).clone(),
                keys,
                members: members.clone(),
                is_undecided,
            }));
        }
    }
    Ok(groups)
}

impl Group {
    fn id(&self) -> String {
        let bytes: Vec<_> = self.keys.iter().flat_map(WireFormat::to_wire).chain(self.first.to_wire()).collect();
        to_hex(sha256(&bytes).0.get(..8).unwrap_or_default())
    }
}
