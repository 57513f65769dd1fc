//! `medproof demo`: simulates one year of activity in a region on a new chain, then serves that chain.

use super::{
    CommandContext, lan,
    output::{CommandOutput, OutputMessage, Result},
    progress,
    run::{block_on, ended_early, init_logging, serve_until_stopped},
    run_file::RunningNodeInfo,
};
use base64::{Engine, engine::general_purpose::STANDARD};
use clap::Args;
use medproof_basics::{
    clock::Clock,
    code::Code,
    config::{ApiConfig, Config},
    error::{self, NodeError},
    folder,
};
use medproof_core::encoding::Message;
use medproof_demo::{
    outcomes::outcomes,
    patients,
    pharmacy::sample_trace_code,
    recallable,
    roles::{console_users, staff},
    year::{DemoSize, DemoYearGenerator},
};
use medproof_ledger::node::Node;
use medproof_server::{
    access::StaffRole,
    auth::service::{demo::DemoLogins, token::issuer_in},
    http::{android_app::AndroidApp, pages::StaticPages},
};
use serde_json::{Map, Value, json};
use std::{
    net::{SocketAddr, TcpListener},
    path::PathBuf,
    sync::Arc,
};

/// Simulate one year of activity in a region on a new chain, then run that chain.
#[derive(Debug, Args)]
pub(crate) struct DemoCommand {
    /// The number of lots, with 1,000 packs each. From 100 on, a hospital pharmacy's year replaces 90 of them.
    #[arg(long, default_value_t = DemoSize::FULL.lots)]
    lots: usize,
    /// The number of products.
    #[arg(long, default_value_t = DemoSize::FULL.products)]
    products: usize,
    /// The API's listen address.
    #[arg(long, default_value = "127.0.0.1:7410", value_name = "ADDRESS")]
    listen: SocketAddr,
    /// The consensus listen address.
    #[arg(long, default_value = "127.0.0.1:7411", value_name = "ADDRESS")]
    consensus: SocketAddr,
    /// A folder with pages to serve.
    #[arg(long, value_name = "DIR")]
    web_dir: Option<PathBuf>,
    /// An Android app to offer on the start page.
    #[arg(long, value_name = "APK")]
    android_app: Option<PathBuf>,
    /// Serve phones on the local network with a self-signed certificate, and show the address as a QR code.
    #[arg(long)]
    lan: bool,
    /// Serve the ordinary patient page, without sample packs, and let nobody in without a login.
    #[arg(long)]
    plain: bool,
}

impl DemoCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        RunningNodeInfo::require_stopped(&context.folder)?;
        let listen = with_port(self.listen)?;
        let is_new = !context.folder.path().join(DEMO_FILE).exists();
        let mut config = if is_new { Config::default() } else { Config::load(&context.folder)? };
        (config.api.listen, config.consensus.listen) = (listen, self.consensus);
        config.api.web_dir.clone_from(&self.web_dir);
        config.api.android_app.clone_from(&self.android_app);
        (config.api.tls_certificate, config.api.tls_key) = (None, None);
        let addresses = if self.lan { lan::addresses()? } else { Vec::new() };
        if is_new {
            medproof_demo::create(&context.folder, config.clone())?;
        }
        let certificate = if self.lan { Some(lan::open(&context.folder, &mut config.api, &addresses)?) } else { None };
        let urls = match &addresses[..] {
            [] => vec![format!("http://{listen}")],
            addresses => addresses.iter().map(|address| lan::url(address, listen.port())).collect(),
        };
        // `medproof_demo::create` writes these values to the configuration file, but the first run does not read that
        // file back. Set them in memory too.
        (config.member.number, config.records.window_minutes) = (medproof_demo::HOSPITAL.0, 0);
        init_logging(context, &config);
        block_on(async {
            let node = if is_new {
                medproof_demo::open(context.folder.clone(), config)?
            } else {
                Arc::new(Node::open(context.folder.clone(), config, Clock::wall())?)
            };
            let mut consensus = node.start().await?;
            if is_new {
                let year = tokio::select! {
                    year = self.simulate_year(&node) => year?,
                    ended = consensus.ended() => return Err(ended_early(ended).into()),
                };
                patients::enter(&node, &year)?;
                patients::commit_records(&year).await?;
                write_demo_file(&node, &year)?;
            }
            update_connection_details(&node, &urls)?;
            print_instructions(context, &node, &urls, certificate.as_deref())?;
            let logins = DemoLogins::new(&node, console_users()).filter(|_| !self.plain);
            print_access(context, &node.config().api, logins.is_some());
            serve_until_stopped(context, node, consensus, logins, None, None).await
        })
    }

    async fn simulate_year(&self, node: &Arc<Node>) -> error::Result<DemoYearGenerator> {
        let scale = DemoSize { lots: self.lots, products: self.products };
        let bar = progress::bar(scale.lots as u64);
        let year = DemoYearGenerator::begin(Arc::clone(node), scale).await?;
        year.pass(&|done, all| {
            bar.set_length(all as u64);
            bar.set_position(done as u64);
        })
        .await?;
        bar.finish_and_clear();
        Ok(year)
    }
}

