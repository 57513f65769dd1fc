//! The wire encoding: big-endian fixed-width integers and length-prefixed vectors.
//!
//! The notation follows RFC 8446 section 3. Each value has exactly one encoding. Decoders enforce explicit limits,
//! check lengths against the remaining input before allocating, and reject trailing bytes.
//!
//! ```text
//! message = "MPRF" ‖ type u8 ‖ format version u8 ‖ suite u8 ‖ fields
//! ```
//!
//! ```
//! use medproof_core::encoding::{DecodeError, Reader};
//! let mut reader = Reader::new(&[0, 7, 9]);
//! assert_eq!(reader.u16(), Ok(7));
//! assert_eq!(reader.finish(), Err(DecodeError::Trailing));
//! ```

#[doc(hidden)]
pub use crate::compat::in_encoding::*;
use alloc::{string::String, vec::Vec};

/// The first four bytes of every message.
pub const MAGIC: [u8; 4] = *b"MPRF";

/// The format version that this crate reads and writes. Version 0 is not stable yet.
pub const FORMAT_VERSION: u8 = 0;

/// The cryptographic suite number. Suite 1 is SHA-256 with Ed25519, and all other numbers are reserved.
pub const SUITE: u8 = 1;

/// Length of magic, type, version and suite together, in bytes.
pub const PRELUDE_LEN_BYTES: usize = 7;

/// The message type, which follows the magic bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[repr(u8)]
#[non_exhaustive]
pub enum MessageType {
    /// The first members, keys, validators and parameters of a chain.
    Genesis = 1,
    /// A block header.
    Header = 2,
    /// A light client's trust anchor.
    Anchor = 3,
    /// A light client update: validator set changes, a newer header and a log consistency proof.
    Update = 4,
    /// A proof in its full form.
    Proof = 5,
    /// A proof in the form that fits one QR code.
    QrProof = 6,
    /// A proof of all packs of one product under a path prefix.
    Bucket = 7,
    /// Evidence of a fork: two different certified headers at the same height.
    Fork = 8,
    /// Selected fields of a patient record.
    Disclosure = 9,
    /// A signed event.
    Event = 10,
    /// Names and details of a product.
    ProductInfo = 11,
    /// A proof with product information, the issuer's name and a timeline.
    Bundle = 12,
    /// A light client's saved state.
    Memory = 13,
    /// Names, GLN and web domains of a member.
    MemberInfo = 14,
    /// A recall or withdrawal notice.
    Notice = 15,
    /// The text of a leaflet.
    LeafletDocument = 16,
    /// A product's leaflets in one language and market, with their proof.
    LeafletProof = 17,
    /// An update with the commitment to a recovery key, and the successions that this key has signed.
    RecoveryUpdate = 18,
    /// Evidence of a fork: two signed successors of one generation.
    RivalSuccessions = 19,
    /// Slices of the safety list, with their proof.
    SafetyProof = 20,
}

impl MessageType {
    /// Returns true if the prelude of `message` names this type.
    pub(crate) fn is_type_of(self, message: &[u8]) -> bool {
        message.get(MAGIC.len()) == Some(&(self as u8))
    }
}

/// An error in decoding a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum DecodeError {
    /// The input ends before the value does.
    Truncated,
    /// Bytes are left over after the value.
    Trailing,
    /// The input does not begin with `MPRF`.
    Magic,
    /// The message type is not the expected one.
    Type,
    /// A length or count is outside its stated bound.
    Bounds,
    /// Entries are out of order or duplicated.
    Order,
    /// Text contains invalid characters.
    Text,
    /// Padding bits are not zero.
    Padding,
    /// A field has an invalid value.
    Value,
    /// A state proof explicitly encodes an empty sibling.
    EmptySibling,
    /// A state proof has too many complete subtrees. A bucket may have one, other proofs none.
    Subtree,
    /// The format version is newer than this client.
    NewerVersion,
    /// The cryptographic suite is unknown to this client.
    NewerSuite,
}

