#![expect(clippy::unwrap_used, clippy::panic, reason = "tests")]

use super::*;
use crate::{
    code::Code,
    db::rows::{KeyValuePair, RowChange},
};
use medproof_core::identity::MemberId;
use medproof_store::{RowWrite, Store, StoreKey, StoreOptions, StoreView};
use std::{
    collections::BTreeMap,
    sync::{Mutex, mpsc},
    thread,
};

const NUMBERS: Table<(u8, u8), u32> = Table::new("number");
const NAMES: Table<u32, Json<String>> = Table::new("name").with_indexes(|id, name, entries| {
    entries.add(BY_NAME, name, id);
});
const BY_NAME: Table<String, u32> = Table::new("name-index");

/// A real store whose writes can be held and failed.
struct TestStore {
    store: Store,
    queue: Arc<CommitQueue>,
    gate: Mutex<Option<(mpsc::Sender<usize>, mpsc::Receiver<Result>)>>,
    _folder: tempfile::TempDir,
}

impl RowStore for TestStore {
    fn get(&self, _: &'static str, _: &[u8]) -> Result<Option<Vec<u8>>> {
        panic!("reads must use a snapshot")
    }

    fn from(&self, _: &'static str, _: &[u8], _: usize) -> Result<Vec<KeyValuePair>> {
        panic!("reads must use a snapshot")
    }

    fn last(&self, _: &'static str, _: Option<&[u8]>, _: usize) -> Result<Vec<KeyValuePair>> {
        panic!("reads must use a snapshot")
    }

    fn put(&self, changes: Vec<RowChange>) -> Result {
        if let Some((started, verdicts)) = &*self.gate.lock().unwrap() {
            started.send(changes.len()).unwrap();
            verdicts.recv().unwrap()?;
        }
        let rows = changes.into_iter().map(|RowChange { table, key, value }| RowWrite { table, key, value });
        self.store.put_rows(&Vec::from_iter(rows))?;
        Ok(())
    }

    fn snapshot(&self) -> Option<StoreView> {
        Some(self.store.view())
    }

    fn commit_queue(&self) -> Arc<CommitQueue> {
        Arc::clone(&self.queue)
    }
}

fn open() -> (Arc<TestStore>, Database) {
    let folder = tempfile::tempdir().unwrap();
    let store = Store::create(&folder.path().join("rows"), &StoreKey::new([7; 32]), &StoreOptions::default()).unwrap();
    let store = Arc::new(TestStore { store, queue: Arc::default(), gate: Mutex::default(), _folder: folder });
    (Arc::clone(&store), Database::new(store))
}

/// Makes each write report its number of rows and wait for its outcome.
fn hold_writes(store: &TestStore) -> (mpsc::Receiver<usize>, mpsc::Sender<Result>) {
    let (started, starts) = mpsc::channel();
    let (verdict, verdicts) = mpsc::channel();
    *store.gate.lock().unwrap() = Some((started, verdicts));
    (starts, verdict)
}

fn increment(tx: &Transaction<'_>) -> Result<u32> {
    let count = NUMBERS.get(tx, &(0, 0))?.unwrap_or(0) + 1;
    NUMBERS.insert(tx, &(0, 0), &count)?;
    Ok(count)
}

/// Returns once the transactions of `scope` that have started are queued.
fn wait_until_queued(db: &Database, scope: &'static str) {
    db.write(scope, |_| Ok::<_, NodeError>(())).unwrap();
}

#[test]
fn keys_are_big_endian_parts_without_separators() {
    let key = (MemberId(1), 2_u64, String::from("ab"));
    assert_eq!(key.encoded(), [0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 2, b'a', b'b']);
    assert_eq!(<(MemberId, u64, String)>::decode_exact(&key.encoded()).unwrap(), key);
    assert!(u32::decode_exact(&[0; 3]).is_err() && u32::decode_exact(&[0; 5]).is_err());
}

