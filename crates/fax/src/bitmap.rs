//! The bitmaps that pdftoppm writes, and how they are placed on a fax page.

use crate::WIDTH;

/// Rows of whole bytes: the highest bit first, and 1 for black.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Bitmap {
    width: usize,
    bits: Vec<u8>,
}

impl Bitmap {
    /// Reads raw PBM files that follow each other.
    pub(crate) fn read_all(mut files: &[u8]) -> Option<Vec<Self>> {
        let mut all = Vec::new();
        while !files.is_empty() {
            files = files.strip_prefix(b"P4\n")?;
            let size = files.split_off(..=files.iter().position(|byte| *byte == b'\n')?)?;
            let (width, rows) = str::from_utf8(size).ok()?.trim().split_once(' ')?;
            let width = usize::from(width.parse::<u16>().ok().filter(|width| *width > 0)?);
            let rows = usize::from(rows.parse::<u16>().ok().filter(|rows| *rows > 0)?);
            let stride = width.div_ceil(8);
            let mut bits = files.split_off(..stride * rows)?.to_vec();
            for row in bits.chunks_mut(stride) {
                row[stride - 1] &= 0xff << (stride * 8 - width);
            }
            all.push(Self { width, bits });
        }
        Some(all)
    }

    /// A quarter turn anticlockwise, as landscape pages are bound.
    pub(crate) fn turned(&self) -> Self {
        let rows = self.bits.chunks(self.width.div_ceil(8));
        let (width, stride) = (rows.len(), rows.len().div_ceil(8));
        let mut bits = vec![0; stride * self.width];
        for (y, row) in rows.enumerate() {
            for (column, byte) in row.iter().enumerate().filter(|(_, byte)| **byte != 0) {
                for bit in (0..8).filter(|bit| byte & (0x80 >> bit) != 0) {
                    bits[(self.width - 1 - column * 8 - bit) * stride + y / 8] |= 0x80 >> (y % 8);
                }
            }
        }
        Self { width, bits }
    }

    /// Appends its rows to a fax page, centred.
    pub(crate) fn append_to(&self, page: &mut Vec<u8>) {
        for row in self.bits.chunks(self.width.div_ceil(8)) {
            let (mut line, length) = ([0; WIDTH / 8], row.len().min(WIDTH / 8));
            line[(WIDTH / 8 - length) / 2..][..length].copy_from_slice(&row[..length]);
            page.extend_from_slice(&line);
        }
    }
}
