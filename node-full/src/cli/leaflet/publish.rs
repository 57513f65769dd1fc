//! `medproof leaflet publish`: shows the preview, and publishes it once the user agrees.

use super::{
    super::{
        CommandContext,
        confirm::ConfirmationArgs,
        node_client::{NodeClient, typed},
        output::{CommandOutput, Printer, Result},
    },
    text, version_table,
};
use base64::{Engine, engine::general_purpose::STANDARD};
use clap::Args;
use medproof_basics::error::NodeError;
use medproof_server::leaflets::types::{LeafletPreview, LeafletSummary, LeafletUpload, NewLeaflet, PublishedLeaflet};
use serde_json::json;
use std::{
    fs::File,
    io::Read,
    path::{Path, PathBuf},
};

/// A leaflet to publish.
#[derive(Debug, Args)]
pub(crate) struct PublishArgs {
    /// The medicine's code.
    product: String,
    /// The text: FHIR ePI as XML or JSON, SPL, or a text file with 【】 headings.
    file: PathBuf,
    /// The leaflet's language, such as `en` or `zh`. The default is the one that the file states.
    #[arg(long = "in", value_name = "LANGUAGE")]
    leaflet_language: Option<String>,
    /// The country that it applies to, such as `CN`. The default is all markets.
    #[arg(long)]
    market: Option<String>,
    /// The batches that it applies to, separated by commas. The default is all batches.
    #[arg(long = "lot", value_name = "LOT")]
    lots: Vec<String>,
    /// Announce a safety change to patients who saved the leaflet in this language and market.
    #[arg(long)]
    safety_change: bool,
    /// The picture files that the text refers to.
    #[arg(long, value_name = "FILE", num_args = 1..)]
    pictures: Vec<PathBuf>,
    /// A photo of the pack.
    #[arg(long, value_name = "FILE")]
    photo: Option<PathBuf>,
    /// The approved original, such as a PDF, to keep beside the text.
    #[arg(long, value_name = "FILE")]
    original: Option<PathBuf>,
    /// The role to act in, such as `hospital`; defaults to the first permitted role.
    #[arg(long = "as", value_name = "ROLE")]
    role: Option<String>,
    /// With `--yes`, publish even if the preview has warnings.
    #[arg(long)]
    accept_warnings: bool,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

impl PublishArgs {
    /// Only prints the preview if nobody can be asked, or if `--yes` would pass over a warning.
    pub(super) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let (output, node) = (&context.output, NodeClient::in_role(context, self.role.as_deref())?);
        let (mut request, role) = (self.request(output)?, self.role.as_deref().map(|role| ("as", role)));
        let response = node.post("/v1/leaflets/preview", role.as_slice(), &request)?;
        let preview: LeafletPreview = typed(&response)?;
        let mut lines = preview_lines(context, &preview);
        let has_open_warnings = !preview.warnings.is_empty() && !self.accept_warnings;
        if !self.confirmation.is_possible() || (self.confirmation.is_given() && has_open_warnings) {
            let options = if has_open_warnings { "--yes --accept-warnings" } else { "--yes" };
            lines.push(output.phrase("leaflet.not-published", &[("options", &options)]));
            return Ok(CommandOutput { exit: 1, ..CommandOutput::lines(lines, response) });
        }
        lines.push(output.phrase("leaflet.ask-publish", &[("product", &preview.medicine)]));
        self.confirmation.require(|| lines.join("\n"))?;
        request.confirmation = Some(preview.confirmation);
        let PublishedLeaflet { version, recorded } = typed(&node.post("/v1/leaflets", role.as_slice(), &request)?)?;
        let mut lines = vec![
            output.phrase("done.leaflet-publish", &[("version", &version), ("product", &preview.medicine)]),
            output.phrase("done.block", &[("height", &recorded.height)]),
        ];
        lines.extend_from_slice(&preview.warnings);
        Ok(CommandOutput::lines(
            lines,
            json!({ "version": version, "recorded": recorded, "warnings": preview.warnings }),
        ))
    }

    fn request(&self, output: &Printer) -> Result<NewLeaflet> {
        let mut budget = MAX_TOTAL_BYTES;
        let mut read = |path: &PathBuf| read_upload(output, path, &mut budget);
        Ok(NewLeaflet {
            product: self.product.clone(),
            language: self.leaflet_language.clone(),
            market: self.market.clone(),
            lots: self.lots.iter().flat_map(|lots| lots.split([',', '，', '、'])).map(String::from).collect(),
            safety_change: self.safety_change,
            source: read(&self.file)?,
            pictures: self.pictures.iter().map(&mut read).collect::<Result<_>>()?,
            photo: self.photo.as_ref().map(&mut read).transpose()?,
            original: self.original.as_ref().map(&mut read).transpose()?,
            confirmation: None,
        })
    }
}

/// Reads a file and subtracts its size from `budget`.
fn read_upload(output: &Printer, path: &Path, budget: &mut u64) -> Result<LeafletUpload> {
    let mut content = Vec::new();
    let read = File::open(path).and_then(|file| file.take(*budget + 1).read_to_end(&mut content));
    let len = read.map_err(|cause| NodeError::file(path, &cause))?;
    let too_large = || output.invalid_argument("invalid.leaflet-total-size", &[("path", &path.display())]);
    *budget = budget.checked_sub(len as u64).ok_or_else(too_large)?;
    let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
    Ok(LeafletUpload { name, content: STANDARD.encode(content) })
}

/// Puts the text first, so that the summary and the warnings are on screen with the question.
fn preview_lines(context: &CommandContext, preview: &LeafletPreview) -> Vec<String> {
    let output = &context.output;
    let mut lines = text::render(output, &preview.blocks);
    lines.extend([String::new(), output.phrase("leaflet.preview", &[("product", &preview.medicine)])]);
    lines.extend(version_table(context, &[LeafletSummary { status: "draft".into(), ..preview.leaflet.clone() }]));
    if !preview.replaces.is_empty() {
        let key = if preview.leaflet.lots.is_empty() { "leaflet.replaces" } else { "leaflet.replaces-for-lots" };
        lines.push(output.phrase(key, &[]));
        lines.extend(version_table(context, &preview.replaces));
    }
    lines.extend_from_slice(&preview.warnings);
    lines
}

/// In Base64, this much fits into one request.
const MAX_TOTAL_BYTES: u64 = 12_000_000;
