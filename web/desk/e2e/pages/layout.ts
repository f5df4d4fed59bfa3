// Measures a rendered page. These functions run in the browser: `scriptFor` has their source, so they import nothing.

export interface Finding {
  kind:
    | "narrow field"
    | "clipped text"
    | "overlapping text"
    | "sideways scroll"
    | "broken figure"
    | "raw error"
    | "raw id"
    | "English label"
    | "early error"
    | "exception"
    | "axe";
  element: string;
  detail: string;
}

export interface Scope {
  /** The selector of the part to check. The default is the topmost dialog, or else the whole page. */
  within?: string | undefined;
  /** Text that looks like a raw error, an id or a label and is meant, such as the `{name}` of a template. */
  allowed?: string[] | undefined;
}

export interface Vocabulary {
  /** Of things that have names. */
  ids: string[];
  /** Texts that the page has in its own language. */
  english: string[];
  /** Those of `english` that the configuration translates. Any other is fine where it is the centre's own data. */
  translated?: string[];
  /** They may contain an id or a label. */
  names: string[];
}

declare const WORDS: { ids: Set<string>; english: Set<string>; names: string[] };

const RULES = {
  /** Fonts differ between machines, and layout rounds. */
  tolerancePx: 2,
  /** The share of a placeholder or a value that must fit its field. */
  fittingShare: 0.9,
  /** How many characters a field must show. The first pattern that matches its type, name or label decides. */
  purposes: [
    ["\\b(spinbutton|type=number|type=time|mode=numeric|mode=decimal)\\b", 2],
    ["\\b(type=email|type=url|mode=email|mode=url)\\b|e-?mail address|邮箱", 16],
    ["\\b(type=tel|mode=tel)\\b|phone number|电话号码|手机号", 11],
    ["", 5],
  ] as [string, number][],
  /** A longer value may scroll in its field or end in an ellipsis. */
  valueCharacters: 12,
  /** What floats above the page on purpose. */
  layers: "[role=dialog], [role=menu], [role=tooltip], .ant-popover, .ant-dropdown, .ant-select-dropdown",
  /** What scrolls by script, not by `overflow`. */
  panned: ".react-flow",
  /** What its text must stay inside. */
  boxes: "button, .ant-btn, td, th, .sheet, .ant-tag",
  code: "code, pre, .cm-editor",
  /** What is meant as it is written: a login to type, a number to dial, or the name of a language. */
  verbatim: "[translate=no], kbd",
  /** What stands between the names and labels in one text. */
  separators: "[^ -~’]+|[,:;] | [/|-] |[()]|:$",
  figure: String.raw`^\s*[+-]?\d[\d.,:]*(\s%)?\s*$`,
  errors:
    "[aria-invalid=true], .ant-form-item-explain-error, .ant-alert-error, .ant-message-error, " +
    "[class*=-status-error]:not(.ant-badge *), main [role=alert]:not(.ant-alert), [role=dialog] [role=alert]:not(.ant-alert)",
  raw: String.raw`[{[]\s*"[^"]*"\s*:|\b(?:undefined|NaN|null|Invalid Date)\b|\[object \w+\]|\{[A-Za-z_]\w*\}|\b[A-Z]\w+Error:|at line \d+ column \d+`,
};

interface Box {
  left: number;
  top: number;
  right: number;
  bottom: number;
}

/** The visible part of one line of a text node, or of a button's icon. */
interface Line extends Box {
  node: Node;
  layer: Element | null;
}

function describe(element: Element): string {
  const name = (one: Element): string => {
    const id = one.getAttribute("data-testid");
    const style = [...one.classList].find((word) => !word.startsWith("css-"));
    return one.localName + (id ? `[data-testid=${id}]` : style ? `.${style}` : "");
  };
  const near = element.parentElement?.closest("[data-testid], [class]");
  const words = (labelOf(element) || element.textContent || "").trim().slice(0, 50);
  return `${near ? `${name(near)} ` : ""}${name(element)} "${words}"`;
}

function labelOf(element: Element): string {
  const field = element.matches(".ant-select") ? (element.querySelector("input") ?? element) : element;
  const label = (field as HTMLInputElement).labels?.[0]?.textContent;
  return field.getAttribute("aria-label") ?? label ?? field.getAttribute("placeholder") ?? "";
}

function isShown(element: Element): boolean {
  return element.checkVisibility({ opacityProperty: true, visibilityProperty: true });
}

