//! Records that were stored although a feature failed to process them. Nobody waits for such a record, so an alarm reports it.

use rusqlite::Connection;

use crate::bus::Event;
use crate::{Transaction, all};

/// Beyond this number, the oldest failures are forgotten.
const ROWS_MAX: i64 = 1_000;

/// The alarm ends this long after the last failure.
const ALARM_MS: i64 = 7 * 86_400_000;

impl Transaction<'_> {
    /// Lets this feature handle an event. If that fails, its changes are undone and the failure is stored.
    pub fn process(
        &self,
        event: Event<'_>,
        handle: crate::bus::Subscriber,
    ) -> rusqlite::Result<()> {
        if self.atomically(|| Ok(handle(self, event)?))?.is_ok() {
            return Ok(());
        }
        self.run(
            "INSERT OR REPLACE INTO unprocessed VALUES (?1, ?2, ?3, ?4)",
            (self.subject, record_of(event), self.index, self.at),
        )?;
        self.run(
            "DELETE FROM unprocessed WHERE log_index < (SELECT log_index FROM unprocessed ORDER BY 1 DESC LIMIT 1 OFFSET ?1)",
            [ROWS_MAX - 1],
        )
    }
}

#[expect(clippy::wildcard_enum_match_arm, reason = "the log index identifies the others")]
fn record_of(event: Event<'_>) -> String {
    match event {
        Event::CallEnded { call, .. } | Event::DispositionSaved { call } => format!("call {call}"),
        Event::InteractionChanged { source, id }
        | Event::InteractionErased { source, id }
        | Event::InteractionExpiring { source, id, .. } => format!("{} {id}", source.name()),
        _ => "a record".to_owned(),
    }
}

/// The text of the alarm, if there are recent failures.
pub fn alarm(db: &Connection, now: i64) -> rusqlite::Result<Option<String>> {
    let text = "SELECT feature, record, max(log_index), count(*) FROM unprocessed WHERE at_ms > ?1 GROUP BY 1 ORDER BY 1";
    let lines = all(db, text, [now - ALARM_MS], |row| {
        let (feature, record, index, count): (String, String, i64, i64) = row.try_into()?;
        Ok(format!("{feature} failed on {record} at log index {index} ({count} in 7 days)"))
    })?;
    Ok((!lines.is_empty()).then(|| lines.join("; ")))
}
