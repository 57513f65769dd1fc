//! `medproof patient edit`, `history`, `merge` and `unmerge`: corrections of patients.

use super::{
    confirm::ConfirmationArgs,
    fhir_cells::{patient_cells, patient_label, text},
    node_client::NodeClient,
    output::{CommandOutput, Printer, Result},
    patient::identifier,
    table::{local_time, table},
};
use clap::{ArgGroup, Args};
use medproof_basics::{code::Code, error::NodeError, text::printable_name};
use medproof_records::{BED_EXTENSION, WARD_EXTENSION};
use serde_json::{Map, Value, json};

/// The patient and the details to correct.
#[derive(Debug, Args)]
#[command(group(ArgGroup::new("details").required(true).multiple(true).args(["ward", "bed"])))]
pub(crate) struct EditPatientArgs {
    /// The patient.
    patient: String,
    /// The whole name.
    #[arg(long, group = "details", conflicts_with_all = ["family", "given"])]
    name: Option<String>,
    /// The family name.
    #[arg(long, group = "details")]
    family: Option<String>,
    /// The given name.
    #[arg(long, group = "details")]
    given: Option<String>,
    /// A patient identifier: `VALUE` or `SYSTEM|VALUE`. It replaces the one of the same system. May be repeated.
    #[arg(long, group = "details")]
    identifier: Vec<String>,
    #[command(flatten)]
    bed: BedArgs,
    /// The date of birth, such as 1950-03-01.
    #[arg(long, group = "details")]
    birth_date: Option<String>,
    /// One of male, female, other, unknown.
    #[arg(long, group = "details")]
    gender: Option<String>,
    /// The telephone number.
    #[arg(long, group = "details")]
    phone: Option<String>,
    /// `false` stops dispensing to the patient, and `true` allows it again.
    #[arg(long, group = "details")]
    active: Option<bool>,
}

/// The place of an inpatient.
#[derive(Debug, Args)]
pub(crate) struct BedArgs {
    /// The inpatient's ward; an empty text removes it.
    #[arg(long)]
    ward: Option<String>,
    /// The inpatient's bed; an empty text removes it.
    #[arg(long)]
    bed: Option<String>,
}

impl BedArgs {
    /// Sets the given values in a FHIR `Patient`.
    pub(super) fn apply(&self, patient: &mut Map<String, Value>) {
        let mut extensions = patient.remove("extension").and_then(|list| list.as_array().cloned()).unwrap_or_default();
        for (url, value) in [(WARD_EXTENSION, &self.ward), (BED_EXTENSION, &self.bed)] {
            let Some(value) = value.as_deref().map(str::trim) else { continue };
            extensions.retain(|extension| text(extension, "/url") != url);
            extensions.extend((!value.is_empty()).then(|| json!({ "url": url, "valueString": value })));
        }
        patient.extend((!extensions.is_empty()).then(|| ("extension".to_owned(), Value::Array(extensions))));
    }
}

/// The two patients to merge.
#[derive(Debug, Args)]
pub(crate) struct MergePatientsArgs {
    /// The duplicate patient.
    duplicate: String,
    /// The patient to keep.
    #[arg(long, value_name = "PATIENT")]
    into: String,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

impl EditPatientArgs {
    /// Writes a new version. The node refuses it if somebody else has changed the patient in the meantime.
    pub(super) fn perform(self, output: &Printer, node: &NodeClient) -> Result<CommandOutput> {
        let path = format!("/fhir/Patient/{}", self.patient);
        let before = node.get(&path, &[])?;
        let mut members = before.as_object().cloned().unwrap_or_default();
        self.edit_name(output, &mut members)?;
        self.edit_details(&mut members);
        let edited = Value::Object(members);
        let (done, patient) = if edited == before {
            ("done.patient-unchanged", before)
        } else {
            node.put(&path, &edited)?;
            ("done.patient-edit", node.get(&path, &[])?)
        };
        let version = text(&patient, "/meta/versionId");
        let line = output.phrase(done, &[("patient", &patient_label(&patient)), ("version", &version)]);
        Ok(CommandOutput::lines(vec![line], json!({ "patient": patient })))
    }

    fn edit_name(&self, output: &Printer, patient: &mut Map<String, Value>) -> Result<()> {
        let first = patient.get("name").and_then(|names| names.get(0)?.as_object());
        let mut name = first.cloned().unwrap_or_default();
        if let Some(whole) = &self.name {
            name.retain(|part, _| part == "use");
            name.insert("text".into(), json!(whole));
        } else if self.family.is_some() || self.given.is_some() {
            name.extend(self.family.iter().map(|family| ("family".to_owned(), json!(family))));
            name.extend(self.given.iter().map(|given| ("given".to_owned(), json!([given]))));
            // The old whole name would hide the correction. Drop it, unless it is the only copy of the other part.
            if name.remove("text").is_some() && !(name.contains_key("family") && name.contains_key("given")) {
                let cause = output.phrase("invalid.whole-name", &[]);
                return Err(NodeError::new(Code::CliArguments).with("cause", cause).into());
            }
        } else {
            return Ok(());
        }
        edit_list(patient, "name", |_| true, |entry| *entry = name);
        Ok(())
    }

