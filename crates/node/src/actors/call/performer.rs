//! Performs one action of an IVR flow: prompts, digits, a web service.
//!
//! Holds the progress of the call's current action, and the digits typed ahead for the next one. It makes no decisions:
//! it proposes the action's result with its sequence number, and the state machine continues the flow.

mod bot;
mod prompts;
mod secret;
mod speech;
mod survey;

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use tandem_audio::media_engine::{Awaited, Clip, PortEvent, Source, Verdict};
use tandem_audio::sounds;
use tandem_center::call::Act;
use tandem_center::flow::{Action, IvrResult, StepName};
use tandem_center::{Cause, LegNumber, Seen, Wants};
use tandem_host::steps::stored_by_version_4;

use super::dictation::Dictation;
use super::{Message, State};
use crate::speech::bot::Bot;

/// Digits kept for the next action of the flow. More are dropped: nobody types that far ahead.
const DIGITS_AHEAD_MAX: usize = 32;

/// The progress of the IVR.
#[derive(Debug)]
pub(super) struct Performer {
    /// The number of the action under way, or of the last one.
    seq: u32,
    stage: Stage,
    /// What is typed and not yet reported.
    typed: String,
    /// Distinguishes the current digit timer from older ones.
    generation: u64,
    /// The next action that is begun was begun before, here or on another node.
    resumes: bool,
    /// Where in its prompts the action under way began, in milliseconds.
    from_ms: u32,
    /// When it was asked for.
    began: Option<Instant>,
    /// When its prompts began.
    played: Option<Instant>,
    /// Those that are still being rendered, or wait for their turn.
    coming: Option<prompts::Coming>,
    /// Why one of them could not be played.
    unplayed: Option<String>,
    /// How often the prompts of this action have begun again.
    restarts: u16,
    /// The turn, while the caller may speak.
    listener: Option<speech::Listener>,
    line: speech::LineState,
    secret: Option<secret::SecretFlowStep>,
    /// The prompts that were skipped since the last key.
    skipped: BTreeSet<StepName>,
    signalled: survey::SignalledKeys,
}

/// How far the action is.
#[derive(Debug)]
enum Stage {
    /// No action is under way.
    Idle,
    /// Prompts are fetched or synthesised.
    Preparing { digits: Option<Digits> },
    /// Prompts are played; digits may interrupt them.
    Playing { clips: Vec<Clip>, barge_in: bool, digits: Option<Digits> },
    /// The prompts are over, digits are awaited.
    Collecting { digits: Digits },
    /// A web service or a feature is at work.
    Asking,
    /// The caller talks with an outside bot.
    Streaming(Bot),
    /// The caller speaks a message.
    Dictating(Dictation),
    /// Music plays until any digit. The replicated state selects it, so no clip is played here.
    Music,
}

/// What digits an action collects.
#[derive(Debug, Clone, Copy)]
struct Digits {
    max: usize,
    terminator: Option<char>,
    first: Duration,
    inter: Duration,
    barge_in: bool,
}

impl Default for Performer {
    /// Starts idle, with a sequence number that no action has.
    fn default() -> Self {
        Self {
            seq: u32::MAX,
            stage: Stage::Idle,
            typed: String::new(),
            generation: 0,
            resumes: false,
            from_ms: 0,
            began: None,
            played: None,
            coming: None,
            unplayed: None,
            restarts: 0,
            listener: None,
            line: speech::LineState::default(),
            secret: None,
            skipped: BTreeSet::new(),
            signalled: survey::SignalledKeys::default(),
        }
    }
}

impl Performer {
    /// The playback position of an action's prompts in milliseconds, or `None` if they are not the current ones. The
    /// log dates a report by its commit, which may be seconds late while there is no leader.
    pub(super) fn progress(&self, seq: u32, now: Instant) -> Option<u32> {
        let played = self.played.filter(|_| self.seq == seq)?;
        let heard_ms = u32::try_from((now - played).as_millis()).unwrap_or(u32::MAX);
        Some(self.from_ms.saturating_add(heard_ms))
    }

    /// Another actor, here or on another node, served the call before.
    pub(super) fn take_up(&mut self) {
        self.resumes = true;
    }

    /// The playback id of the current prompts.
    fn playing(&self) -> u64 {
        u64::from(self.restarts) << 32 | u64::from(self.seq)
    }

