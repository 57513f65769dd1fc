//! The journals of stock without serials in PostgreSQL. They are only for reports: no node reads them back.

use super::{
    PostgresDatabase,
    transaction::{Parameter, begin, promptly},
};
use medproof_basics::error::{NodeError, Result};
use medproof_consensus::NodeName;
use medproof_core::identity::MemberId;
use std::collections::BTreeMap;
use tokio_postgres::types::Type;

/// A journal entry, as the view `stock_journal` shows it.
pub struct StockEntryRecord {
    /// The position in the member's journal, from 1.
    pub number: u64,
    /// The time of booking, Unix ms.
    pub time_ms: u64,
    /// The name of the entry's kind.
    pub kind: &'static str,
    /// The product's code, `scheme:code`.
    pub product: String,
    /// The batch number.
    pub lot: String,
    /// The location's site number.
    pub site: u64,
    /// The change in packs.
    pub change: i64,
    /// The balance after the change.
    pub balance: u64,
    /// The other location of a move.
    pub other_site: Option<u64>,
    /// The reason.
    pub reason: Option<String>,
    /// The supplier.
    pub supplier: Option<String>,
    /// The number of the delivery note.
    pub delivery_note: Option<String>,
    /// The number of the order.
    pub order: Option<String>,
    /// The journal's hash after this entry, hexadecimal.
    pub hash: String,
}

impl PostgresDatabase {
    /// Returns the number and the hash of the last entry that `node` inserted for each member.
    pub async fn stock_sent(&self, node: NodeName) -> Result<BTreeMap<MemberId, (u64, String)>> {
        let client = self.write_pool.get().await?;
        let sql = "SELECT member, number, hash FROM medproof_rows.stock_sent WHERE node = $1";
        let mut sent = BTreeMap::new();
        for row in promptly(client.query_typed(sql, &[(&&node.0[..], Type::BYTEA)])).await? {
            let member = u32::try_from(row.try_get::<_, i64>(0)?).map_err(NodeError::postgres)?;
            sent.insert(MemberId(member), (i64::cast_unsigned(row.try_get(1)?), row.try_get(2)?));
        }
        Ok(sent)
    }

    /// Inserts consecutive entries, and saves the position of the last one. Inserts nothing unless they continue the
    /// database's copy, which a rebuild may have removed meanwhile.
    pub async fn send_stock(&self, node: NodeName, member: MemberId, entries: &[StockEntryRecord]) -> Result {
        let Some((first, last)) = entries.first().zip(entries.last()) else { return Ok(()) };
        let (node, member) = (&node.0[..], i64::from(member.0));
        let mut client = self.write_pool.get().await?;
        let transaction = begin(&mut client).await?;
        transaction.batch_execute(LOCK).await?;
        let sent: i64 =
            transaction.query_typed_one(SENT, &[(&node, Type::BYTEA), (&member, Type::INT8)]).await?.try_get(0)?;
        if sent.cast_unsigned() + 1 != first.number {
            return Ok(());
        }
        for entry in entries {
            let [number, time_ms, site, balance] =
                [entry.number, entry.time_ms, entry.site, entry.balance].map(u64::cast_signed);
            let other_site = entry.other_site.map(u64::cast_signed);
            let parameters: [Parameter<'_>; 16] = [
                (&node, Type::BYTEA),
                (&member, Type::INT8),
                (&number, Type::INT8),
                (&time_ms, Type::INT8),
                (&entry.kind, Type::TEXT),
                (&entry.product, Type::TEXT),
                (&entry.lot, Type::TEXT),
                (&site, Type::INT8),
                (&entry.change, Type::INT8),
                (&balance, Type::INT8),
                (&other_site, Type::INT8),
                (&entry.reason, Type::TEXT),
                (&entry.supplier, Type::TEXT),
                (&entry.delivery_note, Type::TEXT),
                (&entry.order, Type::TEXT),
                (&entry.hash, Type::TEXT),
            ];
            transaction.execute_typed(ADD_ENTRY, &parameters).await?;
        }
        transaction
            .execute_typed(
                SAVE_SENT,
                &[
                    (&node, Type::BYTEA),
                    (&member, Type::INT8),
                    (&last.number.cast_signed(), Type::INT8),
                    (&last.hash, Type::TEXT),
                ],
            )
            .await?;
        Ok(transaction.commit().await?)
    }

    /// Removes the entries that `node` inserted for one member, or for all.
    pub async fn remove_stock(&self, node: NodeName, member: Option<MemberId>) -> Result {
        let mut client = self.write_pool.get().await?;
        let (transaction, member) = (begin(&mut client).await?, member.map(|member| i64::from(member.0)));
        transaction.batch_execute(LOCK).await?;
        for table in ["stock_entry", "stock_sent"] {
            let sql = format!("DELETE FROM medproof_rows.{table} WHERE node = $1 AND member = coalesce($2, member)");
            transaction.execute_typed(&sql, &[(&&node.0[..], Type::BYTEA), (&member, Type::INT8)]).await?;
        }
        Ok(transaction.commit().await?)
    }
}

const LOCK: &str = "SELECT pg_advisory_xact_lock(hashtext('medproof stock'))";

const SENT: &str = "SELECT coalesce(max(number), 0) FROM medproof_rows.stock_sent WHERE node = $1 AND member = $2";

const ADD_ENTRY: &str = "INSERT INTO medproof_rows.stock_entry
    VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15, $16) ON CONFLICT DO NOTHING";

const SAVE_SENT: &str = "INSERT INTO medproof_rows.stock_sent VALUES ($1, $2, $3, $4)
    ON CONFLICT (node, member) DO UPDATE SET number = $3, hash = $4";
