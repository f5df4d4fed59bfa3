//! Converts, dials and transmits outgoing faxes. The rules decide what follows from an attempt.

use std::sync::Arc;
use std::time::Duration;

use anyhow::Context as _;
use tandem_fax::pdf;
use tandem_host::fax::{DialError, FaxCall, Job};
use tandem_host::{Host, attachments};
use tandem_modem_api::{Event, Outcome, Page};
use tandem_protocol::error::ErrorCode;
use tandem_settings::clock::unix_ms;
use tandem_store::{all, json};
use tokio::task::spawn_blocking;
use tokio::time::sleep;

use super::{commit, compose, ending, mode, read_pages, settings};
use crate::fax::sending::{IS_DUE, Pending};
use crate::fax::{Ending, FaxCommand, FaxFailure, Faxes, Retries};

/// How often a transmission checks whether its fax was cancelled or erased.
const CHECK_EVERY: Duration = Duration::from_secs(1);

/// Converts the next fax. Its pages are stored, so that every attempt on every node counts the same ones.
pub(super) async fn convert(node: Arc<dyn Host>) -> anyhow::Result<bool> {
    let due = "is_converted = 0 AND next_ms <= ?1";
    let found = node.ask(|db| Pending::find(db, due, [unix_ms() as i64])).await?;
    let Some(Pending { fax, channel, recipient, .. }) = found else { return Ok(false) };
    let message = fax.message.number;
    let ending = match compose::pages(&*node, &channel, &recipient, &fax).await {
        Ok(pages) => {
            match (pages.len() as u32, attachments::store(&*node, pdf::write(pages)).await) {
                (count, Ok(file)) => {
                    let converted = FaxCommand::Converted { message, document: (file.hash, count) };
                    return commit(&*node, converted).await.map(|()| true);
                }
                (_, Err(error)) => FaxFailure::Interrupted.because(error),
            }
        }
        Err(error) if error.code == ErrorCode::Unavailable => {
            FaxFailure::Interrupted.because(error.message)
        }
        Err(error) => FaxFailure::Document.because(error.message),
    };
    report(&*node, (message, &channel), None, ending).await.map(|()| true)
}

/// Dials the next fax whose number is free and whose channel has room.
pub(super) async fn dial(node: Arc<dyn Host>) -> anyhow::Result<bool> {
    let text = "SELECT channel, count(*) FROM fax_outgoing WHERE call IS NOT NULL GROUP BY 1";
    let mut full: Vec<(String, u32)> =
        node.ask(|db| all(db, text, [], |row| row.try_into())).await?;
    full.retain(|(id, calls)| settings(&*node, id).is_ok_and(|of| *calls >= of.calls_max.get()));
    let due = format!("{IS_DUE} AND channel NOT IN (SELECT value ->> 0 FROM json_each(?2))");
    let found =
        node.ask(move |db| Pending::find(db, &due, (unix_ms() as i64, json(&full)))).await?;
    let Some(Pending { fax, channel, recipient, .. }) = found else { return Ok(false) };
    let (message, call) = (fax.message.number, node.new_call_id());
    let dial = FaxCommand::Dial { message, call: call.to_string() };
    if node.execute::<Faxes>(&dial).await?.message.is_none() {
        return Ok(false);
    }
    let may_call = node.may_dial(&recipient).await;
    let ending = match (may_call, settings(&*node, &channel)) {
        (Ok(false), _) => FaxFailure::NotAllowed.because("the number is on the do-not-call list"),
        (Err(why), _) => FaxFailure::CallFailed.because(why),
        (Ok(true), Ok(settings)) => {
            match node.dial_fax(call, &channel, &settings.number, &recipient).await {
                Ok(()) => return Ok(true),
                Err(DialError::NoRoute) => FaxFailure::NotAllowed.because(""),
                Err(DialError::Limited(why)) if why.reason.is_daily() => {
                    FaxFailure::CallLimit.because(why)
                }
                Err(DialError::Limited(why)) => FaxFailure::NotAllowed.because(why),
                Err(DialError::Unavailable(why)) => FaxFailure::CallFailed.because(why),
            }
        }
        (Ok(true), Err(error)) => FaxFailure::NotAllowed.because(error.message),
    };
    report(&*node, (message, &channel), Some(call.to_string()), ending).await.map(|()| true)
}

pub(super) async fn report(
    node: &dyn Host,
    (message, channel): (i64, &str),
    call: Option<String>,
    ending: Ending,
) -> anyhow::Result<()> {
    let retries = settings(node, channel)
        .map(|of| Retries { attempts: of.attempts.get(), seconds: of.retry_seconds.get() })
        .unwrap_or_default();
    commit(node, FaxCommand::AttemptEnded { message, call, ending, retries }).await
}

pub(super) async fn transmit(node: &dyn Host, call: &FaxCall) -> anyhow::Result<()> {
    let id = call.call;
    let attempt = || node.ask(move |db| Pending::find(db, "call = ?1", [id.to_string()]));
    let Some(pending) = attempt().await? else { return Ok(()) };
    let cancelled = async {
        while !matches!(attempt().await, Ok(None)) {
            sleep(CHECK_EVERY).await;
        }
    };
    let result = tokio::select! {
        result = send_pages(node, call, &pending) => result,
        () = cancelled => return Ok(()),
    };
    let fax = (pending.fax.message.number, &*pending.channel);
    report(node, fax, Some(id.to_string()), ending(result)).await
}

/// Begins with the first page that is not confirmed.
async fn send_pages(node: &dyn Host, call: &FaxCall, pending: &Pending) -> anyhow::Result<Outcome> {
    let (settings, details) = (settings(node, &pending.channel)?, &pending.fax.details);
    let stored = read_pages(node, details.document.as_deref().unwrap_or_default()).await?;
    let mut confirmed = details.confirmed;
    let pages = spawn_blocking(move || {
        let rest = stored?.into_iter().skip(confirmed as usize).map(|page| {
            Some(Page {
                width: page.width,
                x_dpi: page.dpi.0,
                y_dpi: page.dpi.1,
                bits: page.bits()?,
            })
        });
        rest.collect::<Option<Vec<Page>>>()
    });
    let pages = pages.await?.context("its pages are lost")?;
    let job = Job { mode: mode(&settings, pending.mode), station_id: settings.number, pages };
    let mut transmission = call.line.start(job)?;
    loop {
        match transmission.next().await {
            Event::Confirmed => confirmed += 1,
            Event::Ended(outcome) => return Ok(outcome),
            Event::Received { .. } => anyhow::bail!("the other side sent a page"),
        }
        let (message, call) = (pending.fax.message.number, call.call.to_string());
        commit(node, FaxCommand::Confirmed { message, call, pages: confirmed }).await?;
    }
}
