//! Reads codes from arguments, files and standard input.

use super::{CommandContext, output::INPUT_FILE};
use clap::Args;
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    folder, json,
};
use medproof_core::identity::{Lot, check_mod10};
use medproof_lists::{Code as ListCode, ListReadOptions, product_text};
use medproof_server::medicines::service::import;
use serde::de::DeserializeOwned;
use std::{
    io::Read,
    path::{Path, PathBuf},
};

/// Codes given as arguments or in a file.
#[derive(Debug, Args)]
pub(crate) struct CodeInputArgs {
    /// Codes, as a scanner reads them or as printed on the pack.
    codes: Vec<String>,
    /// A file of codes: a workbook (.xlsx, .xls, .ods), or text with one code per line or with column headings; `-` is
    /// standard input.
    #[arg(long, value_name = "FILE")]
    file: Option<PathBuf>,
}

impl CodeInputArgs {
    /// Returns the codes from the arguments, followed by those from the file.
    pub(crate) fn read(&self) -> Result<Vec<String>> {
        let mut codes = self.codes.clone();
        if let Some(path) = &self.file {
            let listed = medproof_lists::codes(&read_file(path)?, &ListReadOptions::default());
            codes.extend(
                listed
                    .map_err(|error| import::to_node_error(&error).with(INPUT_FILE, path.display()))?
                    .into_iter()
                    .map(|(_, code)| code),
            );
        }
        Ok(codes)
    }

    /// Returns the serials from the arguments, followed by those from the file. Fails if the file names another product
    /// or, if `lot` is given, another lot.
    pub(crate) fn serials(&self, product: &str, lot: Option<&str>) -> Result<Vec<String>> {
        let mut serials = self.codes.clone();
        if let Some(path) = &self.file {
            let listed = serials_of(&read_file(path)?, product, lot);
            serials.extend(listed.map_err(|error| import::to_node_error(&error).with(INPUT_FILE, path.display()))?);
        }
        if serials.is_empty() { Err(NodeError::new(Code::CliNoCodes)) } else { Ok(serials) }
    }

    /// Returns the codes, or an error if there are none.
    pub(crate) fn required(&self) -> Result<Vec<String>> {
        let codes = self.read()?;
        if codes.is_empty() { Err(NodeError::new(Code::CliNoCodes)) } else { Ok(codes) }
    }
}

/// Prefixes each bare SSCC with the identifier `(00)`. A bare SSCC has 18 digits, as in the `--sscc` option. It cannot
/// be confused with a scan, because no valid scan is 18 digits long.
pub(super) fn prefix_ssccs(codes: Vec<String>) -> Vec<String> {
    let is_sscc = |code: &str| code.len() == 18 && check_mod10(code).is_ok();
    codes.into_iter().map(|code| if is_sscc(&code) { format!("(00){code}") } else { code }).collect()
}

/// Reads a file, or standard input for `-`.
pub(crate) fn read_file(path: &Path) -> Result<Vec<u8>> {
    if path == Path::new("-") { standard_input(path) } else { folder::read(path) }
}

/// Reads a JSON file. An error names the file and the field at fault.
pub(super) fn read_json<T: DeserializeOwned>(context: &CommandContext, path: &Path) -> Result<T> {
    json::parse(&folder::read(path)?)
        .map_err(|error| NodeError::contents(path, error.describe(context.output.language())))
}

fn serials_of(bytes: &[u8], product: &str, lot: Option<&str>) -> medproof_lists::Result<Vec<String>> {
    let product = medproof_lists::product_code(product)?;
    let options = ListReadOptions {
        product: Some(product.clone()),
        lot: lot.and_then(|lot| Lot::new(lot).ok()),
        ..ListReadOptions::default()
    };
    let list = medproof_lists::read(bytes, &options)?;
    if let Some(error) = list.faults.into_iter().next() {
        return Err(error);
    }
    let differs = |row, column, found: &str, other: &str| {
        let error = medproof_lists::ListError::new(ListCode::OtherLot).with("column", column);
        Err(error.with("found", found).with("other", other).in_row(row))
    };
    if let Some(other) = list.products.iter().find(|listed| listed.code != product) {
        return differs(other.row, "GTIN", &product_text(&other.code), &product_text(&product));
    }
    if let Some(lot) = lot
        && let Some(other) = list.lots.iter().find(|listed| listed.lot.as_str() != lot)
    {
        return differs(other.row, "Lot", other.lot.as_str(), lot);
    }
    Ok(list.packs.iter().map(|pack| pack.serial.as_str().to_owned()).collect())
}

fn standard_input(path: &Path) -> Result<Vec<u8>> {
    let mut bytes = Vec::new();
    std::io::stdin().read_to_end(&mut bytes).map_err(|cause| NodeError::file(path, &cause))?;
    Ok(bytes)
}

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;

    #[test]
    fn a_file_has_codes_or_serials() {
        let place = tempfile::tempdir().expect("a folder");
        let path = place.path().join("codes");
        folder::write_public(&path, b"A1\r\n\n B2\n").expect("written");
        let source = CodeInputArgs { codes: vec!["C3".into()], file: Some(path.clone()) };
        assert_eq!(source.required(), Ok(vec!["C3".into(), "A1".into(), "B2".into()]));
        let refused = |text: &[u8]| {
            folder::write_public(&path, text).expect("written");
            source.serials("09504000059101", Some("L1")).map_err(|error| error.code().as_str())
        };
        assert_eq!(refused(b"No;Serial;Lot\n1;A1;L1\n"), Ok(vec!["C3".into(), "A1".into()]));
        assert_eq!(refused(b"Serial;Lot\nA1;L2\n"), Err("list.other-lot"));
        assert_eq!(refused(b"(01)09504000059125(21)A1\n"), Err("list.other-lot"));
        let none = CodeInputArgs { codes: Vec::new(), file: None };
        assert_eq!(none.required().map_err(|error| error.code().as_str()), Err("cli.no-codes"));
    }
}
