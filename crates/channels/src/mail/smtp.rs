//! One try to submit one mail (RFC 6409, RFC 5321), and the truth about it. It repeats a mail only from the main
//! address, after the server has refused it from an alias.
//!
//! Before the final dot the server certainly does not have the mail. After it, only a reply says.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use tandem_channel_api::{Later, Outgoing, Sent};
use tandem_channel_settings::mail::Security;
use tandem_channel_settings::mail::address::readable;
use tokio::sync::Semaphore;
use tokio::time::{Instant, timeout, timeout_at};

use super::compose::{Composed, compose};
use super::wire::{SILENCE_MAX, Wire, no_greeting};
use super::{Account, one_line};

/// Providers refuse or lock an account that opens many connections.
const CONNECTIONS_MAX: usize = 3;
/// How long a mail waits for one of them before it goes back to the outbox.
const TURN_TIMEOUT: Duration = Duration::from_secs(8);

/// For the greeting, MAIL and RCPT (RFC 5321 §4.5.3.2.1 to 3), and for the commands that it does not list.
const COMMAND_TIMEOUT: Duration = Duration::from_secs(5 * 60);
/// For the reply to DATA (§4.5.3.2.4).
const DATA_TIMEOUT: Duration = Duration::from_secs(2 * 60);
/// For each block of the mail (§4.5.3.2.5).
const BLOCK_TIMEOUT: Duration = Duration::from_secs(3 * 60);
/// For the reply to the final dot (§4.5.3.2.6). Servers scan the mail then, and giving up early sends it twice.
const DOT_TIMEOUT: Duration = Duration::from_secs(10 * 60);
/// For a whole try. Its last third is kept for the reply to the final dot.
pub(super) const TRY_TIMEOUT: Duration = DOT_TIMEOUT.saturating_mul(3);

/// How long a refused password is not tried again, however many mails wait: providers lock the account.
const LOGIN_PAUSE: Duration = Duration::from_secs(60);

/// How long no mail is offered after the account has reached a sending limit. Microsoft 365 throttles senders that go on.
const QUOTA_PAUSE: Duration = Duration::from_secs(5 * 60);

/// Between the attempts of a mail at a sending limit. They then take three days, and a provider may refuse for a whole day.
const QUOTA_RETRY: Duration = Duration::from_secs(30 * 60);

/// In lower case: replies with a permanent code that only mean that the account has sent too much for now.
const OVER_QUOTA: &[&str] = &[
    // Google Workspace Admin Help, "Gmail SMTP errors and codes".
    " 5.4.5 ",
    "daily smtp relay",
    // Microsoft Learn, on the limits of SMTP AUTH submissions, their throttling, and Exchange Online's non-delivery reports.
    "submissionquotaexceeded",
    "submission quota exceeded",
    "sender throttled",
    " 5.1.90 ",
    " 5.7.232 ",
    " 5.7.233 ",
    " 5.7.236 ",
    // NetEase's list of bounce codes, and QQ Mail.
    " mi:stc",
    " rp:trc",
    "sender frequency limited",
];

/// In lower case: how Microsoft 365, Postfix and others refuse a sender after `MAIL` has been accepted.
const SENDER_REFUSED: &[&str] = &[
    "5.7.60",
    "553 5.7.1",
    "sendas",
    "send as",
    "sender",
    "mail from",
    "from address",
    "from header",
    "not verified",
];

/// A reply of 4xx or 5xx.
#[derive(Debug, thiserror::Error)]
#[error("{said}")]
struct Refusal {
    is_final: bool,
    is_over_quota: bool,
    /// The mail might be taken from another address.
    is_about_sender: bool,
    said: String,
}

/// A reply that is neither the expected one nor a refusal.
#[derive(Debug, thiserror::Error)]
#[error("it answers out of turn: {0}")]
struct OutOfTurn(String);

impl Refusal {
    fn for_good(said: String) -> Self {
        Self { is_final: true, is_over_quota: false, is_about_sender: false, said }
    }
}

/// What the submissions of one try share.
struct Try<'a> {
    mail: Composed,
    /// Awaited before the first final dot. A second one follows only a refusal, so one permit covers both.
    permit: Option<Later<'a, Result<()>>>,
    dot_by: Instant,
    end_by: Instant,
}

/// Why a submission has failed.
struct Failure {
    sent: Sent,
    /// The server's words, if it has refused the sender for good.
    sender_refused: Option<String>,
}

