//! Outgoing HTTP requests: TLS or loopback only, and no redirects.

use crate::{
    error::{NodeError, Result},
    folder,
};
use rustls::crypto::CryptoProvider;
use std::{net::IpAddr, path::Path, sync::Arc, time::Duration};
use ureq::{
    Agent, Body, Proxy, RequestExt, SendBody,
    http::{Request, Response, Uri},
    middleware::MiddlewareNext,
    tls::{Certificate, PemItem, RootCerts, TlsConfig, parse_pem},
};
use url::{Host, Url};

/// Builds an HTTP client that follows no redirects and requests only [safe](is_safe) URLs. It uses the proxy set in the
/// environment, except for loopback hosts. `authorities` is a PEM file with CA certificates. Without it, the system's
/// certificates are used.
pub fn agent(authorities: Option<&Path>, timeout: Duration) -> Result<Agent> {
    agent_with_proxy(authorities, timeout, Proxy::try_from_env())
}

fn agent_with_proxy(authorities: Option<&Path>, timeout: Duration, proxy: Option<Proxy>) -> Result<Agent> {
    let tls = TlsConfig::builder()
        .root_certs(RootCerts::Specific(Arc::new(certificates(authorities)?)))
        .unversioned_rustls_crypto_provider(crypto_provider());
    let agent = Agent::config_builder().tls_config(tls.build()).timeout_global(Some(timeout)).max_redirects(0);
    Ok(agent.proxy(proxy).middleware(check_and_route).build().into())
}

/// Returns the cryptography for all of the node's TLS clients and servers.
#[expect(deprecated, reason = "ring has no post-quantum key exchange, but the consensus engine links it anyway")]
pub fn crypto_provider() -> Arc<CryptoProvider> {
    Arc::new(rustls::crypto::ring::default_provider())
}

/// Rejects unsafe URLs before connecting, and sends loopback requests without the proxy. A proxy would be able to read
/// those requests, and would forward them to its own machine instead of this one.
fn check_and_route(
    request: Request<SendBody<'_>>,
    next: MiddlewareNext<'_>,
) -> std::result::Result<Response<Body>, ureq::Error> {
    let host = request.uri().host().unwrap_or_default().to_owned();
    if !is_safe(&request.uri().to_string()) {
        return Err(ureq::Error::RequireHttpsOnly(host));
    }
    if !is_loopback(&host) {
        return next.handle(request);
    }
    let direct = request.middleware_config().ok_or(ureq::Error::RequireHttpsOnly(host))?.proxy(None);
    next.handle(direct.build())
}

/// Loads the CA certificates in the PEM file `authorities`, or the system's if there is none.
pub fn certificates(authorities: Option<&Path>) -> Result<Vec<Certificate<'static>>> {
    let Some(path) = authorities else { return Ok(system_certificates()) };
    let file = folder::read(path)?;
    let certificates = parse_pem(&file).filter_map(|item| match item {
        Ok(PemItem::Certificate(certificate)) => Some(certificate),
        _ => None,
    });
    Ok(certificates.collect())
}

/// Loads the system's CA certificates, or those named by `SSL_CERT_FILE` and `SSL_CERT_DIR` if these are set.
fn system_certificates() -> Vec<Certificate<'static>> {
    let loaded = rustls_native_certs::load_native_certs();
    for error in &loaded.errors {
        tracing::warn!(%error, "could not load some CA certificates");
    }
    loaded.certs.iter().map(|der| Certificate::from_der(der).to_owned()).collect()
}

/// Reads a password or secret key from an owner-only file.
pub fn secret(path: &Path) -> Result<String> {
    let text = String::from_utf8(folder::read_private(path)?).map_err(|cause| NodeError::invalid_file(path, cause))?;
    Ok(text.trim_start_matches('\u{feff}').trim_end_matches(['\r', '\n']).to_owned())
}

/// Returns true for HTTPS URLs, and for HTTP URLs with a loopback host.
pub fn is_safe(url: &str) -> bool {
    safe_uri(url).is_some()
}

/// Parses a URL with the HTTP client's parser. Returns `None` unless the URL is [safe](is_safe).
///
/// That parser is lenient, and some of these URLs are also opened by browsers. A URL is therefore accepted only if the
/// WHATWG parser, which browsers use, finds the same scheme, host and port.
pub fn safe_uri(address: &str) -> Option<Uri> {
    let (url, uri) = (Url::parse(address).ok()?, address.parse::<Uri>().ok()?);
    let (authority, host) = (uri.authority()?, uri.host()?);
    let (is_protected, default_port) = match url.scheme() {
        "https" => (true, 443),
        "http" => (is_loopback(host) && !authority.as_str().contains('@'), 80),
        _ => return None,
    };
    let is_same_host = match url.host()? {
        Host::Domain(name) => name.eq_ignore_ascii_case(host),
        Host::Ipv4(ip) => ip_address(host) == Some(ip.into()),
        Host::Ipv6(ip) => ip_address(host) == Some(ip.into()),
    };
    let is_same_port = url.port_or_known_default() == Some(uri.port_u16().unwrap_or(default_port));
    (is_protected && is_same_host && is_same_port && uri.scheme_str() == Some(url.scheme())).then_some(uri)
}

/// Returns true for `localhost` and for loopback IP addresses, with or without brackets.
pub fn is_loopback(host: &str) -> bool {
    host.eq_ignore_ascii_case("localhost") || ip_address(host).is_some_and(|ip| ip.is_loopback())
}

