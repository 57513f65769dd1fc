//! Builds bundles. A bundle is a proof with display names and a timeline, which a device stores to verify again later.

use super::{
    proofs::{GuessQuota, count_guessable},
    timeline::entry_view,
};
use crate::{
    domain::medicines::types::{BilingualNames, MedicineInfo},
    queries::public::types::proof::ProofBundleSummary,
};
use medproof_basics::code::Code;
use medproof_core::{bundle::Bundle, encoding::Message, header::Height};
use medproof_ledger::{bundles, index::LedgerIndex, node::Node, proofs};
use medproof_platform::api::problem::Problem;

/// Builds the bundle for one scan.
pub fn of_scan(
    node: &Node,
    code: &str,
    client_height: Option<Height>,
    quota: GuessQuota<'_>,
) -> Result<Bundle, Problem> {
    let view = node.view();
    count_guessable(&LedgerIndex::new(&view), proofs::keys_for_scan(code)?.iter(), quota)?;
    Ok(bundles::bundle(&view, code, client_height)?)
}

/// Builds the bundle for the member that lists `domain` as its own.
pub fn of_seller(node: &Node, domain: &str, client_height: Option<Height>) -> Result<Bundle, Problem> {
    bundles::seller(&node.view(), domain, client_height)?.ok_or_else(|| Problem::new(Code::RequestNotFound))
}

/// Converts a bundle to its JSON form.
pub fn summary(bundle: Bundle) -> ProofBundleSummary {
    let chains = bundle.chains.iter().map(|(_, chain)| chain.0.iter().map(|step| entry_view(step.entry())).collect());
    ProofBundleSummary {
        len_bytes: bundle.to_bytes().len(),
        product: bundle.product.as_ref().map(MedicineInfo::from),
        chains: chains.collect(),
        issuer: bundle.issuer.map(|issuer| BilingualNames { name_zh: issuer.name_zh, name_en: issuer.name_en }),
    }
}
