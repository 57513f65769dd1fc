//! The command line.
//!
//! ```text
//! arguments ─► command ─┬─ on the data folder          init, entry, join, run, token, keys, backup, restore, migrate, fsck, doctor,
//!                       │                             postgres, objects, recover, standby, successor
//!                       ├─ on nodes of its own         demo, scenario, testnet
//!                       ├─ over HTTP, with a token      medicine, lot, pack, unit, capture, import, export, patient,
//!                       │                             member, order, delivery, recall, query, prove, validator, parameters,
//!                       │                             approval, audit, account, api_key, report, status, anchor, contract
//!                       └─ on files alone               verify, audit verify, contract new, contract build, contract test
//! ```
//!
//! | exit code | meaning |
//! |---|---|
//! | 0 | done; the verdict is "ok" |
//! | 1 | refused or failed; standard error says why |
//! | 2 | the arguments are wrong |
//! | 3 | the verdict is "warn" |
//! | 4 | the verdict is "do not use" |
//! | 5 | the verdict is "unknown" |
//! | 6 | the verdict is "cannot tell" |

mod account;
mod alert;
mod anchor;
mod api_key;
mod approval;
mod attempt;
mod audit;
mod backup;
mod capture;
mod catalogue;
mod check;
mod choices;
mod clock;
mod clock_wait;
#[cfg(test)]
mod commands_page;
mod confirm;
mod connectivity;
mod continuous_backup;
mod contract;
mod contract_override;
mod control;
mod corrections;
mod countersigner;
mod demo;
mod dispensing;
mod doctor;
mod entry;
mod export;
mod fhir_cells;
mod goods;
mod goods_in;
mod help;
mod help_groups;
mod import;
mod init;
mod invitation;
mod join;
mod keys;
mod labels;
mod lan;
mod leaflet;
mod list_args;
mod list_columns;
mod medicine;
mod medicine_details;
mod member;
mod member_info;
mod node_client;
mod objects;
mod order;
mod output;
mod pack;
mod paper_key;
mod parameters;
mod patient;
mod patient_bundle;
mod patient_edit;
mod peer;
mod postgres;
mod prescription;
mod print_labels;
mod problem;
mod progress;
mod proposal;
mod readings;
mod readings_import;
mod recall;
mod recall_args;
mod recall_letter;
mod recall_letter_views;
mod recall_notice;
mod recall_patients;
mod recall_progress;
mod recall_synonym;
mod receipt;
mod recover;
mod recovery_report;
mod report;
mod run;
mod run_file;
mod sales;
mod scenario;
mod serials;
mod server_checks;
mod settings;
mod shell_help;
mod standby;
mod status;
mod stock;
mod stock_holds;
mod stock_register;
mod stock_reports;
mod stock_tables;
mod stock_value;
mod stock_views;
mod stocktake;
mod table;
mod testnet;
mod token;
mod trade;
mod validator;
mod warnings;

use attempt::CommandAttempt;
use clap::{CommandFactory, FromArgMatches, Parser, Subcommand};
use contract::ContractCommand;
use medproof_basics::{folder::DataFolder, messages::Language};
use output::{CommandError, CommandOutput, Printer};
use std::{path::PathBuf, process::ExitCode, sync::Arc};

