//! Limits the number of connections, in total and per client address, and closes connections whose writes stall.

use axum_server::accept::Accept;
use std::{
    collections::HashMap,
    future::Future,
    io,
    net::{IpAddr, Ipv6Addr},
    pin::Pin,
    sync::{Arc, Mutex, PoisonError},
    task::{Context, Poll},
    time::Duration,
};
use tokio::{
    io::{AsyncRead, AsyncWrite, ReadBuf},
    net::TcpStream,
    time::{Sleep, sleep},
};

/// The number of open connections per address.
#[derive(Clone, Debug)]
pub(crate) struct ConnectionCounts(Arc<Mutex<HashMap<IpAddr, usize>>>);

/// An acceptor that enforces the connection limits.
#[derive(Clone, Debug)]
pub(crate) struct LimitedAcceptor {
    counts: ConnectionCounts,
    write_timeout: Duration,
}

/// A TCP stream that counts against the connection limits. It is closed if the client reads nothing for
/// `write_timeout`.
#[derive(Debug)]
pub(crate) struct LimitedStream {
    stream: TcpStream,
    write_timeout: Duration,
    stall_timer: Option<Pin<Box<Sleep>>>,
    _permit: ConnectionPermit,
}

#[derive(Debug)]
struct ConnectionPermit {
    counts: ConnectionCounts,
    address: IpAddr,
}

impl ConnectionCounts {
    /// Creates an empty set of counts.
    pub(crate) fn new() -> Self {
        Self(Arc::default())
    }

    fn take(&self, address: IpAddr) -> io::Result<ConnectionPermit> {
        let mut taken = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        // The loopback address is exempt from the per-address limit, because a proxy on this machine uses it on behalf
        // of many clients.
        let limit = if address.is_loopback() { MAX_CONNECTIONS } else { MAX_PER_ADDRESS };
        let total: usize = taken.values().sum();
        if total >= MAX_CONNECTIONS || taken.get(&address).is_some_and(|count| *count >= limit) {
            return Err(io::Error::other("too many connections"));
        }
        *taken.entry(address).or_default() += 1;
        Ok(ConnectionPermit { counts: self.clone(), address })
    }
}

impl Drop for ConnectionPermit {
    fn drop(&mut self) {
        let mut taken = self.counts.0.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(count) = taken.get_mut(&self.address) {
            *count -= 1;
            if *count == 0 {
                taken.remove(&self.address);
            }
        }
    }
}

impl LimitedAcceptor {
    /// Creates an acceptor that tracks connections in `counts` and closes those whose writes stall for `write_timeout`.
    pub(crate) const fn new(counts: ConnectionCounts, write_timeout: Duration) -> Self {
        Self { counts, write_timeout }
    }
}

impl<S> Accept<TcpStream, S> for LimitedAcceptor {
    type Stream = LimitedStream;
    type Service = S;
    type Future = std::future::Ready<io::Result<(LimitedStream, S)>>;

    fn accept(&self, stream: TcpStream, service: S) -> Self::Future {
        let admit = || {
            let address = client_address(stream.peer_addr()?.ip());
            stream.set_nodelay(true)?;
            Ok((
                LimitedStream {
                    _permit: self.counts.take(address)?,
                    stream,
                    write_timeout: self.write_timeout,
                    stall_timer: None,
                },
                service,
            ))
        };
        std::future::ready(admit())
    }
}

impl AsyncRead for LimitedStream {
    fn poll_read(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_read(context, buffer)
    }
}

impl AsyncWrite for LimitedStream {
    fn poll_write(mut self: Pin<&mut Self>, context: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        match Pin::new(&mut self.stream).poll_write(context, bytes) {
            Poll::Pending => self.poll_stall_timer(context),
            ready => {
                self.stall_timer = None;
                ready
            }
        }
    }

    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(context)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(context)
    }
}

impl LimitedStream {
    fn poll_stall_timer<T>(&mut self, context: &mut Context<'_>) -> Poll<io::Result<T>> {
        let stall_timer = self.stall_timer.get_or_insert_with(|| Box::pin(sleep(self.write_timeout)));
        match stall_timer.as_mut().poll(context) {
            Poll::Ready(()) => Poll::Ready(Err(io::ErrorKind::TimedOut.into())),
            Poll::Pending => Poll::Pending,
        }
    }
}

/// Returns the address that identifies a client; for IPv6, its /64 prefix.
fn client_address(address: IpAddr) -> IpAddr {
    match address.to_canonical() {
        IpAddr::V6(address) if !address.is_loopback() && !address.is_unicast_link_local() => {
            IpAddr::V6(Ipv6Addr::from_bits(address.to_bits() & !u128::from(u64::MAX)))
        }
        address => address,
    }
}

/// Maximum number of connections.
const MAX_CONNECTIONS: usize = 4_096;

/// Maximum number of connections from one client.
const MAX_PER_ADDRESS: usize = 128;

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;

    #[test]
    fn refused_connections_leave_no_entry() {
        let limiter = ConnectionCounts::new();
        let loopback = IpAddr::from([127, 0, 0, 1]);
        let open: Vec<_> = (0..MAX_CONNECTIONS).map(|_| limiter.take(loopback).expect("below the limit")).collect();
        assert!(limiter.take(IpAddr::from([192, 0, 2, 1])).is_err());
        drop(open);
        assert!(limiter.0.lock().expect("not poisoned").is_empty());
    }
}
