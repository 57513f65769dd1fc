//! Tells a hospital's patients what it knows about their batches beyond the ledger.

use crate::{
    domain::{
        doses::Dose,
        medicines::service::{own, synonyms},
        restrictions::{
            boxes,
            letters::{medicines::MedicineFinder, store},
            matching::Matcher,
            publication,
            types::BatchReference,
            usability::{Restriction, Usability},
        },
    },
    workflows::recalls::types::reports::{FindingsRequest, HospitalFinding, HospitalFindings},
};
use medproof_basics::{caller::Caller, clock::format_day, code::Code};
use medproof_core::{
    identity::{Day, MemberId, ProductCode, ProductCodeScheme},
    leaf,
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::{
    api::{invalid, problem::Problem},
    permission::READ_RECORDS,
};
use medproof_records::{AccessContext, GivenBatch, PatientRecordStore};

/// Returns the member's recall and its own expiry date for each batch.
pub fn findings(node: &Node, member: MemberId, batches: &[BatchReference]) -> Result<HospitalFindings, Problem> {
    if batches.len() > MAX_BATCHES {
        return Err(invalid::parameter("batches"));
    }
    let view = node.view();
    let finder = MedicineFinder::new(LedgerIndex::new(&view), member);
    let of_batch = |batch: &BatchReference| {
        let mut given = GivenBatch::default();
        given.codes = vec![batch.product.clone()];
        given.lot.clone_from(&batch.lot);
        of_dose(node, &finder, &given)
    };
    Ok(HospitalFindings { findings: batches.iter().map(of_batch).collect::<Result<_, _>>()? })
}

/// Like [`findings`], also for records that the caller may read.
pub fn answer(
    node: &Node,
    records: &PatientRecordStore,
    caller: &Caller,
    request: &FindingsRequest,
) -> Result<HospitalFindings, Problem> {
    if request.records.len() > MAX_BATCHES {
        return Err(invalid::parameter("records"));
    }
    let mut found = findings(node, caller.member, &request.batches)?;
    let view = node.view();
    let finder = MedicineFinder::new(LedgerIndex::new(&view), caller.member);
    for id in &request.records {
        READ_RECORDS.check(caller, &node.roles(caller.member)?).map_err(Problem::new)?;
        let id = id.parse()?;
        if !records.is_visible(AccessContext { caller, now: node.clock().now() }, id)? {
            return Err(Problem::new(Code::RequestNotFound));
        }
        let given = records.given_in(caller.member, id)?.map(|(given, _)| given).unwrap_or_default();
        found.findings.push(of_dose(node, &finder, &given)?);
    }
    Ok(found)
}

/// Combines the findings for each product that a dose may be.
pub(super) fn of_dose(
    node: &Node,
    finder: &MedicineFinder<'_>,
    given: &GivenBatch,
) -> Result<HospitalFinding, Problem> {
    let dose = Dose::read(&finder.index, finder.member, given)?;
    let all = dose.products.iter().map(|it| of_product(node, finder, &dose, it)).collect::<Result<Vec<_>, _>>()?;
    let is_nameless = dose.is_mapped && given.names.is_empty();
    let info = dose.products.first().filter(|_| is_nameless).map(|product| finder.info(product)).transpose()?.flatten();
    let names = info.as_ref().map(Into::into);
    let mut worst = if dose.is_mapped && all.len() > 1 && !all.iter().all(|found| found.is_recalled) {
        HospitalFinding { is_possibly_recalled: all.iter().any(warns), ..HospitalFinding::default() }
    } else {
        all.into_iter().max_by_key(|found| (found.is_recalled, found.is_possibly_recalled)).unwrap_or_default()
    };
    if !dose.has_known_code && !warns(&worst) {
        worst.is_possibly_recalled = may_be_recalled(node, finder, &dose)?;
    }
    for other in given.alternatives() {
        worst.is_possibly_recalled |= !warns(&worst) && warns(&of_dose(node, finder, &other)?);
    }
    Ok(HospitalFinding { names, ..worst })
}

/// Matches a dose without a known code.
fn may_be_recalled(node: &Node, finder: &MedicineFinder<'_>, dose: &Dose) -> Result<bool, Problem> {
    let mut products = finder.meant_by(&dose.keys)?;
    let mut is_in_letter = false;
    // The list of recipients also goes by the batch number alone, if nothing else tells the medicine.
    if let Some(lot) = dose.telling_batch()
        && !finder.has_batch(&products, lot)?
    {
        products.extend(finder.with_batch(lot)?);
        is_in_letter = !store::naming_batch(finder.index.view(), finder.member, &lot.into())?.is_empty();
    }
    for key in synonyms::with_brands(finder.index.view(), finder.member, dose.keys.iter().cloned().collect())? {
        for entry in store::lines_with(finder.index.view(), finder.member, key)? {
            is_in_letter |=
                Matcher::new(finder.index, finder.member).best(&dose.goods, &entry.line.scopes())?.is_some();
        }
    }
    products.iter().try_fold(is_in_letter, |is_any, it| Ok(is_any || warns(&of_product(node, finder, dose, it)?)))
}

pub(super) const fn warns(finding: &HospitalFinding) -> bool {
    finding.is_recalled || finding.is_possibly_recalled
}

fn of_product(
    node: &Node,
    finder: &MedicineFinder<'_>,
    dose: &Dose,
    product: &ProductCode,
) -> Result<HospitalFinding, Problem> {
    let MedicineFinder { index, member, .. } = *finder;
    let usability = Usability::new(node, index, member);
    let goods = dose.as_goods(&index, member, product)?;
    let restrictions = usability.restrictions_of(&goods)?;
    let hit = usability.matcher().hits(&goods)?.into_iter().next();
    let letter = hit
        .as_ref()
        .filter(|hit| hit.is_certain())
        .map(|hit| store::require(index.view(), member, &hit.letter))
        .transpose()?;
    let leaf = goods.lot.map(|lot| index.lot(product, &lot)).transpose()?.flatten();
    let expiry = leaf.map_or(Ok(None), |leaf| unproved_expiry(finder, dose, (product, &leaf)))?;
    let is_recalled = restrictions.iter().any(Restriction::is_recall);
    let is_suspect = dose.pack.as_ref().map_or(Ok(false), |pack| boxes::is_under_suspicion(&index, member, pack))?;
    let is_doubtful = |found: &Restriction| found.is_question() || matches!(found, Restriction::Ledger { .. });
    Ok(HospitalFinding {
        is_recalled,
        is_possibly_recalled: !is_recalled && (is_suspect || hit.is_some() || restrictions.iter().any(is_doubtful)),
        names: None,
        cause: letter.as_ref().map_or(0, |letter| letter.cause),
        publication: letter
            .filter(|letter| !letter.is_received)
            .map(|letter| publication::of_notice(node, member, &letter))
            .transpose()?,
        expiry: expiry.map(format_day),
    })
}

/// Returns a shortened expiry date that the patient gets no proof of: the member's own, or any for a dose without a code.
fn unproved_expiry(
    finder: &MedicineFinder<'_>,
    dose: &Dose,
    (product, leaf): (&ProductCode, &leaf::Lot),
) -> Result<Option<Day>, Problem> {
    let own = own::expiry(&finder.index, finder.member, product, leaf)?;
    let has_code = dose.pack.is_some() || product.scheme() == ProductCodeScheme::Gtin;
    let earlier = if has_code { Vec::new() } else { own::corrected_dates(&finder.index, product, &leaf.lot)? };
    Ok(earlier.into_iter().chain([leaf.expiry]).any(|day| own < day).then_some(own))
}

const MAX_BATCHES: usize = 200;
