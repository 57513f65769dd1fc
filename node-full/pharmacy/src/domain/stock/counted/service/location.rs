//! Locations of stock: the node's own site, which is the store, and the member's wards.

use crate::domain::stock::inventory::service::wards;
use medproof_basics::{db::Readable, messages::Language, phrases::phrase};
use medproof_core::identity::MemberId;
use medproof_ledger::node::Node;
use medproof_platform::api::{invalid, problem::Problem, warning::Warning};
use medproof_rules::body::SiteId;

/// Resolves a ward's name or a site number. Returns the store for `None`, and for the store's name.
pub fn location(node: &Node, member: MemberId, text: Option<&str>) -> Result<SiteId, Problem> {
    let Some(text) = text.map(str::trim) else { return Ok(store(node)) };
    let wards = wards::list(&node.view(), member)?;
    let exact = wards.iter().find(|ward| ward.name == text);
    let similar: Vec<_> = wards.iter().filter(|ward| ward.name.eq_ignore_ascii_case(text)).collect();
    let named = exact.or(if let [only] = similar.as_slice() { Some(*only) } else { None });
    let site = named.map(|ward| ward.site).or_else(|| text.parse().ok()).map(SiteId);
    let is_store = |language| text == "药库" || phrase("word.store", &[], language).eq_ignore_ascii_case(text);
    let by_name = || [Language::English, Language::Chinese].into_iter().any(is_store).then(|| store(node));
    site.or_else(by_name).ok_or_else(|| unknown(text))
}

/// Resolves the name or site number of one of the member's wards.
pub fn ward(node: &Node, member: MemberId, text: &str) -> Result<SiteId, Problem> {
    match location(node, member, Some(text)) {
        Ok(site) if is_ward(node, member, site)? => Ok(site),
        Err(problem) if problem.is_server_error() => Err(problem),
        _ => Err(invalid::value("ward", text, "invalid.ward").advise("advice.ward")),
    }
}

/// Warns unless `site` is one of the member's wards.
pub fn ward_warning(node: &Node, member: MemberId, site: SiteId) -> Result<Option<Warning>, Problem> {
    Ok((!is_ward(node, member, site)?).then_some(Warning::UnknownWard))
}

/// Returns the node's own site.
pub(crate) fn store(node: &Node) -> SiteId {
    SiteId(node.config().member.site)
}

/// Checks that stock may arrive at `site`. Stock can still leave a ward that was removed.
pub(crate) fn require_known(node: &Node, rows: &impl Readable, member: MemberId, site: SiteId) -> Result<(), Problem> {
    if site == store(node) || wards::list(rows, member)?.iter().any(|ward| ward.site == site.0) {
        return Ok(());
    }
    Err(unknown(&site.0.to_string()))
}

fn is_ward(node: &Node, member: MemberId, site: SiteId) -> Result<bool, Problem> {
    Ok(wards::list(&node.view(), member)?.iter().any(|ward| ward.site == site.0))
}

fn unknown(text: &str) -> Problem {
    invalid::value("location", text, "invalid.location")
}
