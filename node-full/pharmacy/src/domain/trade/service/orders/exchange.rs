//! Fetches the documents of trade steps from the other party. Only one that matches the ledger's commitment is stored.

use super::index::{self, Orders};
use crate::domain::{
    exchange::{self, Access, DocumentKind},
    trade::service::parties,
};
use medproof_basics::error::Result;
use medproof_core::{identity::MemberId, log::LeafIndex};
use medproof_ledger::{documents, index::LedgerIndex, local_changes::LocalChange, node::Node};
use serde::{Deserialize, Serialize};
use std::time::Duration;

/// Requests missing documents and answers other nodes' requests, until the node stops.
pub async fn run(node: &Node) {
    exchange::run(node, &TradeDocuments(node)).await;
}

/// The documents of trade steps, as a kind of private document.
pub struct TradeDocuments<'a>(pub &'a Node);

/// The log index of a trade step.
#[derive(Clone, PartialEq, Eq, Hash, Deserialize, Serialize)]
pub struct Step {
    position: u64,
}

impl DocumentKind for TradeDocuments<'_> {
    type Name = Step;

    const INTERVAL: Duration = Duration::from_secs(1);

    fn wanted(&self) -> Result<Vec<(MemberId, Step)>> {
        let orders = Orders::read(self.0)?;
        index::backfill_missing(self.0, &orders)?;
        let mut wanted = Vec::new();
        for member in self.0.author().members() {
            wanted.extend(orders.missing(member)?.into_iter().map(|at| (member, Step { position: at.0 })));
        }
        Ok(wanted)
    }

    fn access(&self, step: &Step) -> Result<Option<Access>> {
        let Some(event) = LedgerIndex::new(&self.0.view()).event(LeafIndex(step.position))? else { return Ok(None) };
        let Some((step, commitments)) = parties::read(&event) else { return Ok(None) };
        let parties = vec![event.head().member, step.counterparty];
        Ok(commitments.first().map(|it| Access { readers: parties.clone(), senders: parties, commitment: *it }))
    }

    fn export(&self, _: &Step, access: &Access) -> Result<Option<Vec<u8>>> {
        documents::export(&**self.0.ledger(), &access.commitment)
    }

    fn import(&self, step: &Step, access: &Access, document: &[u8]) -> Result<bool> {
        let is_stored = self.0.db().write(index::SCOPE, |tx| {
            let is_stored = documents::insert_exported(tx, &access.commitment, document)?;
            if is_stored {
                index::document_arrived(tx, &access.readers, LeafIndex(step.position), &access.commitment)?;
            }
            Result::Ok(is_stored)
        })?;
        for party in access.readers.iter().filter(|_| is_stored) {
            self.0.local_changes().note(*party, LocalChange::Orders);
        }
        Ok(is_stored)
    }
}
