// The buttons above the rich text.

import type { ChainedCommands, Editor } from "@tiptap/core";
import { closeHistory } from "@tiptap/pm/history";
import { useEditorState } from "@tiptap/react";
import { Button, Dropdown, Input } from "antd";
import { type KeyboardEvent, type ReactNode, useState } from "react";

import { useText } from "../../context";
import type { Key } from "../../text";
import { IS_LINK } from "../markdown";

type Command = (chain: ChainedCommands) => ChainedCommands;

const FORMATS: [Key, string, Command][] = [
  ["knowHeading", "heading", (chain) => chain.toggleHeading({ level: 2 })],
  ["knowBold", "bold", (chain) => chain.toggleBold()],
  ["knowItalic", "italic", (chain) => chain.toggleItalic()],
  ["knowList", "bulletList", (chain) => chain.toggleBulletList()],
  ["knowNumberedList", "orderedList", (chain) => chain.toggleOrderedList()],
  ["knowQuote", "blockquote", (chain) => chain.toggleBlockquote()],
];

const TABLE_COMMANDS: [Key, Command][] = [
  ["knowInsertTable", (chain) => chain.insertTable({ rows: 3, cols: 3 })],
  ["knowAddRow", (chain) => chain.addRowAfter()],
  ["knowAddColumn", (chain) => chain.addColumnAfter()],
  ["knowDeleteRow", (chain) => chain.deleteRow()],
  ["knowDeleteColumn", (chain) => chain.deleteColumn()],
  ["knowDeleteTable", (chain) => chain.deleteTable()],
];

/** Runs a command as an undo step of its own, however soon it follows or precedes typing. */
export function runAsStep(editor: Editor, command: Command): void {
  editor.view.dispatch(closeHistory(editor.state.tr));
  command(editor.chain()).scrollIntoView().run();
  editor.view.dispatch(closeHistory(editor.state.tr));
  editor.view.focus();
}

function LinkForm({ editor, close }: { editor: Editor; close: () => void }): ReactNode {
  const { t } = useText();
  const [typed, setTyped] = useState<string>(editor.getAttributes("link")["href"] ?? "");
  const [isInvalid, setInvalid] = useState(false);
  function apply(): void {
    const text = typed.trim();
    const href = /^[\w-]+(\.[\w-]+)+(\/|$)/.test(text) ? `https://${text}` : text;
    setInvalid(href !== "" && !IS_LINK.test(href));
    if (href !== "" && !IS_LINK.test(href)) return;
    runAsStep(editor, (chain) => {
      if (!href) return chain.extendMarkRange("link").unsetLink();
      if (!editor.state.selection.empty || editor.isActive("link"))
        return chain.extendMarkRange("link").setLink({ href });
      return chain.insertContent({ type: "text", text, marks: [{ type: "link", attrs: { href } }] });
    });
    close();
  }
  return (
    <div className="row know-link">
      <Input
        autoFocus
        aria-label={t("knowLinkAddress")}
        placeholder="https://"
        value={typed}
        onChange={(event) => setTyped(event.target.value)}
        onPressEnter={(event) => {
          event.preventDefault();
          apply();
        }}
      />
      <Button onClick={apply}>{t("knowLinkApply")}</Button>
      <Button onClick={close}>{t("cancel")}</Button>
      {isInvalid && <span role="alert">{t("knowLinkInvalid")}</span>}
    </div>
  );
}

export function Toolbar({ editor }: { editor: Editor }): ReactNode {
  const { t } = useText();
  const [isLinking, setLinking] = useState(false);
  const state = useEditorState({
    editor,
    selector: () => ({
      canUndo: editor.can().undo(),
      canRedo: editor.can().redo(),
      active: [...FORMATS.map(([, name]) => name), "link", "table"].filter((name) => editor.isActive(name)),
    }),
  });
  const isInTable = state.active.includes("table");
  const button = (label: Key, onClick: () => void, disabled: boolean, name?: string): ReactNode => (
    <Button
      key={label}
      size="small"
      type="text"
      disabled={disabled}
      aria-pressed={name === undefined ? undefined : state.active.includes(name)}
      // The text keeps the focus and its selection.
      onMouseDown={(event) => event.preventDefault()}
      onClick={onClick}
    >
      {t(label)}
    </Button>
  );
  const tableItems = TABLE_COMMANDS.map(([key, command]) => ({
    key,
    label: t(key),
    disabled: isInTable === (key === "knowInsertTable"),
    onClick: () => runAsStep(editor, command),
  }));
  // With the focus in a menu, the browser would undo in whichever field was typed in last.
  function undoFromMenu(event: KeyboardEvent): void {
    if (!(event.ctrlKey || event.metaKey) || event.key !== "z" || event.target instanceof HTMLInputElement) return;
    event.preventDefault();
    editor.chain().focus().undo().run();
  }
  return (
    <div className="know-toolbar" role="toolbar" onKeyDown={undoFromMenu}>
      {button("undo", () => editor.chain().focus().undo().run(), !state.canUndo)}
      {button("redoStep", () => editor.chain().focus().redo().run(), !state.canRedo)}
      {FORMATS.map(([label, name, command]) =>
        button(label, () => runAsStep(editor, command), isInTable && name in editor.schema.nodes, name),
      )}
      {button("knowLink", () => setLinking(!isLinking), false, "link")}
      <Dropdown trigger={["click"]} autoFocus menu={{ items: tableItems }}>
        <Button size="small" type="text" aria-haspopup="menu">
          {t("knowTable")}
        </Button>
      </Dropdown>
      {isLinking && <LinkForm editor={editor} close={() => setLinking(false)} />}
    </div>
  );
}
