//! What the journal says, and what must follow from it: a caller who was answered is a call, a
//! call that is recorded was answered, once.
//!
//! Trusts the journal only where it is whole: what happened around a start of the process or a
//! dropped event proves nothing, and is said to be a gap.
//!
//! The journal goes by its machine's clock, which may be set at any time, and the records go by the cluster's. So a time of one is
//! never compared with a time of the other to accuse a call. Its first line places it in the journal, and its record gives its length.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::Path;

use tandem_center::{CallId, Cdr, Direction, NodeId};
use tandem_sip::transaction::GIVE_UP_MS;

use super::journal::{HEADER, names};
use super::report::Finding;

/// How long after the end of a call its last message may still be on its way to the journal.
pub const SETTLE_MS: u64 = 5_000;

/// Gaps that are kept one by one. More are one gap from the first to the last of them.
const GAPS_MAX: usize = 1_024;

/// How much of a journal a power cut may take. Linux writes a file's data after 30 s.
const UNSYNCED_MS_MAX: u64 = 60_000;

/// A call may last longer than its record says, by one in so many milliseconds, while the cluster's time follows a correction.
const SLEW: u64 = 20;

/// Lines between which nothing is missing, and the clock was not set.
#[derive(Clone, Copy, Debug)]
struct Span {
    first: u64,
    last: u64,
    /// Whether it begins with a step of the clock, so that no time passed since the one before.
    follows_step: bool,
}

/// What the journal says of one call.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct WireCall {
    /// When it was first answered, and with which status.
    pub accepted: Option<(u64, u16)>,
    /// The hash of its INVITE's transaction. Earlier releases did not write it.
    pub invite: Option<u64>,
    /// When it was refused before it was a call, and with which status.
    pub refused: Option<(u64, u16)>,
    /// The final responses to its INVITE; one, if all is well.
    pub finals: BTreeSet<u16>,
    /// A BYE was seen or sent.
    pub has_bye: bool,
    /// It is an emergency call that the node connected by itself, or was replaced by one.
    is_local: bool,
    /// The number of the span with its first line, and that line's time.
    began: (usize, u64),
}

/// What the journal says.
#[derive(Clone, Debug, Default)]
pub struct Wire {
    /// The node that wrote it.
    pub node: u64,
    /// In the order of the lines.
    spans: Vec<Span>,
    /// The calls.
    pub calls: BTreeMap<CallId, WireCall>,
    /// From when to when something may be missing, and why.
    pub gaps: Vec<(u64, u64, String)>,
    /// Lines that could not be read.
    pub unreadable: u64,
    /// The last line said that the process ends in order.
    was_stop: bool,
}

/// What records say of a call that first arrived at the journal's node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Recorded {
    ended: u64,
    length_ms: u64,
    answered: bool,
    inbound: bool,
    stayed: bool,
}

impl Recorded {
    /// The facts of a record.
    #[must_use]
    pub fn of(cdr: &Cdr) -> Self {
        Self {
            ended: cdr.ended.0,
            length_ms: cdr.ended.0.saturating_sub(cdr.arrived.0),
            answered: cdr.answered.is_some(),
            inbound: cdr.direction == Direction::Inbound,
            stayed: cdr.takeovers == 0 && cdr.node == cdr.call.first_node(),
        }
    }
}

impl Wire {
    /// Reads every file of a journal.
    ///
    /// # Errors
    /// A file cannot be read.
    pub fn read(folder: &Path) -> io::Result<Self> {
        let mut wire = Self::default();
        for path in names(folder)? {
            let bytes = match std::fs::read(&path) {
                Ok(bytes) => bytes,
                // The oldest one made room for a new one.
                Err(error) if error.kind() == io::ErrorKind::NotFound => continue,
                Err(error) => return Err(error),
            };
            let text = String::from_utf8_lossy(&bytes);
            // What follows the last line end is being written.
            let whole = text.rfind('\n').map_or("", |end| &text[..end]);
            whole.lines().filter(|line| !line.is_empty()).for_each(|line| wire.line(line));
        }
        Ok(wire)
    }

    /// Nothing happened from its last line to this time, at which it was read.
    #[must_use]
    pub fn until(mut self, at: u64) -> Self {
        if let Some(span) = self.spans.last_mut() {
            span.last = span.last.max(at);
        }
        self
    }

    /// The times of the first and last line.
    #[must_use]
    pub fn range(&self) -> Option<(u64, u64)> {
        Some((self.spans.first()?.first, self.spans.last()?.last))
    }

