//! `medproof recall letter`: recall letters with many medicines and batches.

use super::{
    CommandContext,
    choices::{DEPTH, SEVERITY},
    confirm::ConfirmationArgs,
    node_client::{NodeClient, typed},
    output::{CommandOutput, Result},
    recall_args::RecallCause,
    recall_letter_views as views, recall_patients,
    serials::read_file,
};
use clap::{ArgGroup, Args, Subcommand};
use medproof_pharmacy::{
    domain::restrictions::{
        letters::types::{
            LetterAmendment, LetterKind, LineScope, NewLetterLine, NewRecallLetter, RecallLetter, TextReading,
        },
        types::LiftNoticeRequest,
    },
    workflows::recalls::types::letters::{LetterDetails, LetterPreview, LetterTable},
};
use medproof_server::http::path_segment;
use serde::Serialize;
use std::{num::NonZeroUsize, path::PathBuf};

/// Enter and follow recall letters with many medicines and batches.
#[derive(Debug, Subcommand)]
pub(crate) enum LetterCommand {
    /// Show how a letter is read and what it matches, then enter it.
    Add(Box<AddArgs>),
    /// Add lines to a letter.
    Extend {
        /// The letter's ID.
        id: String,
        #[command(flatten)]
        lines: Box<LineArgs>,
    },
    /// Raise a letter's class, or decide about products that it may mean.
    #[command(group(ArgGroup::new("change").required(true).multiple(true)))]
    Amend {
        /// The letter's ID.
        id: String,
        /// The severity: 1 highest, 3 lowest, 0 unspecified.
        #[arg(long, visible_alias = "class", value_parser = SEVERITY, group = "change")]
        severity: Option<u8>,
        /// A product that the letter is about.
        #[arg(long, value_name = "CODE", group = "change")]
        include: Vec<String>,
        /// A similar product that the letter is not about.
        #[arg(long, value_name = "CODE", group = "change")]
        exclude: Vec<String>,
        /// A product that a notice covers by mistake (quality staff).
        #[arg(long, value_name = "CODE", group = "change")]
        release: Vec<String>,
        /// The number of the line; defaults to the lines that may mean the product.
        #[arg(long, value_name = "NUMBER")]
        line: Option<NonZeroUsize>,
    },
    /// List your recall letters, newest first.
    List {
        /// Only entries older than the one with this ID.
        #[arg(long, value_name = "ID")]
        before: Option<String>,
    },
    /// Show a letter with its stock and its numbers of patients.
    Show {
        /// The letter's ID.
        id: String,
    },
    /// List the patients of a letter, including those who are possibly affected.
    Patients {
        /// The letter's ID.
        id: String,
    },
    /// Record that a patient was reached about a recall.
    Reached {
        /// The letter's ID.
        id: String,
        /// The patient.
        patient: String,
        /// Record a call that did not reach the patient.
        #[arg(long)]
        no_answer: bool,
    },
    /// Finish the work on a letter. Its goods stay blocked.
    Close {
        /// The letter's ID.
        id: String,
        /// The reason for closing it.
        #[arg(long)]
        reason: String,
    },
    /// Lift a letter, and release the goods that only it has blocked.
    Lift {
        /// The letter's ID.
        id: String,
        /// The reason for lifting it.
        #[arg(long)]
        reason: String,
        #[command(flatten)]
        confirmation: ConfirmationArgs,
    },
}

/// A new letter.
#[derive(Debug, Args)]
pub(crate) struct AddArgs {
    /// The letter's effect; defaults to a notice for a hospital or pharmacy.
    #[arg(long, value_enum)]
    kind: Option<LetterKind>,
    /// The company or authority that issued the notice.
    #[arg(long)]
    issuer: Option<String>,
    /// The notice's own number.
    #[arg(long)]
    reference: Option<String>,
    /// The letter's date, YYYY-MM-DD; defaults to today.
    #[arg(long)]
    date: Option<String>,
    /// The severity: 1 highest, 3 lowest, 0 unspecified.
    #[arg(long, visible_alias = "class", default_value_t = 0, value_parser = SEVERITY)]
    severity: u8,
    /// The cause that the notice gives.
    #[arg(long, value_enum)]
    cause: Option<RecallCause>,
    /// The recall depth: 1 wholesalers, 2 dispensers, 3 patients.
    #[arg(long, value_parser = DEPTH)]
    depth: Option<u8>,
    /// The role to act in, such as `hospital`; defaults to the first permitted role.
    #[arg(long = "as", value_name = "ROLE")]
    role: Option<String>,
    #[command(flatten)]
    lines: LineArgs,
}

