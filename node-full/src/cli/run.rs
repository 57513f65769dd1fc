//! `medproof run`: opens the node, joins consensus and serves the API until stopped.

use super::{
    CommandContext, clock_wait,
    control::{BackupControl, ControlListener},
    output::{CommandError, CommandOutput, OutputMessage, Result},
    run_file::RunningNodeInfo,
};
use clap::Args;
use medproof_basics::{
    clock::{Clock, format_second},
    code::Code,
    config::{ApiConfig, Config},
    error::NodeError,
    keyring::{public_key, to_hex},
    log_queue::{self, LogWriter},
};
use medproof_consensus::{ConsensusHandle, QUIET, QUIET_ALONE, VotingRole};
use medproof_ledger::{
    consensus_errors, genesis_file,
    joining::adopt,
    node::{Node, peers, validator_key},
};
use medproof_recovery::BackupService;
use medproof_server::{
    auth::service::{demo::DemoLogins, setup},
    dispensing::service as dispensing,
    http::{
        AppState,
        server::{RunningServer, serve, serve_with},
    },
    replication,
    status::service::{clock_guard, network, warnings},
    tls::TlsCertificate,
};
use medproof_store::{HeaderRef, write_newest};
use serde_json::json;
use std::{
    io::IsTerminal,
    net::{Ipv4Addr, SocketAddr},
    ops::ControlFlow,
    path::PathBuf,
    sync::Arc,
};
use tokio::{
    signal::unix::{Signal, SignalKind, signal},
    task::JoinHandle,
};
use tracing_subscriber::EnvFilter;

/// Run the node until it is interrupted.
#[derive(Debug, Default, Args)]
pub(crate) struct RunArgs {
    /// Read the chain and peers from this file, written by `join`. The node saves a copy.
    #[arg(long, value_name = "FILE")]
    pub(super) network: Option<PathBuf>,
    /// Offset the clock by this many seconds; demonstration chains only.
    #[arg(long, value_name = "SECONDS", default_value_t = 0, allow_negative_numbers = true)]
    pub(super) clock_shift: i32,
}

impl RunArgs {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let data = &context.folder;
        RunningNodeInfo::require_stopped(data)?;
        if let Some(path) = &self.network {
            adopt(data, path)?;
        }
        super::recover::require_node(data)?;
        let is_demo = genesis_file::stored(data)?.demo;
        if self.clock_shift != 0 && !is_demo {
            return Err(NodeError::new(Code::CliClockShift).into());
        }
        let config = Config::load(data)?;
        let clock = if is_demo { Clock::shifted(i64::from(self.clock_shift) * 1_000) } else { Clock::guarded() };
        init_logging(context, &config);
        block_on(async {
            // Opening a large ledger takes a while, and SIGHUP must not end the process meanwhile.
            let _hangups = signal(SignalKind::hangup()).map_err(runtime_error)?;
            let node = Arc::new(Node::open(data.clone(), config, clock)?);
            let ControlFlow::Continue(signals) = clock_wait::until_trusted(context, &node).await? else {
                return Ok(stopped_output(&node));
            };
            let backup = BackupService::open(Arc::clone(&node))?;
            let served = async {
                backup.resume()?;
                let consensus = node.start().await?;
                serve_until_stopped(context, node, consensus, None, Some(&backup), signals).await
            };
            let served = served.await;
            backup.stop();
            // A failure of the backup also ends consensus, whose error would hide the cause.
            backup.failure().map_or(served, |failure| Err(failure.into()))
        })
        .inspect_err(|failure| prevent_restart_if_replaced(context, failure))
    }
}

/// Ends a replaced node with the unit's `RestartPreventExitStatus`. Outside systemd, the exit code stays 1.
fn prevent_restart_if_replaced(context: &CommandContext, failure: &CommandError) {
    const EX_CONFIG: i32 = 78;
    let is_replaced = matches!(failure, CommandError::Local(error) if error.code() == Code::NodeBackupReplaced);
    if is_replaced && std::env::var_os("INVOCATION_ID").is_some() {
        let _ = context.output.fail(failure);
        std::process::exit(EX_CONFIG);
    }
}

