//! Bounded caches of verified headers and recently seen packs.

use crate::{
    certificate::Certificate,
    header::{Header, Height},
    state::Path,
};
use alloc::vec::Vec;

/// Headers whose certificates were checked, oldest first.
#[derive(Clone, Debug, Default)]
pub(super) struct CertifiedHeaders(Vec<(Header, Certificate)>);

impl CertifiedHeaders {
    /// Returns true if this exact header has already been verified.
    pub(super) fn contains(&self, header: &Header) -> bool {
        self.0.iter().any(|(known, _)| known == header)
    }

    /// Returns a different certified header at the same height, if there is one.
    pub(super) fn conflicting(&self, header: &Header) -> Option<&(Header, Certificate)> {
        self.0.iter().find(|(known, _)| known.height() == header.height() && known != header)
    }

    /// Caches a verified header and its certificate. Evicts the oldest entry if there are already [`MAX_CERTIFIED`].
    pub(super) fn remember(&mut self, header: Header, certificate: Certificate) {
        if self.contains(&header) {
            return;
        }
        if self.0.len() >= MAX_CERTIFIED {
            self.0.remove(0);
        }
        self.0.push((header, certificate));
    }

    /// Iterates over headers and certificates, oldest first.
    pub(super) fn iter(&self) -> impl ExactSizeIterator<Item = &(Header, Certificate)> {
        self.0.iter()
    }
}

/// A cache that maps each pack or seller to the greatest block height at which it was proved. The oldest entry comes
/// first.
#[derive(Clone, Debug, Default)]
pub(super) struct ProvedHeightCache(Vec<(Path, Height)>);

impl ProvedHeightCache {
    /// Restores saved entries, oldest first. The paths must be distinct.
    pub(super) const fn from_entries(entries: Vec<(Path, Height)>) -> Self {
        Self(entries)
    }

    /// Returns the greatest height at which `path` was seen.
    pub(super) fn newest(&self, path: &Path) -> Option<Height> {
        self.0.get(self.position(path)?).map(|(_, height)| *height)
    }

    /// Records that `path` was seen at `height`. Evicts the oldest entry if a new one would exceed [`MAX_SEEN`].
    pub(super) fn remember(&mut self, path: &Path, height: Height) {
        let position = self.position(path);
        let newest = position.and_then(|index| self.0.get(index)).map_or(height, |(_, known)| height.max(*known));
        let oldest = (self.0.len() >= MAX_SEEN).then_some(0);
        if let Some(place) = position.or(oldest) {
            self.0.remove(place);
        }
        self.0.push((*path, newest));
    }

    fn position(&self, path: &Path) -> Option<usize> {
        // Paths of one product start alike, and WebAssembly compares arrays byte by byte.
        let last = path.as_bytes()[31];
        self.0.iter().position(|(known, _)| known.as_bytes()[31] == last && known == path)
    }

    /// Iterates over paths and heights, oldest entry first.
    pub(super) fn iter(&self) -> impl ExactSizeIterator<Item = &(Path, Height)> {
        self.0.iter()
    }
}

/// Maximum number of cached headers.
pub(super) const MAX_CERTIFIED: usize = 16;

/// Maximum number of packs whose last seen height is cached.
pub(super) const MAX_SEEN: usize = 1_024;

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        header::HeaderFields,
        sample::{certify, fields, flip_bit, set},
    };

    fn path(number: usize) -> Path {
        let mut bytes = [0; 32];
        bytes.iter_mut().zip(number.to_be_bytes()).for_each(|(to, from)| *to = from);
        Path::new(bytes)
    }

    #[test]
    #[cfg_attr(miri, ignore = "a million comparisons take minutes in an interpreter")]
    fn the_oldest_pack_is_forgotten_first() {
        let mut seen = ProvedHeightCache::default();
        for number in 0..MAX_SEEN {
            seen.remember(&path(number), Height(1));
        }
        // Seeing a pack again makes it the newest entry.
        seen.remember(&path(0), Height(5));
        seen.remember(&path(MAX_SEEN), Height(1));
        assert_eq!(seen.iter().count(), MAX_SEEN);
        assert_eq!(
            [0, 1, 2, MAX_SEEN].map(|number| seen.newest(&path(number))),
            [Some(Height(5)), None, Some(Height(1)), Some(Height(1))]
        );
    }

    #[test]
    fn the_newest_height_stays() {
        let mut seen = ProvedHeightCache::default();
        for height in [5, 9, 2] {
            seen.remember(&path(1), Height(height));
        }
        assert_eq!(seen.newest(&path(1)), Some(Height(9)));
        assert_eq!(seen.iter().count(), 1);
    }

    #[test]
    fn header_cache_is_bounded() {
        let set = set(&[1]);
        let headers = (1..=18).map(|height| Header::from(&HeaderFields { height: Height(height), ..fields(&set) }));
        let headers: Vec<Header> = headers.collect();
        let mut certified = CertifiedHeaders::default();
        for header in headers.iter().chain(headers.last()) {
            certified.remember(header.clone(), certify(header, 1, &[]));
        }
        assert_eq!(certified.iter().count(), MAX_CERTIFIED);
        let known: Vec<bool> = headers.iter().map(|header| certified.contains(header)).collect();
        assert_eq!(known.iter().position(|known| *known), Some(18 - MAX_CERTIFIED));
    }

    #[test]
    fn another_header_of_one_height_is_a_conflict() {
        let set = set(&[1]);
        let header = Header::from(&fields(&set));
        let twin = Header::from(&HeaderFields { parent_hash: flip_bit(header.hash()), ..fields(&set) });
        let mut certified = CertifiedHeaders::default();
        certified.remember(header.clone(), certify(&header, 1, &[]));
        assert!(certified.conflicting(&header).is_none());
        assert_eq!(certified.conflicting(&twin).map(|(known, _)| known), Some(&header));
        let elsewhere = Header::from(&HeaderFields { height: Height(99), ..fields(&set) });
        assert!(certified.conflicting(&elsewhere).is_none());
    }
}
