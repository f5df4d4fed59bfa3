//! A turn in which the caller may speak: interruption, its deadline, and the fall back to keys.
//!
//! The prompt gets quieter as soon as the caller speaks, stops if they go on, and resumes if it was only a cough.

use std::time::{Duration, Instant};

use tandem_audio::media_engine::Clip;
use tandem_center::flow::{Action, Expect, IvrResult, SpokenTurn, Utterance};
use tandem_media::frame::FRAME_MS;
use tandem_speech_api::{self as api, Event};

use super::{Digits, Performer, Stage};
use crate::actors::call::{Message, State};
use crate::speech::echo::peak;
use crate::speech::listening::AudioStream;

/// How long a caller has to begin a question to the bot.
const QUESTION_WITHIN: Duration = Duration::from_secs(7);

/// How long an utterance may take from its start to its result. After that, keys are offered.
const UTTERANCE_MAX: Duration = Duration::from_secs(30);

/// Noises after which a turn stops listening. On a noisy line, its prompt would otherwise never end.
const NOISES_MAX: u8 = 8;

/// A prompt resumes a little before the place where it was lowered.
const REWIND_MS: u32 = 500;

/// What is under way of a turn.
#[derive(Debug)]
pub(super) struct Listener {
    pub(super) stream: AudioStream,
    fallback: Action,
    only_phrases: bool,
    /// Utterances that have begun and have no result yet.
    pub(super) speaking: u8,
    noises: u8,
    /// Where the prompts were when the caller began to speak.
    began_at_ms: u32,
    /// The prompts, while the caller's speech has stopped them.
    stopped: Option<Vec<Clip>>,
}

impl Performer {
    /// Gives the caller's audio to the turn. What may be the prompt's echo becomes silence.
    pub(super) fn hear(&mut self, pcm: &[i16]) {
        let Some(listener) = &self.listener else { return };
        let now = Instant::now();
        let (played, began) = (self.played_peak(now).unwrap_or(0), self.played.unwrap_or(now));
        listener.stream.send(&self.echo.filter(pcm, played, began, now));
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
        let listen = api::Listen {
            expect,
            language: Some(turn.language.clone()),
            phrases: turn.phrases.clone(),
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
        let fallback = turn.fallback.clone();
        self.performer.listener = Some(Listener {
            stream,
            fallback,
            only_phrases: turn.only_phrases,
            speaking: 0,
            noises: 0,
            began_at_ms: 0,
            stopped: None,
        });
        self.prepare(&turn.prompts, Some(digits));
    }

    /// The speech process tells of the turn with this number.
    pub(in crate::actors::call) fn speech(&mut self, seq: u32, event: Event) {
        let progress = self.performer.progress(seq, Instant::now());
        let is_current = self.performer.seq == seq;
        let Some(listener) = self.performer.listener.as_mut().filter(|_| is_current) else {
            return;
        };

        let may_interrupt = !matches!(self.performer.stage, Stage::Playing { barge_in: false, .. });
        match event {
            Event::Started => {
                if listener.speaking == 0 && listener.stopped.is_none() {
                    listener.began_at_ms = progress.unwrap_or(0);
                }
                listener.speaking = listener.speaking.saturating_add(1);
                self.wait_for_digit(UTTERANCE_MAX);
            }
            Event::Continues => {
                if let Stage::Playing { clips, barge_in: true, digits: Some(digits) } =
                    &mut self.performer.stage
                {
                    listener.stopped = Some(std::mem::take(clips));
                    self.performer.stage = Stage::Collecting { digits: *digits };
                }
            }
            Event::Heard(heard)
                if may_interrupt && (heard.phrase.is_some() || !listener.only_phrases) =>
            {
                // Callers read out the numbers that they are asked to type, and those must not be kept.
                let is_typing = listener.only_phrases
                    && matches!(listener.fallback, Action::Collect { digits_max: 2.., .. });
                let text = if is_typing { String::new() } else { heard.text };
                let text = with_phrase(text, heard.phrase.as_deref());
                let utterance = Utterance { text, phrase: heard.phrase, digits: heard.digits };
                self.node.metrics.speech_turns_total.with_label_values(&["heard"]).inc();
                self.report(IvrResult::Heard(Box::new(utterance)));
            }
            Event::Heard(_) | Event::Nothing => self.resume_after_noise(),
            Event::Skipped { reason, .. } | Event::Refused { reason } => self.offer_keys(&reason),
        }
        self.refresh_audio();
    }

    fn resume_after_noise(&mut self) {
        let Some(listener) = &mut self.performer.listener else { return };
        (listener.speaking, listener.noises) =
            (listener.speaking.saturating_sub(1), listener.noises + 1);
        if listener.noises > NOISES_MAX {
            return self.offer_keys("the line is too noisy");
        }
        if listener.speaking == 0 {
            self.resume_prompts();
        }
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
    fn a_phrase_is_added_only_to_a_text_that_lacks_it() {
        assert_eq!(with_phrase("伤害。".into(), Some("上海")), "伤害。 [上海]");
        assert_eq!(with_phrase("Weather, please.".into(), Some("weather")), "Weather, please.");
    }
}
