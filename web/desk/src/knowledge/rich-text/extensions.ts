// What the editor can hold: exactly what the reader shows.

import { type AnyExtension, type Extensions, Node } from "@tiptap/core";
import { Table, TableCell, TableHeader, TableRow } from "@tiptap/extension-table";
import { StarterKit } from "@tiptap/starter-kit";

import { type Files, hashOf, IS_LINK } from "../markdown";

/** Its address never becomes a `src`: attachments need the user's token, and other sites are never asked. */
function picture(files: Files): Node {
  return Node.create({
    name: "picture",
    group: "inline",
    inline: true,
    draggable: true,
    addAttributes: () => ({ src: { parseHTML: (element) => element.dataset["src"] }, alt: { default: "" } }),
    parseHTML: () => [{ tag: "img[data-src]" }],
    renderHTML: ({ node }) => ["img", { "data-src": node.attrs["src"], alt: node.attrs["alt"] }],
    addNodeView: () => (view) => {
      const { src, alt } = view.node.attrs;
      const dom = Object.assign(document.createElement("span"), { textContent: `[${alt || src}]` });
      const hash = hashOf(src);
      // Like the reader, it shows the picture's name until the picture is there, or if it cannot be loaded.
      const loaded = hash ? files(hash).then(URL.createObjectURL, () => undefined) : undefined;
      void loaded?.then((url) => url && dom.replaceChildren(Object.assign(new Image(), { src: url, alt })));
      return { dom, destroy: () => void loaded?.then((url) => url && URL.revokeObjectURL(url)) };
    },
  });
}

function adapted(extension: AnyExtension): AnyExtension {
  // Code can be bold or a link.
  if (extension.name === "code") return extension.extend({ excludes: "" });
  if (extension.name !== "hardBreak" || !(extension instanceof Node)) return extension;
  // Ctrl+Enter saves the form.
  return extension.extend({
    addKeyboardShortcuts() {
      return { "Shift-Enter": () => this.editor.commands.setHardBreak() };
    },
  });
}

export function extensions(files: Files): Extensions {
  const basics = StarterKit.extend({
    addExtensions() {
      return (this.parent?.() ?? []).map(adapted);
    },
  });
  return [
    basics.configure({
      underline: false,
      link: { openOnClick: false, defaultProtocol: "https", isAllowedUri: (url) => IS_LINK.test(url) },
    }),
    Table.configure({ renderWrapper: true }),
    TableRow,
    // A cell of a Markdown table holds only lines of text.
    TableHeader.extend({ content: "paragraph+" }),
    TableCell.extend({ content: "paragraph+" }),
    picture(files),
  ];
}
