//! How written messages come and go: one [`Adapter`] for each kind of service.
//!
//! An adapter knows its service's rules and keeps nothing that must last. It hands what it hears to an [`Inbox`], and
//! answers the service only when that has it. Whether a message is sent again is not its to decide: it says
//! truthfully what it knows, as a [`Sent`].

mod adapter;
pub mod hook;
pub mod mail;
mod redaction;
pub mod sms;
pub mod template;
pub mod wechat;

pub use adapter::{
    Adapter, Answer, Attachment, Budget, Delivery, Envelope, Heard, Inbox, Incoming, Later,
    Outgoing, Push, SEND_TIMEOUT, Secrets, Sent,
};
