//! `genesis.toml`, the human-readable form of a genesis.

pub use medproof_basics::role::Role;

use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    folder,
    keyring::{MemberKey, from_hex, to_hex},
};
use medproof_core::{
    anchor::Anchor,
    encoding::Message,
    genesis::{FoundingMember, Genesis},
    hash::Digest,
    header::{Header, UnixMillis},
    identity::MemberId,
    info::MemberInfo,
    keys::{PublicKey, Signature},
    leaf::ChainParameters,
    state::InMemoryTree,
    validators::{Validator, ValidatorSet},
};
use medproof_rules::RULES_VERSION;
use serde::{Deserialize, Serialize};
use std::path::Path;

/// The contents of `genesis.toml`.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct GenesisFile {
    /// The chain's name, 1 to 64 bytes.
    pub name: String,
    /// Whether this is a demonstration chain.
    #[serde(default)]
    pub demo: bool,
    /// The time of the first header, RFC 3339.
    pub time: jiff::Timestamp,
    /// The idle time, in ms, after which an empty block is produced.
    #[serde(default = "default_heartbeat")]
    pub heartbeat_ms: u32,
    /// The number of days during which a dispensing can be undone.
    #[serde(default = "default_undo_days")]
    pub undo_days: u8,
    /// The number of days for which a light client relies on a trusted header.
    #[serde(default = "default_trusting_days")]
    pub trusting_period_days: u32,
    /// The initial rules version. Defaults to 0 for older files without the field.
    #[serde(default)]
    pub rules_version: u32,
    /// The chain's initial validators.
    #[serde(rename = "validator")]
    pub validators: Vec<GenesisValidatorEntry>,
    /// The chain's initial members.
    #[serde(rename = "member")]
    pub members: Vec<MemberEntry>,
}

/// A validator in the genesis.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct GenesisValidatorEntry {
    /// Its public key, hexadecimal.
    pub key: String,
    /// Its voting power.
    #[serde(default = "default_power")]
    pub power: u32,
}

/// A member in the genesis.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct MemberEntry {
    /// Its member id.
    pub number: u32,
    /// The member's roles: any of `regulator`, `manufacturer`, `wholesaler`, `hospital` and `pharmacy`.
    pub roles: Vec<Role>,
    /// Its name in Chinese.
    #[serde(default)]
    pub name_zh: String,
    /// Its name in English.
    #[serde(default)]
    pub name_en: String,
    /// Its Global Location Number, if it has one.
    #[serde(default)]
    pub gln: String,
    /// The domains of its web shops.
    #[serde(default)]
    pub domains: Vec<String>,
    /// Its first public key, hexadecimal.
    pub key: String,
    /// The key's signature over its own registration, in hexadecimal.
    pub signature: String,
}

impl MemberEntry {
    /// Builds the entry for a member with this key, using `name` for both languages.
    pub fn new(key: &MemberKey, roles: &[Role], name: &str) -> Self {
        Self {
            number: key.member.0,
            roles: roles.to_vec(),
            name_zh: name.to_owned(),
            name_en: name.to_owned(),
            gln: String::new(),
            domains: Vec::new(),
            key: to_hex(&key.public().0),
            signature: to_hex(&key.register(&Digest::ZERO).0),
        }
    }

    /// Returns the member's names, GLN and domains, whose hash is stored in the member's leaf.
    pub fn info(&self) -> MemberInfo {
        MemberInfo {
            name_zh: self.name_zh.clone(),
            name_en: self.name_en.clone(),
            gln: self.gln.clone(),
            domains: self.domains.clone(),
        }
    }

    fn first_member(&self) -> Result<FoundingMember> {
        Ok(FoundingMember {
            member: MemberId(self.number),
            roles: Role::bits(&self.roles),
            info_hash: self.info().hash(),
            key: PublicKey(hex_field("key", &self.key)?),
            signature: Signature(hex_field("signature", &self.signature)?),
        })
    }
}

impl GenesisFile {
    /// Creates a genesis file that starts at `time`, with no members or validators.
    pub fn new(name: &str, time: jiff::Timestamp) -> Self {
        Self {
            name: name.to_owned(),
            demo: false,
            time,
            heartbeat_ms: default_heartbeat(),
            undo_days: default_undo_days(),
            trusting_period_days: default_trusting_days(),
            rules_version: RULES_VERSION,
            validators: Vec::new(),
            members: Vec::new(),
        }
    }

    /// Reads `genesis.toml`.
    pub fn load(path: &Path) -> Result<Self> {
        folder::read_toml(path)
    }

    /// Serializes the file as TOML.
    pub fn to_toml(&self) -> Result<String> {
        toml::to_string(self).map_err(|cause| NodeError::new(Code::NodeGenesis).caused_by(cause))
    }

    /// Builds the genesis, checking the keys and their signatures.
    pub fn genesis(&self) -> Result<Genesis> {
        if self.rules_version > RULES_VERSION {
            return Err(
                NodeError::new(Code::NodeGenesis).with("cause", format_args!("rules_version = {}", self.rules_version))
            );
        }
        let mut members = self.members.iter().map(MemberEntry::first_member).collect::<Result<Vec<_>>>()?;
        members.sort_by_key(|first| first.member);
        let genesis = Genesis {
            name: self.name.clone(),
            demo: self.demo,
            time: UnixMillis(u64::try_from(self.time.as_millisecond()).unwrap_or(0)),
            rules_version: self.rules_version,
            parameters: ChainParameters {
                heartbeat_ms: self.heartbeat_ms,
                undo_days: self.undo_days,
                trusting_period_ms: u64::from(self.trusting_period_days) * DAY_MS,
            },
            set: self.set()?,
            members,
        };
        let checked = Genesis::from_bytes(&genesis.to_bytes());
        checked.map_err(|cause| NodeError::new(Code::NodeGenesis).with("cause", cause.code()).with_source(cause))
    }

