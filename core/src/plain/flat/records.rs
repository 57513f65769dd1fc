//! Encoding of the plain-data records, with fields in declaration order.
//!
//! Verdicts and parsed scans are written directly from the core types, which reduces code size and avoids copies.

use super::fields::ResponseWriter;
use crate::{
    client::{BundleVerification, MultiScanVerdicts, UnitScanCount},
    event::LogEntry,
    info::{MemberInfo, ProductInfo},
    leaf::StateCode,
    plain::{Advanced, AnchorInfo, Problem, ScanIdentifiers, member_state, repairs, scan_parts},
    scan::{Scan, ScanInterpretation},
    verdict::{IssuerDetails, ItemLevel, ResolvedVerdict, StatesByLevel, Verdict},
};
use alloc::{string::String, vec::Vec};

/// A value that can be written to a response.
pub(super) trait ResponseValue {
    fn put(&self, response: &mut ResponseWriter);
}

impl<T: ResponseValue> ResponseValue for Option<T> {
    fn put(&self, response: &mut ResponseWriter) {
        self.is_some().put(response);
        if let Some(value) = self {
            value.put(response);
        }
    }
}

impl<T: ResponseValue> ResponseValue for &[T] {
    fn put(&self, response: &mut ResponseWriter) {
        (**self).put(response);
    }
}

impl<T: ResponseValue> ResponseValue for [T] {
    fn put(&self, response: &mut ResponseWriter) {
        response.len(self.len());
        self.iter().for_each(|value| value.put(response));
    }
}

impl ResponseValue for bool {
    fn put(&self, response: &mut ResponseWriter) {
        response.byte(u8::from(*self));
    }
}

impl ResponseValue for u8 {
    fn put(&self, response: &mut ResponseWriter) {
        response.byte(*self);
    }
}

/// Encoded as 64 bits, like every number wider than a byte.
impl ResponseValue for i16 {
    fn put(&self, response: &mut ResponseWriter) {
        response.number(i64::from(*self).cast_unsigned());
    }
}

impl ResponseValue for u16 {
    fn put(&self, response: &mut ResponseWriter) {
        response.number(u64::from(*self));
    }
}

impl ResponseValue for u32 {
    fn put(&self, response: &mut ResponseWriter) {
        response.number(u64::from(*self));
    }
}

impl ResponseValue for u64 {
    fn put(&self, response: &mut ResponseWriter) {
        response.number(*self);
    }
}

impl ResponseValue for &str {
    fn put(&self, response: &mut ResponseWriter) {
        response.bytes(self.as_bytes());
    }
}

impl ResponseValue for String {
    fn put(&self, response: &mut ResponseWriter) {
        response.bytes(self.as_bytes());
    }
}

impl ResponseValue for Vec<u8> {
    fn put(&self, response: &mut ResponseWriter) {
        response.bytes(self);
    }
}

impl ResponseValue for Problem {
    fn put(&self, response: &mut ResponseWriter) {
        self.code.put(response);
        self.expected.put(response);
        self.found.put(response);
    }
}

impl ResponseValue for AnchorInfo {
    fn put(&self, response: &mut ResponseWriter) {
        self.name.put(response);
        self.demo.put(response);
        self.fingerprint.put(response);
        self.height.put(response);
        self.time_ms.put(response);
    }
}

impl ResponseValue for Advanced {
    fn put(&self, response: &mut ResponseWriter) {
        self.height.put(response);
        self.history_shown.put(response);
        self.newer.put(response);
    }
}

impl ResponseValue for BundleVerification {
    fn put(&self, response: &mut ResponseWriter) {
        self.verdict.put(response);
        self.product.put(response);
        self.issuer.put(response);
        self.timeline.as_deref().put(response);
        response.len(self.refused.len());
        self.refused.iter().for_each(|part| part.code().put(response));
    }
}

impl ResponseValue for ProductInfo {
    fn put(&self, response: &mut ResponseWriter) {
        for text in self.texts() {
            text.put(response);
        }
        self.limits.map(|limits| limits.min_decicelsius).put(response);
        self.limits.map(|limits| limits.max_decicelsius).put(response);
        self.limits.map(|limits| limits.cumulative_minutes).put(response);
    }
}

