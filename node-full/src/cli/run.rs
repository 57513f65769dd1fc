//! `medproof run`: opens the node, joins consensus and serves the API until stopped.

use super::{
    Context,
    control::Control,
    output::{Answer, Result, Told},
    run_file::RunFile,
};
use clap::Args;
use medproof_consensus::{Handle, QUIET, QUIET_ALONE, Role};
use medproof_node::{
    api::{code::Code, fault::Fault},
    http::{
        AppState, Shared,
        server::{Serving, serve},
    },
    ledger::{
        clock::Clock,
        config::{Api, Config},
        genesis_file,
        joining::adopt,
        keyring::{public_key, to_hex},
        node::{Node, peers, validator_key},
        silence,
    },
    service::{dispensing, mirror, network},
};
use medproof_store::{Mark, write_newest};
use serde_json::json;
use std::{
    io::IsTerminal,
    net::{Ipv4Addr, SocketAddr},
    path::PathBuf,
    sync::Arc,
};
use tokio::{
    signal::unix::{Signal, SignalKind, signal},
    task::JoinHandle,
};
use tracing_subscriber::EnvFilter;

/// Run the node until it is interrupted.
#[derive(Debug, Args)]
pub(crate) struct Run {
    /// Read the chain and peers from this file, written by `join`. The node saves a copy.
    #[arg(long, value_name = "FILE")]
    pub(super) network: Option<PathBuf>,
    /// Offset the clock by this many seconds; demonstration chains only.
    #[arg(long, value_name = "SECONDS", default_value_t = 0, allow_negative_numbers = true)]
    pub(super) clock_shift: i32,
}

impl Run {
    pub(crate) fn perform(self, context: &Context) -> Result<Answer> {
        let data = &context.folder;
        RunFile::absent(data)?;
        if let Some(path) = &self.network {
            adopt(data, path)?;
        }
        if !data.genesis().exists() {
            return Err(Fault::new(Code::CliNoNode).with("path", data.path().display()).into());
        }
        if self.clock_shift != 0 && !genesis_file::stored(data)?.demo {
            return Err(Fault::new(Code::CliClockShift).into());
        }
        let (config, clock) = (Config::load(data)?, Clock::shifted(i64::from(self.clock_shift) * 1_000));
        write_log(context, &config);
        block_on(async {
            let node = Arc::new(Node::open(data.clone(), config, clock)?);
            let consensus = node.start().await?;
            serve_until_stopped(context, node, consensus).await
        })
    }
}

/// Runs `work` on a runtime with one thread per core.
pub(super) fn block_on(work: impl Future<Output = Result<Answer>>) -> Result<Answer> {
    let runtime = tokio::runtime::Runtime::new().map_err(|cause| Fault::new(Code::CliRuntime).caused_by(cause))?;
    runtime.block_on(work)
}

/// Serves the API of a started node until a stop signal arrives or consensus ends.
pub(super) async fn serve_until_stopped(context: &Context, node: Arc<Node>, mut consensus: Handle) -> Result<Answer> {
    let app = AppState::new(Arc::clone(&node))?;
    let serving = serve(app.router(), &node.config().api).await?;
    let local = serve_locally(&app, &node.config().api).await?;
    let chores = [
        tokio::spawn(Arc::clone(&app.services).keep()),
        tokio::spawn(Arc::clone(&app.services).keep_commitments()),
        tokio::spawn(dispensing::sync::run(Arc::clone(&app.services))),
        tokio::spawn(Arc::clone(&app.subscriptions).keep()),
        tokio::spawn(Arc::clone(&app.gate).keep()),
        tokio::spawn(Arc::clone(&app.witnesses).keep()),
        tokio::spawn(network::watch(Arc::clone(&node), Arc::clone(&app.witnesses))),
        tokio::spawn(mirror::postgres::keep(Arc::clone(&node))),
        tokio::spawn(mirror::objects::keep(Arc::clone(&node), Arc::clone(&app.witnesses))),
        tokio::spawn(keep_marks(Arc::clone(&node))),
        tokio::spawn(Arc::clone(&app.services).keep_anchors()),
    ];
    let control = Control::listen(Arc::clone(&node));
    // Install the handlers before announcing the process, so that an immediate signal stops it cleanly.
    let told = StopSignals::listen().map_err(|cause| Fault::new(Code::CliRuntime).caused_by(cause))?;
    announce(context, &node, &consensus, (&serving, local.as_ref()))?;
    let ended = tokio::select! {
        ended = consensus.ended() => Err(ended_early(ended)),
        () = told.asked() => Ok(()),
    };
    RunFile::remove(&context.folder);
    serving.stop().await;
    if let Some(local) = local {
        local.stop().await;
    }
    drop(control);
    chores.iter().for_each(JoinHandle::abort);
    let stopped = consensus.stop().await.map_err(silence::of_error);
    ended.and(stopped)?;
    keep_mark(&node);
    Ok(Answer::told(Told::new("cli.run.stopped"), json!({ "height": height(&node) })))
}

