//! Staff accounts and login sessions.
//!
//! An account stores an Argon2id password hash and the hash of its badge code. Session tokens are short-lived, and the
//! page renews them while the user is active. Sessions are held in memory, so users must log in again after a restart.
//! Every request is checked against its session, and any change to an account ends its sessions.

mod api_keys;
mod failures;
mod once;
pub mod openid;
mod password;
mod session;
mod tries;

pub(crate) use session::id as session_id;

use super::{
    access::{Caller, Purpose, Staff},
    token::Verifier,
};
use crate::{
    api::{
        account::{Account, AccountUpdate, Login, MadeAccount, NewAccount, NewPassword},
        api_key::CreatedApiKey,
        code::Code,
        fault::{Fault, Result},
    },
    ledger::{
        config::Quotas,
        rows::{Change, Rows},
    },
};
use failures::Failures;
use icu_normalizer::ComposingNormalizerBorrowed;
use medproof_core::{hash::Digest, header::UnixMillis, identity::MemberId};
use once::Once;
use openid::Identity;
use password::{Hash, hash_of_badge, new_badge};
use serde::{Deserialize, Serialize};
use session::Sessions;
use std::{
    collections::HashMap,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::Instant,
};
use tokio::sync::Semaphore;
use tries::Tries;

/// The accounts of one node.
pub struct Accounts {
    rows: Arc<dyn Rows>,
    /// Held while an account is modified.
    changing: Mutex<()>,
    once: Once<MadeAccount>,
    created_keys: Once<CreatedApiKey>,
    tries: Arc<Tries>,
    failures: Arc<Failures>,
    sessions: Sessions,
    /// Account names by badge hash, so that a wrong badge costs no table scan. Rebuilt after each change.
    badges: Mutex<Option<HashMap<String, String>>>,
    /// Limits concurrent password hashing, which needs a lot of memory.
    hashing: Arc<Semaphore>,
}

/// The result of a successful login.
#[derive(Debug)]
pub(crate) struct Entered {
    pub(crate) caller: Caller,
    pub(crate) is_initial: bool,
    /// The account as it was when the credentials were checked.
    account: Kept,
}

/// An administrator who changes accounts or API keys.
pub(crate) struct Administrator<'a> {
    pub(crate) caller: &'a Caller,
    /// Authenticates the request again. It runs under the lock, so a request that races with the closing of its own account
    /// changes nothing.
    pub(crate) reauthenticate: Box<dyn Fn() -> Result + Send + Sync + 'a>,
}

/// The stored form of an account.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
struct Kept {
    name: String,
    member: u32,
    staff: Vec<Staff>,
    password: Hash,
    /// Whether the password was generated rather than chosen by the user.
    is_initial: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    badge: Option<String>,
    is_closed: bool,
    /// The user's identity at the OpenID provider, set on their first login there.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    openid: Option<openid::Subject>,
}

impl Accounts {
    /// Opens the accounts stored in `rows`.
    pub fn new(rows: Arc<dyn Rows>) -> Self {
        Self {
            rows,
            changing: Mutex::new(()),
            once: Once::new(),
            created_keys: Once::new(),
            tries: Arc::default(),
            failures: Arc::new(Failures::new(Quotas::default().report)),
            sessions: Sessions::default(),
            badges: Mutex::default(),
            hashing: Arc::new(Semaphore::new(MOST_HASHING)),
        }
    }

    /// Sets how many wrong passwords one address may send per minute.
    #[must_use]
    pub(crate) fn with_failure_quota(self, per_minute: u32) -> Self {
        Self { failures: Arc::new(Failures::new(per_minute)), ..self }
    }

    /// Returns the holder of a token or API key. Fails if the token's session has ended or the key was revoked.
    pub fn authenticate(&self, tokens: &Verifier, bearer: &str, now: UnixMillis) -> Result<Caller> {
        if bearer.starts_with(api_keys::PREFIX) {
            return self.key_holder(bearer);
        }
        let (caller, scope) = tokens.check_scoped(bearer, now)?;
        let is_live = scope.session.is_none_or(|id| self.sessions.is_live(&id, now.0));
        if is_live { Ok(caller) } else { Err(Fault::new(Code::TokenRevoked)) }
    }

