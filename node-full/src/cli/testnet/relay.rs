//! The links of a test network. Nodes connect through relays, so a node can be cut off while it keeps serving.
//! The relays can also delay all traffic.

use super::{process::TestnetProcess, runtime_error};
use crate::cli::run_file::RunningNodeInfo;
use medproof_basics::{config::Config, error::Result, folder::DataFolder};
use medproof_ledger::node::peer_name;
use std::{
    net::{Ipv4Addr, SocketAddr},
    time::Duration,
};
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    net::{
        TcpListener, TcpStream,
        tcp::{ReadHalf, WriteHalf},
    },
    sync::{mpsc, watch},
    time::{Instant, sleep_until},
};

/// Opens a relay for each ordered pair of nodes, and writes the addresses to the nodes' configurations.
pub(super) async fn connect(nodes: &[TestnetProcess], delay: Duration) -> Result {
    let any = SocketAddr::from((Ipv4Addr::LOCALHOST, 0));
    for from in nodes {
        let mut config = Config::load(&from.folder)?;
        (config.api.listen, config.consensus.listen, config.consensus.peers) = (any, any, Vec::new());
        for to in nodes.iter().filter(|to| to.folder.path() != from.folder.path()) {
            let listener = TcpListener::bind(any).await.map_err(runtime_error)?;
            config.consensus.peers.push(format!(
                "{}@{}",
                peer_name(&to.folder)?,
                listener.local_addr().map_err(runtime_error)?
            ));
            tokio::spawn(relay(listener, to.folder.clone(), [from.is_cut.subscribe(), to.is_cut.subscribe()], delay));
        }
        config.save(&from.folder)?;
    }
    Ok(())
}

async fn relay(listener: TcpListener, to: DataFolder, cuts: [watch::Receiver<bool>; 2], delay: Duration) {
    while let Ok((inbound, _)) = listener.accept().await {
        let (Ok(Some(run)), [mut one, mut other]) = (RunningNodeInfo::read(&to), cuts.clone()) else { continue };
        tokio::spawn(async move {
            tokio::select! {
                biased;
                _ = one.wait_for(|is_cut| *is_cut) => {}
                _ = other.wait_for(|is_cut| *is_cut) => {}
                _ = forward(inbound, run.p2p, delay) => {}
            }
        });
    }
}

async fn forward(mut inbound: TcpStream, to: SocketAddr, delay: Duration) -> std::io::Result<()> {
    let mut outbound = TcpStream::connect(to).await?;
    inbound.set_nodelay(true)?;
    outbound.set_nodelay(true)?;
    if delay.is_zero() {
        return tokio::io::copy_bidirectional(&mut inbound, &mut outbound).await.map(drop);
    }
    let ((from_in, to_in), (from_out, to_out)) = (inbound.split(), outbound.split());
    tokio::try_join!(copy_delayed(from_in, to_out, delay), copy_delayed(from_out, to_in, delay)).map(drop)
}

/// Writes each chunk `delay` after it was read. Reading goes on meanwhile, so the delay does not limit the bandwidth.
async fn copy_delayed(mut from: ReadHalf<'_>, mut to: WriteHalf<'_>, delay: Duration) -> std::io::Result<()> {
    let (sender, mut chunks) = mpsc::channel(MAX_DELAYED_CHUNKS);
    let read = async move {
        loop {
            let mut chunk = Vec::with_capacity(CHUNK_BYTES);
            if from.read_buf(&mut chunk).await? == 0 || sender.send((Instant::now() + delay, chunk)).await.is_err() {
                return Ok(());
            }
        }
    };
    let write = async {
        while let Some((due, chunk)) = chunks.recv().await {
            sleep_until(due).await;
            to.write_all(&chunk).await?;
        }
        to.shutdown().await
    };
    tokio::try_join!(read, write).map(drop)
}

const CHUNK_BYTES: usize = 16 << 10;

const MAX_DELAYED_CHUNKS: usize = 1024;
