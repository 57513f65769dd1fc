//! The deprecated module paths and names of earlier releases. New code must use the node's crates directly.

#![expect(missing_docs, reason = "aliases of documented items")]

pub mod api {
    pub mod account {
        pub use medproof_server::auth::types::account::{
            Account, AccountList as Accounts, AccountUpdate, AccountWithCredentials as MadeAccount,
            LoginCredentials as Login, LoginMethods as LoginWays, NewAccount, NewPassword,
            OpenIdLoginRequest as OpenIdBegin, OpenIdRedirect as OpenIdBegun, Session,
            SessionRenewalRequest as Renewal,
        };
    }
    pub mod alert {
        pub use medproof_basics::alert::{
            Alert, AlertList as Alerts, AlertOutcome as Outcome, AlertOutcomeKind as What,
            NewAlertOutcome as SettledAlert,
        };
    }
    pub mod chain {
        pub use medproof_server::public::types::chain::{
            AnchorSummary as AnchorView, ChainParameterValues as ParametersView, CurrentParameters as InForce,
            HeaderSummary as HeaderView, LivenessResponse as Live, ParameterChangeRequest as NewParameters,
            ReadinessResponse as Ready, UpdateSummary as UpdateView, ValidatorChangeRequest as NewValidators,
            ValidatorSetResponse as SigningSet, ValidatorSummary as ValidatorView,
        };
    }
    pub mod code {
        pub use medproof_basics::code::Code;
    }
    pub mod fault {
        pub use medproof_basics::error::{NodeError as Fault, Result};
    }
    pub mod goods {
        pub use medproof_server::packs::types::goods::{
            NewLot, NewPackAlias, NewPackAliases, RegisterPacksRequest as NewPacks, UnitContents,
        };
    }
    pub mod health {
        pub use medproof_server::status::types::NodeHealth;
    }
    pub mod house {
        pub use medproof_server::inventory::types::{
            MonthTotals as Month, MonthlyReport as Given, NewReorderLevel, NewWard, ReorderLevel, ReorderLevels, Ward,
            WardList as Wards,
        };
    }
    pub mod list {
        pub use medproof_server::medicines::types::import::{
            ListImportResult as ListRegistered, ListPreview, ListRow, OutcomeCounts as Count,
            RegisteredCounts as Registered, RowOutcome as Fate, RowOutcomes as Fates,
        };
    }
    pub mod medicine {
        pub use medproof_server::medicines::types::{
            BilingualNames as Names, Medicine, MedicineInfo, MedicineLot, MedicineSearchResults as Medicines,
            NewMedicine, NewProductAlias, Product, RegisteredMedicine, TemperatureLimits as Limits,
        };
    }
    pub mod member {
        pub use medproof_server::members::types::{
            CallerInfo as Me, KeyUpdate, Member, MemberKey, MemberList as Members, MemberUpdate, NewMember, Role,
        };
    }
    pub mod messages {
        pub use medproof_basics::messages::{CatalogueMessage as Message, Language, find, render as tell};
    }
    pub mod network {
        pub use medproof_ledger::health::{
            HealthProblem as Finding, NetworkHealth, NodeCondition as Condition, PeerHealth,
        };
    }
    pub mod packs {
        pub use medproof_server::packs::types::{
            ItemIdentifier as ItemName, ItemResult as ItemDone, NodeVerdict as GivenVerdict, OpenedPack, OpenedPacks,
            Outbox, PackActionResult as PacksDone, ScannedItemInput as PackItem, VerdictList as Verdicts, WaitingEvent,
        };
    }
    pub mod patient {
        pub use medproof_server::fhir::types::{Invitation, PatientToken, RedeemInvitationRequest as ShownInvitation};
    }
    pub mod problem {
        pub use medproof_server::api::problem::Problem;
    }
    pub mod proof {
        pub use medproof_server::public::types::proof::{
            BucketProofSummary as BucketView, ProofBundleSummary as BundleView, ProofRequest,
            ProofSummary as ProofView, PublicLogEntry as LogEntryView, StreamedEvent, Timeline, TimelineStep,
            UnitCustodySnapshot as TimelineUnit,
        };
    }
    pub mod recall {
        pub use medproof_server::recalls::types::{
            NewRestriction as NewMeasure, RecallImpact as Impact, RecordedRestriction as TakenMeasure,
            RestrictedLot as MeasuredLot, RestrictedProduct as MeasuredProduct, RestrictionAction as Measure,
            RestrictionList as Measures,
        };
    }
    pub mod recorded {
        pub use medproof_server::events::types::LedgerReceipt as Recorded;
    }
    pub mod report {
        pub use medproof_server::public::types::report::{
            SubmissionReceipt as HandedIn, SuspiciousPackReport as Report, WarningSign as Sign,
        };
    }
    pub mod stock {
        pub use medproof_server::inventory::types::stock::{
            MemberStockReport as OwnStock, Statistics as Figures, StockRow,
        };
    }
    pub mod trade {
        pub use medproof_server::trade::types::{
            DeliveryReport as Delivery, NewTradeStep as NewStep, RecordedTradeStep as TakenStep,
            TradeDocument as KeptDocument, TradeStep, TradeStepKind as Step, TradeStepPage as Trades,
        };
    }
    pub mod verification {
        pub use medproof_server::public::types::verification::{
            ConnectivityResponse as Connectivity, VerificationData as Verified, VerificationResponse as Verification,
        };
    }
}
pub mod demo {
    pub use medproof_demo::{AUTHORITY, HOSPITAL, create, create_at, open};
    pub mod outcomes {
        pub use medproof_demo::outcomes::{SampleVerdict as Outcome, outcomes, verdict};
    }
    pub mod patients {
        pub use medproof_demo::patients::{enter, loose};
    }
    pub mod region {
        pub use medproof_demo::region::{
            DemoMedicine as Medicine, DemoMember as Party, MAX_MEDICINES as MOST_MEDICINES, SEED, SeededRng as Dice,
            genesis, gln, gtin, key, medicines, parties, sscc,
        };
    }
    pub mod year {
        pub use medproof_demo::year::{DemoLot as Batch, DemoSize as Scale, DemoYearGenerator as Year};
    }
}
pub mod http {
    pub use medproof_server::http::{
        AppState, IdempotencyStore as Replay, RequestDigest as Call, SharedState as Shared, StaticPages as Pages,
        path_segment, with_middleware as guarded,
    };
    pub mod android_app {
        pub use medproof_server::http::android_app::AndroidApp;
    }
    pub mod body {
        pub use medproof_server::http::body::{
            BodyDigest as Digest, MEMORY_BYTES, MemoryBudget as Memory, OPEN_MEMORY_BYTES, read,
        };
    }
    pub mod gate {
        pub use medproof_server::http::middleware::{
            AuthMiddleware as Gate, ClientOrigin as Origin, MAX_CONCURRENT_REQUESTS as MOST_RUNNING,
            MemberDirectory as Directory, RequestId, pass,
        };
    }
    pub mod limits {
        pub use medproof_server::http::limits::{RateLimitKey as Key, RateLimiters as Limits, RateLimits as Quotas};
    }
    pub mod metrics {
        pub use medproof_server::http::metrics::{GaugeSample as Gauge, Metrics};
    }
    pub mod openapi {
        pub use medproof_server::http::openapi::document;
    }
    pub mod pages {
        pub use medproof_server::http::pages::StaticPages as Pages;
    }
    pub mod server {
        pub use medproof_server::http::server::{RunningServer as Serving, serve};
    }
}
pub mod ledger {
    pub mod anchors {
        pub use medproof_ledger::anchors::{AnchorTracker as Anchors, end, stored};
    }
    pub mod archive {
        pub use medproof_ledger::archive::ArchiveClient as Archive;
    }
    pub mod author {
        pub use medproof_ledger::author::{
            APPROVED_LANES, DOCUMENT_LANES, EventSequence as Numbered, EventSigner as Author,
            EventSigningParams as Intent,
        };
    }
    pub mod block {
        pub use medproof_ledger::block::{MAX_BLOCK_BYTES, MAX_BLOCK_EVENTS, join, join_bytes, split};
    }
    pub mod bundles {
        pub use medproof_ledger::bundles::{bundle, item_path, seller};
    }
    pub mod chain {
        pub use medproof_ledger::chain::{Ledger, begin, chain_id, chain_status as standing, signing_set, tip};
    }
    pub mod clock {
        pub use medproof_basics::clock::{Clock, day_of, format_day as written_day, format_time as written};
    }
    pub mod config {
        pub use medproof_basics::config::{
            ApiConfig as Api, Config, ConsensusConfig as Consensus, LedgerStoreConfig as Store, MemberConfig as Member,
            ObjectStoreConfig as Objects, OpenIdConfig as Login, PostgresConfig as Postgres, RateLimits as Quotas,
            RecordsConfig as Records, ServerRole, TimeoutSeconds as Seconds, Timeouts, WitnessConfig as Witness,
        };
    }
    pub mod copies {
        pub use medproof_ledger::backup::{create as make, record_time as note};
    }
    pub mod folder {
        pub use medproof_basics::folder::{
            DataFolder as Folder, TaskTempDir as Scratch, read, read_private, read_toml, write_once, write_private,
            write_public,
        };
    }
    pub mod genesis_file {
        pub use medproof_ledger::genesis_file::{
            GenesisFile, GenesisValidatorEntry as FirstValidator, MemberEntry, Role, first_anchor, first_state, stored,
        };
    }
    pub mod index {
        pub use medproof_ledger::index::{
            CommitmentOpening as Opening, HolderAndLocation as Whereabouts, ItemRow, LedgerIndex as Index,
            StockEntry as Stock, StockStatus as Standing,
        };
    }
    pub mod items {
        pub use medproof_ledger::items::{
            CanonicalItem as Canonical, ItemReference as Subject, ResolvedItems as Named, UnitAndSalt,
            affected_by as of, resolve as name, unit_item, unit_to_pack, without_salts,
        };
    }
    pub mod joining {
        pub use medproof_ledger::joining::adopt;
    }
    pub mod keyring {
        pub use medproof_basics::keyring::{
            MemberKey, bytes_from_hex, from_hex, member_file, member_keys, public_key, random, read_secret,
            secret_or_new, to_hex, write_secret,
        };
    }
    pub mod network_file {
        pub use medproof_ledger::network_file::{NetworkConfigFile as NetworkFile, NodeEntry};
    }
    pub mod node {
        pub use medproof_ledger::node::{
            Node, SubmitStatus as Acted, founding_keys, init, init_with, new_validator_key, peer_name, peers,
            store_key, validator_key,
        };
    }
    pub mod notices {
        pub use medproof_ledger::notices::notice;
    }
    pub mod objects {
        pub use medproof_ledger::objects::ObjectStorageClient as Objects;
        pub mod backup {
            pub use medproof_ledger::objects::backup::{fetch, require_free, send};
        }
    }
    pub mod pool {
        pub use medproof_ledger::pool::{
            BundleOutcome as Outcome, EventBundle as Bundle, EventPool as Pool, EventReceipt as Receipt,
        };
    }
    pub mod postgres {
        pub use medproof_ledger::postgres::{PostgresDatabase as Database, PostgresWriter as Writer};
    }
    pub mod proofs {
        pub use medproof_ledger::proofs::{bucket, keys_for_scan as questions, prove, update};
    }
    pub mod rows {
        pub use medproof_basics::rows::{KeyValuePair as Pair, RowChange as Change, RowStore as Rows};
    }
    pub mod silence {
        pub use medproof_ledger::consensus_errors::{from_error as of_error, from_role as of_role};
    }
}
pub mod service {
    pub mod access {
        pub use medproof_server::{
            PACK_ACTIONS as DEEDS,
            access::{
                AccessPolicy as Access, Caller, Endpoint, HttpMethod as Verb, PurposeOfUse as Purpose,
                RateLimitClass as Rate, StaffRole as Staff, TOKEN_QUERY_PARAMS as CARRIES_TOKEN_IN_QUERY,
                role_name as page_role,
            },
            http::{ENDPOINTS as TABLE, endpoints_at as rows, find_endpoint as find, render_access_page as render},
        };
    }
    pub mod accounts {
        pub use medproof_server::auth::service::accounts::AccountStore as Accounts;
        pub mod openid {
            pub use medproof_server::auth::service::accounts::openid::OpenIdClient as OpenId;
        }
    }
    pub mod approval {
        pub use medproof_server::members::service::approval::{
            ApprovalProgress as Standing, ApprovalRequest as Request, DecodedRequest as Asked, unsigned,
            validators_view,
        };
    }
    pub mod audit {
        pub use medproof_server::audit::service::{
            AuditEntry as Entry, AuditLog as Audit, AuditLogHead as Head, AuditOutcome as Decision, MAX_EXPORT,
            VerifiedExport as Verified, VerifyError, verify,
        };
    }
    pub mod capture {
        pub use medproof_server::epcis::service::capture::{
            CaptureJob as Job, CaptureRequest, CaptureService as Captures, CapturedEvent as Kept,
            EventCommitmentProof as Anchored, EventOutcome as Done, VerifiedEventCommitment as Shown,
            error_view as fault_view, event_key, find_job, limits, list_event_keys as places, load_event as kept,
        };
    }
    pub mod documents {
        pub use medproof_ledger::documents::{find, remove as forget, store as keep};
    }
    pub mod export {
        pub use medproof_server::medicines::service::export::{ExportKind as Export, ExportTable as Table};
    }
    pub mod house {
        pub use medproof_server::inventory::service::Inventory as House;
    }
    pub mod import {
        pub use medproof_server::medicines::service::import::{
            ImportChunk as Part, ImportPlan as Plan, ImportStep as Step, OutcomeCounts as Count, RowOutcome as Fate,
            RowPreview as Outcome, parts, to_node_error as fault, view,
        };
    }
    pub mod mirror {
        pub mod objects {
            pub use medproof_server::replication::objects::{FetchSummary as Fetched, fetch, run as keep, snapshot};
        }
        pub mod postgres {
            pub use medproof_server::replication::postgres::{rebuild, run as keep};
        }
    }
    pub mod network {
        pub use medproof_server::status::service::network::watch;
    }
    pub mod outbox {
        pub use medproof_server::events::service::outbox::{
            ItemLockGuard as Held, Outbox, QueuedEvent as Waiting, items, refusal,
        };
    }
    pub mod parties {
        pub use medproof_server::trade::service::parties::TradeIndex as Parties;
    }
    pub mod records {
        pub use medproof_records::{
            AccessAction as Deed, AccessContext as By, AccessLogEntry as Access, DispensedPack as Given,
            FhirBundle as Bundle, FhirResource as Resource, FhirResourceType as Kind, FhirSearch as Search, Invitation,
            LotQuery as Batch, PAGE_PARAMETER as LINKED, PagingOptions as Part, PatientRecordStore as Records,
            PendingCommitment as Due, ResourceId as Id, SearchParameter as Parameter, SearchResults as Found,
            SearchValue as Sought, SortOrder as Order, StoredResource as Kept, WriteResult as Written, codes,
            parse_etag as version_in, rewrite_references as with_references,
        };
    }
    pub mod role {
        pub use medproof_server::events::service::role::{
            default_role as allowed, is_regulator as is_office, requested_or_default_role as named_or_allowed,
        };
    }
    pub mod sent {
        pub use medproof_server::events::service::in_flight::InFlightEvents as Sent;
    }
    pub mod services {
        pub use medproof_server::services::Services;
    }
    pub mod subscriptions {
        pub use medproof_server::epcis::service::subscriptions::{
            DeliveryTrigger as When, Schedule, SubscribedQuery as Followed, Subscription, SubscriptionCursor as Place,
            SubscriptionService as Subscriptions,
        };
    }
    pub mod token {
        pub use medproof_server::auth::service::token::{
            Claims, MAX_HOURS, TokenIssuer as Issuer, TokenVerifier as Verifier, bearer, issuer, issuer_in,
        };
    }
    pub mod witnesses {
        pub use medproof_server::public::service::witnesses::WitnessClient as Witnesses;
    }
}

// The first release had no layers.
pub use self::{
    api::{fault, messages, problem},
    ledger::{
        author, block, bundles, chain, clock, config, folder, genesis_file, index, items, keyring, node, pool, proofs,
        rows, silence,
    },
    service::{access, approval, audit, capture, documents, outbox, records, token},
};
