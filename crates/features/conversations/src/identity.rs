//! Who a conversation is about, and where its answers go.
//!
//! The sender is not always the customer: one address may forward the messages of many people. So nothing that is known
//! about one conversation passes to another because of the sender's address alone.

mod links;

use rusqlite::Connection;
use tandem_customers::holds::require_still_covered;
pub use tandem_customers::shared::owners;
pub(crate) use tandem_customers::shared::{contacts, name_of};

pub(crate) use self::links::{CONFIRMED_LINKS, confirmed};
use super::command::Received;
use super::conversation::{ContactDetail, Conversation, Message, MessageSource, Writer};
use super::retention::is_covered;
use super::update::{self, ConversationUpdate, Lifecycle, Step, cut};
use super::{errors, fax, is_mail_address};
use crate::settings::ChannelKind;

/// The first word of the event that records a new recipient.
pub(crate) const REDIRECTED: &str = "redirected";

/// Whether a conversation is about the person who owns its address, as far as anybody can tell.
pub(crate) fn is_about_sender(
    from: &Connection,
    it: &Conversation,
    lifecycle: &Lifecycle,
) -> rusqlite::Result<bool> {
    let (own, other) = match it.kind {
        ChannelKind::Mail | ChannelKind::Form => (&it.who.email, &it.who.phone),
        ChannelKind::Sms => (&it.who.phone, &it.who.email),
        // Fax machines are shared, and all hidden numbers have one address.
        ChannelKind::Fax if it.who.customer.is_none() => {
            return Ok(!lifecycle.is_identified && it.address != fax::HIDDEN);
        }
        ChannelKind::Fax => (&None, &None),
        // The address is one person's browser or account.
        ChannelKind::Chat | ChannelKind::Wechat | ChannelKind::Hook => return Ok(true),
    };
    if let Some(id) = &it.who.customer {
        return Ok(owners(from, &[&it.address])? == [id.as_str()]);
    }
    let has_other_address = other.is_some() || own.as_ref().is_some_and(|own| *own != it.address);
    // What people type into a form or an SMS about themselves is theirs.
    Ok(!has_other_address || it.kind != ChannelKind::Mail && !lifecycle.is_identified)
}

/// A linked conversation is shown under the name that its customer has now. The stored one is what was known at the time.
pub(crate) fn with_current_name(
    db: &Connection,
    mut it: Conversation,
) -> rusqlite::Result<Conversation> {
    let current = it.who.customer.as_ref().map(|id| name_of(db, id)).transpose()?.flatten();
    it.who.name = current.filter(|name| !name.is_empty()).or(it.who.name);
    Ok(it)
}

impl Conversation {
    /// Whether its customer's record has this address.
    pub(crate) fn has_contact(&self, db: &Connection, address: &str) -> rusqlite::Result<bool> {
        let known = self.who.customer.as_ref().map(|id| contacts(db, id)).transpose()?;
        Ok(known.into_iter().flatten().any(|(_, known)| known == address))
    }

    /// Who it is about, without the sender's address.
    pub(crate) fn who_without_sender(&self) -> Writer {
        let mut who = self.who.clone();
        for address in [&mut who.phone, &mut who.email] {
            address.take_if(|address| *address == self.address);
        }
        who
    }
}

