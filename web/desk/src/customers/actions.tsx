// The buttons at the head of a customer's page. Each role sees those that it may use.

import { App, Button, Dropdown } from "antd";
import type { ReactElement } from "react";
import type { CustomerView, Http } from "tandem-client";

import { useFilters } from "../address";
import { useCommand, useDesk, useFloor, useText } from "../context";
import { asCustomer } from "../dial-string";
import { FaxButton } from "../fax/send";
import { ownCall } from "../floor";
import { useInboxSetup } from "../inbox/asking";
import { useSetup } from "../orders/asking";
import { roleIn } from "../rights";
import { useWrite } from "../write";
import { saveAs } from "./save";

export function Actions({ customer }: { customer: CustomerView }): ReactElement {
  const { api, person } = useDesk();
  const { t } = useText();
  const { modal } = App.useApp();
  const { run } = useWrite();
  const command = useCommand();
  const [, setFilters] = useFilters();
  const isInCall = ownCall(useFloor()) !== undefined;
  const mayOpenOrder = Boolean(useSetup()?.may_open.length);
  const contact = (wanted: string): string | undefined =>
    customer.contacts.find(({ channel }) => channel === wanted)?.address;
  const phone = contact("phone");
  const fax = contact("fax");
  const mayWrite = useInboxSetup()?.channels.some(
    ({ kind }) => (kind === "mail" && contact("email")) || (kind === "sms" && phone),
  );

  async function exportData(): Promise<void> {
    const file = await api.download("GET /customers/{id}/personal-data", { path: { id: customer.id } });
    saveAs(file, `customer-${customer.id}.json`);
    const { shared_contacts: shared, incomplete }: Http.PersonalDataExport = JSON.parse(await file.text());
    modal.info({
      title: t("exportDone"),
      okText: t("done"),
      content: (
        <>
          <p>{t("exportReview")}</p>
          {shared.length > 0 && <p>{t("exportShared", { contacts: shared.join(", ") })}</p>}
          {Boolean(incomplete?.length) && <p>{t("exportIncomplete")}</p>}
        </>
      ),
    });
  }

  function choose({ key }: { key: string }): void {
    if (key === "export") void run(exportData);
    else setFilters({ dialog: key });
  }

  const ofSupervisors = [{ key: "merge", label: t("mergeTitle") }];
  const ofAdministrators = [
    { key: "hold", label: t("holdTitle") },
    { key: "export", label: t("exportPersonal") },
    { key: "erase", label: t("eraseTitle"), danger: true },
  ];
  const items =
    roleIn(person, "customers") === "administrator" ? [...ofSupervisors, ...ofAdministrators] : ofSupervisors;
  return (
    <div className="row">
      {phone && (
        <Button type="primary" disabled={isInCall} onClick={() => void command({ do: "dial", to: asCustomer(phone) })}>
          {t("call")}
        </Button>
      )}
      {mayWrite && <Button href={`#/inbox/new?customer=${customer.id}`}>{t("customerWrite")}</Button>}
      {fax && <FaxButton draft={`customer-${customer.id}`} initial={{ to: fax, who: { customer: customer.id } }} />}
      {mayOpenOrder && <Button href={`#/orders/new?customer=${customer.id}`}>{t("customerNewOrder")}</Button>}
      {roleIn(person, "customers") !== "agent" && (
        <Dropdown trigger={["click"]} autoFocus menu={{ items, onClick: choose }}>
          <Button aria-haspopup="menu">{t("customerMoreActions")}</Button>
        </Dropdown>
      )}
    </div>
  );
}
