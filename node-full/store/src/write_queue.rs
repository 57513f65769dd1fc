//! Group commit: batches that arrive during a write share the next record of the write-ahead log, and its sync.

use crate::{batch::Batch, error::StoreError, writer::Writer};
use std::{
    collections::VecDeque,
    sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError},
};

/// The writer and the batches that wait for it.
pub(crate) struct WriteQueue {
    waiting: Mutex<VecDeque<Arc<PendingBatch>>>,
    writer: Mutex<Writer>,
}

struct PendingBatch {
    batch: Batch,
    result: OnceLock<Result<(), StoreError>>,
}

impl WriteQueue {
    pub(crate) fn new(writer: Writer) -> Self {
        Self { waiting: Mutex::default(), writer: Mutex::new(writer) }
    }

    /// Returns once the batch is durable and published. The caller that gets the writer writes for all that wait.
    pub(crate) fn write(&self, batch: Batch) -> Result<(), StoreError> {
        let own = Arc::new(PendingBatch { batch, result: OnceLock::new() });
        self.waiting().push_back(Arc::clone(&own));
        let mut writer = self.writer();
        loop {
            if let Some(result) = own.result.get() {
                return result.clone();
            }
            let (group, joined) = self.take_group();
            if group.is_empty() {
                // Another caller took this batch and panicked.
                return Err(StoreError::Stopped);
            }
            let result = writer.write(&joined);
            for pending in group {
                pending.result.get_or_init(|| result.clone());
            }
        }
    }

    /// Returns the writer for exclusive use.
    pub(crate) fn writer(&self) -> MutexGuard<'_, Writer> {
        self.writer.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn take_group(&self) -> (Vec<Arc<PendingBatch>>, Batch) {
        let (mut waiting, mut joined) = (self.waiting(), Batch::default());
        let count = waiting.iter().take_while(|pending| joined.try_append(&pending.batch)).count();
        (waiting.drain(..count).collect(), joined)
    }

    fn waiting(&self) -> MutexGuard<'_, VecDeque<Arc<PendingBatch>>> {
        self.waiting.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
