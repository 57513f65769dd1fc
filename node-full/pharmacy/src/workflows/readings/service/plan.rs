//! Works out what importing a log would do, without changing anything.

use super::{
    MINUTE_MS,
    assessment::{Assessment, Assessor},
    counted_history::ReturnedStays,
    file::{self, LoggerFile},
    ledger, located, named,
};
use crate::{
    domain::{
        medicines::service::{links, own},
        stock::{
            counted::service::{journal::Head, location},
            inventory::service::book::{Location, StockBook},
        },
    },
    workflows::{
        lists::import::column_reading,
        readings::types::{
            AssessedStock, LogImport, LogPreview, ReadingsImportResult, StockFate, TemperatureFinding,
            TemperaturePeriod,
        },
    },
};
use medproof_basics::{error, identifiers::product_text, messages::Language};
use medproof_core::identity::{MemberId, ProductCode};
use medproof_ledger::{index::LedgerIndex, items::CanonicalItem, node::Node};
use medproof_lists::{Code as ListCode, ListError, LogField, MappedLog};
use medproof_platform::{
    api::{
        invalid::{self, to_node_error},
        problem::Problem,
    },
    submit::call::MemberRequest,
};
use medproof_rules::body::SiteId;
use std::collections::BTreeMap;

/// A log with the assessment of its stock.
pub(super) struct Plan {
    pub(super) assessor: Assessor,
    /// The monitored location, unless the request names items.
    pub(super) site: Option<SiteId>,
    pub(super) stock: Vec<Assessment>,
    pub(super) returned: ReturnedStays,
    /// The question about an alarm, which the user must answer before the import.
    pub(super) question: Option<Problem>,
    /// The number of journal entries that the plan has seen.
    pub(super) journal_count: u64,
    /// Whether the log is the location's stored readings, and no new file.
    pub(super) is_stored: bool,
    unread_columns: Vec<String>,
}

/// Describes how a file is read, and what importing it would put on hold.
pub fn preview(
    node: &Node,
    call: &MemberRequest<'_>,
    request: &LogImport,
    language: Language,
) -> Result<LogPreview, Problem> {
    let mapped = file::read(request)?;
    let mut preview = LogPreview {
        heading_row: mapped.heading_row,
        columns: mapped.columns.iter().map(|column| column_reading(column.clone(), LogField::name, language)).collect(),
        devices: mapped.devices.clone(),
        question: None,
        curve: Vec::new(),
        result: None,
    };
    let question = match Plan::new(node, call, request, mapped) {
        Ok(plan) => {
            preview.curve = outline(&plan.assessor.file);
            preview.result = Some(plan.result(&LedgerIndex::new(&node.view()))?);
            plan.question
        }
        Err(problem) if ListCode::find(problem.code()).is_some() => Some(problem),
        Err(problem) => return Err(problem),
    };
    Ok(LogPreview { question: question.map(|problem| problem.to_item(language)), ..preview })
}

impl Plan {
    /// Finds and assesses the stock. Fails if the rules would refuse an item that the request names.
    pub(super) fn new(
        node: &Node,
        call: &MemberRequest<'_>,
        request: &LogImport,
        mapped: MappedLog,
    ) -> Result<Self, Problem> {
        let member = call.caller.member;
        let scans = &request.log.items;
        let site = request.location.as_deref().map(|name| location(node, member, Some(name))).transpose()?;
        let file =
            LoggerFile::new(mapped.log.map_err(|error| to_node_error(&error))?, &request.log, node.clock().now())?;
        let book = StockBook::open(node, member)?;
        let (monitored, returned) = match site {
            Some(_) if !scans.is_empty() => {
                return Err(invalid::parameter("location").because("invalid.items-or-location"));
            }
            Some(site) => {
                location::require_known(node, book.rows(), member, site)?;
                located::stock(node, &book, (member, site), &file.extent())?
            }
            None => (named::stock(node, &book, member, scans)?, ReturnedStays::new()),
        };
        let location = site.map(|site| Location::of_site(node, site));
        let mut assessor = Assessor::new(file, member, location, request.hold_unknown == Some(true));
        let stock = assessor.assess(book.rows(), &book.index(), monitored)?;
        // The rules refuse an item without limits. One with only the member's own limits is held by a quarantine.
        let for_rules = stock.iter().filter(|one| site.is_none() && (one.has_ledger_limits || one.limits.is_none()));
        let items: Vec<_> = for_rules.filter_map(|one| one.monitored.item().cloned()).collect();
        ledger::check(node, call, scans, &items, &assessor.file.readings)?;
        let alarm = stock.iter().filter(|_| request.hold_unknown.is_none()).find_map(|one| assessor.open_alarm(one));
        let question =
            alarm.map(|alarm| ListError::new(ListCode::LoggerAlarm).in_row(alarm.row).with("found", &alarm.text));
        let unread = mapped
            .columns
            .into_iter()
            .filter(|column| column.field == Ok(LogField::Ignore) && !column.examples.is_empty());
        Ok(Self {
            assessor,
            site,
            stock,
            returned,
            journal_count: Head::read(book.rows(), member)?.count,
            question: question.map(|error| to_node_error(&error).into()),
            is_stored: false,
            unread_columns: unread.map(|column| column.name).collect(),
        })
    }

