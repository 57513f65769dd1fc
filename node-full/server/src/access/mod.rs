//! Roles, purposes and permissions. `docs/reference/access.md` lists them for each endpoint.
//!
//! Public endpoints allow every request. Other endpoints list the staff roles, purposes and member roles that they
//! allow. The token must have a listed staff role and a listed purpose. The caller's member organization must have a
//! listed member role on the ledger. Requests for undeclared endpoints are refused.

pub use medproof_basics::caller::{Caller, PurposeOfUse, StaffRole};
use medproof_basics::code::Code;
use medproof_ledger::genesis_file::Role;
use medproof_platform::permission::Permission;
pub use medproof_platform::permission::role_name;

/// An HTTP method that the node supports.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum HttpMethod {
    /// GET: reads a resource.
    Get,
    /// POST: makes a change, or sends a query in the body.
    Post,
    /// PUT: replaces a resource.
    Put,
    /// DELETE: removes a resource.
    Delete,
}

/// The callers allowed to use an endpoint.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum AccessPolicy {
    /// Anyone, from any origin.
    Open,
    /// Clients on the same machine.
    Loopback,
    /// Holders of a token with one of these staff roles.
    Staff(&'static [StaffRole]),
}

/// The rate limit class of an endpoint.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum RateLimitClass {
    /// Small responses that are the same for all callers: pages, headers and health checks.
    Light,
    /// Proofs and queries.
    Query,
    /// Changes to the ledger.
    Change,
    /// Reports from unauthenticated users.
    Report,
    /// Photos for those reports.
    Photo,
}

/// An API endpoint with its access rules and limits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Endpoint {
    /// The HTTP method.
    pub verb: HttpMethod,
    /// The path, with parameters in braces.
    pub path: &'static str,
    /// The allowed callers.
    pub access: AccessPolicy,
    /// The allowed purposes of use, such as treatment. If empty, no purpose is required.
    pub purposes: &'static [PurposeOfUse],
    /// The allowed member roles. If empty, every admitted member is allowed.
    pub members: &'static [Role],
    /// Maximum body size in bytes, or 0 if the endpoint takes no body.
    pub body_limit_bytes: usize,
    /// The rate limit class.
    pub rate: RateLimitClass,
    /// A short description.
    pub about: &'static str,
}

impl HttpMethod {
    /// Returns the method name.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Get => "GET",
            Self::Post => "POST",
            Self::Put => "PUT",
            Self::Delete => "DELETE",
        }
    }

    /// Converts an HTTP method, treating HEAD as GET.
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
    /// Checks that `caller` is allowed to use this endpoint, and returns the error code if not. `roles` are the roles
    /// of the caller's member organization.
    pub fn check(&self, caller: &Caller, roles: &[Role]) -> Result<(), Code> {
        let AccessPolicy::Staff(staff) = self.access else { return Ok(()) };
        Permission { staff, members: self.members, purposes: self.purposes }.check(caller, roles)
    }

    /// Returns true if the endpoint changes state and therefore takes an idempotency key.
    pub fn is_change(&self) -> bool {
        self.rate == RateLimitClass::Change
    }
}

/// Query parameters in which clients sometimes send tokens. Doing so leaks the tokens into logs and browser history.
pub const TOKEN_QUERY_PARAMS: [&str; 2] = ["access_token", "token"];

#[cfg(test)]
mod tests {
    use super::*;
    use crate::http::{ENDPOINTS, find_endpoint};
    use std::collections::BTreeSet;

    #[test]
    fn rows_are_unique_and_only_post_and_put_have_body_limits() {
        let keys: BTreeSet<_> = ENDPOINTS.iter().map(|row| (row.verb, row.path)).collect();
        assert_eq!(keys.len(), ENDPOINTS.len());
        for row in ENDPOINTS {
            assert_eq!(
                row.body_limit_bytes > 0,
                matches!(row.verb, HttpMethod::Post | HttpMethod::Put),
                "{}",
                row.path
            );
            assert!(row.access != AccessPolicy::Staff(&[]), "{}", row.path);
        }
    }

    #[test]
    fn names_match_token_serialization() {
        for staff in StaffRole::ALL {
            assert_eq!(serde_json::to_value(staff).ok(), Some(staff.name().into()));
        }
        for purpose in PurposeOfUse::ALL {
            assert_eq!(serde_json::to_value(purpose).ok(), Some(purpose.name().into()));
        }
    }

    #[test]
    fn a_nurse_cannot_release_what_was_quarantined() {
        let row = find_endpoint(HttpMethod::Post, "/v1/packs/release");
        let caller = |staff| Caller {
            subject: String::new(),
            member: medproof_core::identity::MemberId(1),
            staff: vec![staff],
            purpose: Some(PurposeOfUse::Hoperat),
        };
        let check = |staff| row.map(|row| row.check(&caller(staff), &[Role::Hospital]));
        assert_eq!(check(StaffRole::Nurse), Some(Err(Code::AccessStaffRole)));
        assert_eq!(check(StaffRole::Qa), Some(Ok(())));
    }
}
