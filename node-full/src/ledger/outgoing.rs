//! Calls to other servers: over TLS, or on this machine, and no further than to the server that was named.

use crate::{
    api::fault::{Fault, Result},
    ledger::folder,
};
use std::{
    path::{Path, PathBuf},
    sync::Arc,
    time::Duration,
};
use ureq::{
    Agent,
    tls::{Certificate, PemItem, RootCerts, TlsConfig, parse_pem},
};

/// Who calls, and waits so long for an answer. `authorities` is a PEM file with those who vouch for the server; without it
/// whoever the machine trusts does.
pub(crate) fn agent(authorities: Option<&Path>, patience: Duration) -> Result<Agent> {
    let tls = TlsConfig::builder()
        .root_certs(RootCerts::Specific(Arc::new(certificates(authorities)?)))
        .unversioned_rustls_crypto_provider(Arc::new(rustls::crypto::ring::default_provider()));
    let agent = Agent::config_builder().tls_config(tls.build()).timeout_global(Some(patience)).max_redirects(0);
    Ok(agent.build().into())
}

pub(super) fn certificates(authorities: Option<&Path>) -> Result<Vec<Certificate<'static>>> {
    let known = || MACHINES.iter().map(PathBuf::from).find(|path| path.exists());
    let Some(path) = authorities.map(Path::to_owned).or_else(known) else { return Ok(Vec::new()) };
    let file = folder::read(&path)?;
    let certificates = parse_pem(&file).filter_map(|item| match item {
        Ok(PemItem::Certificate(certificate)) => Some(certificate),
        _ => None,
    });
    Ok(certificates.collect())
}

/// The password or secret key in a file that only its owner may read.
pub(super) fn secret(path: &Path) -> Result<String> {
    let text = String::from_utf8(folder::read_private(path)?).map_err(|cause| Fault::contents(path, cause))?;
    Ok(text.trim_start_matches('\u{feff}').trim_end_matches(['\r', '\n']).to_owned())
}

/// Whether nobody on the way reads what is sent there.
pub(crate) fn is_safe(address: &str) -> bool {
    let is_here =
        ["http://127.0.0.1:", "http://localhost:", "http://[::1]:"].iter().any(|here| address.starts_with(here));
    address.starts_with("https://") || is_here
}

/// Where machines keep the authorities that they trust: Debian and Alpine, Red Hat, SUSE.
const MACHINES: [&str; 3] =
    ["/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem"];
