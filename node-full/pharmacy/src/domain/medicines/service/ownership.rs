//! A regulator's consent to a change of a product's owner, and giving up a product that was registered by mistake.

use super::{
    super::types::links::{GiveUpRequest, NewConsent},
    corrections::canonical,
    own,
};
use medproof_core::identity::MemberId;
use medproof_ledger::index::LedgerIndex;
use medproof_platform::{
    api::problem::Problem,
    submit::{
        Submitter,
        call::{MemberRequest, recorded},
        types::LedgerReceipt,
    },
};
use medproof_rules::{
    Rule,
    body::{Act, ProductConsent, ProductGiveUp},
};

/// Allows a manufacturer to take a product over, or a hospital to give it up.
pub async fn consent(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    request: &NewConsent,
) -> Result<LedgerReceipt, Problem> {
    let product = canonical(&LedgerIndex::new(&submitter.node.view()), &request.product)?;
    call.submit(submitter, Act::ProductConsent(ProductConsent { product, member: MemberId(request.member) })).await
}

/// Turns the member's product and its lots into recorded ones. Calling it again completes an interrupted call.
pub async fn give_up(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    request: &GiveUpRequest,
) -> Result<LedgerReceipt, Problem> {
    let (product, steps) = {
        let view = submitter.node.view();
        let index = LedgerIndex::new(&view);
        let product = canonical(&index, &request.product)?;
        let lots = index.lots(&product)?.into_iter().filter(|leaf| leaf.issuer == call.caller.member);
        let itself = own::product_recorder(&index, &product)?.is_none().then_some(None);
        (product, itself.into_iter().chain(lots.map(|leaf| Some(leaf.lot))).collect::<Vec<_>>())
    };
    let mut first = call.step(b"").sent_before(submitter.node)?.map(|(_, receipt)| recorded(&receipt));
    for lot in steps {
        let step = call.step(lot.as_ref().map_or("", |lot| lot.as_str()).as_bytes());
        first.get_or_insert(
            step.submit(submitter, Act::ProductGiveUp(ProductGiveUp { product: product.clone(), lot })).await?,
        );
    }
    first.ok_or_else(|| Problem::new(Rule::IssuerOther))
}
