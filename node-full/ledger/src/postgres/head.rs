//! The head row, which records the database's chain ID and newest block.

use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use medproof_core::{hash::Digest, header::Height};
use medproof_store::StoreView;
use tokio_postgres::Row;

/// The newest block in the database.
pub(super) struct LatestDatabaseBlock {
    pub(super) height: Height,
    /// The oldest height that the database can serve.
    pub(super) oldest: Height,
    pub(super) events: u64,
    hash: Vec<u8>,
}

impl LatestDatabaseBlock {
    /// Parses the head row. Returns `None` while the tables are being rebuilt.
    pub(super) fn from_row(row: &Row, chain_id: &Digest) -> Result<Option<Self>> {
        if row.try_get::<_, &[u8]>("chain")? != chain_id.0 || row.try_get::<_, i32>("version")? != VERSION {
            return Err(NodeError::new(Code::NodePostgresOther));
        }
        let Some(hash) = row.try_get("hash")? else { return Ok(None) };
        let number = |name: &str| row.try_get(name).map(i64::cast_unsigned);
        Ok(Some(Self {
            height: Height(number("height")?),
            oldest: Height(number("oldest")?),
            events: number("events")?,
            hash,
        }))
    }

    /// Fails if the database's newest block differs from the ledger's block at that height. This can happen when a
    /// chain's only validator is restored from a backup.
    pub(super) fn check_matches_ledger(&self, view: &StoreView) -> Result {
        if view.header(self.height)?.is_some_and(|header| self.hash != header.hash().0) {
            return Err(NodeError::new(Code::NodePostgresDiffers).with("height", self.height.0));
        }
        Ok(())
    }
}

pub(super) const SELECT: &str = "SELECT * FROM medproof_rows.head";

/// The version of `schema.sql`.
pub(super) const VERSION: i32 = 1;
