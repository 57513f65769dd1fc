//! EPCIS events in PostgreSQL. They are not part of any block: each node inserts the events that it received, and
//! readers see the events of all nodes.

use super::{
    PostgresDatabase,
    columns::storable,
    read::prefix_upper_bound,
    transaction::{Parameter, begin, promptly},
};
use medproof_basics::{
    error::Result,
    rows::{KeyValuePair, RowChange},
};
use medproof_consensus::NodeName;
use medproof_core::identity::MemberId;
use tokio_postgres::types::Type;

/// An event's position at one node: its arrival sequence number and its row key.
pub type EventCursor = (u64, Vec<u8>);

/// An EPCIS event to be shared through the database, with the index rows that nodes use to find it.
pub struct EpcisEventRecord {
    /// The event's position among its member's events.
    pub cursor: EventCursor,
    /// The EPCIS event ID.
    pub id: String,
    /// Event time, Unix ms.
    pub event_ms: u64,
    /// Record time, Unix ms.
    pub record_ms: u64,
    /// The event as it was received.
    pub text: String,
    /// The rows that store and index the event.
    pub rows: Vec<RowChange>,
}

impl PostgresDatabase {
    /// Returns the cursor of the last event that `node` inserted for `member`.
    pub async fn last_sent(&self, node: NodeName, member: MemberId) -> Result<Option<EventCursor>> {
        let client = self.write_pool.get().await?;
        let sql = "SELECT arrival, key FROM medproof_rows.epcis_sent WHERE node = $1 AND member = $2";
        let parameters: [Parameter<'_>; 2] = [(&&node.0[..], Type::BYTEA), (&i64::from(member.0), Type::INT8)];
        let row = promptly(client.query_typed_opt(sql, &parameters)).await?;
        row.map(|row| Ok((i64::cast_unsigned(row.try_get(0)?), row.try_get(1)?))).transpose()
    }

    /// Inserts the events that the database lacks, and saves the cursor of the last one.
    pub async fn send(&self, node: NodeName, member: MemberId, events: &[EpcisEventRecord]) -> Result {
        let Some(EpcisEventRecord { cursor: (arrival, key), .. }) = events.last() else { return Ok(()) };
        let (mut client, member) = (self.write_pool.get().await?, i64::from(member.0));
        let transaction = begin(&mut client).await?;
        for event in events {
            let [happened, recorded] = [event.event_ms, event.record_ms].map(u64::cast_signed);
            transaction
                .execute_typed(
                    ADD_EVENT,
                    &[
                        (&member, Type::INT8),
                        (&event.cursor.1, Type::BYTEA),
                        (&storable(&event.id), Type::TEXT),
                        (&happened, Type::INT8),
                        (&recorded, Type::INT8),
                        (&storable(&event.text), Type::TEXT),
                    ],
                )
                .await?;
            let (names, keys, values): (Vec<_>, Vec<_>, Vec<_>) =
                event.rows.iter().map(|row| (row.table, &row.key, &row.value)).collect();
            transaction
                .execute_typed(
                    ADD_ROWS,
                    &[(&names, Type::TEXT_ARRAY), (&keys, Type::BYTEA_ARRAY), (&values, Type::BYTEA_ARRAY)],
                )
                .await?;
        }
        transaction
            .execute_typed(
                SAVE_CURSOR,
                &[
                    (&&node.0[..], Type::BYTEA),
                    (&member, Type::INT8),
                    (&arrival.cast_signed(), Type::INT8),
                    (key, Type::BYTEA),
                ],
            )
            .await?;
        Ok(transaction.commit().await?)
    }

    /// Returns up to `limit` rows under `prefix`, starting at the key `from`.
    pub fn shared_rows(&self, table: &str, prefix: &[u8], from: &[u8], limit: usize) -> Result<Vec<KeyValuePair>> {
        let (end, limit, chain) = (prefix_upper_bound(prefix), i64::try_from(limit).ok(), &self.chain_id.0[..]);
        let rows = self.query(
            FIND,
            &[
                (&table, Type::TEXT),
                (&from, Type::BYTEA),
                (&end, Type::BYTEA),
                (&limit, Type::INT8),
                (&chain, Type::BYTEA),
            ],
        );
        let found = rows.and_then(|rows| rows.iter().map(|row| Ok((row.try_get(0)?, row.try_get(1)?))).collect());
        Ok(found.map_err(|error| self.unavailable(error))?)
    }
}

const ADD_EVENT: &str = "INSERT INTO medproof_rows.epcis_event VALUES ($1, $2, $3, $4, $5, $6) ON CONFLICT DO NOTHING";

const ADD_ROWS: &str =
    "INSERT INTO medproof_rows.epcis SELECT * FROM unnest($1::text[], $2::bytea[], $3::bytea[]) ON CONFLICT DO NOTHING";

const SAVE_CURSOR: &str = "INSERT INTO medproof_rows.epcis_sent VALUES ($1, $2, $3, $4)
    ON CONFLICT (node, member) DO UPDATE SET arrival = $3, key = $4";

/// The query for a range of EPCIS rows. It also checks the chain id, because the same member number means a different
/// member on another chain.
const FIND: &str = "SELECT key, value FROM medproof_rows.epcis
    WHERE name = $1 AND key BETWEEN $2 AND $3 AND (SELECT chain FROM medproof_rows.head) = $5 ORDER BY key LIMIT $4";
