//! The preview that a publisher confirms.

use super::{
    authorize,
    draft::Draft,
    edition,
    read::{summarize, summarize_version},
};
use crate::{
    api::problem::Problem,
    events::service::call::MemberRequest,
    leaflets::types::{LeafletPreview, LeafletUpload, NewLeaflet},
    services::Services,
};
use base64::{Engine, engine::general_purpose::STANDARD};
use medproof_basics::{keyring::to_hex, messages::Language, phrases::phrase, text::printable_name};
use medproof_core::{
    hash::sha256,
    info::ProductInfo,
    leaflet::{LeafletEntry, Node},
    plain::LeafletNode,
};
use medproof_ledger::index::LedgerIndex;
use medproof_rules::Rule;

/// Converts a leaflet and describes the effect of publishing it. Nothing is stored.
pub(crate) fn preview(
    services: &Services,
    call: &MemberRequest<'_>,
    request: &NewLeaflet,
    language: Language,
) -> Result<LeafletPreview, Problem> {
    let (product, call) = authorize(services, call, &request.product)?;
    let draft = Draft::new(services, &call, product, request)?;
    let (view, act) = (services.node.view(), &draft.act);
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
        warnings: warnings(&index, &draft, &info, language)?,
    })
}

/// Lists likely mistakes, and the patients who will not get the new text.
fn warnings(
    index: &LedgerIndex<'_>,
    draft: &Draft,
    info: &ProductInfo,
    language: Language,
) -> Result<Vec<String>, Problem> {
    let Draft { act, entry: new, conversion, .. } = draft;
    let known_lots = index.lots(&act.product)?;
    let unknown_lots = new.lots.iter().filter(|lot| known_lots.iter().all(|known| known.lot != **lot));
    let stated = conversion.language.as_deref().and_then(edition::normalize);
    let (same_edition, other_editions): (Vec<_>, Vec<_>) =
        draft.list.entries.iter().skip(1).partition(|entry| entry.edition == new.edition);
    let own_lots = same_edition.iter().flat_map(|entry| &entry.lots).filter(|_| new.lots.is_empty());
    let is_affected =
        |entry: &&LeafletEntry| act.is_safety_change || entry.edition.language() == new.edition.language();
    let lost_photos = act.replaced().filter(|entry| entry.photo.is_some() && new.photo.is_none());
    let found: [(&str, Vec<String>); 8] = [
        ("leaflet.warn-name", Vec::from_iter((!names_medicine(draft, info)).then(|| medicine_name(info, language)))),
        ("leaflet.warn-language", Vec::from_iter(stated.filter(|stated| stated != new.edition.language()))),
        ("leaflet.warn-missing-pictures", conversion.missing_pictures.clone()),
        ("leaflet.warn-unused-pictures", conversion.unused_pictures.clone()),
        ("leaflet.warn-unknown-lots", unknown_lots.map(|lot| lot.as_str().to_owned()).collect()),
        ("leaflet.warn-own-lots", own_lots.map(|lot| lot.as_str().to_owned()).collect()),
        ("leaflet.warn-other-editions", other_editions.into_iter().filter(is_affected).map(label).collect()),
        ("leaflet.warn-photo", lost_photos.map(label).collect()),
    ];
    let sentence = |(key, items): (&str, Vec<String>)| {
        phrase(key, &[("list", &printable_name(&items.join(&phrase("word.comma", &[], language))))], language)
    };
    Ok(found.into_iter().filter(|(_, items)| !items.is_empty()).map(sentence).collect())
}

/// Returns true if the text contains the first word of one of the medicine's names.
fn names_medicine(draft: &Draft, info: &ProductInfo) -> bool {
    let text = plain_text(draft.act.document.blocks()).to_lowercase();
    let mut words = [&info.name_zh, &info.name_en].into_iter().filter_map(|name| name.split_whitespace().next());
    words.any(|word| text.contains(&word.to_lowercase()))
}

fn plain_text(nodes: &[Node]) -> String {
    nodes.iter().map(|node| node.text.clone() + &plain_text(&node.children)).collect()
}

fn medicine_name(info: &ProductInfo, language: Language) -> String {
    let is_chinese = info.name_en.is_empty() || (language == Language::Chinese && !info.name_zh.is_empty());
    let name = if is_chinese { &info.name_zh } else { &info.name_en };
    if name.contains(&info.strength) { name.clone() } else { format!("{name} {}", info.strength) }
}

fn label(LeafletEntry { version, edition, .. }: &LeafletEntry) -> String {
    format!("{} ({})", version.0, [edition.language(), edition.market()].join(" ").trim_end())
}
