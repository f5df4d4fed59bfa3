//! The history of team memberships and of names. The configuration has only the present.
//!
//! Nothing is kept until there is a team. A person's first entry also holds for their earlier contacts, so a centre that introduces
//! teams gets reports of their past.

use std::collections::{BTreeMap, BTreeSet};

use rusqlite::Connection;
use serde::{Deserialize, Serialize};
use tandem_api::auth::staff::Staff;
use tandem_store::{Transaction, all};

/// Changes in one command. The job leader proposes the rest when it next looks at the configuration.
const CHANGES_MAX: usize = 2_000;

/// What differs between the configuration and the rows.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TeamChanges {
    /// The log index at which they were compared.
    seen: i64,
    /// The id and the name of each.
    teams: Vec<(String, String)>,
    /// The login, the name and the team of each.
    people: Vec<(String, String, String)>,
}

/// Each person's teams, with the times at which they joined them.
#[derive(Debug)]
pub(crate) struct History(BTreeMap<String, Vec<(i64, String)>>);

impl History {
    pub(crate) fn read(db: &Connection) -> rusqlite::Result<Self> {
        let mut people = BTreeMap::<_, Vec<_>>::new();
        let text = "SELECT person, since_ms, team FROM team_member ORDER BY 1, 2";
        for (person, since, team) in all(db, text, [], |row| row.try_into())? {
            people.entry(person).or_default().push((since, team));
        }
        Ok(Self(people))
    }

    /// Only of these people.
    pub(crate) fn of<'a>(
        db: &Connection,
        people: impl Iterator<Item = &'a str>,
    ) -> rusqlite::Result<Self> {
        let text = "SELECT since_ms, team FROM team_member WHERE person = ?1 ORDER BY 1";
        let teams = people
            .map(|person| Ok((person.to_owned(), all(db, text, [person], |row| row.try_into())?)));
        teams.collect::<Result<_, _>>().map(Self)
    }

    /// The parts of a period in which a person was in one of these teams.
    pub(crate) fn periods_in(
        &self,
        person: &str,
        teams: &BTreeSet<String>,
        (from, to): (i64, i64),
    ) -> Vec<(i64, i64)> {
        let joined = self.0.get(person).map_or(&[][..], Vec::as_slice);
        let ends = joined.iter().skip(1).map(|(since, _)| *since).chain([i64::MAX]);
        let periods = joined.iter().zip(ends).filter(|((_, team), _)| teams.contains(team));
        let periods = periods.map(|((since, _), end)| (from.max(*since), to.min(end)));
        periods.filter(|(from, to)| from < to).collect()
    }

    /// Empty if they were in none.
    pub(crate) fn team_at(&self, person: &str, at: i64) -> &str {
        let found =
            self.0.get(person).and_then(|teams| teams.iter().rfind(|(since, _)| *since <= at));
        found.map_or("", |(_, team)| team)
    }
}

/// Whether anybody has ever been in a team.
pub(crate) fn has_history(db: &Connection) -> rusqlite::Result<bool> {
    db.prepare_cached("SELECT 1 FROM staff_name WHERE dimension = 'agent'")?.exists([])
}

fn stored_names(db: &Connection, dimension: &str) -> rusqlite::Result<BTreeMap<String, String>> {
    let text = "SELECT id, name FROM staff_name WHERE dimension = ?1";
    Ok(all(db, text, [dimension], |row| row.try_into())?.into_iter().collect())
}

/// The names of present and former people, and of present and former teams.
pub(crate) fn names(
    db: &Connection,
    staff: &Staff,
) -> rusqlite::Result<[BTreeMap<String, String>; 2]> {
    let (mut people, mut teams) = (stored_names(db, "agent")?, stored_names(db, "team")?);
    people.extend(staff.people.iter().map(|person| (person.id.clone(), person.name.clone())));
    teams.extend(staff.teams.clone());
    Ok([people, teams])
}

impl TeamChanges {
    /// None if the rows have this staff. Somebody who was removed stays in their last team.
    pub(crate) fn of(db: &Connection, staff: Staff, seen: i64) -> rusqlite::Result<Option<Self>> {
        let (history, names, team_names) =
            (History::read(db)?, stored_names(db, "agent")?, stored_names(db, "team")?);
        if tandem_store::cluster_version(db)? < 5 {
            return Ok(None);
        }
        let teams = staff.teams.into_iter().filter(|(id, name)| team_names.get(id) != Some(name));
        let people =
            staff.people.into_iter().map(|of| (of.id, of.name, of.team.unwrap_or_default()));
        let people = people.filter(|(id, name, team)| {
            names.get(id) != Some(name) || history.team_at(id, i64::MAX) != team
        });
        let changes = Self {
            seen,
            teams: teams.take(CHANGES_MAX).collect(),
            people: people.take(CHANGES_MAX).collect(),
        };
        Ok(Some(changes).filter(|of| !of.teams.is_empty() || !of.people.is_empty()))
    }

    /// A command that comes late does not undo a newer one.
    pub(crate) fn apply(&self, tx: &Transaction<'_>) -> rusqlite::Result<()> {
        if tx
            .db
            .prepare_cached("SELECT 1 FROM staff_name WHERE log_index > ?1")?
            .exists([self.seen])?
        {
            return Ok(());
        }
        let (history, named) =
            (History::read(tx.db)?, "INSERT OR REPLACE INTO staff_name VALUES (?1, ?2, ?3, ?4)");
        self.teams.iter().try_for_each(|(id, name)| tx.run(named, ("team", id, name, tx.index)))?;
        for (id, name, team) in &self.people {
            tx.run(named, ("agent", id, name, tx.index))?;
            let since = match history.0.get(id).and_then(|teams| teams.last()) {
                None => 0,
                Some((_, last)) if last == team => continue,
                Some((since, _)) => tx.at.max(since + 1),
            };
            tx.run("INSERT INTO team_member VALUES (?1, ?2, ?3)", (id, since, team))?;
        }
        Ok(())
    }
}
