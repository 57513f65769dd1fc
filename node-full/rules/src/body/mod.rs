//! Event bodies: the fields of every kind and their encoding.
//!
//! ```text
//! body = idempotency 32 ‖ documents: count u8 (≤ 16) ‖ count × commitment 32, strictly ascending ‖ the kind's fields
//! ```
//!
//! ```
//! use medproof_core::hash::Digest;
//! use medproof_rules::body::{Act, Body, ProductLift, HoldReason};
//! # use medproof_core::identity::ProductCode;
//! # let product = ProductCode::from_gtin14("09504000059101").unwrap();
//! let body = Body::new(Digest::ZERO, Act::ProductLift(ProductLift { product, reason: HoldReason::Cleared }));
//! assert_eq!(Body::decode(body.kind(), &body.to_bytes()), Ok(body));
//! ```

pub(crate) mod field;
pub(crate) mod items;

#[doc(hidden)]
pub use crate::compat::in_body::*;
pub use crate::kinds::{
    cold_chain::{Reading, TemperatureRangeOverTime},
    contracts::{
        Blob, ContractCall, ContractCreate, ContractFollow, ContractFreeze, ContractLeave, ContractPublish,
        MAX_ARGUMENT_BYTES, MAX_CODE_BYTES, MAX_PARAMETER_BYTES,
    },
    governance::{Approval, ParametersChange, RulesVersion, ValidatorSetChangeBody, approval_message, approval_of},
    holds::{Lock, PackHoldReason, Quarantine, Release, Unlock},
    keys::{KeyCompromised, KeyRegister, KeyRevoke, KeyRotate, NewKey},
    leaflets::{LeafletFile, LeafletOriginal, LeafletPublish, LeafletWithdraw},
    lots::{LotCorrection, LotHold, LotRecallReason, LotRelease, LotRestriction, RecallClose},
    members::{MemberAdmit, MemberChange, MemberReason, MemberRoles, MemberStatusChange},
    movement::{Receive, Return, ReturnReason, Ship},
    outcome::{
        CountryCode, Destroy, DestroyReason, DispensedPortion, Export, PartialDispenseBody, PartialWriteOff, TakeBack,
        Undo,
    },
    ownership::{ProductConsent, ProductDispute, ProductGiveUp},
    packs::{AliasPair, PackAlias, PackRegister},
    products::{
        HoldReason, ProductAlias, ProductChange, ProductLift, ProductRecallReason, ProductRegister, ProductRestriction,
        RecallDepth, RecallReason, Severity,
    },
    recorded::{PackLotCorrection, PackSizeCorrection, ProductRecord, ReturnOutside},
    records::{AuditLogCommitment, DocumentStore, RecordCommit, RecordCommits, Suspicion, SuspicionReason},
    reports::{LotReport, PackRecall},
    returns::DispenseReturn,
    trade::{TradeId, TradeStep},
    units::{AggregationBody, DisaggregationBody, Dissolve},
};
pub use crate::safety::{
    names::ListName,
    notices::{NoticeEnd, NoticeSet},
    upkeep::{ListPrune, ListSweep},
};
use crate::{
    contract::{ContractAttachment, trigger_of},
    kind,
};
use field::BodyField;
pub use items::{Capacity, EventItems, EventPackRef, EventSalt, EventUnitRef, PackIdList};
use medproof_core::{
    encoding::{DecodeError, Reader},
    event::EventKind,
    hash::{Digest, DomainTag, tagged},
    identity::MemberId,
};

/// Maximum number of document commitments attached to an event body. Commitments in the event kind's own fields do not
/// count towards this limit.
pub const MAX_DOCUMENTS: usize = 16;

/// The entry among a dispensing's documents which says that the patient already has the pack. From rules version 5 on, its
/// holds, its expiry and the states of its lot and product then refuse nothing. No real commitment is zero.
pub const HANDED_OVER: Digest = Digest::ZERO;

