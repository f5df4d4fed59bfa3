//! Does what the letters of conversations ask for: sends a message by its channel, asks a web service for a flow, finds articles
//! for the bot. Says what came of one try, and decides nothing else.

use std::sync::Arc;
use std::time::Duration;

use anyhow::ensure;
use tandem_center::flow::{HttpRequest, IvrResult, RECORDS};
use tandem_channels::{Adapter, Outgoing, SEND_TIMEOUT, Sent};
use tandem_records::conversations::Conversations;
use tandem_records::conversations::entry::{ConversationEntry, Found};
use tandem_records::conversations::post::{Errand, outgoing};
use tandem_records::knowledge::bot::{Candidate, candidates};
use tandem_records::platform::outbox::{Fate, LEASE_MS, Outbox, Post, Try};
use tandem_settings::clock::unix_ms;
use tandem_settings::config::channels::ChannelKind;
use tokio::time::{sleep, timeout};

use super::model;
use crate::node::Node;

/// How long an errand may take. It leaves a third of the lease to say what came of it.
const PATIENCE: Duration = Duration::from_secs(20);

/// How often the lease of a message is renewed while its service is slow, and how soon after a renewal has failed.
const RENEW_EVERY: Duration = Duration::from_millis(LEASE_MS as u64 / 3);
const RENEW_AGAIN_AFTER: Duration = Duration::from_secs(1);

pub(super) async fn run(node: Arc<Node>, errand: Errand, of: Try, delivery: String) -> Fate {
    let (number, step, found) = match errand {
        Errand::Send(message) => return send(&node, message, of, delivery).await,
        Errand::Ask { number, step, request } => {
            let fields =
                timeout(PATIENCE, ask(&node, &request, format!("conversation-{number}-{step}")))
                    .await;
            (number, step, Found::Fields(fields.ok().flatten()))
        }
        Errand::Find { number, step, question, language } => {
            match model::helped(&node, &question, &language).await {
                Ok(found) => (number, step, Found::Articles(found)),
                Err(error) => {
                    tracing::warn!(%error, "the bot cannot search");
                    (number, step, Found::Fields(None))
                }
            }
        }
    };
    match node.enter::<Conversations>(&ConversationEntry::Resume { number, step, found }).await {
        Ok(_) => Fate::Accepted,
        Err(error) => Fate::Unknown(error.to_string()),
    }
}

async fn send(node: &Node, message: i64, of: Try, delivery: String) -> Fate {
    let (channel, mut message) = match node.ask(move |from| outgoing(from, message, delivery)).await
    {
        Ok(Some(found)) => found,
        Ok(None) => return Fate::Refused("it was deleted".to_owned()),
        Err(error) => return Fate::Later(error.to_string()),
    };
    let adapter = match node.adapter(&channel).await {
        Ok(adapter) => adapter,
        Err(error) => return Fate::Later(format!("channel {channel}: {error:#}")),
    };
    let in_force = node.in_force();
    let shortened = match in_force.config.fill_template(&channel, &mut message) {
        Ok(shortened) => shortened,
        Err(why) => return Fate::Refused(why),
    };
    // Nodes of version 4 cannot read the outbox's entries that renew a lease, count copies or name shortened fields.
    let is_upgraded = node.version() >= 5;
    let is_mail =
        in_force.config.channel(&channel).is_some_and(|it| it.kind() == ChannelKind::Mail);
    let sent = match is_upgraded {
        true => send_leased(node, &*adapter, message, of).await,
        false => adapter.send_within(message, SEND_TIMEOUT, Box::pin(async { Ok(()) })).await,
    };
    let (result, fate) = match sent {
        Sent::Accepted(ids) if is_upgraded && !shortened.is_empty() => {
            ("accepted", Fate::Shortened(ids, shortened))
        }
        Sent::Accepted(ids) => ("accepted", Fate::Named(ids)),
        Sent::Refused(why) => ("refused", Fate::Refused(why)),
        Sent::Later(why) => ("later", Fate::Later(why)),
        // Only a refusal keeps the outbox of version 4 from repeating a mail.
        Sent::Unknown(why) if !is_upgraded && is_mail && of.is_repetition() => {
            ("unknown", Fate::Refused(format!("it may have arrived, and is not sent again: {why}")))
        }
        Sent::Unknown(why) => ("unknown", Fate::Unknown(why)),
    };
    node.metrics.channel_sends_total.with_label_values(&[&*channel, result]).inc();
    node.note_send(&channel, fate)
}

/// Gives the adapter all the time that it asks for, and keeps other nodes from repeating the message meanwhile.
async fn send_leased(node: &Node, adapter: &dyn Adapter, message: Outgoing, of: Try) -> Sent {
    let permit = Box::pin(async move {
        let held = node.enter::<Outbox>(&Post::HandOver(of)).await?;
        ensure!(!held.is_empty(), "its lease has ended");
        Ok(())
    });
    let renewing = async {
        let mut pause = RENEW_EVERY;
        loop {
            sleep(pause).await;
            pause = match node.enter::<Outbox>(&Post::Renew(of)).await {
                Ok(held) if held.is_empty() => {
                    return Sent::Unknown("its lease has ended".to_owned());
                }
                Ok(_) => RENEW_EVERY,
                Err(_) => RENEW_AGAIN_AFTER,
            };
        }
    };
    let limit = adapter.send_timeout();
    tokio::select! {
        sent = adapter.send_within(message, limit, permit) => sent,
        lost = renewing, if limit > SEND_TIMEOUT => lost,
    }
}

async fn ask(
    node: &Node,
    request: &HttpRequest,
    reference: String,
) -> Option<std::collections::BTreeMap<String, String>> {
    let result = match request.url == RECORDS {
        true => node.answer_step(request, (None, reference)).await,
        false => node.web.execute(request).await,
    };
    if let IvrResult::Http { ok: true, fields } = result { Some(fields) } else { None }
}

impl Node {
    /// The articles that a question may mean, by this node's index.
    pub(super) async fn articles(
        &self,
        question: &str,
        language: &str,
    ) -> anyhow::Result<Vec<Candidate>> {
        let (search, question, language) =
            (Arc::clone(&self.clerk.search), question.to_owned(), language.to_owned());
        self.ask(move |from| Ok(candidates(from, &search, &question, &language, unix_ms() as i64)))
            .await?
    }
}
