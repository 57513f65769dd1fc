//! Tells a hospital's patients what it knows about their batches beyond the ledger.

use crate::{
    domain::{
        medicines::service::{links, own},
        restrictions::{
            notices,
            types::BatchReference,
            usability::{Restriction, Usability, lot_in_record},
        },
    },
    workflows::recalls::types::reports::{HospitalFinding, HospitalFindings},
};
use medproof_basics::clock::format_day;
use medproof_core::identity::MemberId;
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::api::{invalid, names, problem::Problem};

/// Returns the member's recall and its own expiry date for each batch.
pub fn findings(node: &Node, member: MemberId, batches: &[BatchReference]) -> Result<HospitalFindings, Problem> {
    if batches.len() > MAX_BATCHES {
        return Err(invalid::parameter("batches"));
    }
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let finding = |batch: &BatchReference| -> Result<HospitalFinding, Problem> {
        // Another system may have written a record whose code the ledger cannot have.
        let Ok(product) = names::product(&batch.product) else {
            return Ok(HospitalFinding::default());
        };
        let product = links::canonical(&index, &product)?;
        let lot = lot_in_record(&batch.lot);
        let restrictions = Usability::new(node, index, member).restrictions_of_record(&product, lot.as_ref())?;
        let id =
            restrictions.iter().find_map(|found| if let Restriction::Notice(id) = found { Some(id) } else { None });
        let notice = id.map(|id| notices::find(node, member, id)).transpose()?;
        let leaf = lot.map(|lot| index.lot(&product, &lot)).transpose()?.flatten();
        let expiry = leaf.map(|leaf| Ok::<_, Problem>((own::expiry(&index, member, &product, &leaf)?, leaf.expiry)));
        Ok(HospitalFinding {
            is_recalled: restrictions.iter().any(Restriction::is_recall),
            cause: notice.as_ref().map_or(0, |notice| notice.cause),
            publication: notice.map(|notice| notice.publication),
            expiry: expiry.transpose()?.filter(|(own, ledger)| own < ledger).map(|(own, _)| format_day(own)),
        })
    };
    Ok(HospitalFindings { findings: batches.iter().map(finding).collect::<Result<_, _>>()? })
}

const MAX_BATCHES: usize = 200;
