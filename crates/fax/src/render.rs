//! Composes a fax: every file becomes a PDF, whose pages are drawn in black and white below a header line.

use tandem_documents::{self as documents, Program, Sandbox, to_pdf};
use tokio::task::spawn_blocking;

use crate::bitmap::Bitmap;
use crate::cover::{self, Cover};
use crate::{DPI, Page, WIDTH, header, pdf};

const IMG2PDF: Program = Program { name: "img2pdf", package: "img2pdf" };

/// Twice the length of A4. A longer page is scaled down.
const ROWS_MAX: f64 = 4600.0;

/// The width of Letter paper. A landscape page that is no wider needs no turning.
const UPRIGHT_POINTS_MAX: f64 = 612.0;

/// Pages that are in memory uncompressed, with 1 MB each at most.
const BATCH_PAGES: usize = 8;

/// Why there is no fax.
#[derive(Clone, Debug, PartialEq)]
pub enum Error {
    /// It would have too many pages or bytes.
    TooLarge,
    /// The file of this name could not be converted.
    File(String, documents::Error),
    /// The header or the cover could not be drawn.
    Converter(documents::Error),
}

/// A PDF in the sandbox.
#[derive(Debug)]
struct Part {
    name: String,
    file: String,
    /// The width and height of each page, in points.
    sizes: Vec<(f64, f64)>,
}

/// A fax that is being put together.
#[derive(Debug)]
pub struct Composer {
    sandbox: Sandbox,
    parts: Vec<Part>,
    pages_max: usize,
    bytes_max: usize,
}

impl Composer {
    /// An empty fax with these limits.
    pub fn new(pages_max: usize, bytes_max: usize) -> Result<Self, Error> {
        let sandbox = Sandbox::new().map_err(Error::Converter)?;
        Ok(Self { sandbox, parts: Vec::new(), pages_max, bytes_max })
    }

    fn pages(&self) -> usize {
        self.parts.iter().map(|part| part.sizes.len()).sum()
    }

    /// Appends a document or a picture.
    pub async fn attach(&mut self, name: &str, content: &[u8]) -> Result<(), Error> {
        let part = self.convert(name, content).await;
        self.parts.push(part.map_err(|error| Error::File(name.to_owned(), error))?);
        if self.pages() > self.pages_max { Err(Error::TooLarge) } else { Ok(()) }
    }

    /// Puts a cover and a message in front of what is attached. Does nothing without both.
    pub async fn introduce(&mut self, cover: Option<&Cover>, text: &str) -> Result<(), Error> {
        if cover.is_some() || !text.trim().is_empty() {
            let html = cover::html(cover, text, self.pages());
            self.attach("message.html", html.as_bytes()).await?;
            self.parts.rotate_right(1);
        }
        Ok(())
    }

    async fn convert(&self, name: &str, content: &[u8]) -> Result<Part, documents::Error> {
        let (sandbox, file) = (&self.sandbox, format!("{}.pdf", self.parts.len()));
        if is_picture(content) {
            sandbox.write("picture", content).await?;
            let options = ["--imgsize=280mmx280mm", "--rotation=ifvalid", "-o", &file, "picture"];
            sandbox.run(IMG2PDF, &options).await?;
        } else if content.starts_with(b"%PDF-") {
            sandbox.write(&file, content).await?;
        } else {
            sandbox.write(&file, &to_pdf(name, content).await?).await?;
        }
        let last = (self.pages_max + 1).to_string();
        let info = sandbox.run(Program::PDFINFO, &["-l", &last, &file]).await?;
        let sizes = sizes(&String::from_utf8_lossy(&info)).ok_or_else(unreadable)?;
        Ok(Part { name: name.to_owned(), file, sizes })
    }

