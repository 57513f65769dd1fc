//! `config.toml`: the operator's settings. Every field has a default.

mod servers;
mod timeouts;

use crate::{
    code::Code,
    error::{NodeError, Result},
    folder::{self, DataFolder},
};
use medproof_core::identity::MemberId;
use serde::{Deserialize, Serialize};
pub use servers::{ObjectStoreConfig, PostgresConfig, ServerRole};
use std::{net::SocketAddr, path::PathBuf};
pub use timeouts::{TimeoutSeconds, Timeouts};

/// The configuration of one node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
#[serde(default, deny_unknown_fields)]
pub struct Config {
    /// The time zone of reports and expiry dates, such as `Asia/Shanghai`. Defaults to the system's.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub time_zone: Option<String>,
    /// The member organisation that the node signs events for.
    pub member: MemberConfig,
    /// The HTTP API and web pages.
    pub api: ApiConfig,
    /// The consensus network.
    pub consensus: ConsensusConfig,
    /// The ledger file.
    pub store: LedgerStoreConfig,
    /// Patients' records.
    pub records: RecordsConfig,
    /// The member organisation's own OpenID Connect provider.
    #[serde(skip_serializing_if = "OpenIdConfig::is_default")]
    pub login: OpenIdConfig,
    /// The witnesses that cosign the log's checkpoints.
    #[serde(rename = "witness", skip_serializing_if = "Vec::is_empty")]
    pub witnesses: Vec<WitnessConfig>,
    /// The database for reports and queries.
    pub postgres: Option<PostgresConfig>,
    /// The object storage for blocks, tiles, snapshots and EPCIS events.
    pub objects: Option<ObjectStoreConfig>,
}

/// The settings for one witness: a server that cosigns checkpoints using the C2SP tlog-witness protocol.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct WitnessConfig {
    /// The witness's base URL, without `/add-checkpoint`.
    pub url: String,
    /// Its verifier key: `name+hash+base64`.
    pub key: String,
}

/// Settings for the member organisation that the node signs events for.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(default, deny_unknown_fields)]
pub struct MemberConfig {
    /// The member's ID on the ledger.
    pub number: u32,
    /// The lane (an independent sequence of event numbers) that this system uses, below 16,384. Systems that share a
    /// signing key must use different lanes.
    pub lane: u16,
    /// The site to record in events: either a GLN written as an integer, or an ID of at least 10^13 that the member
    /// chooses.
    pub site: u64,
}

/// Settings for the HTTP API and web pages.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(default, deny_unknown_fields)]
pub struct ApiConfig {
    /// The listen address.
    pub listen: SocketAddr,
    /// A PEM file with the TLS certificate chain. Listening on a non-loopback address requires both this and `tls_key`.
    pub tls_certificate: Option<PathBuf>,
    /// A PEM file with the certificate's private key.
    pub tls_key: Option<PathBuf>,
    /// Whether a reverse proxy terminates TLS for the node.
    pub behind_proxy: bool,
    /// A folder with pages to serve.
    pub web_dir: Option<PathBuf>,
    /// An Android app to offer on the start page. Defaults to `medproof.apk` in `web_dir`, if it exists.
    pub android_app: Option<PathBuf>,
    /// The hosts that members may use for webhooks.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub webhook_hosts: Vec<String>,
    /// The rate limits.
    pub limits: RateLimits,
    /// The request timeouts.
    #[serde(skip_serializing_if = "Timeouts::is_default")]
    pub timeouts: Timeouts,
}

/// Rate limits, in requests per minute per caller.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(default, deny_unknown_fields)]
#[expect(clippy::exhaustive_structs, reason = "a configuration has these fields")]
pub struct RateLimits {
    /// The limit for cheap requests: web pages, block headers and health checks.
    pub light: u32,
    /// The limit for proofs and queries.
    pub query: u32,
    /// The limit for changes to the ledger.
    pub change: u32,
    /// The limit for reports submitted without a token. The same limit applies separately to refused requests and to
    /// wrong passwords, and a quarter of it to the photos of reports.
    pub report: u32,
    /// The limit for unauthenticated lookups of individual packs. It applies only to products whose serials can be
    /// guessed.
    pub exact: u32,
}

