//! Writes the seed inputs of the fuzz targets to `core/fuzz/seeds`. Other files in that directory, such as inputs saved
//! from earlier fuzzing, are kept.

use medproof_tests::fuzz::{TARGETS, seeds};
use std::{env, fs, io, path::Path};

fn main() -> io::Result<()> {
    let here = env::var_os("CARGO_MANIFEST_DIR").ok_or_else(|| io::Error::other("start it with `cargo run`"))?;
    let folder = Path::new(&here).join("../core/fuzz/seeds");
    for (target, _) in TARGETS {
        let folder = folder.join(target);
        fs::create_dir_all(&folder)?;
        for (number, seed) in seeds(target).iter().enumerate() {
            fs::write(folder.join(format!("seed-{number:02}")), seed)?;
        }
    }
    Ok(())
}
