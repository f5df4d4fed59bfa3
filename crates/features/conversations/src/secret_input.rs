//! Takes secrets out of a message before it reaches the log: the answer to a flow's secret question, payment cards and
//! password links.
//!
//! The rules mask an answer again that has overtaken its question, so no row has it even then, and the flow counts it as invalid.

pub(crate) mod cards;
pub(crate) mod links;

use std::time::Duration;

use rusqlite::Connection;
use tandem_center::flow::secret::{CHARS_MAX, MASK};
use tandem_center::flow::{Expected, Flow, IvrResult, Position, Step, StepName, suggests_secret};
use tandem_host::Host;
use tandem_protocol::error::Unavailable;
use tandem_store::words::{narrow, squeezed};
use tokio::task::spawn_blocking;
use tokio::time::{Instant, sleep};

use crate::bot::intent::Intent;
use crate::command::{Received, SecretAnswer};
use crate::emergency;
use crate::engine::secrets;
use crate::flow::typed_keys;
use crate::settings::ChannelKind;
use crate::setup::{self, ChannelSettings};
use crate::update::{self, Lifecycle};

/// How long a number waits for the bot's reply, which may ask for a secret. WeChat repeats a push after five seconds.
const REPLY_WAIT: Duration = Duration::from_secs(3);
const REPLY_POLL: Duration = Duration::from_millis(50);

/// A secret step at which a conversation waits.
pub(crate) struct Question {
    flow: Flow,
    step: StepName,
    /// What the bot expects, if it asks.
    slot: Option<Expected>,
    stop_words: Vec<String>,
}

impl Question {
    pub(crate) fn of(
        db: &Connection,
        terms: &ChannelSettings,
        lifecycle: &Lifecycle,
    ) -> rusqlite::Result<Option<Self>> {
        let Some((name, position)) = &lifecycle.place else { return Ok(None) };
        let slot = position.bot_expects().filter(|expected| expected.is_secret).cloned();
        let flow = flow_with_secrets(db, name)?.filter(|flow| flow.asks_secret(position));
        Ok(flow.map(|flow| Self {
            flow,
            step: position.step.clone(),
            slot,
            stop_words: terms.stop_words.clone(),
        }))
    }

    /// Like [`Self::conceal`], but reads an answer to the bot with code that may change, so no rule may call it.
    pub(crate) fn screen(&self, message: &mut Received, seal: impl Fn(&str) -> String) {
        match &self.slot {
            Some(expected) => secrets::screen(&self.flow, expected, message, seal),
            None => self.conceal(message, seal),
        }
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
        if self.slot.is_some() {
            if !message.is_screened && has_number(text) {
                mask(message);
                message.secret = Some(SecretAnswer {
                    token: String::new(),
                    wants_person: intent == Some(Intent::PersonAndMore),
                });
            }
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
            let fits = (1..=CHARS_MAX).contains(&text.chars().count());
            fits.then(|| seal(text))
        };
        mask(message);
        let wants_person = wants_keys && intent == Some(Intent::PersonAndMore);
        message.secret = Some(SecretAnswer { token: token.unwrap_or_default(), wants_person });
    }
}

/// Whether a text has more digits than a button's key.
pub(crate) fn has_number(text: &str) -> bool {
    text.chars().map(narrow).filter(char::is_ascii_digit).count() > 1
}

pub(crate) fn mask(message: &mut Received) {
    (message.text, message.html) = (MASK.to_owned(), None);
    message.files.clear();
}

fn flow_with_secrets(db: &Connection, name: &str) -> rusqlite::Result<Option<Flow>> {
    let text: Option<String> = setup::read(db, "flow", name)?;
    let Some(text) = text.filter(|text| may_have_secrets(text)) else { return Ok(None) };
    let version = tandem_store::cluster_version(db)?;
    let flow = Flow::parse(name, &text).ok().map(|flow| flow.in_version(version));
    Ok(flow.filter(|flow| version >= 6 && (flow.has_secrets() || !flow.not_secret.is_empty())))
}

/// Saves parsing the flows that cannot have any.
fn may_have_secrets(flow: &str) -> bool {
    flow.contains("secret") || suggests_secret(flow)
}

/// Whom a conversation's secret input is encrypted for.
pub(crate) fn owner(conversation: i64) -> String {
    format!("conversation-{conversation}")
}

/// Whether any flow may ask for a secret, or has a bot that did before a change. Otherwise messages need no look at their conversation.
pub(crate) fn is_in_use(node: &dyn Host) -> bool {
    let directory = node.read(|center| std::sync::Arc::clone(center.directory()));
    directory.flows.values().any(|text| text.contains("bot") || may_have_secrets(text))
}

