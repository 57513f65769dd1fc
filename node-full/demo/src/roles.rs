//! The identities under which visitors use the demo.

use crate::{AUTHORITY, HOSPITAL};
use medproof_basics::caller::{Caller, PurposeOfUse, StaffRole};
use medproof_core::identity::MemberId;
use std::collections::BTreeMap;

/// Builds a staff identity at the demo's hospital or regulator.
pub fn staff(role: StaffRole) -> Caller {
    caller(role.name(), if role == StaffRole::Regulator { AUTHORITY } else { HOSPITAL }, &[role])
}

/// Returns the identities that the start page offers, by name. Patients and programs do not use the console.
pub fn console_users() -> BTreeMap<String, Caller> {
    let roles = StaffRole::ALL.into_iter().filter(|role| ![StaffRole::Patient, StaffRole::Machine].contains(role));
    let suppliers = [("manufacturer", MANUFACTURER), ("wholesaler", WHOLESALER)]
        .map(|(name, member)| (name.to_owned(), caller(name, member, &[StaffRole::GoodsIn, StaffRole::Qa])));
    roles.map(|role| (role.name().to_owned(), staff(role))).chain(suppliers).collect()
}

fn caller(name: &str, member: MemberId, staff: &[StaffRole]) -> Caller {
    Caller { subject: format!("demo-{name}"), member, staff: staff.to_vec(), purpose: Some(PurposeOfUse::Treat) }
}

/// The manufacturer of the recalled lot.
const MANUFACTURER: MemberId = MemberId(2);
/// The wholesaler that sold the recalled lot.
pub(crate) const WHOLESALER: MemberId = MemberId(7);
