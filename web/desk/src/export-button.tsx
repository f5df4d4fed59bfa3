// Saves what a page or a sheet shows as a file, or says why that failed.

import { Button, Dropdown } from "antd";
import type { ReactNode } from "react";

import { useText } from "./context";
import { saveAs } from "./customers/save";
import { Icon } from "./frame/icons";
import { useWrite } from "./write";

interface Props {
  /** The file's name, without its extension. */
  name: string;
  /** Extensions. Several make a menu. */
  formats?: [string, ...string[]];
  file: (format: string) => Promise<Blob>;
  /** Replaces "Export" where the file holds more than is shown. */
  label?: string | undefined;
  "aria-label"?: string | undefined;
  disabled?: boolean;
}

const formatName = (format: string): string => (format === "xlsx" ? "Excel" : format.toUpperCase());

export function ExportButton({ name, formats = ["xlsx"], file, label, ...rest }: Props): ReactNode {
  const { t } = useText();
  const { run, isBusy } = useWrite();
  const save = (format: string) => run(async () => saveAs(await file(format), `${name}.${format}`));
  const button = {
    ...rest,
    loading: isBusy,
    icon: <Icon name="download" size={16} />,
    title: formats.map(formatName).join(", "),
    children: label ?? t("exportFile"),
  };
  if (formats.length === 1) return <Button {...button} onClick={() => save(formats[0])} />;
  const items = formats.map((key) => ({ key, label: formatName(key), onClick: () => save(key) }));
  return (
    <Dropdown autoFocus trigger={["click"]} menu={{ items }}>
      <Button {...button} aria-haspopup="menu" />
    </Dropdown>
  );
}
