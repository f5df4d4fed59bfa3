//! UDPTL (T.38 §9.1): each datagram has a numbered IFP packet and repeats the ones before it.
//!
//! We negotiate redundancy. Of a datagram with forward error correction, only the primary packet is read.

use std::collections::VecDeque;

/// Earlier packets in a datagram, if they fit. A packet is lost only with four datagrams in a row.
const REDUNDANCY: usize = 3;

/// A datagram that is further ahead is no part of the stream: half a minute of packets.
const AHEAD_MAX: u16 = 1_000;

#[derive(Debug)]
pub(crate) struct Udptl {
    datagram_bytes_max: usize,
    sequence: u16,
    /// With their lengths in front, the newest first.
    sent: VecDeque<Vec<u8>>,
    expected: Option<u16>,
}

impl Udptl {
    pub(crate) fn new(datagram_bytes_max: usize) -> Self {
        Self { datagram_bytes_max, sequence: 0, sent: VecDeque::new(), expected: None }
    }

    pub(crate) fn encode(&mut self, packet: &[u8]) -> Vec<u8> {
        let primary = with_length(packet);
        let mut datagram = [&self.sequence.to_be_bytes(), &primary[..], &[0, 0]].concat();
        let count_at = datagram.len() - 1;
        for earlier in &self.sent {
            if datagram.len() + earlier.len() > self.datagram_bytes_max {
                break;
            }
            datagram.extend(earlier);
            datagram[count_at] += 1;
        }
        self.sent.push_front(primary);
        self.sent.truncate(REDUNDANCY);
        self.sequence = self.sequence.wrapping_add(1);
        datagram
    }

    /// The packets that are new, the oldest first, with their numbers. None if the datagram is late or malformed.
    pub(crate) fn decode<'a>(&mut self, datagram: &'a [u8]) -> Option<Vec<(u16, &'a [u8])>> {
        let (sequence, mut rest) = datagram.split_first_chunk()?;
        // RTP is still on its way when the call switches, and must not set the numbering.
        if self.expected.is_none() && sequence[0] >> 6 == 2 {
            return None;
        }
        let sequence = u16::from_be_bytes(*sequence);
        let missed = sequence.wrapping_sub(self.expected.unwrap_or(0));
        if self.expected.is_some() && missed > AHEAD_MAX {
            return None;
        }
        let mut packets = vec![(sequence, take_packet(&mut rest)?)];
        if rest.split_off_first()? & 0x80 == 0 {
            for back in 1..=take_length(&mut rest)?.min(missed) {
                packets.push((sequence.wrapping_sub(back), take_packet(&mut rest)?));
            }
        }
        self.expected = Some(sequence.wrapping_add(1));
        packets.retain(|(_, packet)| !packet.is_empty());
        packets.reverse();
        Some(packets)
    }
}

/// An open type of aligned PER (X.691 §11.9): a length of one or two bytes, and the content.
fn with_length(packet: &[u8]) -> Vec<u8> {
    match packet.len() {
        length @ ..0x80 => [&[length as u8], packet].concat(),
        length => [&(length as u16 | 0x8000).to_be_bytes(), packet].concat(),
    }
}

fn take_length(bytes: &mut &[u8]) -> Option<u16> {
    match *bytes.split_off_first()? {
        short @ ..0x80 => Some(short.into()),
        high @ 0x80..0xC0 => Some(u16::from_be_bytes([high & 0x3F, *bytes.split_off_first()?])),
        _fragmented => None,
    }
}

fn take_packet<'a>(bytes: &mut &'a [u8]) -> Option<&'a [u8]> {
    let length = take_length(bytes)?;
    bytes.split_off(..usize::from(length))
}

#[cfg(test)]
mod tests {
    use rand::rngs::StdRng;
    use rand::{RngExt as _, SeedableRng as _};

    use super::*;

    #[test]
    fn three_lost_datagrams_are_made_up_for_and_nothing_comes_twice() {
        let (mut sender, mut receiver) = (Udptl::new(400), Udptl::new(400));
        let sent = [[10], [11], [12], [13], [14]].map(|packet| sender.encode(&packet));
        assert_eq!(sent[2], [0, 2, 1, 12, 0, 2, 1, 11, 1, 10]);
        assert_eq!(receiver.decode(&[0x80, 8, 1, 1, 0, 0, 0, 0, 0, 0, 0, 0]), None, "RTP");
        assert_eq!(receiver.decode(&sent[0]), Some(vec![(0, &[10][..])]));
        let rest = vec![(1, &[11][..]), (2, &[12]), (3, &[13]), (4, &[14])];
        assert_eq!(receiver.decode(&sent[4]), Some(rest));
        assert_eq!((receiver.decode(&sent[4]), receiver.decode(&sent[2])), (None, None));
    }

    #[test]
    fn redundancy_gives_way_to_the_far_ends_limit() {
        let mut sender = Udptl::new(420);
        let sent = [(); 3].map(|()| sender.encode(&[7; 200]));
        assert_eq!(sent.each_ref().map(Vec::len), [206, 408, 408]);
        assert_eq!(Udptl::new(0).decode(&sent[2]), Some(vec![(1, &[7; 200][..]), (2, &[7; 200])]));
    }

    #[test]
    fn a_mutated_datagram_yields_no_more_than_it_holds() {
        let rounds = std::env::var("TANDEM_MUTATIONS").map_or(20_000, |n| n.parse().unwrap());
        let (mut random, mut sender) = (StdRng::seed_from_u64(38), Udptl::new(400));
        for _ in 0..rounds {
            let mut datagram = sender.encode(&vec![1; random.random_range(1..150)]);
            datagram[random.random_range(0..6)] = random.random();
            datagram.truncate(random.random_range(0..600));
            let packets = Udptl::new(400).decode(&datagram).unwrap_or_default();
            assert!(
                packets.iter().map(|(_, packet)| packet.len()).sum::<usize>() <= datagram.len()
            );
        }
    }
}
