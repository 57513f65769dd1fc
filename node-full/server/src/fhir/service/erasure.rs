//! Erasure of a patient.

use crate::services::Services;
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use medproof_records::{AccessContext, ResourceId};

/// Erases a patient, unless the recovery kit or the backup is failing. An erasure replaces the key of all records, so a
/// recovery would then open none of them, or bring the patient back.
pub(crate) fn erase(services: &Services, context: AccessContext<'_>, patient: ResourceId) -> Result {
    let is_about_standby = |warning: &NodeError| matches!(warning.code(), Code::NodeStandbyKey | Code::NodeStandbyLate);
    if !services.node.backup_warnings().iter().all(is_about_standby) {
        return Err(NodeError::new(Code::RecordBackup));
    }
    services.records.erase(context, patient)
}
