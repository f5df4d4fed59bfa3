//! Counts a transferred interaction once in a report that has only some of its parts.
//!
//! A stored mark says that another part counts the interaction. If a scope or a filter leaves that part out, the mark does not hold.

use crate::definition::TEAM;
use crate::figures::{Column, Once};

/// Selects the marked rows of the agents in the list `?2`, between the two times in the list `?1`.
pub(crate) const MARKED_ROWS: &str = "(its.at_ms, its.source, its.id) IN (SELECT at_ms, source, id FROM contact_part
    WHERE repeated_by IN (SELECT value FROM json_each(?2)) AND repeated_by NOT NULL AND at_ms >= ?1 ->> 0 AND at_ms < ?1 ->> 1)";

/// Results have no marks of their own, so each includes only its parts. A wait without a person belongs to any result.
pub(crate) const SAME_RESULT: &str = "(result = own_result OR own_agent = '')";

/// What [`crate::figures::mark_repetitions`] would have stored in a column if only the `included` parts existed.
/// None if the column is no such mark.
pub(crate) fn mark_among(column: Column, included: &str, is_by_result: bool) -> Option<String> {
    let (once, is_handled) = Once::MARKED.into_iter().find_map(|once| {
        Some((once, once.columns()?.iter().position(|mark| *mark == column)? == 1))
    })?;
    let same = match once {
        Once::InTotal => "1".to_owned(),
        Once::PerQueue => "queue = own_queue".to_owned(),
        Once::PerPerson => "agent = own_agent".to_owned(),
        Once::PerTeam => format!("{TEAM} = own_team"),
        Once::PerQueueAndTeam => format!("queue = own_queue AND {TEAM} = own_team"),
        Once::PerQueueAndPerson => return None,
    };
    let earlier = format!("at_ms < own_at AND {same}");
    let is_like_person = is_by_result && column == Column::Again;
    let counts_instead = if is_handled {
        format!("handled AND {earlier}")
    } else if is_like_person || matches!(once, Once::PerPerson | Once::PerTeam) {
        format!("iif(own_agent = '', agent <> '' OR {earlier}, agent <> '' AND {earlier})")
    } else {
        earlier
    };
    let team = if same.contains("own_team") { TEAM } else { "''" };
    // The inner `its` hides the outer one, so that `included` applies to the other parts.
    Some(format!(
        "iif({}, EXISTS (SELECT 1 FROM
             (SELECT other.at_ms AS other_at, its.at_ms AS own_at, its.source AS own_source, its.id AS own_id, queue AS own_queue,
                     agent AS own_agent, result AS own_result, {team} AS own_team
              FROM contact_part AS other WHERE other.source = its.source AND other.id = its.id)
             CROSS JOIN contact AS its ON (at_ms, source, id) = (other_at, own_source, own_id)
             WHERE NOT aside AND {counts_instead} AND {included}), 0)",
        if is_like_person { "again OR again_person" } else { column.name() }
    ))
}
