//! A test of everything that the node needs from object storage.

use super::ObjectStorageClient;
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    keyring::{random, to_hex},
};
use std::thread;

impl ObjectStorageClient {
    /// Creates a test object, checks that it cannot be created twice, and then reads, replaces, lists and deletes it.
    pub fn probe(&self) -> Result {
        let name = test_name()?;
        self.probe_object(&name)??;
        self.get(&name)?.map_or(Ok(()), |_| Err(self.error(Code::NodeObjectsInconsistent, &name)))
    }

    /// Works like [`Self::probe`], but accepts a key that may not delete. The test object then stays.
    pub(crate) fn probe_writing(&self) -> Result {
        self.probe_object(&test_name()?).map(drop)
    }

    /// Runs the test. The inner result is that of deleting the object afterwards.
    fn probe_object(&self, name: &str) -> Result<Result> {
        let winners = self.race(name)?;
        let checked = self.check_exclusive(name, &winners).and_then(|()| self.check_consistent(name));
        let deleted = self.delete(name);
        checked.map(|()| deleted)
    }

    /// Lets several writers create the object at once, each with its number. Returns the numbers of those that succeeded.
    fn race(&self, name: &str) -> Result<Vec<u8>> {
        let results = thread::scope(|scope| {
            let create = |number| self.create(name, vec![number]).map(|is_new| is_new.then_some(number));
            let writers = [1, 2, 3].map(|number| scope.spawn(move || create(number)));
            writers.map(|writer| writer.join().map_err(|_| NodeError::new(Code::NodeStopped))?)
        });
        let winners: Vec<u8> = results.iter().flatten().flatten().copied().collect();
        // A loser may get an error while the winner's upload is in progress.
        results.into_iter().find_map(Result::err).filter(|_| winners.is_empty()).map_or(Ok(winners), Err)
    }

    fn check_exclusive(&self, name: &str, winners: &[u8]) -> Result {
        if winners.len() > 1 || self.create(name, vec![0])? {
            return Err(self.error(Code::NodeObjectsOverwrites, name));
        }
        self.check_contents(name, winners)
    }

    fn check_consistent(&self, name: &str) -> Result {
        self.replace(name, REPLACEMENT.to_vec())?;
        self.check_contents(name, REPLACEMENT)?;
        for names in [self.list(FOLDER, "")?, self.list_tail(FOLDER, &format!("{FOLDER}/0"))?] {
            if !names.iter().any(|listed| listed == name) {
                return Err(self.error(Code::NodeObjectsInconsistent, name));
            }
        }
        Ok(())
    }

    fn check_contents(&self, name: &str, expected: &[u8]) -> Result {
        let is_same = self.get(name)?.as_deref() == Some(expected);
        if is_same { Ok(()) } else { Err(self.error(Code::NodeObjectsInconsistent, name)) }
    }
}

fn test_name() -> Result<String> {
    Ok(format!("{FOLDER}/{}", to_hex(&random()?)))
}

const FOLDER: &str = "probe";
const REPLACEMENT: &[u8] = b"replaced";
