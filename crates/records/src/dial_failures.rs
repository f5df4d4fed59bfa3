//! The table `dial_failure`: why outgoing calls failed, one row for each call that ended so.
//!
//! Rows come only from timelines of version 5. The empty table does not disturb an older program, so it
//! needs no step of the schema's version.

use rusqlite::types::Type;
use rusqlite::{Connection, Row, params};
use tandem_center::record::Ended;
use tandem_center::{DialFailure, FailureReason};

pub(crate) const SCHEMA: &str = "
CREATE TABLE IF NOT EXISTS dial_failure (
    call         TEXT PRIMARY KEY NOT NULL,
    log_index    INTEGER NOT NULL,
    reason       TEXT NOT NULL,             -- busy, no-answer, invalid-number, rejected, congestion, error
    sip_status   INTEGER,
    q850_cause   INTEGER,
    rang         INTEGER NOT NULL
) WITHOUT ROWID;
";

/// The columns that [`read`] takes, of a query on `cdr` with [`JOIN`].
pub const COLUMNS: &str = "failure.reason, failure.sip_status, failure.q850_cause, failure.rang";

pub const JOIN: &str = "LEFT JOIN dial_failure AS failure ON failure.call = cdr.call";

pub(crate) fn write(to: &Connection, index: u64, ended: &Ended) -> rusqlite::Result<()> {
    let Some(failure) = ended.failure else { return Ok(()) };
    let DialFailure { reason, sip_status, q850_cause, rang } = failure;
    let (call, index) = (ended.call.to_string(), index as i64);
    to.prepare_cached("INSERT OR IGNORE INTO dial_failure VALUES (?1, ?2, ?3, ?4, ?5, ?6)")?
        .execute(params![call, index, reason.name(), sip_status, q850_cause, rang])
        .map(drop)
}

/// Reads [`COLUMNS`], which begin at column `first`.
pub fn read(row: &Row<'_>, first: usize) -> rusqlite::Result<Option<DialFailure>> {
    let Some(name) = row.get::<_, Option<String>>(first)? else { return Ok(None) };
    let reason = FailureReason::ALL.into_iter().find(|reason| reason.name() == name);
    Ok(Some(DialFailure {
        reason: reason.ok_or(rusqlite::Error::InvalidColumnType(first, name, Type::Text))?,
        sip_status: row.get(first + 1)?,
        q850_cause: row.get(first + 2)?,
        rang: row.get(first + 3)?,
    }))
}

#[cfg(test)]
mod tests {
    use tandem_center::timeline::{Timeline, What};
    use tandem_center::{CallResult, Cause, Cdr, Direction, Record, Side};

    use super::*;
    use crate::cdrs;
    use crate::export::tests::exported;
    use crate::headings::Language;
    use crate::query::CdrQuery;
    use crate::tests::{cdr, kept};
    use tandem_store::Reader;
    use tandem_store::sheets::Format;

    #[test]
    fn the_status_and_the_cause_come_back_from_the_tables_and_into_exports() {
        let reason = FailureReason::InvalidNumber;
        let failure =
            DialFailure { reason, sip_status: Some(404), q850_cause: Some(1), rang: false };
        let (by, cause, result) =
            (Side::Called, Cause::Refused { status: 404 }, CallResult::Rejected);
        let failed = Cdr { direction: Direction::Outbound, result, ..cdr(2) };
        let mut timeline = Timeline::default();
        timeline.note(failed.ended, What::DialFailed { failure });
        timeline.note(failed.ended, What::Ended { by, cause, result });
        let (_folder, path) = kept(&[
            Record::Cdr(Box::new(cdr(1))),
            Record::Cdr(Box::new(failed.clone())),
            Record::Timeline(Box::new(Ended {
                call: failed.call,
                timeline,
                failure: Some(failure),
            })),
        ]);
        let all = CdrQuery { limit: 10, ..CdrQuery::default() };
        let db = Reader::new(&path).connect().unwrap();
        let rows = cdrs(&db, &all).unwrap();
        assert_eq!(rows.iter().map(|row| row.failure).collect::<Vec<_>>(), [Some(failure), None]);
        for (language, headings, fields) in [
            (None, ",failure,sip_status,q850_cause\r\n", ",invalid-number,404,1\r\n"),
            (
                Some(Language::En),
                ",Failure,SIP status,Q.850 cause,Customer\r\n",
                ",Invalid number,404,1,\r\n",
            ),
            (
                Some(Language::Zh),
                ",失败原因,SIP 状态码,Q.850 原因值,客户\r\n",
                ",空号或号码错误,404,1,\r\n",
            ),
        ] {
            let file = exported(&db, all.clone(), language, 1).file(Format::Csv).unwrap();
            let text = String::from_utf8(file).unwrap();
            assert!(text.contains(headings) && text.contains(fields), "{text}");
            assert!(text.ends_with(",,,\r\n"), "{text}");
        }
    }
}
