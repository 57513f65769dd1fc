//! Brings the signs, notes and places of confirmed reports to the regulators.
//!
//! A copy keeps its report's ID, so it is erased on the same day as the original.

use super::service::validate_text;
use crate::domain::{
    exchange::{self, Access, DocumentKind},
    suspects::{
        service::{
            CONFIRMED,
            incoming::{self, CONTENTS_DUE},
        },
        types::WarningSign,
    },
};
use medproof_basics::{
    alert::{Alert, storage as alert},
    error::Result,
};
use medproof_core::{hash::Digest, identity::MemberId, log::LeafIndex};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_records::{ReportId, ReportStore, ReportText};
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::time::Duration;

/// Fetches and sends the details of reports, until the node stops.
pub async fn run(node: &Node) {
    exchange::run(node, &ConfirmedReports(node)).await;
}

/// The details of reports, as a kind of private document.
pub struct ConfirmedReports<'a>(pub &'a Node);

/// The log index of a report.
#[derive(Clone, PartialEq, Eq, Hash, Deserialize, Serialize)]
pub struct ReportName {
    suspicion: u64,
}

/// One of the alerts behind a report.
#[derive(Deserialize, Serialize)]
struct Source {
    id: String,
    signs: Vec<WarningSign>,
    text: Option<ReportText>,
}

impl DocumentKind for ConfirmedReports<'_> {
    type Name = ReportName;

    const INTERVAL: Duration = Duration::from_secs(1);
    const IS_COPIED_LOCALLY: bool = true;

    fn wanted(&self) -> Result<Vec<(MemberId, ReportName)>> {
        let view = self.0.view();
        let due = CONTENTS_DUE.all(&view).descending();
        due.map(|row| row.map(|((at, _), member)| (member, ReportName { suspicion: at.0 }))).collect()
    }

    fn access(&self, name: &ReportName) -> Result<Option<Access>> {
        let view = self.0.view();
        let index = LedgerIndex::new(&view);
        let Ok((reporter, _)) = incoming::read(&index, LeafIndex(name.suspicion)) else { return Ok(None) };
        let mut readers = Vec::new();
        for (member, _) in index.members()? {
            readers.extend(incoming::is_regulator(&index, member)?.then_some(member));
        }
        Ok(Some(Access { readers, senders: vec![reporter], commitment: Digest::ZERO }))
    }

    fn export(&self, name: &ReportName, _: &Access) -> Result<Option<Vec<u8>>> {
        let Self(node) = self;
        let view = node.view();
        let (reporter, report) = incoming::read(&LedgerIndex::new(&view), LeafIndex(name.suspicion))?;
        let keys =
            report.packs.0.into_iter().flat_map(|pack| CONFIRMED.under(&view, &(reporter, pack)).descending().keys());
        let mut sources = Vec::new();
        for key in keys.take(MAX_SOURCES) {
            let Some(Alert { id, details, .. }) = Alert::load(&view, &key?.2)? else { continue };
            let signs = details.get("signs").and_then(|it| Vec::deserialize(it).ok()).unwrap_or_default();
            let text = ReportId::parse(&id).map(|id| ReportStore::new(node.folder()).text(id, node.clock().now()));
            sources.push(Source { signs, text: text.transpose()?.flatten(), id });
        }
        Ok(Some(json!(sources).to_string().into_bytes()))
    }

    fn import(&self, name: &ReportName, _: &Access, document: &[u8]) -> Result<bool> {
        let Ok(sources) = serde_json::from_slice::<Vec<Source>>(document) else { return Ok(false) };
        let mut signs = Vec::new();
        let mut reports = Vec::new();
        for source in sources.into_iter().take(MAX_SOURCES) {
            if source.text.map_or(Ok(false), |text| self.store(&source.id, text))? {
                reports.push(source.id);
            }
            signs.extend(source.signs);
        }
        signs.sort_by_key(|sign| *sign as u8);
        signs.dedup_by_key(|sign| *sign as u8);
        self.0.db().write(alert::SCOPE, |tx| {
            for key in CONTENTS_DUE.under(tx, &LeafIndex(name.suspicion)).keys().collect::<Result<Vec<_>>>()? {
                CONTENTS_DUE.remove(tx, &key)?;
                let Some(mut alert) = Alert::load(tx, &key.1)? else { continue };
                if let Some(details) = alert.details.as_object_mut().filter(|_| signs.len() + reports.len() > 0) {
                    details.extend([("signs".into(), json!(signs)), ("reports".into(), json!(reports))]);
                    alert.save(tx)?;
                }
            }
            Ok(true)
        })
    }
}

impl ConfirmedReports<'_> {
    /// Stores a report's text unless this node has it. Returns false if it is invalid, or the store is full.
    fn store(&self, id: &str, text: ReportText) -> Result<bool> {
        let Some(id) = ReportId::parse(id).filter(|_| validate_text(&text).is_ok()) else { return Ok(false) };
        let store = ReportStore::new(self.0.folder());
        Ok(store.text(id, self.0.clock().now())?.is_some() || store.create(id, text, None)?)
    }
}

/// Maximum number of alerts that one report forwards.
const MAX_SOURCES: usize = 20;
