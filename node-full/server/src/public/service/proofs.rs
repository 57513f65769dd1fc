//! Builds proofs for scans and patient records, buckets (all packs under a path prefix), and recall notices.

use crate::api::problem::Problem;
use medproof_basics::{code::Code, error::NodeError};
use medproof_core::{
    bucket::Bucket,
    header::Height,
    identity::{Lot, ProductCode},
    notice::RecallNotice,
    proof::{LookupKey, Proof},
    state::Prefix,
};
use medproof_ledger::{index::LedgerIndex, node::Node, notices, proofs};
use medproof_rules::Rule;
use medproof_store::StoreView;

/// A callback that counts lookups of guessable serials against the caller's rate limit. `None` means that the caller is
/// exempt.
pub(crate) type GuessQuota<'a> = Option<Box<dyn FnOnce(usize) -> Result<(), Problem> + 'a>>;

/// The inputs for a bucket proof: a ledger snapshot and a product with random serials.
pub(crate) struct BucketProofContext {
    view: StoreView,
    product: ProductCode,
}

impl BucketProofContext {
    /// Looks up a product. Fails if its serials are guessable, because a bucket proof would reveal them to anyone who
    /// tries likely values.
    pub(crate) fn find(node: &Node, product: &ProductCode) -> Result<Self, Problem> {
        let view = node.view();
        let (product, leaf) =
            LedgerIndex::new(&view).product(product)?.ok_or_else(|| Problem::new(Rule::ProductAbsent))?;
        if !leaf.random_serials {
            return Err(Problem::new(Code::ProofBucket));
        }
        Ok(Self { view, product })
    }

    /// Builds the bucket of all packs under `prefix`.
    pub(crate) fn bucket(&self, prefix: Prefix, client_height: Option<Height>) -> Result<Bucket, Problem> {
        Ok(proofs::bucket(&self.view, &self.product, prefix, client_height)?)
    }
}

/// Builds one proof for all `codes`.
pub(crate) fn prove(
    node: &Node,
    codes: &[&str],
    client_height: Option<Height>,
    quota: GuessQuota<'_>,
) -> Result<Proof, Problem> {
    proofs::check_scan_count(codes.len())?;
    let questions: Result<Vec<_>, NodeError> = codes.iter().map(|code| proofs::keys_for_scan(code)).collect();
    let (questions, view) = (questions?, node.view());
    count_guessable(&LedgerIndex::new(&view), questions.iter().flatten(), quota)?;
    Ok(proofs::prove(&view, &questions, client_height)?)
}

/// Builds the proof of the commitment to a patient's record.
pub(crate) fn prove_record(node: &Node, record: [u8; 32], client_height: Option<Height>) -> Result<Proof, Problem> {
    Ok(proofs::prove(&node.view(), &[vec![LookupKey::Record(record)]], client_height)?)
}

/// Returns the recall notice of a product or lot.
pub(crate) fn notice(
    node: &Node,
    product: ProductCode,
    lot: Option<Lot>,
    client_height: Option<Height>,
) -> Result<RecallNotice, Problem> {
    notices::notice(&node.view(), product, lot, client_height)?.ok_or_else(|| Problem::new(Code::RequestNotFound))
}

/// Counts the packs and units in `keys` that have guessable serials, and charges that number to `quota`.
pub(super) fn count_guessable<'k>(
    index: &LedgerIndex<'_>,
    keys: impl Iterator<Item = &'k LookupKey>,
    quota: GuessQuota<'_>,
) -> Result<(), Problem> {
    let Some(charge) = quota else { return Ok(()) };
    let mut guessable = 0;
    for key in keys {
        guessable += usize::from(match key {
            // Unknown products count as guessable too.
            LookupKey::Pack(pack) => !index.product(&pack.product)?.is_some_and(|(_, leaf)| leaf.random_serials),
            // Cases and pallets are numbered sequentially, so their numbers are always guessable.
            LookupKey::Unit(_) => true,
            _ => false,
        });
    }
    charge(guessable)
}
