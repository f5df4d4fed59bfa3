// For administrators: the webhook endpoints, and the settings and deliveries of the chosen one.

import { Button, Flex, Popconfirm, Radio, Typography } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import { SecretDialog } from "../access/secret";
import { useFilters } from "../address";
import { useText } from "../context";
import { Wrong } from "../orders/parts";
import { Figure, Head, Hint, Mark, Sheet, Vacant } from "../parts";
import { useRead } from "../read";
import { useWrite } from "../write";
import { type Endpoint, POLL_MS } from "./api";
import { Deliveries } from "./deliveries";
import { EndpointForm } from "./form";

export default function WebhooksPage(): ReactElement {
  const { t } = useText();
  const { answer, error } = useRead("GET /webhooks", {}, { everyMs: POLL_MS });
  const [{ endpoint }, setFilters] = useFilters();
  const [isAdding, setAdding] = useState(false);
  const [secret, setSecret] = useState<string | null>();
  const endpoints = answer?.items ?? [];
  const chosen = endpoints.find(({ id }) => String(id) === endpoint) ?? endpoints[0];
  const choose = (id: number): void => setFilters({ endpoint: String(id), after: undefined });
  function added(result?: Http.WebhookResult): void {
    setAdding(false);
    setSecret(result?.secret);
    if (result) choose(result.id);
  }
  return (
    <>
      <Head title={t("webhooks")}>
        <Button type="primary" onClick={() => setAdding(true)}>
          {t("whAdd")}
        </Button>
      </Head>
      <Wrong error={error} />
      {answer && !chosen && (
        <Sheet>
          <Vacant title={t("whNone")} hint={t("whHint")} />
        </Sheet>
      )}
      <Flex vertical gap={16}>
        {endpoints.length > 1 && (
          <Sheet>
            <Radio.Group
              aria-label={t("whEndpoint")}
              value={chosen?.id}
              onChange={({ target }) => choose(target.value)}
            >
              {endpoints.map((one) => (
                <Radio key={one.id} value={one.id}>
                  {one.name} <Health endpoint={one} />
                </Radio>
              ))}
            </Radio.Group>
          </Sheet>
        )}
        {chosen && <Details key={chosen.id} endpoint={chosen} onSecret={setSecret} />}
        {chosen && <Deliveries key={`log-${chosen.id}`} endpoint={chosen} />}
      </Flex>
      {isAdding && <EndpointForm onClose={added} />}
      {secret && (
        <SecretDialog title="whSecret" hint="whSecretHint" done="done" secret={secret} close={() => setSecret(null)} />
      )}
    </>
  );
}

function Health({ endpoint }: { endpoint: Endpoint }): ReactElement {
  const { t } = useText();
  if (endpoint.paused) return <Mark>{t("paused")}</Mark>;
  return endpoint.failures > 0 ? <Mark tone="talks">{t("whFailing")}</Mark> : <Mark tone="free">{t("active")}</Mark>;
}

function Details({
  endpoint,
  onSecret,
}: {
  endpoint: Endpoint;
  onSecret: (secret?: string | null) => void;
}): ReactElement {
  const { t } = useText();
  const { id, name, url, events, paused, waiting, delivered, failed, dropped } = endpoint;
  const [isEditing, setEditing] = useState(false);
  const { run, error } = useWrite({ isInline: true });
  const act = (route: `POST /webhooks/{id}/${"test" | "replay" | "secret"}` | "DELETE /webhooks/{id}") => () =>
    run(async (call) => onSecret((await call(route, { path: { id } })).secret));
  const json = { name, url, events, paused: !paused };
  return (
    <Sheet title={name} extra={<Health endpoint={endpoint} />}>
      <Flex vertical gap={12} style={{ overflowWrap: "anywhere" }}>
        <div>
          <div>{url}</div>
          <Hint>{events.includes("*") ? t("whAllEvents") : <code>{events.join(", ")}</code>}</Hint>
        </div>
        {endpoint.error && <Typography.Text type="danger">{endpoint.error}</Typography.Text>}
        <Flex wrap gap={32}>
          <Figure title={t("delivered")} value={delivered} />
          <Figure title={t("whWaiting")} value={waiting} />
          <Figure title={t("o_failed")} value={failed} tone={failed ? "talks" : undefined} />
          {dropped > 0 && <Figure title={t("whDropped")} value={dropped} tone="talks" />}
        </Flex>
        <Flex wrap gap={8}>
          <Button onClick={act("POST /webhooks/{id}/test")}>{t("whTest")}</Button>
          {failed > 0 && <Button onClick={act("POST /webhooks/{id}/replay")}>{t("whReplayFailed")}</Button>}
          <Button onClick={() => setEditing(true)}>{t("edit")}</Button>
          <Button onClick={() => run((call) => call("PUT /webhooks/{id}", { path: { id }, json }))}>
            {t(paused ? "whResume" : "pause")}
          </Button>
          <Popconfirm title={t("whRotateAsk")} onConfirm={act("POST /webhooks/{id}/secret")}>
            <Button>{t("whRotate")}</Button>
          </Popconfirm>
          <Popconfirm title={t("whDeleteAsk")} onConfirm={act("DELETE /webhooks/{id}")}>
            <Button danger>{t("whDelete")}</Button>
          </Popconfirm>
        </Flex>
        <Wrong error={error} />
      </Flex>
      {isEditing && <EndpointForm endpoint={endpoint} onClose={() => setEditing(false)} />}
    </Sheet>
  );
}
