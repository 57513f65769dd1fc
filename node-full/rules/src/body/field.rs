//! Encoding of the fields in an event body.

use super::{LeafletOriginal, items::EventSalt};
use medproof_core::{
    certificate::SignerSet,
    encoding::{DecodeError, Message, Reader, WireFormat, put_bytes16, put_count16},
    event::EventKind,
    hash::Digest,
    header::UnixMillis,
    identity::{Day, Lot, MemberId, PackId, ProductCode, Serial},
    info::{MemberInfo, ProductInfo},
    keys::{KeyNumber, PublicKey, Signature},
    leaf::{ContractId, ParentUnitId, SafetyKey},
    leaflet::{Edition, LeafletList, LeafletVersion},
    state::Path,
    validators::ValidatorSet,
};

/// A field of an event body. Each value has exactly one encoding, and decoding checks lengths before allocating.
pub(crate) trait BodyField: Sized {
    /// Appends the encoding.
    fn put(&self, out: &mut Vec<u8>);

    /// Reads one value and advances the reader past it.
    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError>;
}

/// Defines a struct that is encoded as its fields in order.
macro_rules! fields {
    ($(#[$meta:meta])* $name:ident { $($(#[$about:meta])* $field:ident: $type:ty,)* }) => {
        $(#[$meta])*
        #[derive(Clone, Debug, PartialEq, Eq)]
        #[expect(clippy::exhaustive_structs, reason = "a kind has these fields in rules version 0")]
        pub struct $name { $($(#[$about])* pub $field: $type,)* }

        impl $crate::body::field::BodyField for $name {
            fn put(&self, out: &mut Vec<u8>) {
                $($crate::body::field::BodyField::put(&self.$field, out);)*
            }

            fn get(
                reader: &mut medproof_core::encoding::Reader<'_>,
            ) -> Result<Self, medproof_core::encoding::DecodeError> {
                Ok(Self { $($field: $crate::body::field::BodyField::get(reader)?,)* })
            }
        }
    };
}
pub(crate) use fields;

/// Defines an enum that is encoded as one byte, such as the reason codes of an event kind.
macro_rules! words {
    ($(#[$meta:meta])* $name:ident { $($(#[$about:meta])* $word:ident = $number:literal,)* }) => {
        $(#[$meta])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        #[repr(u8)]
        #[expect(clippy::exhaustive_enums, reason = "a new variant needs a new rules version")]
        pub enum $name { $($(#[$about])* $word = $number,)* }

        impl $name {
            /// All variants, ordered by number.
            pub const ALL: &[Self] = &[$(Self::$word,)*];

            /// Returns the variant with this number.
            pub fn from_number(number: u8) -> Option<Self> {
                Self::ALL.iter().copied().find(|word| *word as u8 == number)
            }
        }

        impl $crate::body::field::BodyField for $name {
            fn put(&self, out: &mut Vec<u8>) {
                out.push(*self as u8);
            }

            fn get(
                reader: &mut medproof_core::encoding::Reader<'_>,
            ) -> Result<Self, medproof_core::encoding::DecodeError> {
                Self::from_number(reader.u8()?).ok_or(medproof_core::encoding::DecodeError::Value)
            }
        }
    };
}
pub(crate) use words;

macro_rules! by_wire {
    ($($type:ty),*) => {$(
        impl BodyField for $type {
            fn put(&self, out: &mut Vec<u8>) {
                WireFormat::put(self, out);
            }

            fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
                WireFormat::get(reader)
            }
        }
    )*};
}
by_wire!(Digest, ProductCode, PackId, Lot, Serial, PublicKey, Signature, ParentUnitId, ValidatorSet, SignerSet);
by_wire!(Edition, LeafletList, LeafletOriginal, SafetyKey, Path);

macro_rules! number {
    ($($type:ident: $read:ident),*) => {$(
        impl BodyField for $type {
            fn put(&self, out: &mut Vec<u8>) {
                out.extend_from_slice(&self.0.to_be_bytes());
            }

            fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
                Ok(Self(reader.$read()?))
            }
        }
    )*};
}
pub(crate) use number;
number!(MemberId: u32, KeyNumber: u16, Day: u32, UnixMillis: u64, EventKind: u16, ContractId: u32, LeafletVersion: u32);

/// Implements [`BodyField`] for messages of at most 2,048 bytes with a two-byte length prefix.
macro_rules! message {
    ($($type:ty),*) => {$(
        impl BodyField for $type {
            fn put(&self, out: &mut Vec<u8>) {
                put_bytes16(out, &self.to_bytes());
            }

            fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
                Self::from_bytes(reader.bytes16(0..=2_048)?)
            }
        }
    )*};
}
message!(MemberInfo, ProductInfo);

impl BodyField for EventSalt {
    fn put(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(&self.0);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.array().map(Self)
    }
}

impl BodyField for bool {
    fn put(&self, out: &mut Vec<u8>) {
        out.push(u8::from(*self));
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.flag()
    }
}

impl BodyField for u16 {
    fn put(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(&self.to_be_bytes());
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.u16()
    }
}

impl BodyField for u32 {
    fn put(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(&self.to_be_bytes());
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.u32()
    }
}

impl BodyField for u64 {
    fn put(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(&self.to_be_bytes());
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.u64()
    }
}

impl<const N: usize> BodyField for [u8; N] {
    fn put(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(self);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.array()
    }
}

impl<T: BodyField> BodyField for Box<T> {
    fn put(&self, out: &mut Vec<u8>) {
        T::put(self, out);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        T::get(reader).map(Self::new)
    }
}

/// Encoded as a flag byte, followed by the value if the flag is 1.
impl<T: BodyField> BodyField for Option<T> {
    fn put(&self, out: &mut Vec<u8>) {
        out.push(u8::from(self.is_some()));
        if let Some(value) = self {
            value.put(out);
        }
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        if reader.flag()? { T::get(reader).map(Some) } else { Ok(None) }
    }
}

/// An entry of a list in an event body. Such lists are sorted and have no duplicates.
pub(crate) trait ListEntry: BodyField {
    /// Minimum encoded size of an entry.
    const MIN_LEN_BYTES: usize;
    /// Maximum number of entries in a list.
    const MAX_COUNT: usize = MAX_ITEMS;

    /// Returns true if this entry sorts before `other`, by encoded bytes.
    fn before(&self, other: &Self) -> bool;
}

/// Maximum number of items in one event.
pub(crate) const MAX_ITEMS: usize = 10_000;

/// Encoded as count u16 (1..=max) ‖ entries, strictly ascending. Entries are sorted when written.
impl<T: ListEntry> BodyField for Vec<T> {
    fn put(&self, out: &mut Vec<u8>) {
        put_count16(out, self.len());
        let mut entries: Vec<&T> = self.iter().collect();
        entries.sort_by(|a, b| b.before(a).cmp(&a.before(b)));
        entries.iter().for_each(|entry| entry.put(out));
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let count = reader.count16(1..=T::MAX_COUNT, T::MIN_LEN_BYTES)?;
        let mut entries = Self::with_capacity(count);
        for _ in 0..count {
            entries.push(T::get(reader)?);
        }
        if entries.is_sorted_by(T::before) { Ok(entries) } else { Err(DecodeError::Order) }
    }
}

/// Serials are ordered by their encoding: length first, then characters.
impl ListEntry for Serial {
    const MIN_LEN_BYTES: usize = 2;

    fn before(&self, other: &Self) -> bool {
        (self.as_str().len(), self.as_str()) < (other.as_str().len(), other.as_str())
    }
}

impl ListEntry for Digest {
    const MIN_LEN_BYTES: usize = 32;

    fn before(&self, other: &Self) -> bool {
        self < other
    }
}

impl ListEntry for ProductCode {
    const MIN_LEN_BYTES: usize = 3;
    const MAX_COUNT: usize = 2_000;

    fn before(&self, other: &Self) -> bool {
        self.to_wire() < other.to_wire()
    }
}

impl ListEntry for SafetyKey {
    const MIN_LEN_BYTES: usize = 6;
    const MAX_COUNT: usize = crate::safety::MAX_KEYS;

    fn before(&self, other: &Self) -> bool {
        self.to_wire() < other.to_wire()
    }
}
