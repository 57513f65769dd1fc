//! An S3 server for tests: Versity's gateway or SeaweedFS, over TLS, with the bucket `medproof`. Both check request
//! signatures.

use super::{PASSWORD, ServerProcess, credentials_dir, find_executable, free_port, seaweedfs};
use medproof_basics::config::{ObjectStoreConfig, ServerRole};
use medproof_ledger::objects::ObjectStorageClient;
use std::{
    env, fs,
    net::TcpStream,
    num::NonZeroU32,
    path::{Path, PathBuf},
    process::Command,
};

pub(crate) struct S3Server {
    pub(crate) server: ServerProcess,
    port: u16,
    dir: tempfile::TempDir,
}

impl S3Server {
    pub(crate) fn start() -> Option<Self> {
        let (dir, port) = (credentials_dir(), free_port());
        let run = if is_seaweedfs() { seaweedfs::command(dir.path(), port) } else { versity(dir.path(), port) }?;
        let mut s3 = Self { server: ServerProcess::spawn(run, dir.path()).killed_on_stop(), port, dir };
        s3.run();
        Some(s3)
    }

    pub(crate) fn run(&mut self) {
        self.server.run_until(|| TcpStream::connect(("127.0.0.1", self.port)).is_ok());
        if is_seaweedfs() {
            // It listens before its volumes accept data.
            let (bucket, object) = (self.bucket(), [("ready".to_owned(), vec![1])]);
            self.server.run_until(|| bucket.create_all(&object).and_then(|()| bucket.delete("ready")).is_ok());
        }
    }

    /// Returns a folder with the current objects of a node that has [`Self::settings`]. Its parent is the bucket.
    pub(crate) fn files(&self) -> PathBuf {
        // Versity stores each object as a file there.
        let folder = self.dir.path().join("buckets/medproof");
        if is_seaweedfs() {
            let bucket = self.bucket();
            for name in bucket.list("", "").unwrap() {
                fs::create_dir_all(folder.join(&name).parent().unwrap()).unwrap();
                fs::write(folder.join(&name), bucket.get(&name).unwrap().unwrap()).unwrap();
            }
        }
        folder.join("region")
    }

    fn bucket(&self) -> ObjectStorageClient {
        ObjectStorageClient::new(&ObjectStoreConfig { url: "s3://medproof".into(), ..self.settings(ServerRole::Write) })
            .unwrap()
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

fn is_seaweedfs() -> bool {
    env::var_os("MEDPROOF_SEAWEEDFS").is_some()
}

fn versity(dir: &Path, port: u16) -> Option<Command> {
    let mut run = Command::new(find_executable("versitygw")?);
    fs::create_dir_all(dir.join("buckets/medproof")).unwrap();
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
        run.arg(flag).arg(dir.join(name));
    }
    Some(run)
}
