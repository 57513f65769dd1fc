//! The options of `medproof import` that say how to read a list's columns, and the table that shows the result.

use super::{
    CommandContext,
    node_client::{NodeClient, typed},
    output::{CommandError, CommandOutput, INPUT_FILE, Printer, Result},
    serials::read_file,
    table::table,
};
use clap::Args;
use medproof_lists::{ListError, ListReadOptions, ParsedList};
use medproof_server::medicines::{
    service::import::{self, ReadFile, suppliers},
    types::columns::{ColumnReading, ListLayout, ListMapping, SupplierMapping, SupplierMappings},
};
use serde_json::{Value, json};
use std::path::Path;

/// The user's choices of columns.
#[derive(Debug, Args)]
pub(super) struct ColumnArgs {
    /// Choose a column's field by heading, number or letter, as in `lot=Batch`, `gtin=7` or `ignore=A`; may be given
    /// more than once. Other fields include code, name, expiry, serial, quantity, status and strength.
    #[arg(long = "column", value_name = "FIELD=COLUMN")]
    columns: Vec<String>,
    /// The number of the heading row; 0 for a list without headings.
    #[arg(long, value_name = "ROW")]
    heading_row: Option<u32>,
    /// Use the column choices that are saved for this supplier.
    #[arg(long, value_name = "NAME")]
    supplier: Option<String>,
    /// Save the column choices and the date order on the node, for this supplier.
    #[arg(long, value_name = "SUPPLIER")]
    save_mapping: Option<String>,
}

impl ColumnArgs {
    /// Reads a list. If the user must answer a question first, shows the columns and fails with the question.
    pub(super) fn read(
        &self,
        context: &CommandContext,
        file: &Path,
        options: ListReadOptions,
    ) -> Result<(ListLayout, ParsedList)> {
        let output = &context.output;
        let failure = |error: &ListError| import::to_node_error(error).with(INPUT_FILE, file.display());
        let (chosen, saved) = ((&*self.columns, self.heading_row), self.saved(context)?);
        let read = import::read_list(&read_file(file)?, options, chosen, &saved, output.language());
        match read.map_err(|error| failure(&error))? {
            ReadFile { layout, list: Ok(list) } => Ok((layout, list)),
            ReadFile { layout, list: Err(question) } if output.is_json() => {
                let mut problem = import::view(&question, output.language());
                if let Some(members) = problem.as_object_mut() {
                    members.insert("layout".into(), json!(layout));
                }
                Err(CommandError::Refused(problem))
            }
            ReadFile { layout, list: Err(question) } => {
                let _ = output.show(&CommandOutput::lines(lines(&layout.columns, output), Value::Null));
                Err(failure(&question).into())
            }
        }
    }

    /// Saves the choices for a supplier, if the user asked for that.
    pub(super) fn save(&self, node: &NodeClient, layout: &ListLayout, output: &Printer) -> Result<()> {
        let Some(supplier) = self.save_mapping.clone() else { return Ok(()) };
        let done = output.phrase("done.mapping-save", &[("name", &supplier)]);
        node.post(MAPPINGS, &[], &SupplierMapping { supplier, mapping: layout.mapping.clone() })?;
        output.note(&done);
        Ok(())
    }

    fn saved(&self, context: &CommandContext) -> Result<ListMapping> {
        let Some(supplier) = &self.supplier else { return Ok(ListMapping::default()) };
        let saved: SupplierMappings = typed(&NodeClient::new(context)?.get(MAPPINGS, &[])?)?;
        Ok(suppliers::of_supplier(saved.mappings, supplier).map_err(|error| import::to_node_error(&error))?.mapping)
    }
}

/// Formats the table of how each column is read.
pub(super) fn lines(columns: &[ColumnReading], output: &Printer) -> Vec<String> {
    let cells = |column: &ColumnReading| {
        let field = match column.field.as_deref() {
            None => output.phrase("entry.column-open", &[]),
            Some("ignore") => output.phrase("entry.column-unused", &[]),
            Some(field) => field.to_owned(),
        };
        let example = column.examples.first().map(|text| text.split_whitespace().collect::<Vec<_>>().join(" "));
        [column.number.to_string(), column.name.clone(), field, example.unwrap_or_default()]
    };
    if columns.is_empty() {
        return Vec::new();
    }
    table(output, "columns.import-columns", columns.iter().map(cells))
}

const MAPPINGS: &str = "/v1/import/mappings";
