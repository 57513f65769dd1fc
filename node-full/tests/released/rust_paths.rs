//! Imports every public Rust path of the released crates, so that a missing one fails the build.
//! `tests/tests/released.rs` also checks core's signatures.

#![allow(unused_imports, deprecated, reason = "the imports are the test")]

mod node {
    use medproof_node::access::{
        Access as _, CARRIES_TOKEN_IN_QUERY as _, Caller as _, DEEDS as _, Endpoint as _, Purpose as _, Rate as _,
        Staff as _, TABLE as _, Verb as _, find as _, page_role as _, render as _, rows as _,
    };
    use medproof_node::api::account::{
        Account as _, AccountUpdate as _, Accounts as _, Login as _, LoginWays as _, MadeAccount as _, NewAccount as _,
        NewPassword as _, OpenIdBegin as _, OpenIdBegun as _, Renewal as _, Session as _,
    };
    use medproof_node::api::alert::{Alert as _, Alerts as _, Outcome as _, SettledAlert as _, What as _};
    use medproof_node::api::chain::{
        AnchorView as _, HeaderView as _, InForce as _, Live as _, NewParameters as _, NewValidators as _,
        ParametersView as _, Ready as _, SigningSet as _, UpdateView as _, ValidatorView as _,
    };
    use medproof_node::api::code::Code as _;
    use medproof_node::api::fault::{Fault as _, Result as _};
    use medproof_node::api::goods::{
        NewLot as _, NewPackAlias as _, NewPackAliases as _, NewPacks as _, UnitContents as _,
    };
    use medproof_node::api::health::NodeHealth as _;
    use medproof_node::api::house::{
        Given as _, Month as _, NewReorderLevel as _, NewWard as _, ReorderLevel as _, ReorderLevels as _, Ward as _,
        Wards as _,
    };
    use medproof_node::api::list::{
        Count as _, Fate as _, Fates as _, ListPreview as _, ListRegistered as _, ListRow as _, Registered as _,
    };
    use medproof_node::api::medicine::{
        Limits as _, Medicine as _, MedicineInfo as _, MedicineLot as _, Medicines as _, Names as _, NewMedicine as _,
        NewProductAlias as _, Product as _, RegisteredMedicine as _,
    };
    use medproof_node::api::member::{
        KeyUpdate as _, Me as _, Member as _, MemberKey as _, MemberUpdate as _, Members as _, NewMember as _,
        Role as _,
    };
    use medproof_node::api::messages::{Language as _, Message as _, find as _, tell as _};
    use medproof_node::api::network::{Condition as _, Finding as _, NetworkHealth as _, PeerHealth as _};
    use medproof_node::api::packs::{
        GivenVerdict as _, ItemDone as _, ItemName as _, OpenedPack as _, OpenedPacks as _, Outbox as _, PackItem as _,
        PacksDone as _, Verdicts as _, WaitingEvent as _,
    };
    use medproof_node::api::patient::{Invitation as _, PatientToken as _, ShownInvitation as _};
    use medproof_node::api::problem::Problem as _;
    use medproof_node::api::proof::{
        BucketView as _, BundleView as _, LogEntryView as _, ProofRequest as _, ProofView as _, StreamedEvent as _,
        Timeline as _, TimelineStep as _, TimelineUnit as _,
    };
    use medproof_node::api::recall::{
        Impact as _, Measure as _, MeasuredLot as _, MeasuredProduct as _, Measures as _, NewMeasure as _,
        TakenMeasure as _,
    };
    use medproof_node::api::recorded::Recorded as _;
    use medproof_node::api::report::{HandedIn as _, Report as _, Sign as _};
    use medproof_node::api::stock::{Figures as _, OwnStock as _, StockRow as _};
    use medproof_node::api::trade::{
        Delivery as _, KeptDocument as _, NewStep as _, Step as _, TakenStep as _, TradeStep as _, Trades as _,
    };
    use medproof_node::api::verification::{Connectivity as _, Verification as _, Verified as _};
    use medproof_node::approval::{Asked as _, Request as _, Standing as _, unsigned as _, validators_view as _};
    use medproof_node::audit::{
        Audit as _, Decision as _, Entry as _, Head as _, MAX_EXPORT as _, Verified as _, VerifyError as _, verify as _,
    };
    use medproof_node::author::{APPROVED_LANES as _, Author as _, DOCUMENT_LANES as _, Intent as _, Numbered as _};
    use medproof_node::block::{MAX_BLOCK_BYTES as _, MAX_BLOCK_EVENTS as _, join as _, join_bytes as _, split as _};
    use medproof_node::bundles::{bundle as _, item_path as _, seller as _};
    use medproof_node::capture::{
        Anchored as _, Captures as _, Done as _, Job as _, Kept as _, Shown as _, event_key as _, fault_view as _,
        find_job as _, kept as _, limits as _, places as _,
    };
    use medproof_node::chain::{Ledger as _, begin as _, chain_id as _, signing_set as _, standing as _, tip as _};
    use medproof_node::clock::{Clock as _, written as _, written_day as _};
    use medproof_node::config::{Api as _, Config as _, Consensus as _, Member as _, Records as _, Store as _};
    use medproof_node::demo::outcomes::{Outcome as _, outcomes as _, verdict as _};
    use medproof_node::demo::patients::{enter as _, loose as _};
    use medproof_node::demo::region::{
        Dice as _, MOST_MEDICINES as _, Medicine as _, Party as _, SEED as _, genesis as _, gln as _, gtin as _,
        key as _, medicines as _, parties as _, sscc as _,
    };
    use medproof_node::demo::year::{Batch as _, Scale as _, Year as _};
    use medproof_node::demo::{AUTHORITY as _, HOSPITAL as _, create as _, create_at as _, open as _};
    use medproof_node::documents::{find as _, forget as _, keep as _};
    use medproof_node::fault::{Fault as _, Result as _};
    use medproof_node::folder::{
        Folder as _, read as _, read_private as _, write_once as _, write_private as _, write_public as _,
    };
    use medproof_node::genesis_file::{
        FirstValidator as _, GenesisFile as _, MemberEntry as _, Role as _, first_anchor as _, first_state as _,
    };
    use medproof_node::http::android_app::AndroidApp as _;
    use medproof_node::http::body::{Digest as _, MEMORY_BYTES as _, Memory as _, OPEN_MEMORY_BYTES as _, read as _};
    use medproof_node::http::gate::{
        Directory as _, Gate as _, MOST_RUNNING as _, Origin as _, RequestId as _, pass as _,
    };
    use medproof_node::http::limits::{Key as _, Limits as _, Quotas as _};
    use medproof_node::http::metrics::{Gauge as _, Metrics as _};
    use medproof_node::http::openapi::document as _;
    use medproof_node::http::pages::Pages as _;
    use medproof_node::http::server::{Serving as _, serve as _};
    use medproof_node::http::{
        AppState as _, Call as _, Pages as _, Replay as _, Shared as _, guarded as _, path_segment as _,
    };
    use medproof_node::index::{Index as _, ItemRow as _, Opening as _, Standing as _, Stock as _, Whereabouts as _};
    use medproof_node::items::{
        Canonical as _, Named as _, Subject as _, UnitAndSalt as _, name as _, of as _, unit_item as _,
        unit_to_pack as _, without_salts as _,
    };
    use medproof_node::keyring::{
        MemberKey as _, bytes_from_hex as _, from_hex as _, member_file as _, member_keys as _, public_key as _,
        random as _, read_secret as _, secret_or_new as _, to_hex as _, write_secret as _,
    };
    use medproof_node::ledger::anchors::{Anchors as _, end as _, stored as _};
    use medproof_node::ledger::archive::Archive as _;
    use medproof_node::ledger::author::{
        APPROVED_LANES as _, Author as _, DOCUMENT_LANES as _, Intent as _, Numbered as _,
    };
    use medproof_node::ledger::block::{
        MAX_BLOCK_BYTES as _, MAX_BLOCK_EVENTS as _, join as _, join_bytes as _, split as _,
    };
    use medproof_node::ledger::bundles::{bundle as _, item_path as _, seller as _};
    use medproof_node::ledger::chain::{
        Ledger as _, begin as _, chain_id as _, signing_set as _, standing as _, tip as _,
    };
    use medproof_node::ledger::clock::{Clock as _, day_of as _, written as _, written_day as _};
    use medproof_node::ledger::config::{
        Api as _, Config as _, Consensus as _, Login as _, Member as _, Objects as _, Postgres as _, Quotas as _,
        Records as _, Seconds as _, ServerRole as _, Store as _, Timeouts as _, Witness as _,
    };
    use medproof_node::ledger::copies::{make as _, note as _};
    use medproof_node::ledger::folder::{
        Folder as _, Scratch as _, read as _, read_private as _, read_toml as _, write_once as _, write_private as _,
        write_public as _,
    };
    use medproof_node::ledger::genesis_file::{
        FirstValidator as _, GenesisFile as _, MemberEntry as _, Role as _, first_anchor as _, first_state as _,
        stored as _,
    };
    use medproof_node::ledger::index::{
        Index as _, ItemRow as _, Opening as _, Standing as _, Stock as _, Whereabouts as _,
    };
    use medproof_node::ledger::items::{
        Canonical as _, Named as _, Subject as _, UnitAndSalt as _, name as _, of as _, unit_item as _,
        unit_to_pack as _, without_salts as _,
    };
    use medproof_node::ledger::joining::adopt as _;
    use medproof_node::ledger::keyring::{
        MemberKey as _, bytes_from_hex as _, from_hex as _, member_file as _, member_keys as _, public_key as _,
        random as _, read_secret as _, secret_or_new as _, to_hex as _, write_secret as _,
    };
    use medproof_node::ledger::network_file::{NetworkFile as _, NodeEntry as _};
    use medproof_node::ledger::node::{
        Acted as _, Node as _, founding_keys as _, init as _, init_with as _, new_validator_key as _, peer_name as _,
        peers as _, store_key as _, validator_key as _,
    };
    use medproof_node::ledger::notices::notice as _;
    use medproof_node::ledger::objects::Objects as _;
    use medproof_node::ledger::objects::backup::{fetch as _, require_free as _, send as _};
    use medproof_node::ledger::pool::{Bundle as _, Outcome as _, Pool as _, Receipt as _};
    use medproof_node::ledger::postgres::{Database as _, Writer as _};
    use medproof_node::ledger::proofs::{bucket as _, prove as _, questions as _, update as _};
    use medproof_node::ledger::rows::{Change as _, Pair as _, Rows as _};
    use medproof_node::ledger::silence::{of_error as _, of_role as _};
    use medproof_node::messages::{Language as _, Message as _, find as _, tell as _};
    use medproof_node::node::{
        Acted as _, Node as _, founding_keys as _, init as _, init_with as _, new_validator_key as _, peer_name as _,
        store_key as _, validator_key as _,
    };
    use medproof_node::outbox::{Held as _, Outbox as _, Waiting as _, items as _, refusal as _};
    use medproof_node::pool::{Bundle as _, Outcome as _, Pool as _, Receipt as _};
    use medproof_node::problem::Problem as _;
    use medproof_node::proofs::{bucket as _, prove as _, questions as _, update as _};
    use medproof_node::records::{
        Access as _, Batch as _, By as _, Deed as _, Due as _, Found as _, Given as _, Id as _, Invitation as _,
        Kept as _, Kind as _, Parameter as _, Part as _, Records as _, Resource as _,
    };
    use medproof_node::rows::{Change as _, Pair as _, Rows as _};
    use medproof_node::service::access::{
        Access as _, CARRIES_TOKEN_IN_QUERY as _, Caller as _, DEEDS as _, Endpoint as _, Purpose as _, Rate as _,
        Staff as _, TABLE as _, Verb as _, find as _, page_role as _, render as _, rows as _,
    };
    use medproof_node::service::accounts::Accounts as _;
    use medproof_node::service::accounts::openid::OpenId as _;
    use medproof_node::service::approval::{
        Asked as _, Request as _, Standing as _, unsigned as _, validators_view as _,
    };
    use medproof_node::service::audit::{
        Audit as _, Decision as _, Entry as _, Head as _, MAX_EXPORT as _, Verified as _, VerifyError as _, verify as _,
    };
    use medproof_node::service::capture::{
        Anchored as _, CaptureRequest as _, Captures as _, Done as _, Job as _, Kept as _, Shown as _, event_key as _,
        fault_view as _, find_job as _, kept as _, limits as _, places as _,
    };
    use medproof_node::service::documents::{find as _, forget as _, keep as _};
    use medproof_node::service::export::{Export as _, Table as _};
    use medproof_node::service::house::House as _;
    use medproof_node::service::import::{
        Count as _, Fate as _, Outcome as _, Part as _, Plan as _, Step as _, fault as _, parts as _, view as _,
    };
    use medproof_node::service::mirror::objects::{Fetched as _, fetch as _, keep as _, snapshot as _};
    use medproof_node::service::mirror::postgres::{keep as _, rebuild as _};
    use medproof_node::service::network::watch as _;
    use medproof_node::service::outbox::{Held as _, Outbox as _, Waiting as _, items as _, refusal as _};
    use medproof_node::service::parties::Parties as _;
    use medproof_node::service::records::{
        Access as _, Batch as _, Bundle as _, By as _, Deed as _, Due as _, Found as _, Given as _, Id as _,
        Invitation as _, Kept as _, Kind as _, LINKED as _, Order as _, Parameter as _, Part as _, Records as _,
        Resource as _, Search as _, Sought as _, Written as _, codes as _, version_in as _, with_references as _,
    };
    use medproof_node::service::role::{allowed as _, is_office as _, named_or_allowed as _};
    use medproof_node::service::sent::Sent as _;
    use medproof_node::service::services::Services as _;
    use medproof_node::service::subscriptions::{
        Followed as _, Place as _, Schedule as _, Subscription as _, Subscriptions as _, When as _,
    };
    use medproof_node::service::token::{
        Claims as _, Issuer as _, MAX_HOURS as _, Verifier as _, bearer as _, issuer as _, issuer_in as _,
    };
    use medproof_node::service::witnesses::Witnesses as _;
    use medproof_node::silence::{of_error as _, of_role as _};
    use medproof_node::token::{Claims as _, Issuer as _, MAX_HOURS as _, Verifier as _, bearer as _};
}