    fn edit_details(self, patient: &mut Map<String, Value>) {
        let mut written = Vec::new();
        for given in self.identifier.iter().map(|text| identifier(text)) {
            let Value::Object(new) = given else { continue };
            let (system, value) = (new.get("system").cloned(), new.get("value").cloned());
            let is_free = |old: &Value| !written.contains(&old.get("value").cloned());
            let is_same = |old: &Value| is_free(old) && (system.is_none() || old.get("system") == system.as_ref());
            edit_list(patient, "identifier", is_same, |entry| entry.extend(new));
            written.push(value);
        }
        self.bed.apply(patient);
        if let Some(phone) = self.phone {
            let new = [("system".to_owned(), json!("phone")), ("value".to_owned(), json!(phone))];
            edit_list(patient, "telecom", |old| text(old, "/system") == "phone", |entry| entry.extend(new));
        }
        patient.extend(self.birth_date.map(|day| ("birthDate".to_owned(), json!(day))));
        patient.extend(self.gender.map(|gender| ("gender".to_owned(), json!(gender))));
        patient.extend(self.active.map(|active| ("active".to_owned(), json!(active))));
    }
}

impl MergePatientsArgs {
    pub(super) fn perform(self, output: &Printer, node: &NodeClient) -> Result<CommandOutput> {
        let label =
            |patient: &str| node.get(&format!("/fhir/Patient/{patient}"), &[]).map(|found| patient_label(&found));
        let (duplicate, kept) = (label(&self.duplicate)?, label(&self.into)?);
        let describe = |key| output.phrase(key, &[("duplicate", &duplicate), ("kept", &kept)]);
        self.confirmation.require(|| describe("ask.patient-merge"))?;
        let parameters = [("source-patient", &self.duplicate), ("target-patient", &self.into)]
            .map(|(name, id)| json!({ "name": name, "valueReference": { "reference": format!("Patient/{id}") } }));
        node.post("/fhir/Patient/$merge", &[], &json!({ "resourceType": "Parameters", "parameter": parameters }))?;
        let view = json!({ "duplicate": self.duplicate, "kept": self.into });
        Ok(CommandOutput::lines(vec![describe("done.patient-merge")], view))
    }
}

/// Undoes the merge of a duplicate patient.
pub(super) fn unmerge(output: &Printer, node: &NodeClient, duplicate: &str) -> Result<CommandOutput> {
    node.post_empty(&format!("/fhir/Patient/{duplicate}/$unmerge"))?;
    let line = output.phrase("done.patient-unmerge", &[("patient", &duplicate)]);
    Ok(CommandOutput::lines(vec![line], json!({ "patient": duplicate })))
}

/// Lists every version of a patient, newest first.
pub(super) fn history(output: &Printer, node: &NodeClient, patient: &str) -> Result<CommandOutput> {
    let newest = node.get(&format!("/fhir/Patient/{patient}"), &[])?;
    let count: u32 = text(&newest, "/meta/versionId").parse().unwrap_or(1);
    let mut versions = vec![newest];
    for version in (1..count).rev() {
        versions.push(node.get(&format!("/fhir/Patient/{patient}/_history/{version}"), &[])?);
    }
    let cells = |version: &Value| {
        let [_, name, birth_date, gender, number] = patient_cells(version);
        let time = text(version, "/meta/lastUpdated").parse().map(local_time).unwrap_or_default();
        let phone = find_in(version, "telecom", ("/system", "phone")).map_or("", |phone| text(phone, "/value"));
        let state = restriction(output, version).unwrap_or_default();
        [text(version, "/meta/versionId").to_owned(), time, name, birth_date, gender, number, phone.to_owned(), state]
    };
    let lines = table(output, "columns.patient-history", versions.iter().map(cells));
    Ok(CommandOutput::lines(lines, json!({ "versions": versions })))
}

/// Lists a patient's ward and bed, and their identifiers if they have several.
pub(super) fn details(output: &Printer, patient: &Value) -> Vec<String> {
    let place = [("label.patient-ward", WARD_EXTENSION), ("label.patient-bed", BED_EXTENSION)].map(|(label, url)| {
        find_in(patient, "extension", ("/url", url)).map(|found| (label, text(found, "/valueString").to_owned()))
    });
    let identifiers = patient.get("identifier").and_then(Value::as_array).filter(|list| list.len() > 1);
    let identifiers = identifiers.into_iter().flatten().map(|entry| {
        let full = format!("{}|{}", text(entry, "/system"), text(entry, "/value"));
        ("label.patient-identifier", full.trim_start_matches('|').to_owned())
    });
    let line = |(label, value): (&str, String)| output.phrase(label, &[("value", &printable_name(&value))]);
    identifiers.chain(place.into_iter().flatten()).map(line).collect()
}

/// Says that a patient is merged or inactive. Returns `None` for other patients.
pub(super) fn restriction(output: &Printer, patient: &Value) -> Option<String> {
    if let Some(link) = find_in(patient, "link", ("/type", "replaced-by")) {
        let kept = text(link, "/other/reference").trim_start_matches("Patient/");
        return Some(output.phrase("label.patient-merged", &[("patient", &kept)]));
    }
    (patient.get("active") == Some(&Value::Bool(false))).then(|| output.phrase("label.patient-inactive", &[]))
}

/// Returns the first entry of the list `name` that has `value` at `pointer`.
fn find_in<'a>(patient: &'a Value, name: &str, (pointer, value): (&str, &str)) -> Option<&'a Value> {
    patient.get(name)?.as_array()?.iter().find(|entry| text(entry, pointer) == value)
}

/// Edits the first matching entry of the list `name`, or a new entry if none matches.
fn edit_list(
    patient: &mut Map<String, Value>,
    name: &str,
    matches: impl Fn(&Value) -> bool,
    edit: impl FnOnce(&mut Map<String, Value>),
) {
    let Value::Array(list) = patient.entry(name).or_insert_with(|| json!([])) else { return };
    let position = list.iter().position(matches).unwrap_or(list.len());
    if position == list.len() {
        list.push(json!({}));
    }
    if let Some(Value::Object(entry)) = list.get_mut(position) {
        edit(entry);
    }
}
