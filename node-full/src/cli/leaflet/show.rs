//! `medproof leaflet show`: verifies a leaflet against the data folder's anchor, as a patient's device does.

use super::{
    super::{
        CommandContext,
        check::{client, refused},
        labels::DisplayNameResolver,
        node_client::{NodeClient, typed},
        output::{CommandOutput, OutputMessage, Result},
    },
    text,
};
use clap::Args;
use medproof_basics::{
    clock::{Clock, format_day},
    error::NodeError,
};
use medproof_core::{
    encoding::Message,
    identity::Day,
    plain::{Inquiry, Leaflet, LeafletPublication, Reply},
};
use medproof_ledger::anchors;
use medproof_rules::Rule;
use medproof_server::medicines::types::MedicineSearchResults;
use serde_json::json;

/// A leaflet to show.
#[derive(Debug, Args)]
pub(crate) struct ShowArgs {
    /// The medicine's code.
    product: String,
    /// The lot's number.
    #[arg(long)]
    lot: Option<String>,
    /// The preferred language of the leaflet, such as `en` or `zh`.
    #[arg(long = "in", value_name = "LANGUAGE")]
    leaflet_language: Option<String>,
    /// The preferred market, such as `CN`.
    #[arg(long)]
    market: Option<String>,
}

impl ShowArgs {
    /// Exits with the code of the verdict "unknown" for a proved absence, and of "cannot tell" if nothing is proved.
    pub(super) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let node = NodeClient::new(context)?;
        let found: MedicineSearchResults = typed(&node.get("/v1/medicines", &[("codes", &self.product)])?)?;
        let product = found.medicines.into_iter().next().ok_or_else(|| NodeError::new(Rule::ProductAbsent))?.product;
        let language = self.leaflet_language.as_deref().unwrap_or(context.output.language().tag());
        let market = self.market.as_deref().unwrap_or_default();
        let inquiry =
            Inquiry::leaflet(&product.product, self.lot.as_deref(), language, market, None).map_err(refused)?;
        let Some(leaflet) = run(context, &node, inquiry)?.leaflet_result() else {
            return Err(NodeError::new(Rule::LeafletAbsent).into());
        };
        if let Some(reason) = leaflet.reason {
            return Ok(CommandOutput { exit: 6, ..CommandOutput::message(OutputMessage::new(reason), json!(leaflet)) });
        }
        let mut lines = Vec::from_iter(self.recall_line(context, &node, &product.product)?);
        let Some(publication) = &leaflet.publication else {
            let key = if leaflet.varies_by_batch { "leaflet.other-batches" } else { "leaflet.none" };
            lines.push(context.output.phrase(key, &[]));
            return Ok(CommandOutput { exit: 5, ..CommandOutput::lines(lines, json!(leaflet)) });
        };
        lines.extend(self.leaflet_lines(context, &leaflet, publication));
        Ok(CommandOutput::lines(lines, json!(leaflet)))
    }

    /// Returns a warning if the product or the lot is recalled or withdrawn.
    fn recall_line(&self, context: &CommandContext, node: &NodeClient, product: &str) -> Result<Option<String>> {
        for lot in self.lot.as_deref().map(Some).into_iter().chain([None]) {
            if run(context, node, Inquiry::recalled(product, lot))?.finding().recalled.is_some() {
                let target = DisplayNameResolver::new(context).lot(&self.product, lot);
                return Ok(Some(context.output.phrase("leaflet.recalled", &[("target", &target)])));
            }
        }
        Ok(None)
    }

    fn leaflet_lines(
        &self,
        context: &CommandContext,
        leaflet: &Leaflet,
        publication: &LeafletPublication,
    ) -> Vec<String> {
        let (output, LeafletPublication { edition, version, .. }) = (&context.output, publication);
        let name =
            DisplayNameResolver::new(context).pick(publication.publisher_zh.clone(), publication.publisher_en.clone());
        let (day, edition) = (format_day(Day(publication.day)), format!("{} {}", edition.language, edition.market));
        let mut lines = vec![output.phrase(
            "leaflet.published",
            &[("name", &name), ("day", &day), ("version", version), ("edition", &edition.trim_end())],
        )];
        lines.extend((leaflet.varies_by_batch && self.lot.is_none()).then(|| output.phrase("leaflet.varies", &[])));
        lines.extend(text::render(output, &Vec::from_iter(leaflet.blocks.iter().cloned().map(Into::into))));
        lines
    }
}

/// Runs an inquiry against the local node.
fn run(context: &CommandContext, node: &NodeClient, mut inquiry: Inquiry) -> Result<Inquiry> {
    let mut client = client(&anchors::stored(&context.folder)?.to_bytes())?;
    // With an empty base URL, each request's URL is a path.
    let mut requests = inquiry.begin(&mut client, &[], vec![String::new()], Clock::wall().now().0);
    while !requests.is_empty() {
        let replies = requests.iter().map(|request| match node.get_bytes(&request.url, &[], "*/*") {
            Ok(body) => Reply::Answered { body },
            Err(_) => Reply::Broken { cause: String::new() },
        });
        requests = inquiry.next(&mut client, replies.collect(), Clock::wall().now().0);
    }
    Ok(inquiry)
}
