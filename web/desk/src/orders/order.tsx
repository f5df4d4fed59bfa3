// One work order: its description and files, the actions, its details and its history.

import { Button, Spin } from "antd";
import { type ReactNode, useEffect, useRef } from "react";
import type { Http } from "tandem-client";

import { OrderFax } from "../fax/order";
import { useNames } from "../names";
import { Sheet, When } from "../parts";
import { useRead } from "../read";
import { Sale } from "../sales/sale";
import { Details } from "./details";
import { History } from "./history";
import { Attached, Lines, Marks, Wrong } from "./parts";
import { Replies } from "./replies";
import { Verbs } from "./verbs";
import { LETTERS, useWords } from "./words";

/** So many pictures are shown without a click. */
const PICTURES_MAX = 6;

interface Props {
  number: number;
  setup: Http.OrderSetup;
  /** Shows another order, or none. */
  show: (number?: number) => void;
  /** For a list beside it that does not follow changes by itself. */
  changed?: (() => void) | undefined;
}

export function Order({ number, setup, show, changed }: Props): ReactNode {
  const { t, say, content } = useWords();
  const name = useNames();
  const { answer: detail, error } = useRead("GET /orders/{order}", { path: { order: number } });
  const seen = useRef<number>(undefined);
  useEffect(() => {
    if (seen.current && seen.current !== detail?.order.version) changed?.();
    seen.current = detail?.order.version;
  });
  const close = (
    <Button type="text" className="order-close" aria-label={t("orderBack")} onClick={() => show()}>
      ✕
    </Button>
  );
  if (!detail)
    return (
      <Sheet title={number} extra={close}>
        {error ? <Wrong error={error} /> : <Spin />}
      </Sheet>
    );
  const { order, family, letters } = detail;
  const withFiles = [order, ...family.filter((other) => other.merged_into)];
  const files = [...new Map(withFiles.flatMap(({ files }) => files.map((file) => [file.hash, file]))).values()];
  const pictures = files.filter(({ name }) => /\.(png|jpe?g|gif|webp)$/i.test(name)).slice(0, PICTURES_MAX);
  return (
    <Sheet
      data-testid="order"
      title={`${number} · ${name.of(detail.type)}`}
      extra={
        <>
          <Marks order={order} />
          {close}
        </>
      }
    >
      <div className="order-detail">
        <div className="stack">
          {order.source === "sales" ? <Sale work={order} /> : <p className="order-text">{content(order.text)}</p>}
          {files.map((file) => (
            <Attached
              key={file.hash}
              route="GET /orders/{order}/files/{hash}"
              input={{ path: { order: number, hash: file.hash } }}
              name={file.name}
              atOnce={pictures.includes(file)}
            />
          ))}
        </div>
        <Details detail={detail} show={show} />
        <div className="stack">
          <div className="stack no-print">
            <Verbs detail={detail} setup={setup} show={show} />
            <OrderFax key={number} detail={detail} files={files} />
          </div>
          {family.length > 0 && (
            <div>
              <h3>{t("orderFamily")}</h3>
              <Lines orders={family} show={show} />
            </div>
          )}
          <Replies detail={detail} />
          <History detail={detail} setup={setup} />
          {letters.length > 0 && (
            <div className="small">
              <h3>{t("orderLetters")}</h3>
              {letters.map((letter, index) => (
                // biome-ignore lint/suspicious/noArrayIndexKey: deliveries have no id, and are only appended.
                <div key={index}>
                  <When at={letter.at} /> {letter.partner + t("colon") + say(LETTERS[letter.state])}{" "}
                  <span className="soft">{letter.detail}</span>
                </div>
              ))}
            </div>
          )}
        </div>
      </div>
    </Sheet>
  );
}
