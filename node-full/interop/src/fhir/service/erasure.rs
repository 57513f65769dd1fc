//! Erasure of a patient.

use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use medproof_ledger::node::Node;
use medproof_records::{AccessContext, PatientRecordStore, ResourceId};

/// Erases a patient, unless the recovery kit or the backup is failing. An erasure replaces the key of all records, so a
/// recovery would then open none of them, or bring the patient back.
pub fn erase(node: &Node, records: &PatientRecordStore, context: AccessContext<'_>, patient: ResourceId) -> Result {
    require_backup(node)?;
    records.erase(context, patient)
}

/// Like [`erase`], but leaves replacing the key to the node's background work.
pub fn begin(node: &Node, records: &PatientRecordStore, context: AccessContext<'_>, patient: ResourceId) -> Result {
    require_backup(node)?;
    records.begin_erasure(context, patient)
}

/// Removes the records whose key is neither in the data folder nor in the recovery kit, and returns their count.
pub fn remove_unreadable(node: &Node, records: &PatientRecordStore) -> Result<usize> {
    node.backup_health().restore_record_keys()?;
    records.remove_unreadable()
}

fn require_backup(node: &Node) -> Result {
    node.backup_health().probe().map_err(|cause| {
        tracing::error!(%cause, "an erasure was refused because of the backup or the recovery kit");
        NodeError::new(Code::RecordBackup).with_source(cause)
    })
}
