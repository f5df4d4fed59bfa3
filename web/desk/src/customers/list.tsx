// The list of customers, with its search, import and export.

import { Button, Input, Select } from "antd";
import { lazy, type ReactElement, Suspense, useEffect, useState } from "react";
import type { CustomerView } from "tandem-client";

import { linkTo, useFilters, useNavigateIfShown } from "../address";
import { Callable } from "../agent/callable";
import { Avatar } from "../avatar";
import { useDesk, useText } from "../context";
import { ExportButton } from "../export-button";
import { Head, Sheet, Vacant } from "../parts";
import { usePagedRead } from "../read";
import { roleIn } from "../rights";
import CustomerForm from "./form";
import { More } from "./more";

const ImportFile = lazy(() => import("./import"));

export function CustomerList(): ReactElement {
  const { api, person } = useDesk();
  const { t } = useText();
  const navigate = useNavigateIfShown();
  const [{ q = "", sort, dialog }, setFilters] = useFilters();
  const [typed, setTyped] = useState(q);
  useEffect(() => setTyped(q), [q]);
  // Agents search for customers, but may not list all of them.
  const mayBrowse = roleIn(person, "customers") !== "agent";
  const order = sort === "name" ? "name" : "newest";
  const found = usePagedRead(
    "GET /customers",
    q || mayBrowse ? { query: { order, limit: 50, q: q || null } } : undefined,
  );
  const isEmpty = found.items?.length === 0;
  const closeDialog = (): void => setFilters({ dialog: undefined }, { replace: true });

  const add = (type: "primary" | "default"): ReactElement => (
    <Button type={type} onClick={() => setFilters({ dialog: "new" })}>
      {t("customerAdd")}
    </Button>
  );
  const importFile = <Button onClick={() => setFilters({ dialog: "import" })}>{t("importCustomers")}</Button>;
  return (
    <>
      <Head title={t("customers")}>
        {mayBrowse && (
          <ExportButton
            name="customers"
            disabled={isEmpty && !q}
            file={() => api.download("GET /customers/export", { query: { format: "xlsx" } })}
          />
        )}
        {mayBrowse && importFile}
        {add("primary")}
      </Head>
      <Sheet>
        <div className="row" style={{ marginBottom: 16 }}>
          <Input.Search
            aria-label={t("search")}
            placeholder={t("customerSearch")}
            allowClear
            style={{ maxWidth: 520, flex: 1, minWidth: 300 }}
            value={typed}
            onChange={(event) => setTyped(event.target.value)}
            onSearch={(text) => setFilters({ q: text.trim() })}
          />
          {mayBrowse && (
            <Select
              aria-label={t("customerSort")}
              value={order}
              style={{ minWidth: 140 }}
              onChange={(value) => setFilters({ sort: value === "name" ? value : undefined })}
              options={[
                { value: "newest", label: t("newestFirst") },
                { value: "name", label: t("byName") },
              ]}
            />
          )}
        </div>
        {!q && !mayBrowse && <Vacant title={t("customersAsk")} />}
        {isEmpty && q && <Vacant title={t("customersNotFound", { text: q })}>{add("default")}</Vacant>}
        {isEmpty && !q && (
          <Vacant title={t("customersNone")} hint={t("customersHint")}>
            {importFile}
          </Vacant>
        )}
        {found.items?.length ? <Rows customers={found.items} /> : null}
        <More of={found} />
      </Sheet>
      {dialog === "new" && (
        <CustomerForm
          customer={{}}
          close={(saved) => (saved ? navigate(`/customers/${saved.id}`, { replace: true }) : closeDialog())}
        />
      )}
      {dialog === "import" && mayBrowse && (
        <Suspense>
          <ImportFile close={closeDialog} />
        </Suspense>
      )}
    </>
  );
}

function Rows({ customers }: { customers: CustomerView[] }): ReactElement {
  const { t } = useText();
  return (
    <div className="wide">
      <table className="list customer-list">
        <thead>
          <tr>
            {(["name", "customerContacts", "account", "category", "note"] as const).map((key) => (
              <th key={key}>{t(key)}</th>
            ))}
          </tr>
        </thead>
        <tbody>
          {customers.map((customer) => (
            <tr key={customer.id}>
              <th scope="row">
                <span className="named">
                  <Avatar name={customer.name} />
                  <a href={linkTo.customer(customer.id)}>{customer.name}</a>
                </span>
              </th>
              <td>
                {customer.contacts.map(({ channel, address }, place) => (
                  <span key={`${channel} ${address}`}>
                    {place > 0 && ", "}
                    {channel === "phone" ? <Callable number={address} /> : address}
                  </span>
                ))}
              </td>
              <td>{customer.account}</td>
              <td>{customer.class}</td>
              <td>{customer.note?.replace(/^(.{80}).+$/su, "$1…")}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