/// Settings for the consensus network.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(default, deny_unknown_fields)]
pub struct ConsensusConfig {
    /// The consensus engine's listen address.
    pub listen: SocketAddr,
    /// The other nodes: `name@host:port`.
    pub peers: Vec<String>,
}

/// Settings for the ledger file.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(default, deny_unknown_fields)]
pub struct LedgerStoreConfig {
    /// The page cache size, in MiB.
    pub cache_mib: u32,
}

/// Settings for patient records.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(default, deny_unknown_fields)]
pub struct RecordsConfig {
    /// The maximum delay, in minutes, before a patient record's commitment is sent to the ledger. The actual delay is
    /// random.
    pub window_minutes: u32,
    /// The retention period, in days. A patient's data cannot be erased until this long after their newest record.
    pub keep_days: u32,
}

/// Settings for the member organisation's own OpenID Connect provider.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(default, deny_unknown_fields)]
pub struct OpenIdConfig {
    /// The issuer URL.
    pub openid_issuer: Option<String>,
    /// This node's client id.
    pub openid_client: String,
    /// A file with the client secret, if there is one.
    pub openid_secret: Option<PathBuf>,
    /// The claim that holds the account name.
    pub openid_claim: String,
    /// The scopes that the node asks for. It always adds `openid`.
    pub openid_scopes: Vec<String>,
    /// A PEM file with the CA certificates for the OpenID provider. Defaults to the system's CA certificates.
    pub openid_authorities: Option<PathBuf>,
    /// Whether the provider may log a user in from its own session, without asking for credentials. In a shared
    /// browser, the next person can then log in as the previous one.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub openid_reuse_session: bool,
}

impl OpenIdConfig {
    /// Returns true if every setting has its default value.
    fn is_default(&self) -> bool {
        *self == Self::default()
    }
}

impl MemberConfig {
    /// Returns the member's ledger id.
    pub const fn id(&self) -> MemberId {
        MemberId(self.number)
    }

    /// Returns the site as a GLN, if it is one.
    pub fn gln(&self) -> Option<String> {
        (self.site < OWN_SITE).then(|| format!("{:013}", self.site))
    }
}

impl Config {
    /// Returns the node's PostgreSQL role, if PostgreSQL is configured.
    pub fn postgres_role(&self) -> Option<ServerRole> {
        self.postgres.as_ref().map(|postgres| postgres.role)
    }

    /// Loads the configuration from the data folder, or the defaults if there is none.
    pub fn load(folder: &DataFolder) -> Result<Self> {
        let path = folder.config();
        if !path.exists() {
            return Ok(Self::default());
        }
        let config: Self = folder::read_toml(&path)?;
        // Some lanes are reserved for events from documents and for approved events. Reject a configuration that uses a
        // reserved lane, because two sources would then assign the same event numbers.
        if config.member.lane & (DOCUMENT_LANES | APPROVED_LANES) != 0 {
            return Err(NodeError::new(Code::NodeMemberLane).with("found", config.member.lane));
        }
        Ok(config)
    }

    /// Saves the configuration to the data folder.
    pub fn save(&self, folder: &DataFolder) -> Result {
        let path = folder.config();
        let text = toml::to_string(self).map_err(|cause| NodeError::invalid_file(&path, cause))?;
        folder::write_public(&path, text.as_bytes())
    }
}

impl Default for MemberConfig {
    fn default() -> Self {
        Self { number: 1, lane: 0, site: OWN_SITE }
    }
}

