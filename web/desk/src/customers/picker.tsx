// Searches for customers, and lets the user choose one.

import "./customers.css";

import { Button, Input } from "antd";
import { type ReactElement, useState } from "react";

import { useText } from "../context";
import { Hint } from "../parts";
import { usePagedRead } from "../read";
import type { Key } from "../text";
import { More } from "./more";

interface Props {
  /** What is searched for at first. */
  initial: string;
  /** The id of a customer who is not offered. */
  except: string | undefined;
  words: Record<"search" | "choose" | "nobody", Key>;
  choose: (id: string) => void;
}

export function CustomerPicker({ initial, except, words, choose }: Props): ReactElement {
  const { t } = useText();
  const [q, setQ] = useState(initial);
  const found = usePagedRead("GET /customers", q ? { query: { q, limit: 8 } } : undefined);
  const others = found.items?.filter(({ id }) => id !== except);
  return (
    <div>
      <Input.Search
        autoFocus
        onFocus={({ target }) => target.select()}
        aria-label={t(words.search)}
        placeholder={t("customerSearch")}
        defaultValue={q}
        onSearch={(text) => setQ(text.trim())}
      />
      <ul className="customer-lines" style={{ marginBlock: 8 }}>
        {others?.map(({ id, name, account, contacts }) => (
          <li key={id}>
            <div>
              <b>{name}</b>
              <div className="soft">
                {[account, ...contacts.map(({ address }) => address)].filter(Boolean).join(" · ")}
              </div>
            </div>
            <Button aria-label={`${t(words.choose)} ${name}`} onClick={() => choose(id)}>
              {t(words.choose)}
            </Button>
          </li>
        ))}
      </ul>
      {others?.length === 0 && <Hint>{t(words.nobody, { text: q })}</Hint>}
      <More of={found} />
    </div>
  );
}