    /// Forgets the calls that were accepted before this time, unless `keeps` wants them. A clock that was set back later is taken to
    /// have been ahead.
    pub fn forget_before(&mut self, time: u64, keeps: impl Fn(&CallId) -> bool) {
        let mut ahead = vec![0_i64; self.spans.len()];
        for (number, [span, next]) in self.spans.array_windows().enumerate().rev() {
            let by =
                ahead[number + 1].saturating_add(span.last.wrapping_sub(next.first).cast_signed());
            // Time that the process was down is no step forward.
            ahead[number] = if next.follows_step { by } else { by.max(ahead[number + 1]) };
        }
        self.calls.retain(|id, call| {
            let limit = time.saturating_add_signed(ahead[call.began.0].max(0));
            call.accepted.is_none_or(|(at, _)| at >= limit) || keeps(id)
        });
    }

    fn line(&mut self, line: &str) {
        if let Some(node) = line.strip_prefix(HEADER) {
            self.node = node.trim().parse().unwrap_or_default();
        } else if self.event(line).is_none() {
            self.unreadable += 1;
        }
    }

    fn event(&mut self, line: &str) -> Option<()> {
        let mut words = line.split(' ');
        let at: u64 = words.next()?.parse().ok()?;
        let what = words.next()?;
        match what {
            "start" => {
                let in_order = if self.was_stop { "in order" } else { "without notice" };
                self.gap(at, format!("the process had ended {in_order}"));
            }
            "stop" => {}
            "step" => {
                let before: u64 = words.next()?.parse().ok()?;
                self.reach(before);
                self.spans.push(Span { first: at, last: at, follows_step: true });
                self.note_gap(before, at, "the clock was set".to_owned());
            }
            "dropped" => {
                let count = words.next()?;
                self.gap(at, format!("{count} events were dropped"));
            }
            "accepted" | "refused" => {
                let call = self.call(words.next()?, at)?;
                let status = words.nth(1)?.parse().ok()?;
                let seen = if what == "accepted" { &mut call.accepted } else { &mut call.refused };
                seen.get_or_insert((at, status));
                call.invite = call
                    .invite
                    .or(words.next().and_then(|hash| u64::from_str_radix(hash, 16).ok()));
            }
            "final" => {
                let call = self.call(words.next()?, at)?;
                call.finals.insert(words.next()?.parse().ok()?);
            }
            "local" => self.call(words.next()?, at)?.is_local = true,
            "bye" => self.call(words.next()?, at)?.has_bye = true,
            _ => return None,
        }
        self.was_stop = what == "stop";
        self.reach(at);
        Some(())
    }

    fn call(&mut self, id: &str, at: u64) -> Option<&mut WireCall> {
        let id = CallId::parse(id).ok()?;
        self.reach(at);
        let began = (self.spans.len() - 1, at);
        Some(self.calls.entry(id).or_insert_with(|| WireCall { began, ..WireCall::default() }))
    }

    /// The present span lasts at least until this time.
    fn reach(&mut self, at: u64) {
        match self.spans.last_mut() {
            Some(span) => span.last = span.last.max(at),
            None => self.spans.push(Span { first: at, last: at, follows_step: false }),
        }
    }

    /// Lines may be missing before this time.
    fn gap(&mut self, at: u64, why: String) {
        if let Some(&Span { last, .. }) = self.spans.last() {
            self.note_gap(last, at, why);
        }
        self.spans.push(Span { first: at, last: at, follows_step: false });
    }

    fn note_gap(&mut self, from: u64, to: u64, why: String) {
        if self.gaps.len() < GAPS_MAX {
            self.gaps.push((from, to, why));
        } else if let Some(last) = self.gaps.last_mut() {
            last.1 = to;
        }
    }

    /// Whether all that happened to a call is in it.
    fn is_whole(&self, id: CallId, record: &Recorded) -> bool {
        let length = record.length_ms + record.length_ms / SLEW + SETTLE_MS;
        if let Some(call) = self.calls.get(&id) {
            let (span, at) = call.began;
            // Otherwise its first line is lost, or was in a file that is gone.
            let has_beginning = call.accepted.or(call.refused).is_some();
            return has_beginning && at.saturating_add(length) <= self.spans[span].last;
        }
        // Its id has the time of the journal's clock. That may have shown the same time twice.
        let from = when(id, record.ended);
        let is_lost = |[span, next]: &[Span; 2]| {
            let is_set_back = next.first < span.last;
            let until =
                if is_set_back { span.last.saturating_add(UNSYNCED_MS_MAX) } else { next.first };
            !next.follows_step && (span.last..=until).contains(&from)
        };
        self.spans.iter().any(|span| span.first <= from && from + length <= span.last)
            && !self.spans.array_windows().any(is_lost)
    }

