//! Turns RTP packets into the unbroken stream of samples that a modem needs.
//!
//! Nobody listens, so there is no playout clock: samples are passed on as they come, and jitter and clock drift do no
//! harm. A lost packet is replaced by the one before it, because 20 ms of silence would end the carrier and lose the page.

use std::collections::BTreeMap;

use crate::terminal::TICK_SAMPLES;

/// Packets that may overtake one before it counts as lost.
const REORDER_MAX: usize = 4;

/// A larger jump of the sequence number, in either direction, starts a new stream.
const JUMP_MAX: i16 = 50;

/// Ticks without a packet after which the far end counts as silent. Well below T.30's 3 s for a response.
const SILENT_TICKS: u32 = 40;

/// The longest pause that is rebuilt from timestamps, where the far end suppresses silence.
const PAUSE_SAMPLES_MAX: u32 = SILENT_TICKS * TICK_SAMPLES as u32;

#[derive(Debug, Default)]
pub(crate) struct Reassembly {
    /// The extended sequence number and the timestamp that come next.
    next: Option<(u64, u32)>,
    waiting: BTreeMap<u64, (u32, Vec<i16>)>,
    last: Vec<i16>,
    idle_ticks: u32,
}

impl Reassembly {
    /// The samples that this packet completes.
    pub(crate) fn handle_packet(
        &mut self,
        sequence: u16,
        timestamp: u32,
        pcm: Vec<i16>,
    ) -> Vec<i16> {
        self.idle_ticks = 0;
        let ahead = |next: u64| sequence.wrapping_sub(next as u16) as i16;
        if self.next.take_if(|(next, _)| !(-JUMP_MAX..JUMP_MAX).contains(&ahead(*next))).is_some() {
            self.waiting.clear();
        }
        let (next, _) = *self.next.get_or_insert((sequence.into(), timestamp));
        if let Ok(ahead) = u64::try_from(ahead(next)) {
            self.waiting.insert(next + ahead, (timestamp, pcm));
        }
        self.take(REORDER_MAX)
    }

    /// Silence, once nothing has come for a while: the modem's timers run on samples.
    pub(crate) fn handle_tick(&mut self) -> Vec<i16> {
        self.idle_ticks = self.idle_ticks.saturating_add(1);
        if self.idle_ticks < SILENT_TICKS {
            return Vec::new();
        }
        let mut samples = self.take(0);
        self.next = None;
        samples.extend([0; TICK_SAMPLES]);
        samples
    }

    /// Takes the packets that are in order, and gives up on gaps until at most `keep` packets wait.
    fn take(&mut self, keep: usize) -> Vec<i16> {
        let mut samples = Vec::new();
        let Some((next, due)) = &mut self.next else { return samples };
        loop {
            if let Some((timestamp, pcm)) = self.waiting.remove(next) {
                let pause = timestamp.wrapping_sub(*due);
                if pause <= PAUSE_SAMPLES_MAX {
                    samples.resize(samples.len() + pause as usize, 0);
                }
                (*due, self.last) = (timestamp, pcm);
            } else if self.waiting.len() <= keep {
                return samples;
            }
            samples.extend(&self.last);
            (*next, *due) = (*next + 1, due.wrapping_add(self.last.len() as u32));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each packet has one sample, which is its number. Sequence numbers wrap after packet 2.
    fn heard(packets: &[i16]) -> Vec<i16> {
        let mut stream = Reassembly::default();
        let hear = |&n: &i16| stream.handle_packet((n - 3) as u16, n as u32, vec![n]);
        packets.iter().flat_map(hear).collect()
    }

    #[test]
    fn packets_are_put_in_order_and_a_lost_one_repeats_the_one_before() {
        assert_eq!(heard(&[1, 3, 2, 2, 4]), [1, 2, 3, 4]);
        assert_eq!(heard(&[1, 3, 4, 5, 6, 7, 2]), [1, 1, 3, 4, 5, 6, 7]);
        assert_eq!(heard(&[1, 2, 900, 901, 5]), [1, 2, 900, 901, 5]);
    }

    #[test]
    fn suppressed_silence_is_put_back() {
        let mut stream = Reassembly::default();
        stream.handle_packet(1, 10, vec![7]);
        assert_eq!(stream.handle_packet(2, 13, vec![8]), [0, 0, 8]);
        let idle: Vec<_> = (0..SILENT_TICKS).flat_map(|_| stream.handle_tick()).collect();
        assert_eq!(idle, [0; TICK_SAMPLES]);
    }
}
