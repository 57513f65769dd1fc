//! Alerts about suspect packs in EPCIS events that the ledger does not take.

use medproof_basics::error::Result;
use medproof_epcis::{event::Event, identifier::IdentifierTarget};
use medproof_pharmacy::domain::suspects::service::{Incident, Inspector, Sighting};
use medproof_rules::body::number;

/// Returns the suspect packs of an event that receives, issues or dispenses packs.
pub(super) fn incidents(inspector: &Inspector<'_>, event: &Event<'_>) -> Result<Vec<Incident>> {
    let kind = match event.biz_step.as_ref().filter(|_| event.error.is_none()).map(|step| step.as_str()) {
        Some("receiving" | "accepting") => number::RECEIVE,
        Some("picking") => number::WARD_ISSUE,
        Some("dispensing" | "retail_selling") => number::DISPENSE,
        _ => return Ok(Vec::new()),
    };
    let mut incidents = Vec::new();
    for identifier in &event.epcs {
        let IdentifierTarget::Pack(pack) = &identifier.named else { continue };
        let sighting = Sighting::named(&inspector.index, pack, identifier.lot.as_ref(), identifier.expiry)?;
        incidents.extend(inspector.inspect_use(&sighting, kind)?.map(|finding| Incident::suspect(finding, Some(kind))));
    }
    Ok(incidents)
}
