//! Reads a folder for ever: each new mail goes to the inbox, in the order of UIDs and with the cursor behind it.
//!
//! IDLE is only a bell, and flags mean nothing: people may read the same mailbox. A mail that fails again and again
//! becomes a notice, so that those behind it come, and stays in the cursor to be fetched later.

use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, anyhow, bail, ensure};
use tandem_channel_api::{Heard, Inbox};

use super::cursor::{Cursor, RETRIES_MAX};
use super::failures::{Failures, STRIKES_MAX};
use super::imap::{Imap, Listed, MAIL_BYTES_MAX};
use super::wire::SILENCE_MAX;
use super::{Account, read};

const READING_TIME_MAX: Duration = Duration::from_secs(120);

/// Mails of one commit: with one each, what an outage has left would take minutes.
const TOGETHER: usize = 50;
const TOGETHER_BYTES: usize = 1 << 20;

pub(super) async fn serve(
    account: &Arc<Account>,
    failures: &Failures,
    inbox: Arc<dyn Inbox>,
) -> Result<()> {
    // An error and not a sleep, so that operators go on seeing why no mail comes.
    if let Some(why) = failures.backoff(Instant::now()) {
        bail!(why);
    }
    let settings = &account.settings;
    let watching = async {
        let imap = Imap::connect(account, SILENCE_MAX).await?;
        // A cursor of another kind of channel with the same id is as good as none.
        let mut cursor = inbox.cursor().await?.and_then(|text| serde_json::from_str(&text).ok());
        let mut watch = Watch { account, failures, inbox, imap };
        loop {
            let read = watch.look(cursor).await?;
            cursor = Some(watch.retry(read).await?);
            watch.imap.wait(Duration::from_secs(settings.poll_seconds.into())).await?;
        }
    };
    let ended: Result<()> = watching.await;
    ended.map_err(|error| {
        // Operators are shown one line.
        let why = format!("{}: {error:#}", settings.imap());
        failures.note_backoff(&why, Instant::now());
        anyhow!(why)
    })
}

struct Watch<'a> {
    account: &'a Arc<Account>,
    failures: &'a Failures,
    inbox: Arc<dyn Inbox>,
    imap: Imap,
}

/// What a mail's UID brought.
enum Fetched {
    Mail(Heard),
    /// Something that stands in for the mail, which is tried again later.
    Notice(Heard),
    /// The mail is too old, or somebody has just deleted it.
    Nothing,
}

