// The do-not-call list: look a number up, add or remove it, import a file, and browse the entries.

import { Button, Popconfirm, Select } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";
import { codeOf } from "../../api";
import { useDesk, useText } from "../../context";
import { useNames } from "../../names";
import { Wrong } from "../../orders/parts";
import { Mark, Sheet, When } from "../../parts";
import { roleIn } from "../../rights";
import { useWrite } from "../../write";
import { Labelled } from "../parts";
import { DoNotCallEntries } from "../rules/entries";
import { purposeKey, usePurposes } from "../rules/purposes";
import { DoNotCallFile } from "./do-not-call-file";
import { TextOption } from "./importing";

export function DoNotCall(): ReactElement {
  return (
    <div className="stack">
      <div className="columns">
        <OneNumber />
        <DoNotCallFile />
      </div>
      <DoNotCallEntries />
    </div>
  );
}

function OneNumber(): ReactElement {
  const { api, person } = useDesk();
  const { t } = useText();
  const nameOf = useNames();
  const [phone, setPhone] = useState("");
  const [source, setSource] = useState("");
  const [purpose, setPurpose] = useState<Http.CallPurpose | "">("");
  const purposes = [{ value: "", label: t("ruleAllCalls") }, ...usePurposes()];
  const [found, setFound] = useState<{ phone: string; entry?: Http.DoNotCallEntry }>();
  const { run, isBusy, error } = useWrite({ isInline: true });
  const path = { phone: phone.trim() };
  const shown = found?.phone === phone ? found : undefined;
  const entry = shown?.entry;
  const canAdd = !entry || Boolean(entry.purpose);

  async function lookUp(): Promise<void> {
    try {
      setFound({ phone, entry: await api.call("GET /campaigns/do-not-call/{phone}", { path }) });
    } catch (refusal) {
      if (codeOf(refusal) !== "not-found") throw refusal;
      setFound({ phone });
    }
  }
  async function add(): Promise<void> {
    const json = { phone, source, purpose: purpose || null };
    setFound({ phone, entry: await api.call("POST /campaigns/do-not-call", { json }) });
    setSource("");
  }
  async function remove(): Promise<void> {
    await api.call("DELETE /campaigns/do-not-call/{phone}", { path });
    setFound({ phone });
  }

  return (
    <Sheet title={t("planDncNumber")}>
      <form
        className="stack"
        onSubmit={(event) => {
          event.preventDefault();
          void run(lookUp);
        }}
      >
        <TextOption label={t("planPhone")} help={t("planDncHelp")} value={phone} change={setPhone} />
        {canAdd && (
          <>
            <Labelled label={t("ruleAppliesTo")}>
              <Select options={purposes} value={purpose} onChange={setPurpose} />
            </Labelled>
            <TextOption label={t("planDncSource")} help={t("planDncSourceHelp")} value={source} change={setSource} />
          </>
        )}
        <div className="row">
          <Button type="primary" htmlType="submit" disabled={isBusy || !phone.trim()}>
            {t("planLookUp")}
          </Button>
          {canAdd && (
            <Button disabled={isBusy || !phone.trim()} onClick={() => run(add)}>
              {t("planDncAdd")}
            </Button>
          )}
          {entry && roleIn(person, "campaigns") === "administrator" && (
            <Popconfirm
              title={t("planDncRemoveAsk", { phone: entry.phone })}
              description={t("planDncRemoveHelp")}
              okText={t("remove")}
              okButtonProps={{ danger: true }}
              onConfirm={() => run(remove)}
            >
              <Button danger>{t("planDncRemove")}</Button>
            </Popconfirm>
          )}
        </div>
        <Wrong error={error} />
        <div role="status">
          {shown && <Mark tone={entry ? "talks" : "free"}>{t(entry ? "planDncListed" : "planDncNotListed")}</Mark>}
          {entry && (
            <div>
              {entry.phone} · <When at={entry.at_ms} />
              {entry.added_by && ` · ${nameOf("person", entry.added_by)}`}
              {entry.source && ` · ${entry.source}`}
              {` · ${t(purposeKey(entry.purpose))}`}
              {roleIn(person, "campaigns") !== "administrator" && (
                <div className="soft">{t("planDncOnlyAdministrator")}</div>
              )}
            </div>
          )}
        </div>
      </form>
    </Sheet>
  );
}
