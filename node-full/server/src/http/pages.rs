//! The static files of the web pages, loaded once at startup. No other file can be requested.

use super::{android_app::AndroidApp, compression, headers::MANUAL_POLICY};
use axum::{
    http::{HeaderMap, HeaderValue, StatusCode, header},
    response::{IntoResponse, Response},
};
use bytes::Bytes;
use flate2::{Compression, read::GzDecoder};
use medproof_basics::error::{NodeError, Result};
use sha2::{Digest, Sha256};
use std::{
    collections::HashMap,
    env, fs,
    io::{self, Read},
    path::{Path, PathBuf},
    sync::OnceLock,
};

/// Static files by path, without the leading slash.
#[derive(Debug, Default)]
pub struct StaticPages(HashMap<String, StaticFile>);

#[derive(Debug)]
struct StaticFile {
    /// The plain contents. An embedded file gets them on first use, because most clients accept gzip.
    contents: OnceLock<Bytes>,
    /// The gzipped form in the binary; empty for other files.
    embedded: &'static [u8],
    /// The gzipped contents, computed on first request; `None` if that saves nothing.
    gzip: OnceLock<Option<Bytes>>,
    media_type: &'static str,
    tag: String,
    /// Whether the name contains a content hash.
    is_named_by_hash: bool,
}

/// The file name of the start page, which is the page for patients.
const START_PAGE: &str = "index.html";

/// The gzipped files embedded in the binary; empty unless it was built by `cargo xtask install` or `dist`.
static BUILT_IN: &[(&str, &[u8])] = include!(concat!(env!("OUT_DIR"), "/pages.rs"));

impl StaticPages {
    /// Loads the files under `folder`, or else the embedded ones, or else those of the checkout that the program runs in.
    pub fn load(folder: Option<&Path>) -> Result<Self> {
        let mut files = HashMap::new();
        match folder.map(Path::to_path_buf).or_else(checkout_pages) {
            Some(folder) => add_folder(&mut files, &folder, "")?,
            None => {
                for (name, gzip) in BUILT_IN {
                    files.insert((*name).to_owned(), StaticFile::from_gzip(name, gzip)?);
                }
            }
        }
        Ok(Self(files))
    }

    /// Returns true if the binary has embedded pages.
    pub fn are_built_in() -> bool {
        !BUILT_IN.is_empty()
    }

    /// Returns true if the node has pages without the setting `api.web_dir`.
    pub fn have_default() -> bool {
        Self::are_built_in() || checkout_pages().is_some()
    }

    /// Returns true if the console is among the pages.
    pub fn has_console(&self) -> bool {
        self.0.contains_key("console/index.html")
    }

    /// Adds a file, such as the chain's trust anchor, unless a file with that name already exists.
    #[must_use]
    pub fn with(mut self, name: &str, contents: Vec<u8>) -> Self {
        self.0.entry(name.to_owned()).or_insert_with(|| StaticFile::new(name, contents));
        self
    }

    /// Adds the Android app. Also inserts the app's hash into the start page, which then offers the download.
    #[must_use]
    pub fn with_android_app(mut self, app: AndroidApp) -> Self {
        self.add_setting("app", &app.hash);
        self.0.insert(AndroidApp::NAME.to_owned(), StaticFile::new(AndroidApp::NAME, app.contents));
        self
    }

    /// Returns the names and contents of the files directly in `folder`, which ends with a slash.
    pub(super) fn files_in(&self, folder: &str) -> Vec<(String, Bytes)> {
        let files = self.0.iter().filter_map(|(path, file)| Some((path.strip_prefix(folder)?, file)));
        let direct = files.filter(|(name, _)| !name.contains('/'));
        direct.map(|(name, file)| (name.into(), file.contents().clone())).collect()
    }

    /// Adds or replaces a file.
    pub(super) fn insert(&mut self, path: &str, contents: Bytes) {
        self.0.insert(path.into(), StaticFile::new(path, contents));
    }

    /// Adds the files under `folder`, with `prefix` before their paths.
    pub(super) fn add_folder(&mut self, folder: &Path, prefix: &str) -> Result {
        add_folder(&mut self.0, folder, prefix)
    }

    /// Inserts `<meta name="medproof-{name}">` into the start page. Neither argument is escaped.
    pub(crate) fn add_setting(&mut self, name: &str, value: &str) {
        if let Some(start) = self.0.get_mut(START_PAGE) {
            let meta = format!("<meta name=\"medproof-{name}\" content=\"{value}\"></head>");
            let page = String::from_utf8_lossy(start.contents()).replacen("</head>", &meta, 1);
            *start = StaticFile::new(START_PAGE, page.into_bytes());
        }
    }

