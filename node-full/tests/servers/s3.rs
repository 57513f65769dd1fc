//! An S3 server for tests: Versity's gateway, over TLS, with the bucket `medproof`. It checks request signatures and
//! stores each object as a file.

use super::{PASSWORD, ServerProcess, credentials_dir, find_executable, free_port};
use medproof_basics::config::{ObjectStoreConfig, ServerRole};
use std::{net::TcpStream, num::NonZeroU32, path::PathBuf, process::Command};

pub(crate) struct S3Server {
    pub(crate) server: ServerProcess,
    port: u16,
    dir: tempfile::TempDir,
}

impl S3Server {
    pub(crate) fn start() -> Option<Self> {
        let (mut run, dir, port) = (Command::new(find_executable("versitygw")?), credentials_dir(), free_port());
        std::fs::create_dir_all(dir.path().join("buckets/medproof")).unwrap();
        run.args([
            "--port",
            &format!("127.0.0.1:{port}"),
            "--access",
            "medproof",
            "--secret",
            PASSWORD,
            "--quiet",
            "--keep-alive",
        ]);
        for (flag, name) in [("--cert", "certificate.pem"), ("--key", "key.pem"), ("posix", "buckets")] {
            run.arg(flag).arg(dir.path().join(name));
        }
        let mut s3 = Self { server: ServerProcess::spawn(run, dir.path()), port, dir };
        s3.run();
        Some(s3)
    }

    pub(crate) fn run(&mut self) {
        self.server.run_until(|| TcpStream::connect(("127.0.0.1", self.port)).is_ok());
    }

    /// Returns the local directory where the server stores a node's objects. The node must be configured with
    /// [`Self::settings`].
    pub(crate) fn files(&self) -> PathBuf {
        self.dir.path().join("buckets/medproof/region")
    }

    pub(crate) fn settings(&self, role: ServerRole) -> ObjectStoreConfig {
        ObjectStoreConfig {
            url: "s3://medproof/region".into(),
            role,
            endpoint: Some(format!("https://127.0.0.1:{}", self.port)),
            region: Some("us-east-1".into()),
            key_id: Some("medproof".into()),
            secret_file: Some(self.dir.path().join("secret")),
            authorities: Some(self.dir.path().join("certificate.pem")),
            every_seconds: NonZeroU32::new(1),
            keep_days: None,
        }
    }
}
