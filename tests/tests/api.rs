//! Names every public type of core once, so that a rename breaks the build.

use medproof_core::{
    anchor, answer, bucket, bundle, certificate, client, coverage, custody, disclosure, encoding, event, facts, fork,
    genesis, handover, hash, header, identity, info, keys, leaf, leaflet, log, notice, plain, proof, prove, safety,
    scan, state, succession, validators, verdict,
};
use std::{
    collections::BTreeSet,
    error::Error,
    fmt::{Debug, Display},
    fs,
    hash::Hash,
    path::Path,
};

#[test]
fn every_public_type_has_its_name() {
    values::<anchor::Anchor>();
    values::<bucket::Bucket>();
    values::<bundle::Bundle>();
    values::<certificate::Certificate>();
    values::<certificate::SignerSet>();
    values::<coverage::Coverage>();
    values::<coverage::ItemLabel>();
    values::<coverage::LotKey>();
    values::<coverage::LotRange>();
    values::<coverage::RecallScope>();
    values::<custody::CustodyChain>();
    values::<custody::CustodyChainHead>();
    values::<custody::CustodyStep>();
    values::<disclosure::Disclosure>();
    values::<disclosure::DisclosedRecordField>();
    values::<event::Event>();
    values::<event::EventHeader>();
    values::<event::LogEntry>();
    values::<facts::LedgerDataForScan>();
    errors::<facts::UncoveredPathError>();
    values::<fork::ForkEvidence>();
    values::<genesis::FoundingMember>();
    values::<genesis::Genesis>();
    values::<handover::ValidatorSetChange>();
    values::<header::Header>();
    values::<header::HeaderFields>();
    values::<notice::RecallDetails>();
    values::<notice::RecallNotice>();
    values::<info::MemberInfo>();
    values::<info::ProductInfo>();
    values::<client::AdvanceOutcome>();
    values::<client::ConsistencyProof>();
    values::<client::UnitScanCount>();
    values::<client::BundlePart>();
    values::<client::BundleVerification>();
    values::<client::MultiScanVerdicts>();
    values::<client::ActiveRecall>();
    values::<client::RecordVerification>();
    values::<client::SellerVerdict>();
    errors::<client::SellerFailureReason>();
    values::<client::ContractVerdict>();
    errors::<client::ContractFailureReason>();
    values::<facts::ProvedContract>();
    values::<proof::ContractValueKey>();
    values::<leaf::ContractLeaf>();
    values::<leaflet::Document>();
    values::<leaflet::Edition>();
    values::<leaflet::LeafletEntry>();
    values::<leaflet::LeafletList>();
    values::<leaflet::LeafletProof>();
    values::<leaflet::LeafletVersion>();
    values::<leaflet::Node>();
    values::<leaflet::NodeKind>();
    values::<client::LeafletQuery>();
    values::<client::ProvedLeaflets>();
    errors::<client::LeafletError>();
    values::<client::Update>();
    values::<leaf::Leaf>();
    values::<leaf::ReplayWindow>();
    values::<leaf::TemperatureExposure>();
    values::<leaf::HoldFlags>();
    values::<leaf::ExcursionInterval>();
    values::<leaf::MemberKeyLeaf>();
    values::<leaf::Lot>();
    values::<leaf::Member>();
    values::<leaf::MemberState>();
    values::<leaf::Pack>();
    values::<leaf::ChainParameters>();
    values::<leaf::PackLocation>();
    values::<leaf::PriorState>();
    values::<leaf::Product>();
    values::<leaf::PatientRecordLeaf>();
    values::<leaf::RecordedProduct>();
    values::<leaf::ReportedLot>();
    values::<leaf::RetiredPack>();
    values::<leaf::StorageLimits>();
    values::<leaf::LogisticUnitLeaf>();
    values::<leaf::UnitLocation>();
    values::<log::LogProof>();
    values::<plain::Fault>();
    values::<plain::Finding>();
    values::<plain::Question>();
    values::<plain::Reply>();
    values::<proof::Answer>();
    values::<proof::LookupKey>();
    values::<proof::Proof>();
    values::<proof::QrProof>();
    values::<scan::CryptoTailStatus>();
    values::<scan::ScanElement<'static>>();
    values::<scan::ScanElements>();
    values::<scan::ScanInterpretation>();
    values::<scan::Scan>();
    values::<scan::ScanTarget>();
    values::<scan::digital_link::DigitalLinkParts>();
    values::<state::BucketProof>();
    values::<state::PathLookupResult<'static>>();
    values::<state::StateProof>();
    values::<client::RecoveryUpdate>();
    values::<succession::RecoveryCommitment>();
    values::<succession::RivalSuccessions>();
    values::<succession::Succession>();
    values::<succession::SuccessionStep>();
    values::<validators::Validator>();
    values::<validators::ValidatorSet>();
    values::<verdict::PrintedDataComparison>();
    values::<verdict::BlockHeightAndTime>();
    values::<verdict::ExpiryStatus>();
    values::<verdict::Freshness>();
    values::<verdict::IdentifierStatus>();
    values::<verdict::IssuerDetails>();
    values::<verdict::KeyState>();
    values::<verdict::ItemLevel>();
    values::<verdict::MatchOutcome>();
    values::<verdict::PackDetails>();
    values::<verdict::Policy>();
    values::<verdict::StatesByLevel>();
    values::<verdict::TrustStatus>();
    values::<verdict::ResolvedVerdict>();
    values::<verdict::Verdict>();
    values::<keys::Signature>();
    values::<encoding::MessageType>();
    values::<certificate::VoteKind>();
    values::<hash::DomainTag>();
    values::<verdict::ProofOrigin>();
}