impl Default for ApiConfig {
    fn default() -> Self {
        let listen = SocketAddr::from(([127, 0, 0, 1], 7410));
        Self {
            listen,
            tls_certificate: None,
            tls_key: None,
            behind_proxy: false,
            web_dir: None,
            android_app: None,
            webhook_hosts: Vec::new(),
            limits: RateLimits::default(),
            timeouts: Timeouts::default(),
        }
    }
}

impl Default for RateLimits {
    fn default() -> Self {
        Self { light: 30_000, query: 12_000, change: 6_000, report: 60, exact: 60 }
    }
}

impl Default for ConsensusConfig {
    fn default() -> Self {
        Self { listen: SocketAddr::from(([127, 0, 0, 1], 7411)), peers: Vec::new() }
    }
}

impl Default for LedgerStoreConfig {
    fn default() -> Self {
        Self { cache_mib: 64 }
    }
}

impl Default for RecordsConfig {
    fn default() -> Self {
        Self { window_minutes: 15, keep_days: 3_650 }
    }
}

impl Default for OpenIdConfig {
    fn default() -> Self {
        Self {
            openid_issuer: None,
            openid_client: "medproof".into(),
            openid_secret: None,
            openid_claim: "preferred_username".into(),
            openid_scopes: vec!["openid".into(), "profile".into()],
            openid_authorities: None,
            openid_reuse_session: false,
        }
    }
}

/// The first site number outside the range of GLNs.
pub const OWN_SITE: u64 = 10_000_000_000_000;

/// The bit that marks a lane as reserved for events from documents. The configured lane must not have this bit set.
pub const DOCUMENT_LANES: u16 = 1 << 15;

/// The bit that marks a lane as reserved for approved events. The configured lane must not have this bit set.
pub const APPROVED_LANES: u16 = 1 << 14;

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;

    #[test]
    fn round_trips_and_reports_unknown_fields() {
        let temp_dir = tempfile::tempdir().expect("a folder");
        let folder = DataFolder::new(temp_dir.path());
        assert_eq!(Config::load(&folder), Ok(Config::default()));
        let config = Config { store: LedgerStoreConfig { cache_mib: 7 }, ..Config::default() };
        config.save(&folder).expect("written");
        assert_eq!(Config::load(&folder), Ok(config));
        folder::write_public(&folder.config(), b"[api]\nlisen = 1\n").expect("written");
        let error = Config::load(&folder).expect_err("a typing error");
        assert_eq!(error.code().as_str(), "node.file.contents");
        assert!(error.to_string().contains("lisen"));
    }

    #[test]
    fn invalid_value_is_reported_with_its_line() {
        let temp_dir = tempfile::tempdir().expect("a folder");
        let folder = DataFolder::new(temp_dir.path());
        for (text, line) in [
            ("store = 1", 1),
            ("# 配置\r\n[store]\r\n\r\ncache_mib = \"64\"\r\n", 4),
            ("[api]\nbehind_proxy = true\nlisten = 127.0.0.1:7410\n", 3),
        ] {
            folder::write_public(&folder.config(), text.as_bytes()).expect("written");
            let message = Config::load(&folder).expect_err("a wrong value").to_string();
            assert!(message.contains(&format!("line {line}: ")), "{message}");
        }
    }

    #[test]
    fn rejects_reserved_lanes() {
        let temp_dir = tempfile::tempdir().expect("a folder");
        let folder = DataFolder::new(temp_dir.path());
        for (lane, found) in
            [(0, None), (16_383, None), (16_384, Some("node.member.lane")), (32_768, Some("node.member.lane"))]
        {
            folder::write_public(&folder.config(), format!("[member]\nlane = {lane}\n").as_bytes()).expect("written");
            let loaded = Config::load(&folder);
            assert_eq!(loaded.as_ref().err().map(|error| error.code().as_str()), found, "{lane}");
            assert!(loaded.map_or(true, |config| config.member.lane == lane));
        }
    }
}
