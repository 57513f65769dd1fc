//! Example leaflets for the demonstration's medicines. They say that they are examples, and give no doses.

use crate::region::{DemoMedicine, demo_error};
use medproof_basics::error::Result;
use medproof_core::{identity::MemberId, leaflet::Edition};
use medproof_leaflets::convert;
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_rules::body::{Act, Blob, LeafletFile, LeafletOriginal, LeafletPublish};

/// The languages and their texts.
pub(crate) const EXAMPLES: [(&str, &str); 2] =
    [("en", include_str!("leaflet.en.txt")), ("zh-hans", include_str!("leaflet.zh.txt"))];

/// Returns the action that stores an example's source file, and the one that then publishes it.
pub(crate) fn actions(
    node: &Node,
    maker: MemberId,
    medicine: &DemoMedicine,
    (language, template): (&str, &str),
) -> Result<(Act, Act)> {
    let (product, info) = (medicine.code.clone(), &medicine.info);
    let text = template.replace("{name_en}", &info.name_en).replace("{name_zh}", &info.name_zh);
    let source = text.replace("{strength}", &info.strength).into_bytes();
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let publish = LeafletPublish {
        product: product.clone(),
        previous: index.leaflets(&product)?.unwrap_or_default(),
        publisher: index.member(maker)?.ok_or_else(demo_error)?,
        edition: Edition::new(language, "").ok_or_else(demo_error)?,
        lots: None,
        is_safety_change: false,
        document: convert(&source, &[]).map_err(|cause| demo_error().caused_by(cause))?.document,
        photo: None,
        source: LeafletOriginal::new(&format!("example.{language}.txt"), &source),
        original: None,
    };
    Ok((Act::LeafletFile(LeafletFile { product, content: Blob(source) }), Act::LeafletPublish(Box::new(publish))))
}
