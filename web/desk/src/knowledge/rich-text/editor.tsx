// An article's text as it will look. It is loaded when somebody edits, and reads and writes Markdown.

import { Editor } from "@tiptap/core";
import type { EditorProps } from "@tiptap/pm/view";
import { EditorContent } from "@tiptap/react";
import { Alert } from "antd";
import { type ReactNode, useEffect, useImperativeHandle, useRef, useState } from "react";

import { useText } from "../../context";
import type { Key } from "../../text";
import type { BodyProps } from "../body";
import { hashOf } from "../markdown";
import { extensions } from "./extensions";
import { fromMarkdown } from "./from-markdown";
import { carriedPictures, cleanPaste, type Losses, parseHtml } from "./paste";
import { markdownWriter } from "./to-markdown";
import { runAsStep, Toolbar } from "./toolbar";

const LOSSES: [keyof Losses, Key][] = [
  ["pictures", "knowLostPictures"],
  ["mergedCells", "knowLostMerges"],
  ["nestedTables", "knowLostTables"],
  ["styles", "knowLostStyles"],
];

function clipboardProps(props: { current: BodyProps }, report: (losses: Losses) => void): EditorProps {
  const isAttached = (src: string): boolean => {
    const hash = hashOf(src);
    return hash ? props.current.isAttached(hash) : src !== "";
  };
  function attach(event: Event, files: FileList): boolean {
    event.preventDefault();
    props.current.attach([...files]);
    return true;
  }
  return {
    transformPastedHTML(html) {
      const [cleaned, losses] = cleanPaste(html, isAttached);
      report(losses);
      return cleaned;
    },
    handleDOMEvents: {
      drop: (_, event) => Boolean(event.dataTransfer?.files[0] && attach(event, event.dataTransfer.files)),
      paste(view, event) {
        const data = event.clipboardData;
        if (!data) return false;
        // Word and Excel add a picture of the copied text, which nobody means to paste.
        if (data.files[0] && !data.getData("text/plain").trim()) return attach(event, data.files);
        const page = parseHtml(data.getData("text/html"));
        const pictures = carriedPictures(page, data.getData("text/rtf"));
        if (pictures.length === 0) return false;
        event.preventDefault();
        const uploads = pictures.map(async ([picture, file]) => {
          picture.dataset["src"] = `file:${(await props.current.upload(file)).hash}`;
          picture.alt ||= file.name;
        });
        // A picture whose upload fails is reported as lost.
        void Promise.allSettled(uploads).then(() => view.isDestroyed || view.pasteHTML(page.documentElement.outerHTML));
        return true;
      },
    },
  };
}

export default function RichText(props: BodyProps): ReactNode {
  const { t } = useText();
  const [editor, setEditor] = useState<Editor>();
  const [losses, setLosses] = useState<Losses>();
  const latest = useRef(props);
  latest.current = props;
  // A text that does not come from this editor, such as a colleague's newer version, starts the editor anew.
  const written = useRef(props.value);
  const [opened, setOpened] = useState({ text: props.value });
  useEffect(() => {
    if (props.value !== written.current) setOpened({ text: props.value });
  }, [props.value]);

  const label = t("knowText");
  useEffect(() => {
    const { value } = latest.current;
    const original = value === written.current ? value : opened.text;
    written.current = original;
    const write = markdownWriter(original);
    const created = new Editor({
      extensions: extensions((hash) => latest.current.files(hash)),
      content: fromMarkdown(original),
      editorProps: {
        attributes: { class: "know-text", role: "textbox", "aria-multiline": "true", "aria-label": label },
        ...clipboardProps(latest, setLosses),
      },
    });
    const unchanged = write(created.getJSON());
    created.on("update", () => {
      const markdown = write(created.getJSON());
      const text = markdown === unchanged ? original : markdown;
      if (text === written.current) return;
      written.current = text;
      latest.current.onChange(text);
    });
    setEditor(created);
    return () => created.destroy();
  }, [opened, label]);

  useImperativeHandle(props.ref, () => ({
    insert(markdown) {
      const blocks = fromMarkdown(markdown).content ?? [];
      const content = blocks.length === 1 && blocks[0]?.type === "paragraph" ? (blocks[0].content ?? []) : blocks;
      if (editor) runAsStep(editor, (chain) => chain.insertContent(content));
    },
  }));

  if (!editor) return null;
  const lost = LOSSES.flatMap(([kind, key]) => (losses?.[kind] ? t(key, { count: losses[kind] }) : []));
  return (
    <div className="know-rich">
      <Toolbar key={editor.instanceId} editor={editor} />
      {lost.length > 0 && (
        <Alert
          type="warning"
          data-testid="paste-losses"
          title={lost.map((line) => <div key={line}>{line}</div>)}
          closable={{ "aria-label": t("knowDismiss"), closeIcon: true, onClose: () => setLosses(undefined) }}
        />
      )}
      <EditorContent editor={editor} />
    </div>
  );
}
