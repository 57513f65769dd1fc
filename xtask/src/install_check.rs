//! Tests each way of installing MedProof outside the checkout. Each test ends by verifying a demo pack.

use crate::demonstration::DemoNode;
use crate::setup::{self, Prerequisite};
use crate::stage::{StageOutcome, TestRun};
use crate::{Result, bindings, command, npm, paths, reproduce};
use std::fs::{self, File};
use std::path::{Path, PathBuf};

/// The tools needed to build the packages.
pub(crate) const NEEDS: &[&Prerequisite] =
    &[&setup::WASM_TARGET, &setup::NODE_PACKAGES, &setup::PYTHON_PACKAGING, &setup::JVM];

/// The code of a demo pack that can be dispensed, with the anchor and proof files needed to verify it.
struct DemoPack {
    anchor: PathBuf,
    proof: PathBuf,
    code: String,
}

impl DemoPack {
    /// Fails unless the command reports the pack as `ok`.
    fn verify_with(&self, run: &mut TestRun, name: &str, check: &mut std::process::Command) -> Result {
        let cases =
            run.count_cases(check.arg(&self.anchor).arg(&self.proof).arg(&self.code), name, |line| line == "ok")?;
        if cases == 1 { Ok(()) } else { Err(format!("{name} does not answer `ok`").into()) }
    }
}

pub(crate) fn stage(run: &mut TestRun) -> Result<StageOutcome> {
    let folder = paths::target().join("install");
    bindings::recreate_dir(&folder)?;
    let address = repository(&folder.join("repository"))?;
    let pack = node(run, &address, &folder)?;
    rust(run, &address, &folder.join("rust"), &pack)?;
    javascript(run, &folder.join("nodejs"), &pack)?;
    python(run, &address, &folder.join("python"), &pack)?;
    bindings::kotlin::install(&folder.join("maven"))?
        .map_or_else(|| Ok(()), |mut java| pack.verify_with(run, "installed: jar in a Maven project", &mut java))?;
    Ok(StageOutcome::Passed)
}

/// Commits the current checkout to a new repository and returns its URL. The same files give the same commit, so cargo
/// can reuse its cache.
fn repository(folder: &Path) -> Result<String> {
    reproduce::copy_checkout(folder)?;
    let git = |arguments: &[&str]| {
        let mut git = command::program("git");
        git.current_dir(folder).args(["-c", "user.name=check", "-c", "user.email=check@localhost"]);
        git.env("GIT_AUTHOR_DATE", COMMIT_DATE).env("GIT_COMMITTER_DATE", COMMIT_DATE).args(arguments);
        command::run(&mut git)
    };
    git(&["init", "--quiet", "--initial-branch=main"])?;
    git(&["add", "--all"])?;
    git(&["commit", "--quiet", "--message", "As it is"])?;
    Ok(format!("file://{}", folder.display()))
}

const COMMIT_DATE: &str = "2026-01-01T00:00:00Z";

/// Installs the node with `cargo install --git`, runs its demo, and returns one of the demo's packs. A node installed
/// this way has no web pages, so the demo must say how to build them.
fn node(run: &mut TestRun, address: &str, folder: &Path) -> Result<DemoPack> {
    let mut cargo = command::cargo();
    // Build without optimisation, to reuse the compiled dependencies.
    cargo.args(["install", "--git", address, "medproof-node", "--debug", "--locked", "--root"]).arg(folder);
    command::run(cargo.env("CARGO_TARGET_DIR", paths::target()))?;
    let (program, data, output_file) = (folder.join("bin/medproof"), folder.join("data"), folder.join("said.txt"));
    let node = DemoNode::start_program(&program, &data, File::create(&output_file)?.into())?;
    let read = "console.log(JSON.parse(require('node:fs').readFileSync(process.argv[1])).outcomes.ok.scan)";
    let code = command::stdout(command::program("node").args(["-e", read]).arg(data.join("demo.json")))?;
    let code = code.trim_end().to_owned();
    let (anchor, proof) = (data.join("anchor.mpanchor"), folder.join("pack.mproof"));
    let medproof = || {
        let mut medproof = command::program(&program.display().to_string());
        medproof.arg("--data").arg(&data);
        medproof
    };
    command::run(medproof().args(["prove", &code, "--out"]).arg(&proof))?;
    let mut verify = medproof();
    verify.args(["verify", "--carried", "--purpose", "dispenser", "--scan", &code, "--anchor"]).arg(&anchor);
    // `medproof verify` exits with 0 only if the verdict is "ok".
    run.count_cases(verify.arg("--proof").arg(&proof), "installed: medproof by cargo", |line| !line.is_empty())?;
    drop(node);
    if !fs::read_to_string(output_file)?.contains("cargo xtask web") {
        return Err("the demonstration does not say how to get the pages".into());
    }
    Ok(DemoPack { anchor, proof, code })
}

/// Tests a standalone crate that depends on `medproof-core` through the repository's git URL.
fn rust(run: &mut TestRun, address: &str, folder: &Path, pack: &DemoPack) -> Result {
    paths::copy(&projects().join("rust"), folder)?;
    let manifest = format!(
        "[package]\nname = \"check\"\nedition = \"2024\"\n\n[dependencies]\nmedproof-core = {{ git = \"{address}\" }}\n\n\
         [workspace]\n"
    );
    fs::write(folder.join("Cargo.toml"), manifest)?;
    let mut cargo = command::cargo();
    cargo
        .args(["run", "--quiet", "--"])
        .current_dir(folder)
        .env("CARGO_TARGET_DIR", paths::target().join("install-rust"));
    pack.verify_with(run, "installed: medproof-core from git", &mut cargo)
}

/// Tests the packed npm package.
fn javascript(run: &mut TestRun, folder: &Path, pack: &DemoPack) -> Result {
    paths::copy(&projects().join("nodejs"), folder)?;
    fs::write(folder.join("package.json"), "{\"private\": true, \"type\": \"module\"}\n")?;
    let mut install = command::program("npm");
    install.args(["install", "--no-audit", "--no-fund", "--offline"]).arg(npm::pack(&npm::build()?)?);
    command::run(install.current_dir(folder))?;
    pack.verify_with(run, "installed: npm package", command::program("node").arg("check.mjs").current_dir(folder))
}

/// Tests the wheel that pip builds from the git URL, in a fresh virtual environment.
fn python(run: &mut TestRun, address: &str, folder: &Path, pack: &DemoPack) -> Result {
    command::run(command::program("python3").args(["-m", "venv"]).arg(folder))?;
    let python = folder.join("bin/python").display().to_string();
    let mut wheel = command::program(&python);
    wheel.args(["-m", "pip", "wheel", "--quiet", "--no-deps", "--wheel-dir"]).arg(folder);
    wheel.arg(format!("git+{address}#subdirectory=mobile-bindings/python"));
    command::run(wheel.env("CARGO_TARGET_DIR", paths::target()))?;
    let mut install = command::program(&python);
    install.args(["-m", "pip", "install", "--quiet", "--no-index", "--find-links"]).arg(folder).arg("medproof");
    command::run(&mut install)?;
    let mut check = command::program(&folder.join("bin/medproof-check").display().to_string());
    check.args(["--purpose", "dispenser", "--anchor"]).arg(&pack.anchor).arg("--proof").arg(&pack.proof);
    // `medproof-check` exits with 0 only if the verdict is "ok".
    run.count_cases(check.arg(&pack.code), "installed: wheel by pip", |line| !line.is_empty())?;
    Ok(())
}

/// Returns the directory of the sample consumer projects.
pub(crate) fn projects() -> PathBuf {
    paths::root().join("tests/packaging/install")
}