impl DecodeError {
    /// Returns true if a newer client might be able to decode the input.
    pub const fn is_newer(self) -> bool {
        matches!(self, Self::NewerVersion | Self::NewerSuite)
    }

    /// Returns the stable reason code.
    pub const fn code(self) -> &'static str {
        match self {
            Self::Truncated => "trust.message.truncated",
            Self::Trailing => "trust.message.trailing",
            Self::Magic => "trust.message.magic",
            Self::Type => "trust.message.type",
            Self::Bounds => "trust.message.bounds",
            Self::Order => "trust.message.order",
            Self::Text => "trust.message.text",
            Self::Padding => "trust.message.padding",
            Self::Value => "trust.message.value",
            Self::EmptySibling => "trust.state.empty-sibling",
            Self::Subtree => "trust.state.subtree",
            Self::NewerVersion => "trust.newer-client.format",
            Self::NewerSuite => "trust.newer-client.suite",
        }
    }
}

impl core::fmt::Display for DecodeError {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        f.write_str(self.code())
    }
}

impl core::error::Error for DecodeError {}

/// A type with a canonical binary encoding: each value has exactly one.
pub trait WireFormat: Sized {
    /// Appends the encoding.
    fn put(&self, out: &mut Vec<u8>);

    /// Reads one value and advances the reader past it.
    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError>;

    /// Returns the encoding as a new vector.
    fn to_wire(&self) -> Vec<u8> {
        let mut out = Vec::new();
        self.put(&mut out);
        out
    }

    /// Reads a value that fills `bytes` exactly.
    fn from_wire(bytes: &[u8]) -> Result<Self, DecodeError> {
        let mut reader = Reader::new(bytes);
        let value = Self::get(&mut reader)?;
        reader.finish()?;
        Ok(value)
    }
}

/// A top-level value, prefixed with magic, type, version and suite.
pub trait Message: WireFormat {
    /// The message's type.
    const TYPE: MessageType;

    /// Encodes the whole message.
    fn to_bytes(&self) -> Vec<u8> {
        let mut out = Vec::new();
        put_prelude(&mut out, Self::TYPE);
        self.put(&mut out);
        out
    }

    /// Reads a message that fills `bytes` exactly.
    fn from_bytes(bytes: &[u8]) -> Result<Self, DecodeError> {
        let mut reader = Reader::new(bytes);
        reader.begin(Self::TYPE);
        let value = Self::get(&mut reader)?;
        reader.finish()?;
        Ok(value)
    }
}

/// Appends magic, type, version and suite.
pub fn put_prelude(out: &mut Vec<u8>, message: MessageType) {
    out.extend_from_slice(&MAGIC);
    out.extend_from_slice(&[message as u8, FORMAT_VERSION, SUITE]);
}

/// A type whose decoder stores errors in the [`Reader`], so that the caller checks only once at the end.
///
/// This keeps the wasm binary small: returning a `Result` for every field generates five times as much code as reading
/// the field.
pub(crate) trait DecodeField: Sized {
    /// Reads one value. After an error the value is a placeholder, which [`Reader::check`] discards.
    fn read(reader: &mut Reader<'_>) -> Self;
}

/// A cursor for decoding a byte slice.
///
/// The first error is sticky: it discards the remaining input, and all later reads report it.
#[derive(Clone, Debug)]
pub struct Reader<'a> {
    rest: &'a [u8],
    error: Option<DecodeError>,
}

impl<'a> Reader<'a> {
    /// Creates a reader at the start of `bytes`.
    pub const fn new(bytes: &'a [u8]) -> Self {
        Self { rest: bytes, error: None }
    }

