//! An administrator's test of a mailbox: logs in at both servers, on connections of its own. Reads and sends no mail.

use std::time::Duration;

use anyhow::{Context as _, Result, bail};
use tokio::time::timeout;

use super::Account;
use super::imap::Imap;
use super::smtp::Sender;

/// For connecting and for the greeting. A port that waits for TLS never greets.
const GREETING_TIMEOUT: Duration = Duration::from_secs(8);
/// For each server. A person waits for the result.
const CHECK_TIMEOUT: Duration = Duration::from_secs(18);

/// Says what was verified. The error has the result of both servers.
pub(super) async fn check(account: &Account, sender: &Sender) -> Result<String> {
    let settings = &account.settings;
    let reading = async {
        Imap::connect(account, GREETING_TIMEOUT).await?.select(&settings.folder).await?;
        Ok(format!("logged in and opened {}", settings.folder))
    };
    let sending = async {
        sender.check(account, GREETING_TIMEOUT).await?;
        let how = if settings.smtp_login { "logged in" } else { "connected" };
        Ok(format!("{how}, and {} is accepted as the sender", settings.address))
    };
    let (imap, smtp) = tokio::join!(in_time(reading), in_time(sending));
    let works = imap.is_ok() && smtp.is_ok();
    let [imap, smtp] = [imap, smtp].map(|result| result.unwrap_or_else(|why| format!("{why:#}")));
    let report = format!("{}: {imap}. {}: {smtp}.", settings.imap(), settings.smtp());
    if works { Ok(report) } else { bail!(report) }
}

async fn in_time(step: impl Future<Output = Result<String>>) -> Result<String> {
    timeout(CHECK_TIMEOUT, step).await.ok().context("the server is too slow")?
}
