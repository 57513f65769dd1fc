//! Patients' access logs. A patient's log is read together with those of the patients who were merged with them.

use crate::{
    AccessAction, AccessContext, AccessLogEntry, FhirResourceType, PagingOptions, PatientRecordStore, ResourceId,
    seal::RowLocation,
    storage::ResourceMeta,
    tables::{ACCESSES, RecordTransaction},
};
use medproof_basics::{alert::Alert, caller::PurposeOfUse, db::Codec, error::Result, keyring};
use serde_json::json;
use std::{cmp::Reverse, collections::BTreeSet};

impl PatientRecordStore {
    /// Returns a patient's access log, newest first.
    pub fn accesses(
        &self,
        context: AccessContext<'_>,
        patient: ResourceId,
        paging: &PagingOptions,
    ) -> Result<Vec<AccessLogEntry>> {
        self.transaction(|storage| {
            let mut logs = Vec::new();
            for patient in storage.visible_group(context, patient)? {
                let secret = storage.visible_metadata(context, FhirResourceType::Patient, patient)?.secret;
                let rows = ACCESSES.under(storage.tx, &patient.patient_bytes()).descending().peekable();
                logs.push((secret, rows));
            }
            let mut found = Vec::new();
            for position in 0..paging.from.saturating_add(paging.most) {
                // An error has no time and sorts first, so it is reported at once.
                let heads = logs.iter_mut().filter_map(|log| {
                    let time = log.1.peek()?.as_ref().ok().map(|((_, time, suffix), _)| Reverse((*time, *suffix)));
                    Some((time, log))
                });
                let Some((_, (secret, rows))) = heads.min_by_key(|(time, _)| *time) else { break };
                let Some((key, sealed)) = rows.next().transpose()? else { break };
                if position >= paging.from {
                    found.push(secret.open_json(RowLocation { table: ACCESSES.name(), key: &key.encoded() }, &sealed)?);
                }
            }
            Ok(found)
        })
    }
}

impl RecordTransaction<'_> {
    /// Logs an access to resources. Emergency access also raises an alert for review, at most once per hour and patient.
    pub(crate) fn log_access(
        &self,
        context: AccessContext<'_>,
        seen: &[(ResourceId, &ResourceMeta)],
        action: AccessAction,
    ) -> Result {
        let mut patients = BTreeSet::new();
        // Do not log access to standalone medications, because they contain no patient data.
        for (id, meta) in seen.iter().filter(|(id, _)| !id.is_medicine()) {
            self.add_log_entry(context, (*id, meta), action, format!("{}/{id}", meta.kind.name()))?;
            patients.insert(id.patient());
        }
        if context.caller.purpose == Some(PurposeOfUse::Etreat) {
            for patient in patients {
                let details = json!({ "subject": context.caller.subject, "patient": patient.to_string() });
                let alert = Alert::new("emergency", "access.emergency", context.now, details)?;
                alert.for_member(context.caller.member).save_unless_duplicate(self.tx)?;
            }
        }
        Ok(())
    }

    /// Adds one entry, encrypted with the patient's secret.
    pub(crate) fn add_log_entry(
        &self,
        context: AccessContext<'_>,
        (id, meta): (ResourceId, &ResourceMeta),
        action: AccessAction,
        resource: String,
    ) -> Result {
        let access = AccessLogEntry {
            time_ms: context.now.0,
            subject: context.caller.subject.clone(),
            purpose: context.caller.purpose.map_or("", PurposeOfUse::name).to_owned(),
            deed: action,
            resource,
        };
        let key = (id.patient_bytes(), context.now, *keyring::random()?.first_chunk().unwrap_or(&[0; 8]));
        let patient = if id.is_patient() { None } else { self.metadata(id.patient())? };
        let secret = &patient.as_ref().unwrap_or(meta).secret;
        let sealed = secret.seal_json(self.tx, RowLocation { table: ACCESSES.name(), key: &key.encoded() }, &access)?;
        ACCESSES.insert(self.tx, &key, &sealed)
    }
}
