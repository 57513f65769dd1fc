//! The deprecated module paths and names of earlier releases. New code must use the node's crates directly.

#![expect(missing_docs, reason = "aliases of documented items")]

pub mod api {
    pub mod account {
        pub use medproof_server::auth::types::account::{
            Account, AccountUpdate, AccountWithCredentials as MadeAccount, Accounts, Login, LoginMethods as LoginWays,
            NewAccount, NewPassword, OpenIdLoginRequest as OpenIdBegin, OpenIdRedirect as OpenIdBegun, Renewal,
            Session,
        };
    }
    pub mod alert {
        pub use medproof_basics::alert::{
            Alert, AlertOutcomeKind as What, Alerts, NewAlertOutcome as SettledAlert, Outcome,
        };
    }
    pub mod chain {
        pub use medproof_server::public::types::chain::{
            AnchorView, CurrentParameters as InForce, HeaderView, Liveness as Live, NewParameters, NewValidators,
            ParametersView, Readiness as Ready, SigningSet, UpdateView, ValidatorView,
        };
    }
    pub mod code {
        pub use medproof_basics::code::Code;
    }
    pub mod fault {
        pub use medproof_basics::error::{NodeError as Fault, Result};
    }
    pub mod goods {
        pub use medproof_server::packs::types::goods::{NewLot, NewPackAlias, NewPackAliases, NewPacks, UnitContents};
    }
    pub mod health {
        pub use medproof_server::status::types::NodeHealth;
    }
    pub mod house {
        pub use medproof_server::inventory::types::{
            MonthTotals as Month, MonthlyReport as Given, NewReorderLevel, NewWard, ReorderLevel, ReorderLevels, Ward,
            Wards,
        };
    }
    pub mod list {
        pub use medproof_server::medicines::types::import::{
            Count, ListImportResult as ListRegistered, ListPreview, ListRow, RegisteredCounts as Registered,
            RowOutcome as Fate, RowOutcomes as Fates,
        };
    }
    pub mod medicine {
        pub use medproof_server::medicines::types::{
            Limits, Medicine, MedicineInfo, MedicineLot, Medicines, Names, NewMedicine, NewProductAlias, Product,
            RegisteredMedicine,
        };
    }
    pub mod member {
        pub use medproof_server::members::types::{
            KeyUpdate, Me, Member, MemberKey, MemberUpdate, Members, NewMember, Role,
        };
    }
    pub mod messages {
        pub use medproof_basics::messages::{Language, Message, find, render as tell};
    }
    pub mod network {
        pub use medproof_ledger::health::{Condition, Finding, NetworkHealth, PeerHealth};
    }
    pub mod packs {
        pub use medproof_server::packs::types::{
            ItemName, ItemResult as ItemDone, NodeVerdict as GivenVerdict, OpenedPack, OpenedPacks, Outbox, PackItem,
            PacksResult as PacksDone, Verdicts, WaitingEvent,
        };
    }
    pub mod patient {
        pub use medproof_server::fhir::types::{Invitation, PatientToken, RedeemInvitation as ShownInvitation};
    }
    pub mod problem {
        pub use medproof_server::api::problem::Problem;
    }
    pub mod proof {
        pub use medproof_server::public::types::proof::{
            BucketView, BundleView, LogEntryView, ProofRequest, ProofView, StreamedEvent, Timeline, TimelineStep,
            TimelineUnit,
        };
    }
    pub mod recall {
        pub use medproof_server::recalls::types::{
            Impact, NewRestriction as NewMeasure, RecordedRestriction as TakenMeasure, RestrictedLot as MeasuredLot,
            RestrictedProduct as MeasuredProduct, RestrictionAction as Measure, Restrictions as Measures,
        };
    }
    pub mod recorded {
        pub use medproof_server::events::types::Recorded;
    }
    pub mod report {
        pub use medproof_server::public::types::report::{Report, SubmissionReceipt as HandedIn, WarningSign as Sign};
    }
    pub mod stock {
        pub use medproof_server::inventory::types::stock::{OwnStock, Statistics as Figures, StockRow};
    }
    pub mod trade {
        pub use medproof_server::trade::types::{
            Delivery, NewTradeStep as NewStep, RecordedStep as TakenStep, Step, TradeDocument as KeptDocument,
            TradeStep, Trades,
        };
    }
    pub mod verification {
        pub use medproof_server::public::types::verification::{
            Connectivity, Verification, VerificationData as Verified,
        };
    }
}
pub mod demo {
    pub use medproof_demo::{AUTHORITY, HOSPITAL, create, create_at, open};
    pub mod outcomes {
        pub use medproof_demo::outcomes::{Outcome, outcomes, verdict};
    }
    pub mod patients {
        pub use medproof_demo::patients::{enter, loose};
    }
    pub mod region {
        pub use medproof_demo::region::{
            MAX_MEDICINES as MOST_MEDICINES, Medicine, Party, SEED, SeededRng as Dice, genesis, gln, gtin, key,
            medicines, parties, sscc,
        };
    }
    pub mod year {
        pub use medproof_demo::year::{Batch, Scale, Year};
    }
}
pub mod http {
    pub use medproof_server::http::{
        AppState, IdempotencyStore as Replay, Pages, RequestDigest as Call, Shared, guarded, path_segment,
    };
    pub mod android_app {
        pub use medproof_server::http::android_app::AndroidApp;
    }
    pub mod body {
        pub use medproof_server::http::body::{Digest, MEMORY_BYTES, MemoryBudget as Memory, OPEN_MEMORY_BYTES, read};
    }
    pub mod gate {
        pub use medproof_server::http::middleware::{
            AuthMiddleware as Gate, Directory, MAX_CONCURRENT_REQUESTS as MOST_RUNNING, Origin, RequestId, pass,
        };
    }
    pub mod limits {
        pub use medproof_server::http::limits::{Key, Limits, Quotas};
    }
    pub mod metrics {
        pub use medproof_server::http::metrics::{Gauge, Metrics};
    }
    pub mod openapi {
        pub use medproof_server::http::openapi::document;
    }
    pub mod pages {
        pub use medproof_server::http::pages::Pages;
    }
    pub mod server {
        pub use medproof_server::http::server::{RunningServer as Serving, serve};
    }
}
pub mod ledger {
    pub mod anchors {
        pub use medproof_ledger::anchors::{Anchors, end, stored};
    }
    pub mod archive {
        pub use medproof_ledger::archive::Archive;
    }
    pub mod author {
        pub use medproof_ledger::author::{APPROVED_LANES, Author, DOCUMENT_LANES, EventSequence as Numbered, Intent};
    }
    pub mod block {
        pub use medproof_ledger::block::{MAX_BLOCK_BYTES, MAX_BLOCK_EVENTS, join, join_bytes, split};
    }
    pub mod bundles {
        pub use medproof_ledger::bundles::{bundle, item_path, seller};
    }
    pub mod chain {
        pub use medproof_ledger::chain::{Ledger, begin, chain_id, signing_set, standing, tip};
    }
    pub mod clock {
        pub use medproof_basics::clock::{Clock, day_of, format_day as written_day, format_time as written};
    }
    pub mod config {
        pub use medproof_basics::config::{
            Api, Config, Consensus, Login, Member, Objects, Postgres, Quotas, Records, Seconds, ServerRole, Store,
            Timeouts, Witness,
        };
    }
    pub mod copies {
        pub use medproof_ledger::backup::{create as make, record_time as note};
    }
    pub mod folder {
        pub use medproof_basics::folder::{
            Folder, Scratch, read, read_private, read_toml, write_once, write_private, write_public,
        };
    }
    pub mod genesis_file {
        pub use medproof_ledger::genesis_file::{
            FirstValidator, GenesisFile, MemberEntry, Role, first_anchor, first_state, stored,
        };
    }
    pub mod index {
        pub use medproof_ledger::index::{Index, ItemRow, Opening, Standing, Stock, Whereabouts};
    }
    pub mod items {
        pub use medproof_ledger::items::{
            Canonical, ResolvedItems as Named, Subject, UnitAndSalt, affected_by as of, resolve as name, unit_item,
            unit_to_pack, without_salts,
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
        pub use medproof_ledger::network_file::{NetworkFile, NodeEntry};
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
        pub use medproof_ledger::objects::Objects;
        pub mod backup {
            pub use medproof_ledger::objects::backup::{fetch, require_free, send};
        }
    }
    pub mod pool {
        pub use medproof_ledger::pool::{Bundle, Outcome, Pool, Receipt};
    }
    pub mod postgres {
        pub use medproof_ledger::postgres::{Database, Writer};
    }
    pub mod proofs {
        pub use medproof_ledger::proofs::{bucket, keys_for_scan as questions, prove, update};
    }
    pub mod rows {
        pub use medproof_basics::rows::{Change, Pair, Rows};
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
                Access, Caller, Endpoint, Purpose, Rate, Staff, TOKEN_QUERY_PARAMS as CARRIES_TOKEN_IN_QUERY, Verb,
                role_name as page_role,
            },
            http::{ENDPOINTS as TABLE, endpoints_at as rows, find_endpoint as find, render_access_page as render},
        };
    }
    pub mod accounts {
        pub use medproof_server::auth::service::accounts::Accounts;
        pub mod openid {
            pub use medproof_server::auth::service::accounts::openid::OpenId;
        }
    }
    pub mod approval {
        pub use medproof_server::members::service::approval::{
            ApprovalProgress as Standing, DecodedRequest as Asked, Request, unsigned, validators_view,
        };
    }
    pub mod audit {
        pub use medproof_server::audit::service::{
            Audit, Decision, Entry, Head, MAX_EXPORT, Verified, VerifyError, verify,
        };
    }
    pub mod capture {
        pub use medproof_server::epcis::service::capture::{
            AnchoringProof as Anchored, CaptureRequest, CapturedEvent as Kept, Captures, EventOutcome as Done, Job,
            VerifiedAnchoring as Shown, error_view as fault_view, event_key, find_job, limits,
            list_event_keys as places, load_event as kept,
        };
    }
    pub mod documents {
        pub use medproof_ledger::documents::{find, remove as forget, store as keep};
    }
    pub mod export {
        pub use medproof_server::medicines::service::export::{Export, Table};
    }
    pub mod house {
        pub use medproof_server::inventory::service::Inventory as House;
    }
    pub mod import {
        pub use medproof_server::medicines::service::import::{
            Count, ListPart as Part, Plan, RowOutcome as Fate, RowPreview as Outcome, Step, parts,
            to_node_error as fault, view,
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
            ItemGuard as Held, Outbox, QueuedEvent as Waiting, items, refusal,
        };
    }
    pub mod parties {
        pub use medproof_server::trade::service::parties::TradeIndex as Parties;
    }
    pub mod records {
        pub use medproof_records::{
            AccessAction as Deed, AccessContext as By, AccessLogEntry as Access, Batch, Bundle, DispensedPack as Given,
            Id, Invitation, Kind, PAGE_PARAMETER as LINKED, Paging as Part, Parameter, PendingCommitment as Due,
            Records, Resource, Search, SearchResults as Found, SearchValue as Sought, SortOrder as Order,
            StoredResource as Kept, WriteResult as Written, codes, parse_etag as version_in,
            rewrite_references as with_references,
        };
    }
    pub mod role {
        pub use medproof_server::events::service::role::{allowed, is_regulator as is_office, named_or_allowed};
    }
    pub mod sent {
        pub use medproof_server::events::service::in_flight::InFlightEvents as Sent;
    }
    pub mod services {
        pub use medproof_server::services::Services;
    }
    pub mod subscriptions {
        pub use medproof_server::epcis::service::subscriptions::{
            Schedule, SubscribedQuery as Followed, Subscription, SubscriptionCursor as Place, Subscriptions,
            Trigger as When,
        };
    }
    pub mod token {
        pub use medproof_server::auth::service::token::{
            Claims, Issuer, MAX_HOURS, Verifier, bearer, issuer, issuer_in,
        };
    }
    pub mod witnesses {
        pub use medproof_server::public::service::witnesses::Witnesses;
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
