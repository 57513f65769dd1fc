//! Publishes and withdraws leaflets.

mod draft;
mod edition;
mod preview;
pub mod read;
mod warnings;

use super::types::{LeafletWithdrawal, NewLeaflet, PublishedLeaflet};
use crate::domain::medicines::service::corrections::canonical;
use draft::Draft;
use futures_util::future::try_join_all;
use medproof_basics::code::Code;
use medproof_core::{
    hash::{Digest, sha256},
    identity::ProductCode,
    leaflet::LeafletVersion,
};
use medproof_ledger::{genesis_file::Role, index::LedgerIndex, node::Node};
use medproof_platform::{
    api::problem::Problem,
    permission::role_name,
    submit::{
        Submitter,
        call::{MemberRequest, recorded},
        role::is_regulator,
        types::LedgerReceipt,
    },
};
use medproof_rules::{
    Rule,
    body::{Act, Blob, EventBody, LeafletFile, LeafletWithdraw},
};
pub use preview::preview;
use tokio::task::block_in_place;

/// Publishes the leaflet that the caller previewed.
///
/// Its files go onto the ledger first, and nobody sees the leaflet before the last event. A retry skips the files that
/// are already there.
pub async fn publish(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    request: &NewLeaflet,
) -> Result<PublishedLeaflet, Problem> {
    if let Some((event, receipt)) = call.sent_before(submitter.node)?
        && let Ok(EventBody { act: Act::LeafletPublish(act), .. }) = EventBody::decode(event.head().kind, event.body())
    {
        return Ok(PublishedLeaflet { version: act.previous.version.0 + 1, recorded: recorded(&receipt) });
    }
    let (product, call) = authorize(submitter.node, call, &request.product)?;
    let draft = block_in_place(|| Draft::new(submitter.node, &call, product, request))?;
    if request.confirmation != Some(draft.confirmation()) {
        return Err(Problem::new(Code::RequestLeafletUnconfirmed));
    }
    // Only the last event carries the request's ID, so that a retry does not mistake a file for the publication.
    let upload = MemberRequest { id: Digest::ZERO, ..call };
    for files in new_files(submitter.node, &draft)?.chunks(MAX_CONCURRENT_FILES) {
        try_join_all(files.iter().map(|file| upload.submit(submitter, file_act(&draft.act.product, file)))).await?;
    }
    let recorded = call.submit(submitter, Act::LeafletPublish(Box::new(draft.act))).await?;
    Ok(PublishedLeaflet { version: draft.entry.version.0, recorded })
}

/// Withdraws a current leaflet.
pub async fn withdraw(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    request: &LeafletWithdrawal,
) -> Result<LedgerReceipt, Problem> {
    let (product, call) = authorize(submitter.node, call, &request.product)?;
    let previous = LedgerIndex::new(&submitter.node.view()).leaflets(&product)?.unwrap_or_default();
    let version = LeafletVersion(request.version);
    call.submit(submitter, Act::LeafletWithdraw(LeafletWithdraw { product, previous, version })).await
}

/// Asks the rules whether the caller may change a product's leaflets, as its issuer or else as a regulator. Returns the
/// product's canonical code, and the request in that role.
fn authorize<'a>(
    node: &Node,
    call: &MemberRequest<'a>,
    code: &str,
) -> Result<(ProductCode, MemberRequest<'a>), Problem> {
    let product = canonical(&LedgerIndex::new(&node.view()), code)?;
    let Err(problem) = call.check(node, file_act(&product, &[])) else { return Ok((product, *call)) };
    match problem.known() {
        Some(Code::Rule(Rule::IssuerOther)) if call.role.is_none() && is_regulator(node, call.caller)? => {
            authorize(node, &MemberRequest { role: Some(role_name(Role::Regulator)), ..*call }, code)
        }
        Some(Code::Rule(Rule::IssuerOther)) => Err(problem.because("invalid.leaflet-issuer")),
        Some(Code::Rule(Rule::EventKind)) => Err(Problem::new(Code::RequestLeafletOldRules)),
        _ => Err(problem),
    }
}

/// Returns the draft's files that are not on the ledger yet, each once.
fn new_files<'d>(node: &Node, draft: &'d Draft) -> Result<Vec<&'d [u8]>, Problem> {
    let view = node.view();
    let (index, mut files) = (LedgerIndex::new(&view), Vec::new());
    for file in draft.files() {
        if !files.contains(&file) && index.leaf(&index.paths().leaflet_file(&sha256(file)))?.is_none() {
            files.push(file);
        }
    }
    Ok(files)
}

fn file_act(product: &ProductCode, content: &[u8]) -> Act {
    Act::LeafletFile(LeafletFile { product: product.clone(), content: Blob(content.to_vec()) })
}

/// Keeps the files of one block below its size limit, so that dispensings do not queue behind them.
const MAX_CONCURRENT_FILES: usize = 4;
