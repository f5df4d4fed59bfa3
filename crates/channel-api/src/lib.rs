//! What the adapters of written channels and their users share: the [`Adapter`] trait, messages and size limits.
//!
//! An adapter follows its provider's protocol and stores nothing. It hands incoming messages to an [`Inbox`], and
//! acknowledges them only after their commit. It reports each attempt to send as a [`Sent`], and leaves retries to its caller.
//!
//! The adapters are in `tandem-channels`. Only the program depends on that crate, so that a change in one rebuilds little.

mod adapter;
mod redaction;
pub mod sms;

pub use adapter::{
    Adapter, Answer, Attachment, Budget, Delivery, Envelope, Heard, Inbox, Incoming, Later,
    Outgoing, Push, SEND_TIMEOUT, Secrets, Sent, permitted,
};

/// The longest text that WeChat and WeCom take as one message, in bytes of UTF-8.
pub const WECHAT_TEXT_BYTES_MAX: usize = 2048;
