//! `medproof recall progress`, `complete`, `close`, `reports`, `listed` and `reached`.

use super::{
    CommandContext,
    labels::DisplayNameResolver,
    node_client::{NodeClient, typed},
    output::{CommandOutput, Result},
    recall_args::{RecallEndingArgs, RecallTargetArgs},
    recall_patients, stock_views,
    table::{local_time_ms, table},
};
use medproof_pharmacy::workflows::recalls::types::{
    entries::{ListedNotice, ListedNotices},
    progress::Collection,
    reports::{ReportedRecall, ReportedRecalls},
};
use medproof_records::recall_topic;
use medproof_server::recalls::types::progress::{RecallCounts, RecallProgress};
use serde_json::{Value, json};

/// Prints the progress of a recall, with one row for each holder and one for stock without serials.
pub(super) fn show(context: &CommandContext, node: &NodeClient, target: &RecallTargetArgs) -> Result<CommandOutput> {
    describe(context, target.get(node, PATH)?)
}

/// Completes or closes a recall, and prints its progress.
pub(super) fn end(
    context: &CommandContext,
    node: &NodeClient,
    path: &str,
    args: &RecallEndingArgs,
) -> Result<CommandOutput> {
    let body = json!({ "product": args.target.product, "lot": args.target.lot, "confirmed": args.confirmed });
    describe(context, node.post(path, &[], &body)?)
}

fn describe(context: &CommandContext, found: Value) -> Result<CommandOutput> {
    let (progress, labels): (RecallProgress, _) = (typed(&found)?, DisplayNameResolver::new(context));
    let (output, mut rows) = (&context.output, Vec::new());
    let closed = progress.closed_ms.map(|time| output.phrase("note.recall-closed", &[("time", &local_time_ms(time))]));
    let mut notes = Vec::from_iter(closed);
    notes.extend(progress.outside().map(|count| output.phrase("invalid.recall-outside", &[("outside", &count)])));
    for holder in progress.holders {
        let name = labels.member(holder.member);
        notes
            .extend(holder.collection.is_none().then(|| output.phrase("note.recall-not-reported", &[("name", &name)])));
        let reported = if holder.is_outdated { "note.recall-outdated" } else { "note.recall-reported" };
        let completed_ms = holder.completed_ms.filter(|_| !holder.is_outdated);
        for (key, time) in [(reported, holder.reported_ms), ("note.recall-completed", completed_ms)] {
            notes.extend(time.map(|time| output.phrase(key, &[("name", &name), ("time", &local_time_ms(time))])));
        }
        let in_transit = holder.packs.in_transit.saturating_add(holder.without_serials.map_or(0, |it| it.in_transit));
        notes.extend(holder.collection.map(|Collection { uncollected, collected, missing, .. }| {
            let key = if uncollected > in_transit { "note.recall-uncollected" } else { "note.recall-collection" };
            output.phrase(key, &[("name", &name), ("left", &uncollected), ("done", &collected), ("missing", &missing)])
        }));
        notes
            .extend(holder.awaited_orders.map(|_| format!("{name}: {}", output.phrase("invalid.recall-awaited", &[]))));
        let disputed = Some(holder.disputed_lots.join(", ")).filter(|lots| !lots.is_empty());
        notes.extend(disputed.map(|lots| output.phrase("note.recall-disputed", &[("name", &name), ("lots", &lots)])));
        notes.extend(holder.patients.and_then(|patients| patients.unknown).map(|count| {
            output.phrase("note.recall-patient-unknown", &[("name", &labels.member(holder.member)), ("count", &count)])
        }));
        let unnamed = holder.patients.into_iter().flat_map(|it| {
            recall_patients::gaps(output, it.without_patient.unwrap_or(0), it.unidentified.unwrap_or(0))
        });
        notes.extend(unnamed.map(|note| format!("{}: {note}", labels.member(holder.member))));
        if !holder.lost_dispensings.is_empty() {
            let lost = holder.lost_dispensings.into_iter();
            let lost = lost.map(|pack| [local_time_ms(pack.time_ms), pack.product, pack.lot, pack.serial]);
            notes.extend(table(output, "columns.lost-dispensings", lost));
        }
        let patients = holder.patients.map(|patients| {
            let more = if patients.is_incomplete() || holder.is_outdated { "+?" } else { "" };
            format!("{}/{}{more}", patients.reached, patients.affected)
        });
        let patients = patients.unwrap_or_else(|| {
            holder.collection.map_or_else(|| output.phrase("word.not-reported", &[]), |_| "–".into())
        });
        rows.push(cells(labels.member(holder.member), holder.packs, patients));
        let without_serials = holder.without_serials.filter(|counts| *counts != RecallCounts::default());
        rows.extend(
            without_serials
                .map(|counts| cells(output.phrase("word.recall-without-serials", &[]), counts, String::new())),
        );
    }
    Ok(CommandOutput::lines([table(output, "columns.recall-progress", rows), notes].concat(), found))
}