    /// Lists the accounts of `member`, sorted by name.
    pub(crate) fn of_member(&self, member: MemberId) -> Result<Vec<Account>> {
        let mut accounts: Vec<Account> =
            self.all()?.into_iter().filter(|kept| kept.member == member.0).map(|kept| kept.view()).collect();
        accounts.sort_by(|a, b| a.name.cmp(&b.name));
        Ok(accounts)
    }

    /// Returns the member of the account with this name.
    pub(crate) fn member_of(&self, name: &str) -> Option<MemberId> {
        self.kept(name).ok().flatten().map(|kept| MemberId(kept.member))
    }

    /// Creates an account with an initial password that the user should change. `call` is the request's idempotency
    /// value.
    pub(crate) async fn add(&self, admin: &Administrator<'_>, call: &Digest, new: NewAccount) -> Result<MadeAccount> {
        self.once.make(call, self.made(admin, new)).await
    }

    async fn made(&self, admin: &Administrator<'_>, new: NewAccount) -> Result<MadeAccount> {
        let name = new.name.trim();
        if name.is_empty() || name.chars().count() > MAX_NAME || name.chars().any(char::is_control) {
            return Err(Fault::new(Code::AccountName).with("most", MAX_NAME));
        }
        let staff = staff(&new.staff)?;
        let first = password::new()?;
        let kept = Kept {
            name: name.to_owned(),
            member: admin.caller.member.0,
            staff,
            password: self.hash(&first).await?,
            is_initial: true,
            badge: None,
            is_closed: false,
            openid: None,
        };
        let _held = self.hold_for(admin)?;
        if self.kept(name)?.is_some() {
            return Err(Fault::new(Code::AccountTaken));
        }
        self.keep(&kept)?;
        Ok(MadeAccount { account: kept.view(), password: Some(first), badge: None })
    }

    /// Changes an account of the administrator's member, and ends its sessions.
    pub(crate) async fn change(
        &self,
        admin: &Administrator<'_>,
        call: &Digest,
        name: &str,
        update: AccountUpdate,
    ) -> Result<MadeAccount> {
        self.once.make(call, self.changed(admin, name, update)).await
    }

    async fn changed(&self, admin: &Administrator<'_>, name: &str, update: AccountUpdate) -> Result<MadeAccount> {
        let password = if update.new_password { Some(password::new()?) } else { None };
        let hash = match &password {
            Some(password) => Some(self.hash(password).await?),
            None => None,
        };
        let badge = if update.new_badge { Some(new_badge()?) } else { None };
        let _held = self.hold_for(admin)?;
        let mut kept = self.managed_by(admin, name)?;
        if let Some(names) = update.staff {
            kept.staff = staff(&names)?;
        }
        if let Some(hash) = hash {
            (kept.password, kept.is_initial) = (hash, true);
        }
        kept.is_closed = update.closed.unwrap_or(kept.is_closed);
        kept.badge = badge.as_deref().map(hash_of_badge).or(kept.badge);
        self.save_and_end_sessions(&kept)?;
        Ok(MadeAccount { account: kept.view(), password, badge })
    }

    /// Removes an account's link to a person at the OpenID provider, and ends its sessions.
    pub(crate) fn unlink(&self, admin: &Administrator<'_>, name: &str) -> Result<Account> {
        let _held = self.hold_for(admin)?;
        let kept = Kept { openid: None, ..self.managed_by(admin, name)? };
        self.save_and_end_sessions(&kept)?;
        Ok(kept.view())
    }

    /// Checks a user's credentials. `from` is the client address: wrong passwords increase the delay for that address
    /// only.
    pub(crate) async fn enter(&self, login: &Login, from: u64) -> Result<Entered> {
        let kept = match login {
            Login::Password { name, password } => self.by_password(name, password, from).await?,
            Login::OpenId { .. } => return Err(Fault::new(Code::AccessLogin)),
            Login::Badge { badge } => self.by_badge(badge)?,
        };
        let kept = kept.filter(|kept| !kept.is_closed).ok_or_else(|| Fault::new(Code::AccessLogin))?;
        // Badge logins do not require a password change.
        let is_initial = kept.is_initial && matches!(login, Login::Password { .. });
        Ok(Entered { caller: kept.caller(), is_initial, account: kept })
    }

