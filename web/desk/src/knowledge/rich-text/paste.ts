// Turns HTML from Word, Excel and web pages into what an article can hold, and counts what is lost on the way.

export interface Losses {
  pictures: number;
  mergedCells: number;
  nestedTables: number;
  /** Text that was underlined, coloured, raised or lowered. */
  styles: number;
}

const WORD_LIST = /mso-list:\s*l\d+\s+level(\d+)/i;
const BLOCKS = "p, div, h1, h2, h3, h4, h5, h6, li, ul, ol, blockquote, pre, table, thead, tbody, tfoot, tr, caption";

/** A parsed document runs no script and loads no picture. */
export function parseHtml(html: string): Document {
  return new DOMParser().parseFromString(html, "text/html");
}

function renamed(element: Element, tag: string): HTMLElement {
  const other = element.ownerDocument.createElement(tag);
  other.setAttribute("style", element.getAttribute("style") ?? "");
  other.append(...element.childNodes);
  element.replaceWith(other);
  return other;
}

/** Word has no list elements: an item is a paragraph with a level in its style and its bullet or number as text. */
function convertWordLists(page: Document): void {
  let open: HTMLElement[] = [];
  for (const paragraph of page.querySelectorAll("[style*='mso-list']")) {
    const level = Number(WORD_LIST.exec(paragraph.getAttribute("style") ?? "")?.[1]);
    const marker = paragraph.querySelector("[style*='mso-list:Ignore' i], [style*='mso-list: Ignore' i]");
    if (!level || !marker) continue;
    const label = marker.textContent.trim();
    const isBullet = /^([a-z]|[^\p{L}\p{N}])$/iu.test(label) || /^[üØ]$/.test(label);
    const isNumber = /^\d+[.)、]?$/.test(label) || (level > 1 && /^[a-z]+[.)]$/i.test(label));
    // Headings and cells hold no lists, and Markdown cannot count “一、” or “2.1”. There the label stays as text.
    if (paragraph.tagName !== "P" || paragraph.closest("td, th") || !(isBullet || isNumber)) {
      marker.replaceWith(`${isBullet ? "•" : label} `);
      continue;
    }
    marker.remove();
    const tag = isBullet ? "ul" : "ol";
    open = open[0] && paragraph.previousElementSibling === open[0] ? open.slice(0, level) : [];
    if (open.length === level && open.at(-1)?.localName !== tag) open.pop();
    if (open.length < level) {
      const list = page.createElement(tag);
      if (/^\d/.test(label)) list.setAttribute("start", String(Number.parseInt(label, 10)));
      const parent = open.at(-1)?.lastElementChild;
      if (parent) parent.append(list);
      else paragraph.before(list);
      open.push(list);
    }
    open.at(-1)?.appendChild(page.createElement("li")).append(paragraph);
  }
}

/** Excel, and Word's named styles, set bold and italic in a style sheet. */
function applyStyleSheets(page: Document): void {
  for (const rule of [...page.styleSheets].flatMap((sheet) => [...sheet.cssRules]).reverse()) {
    if (!(rule instanceof CSSStyleRule) || !(rule.style.fontWeight || rule.style.fontStyle)) continue;
    for (const element of page.body.querySelectorAll<HTMLElement>(rule.selectorText)) {
      element.style.fontWeight ||= rule.style.fontWeight;
      element.style.fontStyle ||= rule.style.fontStyle;
    }
  }
}

/** Leaves only paragraphs in a cell. Returns the number of tables that were in it. */
function flattenCell(cell: Element): number {
  const tables = cell.querySelectorAll("table").length;
  for (const item of cell.querySelectorAll("li")) {
    const list = item.parentElement;
    const label = list instanceof HTMLOListElement ? `${list.start + [...list.children].indexOf(item)}. ` : "• ";
    (item.querySelector(":scope > p") ?? item).prepend(label);
  }
  for (const inner of cell.querySelectorAll("td, th")) renamed(inner, "div");
  for (const inner of cell.querySelectorAll(BLOCKS)) renamed(inner, inner.querySelector(BLOCKS) ? "div" : "p");
  return tables;
}

/** The text of a merged cell stays in its first cell, and the others are empty. Returns the number of merged cells. */
function splitCells(table: HTMLTableElement): number {
  const rows = [...table.rows];
  let merged = 0;
  // Column by column, so that the cells to the left are already in their places.
  for (let column = 0; rows.some((row) => row.cells[column]); column += 1) {
    for (const [index, row] of rows.entries()) {
      const cell = row.cells[column] ?? row.insertCell();
      const { colSpan, rowSpan } = cell;
      if (colSpan === 1 && rowSpan === 1) continue;
      merged += 1;
      cell.removeAttribute("colspan");
      cell.removeAttribute("rowspan");
      for (const covered of rows.slice(index, rowSpan === 0 ? undefined : index + rowSpan)) {
        while (covered.cells.length < column) covered.insertCell();
        for (let offset = covered === row ? 1 : 0; offset < colSpan; offset += 1) covered.insertCell(column + offset);
      }
    }
  }
  return merged;
}

