//! Joins the parts of long messages. A value without I/O, which is kept in the inbox's cursor.
//!
//! A part is acknowledged once this value is committed, so the next node goes on with it. Nothing is dropped but
//! repetitions: what waits too long, or has no room, is handed in as it is.

use std::collections::{BTreeMap, VecDeque};

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use tandem_channel_api::{Heard, Incoming};

use super::text::{Coding, Place};

/// Parts that wait, and their bytes in Base64. Past either the oldest message is handed in.
const WAITING_MAX: usize = 64;
const WAITING_BYTES_MAX: usize = 16 * 1024;
/// So many parts that were handed in are known again, for so long.
const DONE_MAX: usize = 64;
const DONE_SECONDS: i64 = 600;
/// Stands for parts that never came.
pub(super) const GAP: &str = "[…]";

/// One short message of a customer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Piece {
    pub(super) id: Option<String>,
    pub(super) from: String,
    pub(super) place: Option<Place>,
    pub(super) coding: Coding,
    pub(super) bytes: Vec<u8>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Joining {
    /// The oldest first.
    waiting: VecDeque<Unfinished>,
    /// Marks of parts, and when they were handed in.
    done: VecDeque<(u64, i64)>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Unfinished {
    from: String,
    reference: u16,
    total: u8,
    /// When its last part came, in Unix seconds.
    at: i64,
    parts: BTreeMap<u8, Kept>,
}

/// Its mark, and its bytes in Base64: phones cut through characters, so only the whole can be read.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Kept(u64, Coding, String);

impl Joining {
    /// Adds to `heard` what is whole now, or must make room.
    pub(super) fn add(&mut self, piece: Piece, now: i64, heard: &mut Vec<Heard>) {
        let Piece { id, from, place, coding, bytes } = piece;
        let place = place.filter(|it| it.total > 1 && (1..=it.total).contains(&it.number));
        let Some(Place { reference, total, number }) = place else {
            return heard.push(message(id, from, &coding.read(&bytes)));
        };
        let bytes = BASE64_STANDARD.encode(bytes);
        let name = id.unwrap_or_default();
        let mark = mark(&format!("{name} {from} {reference} {total} {number} {bytes}"));
        if self.knows(mark, now) {
            return;
        }
        let is_its =
            |it: &Unfinished| (&it.from, it.reference, it.total) == (&from, reference, total);
        let mut found = self.waiting.iter().position(is_its).and_then(|at| self.waiting.remove(at));
        // The reference has come round: this begins another message.
        if let Some(earlier) = found.take_if(|it| it.parts.contains_key(&number)) {
            heard.push(self.finish(earlier, now));
        }
        let mut parts = found.map(|it| it.parts).unwrap_or_default();
        parts.insert(number, Kept(mark, coding, bytes));
        let unfinished = Unfinished { from, reference, total, at: now, parts };
        if unfinished.parts.len() == usize::from(total) {
            heard.push(self.finish(unfinished, now));
        } else {
            self.waiting.push_back(unfinished);
        }
        while self.is_full()
            && let Some(oldest) = self.waiting.pop_front()
        {
            heard.push(self.finish(oldest, now));
        }
    }

    /// Adds to `heard` the messages of which nothing has come for `seconds`.
    pub(super) fn give_up(&mut self, seconds: i64, now: i64, heard: &mut Vec<Heard>) {
        while self.waiting.front().is_some_and(|oldest| now - oldest.at > seconds)
            && let Some(oldest) = self.waiting.pop_front()
        {
            heard.push(self.finish(oldest, now));
        }
    }

    fn kept(&self) -> impl Iterator<Item = &Kept> {
        self.waiting.iter().flat_map(|it| it.parts.values())
    }

    fn knows(&self, mark: u64, now: i64) -> bool {
        self.kept().any(|kept| kept.0 == mark)
            || self.done.iter().any(|&(done, at)| done == mark && now - at < DONE_SECONDS)
    }

    fn is_full(&self) -> bool {
        self.kept().count() > WAITING_MAX
            || self.kept().map(|kept| kept.2.len()).sum::<usize>() > WAITING_BYTES_MAX
    }

    fn finish(&mut self, unfinished: Unfinished, now: i64) -> Heard {
        let Unfinished { from, total, at, parts, .. } = unfinished;
        let all: Vec<_> = (1..=total).map(|number| parts.get(&number)).collect();
        let mut text = String::new();
        for run in all.chunk_by(|a, b| a.map(|kept| kept.1) == b.map(|kept| kept.1)) {
            let decoded = |kept: &&Kept| BASE64_STANDARD.decode(&kept.2).unwrap_or_default();
            let bytes: Vec<u8> = run.iter().flatten().flat_map(decoded).collect();
            text += &run[0].map_or(GAP.to_owned(), |kept| kept.1.read(&bytes));
        }
        self.done.retain(|&(_, at)| now - at < DONE_SECONDS);
        self.done.extend(parts.values().map(|kept| (kept.0, now)));
        self.done.drain(..self.done.len().saturating_sub(DONE_MAX));
        // The same words under the same reference are another message on another day.
        let marks: String = parts.values().map(|kept| format!("{:x} ", kept.0)).collect();
        message(Some(format!("{}-{:x}", at / 86_400, mark(&marks))), from, &text)
    }
}

fn message(id: Option<String>, from: String, text: &str) -> Heard {
    let text = text.replace('\0', "");
    Heard::Message(Box::new(Incoming { id, from, text, ..Incoming::default() }))
}

fn mark(text: &str) -> u64 {
    Sha256::digest(text).iter().take(8).fold(0, |mark, &byte| mark << 8 | u64::from(byte))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reference_that_comes_round_begins_another_message() {
        let mut joining = Joining::default();
        assert!(add(&mut joining, 7, 1, "old").is_empty());
        assert_eq!(add(&mut joining, 7, 1, "new "), ["old[…]"]);
        assert_eq!(add(&mut joining, 7, 2, "one"), ["new one"]);
        assert!(add(&mut joining, 7, 2, "one").is_empty());
        assert!(joining.waiting.is_empty());
    }

    #[test]
    fn the_oldest_makes_room_and_the_cursor_stays_small() {
        let (mut joining, text) = (Joining::default(), "x".repeat(153));
        let handed: usize = (0..200).map(|it| add(&mut joining, it, 2, &text).len()).sum();
        assert_eq!(handed, 200 - WAITING_MAX);
        assert!(serde_json::to_string(&joining).unwrap().len() < 24 * 1024);
    }

    fn add(joining: &mut Joining, reference: u16, number: u8, text: &str) -> Vec<String> {
        let (place, mut heard) = (Some(Place { reference, total: 2, number }), Vec::new());
        let (from, bytes) = ("+8613800138000".into(), text.into());
        let piece = Piece { id: None, from, place, coding: Coding::Latin1, bytes };
        joining.add(piece, 1_800_000_000, &mut heard);
        let text = |heard| match heard {
            Heard::Message(message) => message.text,
            Heard::Receipt { .. } => unreachable!(),
        };
        heard.into_iter().map(text).collect()
    }
}
