//! The records' keys and metadata.

use crate::{
    damaged,
    epoch::EpochSecrets,
    id::ResourceId,
    kind::FhirResourceType,
    seal::{RowLocation, RowSecret},
    tables::{EpochSealed, METADATA},
};
use medproof_basics::{
    code::Code,
    db::Codec,
    error::{NodeError, Result},
};
use medproof_core::{header::UnixMillis, identity::MemberId};
use std::sync::{PoisonError, RwLock, RwLockReadGuard, RwLockWriteGuard};
use zeroize::Zeroizing;

/// A resource's metadata and encryption key.
#[derive(Clone, Debug)]
pub(crate) struct ResourceMeta {
    /// The key that encrypts the resource's versions. A patient's key also encrypts their access log.
    pub(crate) secret: RowSecret,
    /// The resource type.
    pub(crate) kind: FhirResourceType,
    /// The newest version number.
    pub(crate) version: u32,
    /// The member that owns the resource.
    pub(crate) member: MemberId,
    /// The creation time.
    pub(crate) since: UnixMillis,
    /// A Bloom filter of the lots that the newest version mentions. Only earlier releases read it.
    pub(crate) lots: u64,
}

/// The epoch secrets of the record store.
#[derive(Debug)]
pub(crate) struct RecordKeys {
    epochs: RwLock<EpochSecrets>,
    /// The error from loading, if any. It makes all requests fail, so that nothing is written with a wrong key.
    load_error: RwLock<Option<NodeError>>,
}

impl RecordKeys {
    /// Wraps the secrets. [`Self::read_files`] loads them.
    pub(crate) const fn new(epochs: EpochSecrets) -> Self {
        Self { epochs: RwLock::new(epochs), load_error: RwLock::new(None) }
    }

    /// Sets or clears the error that all requests fail with.
    pub(crate) fn set_load_error(&self, error: Option<NodeError>) {
        *self.load_error.write().unwrap_or_else(PoisonError::into_inner) = error;
    }

    /// Loads the epoch secrets from their key files.
    pub(crate) fn read_files(&self) -> Result {
        self.epochs_mut().read()
    }

    /// Returns the load error, if there is one.
    pub(crate) fn check(&self) -> Result {
        self.load_error.read().unwrap_or_else(PoisonError::into_inner).clone().map_or(Ok(()), Err)
    }

    /// Decrypts a row of [`METADATA`].
    pub(crate) fn open(&self, (id, sealed): (ResourceId, EpochSealed)) -> Result<(ResourceId, ResourceMeta)> {
        let text = self.unseal(METADATA.name(), &id.encoded(), &sealed)?;
        Ok((id, ResourceMeta::from_bytes(&text).ok_or_else(damaged)?))
    }

    /// Encrypts a row's value with the newest epoch's secret.
    pub(crate) fn seal(&self, table: &'static str, key: &[u8], text: &[u8]) -> Result<EpochSealed> {
        let (epoch, secret) = self.newest_epoch()?;
        Ok((epoch, secret.seal(RowLocation { table, key }, text)?))
    }

    /// Decrypts a value from [`Self::seal`].
    pub(crate) fn unseal(
        &self,
        table: &'static str,
        key: &[u8],
        (epoch, sealed): &EpochSealed,
    ) -> Result<Zeroizing<Vec<u8>>> {
        let epochs = self.epochs();
        let missing = || NodeError::new(Code::RecordSealed).with("path", epochs.file(*epoch).display());
        epochs.secret(*epoch).ok_or_else(missing)?.open(RowLocation { table, key }, sealed).ok_or_else(damaged)
    }

    /// Starts the next epoch, with a number above `min`. All further writes use its secret.
    pub(crate) fn begin_epoch(&self, min: u32) -> Result {
        self.epochs_mut().begin(min).map(|_| ())
    }

    /// Returns the newest epoch if an erasure is unfinished, that is, if older epochs still exist.
    pub(crate) fn unfinished(&self) -> Option<u32> {
        let epochs = self.epochs();
        epochs.last().filter(|_| epochs.count() > 1).map(|(epoch, _)| epoch)
    }

    /// Destroys the secrets of all epochs before `epoch`.
    pub(crate) fn end_before(&self, epoch: u32) -> Result {
        self.epochs_mut().end_before(epoch)
    }

    /// Returns true if the key file of `epoch` is missing.
    pub(crate) fn is_lost(&self, epoch: u32) -> bool {
        self.epochs().secret(epoch).is_none()
    }

    /// Returns the newest epoch, creating the first one if needed.
    pub(crate) fn newest_epoch(&self) -> Result<(u32, RowSecret)> {
        let known = self.epochs().last();
        known.map_or_else(|| self.epochs_mut().newest(), Ok)
    }

    fn epochs(&self) -> RwLockReadGuard<'_, EpochSecrets> {
        self.epochs.read().unwrap_or_else(PoisonError::into_inner)
    }

    fn epochs_mut(&self) -> RwLockWriteGuard<'_, EpochSecrets> {
        self.epochs.write().unwrap_or_else(PoisonError::into_inner)
    }
}

impl ResourceMeta {
    /// Returns the plaintext of the stored form.
    pub(crate) fn to_bytes(&self) -> Zeroizing<Vec<u8>> {
        let (version, member) = (self.version.to_be_bytes(), self.member.0.to_be_bytes());
        let (since, lots) = (self.since.0.to_be_bytes(), self.lots.to_be_bytes());
        Zeroizing::new([&self.secret.as_bytes()[..], &[self.kind as u8], &version, &member, &since, &lots].concat())
    }

    fn from_bytes(bytes: &[u8]) -> Option<Self> {
        let (secret, rest) = bytes.split_first_chunk()?;
        let (&kind, rest) = rest.split_first()?;
        let (version, rest) = rest.split_first_chunk()?;
        let (member, rest) = rest.split_first_chunk()?;
        let (since, lots) = rest.split_first_chunk()?;
        Some(Self {
            secret: RowSecret::new(*secret),
            kind: FhirResourceType::ALL.into_iter().find(|known| *known as u8 == kind)?,
            version: u32::from_be_bytes(*version),
            member: MemberId(u32::from_be_bytes(*member)),
            since: UnixMillis(u64::from_be_bytes(*since)),
            lots: u64::from_be_bytes(lots.try_into().ok()?),
        })
    }
}
