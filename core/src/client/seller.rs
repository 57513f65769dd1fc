//! Seller verification: identifies the member that lists a shop's domain.
//!
//! ```text
//! domain on the page ──► node: some member ──► bundle: proof with the one key "member" ‖ member information
//!                                                        │ leaf: state, roles, info hash
//!                        proved: the leaf is of an admitted dispenser, and the information that it commits to
//!                                holds the domain
//! ```
//!
//! The node is not trusted to choose the member: the proved member information must list the exact domain requested. A
//! node cannot prove that a domain is unlisted, so the result is either "proved" or "not proved". A shop that is "not
//! proved" might still be legitimate. Members declare their own domains. The proof shows which member declared the
//! domain, and that this member is allowed to dispense to patients.

use super::{Client, TrustError};
use crate::{
    bundle::Bundle,
    encoding::Message,
    event::MemberRole,
    header::UnixMillis,
    identity::MemberId,
    info::{MemberInfo, is_domain},
    leaf::{Leaf, LeafPathBuilder, Member, MemberState},
    proof::LookupKey,
    trust_error::BoxedTrustError,
    verdict::{BlockHeightAndTime, Freshness, Policy, TrustStatus, VerifiedLedgerData, codes, freshness},
};

/// The result of checking whether a shop's domain belongs to a member that may dispense to patients.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct SellerVerdict {
    /// The reason verification failed, or `None` if it succeeded.
    pub doubt: Option<SellerFailureReason>,
    /// The trust status of the member's leaf.
    pub trust: TrustStatus,
    /// The age of the proof, or `None` if nothing was proved.
    pub freshness: Option<Freshness>,
    /// The header that the result refers to.
    pub as_of: Option<BlockHeightAndTime>,
    /// The member in the proof, if it has a leaf that this client can decode.
    pub member: Option<(MemberId, Member)>,
    /// The member's information. Present only if it matches the hash in the member's leaf and lists the domain.
    pub info: Option<MemberInfo>,
}

/// The reason a seller could not be verified. The first variant that applies is reported.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum SellerFailureReason {
    /// The input is not a valid domain name.
    MalformedDomain,
    /// The proof could not be verified.
    Trust(TrustError),
    /// The member's leaf uses a format or state code that this client is too old to understand.
    Newer,
    /// The member is proved not to exist.
    Absent,
    /// No member information came with the proof.
    NoInformation,
    /// The member information does not match the hash in the member's leaf.
    OtherInformation,
    /// The information does not list the domain.
    OtherDomain,
    /// The member is suspended.
    Suspended,
    /// The member is permanently excluded.
    Excluded,
    /// The member has no role that may dispense to patients.
    Role,
    /// The proof is too old, or this client has already seen a proof for the member at a greater height.
    Stale,
    /// The header's time is ahead of the device's clock.
    Future,
}

impl SellerFailureReason {
    /// Returns the stable reason code.
    pub const fn code(&self) -> &'static str {
        match self {
            Self::MalformedDomain => "seller.malformed-domain",
            Self::Trust(error) => error.code(),
            Self::Newer => codes::NEWER_LEAF,
            Self::Absent => "seller.absent",
            Self::NoInformation => "seller.no-information",
            Self::OtherInformation => "seller.other-information",
            Self::OtherDomain => "seller.other-domain",
            Self::Suspended => "seller.suspended",
            Self::Excluded => "seller.excluded",
            Self::Role => "seller.role",
            Self::Stale => "seller.stale",
            Self::Future => "seller.future",
        }
    }
}

impl core::fmt::Display for SellerFailureReason {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        f.write_str(self.code())
    }
}

impl core::error::Error for SellerFailureReason {}

impl Client {
    /// Checks that the seller at `domain` is a member that may dispense to patients.
    ///
    /// `bundle` contains a full or QR proof for one member and that member's information. `domain` is a lowercase host
    /// name without a port. Internationalized names must be in Punycode (`xn--`).
    pub fn verify_seller(&mut self, domain: &str, bundle: &[u8], now: UnixMillis, policy: &Policy) -> SellerVerdict {
        if !is_domain(domain) {
            return SellerVerdict::rejected(SellerFailureReason::MalformedDomain, TrustStatus::NotChecked);
        }
        match self.check_seller(bundle, now) {
            Ok(found) => found.judge(domain, now, policy),
            Err(refusal) => {
                SellerVerdict::rejected(SellerFailureReason::Trust(*refusal), TrustStatus::Failed(*refusal))
            }
        }
    }

