//! What ports and the recorder tell a call.
//!
//! Only the words: what follows from them is decided by the call's actor.

use std::path::PathBuf;

use tandem_media::answer_detection::{Awaited, Verdict};
use tandem_media::port::{FaxInput, PortKey};
use tandem_media::quality::Quality;

/// What a port tells its call. Called on a packet thread: hand it on, do not work in it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PortEvent {
    /// The peer pressed a key: once for each press, in whatever forms it was told.
    Digit {
        /// The port that heard it.
        key: PortKey,
        /// `0`–`9`, `*`, `#`, `A`–`D`.
        digit: char,
    },
    /// The peer is to be told a key by its signalling, as its plan says.
    Signal {
        /// Its port.
        key: PortKey,
        /// `0`–`9`, `*`, `#`, `A`–`D`.
        digit: char,
    },
    /// The last clip of the playing `seq` has been sent.
    Played {
        /// The port that played.
        key: PortKey,
        /// The playing's number in [`Source::Play`](super::Source::Play).
        seq: u64,
    },
    /// Nothing has arrived from the peer for `ms`, longer than its plan's patience. Told again while
    /// that lasts.
    Quiet {
        /// The port that hears nothing.
        key: PortKey,
        /// How long it has heard nothing.
        ms: u64,
    },
    /// News of a port with SRTP.
    Srtp { key: PortKey, event: super::SrtpEvent },
    /// The port's machine panicked. It has been rebuilt from its plan and goes on.
    Died {
        /// The port that died.
        key: PortKey,
    },
    /// A packet's samples at 8 kHz, from a port whose plan streams them.
    Audio {
        /// The port.
        key: PortKey,
        /// What the peer said.
        pcm: Vec<i16>,
    },
    /// A packet for the modem, from a port that carries a fax.
    Fax {
        /// The port.
        key: PortKey,
        /// What the peer sent.
        input: FaxInput,
    },
    /// The port has found out who answered. Told again with each later plan that still asks for it.
    Answered {
        /// The port that listened.
        key: PortKey,
        /// What its plan asked for.
        awaited: Awaited,
        /// Who or what it heard.
        verdict: Verdict,
    },
    /// A port that carried audio is closed.
    Closed {
        /// The port.
        key: PortKey,
        /// What it has measured.
        quality: Box<Quality>,
    },
    /// A recording has a file of its own from now on.
    RecordingBegan {
        /// The port that was recorded first.
        key: PortKey,
        /// The file; its name may have got a number.
        path: PathBuf,
    },
    /// A file of a recording is complete and on the disk.
    RecordingEnded {
        /// The port that was recorded last.
        key: PortKey,
        /// The file.
        path: PathBuf,
    },
    /// The recording could not be written (a full disk, say). The call goes on without it.
    RecordingFailed {
        /// A port that was recorded into the file.
        key: PortKey,
        /// The file.
        path: PathBuf,
        /// What the system said.
        reason: String,
    },
}