    /// Returns the unread bytes.
    pub const fn rest(&self) -> &'a [u8] {
        self.rest
    }

    /// Fails if a read has failed or if any bytes are left over.
    pub const fn finish(&self) -> Result<(), DecodeError> {
        match self.error {
            Some(error) => Err(error),
            None if self.rest.is_empty() => Ok(()),
            None => Err(DecodeError::Trailing),
        }
    }

    /// Reads `len_bytes` bytes.
    pub fn take(&mut self, len_bytes: usize) -> Result<&'a [u8], DecodeError> {
        let bytes = self.next(len_bytes);
        self.check(bytes)
    }

    /// Reads `N` bytes as an array.
    pub fn array<const N: usize>(&mut self) -> Result<[u8; N], DecodeError> {
        let mut array = [0; N];
        self.fill(&mut array);
        self.check(array)
    }

    /// Reads one byte.
    pub fn u8(&mut self) -> Result<u8, DecodeError> {
        let value = self.number(1) as u8;
        self.check(value)
    }

    /// Reads a 16-bit unsigned integer.
    pub fn u16(&mut self) -> Result<u16, DecodeError> {
        let value = self.number(2) as u16;
        self.check(value)
    }

    /// Reads a 16-bit two's complement integer.
    pub fn i16(&mut self) -> Result<i16, DecodeError> {
        let value = self.number(2) as i16;
        self.check(value)
    }

    /// Reads a 32-bit unsigned integer.
    pub fn u32(&mut self) -> Result<u32, DecodeError> {
        let value = self.number(4) as u32;
        self.check(value)
    }

    /// Reads a 48-bit unsigned integer.
    pub fn u48(&mut self) -> Result<u64, DecodeError> {
        let value = self.number(6);
        self.check(value)
    }

    /// Reads a 64-bit unsigned integer.
    pub fn u64(&mut self) -> Result<u64, DecodeError> {
        let value = self.number(8);
        self.check(value)
    }

    /// Reads a flag, which must be 0 or 1.
    pub fn flag(&mut self) -> Result<bool, DecodeError> {
        let value = self.bit();
        self.check(value)
    }

    /// Reads bytes with a one-byte length prefix. The length must be within `bound_bytes`.
    pub fn bytes8(&mut self, bound_bytes: core::ops::RangeInclusive<usize>) -> Result<&'a [u8], DecodeError> {
        let bytes = self.vector(1, *bound_bytes.start(), *bound_bytes.end());
        self.check(bytes)
    }

    /// Reads bytes with a two-byte length prefix. The length must be within `bound_bytes`.
    pub fn bytes16(&mut self, bound_bytes: core::ops::RangeInclusive<usize>) -> Result<&'a [u8], DecodeError> {
        let bytes = self.vector(2, *bound_bytes.start(), *bound_bytes.end());
        self.check(bytes)
    }

    /// Reads a two-byte entry count, which must be within `bound`. `entry_bytes` is the minimum encoded size of one
    /// entry.
    ///
    /// A count too large for the remaining input is rejected before anything is allocated.
    pub fn count16(
        &mut self,
        bound: core::ops::RangeInclusive<usize>,
        entry_bytes: usize,
    ) -> Result<usize, DecodeError> {
        let count = self.count(2, *bound.start(), *bound.end(), entry_bytes);
        self.check(count)
    }

    /// Reads `count` consecutive values.
    ///
    /// Precondition: `count` was checked against the remaining input, as [`Self::count16`] does.
    pub fn list<T: WireFormat>(&mut self, count: usize) -> Result<Vec<T>, DecodeError> {
        let mut values = Vec::with_capacity(count);
        for _ in 0..count {
            values.push(T::get(self)?);
        }
        Ok(values)
    }

    /// Reads UTF-8 text with a one-byte length prefix. Control characters are rejected.
    pub fn text8(&mut self, bound_bytes: core::ops::RangeInclusive<usize>) -> Result<String, DecodeError> {
        let text = String::from(self.text(*bound_bytes.start(), *bound_bytes.end()));
        self.check(text)
    }

    /// Reads and checks the magic, type, version and suite of a message of type `expected`.
    pub fn prelude(&mut self, expected: MessageType) -> Result<(), DecodeError> {
        self.begin(expected);
        self.check(())
    }

    /// Returns `value`, or the stored error if a read has failed.
    pub(crate) fn check<T>(&self, value: T) -> Result<T, DecodeError> {
        match self.error {
            None => Ok(value),
            Some(error) => Err(error),
        }
    }

    /// Reads a field and returns it, or the stored error.
    pub(crate) fn read_checked<T: DecodeField>(&mut self) -> Result<T, DecodeError> {
        let value = T::read(self);
        self.check(value)
    }

    /// Records an error, unless one is already stored.
    #[inline(never)]
    pub(crate) fn fail(&mut self, error: DecodeError) {
        self.rest = &[];
        self.error = self.error.or(Some(error));
    }

    /// Records an error if the condition is false.
    pub(crate) fn require(&mut self, condition: bool, error: DecodeError) {
        if !condition {
            self.fail(error);
        }
    }

    /// Reads `len_bytes` bytes. Returns an empty slice after an error.
    #[inline(never)]
    pub(crate) fn next(&mut self, len_bytes: usize) -> &'a [u8] {
        let Some((head, rest)) = self.rest.split_at_checked(len_bytes) else {
            self.fail(DecodeError::Truncated);
            return &[];
        };
        self.rest = rest;
        head
    }

    /// Fills the buffer `to` from the input. Leaves it unchanged after an error.
    #[inline(never)]
    pub(crate) fn fill(&mut self, to: &mut [u8]) {
        let from = self.next(to.len());
        if from.len() == to.len() {
            to.copy_from_slice(from);
        }
    }

    /// Reads an unsigned integer of `len_bytes` bytes. Returns 0 after an error.
    #[inline(never)]
    pub(crate) fn number(&mut self, len_bytes: usize) -> u64 {
        self.next(len_bytes).iter().fold(0, |number, byte| number << 8 | u64::from(*byte))
    }

    /// Reads a flag. Returns false after an error.
    #[inline(never)]
    pub(crate) fn bit(&mut self) -> bool {
        let value = self.number(1);
        self.require(value <= 1, DecodeError::Value);
        value == 1
    }

    /// Reads an entry count that is encoded in `len_bytes` bytes and must be in `min..=max`, like [`Self::count16`].
    /// Returns 0 after an error.
    #[inline(never)]
    pub(crate) fn count(&mut self, len_bytes: usize, min: usize, max: usize, entry_bytes: usize) -> usize {
        let count = self.number(len_bytes) as usize;
        self.require((min..=max).contains(&count), DecodeError::Bounds);
        self.require(count.saturating_mul(entry_bytes) <= self.rest.len(), DecodeError::Truncated);
        if self.error.is_none() { count } else { 0 }
    }

    /// Reads a length-prefixed byte string. The prefix takes `len_bytes` bytes, and the length must be in `min..=max`.
    /// Returns an empty slice after an error.
    pub(crate) fn vector(&mut self, len_bytes: usize, min: usize, max: usize) -> &'a [u8] {
        let len = self.count(len_bytes, min, max, 1);
        self.next(len)
    }

    /// Like [`Self::text8`], but returns an empty string after an error.
    pub(crate) fn text(&mut self, min: usize, max: usize) -> &'a str {
        let text = core::str::from_utf8(self.vector(1, min, max)).ok().filter(|text| is_text(text));
        self.require(text.is_some(), DecodeError::Text);
        text.unwrap_or_default()
    }

    /// Reads a zero-padded bitmap of `len_bits` bits and counts the set bits. The bitmap is empty after an error.
    #[inline(never)]
    pub(crate) fn bitmap(&mut self, len_bits: usize) -> (&'a [u8], usize) {
        let bitmap = self.next(len_bits.div_ceil(8));
        let padding_bits = (8 - len_bits % 8) % 8;
        let is_padded = bitmap.last().is_none_or(|byte| byte.trailing_zeros() as usize >= padding_bits);
        self.require(is_padded, DecodeError::Padding);
        (bitmap, bitmap.iter().map(|byte| byte.count_ones() as usize).sum())
    }

    /// Reads `count` fields, stopping at the first error. Has the same precondition as [`Self::list`].
    pub(crate) fn fields<T: DecodeField>(&mut self, count: usize) -> Vec<T> {
        let mut values = Vec::new();
        if self.error.is_none() {
            values.reserve_exact(count);
        }
        while values.len() < count && self.error.is_none() {
            values.push(T::read(self));
        }
        values
    }

    /// Like [`Self::prelude`], but stores the error.
    #[inline(never)]
    pub(crate) fn begin(&mut self, expected: MessageType) {
        self.magic();
        self.expect(expected as u8, DecodeError::Type);
        self.expect(FORMAT_VERSION, DecodeError::NewerVersion);
        self.expect(SUITE, DecodeError::NewerSuite);
    }

    /// Reads and checks the magic bytes.
    pub(crate) fn magic(&mut self) {
        let is_magic = self.next(MAGIC.len()) == MAGIC;
        self.require(is_magic, DecodeError::Magic);
    }

    /// Reads one byte, which must equal `expected`.
    #[inline(never)]
    pub(crate) fn expect(&mut self, expected: u8, error: DecodeError) {
        let found = self.number(1);
        self.require(found == u64::from(expected), error);
    }
}

