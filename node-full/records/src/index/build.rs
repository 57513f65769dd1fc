//! Builds the index for records that an earlier release wrote. Each step is a transaction, so a restart resumes.

use super::{Changes, SealedSet, all_keys, sealed_set::PAGES};
use crate::{
    PAGE, ResourceId,
    tables::{METADATA, RecordTransaction},
};
use medproof_basics::{
    db::{BACKFILLED, Table},
    error::Result,
};

impl RecordTransaction<'_> {
    /// Returns true if the index covers all resources.
    pub(crate) fn is_indexed(&self) -> Result<bool> {
        Ok(self.is_begun()? && !CURSOR.contains(self.tx, &())?)
    }

    /// Returns true if the pages are those of this release. An earlier release replaces them when it runs again.
    fn is_begun(&self) -> Result<bool> {
        Ok(BACKFILLED.contains(self.tx, &NAME.into())? && !BACKFILLED.contains(self.tx, &EARLIER_NAME.into())?)
    }

    /// Returns true if there are no resources, and no pages of an earlier index.
    pub(crate) fn is_empty(&self) -> Result<bool> {
        Ok(METADATA.all(self.tx).first()?.is_none() && PAGES.all(self.tx).first()?.is_none())
    }

    /// Does the next step of building the index, if there is one. Returns true once the index is complete.
    pub(crate) fn build_index(&self) -> Result<bool> {
        if !self.is_begun()? {
            self.discard_index()?;
            if !SealedSet(self).clear_some()? {
                return Ok(false);
            }
            BACKFILLED.insert(self.tx, &NAME.into(), &())?;
            CURSOR.insert(self.tx, &(), &None)?;
        }
        let Some(last) = CURSOR.get(self.tx, &())? else { return Ok(true) };
        let page = self.page(last)?;
        let mut changes = Changes::new();
        for (id, meta) in &page {
            let (stored, _) = self.version(*id, meta, meta.version)?;
            changes.extend(all_keys(meta.member, *id, &stored.resource).into_iter().map(|key| (key, true)));
        }
        SealedSet(self).apply(changes)?;
        let next = page.get(PAGE - 1).map(|(id, _)| Some(*id));
        CURSOR.set(self.tx, &(), next.as_ref())?;
        Ok(next.is_none())
    }

    /// Makes the next request build the index again.
    pub(crate) fn discard_index(&self) -> Result {
        [NAME, EARLIER_NAME].into_iter().try_for_each(|name| BACKFILLED.remove(self.tx, &name.into()))
    }

    /// Returns the epoch of the index's root, or 0 without one.
    pub(crate) fn index_epoch(&self) -> Result<u32> {
        Ok(PAGES.all(self.tx).first()?.map_or(0, |(_, (epoch, _))| epoch))
    }

    /// Fails if there is an index and its key file is missing.
    pub(crate) fn check_index(&self) -> Result {
        if self.is_indexed()? { SealedSet(self).check() } else { Ok(()) }
    }
}

/// The name of the backfill. Change it whenever resources get other terms, for example from new pinyin data, because
/// entries are removed by computing them again.
const NAME: &str = "record-index-4";
const EARLIER_NAME: &str = "record-index-1";

/// The last indexed resource, while the index is being built.
const CURSOR: Table<(), Option<ResourceId>> = Table::new("record-index-cursor");