    /// Logs in a user identified by the OpenID provider. The first login finds the account by name and links it to the
    /// subject. Later logins use only the subject, because a provider may reassign a name.
    pub(crate) fn enter_as(&self, Identity { subject, name }: Identity) -> Result<Entered> {
        let _held = self.hold();
        let linked = self.all()?.into_iter().find(|kept| kept.openid.as_ref() == Some(&subject));
        let kept = if linked.is_some() { linked } else { self.kept(&name)? };
        let kept = kept.filter(|kept| !kept.is_closed);
        let mut kept =
            kept.ok_or_else(|| Fault::new(Code::AccessLoginAccount).with("name", openid::printable(&name)))?;
        match &kept.openid {
            Some(linked) if *linked == subject => {}
            Some(linked) if linked.issuer == subject.issuer => return Err(Fault::new(Code::AccessLoginSubject)),
            _ => {
                kept.openid = Some(subject);
                self.keep(&kept)?;
            }
        }
        Ok(Entered { caller: kept.caller(), is_initial: false, account: kept })
    }

    /// Changes a password for a caller who knows the old one, and ends the account's sessions.
    pub(crate) async fn change_password(&self, asked: &NewPassword, from: u64) -> Result {
        let NewPassword { name, password, new } = asked;
        let kept = self.by_password(name, password, from).await?.filter(|kept| !kept.is_closed);
        let kept = kept.ok_or_else(|| Fault::new(Code::AccessLogin))?;
        password::check(new, &kept.name, password)?;
        let hash = self.hash(new).await?;
        let _held = self.hold_unchanged(&kept)?;
        self.save_and_end_sessions(&Kept { password: hash, is_initial: false, ..kept })
    }

    /// Starts a session and returns its renewal secret.
    pub(crate) fn begin(&self, entered: &Entered, now_ms: u64) -> Result<String> {
        let _held = self.hold_unchanged(&entered.account)?;
        self.sessions.begin(key(&entered.account.name), now_ms)
    }

    /// Renews a session and returns its caller, with the account's current roles.
    pub(crate) fn renew(&self, renewal: &str, now_ms: u64) -> Result<Caller> {
        let kept = self.read(&self.sessions.renew(renewal, now_ms)?)?.filter(|kept| !kept.is_closed);
        Ok(kept.ok_or_else(|| Fault::new(Code::TokenExpired))?.caller())
    }

    /// Ends a session.
    pub(crate) fn end(&self, renewal: &str) {
        self.sessions.end(renewal);
    }

    async fn by_password(&self, name: &str, password: &str, from: u64) -> Result<Option<Kept>> {
        let name = key(name);
        let kept = self.read(&name)?;
        // Use a dummy hash for unknown names, so that timing does not reveal which accounts exist.
        let hash = kept.as_ref().map_or_else(Hash::of_nobody, |kept| kept.password.clone());
        let (password, tries, failures) = (normal(password), Arc::clone(&self.tries), Arc::clone(&self.failures));
        // Check and count under the permit: parallel guesses must not all pass before the first one is counted.
        let is_right = self.blocking(move || {
            tries.check(&name, from)?;
            failures.check(from, Instant::now())?;
            let is_right = hash.is_of(&password);
            tries.count(&name, from, is_right);
            if !is_right {
                failures.count(from, Instant::now());
            }
            Ok(is_right)
        });
        Ok(if is_right.await? { kept } else { None })
    }

    fn by_badge(&self, badge: &str) -> Result<Option<Kept>> {
        let (hash, mut badges) = (hash_of_badge(badge), self.badges());
        if badges.is_none() {
            *badges = Some(self.all()?.into_iter().filter_map(|kept| Some((kept.badge?, kept.name))).collect());
        }
        let Some(name) = badges.as_ref().and_then(|badges| badges.get(&hash)) else { return Ok(None) };
        Ok(self.kept(name)?.filter(|kept| kept.badge.as_ref() == Some(&hash)))
    }