    /// Whether the caller's audio is listened to.
    pub(super) fn needs_audio(&self) -> bool {
        self.listener.is_some() || matches!(self.stage, Stage::Streaming(_))
    }

    /// Whether the caller is leaving a message.
    pub(super) fn takes_message(&self) -> bool {
        matches!(self.stage, Stage::Dictating(_))
    }

    /// Whether the caller speaks over prompts that allow it.
    pub(super) fn is_interrupted(&self) -> bool {
        self.is_caller_speaking() && matches!(self.stage, Stage::Playing { barge_in: true, .. })
    }

    /// What the caller hears of the action.
    pub(super) fn source(&self) -> Source {
        match &self.stage {
            Stage::Playing { clips, .. } => Source::Play {
                seq: self.playing(),
                clips: clips.clone(),
                repeat: false,
                from_ms: self.from_ms.into(),
            },
            Stage::Streaming(bot) => Source::Live(bot.feed.clone()),
            // The tone; then it is silent.
            Stage::Dictating(_) => Source::Play {
                seq: self.playing(),
                clips: vec![sounds::beep()],
                repeat: false,
                from_ms: self.from_ms.into(),
            },
            Stage::Idle
            | Stage::Preparing { .. }
            | Stage::Collecting { .. }
            | Stage::Asking
            | Stage::Music => Source::Silence,
        }
    }
}

impl State {
    /// Begins the call's current action, unless it is running or done.
    pub(super) fn perform(&mut self, wants: &Wants) {
        let Some(Act { seq, action }) = &wants.act else {
            (self.performer.stage, self.performer.listener) = (Stage::Idle, None);
            return;
        };
        if self.performer.seq == *seq || !self.find_secret_step() {
            return;
        }
        (self.performer.seq, self.performer.restarts, self.performer.listener) = (*seq, 0, None);
        let resumes = std::mem::take(&mut self.performer.resumes);
        let heard_ms = self.call.as_ref().and_then(|call| call.heard_ms()).unwrap_or(0);
        // The keys of a secret stay behind with the former node, so its question starts again.
        self.performer.from_ms = if resumes && !self.performer.is_secret() { heard_ms } else { 0 };
        (self.performer.began, self.performer.played) = (Some(Instant::now()), None);
        (self.performer.unplayed, self.performer.coming) = (None, None);
        let from_ms = self.performer.from_ms;
        tracing::debug!(call = %self.id, epoch = self.epoch, seq, resumes, from_ms, "performs");
        self.drop_leading_hash();
        self.begin(*seq, action, resumes);
    }

    fn begin(&mut self, seq: u32, action: &Action, resumes: bool) {
        let from_ms = self.performer.from_ms;
        match action {
            Action::Play { prompts, .. } => self.prepare(prompts, Digits::of(action)),
            Action::Collect { prompts, barge_in, ahead, .. } => {
                self.performer.typed.insert_str(0, ahead);
                if self.bot_cannot_listen() {
                    let reason = "speech recognition is unavailable".to_owned();
                    return self.report(IvrResult::Failed { reason });
                }
                let ready = !self.performer.typed.is_empty() && *barge_in;
                self.prepare(if ready { &[] } else { prompts }, Digits::of(action));
            }
            Action::Bot(input) => self.ask_bot(seq, input),
            Action::Listen(turn) => self.listen(seq, turn, resumes),
            Action::Stream(request) => self.connect_bot(seq, (**request).clone(), resumes),
            Action::Music { ms } => {
                self.performer.stage = Stage::Music;
                let left = Duration::from_millis(ms.saturating_sub(from_ms).into());
                let is_over = left.is_zero() || !self.performer.typed.is_empty();
                if is_over { self.report_interrupted() } else { self.wait_for_digit(left) }
            }
            Action::Fax { channel } => {
                self.performer.stage = Stage::Asking;
                self.begin_fax(seq, channel, resumes);
            }
            Action::Await(ended) => self.await_program(ended.is_none()),
            Action::Feature(request) => {
                let then = self.begin_asking(seq);
                self.node.ask_feature((self.id, seq), request.clone(), then);
            }
            Action::Http(request) => self.ask_web_service(seq, request, resumes),
            Action::Record { terminator, max_ms, silence_ms, queue: _ } => {
                let is_said = self.call.as_ref().is_some_and(|call| call.has_spoken());
                let so_far = (self.performer.from_ms, is_said);
                let terms = (*max_ms, *silence_ms);
                let message = Dictation::new(Instant::now(), *terminator, terms, so_far);
                self.performer.typed.clear(); // Keys of before are no part of it.
                self.performer.stage = Stage::Dictating(message);
                self.wait_for_digit(message.lasts(Instant::now()));
            }
        }
    }

