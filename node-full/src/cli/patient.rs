//! `medproof patient`: patients and their records, which never leave the hospital.

use super::{
    CommandContext, check,
    confirm::ConfirmationArgs,
    dispensing::{self, DispenseArgs},
    fhir_cells::{patient_cells, patient_label, record_cells, text},
    lan,
    node_client::{NodeClient, typed},
    output::{CommandOutput, OutputMessage, Printer, Result},
    patient_bundle,
    patient_edit::{self, BedArgs, EditPatientArgs, MergePatientsArgs},
    recall_patients,
    run_file::RunningNodeInfo,
    table::table,
};
use clap::{Args, Subcommand};
use medproof_basics::{clock::Clock, code::Code, error::NodeError, folder, keyring::to_hex};
use medproof_core::{
    disclosure::Disclosure,
    encoding::Message,
    plain::{Client, Problem},
};
use medproof_ledger::anchors;
use medproof_server::fhir::types::{Invitation, RemovedRecords};
use serde::Deserialize;
use serde_json::{Value, json, value::RawValue};
use std::path::{Path, PathBuf};

/// Manage patients and their records, which never leave the hospital.
#[derive(Debug, Subcommand)]
pub(crate) enum PatientCommand {
    /// Add a patient.
    Add(AddPatientArgs),
    /// Find patients by name prefix, identifier or date of birth.
    Find(FindPatientArgs),
    /// Show a patient and their records.
    Show {
        /// The patient.
        patient: String,
    },
    /// Correct a patient's details; earlier versions are kept.
    Edit(EditPatientArgs),
    /// List the versions of a patient's details.
    History {
        /// The patient.
        patient: String,
    },
    /// Merge a patient who was entered twice.
    Merge(MergePatientsArgs),
    /// Undo a merge.
    Unmerge {
        /// The duplicate patient.
        duplicate: String,
    },
    /// Dispense a pack to a patient, and add that to their records.
    Dispense(Box<DispenseArgs>),
    /// Add a record for a patient, or import a FHIR Bundle.
    Record {
        /// A file with a FHIR resource, such as an Immunization, or with a transaction or batch Bundle.
        file: PathBuf,
        /// Skip a Bundle's entries of types that the node does not store, and save the rest.
        #[arg(long)]
        skip_unsupported: bool,
    },
    /// Save chosen fields of a record in one file, and their proof in another.
    Disclose(DiscloseArgs),
    /// Give a patient access to their records. Prints a URL and a one-time code that are valid for 15 minutes.
    Invite {
        /// The patient.
        patient: String,
    },
    /// List the patients who received packs of a lot, for a recall.
    WithLot {
        /// The medicine's code, or the code on one of its packs.
        product: String,
        /// The lot's number.
        lot: String,
    },
    /// Show who accessed a patient's data.
    Accesses {
        /// The patient.
        patient: String,
    },
    /// Erase a patient and all their records; cannot be undone.
    Erase {
        /// The patient.
        patient: String,
        /// Return once the records are deleted; the node destroys the old key afterwards.
        #[arg(long)]
        no_wait: bool,
        #[command(flatten)]
        confirmation: ConfirmationArgs,
    },
    /// Remove the records whose key file is lost, so that the others can be read; cannot be undone.
    GiveUpLost(ConfirmationArgs),
}

/// The details of a new patient.
#[derive(Debug, Args)]
pub(crate) struct AddPatientArgs {
    /// The family name.
    #[arg(long)]
    family: Option<String>,
    /// The given name.
    #[arg(long)]
    given: Option<String>,
    /// A patient identifier: `VALUE` or `SYSTEM|VALUE`. May be repeated.
    #[arg(long)]
    identifier: Vec<String>,
    #[command(flatten)]
    bed: BedArgs,
    /// The date of birth, such as 1950-03-01.
    #[arg(long)]
    birth_date: Option<String>,
    /// One of male, female, other, unknown.
    #[arg(long)]
    gender: Option<String>,
    /// A file with a FHIR Patient, instead of the other options.
    #[arg(long, value_name = "FILE", conflicts_with_all = ["family", "given", "identifier", "birth_date", "gender", "ward", "bed"])]
    file: Option<PathBuf>,
}

