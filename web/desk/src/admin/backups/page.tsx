// Backups: taking one now, what each node is doing, and the list.

import { Alert, App, Button, Table } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { TechnicalDetails } from "../../cluster/alarm";
import { useText } from "../../context";
import { wrong } from "../../desk";
import { Head, Hint, Mark, Sheet, Vacant, When } from "../../parts";
import { useCall, useRoute } from "../../routes";
import type { Key } from "../../text";
import { Disks, size } from "./disks";
import { Schedule } from "./schedule";

const POLL = { everyMs: 2_000 };

const PROBLEMS: Record<Http.BackupProblem, Key> = {
  "not-allowed": "backupNotAllowed",
  unreachable: "backupUnreachable",
  "no-room": "backupNoRoom",
  incomplete: "backupIncomplete",
  damaged: "backupFoundDamage",
  other: "backupOther",
};

export default function BackupsPage(): ReactElement {
  const { t } = useText();
  const { message } = App.useApp();
  const call = useCall();
  const { answer, error, again } = useRoute("GET /backups", {}, POLL);
  const isDoing = (task: Http.BackupTask): boolean =>
    !!answer?.nodes.some((node) => node.reachable && node.task === task);
  const request = (route: "POST /backups" | "POST /backups/verify"): void =>
    void call(route, {}).then(again, (failure: unknown) => message.error(wrong(failure)));
  return (
    <>
      <Head title={t("backupsTitle")}>
        <Button
          disabled={!answer?.items.length}
          loading={isDoing("verify")}
          onClick={() => request("POST /backups/verify")}
        >
          {t("backupVerify")}
        </Button>
        <Button
          type="primary"
          disabled={!answer?.places.length}
          loading={isDoing("back-up")}
          onClick={() => request("POST /backups")}
        >
          {t("backupNow")}
        </Button>
      </Head>
      <div className="stack">
        {error && <Alert type="error" showIcon title={error} />}
        {answer && (
          <>
            {answer.nodes.map((node) => (
              <NodeNotice key={node.node} {...node} />
            ))}
            <div className="columns">
              <Schedule overview={answer} saved={again} />
              <div className="stack">
                <Disks nodes={answer.nodes} />
                <List items={answer.items} />
              </div>
            </div>
          </>
        )}
      </div>
    </>
  );
}

function NodeNotice({ node, reachable, task, failure }: Http.BackupNode): ReactElement {
  const { t } = useText();
  const doing = task === "verify" ? "backupVerifying" : "backupTaking";
  return (
    <>
      {failure && (
        <Alert
          type="error"
          showIcon
          title={
            <>
              {t("backupFailed", { node })} · <When at={failure.at} />
            </>
          }
          description={
            <>
              {t(PROBLEMS[failure.problem])}
              <TechnicalDetails text={failure.detail} />
            </>
          }
        />
      )}
      {(task || !reachable) && (
        <div role="status" className="notice">
          {t(reachable ? doing : "backupNodeDown", { node })}
        </div>
      )}
    </>
  );
}

function List({ items }: { items: Http.ListedBackup[] }): ReactElement {
  const { t } = useText();
  if (items.length === 0)
    return (
      <Sheet>
        <Vacant title={t("backupNone")} hint={t("backupNoneHint")} />
      </Sheet>
    );
  const state = ({ checked, damaged, missing_files }: Http.ListedBackup): ReactElement => (
    <div className="row">
      {checked ? (
        <>
          <Mark tone={damaged ? "talks" : "free"}>{t(damaged ? "backupDamaged" : "backupVerified")}</Mark>
          <When at={checked} />
        </>
      ) : (
        <Mark>{t("backupUnverified")}</Mark>
      )}
      {missing_files > 0 && <span>{t("backupMissing", { count: missing_files })}</span>}
    </div>
  );
  return (
    <Sheet title={t("backupList")} data-testid="backups">
      <div className="stack">
        <Table<Http.ListedBackup>
          size="small"
          rowKey={({ node, made }) => `${node} ${made}`}
          pagination={{ pageSize: 10, hideOnSinglePage: true, showSizeChanger: false }}
          dataSource={items}
          columns={[
            { title: t("backupMade"), render: (_, { made }) => <When at={made} /> },
            { title: t("node"), dataIndex: "node" },
            { title: t("backupSize"), render: (_, { bytes }) => (bytes ? size(bytes) : "–") },
            { title: t("backupState"), render: (_, backup) => state(backup) },
          ]}
        />
        <Hint>{t("backupRestoreHint")}</Hint>
      </div>
    </Sheet>
  );
}
