//! Short-lived, single-use codes that give patients access to their own data. Staff create them at the counter.
//!
//! Codes are held in memory only, so a restart invalidates them.

use crate::{AccessAction, AccessContext, FhirResourceType, PatientRecordStore, ResourceId};
use medproof_basics::{
    caller::{Caller, PurposeOfUse, StaffRole},
    code::Code,
    error::{NodeError, Result},
    keyring,
};
use medproof_core::{header::UnixMillis, identity::MemberId};
use sha2::{Digest, Sha256};
use std::{
    collections::HashMap,
    sync::{Mutex, MutexGuard, PoisonError},
};

/// The unused access codes. They are keyed by hash, so lookup timing reveals nothing about a code.
#[derive(Default)]
pub(crate) struct InvitationStore(Mutex<HashMap<[u8; 32], PendingInvitation>>);

/// An access code issued to a patient.
#[derive(Clone, Debug)]
#[expect(clippy::exhaustive_structs, reason = "an invitation has exactly these fields")]
pub struct Invitation {
    /// The code: 12 letters and digits, with no easily confused characters.
    pub code: String,
    /// The expiry time.
    pub until: UnixMillis,
}

struct PendingInvitation {
    member: MemberId,
    patient: ResourceId,
    until: UnixMillis,
}

impl PatientRecordStore {
    /// Creates an access code for `patient` and records this in the patient's access log.
    pub fn invite(&self, context: AccessContext<'_>, patient: ResourceId) -> Result<Invitation> {
        self.transaction(|storage| {
            let meta = storage.visible_metadata(context, FhirResourceType::Patient, patient)?;
            storage.log_access(context, &[(patient, &meta)], AccessAction::Disclose)
        })?;
        let (code, until) = (keyring::random_readable_text(CODE_LEN)?, UnixMillis(context.now.0 + LIFETIME_MS));
        let invited = PendingInvitation { member: context.caller.member, patient, until };
        let mut open = self.invitations.lock_valid(context.now);
        open.insert(hash(&code), invited);
        Ok(Invitation { code, until })
    }

    /// Redeems an access code, and returns the [`Caller`] identity to put in the patient's token.
    pub fn accept(&self, code: &str, now: UnixMillis) -> Result<Caller> {
        // Accept upper case and separators.
        let code: String = code.chars().filter(char::is_ascii_alphanumeric).collect();
        let invited = self.invitations.lock_valid(now).remove(&hash(&code.to_ascii_lowercase()));
        let PendingInvitation { member, patient, .. } =
            invited.ok_or_else(|| NodeError::new(Code::RecordInvitation))?;
        Ok(Caller {
            subject: patient.to_string(),
            member,
            staff: vec![StaffRole::Patient],
            purpose: Some(PurposeOfUse::Patrqt),
        })
    }
}

impl InvitationStore {
    /// Locks the invitations and removes those that have expired.
    fn lock_valid(&self, now: UnixMillis) -> MutexGuard<'_, HashMap<[u8; 32], PendingInvitation>> {
        let mut open = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        open.retain(|_, invited| invited.until > now);
        open
    }
}

fn hash(code: &str) -> [u8; 32] {
    Sha256::digest(code).into()
}

const LIFETIME_MS: u64 = 15 * 60_000;

/// The length of an access code, which gives 60 bits of entropy. Rate limiting also slows down guessing.
const CODE_LEN: usize = 12;