    fn check_seller(&mut self, bundle: &[u8], now: UnixMillis) -> Result<ProvedMember, BoxedTrustError> {
        self.check_period(now)?;
        let bundle = Bundle::from_bytes(bundle)?;
        let proof = self.decode(&bundle.proof)?;
        let keys = proof.keys();
        let [LookupKey::Member(member)] = keys.as_slice() else { return Err(TrustError::OtherScan.into()) };
        let path = LeafPathBuilder::new(self.anchor.chain_id()).member(*member);
        let (mut checked, leaf) = self.check_single_key(LookupKey::Member(*member), &path, &proof)?;
        let height = checked.as_of.height;
        checked.is_superseded = self.seen.newest(&path).is_some_and(|seen| seen > height);
        let leaf = match leaf {
            Some(Leaf::Member(leaf)) => Some(leaf),
            _ => None,
        };
        if leaf.is_some() || checked.facts.newer {
            self.seen.remember(&path, height);
        }
        Ok(ProvedMember { member: *member, leaf, checked, info: bundle.issuer })
    }
}

/// A member organisation's proved leaf, together with its display information. The information has not been checked
/// against the leaf yet.
struct ProvedMember {
    member: MemberId,
    leaf: Option<Member>,
    checked: VerifiedLedgerData,
    info: Option<MemberInfo>,
}

impl ProvedMember {
    fn judge(self, domain: &str, now: UnixMillis, policy: &Policy) -> SellerVerdict {
        let freshness = freshness(&self.checked, now, policy);
        let doubt = self.doubt(domain, freshness);
        let is_newer = doubt == Some(SellerFailureReason::Newer);
        let leaf = self.leaf;
        let is_named =
            leaf.as_ref().zip(self.info.as_ref()).is_some_and(|(leaf, info)| lists_domain(leaf, info, domain));
        SellerVerdict {
            doubt,
            trust: if is_newer { TrustStatus::NeedsNewerClient } else { TrustStatus::Quorum },
            freshness: Some(freshness),
            as_of: Some(self.checked.as_of),
            member: leaf.map(|leaf| (self.member, leaf)),
            info: self.info.filter(|_| is_named),
        }
    }

    fn doubt(&self, domain: &str, freshness: Freshness) -> Option<SellerFailureReason> {
        if self.checked.facts.newer {
            return Some(SellerFailureReason::Newer);
        }
        let Some(leaf) = &self.leaf else { return Some(SellerFailureReason::Absent) };
        let Some(state) = leaf.known_state() else { return Some(SellerFailureReason::Newer) };
        let Some(info) = &self.info else { return Some(SellerFailureReason::NoInformation) };
        if info.hash() != leaf.info_hash {
            return Some(SellerFailureReason::OtherInformation);
        }
        if !lists_domain(leaf, info, domain) {
            return Some(SellerFailureReason::OtherDomain);
        }
        match state {
            MemberState::Suspended => return Some(SellerFailureReason::Suspended),
            MemberState::Excluded => return Some(SellerFailureReason::Excluded),
            MemberState::Admitted => {}
        }
        if !DISPENSERS.iter().any(|role| leaf.has_role(*role)) {
            return Some(SellerFailureReason::Role);
        }
        match freshness {
            Freshness::Stale { .. } => Some(SellerFailureReason::Stale),
            Freshness::Future { .. } => Some(SellerFailureReason::Future),
            Freshness::Fresh { .. } | Freshness::Carried { .. } => None,
        }
    }
}

/// Returns true if the leaf commits to `info` and `info` lists `domain` exactly (no suffix matching).
fn lists_domain(leaf: &Member, info: &MemberInfo, domain: &str) -> bool {
    info.hash() == leaf.info_hash && info.domains.iter().any(|known| known == domain)
}

impl SellerVerdict {
    /// Returns true if the seller was verified.
    pub const fn is_proved(&self) -> bool {
        self.doubt.is_none()
    }

    const fn rejected(doubt: SellerFailureReason, trust: TrustStatus) -> Self {
        Self { doubt: Some(doubt), trust, freshness: None, as_of: None, member: None, info: None }
    }
}

