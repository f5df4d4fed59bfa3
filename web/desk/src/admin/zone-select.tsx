// Chooses a time zone by its name, its city or what people call its time.

import { Select } from "antd";
import { type ReactElement, useMemo } from "react";

import { TabLeaves } from "./controls";

/** Browsers list some zones only under former names, and no zone is named after Beijing. */
const OTHER_NAMES: Record<string, string> = {
  "Asia/Shanghai": "Beijing China 北京时间 上海 中国",
  "Asia/Hong_Kong": "香港",
  "Asia/Macau": "澳门",
  "Asia/Taipei": "台北",
  "Asia/Urumqi": "乌鲁木齐",
  "Asia/Calcutta": "Asia/Kolkata India",
  "Asia/Katmandu": "Asia/Kathmandu",
  "Asia/Rangoon": "Asia/Yangon",
  "Asia/Saigon": "Asia/Ho_Chi_Minh Ho Chi Minh",
  "Europe/Kiev": "Europe/Kyiv",
};

interface Props {
  label: string;
  value: string | undefined;
  change: (zone: string | undefined) => void;
  isOptional?: boolean;
}

export function ZoneSelect({ label, value, change, isOptional = false }: Props): ReactElement {
  const options = useMemo(
    () =>
      [...new Set(["UTC", ...Intl.supportedValuesOf("timeZone")])].map((zone) => ({
        value: zone,
        label: zone,
        names: `${zone} ${zone.replaceAll("_", " ")} ${OTHER_NAMES[zone] ?? ""}`,
      })),
    [],
  );
  return (
    <TabLeaves>
      <Select
        showSearch={{ optionFilterProp: "names" }}
        allowClear={isOptional}
        aria-label={label}
        style={{ width: "100%" }}
        value={value ?? null}
        onChange={(zone) => change(zone ?? undefined)}
        options={options}
      />
    </TabLeaves>
  );
}
