//! Assigns fields to columns that have headings, and asks wherever the evidence is not clear.
//!
//! 1. The user's choice always counts.
//! 2. A column is a candidate for a field if its heading names the field and its values fit.
//! 3. A clear heading beats a vague one. Equal candidates with different values are a question.
//! 4. Values that do not fit their heading are a question, unless another column has the field.

use crate::{
    error::{Code, ListError},
    heading::{ColumnKind, Heading},
    judge::{Verdict, judge},
    options::ListReadOptions,
    sample::{ColumnValues, has_chinese, is_code_like, is_gtin, is_pack_code},
    status,
};

/// The fields assigned so far, and the open questions.
pub(crate) struct Assignment<'a> {
    pub(crate) columns: Vec<Column<'a>>,
    questions: Vec<(ColumnKind, ListError)>,
}

/// A column during assignment.
pub(crate) struct Column<'a> {
    pub(crate) name: &'a str,
    pub(crate) values: &'a ColumnValues<'a>,
    /// The field, or a question. `None` means that the column is still free.
    pub(crate) answer: Option<Result<ColumnKind, ListError>>,
}

/// A column whose heading names a field.
struct Candidate<'a> {
    index: usize,
    name: &'a str,
    values: &'a ColumnValues<'a>,
    heading: Heading,
    field: ColumnKind,
    /// The question to ask if the values do not fit.
    doubt: Option<Code>,
}

/// Each column's field, the questions with their fields, and each column's field or question.
type Outcome = (Vec<ColumnKind>, Vec<(ColumnKind, ListError)>, Vec<Result<ColumnKind, ListError>>);

impl<'a> Assignment<'a> {
    /// Starts with the user's choices.
    pub(crate) fn new(names: &'a [String], values: &'a [ColumnValues<'a>], chosen: &[Option<ColumnKind>]) -> Self {
        let columns = names.iter().zip(values).zip(chosen);
        let columns = columns.map(|((name, values), field)| Column { name, values, answer: field.map(Ok) });
        Self { columns: columns.collect(), questions: Vec::new() }
    }

    /// Returns true if a column with values has a field that passes `test`.
    pub(crate) fn has(&self, test: impl Fn(ColumnKind) -> bool) -> bool {
        self.columns.iter().any(|column| !column.values.is_empty() && column.field().is_some_and(&test))
    }

    /// Returns the columns that have neither a field nor a question, with their indexes.
    pub(crate) fn free(&self) -> impl Iterator<Item = (usize, &Column<'a>)> {
        self.columns.iter().enumerate().filter(|(_, column)| column.answer.is_none())
    }

    pub(crate) fn set(&mut self, index: usize, field: ColumnKind) {
        if let Some(column) = self.columns.get_mut(index) {
            column.answer = Some(Ok(field));
        }
    }

    /// Records a question about `field`, and marks the columns at `indexes` with it.
    pub(crate) fn ask(&mut self, field: ColumnKind, indexes: &[usize], question: ListError) {
        for (_, column) in self.columns.iter_mut().enumerate().filter(|(index, _)| indexes.contains(index)) {
            column.answer = Some(Err(question.clone()));
        }
        self.questions.push((field, question));
    }

    /// Asks whether the column at `index` holds `field`, and shows its values.
    pub(crate) fn ask_about(&mut self, index: usize, field: ColumnKind, code: Code) {
        let Some(column) = self.columns.get(index) else { return };
        let question = ListError::new(code).with("column", column.name).with("other", field.name());
        self.ask(field, &[index], question.with("found", column.values.examples().join(", ")));
    }

    pub(crate) fn finish(self) -> Outcome {
        let fields = self.columns.iter().map(|column| column.field().unwrap_or(ColumnKind::Other)).collect();
        let answers = self.columns.into_iter().map(|column| column.answer.unwrap_or(Ok(ColumnKind::Other)));
        (fields, self.questions, answers.collect())
    }
}

impl Column<'_> {
    fn field(&self) -> Option<ColumnKind> {
        self.answer.as_ref()?.as_ref().ok().copied()
    }
}

/// Assigns the fields that the headings name.
pub(crate) fn by_headings(assignment: &mut Assignment<'_>, headings: &[String], options: &ListReadOptions) {
    let mut candidates = candidates(assignment, headings);
    let is_fit = |test: fn(ColumnKind) -> bool| {
        candidates.iter().any(|own| own.fits() && test(own.field)) || assignment.has(test)
    };
    let has_product =
        options.product.is_some() || is_fit(|field| field.is_identifier() || field == ColumnKind::OwnCode);
    let has_codes = is_fit(|field| field == ColumnKind::Code);
    // Beside a clear name, a vague one is more likely a remark than a translation.
    let has_name = assignment.has(ColumnKind::is_name)
        || candidates.iter().any(|own| own.fits() && own.field.is_name() && !own.heading.is_vague);
    candidates.retain(|own| !(has_name && own.field == ColumnKind::Name && own.heading.is_vague));
    // Lists often have their own item numbers or row numbers beside the real codes.
    candidates.retain(|own| {
        let is_spare = has_product && own.field.is_identifier() || has_codes && own.field == ColumnKind::Serial;
        !(is_spare && own.doubt.is_some() && own.heading.is_vague)
    });
    // An empty column gets only a field that no other column takes.
    candidates.sort_by_key(|own| own.values.is_empty());
    while let Some((field, slot)) = candidates.first().map(|own| (own.field, own.slot())) {
        let (rivals, rest) =
            candidates.into_iter().partition::<Vec<_>, _>(|own| own.field == field || own.slot() == slot);
        if field == ColumnKind::Status {
            rivals.iter().for_each(|own| assignment.set(own.index, own.field));
        } else {
            decide(assignment, &rivals, headings);
        }
        candidates = rest;
    }
}