/// Replaces port 0 with a free port, because the address is saved before the node listens.
fn with_port(listen: SocketAddr) -> error::Result<SocketAddr> {
    if listen.port() != 0 {
        return Ok(listen);
    }
    TcpListener::bind(listen)
        .and_then(|free| free.local_addr())
        .map_err(|cause| NodeError::new(Code::NodeHttpListen).with("address", listen).caused_by(cause))
}

/// Writes `demo.json` with access tokens and sample scans.
fn write_demo_file(node: &Node, year: &DemoYearGenerator) -> error::Result<()> {
    let found = outcomes(node, year)?;
    let issuer = issuer_in(node.folder(), node.genesis())?;
    let mut tokens = Map::new();
    for role in StaffRole::ALL {
        let token = issuer.issue(&staff(role), Clock::wall().now(), MAX_TOKEN_HOURS)?;
        tokens.insert(role.name().into(), Value::String(token));
    }
    let demo = json!({
        "nodes": [],
        "chain_id": medproof_basics::keyring::to_hex(&node.genesis().chain_id().0),
        "tokens": tokens,
        "outcomes": found,
        "ward": patients::loose(year),
    });
    save(node, &demo)
}

/// Updates the node's URLs and anchor in `demo.json`, since they can change between runs. Also adds the samples
/// that the files of earlier releases lack.
fn update_connection_details(node: &Node, urls: &[String]) -> error::Result<()> {
    let path = node.folder().path().join(DEMO_FILE);
    let demo: std::result::Result<Map<String, Value>, _> = serde_json::from_slice(&folder::read(&path)?);
    let mut demo = demo.map_err(|cause| NodeError::invalid_file(&path, cause))?;
    let anchor = node.anchors().in_use();
    demo.insert("anchor".into(), json!(STANDARD.encode(anchor.to_bytes())));
    demo.insert("fingerprint".into(), json!(anchor.fingerprint()));
    demo.insert("nodes".into(), json!(urls));
    demo.insert("recallable".into(), json!(recallable::find(node)?));
    demo.insert("trace_code".into(), json!(sample_trace_code(node)?));
    save(node, &Value::Object(demo))
}

fn save(node: &Node, demo: &Value) -> error::Result<()> {
    let path = node.folder().path().join(DEMO_FILE);
    let text = serde_json::to_vec_pretty(demo).map_err(|cause| NodeError::invalid_file(&path, cause))?;
    folder::write_private(&path, &text)
}

/// Prints usage hints and a QR code for phones. `certificate` is the hash of the TLS certificate that they will see.
fn print_instructions(
    context: &CommandContext,
    node: &Node,
    urls: &[String],
    certificate: Option<&str>,
) -> error::Result<()> {
    let Some(url) = urls.first().filter(|_| !context.output.is_json()) else { return Ok(()) };
    let path = node.folder().path().join(DEMO_FILE);
    // Issue a new token at each start, because those in the file expire.
    let token = issuer_in(node.folder(), node.genesis())?.issue(
        &staff(StaffRole::Pharmacist),
        Clock::wall().now(),
        MAX_TOKEN_HOURS,
    )?;
    let message = OutputMessage::new("cli.demo").with("path", path.display()).with("address", url);
    println!("{}", context.output.render(&message.with("console", format!("{url}/console/#token={token}"))));
    if node.config().api.web_dir.is_none() && !StaticPages::have_default() {
        println!("{}", context.output.render(&OutputMessage::new("cli.demo.no-pages")));
    }
    if let Some(certificate) = certificate {
        let code = lan::qr(&lan::invitation(url, node.anchors().in_use().fingerprint(), certificate))?;
        println!("{}\n{code}", context.output.render(&OutputMessage::new("cli.lan").with("address", url)));
    }
    if let Some(app) = AndroidApp::find(&node.config().api)? {
        println!("Android: {url}/{}\nSHA-256: {}", AndroidApp::NAME, app.hash);
    }
    Ok(())
}

/// Prints what visitors can do without a login, and from where.
fn print_access(context: &CommandContext, api: &ApiConfig, has_logins: bool) {
    if context.output.is_json() {
        return;
    }
    let scheme = if api.tls_certificate.is_some() { "https" } else { "http" };
    let host = if api.listen.is_ipv6() { "[::1]" } else { "127.0.0.1" };
    let host = if api.listen.ip().is_unspecified() { "localhost" } else { host };
    let address = format!("{scheme}://{host}:{}", api.listen.port());
    let key = if has_logins && !api.behind_proxy { "note.demo-open" } else { "note.demo-closed" };
    println!("{}", context.output.phrase(key, &[("address", &address)]));
}

const DEMO_FILE: &str = "demo.json";

/// Maximum token lifetime, in hours.
const MAX_TOKEN_HOURS: u8 = 12;

#[cfg(test)]
mod tests {
    use super::with_port;

    #[test]
    fn an_address_without_a_port_gets_one() {
        let ports = ["127.0.0.1:0", "127.0.0.1:7410"]
            .map(|listen| listen.parse().ok().and_then(|listen| with_port(listen).ok()).map(|address| address.port()));
        assert!(ports[0].is_some_and(|port| port != 0));
        assert_eq!(ports[1], Some(7410));
    }
}
