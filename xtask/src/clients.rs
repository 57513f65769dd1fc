//! Tests a demo node with the FHIR client libraries used in hospital systems.

use crate::demonstration::DemoNode;
use crate::setup::{self, Prerequisite};
use crate::stage::{StageOutcome, TestRun};
use crate::{Result, bindings, build_cache, command, maven, paths, programs};
use std::path::PathBuf;
use std::process::Command;

/// The tools that the libraries need.
pub(crate) const NEEDS: &[&Prerequisite] = &[&setup::PYTHON_PACKAGING, &setup::JVM];

/// Uses HAPI FHIR and fhirpy to create, find and update a patient, to record a dispensing, and to find that dispensing
/// by lot number. HAPI also creates a prescription and finds its dispensing.
pub(crate) fn stage(run: &mut TestRun) -> Result<StageOutcome> {
    let node = DemoNode::start()?;
    let token = token(&node)?;
    let mut python = setup::package_python();
    python.arg(paths::root().join("tests/interop/fhir/hospital_system.py"));
    check_client(run, "FHIR with fhirpy", python.arg(&node.url).arg(&token), STEPS)?;
    if let Some(mut java) = java()? {
        check_client(run, "FHIR with HAPI", java.arg(&node.url).arg(&token), STEPS + 2)?;
    } else {
        run.skip("FHIR with HAPI", "Maven's registry does not answer");
    }
    Ok(StageOutcome::Passed)
}

fn check_client(run: &mut TestRun, name: &str, client: &mut Command, expected: usize) -> Result {
    let steps = run.count_cases(client, name, |line| line == "ok")?;
    if steps == expected { Ok(()) } else { Err(format!("{name}: {steps} of {expected} steps").into()) }
}

/// Issues a machine token for a hospital system.
fn token(node: &DemoNode) -> Result<String> {
    let mut medproof = command::program(&programs::build(programs::NODE)?.display().to_string());
    medproof.arg("--data").arg(node.data()).args([
        "token",
        "--subject",
        "his",
        "--staff",
        "machine",
        "--purpose",
        "TREAT",
    ]);
    Ok(command::stdout(&mut medproof)?.trim().to_owned())
}

/// Builds the Java client and returns its command, or `None` if Maven's registry is unreachable.
fn java() -> Result<Option<Command>> {
    if !bindings::kotlin::is_maven_available() {
        return Ok(None);
    }
    build()?;
    let mut java = command::program("java");
    java.args(["-cp", "target/classes:target/dependency/*", "HospitalSystem"]).current_dir(project());
    Ok(Some(java))
}

/// Compiles the Java client, once per run.
pub(crate) fn build() -> Result {
    build_cache::once_per_run("the FHIR client", || {
        bindings::recreate_dir(&project())?;
        paths::copy(&paths::root().join("tests/interop/fhir"), &project())?;
        command::run(maven::project(&project()).args(["--quiet", "process-classes"]))
    })
}

fn project() -> PathBuf {
    paths::target().join("clients/fhir")
}

const STEPS: usize = 5;
