//! `medproof settings`: the choices that a member makes for its pharmacy.

use super::{
    CommandContext,
    node_client::{NodeClient, typed},
    output::{CommandOutput, Result},
    table::table,
};
use clap::Args;
use medproof_pharmacy::domain::settings::{PharmacySettings, SettingsChange};

/// Show or change the pharmacy's settings.
#[derive(Debug, Args)]
pub(crate) struct SettingsCommand {
    /// Compare each dispensing to a patient with their prescriptions.
    #[arg(long)]
    check_prescriptions: Option<bool>,
    /// The number of days for which a prescription without an end date is valid.
    #[arg(long, value_name = "DAYS")]
    prescription_days: Option<u16>,
    /// Ask for a second person when a controlled medicine enters or leaves the stock.
    #[arg(long)]
    require_countersigner: Option<bool>,
    /// The currency of prices, such as CNY.
    #[arg(long, value_name = "CODE")]
    currency: Option<String>,
}

impl SettingsCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let (node, output) = (NodeClient::new(context)?, &context.output);
        let change = SettingsChange {
            checks_prescriptions: self.check_prescriptions,
            prescription_days: self.prescription_days,
            requires_countersigner: self.require_countersigner,
            currency: self.currency,
        };
        let view =
            if change == SettingsChange::default() { node.get(PATH, &[]) } else { node.post(PATH, &[], &change) }?;
        let settings: PharmacySettings = typed(&view)?;
        let flag = |is_on| output.phrase(if is_on { "word.yes" } else { "word.no" }, &[]);
        let row = [
            flag(settings.checks_prescriptions),
            settings.prescription_days.to_string(),
            flag(settings.requires_countersigner),
            settings.currency,
        ];
        Ok(CommandOutput::lines(table(output, "columns.settings", [row]), view))
    }
}

const PATH: &str = "/v1/settings";
