//! Verification of recall and withdrawal notices.

use super::{Client, TrustError};
use crate::{
    encoding::{Message, WireFormat},
    event::{EventKind, MemberRole},
    facts::LedgerDataForScan,
    header::UnixMillis,
    identity::{Day, Lot, ProductCode},
    info::MemberInfo,
    leaf::{Leaf, LeafPathBuilder, State, StateCode},
    log::{LeafIndex, LogHash, verify_inclusion},
    notice::{RecallDetails, RecallNotice, lifted_by, released_by},
    proof::{LookupKey, Proof},
    recalls::Measure,
    state::PathLookupResult,
    trust_error::BoxedTrustError,
};

/// An active recall or withdrawal, as recorded in the event that ordered it.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ActiveRecall {
    /// The details of the recall or withdrawal.
    pub measure: RecallDetails,
    /// The kind of the event.
    pub kind: EventKind,
    /// The day of the event.
    pub day: Day,
    /// The role in which the sender acted.
    pub role: MemberRole,
    /// Display information about the member organisation that sent the event. Present only if it matches the hash in
    /// that member's leaf.
    pub sender: Option<MemberInfo>,
}

impl Client {
    /// Verifies a notice that says who recalled or withdrew a lot or product, when and why.
    ///
    /// Also fails if the event is about a different lot or product, or if the restriction is no longer in force.
    pub fn verify_notice(
        &mut self,
        product: &ProductCode,
        lot: Option<&Lot>,
        notice: &[u8],
        now: UnixMillis,
    ) -> Result<ActiveRecall, TrustError> {
        self.check_notice(product, lot, notice, now).map_err(|refusal| *refusal)
    }

    /// Verifies a notice whose event ends a measure against a lot or product, and returns the event's index.
    pub(crate) fn verify_lifting(
        &mut self,
        (product, lot): (&ProductCode, Option<&Lot>),
        measure: Measure,
        notice: &[u8],
        now: UnixMillis,
    ) -> Result<LeafIndex, BoxedTrustError> {
        let (notice, _, facts) = self.check_event(product, lot, notice, now)?;
        let ended_by = if measure == Measure::Block { released_by } else { lifted_by };
        let (lifted_product, lifted_lot) = ended_by(&notice.event).ok_or(TrustError::OtherScan)?;
        let product = facts.products.iter().find(|(product, _)| *product == lifted_product);
        let (_, product) = product.filter(|_| lifted_lot.as_ref() == lot).ok_or(TrustError::OtherScan)?;
        let state = lot
            .map_or(Some(product.state), |lot| facts.lots.iter().find(|leaf| leaf.lot == *lot).map(|leaf| leaf.state));
        let is_lifted = match state.and_then(StateCode::known) {
            None | Some(State::Recalled | State::Withdrawn) => false,
            Some(state) => measure != Measure::Block || state == State::Active,
        };
        if is_lifted { Ok(notice.index) } else { Err(TrustError::OtherScan.into()) }
    }

    /// Verifies a notice's proof, and that its event is in the log.
    fn check_event(
        &mut self,
        product: &ProductCode,
        lot: Option<&Lot>,
        notice: &[u8],
        now: UnixMillis,
    ) -> Result<(RecallNotice, Proof, LedgerDataForScan), BoxedTrustError> {
        self.check_period(now)?;
        let key = match lot {
            Some(lot) => LookupKey::Lot(product.clone(), lot.clone()),
            None => LookupKey::Product(product.clone()),
        };
        let notice = RecallNotice::from_bytes(notice)?;
        let proof = self.decode(&notice.proof)?;
        let member = LookupKey::Member(notice.event.head().member);
        let checked = self.check_decoded(&[alloc::vec![key], alloc::vec![member]], &proof)?;
        let (size, root) = proof.header().log().ok_or(TrustError::NewerHeader)?;
        let entry = LogHash::leaf(&notice.event.log_entry().to_wire());
        verify_inclusion(&entry, notice.index, size, &notice.inclusion, &root).map_err(TrustError::Event)?;
        Ok((notice, proof, checked.into_iter().next().ok_or(TrustError::OtherScan)?.facts))
    }

    fn check_notice(
        &mut self,
        product: &ProductCode,
        lot: Option<&Lot>,
        notice: &[u8],
        now: UnixMillis,
    ) -> Result<ActiveRecall, BoxedTrustError> {
        let (RecallNotice { sender, event, .. }, proof, facts) = self.check_event(product, lot, notice, now)?;
        let head = event.head();
        let measure = RecallDetails::read(head.kind, event.body())?.ok_or(TrustError::OtherScan)?;
        let state = StateCode::from(measure.state);
        let product = facts.products.iter().find(|(product, _)| *product == measure.product);
        let is_in_force = match &measure.lot {
            Some(lot) => facts.lots.iter().any(|leaf| leaf.lot == *lot && leaf.state == state),
            None => product.is_some_and(|(_, leaf)| leaf.state == state),
        };
        if product.is_none() || !is_in_force {
            return Err(TrustError::OtherScan.into());
        }
        let path = LeafPathBuilder::new(self.anchor.chain_id()).member(head.member);
        let leaf = match proof.state().lookup(&path) {
            PathLookupResult::Present(value) => Leaf::from_value(value).ok(),
            _ => None,
        };
        let is_proved = |info: &MemberInfo| matches!(&leaf, Some(Leaf::Member(leaf)) if leaf.info_hash == info.hash());
        Ok(ActiveRecall { measure, kind: head.kind, day: head.day, role: head.role, sender: sender.filter(is_proved) })
    }
}
