//! Runs the FHIR client libraries that hospital systems use against a demo node.

use crate::demonstration::DemoNode;
use crate::setup::{self, Part};
use crate::stage::{Outcome, Run};
use crate::{Result, bindings, command, made, maven, place, programs};
use std::path::PathBuf;
use std::process::Command;

/// The tools that the libraries need.
pub(crate) const NEEDS: &[&Part] = &[&setup::PYTHON_PACKAGING, &setup::JVM];

/// Uses HAPI FHIR and fhirpy to create, find and update a patient, record a dispensing, and find it by lot.
pub(crate) fn stage(run: &mut Run) -> Result<Outcome> {
    let node = DemoNode::start()?;
    let token = token(&node)?;
    let mut python = setup::package_python();
    python.arg(place::root().join("tests/clients/fhir/hospital_system.py"));
    works(run, "FHIR with fhirpy", python.arg(&node.address).arg(&token))?;
    if let Some(mut java) = java()? {
        works(run, "FHIR with HAPI", java.arg(&node.address).arg(&token))?;
    }
    Ok(Outcome::Passed)
}

fn works(run: &mut Run, name: &str, client: &mut Command) -> Result {
    let steps = run.count(client, name, |line| line == "ok")?;
    if steps == STEPS { Ok(()) } else { Err(format!("{name}: {steps} of {STEPS} steps").into()) }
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
    Ok(command::answer(&mut medproof)?.trim().to_owned())
}

/// Builds the Java client and returns its command, or `None` if Maven's registry is unreachable.
fn java() -> Result<Option<Command>> {
    if !bindings::kotlin::maven_answers() {
        println!("Maven's registry does not answer: HAPI FHIR is not tried");
        return Ok(None);
    }
    build()?;
    let mut java = command::program("java");
    java.args(["-cp", "target/classes:target/dependency/*", "HospitalSystem"]).current_dir(project());
    Ok(Some(java))
}

/// Compiles the Java client, once per run.
pub(crate) fn build() -> Result {
    made::once_a_run("the FHIR client", || {
        bindings::renew(&project())?;
        place::copy(&place::root().join("tests/clients/fhir"), &project())?;
        command::run(maven::project(&project()).args(["--quiet", "process-classes"]))
    })
}

fn project() -> PathBuf {
    place::target().join("clients/fhir")
}

const STEPS: usize = 5;
