//! Codes with which patients get to their own data: made at the counter, good once and for a short time.
//!
//! They are held in memory alone: after a restart a new one is made.

use super::{By, Deed, Id, Kind, Records};
use crate::{
    api::caller::{Caller, Purpose, Staff},
    api::{
        code::Code,
        fault::{Fault, Result},
    },
    ledger::{keyring, rows::Rows},
};
use medproof_core::{header::UnixMillis, identity::MemberId};
use sha2::{Digest, Sha256};
use std::{
    collections::HashMap,
    sync::{Mutex, MutexGuard, PoisonError},
};

/// The codes that were not used yet, by their hashes: how long a search takes says nothing about a code.
#[derive(Default)]
pub(super) struct Invitations(Mutex<HashMap<[u8; 32], Invited>>);

/// A code for a patient.
#[derive(Clone, Debug)]
#[expect(clippy::exhaustive_structs, reason = "an invitation is these two")]
pub struct Invitation {
    /// What the patient shows: 12 letters and digits, none of which looks like another.
    pub code: String,
    /// Until when.
    pub until: UnixMillis,
}

struct Invited {
    member: MemberId,
    patient: Id,
    until: UnixMillis,
}

impl Records {
    /// A code that lets `patient` in. That it was made is written down with who had the patient's data.
    pub fn invite(&self, by: By<'_>, patient: Id) -> Result<Invitation> {
        let storage = self.lock()?;
        let known = self.known(&storage, by, Kind::Patient, patient)?;
        self.rows.put(self.entries(&storage, by, &[(patient, &known)], Deed::Disclose)?)?;
        let (code, until) = (keyring::readable(CODE_LEN)?, UnixMillis(by.now.0 + LASTS_MS));
        let invited = Invited { member: by.caller.member, patient, until };
        let mut open = self.invitations.open(by.now);
        open.insert(hash(&code), invited);
        Ok(Invitation { code, until })
    }

    /// Whom a code lets in, as the patient's token will say. The code is used up.
    pub fn accept(&self, code: &str, now: UnixMillis) -> Result<Caller> {
        // People type what they read, in capitals or with gaps.
        let code: String = code.chars().filter(char::is_ascii_alphanumeric).collect();
        let invited = self.invitations.open(now).remove(&hash(&code.to_ascii_lowercase()));
        let Invited { member, patient, .. } = invited.ok_or_else(|| Fault::new(Code::RecordInvitation))?;
        Ok(Caller { subject: patient.to_string(), member, staff: vec![Staff::Patient], purpose: Some(Purpose::Patrqt) })
    }
}

impl Invitations {
    /// Those that are good at `now`.
    fn open(&self, now: UnixMillis) -> MutexGuard<'_, HashMap<[u8; 32], Invited>> {
        let mut open = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        open.retain(|_, invited| invited.until > now);
        open
    }
}

fn hash(code: &str) -> [u8; 32] {
    Sha256::digest(code).into()
}

const LASTS_MS: u64 = 15 * 60_000;

/// 60 bits of chance. Whoever tries codes is slowed down by the quota.
const CODE_LEN: usize = 12;
