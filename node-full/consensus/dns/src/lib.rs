//! A libp2p transport that resolves `/dns/HOST` with the operating system's resolver, at each dial.
//!
//! The consensus engine always builds libp2p's DNS transport. The original refuses to start unless `/etc/resolv.conf`
//! names a server, even if no peer has a host name. This crate replaces it and has only the items that libp2p uses.

use futures::{FutureExt, TryFutureExt, channel::oneshot, future::BoxFuture};
use libp2p_core::{
    multiaddr::{Multiaddr, Protocol},
    transport::{DialOpts, ListenerId, TransportError, TransportEvent},
};
use std::{
    io, iter,
    net::{IpAddr, ToSocketAddrs},
    pin::Pin,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    task::{Context, Poll},
    thread,
};

/// The path at which libp2p expects the transport.
pub mod tokio {
    pub use crate::Transport;
}

/// A transport that resolves host names for the transport inside it.
#[derive(Debug)]
pub struct Transport<T>(Arc<Mutex<T>>);

/// A custom resolver's servers. The type has no values, because only the system's resolver is supported.
#[derive(Debug)]
pub enum ResolverConfig {}

/// A custom resolver's options.
pub type ResolverOpts = ResolverConfig;

impl<T> Transport<T> {
    /// Wraps `inner`. Never fails.
    pub fn system(inner: T) -> io::Result<Self> {
        Ok(Self(Arc::new(Mutex::new(inner))))
    }

    /// Lets libp2p compile. It cannot be called.
    pub fn custom(_: T, config: ResolverConfig, _: ResolverOpts) -> Self {
        match config {}
    }

    fn inner(&self) -> MutexGuard<'_, T> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl<T> libp2p_core::Transport for Transport<T>
where
    T: libp2p_core::Transport<Error: Send + Sync, Dial: Send, ListenerUpgrade: Send> + Send + Unpin + 'static,
{
    type Output = T::Output;
    type Error = io::Error;
    type ListenerUpgrade = BoxFuture<'static, io::Result<T::Output>>;
    type Dial = Self::ListenerUpgrade;

    fn listen_on(&mut self, id: ListenerId, address: Multiaddr) -> Result<(), TransportError<io::Error>> {
        self.inner().listen_on(id, address).map_err(|error| error.map(io::Error::other))
    }

    fn remove_listener(&mut self, id: ListenerId) -> bool {
        self.inner().remove_listener(id)
    }

    fn dial(&mut self, address: Multiaddr, options: DialOpts) -> Result<Self::Dial, TransportError<io::Error>> {
        let transport = Self(Arc::clone(&self.0));
        Ok(Box::pin(async move {
            let mut last_error = io::ErrorKind::AddrNotAvailable.into();
            for address in resolve(address).await? {
                let dial = transport.inner().dial(address, options).map_err(io::Error::other);
                match async { dial?.await.map_err(io::Error::other) }.await {
                    Ok(connection) => return Ok(connection),
                    Err(error) => last_error = error,
                }
            }
            Err(last_error)
        }))
    }

    fn poll(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<TransportEvent<Self::ListenerUpgrade, io::Error>> {
        let event = std::task::ready!(Pin::new(&mut *self.inner()).poll(context));
        Poll::Ready(event.map_upgrade(|upgrade| upgrade.map_err(io::Error::other).boxed()).map_err(io::Error::other))
    }
}

/// Returns one address for each IP address of the host, or `address` itself if it has no host name.
async fn resolve(address: Multiaddr) -> io::Result<Vec<Multiaddr>> {
    let Some(Protocol::Dns(host)) = address.iter().next() else { return Ok(vec![address.clone()]) };
    let with_ip = |ip: IpAddr| iter::once(ip.into()).chain(address.iter().skip(1)).collect();
    Ok(look_up(host.into_owned()).await?.into_iter().map(with_ip).collect())
}

/// Looks up `host` on a detached thread, so that an unresponsive nameserver cannot delay the runtime's shutdown.
async fn look_up(host: String) -> io::Result<Vec<IpAddr>> {
    let (sender, found) = oneshot::channel();
    thread::Builder::new().spawn(move || drop(sender.send((host, 0).to_socket_addrs())))?;
    Ok(found.await.map_err(io::Error::other)??.map(|address| address.ip()).collect())
}
