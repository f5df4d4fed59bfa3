//! What a page and its phone say to each other: one JSON object a text frame, over `GET /phone`.

use serde::{Deserialize, Serialize};
use tandem_protocol::error::ErrorBody;

use crate::turn::IceServer;

/// Bytes of a frame from a page. A browser's offer has 2,000 to 8,000.
pub const FRAME_BYTES_MAX: usize = 48 << 10;

/// What a page says.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "kebab-case", deny_unknown_fields)]
pub enum PageSays {
    /// The first frame: who is there, and how the browser can be reached.
    Hello {
        /// Of the log-in. Of a visitor: the id of the chat, a space, and what they say as `Authorization`.
        token: String,
        /// The browser's offer (SDP): one audio stream.
        offer: String,
        /// What the last phone of this page said in `talks`, to go on with the call.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        kept: Option<String>,
    },
    /// Lift the phone. A visitor's then dials.
    Answer {},
    /// Do not: somebody else is asked.
    Decline {},
    /// Call one of the `emergency_numbers` of `ready`. Unlike the desk's command, this needs no majority.
    Dial {
        /// The number.
        to: String,
    },
    /// Put the phone down.
    HangUp {},
    /// Is the node there? During a call a page cannot wait until the network says that it is not.
    Ping {},
}

/// What the phone says.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "kebab-case")]
pub enum PhoneSays {
    /// It is there, and calls come to it while its audio works.
    Ready {
        /// The answer (SDP) to the browser's offer.
        answer: String,
        /// The call of `kept` goes on.
        resumes: bool,
        /// TURN servers, with credentials for this connection.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        ice_servers: Vec<IceServer>,
        /// What `dial` takes.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        emergency_numbers: Vec<String>,
    },
    /// The number of `dial` is being called.
    Dials {},
    /// A call comes.
    Rings {
        /// Whom the phone shows.
        from: String,
    },
    /// The phone has answered, and the call has not confirmed that yet. Said only to a page that has asked for it.
    Answered {
        /// To be kept like that of `talks`.
        kept: String,
    },
    /// A call is on the phone.
    Talks {
        /// To be kept by the page, which gives it to the next phone if this one is gone. Replaces what
        /// was kept before.
        kept: String,
    },
    /// The page should send this codec from now on. Said only to a page that has offered to switch.
    Codec {
        /// Its name in SDP.
        codec: String,
    },
    /// No call is.
    Idle {},
    /// The answer to `ping`.
    Pong {},
    /// It cannot be.
    Refused {
        /// Why.
        error: ErrorBody,
    },
    /// The same person has a phone on another page now.
    TakenOver {},
}
