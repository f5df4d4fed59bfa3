//! What an interaction counts for: the one definition behind every figure.
//!
//! An interaction has one part for each queue and person that had to do with it. A part's columns follow from its segments
//! alone. `cache` stores the parts and their sums, and [`crate::measure`] divides those.

use std::collections::BTreeSet;
use std::ops::{Index, IndexMut};

use tandem_quality::verdict::Verdict;
use tandem_store::interaction::{Interaction, QueueEnd, Segment, SegmentKind};

/// Callers who hang up within this time have dialled a wrong number.
pub(crate) const SHORT_MS: i64 = 5_000;

/// The lowest rating of a satisfied customer, which is 4 out of 5.
const SATISFIED_MIN: i64 = 75;

macro_rules! columns {
    ($($(#[doc = $doc:literal])* $column:ident $name:literal,)*) => {
        /// A number in `contact` and `contact_sum`.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub(crate) enum Column {
            $($(#[doc = $doc])* $column,)*
        }

        /// The names of the columns, in their order.
        pub(crate) const NAMES: &[&str] = &[$($name,)*];

        /// What they mean.
        pub(crate) const DESCRIPTIONS: &[&str] = &[$(concat!($($doc),*),)*];
    };
}

columns! {
    /// 1 in every row.
    Contacts "contacts",
    /// The person talked or replied.
    Handled "handled",
    /// The customer gave up or was turned away here.
    Lost "lost",
    /// Waits that a person ended by answering.
    Waits "waits",
    /// Their time.
    WaitMs "wait_ms",
    /// The person talked on a call.
    Talks "talks",
    /// That time, without hold.
    TalkMs "talk_ms",
    /// Waits that have a target or deadlines.
    Timed "timed",
    /// Those that met their target.
    InTime "in_time",
    /// The customer gave a rating.
    Rated "rated",
    /// It, from 0 to 100.
    Rating "rating",
    /// The person has a scored review.
    Reviewed "reviewed",
    /// Its score, from 0 to 1,000.
    Score "score",
    /// The person has a finding that counts.
    Flagged "flagged",
    /// The interaction does not count here: the row has only offers, consultations or an internal call.
    Aside "aside",
    /// An earlier row counts the interaction.
    Again "again",
    /// An earlier row counts it for this queue.
    AgainQueue "again_queue",
    /// An earlier row counts it for this person.
    AgainPerson "again_person",
    /// An earlier row counts it for this person's team.
    AgainTeam "again_team",
    /// An earlier row counts it for that team in this queue.
    AgainQueueTeam "again_queue_team",
    /// This row and an earlier one are handled.
    HandledAgain "handled_again",
    /// The same, in this queue.
    HandledAgainQueue "handled_again_queue",
    /// The same, by this person.
    HandledAgainPerson "handled_again_person",
    /// The same, by their team.
    HandledAgainTeam "handled_again_team",
    /// The same, by that team in this queue.
    HandledAgainQueueTeam "handled_again_queue_team",
    /// Entries of a call into the queue.
    Offered "offered",
    /// Those in which the caller hung up.
    Abandoned "abandoned",
    /// Those of them that were too short to count against the queue.
    Short "short",
    /// Those from which the call went on elsewhere.
    FlowedOut "flowed_out",
    /// Those that the system ended.
    Refused "refused",
    /// A caller with a known number was answered.
    Known "known",
    /// That caller did not come again.
    Helped "helped",
    /// The time for which the customer was held.
    HoldMs "hold_ms",
    /// The time in wrap-up.
    WrapUpMs "wrap_up_ms",
    /// The time in consultations and internal calls.
    OtherMs "other_ms",
    /// The person handed the interaction on.
    Transfers "transfers",
    /// Offers that the person declined or let ring.
    Missed "missed",
    /// The interaction was closed with an answer.
    Resolved "resolved",
    /// The time until then.
    ResolutionMs "resolution_ms",
    /// A flow or the bot served the customer.
    SelfService "self_service",
    /// The longest wait in the queue. Sums keep the maximum of it.
    LongestMs "longest_ms",
    /// The rating is that of a satisfied customer.
    Satisfied "satisfied",
    /// Waits of calls and conversations that count for the service level.
    AnswerTimed "answer_timed",
    /// Those that were answered within their target.
    AnswerInTime "answer_in_time",
    /// The part of `wait_ms` outside business hours.
    ClosedWaitMs "closed_wait_ms",
    /// The same of `resolution_ms`.
    ClosedResolutionMs "closed_resolution_ms",
}

impl Column {
    pub(crate) fn name(self) -> &'static str {
        NAMES[self as usize]
    }

    pub(crate) fn is_in_version_5(self) -> bool {
        self <= Self::Flagged
    }
}

/// A value for each column.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Counts(pub(crate) [i64; NAMES.len()]);

impl Counts {
    pub(crate) const NONE: Self = Self([0; NAMES.len()]);

    /// Adds other counts, or takes them away.
    pub(crate) fn add(&mut self, sign: i64, other: &Self) {
        let longest = self[Column::LongestMs].max(sign * other[Column::LongestMs]);
        self.0.iter_mut().zip(other.0).for_each(|(sum, value)| *sum += sign * value);
        self[Column::LongestMs] = longest;
    }
}

impl Index<Column> for Counts {
    type Output = i64;

    fn index(&self, column: Column) -> &i64 {
        &self.0[column as usize]
    }
}

impl IndexMut<Column> for Counts {
    fn index_mut(&mut self, column: Column) -> &mut i64 {
        &mut self.0[column as usize]
    }
}

/// What one queue and one person had to do with an interaction. Either may be empty.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Part {
    /// The first part has the time of the interaction, and each other that of its first segment. No two have the same.
    pub(crate) at: i64,
    pub(crate) queue: String,
    pub(crate) person: String,
    pub(crate) result: String,
    pub(crate) counts: Counts,
}

/// The times that decide whether a wait in a queue was good.
#[derive(Clone, Copy)]
pub(crate) struct Limits<'a> {
    /// The longest wait that is in time, for a queue at a time.
    pub(crate) target_ms: &'a dyn Fn(&str, i64) -> i64,
    pub(crate) short_ms: i64,
    /// See [`crate::business_hours::closed_ms`].
    pub(crate) closed_ms: [i64; 2],
}

