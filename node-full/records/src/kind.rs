//! The supported FHIR R4 resource types, with their allowed and required elements.

/// A FHIR resource type.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum FhirResourceType {
    /// A patient.
    Patient = 1,
    /// A medicine that was dispensed to a patient.
    MedicationDispense = 2,
    /// A vaccine that was given to a patient.
    Immunization = 3,
    /// A medicine, lot or pack that patient records refer to.
    Medication = 4,
    /// A message to a patient, such as a phone call about a recall.
    Communication = 5,
    /// One line of a prescription.
    MedicationRequest = 6,
}

impl FhirResourceType {
    /// All supported resource types.
    pub const ALL: [Self; 6] = [
        Self::Patient,
        Self::MedicationDispense,
        Self::Immunization,
        Self::Medication,
        Self::Communication,
        Self::MedicationRequest,
    ];

    /// Returns the FHIR name.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Patient => "Patient",
            Self::MedicationDispense => "MedicationDispense",
            Self::Immunization => "Immunization",
            Self::Medication => "Medication",
            Self::Communication => "Communication",
            Self::MedicationRequest => "MedicationRequest",
        }
    }

    /// Looks up a resource type by its FHIR name.
    pub fn find(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|kind| kind.name() == name)
    }

    /// Returns true for a record about a patient.
    pub(crate) const fn is_record(self) -> bool {
        self.subject().is_some()
    }

    /// Returns the path of the element that references the patient.
    pub(crate) const fn subject(self) -> Option<&'static str> {
        match self {
            Self::Patient | Self::Medication => None,
            Self::MedicationDispense | Self::Communication | Self::MedicationRequest => Some("subject.reference"),
            Self::Immunization => Some("patient.reference"),
        }
    }

    /// Returns the type's FHIR R4 elements, excluding those common to all resources.
    pub(crate) const fn elements(self) -> &'static [&'static str] {
        match self {
            Self::Patient => PATIENT,
            Self::MedicationDispense => MEDICATION_DISPENSE,
            Self::Immunization => IMMUNIZATION,
            Self::Medication => MEDICATION,
            Self::Communication => COMMUNICATION,
            Self::MedicationRequest => MEDICATION_REQUEST,
        }
    }

    /// Returns the required elements, as groups of alternatives. Exactly one element of each group must be present.
    pub(crate) const fn required(self) -> &'static [&'static [&'static str]] {
        match self {
            Self::Patient | Self::Medication => &[],
            Self::MedicationDispense => &[&["status"], &["medicationCodeableConcept", "medicationReference"]],
            Self::Immunization => &[&["status"], &["vaccineCode"], &["occurrenceDateTime", "occurrenceString"]],
            Self::Communication => &[&["status"]],
            Self::MedicationRequest => {
                &[&["status"], &["intent"], &["medicationCodeableConcept", "medicationReference"]]
            }
        }
    }

    /// Returns the allowed values of an element, if FHIR defines a list.
    pub(crate) fn allowed_values(self, path: &str) -> Option<&'static [&'static str]> {
        match (self, path) {
            (Self::Patient, "gender") => Some(&["male", "female", "other", "unknown"]),
            (Self::MedicationDispense, "status") => Some(DISPENSE_STATUS),
            (Self::Immunization, "status") => Some(&["completed", "entered-in-error", "not-done"]),
            (Self::Medication, "status") => Some(&["active", "inactive", "entered-in-error"]),
            (Self::Communication, "status") => Some(EVENT_STATUS),
            (Self::MedicationRequest, "status") => Some(REQUEST_STATUS),
            (Self::MedicationRequest, "intent") => Some(REQUEST_INTENT),
            _ => None,
        }
    }
}

/// Elements allowed in every resource. `implicitRules` is excluded, because it can change the meaning of all other
/// elements.
pub(crate) const COMMON_ELEMENTS: &[&str] =
    &["resourceType", "id", "meta", "language", "text", "contained", "extension", "modifierExtension", "identifier"];

const PATIENT: &[&str] = &[
    "active",
    "name",
    "telecom",
    "gender",
    "birthDate",
    "deceasedBoolean",
    "deceasedDateTime",
    "address",
    "maritalStatus",
    "multipleBirthBoolean",
    "multipleBirthInteger",
    "photo",
    "contact",
    "communication",
    "generalPractitioner",
    "managingOrganization",
    "link",
];

const MEDICATION_DISPENSE: &[&str] = &[
    "partOf",
    "status",
    "statusReasonCodeableConcept",
    "statusReasonReference",
    "category",
    "medicationCodeableConcept",
    "medicationReference",
    "subject",
    "context",
    "supportingInformation",
    "performer",
    "location",
    "authorizingPrescription",
    "type",
    "quantity",
    "daysSupply",
    "whenPrepared",
    "whenHandedOver",
    "destination",
    "receiver",
    "note",
    "dosageInstruction",
    "substitution",
    "detectedIssue",
    "eventHistory",
];

const DISPENSE_STATUS: &[&str] = &[
    "preparation",
    "in-progress",
    "cancelled",
    "on-hold",
    "completed",
    "entered-in-error",
    "stopped",
    "declined",
    "unknown",
];

const IMMUNIZATION: &[&str] = &[
    "status",
    "statusReason",
    "vaccineCode",
    "patient",
    "encounter",
    "occurrenceDateTime",
    "occurrenceString",
    "recorded",
    "primarySource",
    "reportOrigin",
    "location",
    "manufacturer",
    "lotNumber",
    "expirationDate",
    "site",
    "route",
    "doseQuantity",
    "performer",
    "note",
    "reasonCode",
    "reasonReference",
    "isSubpotent",
    "subpotentReason",
    "education",
    "programEligibility",
    "fundingSource",
    "reaction",
    "protocolApplied",
];

const MEDICATION: &[&str] = &["code", "status", "manufacturer", "form", "amount", "ingredient", "batch"];

const COMMUNICATION: &[&str] = &[
    "instantiatesCanonical",
    "instantiatesUri",
    "basedOn",
    "partOf",
    "inResponseTo",
    "status",
    "statusReason",
    "category",
    "priority",
    "medium",
    "subject",
    "topic",
    "about",
    "encounter",
    "sent",
    "received",
    "recipient",
    "sender",
    "payload",
    "reasonCode",
    "reasonReference",
    "note",
];

const EVENT_STATUS: &[&str] =
    &["preparation", "in-progress", "not-done", "on-hold", "stopped", "completed", "entered-in-error", "unknown"];

const MEDICATION_REQUEST: &[&str] = &[
    "status",
    "statusReason",
    "intent",
    "category",
    "priority",
    "doNotPerform",
    "reportedBoolean",
    "reportedReference",
    "medicationCodeableConcept",
    "medicationReference",
    "subject",
    "encounter",
    "supportingInformation",
    "authoredOn",
    "requester",
    "performer",
    "performerType",
    "recorder",
    "reasonCode",
    "reasonReference",
    "instantiatesCanonical",
    "instantiatesUri",
    "basedOn",
    "groupIdentifier",
    "courseOfTherapyType",
    "insurance",
    "note",
    "dosageInstruction",
    "dispenseRequest",
    "substitution",
    "priorPrescription",
    "detectedIssue",
    "eventHistory",
];

const REQUEST_STATUS: &[&str] =
    &["active", "on-hold", "cancelled", "completed", "entered-in-error", "stopped", "draft", "unknown"];

const REQUEST_INTENT: &[&str] =
    &["proposal", "plan", "order", "original-order", "reflex-order", "filler-order", "instance-order", "option"];
