//! The node's services and their background tasks.

use crate::compat::{Inventory, TradeIndex};
use medproof_basics::{error::Result, keyring::member_keys, rows::RowStore};
use medproof_core::header::UnixMillis;
use medproof_interop::{
    epcis::service::{capture::CaptureService, subscriptions::SubscriptionService},
    events::queued,
    fhir::service::commitments,
    replication,
};
use medproof_ledger::{chain::Ledger, node::Node, pool::EventReceipt};
use medproof_pharmacy::{
    automation::contracts::{self, service::alerts::ContractAlerts},
    domain::{
        medicines::service::goods_events::GoodsEvents,
        restrictions::{
            arrivals::ReturnInspection, enforcement, handed_over::HandedOver, notices, restricted::RestrictedLots,
            safety_list,
        },
        stock::{
            counted as bulk,
            counted::service::{destroyed_boxes::DestroyedBoxes, disputed_batches::BatchComparison},
            has_had,
            inventory::service::{book, held_packs::HoldNotes, opened::OpenedPackList},
        },
        suspects,
        trade::service::{
            orders::{index::OrderIndex, statement::StatementDelivery},
            parties::StepsByMember,
            pending,
            returns::ReturnAlerts,
        },
    },
    queries::{explorer::service::hashes, stock::unwitnessed},
    workflows::{
        dispensing::service::{
            batch_correction::BatchCorrection, counted, counted_box::Identification, late_pack::MissingAgain,
        },
        goods_in::service::execution::Receiving,
        readings::service::lookup::ReadingEvents,
        readings::service::retrace,
        recalls::service::{alerts::HospitalAlerts, responses, review},
        reports::forwarding,
        stocktakes::service::{booking, migration},
    },
};
use medproof_platform::{
    api::problem::Problem,
    audit::service::{AuditLog, anchor},
    auth::service::accounts::{AccountStore, openid::OpenIdClient},
    job,
    lot_packs::LotPacks,
    projection,
    projection::Projection,
    submit::{Submitter, in_flight::InFlightEvents, outbox::Outbox},
    witnesses::WitnessClient,
};
use medproof_records::{PatientRecordStore, ReportStore};
use std::{sync::Arc, time::Duration};
use tokio::{
    task::block_in_place,
    time::{MissedTickBehavior, timeout},
};

/// A node together with all its services.
pub struct Services {
    /// The node.
    pub node: Arc<Node>,
    /// The node's local key-value rows, which are not part of any block.
    pub rows: Arc<dyn RowStore>,
    /// The rows in which queries look up EPCIS events.
    pub events: Arc<dyn RowStore>,
    /// Staff accounts and API keys.
    pub accounts: AccountStore,
    /// The client for the member's own OpenID provider.
    pub openid: OpenIdClient,
    /// The audit log.
    pub audit: Arc<AuditLog>,
    /// The EPCIS capture service.
    pub captures: Arc<CaptureService>,
    /// Has no state.
    #[deprecated(note = "use `inventory()`")]
    pub house: Inventory,
    /// The queue of dispense, quarantine and lock events that are waiting for a validator quorum.
    pub outbox: Outbox,
    /// Submitted events that are not in a block yet.
    pub sent: InFlightEvents,
    /// Has no state.
    pub parties: TradeIndex,
    /// Patients and their records.
    pub records: Arc<PatientRecordStore>,
    /// Subscriptions of other systems to new events.
    pub subscriptions: Arc<SubscriptionService>,
    /// The witnesses that cosign the log.
    pub witnesses: Arc<WitnessClient>,
}