    fn badges(&self) -> MutexGuard<'_, Option<HashMap<String, String>>> {
        self.badges.lock().unwrap_or_else(PoisonError::into_inner)
    }

    async fn hash(&self, password: &str) -> Result<Hash> {
        let password = normal(password);
        self.blocking(move || Hash::new(&password)).await
    }

    /// Runs `work` with a hashing permit. The thread keeps the permit even if the caller disconnects.
    async fn blocking<T: Send + 'static>(&self, work: impl FnOnce() -> Result<T> + Send + 'static) -> Result<T> {
        let permit = Arc::clone(&self.hashing).acquire_owned().await.map_err(|_| Fault::new(Code::NodeStopped))?;
        let task = tokio::task::spawn_blocking(move || {
            let _permit = permit;
            work()
        });
        task.await.map_err(|_| Fault::new(Code::NodeBusy))?
    }

    fn managed_by(&self, admin: &Administrator<'_>, name: &str) -> Result<Kept> {
        let kept = self.kept(name)?.filter(|kept| kept.member == admin.caller.member.0);
        kept.ok_or_else(|| Fault::new(Code::RequestNotFound))
    }

    fn save_and_end_sessions(&self, kept: &Kept) -> Result {
        self.keep(kept)?;
        self.sessions.end_of(&key(&kept.name));
        Ok(())
    }

    fn all(&self) -> Result<Vec<Kept>> {
        let rows = self.rows.from(TABLE, &[], usize::MAX)?;
        rows.iter().map(|(_, value)| decoded(value)).collect()
    }

    fn kept(&self, name: &str) -> Result<Option<Kept>> {
        self.read(&key(name))
    }

    fn read(&self, key: &str) -> Result<Option<Kept>> {
        self.rows.get(TABLE, key.as_bytes())?.as_deref().map(decoded).transpose()
    }

    fn keep(&self, kept: &Kept) -> Result {
        let value = serde_json::to_vec(kept).map_err(|_| damaged())?;
        self.rows.put(vec![Change { table: TABLE, key: key(&kept.name).into_bytes(), value: Some(value) }])?;
        *self.badges() = None;
        Ok(())
    }

    /// Takes the lock, unless the administrator's access has ended since the request began.
    fn hold_for(&self, admin: &Administrator<'_>) -> Result<MutexGuard<'_, ()>> {
        let held = self.hold();
        (admin.reauthenticate)().map(|()| held)
    }

    /// Takes the lock, unless the account has changed since its credentials were checked.
    fn hold_unchanged(&self, checked: &Kept) -> Result<MutexGuard<'_, ()>> {
        let held = self.hold();
        if self.kept(&checked.name)?.as_ref() == Some(checked) { Ok(held) } else { Err(Fault::new(Code::AccessLogin)) }
    }

    fn hold(&self) -> MutexGuard<'_, ()> {
        self.changing.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Kept {
    fn view(&self) -> Account {
        Account {
            name: self.name.clone(),
            staff: self.staff.iter().map(|role| role.name().to_owned()).collect(),
            is_closed: self.is_closed,
            has_badge: self.badge.is_some(),
        }
    }

    fn caller(&self) -> Caller {
        // Nurses and pharmacists get the treatment purpose. Emergency access needs a separate token.
        let treats = self.staff.iter().any(|role| matches!(role, Staff::Nurse | Staff::Pharmacist));
        let purpose = Some(if treats { Purpose::Treat } else { Purpose::Hoperat });
        Caller { subject: self.name.clone(), member: MemberId(self.member), staff: self.staff.clone(), purpose }
    }
}

/// Parses staff roles. Rejects `patient` and `machine`: patients use invitation codes and programs use API keys.
fn staff(names: &[String]) -> Result<Vec<Staff>> {
    let find = |name: &String| Staff::ALL.into_iter().find(|role| role.name() == name);
    let staff: Option<Vec<Staff>> = names.iter().map(find).collect();
    let fits = |staff: &Vec<Staff>| {
        !staff.is_empty() && !staff.iter().any(|role| matches!(role, Staff::Patient | Staff::Machine))
    };
    staff.filter(fits).ok_or_else(|| Fault::new(Code::AccountStaff))
}

fn decoded(value: &[u8]) -> Result<Kept> {
    serde_json::from_slice(value).map_err(|_| damaged())
}

fn damaged() -> Fault {
    Fault::new(Code::NodeStore).with("cause", "an account is damaged")
}

/// Normalizes a name for lookup, ignoring letter case and Unicode composition.
fn key(name: &str) -> String {
    ComposingNormalizerBorrowed::new_nfkc().normalize(name.trim()).to_lowercase()
}