#[test]
fn every_type_of_the_safety_list_has_its_name() {
    values::<leaf::SafetyDirectory>();
    values::<leaf::SafetyEntry>();
    values::<leaf::SafetyKey>();
    values::<leaf::SafetyMeasure>();
    values::<leaf::SafetyScope>();
    values::<leaf::SafetySource>();
    values::<leaf::SafetySlice>();
    values::<leaf::SafetyStatus>();
    values::<safety::SafetyCheck<'static>>();
    values::<safety::SafetyGap>();
    values::<safety::SafetyList>();
    values::<safety::SafetyProof>();
}

#[test]
fn names_and_numbers_can_be_keys_of_maps() {
    map_keys::<event::EventKind>();
    map_keys::<event::MemberRole>();
    map_keys::<hash::Digest>();
    map_keys::<header::Height>();
    map_keys::<header::UnixMillis>();
    map_keys::<identity::Day>();
    map_keys::<identity::Lot>();
    map_keys::<identity::MemberId>();
    map_keys::<leaf::ContractId>();
    map_keys::<identity::PackId>();
    map_keys::<identity::ProductCode>();
    map_keys::<identity::ProductCodeScheme>();
    map_keys::<identity::Serial>();
    map_keys::<identity::Sscc>();
    map_keys::<keys::KeyNumber>();
    map_keys::<keys::PublicKey>();
    map_keys::<leaf::LeafFamily>();
    map_keys::<leaf::LotRef>();
    map_keys::<leaf::ParentUnitId>();
    map_keys::<leaf::State>();
    map_keys::<leaf::StateCode>();
    map_keys::<log::LeafIndex>();
    map_keys::<log::LogHash>();
    map_keys::<log::TreeSize>();
    map_keys::<state::NodeHash>();
    map_keys::<state::Path>();
    map_keys::<state::Prefix>();
    map_keys::<state::ValueHash>();
    map_keys::<verdict::Overall>();
    map_keys::<verdict::Purpose>();
}

#[test]
fn parsers_and_stores_can_be_sent() {
    sendable::<client::Client>();
    sendable::<encoding::Reader<'static>>();
    sendable::<leaf::LeafPathBuilder<'static>>();
    sendable::<log::InMemoryLog>();
    sendable::<plain::Client>();
    sendable::<plain::Inquiry>();
    sendable::<plain::InquiryDetails>();
    sendable::<plain::Attempt>();
    sendable::<scan::ScanNotation>();
    sendable::<scan::ElementIdentifier>();
    sendable::<scan::ParseMode>();
    sendable::<scan::ScanRepair>();
    sendable::<scan::ScanRepairSet>();
    sendable::<scan::carrier::ScanEnvelope<'static>>();
    sendable::<scan::carrier::ScanDataKind>();

    sendable::<scan::write::BarcodeSymbology>();
    sendable::<state::ProofTerminalNode<'static>>();
    sendable::<state::SubtreeLeafIter<'static>>();
    sendable::<state::InMemoryTree>();
    sendable::<state::TerminalNodeContents<'static>>();
}

#[test]
fn errors_can_be_compared() {
    errors::<certificate::CertificateError>();
    errors::<client::TrustError>();
    errors::<disclosure::FieldMismatchError>();
    errors::<facts::ProofCoverageError>();
    errors::<identity::IdentityError>();
    errors::<keys::KeyError>();
    errors::<leaf::LeafError>();
    errors::<prove::ProveError>();
    errors::<scan::ScanError>();
    errors::<encoding::DecodeError>();
    errors::<log::LogError>();
    errors::<state::StateProofError>();
}

