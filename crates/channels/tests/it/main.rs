//! The adapters against real servers and mocks. The mocks for Node.js are in the folders beside this one.

mod hook;
mod mail;
#[cfg(test)]
mod open;
#[cfg(test)]
mod peers;
mod sms;
mod wechat;