/// Normalizes a password to NFC, so that it matches on any keyboard.
fn normal(password: &str) -> String {
    ComposingNormalizerBorrowed::new_nfc().normalize(password).into_owned()
}

const TABLE: &str = "account";

/// Maximum name length, in characters.
const MAX_NAME: usize = 64;

/// Maximum number of concurrent password hashes. Each needs 19 MiB.
const MOST_HASHING: usize = 2;

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;
    use crate::{api::api_key::NewApiKey, ledger::rows::MemoryRows};
    use std::sync::LazyLock;

    const MEMBER: MemberId = MemberId(7);

    static ADMIN: LazyLock<Caller> = LazyLock::new(|| admin_of(MEMBER));

    fn admin_of(member: MemberId) -> Caller {
        Caller { subject: "admin".into(), member, staff: vec![Staff::Admin], purpose: None }
    }

    fn active(caller: &Caller) -> Administrator<'_> {
        Administrator { caller, reauthenticate: Box::new(|| Ok(())) }
    }

    async fn with_anna() -> (Accounts, String) {
        let accounts = Accounts::new(Arc::new(MemoryRows::default()));
        let made = accounts
            .add(&active(&ADMIN), &Digest::ZERO, NewAccount { name: "Anna Zhāng".into(), staff: vec!["nurse".into()] })
            .await;
        (accounts, made.expect("made").password.expect("a password"))
    }

    fn login(name: &str, password: &str) -> Login {
        Login::Password { name: name.into(), password: password.into() }
    }

    fn code<T: std::fmt::Debug>(result: Result<T>) -> String {
        result.expect_err("refused").code().as_str().to_owned()
    }

    #[tokio::test]
    async fn a_name_is_known_however_it_is_typed_and_a_password_only_as_it_is() {
        let (accounts, password) = with_anna().await;
        for name in ["Anna Zhāng", " anna zhāng", "ANNA ZHA\u{304}NG"] {
            let entered = accounts.enter(&login(name, &password), 1).await.expect("let in");
            assert_eq!((entered.caller.subject.as_str(), entered.is_initial), ("Anna Zhāng", true));
            assert_eq!((entered.caller.member, entered.caller.purpose), (MEMBER, Some(Purpose::Treat)));
        }
        for (name, tried) in [("Anna Zhāng", password.to_uppercase()), ("Anna", password.clone())] {
            assert_eq!(code(accounts.enter(&login(name, &tried), 1).await), "access.login");
        }
        let again = accounts
            .add(&active(&ADMIN), &Digest::ZERO, NewAccount { name: "anna zhāng".into(), staff: vec!["qa".into()] })
            .await;
        assert_eq!(code(again), "account.taken");
    }

    #[tokio::test]
    async fn whoever_guesses_waits_and_nobody_else() {
        let (accounts, password) = with_anna().await;
        let wrong = login("Anna Zhāng", "wrong");
        for _ in 0..5 {
            assert_eq!(code(accounts.enter(&wrong, 1).await), "access.login");
        }
        assert_eq!(code(accounts.enter(&login("Anna Zhāng", &password), 1).await), "access.login-wait");
        assert!(accounts.enter(&login("Anna Zhāng", &password), 2).await.is_ok());
    }

    #[tokio::test]
    async fn a_password_is_changed_by_whoever_knows_it() {
        let (accounts, first) = with_anna().await;
        let asked = |password: &str, new: &str| NewPassword {
            name: "anna zhāng".into(),
            password: password.into(),
            new: new.into(),
        };
        assert_eq!(code(accounts.change_password(&asked(&first, "short"), 1).await), "account.password");
        assert_eq!(code(accounts.change_password(&asked(&first, &first), 1).await), "account.password");
        assert_eq!(code(accounts.change_password(&asked("guess", "long enough words"), 1).await), "access.login");
        assert_eq!(accounts.change_password(&asked(&first, "long enough words"), 1).await, Ok(()));
        let entered = accounts.enter(&login("Anna Zhāng", "long enough words"), 1).await.expect("let in");
        assert!(!entered.is_initial);
        assert_eq!(code(accounts.enter(&login("Anna Zhāng", &first), 1).await), "access.login");
    }

    #[tokio::test]
    async fn a_badge_lets_in_until_there_is_another_one() {
        let (accounts, _) = with_anna().await;
        let badge = || AccountUpdate { new_badge: true, ..AccountUpdate::default() };
        let first = accounts
            .change(&active(&ADMIN), &Digest::ZERO, "anna zhāng", badge())
            .await
            .expect("changed")
            .badge
            .expect("a badge");
        let shown = |badge: &str| Login::Badge { badge: badge.into() };
        assert!(accounts.enter(&shown(&first), 1).await.is_ok());
        let second = accounts
            .change(&active(&ADMIN), &Digest::ZERO, "anna zhāng", badge())
            .await
            .expect("changed")
            .badge
            .expect("a badge");
        assert_eq!(code(accounts.enter(&shown(&first), 1).await), "access.login");
        assert!(accounts.enter(&shown(&second), 1).await.is_ok());
    }

    #[tokio::test]
    async fn a_closed_account_lets_nobody_in_and_ends_its_sessions() {
        let (accounts, password) = with_anna().await;
        let entered = accounts.enter(&login("Anna Zhāng", &password), 1).await.expect("let in");
        let renewal = accounts.begin(&entered, 0).expect("begun");
        assert_eq!(accounts.renew(&renewal, 1), Ok(entered.caller));
        let closed = AccountUpdate { closed: Some(true), ..AccountUpdate::default() };
        assert_eq!(
            code(accounts.change(&active(&admin_of(MemberId(8))), &Digest::ZERO, "Anna Zhāng", closed.clone()).await),
            "request.not-found"
        );
        let made = accounts.change(&active(&ADMIN), &Digest::ZERO, "Anna Zhāng", closed).await.expect("closed");
        assert!(made.account.is_closed);
        assert_eq!(code(accounts.renew(&renewal, 2)), "token.expired");
        assert_eq!(code(accounts.enter(&login("Anna Zhāng", &password), 1).await), "access.login");
    }

    #[tokio::test]
    async fn a_login_that_races_with_a_change_gets_no_session() {
        let (accounts, password) = with_anna().await;
        let entered = accounts.enter(&login("Anna Zhāng", &password), 1).await.expect("let in");
        let closed = AccountUpdate { closed: Some(true), ..AccountUpdate::default() };
        accounts.change(&active(&ADMIN), &Digest::ZERO, "Anna Zhāng", closed).await.expect("closed");
        assert_eq!(code(accounts.begin(&entered, 0)), "access.login");
    }

    #[tokio::test]
    async fn an_administrator_who_is_closed_during_a_request_changes_nothing() {
        let (accounts, _) = with_anna().await;
        let closed = Administrator { caller: &ADMIN, reauthenticate: Box::new(|| Err(Fault::new(Code::TokenRevoked))) };
        let account = NewAccount { name: "Bo".into(), staff: vec!["admin".into()] };
        let update = AccountUpdate { staff: Some(vec!["admin".into()]), ..AccountUpdate::default() };
        let key = NewApiKey { name: "his".into(), staff: vec!["machine".into()], purpose: None };
        let before = accounts.of_member(MEMBER);
        assert_eq!(code(accounts.add(&closed, &Digest::ZERO, account).await), "token.revoked");
        assert_eq!(code(accounts.change(&closed, &Digest::ZERO, "Anna Zhāng", update).await), "token.revoked");
        assert_eq!(code(accounts.create_api_key(&closed, &Digest::ZERO, key).await), "token.revoked");
        assert_eq!((accounts.of_member(MEMBER), accounts.api_keys(MEMBER)), (before, Ok(Vec::new())));
    }

    #[tokio::test]
    async fn only_staff_has_an_account() {
        let accounts = Accounts::new(Arc::new(MemoryRows::default()));
        for staff in [&[][..], &["patient"], &["nurse", "machine"], &["doctor"]] {
            let new = NewAccount { name: "A".into(), staff: staff.iter().map(ToString::to_string).collect() };
            assert_eq!(code(accounts.add(&active(&ADMIN), &Digest::ZERO, new).await), "account.staff");
        }
        let new = NewAccount { name: " \n".into(), staff: vec!["nurse".into()] };
        assert_eq!(code(accounts.add(&active(&ADMIN), &Digest::ZERO, new).await), "account.name");
        assert_eq!(accounts.of_member(MEMBER), Ok(Vec::new()));
    }
}
