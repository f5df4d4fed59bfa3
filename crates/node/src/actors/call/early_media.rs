//! Listens to what a trunk plays before the answer, and reports tones and announcements that say why nobody will answer.
//!
//! The port's detector knows the tones, and says when it hears any other sound. Most of that is music, so a sample is judged
//! here first. Only speech goes to the speech process, once for a leg, and with a lower priority than callers' words.

use std::collections::BTreeMap;
use std::time::Duration;

use tandem_audio::media_engine::Verdict;
use tandem_center::{FailureReason, LegNumber, Role, Seen};
use tandem_media::answer_detection::sounds_like_speech;
use tandem_speech_api::{Event, Expect, Hints, Listen};
use tokio::sync::Semaphore;

use super::leg::Far;
use super::{Message, State, announcements};
use crate::speech::listening::AudioStream;

/// The first format version that has [`Seen::NetworkSays`] and dead numbers after the answer.
pub(super) const HEARS_NETWORKS: u8 = 7;

/// The samples that are judged together: 2 s.
const SAMPLE_LENGTH: usize = 16_000;

/// After so many samples of a leg that were no speech, only its tones are listened to.
const SAMPLES_MAX: u8 = 3;

/// How much is recognised after the sample.
const LISTENS_FOR: Duration = Duration::from_secs(6);

/// Announcements that this process has recognised at a time, so that callers find streams free. Further ones are not listened to.
static STREAMS: Semaphore = Semaphore::const_new(8);

/// The ringing legs that have played something other than tones.
pub(super) type EarlyMedia = BTreeMap<LegNumber, Words>;

/// How far the search for a leg's announcement is.
#[derive(Debug)]
pub(super) enum Words {
    Awaited { samples: u8 },
    Sampling { samples: u8, pcm: Vec<i16> },
    Recognising(AudioStream),
    Over,
}

impl State {
    /// Whether the port of this leg listens for the network.
    pub(super) fn hears_network(&self, number: LegNumber) -> bool {
        let live = self.legs.get(&number);
        let leg = self.call.as_ref().and_then(|call| call.legs.get(&number));
        live.is_some_and(|live| live.far == Far::Ringing && !live.progress.barred)
            && leg.is_some_and(|leg| {
                matches!(leg.role, Role::Trunk(_))
                    && !leg.is_emergency()
                    && leg.network_says.is_none()
            })
            && self.node.version() >= HEARS_NETWORKS
    }

    pub(super) fn needs_early_audio(&self, leg: LegNumber) -> bool {
        matches!(self.early_media.get(&leg), Some(Words::Sampling { .. } | Words::Recognising(_)))
    }

    /// Stops listening to legs that no longer ring.
    pub(super) fn forget_early_media(&mut self) {
        let mut heard = std::mem::take(&mut self.early_media);
        heard.retain(|leg, _| self.hears_network(*leg));
        self.early_media = heard;
    }

    /// What the port has heard of a leg that rings.
    pub(super) fn early_verdict(&mut self, leg: LegNumber, verdict: Verdict) {
        match verdict {
            Verdict::DeadNumber => self.network_says(leg, FailureReason::InvalidNumber),
            Verdict::Congestion => self.network_says(leg, FailureReason::Congestion),
            Verdict::Busy => self.network_says(leg, FailureReason::Busy),
            Verdict::Sound => self.take_sample(leg),
            Verdict::Person { .. }
            | Verdict::Mailbox
            | Verdict::Unsure { .. }
            | Verdict::TalksOn
            | Verdict::Menu
            | Verdict::Unavailable => (),
        }
    }

    pub(super) fn network_says(&self, leg: LegNumber, reason: FailureReason) {
        if self.hears_network(leg) {
            self.propose(Seen::NetworkSays { leg, reason }.of(self.id));
        }
    }

    fn take_sample(&mut self, leg: LegNumber) {
        let process = self.node.speech.current();
        if !process.is_some_and(|it| it.status.live_model.is_some()) || !self.hears_network(leg) {
            return;
        }
        let words = self.early_media.entry(leg).or_insert(Words::Awaited { samples: 0 });
        if let Words::Awaited { samples } = *words
            && samples < SAMPLES_MAX
        {
            *words = Words::Sampling { samples: samples + 1, pcm: Vec::new() };
            self.refresh_audio();
        }
    }

    pub(super) fn early_audio(&mut self, leg: LegNumber, more: &[i16]) {
        let (samples, pcm) = match self.early_media.get_mut(&leg) {
            Some(Words::Sampling { samples, pcm }) => (*samples, pcm),
            Some(Words::Recognising(stream)) => return stream.send(more),
            Some(Words::Awaited { .. } | Words::Over) | None => return,
        };
        pcm.extend_from_slice(more);
        if pcm.len() < SAMPLE_LENGTH {
            return;
        }
        let pcm = std::mem::take(pcm);
        let stream = sounds_like_speech(&pcm).then(|| self.recognise(leg, &pcm)).flatten();
        self.early_media.insert(leg, stream.map_or(Words::Awaited { samples }, Words::Recognising));
        self.refresh_audio();
    }

    fn recognise(&self, leg: LegNumber, sample: &[i16]) -> Option<AudioStream> {
        let (place, me, mut text) = (STREAMS.try_acquire().ok()?, self.me.clone(), String::new());
        let tell = move |event| {
            let _held_until_the_stream_ends = &place;
            let Event::Heard(heard) = event else { return };
            text = format!("{text} {}", heard.text);
            if let Some(reason) = announcements::reason(&text) {
                let _call_is_over = me.send_message(Message::Announced(leg, reason));
            }
        };
        let listen = Listen {
            expect: Expect::Transcript,
            language: None,
            phrases: Vec::new(),
            hints: Hints::default(),
        };
        let stream = AudioStream::listen(&self.node.speech, listen, tell)?;
        stream.send(sample);
        drop(self.me.send_after(LISTENS_FOR, move || Message::AnnouncementIsOver(leg)));
        Some(stream)
    }

    /// Sends no more audio. What was sent is still recognised.
    pub(super) fn announcement_is_over(&mut self, leg: LegNumber) {
        if let Some(words) = self.early_media.get_mut(&leg) {
            *words = Words::Over;
            self.refresh_audio();
        }
    }
}
