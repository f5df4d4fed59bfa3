//! Checks the size of incoming WebSocket frames before they are buffered.
//!
//! The library buffers a whole frame of any size before it checks the limit. So this module reads the frame headers first (RFC
//! 6455 §5.2), and closes the connection as soon as one announces too much. Unauthenticated clients also have a limit on their
//! total bytes.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use actix_web::dev::Payload as Coming;
use actix_web::error::PayloadError;
use actix_web::web::Payload;
use actix_web::{FromRequest as _, HttpRequest, HttpResponse};
use actix_ws::{AggregatedMessageStream, Session};
use futures_util::StreamExt as _;

/// The byte limit before login, as a multiple of the largest message: hello itself, and as much again for earlier frames.
const BEFORE_HELLO: u64 = 2;

/// Bytes of a control frame (RFC 6455 §5.5).
const CONTROL_BYTES_MAX: u64 = 125;

/// Bytes of the longest header: two, a length of eight, a mask of four.
const HEADER_BYTES_MAX: usize = 14;

/// State shared between a WebSocket's handler and its incoming byte stream.
#[derive(Debug, Default)]
pub(crate) struct Gauge {
    /// Whether the client has logged in.
    is_known: AtomicBool,
    is_too_large: AtomicBool,
}

impl Gauge {
    /// The client has logged in.
    pub(crate) fn is_known(&self) {
        self.is_known.store(true, Ordering::Relaxed);
    }

    /// Whether the connection ends because too much came.
    pub(crate) fn is_too_large(&self) -> bool {
        self.is_too_large.load(Ordering::Relaxed)
    }
}

/// Upgrades a request to a WebSocket whose messages have at most `max` bytes.
pub(crate) async fn open(
    request: &HttpRequest,
    body: Payload,
    max: usize,
) -> Result<(HttpResponse, Session, AggregatedMessageStream, Arc<Gauge>), actix_web::Error> {
    let gauge = Arc::new(Gauge::default());
    let mut body = gauged(body.into_inner(), max as u64, Arc::clone(&gauge));
    let body = Payload::from_request(request, &mut body).await?;
    let (response, session, frames) = actix_ws::handle(request, body)?;
    let frames = frames.max_frame_size(max).aggregate_continuations().max_continuation_size(max);
    Ok((response, session, frames, gauge))
}

fn gauged(payload: Coming, max: u64, gauge: Arc<Gauge>) -> Coming {
    let mut frames = Frames::default();
    let payload = payload.map(move |bytes| {
        let bytes = bytes?;
        let is_known = gauge.is_known.load(Ordering::Relaxed);
        frames.all += bytes.len() as u64;
        if !frames.fit(&bytes, max) || !is_known && frames.all > BEFORE_HELLO * max {
            gauge.is_too_large.store(true, Ordering::Relaxed);
            return Err(PayloadError::Overflow);
        }
        Ok(bytes)
    });
    Coming::Stream { payload: Box::pin(payload) }
}

/// Where in the stream of frames we are.
#[derive(Debug, Default)]
struct Frames {
    header: [u8; HEADER_BYTES_MAX],
    header_bytes: usize,
    /// Bytes of the present frame that are still to come.
    rest: u64,
    /// Bytes of the present message, which may be in several frames.
    message: u64,
    /// The total bytes received.
    all: u64,
}

impl Frames {
    /// Reads on. False if a frame, or the message that it belongs to, is larger than `max`.
    fn fit(&mut self, mut bytes: &[u8], max: u64) -> bool {
        while let Some((&first, behind)) = bytes.split_first() {
            if self.rest > 0 {
                let step = self.rest.min(bytes.len() as u64);
                self.rest -= step;
                bytes = &bytes[step as usize..];
                continue;
            }
            self.header[self.header_bytes] = first;
            self.header_bytes += 1;
            bytes = behind;
            if let Some(length) = self.announced() {
                self.header_bytes = 0;
                self.rest = length;
                if !self.has_room(length, max) {
                    return false;
                }
            }
        }
        true
    }

