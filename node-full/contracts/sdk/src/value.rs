//! The values that contracts and the host exchange, and their encoding.
//!
//! ```text
//! value = 0 (null) | 1 (false) | 2 (true) | 3 ‖ zigzag number | 4 ‖ text | 5 ‖ count ‖ values | 6 ‖ count ‖ (text ‖ value)*
//! text  = length ‖ UTF-8
//! ```
//!
//! Numbers, counts and lengths are unsigned LEB128.

use alloc::{string::String, vec::Vec};
use core::mem;

/// A JSON-like value without floating-point numbers.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Value {
    /// No value.
    #[default]
    Null,
    /// True or false.
    Bool(bool),
    /// A whole number.
    Int(i64),
    /// A text.
    Text(String),
    /// A list.
    List(Vec<Value>),
    /// Named values, in order.
    Map(Vec<(String, Value)>),
}

/// A type that can be read from a [`Value`].
pub trait FromValue: Sized {
    /// Converts the value. Returns `None` if it has another type.
    fn from_value(value: Value) -> Option<Self>;
}

impl Value {
    /// Returns the field `name` of a map.
    pub fn get(&self, name: &str) -> Option<&Self> {
        let Self::Map(fields) = self else { return None };
        fields.iter().find(|(key, _)| key == name).map(|(_, value)| value)
    }

    /// Moves the field `name` out of a map. Returns `Null` if there is none.
    pub fn take(&mut self, name: &str) -> Self {
        let Self::Map(fields) = self else { return Self::Null };
        fields.iter_mut().find(|(key, _)| key == name).map(|(_, value)| mem::take(value)).unwrap_or_default()
    }

    /// Like [`Self::take`], but converts the field. Returns `None` if it has another type.
    pub fn take_or_default<T: FromValue + Default>(&mut self, name: &str) -> Option<T> {
        match self.take(name) {
            Self::Null => Some(T::default()),
            value => T::from_value(value),
        }
    }

    /// Encodes the value.
    pub fn to_bytes(&self) -> Vec<u8> {
        let mut out = Vec::new();
        self.put(&mut out);
        out
    }

    /// Decodes a value. Returns `None` for malformed or trailing bytes, and for more than 16 levels of nesting.
    pub fn from_bytes(mut bytes: &[u8]) -> Option<Self> {
        let value = Self::read(&mut bytes, MAX_DEPTH)?;
        bytes.is_empty().then_some(value)
    }

    fn put(&self, out: &mut Vec<u8>) {
        match self {
            Self::Null => out.push(0),
            Self::Bool(flag) => out.push(1 + u8::from(*flag)),
            Self::Int(number) => {
                out.push(3);
                put_number(out, ((number << 1) ^ (number >> 63)) as u64);
            }
            Self::Text(text) => {
                out.push(4);
                put_text(out, text);
            }
            Self::List(values) => {
                out.push(5);
                put_number(out, values.len() as u64);
                values.iter().for_each(|value| value.put(out));
            }
            Self::Map(fields) => {
                out.push(6);
                put_number(out, fields.len() as u64);
                for (name, value) in fields {
                    put_text(out, name);
                    value.put(out);
                }
            }
        }
    }

    fn read(bytes: &mut &[u8], depth: u8) -> Option<Self> {
        Some(match *bytes.split_off_first()? {
            0 => Self::Null,
            tag @ (1 | 2) => Self::Bool(tag == 2),
            3 => read_number(bytes).map(|number| Self::Int((number >> 1) as i64 ^ -((number & 1) as i64)))?,
            4 => Self::Text(read_text(bytes)?),
            5 => Self::List(read_list(bytes, |bytes| Self::read(bytes, depth.checked_sub(1)?))?),
            6 => Self::Map(read_list(bytes, |bytes| {
                Some((read_text(bytes)?, Self::read(bytes, depth.checked_sub(1)?)?))
            })?),
            _ => return None,
        })
    }
}