/// The parts of an interaction, by time. They still need [`mark_repetitions`].
pub(crate) fn parts(
    interaction: &Interaction,
    verdicts: &[Verdict],
    limits: Limits<'_>,
) -> Vec<Part> {
    let mut parts = Vec::new();
    for segment in &interaction.segments {
        let part = part_for(&mut parts, (&segment.queue, &segment.person), segment.from);
        add_segment(&mut part.counts, segment, limits);
        if matches!(segment.kind, SegmentKind::Wait { .. }) {
            add_answer(&mut part.counts, interaction.is_answered_in_time);
            part.counts[Column::ClosedWaitMs] = limits.closed_ms[0];
        }
        if !segment.result.is_empty() {
            part.result.clone_from(&segment.result);
        }
    }
    if let Some(end) = interaction.segments.iter().rfind(|segment| segment.counts()) {
        let last = part_for(&mut parts, (&end.queue, &end.person), end.from);
        last.counts[Column::Lost] = interaction.is_lost.into();
        last.counts[Column::SelfService] = interaction.is_self_service.into();
        last.counts[Column::Resolved] = interaction.resolved.is_some().into();
        last.counts[Column::ResolutionMs] =
            interaction.resolved.map_or(0, |at| at - interaction.began);
        last.counts[Column::ClosedResolutionMs] = limits.closed_ms[1];
    }
    for Verdict { person, score, is_flagged } in verdicts {
        let own = parts.iter().filter(|part| part.person == *person);
        let queue = own
            .max_by_key(|part| -part.counts[Column::Aside])
            .map(|part| part.queue.clone())
            .unwrap_or_default();
        let counts = &mut part_for(&mut parts, (&queue, person), interaction.began).counts;
        counts[Column::Reviewed] = score.is_some().into();
        counts[Column::Score] = score.map_or(0, |score| (10.0 * score).round() as i64);
        counts[Column::Flagged] = (*is_flagged).into();
    }
    if let Some((first, others)) = parts.split_first_mut() {
        first.at = interaction.began;
        others.sort_by_key(|part| part.at);
        others.iter_mut().fold(first.at, |before, part| {
            part.at = part.at.max(before + 1);
            part.at
        });
    }
    parts
}

fn part_for<'a>(parts: &'a mut Vec<Part>, (queue, person): (&str, &str), at: i64) -> &'a mut Part {
    let place = parts
        .iter()
        .position(|part| part.queue == queue && part.person == person)
        .unwrap_or_else(|| {
            let mut counts = Counts::NONE;
            (counts[Column::Contacts], counts[Column::Aside]) = (1, 1);
            parts.push(Part {
                at,
                queue: queue.to_owned(),
                person: person.to_owned(),
                result: String::new(),
                counts,
            });
            parts.len() - 1
        });
    &mut parts[place]
}

