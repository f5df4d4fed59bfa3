// The parts of a rule set that are lists: consent for recorded messages, caps, holidays and regional rules.
//
// The server leaves out empty lists, so each may be missing.

import "./rules.css";

import { Button, Checkbox, Input, InputNumber, Select } from "antd";
import type { ReactElement, ReactNode } from "react";
import type { Http } from "tandem-client";
import { useText } from "../../context";
import type { Key } from "../../text";
import { Labelled } from "../parts";
import { valueAt } from "../planner/fields";
import { Field, Group, useSettings } from "../planner/inputs";
import { usePurposes } from "./purposes";
import { weekdays } from "./summary";

export function RuleFields(): ReactElement {
  const { t } = useText();
  const { values, change } = useSettings();
  const regions = useList("rules.regions");
  return (
    <>
      <Field at="rules.callbacks_keep_limits" />
      <Group at="rules.recorded_needs_consent">
        <Checkbox.Group
          options={usePurposes()}
          value={values.rules?.recorded_needs_consent ?? []}
          onChange={(chosen) => change("rules.recorded_needs_consent", chosen)}
        />
      </Group>
      <Group at="rules.caps">
        <Caps at="rules.caps" />
      </Group>
      <Group at="rules.holidays">
        <Holidays at="rules.holidays" />
      </Group>
      <Group at="rules.regions">
        <div className="stack">
          {regions.paths.map((at, place) => (
            <Region key={at} at={at} name={`${t("ruleRegions")} ${place + 1}`} remove={() => regions.remove(place)} />
          ))}
          <div>
            <Button onClick={() => regions.add({})}>{t("ruleAddRegion")}</Button>
          </div>
        </div>
      </Group>
    </>
  );
}

function useList(at: string): { paths: string[]; add: (row: object) => void; remove: (place: number) => void } {
  const { values, change } = useSettings();
  const rows = (valueAt(values, at) ?? []) as object[];
  return {
    paths: rows.map((_, place) => `${at}.${place}`),
    add: (row) => change(at, [...rows, row]),
    remove: (place) => change(at, rows.toSpliced(place, 1)),
  };
}

/** Hours may be left out, which means no calls. */
export function TextCell({
  at,
  label,
  isHours = false,
}: {
  at: string;
  label: string;
  isHours?: boolean;
}): ReactElement {
  const { t } = useText();
  const { values, change } = useSettings();
  return (
    <Labelled label={label}>
      <Input
        autoComplete="off"
        placeholder={isHours ? t("planNoCalls") : ""}
        value={String(valueAt(values, at) ?? "")}
        onChange={({ target }) => change(at, target.value || (isHours ? undefined : ""))}
      />
    </Labelled>
  );
}

function NumberCell({ at, label, max }: { at: string; label: string; max: number }): ReactElement {
  const { values, change } = useSettings();
  return (
    <Labelled label={label}>
      <InputNumber
        min={1}
        max={max}
        precision={0}
        value={valueAt(values, at) as number}
        onChange={(value) => value && change(at, value)}
      />
    </Labelled>
  );
}

interface ListProps {
  at: string;
  title: Key;
  add: Key;
  blank: object;
  row: (at: string) => ReactNode;
}

function List({ at, title, add, blank, row }: ListProps): ReactElement {
  const { t } = useText();
  const list = useList(at);
  return (
    <div className="stack">
      {list.paths.map((path, place) => (
        <div key={path} className="rule-row">
          {row(path)}
          <Button aria-label={`${t("remove")} ${t(title)} ${place + 1}`} onClick={() => list.remove(place)}>
            {t("remove")}
          </Button>
        </div>
      ))}
      <div>
        <Button onClick={() => list.add(blank)}>{t(add)}</Button>
      </div>
    </div>
  );
}

function Caps({ at }: { at: string }): ReactElement {
  const { t } = useText();
  const row = (path: string): ReactNode => (
    <>
      <NumberCell at={`${path}.attempts`} label={t("ruleCapAttempts")} max={100} />
      <NumberCell at={`${path}.days`} label={t("ruleCapDays")} max={365} />
    </>
  );
  return <List at={at} title="ruleCaps" add="ruleAddCap" blank={{ attempts: 7, days: 7 }} row={row} />;
}

function Holidays({ at }: { at: string }): ReactElement {
  const { t } = useText();
  const row = (path: string): ReactNode => (
    <>
      <TextCell at={`${path}.date`} label={t("date")} />
      <TextCell at={`${path}.name`} label={t("ruleHolidayName")} />
      <TextCell at={`${path}.hours`} label={t("ruleHolidayHours")} isHours />
    </>
  );
  return <List at={at} title="ruleHolidays" add="ruleAddHoliday" blank={{ date: "" }} row={row} />;
}

function Region({ at, name, remove }: { at: string; name: string; remove: () => void }): ReactElement {
  const { t, language } = useText();
  const { values, change } = useSettings();
  const { regions = [], hours = {}, needs_consent = false } = valueAt(values, at) as Http.RegionalRules;
  const hasHours = Object.keys(hours).length > 0;
  const codes = (
    <Select
      mode="tags"
      open={false}
      suffixIcon={null}
      tokenSeparators={[",", "，", " "]}
      value={regions}
      onChange={(chosen) => change(`${at}.regions`, chosen)}
    />
  );
  return (
    <fieldset className="rule-region stack" aria-label={name}>
      <Labelled label={t("ruleRegionCodes")}>{codes}</Labelled>
      <div className="row">
        <Checkbox checked={needs_consent} onChange={({ target }) => change(`${at}.needs_consent`, target.checked)}>
          {t("ruleRegionConsent")}
        </Checkbox>
        <Checkbox checked={hasHours} onChange={() => change(`${at}.hours`, hasHours ? {} : values.rules?.hours)}>
          {t("ruleRegionHours")}
        </Checkbox>
        <Button size="small" onClick={remove}>
          {t("ruleRemoveRegion")}
        </Button>
      </div>
      {hasHours && (
        <div className="plan-week">
          {weekdays(language).map(([day, label]) => (
            <TextCell key={day} at={`${at}.hours.${day}`} label={label} isHours />
          ))}
        </div>
      )}
      <Caps at={`${at}.caps`} />
      <Holidays at={`${at}.holidays`} />
    </fieldset>
  );
}
