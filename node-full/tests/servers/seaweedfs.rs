//! SeaweedFS as an S3 server. It creates a bucket with the first object.

use super::{PASSWORD, find_executable, free_port};
use serde_json::json;
use std::{fs, path::Path, process::Command};

/// Returns the command that runs all its services on loopback, with the data and credentials in `dir`.
pub(super) fn command(dir: &Path, port: u16) -> Option<Command> {
    let mut run = Command::new(find_executable("weed")?);
    let credentials = json!([{ "accessKey": "medproof", "secretKey": PASSWORD }]);
    let identity = json!({ "name": "medproof", "credentials": credentials, "actions": ["Admin"] });
    fs::write(dir.join("s3.json"), json!({ "identities": [identity] }).to_string()).unwrap();
    run.args(ARGUMENTS.split_whitespace()).arg(format!("-s3.port={port}"));
    run.args(["master", "volume", "filer"].map(|service| format!("-{service}.port={}", free_port())));
    run.args(["master", "volume", "filer", "s3"].map(|service| format!("-{service}.port.grpc={}", free_port())));
    Some(run)
}

const ARGUMENTS: &str = "-logtostderr server -dir=. -ip=127.0.0.1 -ip.bind=127.0.0.1 -master.telemetry=false
    -master.peers=none -master.volumeSizeLimitMB=64 -volume.max=100 -filer.localSocket=filer.sock
    -s3 -s3.config=s3.json -s3.cert.file=certificate.pem -s3.key.file=key.pem -s3.localSocket=s3.sock -s3.port.iceberg=0";
