// Where backups go, how often, and how long they are kept.

import { App, Button, Form, InputNumber, Select } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { useText } from "../../context";
import { FormNotice, useForm } from "../../form";
import { colour } from "../../frame/theme";
import { Mark, Sheet, When } from "../../parts";
import { Cancelled } from "../../refused";
import type { Key } from "../../text";
import { useCatalog } from "../objects";
import { useSaveCentre } from "../save";

const DEFAULT = { every_hours: 24, hour: 2, keep_days: 30 };
const INTERVALS = [24, 12, 8, 6, 4, 3, 2, 1, 0];
const INTERVAL_NAMES: Record<number, Key> = { 24: "everyDay", 1: "everyHour", 0: "backupManual" };
const HOURS = Array.from({ length: 24 }, (_, hour) => ({ value: hour, label: `${String(hour).padStart(2, "0")}:00` }));
const DAY_MS = 86_400_000;

export function Schedule({ overview }: { overview: Http.BackupOverview }): ReactElement {
  const { schedule, places, nodes, items } = overview;
  const { t, language } = useText();
  const { modal } = App.useApp();
  const saveCentre = useSaveCentre();
  const timeZone = String(useCatalog().centre["time_zone"] ?? "UTC");
  const form = useForm({ name: "backups", saved: { ...DEFAULT, ...schedule }, about: "/backups", save });
  const { value: times, change, isDirty } = form;
  const place = times.to ?? places[0]?.name ?? "";
  const next = Math.min(...nodes.flatMap((node) => (node.reachable && node.next) || []));
  const isOnDataDisk =
    places.some(({ name, on_data_disk }) => name === place && on_data_disk) ||
    (times.to === schedule?.to && nodes.some((node) => node.on_data_disk));

  async function save({ to, ...times }: Http.BackupSchedule & typeof DEFAULT): Promise<void> {
    const days = times.keep_days;
    const count = items.filter(({ made }) => made < Date.now() - days * DAY_MS).length;
    const isShorter = !schedule?.keep_days || days < schedule.keep_days;
    const question = {
      title: t("backupDeletes", { days, count }),
      okText: t("backupSave"),
      cancelText: t("cancel"),
      okButtonProps: { danger: true },
    };
    if (isShorter && count > 0 && !(await modal.confirm(question))) throw new Cancelled();
    // The first place is not named, because it may have another path on each node.
    if (!(await saveCentre({ backups: to && to !== places[0]?.name ? { ...times, to } : times })))
      throw new Cancelled();
  }

  return (
    <Sheet
      title={t("backupSchedule")}
      extra={
        Number.isFinite(next) ? (
          <Mark tone="free">
            {t("backupNext")}
            {t("colon")}
            <When at={next} />
          </Mark>
        ) : (
          <Mark tone="held">{t("backupOff")}</Mark>
        )
      }
    >
      <Form layout="vertical" onFinish={() => form.submit()}>
        <Form.Item label={t("backupPlace")} htmlFor="backup-place">
          <div className="stack">
            <Select
              id="backup-place"
              value={place}
              options={places.map(({ name }) => ({ value: name }))}
              onChange={(name) => change({ to: name })}
            />
            {isOnDataDisk && (
              <div role="note" style={{ color: colour("held") }}>
                {t("backupSameDisk")}
              </div>
            )}
          </div>
        </Form.Item>
        <div className="row">
          <Form.Item label={t("howOften")} htmlFor="backup-every" style={{ flex: "1 1 10em" }}>
            <Select
              id="backup-every"
              value={times.every_hours}
              onChange={(every_hours) => change({ every_hours })}
              options={INTERVALS.map((hours) => ({
                value: hours,
                label: t(INTERVAL_NAMES[hours] ?? "backupEveryHours", { hours }),
              }))}
            />
          </Form.Item>
          {times.every_hours > 1 && (
            <Form.Item
              label={t("backupHour", { zone: zoneName(timeZone, language) })}
              htmlFor="backup-hour"
              style={{ flex: "1 1 10em" }}
            >
              <Select id="backup-hour" value={times.hour} options={HOURS} onChange={(hour) => change({ hour })} />
            </Form.Item>
          )}
        </div>
        <Form.Item label={t("backupKeep")} htmlFor="backup-days" extra={t("backupKeepHint")}>
          <InputNumber
            id="backup-days"
            min={1}
            max={3650}
            precision={0}
            value={times.keep_days}
            onChange={(keep_days) => keep_days && change({ keep_days })}
          />
        </Form.Item>
        <FormNotice form={form} />
        <div className="row">
          <Button htmlType="submit" disabled={!!schedule && !isDirty}>
            {t("backupSave")}
          </Button>
          {isDirty && (
            <Button type="text" onClick={form.discard}>
              {t("cancel")}
            </Button>
          )}
        </div>
      </Form>
    </Sheet>
  );
}

function zoneName(timeZone: string, language: string): string {
  try {
    const parts = new Intl.DateTimeFormat(language, { timeZone, timeZoneName: "short" }).formatToParts();
    return parts.find(({ type }) => type === "timeZoneName")?.value ?? timeZone;
  } catch {
    // The browser's list of zones may be older than the node's.
    return timeZone;
  }
}
