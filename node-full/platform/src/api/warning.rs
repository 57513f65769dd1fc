//! Warnings about a request that succeeded, but may not have done what the user meant.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A reason to check a successful request. The response header `MedProof-Warning` lists the names.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "RequestWarning")]
#[non_exhaustive]
pub enum Warning {
    /// Somebody else had counted the batch. Their count was replaced.
    CountReplaced,
    /// The patient is recorded as deceased.
    DeceasedPatient,
    /// Another hospital has recorded other details or another expiry date. Yours apply to your stock, and it gets an alert.
    DetailsDisputed,
    /// The medicine already has other details, so those in the request were not saved.
    DetailsNotSaved,
    /// The expiry date is more than ten years away.
    DistantExpiry,
    /// Another patient has the same identifier.
    DuplicateIdentifier,
    /// The date of birth is in the future.
    FutureBirthDate,
    /// The recall or erasure is in effect, but the backup does not have it yet. A recovery would undo it.
    NotBackedUp,
    /// The supplier has an open order for these goods, which the delivery does not name.
    OpenOrder,
    /// A part of the batch is on hold. Make sure that these units are not from that part.
    PartOnHold,
    /// The result is incomplete: a recovery lost the patients of some dispensings of this medicine or batch.
    PatientUnknown,
    /// The prescription check objected, and the caller gave a reason to dispense anyway.
    PrescriptionOverridden,
    /// The medicine is prescribed, but the prescription states no quantity.
    QuantityNotCompared,
    /// A contract put some of the packs into quarantine. An alert has its reason.
    QuarantinedByContract,
    /// The patient got packs of the same batch, or units of the same pack, a few minutes ago.
    RepeatedDispensing,
    /// The validators did not answer, so the node could not check whether the serial was dispensed elsewhere.
    SerialNotChecked,
    /// The product has another batch whose number differs only in case.
    SimilarLot,
    /// The ledger has no such batch of the product.
    UnknownLot,
    /// The ledger has no such product.
    UnknownProduct,
    /// The site is not one of the member's wards.
    UnknownWard,
    /// The record says that a patient got stock that is recalled, on hold or expired. An alert has the reason.
    UnusableStock,
    /// The text may be one batch, or a range or list. The recall covers both meanings.
    SeveralBatches,
    /// A recall may cover other stock too, such as another pack size. It is blocked until a pharmacist decides the task.
    PossiblyRecalled,
    /// The node cannot tell some goods from the medicine of a recall letter. They are not blocked; a task has the question.
    UnidentifiedMedicine,
    /// The linked or mapped medicines differ. They are not compared with prescriptions until a pharmacist confirms.
    MedicinesDiffer,
    /// A prescription in the bundle was not stored. Its entry in the response has the reason.
    PrescriptionSkipped,
    /// It was entered after it had happened, so no check could have prevented it.
    LateEntry,
    /// A late entry fails the prescription check, as of its time or of today. An alert has the reason.
    LatePrescription,
    /// The ledger takes no dispensing of this blocked pack. Write the dispensed units off; that counts as no loss.
    WriteOffNeeded,
    /// The node cannot reach the validators, so it knows no recall that is newer than its last block.
    RecallsUnknown,
    /// Returned goods are recalled, held or expired. They go to the store, and stay blocked.
    BlockedReturn,
    /// The packs have passed through a company that is not a member. The ledger knows nothing of their route or storage there.
    CustodyGap,
    /// Another member has reported a recall of the batch. It is not blocked here until staff enter a notice.
    RecallReported,
    /// The pack's serial has been reported as suspect, and its alert is still open.
    SuspectPack,
    /// The rest of the delivery was refused after these packs had been received. Send it again for the rest.
    PartlyReceived,
    /// The box has further units that a stocktake found. If the patient gets them, dispense the box again.
    SurplusInBox,
    /// The recipient has an open order for these goods, which the shipment does not name.
    ShippedWithoutOrder,
    /// The goods came from a member, but their return is on no order. That member does not learn of it.
    ReturnedWithoutOrder,
    /// The packs were bought from another member than the one that gets them back, so no order can credit them.
    ReturnedPastSupplier,
    /// The same quantity was booked a few minutes ago, or its batch returned under the same delivery note. Both entries count.
    RepeatedEntry,
    /// The same goods were ordered from this supplier a few minutes ago. Both orders count.
    RepeatedOrder,
}

impl Warning {
    /// The name of the response header. Its value is a comma-separated list.
    pub const HEADER: &str = "medproof-warning";

    /// Returns the name that the API uses.
    pub fn name(self) -> String {
        serde_json::json!(self).as_str().unwrap_or_default().to_owned()
    }
}
