//! The preview that a publisher confirms.

use super::{
    authorize,
    draft::Draft,
    read::{summarize, summarize_version},
    warnings,
};
use crate::domain::leaflets::types::{LeafletPreview, LeafletUpload, NewLeaflet};
use base64::{Engine, engine::general_purpose::STANDARD};
use medproof_basics::{keyring::to_hex, messages::Language};
use medproof_core::{hash::sha256, info::ProductInfo, plain::LeafletNode};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::{api::problem::Problem, submit::call::MemberRequest};
use medproof_rules::Rule;

/// Converts a leaflet and describes the effect of publishing it. Nothing is stored.
pub fn preview(
    node: &Node,
    call: &MemberRequest<'_>,
    request: &NewLeaflet,
    language: Language,
) -> Result<LeafletPreview, Problem> {
    let (product, call) = authorize(node, call, &request.product)?;
    let draft = Draft::new(node, &call, product, request)?;
    let (view, act) = (node.view(), &draft.act);
    let index = LedgerIndex::new(&view);
    let info = index.product_info(&act.product)?.ok_or_else(|| Problem::new(Rule::ProductAbsent))?;
    let upload = |file: &[u8]| LeafletUpload { name: to_hex(&sha256(file).0), content: STANDARD.encode(file) };
    let replaced = act.replaced().map(|entry| summarize_version(&index, &act.product, &act.previous, entry.version));
    Ok(LeafletPreview {
        confirmation: draft.confirmation(),
        format: draft.conversion.format.name().to_owned(),
        medicine: medicine_name(&info, language),
        leaflet: summarize(&draft.entry, "current", act.originals()),
        blocks: act.document.blocks().iter().map(|node| LeafletNode::from(node).into()).collect(),
        pictures: draft.pictures().map(upload).collect(),
        replaces: replaced.collect::<Result<_, _>>()?,
        warnings: warnings::find(&index, &draft, &info, language)?,
    })
}

fn medicine_name(info: &ProductInfo, language: Language) -> String {
    let is_chinese = info.name_en.is_empty() || (language == Language::Chinese && !info.name_zh.is_empty());
    let name = if is_chinese { &info.name_zh } else { &info.name_en };
    if name.contains(&info.strength) { name.clone() } else { format!("{name} {}", info.strength) }
}