    /// Draws all pages. Each begins with its number, the count of pages and `header`.
    pub async fn finish(self, header: &str) -> Result<Vec<Page>, Error> {
        let lines = header::lines(&self.sandbox, header, self.pages()).await;
        let mut lines = lines.map_err(Error::Converter)?.into_iter();
        let mut pages: Vec<Page> = Vec::new();
        for Part { name, file, sizes } in &self.parts {
            let mut first = 1;
            for batch in sizes.chunk_by(|a, b| a == b).flat_map(|same| same.chunks(BATCH_PAGES)) {
                let (is_turned, dpi) = fit(batch[0]);
                let drawn = rasterise(&self.sandbox, file, (first, batch.len()), dpi).await;
                let drawn = drawn.map_err(|error| Error::File(name.clone(), error))?;
                for (body, line) in drawn.into_iter().zip(&mut lines) {
                    let page = spawn_blocking(move || page(&line, body, is_turned)).await;
                    pages.push(page.map_err(|error| {
                        Error::Converter(documents::Error::Unavailable(error.to_string()))
                    })?);
                }
                let bytes = pages.iter().map(|page| page.deflated.len() + pdf::PAGE_OVERHEAD);
                if bytes.sum::<usize>() > self.bytes_max {
                    return Err(Error::TooLarge);
                }
                first += batch.len();
            }
        }
        Ok(pages)
    }
}

/// A text may begin like a picture, as "BMW" does, but has no zero byte.
fn is_picture(content: &[u8]) -> bool {
    infer::is_image(content) && content.contains(&0)
}

fn page(header: &Bitmap, body: Bitmap, is_turned: bool) -> Page {
    let mut bits = Vec::new();
    header.append_to(&mut bits);
    if is_turned { body.turned() } else { body }.append_to(&mut bits);
    Page::new(WIDTH as u32, DPI, &bits)
}

fn unreadable() -> documents::Error {
    documents::Error::Unreadable("its pages cannot be drawn".to_owned())
}

/// The sizes of pages as they are shown, from the output of pdfinfo.
fn sizes(info: &str) -> Option<Vec<(f64, f64)>> {
    let mut sizes: Vec<(f64, f64)> = Vec::new();
    // The title comes earlier, and may contain anything.
    for line in info.rsplit_once("\nPages:")?.1.lines() {
        match line.split_whitespace().collect::<Vec<_>>()[..] {
            ["Page", _, "size:", width, "x", height, ..] => {
                sizes.push((width.parse().ok()?, height.parse().ok()?));
            }
            ["Page", _, "rot:", "90" | "270"] => {
                let (width, height) = sizes.last_mut()?;
                std::mem::swap(width, height);
            }
            _ => (),
        }
    }
    (!sizes.is_empty()).then_some(sizes)
}

/// Whether a page is turned, and the resolution at which it then fits.
fn fit((width, height): (f64, f64)) -> (bool, (f64, f64)) {
    let is_turned = width > height.max(UPRIGHT_POINTS_MAX);
    let (across, down) = if is_turned { (height, width) } else { (width, height) };
    let (x, y) = (f64::from(DPI.0), f64::from(DPI.1));
    let scale = (WIDTH as f64 * 72.0 / x / across).min(ROWS_MAX * 72.0 / y / down).min(1.0);
    (is_turned, if is_turned { (y * scale, x * scale) } else { (x * scale, y * scale) })
}

/// Draws `count` pages of a PDF from page `first` on. Greys become halftones.
pub(crate) async fn rasterise(
    sandbox: &Sandbox,
    file: &str,
    (first, count): (usize, usize),
    (x, y): (f64, f64),
) -> Result<Vec<Bitmap>, documents::Error> {
    let last = first + count - 1;
    let options = format!("-mono -cropbox -f {first} -l {last} -rx {x} -ry {y} {file}");
    let options: Vec<&str> = options.split(' ').collect();
    let drawn = sandbox.run(Program::PDFTOPPM, &options).await?;
    Bitmap::read_all(&drawn).filter(|pages| pages.len() == count).ok_or_else(unreadable)
}
