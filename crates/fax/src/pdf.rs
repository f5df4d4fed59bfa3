//! The PDF in which a fax is stored: one compressed 1-bit image on each page.
//!
//! Every image has the same dictionary, so the pages can be read back bit for bit without a PDF parser. The desk does that
//! too (web/desk/src/fax/pdf.ts). Stored faxes depend on this form, so it must not change.

use std::fmt::Write as _;

use crate::Page;

const IMAGE: &str =
    "/Subtype/Image/ColorSpace/DeviceGray/BitsPerComponent 1/Decode[1 0]/Filter/FlateDecode";

/// Bytes that a page adds to a file beside its image, at most.
pub(crate) const PAGE_OVERHEAD: usize = 1024;

/// Writes a PDF. Object 1 is the catalogue, and object 2 the list of pages.
#[derive(Default)]
pub(crate) struct Writer {
    objects: Vec<Vec<u8>>,
    pages: Vec<String>,
}

impl Writer {
    /// Returns a reference to the object.
    pub(crate) fn object(&mut self, content: impl Into<Vec<u8>>) -> String {
        self.objects.push(content.into());
        format!("{} 0 R", self.objects.len() + 2)
    }

    fn stream(&mut self, keys: &str, content: &[u8]) -> String {
        let head = format!("<<{keys} /Length {} >>\nstream\n", content.len());
        self.object([head.as_bytes(), content, b"\nendstream"].concat())
    }

    /// Adds a page of this size in points.
    pub(crate) fn page(&mut self, (width, height): (f64, f64), resources: &str, content: &str) {
        let content = self.stream("", content.as_bytes());
        let page = self.object(format!(
            "<</Type/Page/Parent 2 0 R/MediaBox[0 0 {width} {height}]/Resources<<{resources}>>/Contents {content}>>"
        ));
        self.pages.push(page);
    }

    pub(crate) fn finish(self) -> Vec<u8> {
        let (kids, count, size) = (self.pages.join(" "), self.pages.len(), self.objects.len() + 3);
        let first = [
            b"<</Type/Catalog/Pages 2 0 R>>".to_vec(),
            format!("<</Type/Pages/Kids[{kids}]/Count {count}>>").into_bytes(),
        ];
        let mut file = b"%PDF-1.4\n".to_vec();
        let mut table = format!("xref\n0 {size}\n0000000000 65535 f \n");
        for (number, object) in (1..).zip(first.into_iter().chain(self.objects)) {
            let _infallible = writeln!(table, "{:010} 00000 n ", file.len());
            file.extend([format!("{number} 0 obj\n").as_bytes(), &object, b"\nendobj\n"].concat());
        }
        let start = file.len();
        let end =
            format!("{table}trailer\n<</Size {size}/Root 1 0 R>>\nstartxref\n{start}\n%%EOF\n");
        file.extend(end.bytes());
        file
    }
}

/// Rounded down, so that rendering at the same resolution gives the same number of dots.
fn points(dots: u32, dpi: u32) -> f64 {
    (f64::from(dots) * 72_000.0 / f64::from(dpi.max(1)) - 0.5).floor() / 1000.0
}

/// One file with these pages, each at its true size.
pub fn write(pages: impl IntoIterator<Item = Page>) -> Vec<u8> {
    let mut writer = Writer::default();
    for Page { width, rows, dpi: (x, y), deflated } in pages {
        let keys = format!("{IMAGE} /Width {width} /Height {rows} /FaxDpi [ {x} {y} ]");
        let image = writer.stream(&keys, &deflated);
        let size = (points(width, x), points(rows, y));
        let content = format!("{} 0 0 {} 0 0 cm /Fax Do", size.0, size.1);
        writer.page(size, &format!("/XObject<</Fax {image}>>"), &content);
    }
    writer.finish()
}

/// The pages of a file that [`write()`] has made; none if it is another file.
#[must_use]
pub fn read(mut file: &[u8]) -> Option<Vec<Page>> {
    let (mut pages, start) = (Vec::new(), format!("<<{IMAGE}"));
    while let Some(end) = file.iter().position(|byte| *byte == b'\n') {
        let line = file.split_off(..=end)?;
        let Some(keys) = line.strip_prefix(start.as_bytes()) else { continue };
        let words = str::from_utf8(keys).ok()?.split(' ');
        let numbers: Vec<u32> = words.filter_map(|word| word.parse().ok()).collect();
        let [width, rows, x, y, length] = numbers[..] else { return None };
        file = file.strip_prefix(b"stream\n")?;
        let deflated = file.split_off(..length as usize)?.to_vec();
        pages.push(Page { width, rows, dpi: (x, y), deflated });
    }
    (!pages.is_empty()).then_some(pages)
}
