//! Turns documents into fax pages, and stores fax pages as PDF. Knows nothing of calls or modems.
//!
//! Other people's files are read only by the programs in the sandbox of `tandem_documents`.

mod bitmap;
mod cover;
mod header;
pub mod pdf;
mod render;
#[cfg(test)]
mod tests;

use std::io::{Read as _, Write as _};

use flate2::Compression;
use flate2::read::ZlibDecoder;
use flate2::write::ZlibEncoder;

pub use self::cover::Cover;
pub use self::render::{Composer, Error};

/// Dots in a row of a sent page (T.4 §2.1).
const WIDTH: usize = 1728;

/// The fine resolution, across and down.
const DPI: (u32, u32) = (204, 196);

/// A compressed page in black and white.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Page {
    /// Dots in a row.
    pub width: u32,
    /// How many rows it has.
    pub rows: u32,
    /// Dots per inch, across and down.
    pub dpi: (u32, u32),
    deflated: Vec<u8>,
}

impl Page {
    /// `bits` has rows as in a raw PBM file: the highest bit first, and 1 for black.
    #[must_use]
    pub fn new(width: u32, dpi: (u32, u32), bits: &[u8]) -> Self {
        let mut encoder = ZlibEncoder::new(Vec::new(), Compression::new(3));
        let deflated = encoder.write_all(bits).and_then(|()| encoder.finish());
        let rows = bits.len() as u32 / width.div_ceil(8).max(1);
        Self { width, rows, dpi, deflated: deflated.expect("a vector takes every write") }
    }

    /// Its rows; none if it is damaged.
    #[must_use]
    pub fn bits(&self) -> Option<Vec<u8>> {
        let mut bits = vec![0; self.width.div_ceil(8) as usize * self.rows as usize];
        ZlibDecoder::new(&self.deflated[..]).read_exact(&mut bits).ok()?;
        Some(bits)
    }
}
