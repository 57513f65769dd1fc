//! Archives a node's EPCIS events. They are encrypted with the node's own store key, because other members may hold the
//! archive's key.
//!
//! ```text
//! object = member u32 ‖ event key 32 ‖ the stored event as JSON
//! ```

use super::arrived_after;
use crate::epcis::service::capture::{self, CapturedEvent};
use medproof_basics::{
    code::Code,
    error::Result,
    rows::{RowChange, RowStore},
};
use medproof_core::identity::MemberId;
use medproof_ledger::{
    archive::{ArchiveClient, SENT_TABLE},
    node::{Node, store_key},
    objects::{ObjectCipher, ObjectStorageClient},
};
use std::collections::HashSet;

pub(super) struct EncryptedEventArchive<'a> {
    rows: &'a dyn RowStore,
    objects: &'a ObjectStorageClient,
    seal: ObjectCipher,
    folder: String,
}

impl<'a> EncryptedEventArchive<'a> {
    pub(super) fn new(node: &'a Node, archive: &'a ArchiveClient) -> Result<Self> {
        let seal = ObjectCipher::new(store_key(node.folder())?.as_bytes(), node.ledger().chain_id());
        Ok(Self {
            rows: &**node.ledger(),
            objects: &archive.objects,
            folder: format!("epcis/{}", seal.name(&[])),
            seal,
        })
    }

    /// Stores the events that arrived since the last run.
    pub(super) fn store(&self) -> Result {
        for member in capture::owners(self.rows)? {
            let (owner, end) = (member.0.to_be_bytes(), capture::next_arrival(self.rows, member)?);
            let mut last =
                self.rows.get(SENT_TABLE, &owner)?.and_then(|last| last.try_into().ok()).map_or(0, u64::from_be_bytes);
            while last < end
                && let events @ [.., ((number, _), _)] = &arrived_after(self.rows, member, last)?[..]
            {
                let mut objects = Vec::new();
                for ((_, key), stored) in events {
                    let (name, json) = (self.name(member, key), serde_json::json!(stored).to_string());
                    objects
                        .push((name.clone(), self.seal.encrypt(&name, &[&owner, &key[..], json.as_bytes()].concat())?));
                }
                self.objects.create_all(&objects)?;
                last = *number;
                self.rows.put(vec![RowChange {
                    table: SENT_TABLE,
                    key: owner.to_vec(),
                    value: Some(last.to_be_bytes().to_vec()),
                }])?;
            }
        }
        Ok(())
    }

    /// Fetches the events that the node lacks, and returns how many there were.
    pub(super) fn fetch(&self) -> Result<usize> {
        let mut missing: HashSet<String> = self.objects.list(&self.folder, "")?.into_iter().collect();
        missing.retain(|name| self.is_event_name(name));
        for member in capture::owners(self.rows)? {
            for (_, key) in capture::list_event_keys(self.rows, member, None, 0, usize::MAX)? {
                missing.remove(&self.name(member, &key));
            }
        }
        for name in &missing {
            let opened = self.objects.get(name)?.and_then(|object| read(&self.seal.open(name, &object)?));
            let (member, key, mut stored) = opened.ok_or_else(|| self.objects.error(Code::NodeObjectsSealed, name))?;
            let arrival = *stored.arrival.insert(capture::next_arrival(self.rows, member)?);
            let mut rows = stored.rows(member, &key)?;
            rows.push(capture::arrival_row(member, arrival, &key));
            self.rows.put(rows)?;
        }
        Ok(missing.len())
    }

    /// Returns false for objects that no node has written, such as a file manager's hidden files.
    fn is_event_name(&self, name: &str) -> bool {
        let last = name.rsplit('/').next().unwrap_or_default();
        last.len() == self.seal.name(&[]).len() && last.bytes().all(|byte| byte.is_ascii_hexdigit())
    }

    fn name(&self, member: MemberId, key: &[u8]) -> String {
        format!("{}/{}", self.folder, self.seal.name(&[&member.0.to_be_bytes(), key].concat()))
    }
}

fn read(object: &[u8]) -> Option<(MemberId, [u8; 32], CapturedEvent)> {
    let (member, rest) = object.split_first_chunk()?;
    let (key, stored) = rest.split_first_chunk()?;
    Some((MemberId(u32::from_be_bytes(*member)), *key, serde_json::from_slice(stored).ok()?))
}
