//! Flat records for seller verification.

use super::{Client, MemberInfo, Policy, Problem, member_state};
use crate::{client, event::MemberRole, header::UnixMillis, leaf};
use alloc::vec::Vec;

#[cfg(feature = "serde")]
use serde::Serialize;
#[cfg(feature = "typescript")]
use tsify::Tsify;

/// The result of checking that the seller at a domain is a member that may dispense to patients.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(Serialize))]
#[cfg_attr(feature = "typescript", derive(Tsify), tsify(missing_as_null, large_number_types_as_bigints))]
#[expect(clippy::exhaustive_structs, reason = "a record that bindings mirror")]
pub struct Seller {
    /// Whether the seller was verified. False does not mean that the shop is illegitimate.
    pub proved: bool,
    /// The stable reason code, if verification failed.
    pub reason: Option<&'static str>,
    /// The trust status of the member's leaf.
    #[cfg_attr(feature = "typescript", tsify(type = r#"Axes["trust"]"#))]
    pub trust: &'static str,
    /// The check that failed, if the proof is invalid or could not be verified.
    pub problem: Option<Problem>,
    /// The freshness of the proof: `fresh`, `carried` (a stored proof), `stale` or `future`.
    #[cfg_attr(feature = "typescript", tsify(type = r#"Axes["freshness"]"#))]
    pub freshness: Option<&'static str>,
    /// Age of the proof's header in ms. If `freshness` is `future`, this is how far the header is ahead of the clock.
    pub age_ms: Option<u64>,
    /// Height of the proof's header.
    pub height: Option<u64>,
    /// Time of the proof's header, in Unix ms.
    pub time_ms: Option<u64>,
    /// The ID of the member in the proof, if it has a leaf.
    pub member: Option<u32>,
    /// The member's status: `admitted`, `suspended` or `excluded`.
    #[cfg_attr(feature = "typescript", tsify(type = r#""admitted" | "suspended" | "excluded" | null"#))]
    pub state: Option<&'static str>,
    /// The numeric codes of the member's roles, in ascending order.
    pub roles: Vec<u16>,
    /// The member's information, if it is proved and lists the domain.
    pub info: Option<MemberInfo>,
}

impl Client {
    /// Checks that the seller at `domain` is allowed to dispense to patients. `bundle` contains the proof and display
    /// information for the seller's member organisation.
    ///
    /// `domain` is a lowercase host name without a port. Internationalized names must be in Punycode (`xn--`).
    pub fn verify_seller(
        &mut self,
        domain: &str,
        bundle: &[u8],
        now_ms: u64,
        policy: &Policy,
    ) -> Result<Seller, Problem> {
        Ok(Seller::from(self.0.verify_seller(domain, bundle, UnixMillis(now_ms), &policy.validate()?)))
    }
}

impl From<client::SellerVerdict> for Seller {
    fn from(seller: client::SellerVerdict) -> Self {
        let leaf = seller.member.as_ref().map(|(_, leaf)| leaf);
        Self {
            proved: seller.is_proved(),
            reason: seller.doubt.as_ref().map(client::SellerFailureReason::code),
            trust: seller.trust.name(),
            problem: seller.trust.error().map(Problem::from),
            freshness: seller.freshness.map(|freshness| freshness.name()),
            age_ms: seller.freshness.map(|freshness| freshness.ms()),
            height: seller.as_of.map(|as_of| as_of.height.0),
            time_ms: seller.as_of.map(|as_of| as_of.time.0),
            member: seller.member.as_ref().map(|(member, _)| member.0),
            state: leaf.and_then(leaf::Member::known_state).map(member_state),
            roles: leaf.map(roles).unwrap_or_default(),
            info: seller.info.map(MemberInfo::from),
        }
    }
}

fn roles(leaf: &leaf::Member) -> Vec<u16> {
    (1..=16).filter(|role| leaf.has_role(MemberRole(*role))).map(u16::from).collect()
}
