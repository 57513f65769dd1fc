//! Checks that the operator guide documents exactly the configuration fields that exist.

#![allow(clippy::expect_used, reason = "tests")]

use medproof_basics::config::Config;
use std::collections::BTreeSet;

const ENGLISH: &str = include_str!("../../docs/reference/settings.md");
const CHINESE: &str = include_str!("../../docs/reference/settings.zh.md");

/// Adds the dotted path of every field of a TOML table to `found`.
fn fields(table: &toml::Table, prefix: &str, found: &mut BTreeSet<String>) {
    for (name, value) in table {
        let path = format!("{prefix}{name}");
        match value {
            toml::Value::Table(nested) => fields(nested, &format!("{path}."), found),
            _ => {
                found.insert(path);
            }
        }
    }
}

/// Returns the configuration fields listed in the first column of the guide's tables. A name that starts with a dot
/// belongs to the same section as the previous name.
fn documented_fields(page: &str) -> BTreeSet<String> {
    let sections = ["| `member.", "| `api.", "| `consensus.", "| `store.", "| `records."];
    let is_field = |row: &&str| sections.iter().any(|start| row.starts_with(start));
    let mut found = BTreeSet::new();
    for row in page.lines().filter(is_field) {
        let cell = row.split('|').nth(1).unwrap_or_default();
        let mut section = String::new();
        for name in cell.split('`').skip(1).step_by(2) {
            let path = if name.starts_with('.') { format!("{section}{name}") } else { name.to_owned() };
            section = path.rsplit_once('.').map_or_else(String::new, |(section, _)| section.to_owned());
            found.insert(path);
        }
    }
    found
}

#[test]
fn every_field_of_the_configuration_is_in_the_guide() {
    let mut config = Config::default();
    // Unset fields are not serialized, so set them all.
    (config.api.tls_certificate, config.api.tls_key) = (Some("a".into()), Some("b".into()));
    (config.api.web_dir, config.api.android_app) = (Some("c".into()), Some("d".into()));
    config.api.webhook_hosts = vec!["e".into()];
    config.api.timeouts.body_s = 1.try_into().expect("seconds");
    let mut expected = BTreeSet::new();
    fields(&toml::Table::try_from(config).expect("a table"), "", &mut expected);
    assert!(expected.len() > 12, "{expected:?}");
    assert_eq!(documented_fields(ENGLISH), expected);
    assert_eq!(documented_fields(CHINESE), expected);
}
