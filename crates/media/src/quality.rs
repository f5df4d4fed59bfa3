//! The audio quality of one leg: loss, jitter and round trip, and the MOS that follows from them.
//!
//! The port measures what it receives. What the peer receives is known only from its RTCP reports.

use std::time::{Duration, Instant};

use crate::codec::CodecKind;
use crate::rtcp::ReportBlock;

/// A leg with fewer packets in each direction is not rated: one second of audio.
pub const PACKETS_MIN: u64 = 50;

/// A longer round trip or jitter comes from a peer that fills its reports wrongly.
const PLAUSIBLE_MAX: Duration = Duration::from_secs(10);

/// The rating of a connection without impairments (ITU-T G.107, default parameters).
const RATING_BEST: f64 = 93.2;

/// Bpl of G.711 with loss concealment (ITU-T G.113, appendix I). Every codec is rated with it, so the MOS rates the network.
const LOSS_ROBUSTNESS: f64 = 25.1;

/// One packet to fill, and one in the jitter buffer.
const FIXED_DELAY_MS: f64 = 40.0;

/// What a port has measured since it was opened.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Quality {
    /// The last codec.
    pub codec: CodecKind,
    /// Packets from the peer.
    pub packets_received: u64,
    /// Packets to the peer.
    pub packets_sent: u64,
    /// The audio from the peer, if any came.
    pub received: Option<Impairment>,
    /// The audio to the peer, if it has reported on it.
    pub sent: Option<Impairment>,
    /// The mean round trip, if the peer's reports give it.
    pub round_trip: Option<Duration>,
}

/// What the network did to one direction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Impairment {
    /// Lost packets in a million.
    pub loss_ppm: u64,
    /// The mean interarrival jitter (RFC 3550 §6.4.1).
    pub jitter: Duration,
}

impl Quality {
    /// The MOS of the worse direction, from 1 to 4.41. None if no audio came.
    pub fn mos(&self) -> Option<f64> {
        let mos = |of: Impairment| of.mos(self.round_trip.unwrap_or_default());
        let received = mos(self.received?);
        Some(self.sent.map_or(received, |sent| mos(sent).min(received)))
    }
}

impl Impairment {
    /// The loss from 0 to 100.
    pub fn loss_percent(self) -> f64 {
        self.loss_ppm as f64 / 10_000.0
    }

    /// The E-model (ITU-T G.107) for random loss, with the usual linear fit of its delay impairment.
    fn mos(self, round_trip: Duration) -> f64 {
        let delay_ms = FIXED_DELAY_MS + (round_trip / 2 + self.jitter * 2).as_secs_f64() * 1e3;
        let of_delay = 0.024 * delay_ms + 0.11 * (delay_ms - 177.3).max(0.0);
        let of_loss = 95.0 * self.loss_percent() / (self.loss_percent() + LOSS_ROBUSTNESS);
        let rating = (RATING_BEST - of_delay - of_loss).max(0.0);
        (1.0 + 0.035 * rating + 7e-6 * rating * (rating - 60.0) * (100.0 - rating)).max(1.0)
    }
}

/// A running mean.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Mean {
    sum: u64,
    count: u64,
}

impl Mean {
    pub(crate) fn add(&mut self, value: u64) {
        self.sum = self.sum.saturating_add(value);
        self.count += 1;
    }

    pub(crate) fn get(self) -> Option<u64> {
        self.sum.checked_div(self.count)
    }
}

/// What the peer has reported of our stream.
#[derive(Debug, Default)]
pub(crate) struct PeerReports {
    /// The middle 32 bits of the NTP time in our last report, and when it left.
    clock: Option<(u32, Instant)>,
    loss_ppm: Mean,
    jitter_us: Mean,
    round_trip_us: Mean,
}

impl PeerReports {
    pub(crate) fn note_own_report(&mut self, ntp: u64, now: Instant) {
        self.clock = Some(((ntp >> 16) as u32, now));
    }

    pub(crate) fn add(&mut self, block: &ReportBlock, clock_hz: u32, now: Instant) {
        let add_plausible = |mean: &mut Mean, micros| {
            if Duration::from_micros(micros) < PLAUSIBLE_MAX {
                mean.add(micros);
            }
        };
        // The cumulative count would include what was lost before this node had the call.
        self.loss_ppm.add(u64::from(block.fraction_lost) * 1_000_000 / 256);
        add_plausible(
            &mut self.jitter_us,
            u64::from(block.jitter) * 1_000_000 / u64::from(clock_hz),
        );
        if let Some((ntp, then)) = self.clock.filter(|_| block.last_sender_report != 0) {
            // RFC 3550 §6.4.1, in 65,536ths of a second.
            let arrival = ntp.wrapping_add(((now - then).as_secs_f64() * 65_536.0) as u32);
            let answered = block.last_sender_report.wrapping_add(block.delay_since_sender_report);
            add_plausible(
                &mut self.round_trip_us,
                u64::from(arrival.wrapping_sub(answered)) * 1_000_000 / 65_536,
            );
        }
    }

    pub(crate) fn impairment(&self) -> Option<Impairment> {
        let jitter = Duration::from_micros(self.jitter_us.get().unwrap_or_default());
        Some(Impairment { loss_ppm: self.loss_ppm.get()?, jitter })
    }

    pub(crate) fn round_trip(&self) -> Option<Duration> {
        self.round_trip_us.get().map(Duration::from_micros)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn loss_jitter_and_delay_lower_the_mos() {
        for (percent, jitter_ms, round_trip_ms, expected) in
            [(0, 0, 0, "4.39"), (5, 0, 0, "3.88"), (0, 50, 400, "3.46"), (100, 900, 9_000, "1.00")]
        {
            let of =
                Impairment { loss_ppm: percent * 10_000, jitter: Duration::from_millis(jitter_ms) };
            assert_eq!(format!("{:.2}", of.mos(Duration::from_millis(round_trip_ms))), expected);
        }
    }

    #[test]
    fn reports_give_loss_jitter_and_round_trip_and_nonsense_is_left_out() {
        let (mut reports, start) = (PeerReports::default(), crate::session::epoch());
        reports.note_own_report(7 << 32, start);
        let block = ReportBlock {
            ssrc: 1,
            fraction_lost: 64,
            cumulative_lost: 0,
            highest_sequence: 0,
            jitter: 80,
            last_sender_report: 7 << 16,
            delay_since_sender_report: 1 << 16,
        };
        reports.add(&block, 8_000, start + Duration::from_millis(1_125));
        reports.add(&ReportBlock { fraction_lost: 0, jitter: u32::MAX, ..block }, 8_000, start);
        let expected = Impairment { loss_ppm: 125_000, jitter: Duration::from_millis(10) };
        assert_eq!(reports.impairment(), Some(expected));
        assert_eq!(reports.round_trip(), Some(Duration::from_millis(125)));
    }
}
