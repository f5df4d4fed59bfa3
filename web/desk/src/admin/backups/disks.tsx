// How full each node's disk is, and how long it will last.

import { Progress } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { useText } from "../../context";
import { colour } from "../../frame/theme";
import { Hint, Sheet } from "../../parts";

/** A week's growth says little about a longer time. */
const FORECAST_DAYS_MAX = 3 * 365;
const WARN_BELOW_DAYS = 30;

export function size(bytes: number): string {
  const [unit, name] = bytes >= 1e12 ? [1e12, "TB"] : bytes >= 1e9 ? [1e9, "GB"] : [1e6, "MB"];
  return `${(bytes / unit).toFixed(1)} ${name}`;
}

export function Disks({ nodes }: { nodes: Http.BackupNode[] }): ReactElement {
  const { t } = useText();
  return (
    <Sheet title={t("backupDisk")}>
      <div className="stack">
        {nodes.map((node) => (
          <Disk key={node.node} {...node} />
        ))}
      </div>
    </Sheet>
  );
}

function Disk({ node, disk, on_data_disk, place_free_bytes }: Http.BackupNode): ReactElement {
  const { t } = useText();
  if (!disk) return <Hint>{t("backupDiskUnmeasured", { node })}</Hint>;
  const total = disk.used_bytes + disk.free_bytes;
  const label = t("backupDiskFree", { node, free: size(disk.free_bytes), total: size(total) });
  const days = disk.days_left ?? Number.POSITIVE_INFINITY;
  const forecast = disk.bytes_per_day
    ? t(days > FORECAST_DAYS_MAX ? "backupDiskYears" : "backupDiskDays", { days, rate: size(disk.bytes_per_day) })
    : t(disk.bytes_per_day === 0 ? "backupDiskSteady" : "backupDiskUnknown");
  return (
    <div>
      <b>{label}</b>
      <Progress
        aria-label={label}
        percent={(100 * disk.used_bytes) / total}
        showInfo={false}
        strokeColor={colour(days < WARN_BELOW_DAYS ? "talks" : "accent")}
      />
      <div>{forecast}</div>
      {!on_data_disk && typeof place_free_bytes === "number" && (
        <Hint>{t("backupPlaceFree", { free: size(place_free_bytes) })}</Hint>
      )}
    </div>
  );
}
