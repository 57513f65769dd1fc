//! Compression of the JSON in rows that every dispensing writes.
//!
//! ```text
//! compressed = 0xff ‖ length of the text u16 ‖ DEFLATE stream (RFC 1951) with the preset dictionary
//! ```
//!
//! No UTF-8 text starts with 0xff, so a table can hold both forms. A row is too short to compress by itself, and the
//! dictionary supplies its field names. It is part of the format: another dictionary needs another first byte.

use super::{CodecError, Value};
use flate2::{Compress, Compression, Decompress, FlushCompress, FlushDecompress, Status};
use std::{borrow::Cow, cell::RefCell, marker::PhantomData};

/// The format `V`, whose compact form is compressed. `V` must be UTF-8 text after its first `SKIP` bytes.
#[derive(Debug)]
pub struct Compressed<V, const SKIP: usize = 0>(PhantomData<V>);

impl<V: Value, const SKIP: usize> Value for Compressed<V, SKIP> {
    type Item = V::Item;

    fn to_row(item: &V::Item) -> Result<Vec<u8>, CodecError> {
        V::to_row(item)
    }

    fn to_compact_row(item: &V::Item) -> Result<Vec<u8>, CodecError> {
        let row = V::to_row(item)?;
        let (start, text) = row.split_at(SKIP.min(row.len()));
        Ok([start, &compress(text)].concat())
    }

    fn from_row(bytes: &[u8]) -> Result<V::Item, CodecError> {
        let (start, rest) = bytes.split_at(SKIP.min(bytes.len()));
        V::from_row(&[start, &decompress(rest)?].concat())
    }
}

/// Compresses UTF-8 text. Returns the text itself if that is shorter, or if it is longer than 65,535 bytes.
pub fn compress(text: &[u8]) -> Cow<'_, [u8]> {
    let deflate = |deflater: &mut Compress| {
        let mut out = Vec::with_capacity(text.len());
        out.push(MARKER);
        out.extend(u16::try_from(text.len()).ok()?.to_be_bytes());
        deflater.reset();
        deflater.set_dictionary(DICTIONARY).ok()?;
        let status = deflater.compress_vec(text, &mut out, FlushCompress::Finish).ok()?;
        (status == Status::StreamEnd && out.len() < text.len()).then_some(out)
    };
    DEFLATER.with_borrow_mut(deflate).map_or(Cow::Borrowed(text), Cow::Owned)
}

/// Returns the text for either result of [`compress`].
pub fn decompress(bytes: &[u8]) -> Result<Cow<'_, [u8]>, CodecError> {
    let [MARKER, high, low, stream @ ..] = bytes else { return Ok(Cow::Borrowed(bytes)) };
    let len = usize::from(u16::from_be_bytes([*high, *low]));
    INFLATER.with_borrow_mut(|inflater| {
        let mut text = vec![0; len];
        inflater.reset(false);
        inflater.set_dictionary(DICTIONARY)?;
        let status = inflater.decompress(stream, &mut text, FlushDecompress::Finish)?;
        let lens = [inflater.total_in(), inflater.total_out()];
        let is_whole = status == Status::StreamEnd && lens == [stream.len() as u64, len as u64];
        if is_whole { Ok(Cow::Owned(text)) } else { Err("the compressed text has another length".into()) }
    })
}

thread_local! {
    static DEFLATER: RefCell<Compress> = RefCell::new(Compress::new_with_window_bits(Compression::new(4), false, 12));
    static INFLATER: RefCell<Decompress> = RefCell::new(Decompress::new(false));
}

const MARKER: u8 = 0xff;
const DICTIONARY: &[u8] = include_bytes!("dictionary.bin");

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;
    use crate::keyring::to_hex;
    use medproof_core::hash::sha256;

    const ACTOR: &[u8] = br#"{"subject":"p1","purpose":"TREAT","is_return":false}"#;

    #[test]
    fn stored_rows_stay_readable() {
        assert_eq!(to_hex(&sha256(DICTIONARY).0), "4a70b2c645b3259842bbf0a1ca9ad66359a189a45d5f642a544c127fca1e9aa6");
        let stored = hex::decode("ff0034432e6e0a0c892b7000").expect("hex");
        assert_eq!(decompress(&stored).expect("whole"), ACTOR);
    }

    #[test]
    fn texts_of_every_length_round_trip_and_never_grow() {
        let random: String = (0..1_100_u32).map(|number| to_hex(&sha256(&number.to_be_bytes()).0)).collect();
        for source in [random, "药".repeat(23_000)] {
            for len in (0..300).chain([4_095, 4_096, 40_000, 65_535, 65_536]) {
                let text = source.as_bytes().get(..len).expect("long enough");
                let stored = compress(text);
                assert!(stored.len() <= len);
                assert_eq!(decompress(&stored).expect("whole"), text);
            }
        }
        assert!(compress(ACTOR).len() < ACTOR.len() / 2);
    }

    #[test]
    fn a_wrong_length_is_refused() {
        let stored = compress(ACTOR).into_owned();
        for len in 3..stored.len() {
            assert!(decompress(stored.get(..len).expect("a part")).is_err(), "{len}");
        }
        assert!(decompress(&[&stored[..], &[0]].concat()).is_err());
        for len in [0, ACTOR.len() as u8 - 1, ACTOR.len() as u8 + 1] {
            assert!(decompress(&[&[MARKER, 0, len], stored.get(3..).expect("a stream")].concat()).is_err(), "{len}");
        }
    }
}
