//! Two live chats that are merged still have two visitors. Each keeps their own chat, which gets a copy of every answer.

use tandem_store::all;

use super::conversation::{ConversationState as State, Message, MessageSource};
use super::query::with_merged;
use super::update::{ConversationUpdate, Step};
use crate::settings::ChannelKind;

/// The merged chats that get a copy: the latest ones.
const CHATS_MAX: usize = 20;

/// Whether a row of `said` only repeats an answer. No channel's id begins as the `known_as` of a copy does.
pub(crate) const IS_COPY: &str = "(coalesce(known_as, '') GLOB '=*' AND letter IS NULL)";

impl ConversationUpdate<'_> {
    /// Whether this conversation's visitor is to get the answers of the one that it is being merged into.
    pub(crate) fn needs_answers_of(&self, target: &Self) -> rusqlite::Result<bool> {
        let (own, other) = (&self.it, &target.it);
        Ok(self.tx.version()? >= 7
            && [own.kind, other.kind] == [ChannelKind::Chat; 2]
            && own.state != State::Closed
            && (&own.channel, &own.address) != (&other.channel, &other.address))
    }

    /// Copies an agent's answer to the visitors of the chats that were merged into this one.
    pub(crate) fn share_answer(&self, number: i64) -> Step {
        if self.tx.version()? < 7 {
            return Ok(());
        }
        let text = "SELECT body FROM said WHERE number = ?1";
        let found: Option<Message> =
            all(self.tx.db, text, [number], |row| tandem_store::of_json(row, 0))?.pop();
        let Some(answer) = found.filter(|message| message.by == MessageSource::Agent) else {
            return Ok(());
        };
        let mut visitors = vec![(self.it.channel.clone(), self.it.address.clone())];
        let mut merged = with_merged(self.tx.db, self.it.number)?;
        merged.sort_unstable();
        for other in merged.into_iter().rev().filter(|other| *other != self.it.number) {
            let mut chat = ConversationUpdate::load(self.tx, other)?;
            let visitor = (chat.it.channel.clone(), chat.it.address.clone());
            if !chat.lifecycle.shares_answers || visitors.contains(&visitor) || chat.is_erased()? {
                continue;
            }
            let copy = Message { to: None, quotes: Vec::new(), ..answer.clone() };
            // Reports count the answer once.
            let turns = chat.lifecycle.turns.clone();
            let copy = chat.add(copy, Some(&format!("={number} {other}")))?;
            chat.lifecycle.turns = turns;
            // A merge gives both chats the same mail address, which needs the answer once.
            if answer.to.is_some() && answer.to == chat.it.who.email {
                chat.lifecycle.customer_read = copy;
            }
            chat.mail_unread_answers()?;
            chat.save("changed")?;
            visitors.push(visitor);
            if visitors.len() > CHATS_MAX {
                break;
            }
        }
        Ok(())
    }
}
