//! Who wants no notices on a channel. Customers say so with a stop word, or an agent says it for them.
//! A flow can also take their request not to be called.

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::dialer::OPT_OUT;
use tandem_store::bus::Event;
use tandem_store::contact::{Contact, Refusal};
use tandem_store::restore::Restore;
use tandem_store::words::squeezed;
use tandem_store::{Failure, Rules as _, Transaction, all};

use crate::conversation::{ConversationState as State, Message};
use crate::flow::FlowRun;
use crate::identity::contacts;
use crate::settings::ChannelKind;
use crate::setup::{self, ChannelSettings};
use crate::update::{ConversationUpdate, cut};

/// The default of SMS channels: the words of 47 CFR 64.1200(a)(10), and those that Chinese messages offer, as in 拒收请回复R.
pub(crate) const STOP_WORDS: [&str; 11] = [
    "STOP",
    "QUIT",
    "END",
    "REVOKE",
    "OPT OUT",
    "CANCEL",
    "UNSUBSCRIBE",
    "R",
    "TD",
    "退订",
    "拒收",
];

/// The stop words that are also ordinary answers.
const AMBIGUOUS: [&str; 4] = ["quit", "end", "cancel", "r"];

/// The first format version that tells those from answers, and in which a conversation's flow takes an opt-out from calls.
const OPT_OUTS_IN_DIALOGUE: u8 = 7;

const CONFIRMATION: [&str; 2] = [
    "You will get no more notices from us. Reply START to get them again.",
    "您已退订通知。如需恢复，请回复 START。",
];
const NUMBER_NEEDED: [&str; 2] = [
    "To stop our calls, we need your phone number. Please write it here, and a colleague will take care of it.",
    "如需停止来电，请在此留下您的电话号码，客服人员将为您办理。",
];

/// Whether notices are sent to one address of a customer on one channel.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct OptOut {
    /// The id of the channel.
    pub(crate) channel: String,
    /// The number or address.
    pub(crate) address: String,
    /// Whether none are sent. Agents can still answer.
    pub(crate) opted_out: bool,
}

/// The name of the row in `channel_state`.
pub(crate) fn key(channel: &str, address: &str) -> String {
    format!("out {channel} {address}")
}

/// The opt-out of whoever is about to get a message.
pub(crate) fn refusals(db: &Connection, contact: Contact<'_>) -> rusqlite::Result<Vec<Refusal>> {
    let Contact::Message { channel, address } = contact else { return Ok(Vec::new()) };
    let since = setup::state::<i64>(db, &key(channel, address))?;
    Ok(Vec::from_iter(since.map(|_| Refusal::Messages)))
}

/// Opting out also cancels the notices that wait. Returns whether an opt-out was stored or removed.
pub(crate) fn set(
    tx: &Transaction<'_>,
    (channel, address): (&str, &str),
    opted_out: bool,
) -> Result<bool, Failure> {
    if !opted_out {
        tx.run("DELETE FROM channel_state WHERE name = ?1", [key(channel, address)])?;
        return Ok(tx.db.changes() > 0);
    }
    tx.run("INSERT OR REPLACE INTO channel_state VALUES (?1, ?2)", (key(channel, address), tx.at))?;
    let waiting = "SELECT letter FROM said CROSS JOIN outbox ON outbox.number = letter WHERE who = 'notice' AND state = 'waiting'
                   AND conversation IN (SELECT number FROM conversation WHERE channel = ?1 AND address = ?2)";
    for letter in all(tx.db, waiting, [channel, address], |row| row.get(0))? {
        tx.cancel_delivery(letter, "the customer has opted out")?;
    }
    let notices = "SELECT message FROM fax_outgoing CROSS JOIN said ON number = message
                   WHERE channel = ?1 AND recipient = ?2 AND who = 'notice' ORDER BY message";
    for message in all(tx.db, notices, [channel, address], |row| row.get(0))? {
        crate::fax::sending::cancel(tx, message)?;
    }
    Ok(true)
}

/// Stores the later opt-outs that a restored centre lacks.
pub(crate) fn repeat(restore: &mut Restore<'_>) -> Result<(), Failure> {
    let sql = "SELECT substr(name, 5) FROM channel_state WHERE name GLOB 'out *'";
    let mut added = 0;
    for name in all(restore.later_db, sql, [], |row| row.get::<_, String>(0))? {
        let Some((channel, address)) = name.split_once(' ') else { continue };
        if refusals(restore.db, Contact::Message { channel, address })?.is_empty() {
            // Each has a log index of its own, for the notices that it cancels.
            restore.audit(format!("opt-out on channel {channel}"))?;
            set(&restore.transaction(crate::Conversations::NAME), (channel, address), true)?;
            added += 1;
        }
    }
    restore.count("opt-outs from messages added", added)
}

