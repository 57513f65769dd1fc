//! The parsed list: products, lots and packs, each with its row number.

use crate::{
    cell::{Cell, RawRow, RawTable},
    columns::ColumnLayout,
    date::format_day,
    error::{Code, ListError, Result},
    expiry::DateParser,
    heading::ColumnKind,
    limits::MAX_ROWS,
    merged::MergedQuantities,
    notes::{self, UnusedValues},
    numbers,
    options::ListReadOptions,
    quantity::{MAX_QUANTITY, QuantityColumn},
    row::{ParsedRow, RowParser},
    several, status,
    stock::{self, ListedQuantity},
    terms::{ListedPrice, ListedTerms},
};
use medproof_core::{
    identity::{Day, Lot, ProductCode, Serial},
    info::ProductInfo,
};
use std::collections::{BTreeMap, HashMap, HashSet};

/// The contents of a parsed list.
#[derive(Clone, Debug, Default, PartialEq)]
#[non_exhaustive]
pub struct ParsedList {
    /// The distinct products.
    pub products: Vec<ListedProduct>,
    /// The distinct lots.
    pub lots: Vec<ListedLot>,
    /// The printed form of each lot number that has more than GS1's characters, by the index of its lot.
    pub printed_lots: BTreeMap<usize, String>,
    /// The distinct packs, in row order.
    pub packs: Vec<ListedPack>,
    /// The cases with their contents, lowest packing level first.
    pub cases: Vec<crate::ListedCase>,
    /// The total number of packs without serials, by the index of their lot. No such lot has a listed pack.
    ///
    /// It ignores locations, and is empty if the list counts in units such as tablets. Prefer [`Self::stock`].
    pub quantities: BTreeMap<usize, u64>,
    /// The stock without serials: one entry for each lot, unit and location, in row order. No such lot has a listed pack.
    pub stock: Vec<ListedQuantity>,
    /// The location of each pack that has one, by the index of the pack.
    pub pack_locations: BTreeMap<usize, String>,
    /// The quantity and the unit beside a serial, by the index of the pack. Fewer units than a pack has mean an opened one.
    pub pack_units: BTreeMap<usize, (u64, String)>,
    /// Whether the list has quantities, even if only beside serials.
    pub has_quantity_column: bool,
    /// The hospital's own codes, costs and selling prices.
    pub terms: ListedTerms,
    /// One error for each invalid row, up to a thousand.
    pub faults: Vec<ListError>,
    /// Total number of invalid rows.
    pub refused_rows: usize,
    /// Notes for the user, such as unused columns or other sheets.
    pub notes: Vec<ListError>,
}

/// A product in a list.
#[derive(Clone, Debug, PartialEq)]
#[expect(clippy::exhaustive_structs, reason = "plain data")]
pub struct ListedProduct {
    /// The first row that mentions the product.
    pub row: u32,
    /// Its code.
    pub code: ProductCode,
    /// The names and details, if a row provides them.
    pub info: Option<ProductInfo>,
}

/// A lot of a listed product.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "plain data")]
pub struct ListedLot {
    /// The first row that mentions the lot.
    pub row: u32,
    /// The index of its product in the list.
    pub product: usize,
    /// The lot number.
    pub lot: Lot,
    /// The expiry date, if a row provides it.
    pub expiry: Option<Day>,
}

/// A pack of a listed product.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "plain data")]
pub struct ListedPack {
    /// The number of the row that lists the pack.
    pub row: u32,
    /// The index of its product in the list.
    pub product: usize,
    /// The index of its lot in the list, if the row has one.
    pub lot: Option<usize>,
    /// Its serial.
    pub serial: Serial,
}

/// Lookup tables that give the list position of each product, lot and quantity added so far.
#[derive(Default)]
struct ListIndex {
    products: HashMap<ProductCode, usize>,
    lots: HashMap<(usize, Lot), usize>,
    /// By lot, unit and location.
    stock: HashMap<(usize, Option<String>, Option<String>), usize>,
}

/// A reader that adds the rows of one table to a list.
struct ListBuilder<'a> {
    list: ParsedList,
    indexes: ListIndex,
    parser: RowParser<'a>,
    quantities: Option<QuantityColumn<'a>>,
    merged: MergedQuantities,
    unused: UnusedValues,
    /// The number of packs found in cells that list several.
    split_packs: usize,
    /// The locations of packs by row, because removing duplicates changes the indexes of packs.
    locations: HashMap<u32, String>,
    /// The quantity and the unit beside each row's serial.
    pack_units: HashMap<u32, (u64, String)>,
}

