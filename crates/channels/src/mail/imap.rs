//! The few commands of IMAP (RFC 3501, RFC 2177, RFC 2971) that reading one folder takes. Decides nothing about mail.
//!
//! A command has succeeded only when its own OK has come: a refusal or a hang-up never looks like an empty folder.
//! Lines that are not understood are passed over, as providers bend the grammar and give their reasons in GBK.

use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};
use base64::Engine;
use base64::engine::general_purpose::{STANDARD, STANDARD_NO_PAD};
use tandem_channel_settings::mail::Security;
use tokio::time::{Instant, timeout, timeout_at};

use super::failures::is_temporary;
use super::wire::{SILENCE_MAX, Wire, no_greeting};
use super::{Account, one_line};

/// Of a larger mail only the beginning is read.
pub(super) const MAIL_BYTES_MAX: usize = 64 << 20;
/// Ends a command of a server that talks for ever.
const COMMAND_TIME_MAX: Duration = Duration::from_secs(15 * 60);
const LISTED_MAX: usize = 5_000_000;

pub(super) struct Imap {
    wire: Wire,
    tag: u64,
    can_idle: bool,
    /// How many mails the folder has, as last heard.
    exists: u32,
    /// Whether that has changed since the folder was selected.
    has_rung: bool,
}

/// A folder, just selected.
#[derive(Default)]
pub(super) struct Folder {
    pub validity: u32,
    /// NetEase does not say.
    pub next_uid: Option<u32>,
}

/// A mail in the folder.
pub(super) struct Listed {
    pub uid: u32,
    pub bytes: usize,
    /// In Unix seconds.
    pub arrived: Option<i64>,
}

/// The server has said NO or BAD, and the line is still good.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
struct Refusal(String);

#[derive(PartialEq)]
enum End {
    Done,
    AsksForMore,
}

/// A response, and the last literal in it.
struct Response {
    text: String,
    literal: Option<Vec<u8>>,
}

