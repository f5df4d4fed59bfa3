// For administrators: the webhook endpoints, and the settings and deliveries of the chosen one.

import { Button, Flex, Modal, Popconfirm, Radio, Typography } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import { useFilters } from "../address";
import { useText } from "../context";
import { useWork } from "../orders/asking";
import { Wrong } from "../orders/parts";
import { Figure, Head, Hint, Mark, Sheet, Vacant } from "../parts";
import { useGet } from "../query";
import { useSendTo } from "../send";
import { type Endpoint, POLL_MS, WEBHOOKS } from "./api";
import { Deliveries } from "./deliveries";
import { EndpointForm } from "./form";

export default function WebhooksPage(): ReactElement {
  const { t } = useText();
  const { answer, error } = useGet<Http.WebhookEndpoints>(WEBHOOKS, { everyMs: POLL_MS });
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
        <Modal
          open
          title={t("whSecret")}
          closable={false}
          footer={
            <Button type="primary" onClick={() => setSecret(null)}>
              {t("whDone")}
            </Button>
          }
        >
          <p>{t("whSecretHint")}</p>
          <Typography.Text code copyable>
            {secret}
          </Typography.Text>
        </Modal>
      )}
    </>
  );
}

function Health({ endpoint }: { endpoint: Endpoint }): ReactElement {
  const { t } = useText();
  if (endpoint.paused) return <Mark>{t("whPaused")}</Mark>;
  return endpoint.failures > 0 ? <Mark tone="talks">{t("whFailing")}</Mark> : <Mark tone="free">{t("whActive")}</Mark>;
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
  const send = useSendTo(WEBHOOKS);
  const { does, error } = useWork();
  const act = (method: string, path: string, json?: unknown) => () =>
    does(async () => onSecret((await send<Http.WebhookResult>(method, `${id}${path}`, json)).secret));
  return (
    <Sheet title={name} extra={<Health endpoint={endpoint} />}>
      <Flex vertical gap={12} style={{ overflowWrap: "anywhere" }}>
        <div>
          <div>{url}</div>
          <Hint>{events.includes("*") ? t("whAllEvents") : <code>{events.join(", ")}</code>}</Hint>
        </div>
        {endpoint.error && <Typography.Text type="danger">{endpoint.error}</Typography.Text>}
        <Flex wrap gap={32}>
          <Figure title={t("whDelivered")} value={delivered} />
          <Figure title={t("whWaiting")} value={waiting} />
          <Figure title={t("whFailed")} value={failed} tone={failed ? "talks" : undefined} />
          {dropped > 0 && <Figure title={t("whDropped")} value={dropped} tone="talks" />}
        </Flex>
        <Flex wrap gap={8}>
          <Button onClick={act("POST", "/test")}>{t("whTest")}</Button>
          {failed > 0 && <Button onClick={act("POST", "/replay")}>{t("whReplayFailed")}</Button>}
          <Button onClick={() => setEditing(true)}>{t("whEdit")}</Button>
          <Button onClick={act("PUT", "", { name, url, events, paused: !paused })}>
            {t(paused ? "whResume" : "whPause")}
          </Button>
          <Popconfirm title={t("whRotateAsk")} onConfirm={act("POST", "/secret")}>
            <Button>{t("whRotate")}</Button>
          </Popconfirm>
          <Popconfirm title={t("whDeleteAsk")} onConfirm={act("DELETE", "")}>
            <Button danger>{t("whDelete")}</Button>
          </Popconfirm>
        </Flex>
        <Wrong error={error} />
      </Flex>
      {isEditing && <EndpointForm endpoint={endpoint} onClose={() => setEditing(false)} />}
    </Sheet>
  );
}