/// The roles that may dispense to patients: hospital and pharmacy.
const DISPENSERS: [MemberRole; 2] = [MemberRole(4), MemberRole(5)];

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;
    use crate::{
        anchor::Anchor,
        encoding::DecodeError,
        header::Header,
        keys::KeyNumber,
        sample::{fields, set},
        verdict::{ProofOrigin, Purpose},
    };
    use alloc::{string::String, vec, vec::Vec};
    use std::collections::BTreeSet;

    fn info() -> MemberInfo {
        let domains = vec![String::from("shop.example")];
        MemberInfo { name_zh: String::new(), name_en: String::from("Shop"), gln: String::new(), domains }
    }

    fn leaf() -> Member {
        Member { state: 1, roles: 1 << 4, newest_key: KeyNumber(1), info_hash: info().hash() }
    }

    fn doubt(leaf: Option<Member>, info: Option<MemberInfo>, domain: &str, ms: u64) -> Option<SellerFailureReason> {
        let header = Header::from(&fields(&set(&[1])));
        let as_of = BlockHeightAndTime { height: header.height(), time: header.time() };
        let facts = crate::facts::LedgerDataForScan::default();
        let checked = VerifiedLedgerData { facts, as_of, newest: as_of.time, is_older: false, is_superseded: false };
        let policy = Policy::new(Purpose::Buyer, ProofOrigin::Online);
        let seller = ProvedMember { member: MemberId(5), leaf, checked, info }.judge(
            domain,
            UnixMillis(as_of.time.0 + ms),
            &policy,
        );
        assert_eq!(seller.is_proved(), seller.doubt.is_none());
        seller.doubt
    }

    #[test]
    fn each_failure_has_its_own_reason() {
        let with = |change: fn(&mut Member)| {
            let mut leaf = leaf();
            change(&mut leaf);
            Some(leaf)
        };
        let renamed = MemberInfo { name_en: String::from("Other"), ..info() };
        let good = || Some(info());
        for (leaf, info, domain, ms, expected) in [
            (Some(leaf()), good(), "shop.example", 0, None),
            (with(|leaf| leaf.roles = 1 << 3), good(), "shop.example", 300_000, None),
            (None, good(), "shop.example", 0, Some(SellerFailureReason::Absent)),
            (with(|leaf| leaf.state = 9), good(), "shop.example", 0, Some(SellerFailureReason::Newer)),
            (Some(leaf()), None, "shop.example", 0, Some(SellerFailureReason::NoInformation)),
            (Some(leaf()), Some(renamed), "shop.example", 0, Some(SellerFailureReason::OtherInformation)),
            (Some(leaf()), good(), "a.shop.example", 0, Some(SellerFailureReason::OtherDomain)),
            (with(|leaf| leaf.state = 2), good(), "shop.example", 0, Some(SellerFailureReason::Suspended)),
            (with(|leaf| leaf.state = 3), good(), "shop.example", 0, Some(SellerFailureReason::Excluded)),
            (with(|leaf| leaf.roles = 0b111), good(), "shop.example", 0, Some(SellerFailureReason::Role)),
            (Some(leaf()), good(), "shop.example", 300_001, Some(SellerFailureReason::Stale)),
        ] {
            assert_eq!(doubt(leaf, info, domain, ms), expected, "{domain} {expected:?}");
        }
    }

    #[test]
    fn a_malformed_domain_is_refused_before_the_bundle() {
        let set = set(&[1]);
        let header = Header::from(&fields(&set));
        let now = header.time();
        let anchor = Anchor::new("chain", true, header, set, 1_000).expect("an anchor");
        let mut client = Client::new(anchor);
        let policy = Policy::new(Purpose::Buyer, ProofOrigin::Online);
        let seller = client.verify_seller("Shop.example", b"", now, &policy);
        assert_eq!((seller.doubt, seller.trust), (Some(SellerFailureReason::MalformedDomain), TrustStatus::NotChecked));
        let seller = client.verify_seller("shop.example", b"", now, &policy);
        let truncated = TrustError::Decode(DecodeError::Truncated);
        assert_eq!(
            (seller.doubt, seller.trust),
            (Some(SellerFailureReason::Trust(truncated)), TrustStatus::Failed(truncated))
        );
    }

    #[test]
    fn codes_are_distinct() {
        use SellerFailureReason::{
            Absent, Excluded, Future, MalformedDomain, Newer, NoInformation, OtherDomain, OtherInformation, Role,
            Stale, Suspended,
        };
        let all = [
            MalformedDomain,
            Newer,
            Absent,
            NoInformation,
            OtherInformation,
            OtherDomain,
            Suspended,
            Excluded,
            Role,
            Stale,
            Future,
            SellerFailureReason::Trust(TrustError::OtherChain),
        ];
        let codes: BTreeSet<&str> = all.iter().map(SellerFailureReason::code).collect();
        assert_eq!(codes.len(), all.len());
        let own: Vec<_> = codes.iter().filter(|code| code.starts_with("seller.")).collect();
        assert_eq!(own.len(), 10);
    }
}
