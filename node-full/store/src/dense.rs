//! An insertion order that packs the storage engine's pages densely.
//!
//! The engine splits a full page in the middle. A lot's packs have adjacent keys, so inserting them in ascending order
//! leaves every page half empty. Inserting three of every five first, then the other two, fills pages to five sixths.

/// Yields each item of `sorted` once, in the order described above. Works in chunks of 1,000 items, so that the pages
/// from the first pass are still in memory for the second.
pub(crate) fn order<T>(sorted: &[T]) -> impl Iterator<Item = &T> {
    sorted.chunks(1_000).flat_map(|chunk| {
        [0, 1]
            .into_iter()
            .flat_map(move |first| chunk.chunks(5).flat_map(move |five| five.iter().skip(first).step_by(2)))
    })
}

#[cfg(test)]
mod tests {
    #[test]
    fn yields_every_item_exactly_once() {
        for len in (0..12).chain(998..1_008) {
            let sorted = Vec::from_iter(0..len);
            let mut ordered: Vec<u32> = super::order(&sorted).copied().collect();
            assert!(len < 10 || ordered.starts_with(&[0, 2, 4, 5, 7, 9]));
            ordered.sort_unstable();
            assert_eq!(ordered, sorted);
        }
    }
}