impl Failure {
    fn new(account: &Account, error: &anyhow::Error, without_reply: fn(String) -> Sent) -> Self {
        let (why, refusal) = (described(account, error), error.downcast_ref::<Refusal>());
        let sent = match refusal {
            Some(Refusal { is_over_quota: true, .. }) => Sent::Postponed(
                format!("{why} (the account has reached a sending limit)"),
                QUOTA_RETRY,
            ),
            Some(Refusal { is_final: true, .. }) => Sent::Refused(why),
            Some(Refusal { is_final: false, .. }) => Sent::Later(why),
            None => without_reply(why),
        };
        let of_sender = refusal.filter(|it| it.is_final && it.is_about_sender);
        Self { sent, sender_refused: of_sender.map(|it| it.said.clone()) }
    }
}

/// What the mails of one mailbox share.
pub(super) struct Sender {
    turns: Semaphore,
    /// Until when the server is left alone, and what mails are told meanwhile.
    pause: Mutex<Option<(Instant, Sent)>>,
}

impl Sender {
    pub(super) fn new() -> Self {
        Self { turns: Semaphore::new(CONNECTIONS_MAX), pause: Mutex::default() }
    }

    pub(super) async fn send(
        &self,
        account: &Arc<Account>,
        message: Outgoing,
        limit: Duration,
        permit: Later<'_, Result<()>>,
    ) -> Sent {
        let start = Instant::now();
        let (dot_by, end_by) = (start + limit * 2 / 3, start + limit);
        let Ok(_turn) = timeout(TURN_TIMEOUT.min(limit / 2), self.turns.acquire()).await else {
            return Sent::Later("other mails are being sent".to_owned());
        };
        let own = account.clone();
        let mail = match tokio::task::spawn_blocking(move || compose(&own, message)).await {
            Ok(Ok(mail)) => mail,
            Ok(Err(error)) => return Sent::Refused(error.to_string()),
            Err(_) => return Sent::Refused("no mail can be made of this message".to_owned()),
        };
        let pause = self.pause().clone();
        if let Some((_, sent)) = pause.filter(|(until, _)| Instant::now() < *until) {
            return sent;
        }
        let (main, alias) = (&account.settings.address, mail.alias.clone());
        let mut attempt = Try { mail, permit: Some(permit), dot_by, end_by };
        let mut result = self.submit(account, &mut attempt, alias.as_ref().unwrap_or(main)).await;
        if let (Some(alias), Err(Failure { sender_refused: Some(said), .. })) = (alias, &result) {
            let [main, alias] = [main, &alias].map(|address| shown(address));
            attempt.mail.changes.push(format!(
                "Sent from {main}, because the mail server does not allow sending from {alias} ({said})."
            ));
            result = self.submit(account, &mut attempt, &account.settings.address).await;
        }
        let Composed { id, changes, .. } = attempt.mail;
        match result.map(|refused| [changes, refused].concat()) {
            Ok(changes) if changes.is_empty() => Sent::Accepted(vec![id]),
            Ok(changes) => Sent::Altered(vec![id], changes.join(" ")),
            Err(Failure { sent, .. }) => {
                if matches!(sent, Sent::Postponed(..)) {
                    *self.pause() = Some((Instant::now() + QUOTA_PAUSE, sent.clone()));
                }
                sent
            }
        }
    }

    /// Submits the mail on a connection of its own. Returns a sentence for each copy that was refused.
    async fn submit(
        &self,
        account: &Account,
        attempt: &mut Try<'_>,
        from: &str,
    ) -> Result<Vec<String>, Failure> {
        let (dot_by, end_by) = (attempt.dot_by, attempt.end_by);
        // What fails before a mail is named is the account's problem, so the mail waits until that is fixed.
        let opening = self.open(account, SILENCE_MAX, COMMAND_TIMEOUT);
        let (mut wire, offers) = by(dot_by, opening).await.map_err(|error| Failure {
            sent: Sent::Later(described(account, &error)),
            sender_refused: None,
        })?;
        let (mail, permit) = (&attempt.mail, &mut attempt.permit);
        let offering = async {
            let refused = offer(&mut wire, account, &offers, mail, from).await?;
            if let Some(permit) = permit.take() {
                permit.await.context("the cluster did not confirm this try")?;
            }
            Ok(refused)
        };
        let refused = by(dot_by, offering).await;
        let refused = refused.map_err(|error| Failure::new(account, &error, Sent::Later))?;
        wire.timeout = DOT_TIMEOUT;
        let ended = by(end_by, ask(&mut wire, ".", '2')).await;
        ended.map_err(|error| Failure::new(account, &error, Sent::Unknown))?;
        // The mail has gone, whatever comes of the farewell.
        let farewell = end_by.min(Instant::now() + Duration::from_millis(500));
        let _ = by(farewell, ask(&mut wire, "QUIT", '2')).await;
        Ok(refused)
    }

