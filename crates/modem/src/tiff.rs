//! The TIFF file through which libspandsp takes and gives pages. It is in memory, so a killed process leaves nothing behind.

use std::ffi::{CStr, CString};
use std::os::fd::{AsRawFd as _, OwnedFd};

use anyhow::ensure;
use rustix::fs::{MemfdFlags, memfd_create};
use tandem_modem_api::{Page, ROWS_MAX, WIDTH};

use crate::library::{Handle, Library, library};

// Tags and values of TIFF 6.0.
const IMAGE_WIDTH: u32 = 256;
const IMAGE_LENGTH: u32 = 257;
const BITS_PER_SAMPLE: u32 = 258;
const COMPRESSION: u32 = 259;
const PHOTOMETRIC: u32 = 262;
const SAMPLES_PER_PIXEL: u32 = 277;
const X_RESOLUTION: u32 = 282;
const Y_RESOLUTION: u32 = 283;
const RESOLUTION_UNIT: u32 = 296;
const GROUP_4: u32 = 4;
const WHITE_IS_ZERO: u32 = 0;
const INCH: u32 = 2;

const ROW_BYTES: usize = WIDTH as usize / 8;

#[derive(Debug)]
pub(crate) struct Document {
    pub(crate) path: CString,
    _file: OwnedFd,
}

struct Open(&'static Library, Handle);

impl Document {
    pub(crate) fn new() -> anyhow::Result<Self> {
        let file = memfd_create("fax", MemfdFlags::CLOEXEC)?;
        Ok(Self { path: CString::new(format!("/proc/self/fd/{}", file.as_raw_fd()))?, _file: file })
    }

    pub(crate) fn append(&self, mut page: Page) -> anyhow::Result<()> {
        ensure!(
            page.width == WIDTH && (1..=ROWS_MAX).contains(&page.rows()),
            "cannot fax {page:?}"
        );
        let open = self.open(c"a")?;
        let Open(c, tiff) = open;
        let fields = [
            (IMAGE_WIDTH, WIDTH),
            (IMAGE_LENGTH, page.rows()),
            (BITS_PER_SAMPLE, 1),
            (SAMPLES_PER_PIXEL, 1),
            (COMPRESSION, GROUP_4),
            (PHOTOMETRIC, WHITE_IS_ZERO),
            (RESOLUTION_UNIT, INCH),
        ];
        // SAFETY: the file is open, each value has its tag's type, and each row has the width that was set.
        let is_written = unsafe {
            fields.iter().all(|(tag, value)| (c.TIFFSetField)(tiff, *tag, *value) == 1)
                && (c.TIFFSetField)(tiff, X_RESOLUTION, f64::from(page.x_dpi)) == 1
                && (c.TIFFSetField)(tiff, Y_RESOLUTION, f64::from(page.y_dpi)) == 1
                && (page.bits.as_chunks_mut::<ROW_BYTES>().0.iter_mut().zip(0..))
                    .all(|(row, y)| (c.TIFFWriteScanline)(tiff, row.as_mut_ptr(), y, 0) == 1)
                && (c.TIFFWriteDirectory)(tiff) == 1
        };
        ensure!(is_written, "a page could not be encoded");
        Ok(())
    }

    /// The first page has the index 0.
    pub(crate) fn page(&self, index: u32) -> anyhow::Result<Page> {
        let open = self.open(c"r")?;
        let Open(c, tiff) = open;
        let (mut rows, mut x_dpi, mut y_dpi) = (0_u32, 0_f32, 0_f32);
        // SAFETY: the file is open, and each pointer has its tag's type.
        let is_found = unsafe {
            (c.TIFFSetDirectory)(tiff, index) == 1
                && (c.TIFFGetField)(tiff, IMAGE_LENGTH, &raw mut rows) == 1
                && (c.TIFFGetField)(tiff, X_RESOLUTION, &raw mut x_dpi) == 1
                && (c.TIFFGetField)(tiff, Y_RESOLUTION, &raw mut y_dpi) == 1
                && (c.TIFFScanlineSize)(tiff) == ROW_BYTES as isize
        };
        ensure!(is_found, "page {} is not {WIDTH} dots wide, or is empty", index + 1);
        ensure!(rows <= ROWS_MAX, "page {} has more than {ROWS_MAX} rows", index + 1);
        let mut bits = vec![0; ROW_BYTES * rows as usize];
        for (row, y) in bits.as_chunks_mut::<ROW_BYTES>().0.iter_mut().zip(0..) {
            // SAFETY: the row has the size of a scanline, as checked above.
            let read = unsafe { (c.TIFFReadScanline)(tiff, row.as_mut_ptr(), y, 0) };
            ensure!(read == 1, "page {} could not be decoded", index + 1);
        }
        Ok(Page { width: WIDTH, x_dpi: x_dpi.round() as u32, y_dpi: y_dpi.round() as u32, bits })
    }

    fn open(&self, mode: &CStr) -> anyhow::Result<Open> {
        let c = library()?;
        // SAFETY: both are C strings.
        let tiff = unsafe { (c.TIFFOpen)(self.path.as_ptr(), mode.as_ptr()) };
        ensure!(!tiff.is_null(), "the pages could not be opened");
        Ok(Open(c, tiff))
    }
}

impl Drop for Open {
    fn drop(&mut self) {
        // SAFETY: it was opened, and is closed only here.
        unsafe { (self.0.TIFFClose)(self.1) }
    }
}
