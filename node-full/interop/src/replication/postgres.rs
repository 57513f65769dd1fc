//! Background PostgreSQL replication. A node with the write role copies its blocks to the database, and a node with the
//! read role monitors the database's height. Both upload their EPCIS events. A writer also uploads its stock journals.

use super::{arrived_after, stock_journal};
use crate::epcis::service::capture;
use medproof_basics::{
    blocking,
    code::Code,
    config::ServerRole,
    db::Transaction,
    error::{NodeError, Result},
};
use medproof_core::{header::Height, identity::MemberId};
use medproof_ledger::{
    node::{Node, peer_name},
    postgres::{EpcisEventRecord, PostgresDatabase},
};
use std::{convert::Infallible, sync::Arc, time::Duration};
use tokio::{
    task::block_in_place,
    time::{sleep, timeout},
};

/// Replicates to PostgreSQL until the node stops.
pub async fn run(node: Arc<Node>) {
    let Some(database) = node.database() else { return };
    loop {
        let Err(error) = session(&node, database).await;
        database.reconnect(&error);
        database.lag.record(&Err(error));
        sleep(POLL_INTERVAL).await;
    }
}

/// Rebuilds all rows from the node's ledger and returns their height.
pub fn rebuild(node: &Node) -> Result<Height> {
    let settings =
        node.config().postgres.as_ref().ok_or_else(|| NodeError::new(Code::CliNotSet).with("key", "postgres"))?;
    if settings.role == ServerRole::Read {
        return Err(NodeError::new(Code::CliPostgresReader));
    }
    // Open new database connections, because those of a running node are busy.
    let database = PostgresDatabase::new(settings, *node.ledger().chain_id())?;
    blocking::wait(async {
        let mut writer = database.writer().await?;
        writer.reset().await?;
        let height = writer.catch_up(node.ledger().store()).await?;
        while send_events(node, &database).await? {}
        database.remove_stock(peer_name(node.folder())?, None).await?;
        while stock_journal::send(node, &database).await? {}
        Ok(height)
    })?
}

/// Uploads a batch of EPCIS events that the database lacks. Returns true if there were any.
async fn send_events(node: &Node, database: &PostgresDatabase) -> Result<bool> {
    let (rows, mut has_sent) = (&**node.ledger(), false);
    for member in capture::owners(rows)? {
        let name = peer_name(node.folder())?;
        let last = match database.last_sent(name, member).await? {
            // Resume after the last uploaded event, but only if its sequence number still refers to the same event key.
            // A ledger restored from a backup reuses sequence numbers for different events; in that case, start from
            // the beginning.
            Some(last) if capture::events_since(rows, member, last.0, 1)?.first() == Some(&last) => last.0,
            _ => 0,
        };
        let events = block_in_place(|| events_to_upload(node, member, last))?;
        database.send(name, member, &events).await?;
        has_sent |= !events.is_empty();
    }
    Ok(has_sent)
}

async fn session(node: &Node, database: &Arc<PostgresDatabase>) -> Result<Infallible> {
    let writes = node.config().postgres_role() == Some(ServerRole::Write);
    let (mut writer, mut tip) = (if writes { Some(database.writer().await?) } else { None }, node.ledger().tip());
    loop {
        let height = match &mut writer {
            Some(writer) => writer.catch_up(node.ledger().store()).await?,
            None => {
                let (database, view) = (Arc::clone(database), node.view());
                blocking::detached(move || database.height_for(&view)).await?
            }
        };
        let has_sent_stock = writes && stock_journal::send(node, database).await?;
        let has_sent = send_events(node, database).await? || has_sent_stock;
        database.lag.record(&Ok(height));
        match (has_sent, writes) {
            (true, _) => {}
            (false, true) => drop(timeout(POLL_INTERVAL, tip.changed()).await),
            (false, false) => sleep(POLL_INTERVAL).await,
        }
    }
}

fn events_to_upload(node: &Node, member: MemberId, last: u64) -> Result<Vec<EpcisEventRecord>> {
    let mut events = Vec::new();
    for (place, stored) in arrived_after(&**node.ledger(), member, last)? {
        let rows = Transaction::collect(&(), |tx| stored.save(tx, member, &place.1))?;
        events.push(EpcisEventRecord {
            cursor: place,
            id: stored.id,
            event_ms: stored.event_ms,
            record_ms: stored.record_ms,
            text: stored.bytes,
            rows,
        });
    }
    Ok(events)
}

const POLL_INTERVAL: Duration = Duration::from_millis(500);
