//! Fetches private documents from other members' nodes.
//!
//! ```text
//! message = signature 64 ‖ JSON           the signature covers "medproof trade document" ‖ chain id 32 ‖ JSON
//! request = the document's name, and a new X25519 key
//! reply   = the same with the sender's own new key, the request's key, and the encrypted document
//! ```
//!
//! Messages reach every node, so the document is encrypted with ChaCha20-Poly1305 under a key that HKDF-SHA256 derives
//! from the two X25519 keys. Both messages must be signed with a key that is on the ledger, by a member that the
//! kind of document allows.

use base64::{Engine, engine::general_purpose::STANDARD};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use medproof_core::{
    hash::Digest,
    identity::MemberId,
    keys::{KeyNumber, Signature},
    leaf::Leaf,
};
use medproof_ledger::{documents, index::LedgerIndex, node::Node};
use ring::{
    aead::{Aad, CHACHA20_POLY1305, LessSafeKey, Nonce, UnboundKey},
    agreement::{EphemeralPrivateKey, UnparsedPublicKey, X25519, agree_ephemeral},
    hkdf::{HKDF_SHA256, Salt},
    rand::SystemRandom,
};
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use std::{
    collections::HashMap,
    hash::Hash,
    time::{Duration, Instant},
};
use tokio::{task::block_in_place, time::MissedTickBehavior};

/// A kind of private document.
pub trait DocumentKind: Sync {
    /// The fields that name one document. Their names differ between kinds, so a node ignores a kind that it lacks.
    type Name: Clone + Eq + Hash + Send + Serialize + DeserializeOwned;

    /// The time between two calls of [`Self::wanted`].
    const INTERVAL: Duration;

    /// Whether a reader needs its own copy although the sender shares its node.
    const IS_COPIED_LOCALLY: bool = false;

    /// Lists the documents to fetch, the most urgent first, each with the member that asks.
    fn wanted(&self) -> Result<Vec<(MemberId, Self::Name)>>;

    /// Returns the members that may take part, or `None` if there is no such document.
    fn access(&self, name: &Self::Name) -> Result<Option<Access>>;

    /// Returns the document, if this node has it.
    fn export(&self, name: &Self::Name, access: &Access) -> Result<Option<Vec<u8>>>;

    /// Stores a received document. Returns false if it is invalid.
    fn import(&self, name: &Self::Name, access: &Access, document: &[u8]) -> Result<bool>;
}

/// The members that may ask for a document, and those that may send it.
pub struct Access {
    pub(crate) readers: Vec<MemberId>,
    pub(crate) senders: Vec<MemberId>,
    /// The ledger's commitment to it, or zero.
    pub(crate) commitment: Digest,
}

/// The signed part of a request or reply.
#[derive(Deserialize, Serialize)]
struct Message<N> {
    member: u32,
    key_number: u16,
    time_ms: u64,
    #[serde(flatten)]
    name: N,
    /// The sender's X25519 key, which is used once.
    public: [u8; 32],
    reply: Option<Reply>,
}

#[derive(Deserialize, Serialize)]
struct Reply {
    /// The X25519 key of the request.
    to: [u8; 32],
    /// The encrypted document, in Base64.
    sealed: String,
}

/// The latest request for a document.
struct PendingRequest {
    key: Option<(EphemeralPrivateKey, [u8; 32])>,
    sent: Instant,
    retry_delay: Duration,
}

/// One node's side of the exchange of one kind of document.
pub struct DocumentExchange<'a, K: DocumentKind> {
    kind: &'a K,
    node: &'a Node,
    pending: HashMap<K::Name, PendingRequest>,
    /// The keys and times of recently answered requests, so that a replayed request is not answered again.
    answered: HashMap<[u8; 32], u64>,
}

