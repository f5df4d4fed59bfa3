// A button that asks for a spreadsheet, shows its preview in a drawer, and imports it once that is confirmed.

import { Button, Drawer } from "antd";
import type { ReactElement, ReactNode } from "react";
import type { Http } from "tandem-client";

import { useText } from "../context";
import type { Job } from "../jobs/follow";
import { JobProgress } from "../jobs/progress";
import { Pick, Wrong } from "../orders/parts";
import type { Takes } from "../routes";
import { useWrite } from "../write";
import { FilePreview } from "./preview";
import { type FileInput, type FileRoute, type Preview, type Spreadsheet, useSpreadsheet } from "./spreadsheet";

interface Props<R extends FileRoute> {
  label: string;
  route: R;
  input: FileInput<R>;
  limitMib: number;
  /** Imports the file. `input` now has the file and the user's choices. */
  run: (input: Takes<R>, preview: Preview<R>, answers: Record<string, string>) => Promise<unknown>;
  ask?: (preview: Preview<R>) => Http.ImportQuestion[];
  /** What the feature has to ask before the import. `again` repeats the preview. */
  question?: (preview: Preview<R>, again: () => void) => ReactNode;
  /** For a feature that leaves out rows by itself: how many it imports, and what it says of the others. */
  summary?: (preview: Preview<R>) => { count: number; notes: ReactNode };
  job?: Job | undefined;
}

export function ImportButton<R extends FileRoute>(props: Props<R>): ReactElement {
  const sheet = useSpreadsheet(props.route, props.input, props.limitMib, props.ask);
  return (
    <>
      <Pick label={props.label} isBusy={false} take={sheet.choose} />
      {sheet.file && <Confirmation {...props} sheet={sheet} />}
    </>
  );
}

function Confirmation<R extends FileRoute>({
  label,
  run,
  job,
  question,
  summary,
  sheet,
}: Props<R> & { sheet: Spreadsheet<Preview<R>, Takes<R>> }): ReactElement {
  const { t } = useText();
  const { run: write, isBusy, error } = useWrite({ isInline: true });
  const { report, input } = sheet;
  const close = (): void => sheet.choose(undefined);
  const own = sheet.preview && summary?.(sheet.preview);
  const count = own?.count ?? (report?.file?.sheets ?? []).reduce((sum, { accepted }) => sum + accepted, 0);
  const asked = sheet.preview && question?.(sheet.preview, sheet.again);
  const confirm = report && input && !asked && (
    <Button
      type="primary"
      loading={isBusy}
      disabled={count === 0}
      onClick={() => write(() => run(input, report, sheet.answers).then(close))}
    >
      {count > 0 ? t("importNow", { count }) : t("importNothing")}
    </Button>
  );
  return (
    // It stays open during the import, so that a failure is seen.
    <Drawer open size={760} title={label} extra={confirm} closable={!isBusy} onClose={() => isBusy || close()}>
      <div className="stack">
        <b>{sheet.file?.name}</b>
        {job && <JobProgress job={job} />}
        <Wrong error={error} />
        {asked}
        {own?.notes}
        <FilePreview of={sheet} isLocked={isBusy} />
      </div>
    </Drawer>
  );
}
