//! Links a conversation to its customer, by confirmed details only.
//!
//! Anybody can type another person's number or address into a chat, a form or a flow. Such a detail is shown to agents and
//! suggests a customer, but links nothing. Confirmed are the sender of a mail, SMS, WeChat message or fax, the account of a
//! signed-in visitor, and whatever an agent enters.

use rusqlite::Connection;
use tandem_customers::shared::{by_account, name_of, owners};
use tandem_store::{all, cluster_version};

use crate::conversation::{ContactDetail, Conversation, Writer};
use crate::incoming::LINE_CHARACTERS_MAX;
use crate::settings::ChannelKind;
use crate::update::{self, ConversationUpdate, Lifecycle, Step, cut};

/// The format version from which typed details link nothing. Below it, all details count as confirmed.
pub(crate) const CONFIRMED_LINKS: u8 = 7;

/// A conversation's `who` without the number, address and customer that rest only on what a visitor typed.
pub(crate) fn confirmed(
    db: &Connection,
    it: &Conversation,
    lifecycle: &Lifecycle,
) -> rusqlite::Result<Writer> {
    if cluster_version(db)? < CONFIRMED_LINKS {
        return Ok(it.who.clone());
    }
    let mut who = confirmed_alone(db, it, lifecycle)?;
    // What came by a merge is as certain as it is in the other conversation.
    for (lender, lent) in lifecycle.borrowed.iter().filter(|_| !lifecycle.is_classified) {
        let Some((lender, its_lifecycle)) = update::read(db, *lender)? else { continue };
        let theirs = confirmed_alone(db, &lender, &its_lifecycle)?;
        for (own, stored, lent, theirs) in [
            (&mut who.phone, &it.who.phone, &lent.phone, theirs.phone),
            (&mut who.email, &it.who.email, &lent.email, theirs.email),
            (&mut who.customer, &it.who.customer, &lent.customer, theirs.customer),
        ] {
            if lent.is_some() {
                *own = theirs.filter(|theirs| stored.as_ref() == Some(theirs));
            }
        }
    }
    Ok(who)
}

/// Earlier versions did not record where a detail came from, so it counts as typed unless the rows show otherwise.
fn confirmed_alone(
    db: &Connection,
    it: &Conversation,
    lifecycle: &Lifecycle,
) -> rusqlite::Result<Writer> {
    if lifecycle.is_classified {
        return Ok(it.who_without_unconfirmed());
    }
    let mut who = it.who.clone();
    let typed = [&mut who.phone, &mut who.email]
        .map(|detail| detail.take_if(|detail| !it.is_from(detail.as_str())));
    if typed == [None, None] || lifecycle.is_identified || is_begun_by_agent(db, it)? {
        return Ok(it.who.clone());
    }
    let is_proven = match it.account() {
        Some(account) => by_account(db, account)? == who.customer,
        None => it.has_confirmed_sender() && it.has_contact(db, &it.address)?,
    };
    who.customer.take_if(|_| !is_proven);
    Ok(who)
}

fn is_begun_by_agent(db: &Connection, it: &Conversation) -> rusqlite::Result<bool> {
    let text = "SELECT who = 'agent' FROM said WHERE conversation = ?1 AND who <> 'event' ORDER BY number LIMIT 1";
    Ok(it.has_confirmed_sender()
        && all(db, text, [it.number], |row| row.get(0))?.pop() == Some(true))
}

impl Conversation {
    /// Whether a provider gave its `address`. That of a form is typed, and those of chats and bridges are nobody's contact.
    pub(crate) fn has_confirmed_sender(&self) -> bool {
        match self.kind {
            ChannelKind::Mail | ChannelKind::Sms | ChannelKind::Wechat | ChannelKind::Fax => true,
            ChannelKind::Chat | ChannelKind::Form | ChannelKind::Hook => false,
        }
    }

    /// The account of a chat's visitor whom the site has signed in.
    pub(crate) fn account(&self) -> Option<&str> {
        self.address.strip_prefix("user ").filter(|_| self.kind == ChannelKind::Chat)
    }

    fn is_from(&self, address: &str) -> bool {
        self.has_confirmed_sender()
            && (self.address == address || self.address.to_lowercase() == address)
    }

    fn who_without_unconfirmed(&self) -> Writer {
        let mut who = self.who.clone();
        who.phone.take_if(|_| self.unconfirmed.contains(&ContactDetail::Phone));
        who.email.take_if(|_| self.unconfirmed.contains(&ContactDetail::Email));
        who
    }
}