fn ip_address(host: &str) -> Option<IpAddr> {
    host.strip_prefix('[').and_then(|rest| rest.strip_suffix(']')).unwrap_or(host).parse().ok()
}

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;
    use std::{
        io::{BufRead, BufReader, Write},
        net::{SocketAddr, TcpListener},
        sync::mpsc::{Receiver, channel},
        thread,
    };

    const TIMEOUT: Duration = Duration::from_secs(120);

    /// Starts a server that answers one request with `status`. The channel gets the request line.
    fn server(status: u16) -> (SocketAddr, Receiver<String>) {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
        let (address, (sender, requests)) = (listener.local_addr().expect("an address"), channel());
        thread::spawn(move || {
            let (mut stream, _) = listener.accept().expect("a connection");
            let lines = BufReader::new(&stream).lines().map_while(std::result::Result::ok);
            let head: Vec<_> = lines.take_while(|line| !line.is_empty()).collect();
            sender.send(head.into_iter().next().unwrap_or_default()).expect("sent");
            write!(stream, "HTTP/1.1 {status} Test\r\ncontent-length: 0\r\n\r\n").expect("written");
        });
        (address, requests)
    }

    /// Builds a client whose proxy is a test server that refuses to forward.
    fn proxied() -> (Agent, Receiver<String>) {
        let (address, requests) = server(403);
        let proxy = Proxy::new(&format!("http://{address}")).expect("a proxy");
        (agent_with_proxy(None, TIMEOUT, Some(proxy)).expect("a client"), requests)
    }

    #[test]
    fn a_configured_ca_file_overrides_ssl_cert_file_which_overrides_the_system() {
        const CONFIGURED: &str = "MEDPROOF_TEST_CONFIGURED_CA";
        if let Some(configured) = std::env::var_os(CONFIGURED) {
            let load = |path: Option<&Path>| -> Vec<Vec<u8>> {
                certificates(path).expect("certificates").iter().map(|found| found.der().to_vec()).collect()
            };
            let from_env = std::env::var_os("SSL_CERT_FILE").expect("a path");
            let (default, configured) = (load(None), load(Some(configured.as_ref())));
            assert_eq!(default, load(Some(from_env.as_ref())));
            assert_eq!((default.len(), configured.len()), (1, 1));
            assert_ne!(default, configured);
            return;
        }
        // Run this test again in a child process, because setting environment variables here would affect other tests.
        let folder = tempfile::tempdir().expect("a folder");
        let mut child = std::process::Command::new(std::env::current_exe().expect("the test program"));
        for variable in ["SSL_CERT_FILE", CONFIGURED] {
            let ca = rcgen::generate_simple_self_signed(["ca.example".to_owned()]).expect("a certificate");
            std::fs::write(folder.path().join(variable), ca.cert.pem()).expect("written");
            child.env(variable, folder.path().join(variable));
        }
        let output = child.env_remove("SSL_CERT_DIR").arg("a_configured_ca_file_overrides").output().expect("output");
        assert!(String::from_utf8_lossy(&output.stdout).contains("ok. 1 passed"), "{output:?}");
    }

    #[test]
    fn accepts_https_and_loopback_urls() {
        for address in [
            "https://erp.example",
            "HTTPS://ERP.example:8443/hook?a=b@c",
            "https://user:password@witness.example/",
            "https://[2001:DB8:0::1]/",
            "http://localhost",
            "http://LOCALHOST:80/@other.example",
            "http://127.0.0.1:7410/",
            "http://127.0.0.2/",
            "http://[::1]:7410/",
        ] {
            assert!(is_safe(address), "{address}");
        }
    }

    #[test]
    fn refuses_other_and_ambiguous_urls() {
        for address in [
            "http://other.example/",
            "http://localhost:80@other.example",
            "http://127.0.0.1:@other.example/",
            "http://[::1]:80@other.example/",
            "http://other.example@localhost:80/",
            "http://localhost:80\\@other.example/",
            "http://other.example#@localhost:80/",
            "http://localhost:80.other.example/",
            "http://localhost.other.example:80/",
            "http://127.0.0.1.other.example/",
            "http://local\thost:80/",
            "http://%6cocalhost:80/",
            "http://localhost:99999/",
            "http://127.1:80/",
            "http://0.0.0.0:80/",
            "https://0x7f.1/",
            "https://erp.example\\@other.example/",
            "https:erp.example",
            "https:///erp.example",
            "https://",
            " https://erp.example",
            "ftp://localhost:21/",
            "localhost:80",
            "",
        ] {
            assert!(!is_safe(address), "{address}");
        }
    }

    #[test]
    fn loopback_calls_bypass_the_proxy() {
        let (agent, proxy_requests) = proxied();
        for host in ["127.0.0.1", "localhost"] {
            let (address, requests) = server(204);
            // The witness and S3 clients change settings per request. Check that doing so does not re-enable the proxy.
            let request = agent.get(format!("http://{host}:{}/a", address.port())).config().http_status_as_error(false);
            assert_eq!(request.build().call().expect("an answer").status(), 204);
            assert_eq!(requests.try_recv().as_deref(), Ok("GET /a HTTP/1.1"));
        }
        assert!(proxy_requests.try_recv().is_err());
    }

    #[test]
    fn unsafe_calls_are_not_sent_and_others_use_the_proxy() {
        let (agent, proxy_requests) = proxied();
        let refused = agent.get("http://localhost:80@other.invalid/").call();
        assert!(matches!(refused, Err(ureq::Error::RequireHttpsOnly(_))), "{refused:?}");
        assert!(proxy_requests.try_recv().is_err());
        assert!(agent.get("https://other.invalid/").call().is_err());
        assert_eq!(proxy_requests.try_recv().as_deref(), Ok("CONNECT other.invalid:443 HTTP/1.1"));
    }
}