    /// The length of the frame, when its header is whole.
    fn announced(&self) -> Option<u64> {
        let header = &self.header[..self.header_bytes];
        let second = *header.get(1)?;
        let length_bytes = match second & 0x7f {
            126 => 2,
            127 => 8,
            _ => 0,
        };
        let mask_bytes = if second & 0x80 == 0 { 0 } else { 4 };
        let length = header.get(2..2 + length_bytes)?;
        header.get(2 + length_bytes + mask_bytes - 1)?;
        if length_bytes == 0 {
            return Some(u64::from(second & 0x7f));
        }
        Some(length.iter().fold(0, |length, byte| length << 8 | u64::from(*byte)))
    }

    fn has_room(&mut self, length: u64, max: u64) -> bool {
        let (is_last, kind) = (self.header[0] & 0x80 != 0, self.header[0] & 0x0f);
        if kind & 0x08 != 0 {
            return length <= CONTROL_BYTES_MAX;
        }
        // Opcode 0 continues the previous message.
        let before = if kind == 0 { self.message } else { 0 };
        let message = before.saturating_add(length);
        self.message = if is_last { 0 } else { message };
        message <= max
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEXT: u8 = 0x81;
    const TEXT_TO_BE_CONTINUED: u8 = 0x01;
    const CONTINUED: u8 = 0x00;
    const PING: u8 = 0x89;

    fn frame(first: u8, length: u64, is_masked: bool) -> Vec<u8> {
        let mask = if is_masked { 0x80 } else { 0 };
        let mut bytes = vec![first];
        match length {
            0..126 => bytes.push(mask | length as u8),
            126..65_536 => {
                bytes.push(mask | 126);
                bytes.extend((length as u16).to_be_bytes());
            }
            _ => {
                bytes.push(mask | 127);
                bytes.extend(length.to_be_bytes());
            }
        }
        bytes.extend(if is_masked { &[7; 4][..] } else { &[] });
        bytes
    }

    fn whole(first: u8, length: usize) -> Vec<u8> {
        let mut bytes = frame(first, length as u64, true);
        bytes.resize(bytes.len() + length, b'x');
        bytes
    }

    #[test]
    fn a_frame_is_too_large_as_soon_as_it_says_how_large_it_is() {
        for length in [1_001, 70_000, 300 << 20, u64::MAX] {
            let header = frame(TEXT, length, true);
            let (last, before) = header.split_last().unwrap();
            let mut frames = Frames::default();
            assert!(frames.fit(before, 1_000), "{length}");
            assert!(!frames.fit(&[*last], 1_000), "{length}");
        }
        assert!(!Frames::default().fit(&frame(PING, 126, true), 1_000), "a control frame");
        assert!(!Frames::default().fit(&frame(TEXT, 2_000, false), 1_000), "one without a mask");
    }

    #[test]
    fn frames_are_found_one_after_the_other_however_they_are_cut() {
        let lengths = [0, 1, 125, 126, 1_000, 999, 7];
        let stream: Vec<u8> = lengths.iter().flat_map(|length| whole(TEXT, *length)).collect();
        for piece in [1, 2, 3, 64, 100_000] {
            let mut frames = Frames::default();
            assert!(stream.chunks(piece).all(|bytes| frames.fit(bytes, 1_000)), "{piece}");
            assert_eq!((frames.rest, frames.header_bytes), (0, 0), "{piece}");
        }
    }

    #[test]
    fn a_message_in_many_frames_is_as_large_as_all_of_them() {
        let mut frames = Frames::default();
        assert!(frames.fit(&whole(TEXT_TO_BE_CONTINUED, 600), 1_000));
        assert!(frames.fit(&whole(PING, 100), 1_000), "between them a ping may come");
        assert!(frames.fit(&whole(CONTINUED, 400), 1_000));
        assert!(!frames.fit(&frame(CONTINUED, 1, true), 1_000));
        let mut frames = Frames::default();
        assert!(frames.fit(&whole(TEXT_TO_BE_CONTINUED, 600), 1_000));
        assert!(frames.fit(&whole(CONTINUED | 0x80, 400), 1_000));
        assert!(frames.fit(&whole(TEXT, 1_000), 1_000), "the next one begins anew");
    }
}
