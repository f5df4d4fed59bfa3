//! Runs the outbox tasks of conversations: sends a message through its channel, asks a web service or a feature for a flow, or
//! takes the bot's turn. Reports the outcome of one attempt, and decides nothing else.

use std::sync::Arc;
use std::time::Duration;

use tandem_center::flow::IvrResult;
use tandem_channel_api::{Adapter, Attachment, Outgoing, SEND_TIMEOUT, Sent};
use tandem_host::steps::stored_by_version_4;
use tandem_host::{Host, attachments};
use tandem_knowledge::bot::{Candidate, candidates};
use tandem_protocol::error::ErrorCode;
use tandem_settings::clock::unix_ms;
use tandem_store::outbox::{
    DeliveryAttempt, DeliveryStatus, Destination, LEASE_MS, OutboundDelivery, Outbox,
    OutboxCommand, QUICK_PARTNER,
};
use tokio::time::{sleep, timeout};

use crate::Conversations;
use crate::command::{ConversationCommand, Found};
use crate::conversation::MessageFile;
use crate::delivery::{CHANNEL_PARTNER, OUTBOX_TASKS, OutboxTask, outgoing};
use crate::secret_input::owner;
use crate::settings::{Channel, ChannelKind};
use crate::workers::channels::adapter;
use crate::workers::channels::status::note_send;

/// How long a task may take. A third of the lease is left for reporting its outcome.
const TIMEOUT: Duration = Duration::from_secs(20);

/// How long reading a message's files from other nodes or the object store may take: 25 MiB at 2 Mbit/s.
const FILES_TIMEOUT: Duration = Duration::from_secs(120);

/// How often the lease of a message is renewed while its service is slow, and how soon after a renewal has failed.
const RENEW_EVERY: Duration = Duration::from_millis(LEASE_MS as u64 / 3);
const RENEW_AGAIN_AFTER: Duration = Duration::from_secs(1);

/// Enough to keep a mailbox's three connections busy. More would only wait in front of an agent's reply.
pub(crate) const MAIL_PLACES: usize = 32;

/// The largest window of SMPP and CMPP fits.
const SMS_PLACES: usize = 512;

/// For the flows' requests to web services, and as many again for the bot's turns. A conversation has one at a time.
const FLOW_PLACES: usize = 1_024;

pub(crate) fn destination(node: &dyn Host, partner: &str) -> Option<Destination> {
    // The partners of flows end with the number of a step.
    if let Some(name) = [QUICK_PARTNER, OUTBOX_TASKS].into_iter().find(|of| partner.starts_with(of))
    {
        return Some(Destination { name: name.to_owned(), places: FLOW_PLACES });
    }
    let in_force = node.in_force();
    let channel = in_force.config.find::<Channel>(partner.strip_prefix(CHANNEL_PARTNER)?)?;
    let (_, places) = [(ChannelKind::Mail, MAIL_PLACES), (ChannelKind::Sms, SMS_PLACES)]
        .into_iter()
        .find(|(kind, _)| *kind == channel.kind())?;
    Some(Destination { name: partner.to_owned(), places })
}

pub(crate) async fn run(
    node: Arc<dyn Host>,
    task: OutboxTask,
    of: DeliveryAttempt,
    delivery: OutboundDelivery,
) -> DeliveryStatus {
    // A message is handed over by its adapter, which may make it wait first.
    if delivery.needs_hand_over
        && !matches!(task, OutboxTask::Send(_))
        && let Err(error) = node.hand_over_delivery(of).await
    {
        return DeliveryStatus::Later(error.to_string());
    }
    let mut failure = None;
    let (number, step, found) = match task {
        OutboxTask::Send(message) => return send(&*node, message, of, delivery).await,
        OutboxTask::Ask { number, step, request } => {
            let result = match stored_by_version_4(&request) {
                Some(request) => node.run_step(request, None, reference(number, step)).await,
                None => timeout(TIMEOUT, node.run_http_step(&owner(number), &request))
                    .await
                    .unwrap_or(IvrResult::NoInput),
            };
            if let IvrResult::Failed { reason } = &result {
                failure = Some(reason.clone());
            }
            (number, step, Found::Fields(fields(result)))
        }
        OutboxTask::Feature { number, step, request } => {
            let result = node.run_step(request, None, reference(number, step)).await;
            let is_unavailable = matches!(result, IvrResult::Failed { .. });
            (
                number,
                step,
                if is_unavailable { Found::Unavailable } else { Found::Fields(fields(result)) },
            )
        }
        OutboxTask::Turn { number, step } => {
            match crate::engine::written::turn(&*node, number, step).await {
                Ok(found) => (number, step, found),
                Err(error) => return DeliveryStatus::Later(error.to_string()),
            }
        }
        OutboxTask::Find { number, step, question, language } => {
            match articles(&*node, &question, &language).await {
                Ok(found) => (number, step, Found::Articles(found)),
                Err(error) => {
                    tracing::warn!(%error, "the bot cannot search");
                    (number, step, Found::Fields(None))
                }
            }
        }
    };
    let resume = ConversationCommand::Resume { number, step, found, failure };
    match node.execute::<Conversations>(&resume).await {
        Ok(_) => DeliveryStatus::Accepted,
        Err(error) => DeliveryStatus::Unknown(error.to_string()),
    }
}

