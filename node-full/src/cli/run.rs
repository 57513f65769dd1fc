//! `medproof run`: opens the node, takes part in consensus, serves, until told to stop.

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
    /// Take the chain and the peers from this file, which `join` wrote. The node keeps a copy.
    #[arg(long, value_name = "FILE")]
    pub(super) network: Option<PathBuf>,
    /// Run with a clock that is wrong by this many seconds; on demonstration chains only.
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

/// Runs `work` with as many threads as the machine has cores.
pub(super) fn block_on(work: impl Future<Output = Result<Answer>>) -> Result<Answer> {
    let runtime = tokio::runtime::Runtime::new().map_err(|cause| Fault::new(Code::CliRuntime).caused_by(cause))?;
    runtime.block_on(work)
}

/// Serves a node that takes part in consensus, until somebody stops it or consensus ends.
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
    // Before others learn of the process: who stops it at once must not kill it.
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

/// Serves commands on this machine, where the interface itself is for others: they need not know its certificate.
async fn serve_locally(app: &Shared, config: &Api) -> Result<Option<Serving>> {
    if config.listen.ip().is_loopback() && config.tls_certificate.is_none() {
        return Ok(None);
    }
    let local = Api { listen: (Ipv4Addr::LOCALHOST, 0).into(), timeouts: config.timeouts, ..Api::default() };
    Ok(Some(serve(app.router(), &local).await?))
}

/// The interface, and the one for commands on this machine if that is another.
type Servings<'a> = (&'a Serving, Option<&'a Serving>);

/// Says where the node listens: to people, and to other commands.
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

/// Where people find the interface at `url`. They cannot open `0.0.0.0`, which means every address.
fn running(url: &str, address: SocketAddr) -> Told {
    if address.ip().is_unspecified() {
        return Told::new("cli.run.everywhere").with("port", address.port());
    }
    Told::new("cli.run").with("address", url)
}

/// Why consensus ended before anybody asked it to.
pub(super) fn ended_early(ended: std::result::Result<(), medproof_consensus::Error>) -> Fault {
    ended.map_or_else(silence::of_error, |()| Fault::new(Code::NodeConsensus).with("cause", "it stopped"))
}

/// How the system or a person asks the program to stop.
pub(super) struct StopSignals {
    terminate: Signal,
    interrupt: Signal,
}

impl StopSignals {
    pub(super) fn listen() -> std::io::Result<Self> {
        Ok(Self { terminate: signal(SignalKind::terminate())?, interrupt: signal(SignalKind::interrupt())? })
    }

    /// Returns when somebody asked, since `listen`.
    pub(super) async fn asked(mut self) {
        tokio::select! {
            _ = self.terminate.recv() => (),
            _ = self.interrupt.recv() => (),
        }
    }
}

/// Keeps the newest header apart from the store after each block, so that an older store is noticed.
async fn keep_marks(node: Arc<Node>) {
    let mut tip = node.ledger().tip();
    while tip.changed().await.is_ok() {
        let node = Arc::clone(&node);
        // A write that failed is in the log.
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

/// The log on standard error: `MEDPROOF_LOG` is its filter.
pub(super) fn write_log(context: &Context, config: &Config) {
    let quiet = if peers(&context.folder, config).is_ok_and(|peers| peers.is_empty()) { QUIET_ALONE } else { QUIET };
    let asked = std::env::var("MEDPROOF_LOG").unwrap_or_else(|_| "info".into());
    // Somebody who asks for fewer lines must not get the engine's false alarms in return.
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
