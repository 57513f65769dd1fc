//! Turns the message catalogues into sorted tables, so that the library needs no JSON parser.

use std::{collections::BTreeMap, env, error::Error, fs, path::PathBuf};

fn main() -> Result<(), Box<dyn Error>> {
    let folder = PathBuf::from(env::var("OUT_DIR")?);
    // The languages share one list of codes, so that the library has it once.
    let mut shared_codes = None;
    for language in ["en", "zh-Hans"] {
        let source = format!("../core/messages/{language}.json");
        println!("cargo::rerun-if-changed={source}");
        let catalogue: BTreeMap<String, BTreeMap<String, String>> = serde_json::from_slice(&fs::read(source)?)?;
        // One line per entry. A slice of slices would need a relocation for every text.
        let mut table = String::new();
        let mut codes = String::new();
        for (code, entry) in catalogue.iter().filter(|(code, _)| !code.starts_with("axis.")) {
            // Answers and errors show only the title and the next step of a failed proof.
            let is_shown = |field| field != "detail" || !code.starts_with("trust.");
            let texts = ["title", "detail", "next"]
                .map(|field| entry.get(field).filter(|_| is_shown(field)).map_or("", String::as_str));
            if texts.iter().any(|text| text.contains(['\t', '\n'])) {
                return Err(format!("`{code}` contains a tab or line break").into());
            }
            codes.push_str(&format!("{code}\n"));
            table.push_str(&format!("{}\n", texts.join("\t")));
        }
        if *shared_codes.get_or_insert_with(|| codes.clone()) != codes {
            return Err(format!("the catalogue `{language}` has other codes than the English one").into());
        }
        fs::write(folder.join(format!("{language}.tsv")), table)?;
    }
    fs::write(folder.join("codes.txt"), shared_codes.unwrap_or_default())?;
    Ok(())
}
