// The global search. A hit opens its page, except that an article is read in the dialog, so that a call's page stays.

import { Button, Input, type InputRef, Modal, Spin } from "antd";
import {
  type KeyboardEvent,
  lazy,
  type ReactElement,
  type RefObject,
  Suspense,
  useEffect,
  useId,
  useRef,
  useState,
} from "react";
import { useLocation } from "react-router";
import type { Http } from "tandem-client";

import { useBranding } from "../branding";
import { useDesk, useText } from "../context";
import { errorText } from "../errors";
import { ownCall } from "../floor";
import { occasionOf } from "../knowledge/asking";
import { useRead } from "../read";
import { Hit } from "./hit";
import { type Group, groupsOf, KINDS, type Missing, missingOf, shownOf, titleOf } from "./results";
import { useSettings } from "./settings";

const Reading = lazy(() => import("../knowledge/reading").then((module) => ({ default: module.Reading })));

/** The pause after the last key. Every search is written into the access log. */
const TYPING_MS = 200;
/** Hits of each kind, at first and at most. */
const [HITS, HITS_MAX] = [5, 50];
const CHARACTERS_MAX = 200;

/** Closes the dialog when a call rings or a link in it is followed. */
function useClosing(close: () => void): void {
  const { floor } = useDesk();
  const { key } = useLocation();
  const [opened] = useState({ key, offer: floor.get().offer?.call });
  useEffect(() => {
    if (key !== opened.key) close();
    return floor.listen(() => floor.get().offer && floor.get().offer?.call !== opened.offer && close());
  }, [floor, key, opened, close]);
}

/** Moves the focus into the box, and afterwards back to where somebody was writing. */
function useFocus(): RefObject<InputRef | null> {
  const box = useRef<InputRef>(null);
  useEffect(() => {
    // The dialog is hidden for its first frames, and takes the focus for itself when it is shown.
    const dialog = box.current?.input?.closest("[role=dialog]");
    const pass = (): void => box.current?.focus();
    pass();
    dialog?.addEventListener("focus", pass, { once: true });
    return () => dialog?.removeEventListener("focus", pass);
  }, []);
  return box;
}

export function SearchDialog({ close }: { close: () => void }): ReactElement {
  const { t } = useText();
  const [before] = useState(document.activeElement);
  useEffect(() => () => void setTimeout(() => before instanceof HTMLElement && before.focus()), [before]);
  useClosing(close);
  const [article, setArticle] = useState<Opened>();
  return (
    <Modal
      open
      title={t("searchEverything")}
      footer={null}
      width={article ? 1_040 : 680}
      style={{ top: 16 }}
      transitionName=""
      maskTransitionName=""
      onCancel={close}
    >
      <Finder close={close} article={article} read={setArticle} />
    </Modal>
  );
}

interface Opened {
  number: number;
  /** The search that led to it, for the knowledge base's statistics. */
  question?: string;
}

interface Props {
  close: () => void;
  article: Opened | undefined;
  read: (article: Opened | undefined) => void;
}

function MissingParts({ missing, again }: { missing: Missing[]; again: () => void }): ReactElement {
  const { t, language } = useText();
  return (
    <div role="alert" className="row search-failed">
      <div>
        {missing.map(({ error, kinds }) => (
          <div key={error.message}>
            {t("searchMissing", {
              parts: kinds.map((kind) => t(titleOf(kind))).join(language === "zh" ? "、" : ", "),
              error: errorText(language, error),
            })}
          </div>
        ))}
      </div>
      <Button onClick={again}>{t("searchAgain")}</Button>
    </div>
  );
}

