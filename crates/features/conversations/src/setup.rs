//! What was configured of channels, as the records keep it: all that an entry needs, each under a name of its own, so
//! that a message reads only its channel's. No secret of a service is here.

use std::collections::BTreeMap;

use rusqlite::Connection;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use tandem_center::calendar::{Calendar, Zone};
use tandem_center::numbering::{Numbering, is_number};
use tandem_center::task::Medium;
use tandem_center::{Directory, Millis};
use tandem_settings::config::Config;
use tandem_store::words::narrow;
use tandem_store::{Transaction, all, json, of_json};

use super::conversation::{InboxChannel, InboxSetup, InboxTemplate};
use super::help_desk::HelpDesk;
use crate::settings::{Channel, ChannelKind, Template};

const HOUR_MS: i64 = 3_600_000;

/// All of it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Setup(BTreeMap<String, String>);

/// What conversations of a channel go by.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct ChannelSettings {
    pub(super) id: String,
    pub(super) name: String,
    pub(super) kind: ChannelKind,
    pub(super) queue: String,
    pub(super) flow: Option<String>,
    pub(super) greeting: String,
    pub(super) may_call: bool,
    pub(super) signature: String,
    pub(super) acknowledgement: Option<String>,
    pub(super) sending_hours: Option<String>,
    pub(super) stop_words: Vec<String>,
    pub(super) reopen_ms: i64,
    pub(super) close_ms: i64,
    pub(super) keep_ms: Option<i64>,
    /// Of a form: its mailbox.
    pub(super) answers_by: Option<String>,
    /// The other side recognises a message that comes again.
    pub(super) repeats: bool,
    pub(super) numbering: Option<Numbering>,
}

impl ChannelSettings {
    fn of(channel: &Channel, config: &Config) -> Self {
        let (id, kind) = (channel.id.to_string(), channel.kind());
        let usual = crate::opt_outs::STOP_WORDS.iter().filter(|_| kind == ChannelKind::Sms);
        Self {
            name: channel.name.clone().unwrap_or_else(|| id.clone()),
            id,
            kind,
            numbering: Some(config.numbering().rule()),
            queue: channel.queue.to_string(),
            flow: channel.flow.clone().map(String::from),
            greeting: channel
                .chat
                .as_ref()
                .and_then(|chat| chat.greeting.clone())
                .unwrap_or_default(),
            may_call: channel.chat.as_ref().is_some_and(|chat| chat.call.is_some()),
            signature: channel.signature.clone().unwrap_or_default(),
            acknowledgement: channel.acknowledgement.clone(),
            sending_hours: channel.sending_hours.clone().map(String::from),
            stop_words: channel
                .stop_words
                .clone()
                .unwrap_or_else(|| usual.map(ToString::to_string).collect()),
            reopen_ms: i64::from(channel.reopen_minutes.get()) * 60_000,
            close_ms: i64::from(channel.close_hours.get()) * HOUR_MS,
            keep_ms: channel.keep_days.map(|days| i64::from(days.get()) * 24 * HOUR_MS),
            answers_by: channel.form.as_ref().map(|form| form.answers_by.to_string()),
            repeats: kind == ChannelKind::Mail
                || channel.hook.as_ref().is_some_and(|of| of.recognises_repetitions),
        }
    }

    pub(super) fn read(from: &Connection, id: &str) -> rusqlite::Result<Option<Self>> {
        read(from, "channel", id)
    }

    pub(super) fn medium(&self) -> Medium {
        if matches!(self.kind, ChannelKind::Mail | ChannelKind::Form | ChannelKind::Fax) {
            Medium::Mail
        } else {
            Medium::Chat
        }
    }

    /// A telephone number as it is kept, if it is one.
    pub(super) fn number(&self, written: &str) -> Option<String> {
        let written: String = written.trim().chars().map(narrow).collect();
        is_number(&written).then(|| {
            self.numbering.as_ref().map_or_else(|| written.clone(), |rule| rule.normal(&written))
        })
    }

    /// A text as it leaves.
    pub(super) fn signed(&self, text: &str) -> String {
        let signature = &self.signature;
        match self.kind {
            _ if signature.is_empty() || text.is_empty() => text.to_owned(),
            ChannelKind::Mail | ChannelKind::Form | ChannelKind::Fax => {
                format!("{text}\n\n-- \n{signature}")
            }
            _ if signature.starts_with('【') => format!("{signature}{text}"),
            ChannelKind::Chat | ChannelKind::Sms | ChannelKind::Wechat | ChannelKind::Hook => {
                format!("{text}{signature}")
            }
        }
    }
}