mod core {
    use medproof_core::anchor::{Anchor as _, MAX_TRUSTING_PERIOD_MS as _};
    use medproof_core::bucket::{Bucket as _, MAX_BITS as _, MIN_BITS as _};
    use medproof_core::bundle::{Bundle as _, MAX_PROOF_BYTES as _};
    use medproof_core::certificate::{
        Certificate as _, CertificateError as _, Signers as _, VoteKind as _, precommit_message as _, vote_message as _,
    };
    use medproof_core::client::{
        Advanced as _, BundlePart as _, Client as _, Consistency as _, Contents as _, Many as _, Opened as _,
        Recalled as _, RecordAnswer as _, Seller as _, SellerDoubt as _, TrustError as _, Update as _, scan_keys as _,
    };
    use medproof_core::custody::{Chain as _, Custody as _, Step as _, holder as _, holder_salt as _, place as _};
    use medproof_core::disclosure::{
        Disclosure as _, Field as _, FieldsDiffer as _, MAX_FIELDS as _, MAX_VALUE_BYTES as _, commitment as _,
        field_leaf as _,
    };
    use medproof_core::encoding::{
        DecodeError as _, FORMAT_VERSION as _, MAGIC as _, Message as _, MessageType as _, PRELUDE_LEN_BYTES as _,
        Reader as _, SUITE as _, Wire as _, put_bytes8 as _, put_bytes16 as _, put_count16 as _, put_prelude as _,
        put_u48 as _,
    };
    use medproof_core::event::{
        Event as _, EventHead as _, EventKind as _, LogEntry as _, MAX_BODY_BYTES as _, MemberRole as _, body_hash as _,
    };
    use medproof_core::facts::{
        Facts as _, Found as _, Gap as _, ProofGap as _, Source as _, derive as _, derive_pack as _,
    };
    use medproof_core::fork::Fork as _;
    use medproof_core::genesis::{FirstMember as _, Genesis as _};
    use medproof_core::handover::{HandOver as _, MAX_HAND_OVERS as _};
    use medproof_core::hash::{Digest as _, Tag as _, sha256 as _, tagged as _};
    use medproof_core::header::{
        HEADER_LEN_BYTES as _, HEADER_MAX_BYTES as _, Header as _, HeaderFields as _, Height as _, UnixMillis as _,
    };
    use medproof_core::identity::{
        Day as _, IdentityError as _, MemberId as _, PackId as _, ProductCode as _, Scheme as _, Sscc as _,
        check_mod10 as _, is_cset82 as _,
    };
    use medproof_core::info::{MemberInfo as _, ProductInfo as _, is_domain as _};
    use medproof_core::keys::{
        KeyError as _, KeyNumber as _, PublicKey as _, Signature as _, registration_message as _,
    };
    use medproof_core::leaf::path::{
        Family as _, KIND_LOT as _, KIND_PACK as _, KIND_PRODUCT as _, LotRef as _, Paths as _,
    };
    use medproof_core::leaf::{
        Counter as _, Exposure as _, Family as _, Holds as _, Interval as _, Key as _, LEAF_VERSION as _, Leaf as _,
        LeafError as _, Lot as _, LotRef as _, MAX_INTERVALS as _, MAX_UNIT_DEPTH as _, Member as _, MemberState as _,
        Pack as _, Parameters as _, Parent as _, Paths as _, Place as _, Prior as _, Product as _, Record as _,
        RetiredPack as _, State as _, StateCode as _, StorageLimits as _, Unit as _, UnitPlace as _,
    };
    use medproof_core::log::{
        LeafIndex as _, LogError as _, LogHash as _, LogNodes as _, LogProof as _, MemoryLog as _, TreeSize as _,
        consistency_proof as _, inclusion_proof as _, root_at as _, root_from_inclusion as _,
        roots_from_consistency as _, verify_consistency as _, verify_inclusion as _,
    };
    use medproof_core::notice::{Measure as _, Notice as _};
    use medproof_core::plain::flat::{
        advance as _, bucket_prefix as _, check_fork as _, info as _, memory as _, message_from_text as _, number as _,
        parse_scan as _, problem as _, read_message as _, scan_codes as _, settle as _, verify as _,
        verify_bucket as _, verify_bundle as _, verify_many as _,
    };
    use medproof_core::plain::{
        Advanced as _, AnchorInfo as _, Axes as _, Client as _, Contents as _, Fault as _, Finding as _,
        Happening as _, Inquiry as _, Issuer as _, Many as _, ManySettled as _, MemberInfo as _, Opened as _,
        Policy as _, Problem as _, ProductInfo as _, Question as _, Reading as _, Recalled as _, Reply as _,
        ScanInfo as _, Seller as _, Settled as _, States as _, Verdict as _, check_fork as _, message_from_text as _,
        parse_scan as _, read_message as _, scan_codes as _,
    };
    use medproof_core::proof::{Answer as _, Key as _, MAX_KEYS as _, Proof as _, QrProof as _};
    use medproof_core::prove::{
        ProveError as _, judge_own as _, prove as _, prove_bucket as _, required_paths as _, scan_keys as _,
    };
    use medproof_core::scan::carrier::{Carrier as _, CarrierKind as _};
    use medproof_core::scan::digital_link::{Link as _, parse as _, qualifiers as _};
    use medproof_core::scan::element_string::elements as _;
    use medproof_core::scan::pairing::{
        check_exclusions as _, check_repeats as _, check_requisites as _, check_signature_key as _,
    };
    use medproof_core::scan::write::{
        CANONICAL_STEM as _, Symbol as _, canonical_link as _, digital_link as _, element_string as _,
        scan_string as _, split_bracketed as _, with_check_digit as _,
    };
    use medproof_core::scan::{
        CryptoTail as _, Element as _, Elements as _, Form as _, Label as _, MAX_LEN_BYTES as _, MAX_READINGS as _,
        Mode as _, Reading as _, Repair as _, Repairs as _, Scan as _, ScanError as _, Target as _, parse as _,
    };
    use medproof_core::state::{
        BucketProof as _, End as _, Fork as _, Leaves as _, Lookup as _, MAX_BUCKET_LEVELS as _, MAX_ENDS as _,
        MAX_SUBTREE_LEAVES as _, MAX_VALUE_BYTES as _, MemoryTree as _, NodeHash as _, Path as _, Prefix as _,
        StateError as _, StateProof as _, Subtree as _, Terminal as _, ValueHash as _, complete_root as _,
        compress as _, expand as _, prove as _, prove_bucket as _, simulate as _,
    };
    use medproof_core::text::{
        FRAGMENT_PREFIX as _, QR_PREFIX as _, from_fragment as _, from_qr_text as _, to_fragment as _, to_qr_text as _,
    };
    use medproof_core::validators::{MAX_VALIDATORS as _, Validator as _, ValidatorSet as _};
    use medproof_core::verdict::codes::{
        ABSENT_LOT as _, ABSENT_PACK as _, ABSENT_UNIT as _, ACTIVE as _, AMBIGUOUS as _, CARRIED as _,
        CODES_DIFFER as _, DISSOLVED_UNIT as _, EXCURSION as _, EXPIRED as _, EXPIRY_MISMATCH as _, FUTURE as _,
        ISSUER_NOT_ADMITTED as _, KEY_COMPROMISED as _, LOT_MISMATCH as _, LOT_ONLY as _, MAIN_CODE_UNKNOWN as _,
        NEWER_LEAF as _, NOT_DISPENSED as _, OLDER_HEADER as _, PRODUCT_ONLY as _, READ_AS as _, RETIRED_PACK as _,
        STALE as _, SUPERSEDED as _, TYPED as _, UNIT_ONLY as _, UNKNOWN_PRODUCT as _, emvs_alert as _, state as _,
        vrs_additional_info as _, vrs_failure_reason as _,
    };
    use medproof_core::verdict::table::{TABLE as _, aged as _, cell as _};
    use medproof_core::verdict::{
        Agreement as _, AsOf as _, Expiry as _, Freshness as _, Identifier as _, Issuer as _, KeyState as _,
        Level as _, Match as _, Mode as _, Overall as _, PackDetails as _, Policy as _, Purpose as _, Settled as _,
        States as _, Trust as _, Verdict as _, fits as _, settle as _,
    };
}

