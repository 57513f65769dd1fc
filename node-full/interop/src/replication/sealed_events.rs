//! Archives a node's EPCIS events. They are encrypted with the node's own store key, because other members may hold the
//! archive's key.
//!
//! ```text
//! object = member u32 ‖ event key 32 ‖ the stored event as JSON
//! ```

use super::arrived_after;
use crate::epcis::service::{capture, capture::CapturedEvent};
use medproof_basics::{
    code::Code,
    db::{Codec, Database, Table},
    error::Result,
    rows::RowStore,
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
    db: &'a Database,
    objects: &'a ObjectStorageClient,
    seal: ObjectCipher,
    folder: String,
}

impl<'a> EncryptedEventArchive<'a> {
    pub(super) fn new(node: &'a Node, archive: &'a ArchiveClient) -> Result<Self> {
        let seal = ObjectCipher::new(store_key(node.folder())?.as_bytes(), node.ledger().chain_id());
        Ok(Self {
            rows: &**node.ledger(),
            db: node.db(),
            objects: &archive.objects,
            folder: format!("epcis/{}", seal.name(&[])),
            seal,
        })
    }

    /// Stores the events that arrived since the last run.
    pub(super) fn store(&self) -> Result {
        for member in capture::owners(self.rows)? {
            let owner = member.encoded();
            let end = capture::next_arrival(self.rows, member)?;
            let mut last = SENT.get(&self.db.read(), &member)?.unwrap_or(0);
            while last < end
                && let events @ [.., ((number, _), _)] = &arrived_after(self.rows, member, last)?[..]
            {
                let mut objects = Vec::new();
                for ((_, key), stored) in events {
                    let (name, json) = (self.name(member, key), serde_json::json!(stored).to_string());
                    objects.push((
                        name.clone(),
                        self.seal.encrypt(&name, &[&owner[..], &key[..], json.as_bytes()].concat())?,
                    ));
                }
                self.objects.create_all(&objects)?;
                last = *number;
                self.db.write(SENT_TABLE, |tx| SENT.insert(tx, &member, &last))?;
            }
        }
        Ok(())
    }

    /// Fetches the events that the node lacks, and returns how many there were.
    pub(super) fn fetch(&self) -> Result<usize> {
        let mut missing: HashSet<String> = self.objects.list(&self.folder, "")?.into_iter().collect();
        missing.retain(|name| self.is_event_name(name));
        for member in capture::owners(self.rows)? {
            for key in capture::event_keys(self.rows, member) {
                missing.remove(&self.name(member, &key?));
            }
        }
        for name in &missing {
            let opened = self.objects.get(name)?.and_then(|object| read(&self.seal.open(name, &object)?));
            let (member, key, mut stored) = opened.ok_or_else(|| self.objects.error(Code::NodeObjectsSealed, name))?;
            self.db.write(capture::EVENT_SCOPE, |tx| {
                let arrival = *stored.arrival.insert(capture::next_arrival(tx, member)?);
                stored.save(tx, member, &key)?;
                capture::assign_arrival(tx, member, arrival, &key)
            })?;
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

/// The arrival number of each member's last archived event.
const SENT: Table<MemberId, u64> = Table::new(SENT_TABLE);
