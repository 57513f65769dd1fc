//! `medproof recall synonym`: the generic names of the brands and abbreviations in patients' records.

use super::{
    CommandContext,
    node_client::{NodeClient, typed},
    output::{CommandOutput, Result},
    table::table,
};
use clap::Subcommand;
use medproof_pharmacy::domain::medicines::types::synonyms::{MedicineSynonym, MedicineSynonyms};

/// Identify the brands and abbreviations in patients' records.
#[derive(Debug, Subcommand)]
pub(crate) enum SynonymCommand {
    /// List the names with their generic names.
    List,
    /// Give a name its generic name, for this and later recalls.
    Set {
        /// The name in the records, or their code if they have no name.
        name: String,
        /// The medicine's generic name.
        generic_name: String,
        /// Accept a generic name that no medicine or recall letter here has.
        #[arg(long)]
        confirmed: bool,
    },
    /// Forget a name's generic name.
    Remove {
        /// The name in the records, or their code if they have no name.
        name: String,
    },
}

impl SynonymCommand {
    pub(super) fn perform(self, context: &CommandContext, node: &NodeClient) -> Result<CommandOutput> {
        let save = |name, generic_name, confirmed| {
            let mut synonym = MedicineSynonym::default();
            synonym.name = name;
            synonym.generic_name = generic_name;
            synonym.confirmed = confirmed;
            node.post(PATH, &[], &synonym).map(drop)
        };
        match self {
            Self::List => {}
            Self::Set { name, generic_name, confirmed } => save(name, generic_name, confirmed)?,
            Self::Remove { name } => save(name, String::new(), false)?,
        }
        let found = node.get(PATH, &[])?;
        let rows = typed::<MedicineSynonyms>(&found)?.synonyms.into_iter().map(|it| [it.name, it.generic_name]);
        Ok(CommandOutput::lines(table(&context.output, "columns.synonyms", rows), found))
    }
}

const PATH: &str = "/v1/recalls/synonyms";
