//! Migrates the prescription rows of format 0, which kept too little of an order.

use super::index::{FILLING, FORMAT, Row, StaffStop};
use crate::{
    ResourceId, damaged,
    storage::ResourceMeta,
    tables::{PRESCRIPTIONS, RecordTransaction},
};
use medproof_basics::error::Result;
use std::collections::BTreeSet;

impl RecordTransaction<'_> {
    /// Builds a patient's rows of format 0 again.
    pub(super) fn upgrade(&self, owner: &ResourceMeta, patient: ResourceId) -> Result {
        let mut upgraded = BTreeSet::new();
        for (id, sealed) in PRESCRIPTIONS.under(self.tx, &patient).collect::<Result<Vec<_>>>()? {
            let Row { format: 0, reservations, .. } = owner.open_row(PRESCRIPTIONS, id, &sealed)? else { continue };
            let meta = self.metadata(id)?.ok_or_else(damaged)?;
            let mut row = Row { format: FORMAT, received_ms: meta.since.0, reservations, ..Row::default() };
            for version in 1..=meta.version {
                let (stored, _) = self.version(id, &meta, version)?;
                // A stop by staff left no other sign than this kind of version.
                let is_stop =
                    version > 1 && !row.order.do_not_perform && stored.resource.value("status") == Some("stopped");
                match stored.resource.value("statusReason.text").filter(|_| is_stop) {
                    Some(reason) => row.stop = Some(StaffStop { reason: reason.into() }),
                    None => row.revise(&stored.resource, stored.time),
                }
            }
            owner.save_row(self.tx, PRESCRIPTIONS, id, &row)?;
            upgraded.insert(id);
        }
        for patient in self.merged_group(owner.member, patient)? {
            for (id, meta) in self.all_about(patient)?.into_iter().filter(|(_, meta)| FILLING.contains(&meta.kind)) {
                let record = self.version(id, &meta, meta.version)?.0.resource;
                self.count_record((id, &meta), &record, &(&record.prescription_ids() & &upgraded), 1.0)?;
                self.index_record((id, &meta), &record)?;
            }
        }
        Ok(())
    }
}
