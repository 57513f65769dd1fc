//! The error codes of the node, each with its stable text and its category.
//!
//! The node compares [`Code`] values, not strings. The strings are for API clients and are the keys of the message
//! catalogue. To add a code, add a line to the table below. Errors from the ledger's rules, imported lists, EPCIS
//! documents, scans, proofs and the store have their codes defined in those modules.

use medproof_core::{client::TrustError, encoding::DecodeError, log::LogError, scan::ScanError};
use medproof_epcis::{error, mapping};
use medproof_lists::Code as ListCode;
use medproof_rules::Rule;
use medproof_store::StoreError;

/// The category of an error, independent of any protocol.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ErrorKind {
    /// The input is malformed.
    InvalidInput,
    /// The credentials are missing or invalid.
    Unauthenticated,
    /// The caller is not allowed to do this.
    PermissionDenied,
    /// The item does not exist.
    NotFound,
    /// The item exists, but does not support this operation.
    UnsupportedOperation,
    /// The result is not available in the requested format.
    UnsupportedOutput,
    /// The input did not arrive in time.
    InputTimeout,
    /// The current state does not allow this.
    Conflict,
    /// The item was erased.
    Gone,
    /// A condition that the caller set does not hold.
    PreconditionFailed,
    /// The input exceeds a size limit.
    TooLarge,
    /// The input is in an unsupported format.
    UnsupportedInput,
    /// The input is well-formed, but cannot be processed.
    Unprocessable,
    /// The caller has exceeded a quota.
    RateLimited,
    /// The node or a command failed.
    Internal,
    /// Another server gave an invalid response.
    Upstream,
    /// The node cannot do this now; a retry may succeed.
    Unavailable,
}

