//! `medproof-glue WASM FOLDER NAME`: the equivalent of `wasm-bindgen --target web`.
//!
//! It is a separate program so that `xtask` has no dependencies. Unlike the official `wasm-bindgen` tool, which takes
//! minutes to compile, it is built without optimisation; it runs for only a second anyway.

use std::error::Error;
use wasm_bindgen_cli_support::Bindgen;

fn main() -> Result<(), Box<dyn Error>> {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let [wasm, folder, name] = arguments.as_slice() else {
        return Err("usage: medproof-glue WASM FOLDER NAME".into());
    };
    Ok(Bindgen::new()
        .input_path(wasm)
        .out_name(name)
        .web(true)?
        .typescript(true)
        .omit_default_module_path(false)
        .generate(folder)?)
}
