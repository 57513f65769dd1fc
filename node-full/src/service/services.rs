//! All that the node does for those who call it, and what it does by itself meanwhile.

use super::{
    accounts::{Accounts, openid::OpenId},
    audit::Audit,
    audit_anchor,
    capture::Captures,
    commitments,
    house::House,
    mirror,
    outbox::Outbox,
    parties::Parties,
    records::Records,
    sent::Sent,
    subscriptions::Subscriptions,
    waiting,
    witnesses::Witnesses,
};
use crate::{
    api::fault::Result,
    ledger::{chain::Ledger, index::Index, node::Node, pool::Receipt, rows::Rows},
};
use medproof_core::header::UnixMillis;
use std::{sync::Arc, time::Duration};
use tokio::{
    task::block_in_place,
    time::{MissedTickBehavior, timeout},
};

/// A node with all that it keeps for those who call it.
pub struct Services {
    /// The node.
    pub node: Arc<Node>,
    /// What is kept outside blocks.
    pub rows: Arc<dyn Rows>,
    /// Where queries find EPCIS events.
    pub events: Arc<dyn Rows>,
    /// People who log in, and the API keys of programs.
    pub accounts: Accounts,
    /// The house's own login service.
    pub openid: OpenId,
    /// Who did what.
    pub audit: Arc<Audit>,
    /// EPCIS documents on their way.
    pub captures: Arc<Captures>,
    /// Wards, reorder levels, and what was given out.
    pub house: House,
    /// What was given out or set aside, and waits for a quorum.
    pub outbox: Outbox,
    /// Events of calls that no quorum has answered yet.
    pub sent: Sent,
    /// Whom the steps of trades concern.
    pub parties: Parties,
    /// Patients and their records.
    pub records: Arc<Records>,
    /// Other systems that are told of new events.
    pub subscriptions: Arc<Subscriptions>,
    /// Who cosigns the log.
    pub witnesses: Arc<Witnesses>,
}

impl Services {
    /// What `node` does for others.
    pub fn new(node: Arc<Node>) -> Result<Self> {
        let rows: Arc<dyn Rows> = Arc::<Ledger>::clone(node.ledger());
        Ok(Self {
            events: mirror::events(&node),
            accounts: Accounts::new(Arc::clone(&rows)).with_failure_quota(node.config().api.limits.report),
            openid: OpenId::new(node.config().login.clone()),
            audit: Arc::new(Audit::open(Arc::clone(&rows))?),
            captures: Arc::new(Captures::new(Arc::clone(&node), Arc::clone(&rows))),
            house: House::new(Arc::clone(&rows)),
            outbox: Outbox::new(Arc::clone(&node), Arc::clone(&rows)),
            sent: Sent::default(),
            parties: Parties::default(),
            subscriptions: Arc::new(Subscriptions::new(Arc::clone(&node), Arc::clone(&rows))),
            records: Records::open(node.folder(), Arc::clone(&rows), node.config().records.clone()),
            witnesses: Arc::new(Witnesses::new(Arc::clone(&node))?),
            rows,
            node,
        })
    }

    /// Takes up what a restart cut off, then writes what has been counted and sends what waits, now and then, for as long as
    /// the node runs.
    pub async fn keep(self: Arc<Self>) {
        if let Err(fault) = self.captures.resume() {
            tracing::error!(code = fault.code().as_str(), "capture jobs were not taken up again");
        }
        let mut tick = tokio::time::interval(TICK);
        for round in 0_u64.. {
            tick.tick().await;
            let now = self.node.clock().now();
            let mut done = self.audit.flush(now).and(waiting::tend(&self.outbox, self.node.clock()).await);
            done = done.and(block_in_place(|| self.house.keep(&Index::new(&self.node.view()))));
            if round % ANCHOR_ROUNDS == 0 && audit_anchor::is_due(&*self.rows, now) {
                // Without a quorum it is tried again in an hour; what waits for one is not kept waiting for it.
                let anchored = timeout(ANCHOR_TIME, self.anchor()).await;
                done = done.and(anchored.map_or(Ok(()), |anchored| anchored.map(|_| ())));
            }
            if let Err(fault) = done {
                tracing::error!(code = fault.code().as_str(), "the node's own records were not kept");
            }
        }
    }

    /// Renews the anchors when a block brings their time, for as long as the node runs.
    pub async fn keep_anchors(self: Arc<Self>) {
        let mut tip = self.node.ledger().tip();
        loop {
            if let Err(fault) = block_in_place(|| self.node.anchors().renew(&self.node.view())) {
                tracing::error!(%fault, "the anchors were not renewed");
                tokio::time::sleep(TICK).await;
            } else if tip.changed().await.is_err() {
                return;
            }
        }
    }

    /// Lets commitments to patients' records leave for the ledger, each at its moment, for as long as the node runs.
    pub async fn keep_commitments(self: Arc<Self>) {
        let mut tick = tokio::time::interval(TICK);
        tick.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            tick.tick().await;
            if let Err(fault) = self.commit_records(self.node.clock().now()).await {
                tracing::error!(code = fault.code().as_str(), "commitments to patients' records could not be read");
            }
        }
    }

    /// Sends the commitments to patients' records that are due at `now` to the ledger.
    pub async fn commit_records(&self, now: UnixMillis) -> Result {
        commitments::commit(&self.node, &self.records, now).await
    }

    /// Puts the audit log's newest hash on the ledger; nothing where no entry came since the last time.
    pub async fn anchor(&self) -> Result<Option<Receipt>> {
        audit_anchor::anchor(&self.node, &self.audit, &*self.rows).await
    }
}

/// How long the audit log's newest hash may take to get onto the ledger.
const ANCHOR_TIME: Duration = Duration::from_secs(30);

/// How often the services is kept.
const TICK: Duration = Duration::from_secs(10);

/// After so many times the audit log is looked at: once an hour.
const ANCHOR_ROUNDS: u64 = 360;