impl ListBuilder<'_> {
    /// Adds a row, or one row for each pack if a cell lists several. Fails if that makes the list too long.
    fn add_record(&mut self, record: &RawRow) -> Result {
        match self.split(record) {
            Ok(None) => self.add_or_reject(record),
            Ok(Some((index, packs))) => {
                self.split_packs += packs.len();
                if self.split_packs > MAX_ROWS {
                    return Err(ListError::new(Code::Rows).with("most", MAX_ROWS));
                }
                // The quantity counts these packs, so each of them stands for one.
                let (mut one, refused) = (record.clone(), self.list.refused_rows);
                let stated = self.quantities.as_ref().filter(|own| own.stated(record) == Some(packs.len() as u64));
                stated
                    .and_then(|own| one.cells.get_mut(own.index))
                    .into_iter()
                    .for_each(|cell| *cell = Cell::text("1"));
                for pack in packs {
                    one.cells.get_mut(index).into_iter().for_each(|cell| *cell = Cell::text(pack));
                    self.add_or_reject(&one);
                }
                self.list.refused_rows = self.list.refused_rows.min(refused + 1);
            }
            Err(error) => self.list.reject_row(error.in_row(record.number)),
        }
        Ok(())
    }

    /// Returns the index and the parts of a cell that lists several packs.
    fn split<'r>(&self, record: &'r RawRow) -> Result<Option<(usize, Vec<&'r str>)>> {
        for field in [ColumnKind::Serial, ColumnKind::Code] {
            let Some(index) = self.parser.columns.find(field) else { continue };
            let Some(Cell::Text(text)) = record.cells.get(index) else { continue };
            let parts = if field == ColumnKind::Code {
                several::codes(text)
            } else {
                let quantity = self.quantities.as_ref().and_then(|column| column.stated(record));
                several::serials(text, quantity)
                    .map_err(|error| error.with("column", self.parser.columns.name(field)))?
            };
            if let Some(parts) = parts {
                return Ok(Some((index, parts)));
            }
        }
        Ok(None)
    }

    fn add_or_reject(&mut self, record: &RawRow) {
        if let Err(error) = self.add_row(record) {
            self.list.reject_row(error.in_row(record.number));
        }
    }

    fn add_row(&mut self, record: &RawRow) -> Result {
        let row = self.parser.read(record)?;
        let unit = stock::text(self.parser.columns, record, ColumnKind::Unit)?;
        let unit = unit.or_else(|| Some(self.quantities.as_ref()?.unit()?.to_owned()));
        let packs = self.quantities.as_mut().map_or(Ok(0), |column| column.read(record, &row, unit.as_deref()))?;
        let packs = self.merged.share(record.number, packs)?;
        if let Some((column, found)) = status::first_not_usable(self.parser.columns, record) {
            let report = |code| ListError::new(code).with("column", column).with("found", &found).in_row(record.number);
            if row.serial.is_some() || packs > 0 {
                return Err(report(Code::Status));
            }
            self.list.note(report(Code::NoteStatus));
        }
        self.unused.add(self.parser.columns, record, &row);
        let columns = self.parser.columns;
        let (has_serial, location) = (row.serial.is_some(), stock::text(columns, record, ColumnKind::Location)?);
        if let Some(text) =
            stock::text(columns, record, ColumnKind::Lot)?.filter(|it| packs > 0 && several::has_lots(it))
        {
            return Err(ListError::new(Code::Lots).with("found", text));
        }
        let own_code = self.parser.own_code(record)?;
        let code = row.product.clone();
        let lot = self.list.add(record.number, row, if columns.counts_packs { packs } else { 0 }, &mut self.indexes)?;
        let product = self.indexes.products.get(&code).copied();
        if let Some((product, code)) = product.zip(own_code) {
            self.list.terms.own_codes.entry(product).or_default().insert(code);
        }
        self.add_prices(record, [product, lot], ((!has_serial).then_some(packs), unit.as_deref()));
        if has_serial {
            let stated = self.quantities.as_ref().and_then(|column| column.units_in_pack(record, unit));
            self.pack_units.extend(stated.map(|units| (record.number, units)));
            self.locations.extend(location.map(|location| (record.number, location)));
        } else if let Some(lot) = lot.filter(|_| packs > 0) {
            self.add_stock(ListedQuantity { row: record.number, lot, quantity: packs, unit, location })?;
        }
        Ok(())
    }

    /// Adds a row's selling price to its product, and its cost to its lot. An unreadable one is a note.
    fn add_prices(
        &mut self,
        record: &RawRow,
        [product, lot]: [Option<usize>; 2],
        quantity: (Option<u64>, Option<&str>),
    ) {
        for (field, index) in [(ColumnKind::Price, product), (ColumnKind::Cost, lot)] {
            let terms = &mut self.list.terms;
            let all = if field == ColumnKind::Price { &mut terms.prices } else { &mut terms.costs };
            match (ListedPrice::read(self.parser.columns, record, field, quantity), index) {
                (Ok(Some(price)), Some(index)) => price.add_to(all.entry(index).or_default()),
                (Err(note), _) => self.list.note(note),
                _ => {}
            }
        }
    }

    /// Adds a quantity to that of an earlier row with the same lot, unit and location, or else as a new entry.
    fn add_stock(&mut self, new: ListedQuantity) -> Result {
        let key = (new.lot, new.unit.clone(), new.location.clone());
        let index = *self.indexes.stock.entry(key).or_insert(self.list.stock.len());
        let Some(known) = self.list.stock.get_mut(index) else {
            self.list.stock.push(new);
            return Ok(());
        };
        let total = known.quantity + new.quantity;
        if total > MAX_QUANTITY {
            return Err(ListError::new(Code::Quantity).with("found", total));
        }
        known.quantity = total;
        Ok(())
    }
}

