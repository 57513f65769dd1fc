//! Prints the verdict of a saved proof: `check ANCHOR PROOF CODE`.

use medproof_core::plain::{Client, Policy};
use std::{env, error::Error, fs, time::SystemTime};

fn main() -> Result<(), Box<dyn Error>> {
    let arguments: Vec<String> = env::args().skip(1).collect();
    let [anchor, proof, code] = arguments.as_slice() else { return Err("usage: check ANCHOR PROOF CODE".into()) };
    let mut client = Client::new(&fs::read(anchor)?).map_err(|problem| problem.code)?;
    let now_ms = u64::try_from(SystemTime::UNIX_EPOCH.elapsed()?.as_millis())?;
    let policy = Policy {
        purpose: "dispenser".into(),
        mode: "carried".into(),
        max_age_online_ms: None,
        max_age_carried_ms: None,
        clock_tolerance_ms: None,
    };
    let verdict = client.verify(code, &fs::read(proof)?, now_ms, &policy).map_err(|problem| problem.code)?;
    println!("{}", verdict.overall);
    Ok(())
}