    /// Serves the file at `path`, or the index page if it is a folder.
    pub fn find(&self, path: &str, headers: &HeaderMap) -> Option<Response> {
        let path = path.trim_start_matches('/');
        let is_folder = path.is_empty() || path.ends_with('/');
        let file = if is_folder { self.0.get(&format!("{path}index.html")) } else { self.0.get(path) }?;
        let is_unmodified = headers.get(header::IF_NONE_MATCH).is_some_and(|tag| tag.as_bytes() == file.tag.as_bytes());
        let gzip = file.gzip().filter(|_| compression::accepts_gzip(headers));
        let body = if is_unmodified { Bytes::new() } else { gzip.unwrap_or_else(|| file.contents()).clone() };
        let status = if is_unmodified { StatusCode::NOT_MODIFIED } else { StatusCode::OK };
        let mut response = (status, body).into_response();
        let response_headers = response.headers_mut();
        response_headers.insert(header::CONTENT_TYPE, HeaderValue::from_static(file.media_type));
        if gzip.is_some() && !is_unmodified {
            compression::mark_gzip(response_headers);
        }
        if let Ok(tag) = HeaderValue::from_str(&file.tag) {
            response_headers.insert(header::ETAG, tag);
        }
        if path.starts_with("manual/") {
            response_headers.insert(header::CONTENT_SECURITY_POLICY, HeaderValue::from_static(MANUAL_POLICY));
        }
        if file.is_named_by_hash {
            response_headers
                .insert(header::CACHE_CONTROL, HeaderValue::from_static("public, max-age=31536000, immutable"));
        }
        Some(response)
    }
}

impl StaticFile {
    fn new(name: &str, contents: impl Into<Bytes>) -> Self {
        let contents = contents.into();
        let digest = Sha256::digest(&contents);
        let tag = format!("\"{}\"", medproof_basics::keyring::to_hex(digest.get(..16).unwrap_or_default()));
        let is_named_by_hash = is_named_by_hash(name);
        let contents = OnceLock::from(contents);
        Self { contents, embedded: &[], gzip: OnceLock::new(), media_type: media_type(name), tag, is_named_by_hash }
    }

    fn from_gzip(name: &str, gzip: &'static [u8]) -> Result<Self> {
        let contents = gunzip(gzip).map_err(|cause| NodeError::file(Path::new(name), &cause))?;
        let smaller = OnceLock::from((gzip.len() < contents.len()).then(|| Bytes::from_static(gzip)));
        Ok(Self { contents: OnceLock::new(), embedded: gzip, gzip: smaller, ..Self::new(name, contents) })
    }

    fn contents(&self) -> &Bytes {
        // `from_gzip` has checked that these bytes decompress.
        self.contents.get_or_init(|| gunzip(self.embedded).unwrap_or_default())
    }

    fn gzip(&self) -> Option<&Bytes> {
        let pack = || compression::gzip(self.contents(), Compression::best());
        compression::is_compressible(self.media_type).then(|| self.gzip.get_or_init(pack).as_ref()).flatten()
    }
}

fn gunzip(gzip: &[u8]) -> io::Result<Bytes> {
    let mut contents = Vec::new();
    GzDecoder::new(gzip).read_to_end(&mut contents)?;
    Ok(contents.into())
}

/// Finds `target/web/site` for a program without embedded pages that runs from `target/debug` or `target/release`.
fn checkout_pages() -> Option<PathBuf> {
    let program = env::current_exe().and_then(fs::canonicalize).ok().filter(|_| BUILT_IN.is_empty())?;
    // A copy of the program must not serve scripts from whatever folder is near it.
    let profile = program.parent().filter(|folder| folder.join(".cargo-lock").exists())?;
    Some(profile.parent()?.join("web/site")).filter(|site| site.join(START_PAGE).is_file())
}

fn add_folder(files: &mut HashMap<String, StaticFile>, folder: &Path, below: &str) -> Result {
    let to_error = |cause| NodeError::file(folder, &cause);
    for entry in fs::read_dir(folder).map_err(to_error)? {
        let entry = entry.map_err(to_error)?;
        let (path, name) = (entry.path(), entry.file_name().to_string_lossy().into_owned());
        // Never serve hidden files or symbolic links.
        let kind = entry.file_type().map_err(to_error)?;
        if name.starts_with('.') || kind.is_symlink() {
            continue;
        }
        if kind.is_dir() {
            add_folder(files, &path, &format!("{below}{name}/"))?;
        } else {
            let contents = fs::read(&path).map_err(|cause| NodeError::file(&path, &cause))?;
            let name = format!("{below}{name}");
            let file = StaticFile::new(&name, contents);
            files.insert(name, file);
        }
    }
    Ok(())
}

/// Returns true for a content-hashed build asset, which can be cached forever: `assets/index-Dbxz0QAW.js`.
fn is_named_by_hash(name: &str) -> bool {
    let Some((folder, name)) = name.rsplit_once('/') else { return false };
    let stem = name.rsplit_once('.').filter(|_| folder.ends_with("assets")).map_or("", |(stem, _)| stem);
    let hash = stem.len().checked_sub(HASH_LEN + 1).and_then(|at| stem.get(at..)?.strip_prefix('-'));
    hash.is_some_and(|hash| hash.bytes().all(|letter| letter.is_ascii_alphanumeric() || b"-_".contains(&letter)))
}

