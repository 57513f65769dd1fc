//! Links and mappings, with the confirmation that they need if their medicines differ.

use super::{
    codes,
    likeness::{self, Difference, Medicine},
    types::{CodeMapping, ConfirmParams},
};
use crate::domain::{
    controlled,
    medicines::{
        service::links,
        types::links::{CodeLink, LinkedCodes},
    },
};
use medproof_basics::{
    caller::{Caller, StaffRole},
    code::Code,
    error,
    identifiers::parse_typed_product,
};
use medproof_core::identity::{MemberId, ProductCode};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::api::{names, problem::Problem, warning::Warning};

/// The result of a change, with the warning that a difference is not confirmed.
type Changed<T> = Result<(T, Option<Warning>), Problem>;

/// Links two codes, or removes their link.
pub fn link(node: &Node, caller: &Caller, request: &CodeLink, params: &ConfirmParams) -> Changed<LinkedCodes> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let mut codes = links::products(&index, caller.member, &names::product(request.product.trim())?)?;
    let other = links::canonical(&index, &names::product(request.other.trim())?)?;
    if !request.is_same {
        // One of the codes would leave the list of controlled medicines.
        controlled::require_countersigner(&index, caller.member, codes.iter().filter(|code| **code == other))?;
        return Ok((links::decide(node, caller.member, request)?, None));
    }
    // Confirming an existing link covers only the two named codes.
    if codes.contains(&other) {
        codes.truncate(1);
        codes.push(other);
    } else {
        codes.extend(links::products(&index, caller.member, &other)?);
    }
    let medicines = read_all(&index, caller.member, codes)?;
    let open = likeness::unconfirmed(&index, caller.member, likeness::among(&medicines))?;
    confirmed(node, caller, params, (open, likeness::among(&medicines)), || links::decide(node, caller.member, request))
}

/// Adds, replaces or removes the mapping of one code. `name` is the medicine's name on a prescription with that code.
pub fn map(
    node: &Node,
    caller: &Caller,
    new: &CodeMapping,
    name: Option<&str>,
    params: &ConfirmParams,
) -> Changed<CodeMapping> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let checked = CodeMapping { products: codes::checked_products(&index, caller.member, new)?, ..new.clone() };
    let medicines = mapped(&index, caller.member, &checked)?;
    let to_code = |it: &Medicine| it.difference_to_code((new.system.trim(), new.code.trim()), name.unwrap_or_default());
    let conflicts = medicines.iter().filter(|it| name.is_some_and(|name| it.conflicts_with(name, new.unit.is_none())));
    let open = likeness::unconfirmed(&index, caller.member, conflicts.map(to_code).chain(likeness::among(&medicines)))?;
    let all = medicines.iter().map(to_code).chain(likeness::among(&medicines));
    confirmed(node, caller, params, (open, all), || codes::set(node, caller.member, new))
}

/// Lists the pairs of linked codes that wait for a confirmation.
pub(crate) fn unconfirmed_links(index: &LedgerIndex<'_>, member: MemberId) -> error::Result<Vec<[ProductCode; 2]>> {
    let mut pairs = Vec::new();
    for one in read_all(index, member, links::all_linked(index, member)?)? {
        let later = links::products(index, member, &one.code)?.into_iter().filter(|other| *other > one.code);
        for other in read_all(index, member, later)? {
            pairs.extend(
                likeness::unconfirmed(index, member, one.difference(&other))?.map(|_| [one.code.clone(), other.code]),
            );
        }
    }
    Ok(pairs)
}

/// Lists the codes whose mapping waits for a confirmation.
pub(crate) fn unconfirmed_mappings(
    node: &Node,
    index: &LedgerIndex<'_>,
    member: MemberId,
) -> error::Result<Vec<String>> {
    let mut found = Vec::new();
    for mapping in codes::list(node, member)?.mappings.into_iter().filter(|it| it.products.len() > 1) {
        let medicines = mapped(index, member, &mapping)?;
        found.extend(likeness::unconfirmed(index, member, likeness::among(&medicines))?.map(|_| mapping.code));
    }
    Ok(found)
}

fn confirmed<T>(
    node: &Node,
    caller: &Caller,
    params: &ConfirmParams,
    (open, mut all): (Option<Difference>, impl Iterator<Item = Difference>),
    change: impl FnOnce() -> Result<T, Problem>,
) -> Changed<T> {
    match (params.confirm, open) {
        (Some(true), _) if !caller.staff.contains(&StaffRole::Pharmacist) => Err(Problem::new(Code::AccessStaffRole)),
        (Some(true), _) => {
            let done = change()?;
            node.db()
                .write(caller.member, |tx| all.try_for_each(|it| it.confirm(tx, caller.member, &caller.subject)))?;
            Ok((done, None))
        }
        (Some(false), Some(Difference { names: [one, other], .. })) => {
            Err(Problem::new(Code::RequestMedicinesDiffer).with("expected", one).with("found", other))
        }
        (_, open) => Ok((change()?, open.map(|_| Warning::MedicinesDiffer))),
    }
}

pub(super) fn mapped(index: &LedgerIndex<'_>, member: MemberId, mapping: &CodeMapping) -> error::Result<Vec<Medicine>> {
    read_all(index, member, mapping.products.iter().filter_map(|it| parse_typed_product(&it.product)))
}

fn read_all(
    index: &LedgerIndex<'_>,
    member: MemberId,
    codes: impl IntoIterator<Item = ProductCode>,
) -> error::Result<Vec<Medicine>> {
    codes.into_iter().map(|code| Medicine::read(index, member, &code)).collect()
}