/// Starts a plain loopback listener for the CLI if the main API is public or uses TLS, so that the CLI needs no
/// certificate.
async fn serve_locally(app: &Shared, config: &Api) -> Result<Option<Serving>> {
    if config.listen.ip().is_loopback() && config.tls_certificate.is_none() {
        return Ok(None);
    }
    let local = Api { listen: (Ipv4Addr::LOCALHOST, 0).into(), timeouts: config.timeouts, ..Api::default() };
    Ok(Some(serve(app.router(), &local).await?))
}

/// The main listener, and the separate CLI listener if there is one.
type Servings<'a> = (&'a Serving, Option<&'a Serving>);

/// Prints the node's address and writes it to the run file for other commands.
fn announce(context: &Context, node: &Node, consensus: &Handle, (serving, local): Servings<'_>) -> Result<()> {
    let is_tls = node.config().api.tls_certificate.is_some() && node.config().api.tls_key.is_some();
    let api = format!("{}://{}", if is_tls { "https" } else { "http" }, serving.address());
    let local = local.map_or_else(|| api.clone(), |local| format!("http://{}", local.address()));
    let chain_id = to_hex(&node.genesis().chain_id().0);
    let votes_with = match consensus.role() {
        Role::Validator | Role::LostLog(_) => Some(to_hex(&public_key(&validator_key(&context.folder)?.key).0)),
        _ => None,
    };
    let run = RunFile { api, local, p2p: consensus.listen(), pid: std::process::id(), chain_id, votes_with };
    run.write(&context.folder)?;
    if context.output.is_json() {
        println!("{}", json!(run));
    } else {
        println!("{}", context.output.tell(&running(&run.api, serving.address())));
        if !node.is_alone() {
            println!(
                "{}",
                context.output.detail(&Told::new("cli.run.chain").with("fingerprint", node.anchor().fingerprint()))
            );
        }
    }
    Ok(())
}

/// Builds the message with the API's address. Shows only the port for `0.0.0.0`, which a browser cannot open.
fn running(url: &str, address: SocketAddr) -> Told {
    if address.ip().is_unspecified() {
        return Told::new("cli.run.everywhere").with("port", address.port());
    }
    Told::new("cli.run").with("address", url)
}

/// Builds the error for consensus ending unexpectedly.
pub(super) fn ended_early(ended: std::result::Result<(), medproof_consensus::Error>) -> Fault {
    ended.map_or_else(silence::of_error, |()| Fault::new(Code::NodeConsensus).with("cause", "it stopped"))
}

/// Listeners for SIGTERM and SIGINT.
pub(super) struct StopSignals {
    terminate: Signal,
    interrupt: Signal,
}

impl StopSignals {
    pub(super) fn listen() -> std::io::Result<Self> {
        Ok(Self { terminate: signal(SignalKind::terminate())?, interrupt: signal(SignalKind::interrupt())? })
    }

    /// Waits for a stop signal, including one received since `listen`.
    pub(super) async fn asked(mut self) {
        tokio::select! {
            _ = self.terminate.recv() => (),
            _ = self.interrupt.recv() => (),
        }
    }
}

/// Saves the newest header outside the store after each block, so that a rolled-back store is detected.
async fn keep_marks(node: Arc<Node>) {
    let mut tip = node.ledger().tip();
    while tip.changed().await.is_ok() {
        let node = Arc::clone(&node);
        // `keep_mark` logs failed writes.
        let _ = tokio::task::spawn_blocking(move || keep_mark(&node)).await;
    }
}

fn keep_mark(node: &Node) {
    let Some(mark): Option<Mark> = node.view().mark() else { return };
    if let Err(error) = write_newest(&node.folder().newest(), &mark) {
        tracing::error!(%error, "the newest header was not kept");
    }
}

fn height(node: &Node) -> Option<u64> {
    node.view().mark().map(|mark| mark.height.0)
}

/// Sets up logging to standard error, filtered by `MEDPROOF_LOG`.
pub(super) fn write_log(context: &Context, config: &Config) {
    let quiet = if peers(&context.folder, config).is_ok_and(|peers| peers.is_empty()) { QUIET_ALONE } else { QUIET };
    let asked = std::env::var("MEDPROOF_LOG").unwrap_or_else(|_| "info".into());
    // Suppress the engine's spurious warnings at the lower verbosity levels too.
    let filter = match asked.to_ascii_lowercase().as_str() {
        "info" | "warn" => format!("{asked},{quiet}"),
        "error" => format!("{asked},{}", quiet.replace("=warn", "=error")),
        _ => asked,
    };
    let log = tracing_subscriber::fmt().with_env_filter(EnvFilter::new(filter)).with_writer(std::io::stderr);
    let log = log.with_ansi(std::io::stderr().is_terminal());
    if context.output.is_json() {
        log.json().init();
    } else {
        log.init();
    }
}

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::{super::output::Output, running};
    use medproof_node::api::messages::Language;

    #[test]
    fn nobody_is_told_to_open_the_address_that_means_every_address() {
        let told = |address: &str| {
            let told = running(&format!("https://{address}"), address.parse().expect("an address"));
            Output::new(false, Language::English).detail(&told)
        };
        assert_eq!(told("127.0.0.1:7410"), "Its interface is at https://127.0.0.1:7410.");
        for address in ["0.0.0.0:7410", "[::]:7410"] {
            assert_eq!(told(address), "Its interface is on port 7410 of every address of this machine.");
        }
    }
}
