//! Deprecated names from earlier releases. New code must not use them.

pub(crate) mod in_certificate {
    pub use crate::certificate::SignerSet as Signers;
}

pub(crate) mod in_client {
    pub use crate::client::ActiveRecall as Recalled;
    pub use crate::client::AdvanceOutcome as Advanced;
    pub use crate::client::BundleVerification as Opened;
    pub use crate::client::ConsistencyProof as Consistency;
    pub use crate::client::MultiScanVerdicts as Many;
    pub use crate::client::RecordVerification as RecordAnswer;
    pub use crate::client::SellerFailureReason as SellerDoubt;
    pub use crate::client::SellerVerdict as Seller;
    pub use crate::client::UnitScanCount as Contents;
}

pub(crate) mod in_custody {
    pub use crate::custody::CustodyChain as Chain;
    pub use crate::custody::CustodyChainHead as Custody;
    pub use crate::custody::CustodyStep as Step;
}

pub(crate) mod in_disclosure {
    pub use crate::disclosure::DisclosedRecordField as Field;
    pub use crate::disclosure::FieldMismatchError as FieldsDiffer;
}

pub(crate) mod in_encoding {
    pub use crate::encoding::WireFormat as Wire;
}

pub(crate) mod in_facts {
    pub use crate::facts::LeafSource as Source;
    pub use crate::facts::LedgerDataForScan as Facts;
    pub use crate::facts::ProofCoverageError as ProofGap;
    pub use crate::facts::UncoveredPathError as Gap;
}

pub(crate) mod in_fork {
    pub use crate::fork::ForkEvidence as Fork;
}

pub(crate) mod in_genesis {
    pub use crate::genesis::FoundingMember as FirstMember;
}

pub(crate) mod in_hash {
    pub use crate::hash::DomainTag as Tag;
}

pub(crate) mod in_identity {
    pub use crate::identity::ProductCodeScheme as Scheme;
}

pub(crate) mod in_leaf {
    pub use crate::leaf::ChainParameters as Parameters;
    pub use crate::leaf::ExcursionInterval as Interval;
    pub use crate::leaf::HoldFlags as Holds;
    pub use crate::leaf::LeafFamily as Family;
    pub use crate::leaf::LeafPathBuilder as Paths;
    pub use crate::leaf::LogisticUnitLeaf as Unit;
    pub use crate::leaf::MemberKeyLeaf as Key;
    pub use crate::leaf::PackLocation as Place;
    pub use crate::leaf::ParentUnitId as Parent;
    pub use crate::leaf::PatientRecordLeaf as Record;
    pub use crate::leaf::PriorState as Prior;
    pub use crate::leaf::ReplayWindow as Counter;
    pub use crate::leaf::TemperatureExposure as Exposure;
    pub use crate::leaf::UnitLocation as UnitPlace;
}

pub(crate) mod in_leaf_path {
    pub use crate::leaf::path::LeafFamily as Family;
    pub use crate::leaf::path::LeafPathBuilder as Paths;
}

pub(crate) mod in_proof {
    pub use crate::proof::LookupKey as Key;
}

pub(crate) mod in_scan {
    pub use crate::scan::CryptoTailStatus as CryptoTail;
    pub use crate::scan::ElementIdentifier as Label;
    pub use crate::scan::ParseMode as Mode;
    pub use crate::scan::ScanElement as Element;
    pub use crate::scan::ScanElements as Elements;
    pub use crate::scan::ScanInterpretation as Reading;
    pub use crate::scan::ScanNotation as Form;
    pub use crate::scan::ScanRepair as Repair;
    pub use crate::scan::ScanRepairSet as Repairs;
    pub use crate::scan::ScanTarget as Target;
}

pub(crate) mod in_scan_carrier {
    pub use crate::scan::carrier::ScanDataKind as CarrierKind;
    pub use crate::scan::carrier::ScanEnvelope as Carrier;
}

pub(crate) mod in_scan_digital_link {
    pub use crate::scan::digital_link::DigitalLinkParts as Link;
}

pub(crate) mod in_scan_write {
    pub use crate::scan::write::BarcodeSymbology as Symbol;
}

pub(crate) mod in_state {
    #[cfg(feature = "prove")]
    pub use crate::state::InMemoryTree as MemoryTree;
    pub use crate::state::PathLookupResult as Lookup;
    pub use crate::state::ProofTerminalNode as End;
    pub use crate::state::StateProofError as StateError;
    pub use crate::state::SubtreeLeafIter as Leaves;
    pub use crate::state::TerminalNodeContents as Terminal;
}

pub(crate) mod in_verdict {
    pub use crate::verdict::BlockHeightAndTime as AsOf;
    pub use crate::verdict::ExpiryStatus as Expiry;
    pub use crate::verdict::IdentifierStatus as Identifier;
    pub use crate::verdict::IssuerDetails as Issuer;
    pub use crate::verdict::ItemLevel as Level;
    pub use crate::verdict::MatchOutcome as Match;
    pub use crate::verdict::PrintedDataComparison as Agreement;
    pub use crate::verdict::ProofOrigin as Mode;
    pub use crate::verdict::ResolvedVerdict as Settled;
    pub use crate::verdict::StatesByLevel as States;
    pub use crate::verdict::TrustStatus as Trust;
}

pub(crate) mod in_notice {
    pub use crate::notice::RecallDetails as Measure;
    pub use crate::notice::RecallNotice as Notice;
}

pub(crate) mod in_event {
    pub use crate::event::EventHeader as EventHead;
}

pub(crate) mod in_handover {
    pub use crate::handover::ValidatorSetChange as HandOver;
}

#[cfg(feature = "prove")]
pub(crate) mod in_log {
    pub use crate::log::InMemoryLog as MemoryLog;
    pub use crate::log::LogNodeSource as LogNodes;
}