function isStyled(element: HTMLElement): boolean {
  if (element.closest("a") || !element.textContent.trim()) return false;
  const { color, textDecorationLine, backgroundColor } = element.style;
  const isColoured = !["", "black", "windowtext", "inherit", "rgb(0, 0, 0)"].includes(color);
  const isHighlighted = !["", "white", "transparent", "initial", "rgb(255, 255, 255)"].includes(backgroundColor);
  return element.tagName !== "SPAN" || isColoured || isHighlighted || textDecorationLine.includes("underline");
}

/** `isAttached` tells whether the article has the picture at an address. */
export function cleanPaste(html: string, isAttached: (src: string) => boolean): [string, Losses] {
  const page = parseHtml(html);
  const losses: Losses = { pictures: 0, mergedCells: 0, nestedTables: 0, styles: 0 };
  for (const picture of page.querySelectorAll("img")) {
    if (isAttached(picture.dataset["src"] ?? "")) continue;
    losses.pictures += 1;
    picture.remove();
  }
  if (page.querySelector("[data-pm-slice]")) return [page.body.innerHTML, losses];

  losses.styles = [...page.querySelectorAll<HTMLElement>("u, sup, sub, mark, span")].filter(isStyled).length;
  convertWordLists(page);
  applyStyleSheets(page);
  for (const table of page.querySelectorAll("table")) {
    if (!table.isConnected) continue;
    if (table.caption) table.before(renamed(table.caption, "p"));
    for (const cell of [...table.rows].flatMap((row) => [...row.cells])) losses.nestedTables += flattenCell(cell);
    losses.mergedCells += splitCells(table);
    // In Markdown the first row is the header, and no other cell is.
    for (const header of table.querySelectorAll("th")) renamed(header, "td");
  }
  // Word fills empty paragraphs and cells with a no-break space.
  for (const paragraph of page.querySelectorAll("p")) {
    if (!paragraph.textContent.trim() && !paragraph.querySelector("img")) paragraph.remove();
  }
  return [page.body.innerHTML, losses];
}

function pictureFile(bytes: Uint8Array<ArrayBuffer>, format: string, number: number): File {
  return new File([bytes], `image${number}.${format}`, { type: `image/${format}` });
}

/** The pictures in Word's RTF, in their order. Those in formats that browsers do not show are undefined. */
export function rtfPictures(rtf: string): (File | undefined)[] {
  // Word repeats each picture as a metafile for old programs, in a group named nonshppict.
  const groups = rtf.split(/(?<!\\nonshppict\s?)\{\\pict\b/).slice(1);
  return groups.map((group, index) => {
    const own = group.split("\\nonshppict")[0] ?? "";
    const format = /\\(png|jpeg)blip/.exec(own)?.[1];
    const start = own.search(/89504e47|ffd8ff[de]/i);
    if (!format || start < 0) return undefined;
    const hex = own.slice(start, own.indexOf("}", start)).replace(/\s/g, "");
    const bytes = new Uint8Array(hex.length >> 1).map((_, at) => Number.parseInt(hex.slice(2 * at, 2 * at + 2), 16));
    return pictureFile(bytes, format, index + 1);
  });
}

/**
 * The pictures whose content is on the clipboard. Word's HTML names temporary files, which a page cannot read, but
 * its RTF has their content. They are matched by their order, and so only if both have the same number.
 */
export function carriedPictures(page: Document, rtf: string): [HTMLImageElement, File][] {
  const pictures = [...page.querySelectorAll("img")];
  const local = pictures.filter((picture) => picture.getAttribute("src")?.startsWith("file:"));
  const embedded = local.length > 0 ? rtfPictures(rtf) : [];
  return pictures.flatMap((picture, index): [HTMLImageElement, File][] => {
    const data = /^data:image\/(png|jpeg|gif|webp);base64,([A-Za-z\d+/]+={0,2})$/;
    const [, format, base64] = data.exec(picture.getAttribute("src") ?? "") ?? [];
    if (format && base64 && base64.length % 4 === 0) {
      const bytes = Uint8Array.from(atob(base64), (character) => character.charCodeAt(0));
      return [[picture, pictureFile(bytes, format, index + 1)]];
    }
    const file = embedded.length === local.length ? embedded[local.indexOf(picture)] : undefined;
    return file ? [[picture, file]] : [];
  });
}