    fn ask_web_service(
        &mut self,
        seq: u32,
        request: &tandem_center::flow::HttpRequest,
        resumes: bool,
    ) {
        match stored_by_version_4(request) {
            Some(request) => {
                let then = self.begin_asking(seq);
                self.node.ask_feature((self.id, seq), request, then);
            }
            // It may have been sent already; only what is safe is sent again (RFC 9110 §9.2.1).
            None if resumes && !request.may_be_repeated() => {
                self.report(IvrResult::Http { ok: false, fields: BTreeMap::new() });
            }
            None => {
                let then = self.begin_asking(seq);
                self.node.ask_web_service(self.id, request.clone(), then);
            }
        }
    }

    /// Starts waiting for a web service or a feature. Returns the callback for its result.
    fn begin_asking(&mut self, seq: u32) -> impl FnOnce(IvrResult) + Send + use<> {
        self.performer.stage = Stage::Asking;
        let me = self.me.clone();
        move |result| drop(me.send_message(Message::ActEnded { seq, result }))
    }

    /// What is pressed meanwhile counts for the program's next question.
    fn await_program(&mut self, is_new: bool) {
        self.performer.stage = Stage::Idle;
        if is_new {
            self.node.tell_service(self.id);
        }
    }

    /// The port has heard the caller's voice, or a busy tone.
    fn heard_in_message(&mut self, leg: LegNumber, verdict: Verdict) {
        let Stage::Dictating(message) = &mut self.performer.stage else { return };
        if verdict == Verdict::Busy {
            // An analogue gateway does not notice that the caller has hung up, and passes on the exchange's tone.
            if !self.ends.contains_key(&leg) {
                self.ended(leg, Cause::HungUp);
            }
        } else if message.hears(Instant::now()) {
            // However the call ends now, there is a message.
            let (call, seq) = (self.id, self.performer.seq);
            self.propose(Seen::Spoken { seq }.of(call));
        }
    }

    /// Ends the message after a key, silence or the maximum length. A hang-up ends the call, and also leaves the message.
    fn message_ends(&mut self, message: Dictation) {
        self.performer.typed.clear();
        self.report(if message.is_said { IvrResult::Finished } else { IvrResult::NoInput });
    }

    /// The leg that hears prompts and types digits.
    pub(super) fn served(&self) -> LegNumber {
        self.call.as_ref().map_or(LegNumber::FIRST, |call| call.served)
    }

    /// Something happened at a media port.
    pub(super) fn media(&mut self, event: PortEvent) {
        match event {
            PortEvent::Digit { key, digit } => self.key_pressed(LegNumber(key.leg), digit),
            PortEvent::Signal { key, digit } => {
                if let Some(leg) = self.legs.get_mut(&LegNumber(key.leg)) {
                    let _may_not_talk = leg.dialog.send_key(Instant::now(), digit);
                }
            }
            PortEvent::Played { seq, .. } => {
                if seq == self.performer.playing() {
                    self.clips_ended();
                }
            }
            PortEvent::Quiet { key, ms } => self.is_quiet(LegNumber(key.leg), ms),
            PortEvent::Srtp { key, event } => self.srtp_event(LegNumber(key.leg), event),
            PortEvent::Died { key } => {
                self.node.metrics.actor_restarts_total.with_label_values(&["media_port"]).inc();
                tracing::error!(call = %self.id, leg = key.leg, "a media port was rebuilt");
            }
            PortEvent::Fax { input, .. } => self.fax.handle_input(input),
            PortEvent::Audio { key, pcm } => self.audio(LegNumber(key.leg), &pcm),
            PortEvent::Answered { key, awaited: Awaited::Message, verdict } => {
                self.heard_in_message(LegNumber(key.leg), verdict);
            }
            PortEvent::Answered { key, awaited: Awaited::EarlyMedia, verdict } => {
                self.early_verdict(LegNumber(key.leg), verdict);
            }
            PortEvent::Answered { awaited, verdict, .. } => self.answered_by(awaited, verdict),
            PortEvent::Closed { .. } => (),
            // They go to whoever keeps recordings.
            PortEvent::RecordingBegan { .. } | PortEvent::RecordingEnded { .. } => (),
            PortEvent::RecordingFailed { reason, .. } => {
                tracing::error!(call = %self.id, %reason, "the recording cannot be written");
                if let Stage::Dictating(_) = self.performer.stage {
                    self.report(IvrResult::Failed { reason });
                }
            }
        }
    }