impl ConversationUpdate<'_> {
    /// Adds what the visitor says about themselves, and the sender's address.
    pub(crate) fn knows(&mut self, details: Writer) -> Step {
        self.add_details(details, false)
    }

    /// Adds what an agent says about the customer, and the sender's address.
    pub(crate) fn knows_for_sure(&mut self, details: Writer) -> Step {
        self.add_details(details, true)
    }

    /// Fills in missing details, and links the customer if only one has a confirmed address.
    fn add_details(&mut self, details: Writer, is_confirmed: bool) -> Step {
        self.classify_details()?;
        let is_checked = self.tx.version()? >= CONFIRMED_LINKS;
        let Self { tx, it, terms, lifecycle, .. } = self;
        let (kind, sender) = (it.kind, (!lifecycle.is_identified).then(|| it.address.clone()));
        let own = |kinds: &[ChannelKind]| sender.clone().filter(|_| kinds.contains(&kind));
        let line = |text: Option<String>| {
            text.map(|text| cut(text.trim(), LINE_CHARACTERS_MAX)).filter(|text| !text.is_empty())
        };
        let phone = details.phone.and_then(|typed| terms.number(&typed));
        let mailbox = own(&[ChannelKind::Mail, ChannelKind::Form]);
        for (detail, given, own) in [
            (ContactDetail::Phone, phone, own(&[ChannelKind::Sms])),
            (ContactDetail::Email, line(details.email), mailbox),
        ] {
            let is_vouched_for = !is_checked || is_confirmed && given.is_some();
            let value = given.or(own);
            let is_typed = !is_vouched_for && value.as_ref().is_some_and(|of| !it.is_from(of));
            let known = match detail {
                ContactDetail::Phone => &mut it.who.phone,
                ContactDetail::Email => &mut it.who.email,
            };
            if known.is_none() {
                *known = value;
                it.unconfirmed.remove(&detail);
                it.unconfirmed.extend(is_typed.then_some(detail));
            }
        }
        it.who.email = it.who.email.take().map(|address| address.to_lowercase());
        let Writer { phone, email, .. } = it.who_without_unconfirmed();
        let who = &mut it.who;
        who.name = who.name.take().or(line(details.name));
        let given = line(details.customer).filter(|_| is_confirmed || !is_checked);
        who.customer = who.customer.take().or(given);
        let addresses = [phone, email, own(&[ChannelKind::Wechat, ChannelKind::Fax])];
        for address in addresses.into_iter().flatten().filter(|_| !lifecycle.is_unclaimed) {
            if let (None, [id]) = (&who.customer, &owners(tx.db, &[&address])?[..]) {
                who.customer = Some(id.clone());
            }
        }
        if let (None, Some(id)) = (&who.name, &who.customer) {
            who.name = name_of(tx.db, id)?;
        }
        Ok(())
    }

    /// Marks the typed details of a conversation from an earlier version, and removes a link that rests on them.
    pub(crate) fn classify_details(&mut self) -> Step {
        if self.lifecycle.is_classified || self.tx.version()? < CONFIRMED_LINKS {
            return Ok(());
        }
        let sure = confirmed(self.tx.db, &self.it, &self.lifecycle)?;
        let (db, it) = (self.tx.db, &mut self.it);
        self.lifecycle.is_classified = true;
        it.unconfirmed.extend((it.who.phone != sure.phone).then_some(ContactDetail::Phone));
        it.unconfirmed.extend((it.who.email != sure.email).then_some(ContactDetail::Email));
        let Some(id) = it.who.customer.clone().filter(|_| sure.customer.is_none()) else {
            return Ok(());
        };
        let mut is_explained = !it.has_confirmed_sender();
        for address in it.who.phone.iter().chain(&it.who.email) {
            is_explained |= it.has_contact(db, address)?;
        }
        // The sender's address may have been this customer's, so its next owner must not get the conversation.
        self.lifecycle.is_unclaimed |= !is_explained;
        // These channels bring no name, so unless a flow has asked for one, it came from the customer's record.
        let is_nameless =
            matches!(it.kind, ChannelKind::Chat | ChannelKind::Sms | ChannelKind::Wechat);
        if is_nameless && self.lifecycle.variables.get("name").is_none() {
            let recorded = name_of(db, &id)?;
            it.who.name.take_if(|name| recorded.as_ref() == Some(&*name));
        }
        it.who.customer = None;
        Ok(self.tx.reindex(it.number)?)
    }
}