/// Patient search criteria.
#[derive(Debug, Args)]
pub(crate) struct FindPatientArgs {
    /// The start of the name, or the initials of a Chinese name.
    name: Vec<String>,
    /// A patient identifier: `VALUE` or `SYSTEM|VALUE`.
    #[arg(long)]
    identifier: Option<String>,
    /// The date of birth, such as 1950-03-01.
    #[arg(long)]
    birth_date: Option<String>,
}

/// The record and fields to disclose.
#[derive(Debug, Args)]
pub(crate) struct DiscloseArgs {
    /// The record, as listed by `show`.
    record: String,
    /// The FHIR elements to disclose, such as `status` or `whenHandedOver`; nested elements are included.
    #[arg(required = true)]
    fields: Vec<String>,
    /// The file to write.
    #[arg(short, long, value_name = "FILE")]
    out: PathBuf,
    /// The file for the proof.
    #[arg(long, value_name = "FILE")]
    proof: PathBuf,
}

/// One page of a FHIR search. FHIR leaves out empty lists.
#[derive(Deserialize)]
struct SearchBundle {
    /// The number of matches. A search by lot does not count them.
    total: Option<usize>,
    #[serde(default)]
    entry: Vec<SearchEntry>,
    #[serde(default)]
    link: Vec<PageLink>,
}

#[derive(Deserialize)]
struct SearchEntry {
    resource: Value,
}

#[derive(Deserialize)]
struct PageLink {
    relation: String,
    url: String,
}

impl PatientCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let node = NodeClient::new(context)?;
        let output = &context.output;
        match self {
            Self::Add(add) => create_resource(output, &node, "Patient", &add.document()?),
            Self::Find(find) => find.perform(output, &node),
            Self::Show { patient } => show(output, &node, &patient),
            Self::Edit(edit) => edit.perform(output, &node),
            Self::History { patient } => patient_edit::history(output, &node, &patient),
            Self::Merge(merge) => merge.perform(output, &node),
            Self::Unmerge { duplicate } => patient_edit::unmerge(output, &node, &duplicate),
            Self::Dispense(args) => dispensing::dispense(context, &node, *args),
            Self::Record { file, skip_unsupported } => record(output, &node, &file, skip_unsupported),
            Self::Disclose(disclose) => disclose.perform(context, &node),
            Self::Invite { patient } => invite(context, &node, &patient),
            Self::WithLot { product, lot } => with_lot(context, &node, &product, &lot),
            Self::Accesses { patient } => {
                let found = search_all(&node, "AuditEvent", &[("patient", &patient)])?;
                Ok(CommandOutput::lines(
                    table(output, "columns.accesses", found.iter().map(access_cells)),
                    json!({ "accesses": found }),
                ))
            }
            Self::Erase { patient, no_wait, confirmation } => {
                confirmation.require_for(output, "ask.patient-erase", || {
                    let found = node.get(&format!("/fhir/Patient/{patient}"), &[]);
                    found.map_or_else(|_| patient.clone(), |found| patient_label(&found))
                })?;
                let node = if no_wait { node.with_header("prefer", "respond-async") } else { node };
                node.post_empty(&format!("/fhir/Patient/{patient}/$erase"))?;
                if no_wait {
                    let line = output.phrase("note.erasure-running", &[("id", &patient)]);
                    return Ok(CommandOutput::lines(vec![line], json!({ "patient": patient })));
                }
                if context.warnings.contains("not-backed-up") {
                    let line = output.phrase("note.erasure-incomplete", &[("id", &patient)]);
                    return Ok(CommandOutput::lines(vec![line], json!({ "patient": patient })));
                }
                Ok(CommandOutput::message(
                    OutputMessage::new("cli.patient.erased").with("key", &patient),
                    json!({ "patient": patient }),
                ))
            }
            Self::GiveUpLost(confirmation) => {
                confirmation.require(|| output.phrase("ask.patient-give-up", &[]))?;
                let given_up = node.post("/fhir/$give-up-lost", &[], &json!({}))?;
                let RemovedRecords { count, .. } = typed(&given_up)?;
                Ok(CommandOutput::message(OutputMessage::new("cli.patient.given-up").with("count", count), given_up))
            }
        }
    }
}

