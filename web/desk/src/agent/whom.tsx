// Whom to call, consult or transfer to: a box that takes names and numbers, and says who is free.

import { AutoComplete } from "antd";
import { useEffect, useState, type ReactNode } from "react";

import { partyOf } from "../calls/outcome";
import { useSearch } from "../colleagues";
import { useDesk, useText } from "../context";
import { asCustomer } from "../dial-string";
import { useForm } from "../form";
import { isTelephoneNumber, meant } from "../house";
import { Mark, STATES } from "../parts";
import { useRead } from "../read";
import { keyOf } from "../text";
import "./agent.css";

/** Nobody reads more of them. */
const OFFERED = 12;

/** Typing is over for a moment. */
const PAUSE_MS = 250;

interface Offered {
  value: string;
  name: string;
  says: ReactNode;
  /** It has no trunk prefix, unlike a number that staff have dialled. */
  isCustomer?: boolean;
}

/** It gets the number or the name that the cluster knows. */
type Act = (to: string, empty: () => void) => void;

interface WhomProps {
  /** Under which the text is kept. */
  name: string;
  /** For the Enter key. */
  act: Act;
  /** Also offers colleagues who are signed out, once something is typed. */
  findsAbsent?: boolean;
  /** They may `submit` the text to other actions. */
  children: (submit: (act: Act) => void, isEmpty: boolean, isColleague: boolean) => ReactNode;
}

export function Whom({ name, act, findsAbsent = false, children }: WhomProps) {
  const desk = useDesk();
  const { t } = useText();
  const { value: typed, set: setTyped } = useForm({ name, saved: "" });
  const { value: customer, set: setCustomer } = useForm({ name: `${name}-customer`, saved: "" });
  const showsAbsent = findsAbsent && typed.trim() !== "";
  const team = useSearch("GET /team", typed, showsAbsent ? {} : { signed_in: true });
  const numbers = useSearch("GET /numbers", typed, {});
  const house = { team: team.items, numbers: numbers.items };
  const outside = useCustomers(typed);
  const recent = useRecent();

  const inside: Offered[] = [
    ...house.team
      .filter(({ agent, state }) => agent !== desk.person.agent && (showsAbsent || state !== "logged-out"))
      .map(({ agent, name, state }) => ({ value: agent, name, says: <Mark tone={STATES[state]}>{t(keyOf("s", state))}</Mark> })),
    ...house.numbers
      .filter(({ name }) => name)
      .map(({ number, name, ready }) => ({ value: number.startsWith("queue:") && !isTelephoneNumber(name) && meant(house, name) === number ? name : number, name, says: ready == null ? number : <Mark tone={ready ? "free" : "away"}>{t("freeThere", { count: ready })}</Mark> })),
  ];
  const like = typed.trim().toLowerCase();
  const fits = ({ value, name }: Offered) => `${value} ${name}`.toLowerCase().includes(like);
  const known = new Set([...inside, ...outside].map(({ value }) => value));
  const fitting = [...inside.filter(fits), ...outside, ...recent.filter((one) => fits(one) && !known.has(one.value))].slice(0, OFFERED);
  const submit = (act: Act) => void desk.directory.resolve(typed, house).then((to) => to && act(to === customer ? asCustomer(to) : to, () => setTyped("")));
  const person = meant(house, typed);
  return (
    <div className="whom-box">
      <AutoComplete
        autoFocus popupMatchSelectWidth={300} aria-label={t("transferTo")} placeholder={t("transferTo")} value={typed} onChange={(text: string) => setTyped(text ?? "")} onSelect={(text: string) => setCustomer(fitting.some(({ value, isCustomer }) => isCustomer && value === text) ? text : "")} defaultActiveFirstOption={false} allowClear
        onFocus={() => (team.again(), numbers.again())} onInputKeyDown={(event) => event.key === "Enter" && !event.nativeEvent.isComposing && (!event.currentTarget.getAttribute("aria-activedescendant") || (fitting.length === 1 && fitting[0]?.value === typed)) && submit(act)}
        options={fitting.map(({ value, name, says }) => ({ value, label: <span className="desk-option"><span>{name}</span>{says}</span> }))}
      />
      {children(submit, !typed.trim(), house.team.some(({ agent }) => agent === person))}
    </div>
  );
}

/** With whom one has talked last. */
function useRecent(): Offered[] {
  const { t } = useText();
  const items = useRead("GET /cdrs", { query: { limit: 20, agent: useDesk().person.agent } }).answer?.items ?? [];
  const inbound = new Set(items.filter(({ direction }) => direction === "inbound").map(({ from }) => from.number));
  const numbers = new Map(items.map(partyOf).filter(({ number }) => /\d/.test(number)).map(({ number, name }) => [number, name ?? number]));
  return [...numbers].map(([value, name]) => ({ value, name, says: name === value ? t("recently") : value, isCustomer: inbound.has(value) }));
}

/** People outside with such a name. */
function useCustomers(typed: string): Offered[] {
  const { api } = useDesk();
  const [found, setFound] = useState<Offered[]>([]);
  const text = typed.trim();
  useEffect(() => {
    setFound([]);
    if (!/\p{L}{2}/u.test(text)) return;
    const timer = setTimeout(() => {
      api.call("GET /customers", { query: { limit: 5, q: text } }).then(({ items }) => {
        const phones = items.flatMap(({ name, contacts }) => contacts.filter(({ channel }) => channel === "phone").map(({ address }) => ({ value: address, name, says: address, isCustomer: true })));
        setFound(phones);
      }, () => undefined);
    }, PAUSE_MS);
    return () => clearTimeout(timer);
  }, [api, text]);
  return found;
}
