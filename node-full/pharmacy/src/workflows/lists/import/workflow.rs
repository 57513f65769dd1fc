//! The stages of an import: prepare a plan, preview it, apply it.

use super::{
    ImportPlan, OutcomeCounts, RowPreview,
    origin::Importer,
    register::{self, register},
    terms, view,
};
use crate::workflows::lists::types::import::{
    GoodsOrigin, ListImportResult, ListPreview, ListRow, ListedStock, RegisteredCounts, RowOutcomes, WithStock,
};
use medproof_basics::messages::Language;
use medproof_core::identity::MemberId;
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_lists::{Code as ListCode, ParsedList, written_day};
use medproof_platform::{
    api::{names::product_text, problem::Problem},
    submit::{Submitter, call::MemberRequest},
};

/// Plans the import of a list against the newest state.
pub fn prepare(node: &Node, member: MemberId, list: ParsedList) -> Result<ImportPlan, Problem> {
    prepare_as(node, member, list, None)
}

/// Like [`prepare`], with the user's answer to whose goods the new medicines are.
pub fn prepare_as(
    node: &Node,
    member: MemberId,
    list: ParsedList,
    origin: Option<GoodsOrigin>,
) -> Result<ImportPlan, Problem> {
    prepare_stock(node, member, list, (origin, None))
}

/// Like [`prepare_as`], with the answer to whether it is opening stock. By default, a list with quantities is.
pub fn prepare_stock(
    node: &Node,
    member: MemberId,
    mut list: ParsedList,
    (origin, is_opening): (Option<GoodsOrigin>, Option<bool>),
) -> Result<ImportPlan, Problem> {
    let mut importer = Importer::new(node, member, origin)?;
    importer.is_opening = is_opening.unwrap_or(list.has_quantity_column || !list.stock.is_empty());
    terms::identify(node, member, &mut list)?;
    let mut plan = ImportPlan::of_importer(
        &LedgerIndex::new(&node.view()),
        (member, &importer),
        node.earliest_valid_expiry(),
        list,
    )?;
    plan.plan_receiving(node, member)?;
    plan.plan_terms(node, member)?;
    plan.plan_cases(&LedgerIndex::new(&node.view()))?;
    Ok(plan)
}

/// Describes what a plan would do, with details for at most `max_rows` rows.
pub fn preview(plan: &ImportPlan, language: Language, max_rows: usize) -> ListPreview {
    let [products, lots, packs] = plan.counts();
    let [product_outcomes, lot_outcomes] = plan.row_outcomes();
    let rows = if max_rows == 0 { Vec::new() } else { rows(plan, max_rows) };
    let explain =
        |faults: &[medproof_lists::ListError]| faults.iter().map(|fault| view(fault, language)).collect::<Vec<_>>();
    ListPreview {
        products,
        lots,
        packs,
        fates: RowOutcomes { products: product_outcomes.to_vec(), lots: lot_outcomes.to_vec() },
        rows,
        refused_rows: plan.list().refused_rows,
        refused: explain(&plan.list().faults)
            .into_iter()
            .chain(plan.problems.iter().map(|(row, problem)| problem.clone().extra("row", *row).to_item(language)))
            .collect(),
        notes: explain(&plan.list().notes),
        parts: None,
    }
}

/// Registers the rows of a plan. Rejects a list with invalid rows unless `proceed` is set.
pub async fn apply(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    plan: &ImportPlan,
    proceed: bool,
    language: Language,
) -> Result<WithStock<ListImportResult>, Problem> {
    let preview = preview(plan, language, 0);
    if plan.list().refused_rows > 0 && !proceed {
        let problem = Problem::new(ListCode::Refused).with("count", plan.list().refused_rows);
        return Err(problem.extra("refused", preview.refused));
    }
    let mut result = register(submitter, call, plan).await?;
    let [recorded, packs_received] = plan.receive(submitter, call, language, &mut result.refused).await?;
    tokio::task::block_in_place(|| plan.save_terms(submitter.node, call.caller, &mut result.refused))?;
    let cases = OutcomeCounts { new: plan.pack_cases(submitter, call, &mut result).await?, ..plan.case_counts() };
    let register::ImportResult { counts: [products, lots, packs], height, refused } = result;
    let packs = packs + usize::try_from(recorded).unwrap_or(0);
    let failed = refused.into_iter().map(|(row, problem)| problem.extra("row", row).to_item(language)).collect();
    let list = ListImportResult { preview, done: RegisteredCounts { products, lots, packs }, height: height.0, failed };
    Ok(WithStock { list, stock: ListedStock { packs: packs_received, ..plan.stock(0) }, cases })
}

fn rows(plan: &ImportPlan, max_rows: usize) -> Vec<ListRow> {
    let outcomes = plan.outcomes();
    let row = |outcome: &RowPreview<'_>| {
        let info = plan.registered.get(outcome.product).or_else(|| plan.info(outcome.product));
        ListRow {
            row: outcome.row,
            fate: outcome.fate,
            product: product_text(outcome.product),
            name_zh: info.map(|info| info.name_zh.clone()),
            name_en: info.map(|info| info.name_en.clone()),
            lot: outcome.lot.map(|lot| lot.lot.as_str().to_owned()),
            expiry: outcome.lot.and_then(|lot| lot.expiry).map(written_day),
            serial: outcome.serial.map(str::to_owned),
        }
    };
    outcomes.iter().take(max_rows).map(row).collect()
}
