//! The public description of a demonstration chain.

use medproof_basics::code::Code;
use medproof_ledger::node::Node;
use medproof_platform::api::problem::Problem;
use serde_json::Value;

/// Reads `demo.json` and removes its tokens. Fails on a production chain.
pub fn contents(node: &Node) -> Result<Value, Problem> {
    let absent = || Problem::new(Code::RequestPath);
    if !node.genesis().demo {
        return Err(absent());
    }
    let text = std::fs::read(node.folder().path().join("demo.json")).map_err(|_| absent())?;
    let mut demo: Value = serde_json::from_slice(&text).map_err(|_| absent())?;
    if let Some(members) = demo.as_object_mut() {
        members.remove("tokens");
    }
    Ok(demo)
}