/// A table of lines, or one line.
#[derive(Debug, Args)]
#[command(group(ArgGroup::new("scope").required(true)))]
pub(crate) struct LineArgs {
    /// A workbook or text table with a column for the medicine and one for its batches.
    #[arg(long, value_name = "FILE", group = "scope", conflicts_with_all = ["medicine", "maker", "product", "lot", "expiry_from"])]
    table: Option<PathBuf>,
    /// The medicine's name, approval number, NDC or code.
    #[arg(long, required_unless_present_any = ["table", "product"])]
    medicine: Option<String>,
    /// The manufacturer that the letter names.
    #[arg(long)]
    maker: Option<String>,
    /// A product that the letter is about.
    #[arg(long, value_name = "CODE")]
    product: Vec<String>,
    /// The batches and ranges, as printed.
    #[arg(long, value_name = "TEXT", group = "scope")]
    batches: Option<String>,
    /// The batches that start like this.
    #[arg(long, value_name = "TEXT", group = "scope")]
    prefix: Option<String>,
    /// The batches that end like this.
    #[arg(long, value_name = "TEXT", group = "scope")]
    suffix: Option<String>,
    /// The batches that expire on this day or in this month, or earlier.
    #[arg(long, value_name = "DATE", group = "scope")]
    expiry_until: Option<String>,
    /// The earliest recalled expiry date.
    #[arg(long, value_name = "DATE")]
    expiry_from: Option<String>,
    /// Everything made so far, given the shelf life in months.
    #[arg(long, value_name = "MONTHS", group = "scope")]
    made_so_far: Option<u8>,
    /// All batches, including future ones.
    #[arg(long, group = "scope")]
    all_batches: bool,
    /// The serials or codes of single packs.
    #[arg(long, value_name = "TEXT", group = "scope")]
    serials: Option<String>,
    /// The batch of those serials.
    #[arg(long)]
    lot: Option<String>,
    /// Answer that this text is one batch.
    #[arg(long, value_name = "TEXT")]
    one: Vec<String>,
    /// Answer that this text is a range or a list.
    #[arg(long, value_name = "TEXT")]
    several: Vec<String>,
    /// Answer that this text names no batch.
    #[arg(long, value_name = "TEXT")]
    ignore: Vec<String>,
    /// Show the preview, and record nothing.
    #[arg(long)]
    dry_run: bool,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

impl LetterCommand {
    pub(super) fn perform(self, context: &CommandContext, node: &NodeClient) -> Result<CommandOutput> {
        let mut amendment = LetterAmendment::default();
        match self {
            Self::Add(new) => new.enter(context),
            Self::Extend { id, lines } => {
                let (sender, letter) = open(context, node, &id)?;
                let mut new = NewRecallLetter::default();
                new.kind = Some(letter.kind);
                new.issuer = letter.issuer;
                if let Some(preview) = lines.confirm(context, &sender, &mut new)? {
                    return Ok(preview);
                }
                amendment.lines = new.lines;
                change(context, node, (&id, "amend"), &amendment)
            }
            Self::Amend { id, severity, include, exclude, release, line } => {
                amendment.severity = severity;
                amendment.included = include;
                amendment.excluded = exclude;
                amendment.released = release;
                amendment.line = line.map(|number| number.get() - 1);
                change(context, node, (&id, "amend"), &amendment)
            }
            Self::List { before } => {
                views::list(&context.output, node.get(PATH, before.as_deref().map(|id| ("before", id)).as_slice())?)
            }
            Self::Show { id } => views::details(&context.output, node.get(&path(&id), &[])?),
            Self::Patients { id } => recall_patients::of_letter(context, node, &id),
            Self::Reached { id, patient, no_answer } => {
                recall_patients::reached(context, node, (&id, &patient), !no_answer)
            }
            Self::Close { id, reason } => change(context, node, (&id, "close"), &LiftNoticeRequest { reason }),
            Self::Lift { id, reason, confirmation } => {
                confirmation.require_for(&context.output, "ask.notice-lift", || id.clone())?;
                change(context, node, (&id, "lift"), &LiftNoticeRequest { reason })
            }
        }
    }
}

impl AddArgs {
    fn enter(self, context: &CommandContext) -> Result<CommandOutput> {
        let node = NodeClient::in_role(context, self.role.as_deref())?;
        let mut new = NewRecallLetter::default();
        new.kind = self.kind.or_else(|| (self.role.as_deref() == Some("regulator")).then_some(LetterKind::Recall));
        new.issuer = self.issuer.unwrap_or_default();
        new.reference = self.reference;
        new.date = self.date;
        new.severity = self.severity;
        new.cause = self.cause.map_or(0, |cause| cause as u8);
        new.depth = self.depth;
        if let Some(preview) = self.lines.confirm(context, &node, &mut new)? {
            return Ok(preview);
        }
        let letter: RecallLetter = typed(&node.post(PATH, &[], &new)?)?;
        views::details(&context.output, node.get(&path(&letter.id), &[])?)
    }
}

impl LineArgs {
    /// Adds the lines to `new`, and has the user confirm their preview. Returns the preview if nothing is to be recorded.
    fn confirm(
        &self,
        context: &CommandContext,
        node: &NodeClient,
        new: &mut NewRecallLetter,
    ) -> Result<Option<CommandOutput>> {
        new.lines = match &self.table {
            Some(file) => typed::<LetterTable>(&node.post_file("/v1/recalls/table", &[], &read_file(file)?)?)?
                .lines
                .into_iter()
                .map(Into::into)
                .collect(),
            None => vec![self.line()],
        };
        let answers =
            [(&self.one, TextReading::One), (&self.several, TextReading::Several), (&self.ignore, TextReading::Ignore)];
        for line in &mut new.lines {
            line.answers =
                answers.iter().flat_map(|(texts, answer)| texts.iter().map(|it| (it.clone(), *answer))).collect();
        }
        let response = node.post("/v1/recalls/preview", &[], new)?;
        let preview: LetterPreview = typed(&response)?;
        let lines = views::preview(&context.output, &preview);
        if self.dry_run {
            return Ok(Some(CommandOutput::lines(lines, response)));
        }
        lines.iter().for_each(|line| context.output.note(line));
        // The node refuses a letter that is not ready, and names the cause.
        if preview.is_ready {
            self.confirmation.require(|| context.output.phrase("ask.letter", &[]))?;
        }
        Ok(None)
    }

