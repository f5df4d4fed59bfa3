//! Applies an inspection rule to a contact. It runs before the log, so it may change at any time.

use std::cell::OnceCell;

use rusqlite::Connection;
use tandem_transcripts::transcript::{Line, Speaker};
use tandem_work_orders::shared::was_opened_for;

use crate::activity::Activity;
use crate::contact::{Contact, ContactKind};
use crate::finding::Evidence;
use crate::phrases::{Matching, Words};
use crate::rule::{InspectionCheck, InspectionRule};

/// The agent's lines that count as the opening, and as the closing.
const EDGE_LINES: usize = 3;

/// How long after a call its promised work order may be opened.
const ORDER_GRACE_MS: i64 = 10 * 60_000;

/// Speech of an agent from which a speed is computed.
const SPEED_SAMPLE_MS_MIN: i64 = 10_000;

/// Shorter overlaps are a "yes" or an "mhm".
const OVERLAP_MS_MIN: i64 = 700;

/// What a rule says of a contact.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Verdict {
    Passed,
    Found(Evidence),
    /// It lacks what the rule needs, such as a whole transcript.
    Unchecked,
    /// It can be said at this time.
    Later(i64),
}

/// A rule with its phrases split into words.
#[derive(Debug)]
pub(crate) struct Prepared {
    pub(crate) rule: InspectionRule,
    phrases: Vec<Words>,
}

/// A contact whose lines are split into words when the first rule needs them.
#[derive(Debug)]
pub(crate) struct Examined<'a> {
    contact: &'a Contact,
    words: Vec<OnceCell<Words>>,
}

impl Prepared {
    pub(crate) fn new(rule: InspectionRule) -> Self {
        Self { phrases: rule.phrases.iter().map(|phrase| Words::of(phrase)).collect(), rule }
    }

    /// The first of its phrases that a line has.
    fn phrase_in(&self, words: &Words, matching: Matching) -> Option<&String> {
        let mut phrases = self.phrases.iter().zip(&self.rule.phrases);
        phrases.find(|(phrase, _)| words.has(phrase, matching)).map(|(_, text)| text)
    }
}

impl<'a> Examined<'a> {
    pub(crate) fn new(contact: &'a Contact) -> Self {
        Self { contact, words: contact.lines.iter().map(|_| OnceCell::new()).collect() }
    }

    /// A question for the language model stays unchecked here.
    pub(crate) fn verdict(
        &self,
        db: &Connection,
        rule: &Prepared,
        now: i64,
    ) -> rusqlite::Result<Verdict> {
        if let Some(part) = self.contact.part_in(&rule.rule.queues) {
            return Examined::new(&part).verdict(db, rule, now);
        }
        let (contact, limit) = (self.contact, i64::from(rule.rule.limit));
        let (call, limit_ms) = (&contact.call, limit * 1_000);
        let found = |evidence: Option<Evidence>| evidence.map_or(Verdict::Passed, Verdict::Found);
        let last = call.talks.last();
        Ok(match (rule.rule.check, contact.ended) {
            (InspectionCheck::AgentSays, _) => self.says(rule, Speaker::Agent),
            (InspectionCheck::CustomerSays, _) => self.says(rule, Speaker::Customer),
            (InspectionCheck::Question, _) | (_, None) => Verdict::Unchecked,
            (
                InspectionCheck::NeverSays
                | InspectionCheck::NoGreeting
                | InspectionCheck::NoClosing,
                _,
            ) => self.omits(rule),
            (InspectionCheck::PromisedOrder, Some(ended)) => {
                self.promise(db, rule, (ended + ORDER_GRACE_MS, now))?
            }
            (InspectionCheck::Silence, _) => {
                self.activity().map_or(Verdict::Unchecked, |of| found(self.silence(&of, limit_ms)))
            }
            (InspectionCheck::TalkOver, _) => self
                .activity()
                .map_or(Verdict::Unchecked, |of| found(self.talk_over(&of, limit_ms))),
            (InspectionCheck::Speed, _) if contact.lines.is_empty() => Verdict::Unchecked,
            (InspectionCheck::Speed, _) => found(self.speed(limit)),
            (InspectionCheck::LongHold, _) => {
                let longest = call.holds.iter().max_by_key(|hold| hold.to - hold.from);
                let long = longest.filter(|hold| hold.to - hold.from >= limit_ms);
                found(long.map(|hold| {
                    Evidence::new(&hold.agent, (hold.from, hold.to), seconds(hold.to - hold.from))
                }))
            }
            (InspectionCheck::Transfers, _) => {
                let first = call.talks.first().filter(|_| i64::from(call.transfers) >= limit);
                found(first.map(|talk| {
                    Evidence::new(&talk.agent, (talk.to, talk.to), format!("{} ×", call.transfers))
                }))
            }
            (InspectionCheck::AgentHangsUp, _) => {
                let cut =
                    last.filter(|talk| call.is_ended_by_agent && talk.to - talk.from <= limit_ms);
                found(cut.map(|talk| {
                    Evidence::new(
                        &talk.agent,
                        (talk.from.max(talk.to - 5_000), talk.to),
                        seconds(talk.to - talk.from),
                    )
                }))
            }
        })
    }

    fn lines_of(&self, speaker: Speaker) -> impl Iterator<Item = (&Line, &Words)> {
        let lines = self.contact.lines.iter().zip(&self.words);
        let own = lines.filter(move |(line, _)| line.speaker == speaker);
        own.map(|(line, words)| (line, words.get_or_init(|| Words::of(&line.text))))
    }

    fn matching(&self, of_speech: Matching) -> Matching {
        if self.contact.kind == ContactKind::Call { of_speech } else { Matching::Spelling }
    }

