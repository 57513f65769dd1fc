//! The index of leaflets. The first byte of a key selects the kind of row.
//!
//! | key | value |
//! |---|---|
//! | 0 ‖ product | the current list |
//! | 1 ‖ hash | a document or picture, so that patients' requests never wait for the archive |
//! | 2 ‖ hash | the log index of a file's event |
//! | 3 ‖ product ‖ version u32 | a list with only that leaflet, as published ‖ its originals |
//! | 4 ‖ product ‖ version u32 | empty: the leaflet was withdrawn |

use super::{LedgerIndex, decoded, project::IndexProjection, tables::LEAFLET};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use medproof_core::{
    encoding::{Message, Reader, WireFormat},
    hash::{Digest, sha256},
    identity::ProductCode,
    leaflet::{LeafletEntry, LeafletList, LeafletVersion, picture_type},
    log::LeafIndex,
};
use medproof_rules::{
    AppliedEvent, LeafEffect,
    body::{Act, EventBody, LeafletOriginal, LeafletPublish},
};

/// A current or former leaflet.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct LeafletRecord {
    /// The entry as it was published.
    pub entry: LeafletEntry,
    /// The source, and then the approved original if there is one.
    pub originals: Vec<LeafletOriginal>,
    /// Whether it was withdrawn.
    pub is_withdrawn: bool,
}

impl LedgerIndex<'_> {
    /// Returns a product's current leaflets, or `None` if it never had one. `product` is its canonical code.
    pub fn leaflets(&self, product: &ProductCode) -> Result<Option<LeafletList>> {
        let row = self.view().row(LEAFLET, &key(LIST, product))?;
        row.map(|row| decoded(LEAFLET, LeafletList::from_wire(&row))).transpose()
    }

    /// Returns one version of a product's leaflets.
    pub fn leaflet(&self, product: &ProductCode, version: LeafletVersion) -> Result<Option<LeafletRecord>> {
        let Some(row) = self.view().row(LEAFLET, &version_key(VERSION, product, version))? else { return Ok(None) };
        let (mut reader, mut originals) = (Reader::new(&row), Vec::new());
        let entry = decoded(LEAFLET, LeafletList::get(&mut reader))?.entries.pop().ok_or_else(damaged)?;
        while !reader.rest().is_empty() {
            originals.push(decoded(LEAFLET, LeafletOriginal::get(&mut reader))?);
        }
        let is_withdrawn = self.view().row(LEAFLET, &version_key(WITHDRAWN, product, version))?.is_some();
        Ok(Some(LeafletRecord { entry, originals, is_withdrawn }))
    }

    /// Returns the encoded document or the picture with this hash.
    pub fn leaflet_content(&self, hash: &Digest) -> Result<Option<Vec<u8>>> {
        Ok(self.view().row(LEAFLET, &key(CONTENT, hash))?)
    }

    /// Assembles a source or an approved original from the event log.
    pub fn leaflet_original(&self, original: &LeafletOriginal) -> Result<Vec<u8>> {
        let mut content = Vec::new();
        for part in &original.parts {
            let row = self.view().row(LEAFLET, &key(FILE, part))?.ok_or_else(damaged)?;
            let event = self.event(LeafIndex(decoded(LEAFLET, Reader::new(&row).u64())?))?.ok_or_else(damaged)?;
            match decoded(LEAFLET, EventBody::decode(event.head().kind, event.body()))?.act {
                Act::LeafletFile(file) if sha256(&file.content.0) == *part => content.extend(file.content.0),
                _ => return Err(damaged()),
            }
        }
        Ok(content)
    }
}

impl IndexProjection<'_> {
    /// Adds the rows of a leaflet's event. Ignores other events.
    pub(super) fn leaflet(&mut self, index: LeafIndex, applied: &AppliedEvent) {
        match (&applied.body.act, applied.effects.as_slice()) {
            (Act::LeafletFile(file), _) => self.leaflet_file(index, &file.content.0),
            (Act::LeafletPublish(act), [LeafEffect::Leaflets { after, .. }]) => self.leaflet_published(act, after),
            (Act::LeafletWithdraw(act), [LeafEffect::Leaflets { after, .. }]) => {
                self.put(LEAFLET, &key(LIST, &act.product), after.to_wire());
                self.put(LEAFLET, &version_key(WITHDRAWN, &act.product, act.version), Vec::new());
            }
            _ => {}
        }
    }

    fn leaflet_file(&mut self, index: LeafIndex, content: &[u8]) {
        let hash = sha256(content);
        self.put(LEAFLET, &key(FILE, &hash), index.0.to_be_bytes().to_vec());
        if picture_type(content).is_some() {
            self.put(LEAFLET, &key(CONTENT, &hash), content.to_vec());
        }
    }

    fn leaflet_published(&mut self, act: &LeafletPublish, list: &LeafletList) {
        let document = act.document.to_bytes();
        self.put(LEAFLET, &key(CONTENT, &sha256(&document)), document);
        self.put(LEAFLET, &key(LIST, &act.product), list.to_wire());
        let mut record = LeafletList { entries: list.entries.iter().take(1).cloned().collect(), ..*list }.to_wire();
        act.originals().for_each(|original| original.put(&mut record));
        self.put(LEAFLET, &version_key(VERSION, &act.product, list.version), record);
    }
}

fn key(kind: u8, name: &impl WireFormat) -> Vec<u8> {
    [vec![kind], name.to_wire()].concat()
}

fn version_key(kind: u8, product: &ProductCode, version: LeafletVersion) -> Vec<u8> {
    [&key(kind, product)[..], &version.0.to_be_bytes()].concat()
}

fn damaged() -> NodeError {
    NodeError::new(Code::NodeIndex).with("table", LEAFLET)
}

const LIST: u8 = 0;
const CONTENT: u8 = 1;
const FILE: u8 = 2;
const VERSION: u8 = 3;
const WITHDRAWN: u8 = 4;
