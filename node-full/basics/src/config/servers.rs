//! The `[postgres]` and `[objects]` sections of `config.toml`.

use serde::{Deserialize, Serialize};
use std::{num::NonZeroU32, path::PathBuf, time::Duration};

/// A node's role on a shared database or object store: writer or reader.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum ServerRole {
    /// The node replicates the ledger to the server.
    #[default]
    Write,
    /// The node reads what another node replicates.
    Read,
}

/// Settings for a PostgreSQL database.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct PostgresConfig {
    /// The connection URL: `postgresql://user@host:port/database`.
    pub url: String,
    /// Whether this node writes to the database or reads from it. A reading node keeps no index of packs on its own
    /// disk.
    #[serde(default)]
    pub role: ServerRole,
    /// A file with the password.
    pub password_file: Option<PathBuf>,
    /// A PEM file with the CA certificates for the server. Defaults to the system's.
    pub authorities: Option<PathBuf>,
}

/// Settings for the object store, which is an S3 bucket or a folder.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct ObjectStoreConfig {
    /// `s3://bucket/prefix`, or the full path of a folder.
    pub url: String,
    /// Whether this node writes to the object store or reads from it. A reading node uploads only its own EPCIS events.
    #[serde(default)]
    pub role: ServerRole,
    /// The S3 endpoint. Defaults to `AWS_ENDPOINT_URL`, then to Amazon's.
    pub endpoint: Option<String>,
    /// The region. Defaults to `AWS_REGION`, then to `us-east-1`.
    pub region: Option<String>,
    /// The access key id. Defaults to `AWS_ACCESS_KEY_ID`.
    pub key_id: Option<String>,
    /// A file with the secret key. Without it, the key is read from `AWS_SECRET_ACCESS_KEY`.
    pub secret_file: Option<PathBuf>,
    /// A PEM file with the CA certificates for the server. Defaults to the system's.
    pub authorities: Option<PathBuf>,
    /// The upload interval in seconds. Defaults to 10.
    pub every_seconds: Option<NonZeroU32>,
    /// The number of days after which pack events are removed from the node's disk. By default they are kept forever.
    pub keep_days: Option<u32>,
}

impl ObjectStoreConfig {
    /// Returns the interval between uploads.
    pub fn pause(&self) -> Duration {
        Duration::from_secs(self.every_seconds.map_or(10, |seconds| seconds.get().into()))
    }
}
