//! SIGHUP, and warnings about the TLS certificate.

use super::Hospital;
use crate::{cli_fixture::RunningNode, testnet::wait_until};
use medproof_basics::{clock::Clock, folder};
use rustix::process::{Pid, Signal, kill_process};
use rustls::pki_types::CertificateDer;
use std::{fs, net::TcpStream, sync::Arc, time::Duration};

#[test]
fn sighup_does_not_stop_a_node_without_tls() {
    let hospital = Hospital::new();
    let node = hospital.run();
    hang_up(&node);
    hospital.stock();
    node.stop();
}

#[test]
fn sighup_loads_a_good_pair_and_keeps_the_old_one_otherwise() {
    let hospital = Hospital::new();
    let old = install(&hospital, 5);
    assert!(hospital.output("doctor").contains("! certificate: The TLS certificate needs renewal"));
    let node = hospital.run();
    hospital.assert_warns("node.certificate.expiry", 0);
    let other_key = rcgen::KeyPair::generate().unwrap().serialize_pem();
    let faults: [&dyn Fn(); 4] = [
        &|| fs::write(hospital.file("key.pem"), &other_key).unwrap(),
        &|| fs::write(hospital.file("chain.pem"), "").unwrap(),
        &|| fs::remove_file(hospital.file("key.pem")).unwrap(),
        &|| drop(install(&hospital, -1)),
    ];
    for (before, fault) in faults.into_iter().enumerate() {
        install(&hospital, 80);
        fault();
        hang_up(&node);
        wait_until("the node refuses", || hospital.log().matches("the old certificate stays").count() > before);
        assert!(serves(&hospital, &old));
    }
    hospital.assert_warns("node.certificate.reload", 0);

    let new = install(&hospital, 80);
    hospital.assert_warns("node.certificate.expiry", 0);
    hang_up(&node);
    hospital.wait_until_clear("node.certificate");
    assert!(serves(&hospital, &new) && !serves(&hospital, &old));
    node.stop();
}

#[test]
fn an_expired_or_unusable_certificate_is_a_failure() {
    let hospital = Hospital::new();
    install(&hospital, -1);
    let node = hospital.run();
    hospital.assert_warns("node.certificate.expiry", 1);
    node.stop();
    fs::write(hospital.file("chain.pem"), "").unwrap();
    assert!(hospital.output("doctor").contains("- certificate:"));
}

/// Configures a new certificate of 90 days, of which `days_left` are left.
pub(super) fn install(hospital: &Hospital, days_left: i64) -> CertificateDer<'static> {
    let day = |days: i64| {
        let ms = Clock::wall().now().0.saturating_add_signed(days * 86_400_000);
        rcgen::date_time_ymd(1970, 1, 1) + Duration::from_millis(ms)
    };
    let mut params = rcgen::CertificateParams::new(["localhost".into()]).unwrap();
    (params.not_before, params.not_after) = (day(days_left - 90), day(days_left));
    let key = rcgen::KeyPair::generate().unwrap();
    let certificate = params.self_signed(&key).unwrap();
    let (chain_path, key_path) = (hospital.file("chain.pem"), hospital.file("key.pem"));
    fs::write(&chain_path, certificate.pem()).unwrap();
    folder::write_private(&key_path, key.serialize_pem().as_bytes()).unwrap();
    hospital.configure(&format!("tls_certificate = '{}'\ntls_key = '{}'", chain_path.display(), key_path.display()));
    certificate.der().clone()
}

/// Returns true if a client that trusts only `certificate` completes a handshake.
fn serves(hospital: &Hospital, certificate: &CertificateDer<'static>) -> bool {
    let mut roots = rustls::RootCertStore::empty();
    roots.add(certificate.clone()).unwrap();
    let config = rustls::ClientConfig::builder_with_provider(medproof_basics::http_client::crypto_provider());
    let config = config.with_safe_default_protocol_versions().unwrap().with_root_certificates(roots);
    let name = "localhost".try_into().unwrap();
    let mut client = rustls::ClientConnection::new(Arc::new(config.with_no_client_auth()), name).unwrap();
    let address = hospital.running().unwrap()["api"].as_str().unwrap().replace("https://", "");
    client.complete_io(&mut TcpStream::connect(address).unwrap()).is_ok()
}

fn hang_up(node: &RunningNode) {
    kill_process(Pid::from_child(&node.0), Signal::HUP).unwrap();
}
