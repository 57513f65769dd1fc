//! Names of members, medicines, contracts and validators for messages.
//!
//! Lookups are best effort: if a name is not found, the label shows only the number or code and the command goes on.

use super::{
    CommandContext, confirm,
    node_client::{NodeClient, typed},
    output::OutputMessage,
    token::own_member,
};
use medproof_basics::{
    folder,
    keyring::{public_key, to_hex},
    messages::Language,
};
use medproof_ledger::{genesis_file::GenesisFile, network_file::NetworkConfigFile, node::validator_key};
use medproof_rules::body::OUTSIDE;
use medproof_server::{
    contracts::types::ContractList,
    medicines::types::MedicineSearchResults,
    members::types::{MemberList, Role},
};
use serde::{Deserialize, de::DeserializeOwned};
use std::{cell::OnceCell, collections::BTreeMap};

/// A lookup of display names in the user's language.
pub(super) struct DisplayNameResolver<'a> {
    context: &'a CommandContext,
    members: OnceCell<BTreeMap<u32, String>>,
}

/// An entry of the node's list of known peers.
#[derive(Deserialize)]
struct KnownPeer {
    member: Option<u32>,
    validator: Option<String>,
}

impl<'a> DisplayNameResolver<'a> {
    pub(super) const fn new(context: &'a CommandContext) -> Self {
        Self { context, members: OnceCell::new() }
    }

    /// Returns a label such as "Example Wholesale (member 3)".
    pub(super) fn member(&self, number: u32) -> String {
        let output = &self.context.output;
        match self.members.get_or_init(|| self.member_names()).get(&number) {
            Some(name) => output.phrase("label.member", &[("name", name), ("number", &number)]),
            None if number == OUTSIDE.0 => output.phrase("label.outside", &[]),
            None => output.phrase("label.member-number", &[("number", &number)]),
        }
    }

    /// Returns a label such as "Amoxicillin (09504000059101)".
    pub(super) fn product(&self, product: &str) -> String {
        let name = || {
            let code = product.rsplit(':').next()?;
            let found: MedicineSearchResults = self.get("/v1/medicines", &[("q", code)])?;
            let is_code = |text: &String| {
                text.rsplit(':').next().is_some_and(|own| own.trim_start_matches('0') == code.trim_start_matches('0'))
            };
            let mut products = found.medicines.into_iter().map(|medicine| medicine.product);
            let info = products.find(|known| is_code(&known.product) || known.aliases.iter().any(is_code))?.info?;
            Some(self.pick(info.name_zh, info.name_en))
        };
        let label = |name| self.context.output.phrase("label.product", &[("name", &name), ("code", &product)]);
        name().map_or_else(|| product.to_owned(), label)
    }

    /// Returns the label of a lot, or of the product if there is no lot.
    pub(super) fn lot(&self, product: &str, lot: Option<&str>) -> String {
        let product = self.product(product);
        let label = |lot| self.context.output.phrase("label.lot", &[("lot", &lot), ("product", &product)]);
        lot.map_or_else(|| product.clone(), label)
    }

    /// Returns the name and hash of a contract's code.
    pub(super) fn contract_code(&self, hash: &str) -> String {
        let list = self.get::<ContractList>("/v1/contracts", &[]);
        let manifest = list.and_then(|list| list.available.into_iter().find(|code| code.hash == hash)?.manifest);
        let label = |name| self.context.output.phrase("label.product", &[("name", &name), ("code", &hash)]);
        manifest.map_or_else(|| hash.to_owned(), |manifest| label(manifest.name))
    }

    /// Returns the label of the member that runs a validator. That member is looked up in the node's files, because the
    /// ledger does not record who runs a validator.
    pub(super) fn validator_owner(&self, key: &str) -> String {
        let data = &self.context.folder;
        let is_own = validator_key(data).is_ok_and(|own| to_hex(&public_key(&own.key).0) == key);
        let own = own_member(data).ok().filter(|_| is_own).map(|member| member.0);
        let peers = folder::read(&data.peers()).ok().and_then(|bytes| serde_json::from_slice(&bytes).ok());
        let peers: BTreeMap<String, KnownPeer> = peers.unwrap_or_default();
        let founders = NetworkConfigFile::load_from_folder(data).ok().flatten().into_iter().flat_map(|file| file.nodes);
        let founders = founders.map(|node| KnownPeer { member: node.member, validator: node.validator });
        let mut owners = founders.chain(peers.into_values()).filter(|peer| peer.validator.as_deref() == Some(key));
        let member = own.or_else(|| owners.find_map(|peer| peer.member));
        member.map_or_else(|| self.context.output.phrase("label.unknown-member", &[]), |member| self.member(member))
    }

    /// Lists roles by name.
    pub(super) fn roles(&self, roles: &[Role]) -> String {
        let output = &self.context.output;
        let names: Vec<_> =
            roles.iter().map(|role| output.title(&OutputMessage::new(format!("role.{}", *role as u8)))).collect();
        names.join(&output.phrase("word.comma", &[]))
    }

    /// Picks the name in the user's language, or the other one if that is empty.
    pub(super) fn pick(&self, chinese: String, english: String) -> String {
        let prefers_chinese = self.context.output.language() == Language::Chinese;
        if english.is_empty() || (prefers_chinese && !chinese.is_empty()) { chinese } else { english }
    }

    /// Fetches the member names from the running node, or falls back to the founders in `genesis.toml`.
    fn member_names(&self) -> BTreeMap<u32, String> {
        if let Some(MemberList { members }) = self.get("/v1/members", &[]) {
            return members.into_iter().map(|one| (one.member, self.pick(one.name_zh, one.name_en))).collect();
        }
        let genesis = GenesisFile::load(&self.context.folder.path().join("genesis.toml"));
        let founders = genesis.into_iter().flat_map(|genesis| genesis.members);
        founders.map(|one| (one.number, self.pick(one.name_zh, one.name_en))).collect()
    }

    fn get<T: DeserializeOwned>(&self, path: &str, query: &[(&str, &str)]) -> Option<T> {
        // Skip the request if no label would be shown. With JSON output, labels appear only in interactive confirmation
        // prompts.
        if self.context.output.is_json() && !confirm::is_interactive() {
            return None;
        }
        typed(&NodeClient::new(self.context).ok()?.get(path, query).ok()?).ok()
    }
}
