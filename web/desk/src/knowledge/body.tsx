// An article's text in the form: as rich text, or as Markdown beside a preview.

import { Input, Segmented, Spin } from "antd";
import type { TextAreaRef } from "antd/es/input/TextArea";
import {
  lazy,
  type ReactNode,
  type Ref,
  Suspense,
  useDeferredValue,
  useImperativeHandle,
  useRef,
  useState,
} from "react";
import type { Http } from "tandem-client";

import { useText } from "../context";
import { type Files, Markdown, tokensOf } from "./markdown";

const RichText = lazy(() => import("./rich-text/editor"));

export interface BodyHandle {
  /** Inserts Markdown at the cursor. */
  insert: (markdown: string) => void;
}

export interface BodyProps {
  ref: Ref<BodyHandle>;
  value: string;
  onChange: (markdown: string) => void;
  files: Files;
  isAttached: (hash: string) => boolean;
  /** Adds a file to the article. */
  upload: (file: File) => Promise<Http.StoredFile>;
  /** Uploads files and inserts the pictures among them. */
  attach: (files: File[]) => void;
}

function Source({ ref, value, onChange, files, attach }: BodyProps): ReactNode {
  const { t } = useText();
  const box = useRef<TextAreaRef>(null);
  const preview = useDeferredValue(value);
  useImperativeHandle(ref, () => ({
    insert(markdown) {
      const area = box.current?.resizableTextArea?.textArea;
      if (!area) return;
      area.setRangeText(markdown, area.selectionStart, area.selectionEnd, "end");
      area.focus();
      onChange(area.value);
    },
  }));
  return (
    <div className="know-editor">
      <Input.TextArea
        ref={box}
        aria-label={t("knowBody")}
        value={value}
        onChange={(event) => onChange(event.target.value)}
        onPaste={(event) => {
          if (!event.clipboardData.files[0] || event.clipboardData.getData("text")) return;
          event.preventDefault();
          attach([...event.clipboardData.files]);
        }}
      />
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls, and must do so by keyboard. */}
      <section className="know-preview" aria-label={t("preview")} tabIndex={0}>
        <Markdown text={preview} files={files} />
      </section>
    </div>
  );
}

/** Markdown that is nested deeper than the stack can be edited only as source. */
function isParsable(markdown: string): boolean {
  try {
    tokensOf(markdown);
    return true;
  } catch {
    return false;
  }
}

export function BodyField(props: BodyProps): ReactNode {
  const { t } = useText();
  const [isRich, setRich] = useState(() => isParsable(props.value));
  const modes = [
    { value: true, label: t("knowRichText") },
    { value: false, label: t("knowMarkdown") },
  ];
  return (
    <div className="know-body">
      <div className="row">
        <span className="soft small">{t("knowText")}</span>
        <Segmented
          size="small"
          aria-label={t("knowEditorMode")}
          value={isRich}
          options={modes}
          onChange={(to) => setRich(to && isParsable(props.value))}
        />
      </div>
      <Suspense fallback={<Spin />}>{isRich ? <RichText {...props} /> : <Source {...props} />}</Suspense>
    </div>
  );
}
