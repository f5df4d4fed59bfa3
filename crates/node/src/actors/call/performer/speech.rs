//! A turn in which the caller may speak: interruption, its deadline, and the fall back to keys.
//!
//! The prompt gets quieter as soon as the caller speaks, stops if they go on, and resumes if it was only a cough.
//! [`Attention`] decides what counts as the answer.

use std::time::{Duration, Instant};

use tandem_audio::media_engine::Clip;
use tandem_center::flow::{Action, Expect, IvrResult, Prompt, SpokenTurn, Utterance};
use tandem_media::frame::FRAME_MS;
use tandem_speech_api::{self as api, Event, Heard};
use tandem_speech_text::sentences;

use super::{Digits, Performer, Stage};
use crate::actors::call::{Message, State};
use crate::speech::attention::{Attention, Moment, Verdict};
use crate::speech::background::Background;
use crate::speech::echo::{EchoGate, peak};
use crate::speech::listening::AudioStream;

/// How long a caller has to begin a question to the bot.
const QUESTION_WITHIN: Duration = Duration::from_secs(7);

/// How long an utterance may take from its start to its result. After that, keys are offered.
const UTTERANCE_MAX: Duration = Duration::from_secs(30);

/// Noises after which a turn stops listening. On a noisy line, its prompt would otherwise never end.
const NOISES_MAX: u8 = 8;

/// A prompt resumes a little before the place where it was lowered.
const REWIND_MS: u32 = 500;

/// How often a question is repeated over background talk before it counts as unanswered. A forgotten call must still end.
const REPEATS_MAX: u8 = 2;

/// The speech process refuses a turn with a longer phrase.
const PHRASE_CHARACTERS_MAX: usize = 100;

/// What the turns of a call learn about its line.
#[derive(Debug, Default)]
pub(super) struct LineState {
    echo: EchoGate,
    background: Background,
}

/// The state of a turn in progress.
#[derive(Debug)]
pub(super) struct Listener {
    pub(super) stream: AudioStream,
    fallback: Action,
    only_phrases: bool,
    /// Utterances that have begun and have no result yet.
    speaking: u8,
    noises: u8,
    attention: Attention,
    /// What is played when the question is repeated over background talk, and how often it was.
    again: Vec<Prompt>,
    repeats: u8,
    /// Where the prompts were when the caller began to speak.
    began_at_ms: u32,
    /// The prompts, while the caller's speech has stopped them.
    stopped: Option<Vec<Clip>>,
}

impl Performer {
    /// Whether an utterance is under way or held back.
    pub(super) fn is_caller_speaking(&self) -> bool {
        self.listener.as_ref().is_some_and(|of| of.speaking > 0 || of.attention.held.is_some())
    }

    /// Notes where the prompts are as the caller begins to speak. The last prompt is the question.
    fn note_start(&mut self, now: Instant) {
        let at_ms = self.progress(self.seq, now).unwrap_or(0);
        let moment = if let Stage::Playing { clips, .. } = &self.stage {
            let question_ms: u32 = clips.iter().rev().skip(1).map(Clip::ms).sum();
            let is_before = at_ms < question_ms || self.coming.is_some();
            if is_before { Moment::Before } else { Moment::During }
        } else if matches!(self.stage, Stage::Collecting { .. }) {
            Moment::After
        } else {
            Moment::Before
        };
        let is_new = !self.is_caller_speaking();
        let Some(listener) = &mut self.listener else { return };
        if is_new {
            (listener.began_at_ms, listener.attention.moment) = (at_ms, moment);
        }
        listener.speaking = listener.speaking.saturating_add(1);
    }

    /// Gives the caller's audio to the turn. What may be the prompt's echo, or background, becomes silence.
    pub(super) fn hear(&mut self, pcm: &[i16]) {
        let Some(listener) = &self.listener else { return };
        let now = Instant::now();
        let (played, began) = (self.played_peak(now).unwrap_or(0), self.played.unwrap_or(now));
        let audio = self.line.echo.filter(pcm, played, began, now);
        listener.stream.send(&self.line.background.filter(audio, peak(pcm), now));
    }

    /// How loud the prompts are at this moment.
    fn played_peak(&self, now: Instant) -> Option<u16> {
        let Stage::Playing { clips, .. } = &self.stage else { return None };
        let mut frame = (self.progress(self.seq, now)? / FRAME_MS) as usize;
        let pcm = clips.iter().find_map(|clip| {
            let pcm = clip.pcm_frame(frame);
            frame = frame.saturating_sub(clip.frame_count());
            pcm
        })?;
        // The port lowers a prompt by 12 dB.
        Some(peak(pcm) / if self.is_interrupted() { 4 } else { 1 })
    }
}

