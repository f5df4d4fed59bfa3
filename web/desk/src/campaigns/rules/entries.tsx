// The do-not-call list in pages, with its export.

import { Button, Input, Popconfirm } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";
import { linkTo } from "../../address";
import { useDesk, useText } from "../../context";
import { ExportButton } from "../../export-button";
import { useNames } from "../../names";
import { Wrong } from "../../orders/parts";
import { Hint, Sheet, When } from "../../parts";
import { useRead } from "../../read";
import { roleIn } from "../../rights";
import { useWrite } from "../../write";
import { Table } from "../parts";
import { purposeKey } from "./purposes";

export function DoNotCallEntries(): ReactElement {
  const { api } = useDesk();
  const { t, language } = useText();
  const [{ prefix, pages }, setPlace] = useState({ prefix: "", pages: [] as string[] });
  const { answer, error } = useRead("GET /campaigns/do-not-call", { query: { prefix, after: pages.at(-1) ?? "" } });
  const { items = [], next } = answer ?? {};
  const file = (): Promise<Blob> => api.download("GET /campaigns/do-not-call/export", { query: { prefix, language } });
  return (
    <Sheet
      title={t("ruleEntries")}
      data-testid="do-not-call-entries"
      extra={<ExportButton name="do-not-call" formats={["csv"]} file={file} />}
    >
      <div className="stack">
        <div className="plan-fields">
          <Input
            aria-label={t("rulePrefix")}
            placeholder={t("rulePrefix")}
            value={prefix}
            onChange={({ target }) => setPlace({ prefix: target.value, pages: [] })}
          />
        </div>
        <Wrong error={error} />
        {answer && items.length === 0 && <Hint>{t("ruleNoEntries")}</Hint>}
        {items.length > 0 && (
          <Table
            title="ruleEntries"
            headings={["planPhone", "ruleAppliesTo", "ruleAdded", "planDncSource", <td key="do" />]}
          >
            {items.map((entry) => (
              <Entry key={`${entry.phone} ${entry.purpose}`} entry={entry} />
            ))}
          </Table>
        )}
        {(next || pages.length > 0) && (
          <div className="row">
            <Button disabled={pages.length === 0} onClick={() => setPlace({ prefix, pages: pages.slice(0, -1) })}>
              {t("previousPage")}
            </Button>
            <Button disabled={!next} onClick={() => next && setPlace({ prefix, pages: [...pages, next] })}>
              {t("nextPage")}
            </Button>
          </div>
        )}
      </div>
    </Sheet>
  );
}

function Entry({ entry: { phone, purpose, at_ms, added_by, source } }: { entry: Http.DoNotCallEntry }): ReactElement {
  const { person } = useDesk();
  const { t } = useText();
  const nameOf = useNames();
  const { run } = useWrite();
  const call = /^call ([\da-f]{16})$/.exec(source)?.[1];
  const input = { path: { phone }, query: { only: purpose ?? "all" } };
  return (
    <tr>
      <th scope="row">{phone}</th>
      <td>{t(purposeKey(purpose))}</td>
      <td>
        <When at={at_ms} />
        {added_by && ` · ${nameOf("person", added_by)}`}
      </td>
      <td>{call ? <a href={linkTo.call(call)}>{t("ruleInCall")}</a> : source}</td>
      <td>
        {roleIn(person, "campaigns") === "administrator" && (
          <Popconfirm
            title={t("ruleRemoveAsk", { phone })}
            description={t("planDncRemoveHelp")}
            okText={t("remove")}
            okButtonProps={{ danger: true }}
            onConfirm={() => run((send) => send("DELETE /campaigns/do-not-call/{phone}", input))}
          >
            <Button size="small" aria-label={`${t("remove")} ${phone} ${t(purposeKey(purpose))}`}>
              {t("remove")}
            </Button>
          </Popconfirm>
        )}
      </td>
    </tr>
  );
}