/// The length of the content hash in an asset's name.
const HASH_LEN: usize = 8;

fn media_type(name: &str) -> &'static str {
    let ending = name.rsplit('.').next().unwrap_or_default();
    match ending {
        "html" => "text/html; charset=utf-8",
        "js" | "mjs" => "text/javascript; charset=utf-8",
        "css" => "text/css; charset=utf-8",
        "json" | "map" => "application/json",
        "webmanifest" => "application/manifest+json",
        "wasm" => "application/wasm",
        "svg" => "image/svg+xml",
        "png" => "image/png",
        "webp" => "image/webp",
        "ico" => "image/x-icon",
        "woff2" => "font/woff2",
        "txt" | "md" => "text/plain; charset=utf-8",
        "zip" => "application/zip",
        "tgz" => "application/gzip",
        "apk" => "application/vnd.android.package-archive",
        "mpbundle" => "application/vnd.medproof.bundle",
        "mpanchor" => "application/vnd.medproof.anchor",
        _ => "application/octet-stream",
    }
}

#[cfg(test)]
#[expect(clippy::unwrap_used, reason = "tests")]
mod tests {
    use super::*;

    fn found(pages: &StaticPages, path: &str, request_headers: &[(header::HeaderName, &str)]) -> Response {
        let headers = request_headers.iter().map(|(name, value)| (name.clone(), HeaderValue::from_str(value).unwrap()));
        pages.find(path, &headers.collect()).unwrap()
    }

    #[test]
    fn files_are_gzipped_and_hashed_assets_are_immutable() {
        let pages =
            StaticPages::default().with("assets/index-Dbxz0QAW.js", vec![b'a'; 5_000]).with("sw.js", vec![b'a'; 5_000]);
        let plain = found(&pages, "/assets/index-Dbxz0QAW.js", &[]);
        assert_eq!(plain.headers()[header::CACHE_CONTROL], "public, max-age=31536000, immutable");
        assert!(!plain.headers().contains_key(header::CONTENT_ENCODING));
        let packed = found(&pages, "/sw.js", &[(header::ACCEPT_ENCODING, "gzip, br")]);
        assert_eq!(packed.headers()[header::CONTENT_ENCODING], "gzip");
        assert!(!packed.headers().contains_key(header::CACHE_CONTROL), "its name stays when it changes");
        let tag = packed.headers()[header::ETAG].to_str().unwrap();
        let again = found(&pages, "/sw.js", &[(header::ACCEPT_ENCODING, "gzip"), (header::IF_NONE_MATCH, tag)]);
        assert_eq!(again.status(), StatusCode::NOT_MODIFIED);
    }

    #[test]
    fn embedded_files_stay_compressed_until_a_client_needs_them_plain() {
        let text = b"a page ".repeat(1_000);
        let packed = compression::gzip(&text, Compression::best()).unwrap();
        let file = StaticFile::from_gzip("a.html", Box::leak(packed.to_vec().into_boxed_slice())).unwrap();
        assert_eq!((file.gzip(), &file.tag), (Some(&packed), &StaticFile::new("a.html", text.clone()).tag));
        let pages = StaticPages(HashMap::from([("a.html".to_owned(), file)]));
        let held = || pages.0.get("a.html").unwrap().contents.get().map(|it| it.to_vec());
        found(&pages, "/a.html", &[(header::ACCEPT_ENCODING, "gzip")]);
        assert_eq!(held(), None);
        found(&pages, "/a.html", &[]);
        assert_eq!(held(), Some(text));
        assert!(StaticFile::from_gzip("a.html", b"no gzip").is_err());
    }

    #[test]
    fn start_page_contains_the_app_hash() {
        let app = AndroidApp { contents: b"an app".to_vec(), hash: "0f".into() };
        let page =
            StaticPages::default().with(START_PAGE, b"<head><title>a</title></head>".to_vec()).with_android_app(app);
        let start = String::from_utf8(page.0.get(START_PAGE).unwrap().contents().to_vec()).unwrap();
        assert_eq!(start, "<head><title>a</title><meta name=\"medproof-app\" content=\"0f\"></head>");
        let file = found(&page, "/medproof.apk", &[]);
        assert_eq!(file.headers()[header::CONTENT_TYPE], "application/vnd.android.package-archive");
    }

    #[test]
    fn recognises_only_hashed_asset_names() {
        assert!(["assets/index-Dbxz0QAW.js", "my/assets/zh-Hans-DK0eS6-_.json"].into_iter().all(is_named_by_hash));
        let others = [
            "x-accounts.html",
            "widget/v1/medproof-verify.js",
            "assets/icon.svg",
            "assets/index-Dbxz0QAW",
            "sw.js",
            "",
        ];
        assert!(!others.into_iter().any(is_named_by_hash));
    }
}