/// Runs `work` on a runtime with one thread per core.
pub(super) fn block_on(work: impl Future<Output = Result<CommandOutput>>) -> Result<CommandOutput> {
    // The allocator keeps megabytes for each thread until it ends. Idle threads get work in turn, so with Tokio's default
    // of ten seconds a busy node would keep all threads of its busiest moment.
    const IDLE_THREAD_TIMEOUT: std::time::Duration = std::time::Duration::from_millis(20);
    let mut builder = tokio::runtime::Builder::new_multi_thread();
    let runtime = builder.enable_all().thread_keep_alive(IDLE_THREAD_TIMEOUT).build().map_err(runtime_error)?;
    let result = runtime.block_on(work);
    drop(runtime);
    if !log_queue::flush() {
        // Printing the result would block too, and the service manager would never restart the node.
        std::process::exit(result.map_or(1, |output| output.exit.into()));
    }
    result
}

pub(super) fn runtime_error(cause: std::io::Error) -> NodeError {
    NodeError::new(Code::CliRuntime).caused_by(cause)
}

/// Serves the API of a started node until a stop signal arrives or consensus ends.
pub(super) async fn serve_until_stopped(
    context: &CommandContext,
    node: Arc<Node>,
    mut consensus: ConsensusHandle,
    demo: Option<DemoLogins>,
    backup: Option<&Arc<BackupService>>,
    signals: Option<StopSignals>,
) -> Result<CommandOutput> {
    let is_demo = demo.is_some();
    let (app, router) = AppState::with_router(Arc::clone(&node), demo)?;
    let hangups = signal(SignalKind::hangup()).map_err(runtime_error)?;
    let certificate = TlsCertificate::load(&node.config().api)?;
    let router = if let Some(certificate) = &certificate { certificate.attach(router) } else { router };
    let serving = serve_with(router.clone(), &node.config().api, certificate.as_ref())?;
    let local = match local_listener(&node.config().api) {
        Some(config) => Some(serve(router, &config).await?),
        None => None,
    };
    let peer_reload =
        network::reload_peers(Arc::clone(&node)).map_err(|cause| NodeError::new(Code::CliRuntime).caused_by(cause))?;
    let mut background_tasks = spawn_background_tasks(&app, hangups, certificate);
    background_tasks.push(tokio::spawn(peer_reload));
    let audit = Arc::clone(&app.services.audit);
    let control =
        ControlListener::listen(Arc::clone(&node), backup.cloned().map(|service| BackupControl { service, audit }));
    // Install the signal handlers before writing the run file, so that a signal sent right afterwards still stops the
    // node cleanly.
    let listen = if is_demo { StopSignals::listen_in_foreground } else { StopSignals::listen };
    let signals = signals.map_or_else(listen, Ok).map_err(runtime_error)?;
    let setup_link = if is_demo { None } else { setup::open(&app, &browser_url(&node, serving.address()))? };
    announce(context, &node, &consensus, (&serving, local.as_ref()))?;
    if !is_demo && !app.pages.has_console() {
        tracing::info!("{}", context.output.phrase("note.no-console", &[]));
    }
    if let Some(link) = setup_link {
        announce_setup(context, &link);
    }
    let ended = tokio::select! {
        ended = consensus.ended() => Err(ended_early(ended)),
        Some(failure) = async { Some(backup?.supervise().await) } => Err(failure),
        () = signals.recv() => Ok(()),
    };
    if let Some(backup) = backup {
        backup.begin_shutdown();
    }
    RunningNodeInfo::remove(&context.folder);
    setup::remove_link(&app);
    serving.stop().await;
    if let Some(local) = local {
        local.stop().await;
    }
    drop(control);
    background_tasks.iter().for_each(JoinHandle::abort);
    let stopped = consensus.stop().await.map_err(consensus_errors::from_error);
    // A task in a blocking section runs on until its next wait, and would panic if the runtime's timer were gone by then.
    for task in background_tasks {
        let _ = task.await;
    }
    // Later errors only say that the store has stopped.
    node.ledger().store().failure().map_or_else(|| ended.and(stopped), |cause| Err(cause.clone().into()))?;
    save_mark(&node);
    node.ledger().store().checkpoint().map_err(NodeError::from)?;
    Ok(stopped_output(&node))
}

