//! The table as a page for people: `docs/ACCESS.md`.

use super::{Access, Endpoint, Purpose, Rate, Staff, TABLE};
use crate::ledger::genesis_file::Role;
use std::fmt::Write;

/// The page. A test holds the committed one against it.
pub fn render() -> String {
    let mut page = String::from(HEAD);
    let is_open = |row: &&Endpoint| !matches!(row.access, Access::Staff(_));
    for row in TABLE.iter().filter(is_open) {
        let who = if row.access == Access::Loopback { "the same machine" } else { "everybody, from any origin" };
        line(&mut page, &[&call(row), who, &limit(row), rate(row.rate), row.about]);
    }
    page.push_str(TOKEN_HEAD);
    for row in TABLE.iter().filter(|row| !is_open(row)) {
        let Access::Staff(staff) = row.access else { continue };
        let members = names(row.members.iter().map(|role| role_name(*role)), "any");
        let purposes = names(row.purposes.iter().copied().map(Purpose::name), "any");
        let staff =
            if staff.len() == Staff::ALL.len() { "any".into() } else { names(staff.iter().map(|s| s.name()), "") };
        line(&mut page, &[&call(row), &staff, &members, &purposes, &limit(row), rate(row.rate), row.about]);
    }
    page
}

fn line(page: &mut String, cells: &[&str]) {
    // Writing into a string cannot fail.
    let _ = writeln!(page, "| {} |", cells.join(" | "));
}

fn call(row: &Endpoint) -> String {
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

/// The name of a member role.
pub const fn role_name(role: Role) -> &'static str {
    match role {
        Role::Regulator => "regulator",
        Role::Manufacturer => "manufacturer",
        Role::Wholesaler => "wholesaler",
        Role::Hospital => "hospital",
        Role::Pharmacy => "pharmacy",
    }
}

const fn rate(rate: Rate) -> &'static str {
    match rate {
        Rate::Light => "light",
        Rate::Query => "query",
        Rate::Change => "change",
        Rate::Report => "report",
    }
}

const KIB: usize = 1 << 10;
const MIB: usize = 1 << 20;

const HEAD: &str = "\
# API permissions

The node refuses every call that is not in these tables. They come from `node-full/src/service/access/table.rs`;
`MEDPROOF_WRITE_PAGES=1 cargo test -p medproof-node access::page` writes this page again.

A token or API key must have one of the row's *staff* roles and one of its *purposes*. Its member must have one of the row's
*member* roles on the ledger. The rules in [EVENTS.md](EVENTS.md) then decide what the member may do to a pack.

| staff role | who |
|---|---|
| `nurse` | gives medicines on a ward |
| `pharmacist` | dispenses |
| `goods-in` | receives, stores and sends |
| `qa` | answers for quality: releases and recalls |
| `records` | keeps patients' records |
| `auditor` | reads logs and figures |
| `admin` | runs the node |
| `regulator` | works for the authority |
| `patient` | a patient, for their own records |
| `machine` | a program: warehouse system, pharmacy system, scanner |

| purpose | meaning |
|---|---|
| `TREAT` | treating a patient |
| `ETREAT` | treating a patient in an emergency; somebody else has to look at it afterwards |
| `HOPERAT` | running the hospital or pharmacy |
| `PATRQT` | a patient asks for their own data |

*Rate* names the quota: how many calls a minute one caller may make. A caller is a token, or an address without one.
[Running a node](operate.en.md#configuration) has the numbers (`api.limits`). Wrong passwords and refused calls have
smaller quotas of their own.

## Without a token

| call | who | longest body | rate | what |
|---|---|---|---|---|
";

const TOKEN_HEAD: &str = "
## With a token

| call | staff role | member role | purpose | longest body | rate | what |
|---|---|---|---|---|---|---|
";

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;
    use std::{env, fs};

    #[test]
    fn the_page_says_what_the_table_says() {
        let path = "../docs/ACCESS.md";
        if env::var_os("MEDPROOF_WRITE_PAGES").is_some() {
            fs::write(path, render()).expect("written");
        }
        let page = fs::read_to_string(path).expect("docs/ACCESS.md");
        assert!(page == render(), "docs/ACCESS.md is not that of the table: MEDPROOF_WRITE_PAGES=1 writes it");
    }
}