    fn audio(&mut self, leg: LegNumber, pcm: &[i16]) {
        self.transcribe_audio(leg, pcm);
        self.early_audio(leg, pcm);
        if let Some(stream) = self.greeting.stream(leg) {
            stream.send(pcm);
        }
        if leg != self.served() {
            return;
        }
        self.performer.hear(pcm);
        self.listen_for_fax(pcm);
        if let Stage::Streaming(bot) = &self.performer.stage {
            bot.audio.send(pcm);
        }
    }

    fn prompts_ended(&mut self) {
        let Stage::Playing { digits, .. } = &self.performer.stage else { return };
        match *digits {
            // The utterance decides, and its timer runs.
            Some(digits) if self.performer.is_caller_speaking() => {
                self.performer.stage = Stage::Collecting { digits };
                self.refresh_audio();
            }
            Some(digits) if digits.max > 0 => {
                self.performer.stage = Stage::Collecting { digits };
                self.refresh_audio();
                if !self.take_digits() {
                    let has_begun = !self.performer.typed.is_empty();
                    self.wait_for_digit(if has_begun { digits.inter } else { digits.first });
                }
            }
            Some(_) => self.report_interrupted(),
            None => {
                // Keys pressed during an uninterruptible prompt do not count for later steps.
                self.performer.typed.clear();
                self.report(IvrResult::Finished);
            }
        }
    }

    /// A prompt or music is over, with the keys that ended it: they count for what follows.
    fn report_interrupted(&mut self) {
        let digits = self.performer.take_interruption();
        self.report(if digits.is_empty() {
            IvrResult::Finished
        } else {
            IvrResult::Digits { digits }
        });
    }

    /// The caller pressed a key.
    pub(super) fn digit(&mut self, digit: char) {
        self.performer.signalled.under_way -= 1;
        // Keys pressed in a conversation are for the other party, not for a later flow.
        if self.call.as_ref().is_none_or(|call| call.act().is_none())
            || digit == '#' && self.ignores_hash()
        {
            return;
        }
        if let Stage::Streaming(bot) = &self.performer.stage {
            return bot.press(digit);
        }
        // Whoever presses a key has chosen keys for this turn.
        if !matches!(self.performer.stage, Stage::Playing { barge_in: false, .. }) {
            self.performer.listener = None;
        }
        if self.performer.typed.len() < DIGITS_AHEAD_MAX {
            self.performer.typed.push(digit);
            self.performer.skipped.clear();
        }
        match &self.performer.stage {
            Stage::Playing { barge_in: true, .. } => self.prompts_ended(),
            Stage::Music | Stage::Collecting { digits: Digits { max: 0, .. } } => {
                self.report_interrupted();
            }
            Stage::Collecting { digits } => {
                let inter = digits.inter;
                if !self.take_digits() {
                    self.wait_for_digit(inter);
                }
            }
            Stage::Dictating(message) if message.terminator == Some(digit) => {
                let message = *message;
                self.message_ends(message);
            }
            Stage::Idle
            | Stage::Preparing { .. }
            | Stage::Playing { .. }
            | Stage::Asking
            | Stage::Streaming(_)
            | Stage::Dictating(_) => (),
        }
    }

    /// Reports the digits if they are complete: the terminator was typed, or as many as may be.
    fn take_digits(&mut self) -> bool {
        let Stage::Collecting { digits } = self.performer.stage else { return false };
        let opts_out = self.has_pressed_opt_out();
        let typed = &mut self.performer.typed;
        let ended = digits.terminator.and_then(|terminator| typed.find(terminator));
        let (length, taken) = match ended {
            _ if opts_out => (1, 1),
            Some(at) if at <= digits.max => (at, at + 1),
            Some(_) | None if typed.len() >= digits.max => (digits.max, digits.max),
            Some(_) | None => return false,
        };
        let collected = typed[..length].to_owned();
        typed.drain(..taken);
        self.report(IvrResult::Digits { digits: collected });
        true
    }

