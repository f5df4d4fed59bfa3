//! The I/O of fax. The node that has a call runs its transmission. The job leader converts, dials, puts received faxes into
//! the inbox, and settles those whose call has gone without a report.

pub(crate) mod compose;
mod receive;
mod send;

use std::collections::BTreeMap;
use std::sync::{Arc, Weak};
use std::time::Duration;

use anyhow::Context as _;
use rusqlite::Connection;
use tandem_center::{CallId, DialFailure, FailureReason};
use tandem_host::fax::FaxCall;
use tandem_host::workers::when_due;
use tandem_host::{Host, attachments};
use tandem_modem_api::{Mode, Outcome};
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_records::dial_failures;
use tandem_store::all;
use tokio::sync::Mutex;
use tokio::time::{Instant, timeout};

use crate::errors;
use crate::fax::{Ending, FaxCommand, FaxFailure, FaxOutcome, Faxes};
use crate::settings::{Channel, FaxChannel};

/// How long the job leader waits for a report about a call that is gone, or has not appeared yet.
const REPORT_WITHIN: Duration = Duration::from_secs(10);

/// How long a report is repeated while there is no leader. After that, the job leader settles the fax.
const COMMIT_WITHIN: Duration = Duration::from_secs(30);

/// The calls of faxes, each with the message and channel of an outgoing one.
const CALLS: &str = "SELECT call, message, channel FROM fax_outgoing WHERE call IS NOT NULL
                     UNION ALL SELECT call, NULL, '' FROM fax_incoming WHERE ended_ms IS NULL";

/// The job leader's loops. A slow conversion holds up none of the others.
pub(crate) async fn run(node: Weak<dyn Host>) {
    const TO_CONVERT: &str = "SELECT min(next_ms) FROM fax_outgoing WHERE is_converted = 0";
    const TO_DIAL: &str = "SELECT min(next_ms) FROM fax_outgoing WHERE is_converted = 1";
    const TO_DELIVER: &str = "SELECT min(ended_ms) FROM fax_incoming";
    let gone = Mutex::default();
    tokio::join!(
        when_due(node.clone(), |db| due(db, TO_CONVERT), send::convert),
        when_due(node.clone(), |db| due(db, TO_DIAL), send::dial),
        when_due(node.clone(), |db| due(db, TO_DELIVER), receive::deliver),
        when_due(node.clone(), |db| due(db, "SELECT min(0) FROM fax_ocr"), receive::recognise),
        when_due(
            node,
            |db| due(db, &format!("SELECT min(0) FROM ({CALLS})")),
            |node| settle_ended_calls(node, &gone)
        ),
    );
}

fn due(db: &Connection, query: &str) -> rusqlite::Result<Option<i64>> {
    db.prepare_cached(query)?.query_row([], |row| row.get(0))
}

/// Sends or receives the pages of a call that this node has.
pub(crate) async fn transmit(node: Arc<dyn Host>, call: FaxCall) {
    let reported = match call.is_outbound {
        true => send::transmit(&*node, &call).await,
        false => receive::transmit(&*node, &call).await,
    };
    if let Err(error) = reported {
        tracing::warn!(call = %call.call, %error, "the outcome of a fax was not committed");
    }
}

/// `gone` has the time since which each call has been missing.
async fn settle_ended_calls(
    node: Arc<dyn Host>,
    gone: &Mutex<BTreeMap<String, Instant>>,
) -> anyhow::Result<bool> {
    let calls: Vec<(String, Option<i64>, String)> =
        node.ask(|db| all(db, CALLS, [], |row| row.try_into())).await?;
    let mut gone = gone.lock().await;
    let before = std::mem::take(&mut *gone);
    for (call, message, channel) in calls {
        let id = CallId::parse(&call)?;
        if node.read(|center| center.call(id).is_some_and(|call| !call.has_ended())) {
            continue;
        }
        let since = before.get(&call).copied().unwrap_or_else(Instant::now);
        gone.insert(call.clone(), since);
        let ending = match node.ask(move |db| dial_failure(db, id)).await? {
            Some(ending) => ending,
            None if since.elapsed() < REPORT_WITHIN => continue,
            None => FaxFailure::Interrupted.because("the call ended without a result"),
        };
        match message {
            Some(message) => send::report(&*node, (message, &channel), Some(call), ending).await?,
            None => commit(&*node, FaxCommand::ReceptionEnded { call, ending }).await?,
        }
    }
    Ok(false)
}

fn dial_failure(db: &Connection, call: CallId) -> rusqlite::Result<Option<Ending>> {
    let columns = dial_failures::COLUMNS;
    let text = format!("SELECT {columns} FROM dial_failure AS failure WHERE call = ?1");
    let found = all(db, &text, [call.to_string()], |row| dial_failures::read(row, 0))?.pop();
    Ok(found.flatten().map(|DialFailure { reason, sip_status, .. }| {
        let failure = match reason {
            FailureReason::CallLimit => FaxFailure::CallLimit,
            FailureReason::NumberClosed => FaxFailure::NotAllowed,
            FailureReason::Busy => FaxFailure::Busy,
            FailureReason::NoAnswer | FailureReason::SwitchedOff | FailureReason::Suspended => {
                FaxFailure::NoAnswer
            }
            FailureReason::InvalidNumber => FaxFailure::InvalidNumber,
            FailureReason::Rejected | FailureReason::Congestion | FailureReason::Error => {
                FaxFailure::CallFailed
            }
        };
        failure.because(sip_status.map(|status| format!("SIP {status}")).unwrap_or_default())
    }))
}

async fn commit(node: &dyn Host, command: FaxCommand) -> anyhow::Result<()> {
    let committed = timeout(COMMIT_WITHIN, node.execute_patiently::<Faxes>(&command)).await;
    committed.context("the cluster has no leader")?.map(drop)
}

fn settings(node: &dyn Host, channel: &str) -> Result<FaxChannel, ErrorBody> {
    let found =
        node.in_force().config.find::<Channel>(channel).and_then(|channel| channel.fax.clone());
    found.ok_or_else(|| errors::fax_channel_not_found(channel))
}

/// The mode after so many failed transmissions.
fn mode(settings: &FaxChannel, failures: u32) -> Mode {
    let modes = &[Mode::T38, Mode::G711, Mode::G711Slow][usize::from(!settings.t38)..];
    modes[failures as usize % modes.len()]
}

/// The pages of a stored fax; none if the file is lost.
async fn read_pages(
    node: &dyn Host,
    hash: &str,
) -> Result<Option<Vec<tandem_fax::Page>>, ErrorBody> {
    match attachments::read(node.records(), node.file_store(), hash).await {
        Err(error) if error.code == ErrorCode::NotFound => Ok(None),
        read => Ok(tandem_fax::pdf::read(&read?)),
    }
}

fn ending(result: anyhow::Result<Outcome>) -> Ending {
    match result {
        Ok(Outcome { failure: detail, remote_id, bit_rate, ecm, t38 }) => {
            let failure = detail.as_ref().map(|_| FaxFailure::Transmission);
            let outcome = FaxOutcome { failure, remote_id, bit_rate, ecm, t38 };
            Ending { outcome, detail: detail.unwrap_or_default() }
        }
        Err(error) => FaxFailure::Transmission.because(format!("{error:#}")),
    }
}