    /// Compares with what the cluster knows: the calls that are alive, and the records of calls
    /// that arrived at this node. Both have to be newer than the journal was when it was read.
    #[must_use]
    pub fn compare(
        &self,
        alive: &BTreeSet<CallId>,
        records: &BTreeMap<CallId, Recorded>,
    ) -> Vec<Finding> {
        let mut found = doubles(std::slice::from_ref(self), |_, _| true);
        let mut say = |call: CallId, what: String| found.push(Finding::wire(call, what));
        for (&id, call) in &self.calls {
            let is_known = alive.contains(&id) || records.contains_key(&id);
            if let (Some((at, status)), false) = (call.accepted, is_known) {
                say(
                    id,
                    format!(
                        "its caller was told {status} at {at}, and neither the state nor the records \
                     know it: it is lost, or its record is missing"
                    ),
                );
            }
            // Nobody knew whether its arrival would be committed. If it was, it ended with that.
            let went_on = records.get(&id).map_or(is_known, |record| record.answered);
            if let (Some((at, status)), true) = (call.refused, went_on) {
                say(id, format!("was refused with {status} at {at} as no call, and is one"));
            }
            if call.finals.len() > 1 {
                say(id, format!("its INVITE got several final responses: {:?}", call.finals));
            }
        }
        for (&id, record) in records.iter().filter(|(_, record)| record.inbound && record.stayed) {
            if let Some(what) = self.contradicts(id, record) {
                say(id, what);
            }
        }
        found
    }

    /// What the journal has against a record of a call that lived at this node only.
    fn contradicts(&self, id: CallId, record: &Recorded) -> Option<String> {
        let call = self.calls.get(&id);
        let was_answered = call.is_some_and(|call| call.finals.contains(&200));
        if was_answered && !record.answered {
            return Some("its caller got 200, its record says that nobody answered".to_owned());
        }
        if call.is_some_and(|call| call.is_local) || !self.is_whole(id, record) {
            return None;
        }
        let ended = record.ended;
        match call {
            None => Some(format!(
                "its record says that it ended at {ended}, but no caller was \
                                  ever answered"
            )),
            Some(call) if call.finals.is_empty() && call.refused.is_none() => {
                Some(format!("it ended at {ended}, but its INVITE got no final response"))
            }
            Some(call) if was_answered && !call.has_bye => {
                Some(format!("it ended at {ended}, but no BYE was seen or sent"))
            }
            Some(_) => None,
        }
    }
}

/// INVITEs that started calls at two of these nodes.
#[must_use]
pub fn doubles_between(wires: &[Wire]) -> Vec<Finding> {
    doubles(wires, |first, second| first.first_node() != second.first_node())
}

/// Calls that were accepted for the same INVITE within the time in which it is repeated.
fn doubles(wires: &[Wire], counts: impl Fn(CallId, CallId) -> bool) -> Vec<Finding> {
    let calls = wires.iter().flat_map(|wire| &wire.calls);
    let mut calls =
        Vec::from_iter(calls.filter_map(|(id, call)| Some((call.invite?, call.accepted?.0, *id))));
    calls.sort_unstable();
    let double = |pair: &[(u64, u64, CallId)]| {
        let [(invite, at, first), (same, later, second)] = *pair else { return None };
        (invite == same && later - at <= GIVE_UP_MS && counts(first, second))
            .then(|| Finding::wire(second, format!("its INVITE also started call {first}")))
    };
    calls.windows(2).filter_map(double).collect()
}

/// The time in a call's id, of which it has the lower 40 bits: 34 years.
fn when(call: CallId, near: u64) -> u64 {
    const MASK: u64 = (1 << 40) - 1;
    let low = (call.0 >> 16) & MASK;
    let full = (near & !MASK) | low;
    // The id is older than the end, give or take a clock.
    if full > near + (1 << 39) { full.saturating_sub(1 << 40) } else { full }
}

/// Whether records of this call belong to the journal of this node.
#[must_use]
pub fn is_of(call: CallId, node: u64) -> bool {
    call.first_node() == NodeId(node)
}