/// The holder of goods that have left the network. From rules version 5 on, no member can get this number.
pub const OUTSIDE: MemberId = MemberId(0);

/// A site's identifier: a GS1 location number (GLN) or, from 10^13 upward, a number assigned by the member.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[expect(clippy::exhaustive_structs, reason = "a number with a unit")]
pub struct SiteId(pub u64);
field::number!(SiteId: u64);

field::fields! {
    /// A site and a list of items. Several event kinds have only these fields.
    ItemsAtSite {
        /// The site.
        site: SiteId,
        /// The affected items.
        items: EventItems,
    }
}

/// The body of an event.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a body has these parts in rules version 0")]
pub struct EventBody {
    /// The digest of the originating request, used to detect retries. See [`idempotency`].
    pub idempotency: Digest,
    /// Commitments to the event's supporting documents. See [`document`].
    pub documents: Vec<Digest>,
    /// The action and its fields.
    pub act: Act,
}

impl EventBody {
    /// Creates a body without documents.
    pub const fn new(idempotency: Digest, act: Act) -> Self {
        Self { idempotency, documents: Vec::new(), act }
    }

    /// Returns the body with these document commitments.
    #[must_use]
    pub fn with_documents(self, documents: Vec<Digest>) -> Self {
        Self { documents, ..self }
    }

    /// Returns the event kind.
    pub const fn kind(&self) -> EventKind {
        self.act.kind()
    }

    /// Encodes the body, sorting its lists.
    ///
    /// Invalid values (more than 10,000 items, or duplicates) produce bytes that [`Self::decode`] and the rules reject.
    pub fn to_bytes(&self) -> Vec<u8> {
        let mut out = Vec::new();
        self.idempotency.put(&mut out);
        out.push(u8::try_from(self.documents.len()).unwrap_or(u8::MAX));
        let mut documents = self.documents.clone();
        documents.sort_unstable();
        documents.iter().for_each(|document| document.put(&mut out));
        self.act.put(&mut out);
        out
    }

    /// Reads the body of an event of `kind`. An attachment for contracts is checked and dropped.
    pub fn decode(kind: EventKind, bytes: &[u8]) -> Result<Self, DecodeError> {
        Self::decode_with_attachment(kind, bytes).map(|(body, _)| body)
    }

    /// Reads the body of an event of `kind`, and its attachment for contracts.
    pub fn decode_with_attachment(kind: EventKind, bytes: &[u8]) -> Result<(Self, ContractAttachment), DecodeError> {
        let mut reader = Reader::new(bytes);
        let idempotency = BodyField::get(&mut reader)?;
        let documents = get_documents(&mut reader)?;
        let act = Act::get(kind, &mut reader)?;
        let attachment = if trigger_of(kind).is_some() {
            ContractAttachment::read(&mut reader)?
        } else {
            ContractAttachment::default()
        };
        reader.finish()?;
        act.check_items()?;
        Ok((Self { idempotency, documents, act }, attachment))
    }
}

/// Computes the request digest from the caller's idempotency key and a hash of the request. Any of the member's nodes
/// can then recognize a retry, and a different request with the same key gets a different digest.
pub fn idempotency(member: MemberId, request_hash: &[u8; 32], key: &[u8]) -> Digest {
    tagged(DomainTag::Idempotency, &[&member.0.to_be_bytes(), request_hash, key])
}

/// Computes the commitment to a document. The salt is stored and erased together with the document.
pub fn document(salt: &[u8; 32], document: &[u8]) -> Digest {
    tagged(DomainTag::Document, &[salt, document])
}

fn get_documents(reader: &mut Reader<'_>) -> Result<Vec<Digest>, DecodeError> {
    let count = usize::from(reader.u8()?);
    if count > MAX_DOCUMENTS {
        return Err(DecodeError::Bounds);
    }
    let documents = reader.list(count)?;
    if documents.is_sorted_by(|a, b| a < b) { Ok(documents) } else { Err(DecodeError::Order) }
}