impl Services {
    /// Creates the services for `node`.
    #[expect(deprecated, reason = "the field keeps its released name")]
    pub fn new(node: Arc<Node>) -> Result<Self> {
        let rows: Arc<dyn RowStore> = Arc::<Ledger>::clone(node.ledger());
        let audit = Arc::new(AuditLog::open(Arc::clone(&rows))?);
        notices::migrate(&node)?;
        suspects::service::migrate(&node)?;
        migration::migrate(&node)?;
        ReturnInspection::start(&node)?;
        DestroyedBoxes::start(&node)?;
        let records = PatientRecordStore::open(node.folder(), Arc::clone(&rows), node.config().records.clone());
        records.set_time_zone(node.time_zone().clone());
        Ok(Self {
            events: replication::events(&node),
            accounts: AccountStore::new(Arc::clone(&rows)).with_failure_quota(node.config().api.limits.report),
            openid: OpenIdClient::new(node.config().login.clone()),
            audit,
            captures: Arc::new(CaptureService::new(Arc::clone(&node), Arc::clone(&rows))),
            house: Inventory::new(Arc::clone(&rows)),
            outbox: Outbox::new(Arc::clone(&node), Arc::clone(&rows)),
            sent: InFlightEvents::default(),
            parties: TradeIndex,
            subscriptions: Arc::new(SubscriptionService::new(Arc::clone(&node), Arc::clone(&rows))),
            records,
            witnesses: Arc::new(WitnessClient::new(Arc::clone(&node))?),
            rows,
            node,
        })
    }