    fn line(&self) -> NewLetterLine {
        let texts = [
            (LineScope::Batches, &self.batches),
            (LineScope::Prefix, &self.prefix),
            (LineScope::Suffix, &self.suffix),
            (LineScope::Serials, &self.serials),
        ];
        let mut line = NewLetterLine::default();
        (line.scope, line.text) = match texts.into_iter().find_map(|(scope, text)| Some((scope, text.clone()?))) {
            Some(found) => found,
            None if self.all_batches => (LineScope::All, String::new()),
            None if self.made_so_far.is_some() => (LineScope::MadeSoFar, String::new()),
            None => (LineScope::Expiry, String::new()),
        };
        line.medicine = self.medicine.clone().unwrap_or_default();
        line.maker = self.maker.clone().unwrap_or_default();
        line.products.clone_from(&self.product);
        line.lot.clone_from(&self.lot);
        line.expiry_from.clone_from(&self.expiry_from);
        line.expiry_until.clone_from(&self.expiry_until);
        line.shelf_life_months = self.made_so_far;
        line
    }
}

/// Returns a letter, and a client in the role that entered it.
fn open(context: &CommandContext, node: &NodeClient, id: &str) -> Result<(NodeClient, RecallLetter)> {
    let LetterDetails { letter, .. } = typed(&node.get(&path(id), &[])?)?;
    Ok((NodeClient::in_role(context, letter.is_by_regulator.then_some("regulator"))?, letter))
}

fn change(
    context: &CommandContext,
    node: &NodeClient,
    (id, action): (&str, &str),
    body: &impl Serialize,
) -> Result<CommandOutput> {
    open(context, node, id)?.0.post(&format!("{}/{action}", path(id)), &[], body)?;
    views::details(&context.output, node.get(&path(id), &[])?)
}

fn path(id: &str) -> String {
    format!("{PATH}/{}", path_segment(id))
}

const PATH: &str = "/v1/recalls/letters";