/// Defines `Act` and the event kind constants. Each row has the kind's number, constant name, variant and field type.
macro_rules! acts {
    ($($number:literal $constant:ident $variant:ident($fields:ty),)*) => {
        /// An event's action, with one variant per event kind.
        #[derive(Clone, Debug, PartialEq, Eq)]
        #[non_exhaustive]
        pub enum Act {
            $(#[doc = concat!("Kind ", $number, ".")] $variant($fields),)*
        }

        /// A constant for the number of each event kind.
        pub mod number {
            use medproof_core::event::EventKind;
            $(#[doc = concat!("Kind ", $number, ".")] pub const $constant: EventKind = EventKind($number);)*
        }

        impl Act {
            /// Returns the event kind of this action.
            pub const fn kind(&self) -> EventKind {
                match self { $(Self::$variant(_) => EventKind($number),)* }
            }

            fn put(&self, out: &mut Vec<u8>) {
                match self { $(Self::$variant(fields) => fields.put(out),)* }
            }

            fn get(kind: EventKind, reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
                Ok(match kind.0 {
                    $($number => Self::$variant(BodyField::get(reader)?),)*
                    _ => return Err(DecodeError::Value),
                })
            }
        }
    };
}

acts! {
    100 MEMBER_ADMIT MemberAdmit(MemberAdmit),
    101 MEMBER_CHANGE MemberChange(MemberChange),
    102 MEMBER_ROLES MemberRoles(MemberRoles),
    103 MEMBER_SUSPEND MemberSuspend(MemberStatusChange),
    104 MEMBER_RESUME MemberResume(MemberStatusChange),
    105 MEMBER_EXCLUDE MemberExclude(MemberStatusChange),
    200 KEY_REGISTER KeyRegister(KeyRegister),
    201 KEY_ROTATE KeyRotate(KeyRotate),
    202 KEY_REVOKE KeyRevoke(KeyRevoke),
    203 KEY_COMPROMISED KeyCompromised(KeyCompromised),
    300 VALIDATORS Validators(ValidatorSetChangeBody),
    301 PARAMETERS Parameters(ParametersChange),
    302 RULES_VERSION RulesVersion(RulesVersion),
    400 PRODUCT_REGISTER ProductRegister(ProductRegister),
    401 PRODUCT_CHANGE ProductChange(ProductChange),
    402 PRODUCT_WITHDRAW ProductWithdraw(ProductRestriction),
    403 PRODUCT_RECALL ProductRecall(ProductRestriction),
    404 PRODUCT_LIFT ProductLift(ProductLift),
    405 PRODUCT_ALIAS ProductAlias(ProductAlias),
    406 PRODUCT_RECALL_REASON ProductRecallReason(ProductRecallReason),
    407 PRODUCT_RECORD ProductRecord(ProductRecord),
    408 PRODUCT_TAKE_OVER ProductTakeOver(ProductRecord),
    409 LEAFLET_FILE LeafletFile(LeafletFile),
    410 LEAFLET_PUBLISH LeafletPublish(Box<LeafletPublish>),
    411 LEAFLET_WITHDRAW LeafletWithdraw(LeafletWithdraw),
    412 PRODUCT_DISPUTE ProductDispute(ProductDispute),
    413 PRODUCT_CONSENT ProductConsent(ProductConsent),
    414 PRODUCT_GIVE_UP ProductGiveUp(ProductGiveUp),
    500 LOT_RELEASE LotRelease(LotRelease),
    501 LOT_QUARANTINE LotQuarantine(LotHold),
    502 LOT_RELEASE_QUARANTINE LotReleaseQuarantine(LotHold),
    503 LOT_LOCK LotLock(LotHold),
    504 LOT_UNLOCK LotUnlock(LotHold),
    505 LOT_WITHDRAW LotWithdraw(LotRestriction),
    506 LOT_RECALL LotRecall(LotRestriction),
    507 LOT_LIFT LotLift(LotHold),
    508 LOT_RECALL_REASON LotRecallReason(LotRecallReason),
    509 LOT_RECORD LotRecord(LotRelease),
    510 LOT_CORRECT LotCorrect(LotCorrection),
    511 LOT_REPORT LotReport(LotReport),
    512 LOT_REPORT_WITHDRAW LotReportWithdraw(LotHold),
    513 LOT_REPORT_DISMISS LotReportDismiss(LotHold),
    514 RECALL_CLOSE RecallClose(RecallClose),
    600 PACK_REGISTER PackRegister(PackRegister),
    601 PACK_ALIAS PackAlias(PackAlias),
    602 PACK_RECORD PackRecord(PackRegister),
    603 PACK_LOT_CORRECT PackLotCorrect(PackLotCorrection),
    604 PACK_SIZE_CORRECT PackSizeCorrect(PackSizeCorrection),
    700 AGGREGATE Aggregate(AggregationBody),
    701 DISAGGREGATE Disaggregate(DisaggregationBody),
    702 DISSOLVE Dissolve(Dissolve),
    800 ORDER Order(TradeStep),
    801 CONFIRMATION Confirmation(TradeStep),
    802 SALE Sale(TradeStep),
    803 DESPATCH_ADVICE DespatchAdvice(TradeStep),
    804 DELIVERY Delivery(TradeStep),
    805 DISCREPANCY Discrepancy(TradeStep),
    900 SHIP Ship(Ship),
    901 SHIP_CANCEL ShipCancel(ItemsAtSite),
    902 RETURN Return(Return),
    903 RECEIVE Receive(Receive),
    904 PUT_AWAY PutAway(ItemsAtSite),
    905 WARD_ISSUE WardIssue(ItemsAtSite),
    906 SHIP_OUTSIDE ShipOutside(ItemsAtSite),
    1000 DISPENSE Dispense(ItemsAtSite),
    1001 DISPENSE_PARTLY DispensePartly(PartialDispenseBody),
    1002 SAMPLE Sample(ItemsAtSite),
    1003 EXPORT Export(Export),
    1004 DESTROY Destroy(Destroy),
    1005 STOLEN Stolen(ItemsAtSite),
    1006 UNDO Undo(Undo),
    1007 TAKE_BACK TakeBack(TakeBack),
    1008 DISPENSE_RETURN DispenseReturn(DispenseReturn),
    1009 RETURN_OUTSIDE ReturnOutside(ReturnOutside),
    1010 LOST Lost(ItemsAtSite),
    1011 WRITE_OFF_PARTLY WriteOffPartly(PartialWriteOff),
    1100 LOCK Lock(Lock),
    1101 UNLOCK Unlock(Unlock),
    1102 QUARANTINE Quarantine(Quarantine),
    1103 RELEASE Release(Release),
    1104 PACK_RECALL PackRecall(PackRecall),
    1105 PACK_RECALL_LIFT PackRecallLift(PackRecall),
    1200 READING Reading(Reading),
    1300 RECORD_COMMIT RecordCommit(RecordCommit),
    1301 DOCUMENT_STORE DocumentStore(DocumentStore),
    1302 AUDIT_ANCHOR AuditAnchor(AuditLogCommitment),
    1303 SUSPICION Suspicion(Suspicion),
    1304 RECORD_COMMIT_MANY RecordCommitMany(RecordCommits),
    1400 NOTICE_SET NoticeSet(NoticeSet),
    1401 NOTICE_END NoticeEnd(NoticeEnd),
    1402 LIST_SWEEP ListSweep(ListSweep),
    1403 LIST_PRUNE ListPrune(ListPrune),
    1404 LIST_NAME ListName(ListName),
    32768 CONTRACT_PUBLISH ContractPublish(ContractPublish),
    32769 CONTRACT_CREATE ContractCreate(ContractCreate),
    32770 CONTRACT_FOLLOW ContractFollow(ContractFollow),
    32771 CONTRACT_LEAVE ContractLeave(ContractLeave),
    32772 CONTRACT_CALL ContractCall(ContractCall),
    32773 CONTRACT_FREEZE ContractFreeze(ContractFreeze),
}

impl Act {
    /// Returns the event's items, if its kind has any. A partial dispense lists its items in its portions instead.
    pub const fn items(&self) -> Option<&EventItems> {
        Some(match self {
            Self::Aggregate(AggregationBody { items, .. })
            | Self::Disaggregate(DisaggregationBody { items, .. })
            | Self::Ship(Ship { items, .. })
            | Self::Return(Return { items, .. })
            | Self::Receive(Receive { items, .. })
            | Self::Export(Export { items, .. })
            | Self::Destroy(Destroy { items, .. })
            | Self::Undo(Undo { items, .. })
            | Self::Lock(Lock { items, .. })
            | Self::TakeBack(TakeBack { items })
            | Self::DispenseReturn(DispenseReturn { items, .. })
            | Self::ReturnOutside(ReturnOutside { items, .. })
            | Self::Unlock(Unlock { items })
            | Self::Quarantine(Quarantine { items, .. })
            | Self::Release(Release { items, .. })
            | Self::Reading(Reading { items, .. })
            | Self::ShipCancel(ItemsAtSite { items, .. })
            | Self::PutAway(ItemsAtSite { items, .. })
            | Self::WardIssue(ItemsAtSite { items, .. })
            | Self::ShipOutside(ItemsAtSite { items, .. })
            | Self::Dispense(ItemsAtSite { items, .. })
            | Self::Sample(ItemsAtSite { items, .. })
            | Self::PackLotCorrect(PackLotCorrection { items, .. })
            | Self::PackSizeCorrect(PackSizeCorrection { items, .. })
            | Self::WriteOffPartly(PartialWriteOff { items, .. })
            | Self::PackRecall(PackRecall { items })
            | Self::PackRecallLift(PackRecall { items })
            | Self::Lost(ItemsAtSite { items, .. })
            | Self::Stolen(ItemsAtSite { items, .. }) => items,
            _ => return None,
        })
    }

    /// Returns the event's site, if its kind has one.
    pub const fn site(&self) -> Option<SiteId> {
        Some(match self {
            Self::Ship(Ship { site, .. })
            | Self::Return(Return { site, .. })
            | Self::Receive(Receive { site, .. })
            | Self::Export(Export { site, .. })
            | Self::Destroy(Destroy { site, .. })
            | Self::Undo(Undo { site, .. })
            | Self::DispensePartly(PartialDispenseBody { site, .. })
            | Self::DispenseReturn(DispenseReturn { site, .. })
            | Self::ReturnOutside(ReturnOutside { site, .. })
            | Self::ShipCancel(ItemsAtSite { site, .. })
            | Self::PutAway(ItemsAtSite { site, .. })
            | Self::WardIssue(ItemsAtSite { site, .. })
            | Self::ShipOutside(ItemsAtSite { site, .. })
            | Self::Dispense(ItemsAtSite { site, .. })
            | Self::Sample(ItemsAtSite { site, .. })
            | Self::Lost(ItemsAtSite { site, .. })
            | Self::Stolen(ItemsAtSite { site, .. }) => *site,
            _ => return None,
        })
    }

    /// Checks that the event kind allows the sender's relationship to the items (holder, issuer and so on). Rejects
    /// logistic units if the kind or that relationship applies only to packs.
    fn check_items(&self) -> Result<(), DecodeError> {
        let (Some(items), Some(kind)) = (self.items(), kind::find(self.kind())) else { return Ok(()) };
        let is_capacity = kind.capacities.contains(&items.capacity);
        let is_packs_only = kind.is_packs_only || items.capacity == Capacity::Issuer;
        if is_capacity && (items.units.is_empty() || !is_packs_only) { Ok(()) } else { Err(DecodeError::Value) }
    }
}