mod consensus {
    use medproof_consensus::{
        Ballot as _, Block as _, Chain as _, ChainError as _, Config as _, Decided as _, Error as _, Handle as _,
        Judgement as _, Kept as _, Link as _, MAX_MESSAGE_BYTES as _, Next as _, NodeName as _, Origin as _,
        Patience as _, Peer as _, QUIET as _, QUIET_ALONE as _, Role as _, Round as _, SignedVote as _,
        SigningError as _, SigningState as _, Spread as _, Standing as _, ValidatorKey as _, enrol as _, metrics as _,
        outlook as _, start as _,
    };
}

mod epcis {
    use medproof_epcis::answer::{
        EpcFormat as _, StoredEvent as _, bare_event as _, query_document as _, subscription_document as _,
    };
    use medproof_epcis::context::{Context as _, Edition as _};
    use medproof_epcis::document::{Document as _, DocumentForm as _, Limits as _, Received as _};
    use medproof_epcis::epc::canonical as _;
    use medproof_epcis::event::{
        Action as _, ErrorDeclaration as _, Event as _, EventType as _, Quantity as _, Typed as _,
    };
    use medproof_epcis::event_hash::{earlier_event_hash as _, event_hash as _, event_id as _, pre_hash_string as _};
    use medproof_epcis::fault::Fault as _;
    use medproof_epcis::identifier::{Identifier as _, Named as _};
    use medproof_epcis::json::Json as _;
    use medproof_epcis::mapping::{
        Answer as _, Detail as _, Items as _, Kind as _, LotStanding as _, PackStanding as _, Place as _,
        ProductStanding as _, Reading as _, Reason as _, Registry as _, StoredOnly as _, UnitStanding as _, Wish as _,
        map as _,
    };
    use medproof_epcis::problem::Problem as _;
    use medproof_epcis::query::{
        IndexField as _, Lookup as _, OrderBy as _, Query as _, QueryError as _, Recorded as _, index_keys as _,
    };
    use medproof_epcis::sensor::{SensorElement as _, SensorReport as _};
    use medproof_epcis::source::{is_xml as _, to_json as _, to_text as _};
    use medproof_epcis::time::Moment as _;
    use medproof_epcis::words::{
        ALERT as _, BIZ_STEP as _, COMPONENT as _, DISPOSITION as _, ERROR_REASON as _, MEASUREMENT as _,
        PARTY_TYPE as _, TRANSACTION_TYPE as _, Vocabulary as _, Word as _,
    };
}

