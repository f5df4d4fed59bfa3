// The content of a message: its envelope, its text with pictures in their place, its files, and the folded history.

import "../knowledge/knowledge.css";

import { Fragment, type ReactElement } from "react";
import type { Http } from "tandem-client";

import { Markdown } from "../knowledge/markdown";
import { Attached, isVoiceNote } from "../orders/parts";
import { useWords } from "../orders/words";
import { useTitles } from "./asking";

/** Larger pictures and voice notes need a click. */
const AUTOMATIC_BYTES_MAX = 8 << 20;

/** A mail's own date is shown if it arrived this much earlier or later. */
const DATE_DIFFERS_MS = 5 * 60_000;

/** Up to the first character that no address has, and without the sentence's last punctuation mark. */
const LINK = /(https?:\/\/[\w\-.~:/?#@!$&*+,;=%]*[\w/#=])/;

/** Where a mail had an inline picture. */
const PICTURE = /\[image: ([^\]\n]{1,300})\]/;

export function FormattedText({ text }: { text: string }): ReactElement {
  return <Markdown text={text} files={() => Promise.reject(new Error("a mail has no article files"))} />;
}

export function Envelope({ said: { envelope, at, by } }: { said: Http.Said }): ReactElement | null {
  const { t, time } = useWords();
  const titles = useTitles();
  if (!envelope) return null;
  const { to = [], cc = [], bcc = [], via, alias, date } = envelope;
  const fields: [string, string[]][] = [
    [t("mailFrom"), alias && by !== "customer" ? [alias] : []],
    [t("inboxTo"), to],
    [t("mailCc"), cc],
    [t("mailBcc"), bcc],
    [t("mailVia"), via ? [via] : []],
    [t("mailDate"), date && Math.abs(date - at) > DATE_DIFFERS_MS ? [time(date)] : []],
  ];
  const shown = fields.filter(([, values]) => values.length > 0);
  return (
    <div className="soft small inbox-envelope" data-testid="envelope">
      {shown.map(([label, values]) => `${label}${t("colon")}${values.map(titles.text).join(", ")}`).join(" · ")}
    </div>
  );
}

interface Props {
  said: Http.Said;
  conversation: number;
  /** Its pictures are fetched without a click. */
  isRecent: boolean;
  /** What it quotes is not in the conversation, so it is unfolded. */
  isFirst: boolean;
}

export function MessageText({ said, conversation, isRecent, isFirst }: Props): ReactElement {
  const { t } = useWords();
  const titles = useTitles();
  const { quoted = "", quotes = [], files } = said;

  function attachment({ hash, name, media_type = "", bytes = 0 }: Http.Said["files"][number]): ReactElement {
    const isMedia = /^(image|audio)\//.test(media_type) || (media_type.startsWith("video/") && isVoiceNote(name));
    const input = { path: { conversation, hash } };
    const atOnce = isRecent && isMedia && bytes <= AUTOMATIC_BYTES_MAX;
    return (
      <Attached
        key={`${hash} ${name}`}
        route="GET /conversations/{conversation}/files/{hash}"
        input={input}
        name={name}
        atOnce={atOnce}
      />
    );
  }

  function withPictures(text: string): ReactElement[] {
    return text.split(PICTURE).map((piece, place) => {
      const file = place % 2 ? files.find(({ name }) => name === piece) : undefined;
      const words = place % 2 ? `[${piece}]` : piece.replace(/^\n+|\n+$/g, "");
      // biome-ignore lint/suspicious/noArrayIndexKey: the pieces of a text never move.
      return <Fragment key={place}>{file ? attachment(file) : words && <p dir="auto">{linked(words)}</p>}</Fragment>;
    });
  }
  return (
    <>
      {said.is_markdown ? <FormattedText text={titles.text(said.text)} /> : withPictures(titles.text(said.text))}
      {files.filter(({ name }) => said.is_markdown || !said.text.includes(`[image: ${name}]`)).map(attachment)}
      {quoted && (
        <details className="inbox-quoted" open={isFirst || !said.text}>
          <summary>{t("mailQuoted")}</summary>
          {withPictures(quoted)}
        </details>
      )}
      {quotes.length > 0 && <div className="soft small">{t("mailQuotes", { count: quotes.length })}</div>}
    </>
  );
}

function linked(text: string): (string | ReactElement)[] {
  return text.split(LINK).map((piece, place) =>
    place % 2 ? (
      // biome-ignore lint/suspicious/noArrayIndexKey: the pieces of a text never move.
      <a key={place} href={piece} target="_blank" rel="noreferrer">
        {piece}
      </a>
    ) : (
      piece
    ),
  );
}
