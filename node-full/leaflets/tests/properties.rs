//! Seeded random markup, intact and damaged.

use crate::{
    fixtures::{epi, spl},
    words,
};
use medproof_core::hash::sha256;
use medproof_leaflets::convert;
use serde_json::json;

#[test]
fn any_nesting_keeps_every_word() {
    for seed in 0..500 {
        for source in sources(&mut SeededRng(seed << 32)) {
            let leaflet = convert(source.as_bytes(), &[]).unwrap_or_else(|error| panic!("{source}: {error}"));
            words::assert_same(&source, leaflet.document.blocks(), &source);
        }
    }
}

#[test]
fn damaged_sources_convert_or_get_a_printable_refusal() {
    let (mut converted, mut refused) = (0, 0);
    for seed in 0..2_000 {
        let mut rng = SeededRng(seed << 32);
        for source in sources(&mut rng).into_iter().chain(["说明书\n【用量】5 mg\n1\t2\n3\t4".into()]) {
            let mut bytes = source.into_bytes();
            let (at, from) = (rng.below(bytes.len()), rng.below(bytes.len()));
            let copy = Vec::from_iter(bytes.iter().copied().skip(from).take(rng.below(12)));
            bytes.splice(at..=at, if seed % 2 == 0 { copy } else { vec![rng.below(256) as u8] });
            let Err(error) = convert(&bytes, &[]) else {
                converted += 1;
                continue;
            };
            // For a source this small, that refusal would mean that core rejected the tree.
            assert_ne!(error.phrase(), "invalid.leaflet-length", "seed {seed}");
            assert!(!error.to_string().contains(char::is_control), "seed {seed}");
            refused += 1;
        }
    }
    assert!(converted > 100 && refused > 100, "{converted} converted, {refused} refused");
}

fn sources(rng: &mut SeededRng) -> [String; 3] {
    let xhtml = format!("a{}", markup(rng, 5));
    let json = json!({"resourceType": "Composition", "section": [{"text": {"div": xhtml}}]});
    [epi(&xhtml), spl(&format!("<text>{xhtml}</text>")), json.to_string()]
}

fn markup(rng: &mut SeededRng, depth: usize) -> String {
    let paths = ["p", "b", "i", "sup", "span", "h2", "ul", "li", "li ol", "td tr table", "footnote"];
    let leaves = [" ", "1", "0.5", "μg", "片 ", "&lt;", "<br/>", "<img src='a'/>"];
    let parts = (0..rng.below(5)).map(|_| {
        if depth == 0 || rng.below(2) == 0 {
            return leaves[rng.below(leaves.len())].to_owned();
        }
        let names = paths[rng.below(paths.len())].split(' ');
        names.fold(markup(rng, depth - 1), |inner, name| format!("<{name}>{inner}</{name}>"))
    });
    parts.collect()
}

struct SeededRng(u64);

impl SeededRng {
    fn below(&mut self, bound: usize) -> usize {
        self.0 += 1;
        let [a, b, ..] = sha256(&self.0.to_le_bytes()).0;
        usize::from(u16::from_le_bytes([a, b])) % bound
    }
}
