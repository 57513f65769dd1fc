//! The Kotlin/JVM bindings: builds the library and generated code for Maven, then runs the tests.

use super::{
    CATALOGUES, bindgen, bindings, catalogue, copy_stripped, generate, kotlin_npm, library, recreate_dir,
    samples::LanguageSample,
};
use crate::stage::{StageOutcome, TestRun};
use crate::{Result, build_cache, command, expect_no_arguments, install_check, maven, paths, programs, setup};
use std::env;
use std::env::consts::{ARCH, OS};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::OnceLock;

/// Runs all Kotlin tests: the shared vectors, malformed input, threads and the samples.
pub(crate) fn stage(run: &mut TestRun) -> Result<StageOutcome> {
    let liar = programs::build(programs::LIAR)?;
    if !is_maven_available() {
        println!("Maven's registry does not answer; the compiler is npm's, the libraries are Debian's");
    }
    package()?;
    if is_maven_available() {
        run.check(maven().args(maven::TEST_ONLY_GOALS).env("MEDPROOF_LIAR", liar))?;
    } else {
        kotlin_npm::test(run, &liar)?;
    }
    Ok(StageOutcome::Passed)
}

/// `cargo xtask kotlin`: builds the library's jar, without its tests.
pub(crate) fn task(arguments: &[&str]) -> Result {
    expect_no_arguments(arguments)?;
    setup::provide(&[&setup::JVM])?;
    package()?;
    println!("  the library is {}", jar().display());
    Ok(())
}

/// The Kotlin sample programs, which are in the samples jar.
pub(crate) const SAMPLE: LanguageSample = LanguageSample { language: "Kotlin", build: package, program, first };

/// Builds the library and sample jars and their tests, once per run. [`jar`] returns the library's path.
pub(crate) fn package() -> Result {
    build_cache::once_per_run("Kotlin's jars", || {
        prepare()?;
        if !is_maven_available() {
            return kotlin_npm::package();
        }
        // Maven would keep the classes of deleted sources, and the libraries of the fallback build in `kotlin_npm`.
        recreate_dir(&folder().join("build"))?;
        command::run(maven().args(["package", "--quiet", "-DskipTests"]))
    })
}

/// Returns the path of the library jar.
pub(crate) fn jar() -> PathBuf {
    folder().join("build/medproof-kotlin/medproof-kotlin-0.1.0.jar")
}

/// Builds a standalone Maven project against the jar and returns the command that runs it. Returns `None` if Maven's
/// registry is unreachable.
pub(crate) fn install(project: &Path) -> Result<Option<Command>> {
    if !is_maven_available() {
        println!("Maven's registry does not answer: the jar is not tried in a project of its own");
        return Ok(None);
    }
    package()?;
    paths::copy(&install_check::projects().join("maven"), project)?;
    let jar = jar();
    let mut maven = maven::project(project);
    command::run(maven.args(["--quiet", "process-classes"]).arg(format!("-Dmedproof.jar={}", jar.display())))?;
    let mut java = command::program("java");
    let libraries = project.join("target/dependency/*");
    java.arg("-cp").arg(format!(
        "{}:{}:{}",
        project.join("target/classes").display(),
        jar.display(),
        libraries.display()
    ));
    java.arg("CheckKt").env_remove("LD_LIBRARY_PATH");
    Ok(Some(java))
}

fn samples() -> PathBuf {
    folder().join("build/medproof-kotlin-samples")
}

fn program() -> Command {
    sample("CheckKt")
}

fn first() -> Command {
    sample("FirstKt")
}

fn sample(name: &str) -> Command {
    let samples = samples();
    let mut java = command::program("java");
    java.arg("-cp").arg(format!("{0}/medproof-kotlin-samples-0.1.0.jar:{0}/libraries/*", samples.display()));
    java.arg(format!("org.medproof.samples.{name}")).env_remove("LD_LIBRARY_PATH");
    java
}

/// Returns the command that benchmarks verification on `fixture`. The regular tests do not run it.
pub(crate) fn timing(fixture: &Path) -> Result<Command> {
    prepare()?;
    let mut maven = maven();
    maven.args(["test", "--quiet", "--projects", "verify", "-Dtest=Timing"]);
    maven.arg(format!("-Dmedproof.fixture={}", fixture.display()));
    Ok(maven)
}

/// Generates the bindings and collects the jar's resources.
fn prepare() -> Result {
    let library = library()?;
    generate("kotlin", &library, &folder().join("generated"))?;
    let resources = folder().join("resources");
    recreate_dir(&resources)?;
    copy_stripped(&library, &resources.join(jna_platform()))?;
    write_catalogues(&resources)
}

/// Writes the message catalogues into a folder of Java resources.
pub(crate) fn write_catalogues(resources: &Path) -> Result {
    let messages = resources.join("org/medproof");
    recreate_dir(&messages)?;
    CATALOGUES.iter().try_for_each(|language| write_properties(language, &messages))
}

fn write_properties(language: &str, folder: &Path) -> Result {
    let file = folder.join(format!("messages-{language}.properties"));
    command::run(bindgen()?.arg("properties").arg(catalogue(language)?).arg(file))
}

/// Returns true if Maven has its plugins or can download them. Always returns false if `MEDPROOF_KOTLIN=npm` is set.
pub(crate) fn is_maven_available() -> bool {
    static IS_AVAILABLE: OnceLock<bool> = OnceLock::new();
    let is_unwanted = env::var_os("MEDPROOF_KOTLIN").is_some_and(|choice| choice == "npm");
    !is_unwanted
        && *IS_AVAILABLE.get_or_init(|| command::succeeds(maven().args(["--quiet", "dependency:resolve-plugins"])))
}

fn maven() -> Command {
    let mut maven = maven::project(&bindings().join("kotlin"));
    maven.arg(format!("-Dmedproof.target={}", folder().display()));
    maven
}

/// Returns the resource directory in which JNA looks for the host's native library.
fn jna_platform() -> String {
    let system = if OS == "macos" { "darwin" } else { OS };
    let processor = if ARCH == "x86_64" { "x86-64" } else { ARCH };
    format!("{system}-{processor}")
}

pub(crate) fn folder() -> PathBuf {
    paths::target().join("kotlin")
}
