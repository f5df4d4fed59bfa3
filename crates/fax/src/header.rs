//! The line at the top of each sent page. The modem's own font has no Chinese, so poppler draws it.

use tandem_documents::{Error, Sandbox};

use crate::DPI;
use crate::bitmap::Bitmap;
use crate::pdf::Writer;
use crate::render::rasterise;

/// 1728 by 56 dots.
const SIZE_POINTS: (f64, f64) = (609.8, 20.5);

/// Neither font is embedded, so poppler takes one of the system's.
const FONTS: &str = "<</Latin<</Type/Font/Subtype/Type1/BaseFont/Helvetica/Encoding/WinAnsiEncoding>>\
    /Chinese<</Type/Font/Subtype/Type0/BaseFont/STSong-Light/Encoding/UniGB-UTF16-H/DescendantFonts[\
    <</Type/Font/Subtype/CIDFontType0/BaseFont/STSong-Light/FontDescriptor<</FontName/STSong-Light/Flags 4>>\
    /CIDSystemInfo<</Registry(Adobe)/Ordering(GB1)/Supplement 4>>>>]>>>>";

/// The lines of so many pages. Fails if this machine has no font for them.
pub(crate) async fn lines(
    sandbox: &Sandbox,
    text: &str,
    count: usize,
) -> Result<Vec<Bitmap>, Error> {
    // Without a font, two different characters look the same: blank, or a box.
    let (probes, package) = match text.chars().any(|of| of > 'ÿ') {
        true => (["传", "真"], "fonts-wqy-zenhei"),
        false => (["1", "2"], "fonts-dejavu-core"),
    };
    let mut writer = Writer::default();
    let resources = format!("/Font {}", writer.object(FONTS));
    let lines = (1..=count).map(|page| format!("{page}/{count}    {text}"));
    for line in lines.chain(probes.map(str::to_owned)) {
        let glyphs = line.chars().map(|character| match u32::from(character) {
            code @ ..=0xff => format!("/Latin 10 Tf<{code:02x}>Tj"),
            code => format!("/Chinese 10 Tf<{code:04x}>Tj"),
        });
        let content = format!("BT 22 5 Td {} ET", glyphs.collect::<String>());
        writer.page(SIZE_POINTS, &resources, &content);
    }
    sandbox.write("header.pdf", &writer.finish()).await?;
    let dpi = (DPI.0.into(), DPI.1.into());
    let mut lines = rasterise(sandbox, "header.pdf", (1, count + 2), dpi).await?;
    if lines.pop() == lines.pop() { Err(Error::Missing { package }) } else { Ok(lines) }
}