#[test]
fn records_of_the_bindings_go_through_json() {
    /// Compiles only if `T` can be deserialised. Only `Policy` needs this, because the other records are outputs.
    fn input<T: serde::de::DeserializeOwned>() {}
    input::<plain::Policy>();
    records::<plain::Advanced>();
    records::<plain::AnchorInfo>();
    records::<plain::Axes>();
    records::<plain::Contents>();
    records::<plain::ContractValue>();
    records::<plain::Leaflet>();
    records::<plain::LeafletEdition>();
    records::<plain::LeafletNode>();
    records::<plain::LeafletPublication>();
    records::<plain::Issuer>();
    records::<plain::Happening>();
    records::<plain::Many>();
    records::<plain::ManySettled>();
    records::<plain::MemberInfo>();
    records::<plain::Opened>();
    records::<plain::Policy>();
    records::<plain::Problem>();
    records::<plain::ProductInfo>();
    records::<plain::Reading>();
    records::<plain::ScanInfo>();
    records::<plain::LeafletAlerts>();
    records::<plain::Recalled>();
    records::<plain::Seller>();
    records::<plain::Settled>();
    records::<plain::States>();
    records::<plain::Verdict>();
}

#[test]
fn every_type_of_the_answer_has_its_name() {
    records::<answer::Assessment>();
    records::<answer::Change>();
    records::<answer::CheckMode>();
    records::<answer::CheckReport>();
    records::<answer::Choice>();
    records::<answer::ChoiceKind>();
    records::<answer::HospitalRecord>();
    records::<answer::ItemKind>();
    records::<answer::ListedMedicine>();
    records::<answer::Medicine>();
    records::<answer::NextStep>();
    records::<answer::OpenQuestion>();
    records::<answer::Overview>();
    records::<answer::ProofSource>();
    records::<answer::QuestionKind>();
    records::<answer::Recall>();
    records::<answer::RecallCause>();
    records::<answer::RecallGrounds>();
    records::<answer::RecallKind>();
    records::<answer::RecallRisk>();
    records::<answer::RecallSearch>();
    records::<answer::Replies>();
    records::<answer::ScannedItem>();
    records::<answer::Timestamp>();
    records::<answer::Tone>();
    values::<answer::Argument>();
    values::<answer::CheckItem>();
    values::<answer::Decision>();
    values::<answer::Facts>();
    values::<answer::Message>();
    values::<answer::Prompt>();
    values::<answer::PromptChoice>();
    values::<answer::SavedVerdict>();
    fn state_machine<T: Debug + Send>() {}
    state_machine::<answer::CheckRun>();
    fn catalogue<T: answer::Catalogue>() {}
    catalogue::<medproof_tests::answers::Texts>();
}

#[test]
fn traits_are_implemented_by_name() {
    fn message<T: encoding::Message>() -> encoding::MessageType {
        T::TYPE
    }
    fn wire<T: encoding::WireFormat>() {}
    fn source<'a, T: facts::LeafSource<'a>>() {}
    assert_eq!(message::<proof::Proof>(), encoding::MessageType::Proof);
    wire::<hash::Digest>();
    source::<&state::StateProof>();
    fn log_nodes<T: log::LogNodeSource>() {}
    log_nodes::<log::InMemoryLog>();
    #[expect(dead_code, reason = "the trait's implementors are private to core")]
    fn subtree<T: state::Subtree>() -> Option<state::Fork<T>> {
        None
    }
}

/// Fails if a public type of core is missing from this file.
#[test]
fn no_public_type_is_left_out() {
    let here = include_str!("api.rs");
    let mut missing = BTreeSet::new();
    for source in sources(Path::new("../core/src")) {
        let text = fs::read_to_string(&source).expect("the source can be read");
        for line in text.lines() {
            let Some(item) = line.strip_prefix("pub ") else { continue };
            let mut words = item.split(|c: char| !c.is_alphanumeric() && c != '_');
            let (Some("struct" | "enum" | "trait" | "type"), Some(name)) = (words.next(), words.next()) else {
                continue;
            };
            if !here.contains(&format!("::{name}>")) && !here.contains(&format!("::{name}<")) {
                missing.insert(name.to_string());
            }
        }
    }
    // Some public names are exempt from the list of types in this file. `Found` is only an alias for an `Option`, and
    // the traits `WireFormat`, `Message` and `LeafSource` are already named above as trait bounds.
    let known: BTreeSet<String> = ["Found"].map(String::from).into();
    assert_eq!(missing, known);
}

fn values<T: Clone + Debug + PartialEq + Send + Sync + 'static>() {}

fn map_keys<T: Clone + Debug + Ord + Hash + Send + Sync + 'static>() {}

fn sendable<T: Clone + Debug + Send + Sync + 'static>() {}

fn errors<T: Error + Copy + Display + PartialEq + Send + Sync + 'static>() {}

fn records<T: Clone + Debug + PartialEq + Send + serde::Serialize>() {}

fn sources(folder: &Path) -> Vec<std::path::PathBuf> {
    let entries = fs::read_dir(folder).expect("core's sources").map(|entry| entry.expect("an entry").path());
    entries.flat_map(|path| if path.is_dir() { sources(&path) } else { vec![path] }).collect()
}