fn add_segment(counts: &mut Counts, segment: &Segment, limits: Limits<'_>) {
    let ms = segment.to - segment.from;
    if segment.counts() {
        counts[Column::Aside] = 0;
    }
    if let Some(rating) = segment.rating {
        (counts[Column::Rated], counts[Column::Rating]) = (1, rating);
        counts[Column::Satisfied] = (rating >= SATISFIED_MIN).into();
    }
    match segment.kind {
        SegmentKind::Unattended => (),
        SegmentKind::Queue { end, is_first_contact } => {
            let (is_answered, is_short) =
                (end == QueueEnd::Answered, end == QueueEnd::Abandoned && ms < limits.short_ms);
            let is_in_time = is_answered && ms <= (limits.target_ms)(&segment.queue, segment.from);
            add_wait(counts, ms, is_answered, (!is_short).then_some(is_in_time));
            add_answer(counts, (!is_short).then_some(is_in_time));
            counts[Column::Offered] += 1;
            counts[Column::Abandoned] += i64::from(end == QueueEnd::Abandoned);
            counts[Column::Short] += i64::from(is_short);
            counts[Column::FlowedOut] += i64::from(end == QueueEnd::FlowedOut);
            counts[Column::Refused] += i64::from(end == QueueEnd::Refused);
            counts[Column::Known] += i64::from(is_first_contact.is_some());
            counts[Column::Helped] += i64::from(is_first_contact == Some(true));
            counts[Column::LongestMs] = counts[Column::LongestMs].max(ms);
        }
        SegmentKind::Wait { is_answered, is_in_time } => {
            add_wait(counts, ms, is_answered, is_in_time);
        }
        SegmentKind::Talk { held_ms, is_transferred } => {
            (counts[Column::Handled], counts[Column::Talks]) = (1, 1);
            counts[Column::TalkMs] += ms - held_ms;
            counts[Column::HoldMs] += held_ms;
            counts[Column::Transfers] |= i64::from(is_transferred);
        }
        SegmentKind::Reply { is_transferred } => {
            counts[Column::Handled] = 1;
            counts[Column::Transfers] |= i64::from(is_transferred);
        }
        SegmentKind::MissedOffer => counts[Column::Missed] += 1,
        SegmentKind::Consultation => counts[Column::OtherMs] += ms,
        SegmentKind::WrapUp => counts[Column::WrapUpMs] += ms,
    }
}

fn add_answer(counts: &mut Counts, is_in_time: Option<bool>) {
    counts[Column::AnswerTimed] += i64::from(is_in_time.is_some());
    counts[Column::AnswerInTime] += i64::from(is_in_time == Some(true));
}

fn add_wait(counts: &mut Counts, ms: i64, is_answered: bool, is_in_time: Option<bool>) {
    counts[Column::Waits] += i64::from(is_answered);
    counts[Column::WaitMs] += if is_answered { ms } else { 0 };
    counts[Column::Timed] += i64::from(is_in_time.is_some());
    counts[Column::InTime] += i64::from(is_in_time == Some(true));
}

/// For what an interaction counts once, however many parts it has.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Once {
    #[default]
    InTotal,
    PerQueue,
    PerPerson,
    PerTeam,
    PerQueueAndTeam,
    PerQueueAndPerson,
}

impl Once {
    /// Those that have [`Self::columns`].
    pub(crate) const MARKED: [Self; 5] =
        [Self::InTotal, Self::PerQueue, Self::PerPerson, Self::PerTeam, Self::PerQueueAndTeam];

    /// The columns that mark a part as a repetition: among all parts, and among the handled ones.
    pub(crate) fn columns(self) -> Option<[Column; 2]> {
        match self {
            Self::InTotal => Some([Column::Again, Column::HandledAgain]),
            Self::PerQueue => Some([Column::AgainQueue, Column::HandledAgainQueue]),
            Self::PerPerson => Some([Column::AgainPerson, Column::HandledAgainPerson]),
            Self::PerTeam => Some([Column::AgainTeam, Column::HandledAgainTeam]),
            Self::PerQueueAndTeam => Some([Column::AgainQueueTeam, Column::HandledAgainQueueTeam]),
            Self::PerQueueAndPerson => None,
        }
    }

    /// Its queue, and its person or team.
    fn key<'a>(self, part: &'a Part, team: &'a str) -> (Option<&'a str>, Option<&'a str>) {
        let (queue, person) = (Some(&*part.queue), Some(&*part.person));
        match self {
            Self::InTotal => (None, None),
            Self::PerQueue => (queue, None),
            Self::PerPerson => (None, person),
            Self::PerTeam => (None, Some(team)),
            Self::PerQueueAndTeam => (queue, Some(team)),
            Self::PerQueueAndPerson => (queue, person),
        }
    }
}

/// Lets sums count an interaction [`Once`]. `teams` has that of each part's person.
pub(crate) fn mark_repetitions(parts: &mut [Part], teams: &[String]) {
    let is_counted = |part: &Part| part.counts[Column::Aside] == 0;
    let has_person = parts.iter().any(|part| is_counted(part) && !part.person.is_empty());
    let mut marks = Vec::new();
    for once in Once::MARKED {
        let (Some([again, handled_again]), mut counted, mut handled) =
            (once.columns(), BTreeSet::new(), BTreeSet::new())
        else {
            continue;
        };
        for (place, (part, team)) in
            parts.iter().zip(teams).enumerate().filter(|(_, (part, _))| is_counted(part))
        {
            let key = once.key(part, team);
            // A call that somebody answered after an overflow is not also nobody's.
            let is_nobodys = has_person && part.person.is_empty() && matches!(key, (None, Some(_)));
            marks.extend((is_nobodys || !counted.insert(key)).then_some((place, again)));
            marks.extend(
                (part.counts[Column::Handled] == 1 && !handled.insert(key))
                    .then_some((place, handled_again)),
            );
        }
    }
    marks.into_iter().for_each(|(place, column)| parts[place].counts[column] = 1);
}
