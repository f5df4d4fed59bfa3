// Shows how a call's customer was determined, and lets the user correct it.

import { Button } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import { useDesk, useText } from "../context";
import { Guarded, preloaded } from "../frame/guarded";
import { useNames } from "../names";
import { LINK_SOURCES } from "./links";

const Dialog = preloaded(() => import("./call-link-dialog"));

type Link = (customer: string | null) => Promise<void>;

/** Stores the customer of a call. */
export function useLinkCall(call: string, onLinked?: (known: Http.CallCustomer) => void): Link {
  const { api } = useDesk();
  return async (customer) => {
    const known = await api.call("PUT /calls/{id}/customer", { path: { id: call }, json: { customer } });
    onLinked?.(known);
  };
}

interface Props {
  number: string;
  known: Http.CallCustomer | undefined;
  link: Link;
}

export function CallLink({ number, known, link }: Props): ReactElement {
  const { t } = useText();
  const name = useNames();
  const [isOpen, setOpen] = useState(false);
  const current = known?.customer?.id;
  const source = known?.link && (current || known.link === "shared" ? LINK_SOURCES[known.link] : "linkNone");
  return (
    <div className="row" data-testid="call-link">
      {source && <span className="soft">{t(source, { name: name("person", known?.chosen_by) })}</span>}
      <Button size="small" onClick={() => setOpen(true)}>
        {t(current ? "linkCorrect" : "linkOpen")}
      </Button>
      {isOpen && (
        <Guarded>
          <Dialog number={number} current={current} link={link} close={() => setOpen(false)} />
        </Guarded>
      )}
    </div>
  );
}