/// Judges the free columns, and leaves out those whose field the user gave to another column.
fn candidates<'a>(assignment: &Assignment<'a>, headings: &[String]) -> Vec<Candidate<'a>> {
    let candidate = |(index, column): (usize, &Column<'a>)| {
        let heading = Heading::parse(headings.get(index)?)?;
        // A single column of numbers under "Serial" has no other rows to count.
        let is_alone = headings.len() == 1 && heading.field == ColumnKind::Serial;
        let (field, doubt) = match judge(&heading, column.values) {
            Verdict::Fits(field) => (field, None),
            Verdict::Doubt(field, code) => (field, (!is_alone).then_some(code)),
            Verdict::Unused => return None,
        };
        Some(Candidate { index, name: column.name, values: column.values, heading, field, doubt })
    };
    let is_taken = |own: &Candidate<'_>| {
        let is_rival = |column: &Column<'_>, field| field == own.field || slot(field, column.values) == own.slot();
        let mut chosen = assignment.columns.iter().filter_map(|column| Some((column, column.field()?)));
        !own.field.is_repeatable() && chosen.any(|(column, field)| is_rival(column, field))
    };
    assignment.free().filter_map(candidate).filter(|own| !is_taken(own)).collect()
}

/// Gives a field to one of the columns that compete for it, or asks.
fn decide(assignment: &mut Assignment<'_>, rivals: &[Candidate<'_>], headings: &[String]) {
    let best = rivals.iter().filter(|own| own.fits()).map(|own| own.heading.rank()).max();
    let doubtful = rivals.iter().filter(|own| own.doubt.is_some() && Some(own.heading.rank()) > best);
    if let Some(own) = doubtful.min_by_key(|own| std::cmp::Reverse(own.heading.rank())) {
        return assignment.ask_about(own.index, own.field, own.doubt.unwrap_or(Code::ColumnValues));
    }
    let mut fitting = rivals.iter().filter(|own| own.fits() && Some(own.heading.rank()) == best);
    let Some(first) = fitting.next().or(rivals.first()) else { return };
    let mut others: Vec<(usize, &str)> =
        fitting.filter(|own| own.values.cells != first.values.cells).map(|own| (own.index, own.name)).collect();
    if first.heading.is_free_text && first.fits() {
        // "Description" may hold remarks, while the name is under a heading that we do not know.
        let is_unknown = |index: usize| headings.get(index).is_some_and(|text| Heading::parse(text).is_none());
        let words = assignment.free().filter(|(_, column)| column.values.mostly(|text| !is_code_like(text)));
        others.extend(words.filter(|(index, _)| is_unknown(*index)).map(|(index, column)| (index, column.name)));
    }
    match others.first() {
        None if assignment.has(|field| field == first.field) => {}
        None => assignment.set(first.index, first.field),
        Some(&(index, name)) => {
            let question = ListError::new(Code::HeadingTwice).with("column", first.name).with("other", name);
            assignment.ask(first.field, &[first.index, index], question);
        }
    }
}

/// Asks about unused columns whose values are needed: product codes, and statuses such as "Destroyed".
pub(crate) fn ask_about_unused(assignment: &mut Assignment<'_>, headings: &[String], options: &ListReadOptions) {
    if assignment.columns.iter().all(|column| column.answer.is_none()) {
        let question = ListError::new(Code::HeadingsUnknown).with("found", headings.join(", "));
        return assignment.ask(ColumnKind::Product, &[], question);
    }
    let is_asked = assignment.questions.iter().any(|(field, _)| field.is_identifier());
    if options.product.is_none() && !is_asked && !assignment.has(ColumnKind::is_identifier) {
        let codes = assignment.free().find_map(|(index, column)| Some((index, identifier_of(column.values)?)));
        if let Some((index, field)) = codes {
            assignment.ask_about(index, field, Code::ColumnUnused);
        }
    }
    if assignment.has(|field| matches!(field, ColumnKind::Lot | ColumnKind::Serial | ColumnKind::Code)) {
        let statuses = assignment.free().filter_map(|(index, column)| {
            let status = column.values.cells.iter().find(|cell| status::is_unusable(cell))?;
            let question = ListError::new(Code::ColumnUnused).with("column", column.name);
            Some((index, question.with("found", status.display_text()).with("other", ColumnKind::Status.name())))
        });
        for (index, question) in statuses.collect::<Vec<_>>() {
            assignment.ask(ColumnKind::Status, &[index], question);
        }
    }
}

/// Returns the field of a column that holds GTINs or complete pack codes.
fn identifier_of(values: &ColumnValues<'_>) -> Option<ColumnKind> {
    let gtins = || values.mostly(is_gtin).then_some(ColumnKind::Product);
    values.mostly(is_pack_code).then_some(ColumnKind::Code).or_else(gtins)
}

impl Candidate<'_> {
    fn fits(&self) -> bool {
        self.doubt.is_none() && !self.values.is_empty()
    }

    fn slot(&self) -> ColumnKind {
        slot(self.field, self.values)
    }
}

/// Returns the field that a column fills. A name fills the field of its language.
fn slot(field: ColumnKind, values: &ColumnValues<'_>) -> ColumnKind {
    match field {
        ColumnKind::Name if values.mostly(has_chinese) => ColumnKind::NameZh,
        ColumnKind::Name => ColumnKind::NameEn,
        field => field.slot(),
    }
}
