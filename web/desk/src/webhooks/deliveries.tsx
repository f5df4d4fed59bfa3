// An endpoint's delivery log, with filters and replay.

import { Button, Flex, Input, Select, Table } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { useFilters } from "../address";
import { useText } from "../context";
import { useWork } from "../orders/asking";
import { Wrong } from "../orders/parts";
import { Hint, Mark, Sheet, When } from "../parts";
import { useGet } from "../query";
import { useSendTo } from "../send";
import { type Endpoint, POLL_MS, useEventOptions, WEBHOOKS } from "./api";

const STATES = {
  waiting: { text: "whWaiting", tone: "writes" },
  delivered: { text: "whDelivered", tone: "free" },
  failed: { text: "whFailed", tone: "talks" },
} as const;

export function Deliveries({ endpoint }: { endpoint: Endpoint }): ReactElement {
  const { t } = useText();
  const [{ state, type, item, after }, setFilters] = useFilters();
  const query = Object.entries({ state, type, item, after }).flatMap(([name, value]) => (value ? [[name, value]] : []));
  const path = `${endpoint.id}/deliveries`;
  const { answer, error } = useGet<Http.WebhookLog>(`${WEBHOOKS}/${path}?${new URLSearchParams(query)}`, {
    everyMs: POLL_MS,
    keepsPrevious: true,
  });
  const send = useSendTo(WEBHOOKS);
  const work = useWork();
  const replay = (delivery: Http.WebhookDelivery): ReactElement => (
    <Button size="small" onClick={() => work.does(() => send("POST", `${path}/${delivery.number}/replay`))}>
      {t(delivery.state === "waiting" ? "whRetry" : "whReplay")}
    </Button>
  );
  return (
    <Sheet title={t("whDeliveries")}>
      <Flex wrap gap={8} style={{ marginBottom: 12 }}>
        <Filters />
        {after && <Button onClick={() => setFilters({ after: undefined })}>{t("jobsNewest")}</Button>}
        {answer?.next && <Button onClick={() => setFilters({ after: String(answer.next) })}>{t("jobsOlder")}</Button>}
      </Flex>
      <Wrong error={error ?? work.error} />
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: a table that scrolls must be reachable by keyboard. */}
      <section className="wide" tabIndex={0} aria-label={t("whDeliveries")}>
        <Table<Http.WebhookDelivery>
          size="small"
          rowKey="number"
          pagination={false}
          style={{ minWidth: 760 }}
          loading={!answer && !error}
          dataSource={answer?.items ?? []}
          locale={{ emptyText: <Hint>{t("whNoDeliveries")}</Hint> }}
          expandable={{
            columnTitle: t("whPayload"),
            columnWidth: 80,
            expandedRowRender: ({ payload }) => (
              <pre style={{ margin: 0, whiteSpace: "pre-wrap" }}>{JSON.stringify(payload, null, 2)}</pre>
            ),
          }}
          columns={[
            { title: t("whTime"), render: (_, row) => <When at={row.at} /> },
            { title: t("whEvent"), render: (_, row) => <code>{row.type}</code> },
            { title: t("whItem"), render: (_, row) => <code>{row.item}</code> },
            { title: t("whState"), render: (_, row) => <State delivery={row} isPaused={endpoint.paused} /> },
            { title: t("whAttempts"), dataIndex: "attempts" },
            { title: t("whActions"), render: (_, row) => replay(row) },
          ]}
        />
      </section>
    </Sheet>
  );
}

function Filters(): ReactElement {
  const { t } = useText();
  const [{ state, type, item }, setFilters] = useFilters();
  const set = (name: string) => (value?: string | null) =>
    setFilters({ [name]: value?.trim() || undefined, after: undefined });
  const states = Object.entries(STATES).map(([value, { text }]) => ({ value, label: t(text) }));
  const types = useEventOptions();
  return (
    <>
      <Select
        allowClear
        aria-label={t("whState")}
        placeholder={t("whState")}
        style={{ width: 140 }}
        options={states}
        value={state ?? null}
        onChange={set("state")}
      />
      <Select
        allowClear
        showSearch
        aria-label={t("whEvent")}
        placeholder={t("whEvent")}
        style={{ width: 230 }}
        options={types}
        value={type ?? null}
        onChange={set("type")}
      />
      <Input.Search
        key={item}
        allowClear
        aria-label={t("whItem")}
        placeholder={t("whItemHint")}
        style={{ width: 260 }}
        defaultValue={item}
        onSearch={set("item")}
      />
    </>
  );
}

function State({ delivery, isPaused }: { delivery: Http.WebhookDelivery; isPaused: boolean }): ReactElement {
  const { t } = useText();
  const { state, error, due } = delivery;
  return (
    <>
      <Mark tone={STATES[state].tone}>{t(STATES[state].text)}</Mark>
      {error && <div>{error}</div>}
      {error && due && !isPaused && (
        <Hint>
          {t("whNext")} <When at={due} />
        </Hint>
      )}
    </>
  );
}
