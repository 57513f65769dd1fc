//! A recall order and the notice that proves it.

use crate::{
    ledger::{CertifiedHeader, Ledger},
    rng::Rng,
    seeded::GenerateFromSeed,
};
use medproof_core::{
    encoding::{Message, WireFormat},
    event::{Event, EventHeader, EventKind, MemberRole, body_hash},
    identity::{Day, Lot, MemberId, ProductCode},
    info::MemberInfo,
    keys::Signature,
    log::{InMemoryLog, LeafIndex},
    notice::RecallNotice,
    proof::LookupKey,
    prove::prove,
};

/// A recall order on the ledger.
#[derive(Clone, Debug)]
pub struct RecallOrder {
    product: ProductCode,
    lot: Lot,
    event: Event,
    index: LeafIndex,
}

/// The event kind for a lot recall with a reason.
const RECALLS_LOT: EventKind = EventKind(508);

const LIFTS_LOT: EventKind = EventKind(507);
const RELEASES_LOT: EventKind = EventKind(502);

impl RecallOrder {
    /// Appends an event in which the pharmacy `member` recalls a lot because of contamination. The recall has severity
    /// 1 and includes packs that patients already hold.
    pub fn append(ledger: &mut Ledger, member: MemberId, lot: (ProductCode, Lot), day: Day) -> Self {
        Self::append_event(ledger, member, lot, day, RECALLS_LOT, &[1, 3, 2])
    }

    /// Appends an event in which the regulator lifts the recall of a lot.
    pub fn append_lifting(ledger: &mut Ledger, lot: (ProductCode, Lot)) -> Self {
        let day = Day((ledger.newest.time().0 / 86_400_000) as u32);
        Self::append_event(ledger, MemberId(1), lot, day, LIFTS_LOT, &[0])
    }

    /// Appends an event in which the regulator releases a lot from quarantine.
    pub fn append_release(ledger: &mut Ledger, lot: (ProductCode, Lot)) -> Self {
        let day = Day((ledger.newest.time().0 / 86_400_000) as u32);
        Self::append_event(ledger, MemberId(1), lot, day, RELEASES_LOT, &[0])
    }

    fn append_event(
        ledger: &mut Ledger,
        member: MemberId,
        (product, lot): (ProductCode, Lot),
        day: Day,
        kind: EventKind,
        details: &[u8],
    ) -> Self {
        let body = [&[0; 33][..], &product.to_wire(), &lot.to_wire(), details].concat();
        let mut rng = Rng(u64::from(day.0));
        let head = EventHeader {
            chain_id: ledger.chain_id,
            member,
            kind,
            day,
            role: MemberRole(5),
            body_hash: body_hash(&body),
            ..GenerateFromSeed::seeded(&mut rng)
        };
        let event = Event::new(head, body, Signature::seeded(&mut rng)).expect("the body belongs to the head");
        let index = LeafIndex(ledger.log.size().0);
        ledger.append(&event.log_entry());
        Self { product, lot, event, index }
    }

    /// Returns the product code in the form that clients request.
    pub fn product(&self) -> String {
        format!("{}:{}", self.product.scheme() as u8, self.product.code())
    }

    pub fn lot(&self) -> String {
        self.lot.as_str().to_owned()
    }

    pub fn day(&self) -> u32 {
        self.event.head().day.0
    }

    /// Builds the recall notice at `block` from the leaves of `ledger`. Returns `None` if the recall event is not in
    /// `log`.
    pub fn notice(
        &self,
        ledger: &Ledger,
        log: &InMemoryLog,
        block: &CertifiedHeader,
        sender: MemberInfo,
    ) -> Option<RecallNotice> {
        let inclusion = log.inclusion_proof(self.index, log.size())?;
        let lot = LookupKey::Lot(self.product.clone(), self.lot.clone());
        let questions = [vec![lot], vec![LookupKey::Member(self.event.head().member)]];
        let proof = prove(&ledger.tree, &questions, Vec::new(), &block.header, &block.certificate).ok()?;
        let (event, sender) = (self.event.clone(), Some(sender));
        Some(RecallNotice { proof: proof.to_bytes(), sender, index: self.index, inclusion, event })
    }
}
