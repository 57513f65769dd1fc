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
    code::Code,
    error::NodeError,
    identifiers::parse_product,
};
use medproof_core::{
    encoding::Message,
    identity::Day,
    plain::{Inquiry, Leaflet, LeafletPublication, Question, Reply},
};
use medproof_ledger::anchors;
use medproof_rules::Rule;
use medproof_server::medicines::types::{Medicine, MedicineSearchResults};
use serde_json::{Value, json};

/// A leaflet to show.
#[derive(Debug, Args)]
pub(crate) struct ShowArgs {
    /// The medicine's code, or the scan of a pack.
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
    /// Exits with the code of a verdict: "do not use" for a restricted batch, "unknown" for a proved absence, and
    /// "cannot tell" if nothing is proved.
    pub(super) fn perform(mut self, context: &CommandContext) -> Result<CommandOutput> {
        let (output, node) = (&context.output, NodeClient::new(context)?);
        self.resolve_scan(context, &node)?;
        let medicine = self.medicine(&node)?;
        let language = self.leaflet_language.as_deref().unwrap_or(output.language().tag());
        let (lot, market) = (self.lot.as_deref(), self.market.as_deref().unwrap_or_default());
        let inquiry = Inquiry::leaflet(&medicine.product.product, lot, language, market, None).map_err(refused)?;
        let leaflet = run(context, &node, inquiry)?.leaflet_result().ok_or_else(|| NodeError::new(Code::CliAnswer))?;
        if let Some(reason) = leaflet.reason {
            let view = json!({ "leaflet": leaflet });
            return Ok(CommandOutput { exit: 6, ..CommandOutput::message(OutputMessage::new(reason), view) });
        }
        let (names, restrictions) = (DisplayNameResolver::new(context), self.restrictions(&medicine));
        let mut lines = Vec::from_iter(restrictions.iter().map(|(lot, state)| {
            output.phrase(
                "leaflet.restricted",
                &[("target", &names.lot(&self.product, *lot)), ("state", &output.state(state))],
            )
        }));
        lines.push(names.lot(&self.product, lot));
        lines.extend(match &leaflet.publication {
            Some(publication) => self.leaflet_lines(context, &leaflet, publication),
            None if leaflet.varies_by_batch => vec![output.phrase("leaflet.other-batches", &[])],
            None => vec![output.phrase("leaflet.none", &[])],
        });
        let exit = match leaflet.publication {
            _ if restrictions.iter().any(|(restricted, _)| restricted.is_none() || *restricted == lot) => 4,
            Some(_) => 0,
            None => 5,
        };
        let restrictions = restrictions.iter().map(|(lot, state)| json!({ "lot": lot, "state": state }));
        let view = json!({ "restrictions": Vec::from_iter(restrictions), "leaflet": leaflet });
        Ok(CommandOutput { exit, ..CommandOutput::lines(lines, view) })
    }

    /// Replaces the scan of a pack or batch with its product and its registered lot.
    fn resolve_scan(&mut self, context: &CommandContext, node: &NodeClient) -> Result<()> {
        self.lot = self.lot.as_deref().map(|lot| lot.trim().to_owned());
        if parse_product(&self.product).is_some() {
            return Ok(());
        }
        let finding =
            run(context, node, Inquiry::check(&self.product, "holder", "exact", None).map_err(refused)?)?.finding();
        let reading = finding.reading.ok_or_else(|| NodeError::new(Code::ScanUnreadable))?;
        self.product = reading.products.into_iter().next().ok_or_else(|| NodeError::new(Rule::ProductAbsent))?;
        self.lot = finding.verdict.and_then(|verdict| verdict.axes.lot_ledger).or(reading.lot).or(self.lot.take());
        Ok(())
    }

    /// Fetches the medicine with its lots. Fails for an unknown lot, because a typo would hide its recall and leaflet.
    fn medicine(&self, node: &NodeClient) -> Result<Medicine> {
        let search = |query: (&str, &str)| typed::<MedicineSearchResults>(&node.get("/v1/medicines", &[query])?);
        let absent = || NodeError::new(Rule::ProductAbsent);
        let canonical = search(("codes", &self.product))?.medicines.pop().ok_or_else(absent)?.product.product;
        let found = search(("q", canonical.rsplit(':').next().unwrap_or_default()))?.medicines;
        let medicine = found.into_iter().find(|found| found.product.product == canonical).ok_or_else(absent)?;
        if self.lot.as_ref().is_some_and(|lot| medicine.lots.iter().all(|known| known.lot != *lot)) {
            return Err(NodeError::new(Rule::LotAbsent).into());
        }
        Ok(medicine)
    }

    /// Returns the restricted states of the product (`None`) and of the chosen lot, or of all lots if none is chosen.
    fn restrictions<'m>(&self, medicine: &'m Medicine) -> Vec<(Option<&'m str>, &'m str)> {
        let lots = medicine.lots.iter().filter(|known| self.lot.as_ref().is_none_or(|lot| *lot == known.lot));
        let lots = lots.map(|known| (Some(known.lot.as_str()), known.state.as_str()));
        [(None, medicine.product.state.as_str())]
            .into_iter()
            .chain(lots)
            .filter(|(_, state)| *state != "active")
            .collect()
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
        let safety = publication.safety_version;
        lines.extend((safety > 0).then(|| output.phrase("leaflet.safety-change", &[("version", &safety)])));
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
        let replies = requests.iter().map(|request| send(node, request)).collect::<Result<_>>()?;
        requests = inquiry.next(&mut client, replies, Clock::wall().now().0);
    }
    Ok(inquiry)
}

fn send(node: &NodeClient, request: &Question) -> Result<Reply> {
    let body = match request.body.as_deref().and_then(|body| serde_json::from_slice::<Value>(body).ok()) {
        Some(json) => node.post_for_bytes(&request.url, &json, "*/*")?,
        None => node.get_bytes(&request.url, &[], "*/*")?,
    };
    Ok(Reply::Answered { body })
}