impl AddPatientArgs {
    /// Reads the document from the file, or builds it from the arguments.
    fn document(self) -> Result<Vec<u8>> {
        if let Some(file) = &self.file {
            return Ok(folder::read(file)?);
        }
        let mut patient = json!({ "resourceType": "Patient" });
        let mut name = json!({});
        put(&mut name, "family", self.family.map(Value::from));
        put(&mut name, "given", self.given.map(|given| json!([given])));
        put(&mut patient, "name", (name != json!({})).then(|| json!([name])));
        put(
            &mut patient,
            "identifier",
            (!self.identifier.is_empty()).then(|| self.identifier.iter().map(|text| identifier(text)).collect()),
        );
        if let Value::Object(members) = &mut patient {
            self.bed.apply(members);
        }
        put(&mut patient, "birthDate", self.birth_date.map(Value::from));
        put(&mut patient, "gender", self.gender.map(Value::from));
        Ok(patient.to_string().into_bytes())
    }
}

impl FindPatientArgs {
    fn perform(self, output: &Printer, node: &NodeClient) -> Result<CommandOutput> {
        let name = self.name.join(" ");
        let mut form = vec![("name", name.as_str())];
        form.extend(self.identifier.as_deref().map(|text| ("identifier-ignore-case", text)));
        form.extend(self.birth_date.as_deref().map(|text| ("birthdate", text)));
        form.retain(|(_, value)| !value.is_empty());
        let found = node.search("/fhir/Patient/_search", &form)?;
        let SearchBundle { total, entry, .. } = typed(&found)?;
        let lines = table(output, "columns.patients", entry.iter().map(|entry| patient_cells(&entry.resource)));
        let message = OutputMessage::new("cli.patient.found").with("count", total.unwrap_or(entry.len()));
        Ok(CommandOutput { lines, ..CommandOutput::message(message, found) })
    }
}

impl DiscloseArgs {
    fn perform(self, context: &CommandContext, node: &NodeClient) -> Result<CommandOutput> {
        let path = format!("/fhir/{}/$disclose", self.record);
        let bytes =
            node.get_bytes(&path, &[("fields", &self.fields.join(","))], "application/vnd.medproof.disclosure")?;
        let disclosure = Disclosure::from_bytes(&bytes)
            .map_err(|cause| NodeError::new(Code::CliAnswer).with("cause", cause.code()).with_source(cause))?;
        let record = to_hex(disclosure.record_id());
        let proof = check::proof(node, &anchors::stored(&context.folder)?, ("record", &record))?;
        folder::write_private(&self.out, &bytes)?;
        folder::write_public(&self.proof, &proof)?;
        let message = OutputMessage::new("cli.patient.disclosed").with("path", self.out.display());
        let view = json!({ "path": self.out, "proof": self.proof, "record": record });
        Ok(CommandOutput { lines: field_lines(&context.output, &disclosure), ..CommandOutput::message(message, view) })
    }
}

/// Verifies disclosed fields against the record's commitment on the ledger.
pub(super) fn verify(output: &Printer, anchor: &[u8], record: &Path, proof: &[u8]) -> Result<CommandOutput> {
    let bytes = folder::read(record)?;
    let disclosure =
        Disclosure::from_bytes(&bytes).map_err(|cause| NodeError::contents(record, cause.code()).with_source(cause))?;
    let refused = |code| move |cause: Problem| NodeError::new(code).with("cause", cause.code);
    let mut client = Client::new(anchor).map_err(refused(Code::CliAnchor))?;
    let is_committed =
        client.verify_record(&bytes, proof, Clock::wall().now().0).map_err(refused(Code::CliRecordProof))?;
    match is_committed {
        Some(true) => {
            let fields =
                disclosure.fields().iter().map(|field| (field.name.clone(), String::from_utf8_lossy(&field.value)));
            let view = json!({ "fields": fields.collect::<std::collections::BTreeMap<_, _>>() });
            Ok(CommandOutput {
                lines: field_lines(output, &disclosure),
                ..CommandOutput::message(OutputMessage::new("cli.record.committed"), view)
            })
        }
        Some(false) => Err(NodeError::new(Code::CliRecordOther).into()),
        None => Err(NodeError::new(Code::CliRecordAbsent).into()),
    }
}

