// The product catalogue, and the form with which supervisors add and change products.

import { Button, Checkbox, Input } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import { useText } from "../context";
import { Wrong } from "../orders/parts";
import { Mark, Sheet, Vacant } from "../parts";
import { useCatalogue, useSend } from "./api";
import { money, typedMoney } from "./money";
import { amountOf, checkedId, Field, Headings, SaveDialog, unusedId } from "./parts";

export function Products({ mayEdit }: { mayEdit: boolean }): ReactElement {
  const { t } = useText();
  const { answer, error } = useCatalogue();
  const [editing, setEditing] = useState<{ product?: Http.Product }>();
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
        {mayEdit && (
          <td className="number">
            <Button
              size="small"
              aria-label={`${t("salesEdit")} ${product.name}`}
              onClick={() => setEditing({ product })}
            >
              {t("salesEdit")}
            </Button>
          </td>
        )}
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
              texts={["salesName", "salesId", "salesCategory"]}
              figures={["salesPrice", "salesSold", "salesRevenue"]}
            >
              {mayEdit && <td />}
            </Headings>
            <tbody>{products.map(row)}</tbody>
          </table>
        </div>
      )}
      {editing && <ProductForm product={editing.product} all={products} close={() => setEditing(undefined)} />}
    </Sheet>
  );
}

interface FormProps {
  product: Http.Product | undefined;
  all: Http.Product[];
  close: () => void;
}

function ProductForm({ product, all, close }: FormProps): ReactElement {
  const { t } = useText();
  const send = useSend();
  const [name, setName] = useState(product?.name ?? "");
  const [typedId, setId] = useState(product?.id ?? unusedId("P", all));
  const [category, setCategory] = useState(product?.category ?? "");
  const [price, setPrice] = useState(product ? typedMoney(product.price) : "");
  const [retired, setRetired] = useState(product?.retired ?? false);
  const categories = new Set(all.flatMap(({ category }) => category ?? []));

  async function save(): Promise<void> {
    const id = product?.id ?? checkedId(t, typedId, all);
    await send("PUT", `products/${id}`, { name, category, price: amountOf(t, price), retired });
  }

  return (
    <SaveDialog title={t(product ? "salesEditProduct" : "salesAddProduct")} save={save} close={close}>
      <Field label={t("salesName")}>
        <Input value={name} onChange={({ target }) => setName(target.value)} />
      </Field>
      <Field label={t("salesPrice")}>
        <Input inputMode="decimal" value={price} onChange={({ target }) => setPrice(target.value)} />
      </Field>
      <Field label={t("salesCategory")}>
        <Input list="sales-categories" value={category} onChange={({ target }) => setCategory(target.value)} />
      </Field>
      <datalist id="sales-categories">
        {[...categories].map((value) => (
          <option key={value} value={value} />
        ))}
      </datalist>
      <Field label={t("salesId")}>
        <Input disabled={Boolean(product)} value={typedId} onChange={({ target }) => setId(target.value)} />
      </Field>
      {product && (
        <Checkbox checked={retired} onChange={({ target }) => setRetired(target.checked)}>
          {t("salesRetired")}
        </Checkbox>
      )}
    </SaveDialog>
  );
}
