//! The command-line options of `cargo xtask app`.

use crate::Result;
use std::path::PathBuf;

/// The parsed options.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct AppOptions {
    /// The anchor file. Defaults to the demo's anchor.
    pub(super) anchor: Option<PathBuf>,
    /// The URLs of the nodes that the app queries.
    pub(super) nodes: Vec<String>,
    /// The URL of the official lookup, which the app offers for a medicine that is not in the register.
    pub(super) official_lookup: Option<String>,
    /// The URL of the publisher's privacy policy, which app stores require.
    pub(super) privacy_policy: Option<String>,
    /// The signing key store. Defaults to a generated trial key.
    pub(super) key: Option<PathBuf>,
    /// The Android version code. Phones install an update only if its code is higher than the installed one.
    pub(super) release: Option<u32>,
    /// The target ABIs. The default covers nearly all phones.
    pub(super) abis: Vec<String>,
}

impl AppOptions {
    pub(super) fn parse(arguments: &[&str]) -> Result<Self> {
        let mut options = Self::default();
        for pair in arguments.chunks(2) {
            let [name, value] = pair else { return Err(format!("`{}` has no value", pair.join(" ")).into()) };
            match *name {
                "--anchor" => options.anchor = Some(existing(value)?),
                "--node" => options.nodes.push(parse_node_url(value)?),
                "--official-lookup" => options.official_lookup = Some(parse_https_url(value)?),
                "--privacy-policy" => options.privacy_policy = Some(parse_https_url(value)?),
                "--key" => options.key = Some(existing(value)?),
                "--release" => {
                    options.release = Some(value.parse().map_err(|_| format!("`{value}` is no number of a release"))?)
                }
                "--abi" => options.abis.push((*value).to_owned()),
                _ => return Err(format!("unexpected argument `{name}`").into()),
            }
        }
        if options.anchor.is_some() && options.nodes.is_empty() {
            return Err("`--node URL` is missing: the app would ask nobody".into());
        }
        if options.nodes.is_empty() {
            options.nodes.push(DEMO_NODE_URL.to_owned());
        }
        if options.abis.is_empty() {
            options.abis.push("arm64-v8a".to_owned());
        }
        Ok(options)
    }
}

/// The demo node's URL, as seen from a phone that forwards this port to the host.
const DEMO_NODE_URL: &str = "http://127.0.0.1:7410";

fn existing(path: &str) -> Result<PathBuf> {
    let path = std::path::absolute(path)?;
    if path.is_file() { Ok(path) } else { Err(format!("there is no file {}", path.display()).into()) }
}

fn parse_https_url(url: &str) -> Result<String> {
    match url.strip_prefix("https://") {
        Some(rest) if !rest.is_empty() && !rest.contains(char::is_whitespace) => Ok(url.to_owned()),
        _ => Err(format!("`{url}` is not an HTTPS address").into()),
    }
}

/// Validates a node URL. It must have no path, because requests append their own.
fn parse_node_url(url: &str) -> Result<String> {
    let url = url.trim_end_matches('/');
    let host = url.strip_prefix("https://").or_else(|| url.strip_prefix("http://"));
    let is_host = |host: &str| {
        !host.is_empty()
            && host.chars().all(|character| character.is_ascii_alphanumeric() || ".-:[]".contains(character))
    };
    if host.is_some_and(is_host) {
        Ok(url.to_owned())
    } else {
        Err(format!("`{url}` is no address such as https://node.example").into())
    }
}

#[cfg(test)]
mod tests {
    use super::AppOptions;

    fn nodes(arguments: &[&str]) -> Option<Vec<String>> {
        AppOptions::parse(arguments).ok().map(|options| options.nodes)
    }

    #[test]
    fn takes_addresses_without_a_path() {
        assert_eq!(nodes(&[]), Some(vec![super::DEMO_NODE_URL.into()]));
        assert_eq!(nodes(&["--node", "https://a.example/"]), Some(vec!["https://a.example".into()]));
        let wrong = ["a.example", "ftp://a.example", "https://", "https://a.example/x", "https://a\"b"];
        assert!(wrong.iter().all(|url| nodes(&["--node", url]).is_none()));
    }

    #[test]
    fn the_official_lookup_needs_https() {
        let lookup = |url: &str| AppOptions::parse(&["--official-lookup", url]).ok()?.official_lookup;
        assert_eq!(lookup("https://a.example/find").as_deref(), Some("https://a.example/find"));
        assert!(["http://a.example", "https://", "https://a b"].into_iter().all(|url| lookup(url).is_none()));
    }

    #[test]
    fn rejects_invalid_options() {
        let manifest = concat!(env!("CARGO_MANIFEST_DIR"), "/Cargo.toml");
        let wrong: [&[&str]; 5] =
            [&["--node"], &["--anchor", "absent"], &["--anchor", manifest], &["--release", "x"], &["--nodes", "x"]];
        assert!(wrong.iter().all(|arguments| AppOptions::parse(arguments).is_err()));
        assert!(AppOptions::parse(&["--anchor", manifest, "--node", "https://a.example"]).is_ok());
    }
}