impl ParsedList {
    /// Parses the data rows of a table.
    pub(crate) fn from_table(table: &RawTable, columns: &ColumnLayout, options: &ListReadOptions) -> Result<Self> {
        let rows = &table.records;
        let zeros = numbers::check(columns, rows, table.is_typed)?;
        let expiry = columns.find(ColumnKind::Expiry);
        let name = columns.name(ColumnKind::Expiry);
        let dates = expiry.map(|index| DateParser::detect(rows, index, name, options.dates)).transpose()?;
        let mut builder = ListBuilder {
            list: Self::default(),
            indexes: ListIndex::default(),
            parser: RowParser { columns, options, dates },
            quantities: QuantityColumn::find(columns),
            merged: MergedQuantities::find(table, columns),
            unused: UnusedValues::default(),
            split_packs: 0,
            locations: HashMap::new(),
            pack_units: HashMap::new(),
        };
        for record in rows {
            if table.marked.contains(&record.number) {
                builder.list.reject_row(ListError::new(Code::HiddenRow).in_row(record.number));
            } else {
                builder.add_record(record)?;
            }
        }
        let mut list = builder.list;
        list.remove_duplicates();
        let located = |(index, pack): (usize, &ListedPack)| Some((index, builder.locations.get(&pack.row)?.clone()));
        list.pack_locations = list.packs.iter().enumerate().filter_map(located).collect();
        let stated = |(index, pack): (usize, &ListedPack)| Some((index, builder.pack_units.get(&pack.row)?.clone()));
        list.pack_units = list.packs.iter().enumerate().filter_map(stated).collect();
        list.has_quantity_column = builder.quantities.is_some();
        list.notes.splice(..0, notes::of_list(table, columns, options, &builder.unused).into_iter().chain(zeros));
        if let Some(column) = builder.quantities {
            list.drop_quantities_of_serials(column);
        }
        Ok(list)
    }

    /// Drops the quantity of each lot that also has packs with serials, because it would count them twice.
    fn drop_quantities_of_serials(&mut self, mut column: QuantityColumn<'_>) {
        let with_serials: HashSet<usize> = self.packs.iter().filter_map(|pack| pack.lot).collect();
        let dropped = self.stock.iter().filter(|entry| with_serials.contains(&entry.lot));
        dropped.filter_map(|entry| self.lots.get(entry.lot)).for_each(|lot| column.skip(lot.row));
        self.stock.retain(|entry| !with_serials.contains(&entry.lot));
        self.quantities.retain(|lot, _| !with_serials.contains(lot));
        self.notes.extend(column.note());
    }

    fn reject_row(&mut self, error: ListError) {
        self.refused_rows += 1;
        if self.faults.len() < MAX_ERRORS {
            self.faults.push(error);
        }
    }

