// Who it is: the customer, what the menu learned, and the latest calls with their notes.

import { Button } from "antd";
import { lazy, Suspense, useState } from "react";
import type { CustomerView, KnownCaller } from "tandem-client";

import { useDesk, useFloor, useText } from "../context";
import { useShown } from "../desk";
import type { Customer as Edited } from "../customers/form";
import { customerOf, resultOf, type Call } from "../floor";
import { nameIn } from "../house";
import { Hint, Mark, Sheet, When } from "../parts";
import { keyOf } from "../text";
import { Callable } from "./callable";

const CustomerForm = lazy(() => import("../customers/form"));

/** Variables of flows that say what the page says elsewhere. */
const OF_EVERY_CALL = ["caller_number", "caller_name", "called_number", "queue", "agent", "queue_position", "queue_wait_minutes", "handover_note", "handover_by"];

export function Customer({ call, known, learn }: { call: Call; known: KnownCaller | undefined; learn: (known: KnownCaller) => void }) {
  const desk = useDesk();
  const floor = useFloor();
  const { t } = useText();
  const house = useShown(desk.directory.house);
  const [edited, setEdited] = useState<Edited>();
  const { number, name } = customerOf(call);
  const customer = known?.customer ?? undefined;
  const is = (customer: CustomerView) => learn({ history: [], ...known, candidates: [], customer });
  const facts = Object.entries({ ...customer?.fields, ...call.variables }).filter(([key, value]) => value && !OF_EVERY_CALL.includes(key));
  return (
    <Sheet
      title={customer?.name ?? t("customer")} data-testid="customer"
      extra={<>
        {customer?.class && <Mark tone="held">{customer.class}</Mark>}
        <Button size="small" onClick={() => setEdited(customer ?? { ...(name ? { name } : {}), contacts: [{ channel: "phone", address: number }] })}>{t(customer ? "change" : "add")}</Button>
      </>}
    >
      {!customer && known?.candidates?.length ? (
        <div className="row">
          <span className="soft">{t("whoIsIt")}</span>
          {known.candidates.map((one) => <Button key={one.id} size="small" onClick={() => is(one)}>{one.name}</Button>)}
        </div>
      ) : null}
      <dl className="desk-facts">
        {(customer?.contacts ?? [{ channel: "phone", address: number }]).map(({ channel, address }) => (
          <div key={address} style={{ display: "contents" }}><dt>{t(channel === "phone" ? "number" : "contact")}</dt><dd>{channel === "phone" ? <Callable number={address} name={customer?.name} /> : address}</dd></div>
        ))}
        {facts.map(([key, value]) => <div key={key} style={{ display: "contents" }}><dt>{key}</dt><dd>{value}</dd></div>)}
      </dl>
      {customer?.note && <p className="note-of">{customer.note}</p>}
      <h3>{t("history")}</h3>
      {known?.history.length ? (
        <ul className="desk-lines">
          {known.history.map((past) => (
            <li key={past.call}>
              <div className="desk-line">
                <span><When at={past.arrived} /> <span className="soft">{past.agent && nameIn(house, past.agent)}</span></span>
                <span>{resultOf(floor, past) ?? t(keyOf("o", past.outcome))}</span>
              </div>
              {past.note && <p className="desk-said">{past.note}</p>}
            </li>
          ))}
        </ul>
      ) : (
        <Hint>{t("firstCall")}</Hint>
      )}
      {edited && (
        <Suspense>
          <CustomerForm
            customer={edited} close={(saved) => {
              if (saved) is(saved);
              setEdited(undefined);
            }}
          />
        </Suspense>
      )}
    </Sheet>
  );
}
