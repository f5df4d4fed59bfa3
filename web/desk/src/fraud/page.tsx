// For administrators: today's outgoing calls against their limits, and the banned scanners.

import { Button, type TableProps } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { useText } from "../context";
import { useNames } from "../names";
import { Wrong } from "../orders/parts";
import { Head, Hint, Mark, Sheet, Vacant, When } from "../parts";
import { useRead } from "../read";
import type { Key } from "../text";
import { WideTable } from "../wide-table";
import { useWrite } from "../write";

/** Calls and scanners change both lists without a write. */
const POLL = { everyMs: 5_000 };
const SCOPES = { agent: "agent", flow: "flow", trunk: "trunk" } as const;
const REASONS: Record<string, Key> = {
  "scanning-tool": "fraudTool",
  "unknown-users": "fraudUsers",
  "password-guessing": "fraudPasswords",
  "unknown-numbers": "fraudNumbers",
};

export default function FraudPage(): ReactElement {
  const { t } = useText();
  return (
    <>
      <Head title={t("fraud")}>
        <Button href="#/admin/call_limit">{t("fraudEdit")}</Button>
      </Head>
      <div className="stack">
        <Usage />
        <Bans />
      </div>
    </>
  );
}

function Usage(): ReactElement {
  const { t, language } = useText();
  const nameOf = useNames();
  const { answer, error } = useRead("GET /call-limits", {}, POLL);
  const { run } = useWrite();
  const share = (...amounts: (number | null | undefined)[]): string =>
    amounts.flatMap((amount) => amount?.toLocaleString(language) ?? []).join(" / ");
  const account = ({ per, name, reached }: Http.CallUsageView): ReactElement => (
    <>
      <Hint>{t(SCOPES[per])}</Hint> {nameOf(per === "agent" ? "person" : per, name)}{" "}
      {reached && <Mark tone="talks">{t("fraudReached")}</Mark>}
    </>
  );
  const raise = ({ per, name, raises, raised_by, reached }: Http.CallUsageView): ReactElement => (
    <>
      <Button
        type={reached ? "primary" : "default"}
        onClick={() => run((call) => call("POST /call-limits/raise", { json: { per, name, raises } }))}
      >
        {t("fraudRaise")}
      </Button>{" "}
      {raised_by && <Hint>{t("fraudRaisedBy", { name: nameOf("person", raised_by) })}</Hint>}
    </>
  );
  const names = answer?.unlimited_trunks.map((id) => nameOf("trunk", id)).join(", ");
  const time = answer && new Date(answer.resets_at).toLocaleTimeString(language, { timeStyle: "short" });
  return (
    <Sheet title={t("fraudUsage")} data-testid="call-usage">
      <Wrong error={error} />
      {names && <p className="notice">{t("fraudUnlimited", { names })}</p>}
      {answer?.items.length === 0 && <Vacant title={t("fraudNoCalls")} />}
      <Rows<Http.CallUsageView>
        label={t("fraudUsage")}
        rowKey={({ per, name }) => `${per} ${name}`}
        dataSource={answer?.items ?? []}
        columns={[
          { title: t("fraudAccount"), render: (_, row) => account(row) },
          { title: t("fraudCalls"), render: (_, row) => share(row.calls, row.calls_max) },
          { title: t("fraudMinutes"), render: (_, row) => share(row.minutes, row.minutes_max) },
          { title: t("fraudInProgress"), dataIndex: "in_progress" },
          { title: t("fraudRefused"), dataIndex: "refused" },
          { title: t("action"), render: (_, row) => (row.calls_max ?? row.minutes_max) && raise(row) },
        ]}
      />
      {time && (
        <Hint>
          {t("fraudResets", { time })} {t("fraudRaiseHint")}
        </Hint>
      )}
    </Sheet>
  );
}

function Bans(): ReactElement {
  const { t } = useText();
  const { answer, error } = useRead("GET /bans", {}, POLL);
  const { run } = useWrite();
  const lift = ({ address }: Http.BanView): void =>
    void run((call) => call("DELETE /bans/{address}", { path: { address } }));
  return (
    <Sheet title={t("fraudBans")} data-testid="bans">
      <Wrong error={error} />
      {answer?.items.length === 0 && <Vacant title={t("fraudNoBans")} hint={t("fraudBansHint")} />}
      <Rows<Http.BanView>
        label={t("fraudBans")}
        rowKey="address"
        dataSource={answer?.items ?? []}
        columns={[
          { title: t("address"), render: (_, { address }) => (address.includes(":") ? `${address}/64` : address) },
          { title: t("reason"), render: (_, ban) => t(REASONS[ban.reason] ?? "fraudProbing") },
          {
            title: t("fraudUntil"),
            render: (_, ban) => (ban.enforced ? <When at={ban.until} /> : t("fraudNotEnforced")),
          },
          {
            title: t("action"),
            render: (_, ban) => <Button onClick={() => lift(ban)}>{t("fraudLift")}</Button>,
          },
        ]}
      />
    </Sheet>
  );
}

function Rows<Row extends object>(table: TableProps<Row> & { label: string }): ReactElement | null {
  return table.dataSource?.length ? <WideTable<Row> minWidth={640} pageSize={25} {...table} /> : null;
}
