//! Who wants no notices on a channel. Customers say so with a stop word, or an agent says it for them.

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_settings::config::channels::ChannelKind;
use tandem_store::{Failure, Transaction, all};

use crate::identity::contacts;
use crate::setup::{self, ChannelSettings};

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
