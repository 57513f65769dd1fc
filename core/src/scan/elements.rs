//! Identifiers and their values, in scan order.

use super::{MAX_ELEMENTS, error::ScanError};
use alloc::vec::Vec;

/// A list of identifiers and values, such as (01) 09504000059101 (21) ABC123.
#[derive(Clone, Default, PartialEq, Eq)]
pub struct ScanElements {
    text: Vec<u8>,
    parts: Vec<ElementSpan>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct ElementSpan {
    label: ElementIdentifier,
    start: u16,
    end: u16,
}

/// One identifier with its value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ScanElement<'a> {
    /// The identifier.
    pub label: ElementIdentifier,
    /// The value as it was scanned.
    pub value: &'a str,
}

/// A GS1 Application Identifier (`01`) or ASC MH10 data identifier (`9N`). It is empty for a Chinese trace code.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct ElementIdentifier([u8; 4]);

impl ScanElements {
    /// Creates an empty list.
    pub const fn new() -> Self {
        Self { text: Vec::new(), parts: Vec::new() }
    }

    /// Returns the number of elements.
    pub const fn len(&self) -> usize {
        self.parts.len()
    }

    /// Returns true if there are no elements.
    pub const fn is_empty(&self) -> bool {
        self.parts.is_empty()
    }

    /// Iterates over the elements in order.
    pub fn iter(&self) -> impl Iterator<Item = ScanElement<'_>> {
        self.parts.iter().map(|part| ScanElement { label: part.label, value: self.text_of(*part) })
    }

    /// Returns the value of the first element with `label`.
    pub fn get(&self, label: &str) -> Option<&str> {
        self.first(ElementIdentifier::of(label.as_bytes()), self.len())
    }

    /// Appends an element. The label is truncated to four bytes.
    ///
    /// Fails beyond 64 elements or 65,535 bytes of values.
    pub fn push(&mut self, label: &str, value: &str) -> Result<(), ScanError> {
        self.add(label.as_bytes(), value.as_bytes())
    }

    /// Appends an element whose value is UTF-8.
    pub(super) fn add(&mut self, label: &[u8], value: &[u8]) -> Result<(), ScanError> {
        let start = self.text.len();
        let bounds = (u16::try_from(start), u16::try_from(start + value.len()));
        let (Ok(start), Ok(end), true) = (bounds.0, bounds.1, self.len() < MAX_ELEMENTS) else {
            return Err(ScanError::TooLong);
        };
        self.text.extend_from_slice(value);
        self.parts.push(ElementSpan { label: ElementIdentifier::of(label), start, end });
        Ok(())
    }

    /// Removes all elements.
    pub(super) fn clear(&mut self) {
        self.text.clear();
        self.parts.clear();
    }

    /// Removes the last element.
    pub(super) fn pop(&mut self) {
        if let Some(part) = self.parts.pop() {
            self.text.truncate(usize::from(part.start));
        }
    }

    /// Searches the first `count` elements for `label`, and returns the value of the first match.
    pub(super) fn first(&self, label: ElementIdentifier, count: usize) -> Option<&str> {
        self.parts.iter().take(count).find(|part| part.label == label).map(|part| self.text_of(*part))
    }

    /// Returns true if any element's label satisfies `test`.
    pub(super) fn any_label(&self, test: &mut dyn FnMut(ElementIdentifier) -> bool) -> bool {
        self.parts.iter().any(|part| test(part.label))
    }

    fn text_of(&self, part: ElementSpan) -> &str {
        let bytes = self.text.get(usize::from(part.start)..usize::from(part.end));
        core::str::from_utf8(bytes.unwrap_or_default()).unwrap_or("")
    }
}

impl ElementIdentifier {
    /// Creates a label from the first four bytes of `text`.
    pub(super) const fn of(text: &[u8]) -> Self {
        Self(match *text {
            [] => [0; 4],
            [a] => [a, 0, 0, 0],
            [a, b] => [a, b, 0, 0],
            [a, b, c] => [a, b, c, 0],
            [a, b, c, d, ..] => [a, b, c, d],
        })
    }

    /// Returns the label zero-padded to four bytes.
    pub(super) const fn padded(self) -> [u8; 4] {
        self.0
    }

    /// Returns the label as text.
    pub fn as_str(&self) -> &str {
        core::str::from_utf8(self.bytes()).unwrap_or("")
    }

    /// Returns the label's bytes without padding.
    pub(super) fn bytes(&self) -> &[u8] {
        let len = self.0.iter().position(|byte| *byte == 0).unwrap_or(4);
        self.0.get(..len).unwrap_or(&self.0)
    }
}

impl core::fmt::Debug for ScanElements {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        f.debug_map().entries(self.iter().map(|element| (element.label, element.value))).finish()
    }
}

impl core::fmt::Debug for ElementIdentifier {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        f.write_str(self.as_str())
    }
}
