//! The sections `[postgres]` and `[objects]`.

use serde::{Deserialize, Serialize};
use std::{num::NonZeroU32, path::PathBuf, time::Duration};

/// What a node does with a server that several nodes share.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum ServerRole {
    /// It copies the ledger there.
    #[default]
    Write,
    /// It relies on what another node copies there.
    Read,
}

/// A PostgreSQL database.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct Postgres {
    /// `postgresql://user@host:port/database`.
    pub url: String,
    /// A reader keeps no index of packs on its own disk.
    #[serde(default)]
    pub role: ServerRole,
    /// A file with the password.
    pub password_file: Option<PathBuf>,
    /// A PEM file with the CA certificates for the server; left out, the machine's own.
    pub authorities: Option<PathBuf>,
}

/// An S3 bucket, or a folder.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct Objects {
    /// `s3://bucket/prefix`, or the full path of a folder.
    pub url: String,
    /// A reader stores nothing there but its own EPCIS events.
    #[serde(default)]
    pub role: ServerRole,
    /// The S3 server; left out, `AWS_ENDPOINT_URL` or Amazon's.
    pub endpoint: Option<String>,
    /// Left out, `AWS_REGION` or `us-east-1`.
    pub region: Option<String>,
    /// Left out, `AWS_ACCESS_KEY_ID`.
    pub key_id: Option<String>,
    /// A file with the secret key; left out, `AWS_SECRET_ACCESS_KEY`.
    pub secret_file: Option<PathBuf>,
    /// A PEM file with the CA certificates for the server; left out, the machine's own.
    pub authorities: Option<PathBuf>,
    /// How often the node stores what is new; left out, 10.
    pub every_seconds: Option<NonZeroU32>,
    /// Events about packs leave the node's disk after so many days; left out, never.
    pub keep_days: Option<u32>,
}

impl Objects {
    /// The time between two copies.
    pub fn pause(&self) -> Duration {
        Duration::from_secs(self.every_seconds.map_or(10, |seconds| seconds.get().into()))
    }
}