/// A ledger of medicine packs that answers with proofs.
///
/// Exit codes: 0 done, or the verdict is "ok"; 1 refused or failed; 2 wrong arguments; verdicts of query and
/// verify: 3 warn, 4 do not use, 5 unknown, 6 cannot tell.
#[derive(Debug, Parser)]
#[command(name = "medproof", version)]
struct CliArgs {
    /// The node's data folder.
    #[arg(long, global = true, env = "MEDPROOF_DATA", default_value = "./medproof-data", value_name = "DIR")]
    data: PathBuf,
    /// Print one JSON document to standard output; errors go to standard error.
    #[arg(long, global = true)]
    json: bool,
    /// The output language, `zh` or `en`.
    #[arg(long, global = true, env = "LANG", default_value = "en", value_name = "LANGUAGE", hide_env = true)]
    language: String,
    #[command(flatten)]
    overrides: contract_override::OverrideArgs,
    #[command(flatten)]
    countersigner: countersigner::CountersignerArgs,
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Create the data folder for a new node.
    Init(init::InitCommand),
    Entry(entry::GenesisEntryCommand),
    Join(join::JoinCommand),
    /// Add and remove the nodes that this node connects to, without a restart.
    #[command(subcommand)]
    Peer(peer::PeerCommand),
    Run(run::RunArgs),
    /// Show every node of the chain and any problems.
    Status,
    /// Confirm a jump of this machine's clock.
    #[command(subcommand)]
    Clock(clock::ClockCommand),
    Testnet(testnet::TestnetArgs),
    /// Simulate one year of activity in a region on a new chain, then run that chain.
    Demo(demo::DemoCommand),
    /// Run a scenario on its own node, with a proof at each step.
    #[command(subcommand)]
    Scenario(scenario::ScenarioCommand),
    /// Add, find and correct medicines.
    #[command(subcommand)]
    Medicine(medicine::MedicineCommand),
    /// Import and search reference lists of medicines.
    #[command(subcommand)]
    Catalogue(catalogue::CatalogueCommand),
    /// Release and correct lots.
    #[command(subcommand)]
    Lot(goods::LotCommand),
    /// Register packs, and record what happens to packs and units.
    #[command(subcommand)]
    Pack(pack::PackCommand),
    /// Pack into cases and pallets, and unpack.
    #[command(subcommand)]
    Unit(goods::UnitCommand),
    Label(print_labels::LabelCommand),
    /// Publish and read package leaflets.
    #[command(subcommand)]
    Leaflet(leaflet::LeafletCommand),
    /// Receive deliveries, also from suppliers and manufacturers who are not members.
    #[command(subcommand)]
    GoodsIn(goods_in::GoodsInCommand),
    /// Count the stock at a location, and book the differences.
    #[command(subcommand)]
    Stocktake(stocktake::StocktakeCommand),
    /// Report on stock, put it on hold, and book counted stock.
    #[command(subcommand)]
    Stock(stock::StockCommand),
    Capture(capture::CaptureCommand),
    Import(import::ImportCommand),
    Export(export::ExportCommand),
    /// Manage patients and their records, which never leave the hospital.
    #[command(subcommand)]
    Patient(patient::PatientCommand),
    /// Enter, list and stop prescriptions, and map their codes to medicines.
    #[command(subcommand)]
    Prescription(prescription::PrescriptionCommand),
    /// List, export and compare a period's dispensings and their trace codes.
    #[command(subcommand)]
    Sales(sales::SalesCommand),
    Settings(settings::SettingsCommand),
    /// Manage the chain's members.
    #[command(subcommand)]
    Member(member::MemberCommand),
    /// Place, follow and cancel orders, and record the steps of a trade.
    #[command(subcommand)]
    Order(trade::OrderCommand),
    /// Compare a delivery with what was sent.
    #[command(subcommand)]
    Delivery(trade::DeliveryCommand),
    /// Recall, withdraw or hold a lot or a product, and see who is affected.
    #[command(subcommand)]
    Recall(recall::RecallCommand),
    /// Review alerts, and report suspect packs.
    #[command(subcommand)]
    Alert(alert::AlertCommand),
    /// Write, publish and operate contracts.
    #[command(subcommand)]
    Contract(ContractCommand),
    /// Manage reports from the public.
    #[command(subcommand)]
    Report(report::ReportCommand),
    /// Query the running node about a scan, and verify its proof locally.
    Query(check::QueryCommand),
    /// Save the proof for a scan or an EPCIS event.
    Prove(check::ProveCommand),
    /// Check a saved proof, offline.
    Verify(check::VerifyCommand),
    Anchor(anchor::AnchorCommand),
    /// Issue a token for a person or a client application.
    Token(token::TokenArgs),
    /// Manage console accounts.
    #[command(subcommand)]
    Account(account::AccountCommand),
    /// Manage API keys for client applications.
    #[command(subcommand)]
    ApiKey(api_key::ApiKeyCommand),
    /// Manage member keys in the data folder and on the ledger.
    #[command(subcommand)]
    Keys(keys::KeysCommand),
    /// Manage the validators, which sign the blocks.
    #[command(subcommand)]
    Validator(validator::ValidatorCommand),
    /// Show and change the chain's parameters.
    #[command(subcommand)]
    Parameters(parameters::ParametersCommand),
    /// Show, sign and send requests that need the validators' approval.
    #[command(subcommand)]
    Approval(approval::ApprovalCommand),
    /// Export and verify the audit log.
    #[command(subcommand)]
    Audit(audit::AuditCommand),
    Backup(backup::BackupCommand),
    /// Restore a backup into the data folder.
    Restore(backup::RestoreCommand),
    Recover(recover::RecoverCommand),
    /// Run a second server that can take this node's place.
    #[command(subcommand)]
    Standby(standby::StandbyCommand),
    Successor(recover::SuccessorCommand),
    /// Manage the key with which apps and shops follow a recovery.
    #[command(subcommand)]
    PaperKey(paper_key::PaperKeyCommand),
    /// Manage the ledger's tables in PostgreSQL.
    #[command(subcommand)]
    Postgres(postgres::PostgresCommand),
    /// Store and fetch snapshots and blocks in object storage.
    #[command(subcommand)]
    Objects(objects::ObjectStoreCommand),
    Completions(shell_help::CompletionsCommand),
    Man(shell_help::ManCommand),
    /// Upgrade a ledger written by an older version of MedProof. The old ledger stays as a backup.
    Migrate,
    /// Recompute and check every hash in the ledger.
    Fsck,
    /// Check for problems that would keep the node from running.
    Doctor,
}

