//! Flat records for recall notices.

use super::{Client, MemberInfo, Problem, parse_product_and_lot};
use crate::{client, header::UnixMillis};

#[cfg(feature = "serde")]
use serde::Serialize;
#[cfg(feature = "typescript")]
use tsify::Tsify;

/// A recall or withdrawal that is in force.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(Serialize))]
#[cfg_attr(feature = "typescript", derive(Tsify), tsify(missing_as_null, large_number_types_as_bigints))]
#[expect(clippy::exhaustive_structs, reason = "a record that bindings mirror")]
pub struct Recalled {
    /// The numeric code of the event kind, as listed in `docs/reference/events.md`.
    pub kind: u16,
    /// The day on which it was ordered.
    pub day: u32,
    /// The numeric code of the role in which the sender ordered the recall or withdrawal.
    pub role: u8,
    /// Severity from 1 (highest) to 3 (lowest), or 0 if not stated.
    pub severity: u8,
    /// The reason code, or 0 if not stated.
    pub reason: u8,
    /// The member that ordered it, if proved.
    pub sender: Option<MemberInfo>,
}

impl Client {
    /// Verifies a notice that says who recalled or withdrew a lot or product, when and why.
    ///
    /// The `product` argument has the form `<scheme number>:<code>`, as in [`super::Reading::products`].
    pub fn verify_notice(
        &mut self,
        product: &str,
        lot: Option<&str>,
        notice: &[u8],
        now_ms: u64,
    ) -> Result<Recalled, Problem> {
        let (product, lot) = parse_product_and_lot(product, lot)?;
        Ok(self.0.verify_notice(&product, lot.as_ref(), notice, UnixMillis(now_ms))?.into())
    }
}

impl From<client::ActiveRecall> for Recalled {
    fn from(recalled: client::ActiveRecall) -> Self {
        Self {
            kind: recalled.kind.0,
            day: recalled.day.0,
            role: recalled.role.0,
            severity: recalled.measure.severity,
            reason: recalled.measure.reason,
            sender: recalled.sender.map(MemberInfo::from),
        }
    }
}