impl Setup {
    /// Of a configuration, with the flows and calendars of the directory that holds.
    #[must_use]
    pub fn of(config: &Config, directory: &Directory) -> Self {
        let mut rows = BTreeMap::new();
        for terms in
            config.all::<Channel>().iter().map(|channel| ChannelSettings::of(channel, config))
        {
            if let Some((name, text)) =
                terms.flow.as_deref().and_then(|name| directory.flows.get_key_value(name))
            {
                rows.insert(format!("flow {name}"), json(text));
            }
            rows.insert(format!("channel {}", terms.id), json(&terms));
        }
        if rows.is_empty() {
            return Self(rows);
        }
        rows.extend(
            config
                .all::<Template>()
                .iter()
                .map(|of| (format!("template {}", of.id), json(&of.for_records()))),
        );
        for (name, calendar) in &directory.calendars {
            let both = postcard::to_vec(&(calendar, directory.zones.get(&calendar.zone)));
            rows.insert(format!("calendar {name}"), json(&both.unwrap_or_default()));
        }
        Self(rows)
    }

    /// The one that holds.
    ///
    /// # Errors
    /// The file cannot be read.
    pub fn latest(from: &Connection) -> rusqlite::Result<Self> {
        Ok(Self(
            all(from, "SELECT * FROM channel_setup", [], |row| row.try_into())?
                .into_iter()
                .collect(),
        ))
    }

    /// Nothing if another one was set up since its node looked.
    pub(super) fn write(&self, tx: &Transaction<'_>, seen: i64, key: &str) -> rusqlite::Result<()> {
        if state::<i64>(tx.db, "set up")? > Some(seen) {
            return Ok(());
        }
        tx.run("INSERT OR IGNORE INTO channel_state VALUES ('key', ?1)", [key])?;
        tx.run("INSERT OR REPLACE INTO channel_state VALUES ('set up', ?1)", [tx.index])?;
        tx.run("DELETE FROM channel_setup", [])?;
        self.0.iter().try_for_each(|row| tx.run("INSERT INTO channel_setup VALUES (?1, ?2)", row))
    }
}

pub(super) fn read<T: DeserializeOwned>(
    from: &Connection,
    what: &str,
    id: &str,
) -> rusqlite::Result<Option<T>> {
    let text = "SELECT body FROM channel_setup WHERE name = ?1";
    Ok(all(from, text, [format!("{what} {id}")], |row| of_json(row, 0))?.pop())
}

pub(super) fn state<T: rusqlite::types::FromSql>(
    from: &Connection,
    name: &str,
) -> rusqlite::Result<Option<T>> {
    Ok(all(from, "SELECT value FROM channel_state WHERE name = ?1", [name], |row| row.get(0))?
        .pop())
}

/// What the centre signs the threads of mails with: drawn once, and equal at all nodes.
///
/// # Errors
/// The file cannot be read.
pub fn own_key(from: &Connection) -> rusqlite::Result<Option<String>> {
    state(from, "key")
}

/// Up to where a channel has read its service.
///
/// # Errors
/// The file cannot be read.
pub fn cursor(from: &Connection, channel: &str) -> rusqlite::Result<Option<String>> {
    state(from, &format!("cursor {channel}"))
}

/// A calendar with its time zone.
pub(super) fn calendar(
    from: &Connection,
    name: &str,
) -> rusqlite::Result<Option<(Calendar, Zone)>> {
    let bytes: Vec<u8> = read(from, "calendar", name)?.unwrap_or_default();
    let both = postcard::from_bytes::<(Calendar, Option<Zone>)>(&bytes).ok();
    Ok(both.and_then(|(calendar, zone)| Some((calendar, zone?))))
}

/// When a calendar is open next, from a time on. One that is not there always is.
pub(super) fn opens(from: &Connection, name: &str, at: i64) -> rusqlite::Result<Option<i64>> {
    let mut directory = Directory::default();
    if let Some((calendar, zone)) = calendar(from, name)? {
        directory.zones.insert(calendar.zone.clone(), zone);
        directory.calendars.insert(name.into(), calendar);
    }
    let now = Millis(at as u64);
    Ok(if directory.is_open(name, now) {
        Some(at)
    } else {
        directory.next_change(name, now).map(|at| at.0 as i64)
    })
}

/// What a desk needs of it, without the queues.
///
/// # Errors
/// The file cannot be read.
pub fn of_inbox(from: &Connection) -> rusqlite::Result<InboxSetup> {
    let text = "SELECT body FROM channel_setup WHERE name GLOB ?1";
    let channel = |ChannelSettings { id, name, kind, signature, .. }| InboxChannel {
        id,
        name,
        kind,
        signature,
    };
    let template = |Template { id, text, .. }| InboxTemplate { id: id.into(), text };
    let HelpDesk { labels, results, requires_result, .. } = HelpDesk::read(from)?;
    let calendars = "SELECT substr(name, 10) FROM channel_setup WHERE name GLOB 'calendar *'";
    Ok(InboxSetup {
        labels,
        results,
        requires_result,
        calendars: all(from, calendars, [], |row| row.get(0))?,
        queues: BTreeMap::new(),
        channels: all(from, text, ["channel *"], |row| of_json(row, 0).map(channel))?,
        templates: all(from, text, ["template *"], |row| of_json(row, 0).map(template))?,
    })
}
