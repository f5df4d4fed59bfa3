// The control for one of the centre's own fields. A stored value that does not fit its type stays until it is replaced.

import { Input, Select } from "antd";
import type { ReactElement } from "react";

import { useText } from "../context";
import { type Field, fits } from "./typed";

/** What a date input holds while only a part of the date is typed. The server refuses it, so no date is lost unnoticed. */
const INCOMPLETE_DATE = "…";

interface Props {
  id: string;
  field: Field;
  /** The value when the form was opened. */
  stored: string;
  value: string;
  change: (value: string) => void;
}

export function TypedInput({ field, stored, value, change, ...props }: Props): ReactElement {
  const { t } = useText();
  const { type = "text", choices = [] } = field;
  if (type === "text")
    return <Input.TextArea {...props} autoSize value={value} onChange={({ target }) => change(target.value)} />;
  if (type === "date" && fits(field, stored)) {
    const read = ({ target }: { target: HTMLInputElement }): void =>
      change(target.validity.badInput ? INCOMPLETE_DATE : target.value);
    const shown = value === INCOMPLETE_DATE ? "" : value;
    return (
      <Input
        {...props}
        type="date"
        max="9999-12-31"
        value={shown}
        onChange={read}
        onBlur={read}
        onKeyUp={({ currentTarget }) => read({ target: currentTarget })}
      />
    );
  }
  if (type === "date" || type === "number")
    return (
      <Input
        {...props}
        autoComplete="off"
        inputMode={type === "number" ? "decimal" : "text"}
        value={value}
        onChange={({ target }) => change(target.value)}
      />
    );
  const yesNo = [
    { value: "yes", label: t("yes") },
    { value: "no", label: t("no") },
  ];
  const options = type === "yes-no" ? yesNo : choices.map((choice) => ({ value: choice, label: choice }));
  return (
    <Select
      {...props}
      allowClear
      showSearch={{ optionFilterProp: "label" }}
      style={{ width: "100%" }}
      value={value || null}
      options={fits(field, stored) ? options : [...options, { value: stored, label: stored }]}
      onChange={(chosen) => change(chosen ?? "")}
    />
  );
}