macro_rules! codes {
    ($($name:ident = $text:literal => $kind:ident,)*) => {
        /// The reason that a request was rejected or failed.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        #[non_exhaustive]
        pub enum Code {
            $(#[doc = concat!("`", $text, "`")] $name,)*
            /// The ledger's rules refuse an event.
            Rule(Rule),
            /// An error in a list of medicines, lots or packs.
            List(ListCode),
            /// An error in an EPCIS document.
            Epcis(&'static str),
            /// An EPCIS document exceeds a size limit.
            EpcisLimit(&'static str),
            /// An error in a scanned code.
            Scan(ScanError),
            /// An error in other untrusted input, such as a proof.
            Trust(&'static str),
            /// A store error.
            Store(&'static str),
            /// A remote server that holds part of the store is unavailable.
            Away(&'static str),
        }

        impl Code {
            /// Returns the stable code string.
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

            /// Returns the category, from which the server derives the HTTP status.
            pub const fn kind(self) -> ErrorKind {
                match self {
                    $(Self::$name => ErrorKind::$kind,)*
                    Self::Rule(rule) => rule_kind(rule),
                    Self::List(code) => list_kind(code),
                    Self::Epcis(_) | Self::Scan(_) | Self::Trust(_) => ErrorKind::InvalidInput,
                    Self::EpcisLimit(_) => ErrorKind::TooLarge,
                    Self::Store(_) => ErrorKind::Internal,
                    Self::Away(_) => ErrorKind::Unavailable,
                }
            }

            /// Looks up an error code by its string. The search covers the codes of the node, the ledger's rules and
            /// list imports. Returns `None` for an unknown string, which another node or version might send.
            pub fn find(text: &str) -> Option<Self> {
                let own = [$(Self::$name,)*].into_iter().find(|code| code.as_str() == text);
                own.or_else(|| Rule::find(text).map(Self::Rule)).or_else(|| ListCode::find(text).map(Self::List))
            }
        }
    };
}

codes! {
    AccessLimit = "access.limit" => RateLimited,
    AccessLimitKeys = "access.limit-keys" => RateLimited,
    AccessLogin = "access.login" => PermissionDenied,
    AccessLoginAccount = "access.login-account" => PermissionDenied,
    AccessLoginOver = "access.login-over" => InvalidInput,
    AccessLoginService = "access.login-service" => Upstream,
    AccessLoginSubject = "access.login-subject" => PermissionDenied,
    AccessLoginWait = "access.login-wait" => RateLimited,
    AccessCountersigner = "access.countersigner" => PermissionDenied,
    AccessLoopback = "access.loopback" => PermissionDenied,
    AccessMemberOther = "access.member-other" => PermissionDenied,
    AccessMemberRole = "access.member-role" => PermissionDenied,
    AccessOwnEmergency = "access.own-emergency" => PermissionDenied,
    AccessPurpose = "access.purpose" => PermissionDenied,
    AccessStaffRole = "access.staff-role" => PermissionDenied,
    AccessToken = "access.token" => Unauthenticated,
    AccountKeyName = "account.key-name" => InvalidInput,
    AccountKeyStaff = "account.key-staff" => InvalidInput,
    AccountKeyTaken = "account.key-taken" => Conflict,
    AccountName = "account.name" => InvalidInput,
    AccountPassword = "account.password" => InvalidInput,
    AccountSetupCode = "account.setup-code" => PermissionDenied,
    AccountSetupDone = "account.setup-done" => Conflict,
    AccountStaff = "account.staff" => InvalidInput,
    AccountTaken = "account.taken" => Conflict,
    ApprovalChain = "approval.chain" => InvalidInput,
    ApprovalDiffers = "approval.differs" => InvalidInput,
    ApprovalLate = "approval.late" => Conflict,
    ApprovalNotNeeded = "approval.not-needed" => InvalidInput,
    ApprovalOtherKey = "approval.other-key" => InvalidInput,
    ApprovalOutdated = "approval.outdated" => Conflict,
    ApprovalParameters = "approval.parameters" => InvalidInput,
    ApprovalShort = "approval.short" => InvalidInput,
    ApprovalSignature = "approval.signature" => InvalidInput,
    ApprovalSilent = "approval.silent" => InvalidInput,
    ApprovalUnreadable = "approval.unreadable" => InvalidInput,
    AuditFormat = "audit.format" => Internal,
    AuditHash = "audit.hash" => Internal,
    AuditLine = "audit.line" => Internal,
    CliAnchor = "cli.anchor" => Internal,
    CliAnswer = "cli.answer" => Internal,
    CliArguments = "cli.arguments" => Internal,
    CliBackupFailed = "cli.backup.failed" => Internal,
    CliCancelled = "cli.cancelled" => Internal,
    CliClock = "cli.clock" => Internal,
    CliClockShift = "cli.clock-shift" => Internal,
    CliContractBuild = "cli.contract.build" => Internal,
    CliContractExists = "cli.contract.exists" => Internal,
    CliContractTests = "cli.contract.tests" => Internal,
    CliContractToolchain = "cli.contract.toolchain" => Internal,
    CliDeliveryNobody = "cli.delivery.nobody" => Internal,
    CliDisk = "cli.disk" => Internal,
    CliDoctorFuture = "cli.doctor.future" => Internal,
    CliDoctorLoopback = "cli.doctor.loopback" => Internal,
    CliDoctorNoPeers = "cli.doctor.no-peers" => Internal,
    CliDoctorOwnAddress = "cli.doctor.own-address" => Internal,
    CliDoctorTurnedAway = "cli.doctor.turned-away" => Internal,
    CliDoctorUnreachable = "cli.doctor.unreachable" => Internal,
    CliExists = "cli.exists" => Internal,
    CliImportNotConfirmed = "cli.import.not-confirmed" => Internal,
    CliJoinAbsent = "cli.join.absent" => Internal,
    CliJoinAddress = "cli.join.address" => Internal,
    CliJoinAddressTaken = "cli.join.address-taken" => Internal,
    CliJoinFounded = "cli.join.founded" => Internal,
    CliJoinFounder = "cli.join.founder" => Internal,
    CliJoinIncomplete = "cli.join.incomplete" => Internal,
    CliJoinName = "cli.join.name" => Internal,
    CliJoinNoFile = "cli.join.no-file" => Internal,
    CliJoinOtherChain = "cli.join.other-chain" => Internal,
    CliPeerInvalid = "cli.peer.invalid" => Internal,
    CliPeerUnknown = "cli.peer.unknown" => Internal,
    CliPeerValidator = "cli.peer.validator" => Internal,
    CliLanCertificate = "cli.lan.certificate" => Internal,
    CliLanNone = "cli.lan.none" => Internal,
    CliNoCodes = "cli.no-codes" => Internal,
    CliNoDetails = "cli.no-details" => Internal,
    CliOneMedicine = "cli.one-medicine" => Internal,
    CliNoNode = "cli.no-node" => Internal,
    CliNotRunning = "cli.not-running" => Internal,
    CliNotSet = "cli.not-set" => Internal,
    CliOnePack = "cli.one-pack" => Internal,
    CliOutput = "cli.output" => Internal,
    CliPatientNoPack = "cli.patient.no-pack" => Internal,
    CliPatientNotEntered = "cli.patient.not-entered" => Internal,
    CliPatientNotGiven = "cli.patient.not-given" => Internal,
    CliPostgresReader = "cli.postgres.reader" => Internal,
    CliRecordAbsent = "cli.record.absent" => Internal,
    CliRecordOther = "cli.record.other" => Internal,
    CliRecordProof = "cli.record.proof" => Internal,
    CliRunning = "cli.running" => Internal,
    CliRuntime = "cli.runtime" => Internal,
    CliScenarioOther = "cli.scenario.other" => Internal,
    CliTestnetNode = "cli.testnet.node" => Internal,
    CliTestnetOrder = "cli.testnet.order" => Internal,
    CliTestnetOther = "cli.testnet.other" => Internal,
    CliUnreachable = "cli.unreachable" => Internal,
    CliValidatorAbsent = "cli.validator.absent" => Internal,
    CliValidatorInForce = "cli.validator.in-force" => Internal,
    IdentifierScanAmbiguous = "identifier.scan.ambiguous" => InvalidInput,
    IdentifierTyped = "identifier.typed" => NotFound,
    NodeAnchorExpiry = "node.anchor.expiry" => Internal,
    NodeAnchorOfPages = "node.anchor.of-pages" => Internal,
    NodeAnchoredBroken = "node.anchored.broken" => Internal,
    NodeAnchoredOtherEvent = "node.anchored.other-event" => Internal,
    NodeAudit = "node.audit" => Internal,
    NodeBackupEarlier = "node.backup.earlier" => Internal,
    NodeBackupEnded = "node.backup.ended" => Internal,
    NodeBackupFewer = "node.backup.fewer" => Internal,
    NodeBackupOld = "node.backup-old" => Internal,
    NodeBackupAbsent = "node.backup.absent" => Internal,
    NodeBackupChain = "node.backup.chain" => Internal,
    NodeBackupCopy = "node.backup.copy" => Internal,
    NodeBackupCredentials = "node.backup.credentials" => Internal,
    NodeBackupDamaged = "node.backup.damaged" => Internal,
    NodeBackupDemo = "node.backup.demo" => Internal,
    NodeBackupDetached = "node.backup.detached" => Internal,
    NodeBackupFailing = "node.backup.failing" => Internal,
    NodeBackupForeign = "node.backup.foreign" => Internal,
    NodeBackupIncomplete = "node.backup.incomplete" => Internal,
    NodeBackupLinks = "node.backup.links" => Internal,
    NodeBackupLocked = "node.backup.locked" => Internal,
    NodeBackupPaused = "node.backup.paused" => Unavailable,
    NodeBackupUnconfirmed = "node.backup.unconfirmed" => Unavailable,
    NodeBackupOff = "node.backup.off" => Internal,
    NodeBackupReplaced = "node.backup.replaced" => Internal,
    NodeBackupTaken = "node.backup.taken" => Internal,
    NodeBackupTogether = "node.backup.together" => Internal,
    NodeBackupUnreachable = "node.backup.unreachable" => Internal,
    NodeBlock = "node.block" => Internal,
    NodeBusy = "node.busy" => Unavailable,
    NodeCaptureBlock = "node.capture.block" => Internal,
    NodeCaptureCrashed = "node.capture.crashed" => Internal,
    NodeCaptureUnapplied = "node.capture.unapplied" => Conflict,
    NodeCertificateExpiry = "node.certificate.expiry" => Internal,
    NodeCertificateReload = "node.certificate.reload" => Internal,
    NodeChainAhead = "node.chain-ahead" => Unavailable,
    NodeClock = "node.clock" => Unavailable,
    NodeClockJumped = "node.clock.jumped" => Internal,
    NodeClockUnconfirmed = "node.clock.unconfirmed" => Unavailable,
    NodeConsensus = "node.consensus" => Internal,
    NodeContractAlert = "node.contract.alert" => Conflict,
    NodeContractInForce = "node.contract.in-force" => Conflict,
    NodeContractInvalid = "node.contract.invalid" => Unprocessable,
    NodeContractOldRules = "node.contract.old-rules" => Conflict,
    NodeContractOverride = "node.contract.override" => Conflict,
    NodeContractProposalAbsent = "node.contract.proposal-absent" => NotFound,
    NodeContractProposalDecided = "node.contract.proposal-decided" => Conflict,
    NodeDemoCode = "node.demo.code" => Internal,
    NodeDemoOutcome = "node.demo.outcome" => Internal,
    NodeEvent = "node.event" => InvalidInput,
    NodeFile = "node.file" => Internal,
    NodeFileContents = "node.file.contents" => Internal,
    NodeGenesis = "node.genesis" => Internal,
    NodeGenesisHex = "node.genesis.hex" => Internal,
    NodeGenesisMissing = "node.genesis-missing" => Internal,
    NodeHttpListen = "node.http.listen" => Internal,
    NodeHttpPlain = "node.http.plain" => Internal,
    NodeIndex = "node.index" => Internal,
    NodeInitExists = "node.init.exists" => Internal,
    NodeItemNotSent = "node.item.not-sent" => InvalidInput,
    NodeItemTwice = "node.item.twice" => InvalidInput,
    NodeKeyExists = "node.key.exists" => Internal,
    NodeKeyMode = "node.key.mode" => Internal,
    NodeKeyOwner = "node.key.owner" => Internal,
    NodeKitShared = "node.kit.shared" => Internal,
    NodeErasureRunning = "node.erasure-running" => Internal,
    NodeLogLost = "node.log-lost" => Internal,
    NodeKitCode = "node.kit.code" => Internal,
    NodeKitFormat = "node.kit.format" => Internal,
    NodeKitOutdated = "node.kit.outdated" => Internal,
    NodeKitSealed = "node.kit.sealed" => Internal,
    NodeKitStale = "node.kit.stale" => Internal,
    NodeKitTaken = "node.kit.taken" => Internal,
    NodeMemberGln = "node.member.gln" => NotFound,
    NodeMemberLane = "node.member.lane" => Internal,
    NodeMemberNoKey = "node.member.no-key" => PermissionDenied,
    NodeMemory = "node.memory" => Unavailable,
    NodeNotReady = "node.not-ready" => Unavailable,
    NodeNoticeExists = "node.notice.exists" => Conflict,
    NodeNoticeRecalled = "node.notice.recalled" => Conflict,
    NodeObjects = "node.objects" => Unavailable,
    NodeObjectsAbsent = "node.objects.absent" => Unavailable,
    NodeObjectsCredentials = "node.objects.credentials" => Internal,
    NodeObjectsDiffers = "node.objects.differs" => Unavailable,
    NodeObjectsInconsistent = "node.objects.inconsistent" => Unavailable,
    NodeObjectsOverwrites = "node.objects.overwrites" => Unavailable,
    NodeObjectsSealed = "node.objects.sealed" => Unavailable,
    NodeObjectsTaken = "node.objects.taken" => Internal,
    NodeObjectsUrl = "node.objects.url" => Internal,
    NodeOutboxAside = "node.outbox.aside" => Conflict,
    NodeOutboxWaiting = "node.outbox.waiting" => Conflict,
    NodePatientUnknown = "node.patient-unknown" => Conflict,
    NodePostgres = "node.postgres" => Unavailable,
    NodePostgresBehind = "node.postgres.behind" => Unavailable,
    NodePostgresDiffers = "node.postgres.differs" => Unavailable,
    NodePostgresHosts = "node.postgres.hosts" => Internal,
    NodePostgresOther = "node.postgres.other" => Unavailable,
    NodePostgresPrivilege = "node.postgres.privilege" => Unavailable,
    NodePostgresRole = "node.postgres.role" => Unavailable,
    NodeOutdated = "node.outdated" => Unavailable,
    NodePaperKeyAbsent = "node.paper-key.absent" => Internal,
    NodePaperKeyExists = "node.paper-key.exists" => Internal,
    NodePaperKeyLength = "node.paper-key.length" => Internal,
    NodePaperKeyRecalls = "node.paper-key.recalls" => Internal,
    NodePaperKeyShared = "node.paper-key.shared" => Internal,
    NodePaperKeyUnsigned = "node.paper-key.unsigned" => Internal,
    NodePaperKeyWrong = "node.paper-key.wrong" => Internal,
    NodePeerOneRoute = "node.peer.one-route" => Internal,
    NodeQuorum = "node.quorum" => Unavailable,
    NodeRandom = "node.random" => Internal,
    NodeRecoveryOccupied = "node.recovery.occupied" => Internal,
    NodeRecoveryRunning = "node.recovery.running" => Internal,
    NodeReturnRecipient = "node.return-recipient" => Conflict,
    NodeRulesNewer = "node.rules-newer" => Internal,
    NodeSigningBehind = "node.signing.behind" => Internal,
    NodeSigningContradiction = "node.signing.contradiction" => Internal,
    NodeSigningCopied = "node.signing.copied" => Internal,
    NodeSigningForeign = "node.signing.foreign" => Internal,
    NodeSigningInUse = "node.signing.in-use" => Internal,
    NodeSigningLog = "node.signing.log" => Internal,
    NodeSigningLost = "node.signing.lost" => Internal,
    NodeSigningSpent = "node.signing.spent" => Internal,
    NodeSigningUnreadable = "node.signing.unreadable" => Internal,
    NodeSlow = "node.slow" => Unavailable,
    NodeStalled = "node.stalled" => Internal,
    NodeStandbyAbsent = "node.standby.absent" => Internal,
    NodeStandbyAsynchronous = "node.standby.asynchronous" => Internal,
    NodeStandbyFolder = "node.standby.folder" => Internal,
    NodeStandbyKey = "node.standby.key" => Internal,
    NodeStandbyLate = "node.standby.late" => Internal,
    NodeStandbyRunning = "node.standby.running" => Internal,
    NodeState = "node.state" => Internal,
    NodeStockUnwitnessed = "node.stock.unwitnessed" => Conflict,
    NodeStockShortfall = "node.stock.shortfall" => Conflict,
    NodeStockHeld = "node.stock.held" => Conflict,
    NodeStockScanNeeded = "node.stock.scan-needed" => Conflict,
    NodeStockSimilarLot = "node.stock.similar-lot" => Conflict,
    NodeStockSuspect = "node.stock.suspect" => Conflict,
    NodeStockSimilarMedicine = "node.stock.similar-medicine" => Conflict,
    NodeStockUnusableGiven = "node.stock.unusable-given" => Conflict,
    NodeStockTemperature = "node.stock.temperature" => Conflict,
    NodeStockSerialRefused = "node.stock.serial-refused" => Conflict,
    NodeRecallReported = "node.recall-reported" => Conflict,
    NodeLinkDismissed = "node.link-dismissed" => Conflict,
    NodeDetailsDisputed = "node.details-disputed" => Conflict,
    NodeStoreFailed = "node.store-failed" => Unavailable,
    NodeStoreKeyMissing = "node.store-key-missing" => Internal,
    NodeTimeZone = "node.time-zone" => Conflict,
    RequestSameMedicine = "request.same-medicine" => Conflict,
    RequestBatchNeeded = "request.batch-needed" => Conflict,
    RequestPackSizeNeeded = "request.pack-size-needed" => Conflict,
    RequestMedicinesDiffer = "request.medicines-differ" => Conflict,
    RequestCountersignerNeeded = "request.countersigner-needed" => Conflict,
    RequestWardStock = "request.ward-stock" => Conflict,
    NodeStopped = "node.stopped" => Unavailable,
    NodeStore = "node.store" => Internal,
    NodeSuccessorKey = "node.successor.key" => Internal,
    NodeSuccessorNeedless = "node.successor.needless" => Internal,
    NodeSuccessorShared = "node.successor.shared" => Internal,
    NodeSuspectPack = "node.suspect.pack" => Conflict,
    NodeUndoAmbiguous = "node.undo.ambiguous" => Conflict,
    NodeUndoOldRules = "node.undo.old-rules" => Conflict,
    NodeUndoSingle = "node.undo.single" => Conflict,
    NodeUndoUnknown = "node.undo.unknown" => NotFound,
    NodeWitnessAhead = "node.witness.ahead" => Internal,
    NodeWitnessConfig = "node.witness.config" => Internal,
    NodeWitnessFailed = "node.witness.failed" => Internal,
    NodeWitnessOtherLog = "node.witness.other-log" => Internal,
    NodeWitnessSignature = "node.witness.signature" => Internal,
    PrescriptionEnteredBefore = "prescription.entered-before" => Conflict,
    PrescriptionNotCompared = "prescription.not-compared" => Conflict,
    PrescriptionNotPrescribed = "prescription.not-prescribed" => Conflict,
    PrescriptionSeveral = "prescription.several" => Conflict,
    PrescriptionStopped = "prescription.stopped-or-expired" => Conflict,
    PrescriptionTooMuch = "prescription.too-much" => Conflict,
    ProofBucket = "proof.bucket" => Unprocessable,
    ProofBucketSize = "proof.bucket-size" => Unprocessable,
    ProofKeys = "proof.keys" => InvalidInput,
    ProofNoBlock = "proof.no-block" => Unavailable,
    ProofSize = "proof.size" => Internal,
    RecordBackup = "record.backup" => Conflict,
    RecordAmbiguous = "record.ambiguous" => PreconditionFailed,
    RecordDamaged = "record.damaged" => Internal,
    RecordElement = "record.element" => InvalidInput,
    RecordElementSize = "record.element-size" => InvalidInput,
    RecordErased = "record.erased" => Gone,
    RecordField = "record.field" => InvalidInput,
    RecordFields = "record.fields" => InvalidInput,
    RecordIdentifier = "record.identifier" => Conflict,
    RecordInactive = "record.inactive" => Conflict,
    RecordInvitation = "record.invitation" => PermissionDenied,
    RecordJson = "record.json" => InvalidInput,
    RecordMerged = "record.merged" => Conflict,
    RecordNotCommitted = "record.not-committed" => NotFound,
    RecordNotMerged = "record.not-merged" => Conflict,
    RecordPatient = "record.patient" => InvalidInput,
    RecordRecallOpen = "record.recall-open" => Conflict,
    RecordReference = "record.reference" => InvalidInput,
    RecordRetention = "record.retention" => Conflict,
    RecordSealed = "record.sealed" => Unavailable,
    RecordSeveral = "record.several" => PreconditionFailed,
    RecordSkipped = "record.skipped" => InvalidInput,
    RecordUnsupported = "record.unsupported" => InvalidInput,
    RecordVersion = "record.version" => PreconditionFailed,
    ReportPhoto = "report.photo" => InvalidInput,
    ReportPhotosFull = "report.photos-full" => Unavailable,
    ReportTicket = "report.ticket" => PermissionDenied,
    ReportTooLong = "report.too-long" => InvalidInput,
    RequestAmount = "request.amount" => Conflict,
    RequestBody = "request.body" => InvalidInput,
    RequestBroken = "request.broken" => InvalidInput,
    RequestCharacter = "request.character" => InvalidInput,
    RequestCompressed = "request.compressed" => UnsupportedInput,
    RequestEventId = "request.event-id" => Conflict,
    RequestGoodsDetails = "request.goods-details" => Unprocessable,
    RequestItemLeftOut = "request.item-left-out" => Conflict,
    RequestKey = "request.key" => InvalidInput,
    RequestKeyInUse = "request.key-in-use" => Conflict,
    RequestKeyReused = "request.key-reused" => Unprocessable,
    RequestLabelCode = "request.label-code" => InvalidInput,
    RequestLabelOwner = "request.label-owner" => Conflict,
    RequestLabelState = "request.label-state" => Conflict,
    RequestLastKey = "request.last-key" => Conflict,
    RequestLeaflet = "request.leaflet" => Unprocessable,
    RequestLeafletOldRules = "request.leaflet-old-rules" => Conflict,
    RequestLeafletSame = "request.leaflet-same" => Conflict,
    RequestLeafletUnconfirmed = "request.leaflet-unconfirmed" => Conflict,
    RequestMediaType = "request.media-type" => UnsupportedInput,
    RequestMethod = "request.method" => UnsupportedOperation,
    RequestNotAcceptable = "request.not-acceptable" => UnsupportedOutput,
    RequestNotFound = "request.not-found" => NotFound,
    RequestOutsideCase = "request.outside-case" => NotFound,
    RequestOrderAmbiguous = "request.order.ambiguous" => Conflict,
    RequestOrderBuyer = "request.order.buyer" => Conflict,
    RequestOrderCancelled = "request.order.cancelled" => Conflict,
    RequestOrderDelivered = "request.order.delivered" => Conflict,
    RequestOrderNumber = "request.order.number" => Conflict,
    RequestOrderProduct = "request.order.product" => Conflict,
    RequestOrderQuantity = "request.order.quantity" => Conflict,
    RequestOrderStep = "request.order.step" => Conflict,
    RequestOrderSupplier = "request.order.supplier" => Conflict,
    RequestOrderUnknown = "request.order.unknown" => NotFound,
    RequestPacksOnly = "request.packs-only" => InvalidInput,
    RequestScanCase = "request.scan-case" => Conflict,
    RequestParameter = "request.parameter" => InvalidInput,
    RequestPath = "request.path" => NotFound,
    RequestQueryTaken = "request.query-taken" => Conflict,
    RequestReceivedBefore = "request.received-before" => Conflict,
    RequestReturnRecipient = "request.return-recipient" => Conflict,
    RequestReturnedOutside = "request.returned-outside" => Conflict,
    RequestSchedule = "request.schedule" => InvalidInput,
    RequestSerialNeeded = "request.serial-needed" => Conflict,
    RequestSlow = "request.slow" => InputTimeout,
    RequestStockShort = "request.stock-short" => Conflict,
    RequestStocktakeChanged = "request.stocktake-changed" => Conflict,
    RequestStocktakeClosed = "request.stocktake-closed" => Conflict,
    RequestStocktakeNoneMissing = "request.stocktake-none-missing" => Conflict,
    RequestStocktakeOpen = "request.stocktake-open" => Conflict,
    RequestStocktakeUncounted = "request.stocktake-uncounted" => Conflict,
    RequestTooLarge = "request.too-large" => TooLarge,
    RequestUnknownParameter = "request.unknown-parameter" => InvalidInput,
    RequestWebhook = "request.webhook" => InvalidInput,
    ScanAmbiguous = "scan.ambiguous" => InvalidInput,
    ScanUnreadable = "scan.unreadable" => InvalidInput,
    TokenAlgorithm = "token.algorithm" => Unauthenticated,
    TokenAudience = "token.audience" => Unauthenticated,
    TokenEarly = "token.early" => Unauthenticated,
    TokenExpired = "token.expired" => Unauthenticated,
    TokenHours = "token.hours" => Unauthenticated,
    TokenInQuery = "token.in-query" => InvalidInput,
    TokenIssuer = "token.issuer" => Unauthenticated,
    TokenKey = "token.key" => Unauthenticated,
    TokenMalformed = "token.malformed" => Unauthenticated,
    TokenRevoked = "token.revoked" => Unauthenticated,
    TokenSignature = "token.signature" => Unauthenticated,
    NodeStockLateEntry = "node.stock.late-entry" => Conflict,
    NodeStockNotReversed = "node.stock.not-reversed" => Conflict,
    NodeStandbyVersion = "node.standby.version" => Internal,
}

const fn rule_kind(rule: Rule) -> ErrorKind {
    match rule {
        Rule::EventBody | Rule::EventChain | Rule::EventKind | Rule::EventSignature => ErrorKind::InvalidInput,
        Rule::EventKey
        | Rule::EventMember
        | Rule::EventRole
        | Rule::EventSender
        | Rule::EventSuspended
        | Rule::HoldAuthority
        | Rule::HolderOther
        | Rule::IssuerOther
        | Rule::RegulatorOnly => ErrorKind::PermissionDenied,
        Rule::ContractAbsent
        | Rule::ContractCodeAbsent
        | Rule::KeyAbsent
        | Rule::LotAbsent
        | Rule::MemberAbsent
        | Rule::PackAbsent
        | Rule::ProductAbsent
        | Rule::UnitAbsent => ErrorKind::NotFound,
        _ => ErrorKind::Conflict,
    }
}

const fn list_kind(code: ListCode) -> ErrorKind {
    match code {
        ListCode::Complex | ListCode::Large => ErrorKind::TooLarge,
        ListCode::Refused => ErrorKind::Conflict,
        ListCode::Write => ErrorKind::Internal,
        _ => ErrorKind::InvalidInput,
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

impl From<error::Rule> for Code {
    fn from(rule: error::Rule) -> Self {
        match rule {
            error::Rule::Size | error::Rule::Count | error::Rule::Expansion => Self::EpcisLimit(rule.code()),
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
