//! Libraries with which hospitals' systems speak FHIR, at work with a demonstration node.

use crate::demonstration::DemoNode;
use crate::setup::{self, Part};
use crate::stage::{Outcome, Run};
use crate::{Result, bindings, command, made, maven, place, programs};
use std::path::PathBuf;
use std::process::Command;

/// What the libraries need.
pub(crate) const NEEDS: &[&Part] = &[&setup::PYTHON_PACKAGING, &setup::JVM];

/// HAPI FHIR and fhirpy enter, find and change a patient, enter what was given out, and find it by its batch.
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

/// What a hospital's system calls the node with.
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

/// The system in Java; nothing where Maven's registry does not answer.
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

/// Compiles the system in Java, once a run.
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