    /// Returns the parts that send events.
    pub(crate) fn submitter(&self) -> Submitter<'_> {
        Submitter { node: &self.node, sent: &self.sent, outbox: &self.outbox }
    }

    /// Returns true if writes wait for a synchronous backup, or if the store cannot tell.
    pub(crate) fn has_synchronous_backup(&self) -> bool {
        medproof_ledger::chain::is_backup_synchronous(&self.node.view()).unwrap_or(true)
    }

    /// Returns a placeholder without state.
    #[expect(deprecated, reason = "the field keeps its released name")]
    pub const fn inventory(&self) -> &Inventory {
        &self.house
    }

    /// Resumes interrupted jobs and does the node's periodic upkeep, until the node stops.
    pub async fn run_maintenance(self: Arc<Self>) {
        if let Err(error) = self.captures.resume() {
            tracing::error!(code = error.code().as_str(), "capture jobs were not taken up again");
        }
        let jobs = async {
            loop {
                self.resume_jobs().await;
                tokio::time::sleep(TICK).await;
            }
        };
        tokio::join!(
            self.run_upkeep(),
            jobs,
            self.run_statements(),
            self.run_inspections(),
            self.run_key_loading(),
            self.run_erasures()
        );
    }

    /// Replaces the key of patients' records after an erasure that did not wait for that.
    async fn run_erasures(&self) {
        loop {
            match block_in_place(|| self.records.continue_erasure()) {
                Ok(true) => tokio::task::yield_now().await,
                Ok(false) => tokio::time::sleep(SHORT_TICK).await,
                Err(error) => {
                    tracing::error!(code = error.code().as_str(), "an erasure cannot go on");
                    tokio::time::sleep(TICK).await;
                }
            }
        }
    }

    /// Tells the other party of each order about its counted goods, and resends the steps that an outage has held up.
    async fn run_statements(&self) {
        loop {
            let (is_sent, ()) = tokio::join!(self.send_statements(), pending::resend(&self.node));
            tokio::time::sleep(if is_sent { SHORT_TICK } else { TICK }).await;
        }
    }

    /// Records the statements that are due. Returns false if any failed.
    pub async fn send_statements(&self) -> bool {
        job::resume_all(self.node.db(), &StatementDelivery(self.submitter())).await
    }

    /// Blocks goods soon after their arrival has put them in doubt.
    async fn run_inspections(&self) {
        loop {
            let is_done = self.inspect_arrivals().await;
            tokio::time::sleep(if is_done { SHORT_TICK } else { TICK }).await;
        }
    }

    async fn inspect_arrivals(&self) -> bool {
        let returns = ReturnInspection(self.submitter());
        tokio::join!(returns.resume(), self.compare_batches()) == (true, true)
    }

    /// Marks the goods that an order's parties have booked under different batches. Returns false after an error.
    pub(crate) async fn compare_batches(&self) -> bool {
        job::resume_all(self.node.db(), &BatchComparison(&self.node)).await
    }

    /// Takes up the member keys that are created while the node runs.
    async fn run_key_loading(&self) {
        loop {
            tokio::time::sleep(SHORT_TICK).await;
            // `doctor` and the next start report an unreadable file.
            let keys = block_in_place(|| member_keys(&self.node.folder().keys()));
            keys.into_iter().flatten().for_each(|key| self.node.author().add(key));
        }
    }

    /// Flushes and anchors the audit log, retries the outbox, updates projections, anchors the stock journals and erases
    /// expired parts of reports.
    async fn run_upkeep(&self) {
        let mut tick = tokio::time::interval(TICK);
        for round in 0..u64::MAX {
            tick.tick().await;
            let now = self.node.clock().now();
            let mut done = self.audit.flush(now).and(queued::retry_outbox(self.submitter()).await);
            done = done.and(block_in_place(|| self.refresh_projections()));
            done = done.and(block_in_place(|| retrace(&self.node)));
            done = done.and(block_in_place(|| counted::catch_up(&self.node, &self.records)));
            if round % HOURLY_ROUNDS == 0 {
                // Erasure is final, and a node with peers starts even with a doubtful clock.
                let newest = self.node.ledger().tip().borrow().time();
                let time = if self.node.is_alone() { now } else { now.min(newest) };
                done = done.and(block_in_place(|| ReportStore::new(self.node.folder()).erase_expired(time)));
            }
            if round % HOURLY_ROUNDS == 0 && anchor::is_due(&*self.rows, now) {
                // Recording the audit log's hash on the ledger needs a quorum. Use a timeout so that waiting for one
                // does not delay the outbox retries. If it times out, it is tried again in an hour.
                let anchored = timeout(ANCHOR_TIMEOUT, self.anchor()).await;
                done = done.and(anchored.map_or(Ok(()), |anchored| anchored.map(|_| ())));
            }
            if round % HOURLY_ROUNDS == 0 {
                done = done.and(
                    timeout(ANCHOR_TIMEOUT, bulk::service::anchor_due(self.submitter(), now)).await.unwrap_or(Ok(())),
                );
            }
            if let Err(error) = done {
                tracing::error!(code = error.code().as_str(), "the node's own records were not kept");
            }
        }
    }

    /// Checks after each new block whether the trust anchors or the recovery key's commitment are due for renewal, and
    /// renews them. Runs until the node stops.
    pub async fn run_anchor_renewal(self: Arc<Self>) {
        let mut tip = self.node.ledger().tip();
        loop {
            let renew =
                || self.node.anchors().renew(&self.node.view()).and(medproof_ledger::recovery_key::renew(&self.node));
            if let Err(error) = block_in_place(renew) {
                tracing::error!(fault = %error, "the anchors were not renewed");
                tokio::time::sleep(TICK).await;
            } else if tip.changed().await.is_err() {
                return;
            }
        }
    }

    /// Reports suspect packs on the ledger, and raises alerts for other members' reports, until the node stops.
    pub async fn run_suspect_reports(self: Arc<Self>) {
        tokio::join!(suspects::service::run(self.submitter()), forwarding::run(&self.node));
    }

    /// Raises contracts' alerts after each block, and alerts for returns that evade contracts, until the node stops.
    pub async fn run_contract_alerts(self: Arc<Self>) {
        let contracts = ContractAlerts(&self.node);
        let returns = ReturnAlerts(&self.node);
        tokio::join!(
            projection::follow(&self.node, &contracts, Duration::ZERO),
            projection::follow(&self.node, &returns, Duration::from_secs(1)),
        );
    }

    /// Runs the members' node contracts on their triggers and timers, until the node stops.
    pub async fn run_node_contracts(self: Arc<Self>) {
        contracts::service::node::scheduler::run(self.submitter(), &self.audit).await;
    }

    /// Runs each node contract once, and sends its automatic actions.
    pub async fn run_node_contracts_once(&self) -> std::result::Result<(), Problem> {
        contracts::service::node::scheduler::run_all(self.submitter(), &self.audit).await
    }

    /// Enforces and publishes recall notices, exchanges holders' responses, reviews closed letters, and raises alerts for
    /// other hospitals' reports, until the node stops.
    pub async fn run_recall_notices(self: Arc<Self>) {
        let alerts = HospitalAlerts(&self.node);
        tokio::join!(
            enforcement::run(self.submitter()),
            safety_list::run(self.submitter(), has_had),
            responses::run(&self.node, &self.records),
            review::run(&self.node, &self.records),
            projection::follow(&self.node, &alerts, Duration::from_secs(1))
        );
    }

    /// Submits record commitments to the ledger as they become due, until the node stops.
    pub async fn run_record_commitments(self: Arc<Self>) {
        let mut tick = tokio::time::interval(TICK);
        tick.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            tick.tick().await;
            if let Err(error) = self.commit_records(self.node.clock().now()).await {
                tracing::error!(code = error.code().as_str(), "commitments to patients' records could not be read");
            }
        }
    }

    /// Sends the patient record commitments that are due at `now` to the ledger.
    pub async fn commit_records(&self, now: UnixMillis) -> Result {
        commitments::commit(&self.node, &self.records, now).await
    }

    /// Books the differences of approved stocktakes that a crash or a missing quorum interrupted.
    pub async fn resume_stocktakes(&self) -> Result {
        job::resume_all(self.node.db(), &booking::StocktakeBooking(self.submitter())).await;
        Ok(())
    }

    /// Completes the goods receipts, stocktakes and scanned boxes that a crash or a missing quorum interrupted.
    pub async fn resume_jobs(&self) {
        let db = self.node.db();
        let receiving = Receiving::new(self.submitter());
        let booking = booking::StocktakeBooking(self.submitter());
        let boxes = Identification(self.submitter());
        let corrections = BatchCorrection::new(self.submitter(), &self.records);
        let reversals = medproof_pharmacy::workflows::corrections::scanned::LineReversal(self.submitter());
        let handed_over = HandedOver(self.submitter());
        let missing = MissingAgain(self.submitter());
        tokio::join!(
            self.inspect_arrivals(),
            job::resume_all(db, &missing),
            job::resume_all(db, &handed_over),
            job::resume_all(db, &reversals),
            job::resume_all(db, &receiving),
            job::resume_all(db, &booking),
            job::resume_all(db, &boxes),
            job::resume_all(db, &corrections)
        );
        if let Err(error) = block_in_place(|| projection::catch_up(&self.node, &DestroyedBoxes(&self.node))) {
            tracing::error!(code = error.code().as_str(), "the contents of a destroyed box were not written off");
        }
        for member in self.node.author().members() {
            booking::follow_surpluses(&self.node, member);
        }
    }

    /// Reads new events into the projections that are in use, so that the next query has little to catch up on.
    fn refresh_projections(&self) -> Result {
        let shared: [&dyn Projection; 7] =
            [&HoldNotes, &OpenedPackList, &OrderIndex, &StepsByMember, &GoodsEvents, &ReadingEvents, &RestrictedLots];
        shared.into_iter().try_for_each(|shared| projection::refresh_if_used(&self.node, shared))?;
        projection::refresh(&self.node, &hashes::BlockHashes)?;
        if let Err(problem) = unwitnessed::check_all(&self.node) {
            tracing::error!(code = problem.code(), "the movements of controlled medicines were not checked");
        }
        book::refresh(&self.node)?;
        projection::refresh(&self.node, &LotPacks)
    }

    /// Records the audit log's newest hash on the ledger. Does nothing if there are no new entries.
    pub async fn anchor(&self) -> Result<Option<EventReceipt>> {
        anchor::anchor(&self.node, &self.audit, &*self.rows).await
    }
}

/// Timeout for anchoring the audit log or the stock journals.
const ANCHOR_TIMEOUT: Duration = Duration::from_secs(30);

/// Interval of the background tasks.
const TICK: Duration = Duration::from_secs(10);
const SHORT_TICK: Duration = Duration::from_secs(1);

/// Number of ticks in one hour.
const HOURLY_ROUNDS: u64 = 360;
