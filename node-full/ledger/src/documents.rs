//! Trade documents. The ledger holds only a salted hash (commitment) of each; the node stores the document and its
//! salt.

use medproof_basics::{
    db,
    db::{Codec, Readable, Table, Transaction},
    error::Result,
    keyring,
    rows::RowStore,
};
use medproof_core::hash::Digest;
use medproof_rules::body;
use serde_json::Value;

/// Stores a document and returns its commitment.
pub fn store(rows: &dyn RowStore, document: &Value) -> Result<Digest> {
    db::write_to(rows, SCOPE, |tx| insert(tx, document))
}

/// Like [`store`], as a part of a transaction.
pub fn insert(tx: &Transaction<'_>, document: &Value) -> Result<Digest> {
    let salt: [u8; 32] = keyring::random()?;
    let text = document.to_string().into_bytes();
    let commitment = body::document(&salt, &text);
    DOCUMENTS.insert(tx, &commitment, &(salt, text))?;
    Ok(commitment)
}

/// Returns the document for a commitment, if this node has it.
pub fn find(rows: &dyn RowStore, commitment: &Digest) -> Result<Option<Value>> {
    read(rows, commitment)
}

/// Like [`find`], for any source. Another node's document that is not JSON counts as absent.
pub fn read(rows: &(impl Readable + ?Sized), commitment: &Digest) -> Result<Option<Value>> {
    Ok(DOCUMENTS.get(rows, commitment)?.and_then(|(_, text)| serde_json::from_slice(&text).ok()))
}

/// Returns the salt and text of a document, for sending to the other party.
pub fn export(rows: &dyn RowStore, commitment: &Digest) -> Result<Option<Vec<u8>>> {
    Ok(DOCUMENTS.get(rows, commitment)?.map(|row| row.encoded()))
}

/// Stores the result of another node's [`export`]. Returns false, and stores nothing, unless it matches `commitment`.
pub fn import(rows: &dyn RowStore, commitment: &Digest, exported: Vec<u8>) -> Result<bool> {
    db::write_to(rows, SCOPE, |tx| insert_exported(tx, commitment, &exported))
}

/// Like [`import`], as a part of a transaction.
pub fn insert_exported(tx: &Transaction<'_>, commitment: &Digest, exported: &[u8]) -> Result<bool> {
    match Codec::decode_exact(exported) {
        Ok((salt, text)) if body::document(&salt, Vec::as_slice(&text)) == *commitment => {
            DOCUMENTS.insert(tx, commitment, &(salt, text)).map(|()| true)
        }
        _ => Ok(false),
    }
}

/// Removes a document whose event was refused.
pub fn remove(rows: &dyn RowStore, commitment: &Digest) -> Result {
    db::write_to(rows, SCOPE, |tx| DOCUMENTS.remove(tx, commitment))
}

/// The first bytes of the messages with which nodes exchange documents. Older versions of this software read them as an
/// oversized event count and drop the message.
pub const MESSAGE_PREFIX: &[u8] = b"MPDX";

/// The table that maps each commitment to its salt and document.
const DOCUMENTS: Table<Digest, ([u8; 32], Vec<u8>)> = Table::new("trade-document");

const SCOPE: &str = "documents";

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
