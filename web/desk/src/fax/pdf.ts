// Reads and writes the PDF in which a fax is stored: one compressed 1-bit image on each page.
//
// crates/fax/src/pdf.rs defines the form. It is fixed, so no PDF library is needed.

const IMAGE = "/Subtype/Image/ColorSpace/DeviceGray/BitsPerComponent 1/Decode[1 0]/Filter/FlateDecode";

export interface FaxPage {
  width: number;
  rows: number;
  /** Across and down. */
  dpi: [number, number];
  /** Rows of whole bytes, the highest bit first and 1 for black, compressed with zlib. */
  deflated: Blob;
}

export async function readPdf(file: Blob): Promise<FaxPage[]> {
  const text = new TextDecoder("latin1").decode(await file.arrayBuffer());
  const keys = /\/Width (\d+) \/Height (\d+) \/FaxDpi \[ (\d+) (\d+) \] \/Length (\d+) >>\nstream\n/g;
  const pages: FaxPage[] = [];
  for (let found = keys.exec(text); found; found = keys.exec(text)) {
    const [, width = 0, rows = 0, x = 0, y = 0, length = 0] = found.map(Number);
    pages.push({ width, rows, dpi: [x, y], deflated: file.slice(keys.lastIndex, keys.lastIndex + length) });
    keys.lastIndex += length;
  }
  return pages;
}

/** Rounded down, so that rendering at the same resolution gives the same number of dots. */
function points(dots: number, dpi: number): number {
  return Math.floor((dots * 72_000) / dpi - 0.5) / 1000;
}

function stream(keys: string, content: Blob): Blob {
  return new Blob([`<<${keys} /Length ${content.size} >>\nstream\n`, content, "\nendstream"]);
}

export function writePdf(pages: FaxPage[]): Blob {
  const kids = pages.map((_, index) => `${3 * index + 5} 0 R`).join(" ");
  const objects: BlobPart[] = ["<</Type/Catalog/Pages 2 0 R>>", `<</Type/Pages/Kids[${kids}]/Count ${pages.length}>>`];
  for (const { width, rows, dpi, deflated } of pages) {
    const [across, down] = [points(width, dpi[0]), points(rows, dpi[1])];
    const image = objects.push(
      stream(`${IMAGE} /Width ${width} /Height ${rows} /FaxDpi [ ${dpi.join(" ")} ]`, deflated),
    );
    const content = objects.push(stream("", new Blob([`${across} 0 0 ${down} 0 0 cm /Fax Do`])));
    const resources = `/Resources<</XObject<</Fax ${image} 0 R>>>>`;
    objects.push(`<</Type/Page/Parent 2 0 R/MediaBox[0 0 ${across} ${down}]${resources}/Contents ${content} 0 R>>`);
  }
  const size = objects.length + 1;
  let file = new Blob(["%PDF-1.4\n"]);
  let table = `xref\n0 ${size}\n0000000000 65535 f \n`;
  for (const [index, object] of objects.entries()) {
    table += `${String(file.size).padStart(10, "0")} 00000 n \n`;
    file = new Blob([file, `${index + 1} 0 obj\n`, object, "\nendobj\n"]);
  }
  return new Blob([file, `${table}trailer\n<</Size ${size}/Root 1 0 R>>\nstartxref\n${file.size}\n%%EOF\n`]);
}
