//! Lists the stock on hand by batch and location, in base units.

use super::types::{StockLineView, StockLines};
use crate::domain::{
    medicines::{
        service::{links, own},
        types::{BilingualNames, quantity::PackContents},
    },
    restrictions::usability::{Restriction, Usability},
    stock::{
        counted::service::{batch::Batch, location},
        inventory::service::{
            book::{Location, StockBook},
            held_packs,
        },
    },
};
use medproof_basics::{clock::format_day, identifiers::product_text, messages::Language};
use medproof_core::{
    coverage::LotKey,
    identity::{Lot, MemberId, ProductCode},
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::api::{page::Page, problem::Problem};
use medproof_rules::body::SiteId;
use std::collections::{BTreeMap, BTreeSet};

/// The stock of one line, in base units.
struct Line {
    /// The code and spelling that the line shows, under which its counted stock is booked.
    batch: (ProductCode, Lot),
    /// All codes and spellings of its stock.
    names: BTreeSet<(ProductCode, Lot)>,
    contents: PackContents,
    on_hand: u64,
    held: u64,
    counted: u64,
}

/// A medicine, a batch, a location and a pack size.
type LineKey = (ProductCode, LotKey, Location, u64);

/// Returns a page of the member's lines, of all medicines or of one under any of its codes.
pub fn list(
    node: &Node,
    member: MemberId,
    product: Option<&ProductCode>,
    page: Page,
    language: Language,
) -> Result<StockLines, Problem> {
    let book = StockBook::open(node, member)?;
    let groups = collect(node, &book, member, product)?;
    let lines: Vec<_> = groups.iter().flat_map(|(key, lines)| lines.iter().map(move |line| (key, line))).collect();
    let describe = |(key, line)| describe(node, book.index(), member, (key, line), language);
    Ok(StockLines { total: lines.len(), lines: page.of(lines).map(describe).collect::<Result<_, _>>()? })
}

/// Sums the stock by line. Stock that was counted under two codes stays in two lines, because a booking names one code.
fn collect(
    node: &Node,
    book: &StockBook,
    member: MemberId,
    product: Option<&ProductCode>,
) -> Result<BTreeMap<LineKey, Vec<Line>>, Problem> {
    let index = book.index();
    let mut held = BTreeMap::<_, u64>::new();
    for pack in held_packs::packs_on_hold(node, book.rows(), member)? {
        if let Some(booked) = book.pack(&pack.pack)?.filter(|booked| booked.is_on_hand()) {
            *held.entry((pack.pack.product, booked.lot, booked.location)).or_default() += u64::from(booked.units);
        }
    }
    let mut amounts = match product {
        None => book.amounts(None)?,
        Some(code) => links::products(&index, member, code)?
            .iter()
            .map(|code| book.amounts(Some(code)))
            .collect::<Result<Vec<_>, _>>()?
            .concat(),
    };
    amounts.sort_by_key(|(key, ..)| key.is_serialised);
    let mut groups = BTreeMap::<LineKey, Vec<Line>>::new();
    for (key, _, units) in amounts {
        let contents = book.contents(&key)?;
        let medicine = links::main_code(&index, member, &key.product)?;
        let lines = groups.entry((medicine, LotKey::from(&key.lot), key.location, contents.size())).or_default();
        let batch = (key.product.clone(), key.lot.clone());
        if lines.is_empty() || !key.is_serialised {
            lines.push(Line {
                batch: batch.clone(),
                names: BTreeSet::new(),
                contents,
                on_hand: 0,
                held: 0,
                counted: 0,
            });
        }
        let Some(line) = lines.last_mut() else { continue };
        line.names.insert(batch);
        line.on_hand += units;
        if key.is_serialised {
            line.held += held.get(&(key.product, key.lot, key.location)).copied().unwrap_or(0);
        } else {
            let site = key.location.ward().map_or_else(|| location::store(node), SiteId);
            line.counted += units;
            line.held += Batch::find(&index, &key.product, &key.lot)?.stock(book.rows(), &index, member, site)?.held;
        }
    }
    Ok(groups)
}

fn describe(
    node: &Node,
    index: LedgerIndex<'_>,
    member: MemberId,
    ((medicine, _, location, _), line): (&LineKey, &Line),
    language: Language,
) -> Result<StockLineView, Problem> {
    let mut restrictions = Vec::new();
    for (product, lot) in &line.names {
        let usability = Usability::new(node, index, member);
        restrictions.extend(usability.restrictions(product, lot)?);
        restrictions.extend(usability.restricted_mix(product, lot)?.map(|_| Restriction::Hold));
    }
    let usable = if restrictions.is_empty() { line.on_hand.saturating_sub(line.held) } else { 0 };
    restrictions.extend((line.held > 0).then_some(Restriction::Hold));
    let mut codes = BTreeSet::new();
    restrictions.retain(|restriction| codes.insert(restriction.code().as_str()));
    let (product, lot) = &line.batch;
    let info = own::info(&index, member, product)?;
    Ok(StockLineView {
        product: product_text(product),
        medicine: product_text(medicine),
        names: info.as_ref().map(BilingualNames::from),
        strength: info.map(|info| info.strength).unwrap_or_default(),
        lot: lot.as_str().to_owned(),
        printed_lot: own::printed_lot(index.view(), &(member, product.clone(), lot.clone()))?,
        expiry: format_day(Batch::find(&index, product, lot)?.expiry(&index, member)?),
        ward: location.ward(),
        on_hand: line.contents.quantity(line.on_hand),
        usable: line.contents.quantity(usable),
        counted: line.contents.quantity(line.counted),
        unusable: restrictions.iter().map(|restriction| restriction.describe(language)).collect(),
    })
}
