//! The Debian package: the program, its systemd units, man pages, shell completions, and files for monitoring.

use crate::bindings::recreate_dir;
use crate::stage::{StageOutcome, TestRun};
use crate::{Result, command, dist, paths};
use std::fs;
use std::path::{Path, PathBuf};

/// Files of `node-full/packaging`, and their folders in the package.
const FILES: [(&str, &str); 8] = [
    ("debian/postinst", "DEBIAN"),
    ("debian/prerm", "DEBIAN"),
    ("debian/postrm", "DEBIAN"),
    ("debian/copyright", DOCS),
    ("../../LICENSE-MIT", DOCS),
    ("medproof.service", UNITS),
    ("prometheus-alerts.yml", "usr/share/medproof"),
    ("grafana-dashboard.json", "usr/share/medproof"),
];

const COMPLETIONS: [(&str, &str); 3] = [
    ("bash", "usr/share/bash-completion/completions/medproof"),
    ("zsh", "usr/share/zsh/vendor-completions/_medproof"),
    ("fish", "usr/share/fish/vendor_completions.d/medproof.fish"),
];

const DOCS: &str = "usr/share/doc/medproof";
const UNITS: &str = "lib/systemd/system";

/// Packages each program. The first one that runs on this machine writes the man pages and completions for all.
pub(crate) fn build(programs: &[PathBuf]) -> Result {
    let runs = |program: &&PathBuf| command::succeeds(command::program(&program.to_string_lossy()).arg("--version"));
    let native = programs.iter().find(runs).ok_or("the package needs a program that runs on this machine")?;
    let root = paths::target().join("dist/debian");
    recreate_dir(&root)?;
    recreate_dir(&packages())?;
    add_files(&root)?;
    add_help(&root, &native.to_string_lossy())?;
    programs.iter().try_for_each(|program| pack(&root, program))?;
    Ok(fs::remove_dir_all(root)?)
}

/// Returns true if this machine can build Debian packages.
pub(crate) fn is_available() -> bool {
    command::succeeds(command::program("dpkg-deb").arg("--version"))
}

/// Builds the package, and then installs, runs, upgrades and purges it on this machine.
pub(crate) fn stage(run: &mut TestRun) -> Result<StageOutcome> {
    let script = paths::root().join("tests/packaging/debian.sh");
    let obstacle = command::stdout(command::program("bash").arg(&script).arg("--obstacle"))?;
    if !obstacle.is_empty() {
        return Ok(StageOutcome::Skipped(obstacle.trim().into()));
    }
    dist::task(&[])?;
    run.check(command::program("bash").arg(script).arg(packages()))
}

/// Returns the directory of the built packages.
pub(crate) fn packages() -> PathBuf {
    paths::target().join("dist/packages")
}

fn source(name: &str) -> PathBuf {
    paths::root().join("node-full/packaging").join(name)
}

fn add_files(root: &Path) -> Result {
    for (name, folder) in FILES {
        let file = source(name);
        let contents = fs::read(&file).map_err(|cause| format!("{}: {cause}", file.display()))?;
        write(&root.join(folder).join(file.file_name().unwrap_or_default()), contents)?;
    }
    paths::copy(&paths::root().join("docs"), &root.join(DOCS))?;
    // The standby becomes the node, so it has the same limits. With `After`, one stops before the other starts.
    let standby = fs::read_to_string(source("medproof.service"))?
        .replace("MedProof node\n", "MedProof standby\nConflicts=medproof.service\nAfter=medproof.service\n")
        .replace("medproof run\n", "medproof standby run\n");
    write(&root.join(UNITS).join("medproof-standby.service"), standby)
}

fn add_help(root: &Path, program: &str) -> Result {
    for (shell, path) in COMPLETIONS {
        write(
            &root.join(path),
            command::stdout(command::program(program).args(["--language=en", "completions", shell]))?,
        )?;
    }
    let man = root.join("usr/share/man");
    for (language, folder) in [("en", "man1"), ("zh", "zh_CN/man1")] {
        command::stdout(command::program(program).args(["--language", language, "man"]).arg(man.join(folder)))?;
    }
    command::run(command::program("gzip").arg("-9nr").arg(man))
}

fn pack(root: &Path, program: &Path) -> Result {
    let run =
        |name: &str, arguments: &[&str]| command::stdout(command::program(name).args(arguments).current_dir(root));
    let bytes = fs::read(program)?;
    // The ELF header's `e_machine`.
    let architecture = match bytes.get(18..20) {
        Some([62, 0]) => "amd64",
        Some([183, 0]) => "arm64",
        _ => return Err(format!("{} is no Linux program for x86-64 or arm64", program.display()).into()),
    };
    write(&root.join("usr/bin/medproof"), bytes)?;
    // The commit's time makes each later build an upgrade.
    let commit = ["log", "-1", "--format=%ct %cd", "--date=format-local:%Y%m%d.%H%M%S"];
    let commit = command::stdout(command::program("git").args(commit).env("TZ", "UTC"))?;
    let (seconds, date) = commit.trim().split_once(' ').ok_or("git names no commit")?;
    let control = fs::read_to_string(source("debian/control"))?
        .replace("@VERSION@", &format!("{}+{date}", env!("CARGO_PKG_VERSION")))
        .replace("@ARCHITECTURE@", architecture)
        .replace("@SIZE@", run("du", &["-sk", "--apparent-size", "usr"])?.split('\t').next().unwrap_or_default());
    write(&root.join("DEBIAN/control"), control)?;
    write(&root.join("DEBIAN/md5sums"), run("find", &["lib", "usr", "-type", "f", "-exec", "md5sum", "{}", "+"])?)?;
    run("chmod", &["-R", "u=rwX,go=rX,a-s", "."])?;
    run("chmod", &["755", "usr/bin/medproof", "DEBIAN/postinst", "DEBIAN/prerm", "DEBIAN/postrm"])?;
    let mut dpkg = command::program("dpkg-deb");
    // Ubuntu's default is zstd, which older Debian systems cannot unpack.
    dpkg.args(["--root-owner-group", "-Zgzip", "-z6", "--build"]).arg(root).arg(packages());
    command::run(dpkg.env("SOURCE_DATE_EPOCH", seconds))
}

fn write(path: &Path, contents: impl AsRef<[u8]>) -> Result {
    path.parent().map(fs::create_dir_all).transpose()?;
    Ok(fs::write(path, contents)?)
}
