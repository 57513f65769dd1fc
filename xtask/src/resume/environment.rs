//! The inputs of a suite that are not files: environment variables and the versions of tools.

use crate::command;
use crate::setup::{self, Prerequisite};
use std::collections::BTreeMap;
use std::env;

/// The output of the version commands that have run so far.
#[derive(Default)]
pub(super) struct ToolVersions(BTreeMap<&'static str, String>);

impl ToolVersions {
    /// Returns the versions of the tools that a stage with these `needs` uses. A missing tool has an empty version.
    pub(super) fn of(&mut self, needs: &[&Prerequisite]) -> Vec<String> {
        let needed = TOOLS.iter().filter(|(tool, _)| needs.iter().any(|need| need.name == tool.name));
        let scripts = needed.map(|(_, script)| *script).chain([COMMON_TOOLS]);
        scripts.map(|script| self.0.entry(script).or_insert_with(|| output(script)).clone()).collect()
    }
}

/// Returns the environment variables that builds and tests read.
pub(super) fn variables() -> BTreeMap<String, String> {
    let all = env::vars_os().map(|(name, value)| (name.display().to_string(), value.display().to_string()));
    all.filter(|(name, _)| VARIABLE_PREFIXES.iter().any(|prefix| name.starts_with(prefix))).collect()
}

fn output(script: &str) -> String {
    let browser = (script == CHROMIUM).then(|| setup::find_chromium().unwrap_or_default());
    let output = command::program("sh").args(["-c", script]).args(browser).output();
    output.map(|output| String::from_utf8_lossy(&output.stdout).into_owned()).unwrap_or_default()
}

const CHROMIUM: &str = r#""$0" --version"#;

const COMMON_TOOLS: &str = "rustc -vV; node --version; python3 --version; go version";

/// The version commands of the tools that no file of the checkout pins.
const TOOLS: &[(&Prerequisite, &str)] = &[
    (&setup::FIREFOX, "firefox-esr --version; firefox --version"),
    (&setup::BROWSER, CHROMIUM),
    (&setup::JVM, "java --version"),
    (&setup::SERVERS, "psql --version; /usr/sbin/nginx -v 2>&1"),
    (&setup::SHOP_RUNTIMES, "php --version; ruby --version"),
    (&setup::SWIFT, "swift --version"),
];

const VARIABLE_PREFIXES: &[&str] = &[
    "ANDROID_",
    "CARGO_PROFILE_",
    "FAKETIME",
    "LANG",
    "LC_",
    "MEDPROOF_",
    "NODE_OPTIONS",
    "PROPTEST_",
    "RUSTFLAGS",
    "TZ",
];
