//! A capture request, with enough data to resume it after a restart.

use super::{job::CaptureJob, secret};
use medproof_basics::{
    caller::{Caller, PurposeOfUse, StaffRole},
    error::Result,
};
use medproof_core::identity::MemberId;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

/// An accepted capture request, without the document's bytes.
#[derive(Clone, Debug, Deserialize, Serialize)]
pub struct CaptureRequest {
    /// The job ID.
    pub job: String,
    /// The time at which the request was accepted.
    created: String,
    /// Whether to store the valid events when others fail.
    pub(super) proceed: bool,
    /// The seed from which the commitment salts are derived.
    seed: String,
    subject: String,
    member: u32,
    staff: Vec<StaffRole>,
    purpose: Option<PurposeOfUse>,
}

impl CaptureRequest {
    pub(super) fn new(caller: &Caller, proceed: bool, created: String) -> Result<Self> {
        Ok(Self {
            job: secret()?.chars().take(JOB_DIGITS).collect(),
            created,
            proceed,
            seed: secret()?,
            subject: caller.subject.clone(),
            member: caller.member.0,
            staff: caller.staff.clone(),
            purpose: caller.purpose,
        })
    }

    /// Returns the member that sent the document.
    pub const fn member(&self) -> MemberId {
        MemberId(self.member)
    }

    /// Returns the caller that made the request.
    pub(super) fn caller(&self) -> Caller {
        Caller {
            subject: self.subject.clone(),
            member: self.member(),
            staff: self.staff.clone(),
            purpose: self.purpose,
        }
    }

    /// Returns the job in its initial state.
    pub(super) fn initial_job(&self) -> CaptureJob {
        let behaviour = if self.proceed { "proceed" } else { "rollback" };
        CaptureJob {
            id: self.job.clone(),
            is_running: true,
            created: self.created.clone(),
            behaviour,
            ..CaptureJob::default()
        }
    }

    /// Derives the salt of an event's commitment. It is stable across restarts and reveals nothing about other events'
    /// salts.
    pub(super) fn salt(&self, event: &[u8; 32]) -> [u8; 32] {
        Sha256::new().chain_update(&self.seed).chain_update(event).finalize().into()
    }
}

const JOB_DIGITS: usize = 32;
