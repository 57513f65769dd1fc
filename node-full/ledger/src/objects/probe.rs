//! A test of everything that the node needs from object storage.

use super::ObjectStorageClient;
use medproof_basics::{
    code::Code,
    error::Result,
    keyring::{random, to_hex},
};

impl ObjectStorageClient {
    /// Creates a test object, checks that it cannot be created twice, and then reads, lists and deletes it.
    pub fn probe(&self) -> Result {
        let name = format!("{FOLDER}/{}", to_hex(&random()?));
        let is_new = self.create(&name, FIRST.to_vec())?;
        let checked = self.check_test_object(&name, is_new);
        checked.and(self.delete(&name))
    }

    fn check_test_object(&self, name: &str, is_new: bool) -> Result {
        if !is_new || self.create(name, SECOND.to_vec())? || self.get(name)?.as_deref() != Some(FIRST) {
            return Err(self.error(Code::NodeObjectsOverwrites, name));
        }
        let is_listed = self.list(FOLDER, "")?.iter().any(|listed| listed == name);
        if is_listed { Ok(()) } else { Err(self.error(Code::NodeObjectsAbsent, name)) }
    }
}

const FOLDER: &str = "probe";
const FIRST: &[u8] = b"first";
const SECOND: &[u8] = b"second";
