// Where a call would go, without calling anybody. The caller's number stays out of the address: it is personal data.

import { Button, DatePicker, Input } from "antd";
import { type FormEvent, Fragment, type ReactNode, useId, useState } from "react";

import { useFilters } from "../address";
import { useText } from "../context";
import { useNames } from "../names";
import { useRead } from "../read";
import { STEP_WORDS, type Step } from "./route-words";
import "./lines.css";

/** The address of an object's page. Without it, names are plain text. */
type Link = ((kind: string, id: string) => string) | undefined;

interface Props {
  link?: Link;
  /** Suggestions. The first is tested until another is entered. */
  numbers?: string[];
  /** The zone in which a time is entered; the browser's by default. */
  zone?: string | undefined;
}

const SUGGESTIONS_MAX = 200;

export function RouteTest({
  link,
  numbers = [],
  zone = Intl.DateTimeFormat().resolvedOptions().timeZone,
}: Props): ReactNode {
  const { t } = useText();
  const name = useNames();
  const id = useId();
  const [filters, setFilters] = useFilters();
  const to = filters["number"] ?? numbers[0] ?? "";
  const [typed, setTyped] = useState<string>();
  const [caller, setCaller] = useState("");
  const [asked, setAsked] = useState<{ from: string; time?: string | undefined }>({ from: "" });
  const json = { to, from: asked.from, at: asked.time ? `${asked.time}[${zone}]` : null };
  const { answer: way, error, again } = useRead("POST /route", to ? { json } : undefined);

  function ask(time: string | undefined, event?: FormEvent): void {
    event?.preventDefault();
    setFilters({ number: (typed ?? to).trim() }, { replace: true });
    setTyped(undefined);
    setAsked({ from: caller.trim(), time });
    // The same question has another answer once the hours or the agents' states have changed.
    if (!typed) again();
  }

  return (
    <>
      <form className="route" onSubmit={(event) => ask(asked.time, event)}>
        <label htmlFor={`${id}-to`}>
          {t("dialledNumber")}
          <Input
            id={`${id}-to`}
            required
            maxLength={64}
            list={numbers.length > 0 ? id : undefined}
            value={typed ?? to}
            onChange={(event) => setTyped(event.target.value)}
          />
        </label>
        <datalist id={id}>
          {numbers.slice(0, SUGGESTIONS_MAX).map((number) => (
            <option key={number} value={number} />
          ))}
        </datalist>
        <label htmlFor={`${id}-from`}>
          {t("callingNumber")}
          <Input
            id={`${id}-from`}
            maxLength={64}
            value={caller}
            onChange={(event) => setCaller(event.target.value)}
            placeholder={t("hidden")}
          />
        </label>
        <label htmlFor={`${id}-at`}>
          {t("callPathTime", { zone })}
          <DatePicker
            id={`${id}-at`}
            showTime={{ format: "HH:mm" }}
            showNow={false}
            needConfirm={false}
            format="YYYY-MM-DD HH:mm"
            placeholder={t("now")}
            onChange={(at) => ask(at?.format("YYYY-MM-DDTHH:mm"))}
          />
        </label>
        <Button type="primary" htmlType="submit">
          {t("whereTo")}
        </Button>
      </form>
      {!to && <p className="soft">{t("callPathHint")}</p>}
      {error && <p role="alert">{error}</p>}
      <div data-testid="way" aria-live="polite">
        {way?.path && <Steps link={link} steps={way.path} />}
        {way?.is_truncated && <p>{t("callPathTruncated", { count: way.path?.length ?? 0 })}</p>}
        {Object.entries(way?.outbound ?? {}).map(([trunk, number]) => (
          <p key={trunk} className="soft">
            {t("callPathOutbound", { trunk: name("trunk", trunk), number })}
          </p>
        ))}
        {Object.entries(way?.outbound_to_customer ?? {}).map(([trunk, number]) => (
          <p key={trunk} className="soft">
            {t("callPathToCustomer", { trunk: name("trunk", trunk), number })}
          </p>
        ))}
      </div>
    </>
  );
}

function Steps({ steps, link }: { steps: Step[]; link: Link }): ReactNode {
  const rows: { place: number; step: Step; branch: Step[] }[] = [];
  for (const [place, step] of steps.entries()) {
    if (step.depth === steps[0]?.depth) rows.push({ place, step, branch: [] });
    else rows.at(-1)?.branch.push(step);
  }
  return (
    <ol className="route-steps">
      {rows.map(({ place, step, branch }) => (
        <li key={place} data-kind={step.kind}>
          <Sentence link={link} step={step} />
          {branch.length > 0 && <Steps link={link} steps={branch} />}
        </li>
      ))}
    </ol>
  );
}

function Sentence({ step, link }: { step: Step; link: Link }): ReactNode {
  const { t, language } = useText();
  const [before, after] = STEP_WORDS[step.kind][language === "zh" ? 1 : 0]
    .split("{objects}")
    .map((part) => part.replace("{value}", () => step.value));
  return (
    <span>
      {before}
      {step.objects.map(({ kind, id, name }, place) => (
        <Fragment key={id}>
          {place > 0 && (language === "zh" ? "、" : ", ")}
          <a href={link?.(kind, id)}>{kind === "screen" ? t("callPathScreening") : name}</a>
        </Fragment>
      ))}
      {step.kind === "agents" && Number(step.value) > step.objects.length && " …"}
      {after}
    </span>
  );
}
