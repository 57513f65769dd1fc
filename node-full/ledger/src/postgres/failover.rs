//! Chooses among the hosts of a database.

use super::connect::{Connector, HostPool};
use deadpool_postgres::{Object, PoolError};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    keyring,
};
use std::{
    error::Error,
    io,
    sync::{
        Mutex, PoisonError,
        atomic::{AtomicUsize, Ordering::Relaxed},
    },
    time::Instant,
};
use tokio_postgres::config::LoadBalanceHosts;

/// A connection pool that stays with one host until that host fails.
pub(super) struct FailoverPool {
    hosts: Vec<HostPool>,
    /// The index of the host to try first, modulo the number of hosts.
    current: AtomicUsize,
    /// Connections from before this time are not used again.
    reset_at: Mutex<Instant>,
}

impl FailoverPool {
    pub(super) fn new(connector: &Connector, size: usize) -> Result<Self> {
        let is_random = connector.config.get_load_balance_hosts() == LoadBalanceHosts::Random;
        let first = if is_random { usize::from(keyring::random()?[0]) } else { 0 };
        Ok(Self { hosts: connector.pools(size)?, current: first.into(), reset_at: Instant::now().into() })
    }

    /// Returns a connection to the first suitable host. The error has a cause for each host.
    pub(super) async fn get(&self) -> Result<Object> {
        let (first, count, mut failures) = (self.current.load(Relaxed), self.hosts.len(), Vec::new());
        for (number, host) in (first..first + count).zip(self.hosts.iter().cycle().skip(first % count)) {
            match self.connection(host).await {
                Ok(client) => return Ok(client),
                Err(error) => failures.push((host.address.as_str(), error)),
            }
            self.current.fetch_max(number + 1, Relaxed);
        }
        Err(no_host(failures))
    }

    /// Closes the idle connections, and retires those in use.
    pub(super) fn reset(&self) {
        *self.reset_at.lock().unwrap_or_else(PoisonError::into_inner) = Instant::now();
        for host in &self.hosts {
            host.pool.retain(|_, _| false);
        }
    }

    /// Moves on to the next host.
    pub(super) fn skip_host(&self) {
        self.current.fetch_add(1, Relaxed);
    }

    async fn connection(&self, host: &HostPool) -> std::result::Result<Object, PoolError> {
        let reset_at = *self.reset_at.lock().unwrap_or_else(PoisonError::into_inner);
        loop {
            let client = host.pool.get().await?;
            if Object::metrics(&client).created >= reset_at {
                return Ok(client);
            }
            drop(Object::take(client));
        }
    }
}

fn no_host(failures: Vec<(&str, PoolError)>) -> NodeError {
    let is_role = failures.iter().all(|(_, error)| has_wrong_role(error));
    let (mut all, mut causes) =
        (NodeError::new(if is_role { Code::NodePostgresRole } else { Code::NodePostgres }), Vec::new());
    for (address, error) in failures {
        let error = NodeError::postgres(error);
        causes.extend(error.values().iter().map(|(_, cause)| format!("{address}: {cause}")));
        all = all.with_source(error);
    }
    all.with("cause", causes.join("; "))
}

/// Returns true if the driver refused the host because of `target_session_attrs`.
fn has_wrong_role(error: &PoolError) -> bool {
    let PoolError::Backend(error) = error else { return false };
    let cause = error.source().and_then(|cause| cause.downcast_ref::<io::Error>());
    cause.is_some_and(|cause| cause.kind() == io::ErrorKind::PermissionDenied && cause.raw_os_error().is_none())
}