impl Watch<'_> {
    /// Takes what is new. Selects each time, as some servers show new mail in no other way.
    async fn look(&mut self, before: Option<Cursor>) -> Result<Cursor> {
        let settings = &self.account.settings;
        let now = jiff::Timestamp::now().as_second();
        let folder = self.imap.select(&settings.folder).await?;
        self.inbox.connected();
        let mut cursor = match before {
            Some(cursor) if cursor.holds(settings, &folder) => cursor,
            before => {
                let last_uid = self.imap.last_uid().await?;
                let cursor = Cursor::begin(before.as_ref(), settings, &folder, last_uid, now);
                self.commit(Vec::new(), &cursor).await?;
                cursor
            }
        };
        let mails = self.imap.list_after(cursor.uid).await?;
        let (mut fetched, mut bytes) = (Vec::new(), 0);
        for (index, mail) in mails.iter().enumerate() {
            bytes += mail.bytes;
            if bytes > TOGETHER_BYTES || fetched.len() == TOGETHER {
                self.keep(std::mem::take(&mut fetched)).await?;
                bytes = mail.bytes;
            }
            let is_last = index + 1 == mails.len();
            let complete = if is_last { now } else { cursor.complete };
            cursor = Cursor { uid: mail.uid, complete, ..cursor };
            let name = (cursor.validity, mail.uid);
            let has_room = cursor.retries.len() < RETRIES_MAX;
            let heard = match self.failures.strikes(name) {
                strikes @ STRIKES_MAX.. if has_room => {
                    self.give_up(mail, &cursor, strikes == STRIKES_MAX).await
                }
                _ => self.hear(mail, &cursor).await,
            };
            let error = match heard {
                Ok(Fetched::Mail(heard)) => {
                    fetched.push((heard, cursor.clone()));
                    continue;
                }
                Ok(Fetched::Notice(heard)) if has_room => {
                    tracing::warn!(
                        uid = mail.uid,
                        "a mail cannot be read; a notice takes its place"
                    );
                    cursor.retry_later(mail.uid, settings, now);
                    fetched.push((heard, cursor.clone()));
                    continue;
                }
                Ok(Fetched::Nothing) if is_last => {
                    self.keep(std::mem::take(&mut fetched)).await?;
                    self.commit(Vec::new(), &cursor).await?;
                    continue;
                }
                Ok(Fetched::Nothing) => continue,
                Ok(Fetched::Notice(_)) => {
                    anyhow!("{RETRIES_MAX} other mails cannot be read either")
                }
                Err(error) => error,
            };
            self.keep(fetched).await?;
            self.failures.note(name, &format!("{error:#}"), Instant::now());
            return Err(error.context(format!("mail {} cannot be fetched", mail.uid)));
        }
        self.keep(fetched).await.map(|()| cursor)
    }

    /// Fetches those mails again whose time has come.
    async fn retry(&mut self, mut cursor: Cursor) -> Result<Cursor> {
        let (settings, now) = (&self.account.settings, jiff::Timestamp::now().as_second());
        while let Some(uid) = cursor.take_retry(settings, now) {
            // The try is counted first, since this mail may be what breaks the connection.
            self.commit(Vec::new(), &cursor).await?;
            let fetching = async {
                let Some(mail) = self.imap.find(uid).await? else { return Ok(Fetched::Nothing) };
                self.hear(&mail, &cursor).await
            };
            let fetched: Result<_> = fetching.await;
            match fetched.with_context(|| format!("mail {uid} still cannot be fetched"))? {
                Fetched::Mail(heard) => {
                    cursor.end_retries(uid);
                    let kept = self.commit(vec![heard], &cursor).await;
                    kept.with_context(|| format!("mail {uid} still cannot be kept"))?;
                    if settings.mark_read {
                        self.imap.mark_read(uid).await?;
                    }
                }
                Fetched::Nothing => {
                    cursor.end_retries(uid);
                    self.commit(Vec::new(), &cursor).await?;
                }
                Fetched::Notice(_) => (),
            }
        }
        Ok(cursor)
    }

    /// Commits mails with the cursor behind them: together, or else one by one, which finds the one that is to blame.
    async fn keep(&mut self, mails: Vec<(Heard, Cursor)>) -> Result<()> {
        let are_kept = match &mails[..] {
            [_, .., (_, last)] => self
                .commit(mails.iter().map(|(heard, _)| heard.clone()).collect(), last)
                .await
                .is_ok(),
            _ => false,
        };
        for (heard, next) in mails {
            let name = (next.validity, next.uid);
            if !are_kept && let Err(error) = self.commit(vec![heard], &next).await {
                // The mail is to blame only if the inbox takes something else.
                if let Ok(Some(same)) = self.inbox.cursor().await
                    && self.inbox.take(Vec::new(), Some(same)).await.is_ok()
                {
                    self.failures.note(name, &format!("{error:#}"), Instant::now());
                }
                return Err(error.context(format!("mail {} cannot be kept", next.uid)));
            }
            if self.account.settings.mark_read && !next.is_retried(next.uid) {
                self.imap.mark_read(next.uid).await?;
            }
        }
        Ok(())
    }

    async fn hear(&mut self, mail: &Listed, cursor: &Cursor) -> Result<Fetched> {
        if mail.uid <= cursor.old_until && self.arrived_before(mail, cursor.since).await? {
            return Ok(Fetched::Nothing);
        }
        let is_large = mail.bytes > MAIL_BYTES_MAX;
        let section = if is_large { "[]<0.1048576>" } else { "[]" };
        let raw = self.imap.fetch(mail.uid, section).await?;
        let Some(raw) = raw.filter(|raw| !raw.is_empty() || mail.bytes == 0) else {
            ensure!(self.imap.find(mail.uid).await?.is_none(), "the server gives nothing of it");
            return Ok(Fetched::Nothing);
        };
        let account = self.account.clone();
        let reading = tokio::task::spawn_blocking(move || {
            read::read(&account, &raw, is_large || raw.len() > MAIL_BYTES_MAX)
        });
        match tokio::time::timeout(READING_TIME_MAX, reading).await {
            Ok(Ok(heard)) if read::is_placeholder(&heard) => Ok(Fetched::Notice(heard)),
            Ok(Ok(heard)) => Ok(Fetched::Mail(heard)),
            Ok(Err(_)) | Err(_) => self.give_up(mail, cursor, true).await,
        }
    }

    /// Moving a mailbox can give ten years of mail today's date. The newest `Received` keeps the true one.
    async fn arrived_before(&mut self, mail: &Listed, since: i64) -> Result<bool> {
        if mail.arrived.is_some_and(|at| at < since) {
            return Ok(true);
        }
        let header = self.imap.fetch(mail.uid, "[HEADER]").await?.unwrap_or_default();
        // A day allows for a server that writes its time zone wrong.
        Ok(read::received(&header).is_some_and(|at| at < since - 86_400))
    }

    async fn give_up(
        &mut self,
        mail: &Listed,
        cursor: &Cursor,
        with_header: bool,
    ) -> Result<Fetched> {
        let header = if with_header { self.imap.fetch(mail.uid, "[HEADER]").await? } else { None };
        let (account, id) = (self.account.clone(), format!("{}-{}", cursor.validity, mail.uid));
        let notice = move || read::notice(&account, &header.unwrap_or_default(), &id);
        let notice = tokio::task::spawn_blocking(notice).await;
        notice.map(Fetched::Notice).context("its header cannot be read")
    }

    async fn commit(&mut self, heard: Vec<Heard>, cursor: &Cursor) -> Result<()> {
        self.inbox.take(heard, Some(serde_json::to_string(cursor)?)).await
    }
}