/// Saves the resource or bundle in `file`.
fn record(output: &Printer, node: &NodeClient, file: &Path, skip_unsupported: bool) -> Result<CommandOutput> {
    let bytes = folder::read(file)?;
    // Some Windows programs add a byte-order mark.
    let document = bytes.strip_prefix(b"\xef\xbb\xbf").unwrap_or(&bytes);
    let invalid = |cause: serde_json::Error| NodeError::invalid_file(file, cause);
    let resource: Value = serde_json::from_slice(document).map_err(invalid)?;
    match text(&resource, "/resourceType") {
        "Bundle" => {
            // Send the original text, because `Value` would change decimals such as 1.10.
            let original: &RawValue = serde_json::from_slice(document).map_err(invalid)?;
            let query = [("skip-unsupported", if skip_unsupported { "true" } else { "false" })];
            patient_bundle::report(output, &resource, node.post("/fhir", &query, &original)?)
        }
        kind => create_resource(output, node, kind, &bytes),
    }
}

/// Creates a resource and prints its reference.
fn create_resource(output: &Printer, node: &NodeClient, kind: &str, document: &[u8]) -> Result<CommandOutput> {
    let location = node.post_document(&format!("/fhir/{kind}"), &[], document)?;
    let mut words = location.trim_start_matches("/fhir/").split('/');
    let (kind, id) = (words.next().unwrap_or_default(), words.next().unwrap_or_default());
    // Print the form that other commands expect: the bare ID for a patient, and `type/id` for a record.
    let name = if kind == "Patient" { id.to_owned() } else { format!("{kind}/{id}") };
    output.note(&match serde_json::from_slice(document) {
        Ok(patient) if kind == "Patient" => output.phrase("done.patient-add", &[("patient", &patient_label(&patient))]),
        _ => output.phrase("done.patient-record", &[("name", &format!("{kind}/{id}"))]),
    });
    Ok(CommandOutput::lines(vec![name], json!({ "resourceType": kind, "id": id })))
}

fn show(output: &Printer, node: &NodeClient, patient: &str) -> Result<CommandOutput> {
    let found = node.get(&format!("/fhir/Patient/{patient}"), &[])?;
    let mut lines = table(output, "columns.patients", [patient_cells(&found)]);
    lines.extend(patient_edit::details(output, &found));
    lines.extend(patient_edit::restriction(output, &found));
    let duplicates = search_all(node, "Patient", &[("link", patient)])?;
    lines.extend(duplicates.iter().map(|duplicate| {
        output.phrase(
            "label.patient-duplicate",
            &[("patient", &text(duplicate, "/id")), ("name", &patient_label(duplicate))],
        )
    }));
    let mut records = search_all(node, "MedicationDispense", &[("patient", patient)])?;
    records.extend(search_all(node, "Immunization", &[("patient", patient)])?);
    lines.push(String::new());
    lines.extend(table(
        output,
        "columns.records",
        records.iter().map(|record| record_cells(record, output.language())),
    ));
    Ok(CommandOutput::lines(lines, json!({ "patient": found, "duplicates": duplicates, "records": records })))
}

