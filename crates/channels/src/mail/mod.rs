//! One mailbox as a channel: IMAP brings its mail, SMTP submission takes ours.
//!
//! Read `watch` (which mail is next) over `imap`, `read` (what a mail says), and `compose` and `smtp`.
//! Keeps nothing that must last, and deletes and moves no mail.

mod charset;
mod check;
mod compose;
mod cursor;
mod envelope;
mod failures;
mod html;
mod imap;
mod machines;
mod markdown;
mod names;
mod oauth;
mod parts;
mod quotes;
mod read;
mod smtp;
mod tnef;
mod token;
mod watch;
mod wire;

#[cfg(test)]
mod tests;

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use tandem_channel_api::{Adapter, Inbox, Later, Outgoing, Secrets, Sent};
use tandem_channel_settings::mail::Mail;

pub(crate) fn open(settings: &Mail, secrets: &Secrets, own_key: &[u8]) -> Arc<dyn Adapter> {
    Arc::new(Mailbox {
        account: Arc::new(Account::new(settings, secrets, own_key)),
        failures: failures::Failures::default(),
        sender: smtp::Sender::new(),
    })
}

/// What reading and sending both need to know.
struct Account {
    /// With its addresses in ASCII.
    settings: Mail,
    password: String,
    /// None if it logs in with the password.
    access: Option<oauth::Access>,
    tokens: token::Tokens,
    trust: wire::Trust,
}

impl Account {
    fn new(settings: &Mail, secrets: &Secrets, own_key: &[u8]) -> Self {
        let settings = settings.on_wire();
        Self {
            password: secrets.secret.clone(),
            access: oauth::Access::new(&settings, secrets).ok().flatten(),
            tokens: token::Tokens::new(own_key, &settings.address),
            trust: wire::Trust::new(&settings.ca_pem),
            settings,
        }
    }

    /// A server's refusal of a login, which may repeat the command.
    fn without_password(&self, said: &str) -> String {
        let (user, password) = (self.settings.login(), &self.password);
        let plain = STANDARD.encode(format!("\0{user}\0{password}"));
        let forms = [plain, STANDARD.encode(password), imap::quoted(password), password.clone()];
        forms.iter().fold(said.to_owned(), |said, form| said.replace(form, "…"))
    }

    /// What to check after a server has refused the login for good.
    fn login_advice(&self) -> &'static str {
        match self.settings.has_oauth() {
            true => "check that the application may use this mailbox",
            false => "the user name or password is wrong, or the provider wants an app password",
        }
    }
}

struct Mailbox {
    account: Arc<Account>,
    failures: failures::Failures,
    sender: smtp::Sender,
}

impl fmt::Debug for Mailbox {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Mailbox({})", self.account.settings.address)
    }
}

impl Adapter for Mailbox {
    fn serve(&self, inbox: Arc<dyn Inbox>) -> Later<'_, anyhow::Result<()>> {
        Box::pin(watch::serve(&self.account, &self.failures, inbox))
    }

    fn check(&self) -> Later<'_, anyhow::Result<Option<String>>> {
        Box::pin(async { check::check(&self.account, &self.sender).await.map(Some) })
    }

    fn send(&self, message: Outgoing) -> Later<'_, Sent> {
        self.send_within(message, smtp::TRY_TIMEOUT, Box::pin(async { Ok(()) }))
    }

    fn send_timeout(&self) -> Duration {
        smtp::TRY_TIMEOUT
    }

    fn send_within<'a>(
        &'a self,
        message: Outgoing,
        limit: Duration,
        permit: Later<'a, anyhow::Result<()>>,
    ) -> Later<'a, Sent> {
        Box::pin(self.sender.send(&self.account, message, limit, permit))
    }
}

/// The largest file of a mail, in and out.
const FILE_BYTES_MAX: usize = 25 << 20;

/// A text as one line of at most so many characters.
fn one_line(text: &str, chars_max: usize) -> String {
    // Marks of direction let "fdp.exe" be shown as "exe.pdf".
    let is_shown = |c: &char| !matches!(c, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    let chars = text.trim().chars().filter(is_shown).take(chars_max);
    chars.map(|c| if c.is_control() { ' ' } else { c }).collect::<String>().trim().to_owned()
}
