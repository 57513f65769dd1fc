//! Tests of what a node does in the database. They change nothing, and can run beside the writer.

use super::{
    PostgresDatabase,
    columns::TABLES,
    head::{self, LatestDatabaseBlock},
    transaction::begin,
    write::{create_journal_tables, create_tables},
};
use crate::index::tables::ITEM_TABLES;
use deadpool_postgres::Transaction;
use medproof_basics::{
    blocking,
    code::Code,
    error::{NodeError, Result},
};
use std::{pin::pin, time::Duration};
use tokio_postgres::{binary_copy::BinaryCopyInWriter, types::Type};

impl PostgresDatabase {
    /// Checks that a writer finds the primary, can create any missing tables, and may fill, change and empty them.
    pub fn probe_writer(&self) -> Result {
        self.rehearse(async |transaction| {
            create_tables(transaction, &self.chain_id).await?;
            LatestDatabaseBlock::from_row(&transaction.query_typed_one(head::SELECT, &[]).await?, &self.chain_id)?;
            create_journal_tables(transaction).await?;
            for table in TABLES {
                require(transaction, table, &["SELECT", "INSERT", "UPDATE", "DELETE", "TRUNCATE"]).await?;
                let sink = transaction.copy_in(&format!("COPY medproof_rows.{table} FROM STDIN BINARY")).await?;
                pin!(BinaryCopyInWriter::new(sink, &[])).finish().await?;
            }
            require_all(transaction, &[WRITER_PRIVILEGES, EPCIS_PRIVILEGES].concat()).await
        })
    }

    /// Checks that a writer has filled the database, and that a reader can query every partition.
    pub fn probe_reader(&self) -> Result {
        self.height()?.ok_or_else(|| NodeError::new(Code::NodePostgresBehind))?;
        ITEM_TABLES.iter().try_for_each(|table| {
            self.query(&format!("SELECT value FROM medproof_rows.{table} WHERE key = ''"), &[]).map(drop)
        })?;
        self.query("SELECT value FROM medproof_rows.epcis LIMIT 1", &[]).map(drop)
    }

    /// Checks that a reader can upload the EPCIS events that it captures.
    pub fn probe_capture(&self) -> Result {
        self.rehearse(async |transaction| require_all(transaction, EPCIS_PRIVILEGES).await)
    }

    /// Runs `work` on the primary, in a transaction that is rolled back.
    fn rehearse(&self, work: impl AsyncFnOnce(&Transaction<'_>) -> Result) -> Result {
        let rehearsal = async {
            let mut client = self.write_pool.get().await?;
            let transaction = begin(&mut client).await?;
            // The query fails if the database's encoding cannot store Chinese names.
            transaction.batch_execute("SET LOCAL lock_timeout = '20s'; SELECT '药品'").await?;
            work(&transaction).await?;
            Ok(transaction.rollback().await?)
        };
        blocking::wait(async { tokio::time::timeout(TIMEOUT, rehearsal).await.map_err(NodeError::postgres)? })?
    }
}

async fn require_all(transaction: &Transaction<'_>, tables: &[(&str, &[&str])]) -> Result {
    for (table, privileges) in tables {
        require(transaction, table, privileges).await?;
    }
    Ok(())
}

async fn require(transaction: &Transaction<'_>, table: &str, privileges: &[&str]) -> Result {
    let table = format!("medproof_rows.{table}");
    let sql = "SELECT string_agg(name, ', ') FROM unnest($2) name WHERE NOT has_table_privilege($1, name)";
    let row = transaction.query_typed_one(sql, &[(&table, Type::TEXT), (&privileges, Type::TEXT_ARRAY)]).await?;
    let Some(missing) = row.try_get::<_, Option<&str>>(0)? else { return Ok(()) };
    Err(NodeError::new(Code::NodePostgresPrivilege).with("expected", missing).with("name", table))
}

const WRITER_PRIVILEGES: &[(&str, &[&str])] = &[
    ("head", &["UPDATE"]),
    ("epcis_sent", &["DELETE"]),
    ("stock_entry", &["SELECT", "INSERT", "DELETE"]),
    ("stock_sent", &["SELECT", "INSERT", "UPDATE", "DELETE"]),
];

const EPCIS_PRIVILEGES: &[(&str, &[&str])] =
    &[("epcis", &["INSERT"]), ("epcis_event", &["INSERT"]), ("epcis_sent", &["SELECT", "INSERT", "UPDATE"])];

const TIMEOUT: Duration = Duration::from_secs(60);
