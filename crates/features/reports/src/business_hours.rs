//! The history of calendars, for times within business hours.
//!
//! A calendar comes through the log with its zone's clock changes, so all nodes count alike whatever time zone data they have.

use std::collections::BTreeMap;

use rusqlite::Connection;
use serde::{Deserialize, Serialize};
use tandem_center::Directory;
use tandem_center::calendar::{Calendar, Day, Hours, Zone};
use tandem_conversations::service_level::{WorkingHours, calendar_of};
use tandem_store::interaction::{Interaction, SegmentKind, Source};
use tandem_store::{Transaction, all, json, of_json};
use tandem_work_orders::setup::Setup;

use crate::counting;

/// New and changed calendars, by name.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Calendars(BTreeMap<String, OpenHours>);

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct OpenHours {
    week: [Vec<Hours>; 7],
    days: Vec<(Day, Vec<Hours>)>,
    zone: Zone,
}

fn read(db: &Connection, name: &str, at: i64) -> rusqlite::Result<Option<OpenHours>> {
    let text = "SELECT body FROM business_hours WHERE calendar = ?1 AND since_ms <= ?2 ORDER BY since_ms DESC LIMIT 1";
    Ok(all(db, text, (name, at), |row| of_json(row, 0))?.pop())
}

impl Calendars {
    /// Those of the directory that the rows do not have yet.
    pub(crate) fn changed(db: &Connection, directory: &Directory) -> rusqlite::Result<Self> {
        let mut changed = BTreeMap::new();
        for (name, calendar) in &directory.calendars {
            let Some(zone) = directory.zones.get(&calendar.zone).cloned() else { continue };
            let Calendar { week, days, .. } = calendar.clone();
            let hours = OpenHours { week, days: days.into_iter().collect(), zone };
            if read(db, name, i64::MAX)?.as_ref() != Some(&hours) {
                changed.insert(name.to_string(), hours);
            }
        }
        Ok(Self(changed))
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The first calendars also hold for what was stored before an upgrade.
    pub(crate) fn store(&self, tx: &Transaction<'_>) -> rusqlite::Result<()> {
        if !self.is_empty() && !tx.db.prepare_cached("SELECT 1 FROM business_hours")?.exists([])? {
            counting::repeat_written(tx)?;
        }
        let text = "INSERT OR REPLACE INTO business_hours
                    VALUES (?1, iif(EXISTS (SELECT 1 FROM business_hours WHERE calendar = ?1), ?2, 0), ?3)";
        self.0.iter().try_for_each(|(name, hours)| tx.run(text, (name, tx.at, json(hours))))
    }
}

/// The milliseconds outside business hours until the first answer, and until the resolution.
///
/// The calendar is that of the conversation's service level or the order's type, as it was at each of those moments.
pub(crate) fn closed_ms(
    db: &Connection,
    (source, number): (Source, i64),
    interaction: &Interaction,
) -> rusqlite::Result<[i64; 2]> {
    let answered = interaction.segments.iter().find_map(|segment| {
        matches!(segment.kind, SegmentKind::Wait { is_answered: true, .. }).then_some(segment.to)
    });
    if answered.or(interaction.resolved).is_none() {
        return Ok([0; 2]);
    }
    let name = match source {
        Source::Call => None,
        Source::Conversation => calendar_of(db, number)?,
        Source::Order => {
            let id = interaction.channel.strip_prefix("order:");
            let kind =
                Setup::latest(db)?.1.types.into_iter().find(|kind| Some(kind.id.as_str()) == id);
            kind.and_then(|kind| kind.calendar).map(String::from)
        }
    };
    let until = |end: Option<i64>| -> rusqlite::Result<i64> {
        let Some((name, end)) = name.as_ref().zip(end) else { return Ok(0) };
        let hours = read(db, name, end)?.map(|OpenHours { week, days, zone }| {
            (Calendar { week, days: days.into_iter().collect(), ..Calendar::default() }, zone)
        });
        Ok(end - interaction.began - WorkingHours(hours).between(interaction.began, end))
    };
    Ok([until(answered)?, until(interaction.resolved)?])
}
