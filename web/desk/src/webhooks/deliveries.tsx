// An endpoint's delivery log, with filters and replay.

import { Button, Flex, Input, Select } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { useFilters } from "../address";
import { useText } from "../context";
import { Wrong } from "../orders/parts";
import { Hint, Mark, Sheet, When } from "../parts";
import { useRead } from "../read";
import { WideTable } from "../wide-table";
import { useWrite } from "../write";
import { type Endpoint, POLL_MS, useEventOptions } from "./api";

const STATES = {
  waiting: { text: "whWaiting", tone: "writes" },
  delivered: { text: "delivered", tone: "free" },
  failed: { text: "o_failed", tone: "talks" },
} as const;

export function Deliveries({ endpoint }: { endpoint: Endpoint }): ReactElement {
  const { t } = useText();
  const [{ state, type, item, after }, setFilters] = useFilters();
  const { id } = endpoint;
  const query = {
    state: (state as Http.WebhookState) || null,
    type: type || null,
    item: item || null,
    after: Number(after) || null,
  };
  const options = { everyMs: POLL_MS, keepsPrevious: true };
  const { answer, error } = useRead("GET /webhooks/{id}/deliveries", { path: { id }, query }, options);
  const { run } = useWrite();
  const replay = ({ number, state }: Http.WebhookDelivery): ReactElement => (
    <Button
      size="small"
      onClick={() => run((call) => call("POST /webhooks/{id}/deliveries/{number}/replay", { path: { id, number } }))}
    >
      {t(state === "waiting" ? "whRetry" : "whReplay")}
    </Button>
  );
  return (
    <Sheet title={t("whDeliveries")}>
      <Flex wrap gap={8} style={{ marginBottom: 12 }}>
        <Filters />
        {after && <Button onClick={() => setFilters({ after: undefined })}>{t("jobsNewest")}</Button>}
        {answer?.next && <Button onClick={() => setFilters({ after: String(answer.next) })}>{t("jobsOlder")}</Button>}
      </Flex>
      <Wrong error={error} />
      <WideTable<Http.WebhookDelivery>
        label={t("whDeliveries")}
        rowKey="number"
        minWidth={760}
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
          { title: t("time"), render: (_, row) => <When at={row.at} /> },
          { title: t("whEvent"), render: (_, row) => <code>{row.type}</code> },
          { title: t("whItem"), render: (_, row) => <code>{row.item}</code> },
          { title: t("status"), render: (_, row) => <State delivery={row} isPaused={endpoint.paused} /> },
          { title: t("whAttempts"), dataIndex: "attempts" },
          { title: t("actions"), render: (_, row) => replay(row) },
        ]}
      />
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
        aria-label={t("status")}
        placeholder={t("status")}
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
