// Unsaved forms of earlier callers, each with a button that opens it again.

import { Button } from "antd";
import type { ReactNode } from "react";

import { useText } from "../context";

export interface Draft {
  key: string;
  title: string;
  open: () => void;
}

export function DraftList({ drafts }: { drafts: Draft[] }): ReactNode {
  const { t } = useText();
  if (drafts.length === 0) return null;
  return (
    <ul className="desk-lines" aria-label={t("unsavedDrafts")}>
      {drafts.map(({ key, title, open }) => (
        <li key={key} className="desk-line">
          <span>{title}</span>
          <Button size="small" aria-label={`${t("openDraft")}${t("colon")}${title}`} onClick={open}>
            {t("openDraft")}
          </Button>
        </li>
      ))}
    </ul>
  );
}