    /// Logs in and names the sender, and sends no mail. The server has so long to connect and to greet.
    pub(super) async fn check(&self, account: &Account, greeting: Duration) -> Result<()> {
        let (mut wire, _) = self.open(account, greeting, greeting).await?;
        let named = name_sender(&mut wire, &account.settings.address, "").await;
        let refused = "the sender is refused (check that `user` may send as `address`)";
        named.context(refused)?;
        // Postfix refuses a sender only at RCPT (`smtpd_delay_reject`). A refusal of the recipient says nothing.
        let recipient = format!("RCPT TO:<{}>", account.settings.address);
        if let Err(error) = ask(&mut wire, &recipient, '2').await
            && error.to_string().to_lowercase().contains("sender")
        {
            return Err(error.context(refused));
        }
        let _ = wire.say("QUIT").await;
        Ok(())
    }

    /// A connection that is encrypted and logged in, and the server's extensions.
    async fn open(
        &self,
        account: &Account,
        connecting: Duration,
        greeting: Duration,
    ) -> Result<(Wire, Vec<String>)> {
        let (server, from) = (account.settings.smtp(), &account.settings.address);
        let mut wire = Wire::connect(&server, &account.trust, connecting).await?;
        wire.timeout = greeting;
        match reply(&mut wire, '2').await {
            Err(error) if !error.is::<Refusal>() => return Err(error.context(no_greeting(&server))),
            greeted => greeted.context("the server refuses the connection")?,
        };
        wire.timeout = COMMAND_TIMEOUT;
        let hello = format!("EHLO {}", from.rsplit('@').next().unwrap_or_default());
        let mut offers = ask(&mut wire, &hello, '2').await?;
        if server.security == Security::Starttls {
            ensure!(offered(&offers, "STARTTLS").is_some(), "it does not offer STARTTLS");
            ask(&mut wire, "STARTTLS", '2').await?;
            wire = wire.secure(&server, &account.trust).await?;
            offers = ask(&mut wire, &hello, '2').await?;
        }
        if account.settings.smtp_login
            && let Err(error) = login(&mut wire, account, &offers).await
        {
            let Refusal { is_final, said, .. } = error.downcast()?;
            let advice = if is_final { account.login_advice() } else { "for now" };
            let why =
                format!("the login is refused: {} ({advice})", account.without_password(&said));
            if account.settings.has_oauth() {
                account.forget_token().await;
            } else {
                let sent = Sent::Later(format!("{server}: {why}"));
                *self.pause() = Some((Instant::now() + LOGIN_PAUSE, sent));
            }
            bail!(why);
        }
        self.pause().take_if(|(_, sent)| matches!(sent, Sent::Later(_)));
        Ok((wire, offers))
    }

