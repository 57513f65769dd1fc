//! Renders `docs/reference/access.md` from the endpoint declarations.

use super::ENDPOINTS;
use crate::access::{AccessPolicy, Endpoint, RateLimitClass, role_name};
use medproof_basics::caller::{PurposeOfUse, StaffRole};
use std::fmt::Write;

/// Renders the page. A test compares the result with the committed file.
pub fn render_access_page() -> String {
    let mut page = String::from(HEAD);
    let is_open = |row: &&Endpoint| !matches!(row.access, AccessPolicy::Staff(_));
    for row in ENDPOINTS.iter().filter(is_open) {
        let who = if row.access == AccessPolicy::Loopback { "this machine only" } else { "anyone, from any origin" };
        push_row(&mut page, &[&method_and_path(row), who, &limit(row), rate(row.rate), row.about]);
    }
    page.push_str(TOKEN_HEAD);
    for row in ENDPOINTS.iter().filter(|row| !is_open(row)) {
        let AccessPolicy::Staff(staff) = row.access else { continue };
        let members = names(row.members.iter().map(|role| role_name(*role)), "any");
        let purposes = names(row.purposes.iter().copied().map(PurposeOfUse::name), "any");
        let staff =
            if staff.len() == StaffRole::ALL.len() { "any".into() } else { names(staff.iter().map(|s| s.name()), "") };
        push_row(
            &mut page,
            &[&method_and_path(row), &staff, &members, &purposes, &limit(row), rate(row.rate), row.about],
        );
    }
    page
}

fn push_row(page: &mut String, cells: &[&str]) {
    // Writing into a string cannot fail.
    let _ = writeln!(page, "| {} |", cells.join(" | "));
}

fn method_and_path(row: &Endpoint) -> String {
    format!("`{} {}`", row.verb.name(), row.path)
}

fn limit(row: &Endpoint) -> String {
    match row.body_limit_bytes {
        0 => "none".into(),
        bytes if bytes % MIB == 0 => format!("{} MiB", bytes / MIB),
        bytes => format!("{} KiB", bytes / KIB),
    }
}

fn names<'a>(names: impl Iterator<Item = &'a str>, none: &str) -> String {
    let names: Vec<_> = names.collect();
    if names.is_empty() { none.into() } else { names.join(", ") }
}

const fn rate(rate: RateLimitClass) -> &'static str {
    match rate {
        RateLimitClass::Light => "light",
        RateLimitClass::Query => "query",
        RateLimitClass::Change => "change",
        RateLimitClass::Report => "report",
        RateLimitClass::Photo => "photo",
    }
}

const KIB: usize = 1 << 10;
const MIB: usize = 1 << 20;

const HEAD: &str = "\
# API permissions

The node refuses every request that is not listed here. This page is generated from the declarations in
the `routes.rs` files of `node-full/server/src/`. To update it, run `MEDPROOF_WRITE_PAGES=1 cargo test -p medproof-server access_page`.

A token or API key needs one of the endpoint's *staff roles* and one of its *purposes*. Its member needs one of the
*member roles* on the ledger. The rules in [events.md](events.md) then decide what the member may do to a pack.

| staff role | who has it |
|---|---|
| `nurse` | staff who give medicines on a ward |
| `pharmacist` | staff who dispense medicines |
| `goods-in` | staff who receive, store and ship goods |
| `qa` | quality assurance staff, who release and recall lots |
| `records` | staff who maintain patients' records |
| `auditor` | staff who review logs and statistics |
| `admin` | the node's administrators |
| `regulator` | staff of the regulatory authority |
| `patient` | patients, for their own records |
| `machine` | programs, such as a warehouse system, pharmacy system or scanner |

| purpose | meaning |
|---|---|
| `TREAT` | treating a patient |
| `ETREAT` | treating a patient in an emergency; someone else must review the access afterwards |
| `HOPERAT` | running the hospital or pharmacy |
| `PATRQT` | a patient's request for their own data |

The *rate limit* column names the quota of requests per minute. Quotas apply per token, or per address for requests without
a token. [Settings](settings.md) lists the numbers (`api.limits`). Wrong passwords and refused requests
have separate, smaller quotas. The quota `photo` is a quarter of `report`.

## Without a token

| endpoint | who may call it | body limit | rate limit | summary |
|---|---|---|---|---|
";

const TOKEN_HEAD: &str = "
## With a token

| endpoint | staff role | member role | purpose | body limit | rate limit | summary |
|---|---|---|---|---|---|---|
";

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;
    use std::{env, fs};

    #[test]
    fn committed_page_matches_table() {
        let path = "../../docs/reference/access.md";
        if env::var_os("MEDPROOF_WRITE_PAGES").is_some() {
            fs::write(path, render_access_page()).expect("written");
        }
        let page = fs::read_to_string(path).expect("docs/reference/access.md");
        assert!(
            page == render_access_page(),
            "docs/reference/access.md is out of date: MEDPROOF_WRITE_PAGES=1 updates it"
        );
    }
}
