//! Query parameter declarations, and the parameters that several features share.

/// A query parameter, as `/openapi.json` describes it.
#[derive(Clone, Copy)]
pub(crate) struct QueryParam {
    pub(crate) name: &'static str,
    pub(crate) is_required: bool,
    pub(crate) description: &'static str,
}

/// Declares a required parameter.
pub(crate) const fn required(name: &'static str, description: &'static str) -> QueryParam {
    QueryParam { name, is_required: true, description }
}

/// Declares an optional parameter.
pub(crate) const fn optional(name: &'static str, description: &'static str) -> QueryParam {
    QueryParam { name, is_required: false, description }
}

pub(crate) const BEFORE: QueryParam = optional("before", "the `next` value of the previous page");
pub(crate) const HAVE: QueryParam = optional("have", "the client's newest height");
pub(crate) const LIMIT: QueryParam = optional("most", "the maximum number of results");
pub(crate) const OFFSET: QueryParam = optional("offset", "the number of results to skip");
pub(crate) const ROLE: QueryParam = optional("as", "the member role in which to act");
pub(crate) const CAPACITY: QueryParam = optional("capacity", "holder, issuer, regulator, shipper");
pub(crate) const SITE: QueryParam = optional("site", "a GLN as a number; defaults to the node's site");
pub(crate) const REASON: QueryParam = optional("reason", "a reason number from events.md");

/// The parameters of every endpoint under `/v1/packs/`.
pub(crate) const PACK_PARAMS: &[QueryParam] = &[ROLE, CAPACITY, SITE, REASON];
