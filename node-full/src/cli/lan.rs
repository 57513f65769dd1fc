//! Access from phones on the local network: a self-signed certificate for this machine's addresses, and a QR code with
//! the URL.
//!
//! Phones warn once about the self-signed certificate, but pages can still use the camera.

use medproof_basics::{
    code::Code,
    config::ApiConfig,
    error::{NodeError, Result},
    folder::{self, DataFolder},
    keyring::to_hex,
};
use qrcode::{QrCode, render::unicode::Dense1x2};
use sha2::{Digest, Sha256};
use std::{
    fmt::Display,
    net::{IpAddr, Ipv4Addr, SocketAddr},
};

/// Exposes the API to the local network with a certificate for `addresses`. Returns the certificate's SHA-256.
pub(super) fn open(folder: &DataFolder, api: &mut ApiConfig, addresses: &[IpAddr]) -> Result<String> {
    let names = addresses.iter().map(ToString::to_string).chain(["localhost".to_owned()]).collect::<Vec<_>>();
    let generated = rcgen::generate_simple_self_signed(names);
    let generated = generated.map_err(|cause| NodeError::new(Code::CliLanCertificate).caused_by(cause))?;
    let (certificate, key) = (folder.path().join("lan.pem"), folder.keys().join("lan.pem"));
    folder::write_public(&certificate, generated.cert.pem().as_bytes())?;
    folder::write_private(&key, generated.signing_key.serialize_pem().as_bytes())?;
    api.listen = SocketAddr::from((Ipv4Addr::UNSPECIFIED, api.listen.port()));
    (api.tls_certificate, api.tls_key) = (Some(certificate), Some(key));
    Ok(to_hex(&Sha256::digest(generated.cert.der())))
}

/// Returns this machine's local network addresses.
pub(super) fn addresses() -> Result<Vec<IpAddr>> {
    let found = if_addrs::get_if_addrs().map_err(|cause| NodeError::new(Code::CliLanNone).caused_by(cause))?;
    let local = found.iter().map(if_addrs::Interface::ip).filter(is_local);
    let mut addresses: Vec<IpAddr> = local.collect();
    addresses.sort_unstable();
    addresses.dedup();
    if addresses.is_empty() {
        return Err(NodeError::new(Code::CliLanNone).with("cause", "no private IPv4 address"));
    }
    Ok(addresses)
}

/// Returns the URL that phones open.
pub(super) fn url(address: &IpAddr, port: u16) -> String {
    format!("https://{address}:{port}")
}

/// Builds the URL for the invitation QR code. Opening it in a browser shows the web pages; opening it in the Android
/// app adds this chain to the app.
pub(super) fn invitation(url: &str, fingerprint: impl Display, certificate: &str) -> String {
    format!("{url}/#network={fingerprint}&certificate={certificate}")
}

/// Renders `url` as a QR code for a terminal with a dark background.
pub(super) fn qr(url: &str) -> Result<String> {
    let code = QrCode::new(url).map_err(|cause| NodeError::new(Code::CliLanCertificate).caused_by(cause))?;
    Ok(code.render::<Dense1x2>().dark_color(Dense1x2::Light).light_color(Dense1x2::Dark).build())
}

/// Returns true for private IPv4 addresses, so that the demo is not advertised publicly.
fn is_local(address: &IpAddr) -> bool {
    matches!(address, IpAddr::V4(address) if address.is_private())
}

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;

    #[test]
    fn only_private_addresses_are_for_phones() {
        let is_local = |text: &str| super::is_local(&text.parse().expect("an address"));
        assert!(is_local("192.168.1.7") && is_local("10.0.0.2") && is_local("172.16.3.4"));
        assert!(!is_local("127.0.0.1") && !is_local("203.0.113.9") && !is_local("169.254.1.1") && !is_local("::1"));
    }

    #[test]
    fn serves_tls_with_the_generated_certificate() {
        let place = tempfile::tempdir().expect("a folder");
        let folder = DataFolder::new(place.path().join("data"));
        folder.create().expect("made");
        let mut api = ApiConfig { listen: SocketAddr::from(([127, 0, 0, 1], 7)), ..ApiConfig::default() };
        let certificate = open(&folder, &mut api, &[IpAddr::from([192, 168, 1, 7])]).expect("opened");
        assert_eq!(api.listen, SocketAddr::from(([0, 0, 0, 0], 7)));
        let key = api.tls_key.expect("a key");
        assert!(folder::read_private(&key).is_ok_and(|pem| pem.starts_with(b"-----BEGIN PRIVATE KEY")));
        let url = url(&IpAddr::from([192, 168, 1, 7]), 7410);
        let invitation = invitation(&url, "0123456789abcdef0123", &certificate);
        let (place, hash) = invitation.split_once("&certificate=").expect("both");
        assert_eq!(place, "https://192.168.1.7:7410/#network=0123456789abcdef0123");
        assert!(hash.len() == 64 && hash.bytes().all(|digit| digit.is_ascii_hexdigit()), "{hash}");
        // The QR code must fit an 80-column terminal.
        let text = qr(&invitation).expect("a code");
        assert!(
            text.lines().count() > 12 && text.lines().all(|line| (26..80).contains(&line.chars().count())),
            "{text}"
        );
    }
}