impl ResponseValue for MemberInfo {
    fn put(&self, response: &mut ResponseWriter) {
        self.name_zh.put(response);
        self.name_en.put(response);
        self.gln.put(response);
        self.domains.as_slice().put(response);
    }
}

impl ResponseValue for LogEntry {
    fn put(&self, response: &mut ResponseWriter) {
        self.kind.0.put(response);
        self.day.0.put(response);
        self.role.0.put(response);
    }
}

impl ResponseValue for Verdict {
    fn put(&self, response: &mut ResponseWriter) {
        self.overall.name().put(response);
        self.reasons.as_slice().put(response);
        self.trust.name().put(response);
        self.trust.error().map(Problem::from).put(response);
        self.freshness.map(|freshness| freshness.name()).put(response);
        self.freshness.map(|freshness| freshness.ms()).put(response);
        self.as_of.map(|as_of| as_of.height.0).put(response);
        self.as_of.map(|as_of| as_of.time.0).put(response);
        self.identifier.name().put(response);
        self.identifier.level().map(ItemLevel::name).put(response);
        self.agreement.lot.name().put(response);
        self.ledger_lot.as_ref().map(|lot| lot.as_str()).put(response);
        self.agreement.expiry.name().put(response);
        self.states.put(response);
        self.expiry.map(|expiry| expiry.day.0).put(response);
        self.expiry.map(|expiry| expiry.is_expired).put(response);
        self.issuer.put(response);
        self.pack.map(|pack| pack.since.0).put(response);
        self.pack.map(|pack| pack.quantity_left).put(response);
        self.pack.map(|pack| pack.events).put(response);
    }
}

impl ResponseValue for ResolvedVerdict {
    fn put(&self, response: &mut ResponseWriter) {
        self.verdict.put(response);
        self.reading.put(response);
        self.reading.as_ref().and_then(ScanInterpretation::code).put(response);
    }
}

impl ResponseValue for StatesByLevel {
    fn put(&self, response: &mut ResponseWriter) {
        [self.pack, self.unit, self.lot, self.product].iter().for_each(|state| state.put(response));
        self.effective.map(|state| state.name()).put(response);
    }
}

impl ResponseValue for StateCode {
    fn put(&self, response: &mut ResponseWriter) {
        response.byte(self.0);
    }
}

impl ResponseValue for IssuerDetails {
    fn put(&self, response: &mut ResponseWriter) {
        self.member.0.put(response);
        self.role.0.put(response);
        self.key_then.name().put(response);
        self.key_now.name().put(response);
        self.member_now.map(member_state).put(response);
    }
}

impl ResponseValue for MultiScanVerdicts {
    fn put(&self, response: &mut ResponseWriter) {
        self.verdicts.as_slice().put(response);
        self.contents.as_slice().put(response);
    }
}

impl ResponseValue for UnitScanCount {
    fn put(&self, response: &mut ResponseWriter) {
        self.unit.sscc.digits().put(response);
        self.unit.generation.put(response);
        self.children.put(response);
        self.seen.put(response);
        self.is_complete().put(response);
    }
}

impl ResponseValue for Scan {
    fn put(&self, response: &mut ResponseWriter) {
        let (result, code, readings) = scan_parts(self);
        result.put(response);
        code.put(response);
        readings.put(response);
    }
}

impl ResponseValue for ScanInterpretation {
    fn put(&self, response: &mut ResponseWriter) {
        let names = ScanIdentifiers::of(&self.target);
        names.level.name().put(response);
        names.products.as_slice().put(response);
        names.serial.put(response);
        names.sscc.put(response);
        self.lot.as_ref().map(|lot| lot.as_str()).put(response);
        self.expiry.map(|day| day.0).put(response);
        repairs(self).as_slice().put(response);
        self.crypto_tail.name().put(response);
        self.host.put(response);
    }
}