function rootOf({ within }: Scope): Element {
  if (!within) return [...document.querySelectorAll("[role=dialog]")].filter(isShown).at(-1) ?? document.body;
  const root = document.querySelector(within);
  if (!root) throw new Error(`nothing matches ${within}`);
  return root;
}

function textsOf(root: Element): Text[] {
  const walker = document.createTreeWalker(root, NodeFilter.SHOW_TEXT);
  const texts: Text[] = [];
  while (walker.nextNode()) {
    const node = walker.currentNode as Text;
    if (node.data.trim() && isShown(node.parentElement!) && !node.parentElement!.closest("textarea")) texts.push(node);
  }
  return texts;
}

/** The element and those ancestors that can clip it. A positioned element escapes the others. */
function clippersOf(element: Element): [Element, CSSStyleDeclaration][] {
  const found: [Element, CSSStyleDeclaration][] = [];
  let position = "static";
  for (let at: Element | null = element; at && at !== document.body; at = at.parentElement) {
    const style = getComputedStyle(at);
    const escapes = position === "fixed" || (position === "absolute" && style.position === "static");
    if (escapes && style.transform === "none") continue;
    position = style.position;
    if (style.overflow !== "visible" && style.display !== "inline") found.push([at, style]);
  }
  return found;
}

/** The part of a line that can be seen, and what cuts it where the rest cannot be reached. */
function visiblePart(line: Box, element: Element): { box: Box; cutBy?: Element | undefined } {
  const box = { ...line };
  let cutBy: Element | undefined;
  for (const [clipper, style] of clippersOf(element)) {
    const edge = clipper.getBoundingClientRect();
    const isForScreenReaders = edge.width <= 1 || edge.height <= 1;
    // A flex or grid container draws no ellipsis, and one alone says nothing.
    const hasEllipsis =
      style.textOverflow === "ellipsis" &&
      !/flex|grid/.test(style.display) &&
      edge.width >= 2 * parseFloat(style.fontSize);
    const isMeant = isForScreenReaders || style.webkitLineClamp !== "none" || clipper.matches(RULES.panned);
    for (const [overflow, from, to, isExcused] of [
      [style.overflowX, "left", "right", isMeant || hasEllipsis],
      [style.overflowY, "top", "bottom", isMeant],
    ] as const) {
      if (overflow === "visible") continue;
      const isCut = Math.max(edge[from] - box[from], box[to] - edge[to]) > RULES.tolerancePx;
      if (isCut && !isExcused && /hidden|clip/.test(overflow)) cutBy ??= clipper;
      box[from] = Math.max(box[from], edge[from]);
      box[to] = Math.min(box[to], edge[to]);
    }
    if (box.right - box.left <= 1 || box.bottom - box.top <= 1) break;
  }
  return { box, cutBy };
}

function layerOf(element: Element): Element | null {
  for (let at: Element | null = element; at; at = at.parentElement) {
    if (at.matches(RULES.layers) || /fixed|sticky/.test(getComputedStyle(at).position)) return at;
  }
  return null;
}

/** The lines of a text, each as high as its letters: a font's own box is higher, and differs between machines. */
function linesOf(node: Text): Box[] {
  const range = document.createRange();
  range.setStart(node, node.data.length - node.data.trimStart().length);
  range.setEnd(node, node.data.trimEnd().length);
  const size = parseFloat(getComputedStyle(node.parentElement!).fontSize);
  // Preserved spaces hang over the end of a line as boxes of their own.
  const lines = [...range.getClientRects()].filter(({ width }) => width > size * 0.4);
  return lines.map(({ left, right, top, bottom, height }) => {
    const margin = Math.max(0, height - size * 0.8) / 2;
    return { left, right, top: top + margin, bottom: bottom - margin };
  });
}