/// Requests missing documents and answers other nodes' requests, until the node stops.
pub(crate) async fn run<K: DocumentKind>(node: &Node, kind: &K) {
    let mut inbox = node.ledger().document_messages();
    let mut exchange = DocumentExchange::new(node, kind);
    let mut tick = tokio::time::interval(K::INTERVAL);
    tick.set_missed_tick_behavior(MissedTickBehavior::Delay);
    loop {
        let received = tokio::select! {
            _ = tick.tick() => None,
            Ok(message) = inbox.recv() => Some(message),
        };
        if K::IS_COPIED_LOCALLY
            && received.is_none()
            && let Err(error) = block_in_place(|| exchange.copy_locally())
        {
            tracing::error!(fault = %error, "private documents could not be copied");
        }
        let Some(link) = node.link().filter(|_| !node.is_alone()) else { continue };
        let outgoing = block_in_place(|| match received {
            Some(bytes) => exchange.receive(&bytes).map(Vec::from_iter),
            None => exchange.requests(),
        });
        match outgoing {
            Ok(messages) => {
                for message in messages {
                    link.broadcast(message.into()).await;
                }
            }
            Err(error) => tracing::error!(fault = %error, "private documents could not be exchanged"),
        }
    }
}

impl<'a, K: DocumentKind> DocumentExchange<'a, K> {
    /// Starts without any request.
    pub fn new(node: &'a Node, kind: &'a K) -> Self {
        Self { kind, node, pending: HashMap::new(), answered: HashMap::new() }
    }

    /// Returns true if a document was requested, and no valid reply has come.
    pub fn is_pending(&self, name: &K::Name) -> bool {
        self.pending.contains_key(name)
    }

    fn copy_locally(&self) -> Result {
        for (reader, name) in self.kind.wanted()? {
            if let Some(access) =
                self.kind.access(&name)?.filter(|it| self.is_sender(it) && it.readers.contains(&reader))
                && let Some(document) = self.kind.export(&name, &access)?
            {
                self.kind.import(&name, &access, &document)?;
            }
        }
        Ok(())
    }

    fn is_sender(&self, access: &Access) -> bool {
        self.node.author().members().iter().any(|member| access.senders.contains(member))
    }

    /// Builds requests for the missing documents that are due. The delay between requests for one document doubles.
    fn requests(&mut self) -> Result<Vec<Vec<u8>>> {
        let mut messages = Vec::new();
        let now_ms = self.node.clock().now().0;
        self.answered.retain(|_, time_ms| now_ms.abs_diff(*time_ms) <= MAX_AGE_MS);
        for (member, name) in self.kind.wanted()? {
            let last = self.pending.get(&name);
            if messages.len() == MAX_REQUESTS_PER_TICK || last.is_some_and(|it| it.sent.elapsed() < it.retry_delay) {
                continue;
            }
            messages.extend(self.request(member, name)?);
        }
        Ok(messages)
    }

    /// Builds a request of `member`. Returns `None` if the node has no valid key of that member.
    pub fn request(&mut self, member: MemberId, name: K::Name) -> Result<Option<Vec<u8>>> {
        let last = self.pending.get(&name);
        let retry_delay = last.map_or(FIRST_RETRY_DELAY, |last| MAX_RETRY_DELAY.min(2 * last.retry_delay));
        let (private, public) = new_key()?;
        let message = sign(self.node, member, &name, public, None);
        self.pending.insert(name, PendingRequest { key: Some((private, public)), sent: Instant::now(), retry_delay });
        Ok(message)
    }

    /// Handles another node's message, and returns the reply to a valid request. Ignores invalid messages.
    pub fn receive(&mut self, bytes: &[u8]) -> Result<Option<Vec<u8>>> {
        let Some(message) = verify(self.node, bytes) else { return Ok(None) };
        let Some(access) = self.kind.access(&message.name)? else { return Ok(None) };
        let allowed = if message.reply.is_some() { &access.senders } else { &access.readers };
        if !allowed.contains(&MemberId(message.member)) {
            return Ok(None);
        }
        let Some(reply) = &message.reply else { return self.answer(&message, &access) };
        let key = self.pending.get_mut(&message.name).and_then(|it| it.key.take_if(|(_, public)| *public == reply.to));
        if let Some(opened) = key.and_then(|(private, _)| open(private, &message.public, reply, &access.commitment))
            && self.kind.import(&message.name, &access, &opened)?
        {
            self.pending.remove(&message.name);
        }
        Ok(None)
    }