impl State {
    /// Begins a turn, or its fallback if there is nothing to listen with.
    pub(super) fn listen(&mut self, seq: u32, turn: &SpokenTurn, resumes: bool) {
        let expect = match turn.expect {
            Expect::Choice => api::Expect::Choice,
            Expect::Digits => api::Expect::Digits,
            Expect::Sentence => api::Expect::Sentence,
        };
        let can_be_said = |phrase: &&String| {
            phrase.contains(char::is_alphanumeric)
                && phrase.chars().count() <= PHRASE_CHARACTERS_MAX
        };
        let listen = api::Listen {
            expect,
            language: Some(turn.language.clone()),
            phrases: turn.phrases.iter().filter(can_be_said).cloned().collect(),
            hints: self.node.as_host().speech_hints(|_| None),
        };
        let me = self.me.clone();
        let tell =
            move |event| drop(me.send_message(Message::Speech { seq, event: Box::new(event) }));
        let has_typed = !self.performer.typed.is_empty()
            || matches!(&turn.fallback, Action::Collect { ahead, .. } if !ahead.is_empty());
        let Some(stream) =
            (!has_typed).then(|| AudioStream::listen(&self.node.speech, listen, tell)).flatten()
        else {
            return self.begin(seq, &turn.fallback, resumes);
        };
        let digits = Digits::of(&turn.fallback).unwrap_or(Digits {
            max: 1,
            first: QUESTION_WITHIN,
            ..Digits::none()
        });
        if digits.max > 0 {
            // An answer that the lost node was hearing is lost with it, so the question is asked again.
            self.performer.from_ms = 0;
        }
        let mut prompts = turn.prompts.clone();
        let mut again = Vec::from_iter(crate::voices::noise_notice(&turn.language));
        if self.bot_expects().is_some() {
            split_off_question(&mut prompts);
            again.extend_from_slice(&prompts);
        } else if let Action::Collect { prompts: for_keys, .. } = &turn.fallback {
            again.extend_from_slice(for_keys);
        }
        let fallback = turn.fallback.clone();
        self.performer.listener = Some(Listener {
            stream,
            fallback,
            only_phrases: turn.only_phrases,
            speaking: 0,
            noises: 0,
            attention: Attention::new(turn.expect),
            again,
            repeats: 0,
            began_at_ms: 0,
            stopped: None,
        });
        self.prepare(&prompts, Some(digits));
    }

    /// Handles an event from the speech process for the turn with this number.
    pub(in crate::actors::call) fn speech(&mut self, seq: u32, event: Event) {
        let now = Instant::now();
        let is_current = self.performer.seq == seq;
        let Some(listener) = self.performer.listener.as_mut().filter(|_| is_current) else {
            return;
        };

        let may_interrupt = !matches!(self.performer.stage, Stage::Playing { barge_in: false, .. });
        match event {
            Event::Started => {
                self.performer.note_start(now);
                self.wait_for_digit(UTTERANCE_MAX);
            }
            Event::Continues => {
                if listener.attention.goes_on(&mut self.performer.line.background, now) {
                    tracing::info!(call = %self.id, "background talk is filtered out");
                }
                if let Stage::Playing { clips, barge_in: true, digits: Some(digits) } =
                    &mut self.performer.stage
                {
                    listener.stopped = Some(std::mem::take(clips));
                    self.performer.stage = Stage::Collecting { digits: *digits };
                }
            }
            Event::Heard(heard) if may_interrupt => {
                match listener.attention.judge(heard, &mut self.performer.line.background, now) {
                    Verdict::Answer(heard) => self.take_answer(heard),
                    Verdict::Held | Verdict::Backchannel => self.keep_listening(false),
                    Verdict::Noise => self.keep_listening(true),
                }
            }
            Event::Heard(_) | Event::Nothing => self.keep_listening(true),
            Event::Skipped { reason, .. } | Event::Refused { reason } => self.offer_keys(&reason),
        }
        self.refresh_audio();
    }

    fn take_answer(&mut self, heard: Heard) {
        let Some(listener) = &self.performer.listener else { return };
        if listener.only_phrases && heard.phrase.is_none() {
            return self.keep_listening(true);
        }
        // Callers read out the numbers that they are asked to type, and those must not be kept.
        let is_typing = listener.only_phrases
            && matches!(listener.fallback, Action::Collect { digits_max: 2.., .. });
        let text = if is_typing { String::new() } else { heard.text };
        let text = with_phrase(text, heard.phrase.as_deref());
        let utterance = Utterance { text, phrase: heard.phrase, digits: heard.digits };
        self.performer.line.background.caller_level = heard.level;
        self.node.metrics.speech_turns_total.with_label_values(&["heard"]).inc();
        self.report(IvrResult::Heard(Box::new(utterance)));
    }

