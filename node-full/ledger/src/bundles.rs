//! Builds proof bundles. A bundle holds a proof, names and custody chains. The proved leaves contain the hashes of
//! those names and chains.

use crate::{
    genesis_file::Role,
    index::LedgerIndex,
    proofs::{self, keys_for_scan},
};
use medproof_basics::{code::Code, error::Result};
use medproof_core::{
    bundle::Bundle,
    custody::{CustodyChain, CustodyStep},
    encoding::Message,
    event::MemberRole,
    header::Height,
    identity::{Lot, MemberId, ProductCode},
    leaf::{Leaf, Member, MemberState},
    proof::LookupKey,
    state::Path,
};
use medproof_store::StoreView;

/// Builds the proof bundle for one scanned pack code, for a client whose newest header is at height `known_height`.
///
/// The custody chains are omitted if they exceed the format's limits or their database is unavailable. The client does
/// not need them to reach a verdict.
pub fn bundle(view: &StoreView, scan: &str, known_height: Option<Height>) -> Result<Bundle> {
    let (index, keys) = (LedgerIndex::new(view), keys_for_scan(scan)?);
    let proof = proofs::prove(view, std::slice::from_ref(&keys), known_height)?.to_bytes();
    let subject = BundleSubject::find(&index, &keys)?;
    let info = subject.product.as_ref().map(|product| index.product_info(product)).transpose()?;
    let issuer = subject.issuer.map(|issuer| index.member(issuer)).transpose()?;
    let chains = match subject.item.map(|item| chains(&index, item)) {
        Some(Err(error)) if matches!(error.code(), Code::Away(_)) => None,
        chains => chains.transpose()?,
    };
    Ok(Bundle { proof, product: info.flatten(), issuer: issuer.flatten(), chains: chains.unwrap_or_default() })
}

/// Builds the bundle for the member that lists `domain` as its web shop. Returns `None` if no member does.
///
/// If several members do, prefers one that is allowed to dispense to patients. The client still checks that permission
/// itself.
pub fn seller(view: &StoreView, domain: &str, known_height: Option<Height>) -> Result<Option<Bundle>> {
    let index = LedgerIndex::new(view);
    let mut best = None;
    for (member, info) in index.members()? {
        if !info.domains.iter().any(|known| known == domain) {
            continue;
        }
        let is_dispenser =
            matches!(index.leaf(&index.paths().member(member))?, Some(Leaf::Member(leaf)) if may_dispense(&leaf));
        if is_dispenser || best.is_none() {
            best = Some((member, info));
        }
        if is_dispenser {
            break;
        }
    }
    let Some((member, info)) = best else { return Ok(None) };
    let proof = proofs::prove(view, &[vec![LookupKey::Member(member)]], known_height)?.to_bytes();
    Ok(Some(Bundle { proof, product: None, issuer: Some(info), chains: Vec::new() }))
}

fn may_dispense(leaf: &Member) -> bool {
    let roles = [Role::Hospital, Role::Pharmacy].map(|role| MemberRole(role as u8));
    leaf.known_state() == Some(MemberState::Admitted) && roles.iter().any(|role| leaf.has_role(*role))
}

/// Returns the leaf path of the first registered pack or unit among `keys`.
pub fn item_path(index: &LedgerIndex<'_>, keys: &[LookupKey]) -> Result<Option<Path>> {
    for key in keys {
        match key {
            LookupKey::Pack(pack) => {
                if let Some(canonical) = index.canonical_pack(pack)? {
                    return Ok(Some(index.paths().pack(&canonical)));
                }
            }
            LookupKey::Unit(sscc) => {
                if let Some(unit) = index.unit(*sscc)? {
                    return Ok(Some(index.paths().unit(unit)));
                }
            }
            _ => {}
        }
    }
    Ok(None)
}

/// The product, issuer and item that a bundle describes.
#[derive(Default)]
struct BundleSubject {
    product: Option<ProductCode>,
    issuer: Option<MemberId>,
    item: Option<Path>,
}

impl BundleSubject {
    fn find(index: &LedgerIndex<'_>, keys: &[LookupKey]) -> Result<Self> {
        let item = item_path(index, keys)?;
        let mut subject = Self { item, ..Self::default() };
        for key in keys {
            let (product, lot) = match key {
                LookupKey::Product(product) => (product, None),
                LookupKey::Lot(product, lot) => (product, Some(lot.clone())),
                LookupKey::Pack(pack) => (&pack.product, lot_of(index, item)?),
                _ => continue,
            };
            if let Some((canonical, _)) = index.product(product)? {
                subject.issuer = lot.map(|lot| issuer(index, &canonical, &lot)).transpose()?.flatten();
                subject.product = Some(canonical);
                break;
            }
        }
        Ok(subject)
    }
}

fn lot_of(index: &LedgerIndex<'_>, pack: Option<Path>) -> Result<Option<Lot>> {
    let Some(path) = pack else { return Ok(None) };
    let Some(Leaf::Pack(pack)) = index.leaf(&path)? else { return Ok(None) };
    let Some(Leaf::Lot(leaf)) = index.leaf(&pack.lot.path(&path))? else { return Ok(None) };
    Ok(Some(leaf.lot))
}

fn issuer(index: &LedgerIndex<'_>, product: &ProductCode, lot: &Lot) -> Result<Option<MemberId>> {
    Ok(match index.stored_leaf(&index.paths().lot(product, lot))? {
        Some(Leaf::Lot(leaf)) => Some(leaf.issuer),
        _ => None,
    })
}

/// Returns the custody chains of `item` and of every unit that contained it, or none if they exceed the limits.
fn chains(index: &LedgerIndex<'_>, item: Path) -> Result<Vec<(Path, CustodyChain)>> {
    let (mut found, mut chains): (Vec<Path>, Vec<(Path, CustodyChain)>) = (vec![item], Vec::new());
    while let Some(path) = found.get(chains.len()).copied() {
        let chain = index.chain(&path)?;
        if chain.0.len() > MAX_STEPS || found.len() > MAX_CHAINS {
            return Ok(Vec::new());
        }
        for step in &chain.0 {
            if let CustodyStep::Unit(unit, ..) = step
                && !found.contains(unit)
            {
                found.push(*unit);
            }
        }
        chains.push((path, chain));
    }
    Ok(chains)
}

/// The format's limits on chains per bundle and steps per chain.
const MAX_CHAINS: usize = 255;
const MAX_STEPS: usize = 10_000;
