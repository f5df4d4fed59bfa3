// The preview of every import: what becomes of each sheet, column and row, with the choices that change it.

import { Alert, Select, Spin } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { useText } from "../context";
import { wrong } from "../desk";
import { errorText, sentence } from "../errors";
import { Sheet } from "../parts";
import { Questions } from "./questions";
import type { Spreadsheet } from "./spreadsheet";
import { MEANINGS } from "./words";
import "./style.css";

const ENCODINGS = "UTF-8 gb18030 Big5 Shift_JIS EUC-KR windows-1250 windows-1251 windows-1252 windows-1254 macintosh";

interface Props {
  of: Spreadsheet<unknown>;
  /** While the file is imported, and afterwards. */
  isLocked: boolean;
}

export function FilePreview({ of, isLocked }: Props): ReactElement {
  const { t, language } = useText();
  const { account, choices, change, isChecking, error } = of;
  // Such an error only lists the rows again, in English.
  const isOfRows = ["sheet-rows-refused", "order-import-failed"].includes(account?.error?.reason?.code ?? "");
  const refusal = account?.error && (isOfRows ? t("fileRefused") : sentence(errorText(language, account.error)));
  const isText = account?.encoding || account?.error?.reason?.code.startsWith("sheet-encoding");
  return (
    <div className="stack" data-testid="file-preview">
      {isChecking && (
        <div className="row" role="status">
          <Spin size="small" /> {t("fileChecking")}
        </div>
      )}
      {of.hasOpenQuestions && <Alert type="warning" showIcon title={t("fileUnanswered")} />}
      {error || (refusal && !of.hasOpenQuestions) ? (
        <Alert type="error" showIcon title={error ? wrong(error) : refusal} />
      ) : null}
      <Questions of={of} isLocked={isLocked} />
      {isText && (
        <div className="row">
          {t("fileEncoding")}
          <Select
            className="import-choice"
            aria-label={t("fileEncoding")}
            disabled={isLocked}
            value={choices["encoding"] ?? account?.encoding ?? null}
            options={ENCODINGS.split(" ").map((value) => ({ value }))}
            onChange={(value: string) => change("encoding", value)}
          />
        </div>
      )}
      {[...(account?.sheets ?? []).entries()].map(
        ([at, sheet]) =>
          sheet.columns.length > 0 && (
            <SheetPreview key={at} of={of} isLocked={isLocked} number={at + 1} sheet={sheet} />
          ),
      )}
    </div>
  );
}

function SheetPreview({
  of,
  isLocked,
  number,
  sheet,
}: Props & { number: number; sheet: Http.SheetReport }): ReactElement {
  const { t, language } = useText();
  const { name, is_read, columns, accepted, skipped, refused, warnings } = sheet;
  const meanings = (of.account?.meanings ?? []).map((value) => ({
    value,
    label: MEANINGS[value][language === "en" ? 0 : 1],
  }));
  const choice = name && (
    <Select
      className="import-choice"
      aria-label={t("fileSheet", { name })}
      disabled={isLocked}
      value={of.choices[number] ?? (is_read ? "read" : "skip")}
      options={[
        { value: "read", label: t("fileAllRows") },
        { value: "visible", label: t("fileVisibleRows") },
        { value: "skip", label: t("fileSkipSheet") },
      ]}
      onChange={(value: string) => of.change(String(number), value)}
    />
  );
  return (
    <Sheet title={name ? t("fileSheet", { name }) : t("importColumns")} extra={choice}>
      <div className="stack">
        <div>{t("fileRows", { accepted, skipped, refused })}</div>
        {warnings.map((warning) => (
          <Alert key={warning.message} type="warning" showIcon title={sentence(errorText(language, warning))} />
        ))}
        <Rows sheet={sheet} />
        {of.choices[number] !== "skip" &&
          columns
            .filter(({ heading, samples }) => heading || samples.length > 0)
            .map(({ column, heading, meaning, samples, is_hidden }) => (
              <div key={column} className="import-column">
                <div>
                  <b>
                    {column}
                    {heading && ` · ${heading}`}
                  </b>{" "}
                  {is_hidden && t("fileHidden")}
                  <div className="soft small">{samples.join(" · ")}</div>
                </div>
                <Select
                  className="import-choice"
                  showSearch={{ optionFilterProp: "label" }}
                  disabled={isLocked}
                  aria-label={[name, t("fileColumn", { column })].filter(Boolean).join(", ")}
                  value={of.choices[`${number}.${column}`] ?? meaning}
                  options={meanings}
                  onChange={(value: string) => of.change(`${number}.${column}`, value)}
                />
              </div>
            ))}
      </div>
    </Sheet>
  );
}

function Rows({ sheet: { rows, skipped, refused } }: { sheet: Http.SheetReport }): ReactElement | null {
  const { t, language } = useText();
  if (rows.length === 0) return null;
  const unnamed = skipped + refused - rows.length;
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: a list that scrolls must be reachable by keyboard.
    <ul className="import-rows" tabIndex={0}>
      {rows
        .toSorted((a, b) => Number(b.is_refused) - Number(a.is_refused))
        .map(({ line, column, is_refused, reason }) => (
          <li key={line} className={is_refused ? "import-refused" : "soft"}>
            {t(is_refused ? (column ? "fileCellRefused" : "fileRowRefused") : "fileRowSkipped", {
              line,
              column: column ?? "",
              reason: errorText(language, reason),
            })}
          </li>
        ))}
      {unnamed > 0 && <li>{t("fileMoreRows", { count: unnamed })}</li>}
    </ul>
  );
}