    /// An utterance has ended, and is not the answer so far.
    fn keep_listening(&mut self, is_noise: bool) {
        let Some(listener) = &mut self.performer.listener else { return };
        listener.speaking = listener.speaking.saturating_sub(1);
        // Noise that does not stop the prompt does not make the turn longer.
        let has_delayed = matches!(self.performer.stage, Stage::Collecting { .. });
        let is_held = listener.attention.held.is_some();
        listener.noises += u8::from(has_delayed && (is_noise || !is_held));
        if listener.noises > NOISES_MAX {
            return self.offer_keys("the line is too noisy");
        }
        match (listener.speaking, listener.attention.hold(&self.performer.line.background)) {
            (0, Some(hold)) => self.wait_for_digit(hold),
            (0, None) => self.resume_prompts(),
            _ => (),
        }
    }

    /// The turn's timer has run out. True if that was the end of a hold, or the question is repeated.
    pub(super) fn speech_timer(&mut self) -> bool {
        let Some(listener) = self.performer.listener.as_mut().filter(|of| of.speaking == 0) else {
            return false;
        };
        if let Some(heard) = listener.attention.held.take() {
            if listener.attention.counts(&heard, &self.performer.line.background) {
                self.take_answer(heard);
            } else {
                self.keep_listening(true);
            }
            self.refresh_audio();
            return true;
        }
        let Stage::Collecting { digits } = self.performer.stage else { return false };
        let background = &mut self.performer.line.background;
        // The caller may have moved away from the phone.
        background.caller_level = 0;
        if !background.is_present() || listener.only_phrases || listener.repeats == REPEATS_MAX {
            return false;
        }
        (listener.repeats, listener.noises) = (listener.repeats + 1, 0);
        let prompts = listener.again.clone();
        tracing::info!(call = %self.id, "a question is repeated because of background talk");
        (self.performer.from_ms, self.performer.played) = (0, None);
        self.performer.restarts += 1;
        self.prepare(&prompts, Some(digits));
        true
    }

    /// Goes on as if the caller had not made a sound.
    fn resume_prompts(&mut self) {
        let Some(listener) = &mut self.performer.listener else { return };
        let Stage::Collecting { digits } = self.performer.stage else { return };
        match listener.stopped.take() {
            Some(clips) => {
                self.performer.from_ms = listener.began_at_ms.saturating_sub(REWIND_MS);
                self.performer.played = Some(Instant::now());
                self.performer.restarts += 1;
                if let Some(coming) = &mut self.performer.coming {
                    coming.is_awaited = false;
                }
                self.performer.stage =
                    Stage::Playing { clips, barge_in: true, digits: Some(digits) };
            }
            None if digits.max == 0 => self.report_interrupted(),
            None => self.wait_for_digit(digits.first),
        }
    }

    /// Recognition has failed: the turn starts again by keys. A mere prompt goes on.
    pub(super) fn offer_keys(&mut self, reason: &str) {
        if self
            .performer
            .listener
            .as_ref()
            .is_some_and(|of| matches!(of.fallback, Action::Play { .. }))
        {
            self.resume_prompts();
            self.performer.listener = None;
        }
        if let Some(listener) = self.performer.listener.take() {
            tracing::warn!(call = %self.id, reason, "a caller is offered keys instead of speech");
            self.node.metrics.speech_turns_total.with_label_values(&["keys"]).inc();
            (self.performer.from_ms, self.performer.played) = (0, None);
            self.performer.generation += 1;
            self.performer.restarts += 1;
            self.begin(self.performer.seq, &listener.fallback, false);
        }
        self.refresh_audio();
    }
}

/// Makes the closing question a prompt of its own, so that it is known when it begins.
fn split_off_question(prompts: &mut Vec<Prompt>) {
    let Some(Prompt::Text { language, text }) = prompts.last().cloned() else { return };
    let question = sentences(&text).into_iter().rfind(|sentence| sentence.ends_with(['?', '？']));
    if let Some(at @ 1..) = question.and_then(|question| text.rfind(question)) {
        prompts.pop();
        let parts = [&text[..at], &text[at..]].into_iter();
        prompts.extend(parts.filter_map(|part| Prompt::text(language.clone(), part)));
    }
}

/// A phrase is matched by its sound, so the text may be spelt quite differently. The agent is shown what the flow took it for.
fn with_phrase(text: String, phrase: Option<&str>) -> String {
    match phrase.filter(|phrase| !text.to_lowercase().contains(&phrase.to_lowercase())) {
        Some(phrase) => format!("{text} [{phrase}]").trim_start().to_owned(),
        None => text,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn details_are_no_part_of_the_closing_question() {
        let text = |text| Prompt::text("zh".into(), text).unwrap();
        let mut prompts = vec![text("挂失卡号 4 7 0 1。对吗？正确请按1。")];
        split_off_question(&mut prompts);
        assert_eq!(prompts, [text("挂失卡号 4 7 0 1。"), text("对吗？正确请按1。")]);
    }

    #[test]
    fn a_phrase_is_added_only_to_a_text_that_lacks_it() {
        assert_eq!(with_phrase("伤害。".into(), Some("上海")), "伤害。 [上海]");
        assert_eq!(with_phrase("Weather, please.".into(), Some("weather")), "Weather, please.");
    }
}
