//! The bytes of keys and values.
//!
//! Integers are big-endian, so that keys sort by them. A tuple is the concatenation of its parts. `String` and `Vec<u8>`
//! have no length and take all remaining bytes, so they can only come last.

use medproof_core::{
    encoding::Reader,
    event::EventKind,
    hash::Digest,
    header::{Height, UnixMillis},
    identity::{Day, Lot, MemberId, PackId, ProductCode, Serial, Sscc},
    leaf::ContractId,
    log::LeafIndex,
    state::Path,
};
use medproof_rules::body::{SiteId, TradeId};
use serde::{Serialize, de::DeserializeOwned};
use std::{error::Error, marker::PhantomData};

/// The reason why stored bytes are not a value of their type.
pub type CodecError = Box<dyn Error + Send + Sync>;

/// A type with a binary form, usable as a key, a part of a key, or a value.
pub trait Codec: Sized {
    /// Appends the binary form.
    fn encode(&self, out: &mut Vec<u8>);

    /// Reads one value and advances the reader past it.
    fn decode(reader: &mut Reader<'_>) -> Result<Self, CodecError>;

    /// Returns the binary form.
    fn encoded(&self) -> Vec<u8> {
        let mut out = Vec::new();
        self.encode(&mut out);
        out
    }

    /// Reads a value that fills `bytes` exactly.
    fn decode_exact(bytes: &[u8]) -> Result<Self, CodecError> {
        let mut reader = Reader::new(bytes);
        let value = Self::decode(&mut reader)?;
        reader.finish()?;
        Ok(value)
    }
}

/// The format of a table's values: a [`Codec`] type, or [`Json`].
pub trait Value {
    /// The type that the table stores.
    type Item;

    /// Encodes a value.
    fn to_row(item: &Self::Item) -> Result<Vec<u8>, CodecError>;

    /// Encodes a value for a store that [allows compact rows](super::Readable::allows_compact_rows).
    fn to_compact_row(item: &Self::Item) -> Result<Vec<u8>, CodecError> {
        Self::to_row(item)
    }

    /// Decodes a value in either form.
    fn from_row(bytes: &[u8]) -> Result<Self::Item, CodecError>;
}

/// The format of values that are stored as JSON.
#[derive(Debug)]
pub struct Json<T>(PhantomData<T>);

/// A text without zero bytes, followed by one. Unlike a `String`, it can have more parts after it in a key.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a newtype")]
pub struct Terminated(pub String);

/// The key `K` itself, or its leading parts.
pub trait Prefix<K>: Codec {}

impl<K: Codec> Prefix<K> for K {}

impl<T: Codec> Value for T {
    type Item = T;

    fn to_row(item: &T) -> Result<Vec<u8>, CodecError> {
        Ok(item.encoded())
    }

    fn from_row(bytes: &[u8]) -> Result<T, CodecError> {
        T::decode_exact(bytes)
    }
}

impl<T: Serialize + DeserializeOwned> Value for Json<T> {
    type Item = T;

    fn to_row(item: &T) -> Result<Vec<u8>, CodecError> {
        Ok(serde_json::to_vec(item)?)
    }

    fn from_row(bytes: &[u8]) -> Result<T, CodecError> {
        Ok(serde_json::from_slice(bytes)?)
    }
}

impl Codec for () {
    fn encode(&self, _: &mut Vec<u8>) {}

    fn decode(_: &mut Reader<'_>) -> Result<Self, CodecError> {
        Ok(())
    }
}

impl Codec for bool {
    fn encode(&self, out: &mut Vec<u8>) {
        out.push((*self).into());
    }

    fn decode(reader: &mut Reader<'_>) -> Result<Self, CodecError> {
        Ok(reader.flag()?)
    }
}

/// A flag byte, followed by the value if there is one.
impl<T: Codec> Codec for Option<T> {
    fn encode(&self, out: &mut Vec<u8>) {
        self.is_some().encode(out);
        self.iter().for_each(|value| value.encode(out));
    }

    fn decode(reader: &mut Reader<'_>) -> Result<Self, CodecError> {
        reader.flag()?.then(|| T::decode(reader)).transpose()
    }
}

impl<const N: usize> Codec for [u8; N] {
    fn encode(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(self);
    }

    fn decode(reader: &mut Reader<'_>) -> Result<Self, CodecError> {
        Ok(reader.array()?)
    }
}

impl Codec for Vec<u8> {
    fn encode(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(self);
    }

