//! The client's network flow. The caller performs the HTTP requests.

use crate::{Client, ClientError, Many, Opened, Purpose, Reading, Recalled, Verdict, record::record};
use medproof_core::plain;
use std::sync::{Arc, Mutex, PoisonError};

record! {
    /// One request to one node.
    Question {
        /// The node's address, as it was given.
        node: String,
        /// The request URL, under that address.
        url: String,
        /// The JSON body of a POST request. Absent for a GET.
        body: Option<Vec<u8>>,
        /// Maximum response size in bytes. Report a longer response as `Broken`.
        most_bytes: u32,
    }
}

/// The outcome of a request.
#[derive(Clone, Debug, PartialEq, Eq, uniffi::Enum)]
#[expect(clippy::exhaustive_enums, reason = "callers construct one per request")]
pub enum Reply {
    /// A complete response with a 2xx status.
    Answered {
        /// The body.
        body: Vec<u8>,
    },
    /// The node returned an error status.
    Refused {
        /// The HTTP status.
        status: u16,
        /// The `type` of the problem document, if there is one.
        code: Option<String>,
        /// The problem document's `bits`: the suggested bucket prefix length.
        bits: Option<u32>,
    },
    /// The response was missing or incomplete.
    Broken {
        /// A technical description of the failure.
        cause: String,
    },
}

record! {
    /// A request that produced no usable result.
    Fault {
        /// The node's address, as it was given.
        node: String,
        /// A stable code, or `network: ` followed by the transport error.
        reason: String,
    }
}

record! {
    /// The result of an inquiry. If `verdict`, `many` and `recalled` are all absent, no node proved anything.
    Finding {
        /// The verdict for a single scan.
        verdict: Option<Verdict>,
        /// The chosen reading of the scan, if any.
        reading: Option<Reading>,
        /// A code that parses to only this reading.
        code: Option<String>,
        /// The verified contents of the bundle.
        opened: Option<Opened>,
        /// The verdicts for several scans.
        many: Option<Many>,
        /// The recall of a lot or product.
        recalled: Option<Recalled>,
        /// The node that supplied the proof. Absent if the result is based on a carried proof or the scan alone.
        node: Option<String>,
        /// The node's proof or the carried proof.
        proof: Option<Vec<u8>>,
        /// The lookup that nodes saw (`bucket`, `exact` or `bundle`), or `carried` for a carried proof.
        lookup: Option<String>,
        /// Whether a node proved that the log is append-only.
        history_shown: bool,
        /// The failed requests, in the order they were sent.
        faults: Vec<Fault>,
    }
}

/// A single lookup against untrusted nodes. It produces the requests to send and evaluates the replies.
#[derive(Debug, uniffi::Object)]
pub struct Inquiry {
    client: Arc<Client>,
    state: Mutex<plain::Inquiry>,
}

#[uniffi::export]
impl Inquiry {
    /// Creates an inquiry for one scan. `lookup` is the allowed request type: `bucket` (falls back to the pack),
    /// `bucket-only`, `exact`, or `bundle` (the pack with names and timeline). `carried` is an earlier proof to use if
    /// no node sends one.
    #[uniffi::constructor]
    pub fn check(
        client: Arc<Client>,
        scan: String,
        purpose: Purpose,
        lookup: String,
        carried: Option<Vec<u8>>,
    ) -> Result<Arc<Self>, ClientError> {
        Ok(Self::new(client, plain::Inquiry::check(&scan, purpose.name(), &lookup, carried.as_deref())?))
    }

    /// Creates an inquiry that checks one scan against a carried proof, without contacting any node.
    #[uniffi::constructor]
    pub fn check_carried(
        client: Arc<Client>,
        scan: String,
        purpose: Purpose,
        proof: Vec<u8>,
    ) -> Result<Arc<Self>, ClientError> {
        Ok(Self::new(client, plain::Inquiry::check_carried(&scan, purpose.name(), &proof)?))
    }

    /// Creates an inquiry for several scans under one proof, such as a pallet and its packs. Unreadable scans are not
    /// sent to nodes.
    #[uniffi::constructor]
    pub fn check_many(client: Arc<Client>, scans: Vec<String>, purpose: Purpose) -> Result<Arc<Self>, ClientError> {
        Ok(Self::new(client, plain::Inquiry::check_many(&scans, purpose.name())?))
    }

    /// Creates an inquiry for the recall of a lot or, without `lot`, of a whole product. `product` has the form `scheme
    /// number:code`. No pack is revealed to nodes.
    #[uniffi::constructor]
    pub fn recalled(client: Arc<Client>, product: String, lot: Option<String>) -> Arc<Self> {
        Self::new(client, plain::Inquiry::recalled(&product, lot.as_deref()))
    }

    /// Returns the first requests. All `nodes` are queried for their newest header at once; then the nodes in `order`
    /// are tried one by one.
    pub fn begin(&self, nodes: Vec<String>, order: Vec<String>, now_ms: u64) -> Vec<Question> {
        self.with(|inquiry, client| inquiry.begin(client, &nodes, order, now_ms))
            .into_iter()
            .map(Question::from)
            .collect()
    }

    /// Takes one reply per outstanding request, in order, and returns the next requests. An empty list means the
    /// inquiry is finished.
    pub fn next(&self, replies: Vec<Reply>, now_ms: u64) -> Vec<Question> {
        let replies = replies.into_iter().map(plain::Reply::from).collect();
        self.with(|inquiry, client| inquiry.next(client, replies, now_ms)).into_iter().map(Question::from).collect()
    }

    /// Returns the client state to save before showing the result, or nothing if it cannot have changed.
    pub fn memory(&self) -> Option<Vec<u8>> {
        self.with(|inquiry, client| inquiry.memory(client))
    }

    /// Returns the result. Call this once no requests are left.
    pub fn finding(&self) -> Finding {
        self.with(|inquiry, _| inquiry.finding()).into()
    }
}

impl Inquiry {
    fn new(client: Arc<Client>, inquiry: plain::Inquiry) -> Arc<Self> {
        Arc::new(Self { client, state: Mutex::new(inquiry) })
    }

    fn with<T>(&self, work: impl FnOnce(&mut plain::Inquiry, &mut plain::Client) -> T) -> T {
        let mut inquiry = self.state.lock().unwrap_or_else(PoisonError::into_inner);
        self.client.with(|client| work(&mut inquiry, client))
    }
}

impl From<Reply> for plain::Reply {
    fn from(reply: Reply) -> Self {
        match reply {
            Reply::Answered { body } => Self::Answered { body },
            Reply::Refused { status, code, bits } => Self::Refused { status, code, bits },
            Reply::Broken { cause } => Self::Broken { cause },
        }
    }
}
