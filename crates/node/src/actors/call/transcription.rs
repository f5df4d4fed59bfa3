//! Streams each recorded leg to the speech process, and hands what was said to the features.
//!
//! Transcription follows the recording: a leg that is not recorded, or whose recording is paused, is not listened to.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use tandem_center::{LegNumber, Wants};
use tandem_host::speech::Line;
use tandem_settings::clock::unix_ms;
use tandem_speech_api::{Event, Expect, Listen};

use super::State;
use crate::speech::listening::AudioStream;

/// How long a leg goes without a transcript after its stream has broken.
const RETRY_AFTER: Duration = Duration::from_secs(5);

/// The legs that are to be transcribed, each with its stream and when that was opened.
pub(super) type Transcribed = BTreeMap<LegNumber, Option<(AudioStream, Instant)>>;

impl State {
    /// Starts and stops with the recording. A stream opens with the leg's first audio.
    pub(super) fn transcribe(&mut self, wants: &Wants) {
        let is_on = wants.record.is_some() && self.is_to_be_transcribed();
        let is_wanted = |leg: &LegNumber| {
            is_on && wants.media.contains_key(leg) && !wants.off_record.contains(leg)
        };
        self.transcribed.retain(|leg, _| is_wanted(leg));
        if is_on && self.can_recognise() {
            for leg in wants.media.keys().filter(|leg| is_wanted(leg)) {
                self.transcribed.entry(*leg).or_default();
            }
        }
    }

    fn can_recognise(&self) -> bool {
        self.node.speech.current().is_some_and(|process| process.status.live_model.is_some())
    }

    fn is_to_be_transcribed(&self) -> bool {
        let speech = &self.node.config.speech;
        let legs = self.call.iter().flat_map(|call| call.legs.values());
        let mut agents = legs.filter_map(|leg| leg.role.agent()).map(ToString::to_string);
        speech.transcribe
            && (speech.transcribe_agents.is_empty()
                || agents.any(|agent| speech.transcribe_agents.contains(&agent)))
    }

    pub(super) fn transcribe_audio(&mut self, leg: LegNumber, pcm: &[i16]) {
        let Some(current) = self.transcribed.get(&leg) else { return };
        if current
            .as_ref()
            .is_none_or(|(stream, opened)| stream.is_broken() && opened.elapsed() > RETRY_AFTER)
            && let Some(stream) = self.open_transcript(leg)
        {
            self.transcribed.insert(leg, Some((stream, Instant::now())));
        }
        if let Some(Some((stream, _))) = self.transcribed.get(&leg) {
            stream.send(pcm);
        }
    }

    fn open_transcript(&self, leg: LegNumber) -> Option<AudioStream> {
        let call = self.call.as_ref().filter(|_| self.can_recognise())?;
        let recording = call.wants().record?;
        let language = call.variables.get("language").map(str::to_owned);
        let began = unix_ms();
        let blank = Line {
            call: self.id,
            channel: self.tap(&recording, leg).channel,
            recording,
            agent: call.legs.get(&leg)?.role.agent().cloned(),
            from_ms: began,
            to_ms: began,
            text: Ok(String::new()),
            language: language.clone().unwrap_or_default(),
        };
        self.node
            .features
            .services
            .iter()
            .for_each(|feature| feature.transcribed(&self.node.host(), &blank));
        let node = Arc::downgrade(&self.node);
        let hints = self.node.as_host().speech_hints(|name| call.variables.get(name));
        let listen = Listen { expect: Expect::Transcript, language, phrases: Vec::new(), hints };
        AudioStream::listen(&self.node.speech, listen, move |event| {
            let mut line = blank.clone();
            (line.from_ms, line.to_ms, line.text) = match event {
                Event::Started | Event::Continues | Event::Nothing => return,
                Event::Heard(heard) => {
                    line.language = heard.language;
                    (began + heard.from_ms, began + heard.to_ms, Ok(heard.text))
                }
                Event::Skipped { from_ms, to_ms, reason } => {
                    (began + from_ms, began + to_ms, Err(reason))
                }
                Event::Refused { reason } => (unix_ms(), unix_ms(), Err(reason)),
            };
            if let Some(node) = node.upgrade() {
                node.features
                    .services
                    .iter()
                    .for_each(|feature| feature.transcribed(&node.host(), &line));
            }
        })
    }
}
