// For administrators: today's outgoing calls against their limits, and the banned scanners.

import { App, Button, Table, type TableProps } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { useDesk, useText } from "../context";
import { useShown, wrong } from "../desk";
import { nameIn } from "../house";
import { Wrong } from "../orders/parts";
import { Head, Hint, Mark, Sheet, Vacant, When } from "../parts";
import { refresh, useGet } from "../query";
import type { Page } from "../records";
import type { Key } from "../text";

const LIMITS = "/api/v1/call-limits";
const BANS = "/api/v1/bans";
const POLL = { everyMs: 5_000 };
const SCOPES = { agent: "fraudAgent", flow: "fraudFlow", trunk: "fraudTrunk" } as const;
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
  const house = useShown(useDesk().directory.house);
  const { answer, error } = useGet<Http.CallLimitsView>(LIMITS, POLL);
  const change = useChange(LIMITS);
  const share = (...amounts: (number | null | undefined)[]): string =>
    amounts.flatMap((amount) => amount?.toLocaleString(language) ?? []).join(" / ");
  const account = ({ per, name, reached }: Http.CallUsageView): ReactElement => (
    <>
      <Hint>{t(SCOPES[per])}</Hint> {per === "agent" ? nameIn(house, name) : name}{" "}
      {reached && <Mark tone="talks">{t("fraudReached")}</Mark>}
    </>
  );
  const raise = ({ per, name, raises, raised_by, reached }: Http.CallUsageView): ReactElement => (
    <>
      <Button type={reached ? "primary" : "default"} onClick={() => change("POST", "raise", { per, name, raises })}>
        {t("fraudRaise")}
      </Button>{" "}
      {raised_by && <Hint>{t("fraudRaisedBy", { name: nameIn(house, raised_by) })}</Hint>}
    </>
  );
  const names = answer?.unlimited_trunks.join(", ");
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
          { title: t("fraudAction"), render: (_, row) => (row.calls_max ?? row.minutes_max) && raise(row) },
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
  const { answer, error } = useGet<Page<Http.BanView>>(BANS, POLL);
  const change = useChange(BANS);
  return (
    <Sheet title={t("fraudBans")} data-testid="bans">
      <Wrong error={error} />
      {answer?.items.length === 0 && <Vacant title={t("fraudNoBans")} hint={t("fraudBansHint")} />}
      <Rows<Http.BanView>
        label={t("fraudBans")}
        rowKey="address"
        dataSource={answer?.items ?? []}
        columns={[
          { title: t("fraudAddress"), render: (_, { address }) => (address.includes(":") ? `${address}/64` : address) },
          { title: t("fraudReason"), render: (_, ban) => t(REASONS[ban.reason] ?? "fraudProbing") },
          {
            title: t("fraudUntil"),
            render: (_, ban) => (ban.enforced ? <When at={ban.until} /> : t("fraudNotEnforced")),
          },
          {
            title: t("fraudAction"),
            render: (_, ban) => <Button onClick={() => change("DELETE", ban.address)}>{t("fraudLift")}</Button>,
          },
        ]}
      />
    </Sheet>
  );
}

function Rows<Row extends object>({ label, ...table }: TableProps<Row> & { label: string }): ReactElement | null {
  if (!table.dataSource?.length) return null;
  const pagination = { pageSize: 25, hideOnSinglePage: true, showSizeChanger: false };
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: a table that scrolls must be reachable by keyboard.
    <section className="wide" tabIndex={0} aria-label={label}>
      <Table<Row> size="small" pagination={pagination} style={{ minWidth: 640 }} {...table} />
    </section>
  );
}

/** Sends a request to a path below `base`, and fetches `base` again. */
function useChange(base: string): (method: string, path: string, json?: unknown) => Promise<void> {
  const { api } = useDesk();
  const { message } = App.useApp();
  return async (method, path, json) => {
    await api.ask(`${base}/${path}`, { method, json }).catch((error: unknown) => void message.error(wrong(error)));
    await refresh(base);
  };
}