macro_rules! conversions {
    ($($type:ty: $variant:ident),*) => {$(
        impl From<$type> for Value {
            fn from(value: $type) -> Self {
                Self::$variant(value)
            }
        }

        impl FromValue for $type {
            fn from_value(value: Value) -> Option<Self> {
                if let Value::$variant(value) = value { Some(value) } else { None }
            }
        }
    )*};
}
conversions!(bool: Bool, i64: Int, String: Text);

impl From<u32> for Value {
    fn from(number: u32) -> Self {
        Self::Int(number.into())
    }
}

impl FromValue for u32 {
    fn from_value(value: Value) -> Option<Self> {
        i64::from_value(value)?.try_into().ok()
    }
}

impl From<&str> for Value {
    fn from(text: &str) -> Self {
        Self::Text(text.into())
    }
}

impl From<&String> for Value {
    fn from(text: &String) -> Self {
        Self::Text(text.clone())
    }
}

impl FromValue for Value {
    fn from_value(value: Value) -> Option<Self> {
        Some(value)
    }
}

impl<T: Into<Self>> From<Option<T>> for Value {
    fn from(value: Option<T>) -> Self {
        value.map_or(Self::Null, Into::into)
    }
}

impl<T: FromValue> FromValue for Option<T> {
    fn from_value(value: Value) -> Option<Self> {
        if let Value::Null = value { Some(None) } else { T::from_value(value).map(Some) }
    }
}

impl<T: Into<Self>> From<Vec<T>> for Value {
    fn from(values: Vec<T>) -> Self {
        Self::List(values.into_iter().map(Into::into).collect())
    }
}

impl<T: FromValue> FromValue for Vec<T> {
    fn from_value(value: Value) -> Option<Self> {
        let Value::List(values) = value else { return None };
        let mut converted = Self::with_capacity(values.len());
        for value in values {
            converted.push(T::from_value(value)?);
        }
        Some(converted)
    }
}

impl<A: Into<Self>, B: Into<Self>> From<(A, B)> for Value {
    fn from((first, second): (A, B)) -> Self {
        Self::List(alloc::vec![first.into(), second.into()])
    }
}

impl<A: FromValue, B: FromValue> FromValue for (A, B) {
    fn from_value(value: Value) -> Option<Self> {
        let Value::List(values) = value else { return None };
        let [first, second] = <[Value; 2]>::try_from(values).ok()?;
        Some((A::from_value(first)?, B::from_value(second)?))
    }
}

fn put_number(out: &mut Vec<u8>, mut number: u64) {
    while number >= 0x80 {
        out.push(number as u8 | 0x80);
        number >>= 7;
    }
    out.push(number as u8);
}

fn put_text(out: &mut Vec<u8>, text: &str) {
    put_number(out, text.len() as u64);
    out.extend_from_slice(text.as_bytes());
}

fn read_number(bytes: &mut &[u8]) -> Option<u64> {
    let (mut number, mut shift) = (0, 0);
    loop {
        let byte = *bytes.split_off_first()?;
        if shift == 63 && byte > 1 {
            return None;
        }
        number |= u64::from(byte & 0x7f) << shift;
        if byte < 0x80 {
            return Some(number);
        }
        shift += 7;
    }
}

/// Reads a length or count. It cannot exceed the number of bytes left.
fn read_len(bytes: &mut &[u8]) -> Option<usize> {
    usize::try_from(read_number(bytes)?).ok().filter(|len| *len <= bytes.len())
}

fn read_text(bytes: &mut &[u8]) -> Option<String> {
    let len = read_len(bytes)?;
    core::str::from_utf8(bytes.split_off(..len)?).ok().map(String::from)
}

fn read_list<T>(bytes: &mut &[u8], read: impl Fn(&mut &[u8]) -> Option<T>) -> Option<Vec<T>> {
    let count = read_len(bytes)?;
    let mut entries = Vec::with_capacity(count);
    for _ in 0..count {
        entries.push(read(bytes)?);
    }
    Some(entries)
}

const MAX_DEPTH: u8 = 16;
