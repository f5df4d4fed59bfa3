// A button that asks for a spreadsheet, shows its preview in a drawer, and imports it once that is confirmed.

import { Button, Drawer } from "antd";
import type { ReactElement, ReactNode } from "react";
import type { Http } from "tandem-client";

import { useText } from "../context";
import type { Job } from "../jobs/follow";
import { JobProgress } from "../jobs/progress";
import { useWork } from "../orders/asking";
import { Pick, Wrong } from "../orders/parts";
import { FilePreview } from "./preview";
import { type Previewed, type Spreadsheet, useSpreadsheet } from "./spreadsheet";

interface Props<R> {
  label: string;
  route: string;
  limitMib: number;
  /** Imports the file. `path` is the route with the user's choices. */
  run: (path: string, file: File, preview: R, answers: Record<string, string>) => Promise<unknown>;
  ask?: (preview: R) => Http.ImportQuestion[];
  /** What the feature has to ask before the import. `again` repeats the preview. */
  question?: (preview: R, again: () => void) => ReactNode;
  /** For a feature that leaves out rows by itself: how many it imports, and what it says of the others. */
  summary?: (preview: R) => { count: number; notes: ReactNode };
  job?: Job | undefined;
}

export function ImportButton<R extends Previewed>(props: Props<R>): ReactElement {
  const sheet = useSpreadsheet<R>(props.route, props.limitMib, props.ask);
  return (
    <>
      <Pick label={props.label} isBusy={false} take={sheet.choose} />
      {sheet.file && <Confirmation {...props} sheet={sheet} file={sheet.file} />}
    </>
  );
}

function Confirmation<R extends Previewed>({
  label,
  run,
  job,
  question,
  summary,
  sheet,
  file,
}: Props<R> & { sheet: Spreadsheet<R>; file: File }): ReactElement {
  const { t } = useText();
  const { isBusy, error, does } = useWork();
  const { report, path } = sheet;
  const close = (): void => sheet.choose(undefined);
  const own = sheet.preview && summary?.(sheet.preview);
  const count = own?.count ?? (report?.file?.sheets ?? []).reduce((sum, { accepted }) => sum + accepted, 0);
  const asked = sheet.preview && question?.(sheet.preview, sheet.again);
  const confirm = report && !asked && (
    <Button
      type="primary"
      loading={isBusy}
      disabled={count === 0}
      onClick={() => does(() => run(path, file, report, sheet.answers).then(close))}
    >
      {count > 0 ? t("importNow", { count }) : t("importNothing")}
    </Button>
  );
  return (
    // It stays open during the import, so that a failure is seen.
    <Drawer open size={760} title={label} extra={confirm} closable={!isBusy} onClose={() => isBusy || close()}>
      <div className="stack">
        <b>{file.name}</b>
        {job && <JobProgress job={job} />}
        <Wrong error={error} />
        {asked}
        {own?.notes}
        <FilePreview of={sheet} isLocked={isBusy} />
      </div>
    </Drawer>
  );
}
