//! Creating an object only if it does not exist.
//!
//! S3 does this with `If-None-Match: *`. Alibaba OSS rejects that header and has its own, which it ignores in a bucket
//! with versioning. Other servers ignore it too, so the client tries it on a marker object before each use.

use super::ObjectStorageClient;
use medproof_basics::{code::Code, error::Result};
use object_store::{Error, ObjectStore, ObjectStoreExt, PutMode, PutPayload};
use std::sync::{
    Arc,
    atomic::{AtomicBool, Ordering},
};

/// A second client for the same bucket, which sends `x-oss-forbid-overwrite`.
pub(super) struct OssFallback {
    pub(super) store: Box<dyn ObjectStore>,
    /// Set when the server answers `If-None-Match` with `NotImplemented`.
    pub(super) is_needed: Arc<AtomicBool>,
}

impl ObjectStorageClient {
    pub(super) fn put_if_absent(&self, name: &str, bytes: &PutPayload) -> Result<bool> {
        let fallback = || self.oss.as_ref().filter(|oss| oss.is_needed.load(Ordering::Relaxed));
        let is_new = match fallback() {
            Some(oss) => self.put_oss(oss, name, bytes)?,
            None => self
                .put(&*self.store, name, bytes, PutMode::Create)
                .or_else(|error| self.put_oss(fallback().ok_or(error)?, name, bytes))?,
        };
        // S3 also reports a conflict while another writer's upload is in progress. That upload may still fail, so check
        // that the object exists.
        if !is_new {
            self.call(self.store.head(&name.into()))?;
        }
        Ok(is_new)
    }

    fn put_oss(&self, oss: &OssFallback, name: &str, bytes: &PutPayload) -> Result<bool> {
        // The first attempt succeeds if the marker does not exist yet.
        for _ in 0..2 {
            if !self.put(&*oss.store, MARKER, &PutPayload::from_static(b"marker"), PutMode::Overwrite)? {
                return self.put(&*oss.store, name, bytes, PutMode::Overwrite);
            }
        }
        oss.is_needed.store(false, Ordering::Relaxed);
        Err(self.error(Code::NodeObjectsOverwrites, MARKER))
    }

    /// Returns false if the server reports a conflict.
    fn put(&self, store: &dyn ObjectStore, name: &str, bytes: &PutPayload, mode: PutMode) -> Result<bool> {
        self.call(async {
            match store.put_opts(&name.into(), bytes.clone(), mode.into()).await {
                Err(Error::AlreadyExists { .. }) => Ok(false),
                stored => stored.map(|_| true),
            }
        })
    }
}

const MARKER: &str = "probe/forbid-overwrite";
