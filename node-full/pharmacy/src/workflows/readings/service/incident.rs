//! Raises the alert for a log, and stores which stock it is about. Neither names a patient.

use super::{handled::HANDLED, monitored::Stock, named, periods::Periods, plan::Plan};
use crate::{
    domain::medicines::service::links,
    workflows::readings::types::{ReadingsImportResult, TemperatureFinding},
};
use medproof_basics::{
    alert::Alert,
    code::Code,
    db::{Json, Table},
    identifiers::product_text,
};
use medproof_core::{
    coverage::LotKey,
    identity::{MemberId, PackId},
};
use medproof_ledger::{index::LedgerIndex, items::CanonicalItem, node::Node};
use medproof_platform::api::problem::Problem;
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet};

/// The part of one batch that may be spoiled, under all of its codes and spellings. Times are in Unix ms.
#[derive(Deserialize, Serialize)]
pub(super) struct ExposedBatch {
    pub(super) product: String,
    pub(super) lot: String,
    /// The time from which any of it may be spoiled.
    pub(super) since_ms: u64,
    /// The same for each pack, by its serial.
    pub(super) packs: BTreeMap<String, u64>,
    /// Whether the log was for the whole batch, including packs that have been dispensed.
    pub(super) is_whole: bool,
    /// Whether some of it stays usable, so that doses after the import count too.
    pub(super) is_still_usable: bool,
    /// The times of the dispensings from counted stock that may be spoiled.
    pub(super) dispensings: BTreeSet<u64>,
    /// The end of the journal that `dispensings` was read from.
    pub(super) traced_until: u64,
    /// The monitored site, if the log was for a location.
    #[serde(default)]
    pub(super) site: Option<u64>,
    /// The periods in which it may have been spoiled.
    #[serde(default)]
    pub(super) cause: Periods,
    /// The part of `cause` that makes stock unusable.
    #[serde(default)]
    pub(super) unusable: Periods,
    /// The doses that later entries have traced to this stock, by their batch.
    #[serde(default)]
    pub(super) retraced: BTreeMap<String, RetracedDoses>,
}

/// The doses of one batch that came from spoiled stock, although the import could not see it.
#[derive(Default, Deserialize, Serialize)]
pub(super) struct RetracedDoses {
    pub(super) times_ms: BTreeSet<u64>,
    /// The boxes that got their serial at the counter.
    pub(super) serials: BTreeSet<String>,
    /// The time from which every dose counts, if the stock stays usable.
    pub(super) open_since_ms: Option<u64>,
}

impl RetracedDoses {
    pub(super) fn contains(&self, pack: Option<&PackId>, time_ms: Option<u64>) -> bool {
        pack.is_some_and(|pack| self.serials.contains(pack.serial.as_str()))
            || time_ms
                .is_some_and(|it| self.times_ms.contains(&it) || self.open_since_ms.is_some_and(|since| since <= it))
    }
}

/// Raises an alert unless earlier ones cover every finding. Returns the ID of the newest that applies.
pub(super) fn report(
    node: &Node,
    staff: &str,
    plan: &Plan,
    scans: &[String],
    result: &ReadingsImportResult,
) -> Result<Option<String>, Problem> {
    let member = plan.assessor.member;
    let stock: Vec<_> =
        result.stock.iter().filter(|line| line.finding <= TemperatureFinding::HeldBefore).take(MAX_LINES).collect();
    let details = json!({
        "subject": staff,
        "range": result.range,
        "location": plan.assessor.location.map(|location| json!({ "ward": location.ward() })),
        "stock": stock,
    });
    let alert =
        Alert::new("stock", Code::NodeStockTemperature.as_str(), node.clock().now(), details)?.for_member(member);
    let batches = exposed_batches(&LedgerIndex::new(&node.view()), plan, scans)?;
    node.db().write(member, |tx| {
        let mut earlier = None;
        let mut is_new = false;
        for one in
            plan.stock.iter().filter(|one| !one.cause.is_empty() || one.finding == TemperatureFinding::HeldBefore)
        {
            let mut handled = HANDLED.get(tx, &one.key)?.unwrap_or_default();
            if !handled.exceeded.covers(&one.cause)
                && (one.is_exceeded || !handled.unknown.union(&handled.exceeded).covers(&one.cause))
            {
                let reported = if one.is_exceeded { &mut handled.exceeded } else { &mut handled.unknown };
                *reported = reported.union(&one.cause);
                handled.alert = Some(alert.id.clone());
                HANDLED.insert(tx, &one.key, &handled)?;
                is_new = true;
            }
            earlier = earlier.max(handled.alert);
        }
        if !is_new {
            return Ok(earlier);
        }
        alert.save(tx)?;
        EXPOSED.insert(tx, &(member, alert.id.clone()), &batches)?;
        Ok(Some(alert.id))
    })
}

fn exposed_batches(index: &LedgerIndex<'_>, plan: &Plan, scans: &[String]) -> Result<Vec<ExposedBatch>, Problem> {
    let member = plan.assessor.member;
    let key = |product, lot: &str| {
        Ok::<_, Problem>((links::products(index, member, product)?.into_iter().min(), LotKey::new(lot)))
    };
    let named = named::batches(index, member, scans)?;
    let whole =
        named.iter().map(|batch| key(&batch.product, batch.lot.as_str())).collect::<Result<BTreeSet<_>, _>>()?;
    let mut batches = BTreeMap::new();
    for one in &plan.stock {
        let Some((goods, since_ms)) = one.monitored.goods.as_ref().zip(one.cause.start_ms()) else { continue };
        let batch = batches.entry(key(&goods.product, goods.lot.as_str())?).or_insert_with_key(|key| ExposedBatch {
            product: product_text(&goods.product),
            lot: goods.lot.as_str().to_owned(),
            since_ms,
            packs: BTreeMap::new(),
            is_whole: whole.contains(key),
            is_still_usable: false,
            dispensings: BTreeSet::new(),
            traced_until: plan.journal_count,
            site: plan.site.map(|site| site.0),
            cause: Periods::default(),
            unusable: Periods::default(),
            retraced: BTreeMap::new(),
        });
        batch.cause = batch.cause.union(&one.cause);
        if one.is_exceeded || plan.assessor.is_unusable(one.finding) {
            batch.unusable = batch.unusable.union(&one.cause);
        }
        batch.since_ms = batch.since_ms.min(since_ms);
        batch.is_still_usable |= one.finding == TemperatureFinding::Unknown && !one.needs_hold;
        match &one.monitored.stock {
            Stock::Item(CanonicalItem::Pack(pack)) => batch.packs.extend([(pack.serial.as_str().to_owned(), since_ms)]),
            Stock::Departed(time_ms) => batch.dispensings.extend([*time_ms]),
            Stock::Item(_) | Stock::Counted(_) | Stock::Portion(_) => {}
        }
    }
    Ok(batches.into_values().collect())
}

/// The batches of each alert.
pub(super) const EXPOSED: Table<(MemberId, String), Json<Vec<ExposedBatch>>> = Table::new("reading-exposed");

/// Maximum number of lines of stock that an alert shows.
const MAX_LINES: usize = 1_000;
