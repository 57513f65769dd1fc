//! `medproof contract verify`: checks a public value against the data folder's anchor.

use super::{
    super::{
        CommandContext,
        check::{PROOF, VerdictAudience, client, policy, refused},
        node_client::NodeClient,
        output::{CommandOutput, OutputMessage, Printer, Result},
    },
    CONTRACTS_PATH,
};
use clap::Args;
use medproof_basics::{clock::Clock, text::printable_name};
use medproof_core::{encoding::Message, plain::ContractValue};
use medproof_ledger::anchors;
use serde_json::json;

/// A public value to check.
#[derive(Debug, Args)]
pub(crate) struct VerifyArgs {
    /// The ledger contract's number.
    contract: u32,
    /// The value's key, as listed by `contract state`.
    key: String,
}

impl VerifyArgs {
    /// Exits with the code of the verdict "unknown" for a proved absence, and of "cannot tell" if nothing is proved.
    pub(super) fn perform(self, context: &CommandContext, node: &NodeClient) -> Result<CommandOutput> {
        let (anchor, path) = (anchors::stored(&context.folder)?, format!("{CONTRACTS_PATH}/{}/proof", self.contract));
        let have = anchor.header().height().0.to_string();
        let proof = node.get_bytes(&path, &[("key", &self.key), ("have", &have)], PROOF)?;
        let (now_ms, policy) = (Clock::wall().now().0, policy(VerdictAudience::Holder, "online"));
        let checked =
            client(&anchor.to_bytes())?.verify_contract_value(self.contract, &self.key, &proof, now_ms, &policy);
        let checked = checked.map_err(refused)?;
        let (key, exit) = match checked.status {
            "present" => ("contract.proved-present", 0),
            "absent" => ("contract.proved-absent", 5),
            "no-contract" => ("contract.proved-no-contract", 5),
            _ => {
                let message = OutputMessage::new(checked.reason.unwrap_or(checked.status));
                return Ok(CommandOutput { exit: 6, ..CommandOutput::message(message, json!(checked)) });
            }
        };
        Ok(CommandOutput { exit, ..CommandOutput::lines(self.lines(&context.output, key, &checked), json!(checked)) })
    }

    fn lines(&self, output: &Printer, key: &str, proved: &ContractValue) -> Vec<String> {
        let (value, height) = (printable_name(proved.value.as_deref().unwrap_or_default()), proved.height.unwrap_or(0));
        let frozen = output.phrase(if proved.frozen == Some(true) { "word.yes" } else { "word.no" }, &[]);
        let code = proved.code_hash.as_ref().zip(proved.owner).map(|(hash, member)| {
            output.phrase("contract.proved-code", &[("hash", hash), ("member", &member), ("frozen", &frozen)])
        });
        let result = output.phrase(key, &[("id", &self.contract), ("height", &height), ("value", &value)]);
        [result].into_iter().chain(code).collect()
    }
}