    /// Adds a row, and returns the index of its lot.
    fn add(&mut self, number: u32, row: ParsedRow, packs: u64, indexes: &mut ListIndex) -> Result<Option<usize>> {
        let product = *indexes.products.entry(row.product).or_insert_with_key(|code| {
            self.products.push(ListedProduct { row: number, code: code.clone(), info: None });
            self.products.len() - 1
        });
        if let (Some(listed), Some(info)) = (self.products.get_mut(product), row.info) {
            match &listed.info {
                None => listed.info = Some(info),
                Some(known) if *known != info => {
                    let (first, name) = (listed.row, info.name_zh);
                    let note =
                        ListError::new(Code::NoteDescribed).in_row(number).with("other", first).with("found", name);
                    self.note(note);
                }
                _ => {}
            }
        }
        let lot = row.lot.map(|lot| self.add_lot(number, (product, lot), row.expiry, indexes)).transpose()?;
        self.printed_lots.extend(lot.zip(row.printed_lot));
        if let Some(lot) = lot.filter(|_| packs > 0) {
            let total = self.quantities.get(&lot).map_or(packs, |earlier| earlier + packs);
            if total > MAX_QUANTITY {
                return Err(ListError::new(Code::Quantity).with("found", total));
            }
            self.quantities.insert(lot, total);
        }
        if let Some(serial) = row.serial {
            self.packs.push(ListedPack { row: number, product, lot, serial });
        }
        Ok(lot)
    }

    fn add_lot(&mut self, row: u32, key: (usize, Lot), expiry: Option<Day>, indexes: &mut ListIndex) -> Result<usize> {
        let index = *indexes.lots.entry(key).or_insert_with_key(|(product, lot)| {
            self.lots.push(ListedLot { row, product: *product, lot: lot.clone(), expiry });
            self.lots.len() - 1
        });
        let Some(listed) = self.lots.get_mut(index) else { return Ok(index) };
        match (listed.expiry, expiry) {
            (Some(known), Some(expiry)) if known != expiry => {
                let error =
                    ListError::new(Code::ExpiryDiffers).with("lot", listed.lot.as_str()).with("other", listed.row);
                return Err(error.with("first", format_day(known)).with("second", format_day(expiry)));
            }
            (None, Some(_)) => listed.expiry = expiry,
            _ => {}
        }
        Ok(index)
    }

    /// Removes duplicate packs, and reports an error if a duplicate has a different lot.
    fn remove_duplicates(&mut self) {
        let mut order: Vec<usize> = (0..self.packs.len()).collect();
        let key = |index: &usize| self.packs.get(*index).map(|pack| (pack.product, &pack.serial, pack.row));
        order.sort_unstable_by(|one, other| key(one).cmp(&key(other)));
        let (mut duplicates, mut errors) = (Vec::new(), Vec::new());
        for pair in order.windows(2) {
            let [first, second] = pair else { continue };
            let (Some(first), Some(pack)) = (self.packs.get(*first), self.packs.get(*second)) else { continue };
            if (first.product, &first.serial) == (pack.product, &pack.serial) {
                duplicates.push(*second);
                if first.lot != pack.lot {
                    let error = ListError::new(Code::SerialTwice).with("found", pack.serial.as_str());
                    errors.push(error.with("other", first.row).in_row(pack.row));
                }
            }
        }
        if duplicates.is_empty() {
            return;
        }
        self.notes.push(ListError::new(Code::NoteTwice).with("count", duplicates.len()));
        duplicates.sort_unstable();
        let (mut duplicates, mut index) = (duplicates.into_iter().peekable(), 0..);
        self.packs.retain(|_| duplicates.next_if_eq(&index.next().unwrap_or_default()).is_none());
        errors.into_iter().for_each(|error| self.reject_row(error));
    }

    fn note(&mut self, note: ListError) {
        if self.notes.len() < MAX_NOTES {
            self.notes.push(note);
        }
    }
}

/// Returns true for a totals row.
pub(crate) fn is_total(record: &RawRow) -> bool {
    let first =
        record.cells.iter().find(|cell| !cell.is_empty()).map(Cell::display_text).unwrap_or_default().to_lowercase();
    record.cells.len() > 1 && TOTALS.contains(&first.trim_end_matches([':', '：']))
}

const TOTALS: [&str; 9] = ["total", "grand total", "subtotal", "sum", "summe", "合计", "总计", "小计", "共计"];

/// Maximum number of row errors stored.
const MAX_ERRORS: usize = 1_000;

const MAX_NOTES: usize = 100;
