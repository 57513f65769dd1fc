//! Trade documents. The ledger holds only a salted hash (commitment) of each; the node stores the document and its
//! salt.

use medproof_basics::{
    error::Result,
    keyring,
    rows::{RowChange, RowStore},
};
use medproof_core::hash::Digest;
use medproof_rules::body;
use serde_json::Value;

/// Stores a document and returns its commitment.
pub fn store(rows: &dyn RowStore, document: &Value) -> Result<Digest> {
    let (salt, text): ([u8; 32], _) = (keyring::random()?, document.to_string());
    let commitment = body::document(&salt, text.as_bytes());
    let value = [&salt[..], text.as_bytes()].concat();
    rows.put(vec![RowChange { table: TABLE, key: commitment.0.to_vec(), value: Some(value) }])?;
    Ok(commitment)
}

/// Returns the document for a commitment, if this node has it.
pub fn find(rows: &dyn RowStore, commitment: &Digest) -> Result<Option<Value>> {
    let row = rows.get(TABLE, &commitment.0)?;
    Ok(row.as_deref().and_then(|row| row.get(SALT_BYTES..)).and_then(|text| serde_json::from_slice(text).ok()))
}

/// Returns the salt and text of a document, for sending to the other party.
pub fn export(rows: &dyn RowStore, commitment: &Digest) -> Result<Option<Vec<u8>>> {
    rows.get(TABLE, &commitment.0)
}

/// Stores the result of another node's [`export`]. Returns false, and stores nothing, unless it matches `commitment`.
pub fn import(rows: &dyn RowStore, commitment: &Digest, exported: Vec<u8>) -> Result<bool> {
    let parts = exported.split_first_chunk::<SALT_BYTES>();
    if parts.is_none_or(|(salt, text)| body::document(salt, text) != *commitment) {
        return Ok(false);
    }
    rows.put(vec![RowChange { table: TABLE, key: commitment.0.to_vec(), value: Some(exported) }])?;
    Ok(true)
}

/// Removes a document whose event was refused.
pub fn remove(rows: &dyn RowStore, commitment: &Digest) -> Result {
    rows.put(vec![RowChange { table: TABLE, key: commitment.0.to_vec(), value: None }])
}

/// The first bytes of the messages with which nodes exchange documents. Older versions of this software read them as an
/// oversized event count and drop the message.
pub const MESSAGE_PREFIX: &[u8] = b"MPDX";

/// The table that maps each commitment to its salt and document.
const TABLE: &str = "trade-document";

const SALT_BYTES: usize = 32;

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;
    use medproof_basics::rows::InMemoryRowStore;

    #[test]
    fn documents_are_stored_and_removed_and_commitments_are_unique() {
        let (rows, document) = (InMemoryRowStore::default(), serde_json::json!({ "packs": 500 }));
        let [first, second] = [(); 2].map(|()| store(&rows, &document).expect("kept"));
        assert_ne!(first, second);
        assert_eq!(find(&rows, &first), Ok(Some(document.clone())));
        remove(&rows, &first).expect("gone");
        assert_eq!((find(&rows, &first), find(&rows, &second)), (Ok(None), Ok(Some(document))));
    }
}
