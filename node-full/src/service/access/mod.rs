//! Roles, purposes and permissions. `docs/ACCESS.md` lists them for each endpoint.
//!
//! A request is allowed if its endpoint is public, or if the token has one of the endpoint's staff roles and purposes and
//! the token's member has one of its member roles on the ledger. Requests for undeclared endpoints are refused.

mod compat;
mod page;
pub(crate) mod permission;

pub use crate::api::caller::{Caller, Purpose, Staff};
pub use compat::{DEEDS, TABLE, find, rows};
pub use page::{render, role_name as page_role};

use crate::{api::code::Code, ledger::genesis_file::Role};
use permission::Permission;

/// A method of HTTP that the node knows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum Verb {
    /// Reads.
    Get,
    /// Changes, or asks with a body.
    Post,
    /// Writes anew.
    Put,
    /// Removes.
    Delete,
}

/// Who may call an endpoint.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Access {
    /// Everybody, from any origin.
    Open,
    /// Programs on the same machine.
    Loopback,
    /// Holders of a token with one of these staff roles.
    Staff(&'static [Staff]),
}

/// How often one caller may call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum Rate {
    /// Answers that are small and the same for all: pages, headers, health.
    Light,
    /// Proofs and queries.
    Query,
    /// Changes of the ledger.
    Change,
    /// Reports by people without a token.
    Report,
}

/// One endpoint.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Endpoint {
    /// Its method.
    pub verb: Verb,
    /// Its path, with parameters in braces.
    pub path: &'static str,
    /// Who may call it.
    pub access: Access,
    /// With which purposes; empty for any and none.
    pub purposes: &'static [Purpose],
    /// For which members; empty for every admitted one.
    pub members: &'static [Role],
    /// The longest body, in bytes; 0 where it takes none.
    pub body_limit_bytes: usize,
    /// How often.
    pub rate: Rate,
    /// What it does, in a few words.
    pub about: &'static str,
}

impl Verb {
    /// Its name.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Get => "GET",
            Self::Post => "POST",
            Self::Put => "PUT",
            Self::Delete => "DELETE",
        }
    }

    /// The method that asks for this, HEAD being a GET without its body.
    pub fn of(method: &axum::http::Method) -> Option<Self> {
        match method.as_str() {
            "GET" | "HEAD" => Some(Self::Get),
            "POST" => Some(Self::Post),
            "PUT" => Some(Self::Put),
            "DELETE" => Some(Self::Delete),
            _ => None,
        }
    }
}

impl Endpoint {
    /// Whether `caller`, of a member with `roles`, may call it; else the code of the refusal.
    pub fn check(&self, caller: &Caller, roles: &[Role]) -> Result<(), Code> {
        let Access::Staff(staff) = self.access else { return Ok(()) };
        Permission { staff, members: self.members, purposes: self.purposes }.check(caller, roles)
    }

    /// Whether a call changes something, so that it takes an idempotency key.
    pub fn is_change(&self) -> bool {
        self.rate == Rate::Change
    }
}

/// Names under which a token is sometimes put into a query, where logs and histories keep it.
pub const CARRIES_TOKEN_IN_QUERY: [&str; 2] = ["access_token", "token"];

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    #[test]
    fn no_row_stands_twice_and_only_bodies_that_are_read_have_a_limit() {
        let keys: BTreeSet<_> = TABLE.iter().map(|row| (row.verb, row.path)).collect();
        assert_eq!(keys.len(), TABLE.len());
        for row in TABLE {
            assert_eq!(row.body_limit_bytes > 0, matches!(row.verb, Verb::Post | Verb::Put), "{}", row.path);
            assert!(row.access != Access::Staff(&[]), "{}", row.path);
        }
    }

    #[test]
    fn names_are_those_that_tokens_carry() {
        for staff in Staff::ALL {
            assert_eq!(serde_json::to_value(staff).ok(), Some(staff.name().into()));
        }
        for purpose in Purpose::ALL {
            assert_eq!(serde_json::to_value(purpose).ok(), Some(purpose.name().into()));
        }
    }

    #[test]
    fn a_nurse_cannot_release_what_was_quarantined() {
        let row = find(Verb::Post, "/v1/packs/release");
        let caller = |staff| Caller {
            subject: String::new(),
            member: medproof_core::identity::MemberId(1),
            staff: vec![staff],
            purpose: Some(Purpose::Hoperat),
        };
        let check = |staff| row.map(|row| row.check(&caller(staff), &[Role::Hospital]));
        assert_eq!(check(Staff::Nurse), Some(Err(Code::AccessStaffRole)));
        assert_eq!(check(Staff::Qa), Some(Ok(())));
    }
}