fn stopped_output(node: &Node) -> CommandOutput {
    CommandOutput::message(OutputMessage::new("cli.run.stopped"), json!({ "height": height(node) }))
}

fn spawn_background_tasks(app: &AppState, hangups: Signal, certificate: Option<TlsCertificate>) -> Vec<JoinHandle<()>> {
    let node = &app.services.node;
    vec![
        tokio::spawn(Arc::clone(&app.services).run_maintenance()),
        tokio::spawn(Arc::clone(&app.services).run_record_commitments()),
        tokio::spawn(dispensing::sync::run(Arc::clone(&app.services))),
        tokio::spawn(Arc::clone(&app.services).run_suspect_reports()),
        tokio::spawn(Arc::clone(&app.services).run_contract_alerts()),
        tokio::spawn(Arc::clone(&app.services).run_node_contracts()),
        tokio::spawn(Arc::clone(&app.services).run_recall_notices()),
        tokio::spawn(medproof_server::trade::service::run_document_exchange(Arc::clone(&app.services))),
        tokio::spawn(clock_guard::watch(Arc::clone(node))),
        tokio::spawn(warnings::watch(Arc::clone(&app.services), certificate.clone())),
        tokio::spawn(reload_certificate(hangups, certificate, node.clock().clone())),
        tokio::spawn(Arc::clone(&app.subscriptions).run()),
        tokio::spawn(Arc::clone(app.auth()).run_cleanup()),
        tokio::spawn(Arc::clone(&app.witnesses).run()),
        tokio::spawn(network::watch(Arc::clone(node), Arc::clone(&app.witnesses))),
        tokio::spawn(replication::postgres::run(Arc::clone(node))),
        tokio::spawn(replication::objects::run(Arc::clone(node), Arc::clone(&app.witnesses))),
        tokio::spawn(save_mark_on_each_block(Arc::clone(node))),
        tokio::spawn(Arc::clone(&app.services).run_anchor_renewal()),
    ]
}

/// Reloads the certificate at each SIGHUP.
async fn reload_certificate(mut hangups: Signal, certificate: Option<TlsCertificate>, clock: Clock) {
    let Some(certificate) = certificate else { return };
    while hangups.recv().await.is_some() {
        match certificate.reload(clock.now()) {
            Ok(()) => tracing::info!(expires = format_second(certificate.validity().end), "reloaded the certificate"),
            Err(error) => tracing::error!(fault = %error, "the old certificate stays in use"),
        }
    }
}

/// Configures a plain loopback listener for the CLI if the main API is public or uses TLS, so that the CLI needs no
/// certificate.
pub(super) fn local_listener(config: &ApiConfig) -> Option<ApiConfig> {
    if config.listen.ip().is_loopback() && config.tls_certificate.is_none() {
        return None;
    }
    Some(ApiConfig { listen: (Ipv4Addr::LOCALHOST, 0).into(), timeouts: config.timeouts, ..ApiConfig::default() })
}

/// The main listener, and the separate CLI listener if there is one.
type Listeners<'a> = (&'a RunningServer, Option<&'a RunningServer>);

