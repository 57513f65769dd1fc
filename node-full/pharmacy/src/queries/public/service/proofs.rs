//! Builds proofs for scans, patient records and contract values, buckets (all packs under a path prefix), recall
//! notices and the safety list.

use medproof_basics::{code::Code, error::NodeError, keyring::bytes_from_hex};
use medproof_core::{
    bucket::Bucket,
    header::Height,
    identity::{Lot, ProductCode},
    leaf::{LeafPathBuilder, SafetySlice, path::KIND_PACK},
    notice::RecallNotice,
    proof::{ContractValueKey, LookupKey, Proof},
    safety::SafetyProof,
    state::Prefix,
};
use medproof_ledger::{chain::chain_id, index::LedgerIndex, node::Node, notices, proofs};
use medproof_platform::api::{names::parameter, problem::Problem};
use medproof_rules::Rule;
use medproof_store::StoreView;

/// A callback that counts lookups of guessable serials against the caller's rate limit. `None` means that the caller is
/// exempt.
pub type GuessQuota<'a> = Option<Box<dyn FnOnce(usize) -> Result<(), Problem> + 'a>>;

/// The inputs for a bucket proof: a ledger snapshot and a product with random serials.
pub struct BucketProofContext {
    view: StoreView,
    product: ProductCode,
    /// The code in the request, which may be an alias of `product`.
    requested: ProductCode,
}

impl BucketProofContext {
    /// Looks up a product. Fails if its serials are guessable, because a bucket proof would reveal them to anyone who
    /// tries likely values.
    pub fn find(node: &Node, requested: &ProductCode) -> Result<Self, Problem> {
        let view = node.view();
        let (product, leaf) =
            LedgerIndex::new(&view).product(requested)?.ok_or_else(|| Problem::new(Rule::ProductAbsent))?;
        if !leaf.random_serials {
            return Err(Problem::new(Code::ProofBucket));
        }
        Ok(Self { view, product, requested: requested.clone() })
    }

    /// Builds the bucket of all packs under `prefix`. Fails if the prefix selects anything but the product's packs,
    /// because a bucket reveals every leaf under it.
    pub fn bucket(&self, prefix: Prefix, client_height: Option<Height>) -> Result<Bucket, Problem> {
        let (paths, first) = (LeafPathBuilder::new(chain_id(&self.view)), prefix.first());
        let is_under = |product| first.shares_prefix(&paths.product(product), FAMILY_AND_OWNER_BITS);
        if first.as_bytes()[3] & 15 != KIND_PACK || !(is_under(&self.product) || is_under(&self.requested)) {
            return Err(parameter("prefix"));
        }
        Ok(proofs::bucket(&self.view, &self.product, prefix, client_height)?)
    }
}

/// Builds one proof for all `codes`.
pub fn prove(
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
pub fn prove_record(node: &Node, record: [u8; 32], client_height: Option<Height>) -> Result<Proof, Problem> {
    Ok(proofs::prove(&node.view(), &[vec![LookupKey::Record(record)]], client_height)?)
}

/// Builds the proof of a contract's public value, or of its absence.
pub fn prove_contract_value(
    node: &Node,
    key: ContractValueKey,
    client_height: Option<Height>,
) -> Result<Proof, Problem> {
    Ok(proofs::prove(&node.view(), &[vec![LookupKey::ContractValue(key)]], client_height)?)
}

/// Proves slices of the safety list: `all`, or two hexadecimal digits for each.
pub fn safety_list(node: &Node, slices: &str, client_height: Option<Height>) -> Result<SafetyProof, Problem> {
    let slices: Vec<_> = if slices == "all" {
        SafetySlice::all().collect()
    } else {
        let numbers = bytes_from_hex(slices).filter(|numbers| numbers.len() <= SafetySlice::all().count());
        numbers.ok_or_else(|| parameter("slices"))?.into_iter().map(SafetySlice).collect()
    };
    Ok(proofs::safety_list(&node.view(), &slices, client_height)?)
}

/// Returns the recall notice of a product or lot.
pub fn notice(
    node: &Node,
    product: ProductCode,
    lot: Option<Lot>,
    client_height: Option<Height>,
) -> Result<RecallNotice, Problem> {
    notices::notice(&node.view(), product, lot, client_height)?.ok_or_else(|| Problem::new(Code::RequestNotFound))
}

/// Returns the notice of the newest event that lifted a recall of a product or lot.
pub fn lifting(
    node: &Node,
    product: ProductCode,
    lot: Option<Lot>,
    client_height: Option<Height>,
) -> Result<RecallNotice, Problem> {
    notices::lifting(&node.view(), product, lot, client_height)?.ok_or_else(|| Problem::new(Code::RequestNotFound))
}

/// Returns the notice of the newest event that released a lot from quarantine.
pub fn release(
    node: &Node,
    product: ProductCode,
    lot: Option<Lot>,
    client_height: Option<Height>,
) -> Result<RecallNotice, Problem> {
    notices::release(&node.view(), product, lot, client_height)?.ok_or_else(|| Problem::new(Code::RequestNotFound))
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

/// The number of leading path bits that a product shares with its packs.
const FAMILY_AND_OWNER_BITS: usize = 28;
