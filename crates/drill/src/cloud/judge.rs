//! The claims of the cloud drill, judged by what callers and agents heard and by the records.

use std::time::{Duration, Instant};

use tandem_api::data::cdr_view::CdrView;
use tandem_records::messages::MessageView;

use super::party::Party;
use super::{Conversation, NAME, RECONNECTED, SILENCE};
use crate::audio::Sound;
use crate::judge::{Claim, Figures, Judged};

/// Two people talk if each has heard the other for half of this time, just now.
const LATELY: Duration = Duration::from_secs(1);
const FRAMES_MIN: usize = 25;

/// What a round has shown.
pub(super) struct Evidence<'a> {
    pub(super) conversations: &'a [Conversation],
    /// What was done, in words.
    pub(super) what: String,
    pub(super) fault: Instant,
    /// When the callers were told to hang up.
    pub(super) release: Instant,
    /// The records that each node has.
    pub(super) records: Vec<Vec<CdrView>>,
    pub(super) messages: Vec<MessageView>,
}

impl Party {
    /// When it heard such a sound.
    fn heard(&self, (from, to): (Instant, Instant), fits: impl Fn(Sound) -> bool) -> Vec<Instant> {
        let state = self.state.lock();
        let arrivals = state.ear.arrivals.iter().filter(|heard| (from..to).contains(&heard.at));
        arrivals.filter(|heard| fits(heard.sound)).map(|heard| heard.at).collect()
    }

    fn hears(&self, other: &Self, at: Instant) -> bool {
        let is_theirs = |sound| matches!(sound, Sound::Mark { party, .. } if party == other.voice);
        self.heard((at - LATELY, at), is_theirs).len() >= FRAMES_MIN
    }
}

impl Conversation {
    /// The agent with whom the caller talks at this time.
    pub(super) fn partner(&self, at: Instant) -> Option<&Party> {
        self.agents
            .iter()
            .find(|agent| agent.hears(&self.caller, at) && self.caller.hears(agent, at))
    }

    fn title(&self) -> String {
        format!("{} ({})", self.caller.name, self.plan.words())
    }

    /// The longest time after the fault in which the caller heard no such sound.
    fn longest_without(&self, evidence: &Evidence<'_>, fits: impl Fn(Sound) -> bool) -> Duration {
        let (from, to) = (evidence.fault, evidence.release);
        let times = [vec![from], self.caller.heard((from, to), fits), vec![to]].concat();
        times.windows(2).map(|pair| pair[1] - pair[0]).max().unwrap_or_default()
    }

    fn loss(&self, release: Instant) -> Option<String> {
        let is_alone = self.partner(release).is_none();
        let state = self.caller.state.lock();
        let why =
            state.failure.as_deref().or(is_alone.then_some("it talks with no agent at the end"));
        let why = why.or((!state.is_over).then_some("its BYE was not answered"))?;
        Some(format!("{}: {why}", self.title()))
    }
}

pub(super) fn judge(round: usize, evidence: &Evidence<'_>) -> Judged {
    let (dropped, kept): (Vec<_>, Vec<_>) =
        evidence.conversations.iter().partition(|it| it.plan.is_dropped);
    let lost: Vec<String> = kept.iter().filter_map(|it| it.loss(evidence.release)).collect();
    let measure = |fits: fn(Sound) -> bool| {
        Vec::from_iter(kept.iter().map(|it| (*it, it.longest_without(evidence, fits))))
    };
    let silences = measure(|sound| sound != Sound::Quiet);
    let waits = measure(|sound| matches!(sound, Sound::Mark { .. }));
    let by_colleague = kept.iter().filter(|it| {
        it.partner(evidence.release).is_some_and(|agent| agent.name == it.plan.colleague().0)
    });
    let by_colleague = Vec::from_iter(by_colleague.map(|it| it.title()));
    let (count, names) = (by_colleague.len(), by_colleague.join(", "));
    let claims = vec![
        Claim::against(
            "no answered caller is lost, and each talks with an agent again",
            lost.clone(),
        )
        .with_figures(format!(
            "{}; a colleague took {count} of {}: {names}",
            evidence.what,
            kept.len()
        )),
        within("a caller hears the agent or an announcement", SILENCE.1, &silences),
        within("a caller hears an agent", RECONNECTED, &waits),
        one_record_each(evidence),
        callbacks(&dropped, &evidence.messages),
    ];
    let figures =
        |of: &[(&Conversation, Duration)]| Figures::of(of.iter().map(|(_, length)| *length));
    let (gaps, decisions) = (figures(&silences), figures(&waits));
    Judged {
        drill: NAME,
        round,
        calls: kept.len(),
        lost: lost.len(),
        gaps,
        decisions,
        claims,
        played: None,
    }
}

fn within(what: &str, bound: Duration, lengths: &[(&Conversation, Duration)]) -> Claim {
    let late = lengths.iter().filter(|(_, length)| *length > bound);
    let late = late.map(|(it, length)| format!("{}: {} ms", it.title(), length.as_millis()));
    let figures = Figures::of(lengths.iter().map(|(_, length)| *length));
    Claim::against(format!("{what} within {} s", bound.as_secs()), late.collect())
        .with_figures(format!("p50/p99/max {} ms", figures.words()))
}

fn one_record_each(evidence: &Evidence<'_>) -> Claim {
    let mut against = Vec::new();
    for (node, records) in evidence.records.iter().enumerate() {
        for it in evidence.conversations {
            let count =
                records.iter().filter(|record| record.from.number == it.caller.name).count();
            if count != 1 {
                against.push(format!("{}: {count} records on node {}", it.title(), node + 1));
            }
        }
    }
    Claim::against("each call has one record on every node", against)
}

fn callbacks(dropped: &[&Conversation], messages: &[MessageView]) -> Claim {
    let expected =
        Vec::from_iter(dropped.iter().map(|it| (it.caller.name.clone(), it.plan.queue())));
    let found = Vec::from_iter(messages.iter().map(|it| (it.number.clone(), it.queue.clone())));
    let wrong = (found != expected).then(|| format!("{found:?} instead of {expected:?}"));
    Claim::against(
        "only the caller whom the trunk has dropped gets a callback entry",
        Vec::from_iter(wrong),
    )
}
