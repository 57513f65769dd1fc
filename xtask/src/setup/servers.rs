//! PostgreSQL, PgBouncer, nginx and S3 servers. Tests start their own instances, and report a skip if one is missing.

use super::{InstallOutcome, Prerequisite, browser::apt_install_optional, conda, go};
use crate::{Result, command, paths};
use std::{fs, path::Path};

pub(crate) const SERVERS: Prerequisite = Prerequisite {
    name: "servers",
    about: "tests with PostgreSQL, object storage and a proxy",
    present: || missing_packages().is_empty() && has("versitygw", "--version"),
    install,
};

pub(crate) const SEAWEEDFS: Prerequisite = Prerequisite {
    name: "seaweedfs",
    about: "the long tests with a second S3 server",
    present: || has("weed", "version"),
    install: install_seaweedfs,
};

fn install_seaweedfs() -> Result<InstallOutcome> {
    if !conda::is_available() {
        println!("  the tests with SeaweedFS are skipped until `weed` or `micromamba` is on the PATH");
        return Ok(InstallOutcome::Done);
    }
    let (prefix, bin) = (paths::tools().join("seaweedfs"), paths::tools().join("bin"));
    conda::create(&prefix, &["seaweedfs=4.18"])?;
    fs::create_dir_all(&bin)?;
    command::run(command::program("ln").arg("-sf").arg(prefix.join("bin/weed")).arg(bin))?;
    Ok(InstallOutcome::Done)
}

fn install() -> Result<InstallOutcome> {
    if !missing_packages().is_empty() {
        apt_install_optional(&missing_packages())?;
    }
    if !has("versitygw", "--version") {
        go::install(S3_SERVER)?;
    }
    Ok(InstallOutcome::Done)
}

/// Returns the missing Debian packages.
fn missing_packages() -> Vec<&'static str> {
    let mut versions = fs::read_dir("/usr/lib/postgresql").into_iter().flatten().flatten();
    let postgres = versions.any(|version| version.path().join("bin/initdb").exists()) || has("initdb", "--version");
    let nginx = Path::new("/usr/sbin/nginx").exists() || has("nginx", "-v");
    let pgbouncer = Path::new("/usr/sbin/pgbouncer").exists() || has("pgbouncer", "--version");
    let all =
        [("postgresql", postgres), ("pgbouncer", pgbouncer), ("nginx", nginx), ("procps", has("pgrep", "--version"))];
    all.into_iter().filter(|(_, is_there)| !is_there).map(|(name, _)| name).collect()
}

fn has(name: &str, argument: &str) -> bool {
    command::succeeds(command::program(name).arg(argument))
}

const S3_SERVER: &str = "github.com/versity/versitygw/cmd/versitygw@v1.12.0";
