// Draws a fax page with its annotations on a canvas, and turns the result into a page again.

import type { FaxPage } from "./pdf";

export type Point = [x: number, y: number];

/** Each applies to the page as the earlier ones have left it. */
export type Annotation =
  | { tool: "rotate" }
  | { tool: "pen"; points: Point[] }
  | { tool: "text"; at: Point; text: string }
  | { tool: "stamp"; at: Point; text: string; signature: string }
  | { tool: "seal"; at: Point; picture: string };

/** The resolution of every canvas, which is that of a sent page. */
const DPI: [number, number] = [204, 196];

/** The longer side of a seal in dots: 42 mm. */
const SEAL_DOTS = 336;

/** A dot is black if its green is below this, so that a red seal is kept. */
const WHITE_FROM = 160;

function blank(width: number, height: number): CanvasRenderingContext2D {
  const canvas = Object.assign(document.createElement("canvas"), { width, height });
  return canvas.getContext("2d", { willReadFrequently: true }) as CanvasRenderingContext2D;
}

async function decode({ width, rows, dpi, deflated }: FaxPage): Promise<CanvasRenderingContext2D> {
  const inflated = new Response(deflated.stream().pipeThrough(new DecompressionStream("deflate")));
  const bits = new Uint8Array(await inflated.arrayBuffer());
  const image = new ImageData(width, rows);
  const stride = Math.ceil(width / 8);
  image.data.fill(255);
  bits.forEach((byte, index) => {
    const [left, y] = [(index % stride) * 8, Math.floor(index / stride)];
    for (let bit = 0; byte && bit < 8 && left + bit < width; bit++) {
      const at = 4 * (y * width + left + bit);
      if (byte & (0x80 >> bit)) image.data.fill(0, at, at + 3);
    }
  });
  const page = blank(Math.ceil((width * DPI[0]) / dpi[0]), Math.ceil((rows * DPI[1]) / dpi[1]));
  page.drawImage(await createImageBitmap(image), 0, 0, page.canvas.width, page.canvas.height);
  return page;
}

function rotated({ canvas }: CanvasRenderingContext2D): CanvasRenderingContext2D {
  const page = blank(canvas.height, canvas.width);
  page.setTransform(0, 1, -1, 0, canvas.height, 0);
  page.drawImage(canvas, 0, 0);
  page.resetTransform();
  return page;
}

export function drawLine(page: CanvasRenderingContext2D, points: Point[]): void {
  Object.assign(page, { lineWidth: 5, lineCap: "round", lineJoin: "round" });
  page.beginPath();
  for (const point of points) page.lineTo(...point);
  page.stroke();
}

/** The top left corner of a box around a point, moved so that the box is on the page. */
function corner({ canvas }: CanvasRenderingContext2D, [x, y]: Point, width: number, height: number): Point {
  const within = (start: number, room: number): number => Math.max(0, Math.min(start, room));
  return [within(x - width / 2, canvas.width - width), within(y - height / 2, canvas.height - height)];
}

function drawText(page: CanvasRenderingContext2D, at: Point, text: string, signature?: string): void {
  Object.assign(page, { font: `${signature ? "bold 56px" : "44px"} sans-serif`, textAlign: "center", lineWidth: 6 });
  const measure = (line: string): number => page.measureText(line).width + 48;
  const lines = wrap(text, (line) => measure(line) <= page.canvas.width);
  const width = Math.min(page.canvas.width, Math.max(...lines.map(measure), signature ? 420 : 0));
  const height = lines.length * 60 + (signature ? 80 : 44);
  const [x, y] = corner(page, at, width, height);
  for (const [index, line] of lines.entries()) page.fillText(line, x + width / 2, y + 68 + index * 60, width - 48);
  if (!signature) return;
  page.font = "32px sans-serif";
  page.fillText(signature, x + width / 2, y + height - 24, width - 48);
  page.strokeRect(x + 3, y + 3, width - 6, height - 6);
}

/** Breaks a text after spaces and Chinese characters, so that numbers stay whole. */
export function wrap(text: string, fits: (line: string) => boolean): string[] {
  const lines: string[] = [];
  for (const word of text.split(/(?<=[\s\p{Script=Han}])/u)) {
    const last = lines.at(-1);
    if (last !== undefined && fits(last + word)) lines[lines.length - 1] = last + word;
    else lines.push(word);
  }
  return lines;
}

export async function draw(original: FaxPage, annotations: Annotation[]): Promise<CanvasRenderingContext2D> {
  let page = await decode(original);
  for (const annotation of annotations) {
    if (annotation.tool === "rotate") page = rotated(page);
    else if (annotation.tool === "pen") drawLine(page, annotation.points);
    else if (annotation.tool === "text") drawText(page, annotation.at, annotation.text);
    else if (annotation.tool === "stamp") drawText(page, annotation.at, annotation.text, annotation.signature);
    else {
      const seal = Object.assign(new Image(), { src: annotation.picture });
      await seal.decode();
      page.drawImage(seal, ...corner(page, annotation.at, seal.width, seal.height));
    }
  }
  return page;
}

/** A picture as a seal: small, black where it has ink, and transparent elsewhere. */
export async function sealOf(file: Blob): Promise<string> {
  const picture = await createImageBitmap(file);
  const scale = SEAL_DOTS / Math.max(picture.width, picture.height);
  const [width, height] = [Math.ceil(picture.width * scale), Math.ceil(picture.height * scale)];
  const seal = blank(width, height);
  seal.drawImage(picture, 0, 0, width, height);
  const image = seal.getImageData(0, 0, width, height);
  for (let at = 0; at < image.data.length; at += 4) {
    image.data.fill(0, at, at + ((image.data[at + 1] ?? 0) < WHITE_FROM ? 3 : 4));
  }
  seal.putImageData(image, 0, 0);
  return seal.canvas.toDataURL();
}

export async function annotated(original: FaxPage, annotations: Annotation[]): Promise<FaxPage> {
  if (annotations.length === 0) return original;
  const page = await draw(original, annotations);
  const { width, height: rows } = page.canvas;
  const { data } = page.getImageData(0, 0, width, rows);
  const stride = Math.ceil(width / 8);
  const bits = new Uint8Array(stride * rows).map((_, index) => {
    const [left, y] = [(index % stride) * 8, Math.floor(index / stride)];
    let byte = 0;
    for (let bit = 0; bit < 8 && left + bit < width; bit++) {
      if ((data[4 * (y * width + left + bit) + 1] ?? 0) < WHITE_FROM) byte |= 0x80 >> bit;
    }
    return byte;
  });
  const deflated = await new Response(new Blob([bits]).stream().pipeThrough(new CompressionStream("deflate"))).blob();
  const isSideways = annotations.filter(({ tool }) => tool === "rotate").length % 2 === 1;
  return { width, rows, dpi: isSideways ? [DPI[1], DPI[0]] : DPI, deflated };
}
