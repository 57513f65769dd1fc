//! The links of a test network. Nodes connect through relays, so a node can be cut off while it keeps serving.

use super::{process::TestnetProcess, runtime_error};
use crate::cli::run_file::RunningNodeInfo;
use medproof_basics::{config::Config, error::Result, folder::DataFolder};
use medproof_ledger::node::peer_name;
use std::net::{Ipv4Addr, SocketAddr};
use tokio::{
    net::{TcpListener, TcpStream},
    sync::watch,
};

/// Opens a relay for each ordered pair of nodes, and writes the addresses to the nodes' configurations.
pub(super) async fn connect(nodes: &[TestnetProcess]) -> Result {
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
            tokio::spawn(relay(listener, to.folder.clone(), [from.is_cut.subscribe(), to.is_cut.subscribe()]));
        }
        config.save(&from.folder)?;
    }
    Ok(())
}

async fn relay(listener: TcpListener, to: DataFolder, cuts: [watch::Receiver<bool>; 2]) {
    while let Ok((inbound, _)) = listener.accept().await {
        let (Ok(Some(run)), [mut one, mut other]) = (RunningNodeInfo::read(&to), cuts.clone()) else { continue };
        tokio::spawn(async move {
            tokio::select! {
                biased;
                _ = one.wait_for(|is_cut| *is_cut) => {}
                _ = other.wait_for(|is_cut| *is_cut) => {}
                _ = forward(inbound, run.p2p) => {}
            }
        });
    }
}

async fn forward(mut inbound: TcpStream, to: SocketAddr) -> std::io::Result<(u64, u64)> {
    let mut outbound = TcpStream::connect(to).await?;
    inbound.set_nodelay(true)?;
    outbound.set_nodelay(true)?;
    tokio::io::copy_bidirectional(&mut inbound, &mut outbound).await
}