/// Prints the node's address and writes it to the run file for other commands.
fn announce(
    context: &CommandContext,
    node: &Node,
    consensus: &ConsensusHandle,
    (serving, local): Listeners<'_>,
) -> Result<()> {
    let api = url(node, serving.address());
    let local = local.map_or_else(|| api.clone(), |local| format!("http://{}", local.address()));
    let chain_id = to_hex(&node.genesis().chain_id().0);
    let votes_with = match consensus.role() {
        VotingRole::Validator | VotingRole::LostLog(_) => {
            Some(to_hex(&public_key(&validator_key(&context.folder)?.key).0))
        }
        _ => None,
    };
    let run = RunningNodeInfo { api, local, p2p: consensus.listen(), pid: std::process::id(), chain_id, votes_with };
    run.write(&context.folder)?;
    if context.output.is_json() {
        log_queue::print(&json!(run).to_string());
    } else {
        log_queue::print(&context.output.render(&listening_message(&run.api, serving.address())));
        if !node.is_alone() {
            log_queue::print(
                &context
                    .output
                    .detail(&OutputMessage::new("cli.run.chain").with("fingerprint", node.anchor().fingerprint())),
            );
        }
    }
    Ok(())
}

/// Prints the set-up link on a terminal. Any other output may end up in a log, so it gets only the path of the link's
/// file.
fn announce_setup(context: &CommandContext, link: &str) {
    let (output, path) = (&context.output, context.folder.setup_link());
    if std::io::stderr().is_terminal() {
        log_queue::flush();
        output.note(&output.phrase("note.setup-link", &[("link", &link)]));
    } else {
        tracing::info!("{}", output.phrase("note.setup-file", &[("path", &path.display())]));
    }
}

fn url(node: &Node, address: SocketAddr) -> String {
    let is_tls = node.config().api.tls_certificate.is_some() && node.config().api.tls_key.is_some();
    format!("{}://{address}", if is_tls { "https" } else { "http" })
}

/// Returns the API's URL for a browser on this machine, which cannot open `0.0.0.0`.
pub(super) fn browser_url(node: &Node, address: SocketAddr) -> String {
    url(node, if address.ip().is_unspecified() { (Ipv4Addr::LOCALHOST, address.port()).into() } else { address })
}

/// Builds the message that shows the API's URL. If the API listens on `0.0.0.0`, which a browser cannot open, the
/// message shows only the port.
fn listening_message(url: &str, address: SocketAddr) -> OutputMessage {
    if address.ip().is_unspecified() {
        return OutputMessage::new("cli.run.everywhere").with("port", address.port());
    }
    OutputMessage::new("cli.run").with("address", url)
}

/// Builds the error for consensus ending unexpectedly.
pub(super) fn ended_early(ended: std::result::Result<(), medproof_consensus::Error>) -> NodeError {
    ended
        .map_or_else(consensus_errors::from_error, |()| NodeError::new(Code::NodeConsensus).with("cause", "it stopped"))
}

/// Listeners for SIGTERM and SIGINT.
pub(super) struct StopSignals {
    terminate: Signal,
    interrupt: Signal,
    hangup: Option<Signal>,
}

impl StopSignals {
    pub(super) fn listen() -> std::io::Result<Self> {
        Ok(Self {
            terminate: signal(SignalKind::terminate())?,
            interrupt: signal(SignalKind::interrupt())?,
            hangup: None,
        })
    }

    /// Also listens for SIGHUP on a terminal, so that a demonstration or test network ends with its window.
    pub(super) fn listen_in_foreground() -> std::io::Result<Self> {
        let hangup = std::io::stdout().is_terminal().then(|| signal(SignalKind::hangup())).transpose()?;
        Ok(Self { hangup, ..Self::listen()? })
    }

    /// Waits for a stop signal, including one received since `listen`.
    pub(super) async fn recv(mut self) {
        tokio::select! {
            _ = self.terminate.recv() => (),
            _ = self.interrupt.recv() => (),
            Some(()) = async { self.hangup.as_mut()?.recv().await } => (),
        }
    }
}