    fn pause(&self) -> MutexGuard<'_, Option<(Instant, Sent)>> {
        self.pause.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

async fn by<T>(deadline: Instant, step: impl Future<Output = Result<T>>) -> Result<T> {
    timeout_at(deadline, step).await.ok().context("the server is too slow")?
}

fn described(account: &Account, error: &anyhow::Error) -> String {
    format!("{}: {error:#}", account.settings.smtp())
}

fn shown(address: &str) -> String {
    readable(address).unwrap_or_else(|| address.to_owned())
}

/// Sends all of a mail but the final dot. Returns a sentence for each copy that was refused.
async fn offer(
    wire: &mut Wire,
    account: &Account,
    offers: &[String],
    mail: &Composed,
    from: &str,
) -> Result<Vec<String>> {
    let has_utf8 = offered(offers, "SMTPUTF8").is_some();
    let head = mail.head(&account.settings, from, has_utf8)?;
    let copies = || mail.cc.iter().chain(&mail.bcc);
    let mut parameters = String::new();
    if offered(offers, "SIZE").is_some() {
        parameters += &format!(" SIZE={}", head.len() + mail.rest.len());
    }
    if has_utf8 && !(mail.to.is_ascii() && copies().all(|copy| copy.is_ascii())) {
        parameters += " SMTPUTF8";
    }
    name_sender(wire, from, &parameters).await?;
    name_recipient(wire, &mail.to, has_utf8).await?;
    let (mut refused, is_alias) = (Vec::new(), from != account.settings.address);
    for copy in copies() {
        let Err(error) = name_recipient(wire, copy, has_utf8).await else { continue };
        // "Too many recipients" is temporary by its code, but no later try would have fewer.
        let is_lost = |it: &&Refusal| it.is_final || it.said.contains("4.5.3");
        match error.downcast_ref::<Refusal>().filter(is_lost) {
            Some(Refusal { is_about_sender, said, .. }) if !(is_alias && *is_about_sender) => {
                refused
                    .push(format!("The mail server refused the copy to {} ({said}).", shown(copy)));
            }
            _ => return Err(error.context(format!("the copy to {}", shown(copy)))),
        }
    }
    wire.timeout = DATA_TIMEOUT;
    ask(wire, "DATA", '3').await?;
    wire.timeout = BLOCK_TIMEOUT;
    wire.write(head.as_bytes()).await?;
    wire.write(&mail.rest).await?;
    Ok(refused)
}

async fn name_sender(wire: &mut Wire, from: &str, parameters: &str) -> Result<()> {
    let mut named = ask(wire, &format!("MAIL FROM:<{from}>{parameters}"), '2').await;
    if let Some(refusal) = named.as_mut().err().and_then(|error| error.downcast_mut::<Refusal>()) {
        // 552 is about the size (RFC 1870 §6.1).
        refusal.is_about_sender = !refusal.said.starts_with("552");
    }
    named.map(drop)
}

async fn name_recipient(wire: &mut Wire, address: &str, has_utf8: bool) -> Result<()> {
    if !has_utf8 && !address.is_ascii() {
        bail!(Refusal::for_good("it takes only addresses in ASCII".to_owned()));
    }
    ask(wire, &format!("RCPT TO:<{address}>"), '2').await.map(drop)
}

async fn login(wire: &mut Wire, account: &Account, offers: &[String]) -> Result<()> {
    let (user, password) = (account.settings.login(), &account.password);
    let ways = offered(offers, "AUTH").unwrap_or_default();
    if account.settings.has_oauth() {
        let line = account.xoauth2().await?;
        ask(wire, "AUTH XOAUTH2", '3').await?;
        return match ask(wire, &line, '2').await {
            // Gmail refuses a token with a challenge, and gives its reason after an empty answer (Google, "OAuth 2.0 Mechanism").
            Err(error) if error.is::<OutOfTurn>() => ask(wire, "", '2').await.map(drop),
            answer => answer.map(drop),
        };
    }
    let last = if ways.contains(&"PLAIN") {
        ask(wire, "AUTH PLAIN", '3').await?;
        format!("\0{user}\0{password}")
    } else {
        ensure!(
            ways.contains(&"LOGIN"),
            "it offers no login by password on this line (check smtp_security; a relay needs smtp_login = false)"
        );
        ask(wire, "AUTH LOGIN", '3').await?;
        ask(wire, &STANDARD.encode(user), '3').await?;
        password.clone()
    };
    ask(wire, &STANDARD.encode(last), '2').await.map(drop)
}

/// The words behind an extension's name, if the server has it.
fn offered<'a>(offers: &'a [String], name: &str) -> Option<Vec<&'a str>> {
    offers.iter().skip(1).find_map(|line| {
        let mut words = line.split([' ', '=']);
        words.next()?.eq_ignore_ascii_case(name).then(|| words.collect())
    })
}

async fn ask(wire: &mut Wire, command: &str, expected: char) -> Result<Vec<String>> {
    wire.say(command).await?;
    reply(wire, expected).await
}

/// The lines of a reply whose code begins with this digit.
async fn reply(wire: &mut Wire, expected: char) -> Result<Vec<String>> {
    let mut lines = Vec::new();
    loop {
        let line = one_line(&wire.line().await?, 500);
        let code = line.get(..3).filter(|code| code.bytes().all(|byte| byte.is_ascii_digit()));
        let Some(code) = code.filter(|_| lines.len() < 100) else {
            bail!("{line:?} is no reply of SMTP");
        };
        lines.push(line.get(4..).unwrap_or_default().to_owned());
        if line[3..].starts_with('-') {
            continue;
        }
        if code.starts_with(expected) {
            return Ok(lines);
        }
        let said = one_line(&format!("{code} {}", lines.join(" ")), 500);
        ensure!(code.starts_with(['4', '5']), OutOfTurn(said));
        let lower = said.to_lowercase();
        let is_about_sender = SENDER_REFUSED.iter().any(|mark| lower.contains(mark));
        let is_over_quota =
            code.starts_with('5') && OVER_QUOTA.iter().any(|mark| lower.contains(mark));
        // 530 asks for a login or for TLS (RFC 4954 §6, RFC 3207 §4), which is not this mail's fault.
        let is_final = code.starts_with('5') && code != "530" && !is_over_quota;
        bail!(Refusal { is_final, is_over_quota, is_about_sender, said });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_timeouts_are_those_of_rfc_5321_and_a_try_has_room_for_the_last() {
        let limits = [COMMAND_TIMEOUT, DATA_TIMEOUT, BLOCK_TIMEOUT, DOT_TIMEOUT, TRY_TIMEOUT / 3];
        assert_eq!(limits.map(|limit| limit.as_secs()), [300, 120, 180, 600, 600]);
    }
}
