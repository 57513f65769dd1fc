//! The optional Android app, which the start page offers for download with its hash.

use medproof_basics::{
    config::ApiConfig,
    error::{NodeError, Result},
    keyring::to_hex,
};
use sha2::{Digest, Sha256};
use std::{fs, path::PathBuf};

/// An Android package (APK) that the node serves together with its web pages.
#[derive(Debug)]
pub struct AndroidApp {
    /// The contents of the APK file.
    pub contents: Vec<u8>,
    /// Its SHA-256, so that users can check their download.
    pub hash: String,
}

impl AndroidApp {
    /// The file name under which it is served.
    pub const NAME: &str = "medproof.apk";

    /// Loads the configured APK, or else the one in the web folder. Returns `None` if there is neither.
    pub fn find(api: &ApiConfig) -> Result<Option<Self>> {
        let in_web_dir = || api.web_dir.as_ref().map(|folder| folder.join(Self::NAME)).filter(|path| path.is_file());
        api.android_app.clone().or_else(in_web_dir).map(Self::read).transpose()
    }

    fn read(path: PathBuf) -> Result<Self> {
        let contents = fs::read(&path).map_err(|cause| NodeError::file(&path, &cause))?;
        let hash = to_hex(&Sha256::digest(&contents));
        Ok(Self { contents, hash })
    }
}

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;

    #[test]
    fn configured_apk_takes_precedence_over_web_dir() {
        let place = tempfile::tempdir().expect("a folder");
        let found = |api: &ApiConfig| AndroidApp::find(api).expect("readable").map(|app| app.contents);
        let mut api = ApiConfig { web_dir: Some(place.path().into()), ..ApiConfig::default() };
        assert_eq!((found(&ApiConfig::default()), found(&api)), (None, None));
        fs::write(place.path().join(AndroidApp::NAME), b"beside").expect("written");
        assert_eq!(found(&api), Some(b"beside".to_vec()));
        let named = place.path().join("own.apk");
        api.android_app = Some(named.clone());
        assert!(AndroidApp::find(&api).is_err(), "a named file that is not there is a mistake");
        fs::write(named, b"named").expect("written");
        assert_eq!(found(&api), Some(b"named".to_vec()));
    }
}