    fn set(&self) -> Result<ValidatorSet> {
        let mut validators = Vec::with_capacity(self.validators.len());
        for first in &self.validators {
            validators.push(Validator { key: PublicKey(hex_field("key", &first.key)?), power: first.power });
        }
        validators.sort_by_key(|validator| validator.key);
        ValidatorSet::new(validators)
            .map_err(|cause| NodeError::new(Code::NodeGenesis).with("cause", cause.code()).with_source(cause))
    }
}

/// Reads the genesis of the chain in `folder`.
pub fn stored(folder: &folder::DataFolder) -> Result<Genesis> {
    let path = folder.genesis();
    folder::require_present(&path, Code::NodeGenesisMissing)?;
    Genesis::from_bytes(&folder::read(&path)?)
        .map_err(|cause| NodeError::contents(&path, cause.code()).with_source(cause))
}

/// Builds a chain's initial state.
pub fn first_state(genesis: &Genesis) -> Result<InMemoryTree> {
    let mut tree = InMemoryTree::new();
    let leaves = genesis.leaves().into_iter().map(|(path, leaf)| (path, Some(leaf.to_value()))).collect();
    tree.update(leaves)
        .map_err(|cause| NodeError::new(Code::NodeGenesis).with("cause", cause.code()).with_source(cause))?;
    Ok(tree)
}

/// Builds the anchor at the chain's first header.
pub fn first_anchor(genesis: &Genesis) -> Result<Anchor> {
    let header = Header::from(&genesis.header(first_state(genesis)?.root()));
    let period = genesis.parameters.trusting_period_ms;
    let anchor = Anchor::new(&genesis.name, genesis.demo, header, genesis.set.clone(), period);
    anchor.map_err(|cause| NodeError::new(Code::NodeGenesis).with("cause", cause.code()).with_source(cause))
}

const DAY_MS: u64 = 86_400_000;

fn default_heartbeat() -> u32 {
    60_000
}

const fn default_undo_days() -> u8 {
    10
}

const fn default_trusting_days() -> u32 {
    365
}

const fn default_power() -> u32 {
    1
}

fn hex_field<const N: usize>(field: &'static str, text: &str) -> Result<[u8; N]> {
    from_hex(text).ok_or_else(|| NodeError::new(Code::NodeGenesisHex).with("field", field).with("digits", 2 * N))
}

#[cfg(test)]
#[expect(clippy::expect_used, clippy::indexing_slicing, reason = "tests")]
mod tests {
    use super::*;
    use medproof_core::keys::KeyNumber;

    fn single_node_genesis() -> GenesisFile {
        let key = MemberKey::new(MemberId(1), KeyNumber(1), &[7; 32]);
        let validator = MemberKey::new(MemberId(0), KeyNumber(0), &[8; 32]);
        let mut file = GenesisFile::new("chain", "2026-01-01T00:00:00Z".parse().expect("a time"));
        file.validators.push(GenesisValidatorEntry { key: to_hex(&validator.public().0), power: 1 });
        file.members.push(MemberEntry::new(&key, &Role::ALL, "Hospital"));
        file
    }

    #[test]
    fn toml_round_trips_to_the_same_genesis() {
        let file = single_node_genesis();
        let text = file.to_toml().expect("TOML");
        let read: GenesisFile = toml::from_str(&text).expect("read");
        assert_eq!(read, file);
        let genesis = read.genesis().expect("a genesis");
        assert_eq!(genesis.time, UnixMillis(1_767_225_600_000));
        assert_eq!(genesis.members[0].roles, 0b1_1111);
        assert_eq!(genesis.members[0].info_hash, file.members[0].info().hash());
        // A file without `rules_version` must still produce the same chain.
        let older = text.replace(&format!("rules_version = {RULES_VERSION}\n"), "");
        assert_eq!(toml::from_str::<GenesisFile>(&older).expect("read").genesis().expect("a genesis").rules_version, 0);
        let anchor = first_anchor(&genesis).expect("an anchor");
        assert_eq!(*anchor.chain_id(), genesis.chain_id());
    }

    #[test]
    fn rejects_invalid_genesis_with_a_reason() {
        let refused = |change: &dyn Fn(&mut GenesisFile)| {
            let mut file = single_node_genesis();
            change(&mut file);
            file.genesis().map_err(|error| error.code().as_str())
        };
        assert_eq!(refused(&|file| file.members[0].key.push('0')), Err("node.genesis.hex"));
        assert_eq!(refused(&|file| file.members[0].number = 2), Err("node.genesis"));
        assert_eq!(refused(&|file| file.validators.clear()), Err("node.genesis"));
        assert_eq!(refused(&|file| file.name.clear()), Err("node.genesis"));
        assert_eq!(refused(&|file| file.trusting_period_days = 0), Err("node.genesis"));
    }
}
