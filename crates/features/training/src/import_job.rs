//! The import of exam questions as a job. It writes them into a bank that nobody reads, and then moves all at once.
//!
//! The node that received the file has compared it with the bank. If the bank changes before the move, the job fails.

use rusqlite::Connection;
use serde::{Deserialize, Serialize};
use tandem_center::directory::Role;
use tandem_protocol::error::ErrorBody;
use tandem_store::jobs::{Job, Next, Step};
use tandem_store::{Failure, Transaction};

use crate::bank;
use crate::command::{LearningResult, Line};
use crate::items::ExamBank;
use crate::setup::one;

/// Questions of one step.
pub(crate) const STEP_QUESTIONS: usize = 200;

tandem_protocol::errors! {
    pub(crate) bank_changed_during_import(): Conflict,
        "somebody changed the bank during the import; nothing was imported, so import the file again",
        "导入期间题库被他人修改，未导入任何内容，请重新导入";
}

/// The job.
#[derive(Debug)]
pub(crate) struct QuestionImport;

/// How far the job is.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct ImportCursor {
    /// Its `number` is the bank.
    pub(crate) result: LearningResult,
    /// The [`state`] of the bank with which the file was compared.
    seen: (i64, i64),
    /// The next part of the input.
    part: u32,
}

/// The questions that a file adds or replaces, and the first cursor.
pub(crate) fn plan(
    from: &Connection,
    bank: i64,
    lines: Vec<Line>,
) -> rusqlite::Result<Result<(Vec<Line>, ImportCursor), ErrorBody>> {
    let _snapshot = tandem_store::snapshot(from)?;
    let planned = bank::changes(from, bank, lines).and_then(|(changes, result)| {
        one::<ExamBank>(from, bank)?;
        Ok((changes, ImportCursor { result, seen: state(from, bank)?, part: 0 }))
    });
    match planned {
        Ok(planned) => Ok(Ok(planned)),
        Err(Failure::Refused(error) | Failure::Noted(error)) => Ok(Err(error)),
        Err(Failure::Store(error)) => Err(error),
    }
}

impl Job for QuestionImport {
    const KIND: &str = "question-import";
    const ROLE: Role = Role::Supervisor;
    type Cursor = ImportCursor;
    type Output = LearningResult;

    fn step(
        tx: &Transaction<'_>,
        step: &mut Step<'_>,
        cursor: &mut ImportCursor,
    ) -> Result<Next<LearningResult>, Failure> {
        let (bank, hidden) = (cursor.result.number, -step.job);
        if state(tx.db, bank)? != cursor.seen {
            return Err(bank_changed_during_import().into());
        }
        if let Some(lines) = step.part::<Vec<Line>>(tx, cursor.part)? {
            for (number, question) in &lines {
                bank::write(tx, hidden, *number, question)?;
            }
            cursor.part += 1;
            step.done += lines.len() as i64;
            return Ok(Next::Continue);
        }
        let replaced = "UPDATE exam_question SET bank = NULL
                        WHERE bank = ?1 AND number IN (SELECT number FROM exam_question WHERE bank = ?2)";
        tx.run(replaced, [bank, hidden])?;
        tx.run("UPDATE exam_question SET bank = ?1 WHERE bank = ?2", [bank, hidden])?;
        bank::has_changed(tx, bank)?;
        Ok(Next::Done(cursor.result.clone()))
    }

    fn undo(tx: &Transaction<'_>, job: i64, _: &mut ImportCursor) -> Result<bool, Failure> {
        let text = "DELETE FROM exam_question WHERE revision IN
                    (SELECT revision FROM exam_question WHERE bank = ?1 ORDER BY number LIMIT ?2)";
        Ok(tx.db.execute(text, [-job, 5 * STEP_QUESTIONS as i64])? == 0)
    }
}

/// Changes with every edit of the bank's questions, because a new wording has a higher revision.
fn state(from: &Connection, bank: i64) -> rusqlite::Result<(i64, i64)> {
    let text = "SELECT count(*), coalesce(sum(revision), 0) FROM exam_question WHERE bank = ?1";
    from.prepare_cached(text)?.query_row([bank], |row| row.try_into())
}