function textFindings(root: Element, texts: Text[]): Finding[] {
  const findings: Finding[] = [];
  const lines: Line[] = [];
  const screen = { left: 0, right: document.documentElement.clientWidth };
  for (const node of texts) {
    const element = node.parentElement!;
    const [layer, container] = [layerOf(element), element.closest(RULES.boxes)];
    const clipped = (detail: string) => findings.push({ kind: "clipped text", element: describe(element), detail });
    for (const line of linesOf(node)) {
      const { box, cutBy } = visiblePart(line, element);
      if (cutBy) clipped(`cut off by ${describe(cutBy)}`);
      if (box.right - box.left <= 1 || box.bottom - box.top <= 1) continue;
      const leaves = ({ left, right }: typeof screen) =>
        Math.max(left - box.left, box.right - right) > RULES.tolerancePx;
      if (leaves(screen)) clipped("runs off the screen");
      else if (container && layerOf(container) === layer && leaves(container.getBoundingClientRect())) {
        clipped(`runs out of ${describe(container)}`);
      }
      lines.push({ ...box, node, layer });
    }
  }
  for (const icon of [...root.querySelectorAll("button svg")].filter(isShown)) {
    const { box } = visiblePart(icon.getBoundingClientRect().toJSON(), icon);
    if (box.bottom > box.top) lines.push({ ...box, node: icon, layer: layerOf(icon) });
  }
  return [...findings, ...overlaps(lines)];
}

function overlaps(lines: Line[]): Finding[] {
  const findings: Finding[] = [];
  lines.sort((a, b) => a.top - b.top);
  for (const [index, one] of lines.entries()) {
    for (let next = index + 1; next < lines.length && lines[next]!.top < one.bottom - RULES.tolerancePx; next++) {
      const other = lines[next]!;
      const shared = Math.min(one.right, other.right) - Math.max(one.left, other.left);
      if (shared <= RULES.tolerancePx || one.node === other.node || one.layer !== other.layer) continue;
      const detail = `overlaps ${describe(other.node.parentElement!)}`;
      findings.push({ kind: "overlapping text", element: describe(one.node.parentElement!), detail });
    }
  }
  return findings;
}

function fieldFindings(root: Element): Finding[] {
  const pen = document.createElement("canvas").getContext("2d")!;
  const typed = "input:not([type=checkbox], [type=radio], [type=file], [type=range], [type=color], .ant-select *)";
  const fields = [...root.querySelectorAll<HTMLElement>(`${typed}, textarea, select, .ant-select`)];
  return fields.flatMap((field): Finding[] => {
    if (!isShown(field) || field.closest("[aria-hidden=true]")) return [];
    const inner = field.querySelector(".ant-select-content") ?? field;
    const style = getComputedStyle(inner);
    pen.font = `${style.fontWeight} ${style.fontSize} ${style.fontFamily}`;
    const room = inner.clientWidth - parseFloat(style.paddingLeft) - parseFloat(style.paddingRight);
    const missing = textsToFit(field).find((text) => pen.measureText(text).width * RULES.fittingShare > room);
    if (missing === undefined) return [];
    return [
      { kind: "narrow field", element: describe(field), detail: `${Math.round(room)} px do not hold "${missing}"` },
    ];
  });
}

/** What a field must have room for: a typical entry, and what it shows now. */
function textsToFit(field: HTMLElement): string[] {
  if (field.matches(".ant-select-multiple")) return ["00000"];
  if (field.matches("select, .ant-select")) {
    const shown = (field instanceof HTMLSelectElement ? field.selectedOptions[0] : field)?.textContent ?? "";
    return ["00", shown.slice(0, RULES.valueCharacters)];
  }
  const { type, inputMode, role, value, placeholder } = field as HTMLInputElement;
  const purpose = `type=${type} mode=${inputMode} ${role} ${labelOf(field)}`;
  const [, characters] = RULES.purposes.find(([pattern]) => new RegExp(pattern, "i").test(purpose))!;
  const hint = type === "textarea" ? "" : placeholder;
  return ["0".repeat(characters), value ? value.slice(0, RULES.valueCharacters) : hint];
}

function rawFindings(root: Element, texts: Text[], allowed: string[]): Finding[] {
  const said = texts.map((node): [Element, string] => [node.parentElement!, node.data]);
  for (const name of ["aria-label", "title", "placeholder", "alt"]) {
    for (const element of root.querySelectorAll(`[${name}]`)) said.push([element, element.getAttribute(name)!]);
  }
  for (const input of root.querySelectorAll("input")) if (input.type === "text") said.push([input, input.value]);
  const pattern = new RegExp(RULES.raw, "g");
  return said.flatMap(([element, text]): Finding[] => {
    const raw = text.match(pattern)?.find((match) => !allowed.includes(match));
    if (!raw || element.closest(RULES.code) || !isShown(element)) return [];
    return [{ kind: "raw error", element: describe(element), detail: `shows ${raw}` }];
  });
}