impl Imap {
    /// Logs in. The server has so long to connect and to greet.
    pub(super) async fn connect(account: &Account, greeting: Duration) -> Result<Self> {
        let server = account.settings.imap();
        let mut wire = Wire::connect(&server, &account.trust, greeting).await?;
        let greeting = one_line(&wire.line().await.with_context(|| no_greeting(&server))?, 300);
        ensure!(greeting.starts_with("* "), "{}: it says {greeting:?}", no_greeting(&server));
        ensure!(starts_with(&greeting, "* OK"), "it greets with {greeting:?}");
        wire.timeout = SILENCE_MAX;
        let mut imap = Self { wire, tag: 0, can_idle: false, exists: 0, has_rung: false };
        if server.security == Security::Starttls {
            imap.run("STARTTLS", drop).await.context("STARTTLS failed")?;
            imap.wire = imap.wire.secure(&server, &account.trust).await?;
        }
        if let Err(error) = imap.login(account).await {
            let Refusal(said) = error.downcast()?;
            account.forget_token().await;
            let advice = if greeting.contains("Microsoft Exchange") && !account.settings.has_oauth()
            {
                // Microsoft 365 may answer a password with "Server Unavailable".
                "check the user name and password; Microsoft 365 takes no passwords and needs oauth_url"
            } else if is_temporary(&said) && !said.to_lowercase().contains("password") {
                // Some servers list every possible cause in one refusal.
                "for now"
            } else {
                account.login_advice()
            };
            bail!("the login is refused: {} ({advice})", account.without_password(&said));
        }
        let mut can_idle = false;
        let is_idle = |word: &str| word.eq_ignore_ascii_case("IDLE");
        imap.run("CAPABILITY", |said| can_idle |= said.text.split(' ').any(is_idle)).await?;
        imap.can_idle = can_idle;
        // 163 and 126 answer SELECT with "Unsafe Login" unless the client has named itself.
        let id = concat!(r#"ID ("name" "Tandem" "version" ""#, env!("CARGO_PKG_VERSION"), "\")");
        imap.attempt(id).await?;
        Ok(imap)
    }

    async fn login(&mut self, account: &Account) -> Result<()> {
        let (user, password) = (account.settings.login(), &account.password);
        let (way, line) = if account.settings.has_oauth() {
            ("XOAUTH2", account.xoauth2().await?)
        } else if user.is_ascii() && password.is_ascii() {
            return self.run(&format!("LOGIN {} {}", quoted(user), quoted(password)), drop).await;
        } else {
            ("PLAIN", STANDARD.encode(format!("\0{user}\0{password}")))
        };
        self.run(&format!("AUTHENTICATE {way}"), drop).await?;
        self.wire.say(&line).await?;
        // Some explain why they refuse a token, and say NO only when that is answered.
        if self.finish(drop).await? == End::AsksForMore {
            self.wire.say("").await?;
            self.finish(drop).await?;
        }
        Ok(())
    }

    pub(super) async fn select(&mut self, name: &str) -> Result<Folder> {
        let mut folder = Folder::default();
        let note = |said: Response| {
            folder.validity = number_after(&said.text, "[UIDVALIDITY ").unwrap_or(folder.validity);
            folder.next_uid = number_after(&said.text, "[UIDNEXT ").or(folder.next_uid);
        };
        let selected = self.run(&format!("SELECT {}", quoted(&utf7(name))), note).await;
        selected.with_context(|| format!("the folder {name:?} cannot be opened"))?;
        self.has_rung = false;
        Ok(folder)
    }

    /// The highest UID in the folder, or 0.
    pub(super) async fn last_uid(&mut self) -> Result<u32> {
        if self.exists == 0 {
            return Ok(0);
        }
        let mut last = None;
        let command = format!("FETCH {} (UID)", self.exists);
        self.run(&command, |said| last = last.max(uid_of(&said.text))).await?;
        last.context("the server does not name its last mail")
    }

    /// The mail with this UID, unless it has gone.
    pub(super) async fn find(&mut self, uid: u32) -> Result<Option<Listed>> {
        let listed = self.list(uid.saturating_sub(1), &uid.to_string()).await?;
        Ok(listed.into_iter().find(|mail| mail.uid == uid))
    }

    /// The mails after this one, in their order.
    pub(super) async fn list_after(&mut self, last: u32) -> Result<Vec<Listed>> {
        self.list(last, "*").await
    }

    async fn list(&mut self, last: u32, until: &str) -> Result<Vec<Listed>> {
        let mut mails = Vec::new();
        let Some(first) = last.checked_add(1).filter(|_| self.exists > 0) else { return Ok(mails) };
        let note = |Response { text, .. }| {
            // `n:*` also names the last mail when that is below n (RFC 3501 §6.4.8).
            if let Some(uid) = uid_of(&text).filter(|uid| *uid > last && mails.len() < LISTED_MAX) {
                let bytes = number_after(&text, "RFC822.SIZE ").unwrap_or(0) as usize;
                mails.push(Listed { uid, bytes, arrived: arrival(&text) });
            }
        };
        self.run(&format!("UID FETCH {first}:{until} (UID RFC822.SIZE INTERNALDATE)"), note)
            .await?;
        // News of flags may name a mail a second time, without its size.
        mails.sort_by_key(|mail| (mail.uid, std::cmp::Reverse(mail.bytes)));
        mails.dedup_by_key(|mail| mail.uid);
        Ok(mails)
    }

    /// A section of a mail, such as `[]` or `[HEADER]`. None if the mail has gone.
    pub(super) async fn fetch(&mut self, uid: u32, section: &str) -> Result<Option<Vec<u8>>> {
        let mut found = None;
        let note = |Response { text, literal }| {
            let is_empty = after(&text, "] \"\"").is_some();
            if uid_of(&text).is_none_or(|named| named == uid) && (literal.is_some() || is_empty) {
                found = Some(literal.unwrap_or_default());
            }
        };
        self.run(&format!("UID FETCH {uid} (UID BODY.PEEK{section})"), note).await?;
        Ok(found)
    }

    pub(super) async fn mark_read(&mut self, uid: u32) -> Result<()> {
        if let Err(error) = self.run(&format!("UID STORE {uid} +FLAGS.SILENT (\\Seen)"), drop).await
        {
            let Refusal(why) = error.downcast()?;
            tracing::warn!(uid, why, "a mail was taken, but cannot be marked as read");
        }
        Ok(())
    }

    /// Waits until the server tells of new mail, or for so long.
    pub(super) async fn wait(&mut self, pause: Duration) -> Result<()> {
        let until = Instant::now() + pause;
        if self.has_rung {
            return Ok(());
        }
        if self.can_idle {
            self.begin("IDLE").await?;
            match self.finish(drop).await {
                Err(error) if error.is::<Refusal>() => self.can_idle = false,
                begun => begun.map(drop)?,
            }
        }
        while !self.has_rung && Instant::now() < until {
            let Ok(stirred) = timeout_at(until, self.wire.stirs()).await else { break };
            stirred?;
            self.response().await?;
        }
        if self.can_idle {
            self.wire.say("DONE").await?;
            self.finish(drop).await?;
        }
        Ok(())
    }

    /// Runs a command whose refusal does no harm.
    async fn attempt(&mut self, command: &str) -> Result<()> {
        self.run(command, drop).await.or_else(|error| error.downcast::<Refusal>().map(drop))
    }

    async fn run(&mut self, command: &str, note: impl FnMut(Response)) -> Result<()> {
        self.begin(command).await?;
        self.finish(note).await.map(drop)
    }

    async fn begin(&mut self, command: &str) -> Result<()> {
        self.tag += 1;
        self.wire.say(&format!("t{} {command}", self.tag)).await
    }

    /// Reads until the command has ended or the server asks for more.
    async fn finish(&mut self, mut note: impl FnMut(Response)) -> Result<End> {
        let tag = format!("t{} ", self.tag);
        let reading = async {
            loop {
                let said = self.response().await?;
                match said.text.strip_prefix(&tag) {
                    Some(end) if starts_with(end, "OK") => return Ok(End::Done),
                    Some(end) => bail!(Refusal(one_line(end, 500))),
                    None if said.text.starts_with('+') => return Ok(End::AsksForMore),
                    None => note(said),
                }
            }
        };
        timeout(COMMAND_TIME_MAX, reading).await.context("the server does not come to an end")?
    }

    async fn response(&mut self) -> Result<Response> {
        let mut said = Response { text: self.wire.line().await?, literal: None };
        ensure!(!starts_with(&said.text, "* BYE"), "it hung up: {}", one_line(&said.text, 300));
        match said.text.split_whitespace().take(3).collect::<Vec<_>>()[..] {
            ["*", count, news] if news.eq_ignore_ascii_case("EXISTS") => {
                let count = count.parse().context("the server cannot count its mails")?;
                self.has_rung |= count != self.exists;
                self.exists = count;
            }
            ["*", _, news] if news.eq_ignore_ascii_case("EXPUNGE") => {
                self.exists = self.exists.saturating_sub(1);
            }
            _ => (),
        }
        while let Some(count) = literal_bytes(&said.text) {
            ensure!(said.text.len() < 1 << 16, "the server sent a response without end");
            said.literal = Some(self.wire.bytes(count, MAIL_BYTES_MAX + 1).await?);
            said.text = format!("{} {}", said.text, self.wire.line().await?);
        }
        Ok(said)
    }
}

fn literal_bytes(text: &str) -> Option<usize> {
    text.strip_suffix('}')?.rsplit_once('{')?.1.parse().ok()
}

fn starts_with(text: &str, start: &str) -> bool {
    text.get(..start.len()).is_some_and(|first| first.eq_ignore_ascii_case(start))
}

fn after<'a>(text: &'a str, word: &str) -> Option<&'a str> {
    text.to_ascii_uppercase().find(word).map(|at| &text[at + word.len()..])
}

