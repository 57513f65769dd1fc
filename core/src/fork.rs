//! Evidence of a fork: two different certified headers at the same height.
//!
//! ```text
//! fork = prelude(8) ‖ set ‖ 2 × (header ‖ certificate), ascending by header hash
//! ```
//!
//! Anyone who knows that this validator set was active at that height can verify the evidence without a node.

#[doc(hidden)]
pub use crate::compat::in_fork::*;
use crate::{
    certificate::{Certificate, CertificateError},
    encoding::{DecodeError, DecodeField, Message, MessageType, Reader, WireFormat},
    header::{Header, Height},
    validators::ValidatorSet,
};
use alloc::vec::Vec;
use core::cmp::Ordering;

/// Two certified headers at the same height. The signatures have not been verified yet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ForkEvidence {
    set: ValidatorSet,
    sides: [(Header, Certificate); 2],
}

impl ForkEvidence {
    /// Creates fork evidence from two conflicting headers and their certificates, given in either order.
    pub fn new(set: ValidatorSet, mut sides: [(Header, Certificate); 2]) -> Result<Self, DecodeError> {
        let [(a, _), (b, _)] = &sides;
        match a.hash().cmp(&b.hash()) {
            Ordering::Less => {}
            Ordering::Equal => return Err(DecodeError::Order),
            Ordering::Greater => sides.reverse(),
        }
        let [(a, _), (b, _)] = &sides;
        let is_same_chain_and_height = a.height() == b.height() && a.chain_id() == b.chain_id();
        let is_same_set = a.set_hash() == set.hash() && b.set_hash() == set.hash();
        if is_same_chain_and_height && is_same_set { Ok(Self { set, sides }) } else { Err(DecodeError::Value) }
    }

    /// Returns the height of both headers.
    pub fn height(&self) -> Height {
        let [(header, _), _] = &self.sides;
        header.height()
    }

    /// Returns the set that signed both headers.
    pub const fn set(&self) -> &ValidatorSet {
        &self.set
    }

    /// Returns both headers with their certificates.
    pub const fn sides(&self) -> &[(Header, Certificate); 2] {
        &self.sides
    }

    /// Checks that a quorum signed each header. This proves that validators with more than a third of the voting power
    /// signed both.
    pub fn verify(&self) -> Result<(), CertificateError> {
        self.sides.iter().try_for_each(|(header, certificate)| certificate.verify(header, &self.set))
    }
}

impl WireFormat for ForkEvidence {
    fn put(&self, out: &mut Vec<u8>) {
        self.set.put(out);
        for (header, certificate) in &self.sides {
            header.put(out);
            certificate.put(out);
        }
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let set = ValidatorSet::read(reader);
        let mut side = || (Header::read(reader), Certificate::read(reader));
        let sides = [side(), side()];
        reader.check(())?;
        let [(a, _), (b, _)] = &sides;
        if a.hash() > b.hash() {
            return Err(DecodeError::Order);
        }
        Self::new(set, sides)
    }
}

impl Message for ForkEvidence {
    const TYPE: MessageType = MessageType::Fork;
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        header::HeaderFields,
        sample::{certify, fields, flip_bit, set, signing_set},
    };

    /// Returns two headers at the same height with different parents.
    fn headers(set: &ValidatorSet) -> [HeaderFields; 2] {
        let a = fields(set);
        let b = HeaderFields { parent_hash: flip_bit(a.parent_hash), ..a.clone() };
        [a, b]
    }

    fn fork(
        set: ValidatorSet,
        headers: [HeaderFields; 2],
        signer_indices: &[u16],
    ) -> Result<ForkEvidence, DecodeError> {
        let sides = headers.map(|fields| Header::from(&fields));
        let sides = sides.map(|header| (header.clone(), certify(&header, 4, signer_indices)));
        ForkEvidence::new(set, sides)
    }

    fn unsigned(headers: [HeaderFields; 2]) -> Result<ForkEvidence, DecodeError> {
        fork(set(&[1; 4]), headers, &[])
    }

    #[test]
    #[cfg_attr(miri, ignore = "signatures take minutes in an interpreter")]
    fn two_certified_headers_of_one_height_are_evidence() {
        let set = signing_set(&[1; 4]);
        let [a, b] = headers(&set);
        let fork = fork(set.clone(), [a.clone(), b.clone()], &[0, 1, 2]);
        assert_eq!(fork.as_ref().map(ForkEvidence::verify), Ok(Ok(())));
        assert_eq!(fork.as_ref().map(ForkEvidence::height), Ok(a.height));
        assert_eq!(fork.as_ref().map(ForkEvidence::set), Ok(&set));
        assert_eq!(fork.as_ref().map(|fork| fork.sides().len()), Ok(2));
        // The two headers are stored in canonical order, regardless of the input order.
        assert_eq!(self::fork(set, [b, a], &[0, 1, 2]), fork);
        let bytes = fork.as_ref().map(Message::to_bytes);
        assert_eq!(bytes.as_deref().map(ForkEvidence::from_bytes), Ok(fork.clone()));
    }

    #[test]
    #[cfg_attr(miri, ignore = "signatures take minutes in an interpreter")]
    fn evidence_needs_two_quorums() {
        let set = signing_set(&[1; 4]);
        let short = fork(set.clone(), headers(&set), &[0, 1]);
        assert_eq!(short.map(|fork| fork.verify()), Ok(Err(CertificateError::PowerShort { total: 4, found: 2 })));
    }

    #[test]
    fn sides_must_share_height_chain_and_set() {
        let [a, b] = headers(&set(&[1; 4]));
        assert_eq!(unsigned([a.clone(), a.clone()]), Err(DecodeError::Order));
        let height = HeaderFields { height: Height(8), ..b.clone() };
        assert_eq!(unsigned([a.clone(), height]), Err(DecodeError::Value));
        let chain = HeaderFields { chain_id: flip_bit(b.chain_id), ..b.clone() };
        assert_eq!(unsigned([a.clone(), chain]), Err(DecodeError::Value));
        let set = HeaderFields { set_hash: flip_bit(b.set_hash), ..b };
        assert_eq!(unsigned([a, set]), Err(DecodeError::Value));
    }

    #[test]
    fn sides_in_the_other_order_are_refused() {
        let swapped = unsigned(headers(&set(&[1; 4])))
            .map(|ForkEvidence { set, sides: [a, b] }| ForkEvidence { set, sides: [b, a] }.to_bytes());
        assert_eq!(swapped.as_deref().map(ForkEvidence::from_bytes), Ok(Err(DecodeError::Order)));
        let twice = unsigned(headers(&set(&[1; 4])))
            .map(|ForkEvidence { set, sides: [a, _] }| ForkEvidence { set, sides: [a.clone(), a] }.to_bytes());
        assert_eq!(twice.as_deref().map(ForkEvidence::from_bytes), Ok(Err(DecodeError::Order)));
    }
}
