//! Encoding of the engine's messages for the network and the write-ahead log. As in the core crate, each value has
//! exactly one encoding and trailing bytes are rejected. Sender and receiver run the same software version, so this
//! encoding is not part of the stable wire format.

use super::context::BlockHeight;
use crate::pace::ClaimedPeerHeight;
use arc_malachitebft_app::types::codec::{Codec, HasEncodedLen};
use bytes::Bytes;
use medproof_core::encoding::{DecodeError, Reader};
use std::sync::Arc;

/// A type with exactly one binary encoding. This mirrors the core crate's `Wire` trait, which this crate cannot
/// implement for the engine's types.
pub(crate) trait EngineEncoding: Sized {
    /// Appends the encoding.
    fn put(&self, out: &mut Vec<u8>);

    /// Reads one value and advances the reader past it.
    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError>;

    /// Returns the height that a peer claims to have reached, if the message contains one.
    fn claimed_tip(&self) -> Option<BlockHeight> {
        None
    }
}

/// The codec passed to the engine.
#[derive(Clone, Debug)]
pub(crate) struct WireCodec {
    tips: Arc<ClaimedPeerHeight>,
}

impl WireCodec {
    /// Creates a codec that records the heights claimed by peers.
    pub(crate) fn new(tips: Arc<ClaimedPeerHeight>) -> Self {
        Self { tips }
    }
}

/// Encodes a value into a new buffer.
pub(crate) fn encode(value: &impl EngineEncoding) -> Bytes {
    let mut out = Vec::new();
    value.put(&mut out);
    out.into()
}

/// Decodes one value, and fails if any bytes are left over.
pub(crate) fn decode<T: EngineEncoding>(bytes: &[u8]) -> Result<T, DecodeError> {
    let mut reader = Reader::new(bytes);
    let value = T::get(&mut reader)?;
    reader.finish()?;
    Ok(value)
}

impl<T: EngineEncoding> Codec<T> for WireCodec {
    type Error = DecodeError;

    fn decode(&self, bytes: Bytes) -> Result<T, DecodeError> {
        let value: T = decode(&bytes)?;
        if let Some(height) = value.claimed_tip() {
            self.tips.note_claim(height);
        }
        Ok(value)
    }

    fn encode(&self, value: &T) -> Result<Bytes, DecodeError> {
        Ok(encode(value))
    }
}

impl<T: EngineEncoding> HasEncodedLen<T> for WireCodec {
    fn encoded_len(&self, value: &T) -> Result<usize, DecodeError> {
        Ok(encode(value).len())
    }
}

/// Appends bytes with a four-byte length prefix.
pub(crate) fn put_bytes32(out: &mut Vec<u8>, bytes: &[u8]) {
    out.extend_from_slice(&u32::try_from(bytes.len()).unwrap_or(u32::MAX).to_be_bytes());
    out.extend_from_slice(bytes);
}

/// Reads bytes with a four-byte length prefix.
pub(crate) fn get_bytes32(reader: &mut Reader<'_>) -> Result<Bytes, DecodeError> {
    let len_bytes = reader.u32()?;
    Ok(Bytes::copy_from_slice(reader.take(usize::try_from(len_bytes).map_err(|_| DecodeError::Bounds)?)?))
}

/// Reads a two-byte count of up to `max`, then that many values of at least `entry_bytes` each.
pub(crate) fn get_list<T: EngineEncoding>(
    reader: &mut Reader<'_>,
    max: usize,
    entry_bytes: usize,
) -> Result<Vec<T>, DecodeError> {
    let count = reader.count16(0..=max, entry_bytes)?;
    (0..count).map(|_| T::get(reader)).collect()
}

/// Appends values with a two-byte count prefix.
pub(crate) fn put_list<T: EngineEncoding>(out: &mut Vec<u8>, values: &[T]) {
    medproof_core::encoding::put_count16(out, values.len());
    values.iter().for_each(|value| value.put(out));
}