/// Every address at which a notice can reach a customer: their own on mail, SMS and fax channels, and those they have written from.
pub(crate) fn of_customer(db: &Connection, id: &str) -> rusqlite::Result<Vec<OptOut>> {
    let text = "SELECT DISTINCT channel, address FROM conversation WHERE customer = ?1 AND body ->> 'kind' IN ('wechat', 'hook')";
    let mut reached: Vec<(String, String)> = all(db, text, [id], |row| row.try_into())?;
    let text = "SELECT substr(name, 9) FROM channel_setup WHERE name GLOB 'channel *'";
    let (channels, contacts) =
        (all(db, text, [], |row| row.get::<_, String>(0))?, contacts(db, id)?);
    for channel in channels {
        let wanted = match ChannelSettings::read(db, &channel)?.map(|settings| settings.kind) {
            Some(ChannelKind::Mail) => "email",
            Some(ChannelKind::Sms) => "phone",
            Some(ChannelKind::Fax) => "fax",
            Some(ChannelKind::Wechat) => "wechat",
            Some(ChannelKind::Chat | ChannelKind::Form | ChannelKind::Hook) | None => continue,
        };
        let addresses = contacts.iter().filter(|(kind, _)| kind == wanted);
        reached.extend(addresses.map(|(_, address)| (channel.clone(), address.clone())));
    }
    reached.sort();
    reached.dedup();
    let state = |(channel, address): (String, String)| {
        let opted_out = setup::state::<i64>(db, &key(&channel, &address))?.is_some();
        Ok(OptOut { channel, address, opted_out })
    };
    reached.into_iter().map(state).collect()
}

impl ConversationUpdate<'_> {
    /// Whether a message only says that notices are wanted no more, or again.
    pub(crate) fn opts(&mut self, sender: &str, text: &str) -> Result<bool, Failure> {
        let word = squeezed(&cut(text, 40));
        if word == "start" {
            return set(self.tx, (&self.it.channel, sender), false);
        }
        if word.is_empty() || !self.terms.stop_words.iter().any(|of| squeezed(of) == word) {
            return Ok(false);
        }
        let is_ambiguous =
            AMBIGUOUS.contains(&&*word) && self.tx.version()? >= OPT_OUTS_IN_DIALOGUE;
        if is_ambiguous && self.awaits_answer()? {
            return Ok(false);
        }
        let is_new =
            self.tx.may_contact(Contact::Message { channel: &self.it.channel, address: sender })?;
        set(self.tx, (&self.it.channel, sender), true)?;
        self.event("opted-out".to_owned())?;
        // They may have meant an appointment or an order. 47 CFR 64.1200(a)(12) allows one confirmation.
        if is_ambiguous && is_new && self.may_answer()? {
            // One letter does not show its writer's language.
            let is_in_china = sender.starts_with("+86");
            let text =
                CONFIRMATION[usize::from(is_in_china || self.it.language == "zh")].to_owned();
            self.machine_says(Message { text, ..Message::default() })?;
        }
        Ok(true)
    }

    /// Whether our last message is a flow's question or an agent's reply to the customer.
    fn awaits_answer(&self) -> rusqlite::Result<bool> {
        let last = |who| crate::query::last_of(self.tx.db, self.it.number, who);
        let (bot, agent) = (last("who = 'bot'")?, last("who = 'agent'")?);
        if self.it.state == State::Closed || last("who = 'notice'")? >= bot.max(agent) {
            return Ok(false);
        }
        if bot > agent {
            return Ok(self.lifecycle.place.is_some());
        }
        let sql = "SELECT 1 FROM said WHERE conversation = ?1 AND who = 'customer' AND number < ?2";
        self.tx.db.prepare_cached(sql)?.exists([self.it.number, agent])
    }
}

impl FlowRun<'_, '_> {
    /// Lists the customer's numbers if the flow has set `do_not_call`. Returns false if it has no number to list. The flow must
    /// then stop before it promises anything, and a person takes over.
    pub(crate) fn record_opt_out(&mut self) -> Result<bool, Failure> {
        let ConversationUpdate { tx, it, lifecycle, terms, .. } = &mut *self.work;
        let purpose = lifecycle.variables.get(OPT_OUT).unwrap_or_default().trim().to_lowercase();
        if ["", "no", "false", "0"].contains(&&*purpose) || tx.version()? < OPT_OUTS_IN_DIALOGUE {
            return Ok(true);
        }
        lifecycle.variables.set(OPT_OUT, "");
        let typed = ["do_not_call_number", "phone"].map(|name| lifecycle.variables.get(name));
        let written = typed.into_iter().chain([it.who.phone.as_deref()]).flatten();
        let mut numbers = Vec::from_iter(written.filter_map(|number| terms.number(number)));
        let (conversation, customer) = (it.number, it.who.customer.as_deref());
        tx.emit(Event::CallsRefused {
            conversation,
            numbers: &numbers,
            customer,
            purpose: &purpose,
        })?;
        if let Some(id) = customer {
            let phones = contacts(tx.db, id)?.into_iter().filter(|(kind, _)| kind == "phone");
            numbers.extend(phones.map(|(_, number)| number));
        }
        let mut is_listed = false;
        for number in &numbers {
            is_listed |= !tx.may_contact(Contact::Campaign { number, purpose: None })?;
        }
        if !is_listed {
            NUMBER_NEEDED[usize::from(it.language == "zh")].clone_into(&mut self.said.text);
        }
        self.work.event(if is_listed { "do-not-call" } else { "do-not-call-open" }.to_owned())?;
        Ok(is_listed)
    }
}
