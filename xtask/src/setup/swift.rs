//! The Swift toolchain. Uses the system's Swift if there is one, and otherwise installs Debian 13's Swift in a chroot
//! in the tools directory.

use super::browser::apt_install;
use super::{InstallOutcome, Prerequisite};
use crate::{Result, command, paths};
use std::path::PathBuf;
use std::process::Command;

pub(crate) const SWIFT: Prerequisite =
    Prerequisite { name: "swift", about: "Swift", present: || has_swift() || installed_marker().exists(), install };

/// The Debian release whose `swiftlang` package is used.
const RELEASE: &str = "trixie";
const PACKAGES: &[&str] = &["swiftlang", "libc6-dev", "libstdc++-14-dev", "gcc", "binutils"];

/// A shell script that mounts `/proc` and the given directories in the chroot, then runs one command there. The command
/// starts in the caller's current directory if that directory is mounted.
const CHROOT_SCRIPT: &str = r#"
system=$1; count=$2; shift 2
mount -t proc proc "$system/proc"
while [ "$count" -gt 0 ]; do
    mkdir -p "$system$1"; mount --bind "$1" "$system$1"
    shift; count=$((count - 1))
done
exec chroot "$system" sh -c 'cd "$0" 2> /dev/null || cd /; exec "$@"' "$PWD" "$@"
"#;

/// Creates a `swift ARGUMENTS` command that sees `folders` at their usual paths.
pub(crate) fn swift(folders: &[PathBuf], arguments: &[&str]) -> Command {
    if has_swift() {
        let mut swift = command::program("swift");
        swift.args(arguments);
        return swift;
    }
    let mut swift = command::program("unshare");
    swift
        .args(["--mount", "sh", "-ec", CHROOT_SCRIPT, "sh"])
        .arg(chroot_dir())
        .arg(folders.len().to_string())
        .args(folders);
    swift.arg("swift").args(arguments).env("HOME", "/root").env("LANG", "C.UTF-8");
    swift
}

fn has_swift() -> bool {
    command::succeeds(command::program("swift").arg("--version"))
}

fn install() -> Result<InstallOutcome> {
    if !command::is_root() {
        return Ok(InstallOutcome::Manual("sudo --preserve-env cargo xtask setup swift".into()));
    }
    apt_install(&["debootstrap"])?;
    let system = chroot_dir();
    // debootstrap removes its own folder last, and cannot resume.
    if system.join("debootstrap").exists() {
        std::fs::remove_dir_all(&system)?;
    }
    if !system.join("etc/debian_version").exists() {
        let mut base = command::program("debootstrap");
        base.args(["--variant=minbase", "--include=ca-certificates", RELEASE]).arg(&system);
        command::run(&mut base)?;
    }
    command::run(&mut in_chroot(&["apt-get", "update", "--quiet"]))?;
    command::run(in_chroot(&["apt-get", "install", "--yes", "--quiet", "--no-install-recommends"]).args(PACKAGES))?;
    std::fs::write(installed_marker(), RELEASE)?;
    Ok(InstallOutcome::Done)
}

fn in_chroot(line: &[&str]) -> Command {
    let mut chroot = command::program("chroot");
    chroot.arg(chroot_dir()).args(line).env("DEBIAN_FRONTEND", "noninteractive");
    chroot
}

fn chroot_dir() -> PathBuf {
    paths::tools().join("swift")
}

/// Returns the path of the marker file that shows the installation is complete. The file is written last, so it is
/// missing after an interrupted installation.
fn installed_marker() -> PathBuf {
    chroot_dir().join("etc/medproof-swift")
}
