//! Turns the message catalogues into sorted tables, so that the library needs no JSON parser.

use std::{collections::BTreeMap, env, error::Error, fs, path::Path};

fn main() -> Result<(), Box<dyn Error>> {
    for language in ["en", "zh-Hans"] {
        let source = format!("../core/messages/{language}.json");
        println!("cargo::rerun-if-changed={source}");
        let catalogue: BTreeMap<String, BTreeMap<String, String>> = serde_json::from_slice(&fs::read(source)?)?;
        // One line per entry. A slice of slices would need a relocation for every text.
        let mut table = String::new();
        for (code, entry) in catalogue.iter().filter(|(code, _)| !code.starts_with("axis.")) {
            // Answers and errors show only the title and the next step of a failed proof.
            let is_shown = |field| field != "detail" || !code.starts_with("trust.");
            let texts = ["title", "detail", "next"]
                .map(|field| entry.get(field).filter(|_| is_shown(field)).map_or("", String::as_str));
            if texts.iter().any(|text| text.contains(['\t', '\n'])) {
                return Err(format!("`{code}` contains a tab or line break").into());
            }
            table.push_str(&format!("{code}\t{}\n", texts.join("\t")));
        }
        fs::write(Path::new(&env::var("OUT_DIR")?).join(format!("{language}.tsv")), table)?;
    }
    Ok(())
}
