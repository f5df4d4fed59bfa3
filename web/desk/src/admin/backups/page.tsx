// Backups: taking one now, what each node is doing, and the list.

import { Alert, Button, Table } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { TechnicalDetails } from "../../cluster/alarm";
import { useText } from "../../context";
import { Head, Hint, Mark, Sheet, Vacant, When } from "../../parts";
import { useRead } from "../../read";
import type { Key } from "../../text";
import { useWrite } from "../../write";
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
  const { run } = useWrite();
  const { answer, error } = useRead("GET /backups", {}, POLL);
  const isDoing = (task: Http.BackupTask): boolean =>
    !!answer?.nodes.some((node) => node.reachable && node.task === task);
  return (
    <>
      <Head title={t("backupsTitle")}>
        <Button
          disabled={!answer?.items.length}
          loading={isDoing("verify")}
          onClick={() => run((call) => call("POST /backups/verify", {}))}
        >
          {t("backupVerify")}
        </Button>
        <Button
          type="primary"
          disabled={!answer?.places.length}
          loading={isDoing("back-up")}
          onClick={() => run((call) => call("POST /backups", {}))}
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
              <Schedule overview={answer} />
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
            { title: t("state"), render: (_, backup) => state(backup) },
          ]}
        />
        <Hint>{t("backupRestoreHint")}</Hint>
      </div>
    </Sheet>
  );
}
