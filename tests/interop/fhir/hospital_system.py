"""What a hospital's system does with fhirpy: each step prints `ok`, or ends the program."""

import sys

from fhirpy import SyncFHIRClient

LOT = "FHIRPY-1"


def told(step: str, *, is_right: bool) -> None:
    """Prints `ok`, or ends the program."""
    if not is_right:
        sys.exit(f"{step}: not as it should be")
    print("ok")


def main(address: str, token: str) -> None:
    """Enters, finds and updates a patient, and finds by batch who got a medicine."""
    client = SyncFHIRClient(f"{address}/fhir", authorization=f"Bearer {token}")
    name = {"family": "Fhirpyson", "given": ["Ada"]}
    patient = client.resource("Patient", name=[name], birthDate="1950-03-02")
    patient.save()
    told("entered", is_right=bool(patient.id))
    found = client.resources("Patient").search(family="fhirpy", birthdate="1950-03-02").fetch()
    told("found", is_right=[one.id for one in found] == [patient.id])
    patient["telecom"] = [{"system": "phone", "value": "+44 1632 960002"}]
    patient.save()
    updated = client.reference("Patient", patient.id).to_resource()
    told("updated", is_right=updated.telecom[0].value.endswith("960002"))
    medication = client.resource("Medication", code={"text": "Amoxicillin 500 mg"}, batch={"lotNumber": LOT})
    medication.save()
    given = client.resource(
        "MedicationDispense",
        status="completed",
        medicationReference={"reference": f"Medication/{medication.id}"},
        subject={"reference": f"Patient/{patient.id}"},
        whenHandedOver="2026-12-01",
    )
    given.save()
    told("dispensed", is_right=bool(given.id))
    reached = client.resources("MedicationDispense").search(**{"medication.lot-number": LOT}).fetch()
    told("found by batch", is_right=[one.id for one in reached] == [given.id])


if __name__ == "__main__":
    main(*sys.argv[1:])
