//! The fax modem: one process for each fax, which talks to its node on standard input and output.
//!
//! T.30 and the modulation are libspandsp's. That library is LGPL, is written in C and reads what strangers send, so only
//! this process loads it, and a crash costs one fax. The process has no socket and writes no file to disk.
//!
//! Read `process`, `modem`, then its two transports `audio` and `udptl`. `library`, `terminal` and `tiff` call C.

mod audio;
#[expect(unsafe_code, reason = "it loads C functions")]
mod library;
mod modem;
mod process;
#[expect(unsafe_code, reason = "it calls libspandsp")]
mod terminal;
#[cfg(test)]
mod tests;
#[expect(unsafe_code, reason = "it calls libtiff")]
mod tiff;
mod udptl;

pub use modem::Modem;
pub use process::serve;