/// State shared by all commands.
struct CommandContext {
    folder: DataFolder,
    output: Printer,
    attempt: Arc<CommandAttempt>,
    warnings: warnings::ReceivedWarnings,
    /// The request headers that the global options ask for.
    extra_headers: Vec<(&'static str, String)>,
}

pub(crate) fn main() -> ExitCode {
    let language = help::language();
    let read = help::localised(CliArgs::command(), language).try_get_matches();
    let CliArgs { data, json, language, overrides, countersigner, command } =
        match read.and_then(|read| CliArgs::from_arg_matches(&read)) {
            Ok(arguments) => arguments,
            Err(error) => return help::explain(&error, language),
        };
    let output = Printer::new(json, Language::of_locale(&language));
    let can_override = command.can_override();
    let contract_override = match overrides.header(&output, can_override) {
        Ok(value) => value.map(|value| (medproof_server::http::contract_override::HEADER, value)),
        Err(failure) => return output.fail(&failure),
    };
    let attempt = Arc::new(CommandAttempt::new(&data, &format!("{command:?} {overrides:?}")));
    let context = CommandContext {
        folder: DataFolder::new(data),
        output,
        attempt,
        warnings: warnings::ReceivedWarnings::default(),
        extra_headers: contract_override.into_iter().chain(countersigner.header(&output)).collect(),
    };
    let result = command.perform(&context);
    let hint = match &result {
        Ok(CommandOutput { view, exit: 1, .. }) | Err(CommandError::Refused(view)) => {
            overrides.hint(&output, view).or_else(|| dispensing::hint(&output, view))
        }
        _ => None,
    };
    let exit = match result {
        Ok(answer) => context.output.show(&context.warnings.report(&output, answer)),
        Err(CommandError::Local(fault)) => {
            context.output.fail(&backup::with_path(fault, &context.folder.store()).into())
        }
        Err(failure) => context.output.fail(&failure),
    };
    if let Some(hint) = hint.filter(|_| can_override) {
        output.note(&hint);
    }
    if let Some(message) = context.attempt.end().filter(|_| !json) {
        eprintln!("{}", output.render(&message));
    }
    exit
}

impl Command {
    /// Returns false for EPCIS documents, which a background job applies, and for calls, which only the contract decides.
    const fn can_override(&self) -> bool {
        !matches!(self, Self::Capture(_) | Self::Contract(ContractCommand::Call(_)))
    }

