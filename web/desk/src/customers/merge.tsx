// Merges a duplicate into a customer: find it, compare the two, confirm.

import { App, Button, Modal } from "antd";
import type { ReactElement } from "react";
import { useNavigate } from "react-router";
import type { CustomerView } from "tandem-client";

import { useFilters } from "../address";
import { useText } from "../context";
import { Wrong } from "../orders/parts";
import { useRead } from "../read";
import { codeOf } from "../refused";
import type { Call } from "../routes";
import { useWrite } from "../write";
import { mergePath } from "./links";
import { CustomerPicker } from "./picker";
import { useFacts } from "./typed";

const WORDS = { search: "mergeFind", choose: "compare", nobody: "mergeNobody" } as const;

export function Merge({ customer, close }: { customer: CustomerView; close: () => void }): ReactElement {
  const { t } = useText();
  const { message } = App.useApp();
  const navigate = useNavigate();
  const [{ duplicate: id }, setFilters] = useFilters();
  const fetched = useRead("GET /customers/{id}", id ? { path: { id } } : undefined);
  const duplicate = fetched.answer?.id === customer.id ? undefined : fetched.answer;
  const { run, isBusy, error } = useWrite({ isInline: true });
  const choose = (chosen?: string): void => setFilters({ duplicate: chosen }, { replace: true });

  async function merge(call: Call, { id: other, version, name }: CustomerView): Promise<void> {
    const json = { version: customer.version, duplicate: other, duplicate_version: version };
    try {
      await call("POST /customers/{id}/merge", { path: { id: customer.id }, json }, { timeoutMs: 60_000 });
    } catch (failure) {
      if (codeOf(failure) === "too-large") throw new Error(t("mergeTooLarge"));
      throw codeOf(failure) === "conflict" ? new Error(t("customerChanged")) : failure;
    }
    close();
    void message.success(t("mergeDone", { name }));
  }

  return (
    <Modal
      open
      width={720}
      title={t("mergeTitle")}
      onCancel={close}
      cancelText={t("cancel")}
      okText={t("mergeNow")}
      okButtonProps={{ danger: true, disabled: !duplicate, loading: isBusy }}
      onOk={() => duplicate && run((call) => merge(call, duplicate))}
    >
      <div className="customer-form">
        {duplicate ? (
          <>
            <Comparison stays={customer} duplicate={duplicate} />
            <p>{t("mergeEffect", { name: customer.name, duplicate: duplicate.name })}</p>
            <div className="row">
              <Button onClick={() => void navigate(mergePath(duplicate.id, customer.id), { replace: true })}>
                {t("mergeSwap")}
              </Button>
              <Button onClick={() => choose()}>{t("mergeChooseOther")}</Button>
            </div>
          </>
        ) : (
          (!id || fetched.answer || fetched.error) && (
            <CustomerPicker initial={customer.name} except={customer.id} words={WORDS} choose={choose} />
          )
        )}
        <Wrong error={error ?? (codeOf(fetched.failure) === "not-found" ? t("customerGone") : fetched.error)} />
      </div>
    </Modal>
  );
}

type Value = string | null | undefined;

function Comparison({ stays, duplicate }: { stays: CustomerView; duplicate: CustomerView }): ReactElement {
  const { t } = useText();
  const factsOf = useFacts();
  function fieldRow([key, value]: [string, string]): ReactElement | null {
    const text = ({ fields }: CustomerView): Value => factsOf({ [key]: fields?.[key] ?? "" })[0]?.[1];
    return row(factsOf({ [key]: value })[0]?.[0] ?? key, text);
  }
  /** Of two different values that are not `combined`, the duplicate's goes into the note. */
  function row(label: string, read: (customer: CustomerView) => Value, combined = false): ReactElement | null {
    const [own, other] = [read(stays), read(duplicate)];
    return own || other ? (
      <tr key={label}>
        <th scope="row">{label}</th>
        <td>{own}</td>
        <td>
          {other}
          {!combined && own && other && own !== other && <div className="soft small">{t("mergeToNote")}</div>}
        </td>
      </tr>
    ) : null;
  }
  return (
    <table className="list customer-merge">
      <thead>
        <tr>
          <td />
          <th>{t("mergeStays")}</th>
          <th>{t("mergeGoes")}</th>
        </tr>
      </thead>
      <tbody>
        {row(t("name"), ({ name }) => name)}
        {row(t("customerContacts"), ({ contacts }) => contacts.map(({ address }) => address).join("\n"), true)}
        {row(t("account"), ({ account }) => account)}
        {row(t("category"), (customer) => customer.class)}
        {row(t("customerAddress"), ({ address }) => address)}
        {Object.entries({ ...stays.fields, ...duplicate.fields }).map(fieldRow)}
        {row(t("note"), ({ note }) => note, true)}
      </tbody>
    </table>
  );
}
