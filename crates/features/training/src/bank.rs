//! The questions of banks. A wording is never changed, since papers name it: a new one takes its place.
//!
//! Refuses a change after which an exam could not fill its paper, so no trainee finds that out.

use std::collections::{BTreeMap, BTreeSet};

use rusqlite::Connection;
use tandem_protocol::words::word;
use tandem_store::events::Audience;
use tandem_store::{Failure, Transaction, all, files, json};

use super::command::{LearningResult, Line};
use super::items::{Exam, ExamBank, ExamPart, Stored};
use super::needs;
use super::question::ExamQuestion;
use super::setup::{every, find, is_seen, one, stored};
use crate::errors;

/// Questions of a bank.
pub const QUESTIONS_MAX: usize = 10_000;

/// Questions of a paper.
const PAPER_MAX: usize = 500;

/// The questions of a bank in their order; none if there is no such bank.
///
/// # Errors
/// The file cannot be read.
pub fn read(from: &Connection, bank: i64) -> rusqlite::Result<Option<Vec<Stored<ExamQuestion>>>> {
    let text = "SELECT number, revision, body FROM exam_question WHERE bank = ?1 ORDER BY number";
    find::<ExamBank>(from, bank)?.map(|_| all(from, text, [bank], stored)).transpose()
}

/// The revisions from which a part draws.
pub(super) fn pool(from: &Connection, part: &ExamPart) -> rusqlite::Result<Vec<i64>> {
    let text = "SELECT revision FROM exam_question WHERE bank = ?1 AND kind = coalesce(?2, kind)
                ORDER BY number";
    all(from, text, (part.bank, part.kind.as_ref().map(word)), |row| row.get(0))
}

pub(super) fn can_fill(from: &Connection, exam: &Exam) -> Result<(), Failure> {
    let mut paper = 0;
    for part in &exam.parts {
        let (bank, has) = (one::<ExamBank>(from, part.bank)?.it.title, pool(from, part)?.len());
        let wants = part.count.unwrap_or(has.max(1));
        let kind = part.kind.map(|of| format!(" of the kind {}", word(&of))).unwrap_or_default();
        let title = &exam.title;
        needs(has >= wants, || errors::bank_too_small(title, wants, kind, bank, has))?;
        paper += wants;
    }
    Ok(needs(paper <= PAPER_MAX, || errors::exam_too_many_questions(&exam.title, PAPER_MAX))?)
}

pub(super) fn save(
    tx: &Transaction<'_>,
    bank: i64,
    (number, version): (Option<i64>, Option<i64>),
    question: ExamQuestion,
) -> Result<i64, Failure> {
    let question = question.checked()?;
    if let Some(number) = number {
        is_seen(present(tx, bank, number)?, version)?;
    }
    let number = write(tx, bank, number, &question)?;
    has_changed(tx, bank)?;
    Ok(number)
}

pub(super) fn remove(tx: &Transaction<'_>, bank: i64, number: i64) -> Result<i64, Failure> {
    let revision = present(tx, bank, number)?;
    tx.run("UPDATE exam_question SET bank = NULL WHERE revision = ?1", [revision])?;
    has_changed(tx, bank)?;
    Ok(number)
}

pub(super) fn import(
    tx: &Transaction<'_>,
    bank: i64,
    file: &str,
) -> Result<LearningResult, Failure> {
    let content = files::content(tx.db, file)?;
    let Some(lines) = content.and_then(|(_, of)| serde_json::from_slice(&of).ok()) else {
        return Err(errors::question_file_expired().into());
    };
    take(tx, bank, lines)
}

pub(super) fn take(
    tx: &Transaction<'_>,
    bank: i64,
    lines: Vec<Line>,
) -> Result<LearningResult, Failure> {
    let (changes, result) = changes(tx.db, bank, lines)?;
    for (number, question) in changes {
        write(tx, bank, number, &question)?;
    }
    has_changed(tx, bank)?;
    Ok(result)
}

/// The lines that change a bank, each with the number of the question that it replaces: the one with the same text and
/// options, or else the one with its number.
pub(super) fn changes(
    from: &Connection,
    bank: i64,
    lines: Vec<Line>,
) -> Result<(Vec<Line>, LearningResult), Failure> {
    let mut changes = Vec::new();
    let said = |question: &ExamQuestion| (question.text.clone(), question.options.clone());
    let known = read(from, bank)?.into_iter().flatten().map(|of| (of.number, of.it));
    let known: BTreeMap<i64, ExamQuestion> = known.collect();
    let by_words: BTreeMap<_, i64> = known.iter().map(|(number, of)| (said(of), *number)).collect();
    let (mut result, mut taken) = (LearningResult::of(bank), BTreeSet::new());
    for (number, question) in lines {
        let question = question.checked()?;
        // A row that was copied to make a new question has the number of its model.
        let number = [by_words.get(&said(&question)).copied(), number]
            .into_iter()
            .flatten()
            .find(|number| known.contains_key(number) && taken.insert(*number));
        match number {
            Some(number) if known[&number] == question => continue,
            Some(_) => result.changed += 1,
            None => result.added += 1,
        }
        changes.push((number, question));
    }
    Ok((changes, result))
}

fn present(tx: &Transaction<'_>, bank: i64, number: i64) -> Result<i64, Failure> {
    let text = "SELECT revision FROM exam_question WHERE bank = ?1 AND number = ?2";
    let found = all(tx.db, text, [bank, number], |row| row.get(0))?.pop();
    Ok(found.ok_or_else(|| errors::question_not_found(number))?)
}

pub(super) fn write(
    tx: &Transaction<'_>,
    bank: i64,
    number: Option<i64>,
    question: &ExamQuestion,
) -> rusqlite::Result<i64> {
    tx.run("UPDATE exam_question SET bank = NULL WHERE bank = ?1 AND number = ?2", (bank, number))?;
    tx.run(
        "INSERT INTO exam_question SELECT next, coalesce(?1, next), ?2, ?3, ?4
         FROM (SELECT coalesce(max(revision), 0) + 1 AS next FROM exam_question)",
        (number, bank, word(&question.kind), json(question)),
    )?;
    Ok(number.unwrap_or(tx.db.last_insert_rowid()))
}

pub(super) fn has_changed(tx: &Transaction<'_>, bank: i64) -> Result<(), Failure> {
    one::<ExamBank>(tx.db, bank)?;
    let count = pool(tx.db, &ExamPart { bank, kind: None, count: None })?.len();
    needs(count <= QUESTIONS_MAX, || errors::bank_full(QUESTIONS_MAX))?;
    for Stored { it: exam, .. } in every::<Exam>(tx.db)? {
        if exam.parts.iter().any(|part| part.bank == bank) {
            can_fill(tx.db, &exam)?;
        }
    }
    Ok(tx.publish(bank, "set-up", &Audience::default())?)
}
