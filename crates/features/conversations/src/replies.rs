//! Finds what a customer has replied to a notice, for the feature that sent it. That feature decides who may read it.

use rusqlite::Connection;
use tandem_store::all;

use crate::conversation::Message;
use crate::query::messages;

/// How long after a notice a message counts as its reply, on channels without threads.
const REPLY_WITHIN_MS: i64 = 72 * 3_600_000;

const IS_REPLY: &str = "number > ?1 AND who = 'customer' AND known_as IS NOT 'erased-' || number AND NOT body ->> 'is_automatic'";

/// The number of the newest message of all conversations; 0 if there is none.
///
/// # Errors
/// Here and below: the records cannot be read.
pub fn newest_message(db: &Connection) -> rusqlite::Result<i64> {
    db.prepare_cached("SELECT coalesce(max(number), 0) FROM said")?.query_row([], |row| row.get(0))
}

/// The number of the first notice after a message.
pub fn notice_after(db: &Connection, message: i64) -> rusqlite::Result<Option<i64>> {
    let text = "SELECT min(number) FROM said WHERE number > ?1 AND who = 'notice'";
    db.prepare_cached(text)?.query_row([message], |row| row.get(0))
}

/// The latest replies to a notice, the oldest first. Erased messages and automatic replies are left out.
///
/// A mail's replies are its thread, which continues in the conversation that it was merged into. On other channels they are
/// what the address writes next, in any conversation, until we write to it again.
pub fn to_notice(db: &Connection, notice: i64) -> rusqlite::Result<Vec<Message>> {
    let text = "SELECT conversation, channel, address, at_ms, its.body ->> 'kind' = 'mail'
                FROM said CROSS JOIN conversation AS its ON its.number = conversation
                WHERE said.number = ?1 AND known_as IS NOT 'erased-' || said.number";
    let found: Option<(i64, String, String, i64, bool)> =
        all(db, text, [notice], |row| row.try_into())?.pop();
    let Some((conversation, channel, address, at, is_mail)) = found else { return Ok(Vec::new()) };
    if is_mail {
        let condition = format!(
            "{IS_REPLY} AND conversation IN (WITH RECURSIVE thread (number) AS
               (SELECT ?2 UNION SELECT merged_into FROM thread CROSS JOIN conversation USING (number)) SELECT * FROM thread)
             AND (conversation = ?2 OR ?3 = coalesce(body ->> 'from',
               (SELECT address FROM conversation AS its WHERE its.number = said.conversation)))"
        );
        return messages(db, &condition, (notice, conversation, address));
    }
    let of_address =
        "conversation IN (SELECT number FROM conversation WHERE channel = ?2 AND address = ?3)";
    let condition = format!(
        "{IS_REPLY} AND {of_address} AND at_ms <= ?4 AND number < (SELECT coalesce(min(number), 9e15) FROM said
           WHERE {of_address} AND number > ?1 AND who IN ('agent', 'bot', 'notice'))"
    );
    messages(db, &condition, (notice, channel, address, at + REPLY_WITHIN_MS))
}