    fn says(&self, rule: &Prepared, speaker: Speaker) -> Verdict {
        let found = self.lines_of(speaker).find_map(|(line, words)| {
            let phrase = rule.phrase_in(words, self.matching(Matching::Sound))?;
            Some(Evidence::of_line(self.contact, line, phrase.clone()))
        });
        found.map_or(
            if self.contact.lines.is_empty() { Verdict::Unchecked } else { Verdict::Passed },
            Verdict::Found,
        )
    }

    /// That something was not said can be known only from a whole text.
    fn omits(&self, rule: &Prepared) -> Verdict {
        let own: Vec<_> = self.lines_of(Speaker::Agent).collect();
        let is = |check| rule.rule.check == check;
        let start =
            if is(InspectionCheck::NoClosing) { own.len().saturating_sub(EDGE_LINES) } else { 0 };
        let end =
            if is(InspectionCheck::NoGreeting) { own.len().min(EDGE_LINES) } else { own.len() };
        let part = &own[start..end];
        let contact = self.contact;
        if part
            .iter()
            .any(|(_, words)| rule.phrase_in(words, self.matching(Matching::Lenient)).is_some())
        {
            return Verdict::Passed;
        }
        let is_whole = !contact.has_gaps && !contact.awaits_text && contact.call.pauses.is_empty();
        let line = if is(InspectionCheck::NoClosing) { part.last() } else { part.first() };
        let line = line.filter(|_| is_whole);
        line.map_or(Verdict::Unchecked, |(line, _)| {
            Verdict::Found(Evidence::of_line(contact, line, String::new()))
        })
    }

    fn promise(
        &self,
        db: &Connection,
        rule: &Prepared,
        (due, now): (i64, i64),
    ) -> rusqlite::Result<Verdict> {
        let promised = self.says(rule, Speaker::Agent);
        if !matches!(promised, Verdict::Found(_)) {
            return Ok(promised);
        }
        Ok(match was_opened_for(db, &self.contact.id, (self.contact.began, due))? {
            true => Verdict::Passed,
            false if now < due => Verdict::Later(due),
            false => promised,
        })
    }

    /// From the audio if that was read, or else from a whole transcript.
    fn activity(&self) -> Option<Activity> {
        let contact = self.contact;
        let spans = |is_customer: bool| {
            let own = contact
                .lines
                .iter()
                .filter(|line| (line.speaker == Speaker::Customer) == is_customer);
            own.map(|line| (line.from, line.to)).collect()
        };
        contact.call.activity.clone().or_else(|| {
            let is_whole = !contact.lines.is_empty() && !contact.has_gaps && !contact.awaits_text;
            let read = (contact.call.recorded_from?, i64::MAX);
            is_whole.then(|| Activity {
                customer: spans(true),
                agent: spans(false),
                read,
                gaps: Vec::new(),
            })
        })
    }

    fn silence(&self, activity: &Activity, limit_ms: i64) -> Option<Evidence> {
        let call = &self.contact.call;
        let holds = call.holds.iter().map(|hold| (hold.from, hold.to));
        let known = [&activity.customer, &activity.agent, &activity.gaps, &call.pauses]
            .into_iter()
            .flatten()
            .copied();
        let mut filled: Vec<(i64, i64)> = known.chain(holds).collect();
        filled.sort_unstable();
        let mut silences = Vec::new();
        for talk in &call.talks {
            let (mut since, end) = (talk.from.max(activity.read.0), talk.to.min(activity.read.1));
            for (from, to) in
                filled.iter().copied().filter(|(from, _)| *from < end).chain([(end, end)])
            {
                silences.push((from - since, since, &talk.agent));
                since = since.max(to);
            }
        }
        let (length, from, agent) =
            silences.into_iter().max().filter(|(length, ..)| *length >= limit_ms)?;
        Some(Evidence::new(agent, (from, from + length), seconds(length)))
    }

    /// Only counts where the agent began while the customer was speaking.
    fn talk_over(&self, activity: &Activity, limit_ms: i64) -> Option<Evidence> {
        let overlaps = activity.agent.iter().filter_map(|(from, to)| {
            let (_, end) = activity.customer
                [..activity.customer.partition_point(|(start, _)| start < from)]
                .last()?;
            let is_in_talk =
                self.contact.call.talks.iter().any(|talk| (talk.from..talk.to).contains(from));
            Some((end.min(to) - from, *from))
                .filter(|(length, _)| is_in_talk && *length >= OVERLAP_MS_MIN)
        });
        let total: i64 = overlaps.clone().map(|(length, _)| length).sum();
        let (length, from) = overlaps.max().filter(|_| total >= limit_ms)?;
        Some(Evidence::new(self.contact.agent_at(from), (from, from + length), seconds(total)))
    }

    fn speed(&self, limit: i64) -> Option<Evidence> {
        let lines: Vec<_> = self
            .lines_of(Speaker::Agent)
            .map(|(line, words)| (words.count() as i64, line))
            .collect();
        let spoken_ms: i64 = lines.iter().map(|(_, line)| line.to - line.from).sum();
        let per_minute =
            lines.iter().map(|(words, _)| words).sum::<i64>() * 60_000 / spoken_ms.max(1);
        let (_, longest) = lines.iter().max_by_key(|(words, _)| *words)?;
        let is_fast = spoken_ms >= SPEED_SAMPLE_MS_MIN && per_minute > limit;
        is_fast.then(|| Evidence::of_line(self.contact, longest, format!("{per_minute}/min")))
    }
}

fn seconds(ms: i64) -> String {
    format!("{} s", ms / 1_000)
}
