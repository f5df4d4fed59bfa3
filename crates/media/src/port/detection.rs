//! Runs the answer detector at a port, and keeps its time going while no audio arrives.

use std::time::{Duration, Instant};

use super::{Output, Port};
use crate::answer_detection::{AnswerDetector, Awaited, Verdict};
use crate::frame::{FRAME_MS, FRAME_MS_MAX, FRAME_SAMPLES_8K};

const FRAME: Duration = Duration::from_millis(FRAME_MS as u64);

/// A packet that is later than the longest frame and some jitter is not coming.
const OVERDUE: Duration = Duration::from_millis(FRAME_MS_MAX as u64 + 40);

#[derive(Debug)]
pub(super) enum Detection {
    Off,
    Listening(Box<Listening>),
    Decided(Verdict, Instant),
}

#[derive(Debug)]
pub(super) struct Listening {
    detector: AnswerDetector,
    /// When audio last arrived.
    heard: Instant,
    /// The detector has had audio or silence up to this time.
    fed: Instant,
}

impl Port {
    /// Whether the port is finding out who has answered.
    pub(super) fn is_detecting(&self) -> bool {
        matches!(self.detection, Detection::Listening(_))
    }

    /// Starts or stops the detector as the plan says. `before` is what the previous plan awaited.
    pub(super) fn plan_detection(&mut self, before: Option<Awaited>, now: Instant) {
        if before != self.plan.detects {
            self.detection = self.plan.detects.map_or(Detection::Off, |awaited| {
                let detector = AnswerDetector::new(awaited);
                Detection::Listening(Box::new(Listening { detector, heard: now, fed: now }))
            });
        } else if let Detection::Decided(mut verdict, at) = self.detection {
            // The call still asks: its actor may have been restarted before it could report this.
            if let Verdict::Person { ago_ms } | Verdict::Unsure { ago_ms } = &mut verdict {
                let since = now.saturating_duration_since(at).as_millis();
                *ago_ms = ago_ms.saturating_add(u32::try_from(since).unwrap_or(u32::MAX));
            }
            self.tell_verdict(verdict);
        }
    }

    pub(super) fn detect_in(&mut self, pcm: &[i16], now: Instant) {
        let Detection::Listening(listening) = &mut self.detection else { return };
        (listening.heard, listening.fed) = (now, now);
        if let Some(verdict) = listening.detector.handle_pcm(pcm) {
            self.decide(verdict, now);
        }
    }

    /// Audio that does not arrive counts as silence.
    pub(super) fn detect_in_silence(&mut self, now: Instant) {
        while let Detection::Listening(listening) = &mut self.detection
            && listening.heard + OVERDUE <= now
            && listening.fed + FRAME <= now
        {
            listening.fed += FRAME;
            if let Some(verdict) = listening.detector.handle_pcm(&[0; FRAME_SAMPLES_8K]) {
                self.decide(verdict, now);
            }
        }
    }

    fn decide(&mut self, verdict: Verdict, now: Instant) {
        if verdict != Verdict::Sound {
            self.detection = Detection::Decided(verdict, now);
        }
        self.tell_verdict(verdict);
    }

    fn tell_verdict(&mut self, verdict: Verdict) {
        if let Some(awaited) = self.plan.detects {
            self.tell(Output::Answered(awaited, verdict));
        }
    }
}
