//! Flat records for the contents of a verified bundle.

use super::{Client, Policy, Problem, Verdict, read_scan};
use crate::{client, event::LogEntry, header::UnixMillis, info, verdict};
use alloc::{string::String, vec::Vec};

#[cfg(feature = "serde")]
use serde::Serialize;
#[cfg(feature = "typescript")]
use tsify::Tsify;

/// The result of [`Client::verify_bundle`]: a verdict and the parts of the bundle that passed verification.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(Serialize))]
#[cfg_attr(feature = "typescript", derive(Tsify), tsify(missing_as_null, large_number_types_as_bigints))]
#[expect(clippy::exhaustive_structs, reason = "a record that bindings mirror")]
pub struct Opened {
    /// The verdict, based on the proof alone.
    pub verdict: Verdict,
    /// The product information, if proved.
    pub product: Option<ProductInfo>,
    /// The member that released the lot, if proved.
    pub issuer: Option<MemberInfo>,
    /// The history by day, if proved to be complete.
    pub timeline: Option<Vec<Happening>>,
    /// One error code for each part of the bundle that does not match the proof: `bundle.product-refused`,
    /// `bundle.issuer-refused` or `bundle.timeline-refused`.
    pub refused: Vec<&'static str>,
}

/// A product's names, marketing details and storage limits.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(Serialize))]
#[cfg_attr(feature = "typescript", derive(Tsify), tsify(missing_as_null, large_number_types_as_bigints))]
#[expect(clippy::exhaustive_structs, reason = "a record that bindings mirror")]
pub struct ProductInfo {
    /// Generic name in Chinese.
    pub name_zh: String,
    /// Generic name in English.
    pub name_en: String,
    /// The marketing authorisation holder.
    pub holder: String,
    /// Dosage form.
    pub form: String,
    /// Strength, with its unit.
    pub strength: String,
    /// Contents of a pack.
    pub pack_size: String,
    /// Approval number.
    pub approval_number: String,
    /// ATC code (WHO).
    pub atc: String,
    /// Lowest storage temperature, in 0.1 °C.
    pub min_decicelsius: Option<i16>,
    /// Highest storage temperature, in 0.1 °C.
    pub max_decicelsius: Option<i16>,
    /// Total minutes a pack may spend outside these limits.
    pub cumulative_minutes: Option<u16>,
}

/// A member's names, GLN and web domains.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(Serialize))]
#[cfg_attr(feature = "typescript", derive(Tsify), tsify(missing_as_null, large_number_types_as_bigints))]
#[expect(clippy::exhaustive_structs, reason = "a record that bindings mirror")]
pub struct MemberInfo {
    /// Name in Chinese.
    pub name_zh: String,
    /// Name in English.
    pub name_en: String,
    /// Global Location Number, 13 digits, or empty.
    pub gln: String,
    /// The domains of its web shops.
    pub domains: Vec<String>,
}

/// One event in a timeline. It gives only the signer's role, because only member organisations are allowed to see who
/// signed.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(Serialize))]
#[cfg_attr(feature = "typescript", derive(Tsify), tsify(missing_as_null, large_number_types_as_bigints))]
#[expect(clippy::exhaustive_structs, reason = "a record that bindings mirror")]
pub struct Happening {
    /// The event kind, as in `docs/reference/events.md`. Clients display an unknown kind as "other".
    pub kind: u16,
    /// The day of the event, counted from 1970-01-01 UTC.
    pub day: u32,
    /// The numeric code of the role in which the signer acted.
    pub role: u8,
}

impl Client {
    /// Verifies the text of a scan against a bundle. Returns the verdict and the bundle's proved parts.
    pub fn verify_bundle(
        &mut self,
        scan: &str,
        bundle: &[u8],
        now_ms: u64,
        policy: &Policy,
    ) -> Result<Opened, Problem> {
        Ok(self.judge_bundle(scan, bundle, now_ms, &policy.validate()?).into())
    }

    pub(super) fn judge_bundle(
        &mut self,
        scan: &str,
        bundle: &[u8],
        now_ms: u64,
        policy: &verdict::Policy,
    ) -> client::BundleVerification {
        self.0.verify_bundle(&read_scan(scan, false), bundle, UnixMillis(now_ms), policy)
    }
}

impl From<client::BundleVerification> for Opened {
    fn from(opened: client::BundleVerification) -> Self {
        Self {
            verdict: Verdict::from(&opened.verdict),
            product: opened.product.map(ProductInfo::from),
            issuer: opened.issuer.map(MemberInfo::from),
            timeline: opened.timeline.map(|entries| entries.iter().map(Happening::from).collect()),
            refused: opened.refused.into_iter().map(client::BundlePart::code).collect(),
        }
    }
}

impl From<info::ProductInfo> for ProductInfo {
    fn from(info: info::ProductInfo) -> Self {
        Self {
            name_zh: info.name_zh,
            name_en: info.name_en,
            holder: info.holder,
            form: info.form,
            strength: info.strength,
            pack_size: info.pack_size,
            approval_number: info.approval_number,
            atc: info.atc,
            min_decicelsius: info.limits.map(|limits| limits.min_decicelsius),
            max_decicelsius: info.limits.map(|limits| limits.max_decicelsius),
            cumulative_minutes: info.limits.map(|limits| limits.cumulative_minutes),
        }
    }
}

impl From<info::MemberInfo> for MemberInfo {
    fn from(info: info::MemberInfo) -> Self {
        Self { name_zh: info.name_zh, name_en: info.name_en, gln: info.gln, domains: info.domains }
    }
}

impl From<&LogEntry> for Happening {
    fn from(entry: &LogEntry) -> Self {
        Self { kind: entry.kind.0, day: entry.day.0, role: entry.role.0 }
    }
}
