// Pieces of the pages of knowledge: articles in a list, the box that searches them by keys, and a suggestion's form.

import "./knowledge.css";

import { App, Button, Input, Radio, type InputRef } from "antd";
import { useEffect, useId, useState, type KeyboardEvent, type ReactNode, type Ref } from "react";
import type { Http } from "tandem-client";

import { useText } from "../context";
import { FormNotice, useForm } from "../form";
import { Form } from "../orders/parts";
import { Mark } from "../parts";
import { KINDS, optionsOf, STATES, TOPICS } from "./words";

export function State({ state }: { state: Http.ArticleState }) {
  const [word, tone] = STATES[state];
  return <Mark tone={tone}>{useText().t(word)}</Mark>;
}

/** A text in which the words of a question stand out: Chinese by its pairs of characters. */
function Lit({ text, question }: { text: string; question: string }) {
  const runs = question.toLowerCase().match(/\p{Script=Han}+|[^\p{Script=Han}\P{L}]{2,}|\d+/gu) ?? [];
  const words = runs.flatMap((run) => (/\p{Script=Han}{2}/u.test(run) ? [...run].slice(1).map((letter, at) => [...run][at] + letter) : [run]));
  const [small, lit] = [text.toLowerCase(), new Array<boolean>(text.length).fill(false)];
  for (const word of words) for (let at = small.indexOf(word); at >= 0; at = small.indexOf(word, at + 1)) lit.fill(true, at, at + word.length);
  const starts = lit.flatMap((is, at) => (is === lit[at - 1] ? [] : [at]));
  return starts.map((at, place) => (lit[at] ? <mark key={at}>{text.slice(at, starts[place + 1])}</mark> : text.slice(at, starts[place + 1])));
}

interface Finding {
  typed: string;
  type: (text: string) => void;
  items: Http.ArticleItem[] | undefined;
  /** Whether the items are those of what is typed. */
  isCurrent: boolean;
  open: (number: number) => void;
  shown?: number | undefined;
  box?: Ref<InputRef>;
  /** Between the box and the list. */
  children?: ReactNode;
}

/** The box and what it has found. Arrows choose, Enter opens; also before the answer has come. */
export function Finder({ typed, type, items = [], isCurrent, open, shown, box, children }: Finding) {
  const { t } = useText();
  const id = useId();
  const [place, setPlace] = useState(0);
  const [isWanted, setWanted] = useState(false);
  const chosen = items[Math.min(place, items.length - 1)];
  useEffect(() => {
    if (!isWanted || !isCurrent) return;
    setWanted(false);
    if (chosen) open(chosen.number);
  });
  function pressed(event: KeyboardEvent) {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (event.nativeEvent.isComposing || (!step && event.key !== "Enter")) return;
    event.preventDefault();
    if (!step) return setWanted(true);
    const next = (place + step + items.length) % (items.length || 1);
    setPlace(next);
    document.getElementById(`${id}-${items[next]?.number}`)?.scrollIntoView({ block: "nearest" });
  }
  return (
    <div className="know-finder">
      <Input
        ref={box} allowClear maxLength={300} role="combobox" aria-label={t("knowLookUp")} placeholder={t("knowLookUpHint")}
        aria-controls={id} aria-expanded={items.length > 0} aria-activedescendant={chosen && `${id}-${chosen.number}`}
        value={typed} onChange={(event) => (type(event.target.value), setPlace(0), setWanted(false))} onKeyDown={pressed}
      />
      {children}
      <div role="status" className="soft small">{typed.trim() && isCurrent && (items[0] ? items[0].is_near && t("knowNear") : t("knowNothing"))}</div>
      <ul id={id} role="listbox" aria-label={t("knowledge")} className="know-lines" hidden={items.length === 0}>
        {items.map((item, at) => (
          <li key={item.number} id={`${id}-${item.number}`} role="option" aria-selected={item === chosen} aria-current={item.number === shown} onClick={() => (setPlace(at), open(item.number))}>
            <b><Lit text={item.title} question={typed} /></b>
            <span className="know-excerpt"><Lit text={item.excerpt} question={typed} /></span>
            <span className="row soft small">
              {item.state !== "published" && <State state={item.state} />}
              {item.place.kind !== "article" && <span className="know-tag">{t(KINDS[item.place.kind ?? "article"])}</span>}
              {item.place.folder?.replaceAll("/", " › ")}
            </span>
          </li>
        ))}
      </ul>
    </div>
  );
}

/** About an article, or about anything. */
export function Suggest({ article, close }: { article?: number; close: () => void }) {
  const { t } = useText();
  const { message } = App.useApp();
  const form = useForm<Http.KnowledgeSuggestion>({ name: `suggestion.${article}`, saved: { topic: article ? "wrong" : "process", article: article ?? null, text: "" } });
  const said = form.value;
  const send = () => form.submit(async (json, call) => {
    await call("POST /knowledge/feedback", { json });
    void message.success(t("knowSuggestionSent"));
    close();
  });
  return (
    <Form send={send}>
      <Radio.Group aria-label={t("knowTopic")} value={said.topic} options={optionsOf(TOPICS, t).slice(article ? 0 : 1)} onChange={(event) => form.change({ topic: event.target.value as Http.KnowledgeTopic })} />
      <Input.TextArea autoFocus required rows={3} maxLength={5_000} aria-label={t("knowSuggestionText")} placeholder={t("knowSuggestionText")} value={said.text} onChange={(event) => form.change({ text: event.target.value })} />
      <FormNotice form={form} />
      <div className="row">
        <Button type="primary" htmlType="submit" loading={form.isBusy}>{t("knowSend")}</Button>
        <Button onClick={() => (form.discard(), close())}>{t("cancel")}</Button>
      </div>
    </Form>
  );
}
