//! Takes the answer to a flow's secret question out of a message, before the message reaches the log.
//!
//! The rules mask an answer again that has overtaken its question, so no row has it even then, and the flow counts it as invalid.

use rusqlite::Connection;
use tandem_center::flow::secret::{BYTES_MAX, MASK};
use tandem_center::flow::{Flow, IvrResult, Step, StepName};
use tandem_node::node::Node;
use tandem_protocol::error::Unavailable;
use tandem_settings::config::channels::ChannelKind;
use tandem_store::words::squeezed;

use crate::bot::intent::Intent;
use crate::command::{Received, SecretAnswer};
use crate::flow::typed_keys;
use crate::setup::{self, ChannelSettings};
use crate::update::{self, Lifecycle};

/// A secret step at which a conversation waits.
pub(crate) struct Question {
    flow: Flow,
    step: StepName,
    stop_words: Vec<String>,
}

impl Question {
    pub(crate) fn of(
        db: &Connection,
        terms: &ChannelSettings,
        lifecycle: &Lifecycle,
    ) -> rusqlite::Result<Option<Self>> {
        let Some((name, position)) = &lifecycle.place else { return Ok(None) };
        let flow =
            flow_with_secrets(db, name)?.filter(|flow| flow.secrets.contains(&position.step));
        Ok(flow.map(|flow| Self {
            flow,
            step: position.step.clone(),
            stop_words: terms.stop_words.clone(),
        }))
    }

    /// Moves the answer into `message.secret`. A message that only asks for a person, the menu or an opt-out stays as it is.
    pub(crate) fn conceal(&self, message: &mut Received, seal: impl Fn(&str) -> String) {
        let text = message.text.trim();
        let (intent, word) = (Intent::of(text, true), squeezed(text));
        if message.secret.is_some()
            || matches!(intent, Some(Intent::Person | Intent::Restart))
            || self.stop_words.iter().any(|stop| squeezed(stop) == word)
        {
            return;
        }
        let wants_keys = matches!(self.flow.step(&self.step), Some(Step::Collect(_)));
        let token = if wants_keys {
            let digits = Some(typed_keys(text))
                .filter(|keys| keys.chars().all(|key| key.is_ascii_digit() || key == '*'));
            let result = IvrResult::Digits { digits: digits.unwrap_or_default() };
            if let IvrResult::Digits { digits } = self.flow.conceal(&self.step, result, seal) {
                Some(digits)
            } else {
                None
            }
        } else {
            (1..=BYTES_MAX).contains(&text.len()).then(|| seal(text))
        };
        mask(message);
        let wants_person = wants_keys && intent == Some(Intent::PersonAndMore);
        message.secret = Some(SecretAnswer { token: token.unwrap_or_default(), wants_person });
    }
}

fn mask(message: &mut Received) {
    (message.text, message.html) = (MASK.to_owned(), None);
    message.files.clear();
}

fn flow_with_secrets(db: &Connection, name: &str) -> rusqlite::Result<Option<Flow>> {
    let text: Option<String> = setup::read(db, "flow", name)?;
    let Some(text) = text.filter(|text| text.contains("secret_input")) else { return Ok(None) };
    let is_upgraded = tandem_store::cluster_version(db)? >= 6;
    Ok(Flow::parse(name, &text).ok().filter(|flow| is_upgraded && !flow.secrets.is_empty()))
}

/// Whom a conversation's secret input is encrypted for.
pub(crate) fn owner(conversation: i64) -> String {
    format!("conversation-{conversation}")
}

/// Whether any flow may ask for a secret. If none does, messages need no look at their conversation.
pub(crate) fn is_in_use(node: &Node) -> bool {
    let directory =
        node.replica.read_local(|machine| std::sync::Arc::clone(machine.center().directory()));
    directory.flows.values().any(|text| text.contains("secret_input"))
}

/// Prepares a message for the log. The sender's earlier messages must have been committed.
pub(crate) async fn conceal(
    node: &Node,
    channel: &str,
    message: &mut Received,
) -> Result<(), Unavailable> {
    // The customer may have read the question at a node that is ahead of this one.
    node.replica.read_linear(|_| ()).await?;
    let (channel, from, id) = (channel.to_owned(), message.from.clone(), message.id.clone());
    let (question, is_repeated) = node
        .ask(move |db| {
            let Some(terms) = ChannelSettings::read(db, &channel)? else {
                return Ok((None, false));
            };
            let from =
                terms.number(&from).filter(|_| terms.kind == ChannelKind::Sms).unwrap_or(from);
            let latest = update::latest(db, &channel, &from)?;
            let Some((it, lifecycle)) =
                latest.map(|number| update::read(db, number)).transpose()?.flatten()
            else {
                return Ok((None, false));
            };
            let question =
                Question::of(db, &terms, &lifecycle)?.map(|question| (it.number, question));
            let mut known = db.prepare_cached("SELECT 1 FROM said WHERE known_as = ?1")?;
            Ok((question, known.exists([format!("{channel} {from} {id}")])?))
        })
        .await?;
    if is_repeated {
        // The flow has moved on since the first copy. The rules ignore this one, but the log would keep it.
        mask(message);
    } else if let Some((number, question)) = question.filter(|_| !message.is_aside) {
        question.conceal(message, |input| node.seal_input(&owner(number), input));
    }
    Ok(())
}
