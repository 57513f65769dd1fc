//! Every code with which the node refuses or fails, and its HTTP status.
//!
//! Decisions compare codes; their texts are for programs, and keys of the message catalogue. A new code is one line of the
//! table below. What the rules, lists, documents, scans, proofs and the store say has its code where it is decided.

use axum::http::StatusCode;
use medproof_core::{client::TrustError, encoding::DecodeError, log::LogError, scan::ScanError};
use medproof_epcis::{fault, mapping};
use medproof_lists::Code as ListCode;
use medproof_rules::Rule;
use medproof_store::StoreError;

macro_rules! codes {
    ($($name:ident = $text:literal => $status:ident,)*) => {
        /// Why something was refused, or failed.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        #[non_exhaustive]
        pub enum Code {
            $(#[doc = concat!("`", $text, "`")] $name,)*
            /// The ledger's rules refuse an event.
            Rule(Rule),
            /// A list of medicines, lots or packs.
            List(ListCode),
            /// An EPCIS document.
            Epcis(&'static str),
            /// An EPCIS document that is too large.
            EpcisLimit(&'static str),
            /// A scan.
            Scan(ScanError),
            /// Other bytes that somebody sent, such as a proof.
            Trust(&'static str),
            /// The store.
            Store(&'static str),
            /// A server that holds a part of the store.
            Away(&'static str),
        }

        impl Code {
            /// The stable text.
            pub const fn as_str(self) -> &'static str {
                match self {
                    $(Self::$name => $text,)*
                    Self::Rule(rule) => rule.code(),
                    Self::List(code) => code.as_str(),
                    Self::Scan(error) => error.code(),
                    Self::Epcis(text) | Self::EpcisLimit(text) => text,
                    Self::Trust(text) | Self::Store(text) | Self::Away(text) => text,
                }
            }

            /// The HTTP status. Bad input is 400, 413, 415 or 422; not allowed 401, 403 or 429; not found 404; a conflict with
            /// what the ledger has 409; and what the node could not do 5xx.
            pub const fn status(self) -> StatusCode {
                match self {
                    $(Self::$name => StatusCode::$status,)*
                    Self::Rule(rule) => of_rule(rule),
                    Self::List(code) => of_list(code),
                    Self::Epcis(_) | Self::Scan(_) | Self::Trust(_) => StatusCode::BAD_REQUEST,
                    Self::EpcisLimit(_) => StatusCode::PAYLOAD_TOO_LARGE,
                    Self::Store(_) => StatusCode::INTERNAL_SERVER_ERROR,
                    Self::Away(_) => StatusCode::SERVICE_UNAVAILABLE,
                }
            }

            /// The code with this text, which another node or version may have written: the node's own, a rule's or a list's.
            pub fn find(text: &str) -> Option<Self> {
                let own = [$(Self::$name,)*].into_iter().find(|code| code.as_str() == text);
                own.or_else(|| Rule::find(text).map(Self::Rule)).or_else(|| ListCode::find(text).map(Self::List))
            }
        }
    };
}

codes! {
    AccessLimit = "access.limit" => TOO_MANY_REQUESTS,
    AccessLimitKeys = "access.limit-keys" => TOO_MANY_REQUESTS,
    AccessLogin = "access.login" => FORBIDDEN,
    AccessLoginAccount = "access.login-account" => FORBIDDEN,
    AccessLoginOver = "access.login-over" => BAD_REQUEST,
    AccessLoginService = "access.login-service" => BAD_GATEWAY,
    AccessLoginSubject = "access.login-subject" => FORBIDDEN,
    AccessLoginWait = "access.login-wait" => TOO_MANY_REQUESTS,
    AccessLoopback = "access.loopback" => FORBIDDEN,
    AccessMemberOther = "access.member-other" => FORBIDDEN,
    AccessMemberRole = "access.member-role" => FORBIDDEN,
    AccessOwnEmergency = "access.own-emergency" => FORBIDDEN,
    AccessPurpose = "access.purpose" => FORBIDDEN,
    AccessStaffRole = "access.staff-role" => FORBIDDEN,
    AccessToken = "access.token" => UNAUTHORIZED,
    AccountKeyName = "account.key-name" => BAD_REQUEST,
    AccountKeyStaff = "account.key-staff" => BAD_REQUEST,
    AccountKeyTaken = "account.key-taken" => CONFLICT,
    AccountName = "account.name" => BAD_REQUEST,
    AccountPassword = "account.password" => BAD_REQUEST,
    AccountStaff = "account.staff" => BAD_REQUEST,
    AccountTaken = "account.taken" => CONFLICT,
    ApprovalChain = "approval.chain" => BAD_REQUEST,
    ApprovalDiffers = "approval.differs" => BAD_REQUEST,
    ApprovalLate = "approval.late" => CONFLICT,
    ApprovalNotNeeded = "approval.not-needed" => BAD_REQUEST,
    ApprovalOtherKey = "approval.other-key" => BAD_REQUEST,
    ApprovalOutdated = "approval.outdated" => CONFLICT,
    ApprovalParameters = "approval.parameters" => BAD_REQUEST,
    ApprovalShort = "approval.short" => BAD_REQUEST,
    ApprovalSignature = "approval.signature" => BAD_REQUEST,
    ApprovalSilent = "approval.silent" => BAD_REQUEST,
    ApprovalUnreadable = "approval.unreadable" => BAD_REQUEST,
    AuditFormat = "audit.format" => INTERNAL_SERVER_ERROR,
    AuditHash = "audit.hash" => INTERNAL_SERVER_ERROR,
    AuditLine = "audit.line" => INTERNAL_SERVER_ERROR,
    CliAnchor = "cli.anchor" => INTERNAL_SERVER_ERROR,
    CliAnswer = "cli.answer" => INTERNAL_SERVER_ERROR,
    CliArguments = "cli.arguments" => INTERNAL_SERVER_ERROR,
    CliBackupFailed = "cli.backup.failed" => INTERNAL_SERVER_ERROR,
    CliCancelled = "cli.cancelled" => INTERNAL_SERVER_ERROR,
    CliClock = "cli.clock" => INTERNAL_SERVER_ERROR,
    CliClockShift = "cli.clock-shift" => INTERNAL_SERVER_ERROR,
    CliDeliveryNobody = "cli.delivery.nobody" => INTERNAL_SERVER_ERROR,
    CliDisk = "cli.disk" => INTERNAL_SERVER_ERROR,
    CliDoctorFuture = "cli.doctor.future" => INTERNAL_SERVER_ERROR,
    CliDoctorLoopback = "cli.doctor.loopback" => INTERNAL_SERVER_ERROR,
    CliDoctorNoPeers = "cli.doctor.no-peers" => INTERNAL_SERVER_ERROR,
    CliDoctorOwnAddress = "cli.doctor.own-address" => INTERNAL_SERVER_ERROR,
    CliDoctorTurnedAway = "cli.doctor.turned-away" => INTERNAL_SERVER_ERROR,
    CliDoctorUnreachable = "cli.doctor.unreachable" => INTERNAL_SERVER_ERROR,
    CliExists = "cli.exists" => INTERNAL_SERVER_ERROR,
    CliImportNotConfirmed = "cli.import.not-confirmed" => INTERNAL_SERVER_ERROR,
    CliJoinAbsent = "cli.join.absent" => INTERNAL_SERVER_ERROR,
    CliJoinAddress = "cli.join.address" => INTERNAL_SERVER_ERROR,
    CliJoinAddressTaken = "cli.join.address-taken" => INTERNAL_SERVER_ERROR,
    CliJoinFounded = "cli.join.founded" => INTERNAL_SERVER_ERROR,
    CliJoinFounder = "cli.join.founder" => INTERNAL_SERVER_ERROR,
    CliJoinIncomplete = "cli.join.incomplete" => INTERNAL_SERVER_ERROR,
    CliJoinName = "cli.join.name" => INTERNAL_SERVER_ERROR,
    CliJoinNoFile = "cli.join.no-file" => INTERNAL_SERVER_ERROR,
    CliJoinOtherChain = "cli.join.other-chain" => INTERNAL_SERVER_ERROR,
    CliLanCertificate = "cli.lan.certificate" => INTERNAL_SERVER_ERROR,
    CliLanNone = "cli.lan.none" => INTERNAL_SERVER_ERROR,
    CliNoCodes = "cli.no-codes" => INTERNAL_SERVER_ERROR,
    CliNoNode = "cli.no-node" => INTERNAL_SERVER_ERROR,
    CliNotRunning = "cli.not-running" => INTERNAL_SERVER_ERROR,
    CliNotSet = "cli.not-set" => INTERNAL_SERVER_ERROR,
    CliOnePack = "cli.one-pack" => INTERNAL_SERVER_ERROR,
    CliOutput = "cli.output" => INTERNAL_SERVER_ERROR,
    CliPatientNoPack = "cli.patient.no-pack" => INTERNAL_SERVER_ERROR,
    CliPatientNotEntered = "cli.patient.not-entered" => INTERNAL_SERVER_ERROR,
    CliPatientNotGiven = "cli.patient.not-given" => INTERNAL_SERVER_ERROR,
    CliPostgresReader = "cli.postgres.reader" => INTERNAL_SERVER_ERROR,
    CliRecordAbsent = "cli.record.absent" => INTERNAL_SERVER_ERROR,
    CliRecordOther = "cli.record.other" => INTERNAL_SERVER_ERROR,
    CliRecordProof = "cli.record.proof" => INTERNAL_SERVER_ERROR,
    CliRunning = "cli.running" => INTERNAL_SERVER_ERROR,
    CliRuntime = "cli.runtime" => INTERNAL_SERVER_ERROR,
    CliScenarioOther = "cli.scenario.other" => INTERNAL_SERVER_ERROR,
    CliTestnetNode = "cli.testnet.node" => INTERNAL_SERVER_ERROR,
    CliTestnetOrder = "cli.testnet.order" => INTERNAL_SERVER_ERROR,
    CliTestnetOther = "cli.testnet.other" => INTERNAL_SERVER_ERROR,
    CliUnreachable = "cli.unreachable" => INTERNAL_SERVER_ERROR,
    CliValidatorAbsent = "cli.validator.absent" => INTERNAL_SERVER_ERROR,
    CliValidatorInForce = "cli.validator.in-force" => INTERNAL_SERVER_ERROR,
    IdentifierScanAmbiguous = "identifier.scan.ambiguous" => BAD_REQUEST,
    IdentifierTyped = "identifier.typed" => NOT_FOUND,
    NodeAnchoredBroken = "node.anchored.broken" => INTERNAL_SERVER_ERROR,
    NodeAnchoredOtherEvent = "node.anchored.other-event" => INTERNAL_SERVER_ERROR,
    NodeAudit = "node.audit" => INTERNAL_SERVER_ERROR,
    NodeBlock = "node.block" => INTERNAL_SERVER_ERROR,
    NodeBusy = "node.busy" => SERVICE_UNAVAILABLE,
    NodeCaptureBlock = "node.capture.block" => INTERNAL_SERVER_ERROR,
    NodeCaptureCrashed = "node.capture.crashed" => INTERNAL_SERVER_ERROR,
    NodeClock = "node.clock" => SERVICE_UNAVAILABLE,
    NodeConsensus = "node.consensus" => INTERNAL_SERVER_ERROR,
    NodeDemoCode = "node.demo.code" => INTERNAL_SERVER_ERROR,
    NodeDemoOutcome = "node.demo.outcome" => INTERNAL_SERVER_ERROR,
    NodeEvent = "node.event" => BAD_REQUEST,
    NodeFile = "node.file" => INTERNAL_SERVER_ERROR,
    NodeFileContents = "node.file.contents" => INTERNAL_SERVER_ERROR,
    NodeGenesis = "node.genesis" => INTERNAL_SERVER_ERROR,
    NodeGenesisHex = "node.genesis.hex" => INTERNAL_SERVER_ERROR,
    NodeHttpListen = "node.http.listen" => INTERNAL_SERVER_ERROR,
    NodeHttpPlain = "node.http.plain" => INTERNAL_SERVER_ERROR,
    NodeIndex = "node.index" => INTERNAL_SERVER_ERROR,
    NodeInitExists = "node.init.exists" => INTERNAL_SERVER_ERROR,
    NodeItemNotSent = "node.item.not-sent" => BAD_REQUEST,
    NodeItemTwice = "node.item.twice" => BAD_REQUEST,
    NodeKeyExists = "node.key.exists" => INTERNAL_SERVER_ERROR,
    NodeKeyMode = "node.key.mode" => INTERNAL_SERVER_ERROR,
    NodeKeyOwner = "node.key.owner" => INTERNAL_SERVER_ERROR,
    NodeMemberGln = "node.member.gln" => NOT_FOUND,
    NodeMemberLane = "node.member.lane" => INTERNAL_SERVER_ERROR,
    NodeMemberNoKey = "node.member.no-key" => FORBIDDEN,
    NodeNotReady = "node.not-ready" => SERVICE_UNAVAILABLE,
    NodeObjects = "node.objects" => SERVICE_UNAVAILABLE,
    NodeObjectsAbsent = "node.objects.absent" => SERVICE_UNAVAILABLE,
    NodeObjectsCredentials = "node.objects.credentials" => INTERNAL_SERVER_ERROR,
    NodeObjectsDiffers = "node.objects.differs" => SERVICE_UNAVAILABLE,
    NodeObjectsOverwrites = "node.objects.overwrites" => SERVICE_UNAVAILABLE,
    NodeObjectsSealed = "node.objects.sealed" => SERVICE_UNAVAILABLE,
    NodeObjectsTaken = "node.objects.taken" => INTERNAL_SERVER_ERROR,
    NodeObjectsUrl = "node.objects.url" => INTERNAL_SERVER_ERROR,
    NodeOutboxAside = "node.outbox.aside" => CONFLICT,
    NodeOutboxWaiting = "node.outbox.waiting" => CONFLICT,
    NodePostgres = "node.postgres" => SERVICE_UNAVAILABLE,
    NodePostgresBehind = "node.postgres.behind" => SERVICE_UNAVAILABLE,
    NodePostgresDiffers = "node.postgres.differs" => SERVICE_UNAVAILABLE,
    NodePostgresOther = "node.postgres.other" => SERVICE_UNAVAILABLE,
    NodeOutdated = "node.outdated" => SERVICE_UNAVAILABLE,
    NodeQuorum = "node.quorum" => SERVICE_UNAVAILABLE,
    NodeRandom = "node.random" => INTERNAL_SERVER_ERROR,
    NodeRulesNewer = "node.rules-newer" => INTERNAL_SERVER_ERROR,
    NodeSigningBehind = "node.signing.behind" => INTERNAL_SERVER_ERROR,
    NodeSigningContradiction = "node.signing.contradiction" => INTERNAL_SERVER_ERROR,
    NodeSigningCopied = "node.signing.copied" => INTERNAL_SERVER_ERROR,
    NodeSigningForeign = "node.signing.foreign" => INTERNAL_SERVER_ERROR,
    NodeSigningInUse = "node.signing.in-use" => INTERNAL_SERVER_ERROR,
    NodeSigningLog = "node.signing.log" => INTERNAL_SERVER_ERROR,
    NodeSigningLost = "node.signing.lost" => INTERNAL_SERVER_ERROR,
    NodeSigningSpent = "node.signing.spent" => INTERNAL_SERVER_ERROR,
    NodeSigningUnreadable = "node.signing.unreadable" => INTERNAL_SERVER_ERROR,
    NodeSlow = "node.slow" => SERVICE_UNAVAILABLE,
    NodeState = "node.state" => INTERNAL_SERVER_ERROR,
    NodeStopped = "node.stopped" => SERVICE_UNAVAILABLE,
    NodeStore = "node.store" => INTERNAL_SERVER_ERROR,
    NodeUndoAmbiguous = "node.undo.ambiguous" => CONFLICT,
    NodeUndoOldRules = "node.undo.old-rules" => CONFLICT,
    NodeUndoSingle = "node.undo.single" => CONFLICT,
    NodeUndoUnknown = "node.undo.unknown" => NOT_FOUND,
    NodeWitnessAhead = "node.witness.ahead" => INTERNAL_SERVER_ERROR,
    NodeWitnessConfig = "node.witness.config" => INTERNAL_SERVER_ERROR,
    NodeWitnessFailed = "node.witness.failed" => INTERNAL_SERVER_ERROR,
    NodeWitnessOtherLog = "node.witness.other-log" => INTERNAL_SERVER_ERROR,
    NodeWitnessSignature = "node.witness.signature" => INTERNAL_SERVER_ERROR,
    ProofBucket = "proof.bucket" => UNPROCESSABLE_ENTITY,
    ProofBucketSize = "proof.bucket-size" => UNPROCESSABLE_ENTITY,
    ProofKeys = "proof.keys" => BAD_REQUEST,
    ProofNoBlock = "proof.no-block" => SERVICE_UNAVAILABLE,
    ProofSize = "proof.size" => INTERNAL_SERVER_ERROR,
    RecordDamaged = "record.damaged" => INTERNAL_SERVER_ERROR,
    RecordElement = "record.element" => BAD_REQUEST,
    RecordElementSize = "record.element-size" => BAD_REQUEST,
    RecordErased = "record.erased" => GONE,
    RecordField = "record.field" => BAD_REQUEST,
    RecordFields = "record.fields" => BAD_REQUEST,
    RecordIdentifier = "record.identifier" => CONFLICT,
    RecordInvitation = "record.invitation" => FORBIDDEN,
    RecordJson = "record.json" => BAD_REQUEST,
    RecordNotCommitted = "record.not-committed" => NOT_FOUND,
    RecordPatient = "record.patient" => BAD_REQUEST,
    RecordRetention = "record.retention" => CONFLICT,
    RecordSealed = "record.sealed" => SERVICE_UNAVAILABLE,
    RecordSeveral = "record.several" => PRECONDITION_FAILED,
    RecordVersion = "record.version" => PRECONDITION_FAILED,
    RequestAmount = "request.amount" => CONFLICT,
    RequestBody = "request.body" => BAD_REQUEST,
    RequestBroken = "request.broken" => BAD_REQUEST,
    RequestCharacter = "request.character" => BAD_REQUEST,
    RequestCompressed = "request.compressed" => UNSUPPORTED_MEDIA_TYPE,
    RequestEventId = "request.event-id" => CONFLICT,
    RequestItemLeftOut = "request.item-left-out" => CONFLICT,
    RequestKey = "request.key" => BAD_REQUEST,
    RequestKeyInUse = "request.key-in-use" => CONFLICT,
    RequestKeyReused = "request.key-reused" => UNPROCESSABLE_ENTITY,
    RequestLastKey = "request.last-key" => CONFLICT,
    RequestMediaType = "request.media-type" => UNSUPPORTED_MEDIA_TYPE,
    RequestMethod = "request.method" => METHOD_NOT_ALLOWED,
    RequestNotAcceptable = "request.not-acceptable" => NOT_ACCEPTABLE,
    RequestNotFound = "request.not-found" => NOT_FOUND,
    RequestPacksOnly = "request.packs-only" => BAD_REQUEST,
    RequestParameter = "request.parameter" => BAD_REQUEST,
    RequestPath = "request.path" => NOT_FOUND,
    RequestQueryTaken = "request.query-taken" => CONFLICT,
    RequestSchedule = "request.schedule" => BAD_REQUEST,
    RequestSlow = "request.slow" => REQUEST_TIMEOUT,
    RequestTooLarge = "request.too-large" => PAYLOAD_TOO_LARGE,
    RequestUnknownParameter = "request.unknown-parameter" => BAD_REQUEST,
    RequestWebhook = "request.webhook" => BAD_REQUEST,
    ScanAmbiguous = "scan.ambiguous" => BAD_REQUEST,
    ScanUnreadable = "scan.unreadable" => BAD_REQUEST,
    TokenAlgorithm = "token.algorithm" => UNAUTHORIZED,
    TokenAudience = "token.audience" => UNAUTHORIZED,
    TokenEarly = "token.early" => UNAUTHORIZED,
    TokenExpired = "token.expired" => UNAUTHORIZED,
    TokenHours = "token.hours" => UNAUTHORIZED,
    TokenInQuery = "token.in-query" => BAD_REQUEST,
    TokenIssuer = "token.issuer" => UNAUTHORIZED,
    TokenKey = "token.key" => UNAUTHORIZED,
    TokenMalformed = "token.malformed" => UNAUTHORIZED,
    TokenRevoked = "token.revoked" => UNAUTHORIZED,
    TokenSignature = "token.signature" => UNAUTHORIZED,
}

const fn of_rule(rule: Rule) -> StatusCode {
    match rule {
        Rule::EventBody | Rule::EventChain | Rule::EventKind | Rule::EventSignature => StatusCode::BAD_REQUEST,
        Rule::EventKey
        | Rule::EventMember
        | Rule::EventRole
        | Rule::EventSender
        | Rule::EventSuspended
        | Rule::HoldAuthority
        | Rule::HolderOther
        | Rule::IssuerOther
        | Rule::RegulatorOnly => StatusCode::FORBIDDEN,
        Rule::KeyAbsent
        | Rule::LotAbsent
        | Rule::MemberAbsent
        | Rule::PackAbsent
        | Rule::ProductAbsent
        | Rule::UnitAbsent => StatusCode::NOT_FOUND,
        _ => StatusCode::CONFLICT,
    }
}

const fn of_list(code: ListCode) -> StatusCode {
    match code {
        ListCode::Complex | ListCode::Large => StatusCode::PAYLOAD_TOO_LARGE,
        ListCode::Refused => StatusCode::CONFLICT,
        ListCode::Write => StatusCode::INTERNAL_SERVER_ERROR,
        _ => StatusCode::BAD_REQUEST,
    }
}

impl From<Rule> for Code {
    fn from(rule: Rule) -> Self {
        Self::Rule(rule)
    }
}

impl From<ListCode> for Code {
    fn from(code: ListCode) -> Self {
        Self::List(code)
    }
}

impl From<fault::Rule> for Code {
    fn from(rule: fault::Rule) -> Self {
        match rule {
            fault::Rule::Size | fault::Rule::Count | fault::Rule::Expansion => Self::EpcisLimit(rule.code()),
            _ => Self::Epcis(rule.code()),
        }
    }
}

impl From<mapping::Reason> for Code {
    fn from(reason: mapping::Reason) -> Self {
        Self::Epcis(reason.code())
    }
}

impl From<ScanError> for Code {
    fn from(error: ScanError) -> Self {
        Self::Scan(error)
    }
}

impl From<DecodeError> for Code {
    fn from(error: DecodeError) -> Self {
        Self::Trust(error.code())
    }
}

impl From<TrustError> for Code {
    fn from(error: TrustError) -> Self {
        Self::Trust(error.code())
    }
}

impl From<LogError> for Code {
    fn from(error: LogError) -> Self {
        Self::Trust(error.code())
    }
}

impl From<&StoreError> for Code {
    fn from(error: &StoreError) -> Self {
        if matches!(error, StoreError::Away(_)) { Self::Away(error.code()) } else { Self::Store(error.code()) }
    }
}