#[test]
fn ranges_through_savepoints_and_transactions_match_a_map() {
    let (_, db) = open();
    let mut seed = 1_u64;
    let mut random = move |bound: u8| {
        seed = seed.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (seed >> 33) as u8 % bound
    };
    let mut model = BTreeMap::new();
    let mut change_and_compare = |tx: &Transaction<'_>| {
        for _ in 0..random(60) {
            let key = (253 + random(3), random(40) * 6);
            if random(2) == 0 {
                NUMBERS.remove(tx, &key)?;
                model.remove(&key);
            } else {
                let value = u32::from(random(200));
                NUMBERS.insert(tx, &key, &value)?;
                model.insert(key, value);
            }
        }
        for _ in 0..20 {
            let (group, low, high, limit) = (253 + random(3), random(100), random(250), usize::from(random(30)));
            let range = || NUMBERS.under(tx, &group).after(Some(&(group, low))).before(&(group, high));
            let mut expected: Vec<_> = model.iter().map(|(key, value)| (*key, *value)).collect();
            assert_eq!(NUMBERS.all(tx).collect::<Result<Vec<_>>>()?, expected);
            expected.retain(|(key, _)| key.0 == group && low < key.1 && key.1 < high);
            let first: Vec<_> = expected.iter().take(limit).copied().collect();
            assert_eq!(range().limit(limit).collect::<Result<Vec<_>>>()?, first);
            expected.reverse();
            assert_eq!(range().descending().collect::<Result<Vec<_>>>()?, expected);
        }
        Ok::<_, NodeError>(())
    };
    for _ in 0..30 {
        db.write("test", |tx| change_and_compare(tx).and_then(|()| tx.savepoint(&mut change_and_compare))).unwrap();
    }
}

#[test]
fn a_range_reads_only_what_is_used() {
    let (store, db) = open();
    db.write("test", |tx| (0..=255).try_for_each(|number| NUMBERS.insert(tx, &(1, number), &0))).unwrap();
    let before = store.store.rows_read();
    assert_eq!(NUMBERS.all(&db.read()).take(3).count(), 3);
    assert_eq!(NUMBERS.all(&db.read()).descending().first().unwrap(), Some(((1, 255), 0)));
    assert_eq!(store.store.rows_read() - before, 8 + 1);
}

#[test]
fn a_failed_transaction_or_savepoint_writes_nothing() {
    let (_, db) = open();
    let fail = |tx: &Transaction<'_>| increment(tx).and(Err::<(), _>(NodeError::new(Code::NodeBusy)));
    assert!(db.write("test", fail).is_err());
    let count = db.write("test", |tx| {
        assert!(tx.savepoint(fail).is_err());
        increment(tx)
    });
    assert_eq!(count, Ok(1));
}

#[test]
fn a_transaction_does_not_see_later_writes_of_other_scopes() {
    let (_, db) = open();
    let seen = db.write("reader", |tx| {
        thread::scope(|threads| threads.spawn(|| db.write("writer", increment)).join()).unwrap()?;
        NUMBERS.get(tx, &(0, 0))
    });
    assert_eq!((seen, NUMBERS.get(&db.read(), &(0, 0))), (Ok(None), Ok(Some(1))));
}

#[test]
fn a_nested_transaction_is_refused_instead_of_waiting_forever() {
    let (_, db) = open();
    assert!(db.write("test", |_| db.write("test", increment)).is_err());
    assert_eq!(db.write("test", increment), Ok(1));
}

#[test]
fn indexes_follow_their_rows_and_are_backfilled() {
    let (_, db) = open();
    let index = || BY_NAME.all(&db.read()).collect::<Result<Vec<_>>>().unwrap();
    let unindexed = Table::<u32, Json<String>>::new(NAMES.name());
    db.write("test", |tx| unindexed.insert(tx, &1, &"old".into())).unwrap();
    NAMES.backfill_indexes(&db, "test").unwrap();
    assert_eq!(index(), [("old".into(), 1)]);
    db.write("test", |tx| NAMES.insert(tx, &1, &"new".into()).and(NAMES.insert(tx, &2, &"other".into()))).unwrap();
    assert_eq!(index(), [("new".into(), 1), ("other".into(), 2)]);
    db.write("test", |tx| NAMES.insert(tx, &2, &"other".into()).and(NAMES.remove(tx, &1))).unwrap();
    assert_eq!(index(), [("other".into(), 2)]);
}

#[test]
fn an_undecodable_row_is_an_error() {
    let (_, db) = open();
    db.write("test", |tx| Table::<u32, String>::new(NAMES.name()).insert(tx, &1, &"{".into())).unwrap();
    assert_eq!(NAMES.get(&db.read(), &1), Err(NAMES.damaged()));
    assert_eq!(NAMES.all(&db.read()).collect::<Result<Vec<_>>>(), Err(NAMES.damaged()));
}

