//! The command-line options of `cargo xtask app`.

use crate::Result;
use std::path::PathBuf;

/// The parsed options.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Order {
    /// The anchor file. Defaults to the demo's anchor.
    pub(super) anchor: Option<PathBuf>,
    /// The URLs of the nodes that the app queries.
    pub(super) nodes: Vec<String>,
    /// The signing key store. Defaults to a generated trial key.
    pub(super) key: Option<PathBuf>,
    /// The version code. Phones install an update only if it is higher.
    pub(super) release: Option<u32>,
    /// The target ABIs. The default covers nearly all phones.
    pub(super) abis: Vec<String>,
}

impl Order {
    pub(super) fn read(arguments: &[&str]) -> Result<Self> {
        let mut order = Self::default();
        for pair in arguments.chunks(2) {
            let [name, value] = pair else { return Err(format!("`{}` has no value", pair.join(" ")).into()) };
            match *name {
                "--anchor" => order.anchor = Some(existing(value)?),
                "--node" => order.nodes.push(address(value)?),
                "--key" => order.key = Some(existing(value)?),
                "--release" => {
                    order.release = Some(value.parse().map_err(|_| format!("`{value}` is no number of a release"))?)
                }
                "--abi" => order.abis.push((*value).to_owned()),
                _ => return Err(format!("unexpected argument `{name}`").into()),
            }
        }
        if order.anchor.is_some() && order.nodes.is_empty() {
            return Err("`--node URL` is missing: the app would ask nobody".into());
        }
        Ok(order)
    }
}

fn existing(path: &str) -> Result<PathBuf> {
    let path = std::path::absolute(path)?;
    if path.is_file() { Ok(path) } else { Err(format!("there is no file {}", path.display()).into()) }
}

/// Validates a node URL. It must have no path, because requests append their own.
fn address(url: &str) -> Result<String> {
    let url = url.trim_end_matches('/');
    let host = url.strip_prefix("https://").or_else(|| url.strip_prefix("http://"));
    let is_host = |host: &str| {
        !host.is_empty() && host.chars().all(|sign| sign.is_ascii_alphanumeric() || ".-:[]".contains(sign))
    };
    if host.is_some_and(is_host) {
        Ok(url.to_owned())
    } else {
        Err(format!("`{url}` is no address such as https://node.example").into())
    }
}

#[cfg(test)]
mod tests {
    use super::Order;

    fn nodes(arguments: &[&str]) -> Option<Vec<String>> {
        Order::read(arguments).ok().map(|order| order.nodes)
    }

    #[test]
    fn takes_addresses_without_a_path() {
        assert_eq!(nodes(&[]), Some(vec![]));
        assert_eq!(nodes(&["--node", "https://a.example/"]), Some(vec!["https://a.example".into()]));
        let wrong = ["a.example", "ftp://a.example", "https://", "https://a.example/x", "https://a\"b"];
        assert!(wrong.iter().all(|url| nodes(&["--node", url]).is_none()));
    }

    #[test]
    fn refuses_what_would_make_no_app() {
        let manifest = concat!(env!("CARGO_MANIFEST_DIR"), "/Cargo.toml");
        let wrong: [&[&str]; 5] =
            [&["--node"], &["--anchor", "absent"], &["--anchor", manifest], &["--release", "x"], &["--nodes", "x"]];
        assert!(wrong.iter().all(|arguments| Order::read(arguments).is_err()));
        assert!(Order::read(&["--anchor", manifest, "--node", "https://a.example"]).is_ok());
    }
}
