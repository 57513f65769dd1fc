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
    services.node.backup_health().probe().map_err(|cause| {
        tracing::error!(%cause, "an erasure was refused because of the backup or the recovery kit");
        NodeError::new(Code::RecordBackup).with_source(cause)
    })?;
    services.records.erase(context, patient)
}