/// Reads 32 bytes. Returns zeros after an error.
#[inline(never)]
pub(crate) fn bytes32(reader: &mut Reader<'_>) -> [u8; 32] {
    let mut bytes = [0; 32];
    reader.fill(&mut bytes);
    bytes
}

/// Returns true if `text` has no control characters (Unicode general category Cc).
pub(crate) fn is_text(text: &str) -> bool {
    !text.chars().any(char::is_control)
}

/// Inserts `encoding` into a sorted list, unless it is already present.
///
/// This keeps the wasm binary small: a slice sort or an ordered set would generate ten times as much code per use.
/// Inserting entries in ascending order moves no data, but inserting 10,000 entries in arbitrary order moves about 600
/// MB.
pub(crate) fn add_distinct(ascending: &mut Vec<Vec<u8>>, encoding: Vec<u8>) {
    let index = insertion_index(ascending, &encoding);
    if ascending.get(index) != Some(&encoding) {
        ascending.insert(index, encoding);
    }
}

/// Returns the index at which `encoding` belongs in the sorted list.
pub(crate) fn insertion_index(ascending: &[Vec<u8>], encoding: &[u8]) -> usize {
    ascending.partition_point(|before| before.as_slice() < encoding)
}

/// Appends at most 255 bytes with a one-byte length prefix.
///
/// The caller's type must bound the length. A longer value is truncated, and its decoder would reject it.
pub fn put_bytes8(out: &mut Vec<u8>, bytes: &[u8]) {
    let len_bytes = bytes.len().min(255);
    put_number(out, len_bytes as u64, 1);
    put(out, bytes.get(..len_bytes).unwrap_or(bytes));
}

/// Appends at most 65,535 bytes with a two-byte length prefix.
pub fn put_bytes16(out: &mut Vec<u8>, bytes: &[u8]) {
    put_count16(out, bytes.len());
    put(out, bytes);
}

/// Appends a count of at most 65,535 entries.
pub fn put_count16(out: &mut Vec<u8>, count: usize) {
    put_number(out, count.min(65_535) as u64, 2);
}

/// Appends a 48-bit unsigned integer.
pub fn put_u48(out: &mut Vec<u8>, value: u64) {
    put_number(out, value, 6);
}

/// Appends the last `len_bytes` bytes of a big-endian number.
#[inline(never)]
pub(crate) fn put_number(out: &mut Vec<u8>, value: u64, len_bytes: usize) {
    put(out, value.to_be_bytes().get(8 - len_bytes..).unwrap_or_default());
}

/// Appends bytes.
#[inline(never)]
pub(crate) fn put(out: &mut Vec<u8>, bytes: &[u8]) {
    out.extend_from_slice(bytes);
}

#[cfg(test)]
mod tests;
