//! Decodes and re-encodes any message type. The shared test vectors use this round trip to test each decoder.

use super::Problem;
use crate::{
    anchor::Anchor,
    bucket::Bucket,
    bundle::Bundle,
    client::{Client, Update},
    disclosure::Disclosure,
    encoding::{DecodeError, Message},
    event::Event,
    fork::ForkEvidence,
    genesis::Genesis,
    header::Header,
    info::{MemberInfo, ProductInfo},
    notice::RecallNotice,
    proof::{Proof, QrProof},
};
use alloc::vec::Vec;

/// Decodes a message and encodes it again. `kind` is a name from `tests/VECTORS.md`.
///
/// This checks only that the bytes are well-formed. It does not verify their contents.
pub fn read_message(kind: &str, message: &[u8]) -> Result<Vec<u8>, Problem> {
    let read = match kind {
        "genesis" => read::<Genesis>,
        "header" => |message: &[u8]| Header::from_bytes(message).map(|header| header.raw().to_vec()),
        "anchor" => read::<Anchor>,
        "update" => read::<Update>,
        "proof" => read::<Proof>,
        "qr-proof" => read::<QrProof>,
        "bucket" => read::<Bucket>,
        "bundle" => read::<Bundle>,
        "notice" => read::<RecallNotice>,
        "fork" => read::<ForkEvidence>,
        "disclosure" => read::<Disclosure>,
        "event" => read::<Event>,
        "product-info" => read::<ProductInfo>,
        "member-info" => read::<MemberInfo>,
        "memory" => read::<Client>,
        _ => return Err(Problem::new("trust.message.type")),
    };
    Ok(read(message)?)
}

fn read<T: Message>(message: &[u8]) -> Result<Vec<u8>, DecodeError> {
    T::from_bytes(message).map(|message| message.to_bytes())
}
