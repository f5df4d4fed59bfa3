// The settings of the whole centre. A group that is switched off leaves the nodes' files in force.

import { Switch } from "antd";
import { type ReactElement, useState } from "react";

import { useText } from "../context";
import { Sheet } from "../parts";
import { useDraft } from "./bar";
import type { Draft, Entry } from "./drafts";
import { Fields, Row, type Schema } from "./field";
import { help } from "./help";
import { word } from "./words";
import { ZoneSelect } from "./zone-select";

export function Centre({ draft, schema }: { draft: Draft; schema: Schema }): ReactElement {
  const { language } = useText();
  const { drafts } = useDraft();
  const [centre, setCentre] = useState((draft.entries["centre"] ?? {}) as Entry);
  function set(key: string, value: unknown): void {
    const next = { ...centre, [key]: value };
    setCentre(next);
    drafts.type({ key: "centre", value: Object.values(next).some(Boolean) ? next : null });
  }
  const zone = word(language, "centre.time_zone");
  return (
    <Sheet title={word(language, "section:centre")} data-testid="centre">
      <p className="soft">{help(language, "section:centre")}</p>
      <div className="set-fields">
        <Row label={zone} help={help(language, "centre.time_zone")}>
          <ZoneSelect
            isOptional
            label={zone}
            value={centre["time_zone"] as string | undefined}
            change={(name) => set("time_zone", name)}
          />
        </Row>
        {["numbering", "records"].map((key) => {
          const [label, value] = [word(language, `centre.${key}`), centre[key] as Entry | undefined];
          return (
            <div key={key} className="set-fields">
              <Row label={label} help={help(language, `centre.${key}`)}>
                <Switch aria-label={label} checked={!!value} onChange={(isOn) => set(key, isOn ? {} : undefined)} />
              </Row>
              {value && (
                <Fields of={key} schema={schema.properties?.[key] ?? {}} value={value} change={(to) => set(key, to)} />
              )}
            </div>
          );
        })}
      </div>
    </Sheet>
  );
}