function Finder({ close, article, read }: Props): ReactElement {
  const { t } = useText();
  const floor = useDesk().floor.get();
  const id = useId();
  const box = useFocus();
  const [typed, setTyped] = useState("");
  const [isComposing, setComposing] = useState(false);
  const [q, setQ] = useState("");
  const [only, setOnly] = useState<string>();
  const limit = only ? HITS_MAX : HITS;
  const [place, setPlace] = useState(0);
  // Enter may come before the answer.
  const [isEntered, setEntered] = useState(false);

  useEffect(() => {
    const timer = isComposing ? undefined : setTimeout(() => setQ(typed), TYPING_MS);
    return () => clearTimeout(timer);
  }, [typed, isComposing]);

  const input = q.trim() ? { query: { q, limit } } : undefined;
  const { answer, error, isFetching, again } = useRead("GET /search", input, { keepsPrevious: true });
  // Reading the same search again after a change is not shown as a new search.
  const [answered, setAnswered] = useState<string>();
  if (!isFetching && answered !== `${limit} ${q}`) setAnswered(`${limit} ${q}`);
  const hidden = useBranding().hidden_modules;
  const isShown = (kind: string): boolean => !hidden.some((module) => KINDS[kind]?.link("").startsWith(`#/${module}`));
  const found = q.trim() && typed.trim() && !error ? (answer ?? []) : [];
  const records = groupsOf(found, q).filter(({ kind }) => isShown(kind));
  const missing = missingOf(found, isShown);
  const settings = useSettings(typed.trim() && q, limit);
  const all = useLocation().pathname.startsWith("/admin")
    ? [...settings.groups, ...records]
    : [...records, ...settings.groups];
  const groups = shownOf(all, only);
  const hits = groups.flatMap((group) => group.hits);
  const chosen = hits[Math.min(place, hits.length - 1)];
  const isCurrent = q === typed && answered === `${limit} ${q}` && !settings.isLoading;
  const idOf = (hit: Http.SearchHit): string => `${id}-${hit.kind}-${hit.id}`;

  function open(hit: Http.SearchHit): void {
    setPlace(hits.indexOf(hit));
    if (hit.kind === "article") read({ number: Number(hit.id), question: q.trim() });
    else {
      location.hash = KINDS[hit.kind]?.link(hit.id) ?? location.hash;
      close();
    }
  }

  useEffect(() => {
    if (!isEntered || !isCurrent) return;
    setEntered(false);
    if (chosen) open(chosen);
  });

  function type(text: string): void {
    setTyped(text);
    setOnly(undefined);
    setPlace(0);
    setEntered(false);
  }

  function pressed(event: KeyboardEvent): void {
    // These keys belong to the input method. Safari ends the composition first, and tells only by the code 229.
    if (event.nativeEvent.isComposing || event.keyCode === 229) event.stopPropagation();
    else if (event.key === "Enter") {
      event.preventDefault();
      setQ(typed);
      setEntered(true);
    } else if (event.key === "ArrowDown" || event.key === "ArrowUp") {
      event.preventDefault();
      const next = (place + (event.key === "ArrowDown" ? 1 : hits.length - 1)) % (hits.length || 1);
      setPlace(next);
      if (hits[next]) document.getElementById(idOf(hits[next]))?.scrollIntoView({ block: "nearest" });
    }
  }

  function kindButton({ kind, hits, isCut }: Group): ReactElement {
    function toggle(): void {
      setOnly(kind === only ? undefined : kind);
      setPlace(0);
      box.current?.focus();
    }
    return (
      <Button
        key={kind}
        size="small"
        className={kind === only ? "is-on" : ""}
        aria-pressed={kind === only}
        onClick={toggle}
      >
        {`${t(titleOf(kind))} ${hits.length}${isCut ? "+" : ""}`}
      </Button>
    );
  }

  function status(): string {
    if (!typed.trim()) return t("searchHint");
    if (!isCurrent) return t("searchRunning");
    if (error || (missing.length > 0 && hits.length === 0)) return "";
    return hits.length > 0 ? t("searchKeys") : t("searchNothing", { text: q.trim() });
  }

  return (
    <div className={article ? "search search-both" : "search"}>
      <div className="search-finder">
        <Input
          ref={box}
          size="large"
          maxLength={CHARACTERS_MAX}
          role="combobox"
          autoComplete="off"
          aria-label={t("searchEverything")}
          placeholder={t("searchPlaceholder")}
          aria-controls={id}
          aria-expanded={hits.length > 0}
          aria-activedescendant={chosen && idOf(chosen)}
          value={typed}
          onChange={(event) => type(event.target.value)}
          onCompositionStart={() => setComposing(true)}
          onCompositionEnd={() => setComposing(false)}
          onKeyDown={pressed}
        />
        <div role="status" className="soft small">
          {status()}
        </div>
        {error && (
          <div role="alert" className="row search-failed">
            {t("searchFailed", { error })} <Button onClick={again}>{t("searchAgain")}</Button>
          </div>
        )}
        {missing.length > 0 && <MissingParts missing={missing} again={again} />}
        {(all.length > 1 || only || all[0]?.isCut) && <div className="row">{all.map(kindButton)}</div>}
        <div
          id={id}
          role="listbox"
          tabIndex={0}
          aria-label={t("searchResults")}
          aria-busy={!isCurrent}
          className="search-hits"
          hidden={hits.length === 0}
          onKeyDown={pressed}
        >
          {groups.map(({ kind, hits: own, isCut }) => (
            <fieldset key={kind} aria-label={t(titleOf(kind))}>
              <div className="search-group" aria-hidden>
                {t(titleOf(kind))} {isCut && <span>{t("searchCut", { count: own.length })}</span>}
              </div>
              {own.map((hit) => (
                <Hit key={hit.id} id={idOf(hit)} hit={hit} isChosen={hit === chosen} open={() => open(hit)} />
              ))}
            </fieldset>
          ))}
        </div>
        {only && isCurrent && groups[0]?.isCut && <div className="soft small">{t("searchNarrow")}</div>}
      </div>
      {article && (
        <div className="search-article">
          <Suspense fallback={<Spin />}>
            <Reading
              key={article.number}
              number={article.number}
              coming={{ ...occasionOf(ownCall(floor) ?? floor.last?.call), question: article.question ?? null }}
              open={(number) => read({ number })}
              close={() => {
                read(undefined);
                box.current?.focus();
              }}
            />
          </Suspense>
        </div>
      )}
    </div>
  );
}