mod lists {
    use medproof_lists::{
        Code as _, DateOrder as _, Fault as _, Format as _, List as _, ListedLot as _, ListedPack as _,
        ListedProduct as _, MAX_FILE_BYTES as _, MAX_ROWS as _, Options as _, Result as _, Value as _, codes as _,
        day as _, product_code as _, product_text as _, read as _, write as _, written_day as _,
    };
}

mod rules {
    use medproof_rules::body::{
        Aggregate as _, AliasPair as _, Approval as _, AuditAnchor as _, Body as _, Capacity as _, Country as _,
        Depth as _, Destroy as _, DestroyReason as _, Disaggregate as _, DispensePartly as _, Dissolve as _,
        DocumentStore as _, EventSalt as _, Export as _, HoldReason as _, Items as _, KeyCompromised as _,
        KeyRegister as _, KeyRevoke as _, KeyRotate as _, Lock as _, LotHold as _, LotMeasure as _,
        LotRecallReason as _, LotRelease as _, MAX_DOCUMENTS as _, MemberAdmit as _, MemberChange as _,
        MemberReason as _, MemberRoles as _, MemberStanding as _, NewKey as _, PackAlias as _, PackHoldReason as _,
        PackItem as _, PackRegister as _, Packs as _, ParametersSet as _, Portion as _, ProductAlias as _,
        ProductChange as _, ProductLift as _, ProductMeasure as _, ProductRecallReason as _, ProductRegister as _,
        Quarantine as _, Reading as _, RecallReason as _, Receive as _, RecordCommit as _, Release as _, Return as _,
        ReturnReason as _, RulesVersion as _, Severity as _, Ship as _, Site as _, Suspicion as _,
        SuspicionReason as _, TakeBack as _, Temperature as _, TradeId as _, TradeStep as _, Undo as _, UnitItem as _,
        Unlock as _, ValidatorsChange as _, approval_message as _, approval_of as _, document as _, idempotency as _,
    };
    use medproof_rules::effect::{Effect as _, Held as _, ItemName as _, PackEffect as _, UnitEffect as _};
    use medproof_rules::kind::{KINDS as _, Kind as _, find as _};
    use medproof_rules::nmvs::{ROWS as _, Row as _, find as _};
    use medproof_rules::table::{
        Cell as _, Column as _, LOT as _, LotColumn as _, MARKET as _, MarketRow as _, PACK as _, PRODUCT as _,
        ProductColumn as _, UNIT as _, goes_forward as _, lot_cell as _, pack_cell as _, product_cell as _,
        unit_cell as _,
    };
    use medproof_rules::{
        Applied as _, CODES as _, Changes as _, Effect as _, Executor as _, Fault as _, Held as _, ItemName as _,
        Level as _, PackEffect as _, RULES_VERSION as _, ReadError as _, Refusal as _, Rule as _, Signed as _,
        State as _, UnitEffect as _, was_taken_back as _,
    };
}

mod store {
    use medproof_store::{
        BACKUP_FILES as _, BlockFault as _, Counts as _, Disk as _, Fault as _, FileDisk as _, KeyValue as _,
        LeafChanges as _, LogTail as _, LoggedEvent as _, Manifest as _, Mark as _, Migrated as _, NewBlock as _,
        Options as _, PageIndex as _, PlacedEvent as _, Progress as _, Record as _, Remote as _, RemoteEvents as _,
        RemoteRows as _, Report as _, Row as _, RowRange as _, STORE_VERSION as _, Section as _, Staged as _,
        Store as _, StoreError as _, StoreKey as _, StoreVersion as _, Undecided as _, View as _, field as _,
        fsck as _, migrate as _, named_table as _, put_field as _, read_newest as _, turn_back as _, write_newest as _,
    };
}
