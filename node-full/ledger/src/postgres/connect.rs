//! Connections to PostgreSQL: verified TLS, unless the server is on this machine or the URL says `sslmode=disable`.

use super::QUERY_TIMEOUT;
use deadpool_postgres::{Manager, Pool, Runtime};
use medproof_basics::{
    config::PostgresConfig,
    error::{NodeError, Result},
    http_client,
};
use rustls::{ClientConfig, RootCertStore};
use std::{net::IpAddr, sync::Arc, time::Duration};
use tokio_postgres::{
    Config,
    config::{Host, SslMode},
};
use tokio_postgres_rustls::MakeRustlsConnect;

/// Builds a pool of at most `size` connections. `limit` is the statement timeout, or zero for none.
pub(super) fn pool(settings: &PostgresConfig, size: usize, limit: Duration) -> Result<Pool> {
    let mut config = parsed(&settings.url)?;
    if let Some(path) = &settings.password_file {
        config.password(http_client::secret(path)?);
    }
    let options =
        format!("{} -c jit=off -c statement_timeout={}", config.get_options().unwrap_or_default(), limit.as_millis());
    config
        .options(options)
        .application_name("medproof")
        .keepalives_idle(KEEPALIVE_IDLE)
        .tcp_user_timeout(2 * KEEPALIVE_IDLE);
    let mut roots = RootCertStore::empty();
    let authorities = http_client::certificates(settings.authorities.as_deref())?;
    roots.add_parsable_certificates(authorities.iter().map(|certificate| certificate.der().into()));
    let tls = ClientConfig::builder_with_provider(Arc::new(rustls::crypto::ring::default_provider()));
    let tls = tls
        .with_safe_default_protocol_versions()
        .map_err(NodeError::postgres)?
        .with_root_certificates(roots)
        .with_no_client_auth();
    let pool = Pool::builder(Manager::new(config, MakeRustlsConnect::new(tls)));
    pool.max_size(size)
        .runtime(Runtime::Tokio1)
        .create_timeout(Some(QUERY_TIMEOUT))
        .build()
        .map_err(NodeError::postgres)
}

fn parsed(url: &str) -> Result<Config> {
    // `tokio_postgres` does not recognise these two modes. Mapping them to `require` is safe, because our TLS
    // configuration always verifies the certificate and host name.
    let url = url.replace("sslmode=verify-full", "sslmode=require").replace("sslmode=verify-ca", "sslmode=require");
    let mut config: Config = url.parse()?;
    let is_local = |host: &Host| match host {
        Host::Tcp(name) => http_client::is_loopback(name),
        Host::Unix(_) => true,
    };
    if config.get_ssl_mode() == SslMode::Prefer {
        let is_local =
            config.get_hosts().iter().all(is_local) && config.get_hostaddrs().iter().all(IpAddr::is_loopback);
        config.ssl_mode(if is_local { SslMode::Disable } else { SslMode::Require });
    }
    Ok(config)
}

/// The idle time before TCP keep-alive probes start.
const KEEPALIVE_IDLE: Duration = Duration::from_secs(15);

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn remote_hosts_require_tls_unless_the_url_disables_it() {
        for (url, mode) in [
            ("postgresql://u@db.example/d", SslMode::Require),
            ("postgresql://u@localhost,db.example/d?sslmode=prefer", SslMode::Require),
            ("postgresql://localhost:5432@db.example/d", SslMode::Require),
            ("postgresql://u@localhost/d?host=db.example", SslMode::Require),
            ("host=localhost hostaddr=192.0.2.1", SslMode::Require),
            ("postgres://u@localhost/d?sslmode=verify-full", SslMode::Require),
            ("postgresql://u@db.example/d?sslmode=disable", SslMode::Disable),
            ("postgresql://u@[::1]/d", SslMode::Disable),
            ("host=/run/postgresql", SslMode::Disable),
        ] {
            assert_eq!(parsed(url).map(|config| config.get_ssl_mode()), Ok(mode), "{url}");
        }
    }
}
