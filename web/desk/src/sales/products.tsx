// The product catalogue, and the form with which supervisors add and change products.

import { Button, Checkbox, Input, type InputProps } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import { useText } from "../context";
import { useForm } from "../form";
import { Wrong } from "../orders/parts";
import { Mark, Sheet, Vacant } from "../parts";
import { useRead } from "../read";
import type { Call } from "../routes";
import { money, typedMoney } from "./money";
import { amountOf, checkedId, EditCell, Field, Headings, SaveDialog, unusedId } from "./parts";

export function Products({ mayEdit }: { mayEdit: boolean }): ReactElement {
  const { t } = useText();
  const { answer, error } = useRead("GET /sales/products", {});
  const [editing, setEditing] = useState<{ id?: string }>();
  const products = answer?.products ?? [];
  const add = mayEdit && (
    <Button className="sales-end" type="primary" onClick={() => setEditing({})}>
      {t("salesAddProduct")}
    </Button>
  );

  function row(product: Http.Product): ReactElement {
    return (
      <tr key={product.id}>
        <th scope="row">
          {product.name} {product.retired && <Mark>{t("salesRetired")}</Mark>}
        </th>
        <td>{product.id}</td>
        <td>{product.category}</td>
        <td className="number">{money(product.price)}</td>
        <td className="number">{product.sold.toLocaleString("en-GB")}</td>
        <td className="number">{money(product.revenue)}</td>
        {mayEdit && <EditCell name={product.name} edit={() => setEditing({ id: product.id })} />}
      </tr>
    );
  }

  return (
    <Sheet extra={add} data-testid="products">
      <Wrong error={error} />
      {answer && products.length === 0 && <Vacant title={t("salesNoProducts")} hint={t("salesNoProductsHint")} />}
      {products.length > 0 && (
        <div className="wide" tabIndex={mayEdit ? undefined : 0}>
          <table className="list sales-table" style={{ minWidth: 640 }}>
            <Headings
              texts={["salesName", "salesId", "category"]}
              figures={["salesPrice", "salesSold", "salesRevenue"]}
            >
              {mayEdit && <td />}
            </Headings>
            <tbody>{products.map(row)}</tbody>
          </table>
        </div>
      )}
      {editing && <ProductForm id={editing.id} all={products} close={() => setEditing(undefined)} />}
    </Sheet>
  );
}

interface FormProps {
  id: string | undefined;
  all: Http.Product[];
  close: () => void;
}

function ProductForm({ id, all, close }: FormProps): ReactElement {
  const { t } = useText();
  const product = all.find((one) => one.id === id);
  // The offer stays as it is, or a repeated save would add a second product.
  const [offered] = useState(unusedId("P", all));
  const saved = {
    id: id ?? offered,
    name: product?.name ?? "",
    category: product?.category ?? "",
    price: product ? typedMoney(product.price) : "",
    retired: product?.retired ?? false,
  };
  const form = useForm({ name: `product.${id ?? ""}`, saved });
  const categories = new Set(all.flatMap(({ category }) => category ?? []));
  const input = (key: "id" | "name" | "category" | "price", props?: InputProps): ReactElement => (
    <Input {...props} value={form.value[key]} onChange={({ target }) => form.change({ [key]: target.value })} />
  );

  function save(call: Call): Promise<unknown> {
    const { id: typedId, price, ...rest } = form.value;
    const isOfferTaken = typedId === offered && all.some((one) => one.id === offered && one.name !== rest.name);
    const path = { id: id ?? (isOfferTaken ? unusedId("P", all) : checkedId(t, typedId, all)) };
    return call("PUT /sales/products/{id}", { path, json: { ...rest, price: amountOf(t, price) } });
  }

  return (
    <SaveDialog
      title={t(product ? "salesEditProduct" : "salesAddProduct")}
      form={form}
      reads="GET /sales/products"
      save={save}
      close={close}
    >
      <Field label={t("salesName")}>{input("name")}</Field>
      <Field label={t("salesPrice")}>{input("price", { inputMode: "decimal" })}</Field>
      <Field label={t("category")}>{input("category", { list: "sales-categories" })}</Field>
      <datalist id="sales-categories">
        {[...categories].map((value) => (
          <option key={value} value={value} />
        ))}
      </datalist>
      <Field label={t("salesId")}>{input("id", { disabled: Boolean(product) })}</Field>
      {product && (
        <Checkbox checked={form.value.retired} onChange={({ target }) => form.change({ retired: target.checked })}>
          {t("salesRetired")}
        </Checkbox>
      )}
    </SaveDialog>
  );
}