    fn perform(self, context: &CommandContext) -> output::Result<CommandOutput> {
        if matches!(self, Self::Init(_) | Self::Join(_) | Self::Run(_) | Self::Status | Self::Doctor | Self::Restore(_))
        {
            recover::require_no_standby(&context.folder)?;
        }
        match self {
            Self::Init(init) => init.perform(context),
            Self::Entry(entry) => entry.perform(context),
            Self::Join(join) => join.perform(context),
            Self::Peer(peer) => peer.perform(context),
            Self::Run(run) => run.perform(context),
            Self::Status => status::perform(context),
            Self::Clock(clock) => clock.perform(context),
            Self::Testnet(testnet) => testnet.perform(context),
            Self::Demo(demo) => demo.perform(context),
            Self::Scenario(scenario) => scenario.perform(context),
            Self::Medicine(medicine) => medicine.perform(context),
            Self::Catalogue(catalogue) => catalogue.perform(context),
            Self::Lot(lot) => lot.perform(context),
            Self::Pack(pack) => pack.perform(context),
            Self::Unit(unit) => unit.perform(context),
            Self::GoodsIn(goods_in) => goods_in.perform(context),
            Self::Stock(stock) => stock.perform(context),
            Self::Stocktake(stocktake) => stocktake.perform(context),
            Self::Label(label) => label.perform(context),
            Self::Leaflet(leaflet) => leaflet.perform(context),
            Self::Capture(capture) => capture.perform(context),
            Self::Import(import) => import.perform(context),
            Self::Export(export) => export.perform(context),
            Self::Patient(patient) => patient.perform(context),
            Self::Prescription(prescription) => prescription.perform(context),
            Self::Sales(sales) => sales.perform(context),
            Self::Settings(settings) => settings.perform(context),
            Self::Member(member) => member.perform(context),
            Self::Query(query) => query.perform(context),
            Self::Prove(prove) => prove.perform(context),
            Self::Verify(verify) => verify.perform(context),
            Self::Anchor(anchors) => anchors.perform(context),
            Self::Token(token) => token.perform(context),
            Self::Account(account) => account.perform(context),
            Self::ApiKey(key) => key.perform(context),
            Self::Order(order) => order.perform(context),
            Self::Delivery(delivery) => delivery.perform(context),
            Self::Recall(recall) => recall.perform(context),
            Self::Alert(alert) => alert.perform(context),
            Self::Contract(contract) => contract.perform(context),
            Self::Report(report) => report.perform(context),
            Self::Keys(keys) => keys.perform(context),
            Self::Validator(validator) => validator.perform(context),
            Self::Parameters(parameters) => parameters.perform(context),
            Self::Approval(approval) => approval.perform(context),
            Self::Audit(audit) => audit.perform(context),
            Self::Backup(backup) => backup.perform(context),
            Self::Restore(restore) => restore.perform(context),
            Self::Recover(recover) => recover.perform(context),
            Self::Standby(standby) => standby.perform(context),
            Self::Successor(successor) => successor.perform(context),
            Self::PaperKey(paper_key) => paper_key.perform(context),
            Self::Postgres(postgres) => postgres.perform(context),
            Self::Objects(objects) => objects.perform(context),
            Self::Completions(completions) => Ok(completions.perform()),
            Self::Man(man) => man.perform(),
            Self::Migrate => backup::migrate(context),
            Self::Fsck => backup::fsck(context),
            Self::Doctor => doctor::perform(context),
        }
    }
}
