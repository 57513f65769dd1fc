//! Alerts the regulators that this node serves to returns that went to a member that the packs did not come from.

use super::origin::OriginCheck;
use crate::domain::scanned::item_name;
use medproof_basics::{
    alert::Alert,
    code::Code,
    db::{Table, Transaction},
    error::Result,
};
use medproof_core::{identity::MemberId, log::LeafIndex};
use medproof_ledger::{
    genesis_file::Role,
    index::LedgerIndex,
    items::{self, ItemReference},
    node::Node,
};
use medproof_platform::{
    history,
    projection::{Cursor, Projection, events_of},
};
use medproof_rules::body::{Act, number};
use serde_json::{Value, json};

/// The projection from returns to alerts.
pub struct ReturnAlerts<'a>(pub &'a Node);

impl Projection for ReturnAlerts<'_> {
    fn cursor(&self) -> Cursor {
        Cursor::new("return-alert-cursor", START.name())
    }

    fn positions(&self, index: &LedgerIndex<'_>, first: u64, limit: usize) -> Result<Vec<u64>> {
        events_of(index, &[number::RETURN], first, limit)
    }

    fn prepare(&self, _: &[u64]) -> Result {
        if START.contains(&self.0.view(), &())? {
            return Ok(());
        }
        let start_ms = self.0.clock().now().0.saturating_sub(LOOK_BACK_MS);
        self.0.db().write(START.name(), |tx| START.insert(tx, &(), &start_ms))
    }

    fn apply(&self, tx: &Transaction<'_>, index: &LedgerIndex<'_>, position: u64) -> Result {
        let (node, position) = (self.0, LeafIndex(position));
        let is_regulator = |member: &MemberId| node.roles(*member).is_ok_and(|roles| roles.contains(&Role::Regulator));
        let regulators: Vec<_> = node.author().members().into_iter().filter(is_regulator).collect();
        if regulators.is_empty() || Some(history::block_time(index, position)?.0) < START.get(tx, &())? {
            return Ok(());
        }
        let Some(details) = misdirected(index, position)? else { return Ok(()) };
        regulators.into_iter().try_for_each(|regulator| {
            let alert = Alert::new(CAUSE, Code::NodeReturnRecipient.as_str(), node.clock().now(), details.clone())?;
            alert.for_member(regulator).save(tx)
        })
    }
}

/// Returns the details of an alert, if the return at `position` has packs that did not come from its consignee.
fn misdirected(index: &LedgerIndex<'_>, position: LeafIndex) -> Result<Option<Value>> {
    let event = history::event_at(index, position)?;
    let (sender, act) = (event.head().member, history::act_of(&event)?);
    let consignee = match &act {
        Act::Return(fields) if fields.consignee != sender => fields.consignee,
        _ => return Ok(None),
    };
    let (mut origin, mut packs) = (OriginCheck::new(index, consignee, position), Vec::new());
    for pack in history::packs_at(index, items::affected_by(&act), position)? {
        if !origin.covers(&pack)? {
            packs.push(pack);
        }
    }
    let count = packs.len();
    // The packs are genuine. Under the name `items`, confirming the alert would report them as suspect.
    let packs: Vec<_> = packs.into_iter().take(MAX_LISTED).map(|pack| item_name(&ItemReference::Pack(pack))).collect();
    let details =
        json!({ "sender": sender.0, "consignee": consignee.0, "index": position.0, "count": count, "packs": packs });
    Ok((count > 0).then_some(details))
}

const CAUSE: &str = "return";

/// The time before which returns raise no alert, in Unix ms. It is set once, so that downtime hides no return.
const START: Table<(), u64> = Table::new("return-alert-start");

/// How far the first run looks back: 30 days.
const LOOK_BACK_MS: u64 = 30 * 86_400_000;

/// Maximum number of packs that an alert lists.
const MAX_LISTED: usize = 100;
