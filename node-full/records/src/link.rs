//! Paging links for searches that were submitted as a POST form. Proxies log URLs, so the search terms in these links
//! are encrypted. Links are valid until the node restarts.

use crate::{
    PatientRecordStore,
    seal::{RowLocation, RowSecret},
};
use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use std::sync::OnceLock;

/// The key that encrypts paging links.
#[derive(Debug, Default)]
pub(crate) struct PagingLinkKey(OnceLock<RowSecret>);

impl PatientRecordStore {
    /// Encrypts the query string `search` for use in a link to `path`.
    pub fn seal_search(&self, path: &str, search: &str) -> Result<String> {
        let sealed = self.links.secret()?.seal(location_for(path), search.as_bytes())?;
        Ok(URL_SAFE_NO_PAD.encode(sealed))
    }

    /// Decrypts the search in a link to `path`.
    pub fn open_search(&self, path: &str, sealed: &str) -> Result<String> {
        let sealed = URL_SAFE_NO_PAD.decode(sealed).unwrap_or_default();
        let text = self.links.secret()?.open(location_for(path), &sealed);
        let text = text.and_then(|text| String::from_utf8(text.to_vec()).ok());
        text.ok_or_else(|| NodeError::new(Code::RequestParameter).with("name", PAGE_PARAMETER))
    }
}

impl PagingLinkKey {
    fn secret(&self) -> Result<&RowSecret> {
        if self.0.get().is_none() {
            // Setting fails if another thread has just stored a secret. Both threads then use that one.
            let _ = self.0.set(RowSecret::generate()?);
        }
        self.0.get().ok_or_else(|| NodeError::new(Code::NodeRandom).with("cause", "no secret"))
    }
}

fn location_for(path: &str) -> RowLocation<'_> {
    RowLocation { table: "search", key: path.as_bytes() }
}

/// The query parameter that holds an encrypted search.
pub const PAGE_PARAMETER: &str = "_page";

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;

    #[test]
    fn link_is_encrypted_and_bound_to_path_and_key() {
        let (links, other) = (PagingLinkKey::default(), PagingLinkKey::default());
        let secret = links.secret().expect("a secret");
        let sealed = secret.seal(location_for("/fhir/Patient"), b"name=ada").expect("sealed");
        assert!(!sealed.windows(3).any(|part| part == b"ada"));
        let open =
            |links: &PagingLinkKey, path| links.secret().expect("a secret").open(location_for(path), &sealed).is_some();
        assert!(open(&links, "/fhir/Patient") && !open(&links, "/fhir/Medication") && !open(&other, "/fhir/Patient"));
    }
}