impl ConversationUpdate<'_> {
    /// An agent says who the customer is. Answers to a forwarded mail go to that customer from now on.
    pub(crate) fn identify(&mut self, details: Writer) -> Step {
        let was_held = is_covered(self.tx.db, &self.it)?;
        let before = std::mem::take(&mut self.it.who);
        self.tx.reindex(self.it.number)?;
        if self.tx.version()? < 5 {
            return self.knows_for_sure(details);
        }
        // A name alone says who the sender is, so the sender's address stays.
        self.lifecycle.is_identified =
            details.customer.is_some() || details.phone.is_some() || details.email.is_some();
        self.lifecycle.is_unclaimed &= !self.lifecycle.is_identified;
        self.knows_for_sure(details)?;
        require_still_covered(was_held, is_covered(self.tx.db, &self.it)?)?;
        self.lifecycle.is_identified = true;
        self.lifecycle.borrowed.clear();
        let who = &self.it.who;
        if (&before.customer, &before.email) == (&who.customer, &who.email) {
            return Ok(());
        }
        let recipient = self.customers_mail_address()?;
        self.set_recipient(recipient)
    }

    /// None if the sender's address is one of the customer's, or if they have no other.
    fn customers_mail_address(&self) -> rusqlite::Result<Option<String>> {
        let Conversation { who, address, .. } = &self.it;
        let known = who.customer.as_ref().map(|id| contacts(self.tx.db, id)).transpose()?;
        let known = known.into_iter().flatten().filter(|(kind, _)| kind == "email");
        let known: Vec<String> = known.map(|(_, address)| address).collect();
        // A customer's first telephone number may be a landline, so an SMS is never redirected by itself.
        if !self.is_mail() || known.contains(address) {
            return Ok(None);
        }
        Ok(who.email.iter().chain(&known).find(|of| *of != address && is_mail_address(of)).cloned())
    }

    /// An agent says where answers go.
    pub(crate) fn redirect(&mut self, to: &str) -> Step {
        let to = to.trim();
        let checked = match self.it.kind {
            ChannelKind::Mail | ChannelKind::Form => is_mail_address(to).then(|| to.to_lowercase()),
            ChannelKind::Sms | ChannelKind::Fax => self.terms.number(to),
            ChannelKind::Chat | ChannelKind::Wechat | ChannelKind::Hook => {
                return Err(errors::recipient_is_fixed().into());
            }
        };
        self.set_recipient(Some(checked.ok_or_else(|| errors::recipient_invalid(cut(to, 80)))?))
    }

    /// None: the sender.
    pub(crate) fn set_recipient(&mut self, to: Option<String>) -> Step {
        let to = to.filter(|to| *to != self.it.address);
        if to == self.it.recipient {
            return Ok(());
        }
        let event = format!("{REDIRECTED} {}", to.as_ref().unwrap_or(&self.it.address));
        if let Some(to) = &to {
            let text = "INSERT OR IGNORE INTO conversation_recipient VALUES (?1, ?2)";
            self.tx.run(text, (self.it.number, to))?;
        }
        self.it.recipient = to;
        self.event(event)
    }

    /// Whether this address is the customer's, as opposed to that of somebody who got a copy or a forward.
    pub(crate) fn is_customer(&self, address: &str) -> bool {
        self.it.address == address || self.it.recipient.as_deref() == Some(address)
    }

    /// A customer who answers from another of their known mail addresses gets the next answer there.
    pub(crate) fn follow_sender(&mut self, message: &Received) -> Step {
        if self.tx.version()? >= 5
            && self.is_mail()
            && !message.is_aside
            && self.it.has_contact(self.tx.db, &message.from)?
        {
            self.set_recipient(Some(message.from.clone()))?;
        }
        Ok(())
    }

    /// Records the other people's addresses in a message, so that their replies and their erasure find it.
    pub(crate) fn note_addresses(&self, message: &Message) -> rusqlite::Result<()> {
        let copies = message.envelope.iter().filter(|_| message.by != MessageSource::Customer);
        let copies = copies.flat_map(|envelope| envelope.cc.iter().chain(&envelope.bcc));
        let all = copies.chain(&message.others).chain(&message.from).chain(&message.to);
        let text = "INSERT OR IGNORE INTO conversation_recipient VALUES (?1, ?2)";
        all.filter(|address| **address != self.it.address)
            .try_for_each(|address| self.tx.run(text, (self.it.number, address)))
    }

    /// Fills in what is missing about the customer from the other conversation of a merge.
    pub(crate) fn borrow_customer(&mut self, other: &ConversationUpdate<'_>) -> Step {
        if self.tx.version()? < 5 {
            return self.knows(other.it.who.clone());
        }
        self.classify_details()?;
        let (before, theirs) = (self.it.who.clone(), &other.it.who);
        if let Some(id) = &confirmed(self.tx.db, &other.it, &other.lifecycle)?.customer
            && (before.customer.as_ref().is_some_and(|own| own != id)
                || name_of(self.tx.db, id)?.is_none())
        {
            return Ok(());
        }
        let is_theirs =
            !other.is_mail() && is_about_sender(self.tx.db, &other.it, &other.lifecycle)?;
        self.copy_details(
            other,
            if is_theirs { theirs.clone() } else { other.it.who_without_sender() },
        )?;
        let borrowed = without(self.it.who.clone(), &before);
        if borrowed != Writer::default() {
            self.lifecycle.borrowed.insert(other.it.number, borrowed);
        }
        Ok(())
    }

    /// Adds details of another conversation. Those that are unconfirmed there stay so.
    pub(crate) fn copy_details(&mut self, other: &ConversationUpdate<'_>, details: Writer) -> Step {
        let sure = confirmed(self.tx.db, &other.it, &other.lifecycle)?;
        let typed = without(details.clone(), &sure);
        self.knows_for_sure(without(details, &typed))?;
        self.knows(typed)
    }

    /// A merge is undone, so both conversations forget what they learned from each other.
    pub(crate) fn undo_merge(&mut self, target: i64) -> Step {
        let own = self.it.number;
        self.give_back(target)?;
        if update::read(self.tx.db, target)?.is_some_and(|of| of.1.borrowed.contains_key(&own)) {
            let mut target = ConversationUpdate::load(self.tx, target)?;
            target.give_back(own)?;
            target.save("changed")?;
        }
        Ok(())
    }

    fn give_back(&mut self, lender: i64) -> Step {
        let Some(borrowed) = self.lifecycle.borrowed.remove(&lender) else { return Ok(()) };
        self.it.who = without(std::mem::take(&mut self.it.who), &borrowed);
        self.it.unconfirmed.retain(|detail| match detail {
            ContactDetail::Phone => borrowed.phone.is_none(),
            ContactDetail::Email => borrowed.email.is_none(),
        });
        Ok(self.tx.reindex(self.it.number)?)
    }
}

/// Keeps the details that `other` does not have.
fn without(who: Writer, other: &Writer) -> Writer {
    Writer {
        name: who.name.filter(|_| other.name.is_none()),
        phone: who.phone.filter(|_| other.phone.is_none()),
        email: who.email.filter(|_| other.email.is_none()),
        customer: who.customer.filter(|_| other.customer.is_none()),
    }
}