    fn decode(reader: &mut Reader<'_>) -> Result<Self, CodecError> {
        Ok(reader.take(reader.rest().len())?.to_vec())
    }
}

impl Codec for String {
    fn encode(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(self.as_bytes());
    }

    fn decode(reader: &mut Reader<'_>) -> Result<Self, CodecError> {
        Ok(Self::from_utf8(Vec::decode(reader)?)?)
    }
}

impl Codec for Terminated {
    fn encode(&self, out: &mut Vec<u8>) {
        self.0.encode(out);
        out.push(0);
    }

    fn decode(reader: &mut Reader<'_>) -> Result<Self, CodecError> {
        let len = reader.rest().iter().position(|byte| *byte == 0).ok_or("the text has no terminator")?;
        let text = String::decode_exact(reader.take(len)?)?;
        reader.u8()?;
        Ok(Self(text))
    }
}

/// Implements [`Codec`](crate::db::Codec) for types that have a `WireFormat`, with the same bytes.
#[macro_export]
macro_rules! wire_codec {
    ($($name:ty),+) => {$(
        impl $crate::db::Codec for $name {
            fn encode(&self, out: &mut Vec<u8>) {
                ::medproof_core::encoding::WireFormat::put(self, out);
            }

            fn decode(
                reader: &mut ::medproof_core::encoding::Reader<'_>,
            ) -> ::std::result::Result<Self, $crate::db::CodecError> {
                Ok(<Self as ::medproof_core::encoding::WireFormat>::get(reader)?)
            }
        }
    )+};
}

/// Implements [`Codec`](crate::db::Codec) for a struct, as the concatenation of its fields in the given order.
#[macro_export]
macro_rules! struct_codec {
    ($name:ty { $($field:tt),+ }) => {
        impl $crate::db::Codec for $name {
            fn encode(&self, out: &mut Vec<u8>) {
                $($crate::db::Codec::encode(&self.$field, out);)+
            }

            fn decode(
                reader: &mut ::medproof_core::encoding::Reader<'_>,
            ) -> ::std::result::Result<Self, $crate::db::CodecError> {
                Ok(Self { $($field: $crate::db::Codec::decode(reader)?),+ })
            }
        }
    };
}

macro_rules! integer_codec {
    ($($name:ty),+) => {$(
        impl Codec for $name {
            fn encode(&self, out: &mut Vec<u8>) {
                out.extend_from_slice(&self.to_be_bytes());
            }

            fn decode(reader: &mut Reader<'_>) -> Result<Self, CodecError> {
                Ok(Self::from_be_bytes(reader.array()?))
            }
        }
    )+};
}

macro_rules! tuple_codec {
    ($($part:ident $position:tt),+; prefixes $($prefix:ty),+) => {
        impl<$($part: Codec),+> Codec for ($($part),+) {
            fn encode(&self, out: &mut Vec<u8>) {
                $(self.$position.encode(out);)+
            }

            fn decode(reader: &mut Reader<'_>) -> Result<Self, CodecError> {
                Ok(($($part::decode(reader)?),+))
            }
        }

        tuple_codec!(@prefixes [$($part),+] $($prefix),+);
    };
    (@prefixes [$($part:ident),+] $first:ty $(, $rest:ty)*) => {
        impl<$($part: Codec),+> Prefix<($($part),+)> for $first {}

        tuple_codec!(@prefixes [$($part),+] $($rest),*);
    };
    (@prefixes [$($part:ident),+]) => {};
}

integer_codec!(u8, u16, u32, u64, i64);
tuple_codec!(A 0, B 1; prefixes A);
tuple_codec!(A 0, B 1, C 2; prefixes A, (A, B));
tuple_codec!(A 0, B 1, C 2, D 3; prefixes A, (A, B), (A, B, C));
tuple_codec!(A 0, B 1, C 2, D 3, E 4; prefixes A, (A, B), (A, B, C), (A, B, C, D));
wire_codec!(Digest, Lot, PackId, Path, ProductCode, Serial, Sscc);
struct_codec!(ContractId { 0 });
struct_codec!(Day { 0 });
struct_codec!(EventKind { 0 });
struct_codec!(Height { 0 });
struct_codec!(LeafIndex { 0 });
struct_codec!(MemberId { 0 });
struct_codec!(SiteId { 0 });
struct_codec!(TradeId { 0 });
struct_codec!(UnixMillis { 0 });
