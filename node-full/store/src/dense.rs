//! An order of insertion that fills the engine's pages.
//!
//! The engine splits a full page in the middle. A lot's packs are neighbours, so in ascending order they leave every page half
//! empty. Three of five first and the others between them fill five sixths.

/// Each of `sorted` once. It goes over a stretch twice while that is still in memory.
pub(crate) fn order<T>(sorted: &[T]) -> impl Iterator<Item = &T> {
    sorted.chunks(1_000).flat_map(|stretch| {
        [0, 1]
            .into_iter()
            .flat_map(move |first| stretch.chunks(5).flat_map(move |five| five.iter().skip(first).step_by(2)))
    })
}

#[cfg(test)]
mod tests {
    #[test]
    fn nothing_is_left_out_or_taken_twice() {
        for len in (0..12).chain(998..1_008) {
            let sorted = Vec::from_iter(0..len);
            let mut ordered: Vec<u32> = super::order(&sorted).copied().collect();
            assert!(len < 10 || ordered.starts_with(&[0, 2, 4, 5, 7, 9]));
            ordered.sort_unstable();
            assert_eq!(ordered, sorted);
        }
    }
}
