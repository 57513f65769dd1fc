//! The HTTP listener: loopback or TLS, with per-client connection limits and timeouts.

use super::connection::{ConnectionCounts, LimitedAcceptor};
use axum::Router;
use axum_server::{Handle, Server, tls_rustls::RustlsAcceptor};
use hyper_util::rt::{TokioExecutor, TokioTimer};
use medproof_basics::{
    code::Code,
    config::ApiConfig,
    error::{NodeError, Result},
    folder,
};
use rustls::{
    ServerConfig,
    pki_types::{CertificateDer, PrivateKeyDer, pem::PemObject},
};
use std::{
    net::{SocketAddr, TcpListener},
    path::Path,
    sync::Arc,
    time::Duration,
};
use tokio::task::JoinHandle;

/// A running server.
pub struct RunningServer {
    address: SocketAddr,
    handle: Handle<SocketAddr>,
    task: JoinHandle<std::io::Result<()>>,
}

/// Serves `router` on the configured address; port 0 picks a free port.
///
/// An address reachable from other machines needs a certificate or a TLS-terminating proxy.
pub async fn serve(router: Router, config: &ApiConfig) -> Result<RunningServer> {
    let tls = tls_config(config)?;
    if !config.listen.ip().is_loopback() && tls.is_none() && !config.behind_proxy {
        return Err(NodeError::new(Code::NodeHttpPlain).with("address", config.listen));
    }
    let listen = |cause| NodeError::new(Code::NodeHttpListen).with("address", config.listen).caused_by(cause);
    let listener = TcpListener::bind(config.listen).map_err(listen)?;
    listener.set_nonblocking(true).map_err(listen)?;
    let address = listener.local_addr().map_err(listen)?;
    let handle = Handle::new();
    let server = axum_server::from_tcp(listener).map_err(listen)?.handle(handle.clone());
    let service = router.into_make_service_with_connect_info::<SocketAddr>();
    let guarded = LimitedAcceptor::new(ConnectionCounts::new(), config.timeouts.write_s.duration());
    let header_time = config.timeouts.header_s.duration();
    let task = match tls {
        Some(tls) => {
            let mut server = server.map(|_| {
                RustlsAcceptor::new(axum_server::tls_rustls::RustlsConfig::from_config(Arc::new(tls)))
                    .handshake_timeout(header_time)
                    .acceptor(guarded)
            });
            set_http_limits(server.http_builder(), header_time);
            tokio::spawn(server.serve(service))
        }
        None => {
            let mut server: Server<SocketAddr, LimitedAcceptor> = server.map(|_| guarded);
            set_http_limits(server.http_builder(), header_time);
            tokio::spawn(server.serve(service))
        }
    };
    Ok(RunningServer { address, handle, task })
}

impl RunningServer {
    /// Returns the listen address.
    pub const fn address(&self) -> SocketAddr {
        self.address
    }

    /// Stops accepting requests and waits for those in flight to finish.
    pub async fn stop(self) {
        self.handle.graceful_shutdown(Some(SHUTDOWN_TIMEOUT));
        // Any error has already been reported through the affected requests.
        let _ = self.task.await;
    }
}

fn set_http_limits(builder: &mut hyper_util::server::conn::auto::Builder<TokioExecutor>, header_time: Duration) {
    builder
        .http1()
        .timer(TokioTimer::new())
        .header_read_timeout(header_time)
        .max_headers(MAX_HEADERS)
        .max_buf_size(MAX_HEADER_BYTES)
        .keep_alive(true);
}

fn tls_config(config: &ApiConfig) -> Result<Option<ServerConfig>> {
    let (certificate, key) = match (&config.tls_certificate, &config.tls_key) {
        (Some(certificate), Some(key)) => (certificate, key),
        (None, None) => return Ok(None),
        // If only the certificate or only the key is configured, fail instead of silently falling back to plaintext.
        (Some(path), None) | (None, Some(path)) => {
            return Err(NodeError::contents(path, "tls_certificate and tls_key come together"));
        }
    };
    let chain = certificates(certificate)?;
    let secret = PrivateKeyDer::from_pem_slice(&folder::read_private(key)?);
    let secret = secret.map_err(|cause| NodeError::invalid_file(key, cause))?;
    let provider = Arc::new(rustls::crypto::ring::default_provider());
    let built = ServerConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()
        .and_then(|builder| builder.with_no_client_auth().with_single_cert(chain, secret));
    let mut built = built.map_err(|cause| NodeError::invalid_file(certificate, cause))?;
    built.alpn_protocols = vec![b"http/1.1".to_vec()];
    Ok(Some(built))
}

fn certificates(path: &Path) -> Result<Vec<CertificateDer<'static>>> {
    let pem = folder::read(path)?;
    let chain: std::result::Result<Vec<_>, _> = CertificateDer::pem_slice_iter(&pem).collect();
    chain.map_err(|cause| NodeError::invalid_file(path, cause))
}

/// The grace period for in-flight requests at shutdown.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(10);

const MAX_HEADERS: usize = 64;
const MAX_HEADER_BYTES: usize = 16 << 10;