fn number_after(text: &str, word: &str) -> Option<u32> {
    after(text, word)?.split(|c: char| !c.is_ascii_digit()).next()?.parse().ok()
}

fn uid_of(text: &str) -> Option<u32> {
    let items = after(text, " FETCH ")?;
    number_after(items, "(UID ").or_else(|| number_after(items, " UID "))
}

fn arrival(text: &str) -> Option<i64> {
    let date = after(text, "INTERNALDATE \"")?.split('"').next()?.trim();
    jiff::Timestamp::strptime("%d-%b-%Y %H:%M:%S %z", date).ok().map(|at| at.as_second())
}

pub(super) fn quoted(text: &str) -> String {
    format!("\"{}\"", text.replace('\\', "\\\\").replace('"', "\\\""))
}

/// A folder's name as servers spell it (RFC 3501 §5.1.3).
fn utf7(name: &str) -> String {
    let chars: Vec<char> = name.chars().collect();
    let spell = |run: &[char]| {
        let run = String::from_iter(run);
        if run.is_ascii() {
            return run.replace('&', "&-");
        }
        let bytes: Vec<u8> = run.encode_utf16().flat_map(u16::to_be_bytes).collect();
        format!("&{}-", STANDARD_NO_PAD.encode(bytes).replace('/', ","))
    };
    chars.chunk_by(|a, b| a.is_ascii() == b.is_ascii()).map(spell).collect()
}