#[test]
fn concurrent_transactions_of_a_scope_lose_no_update() {
    let (store, db) = open();
    thread::scope(|threads| {
        for _ in 0..8 {
            let handle = Database::new(Arc::<TestStore>::clone(&store));
            threads.spawn(move || (0..25).for_each(|_| drop(handle.write(MemberId(1), increment))));
        }
    });
    assert_eq!(NUMBERS.get(&db.read(), &(0, 0)), Ok(Some(200)));
}

/// Queues two writers and a reader behind a held write, ends that write with `first_write`, and returns all results.
fn queue_behind_a_write(first_write: &Result) -> (Vec<Result<u32>>, Option<u32>) {
    let (store, db) = open();
    let (starts, verdict) = hold_writes(&store);
    let results = thread::scope(|threads| {
        let mut callers = vec![threads.spawn(|| db.write("test", increment))];
        starts.recv().unwrap();
        let read: fn(&Transaction<'_>) -> Result<u32> = |tx| NUMBERS.require(tx, &(0, 0));
        for work in [increment, increment, read] {
            let (entered, has_entered) = mpsc::channel();
            let db = &db;
            callers.push(threads.spawn(move || db.write("test", |tx| entered.send(()).map(|()| work(tx)).unwrap())));
            has_entered.recv().unwrap();
        }
        wait_until_queued(&db, "test");
        assert!(callers.iter().all(|caller| !caller.is_finished()), "acknowledged before it was durable");
        assert_eq!(NUMBERS.get(&db.read(), &(0, 0)), Ok(None));
        verdict.send(first_write.clone()).unwrap();
        verdict.send(Ok(())).unwrap();
        callers.into_iter().map(|caller| caller.join().unwrap()).collect()
    });
    assert_eq!(starts.try_iter().count(), usize::from(first_write.is_ok()), "the others share one write");
    (results, NUMBERS.get(&db.read(), &(0, 0)).unwrap())
}

#[test]
fn transactions_run_during_a_write_and_share_the_next() {
    assert_eq!(queue_behind_a_write(&Ok(())), (vec![Ok(1), Ok(2), Ok(3), Ok(3)], Some(3)));
}

#[test]
fn a_failed_write_fails_the_transactions_that_saw_it() {
    let error = NodeError::new(Code::NodeStore);
    assert_eq!(queue_behind_a_write(&Err(error.clone())), (vec![Err(error); 4], None));
}

#[test]
fn a_transaction_fails_if_a_write_that_it_read_fails_while_it_runs() {
    let (store, db) = open();
    let (starts, verdict) = hold_writes(&store);
    let error = NodeError::new(Code::NodeStore);
    thread::scope(|threads| {
        let first = threads.spawn(|| db.write("test", increment));
        starts.recv().unwrap();
        let second = db.write("test", |tx| {
            let count = increment(tx);
            verdict.send(Err(error.clone())).unwrap();
            assert!(first.join().unwrap().is_err());
            count
        });
        assert_eq!(second, Err(error.clone()));
    });
}

#[tokio::test(flavor = "multi_thread")]
async fn tasks_and_threads_share_a_scope_and_return_only_what_is_durable() {
    let (_, db) = open();
    let mut callers = tokio::task::JoinSet::new();
    for number in 0..200 {
        let db = db.clone();
        callers.spawn(async move {
            let count =
                if number % 5 == 0 { db.write("test", increment) } else { db.write_async("test", increment).await };
            assert!(NUMBERS.require(&db.read(), &(0, 0)).unwrap() >= count.unwrap());
        });
    }
    callers.join_all().await;
    assert_eq!(NUMBERS.get(&db.read(), &(0, 0)), Ok(Some(200)));
}

#[tokio::test]
async fn a_failed_write_fails_its_task() {
    let (store, db) = open();
    let (_starts, verdict) = hold_writes(&store);
    let error = NodeError::new(Code::NodeStore);
    verdict.send(Err(error.clone())).unwrap();
    assert_eq!(db.write_async("test", increment).await, Err(error));
    assert_eq!(NUMBERS.get(&db.read(), &(0, 0)), Ok(None));
}
