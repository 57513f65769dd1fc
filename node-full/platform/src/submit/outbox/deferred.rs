//! Dispensings of packs that could not be taken out of their cases, because there is no quorum.
//!
//! A dispensing event needs the salt of the event that unpacked the pack, so it cannot be signed in its final form yet.
//! The outbox stores a placeholder and never sends it. When the quorum is back, the outbox unpacks the packs and signs
//! the dispensing again with their new salts.
//!
//! A placeholder is signed in the document lane, which is how it is recognized. It thus reserves no sequence number,
//! and any number of placeholders can wait without blocking the unpacking events.

use super::{ItemLockGuard, Outbox, QueuedEvent, RESUBMIT_TIMEOUT, broken, items, sender};
use crate::{audit::service::details, submit::unpacking};
use medproof_basics::{code::Code, error::Result};
use medproof_core::{
    event::Event,
    identity::{MemberId, PackId},
    leaf::Leaf,
};
use medproof_ledger::{
    author::{DOCUMENT_LANES, EventSigningParams},
    genesis_file::Role,
    index::LedgerIndex,
    items::CanonicalItem,
};
use medproof_rules::body::{Act, EventBody, EventSalt};
use std::time::Duration;

impl Outbox {
    /// Takes `items` out of their cases and pallets. Loose items are ignored.
    pub async fn unpack(&self, sender: (MemberId, Role), items: &[CanonicalItem], timeout: Duration) -> Result {
        unpacking::unpack(&self.node, &self.unpacking, sender, items, timeout).await
    }

    /// Queues a dispensing of locked packs that are still in their cases, and returns its placeholder.
    pub fn defer(&self, _: &ItemLockGuard<'_>, (member, role): (MemberId, Role), body: &EventBody) -> Result<Event> {
        let (view, params) = (self.node.view(), EventSigningParams { member, role, kind: body.kind() });
        let event =
            self.node.author().sign_next(params, body.to_bytes(), &|path| LedgerIndex::new(&view).leaf(path))?;
        let queued = QueuedEvent { since: self.node.clock().now(), event: event.clone() };
        self.db.write(super::SCOPE, |tx| self.insert(tx, &queued))?;
        details::note_queued(&body.act);
        Ok(event)
    }

    /// Unpacks the packs of each placeholder, and replaces it with an event that can be sent.
    pub(super) async fn resume_deferred(&self) -> Result {
        let mut deferred = self.all()?;
        deferred.retain(|waiting| is_placeholder(&waiting.event) && !self.is_being_submitted(&waiting.event));
        for waiting in deferred {
            if self.is_on_ledger(&waiting.event)? {
                self.remove(&waiting.event)?;
                continue;
            }
            let outcome = match self.unpack(sender(&waiting.event)?, &items(&waiting.event), RESUBMIT_TIMEOUT).await {
                Err(error) if unpacking::is_delay(&error) => break,
                Err(error) if !error.is_rule_refusal() && error.code() != Code::RequestScanCase => Err(error),
                // If a case cannot be opened, the rules refuse the dispensing too, which raises the alert.
                _ => self.sign_with_current_salts(&waiting),
            };
            if let Err(error) = outcome {
                tracing::error!(code = error.code().as_str(), "a queued dispensing still waits for its case to open");
            }
        }
        Ok(())
    }

    fn sign_with_current_salts(&self, waiting: &QueuedEvent) -> Result {
        let view = self.node.view();
        let index = LedgerIndex::new(&view);
        let mut body = EventBody::decode(waiting.event.head().kind, waiting.event.body()).map_err(|_| broken())?;
        match &mut body.act {
            Act::Dispense(fields) => {
                for item in &mut fields.items.packs {
                    item.salt = holder_salt(&index, &item.pack)?.or(item.salt);
                }
            }
            Act::DispensePartly(fields) => {
                for portion in &mut fields.portions {
                    portion.salt = holder_salt(&index, &portion.pack)?.unwrap_or(portion.salt);
                }
            }
            _ => return Err(broken()),
        }
        self.replace(waiting, &body)
    }
}

/// Returns true if a queued event waits for its packs to be unpacked, and must not be sent.
pub(super) fn is_placeholder(event: &Event) -> bool {
    event.head().lane & DOCUMENT_LANES != 0
}

fn holder_salt(index: &LedgerIndex<'_>, pack: &PackId) -> Result<Option<EventSalt>> {
    let path = index.paths().pack(pack);
    let Some(Leaf::Pack(leaf)) = index.leaf(&path)? else { return Ok(None) };
    Ok(Some(index.pack_whereabouts(&path, &leaf)?.salt))
}
