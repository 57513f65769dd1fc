//! A pool of connections for each host that the URL names.

use super::{QUERY_TIMEOUT, url::DatabaseUrl};
use deadpool_postgres::{Manager, Pool, Runtime};
use medproof_basics::{
    code::Code,
    config::PostgresConfig,
    error::{NodeError, Result},
    http_client,
};
use rustls::{ClientConfig, RootCertStore};
use std::{path::Path, time::Duration};
use tokio_postgres::{Config, config::Host};
use tokio_postgres_rustls::MakeRustlsConnect;

/// The settings for new connections.
pub(super) struct Connector {
    pub(super) config: Config,
    tls: MakeRustlsConnect,
}

/// The connections to one host.
pub(super) struct HostPool {
    /// The host and port, for messages.
    pub(super) address: String,
    pub(super) pool: Pool,
}

impl Connector {
    pub(super) fn new(settings: &PostgresConfig) -> Result<Self> {
        let DatabaseUrl { mut config, authorities } = DatabaseUrl::parse(&settings.url)?;
        if let Some(path) = &settings.password_file {
            config.password(http_client::secret(path)?);
        }
        Ok(Self { config, tls: tls(settings.authorities.as_deref().or(authorities.as_deref()))? })
    }

    /// Builds pools of at most `size` connections. The driver can try several hosts too, but it never gets past one
    /// that accepts the connection and then stays silent.
    pub(super) fn pools(&self, size: usize) -> Result<Vec<HostPool>> {
        let (names, addresses) = (self.config.get_hosts().len(), self.config.get_hostaddrs().len());
        let (count, ports) = (names.max(addresses), self.config.get_ports().len());
        if count == 0 || ![0, count].contains(&names.min(addresses)) || ![0, 1, count].contains(&ports) {
            return Err(NodeError::new(Code::NodePostgresHosts));
        }
        let default_timeout = if count == 1 { QUERY_TIMEOUT } else { NEXT_HOST_TIMEOUT };
        let timeout = self.config.get_connect_timeout().copied().unwrap_or(default_timeout);
        let pool = |index| {
            let (address, config) = single_host(&self.config, index);
            let pool = Pool::builder(Manager::new(config, self.tls.clone())).max_size(size).runtime(Runtime::Tokio1);
            Ok(HostPool { address, pool: pool.create_timeout(Some(timeout)).build().map_err(NodeError::postgres)? })
        };
        (0..count).map(pool).collect()
    }
}

/// Returns the address and the settings of the host at `index`.
fn single_host(all: &Config, index: usize) -> (String, Config) {
    let (mut config, ip) = (without_hosts(all), all.get_hostaddrs().get(index));
    let port = all.get_ports().get(index).or(all.get_ports().first()).copied().unwrap_or(5432);
    config.port(port);
    if let Some(ip) = ip {
        config.hostaddr(*ip);
    }
    let name = match all.get_hosts().get(index) {
        Some(Host::Tcp(name)) => name.clone(),
        Some(Host::Unix(path)) => path.display().to_string(),
        None => ip.map(ToString::to_string).unwrap_or_default(),
    };
    config.host(&name);
    (format!("{name}:{port}"), config)
}

fn without_hosts(all: &Config) -> Config {
    let mut config = Config::new();
    if let Some(user) = all.get_user() {
        config.user(user);
    }
    if let Some(password) = all.get_password() {
        config.password(password);
    }
    if let Some(name) = all.get_dbname() {
        config.dbname(name);
    }
    if let Some(options) = all.get_options() {
        config.options(options);
    }
    if let Some(retries) = all.get_keepalives_retries() {
        config.keepalives_retries(retries);
    }
    if let Some(timeout) = all.get_connect_timeout() {
        config.connect_timeout(*timeout);
    }
    config
        .application_name("medproof")
        .ssl_mode(all.get_ssl_mode())
        .ssl_negotiation(all.get_ssl_negotiation())
        .channel_binding(all.get_channel_binding())
        .target_session_attrs(all.get_target_session_attrs())
        .load_balance_hosts(all.get_load_balance_hosts())
        .keepalives(all.get_keepalives())
        .keepalives_idle(KEEPALIVE_IDLE)
        .keepalives_interval(all.get_keepalives_interval().unwrap_or(KEEPALIVE_IDLE / 3))
        .tcp_user_timeout(2 * KEEPALIVE_IDLE);
    config
}

fn tls(authorities: Option<&Path>) -> Result<MakeRustlsConnect> {
    let (mut roots, certificates) = (RootCertStore::empty(), http_client::certificates(authorities)?);
    roots.add_parsable_certificates(certificates.iter().map(|certificate| certificate.der().into()));
    let tls = ClientConfig::builder_with_provider(medproof_basics::http_client::crypto_provider());
    let tls = tls.with_safe_default_protocol_versions().map_err(NodeError::postgres)?;
    Ok(MakeRustlsConnect::new(tls.with_root_certificates(roots).with_no_client_auth()))
}

/// The time for connecting to one of several hosts. It leaves a query time to try the next one.
const NEXT_HOST_TIMEOUT: Duration = Duration::from_secs(3);

/// The idle time before TCP keep-alive probes start.
const KEEPALIVE_IDLE: Duration = Duration::from_secs(15);
