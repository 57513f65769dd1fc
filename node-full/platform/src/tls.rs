//! The API's TLS certificate, which the node can replace while it runs.

use axum::{Extension, Router};
use axum_server::tls_rustls::RustlsConfig;
use medproof_basics::{
    clock::format_second,
    code::Code,
    config::ApiConfig,
    error::{NodeError, Result},
    folder,
};
use medproof_core::header::UnixMillis;
use rustls::{
    ServerConfig,
    pki_types::{CertificateDer, PrivateKeyDer, pem::PemObject},
};
use std::{
    ops::Range,
    path::{Path, PathBuf},
    sync::{Arc, Mutex, MutexGuard, PoisonError},
};

/// The certificate and key that new connections get. Clones share them.
#[derive(Clone)]
pub struct TlsCertificate {
    certificate_path: PathBuf,
    key_path: PathBuf,
    config: RustlsConfig,
    state: Arc<Mutex<LoadState>>,
}

struct LoadState {
    validity: Range<UnixMillis>,
    reload_error: Option<NodeError>,
}

impl TlsCertificate {
    /// Reads the configured pair. Returns `None` if the API has no TLS.
    pub fn load(config: &ApiConfig) -> Result<Option<Self>> {
        let (certificate_path, key_path) = match (&config.tls_certificate, &config.tls_key) {
            (Some(certificate), Some(key)) => (certificate.clone(), key.clone()),
            (None, None) => return Ok(None),
            // Fail instead of silently falling back to plaintext.
            (Some(path), None) | (None, Some(path)) => {
                return Err(NodeError::contents(path, "tls_certificate and tls_key come together"));
            }
        };
        let (config, validity) = read_pair(&certificate_path, &key_path)?;
        let state = Arc::new(Mutex::new(LoadState { validity, reload_error: None }));
        Ok(Some(Self { certificate_path, key_path, config: RustlsConfig::from_config(config), state }))
    }

    /// Reads both files again. Keeps the old pair if the new one is unreadable, mismatched or not valid at `now`.
    pub fn reload(&self, now: UnixMillis) -> Result {
        let reloaded = self.replace(now).map_err(|cause| {
            let values: Vec<&str> = cause.values().iter().map(|(_, value)| value.as_str()).collect();
            NodeError::new(Code::NodeCertificateReload).with("cause", values.join(": ")).with_source(cause)
        });
        self.lock().reload_error = reloaded.clone().err();
        reloaded
    }

    /// Lets the health endpoints of `router` report on this certificate.
    pub fn attach(&self, router: Router) -> Router {
        router.layer(Extension(self.clone()))
    }

    /// Returns the validity period of the certificate in use.
    pub fn validity(&self) -> Range<UnixMillis> {
        self.lock().validity.clone()
    }

    /// Returns the error of the last reload, if it failed.
    pub fn reload_error(&self) -> Option<NodeError> {
        self.lock().reload_error.clone()
    }

    /// Returns the server's TLS configuration.
    pub fn rustls_config(&self) -> RustlsConfig {
        self.config.clone()
    }

    fn replace(&self, now: UnixMillis) -> Result {
        let (config, validity) = read_pair(&self.certificate_path, &self.key_path)?;
        if now >= validity.end || now.0.saturating_add(ISSUER_CLOCK_SKEW_MS) < validity.start.0 {
            let period =
                format!("valid only from {} to {}", format_second(validity.start), format_second(validity.end));
            return Err(NodeError::contents(&self.certificate_path, period));
        }
        self.config.reload_from_config(config);
        self.lock().validity = validity;
        Ok(())
    }

    fn lock(&self) -> MutexGuard<'_, LoadState> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn read_pair(certificate: &Path, key: &Path) -> Result<(Arc<ServerConfig>, Range<UnixMillis>)> {
    let pem = folder::read(certificate)?;
    let chain: std::result::Result<Vec<_>, _> = CertificateDer::pem_slice_iter(&pem).collect();
    let chain = chain.map_err(|cause| NodeError::invalid_file(certificate, cause))?;
    let secret = PrivateKeyDer::from_pem_slice(&folder::read_private(key)?);
    let secret = secret.map_err(|cause| NodeError::invalid_file(key, cause))?;
    let validity = chain.first().and_then(validity);
    let validity = validity.ok_or_else(|| NodeError::contents(certificate, "no X.509 certificate"))?;
    let provider = medproof_basics::http_client::crypto_provider();
    let built = ServerConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()
        .and_then(|builder| builder.with_no_client_auth().with_single_cert(chain, secret));
    let mut built = built.map_err(|cause| NodeError::invalid_file(certificate, cause))?;
    built.alpn_protocols = vec![b"http/1.1".to_vec()];
    Ok((Arc::new(built), validity))
}

fn validity(certificate: &CertificateDer<'_>) -> Option<Range<UnixMillis>> {
    let (_, parsed) = x509_parser::parse_x509_certificate(certificate).ok()?;
    let [start, end] = [parsed.validity().not_before, parsed.validity().not_after]
        .map(|time| UnixMillis(u64::try_from(time.timestamp()).unwrap_or(0).saturating_mul(1_000)));
    Some(start..end)
}

/// Tolerance for a certificate that was issued a moment ago by a machine with a faster clock.
const ISSUER_CLOCK_SKEW_MS: u64 = 300_000;
