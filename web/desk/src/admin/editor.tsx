// A TOML text with its mistakes marked.

import { HighlightStyle, StreamLanguage, syntaxHighlighting } from "@codemirror/language";
import { toml } from "@codemirror/legacy-modes/mode/toml";
import { lintGutter, setDiagnostics } from "@codemirror/lint";
import { EditorState } from "@codemirror/state";
import { tags } from "@lezer/highlight";
import { basicSetup, EditorView } from "codemirror";
import { useEffect, useRef } from "react";

import type { Fault } from "./types";

/** In the colours of the pages, which are readable in the light and in the dark. */
const COLOURS = HighlightStyle.define([
  { tag: tags.comment, color: "var(--soft)" }, { tag: tags.string, color: "var(--free)" }, { tag: tags.atom, color: "var(--rings)" },
  { tag: tags.number, color: "var(--rings)" }, { tag: tags.bool, color: "var(--rings)" }, { tag: tags.propertyName, color: "var(--ink)" },
]);

/** After so long without a key the node is asked. */
const ASK_AFTER_MS = 500;

export function Editor({ text, faults, write, label }: { text: string; faults: Fault[]; write: (text: string) => void; label: string }) {
  const place = useRef<HTMLDivElement>(null);
  const view = useRef<EditorView>(undefined);
  const tell = useRef(write);
  tell.current = write;

  useEffect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined;
    const say = () => {
      timer = undefined;
      tell.current(view.current!.state.doc.toString());
    };
    const told = EditorView.updateListener.of((update) => {
      // What came from outside needs no answer.
      if (!update.docChanged || update.transactions.every((of) => !of.isUserEvent("input") && !of.isUserEvent("delete") && !of.isUserEvent("undo") && !of.isUserEvent("redo") && !of.isUserEvent("move"))) return;
      clearTimeout(timer);
      timer = setTimeout(say, ASK_AFTER_MS);
    });
    const extensions = [
      basicSetup, StreamLanguage.define(toml), syntaxHighlighting(COLOURS), lintGutter(), told, EditorView.contentAttributes.of({ tabindex: "0", "aria-label": label }),
      EditorView.theme({ "&": { height: "64vh", fontSize: "13px", background: "var(--sheet)", color: "var(--ink)" }, ".cm-gutters": { background: "var(--sunk)", color: "var(--soft)", border: "0" }, ".cm-content": { caretColor: "var(--ink)" }, ".cm-activeLine, .cm-activeLineGutter": { background: "var(--wash)" }, ".cm-scroller": { overflow: "auto" } }),
    ];
    view.current = new EditorView({ parent: place.current!, state: EditorState.create({ doc: text, extensions }) });
    return () => {
      // Whoever goes elsewhere at once has written it all the same.
      if (timer) say();
      clearTimeout(timer);
      view.current?.destroy();
    };
    // The text is taken over below.
  }, [label]);

  useEffect(() => {
    const editor = view.current;
    if (!editor) return;
    if (!editor.hasFocus && editor.state.doc.toString() !== text) {
      editor.dispatch({ changes: { from: 0, to: editor.state.doc.length, insert: text } });
    }
    const { doc } = editor.state;
    const marks = faults.map(({ line, column, message }) => {
      const at = doc.line(Math.min(Math.max(line ?? 1, 1), doc.lines));
      const from = Math.min(at.from + (column ?? 1) - 1, at.to);
      return { from, to: at.to, severity: "error" as const, message };
    });
    editor.dispatch(setDiagnostics(editor.state, marks));
  }, [text, faults]);

  return <div ref={place} style={{ border: "1px solid var(--line)" }} />;
}
