// Builds the manual's website into dist/pages. Each file is compressed, as the program contains and sends it.

import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";

import decodePng from "@jsquash/png/decode.js";
import encodeWebp, { init as initWebp } from "@jsquash/webp/encode.js";

import { layout } from "./layout.js";
import { linkedFiles, markdown, sections } from "./markdown.js";
import { addressOf, inLanguage, PAGES, ROOT } from "./pages.js";

const OUT = "dist/pages";

/** @param {import("./types.js").Eleventy} eleventy */
export default function configure(eleventy) {
  eleventy.setLibrary("md", markdown);
  eleventy.addTemplate("_includes/page.11ty.js", ({ entry, content }) => layout(entry, content));
  for (const entry of PAGES.values()) {
    const { source, text } = entry;
    eleventy.addTemplate(source, text, { entry, source, layout: "page.11ty.js", permalink: addressOf(source) });
  }
  eleventy.addPassthroughCopy({
    "static/*.{css,js,svg}": ".",
    "node_modules/minisearch/dist/es/index.js": "minisearch.js",
  });
  eleventy.on("eleventy.before", () => rmSync(OUT, { recursive: true, force: true }));
  eleventy.on("eleventy.after", async () => {
    await copyLinkedFiles();
    writeFileSync(join(OUT, "search.json"), JSON.stringify(searchable()));
    compress();
  });
  // Pages have `{{…}}` in their examples, so no template language may read them.
  return { dir: { input: "static", output: OUT }, templateFormats: ["md", "11ty.js"], markdownTemplateEngine: false };
}

/** Screenshots become WebP, to keep the program small. */
async function copyLinkedFiles() {
  await initWebp({ wasmBinary: readFileSync("node_modules/@jsquash/webp/codec/enc/webp_enc_simd.wasm") });
  for (const source of linkedFiles) {
    let bytes = new Uint8Array(readFileSync(join(ROOT, source))).buffer;
    if (source.endsWith(".png")) bytes = await encodeWebp(await decodePng(bytes), { quality: 80, method: 2 });
    const file = join(OUT, addressOf(source));
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, new Uint8Array(bytes));
  }
}

/** The browser indexes the text itself, because it needs the text for excerpts anyway. @returns {import("./types.js").Passage[]} */
function searchable() {
  const pages = [...PAGES.values()].filter(({ source }) => !source.startsWith("docs/README."));
  return pages.flatMap(({ source, title, language }) =>
    (sections.get(source) ?? []).map(({ anchor, heading, text }, at) => ({
      id: addressOf(source) + (at > 0 ? `#${anchor}` : ""),
      title,
      heading,
      text,
      language,
      isTranslated: language === "en" && inLanguage(source, "zh") !== undefined,
      isReference: !source.startsWith("docs/") || source.startsWith("docs/reference/"),
    })),
  );
}

function compress() {
  for (const entry of readdirSync(OUT, { recursive: true, withFileTypes: true })) {
    if (!entry.isFile()) continue;
    const file = join(entry.parentPath, entry.name);
    writeFileSync(`${file}.gz`, gzipSync(readFileSync(file), { level: 9 }));
    rmSync(file);
  }
}
