//! The handling of each element of R4's `MedicationRequest`, `Dosage` and `Timing`. The manual has the same table.

use crate::FhirResource;
use Handling::{Evaluated, Group, Irrelevant, NotCompared, Shown, Worded};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Handling {
    Evaluated,
    /// Part of the directions at the counter and on the label.
    Worded,
    /// A remark at the counter.
    Shown,
    Irrelevant,
    NotCompared,
    /// Only its listed children are known.
    Group,
}

/// Returns the first element that may restrict the order in a way that the check cannot evaluate.
pub(super) fn first_unread(request: &FhirResource) -> Option<String> {
    let mut paths = request.elements().map(|element| without_indexes(&element.path));
    paths.find(|path| matches!(handling(path), None | Some(NotCompared | Group)))
}

/// Lists the elements that staff see as remarks.
pub(super) fn shown() -> impl Iterator<Item = String> {
    let rows = ELEMENTS.iter().filter(|row| row.0 == Shown);
    rows.flat_map(|(_, parent, names)| names.split(' ').map(move |name| format!("{parent}{name}")))
}

fn handling(path: &str) -> Option<Handling> {
    if path.contains("modifierExtension") {
        return Some(NotCompared);
    }
    let mut parent = String::new();
    for name in path.split('.') {
        // FHIR forbids other extensions to change the meaning of an element.
        if matches!(name, "id" | "extension") || name.starts_with('_') {
            return Some(Irrelevant);
        }
        match ELEMENTS.iter().find(|row| row.1 == parent && row.2.split(' ').any(|known| known == name))?.0 {
            Group => parent = format!("{parent}{name}."),
            other => return Some(other),
        }
    }
    Some(Group)
}

fn without_indexes(path: &str) -> String {
    path.split('.').filter_map(|name| name.split('[').next()).collect::<Vec<_>>().join(".")
}

/// The handling, the parent and the names of elements.
const ELEMENTS: [(Handling, &str, &str); 21] = [
    (
        Evaluated,
        "",
        "meta contained identifier groupIdentifier status intent category doNotPerform reportedBoolean \
         reportedReference medicationCodeableConcept medicationReference subject authoredOn basedOn priorPrescription",
    ),
    (Shown, "", "note statusReason priority reasonCode reasonReference courseOfTherapyType performer performerType"),
    (Worded, "", "requester"),
    (
        Irrelevant,
        "",
        "resourceType language text encounter supportingInformation recorder instantiatesCanonical instantiatesUri \
         insurance eventHistory",
    ),
    (NotCompared, "", "implicitRules detectedIssue"),
    (Group, "", "dispenseRequest substitution dosageInstruction"),
    (Evaluated, "dispenseRequest.", "quantity numberOfRepeatsAllowed dispenseInterval validityPeriod"),
    (Shown, "dispenseRequest.", "expectedSupplyDuration performer"),
    (Group, "dispenseRequest.", "initialFill"),
    (Evaluated, "dispenseRequest.initialFill.", "quantity duration"),
    (Evaluated, "substitution.", "allowedBoolean allowedCodeableConcept"),
    (Irrelevant, "substitution.", "reason"),
    (
        Worded,
        "dosageInstruction.",
        "sequence text additionalInstruction patientInstruction asNeededBoolean asNeededCodeableConcept site route \
         method maxDosePerPeriod maxDosePerAdministration maxDosePerLifetime",
    ),
    (Group, "dosageInstruction.", "timing doseAndRate"),
    (Worded, "dosageInstruction.doseAndRate.", "type doseRange doseQuantity rateRatio rateRange rateQuantity"),
    (Evaluated, "dosageInstruction.timing.", "event"),
    (Worded, "dosageInstruction.timing.", "code"),
    (Group, "dosageInstruction.timing.", "repeat"),
    (Evaluated, REPEAT, "boundsPeriod boundsDuration boundsRange"),
    (Worded, REPEAT, "count countMax duration durationMax durationUnit dayOfWeek timeOfDay when offset"),
    (Worded, REPEAT, "frequency frequencyMax period periodMax periodUnit"),
];
const REPEAT: &str = "dosageInstruction.timing.repeat.";

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_element_of_r4_is_classified_and_in_the_manual() {
        let manuals = [
            include_str!("../../../../docs/reference/prescription-rules.md"),
            include_str!("../../../../docs/reference/prescription-rules.zh.md"),
        ];
        let paths: Vec<_> = include_str!("r4-elements.txt").lines().filter(|line| !line.starts_with('#')).collect();
        assert!(paths.len() > 100);
        for path in paths {
            assert!(handling(path).is_some(), "{path}");
            let name = path.rsplit('.').next().unwrap_or_default();
            assert!(manuals.iter().all(|manual| manual.contains(&format!("{name}`"))), "{path}");
        }
        assert_eq!(handling("dosageInstruction.timing.repeat.boundsperiod.end"), None);
    }
}