    /// The call goes to another node while its caller is typing: what is typed goes with it.
    pub(super) fn hand_over_keys(&self) {
        let gathers = match &self.performer.stage {
            Stage::Preparing { digits } | Stage::Playing { digits, .. } => {
                digits.is_some_and(|digits| digits.max > 0)
            }
            Stage::Collecting { .. } => true,
            Stage::Idle
            | Stage::Asking
            | Stage::Streaming(_)
            | Stage::Dictating(_)
            | Stage::Music => false,
        };
        if gathers && !self.performer.typed.is_empty() && !self.performer.may_hold_secret() {
            let (seq, digits) = (self.performer.seq, self.performer.typed.as_str().into());
            self.propose(Seen::Typed { seq, digits }.of(self.id));
        }
    }

    fn wait_for_digit(&mut self, limit: Duration) {
        self.performer.generation += 1;
        let generation = self.performer.generation;
        drop(self.me.send_after(limit, move || Message::DigitTimer { generation }));
    }

    /// No digit came in time.
    pub(super) fn digit_timer(&mut self, generation: u64) {
        if generation != self.performer.generation || self.speech_timer() {
            return;
        }
        if let Stage::Dictating(message) = self.performer.stage {
            return match message.lasts(Instant::now()) {
                Duration::ZERO => self.message_ends(message),
                rest => self.wait_for_digit(rest),
            };
        }
        if self.performer.is_caller_speaking() {
            self.offer_keys("an utterance had no result in time");
        } else if let Stage::Music = self.performer.stage {
            self.report_interrupted();
        } else if let Stage::Collecting { .. } = self.performer.stage {
            let typed = std::mem::take(&mut self.performer.typed);
            self.report(if typed.is_empty() {
                IvrResult::NoInput
            } else {
                IvrResult::Digits { digits: typed }
            });
        }
    }

    /// A web service has answered, or did not in time.
    pub(super) fn act_ended(&mut self, seq: u32, result: IvrResult) {
        if self.performer.seq == seq
            && matches!(self.performer.stage, Stage::Asking | Stage::Streaming(_))
        {
            self.report(result);
        }
    }

    fn report(&mut self, result: IvrResult) {
        (self.performer.stage, self.performer.listener) = (Stage::Idle, None);
        self.performer.coming = None;
        self.performer.generation += 1;
        let (call, seq) = (self.id, self.performer.seq);
        let result = self.performer.with_unplayed(result);
        self.propose(Seen::Ivr { seq, result: self.conceal(result) }.of(call));
    }
}

impl Digits {
    /// The keys that an action takes, if it takes any.
    fn of(action: &Action) -> Option<Self> {
        if let &Action::Collect { digits_max, terminator, first_ms, inter_ms, barge_in, .. } =
            action
        {
            let [first, inter] = [first_ms, inter_ms].map(|ms| Duration::from_millis(ms.into()));
            return Some(Self { max: digits_max.into(), terminator, first, inter, barge_in });
        }
        // Digits that interrupt a prompt belong to the next action of the flow.
        matches!(action, Action::Play { barge_in: true, .. }).then(Self::none)
    }

    /// A prompt that any digit ends, without taking the digit.
    fn none() -> Self {
        let (first, inter) = (Duration::ZERO, Duration::ZERO);
        Self { max: 0, terminator: None, first, inter, barge_in: true }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_report_that_waited_for_a_leader_says_where_the_prompts_are_by_then() {
        let began = Instant::now();
        let performer =
            Performer { seq: 3, from_ms: 2_000, played: Some(began), ..Performer::default() };
        assert_eq!(performer.progress(3, began), Some(2_000));
        assert_eq!(performer.progress(3, began + Duration::from_millis(2_700)), Some(4_700));
        assert_eq!(performer.progress(2, began), None, "its prompts are over");
        let waiting = Performer { played: None, ..performer };
        assert_eq!(waiting.progress(3, began), None, "nothing is heard yet");
    }
}
