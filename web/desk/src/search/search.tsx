// The search button in the header, and Ctrl+K on every page.

import "./search.css";

import { Button } from "antd";
import { type ReactElement, useCallback, useEffect, useState } from "react";

import { useText } from "../context";
import { SearchDialog } from "./dialog";

const SHORTCUT = /Mac|iPhone|iPad/.test(navigator.userAgent) ? "⌘K" : "Ctrl+K";

export default function Search(): ReactElement {
  const { t } = useText();
  const [isOpen, setOpen] = useState(false);
  const close = useCallback(() => setOpen(false), []);
  useEffect(() => {
    function pressed(event: KeyboardEvent): void {
      if (!(event.ctrlKey || event.metaKey) || event.altKey || event.shiftKey || event.code !== "KeyK") return;
      // An editor may have taken the keys for its own command.
      if (event.defaultPrevented) return;
      event.preventDefault();
      setOpen((was) => !was);
    }
    window.addEventListener("keydown", pressed);
    return () => window.removeEventListener("keydown", pressed);
  }, []);
  return (
    <>
      <Button
        className="search-button"
        aria-label={t("searchEverything")}
        aria-keyshortcuts="Control+K Meta+K"
        aria-haspopup="dialog"
        onClick={() => setOpen(true)}
      >
        <svg
          width={16}
          height={16}
          viewBox="0 0 24 24"
          fill="none"
          stroke="currentColor"
          strokeWidth={2}
          aria-hidden="true"
        >
          <path d="M11 18a7 7 0 1 0 0-14 7 7 0 0 0 0 14m5-2 5 5" />
        </svg>
        <span className="search-words">
          {t("searchShort")} <kbd className="soft small" data-shortcut={SHORTCUT} />
        </span>
      </Button>
      {isOpen && <SearchDialog close={close} />}
    </>
  );
}
