//! The HTTP listener: loopback or TLS, with per-client connection limits and timeouts.

use super::connection::{ConnectionCounts, LimitedAcceptor};
use axum::Router;
use axum_server::{Handle, Server, tls_rustls::RustlsAcceptor};
use hyper_util::rt::{TokioExecutor, TokioTimer};
use medproof_basics::{
    code::Code,
    config::ApiConfig,
    error::{NodeError, Result},
};
use medproof_platform::tls::TlsCertificate;
use std::{
    net::{SocketAddr, TcpListener},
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
    serve_with(router, config, TlsCertificate::load(config)?.as_ref())
}

/// Like [`serve`], but with a certificate that the caller can reload. Needs a Tokio runtime.
pub fn serve_with(router: Router, config: &ApiConfig, tls: Option<&TlsCertificate>) -> Result<RunningServer> {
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
            let mut server = server
                .map(|_| RustlsAcceptor::new(tls.rustls_config()).handshake_timeout(header_time).acceptor(guarded));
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

/// The grace period for in-flight requests at shutdown.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(10);

const MAX_HEADERS: usize = 64;
const MAX_HEADER_BYTES: usize = 16 << 10;