/// Saves the newest header after each block. The file is outside the store, so that a rollback of the store can be
/// detected.
async fn save_mark_on_each_block(node: Arc<Node>) {
    let mut tip = node.ledger().tip();
    while tip.changed().await.is_ok() {
        let node = Arc::clone(&node);
        // Ignore the result, because `save_mark` logs any write failure itself.
        let _ = tokio::task::spawn_blocking(move || save_mark(&node)).await;
    }
}

fn save_mark(node: &Node) {
    let Some(mark): Option<HeaderRef> = node.view().mark() else { return };
    if let Err(error) = write_newest(&node.folder().newest(), &mark) {
        tracing::error!(%error, "the newest header was not kept");
    }
}

fn height(node: &Node) -> Option<u64> {
    node.view().mark().map(|mark| mark.height.0)
}

/// Sets up logging to standard error, filtered by `MEDPROOF_LOG`.
pub(super) fn init_logging(context: &CommandContext, config: &Config) {
    let quiet_filter =
        if peers(&context.folder, config).is_ok_and(|peers| peers.is_empty()) { QUIET_ALONE } else { QUIET };
    let requested = std::env::var("MEDPROOF_LOG").unwrap_or_else(|_| "info".into());
    // Suppress the consensus engine's spurious warnings even when `MEDPROOF_LOG` is set to `info`, `warn` or `error`.
    let filter = match requested.to_ascii_lowercase().as_str() {
        "info" | "warn" => format!("{requested},{quiet_filter}"),
        "error" => format!("{requested},{}", quiet_filter.replace("=warn", "=error")),
        _ => expand_legacy_targets(&requested),
    };
    let log = tracing_subscriber::fmt().with_env_filter(EnvFilter::new(filter)).with_writer(LogWriter::default);
    let log = log.with_ansi(std::io::stderr().is_terminal());
    if context.output.is_json() {
        log.json().init();
    } else {
        log.init();
    }
}

/// Expands the targets `medproof_node` and `medproof_server` in a log filter into one directive for each crate that was
/// split from them.
fn expand_legacy_targets(filter: &str) -> String {
    let expand = |directive: &str| {
        let crates: &[&str] = if directive.starts_with("medproof_node") {
            &["basics", "ledger", "records", "server", "demo", "platform", "pharmacy", "interop"]
        } else if directive.starts_with("medproof_server") {
            &["server", "platform", "pharmacy", "interop"]
        } else {
            return directive.to_owned();
        };
        let level = directive.rsplit_once('=').map_or("trace", |(_, level)| level);
        crates.iter().map(|name| format!("medproof_{name}={level}")).collect::<Vec<_>>().join(",")
    };
    filter.split(',').map(expand).collect::<Vec<_>>().join(",")
}

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::{super::output::Printer, listening_message};
    use medproof_basics::messages::Language;

    #[test]
    fn unspecified_address_is_not_shown_as_a_url() {
        let message = |address: &str| {
            let message = listening_message(&format!("https://{address}"), address.parse().expect("an address"));
            Printer::new(false, Language::English).detail(&message)
        };
        assert_eq!(message("127.0.0.1:7410"), "Its interface is at https://127.0.0.1:7410.");
        for address in ["0.0.0.0:7410", "[::]:7410"] {
            assert_eq!(message(address), "Its interface is on port 7410 of every address of this machine.");
        }
    }

    #[test]
    fn log_filters_of_earlier_releases_reach_the_current_crates() {
        assert_eq!(super::expand_legacy_targets("warn,libp2p=debug"), "warn,libp2p=debug");
        assert_eq!(
            super::expand_legacy_targets("warn,medproof_node::ledger=debug"),
            "warn,medproof_basics=debug,medproof_ledger=debug,medproof_records=debug,medproof_server=debug,\
             medproof_demo=debug,medproof_platform=debug,medproof_pharmacy=debug,medproof_interop=debug"
        );
        assert_eq!(
            super::expand_legacy_targets("medproof_server::epcis=info"),
            "medproof_server=info,medproof_platform=info,medproof_pharmacy=info,medproof_interop=info"
        );
    }
}