/// Prepares a customer's message for the log, on every channel. The sender's earlier messages must have been committed. Without
/// a node, it is not read as the answer to a flow.
pub(crate) async fn screen(
    node: Option<&dyn Host>,
    channel: &str,
    message: &mut Received,
) -> Result<(), Unavailable> {
    let sender = match node.filter(|node| is_in_use(*node)) {
        Some(node) => conceal_answer(node, channel, message).await?,
        None => Sender::default(),
    };
    sender.mask_unasked(message);
    if sender.may_miss_bot {
        let text = message.text.clone();
        let verdict = spawn_blocking(move || emergency::is_described(&text)).await;
        message.is_emergency = verdict.unwrap_or_default();
    }
    Ok(())
}

async fn conceal_answer(
    node: &dyn Host,
    channel: &str,
    message: &mut Received,
) -> Result<Sender, Unavailable> {
    // The customer may have read the question at a node that is ahead of this one.
    node.catch_up().await?;
    let until = Instant::now() + REPLY_WAIT;
    let sender = loop {
        let (channel, from, id) = (channel.to_owned(), message.from.clone(), message.id.clone());
        let sender = node.ask(move |db| Sender::read(db, &channel, from, &id)).await?;
        let may_answer = sender.flow.as_ref().is_some_and(Flow::has_secrets)
            && !sender.is_repeated
            && has_number(&message.text);
        if !(sender.awaits_reply && may_answer) || Instant::now() >= until {
            break sender;
        }
        message.is_early = true;
        sleep(REPLY_POLL).await;
    };
    if sender.is_repeated {
        // The flow has moved on since the first copy. The rules ignore this one, but the log would keep it.
        mask(message);
    } else if let Some((number, question)) = sender.question.as_ref().filter(|_| !message.is_aside)
    {
        question.screen(message, |input| node.seal_input(&owner(*number), input));
    }
    Ok(sender)
}

/// Where the sender of a message stands.
#[derive(Default)]
pub(crate) struct Sender {
    /// The channel's flow, if it has secrets.
    flow: Option<Flow>,
    /// Where the conversation waits in that flow.
    position: Option<Position>,
    /// With the number of the conversation.
    question: Option<(i64, Question)>,
    /// None once an agent has answered.
    last_secret: Option<(u16, u16)>,
    awaits_reply: bool,
    is_repeated: bool,
    /// The channel's bot has handed over and no agent has taken over, or it may hand over before it reads the message.
    pub(crate) may_miss_bot: bool,
}

impl Sender {
    /// Masks the secrets that no step has asked for.
    pub(crate) fn mask_unasked(&self, message: &mut Received) {
        let place = self.flow.as_ref().zip(self.position.as_ref());
        let is_open =
            place.is_some_and(|(flow, position)| flow.not_secret.contains(&position.step));
        for text in [&mut message.text, &mut message.subject, &mut message.quoted] {
            let had_link = links::remove(text);
            let masked = if is_open { text.clone() } else { cards::masked(text) };
            if had_link || masked != *text {
                (*text, message.html) = (masked, None);
            }
        }
        if is_open {
            return;
        }
        message.html.take_if(|html| cards::masked(html) != *html);
        if let Some(digits) = self.last_secret {
            secrets::mask_retyped(self.flow.as_ref(), digits, message);
        }
        if let Some(flow) = self.flow.as_ref().filter(|flow| flow.has_secrets()) {
            secrets::mask_volunteered(flow, message);
            secrets::mask_misplaced(flow, self.position.as_ref(), message);
        }
    }

    pub(crate) fn read(
        db: &Connection,
        channel: &str,
        from: String,
        id: &str,
    ) -> rusqlite::Result<Self> {
        let Some(terms) = ChannelSettings::read(db, channel)? else { return Ok(Self::default()) };
        let flow =
            terms.flow.as_ref().map(|name| flow_with_secrets(db, name)).transpose()?.flatten();
        let from = terms.number(&from).filter(|_| terms.kind == ChannelKind::Sms).unwrap_or(from);
        let latest = update::latest(db, channel, &from)?;
        let Some((it, lifecycle)) =
            latest.map(|number| update::read(db, number)).transpose()?.flatten()
        else {
            return Ok(Self { flow, ..Self::default() });
        };
        let mut known = db.prepare_cached("SELECT 1 FROM said WHERE known_as = ?1")?;
        let place = lifecycle.place.as_ref().filter(|(name, _)| Some(name) == terms.flow.as_ref());
        let awaits_reply = lifecycle.dialogue.as_ref().is_some_and(|dialogue| dialogue.is_busy);
        Ok(Self {
            flow,
            position: place.map(|(_, position)| position.clone()),
            question: Question::of(db, &terms, &lifecycle)?.map(|question| (it.number, question)),
            last_secret: lifecycle.last_secret.filter(|_| it.first_answered.is_none()),
            awaits_reply,
            may_miss_bot: (awaits_reply || emergency::is_unattended(&it))
                && emergency::has_bot(db, &terms)?,
            is_repeated: known.exists([format!("{channel} {from} {id}")])?,
        })
    }
}
