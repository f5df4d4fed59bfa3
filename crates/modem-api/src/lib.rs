//! The messages between a node and a fax modem process.
//!
//! Each is a length of four bytes and a postcard value. Both ends are the same program, so the format has no version.

use std::fmt;

use serde::{Deserialize, Serialize};

/// Dots in a row of an A4 or Letter page (T.4 §2.1).
pub const WIDTH: u32 = 1728;

/// Pages of one fax. A longer one is not sent, and its reception ends there.
pub const PAGES_MAX: usize = 200;

/// Rows of one page: more than a metre at the finest resolution. A longer page ends the fax.
pub const ROWS_MAX: u32 = 20_000;

/// Bytes of one message: room for the longest page.
pub const MESSAGE_BYTES_MAX: usize = 8 << 20;

/// What a node tells its modem. Closing the input means that the call is over.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ToModem {
    /// A page to send. All pages come before `Start`; without any, the modem receives.
    Page(Page),
    /// Starts the fax in audio.
    Start { station_id: String, mode: Mode },
    /// The call has switched to T.38, with the far end's limits.
    UseT38 { bit_rate_max: u32, datagram_bytes_max: usize },
    /// The samples of an RTP packet, at 8 kHz.
    Audio { sequence: u16, timestamp: u32, pcm: Vec<i16> },
    /// A T.38 datagram.
    Udptl(Vec<u8>),
    /// The last page is committed, so the modem may go on.
    Committed,
}

/// What a modem tells its node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum FromModem {
    /// 20 ms to send.
    Audio(Vec<i16>),
    /// A T.38 datagram to send.
    Udptl(Vec<u8>),
    /// Progress.
    Event(Event),
}

/// How a fax is attempted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Mode {
    /// T.38, or G.711 if the far end refuses that.
    T38,
    /// G.711 with error correction.
    G711,
    /// G.711 at 9,600 bit/s or less, without error correction.
    G711Slow,
}

/// A black and white page.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Page {
    /// Dots in a row.
    pub width: u32,
    /// 204.
    pub x_dpi: u32,
    /// 98, 196 or 391.
    pub y_dpi: u32,
    /// The rows, as in a raw PBM file: the leftmost dot is the highest bit, and 1 is black.
    pub bits: Vec<u8>,
}

/// The progress of a fax.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Event {
    /// A page has arrived. Without error correction, some of its rows may be damaged.
    Received { page: Page, bad_rows: u32 },
    /// The far end has confirmed one more page.
    Confirmed,
    /// The last event.
    Ended(Outcome),
}

/// How a fax has ended.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Outcome {
    /// Why it is incomplete, if it is.
    pub failure: Option<String>,
    /// The station ID of the far end, if it gave one.
    pub remote_id: String,
    /// The speed of the last page.
    pub bit_rate: u32,
    /// Whether error correction was used.
    pub ecm: bool,
    /// Whether T.38 was used.
    pub t38: bool,
}

impl Outcome {
    /// A failure of which nothing else is known.
    #[must_use]
    pub fn failed(reason: impl Into<String>) -> Self {
        Self { failure: Some(reason.into()), ..Self::default() }
    }
}

impl Page {
    /// Its height in dots.
    #[must_use]
    pub fn rows(&self) -> u32 {
        (self.bits.len() / self.width.div_ceil(8).max(1) as usize) as u32
    }
}

impl fmt::Debug for Page {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Page({}×{} at {}×{} dpi)", self.width, self.rows(), self.x_dpi, self.y_dpi)
    }
}

/// A message with its length in front, big-endian.
#[must_use]
pub fn frame(message: &impl Serialize) -> Vec<u8> {
    let mut bytes =
        postcard::serialize_with_flavor(message, vec![0; 4]).expect("messages are plain data");
    let length = (bytes.len() - 4) as u32;
    bytes[..4].copy_from_slice(&length.to_be_bytes());
    bytes
}