    fn answer(&mut self, request: &Message<K::Name>, access: &Access) -> Result<Option<Vec<u8>>> {
        if !self.is_sender(access) || self.answered.insert(request.public, request.time_ms).is_some() {
            return Ok(None);
        }
        let Some(mut document) = self.kind.export(&request.name, access)? else { return Ok(None) };
        let (private, public) = new_key()?;
        let Some(cipher) = cipher(private, &request.public, [request.public, public]) else { return Ok(None) };
        if cipher.seal_in_place_append_tag(nonce(), Aad::from(access.commitment.0), &mut document).is_err() {
            return Ok(None);
        }
        let signed = |member: MemberId| {
            let reply = Reply { to: request.public, sealed: STANDARD.encode(&document) };
            sign(self.node, member, &request.name, public, Some(reply))
        };
        Ok(access.senders.iter().copied().find_map(signed))
    }
}

/// Builds a signed message. Returns `None` if the node has no valid key of `member`.
fn sign(
    node: &Node,
    member: MemberId,
    name: &impl Serialize,
    public: [u8; 32],
    reply: Option<Reply>,
) -> Option<Vec<u8>> {
    let view = node.view();
    let key = node.author().key(member, &|path| LedgerIndex::new(&view).leaf(path)).ok()?;
    let time_ms = node.clock().now().0;
    let message = Message { member: member.0, key_number: key.number.0, time_ms, name, public, reply };
    let json = serde_json::to_vec(&message).ok()?;
    Some([documents::MESSAGE_PREFIX, &key.sign(&signed_bytes(node, &json)).0[..], &json[..]].concat())
}

/// Parses a message, if it is recent and signed with an unrevoked key of the member that it names.
fn verify<N: DeserializeOwned>(node: &Node, bytes: &[u8]) -> Option<Message<N>> {
    let (signature, json) = bytes.strip_prefix(documents::MESSAGE_PREFIX)?.split_first_chunk::<64>()?;
    let message: Message<N> = serde_json::from_slice(json).ok()?;
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let path = index.paths().key(MemberId(message.member), KeyNumber(message.key_number));
    let Ok(Some(Leaf::Key(key))) = index.leaf(&path) else { return None };
    let is_valid = key.revoked_at.is_none()
        && node.clock().now().0.abs_diff(message.time_ms) <= MAX_AGE_MS
        && key.key.verify(&signed_bytes(node, json), &Signature(*signature));
    is_valid.then_some(message)
}

fn signed_bytes(node: &Node, json: &[u8]) -> Vec<u8> {
    [DOMAIN, &node.ledger().chain_id().0[..], json].concat()
}

fn open(private: EphemeralPrivateKey, sender: &[u8; 32], reply: &Reply, commitment: &Digest) -> Option<Vec<u8>> {
    let mut sealed = STANDARD.decode(&reply.sealed).ok()?;
    let cipher = cipher(private, sender, [reply.to, *sender])?;
    Some(cipher.open_in_place(nonce(), Aad::from(commitment.0), &mut sealed).ok()?.to_vec())
}

fn new_key() -> Result<(EphemeralPrivateKey, [u8; 32])> {
    let generate = || {
        let private = EphemeralPrivateKey::generate(&X25519, &SystemRandom::new()).ok()?;
        let public: [u8; 32] = private.compute_public_key().ok()?.as_ref().try_into().ok()?;
        Some((private, public))
    };
    generate().ok_or_else(|| NodeError::new(Code::NodeRandom))
}

/// Derives the cipher for one reply. `publics` are the keys of the request and of the reply.
fn cipher(private: EphemeralPrivateKey, peer: &[u8; 32], publics: [[u8; 32]; 2]) -> Option<LessSafeKey> {
    let derive = |secret: &[u8]| {
        let extracted = Salt::new(HKDF_SHA256, &publics.concat()).extract(secret);
        let info = [DOMAIN];
        extracted.expand(&info, &CHACHA20_POLY1305).ok().map(UnboundKey::from).map(LessSafeKey::new)
    };
    agree_ephemeral(private, &UnparsedPublicKey::new(&X25519, peer), derive).ok()?
}

/// Returns the nonce. It can be constant, because each key encrypts only one reply.
fn nonce() -> Nonce {
    Nonce::assume_unique_for_key([0; 12])
}

const DOMAIN: &[u8] = b"medproof trade document";
const FIRST_RETRY_DELAY: Duration = Duration::from_secs(2);
const MAX_RETRY_DELAY: Duration = Duration::from_secs(300);
const MAX_REQUESTS_PER_TICK: usize = 16;

/// Maximum difference between a message's time and this node's clock.
const MAX_AGE_MS: u64 = 300_000;
