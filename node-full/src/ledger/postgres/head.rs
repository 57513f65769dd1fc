//! The one row that says whose database it is, and how far.

use crate::api::{
    code::Code,
    fault::{Fault, Result},
};
use medproof_core::{hash::Digest, header::Height};
use medproof_store::View;
use tokio_postgres::Row;

/// The newest block in the database.
pub(super) struct Head {
    pub(super) height: Height,
    /// The database can answer for this height and later ones.
    pub(super) oldest: Height,
    pub(super) events: u64,
    hash: Vec<u8>,
}

impl Head {
    /// `None` while the tables are being made anew.
    pub(super) fn of(row: &Row, chain_id: &Digest) -> Result<Option<Self>> {
        if row.try_get::<_, &[u8]>("chain")? != chain_id.0 || row.try_get::<_, i32>("version")? != VERSION {
            return Err(Fault::new(Code::NodePostgresOther));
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

    /// Refuses a database whose newest block is not the ledger's, as after a lone validator's restore.
    pub(super) fn require_same(&self, view: &View) -> Result {
        if view.header(self.height)?.is_some_and(|header| self.hash != header.hash().0) {
            return Err(Fault::new(Code::NodePostgresDiffers).with("height", self.height.0));
        }
        Ok(())
    }
}

pub(super) const SELECT: &str = "SELECT * FROM medproof_rows.head";

/// The version of `schema.sql`.
pub(super) const VERSION: i32 = 1;