function wordFindings(texts: Text[], allowed: string[]): Finding[] {
  const separators = new RegExp(RULES.separators);
  return texts.flatMap(({ data, parentElement: element }): Finding[] => {
    if (element!.closest(`${RULES.code}, ${RULES.verbatim}`)) return [];
    const rest = WORDS.names.reduce((text, name) => text.replaceAll(name, "_"), data);
    const parts = [data, ...rest.split(separators)].map((part) => part.trim());
    // Nobody writes `call-back` or `team-1` in a sentence.
    const codes = rest.match(/(?<![^\s])[a-z]+[-_][\w-]+(?![^\s,.])/g) ?? [];
    const found = (kind: Finding["kind"], among: string[], wrong: Set<string>): Finding[] => {
      const text = among.find((part) => wrong.has(part) && !allowed.includes(part));
      return text ? [{ kind, element: describe(element!), detail: `shows ${text}` }] : [];
    };
    return [...found("raw id", [...parts, ...codes], WORDS.ids), ...found("English label", parts, WORDS.english)];
  });
}

function figureFindings(texts: Text[]): Finding[] {
  const figure = new RegExp(RULES.figure);
  return texts
    .filter((node) => figure.test(node.data) && new Set(linesOf(node).map(({ top }) => top)).size > 1)
    .map((node) => ({ kind: "broken figure", element: describe(node.parentElement!), detail: "takes several lines" }));
}

function errorFindings(root: Element): Finding[] {
  const shown = [...root.querySelectorAll(RULES.errors)].filter(isShown);
  return shown
    .filter((element) => !element.matches("[role=alert]") || element.textContent?.trim())
    .map((element) => ({
      kind: "early error",
      element: describe(element),
      detail: "is shown before anything is typed",
    }));
}

function scrollFindings(root: Element): Finding[] {
  const scrollers = [document.documentElement, ...root.querySelectorAll("main, .ant-drawer-body, .ant-modal-body")];
  return scrollers.flatMap((scroller): Finding[] => {
    const isPage = scroller === document.documentElement;
    if (!isPage && getComputedStyle(scroller).overflowX === "visible") return [];
    if (scroller.scrollWidth - scroller.clientWidth <= RULES.tolerancePx) return [];
    const edge = scroller.getBoundingClientRect().left + scroller.clientWidth + RULES.tolerancePx;
    const culprit = [...scroller.querySelectorAll("*")].find(
      (one) =>
        one.getBoundingClientRect().right > edge &&
        clippersOf(one).every(([clipper]) => clipper === one || clipper.contains(scroller)),
    );
    const detail = `${scroller.scrollWidth} px in ${scroller.clientWidth} px`;
    return [{ kind: "sideways scroll", element: describe(culprit ?? scroller), detail }];
  });
}

function measure(scope: Scope): Finding[] {
  const root = rootOf(scope);
  const texts = textsOf(root);
  return [
    ...scrollFindings(root),
    ...fieldFindings(root),
    ...textFindings(root, texts),
    ...rawFindings(root, texts, scope.allowed ?? []),
    ...wordFindings(texts, scope.allowed ?? []),
    ...figureFindings(texts),
    ...errorFindings(root),
  ];
}

/** Why the button cannot be clicked as the page stands, if it cannot. */
function obstacle(button: Element): string | undefined {
  const { left, top, right, bottom } = button.getBoundingClientRect();
  if (left < 0 || top < 0 || right > innerWidth || bottom > innerHeight) return "is off the screen";
  const hit = document.elementFromPoint((left + right) / 2, (top + bottom) / 2);
  return button.contains(hit) ? undefined : `is covered by ${hit ? describe(hit) : "nothing"}`;
}

/** What the script leaves in `window.layout`. */
export interface Layout {
  measure: typeof measure;
  obstacle: typeof obstacle;
  rootOf: typeof rootOf;
}

const FUNCTIONS = [
  [describe, labelOf, isShown, rootOf, textsOf, clippersOf, visiblePart, layerOf, linesOf, overlaps, textsToFit],
  [textFindings, fieldFindings, rawFindings, wordFindings, figureFindings, errorFindings, scrollFindings],
  [measure, obstacle],
].flat();

export const scriptFor = ({ ids, english, names }: Vocabulary): string => `{
  const RULES = ${JSON.stringify(RULES)};
  const WORDS = {
    ids: new Set(${JSON.stringify(ids)}),
    english: new Set(${JSON.stringify(english)}),
    names: ${JSON.stringify(names)},
  };
  ${FUNCTIONS.join("\n")}
  window.layout = { measure, obstacle, rootOf };
}`;