/// Lists the recalls that hospitals have reported.
pub(super) fn reports(context: &CommandContext, node: &NodeClient) -> Result<CommandOutput> {
    let (view, labels) = (node.get("/v1/recalls/reports", &[])?, DisplayNameResolver::new(context));
    let row = |report: ReportedRecall| {
        let reporters: Vec<_> = report.reporters.iter().map(|member| labels.member(*member)).collect();
        [
            local_time_ms(report.time_ms),
            stock_views::name(&context.output, report.names),
            report.product,
            report.lot,
            reporters.join(", "),
        ]
    };
    let rows = typed::<ReportedRecalls>(&view)?.reports.into_iter().map(row);
    Ok(CommandOutput::lines(table(&context.output, "columns.recall-reports", rows), view))
}

/// Lists the notices that only the safety list has.
pub(super) fn listed(context: &CommandContext, node: &NodeClient) -> Result<CommandOutput> {
    let view = node.get("/v1/recalls/listed", &[])?;
    let labels = DisplayNameResolver::new(context);
    let output = &context.output;
    let row = |notice: ListedNotice| {
        let measure =
            output.phrase(&format!("listed-measure.{}", json!(notice.measure).as_str().unwrap_or_default()), &[]);
        [
            notice.id,
            local_time_ms(notice.time_ms),
            stock_views::name(output, notice.names),
            notice.product,
            match notice.linked_product {
                Some(code) => output.phrase("listed-measure.linked", &[("measure", &measure), ("code", &code)]),
                None if notice.is_report => output.phrase("listed-measure.reported", &[("measure", &measure)]),
                None => measure,
            },
            Vec::from_iter(notice.members.iter().map(|member| labels.member(*member))).join(", "),
            Vec::from_iter(notice.rules.iter().map(ToString::to_string)).join(", "),
        ]
    };
    let rows = typed::<ListedNotices>(&view)?.notices.into_iter().map(row);
    Ok(CommandOutput::lines(table(output, "columns.recall-listed", rows), view))
}

/// Records a call to a patient as a FHIR `Communication`, and prints the progress.
pub(super) fn record_call(
    context: &CommandContext,
    node: &NodeClient,
    target: &RecallTargetArgs,
    patient: &str,
    is_reached: bool,
) -> Result<CommandOutput> {
    let RecallProgress { product, lot, .. } = typed(&target.get(node, PATH)?)?;
    let topics = [recall_topic(&product, lot.as_deref())];
    let is_listed = recall_patients::find(node, &target.query(), patient)?.is_some();
    context.output.note(&recall_patients::record_call(context, node, (patient, &topics), is_reached)?);
    // The call is recorded all the same, because a dispensing on paper may not have been entered yet.
    if !is_listed {
        context.output.note(&context.output.phrase("invalid.not-a-recipient", &[("patient", &patient)]));
    }
    show(context, node, target)
}

fn cells(holder: String, counts: RecallCounts, patients: String) -> [String; 9] {
    let RecallCounts { on_hand, in_transit, quarantined, returned, destroyed, dispensed, other, .. } = counts;
    let [a, b, c, d, e, f, g] =
        [on_hand, in_transit, quarantined, returned, destroyed, dispensed, other].map(|count| count.to_string());
    [holder, a, b, c, d, e, f, g, patients]
}

const PATH: &str = "/v1/recalls/progress";
