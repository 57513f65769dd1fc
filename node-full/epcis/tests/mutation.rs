//! Deterministic mutations of valid documents: bytes are replaced, truncated or removed.

/// Generates 5,000 mutations of `valid`, taking replacement bytes from `replacements`.
pub(crate) fn mutations(valid: Vec<u8>, replacements: &[u8; 15]) -> impl Iterator<Item = Vec<u8>> {
    let mut random = 1_u64;
    let mut next = move |below: usize| {
        random = random.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (random >> 33) as usize % below
    };
    (0..5000).map(move |_| {
        let mut bytes = valid.clone();
        for _ in 0..=next(3) {
            let at = next(bytes.len());
            match next(3) {
                0 => bytes[at] = replacements[next(replacements.len())],
                1 => bytes.truncate(at + 1),
                _ => drop(bytes.remove(at)),
            }
        }
        bytes
    })
}
