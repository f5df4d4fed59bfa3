//! Tries a rule on past conversations, and changes nothing.

use schemars::JsonSchema;
use serde::Serialize;
use tandem_store::{all, of_json};

use super::condition::Facts;
use super::{Rule, Trigger};
use crate::conversation::Conversation;
use crate::query::{Viewer, messages, with_first_text};
use crate::setup::ChannelSettings;
use crate::view::ConversationView;

/// The latest conversations that are tried.
const TRIED_MAX: i64 = 500;

/// Of those that fit, how many are listed.
const LISTED_MAX: usize = 20;

/// What a rule would have applied to.
#[derive(Debug, Default, Serialize, JsonSchema)]
#[schemars(rename = "InboxRuleTrial")]
pub(crate) struct Trial {
    /// How many conversations were tried: those of the latest 500 that you may see, and in which a customer wrote.
    pub(crate) tried: usize,
    /// How many of them it applies to.
    pub(crate) matched: usize,
    /// The latest 20 of these.
    pub(crate) examples: Vec<ConversationView>,
}

impl Viewer<'_> {
    /// Labels and queues are tested as they are now. Of waiting times, the first and the present one are known.
    pub(crate) fn try_rule(&self, rule: &Rule, now: i64) -> rusqlite::Result<Trial> {
        let (db, mut trial) = (self.from, Trial::default());
        let text = "SELECT body FROM conversation ORDER BY number DESC LIMIT ?1";
        for it in all(db, text, [TRIED_MAX], |row| of_json::<Conversation>(row, 0))? {
            let written = messages(db, "conversation = ?1 AND who = 'customer'", [it.number])?;
            if written.is_empty() || !self.may_read(&it)? {
                continue;
            }
            let first_wait = it.first_answered.or(it.closed).unwrap_or(now) - it.began;
            let waited = first_wait.max(it.due_since.map_or(0, |since| now - since));
            let tested = match rule.trigger {
                Trigger::New => &written[..1],
                Trigger::Message => &written[1..],
                Trigger::Waiting if it.queue.is_some() && waited >= rule.wait_ms() => {
                    &written[written.len() - 1..]
                }
                Trigger::Waiting => &[],
            };
            let home = ChannelSettings::read(db, &it.channel)?.unwrap_or_default().queue;
            let (queue, mut applies) = (it.queue.as_ref().unwrap_or(&home), false);
            for message in tested {
                let at = message.at + rule.wait_ms();
                applies = applies || rule.applies(&Facts { db, it: &it, message, queue, at })?;
            }
            trial.tried += 1;
            trial.matched += usize::from(applies);
            if applies && trial.examples.len() < LISTED_MAX {
                trial.examples.push(with_first_text(db, it)?.into());
            }
        }
        Ok(trial)
    }
}
