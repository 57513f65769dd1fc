//! Group commit: concurrent callers share one durable write.
//!
//! Only the leader occupies a thread. A caller that finds no write in progress becomes the leader and writes at once, so grouping adds no delay. Callers
//! that arrive meanwhile queue up, and one of them leads the next write for all of them.
//!
//! The leader's `write` receives the items in arrival order and must store all of them or none. If it fails for a group,
//! each caller writes its own item, so that one bad item fails only its own caller. Those retries can run concurrently.

use std::{
    mem,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
};
use tokio::{
    runtime::{Handle, RuntimeFlavor},
    sync::oneshot::{self, error::TryRecvError},
};

/// A queue of items that tasks write in groups.
#[derive(Debug)]
pub struct GroupCommit<T> {
    waiting: Mutex<Queue<T>>,
    leader: tokio::sync::Mutex<()>,
}

/// Items with the channels that confirm their write. If a group fails, its channels are closed.
type Queue<T> = Vec<(Arc<T>, oneshot::Sender<()>)>;

impl<T> Default for GroupCommit<T> {
    fn default() -> Self {
        Self { waiting: Mutex::default(), leader: tokio::sync::Mutex::default() }
    }
}

impl<T> GroupCommit<T> {
    /// Waits until `item` is written, by this caller's `write` or by another's. If the future is dropped, the item may
    /// still be written with a later group.
    pub async fn submit<E>(&self, item: T, write: impl Fn(&[Arc<T>]) -> Result<(), E>) -> Result<(), E> {
        let (item, (sender, mut written)) = (Arc::new(item), oneshot::channel());
        self.waiting().push((Arc::clone(&item), sender));
        let is_written = tokio::select! {
            biased;
            outcome = &mut written => outcome.is_ok(),
            _leader = self.leader.lock() => match written.try_recv() {
                Err(TryRecvError::Empty) => return blocking(|| self.write_waiting(item, write)),
                outcome => outcome.is_ok(),
            },
        };
        if is_written { Ok(()) } else { blocking(|| write(&[item])) }
    }

    fn write_waiting<E>(&self, own: Arc<T>, write: impl Fn(&[Arc<T>]) -> Result<(), E>) -> Result<(), E> {
        let (group, senders): (Vec<_>, Vec<_>) = mem::take(&mut *self.waiting()).into_iter().unzip();
        match write(&group) {
            Ok(()) => {
                for sender in senders {
                    // Sending fails if the caller has stopped waiting, which is harmless.
                    let _ = sender.send(());
                }
                Ok(())
            }
            // Prefer the first error: after a disk error, the store only says that an earlier write failed.
            Err(error) if group.len() > 1 => write(&[own]).map_err(|_| error),
            Err(error) => Err(error),
        }
    }

    fn waiting(&self) -> MutexGuard<'_, Queue<T>> {
        self.waiting.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Runs `work` while another thread takes over the runtime's worker, so that other requests can join the next group.
pub fn blocking<T>(work: impl FnOnce() -> T) -> T {
    match Handle::try_current().map(|runtime| runtime.runtime_flavor()) {
        Ok(RuntimeFlavor::MultiThread) => tokio::task::block_in_place(work),
        _ => work(),
    }
}

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;

    /// Submits 0 to 4 during another write, and cancels caller 0 before its turn. Returns the outcomes of the other
    /// callers and the stored groups.
    async fn run(bad: &'static [u8]) -> (Vec<Result<(), ()>>, Vec<Vec<u8>>) {
        let (group, stored) = (Arc::new(GroupCommit::default()), Arc::new(Mutex::new(Vec::<Vec<u8>>::new())));
        let (busy, mut callers) = (group.leader.lock().await, Vec::new());
        for item in 0..5 {
            let (queue, stored) = (Arc::clone(&group), Arc::clone(&stored));
            callers.push(tokio::spawn(async move {
                let write = |items: &[Arc<u8>]| {
                    let items: Vec<u8> = items.iter().map(|item| **item).collect();
                    let is_good = !items.iter().any(|item| bad.contains(item));
                    is_good.then(|| stored.lock().expect("a lock").push(items)).ok_or(())
                };
                queue.submit(item, write).await?;
                assert!(stored.lock().expect("a lock").concat().contains(&item), "acknowledged before it was written");
                Ok(())
            }));
            while group.waiting().len() < callers.len() {
                tokio::task::yield_now().await;
            }
        }
        let cancelled = callers.remove(0);
        cancelled.abort();
        assert!(cancelled.await.is_err());
        drop(busy);
        let mut outcomes = Vec::new();
        for caller in callers {
            outcomes.push(caller.await.expect("no panic"));
        }
        let mut stored = stored.lock().expect("a lock").clone();
        stored.sort();
        (outcomes, stored)
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn callers_share_a_write_even_if_the_first_is_cancelled() {
        assert_eq!(run(&[]).await, (vec![Ok(()); 4], vec![vec![0, 1, 2, 3, 4]]));
    }

    #[tokio::test]
    async fn bad_item_fails_only_its_own_caller() {
        assert_eq!(run(&[1]).await, (vec![Err(()), Ok(()), Ok(()), Ok(())], vec![vec![2], vec![3], vec![4]]));
        assert_eq!(run(&[3]).await, (vec![Ok(()), Ok(()), Err(()), Ok(())], vec![vec![1], vec![2], vec![4]]));
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn failing_disk_acknowledges_nothing() {
        assert_eq!(run(&[0, 1, 2, 3, 4]).await, (vec![Err(()); 4], Vec::new()));
    }
}
