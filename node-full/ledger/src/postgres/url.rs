//! Connection strings as libpq reads them: a URL, or `key=value` pairs.

use medproof_basics::{
    error::{NodeError, Result},
    http_client,
};
use percent_encoding::percent_decode_str;
use std::{net::IpAddr, path::PathBuf};
use tokio_postgres::{
    Config,
    config::{Host, SslMode},
};

/// A parsed connection string.
pub(super) struct DatabaseUrl {
    /// The driver's settings. They require TLS, unless the server is on this machine or the URL says `sslmode=disable`.
    pub(super) config: Config,
    /// The file that `sslrootcert` names.
    pub(super) authorities: Option<PathBuf>,
}

impl DatabaseUrl {
    /// Translates the parameters that the driver does not know, and lets it parse the rest.
    pub(super) fn parse(text: &str) -> Result<Self> {
        let is_url = ["postgres://", "postgresql://"].iter().any(|scheme| text.starts_with(scheme));
        let (start, parameters) = if is_url { split_url(text) } else { ("", split_pairs(text)) };
        let (mut rest, mut root_certificate) = (Vec::new(), None);
        for parameter in parameters {
            let (key, value) = parameter.split_once('=').unwrap_or_default();
            let value = if is_url { percent_decode_str(value).decode_utf8_lossy().into() } else { unquote(value) };
            match (key.trim(), value.as_str()) {
                ("sslrootcert", _) => root_certificate = Some(value).filter(|path| !path.is_empty()),
                // The node always verifies the certificate and the host name.
                ("sslmode", "verify-full" | "verify-ca") => rest.push("sslmode=require"),
                ("target_session_attrs", "primary") => rest.push("target_session_attrs=read-write"),
                ("target_session_attrs", "standby") => rest.push("target_session_attrs=read-only"),
                ("gssencmode", "disable" | "prefer") => {}
                _ => rest.push(parameter),
            }
        }
        let text = format!("{start}{}", rest.join(if is_url { "&" } else { " " }));
        let mut config = text.parse::<Config>().map_err(NodeError::postgres)?;
        if config.get_ssl_mode() == SslMode::Prefer {
            let is_plain = is_local(&config) && root_certificate.is_none();
            config.ssl_mode(if is_plain { SslMode::Disable } else { SslMode::Require });
        }
        Ok(Self { config, authorities: root_certificate.filter(|path| path != "system").map(PathBuf::from) })
    }
}

/// Splits a URL after its `?`. The password may contain one too.
fn split_url(url: &str) -> (&str, Vec<&str>) {
    let after_user = url.split_once('@').map_or(url, |(_, rest)| rest);
    let query = after_user.split_once('?').map_or("", |(_, query)| query);
    (url.strip_suffix(query).unwrap_or(url), query.split_terminator('&').collect())
}

/// Splits `key = 'value'` pairs at the white space that ends a value.
fn split_pairs(text: &str) -> Vec<&str> {
    let (mut has_key, mut has_value, mut is_quoted, mut is_escaped) = (false, false, false, false);
    let ends_pair = |character: char| {
        match character {
            _ if is_escaped => is_escaped = false,
            _ if !has_key => has_key = character == '=',
            '\\' => (has_value, is_escaped) = (true, true),
            '\'' if is_quoted || !has_value => (has_value, is_quoted) = (true, !is_quoted),
            _ if !character.is_whitespace() => has_value = true,
            _ if has_value && !is_quoted => {
                (has_key, has_value) = (false, false);
                return true;
            }
            _ => {}
        }
        false
    };
    text.split(ends_pair).collect()
}

fn unquote(value: &str) -> String {
    let value = value.trim_start();
    let mut characters = value.strip_prefix('\'').and_then(|rest| rest.strip_suffix('\'')).unwrap_or(value).chars();
    std::iter::from_fn(|| characters.next().and_then(|next| if next == '\\' { characters.next() } else { Some(next) }))
        .collect()
}

fn is_local(config: &Config) -> bool {
    let is_local = |host: &Host| match host {
        Host::Tcp(name) => http_client::is_loopback(name),
        Host::Unix(_) => true,
    };
    config.get_hosts().iter().all(is_local) && config.get_hostaddrs().iter().all(IpAddr::is_loopback)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn remote_hosts_require_tls_unless_the_url_disables_it() {
        for (url, mode) in [
            ("postgresql://u@db.example/d", SslMode::Require),
            ("postgresql://u@localhost,db.example/d?sslmode=prefer", SslMode::Require),
            ("postgresql://localhost:5432@db.example/d", SslMode::Require),
            ("postgresql://u@localhost/d?host=db.example", SslMode::Require),
            ("host=localhost hostaddr=192.0.2.1", SslMode::Require),
            ("postgres://u@localhost/d?sslmode=verify-full", SslMode::Require),
            ("postgresql://u@db.example/d?sslmode=disable", SslMode::Disable),
            ("postgresql://u@[::1]/d", SslMode::Disable),
            ("host=/run/postgresql", SslMode::Disable),
        ] {
            assert_eq!(DatabaseUrl::parse(url).map(|url| url.config.get_ssl_mode()), Ok(mode), "{url}");
        }
    }
}