/// Returns all results of a search, following pagination.
fn search_all(node: &NodeClient, kind: &str, query: &[(&str, &str)]) -> Result<Vec<Value>> {
    let mut page: SearchBundle = typed(&node.get(&format!("/fhir/{kind}"), query)?)?;
    let mut found = Vec::new();
    loop {
        found.extend(page.entry.into_iter().map(|entry| entry.resource));
        let Some(next) = page.link.into_iter().find(|link| link.relation == "next") else { return Ok(found) };
        page = typed(&node.get(&next.url, &[])?)?;
    }
}

/// Lists the patients affected by a recall and what each received.
fn with_lot(context: &CommandContext, node: &NodeClient, product: &str, lot: &str) -> Result<CommandOutput> {
    let list = recall_patients::load(node, &[("product", product), ("lot", lot)])?;
    let (mut rows, mut patients) = (Vec::new(), Vec::new());
    for found in &list.recipients {
        rows.extend(found.doses.iter().map(|dose| {
            let [id, name, birth_date, _, number] = patient_cells(&found.patient);
            let [record, day, _, quantity, status] = record_cells(&dose.record, context.output.language());
            let status = dose.doubt.map_or(status, |doubt| recall_patients::word(&context.output, doubt));
            [id, name, birth_date, number, day, quantity, status, record]
        }));
        let mut records: Vec<_> = found.doses.iter().map(|dose| &dose.record).collect();
        records.sort_by_key(|record| (text(record, "/resourceType") == "Immunization", text(record, "/id")));
        patients.push(json!({ "patient": found.patient, "records": records, "is_possible": found.is_possible }));
    }
    if patients.is_empty() && ["unknown-lot", "unknown-product"].iter().any(|name| context.warnings.contains(name)) {
        // "0 patients" would reassure somebody who has mistyped the code or the lot.
        let line = context.output.phrase("note.lot-not-found", &[("product", &product), ("lot", &lot)]);
        return Ok(CommandOutput::lines(vec![line], json!({ "patients": patients })));
    }
    let mut lines = table(&context.output, "columns.lot-patients", rows);
    let totals = list.totals.unwrap_or_default();
    lines.extend(recall_patients::gaps(&context.output, totals.without_patient, totals.unidentified));
    lines.extend(recall_patients::unidentified(&context.output, &list));
    let message = OutputMessage::new("cli.patient.with-lot").with("count", patients.len()).with("lot", lot);
    Ok(CommandOutput { lines, ..CommandOutput::message(message, json!({ "patients": patients })) })
}

fn invite(context: &CommandContext, node: &NodeClient, patient: &str) -> Result<CommandOutput> {
    let invitation = node.post(&format!("/fhir/Patient/{patient}/$invite"), &[], &json!({}))?;
    let Invitation { code, .. } = typed(&invitation)?;
    // Put the invitation code in the URL fragment, which browsers do not send to the server.
    let link = format!("{}/my/#code={code}", RunningNodeInfo::required(&context.folder)?.api);
    let message = OutputMessage::new("cli.patient.invited").with("code", code);
    let lines = vec![link.clone(), lan::qr(&link)?];
    Ok(CommandOutput { lines, ..CommandOutput::message(message, json!({ "link": link, "invitation": invitation })) })
}

pub(super) fn identifier(text: &str) -> Value {
    match text.split_once('|') {
        Some((system, value)) => json!({ "system": system, "value": value }),
        None => json!({ "value": text }),
    }
}

fn put(object: &mut Value, name: &str, value: Option<Value>) {
    if let (Value::Object(members), Some(value)) = (object, value) {
        members.insert(name.to_owned(), value);
    }
}

fn access_cells(event: &Value) -> [String; 5] {
    let parts = [
        "/recorded",
        "/agent/0/who/identifier/value",
        "/purposeOfEvent/0/coding/0/code",
        "/subtype/0/code",
        "/entity/0/what/reference",
    ];
    parts.map(|place| text(event, place).to_owned())
}

fn field_lines(output: &Printer, disclosure: &Disclosure) -> Vec<String> {
    let fields = disclosure.fields().iter();
    table(
        output,
        "columns.fields",
        fields.map(|field| [field.name.clone(), String::from_utf8_lossy(&field.value).into()]),
    )
}