async fn send(
    node: &dyn Host,
    message: i64,
    of: DeliveryAttempt,
    outbound: OutboundDelivery,
) -> DeliveryStatus {
    let OutboundDelivery { delivery, needs_hand_over, .. } = outbound;
    let in_force = node.in_force();
    let name_of = move |id: &str| {
        in_force.config.agent.iter().find(|agent| agent.id.as_str() == id)?.name.clone()
    };
    let in_force = node.in_force();
    let mailbox_of = move |id: &str| {
        let channel =
            in_force.config.all::<Channel>().iter().find(|channel| channel.id.as_str() == id)?;
        Some(channel.mail.as_ref()?.name.clone())
    };
    let (channel, mut message, files) =
        match node.ask(move |from| outgoing(from, message, delivery, name_of, mailbox_of)).await {
            Ok(Some(found)) => found,
            Ok(None) => return DeliveryStatus::Refused("it was deleted".to_owned()),
            Err(error) => return DeliveryStatus::Later(error.to_string()),
        };
    message.files = tokio::select! {
        read = timeout(FILES_TIMEOUT, read_files(node, files)) => match read {
            Ok(Ok(files)) => files,
            Ok(Err(status)) => return status,
            Err(_) => return DeliveryStatus::Later("its files could not be read in time".to_owned()),
        },
        () = keep_lease(node, of) => {
            return DeliveryStatus::Later("its lease has ended".to_owned());
        }
    };
    let adapter = match adapter(node, &channel).await {
        Ok(adapter) => adapter,
        Err(error) => return DeliveryStatus::Later(format!("channel {channel}: {error:#}")),
    };
    let in_force = node.in_force();
    let shortened =
        match crate::settings::templates::fill_template(&in_force.config, &channel, &mut message) {
            Ok(shortened) => shortened,
            Err(why) => return DeliveryStatus::Refused(why),
        };
    let is_mail =
        in_force.config.find::<Channel>(&channel).is_some_and(|it| it.kind() == ChannelKind::Mail);
    let sent = send_leased(node, &*adapter, message, of, needs_hand_over || is_mail).await;
    let (result, fate) = match sent {
        Sent::Accepted(ids) if !shortened.is_empty() => {
            ("accepted", DeliveryStatus::Shortened(ids, shortened))
        }
        Sent::Altered(ids, how) => ("accepted", DeliveryStatus::Altered(ids, how)),
        Sent::Accepted(ids) => ("accepted", DeliveryStatus::Named(ids)),
        Sent::Refused(why) => ("refused", DeliveryStatus::Refused(why)),
        Sent::Postponed(why, wait) => ("later", DeliveryStatus::Postponed(why, wait)),
        Sent::Later(why) => ("later", DeliveryStatus::Later(why)),
        Sent::Unknown(why) => ("unknown", DeliveryStatus::Unknown(why)),
    };
    node.metrics().channel_sends_total.with_label_values(&[&*channel, result]).inc();
    note_send(node, &channel, fate)
}

/// Gives the adapter all the time that it asks for, and keeps other nodes from repeating the message meanwhile.
pub(crate) async fn send_leased(
    node: &dyn Host,
    adapter: &dyn Adapter,
    message: Outgoing,
    of: DeliveryAttempt,
    hands_over: bool,
) -> Sent {
    let permit =
        Box::pin(
            async move { if hands_over { node.hand_over_delivery(of).await } else { Ok(()) } },
        );
    let limit = adapter.send_timeout();
    tokio::select! {
        sent = adapter.send_within(message, limit, permit) => sent,
        () = keep_lease(node, of), if limit > SEND_TIMEOUT => Sent::Unknown("its lease has ended".to_owned()),
    }
}

/// Renews the lease of an attempt, and returns when it is lost.
pub(crate) async fn keep_lease(node: &dyn Host, of: DeliveryAttempt) {
    let mut pause = RENEW_EVERY;
    loop {
        sleep(pause).await;
        pause = match node.execute::<Outbox>(&OutboxCommand::Renew(of)).await {
            Ok(held) if held.is_empty() => return,
            Ok(_) => RENEW_EVERY,
            Err(_) => RENEW_AGAIN_AFTER,
        };
    }
}

/// A message is never sent without one of its files: it waits for one that is unreachable, and fails for a lost one.
async fn read_files(
    node: &dyn Host,
    files: Vec<MessageFile>,
) -> Result<Vec<Attachment>, DeliveryStatus> {
    let mut read = Vec::new();
    for MessageFile { name, hash, .. } in files {
        match attachments::read(node.records(), node.file_store(), &hash).await {
            Ok(content) => read.push(Attachment { name, content }),
            Err(error) => {
                let (is_lost, why) =
                    (error.code == ErrorCode::NotFound, format!("{name}: {}", error.message));
                return Err(if is_lost {
                    DeliveryStatus::Refused(why)
                } else {
                    DeliveryStatus::Later(why)
                });
            }
        }
    }
    Ok(read)
}

fn reference(conversation: i64, step: u32) -> String {
    format!("{}-{step}", owner(conversation))
}

fn fields(result: IvrResult) -> Option<std::collections::BTreeMap<String, String>> {
    if let IvrResult::Http { ok: true, fields } = result { Some(fields) } else { None }
}

/// The articles that a question may mean, by this node's index.
pub(super) async fn articles(
    node: &dyn Host,
    question: &str,
    language: &str,
) -> anyhow::Result<Vec<Candidate>> {
    let (search, question, language) =
        (Arc::clone(node.search()), question.to_owned(), language.to_owned());
    node.ask(move |from| Ok(candidates(from, &search, &question, &language, unix_ms() as i64)))
        .await?
}
