//! Notices that other features send within their own commands.

use std::collections::BTreeSet;

use rusqlite::Connection;
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_store::{Rules as _, Transaction};

use crate::command::NewNotice;
use crate::conversation::MessageFile;
use crate::settings::{ChannelKind, Template};
use crate::update::ConversationUpdate;
use crate::{Conversations, errors, outgoing, setup};

/// The outcome of a notice.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NoticeOutcome {
    /// It is this row of the outbox; none for a web chat.
    Queued(Option<i64>),
    /// The person has no address on its channel.
    NoAddress,
    /// The person wants no notices there.
    OptedOut,
    /// The channel cannot carry it. The conversation shows it as failed, with this reason.
    Undeliverable(String),
    /// It could not be written.
    Refused(String),
}

/// Sends a notice to whichever of a number and a mail address its channel reaches. Only its recipient can read a
/// confidential notice.
pub fn send(
    tx: &Transaction<'_>,
    to: (Option<&str>, Option<&str>),
    notice: NewNotice,
    is_confidential: bool,
) -> rusqlite::Result<NoticeOutcome> {
    send_with_files(tx, to, (notice, Vec::new()), is_confidential)
}

/// The same with stored files attached. Needs cluster version 5 if there are any.
pub fn send_with_files(
    tx: &Transaction<'_>,
    (phone, email): (Option<&str>, Option<&str>),
    (notice, files): (NewNotice, Vec<MessageFile>),
    is_confidential: bool,
) -> rusqlite::Result<NoticeOutcome> {
    let kind = setup::ChannelSettings::read(tx.db, &notice.channel)?.map(|of| of.kind);
    if kind == Some(ChannelKind::Fax) {
        return Ok(NoticeOutcome::Refused(errors::fax_recipient_missing().message));
    }
    let is_mail = kind == Some(ChannelKind::Mail);
    let Some(to) = (if is_mail { email } else { phone }) else {
        return Ok(NoticeOutcome::NoAddress);
    };
    let own = tx.of_feature(Conversations::NAME);
    let sent = own.atomically(|| {
        let sent = outgoing::notify(&own, NewNotice { to: to.to_owned(), ..notice }, files)?;
        let outcome = outcome(tx.db, sent.message)?;
        if let Some(message) = sent.message
            && is_confidential
            && tx.version()? >= 5
        {
            let mut update = ConversationUpdate::load(&own, sent.number)?;
            update.seal(message, None)?;
            update.save("changed")?;
        }
        Ok(outcome)
    })?;
    Ok(sent.unwrap_or_else(|error| match error.code == ErrorCode::NotAllowed {
        true => NoticeOutcome::NoAddress,
        false => NoticeOutcome::Refused(error.message),
    }))
}

pub(crate) fn outcome(db: &Connection, message: Option<i64>) -> rusqlite::Result<NoticeOutcome> {
    let sql = "SELECT letter, iif(body ->> 'fate' = 'failed', body ->> 'detail', NULL) FROM said WHERE number = ?1";
    let found: Option<(Option<i64>, Option<String>)> =
        tandem_store::all(db, sql, [message], |row| row.try_into())?.pop();
    Ok(match found.unwrap_or_default() {
        (letter, None) => NoticeOutcome::Queued(letter),
        (_, Some(why)) if why == errors::customer_opted_out().message => NoticeOutcome::OptedOut,
        (_, Some(why)) => NoticeOutcome::Undeliverable(why),
    })
}

/// The same as [`send`], which says why only if the notice could not be written.
pub fn notify(
    tx: &Transaction<'_>,
    to: (Option<&str>, Option<&str>),
    notice: NewNotice,
    is_confidential: bool,
) -> rusqlite::Result<Option<String>> {
    let outcome = send(tx, to, notice, is_confidential)?;
    Ok(if let NoticeOutcome::Refused(why) = outcome { Some(why) } else { None })
}

/// What stands in braces in a notice's text, or in its template.
pub fn variables(
    db: &Connection,
    template: Option<&str>,
    text: &str,
) -> rusqlite::Result<Result<BTreeSet<String>, ErrorBody>> {
    let texts = match template {
        None => vec![text.to_owned()],
        Some(id) => match setup::read(db, "template", id)? {
            Some(Template { text, subject, .. }) => subject.into_iter().chain([text]).collect(),
            None => return Ok(Err(errors::template_not_found(id))),
        },
    };
    let parts = texts.iter().flat_map(|text| text.split('{').skip(1));
    Ok(Ok(parts.filter_map(|part| Some(part.split_once('}')?.0.to_owned())).collect()))
}