    /// Assesses the stock of one medicine by the stored readings of `site`.
    pub(super) fn stored(
        node: &Node,
        (member, product): (MemberId, &ProductCode),
        site: SiteId,
        file: LoggerFile,
    ) -> Result<Self, Problem> {
        let book = StockBook::open(node, member)?;
        let (mut monitored, returned) = located::stock(node, &book, (member, site), &file.extent())?;
        let products = links::products(&book.index(), member, product)?;
        monitored.retain(|one| one.goods.as_ref().is_some_and(|it| products.contains(&it.product)));
        let mut assessor = Assessor::new(file, member, Some(Location::of_site(node, site)), false);
        let stock = assessor.assess(book.rows(), &book.index(), monitored)?;
        let journal_count = Head::read(book.rows(), member)?.count;
        Ok(Self {
            assessor,
            site: Some(site),
            stock,
            returned,
            question: None,
            journal_count,
            is_stored: true,
            unread_columns: Vec::new(),
        })
    }

    /// Describes the log and its stock, with one line for each batch, place and finding.
    pub(super) fn result(&self, index: &LedgerIndex<'_>) -> error::Result<ReadingsImportResult> {
        let mut groups = BTreeMap::<_, Vec<_>>::new();
        for one in self.stock.iter().filter(|one| is_listed(one)) {
            let goods = one.monitored.goods.as_ref().map(|goods| (&goods.product, &goods.lot, goods.contents.size()));
            let unit = goods.is_none().then_some(one.key.2);
            groups.entry((one.finding, goods, unit, one.monitored.fate, one.monitored.ward)).or_default().push(one);
        }
        let lines = groups.values().filter_map(|group| Some(self.line(index, group.first()?, group)));
        let last = self.assessor.file.readings.last();
        Ok(ReadingsImportResult {
            ends_outside: self
                .stock
                .iter()
                .filter_map(|one| last.zip(one.limits))
                .any(|(last, limits)| last.is_out_of_range(&limits)),
            stock: lines.collect::<error::Result<_>>()?,
            unread_columns: self.unread_columns.clone(),
            ..self.assessor.file.summary()
        })
    }

    fn line(&self, index: &LedgerIndex<'_>, first: &Assessment, group: &[&Assessment]) -> error::Result<AssessedStock> {
        let goods = first.monitored.goods.as_ref();
        let info = goods.map(|goods| own::info(index, self.assessor.member, &goods.product)).transpose()?.flatten();
        let (name_en, name_zh) = info.map(|info| (info.name_en, info.name_zh)).unwrap_or_default();
        let units: u64 = group.iter().flat_map(|one| &one.monitored.goods).map(|goods| goods.units).sum();
        Ok(AssessedStock {
            product: goods.map(|goods| product_text(&goods.product)),
            name_en,
            name_zh,
            number: match first.monitored.item() {
                Some(CanonicalItem::Unit(unit)) => unit.sscc.digits(),
                _ => goods.map(|goods| goods.lot.as_str().to_owned()).unwrap_or_default(),
            },
            quantity: goods.map(|goods| goods.contents.quantity(units)),
            fate: first.monitored.fate,
            ward: first.monitored.ward,
            limits: first.limits.map(Into::into),
            excursion_minutes: group.iter().map(|one| one.outside.total_ms()).max().unwrap_or(0).div_ceil(MINUTE_MS),
            finding: first.finding,
            is_put_on_hold: first.needs_hold,
        })
    }
}

/// Returns false for stock that was never with the logger, or that needs no attention any more.
fn is_listed(Assessment { monitored, finding, .. }: &Assessment) -> bool {
    let is_undone =
        monitored.fate != StockFate::OnHand && monitored.goods.as_ref().is_some_and(|goods| goods.units == 0);
    let is_done = monitored.fate == StockFate::WrittenOff && *finding != TemperatureFinding::Exceeded;
    !(monitored.stays.is_empty() || is_undone || is_done)
}

/// Joins neighbouring readings for a chart.
fn outline(file: &LoggerFile) -> Vec<TemperaturePeriod> {
    let step_ms = (file.range.end_ms - file.range.start_ms) / OUTLINE_STEPS;
    let mut outline: Vec<TemperaturePeriod> = Vec::new();
    for period in file.readings.iter().map(TemperaturePeriod::of) {
        match outline.last_mut() {
            Some(last) if last.end_ms == period.start_ms && period.end_ms - last.start_ms <= step_ms => {
                *last = last.union(period)
            }
            _ => outline.push(period),
        }
    }
    outline
}

const OUTLINE_STEPS: u64 = 1_000;
