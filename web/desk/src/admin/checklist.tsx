// The steps to the first real call. Nobody ticks them: each mark is what the node has found.

import { Button, Spin } from "antd";
import type { ReactElement } from "react";

import { useText } from "../context";
import { errorText, sentence } from "../errors";
import { HOME } from "../home";
import { Mark, Sheet } from "../parts";
import { workers } from "../plain-http";
import { useRead } from "../read";
import type { Key } from "../text";
import { useCatalog } from "./objects";
import { useSaveCentre } from "./save";
import { word } from "./words";

const POLL = { everyMs: 4_000 };

type Action = [label: string, link: string];

export function Checklist(): ReactElement {
  const { t, language } = useText();
  const [catalog, saveCentre] = [useCatalog(), useSaveCentre()];
  const checks = useRead("GET /checklist", {}, POLL);
  const https = useRead("GET /https", {});
  const backups = useRead("GET /backups", {}, { everyMs: 15_000 });
  const add = (kind: string): Action => [
    t("addOne", { what: word(language, `one:${kind}`) }),
    `#/admin/${kind}/new?from=checklist`,
  ];
  const open = (label: Key, page: string): Action => [t(label), `#/${page}`];
  const trunk = catalog.all("trunk")[0];
  const steps: [check: string, title: Key, hint: Key, ...Action[]][] = [
    ["https", "turnOnHttps", "goLiveHttpsHint", open("goLiveSetUp", "admin/https")],
    ["people", "goLivePeople", "goLivePeopleHint", add("queue"), open("goLiveAddPeople", "admin/agent")],
    ["trunk", "goLiveTrunk", "goLiveTrunkHint", trunk ? open("goLiveStatus", "admin/trunk") : add("trunk")],
    ["number", "goLiveNumber", "goLiveNumberHint", add("calendar"), add("menu"), add("number")],
    ["test_call", "goLiveCall", "goLiveCallHint", open("goLiveDesk", "desk")],
    [
      "emergency",
      "goLiveEmergency",
      "goLiveEmergencyHint",
      open("goLiveSetUp", `admin/trunk/${trunk?.id ?? "new"}?field=emergency_numbers&from=checklist`),
    ],
    [
      "retention",
      "goLiveRetention",
      "goLiveRetentionHint",
      open(
        "goLiveSetUp",
        catalog.all("retention").length > 0 ? "admin/retention" : "admin/retention/new?field=keep_days&from=checklist",
      ),
    ],
    ["backup", "goLiveBackup", "goLiveBackupHint", open("goLiveSetUp", "admin/backups")],
  ];
  // The service worker may have fetched this page from another node.
  const url = workers()?.controller ? undefined : document.getElementById("page")?.dataset["url"];
  const wrongUrl = url && url !== HOME ? t("goLiveProxyUrl", { url, home: HOME }) : undefined;
  const results = new Map<string, { done: boolean; detail?: string | undefined }>([
    // A proxy in front of the node may be what provides HTTPS.
    [
      "https",
      {
        done: !wrongUrl && (location.protocol === "https:" || !!https.answer?.active),
        detail: wrongUrl ?? (https.answer?.active && !https.answer.required ? t("goLivePlainOpen") : https.error),
      },
    ],
    ["backup", { done: !!backups.answer?.last_verified, detail: backups.error }],
    ...(checks.answer?.items ?? []).map(
      ({ check, done, detail }) => [check, { done, detail: detail ? errorText(language, detail) : undefined }] as const,
    ),
  ]);
  const left = steps.map(([check]) => check).filter((check) => !results.get(check)?.done);
  const extra = checks.answer && (
    <>
      <Mark tone={left.length > 0 ? "held" : "free"}>
        {t("goLiveProgress", { done: steps.length - left.length, all: steps.length })}
      </Mark>
      {!!catalog.centre["setting_up"] && (
        <Button
          size="small"
          type={left.length > 0 ? "text" : "primary"}
          onClick={() => saveCentre({ setting_up: null })}
        >
          {t(left.length > 0 ? "goLiveDismiss" : "goLiveFinish")}
        </Button>
      )}
    </>
  );
  return (
    <Sheet title={t("goLiveTitle")} extra={extra} data-testid="checklist">
      {checks.error ? (
        <div role="alert" className="set-fault">
          {checks.error}
        </div>
      ) : (
        !checks.answer && <Spin />
      )}
      {checks.answer && (
        <ol className="admin-checks">
          {steps.map(([check, title, hint, ...actions], at) => {
            const { done = false, detail } = results.get(check) ?? {};
            return (
              <li key={check} data-check={check} data-done={done}>
                <span role="img" aria-label={t(done ? "goLiveDone" : "goLiveOpen")}>
                  {done ? "✓" : at + 1}
                </span>
                <div>
                  <b>{t(title)}</b>
                  {!done && <div className="soft small">{t(hint)}</div>}
                  {detail && <div className="small">{sentence(detail)}</div>}
                </div>
                <div className="row">
                  {actions.map(([label, link]) => (
                    <Button key={link} size="small" href={link}>
                      {label}
                    </Button>
                  ))}
                </div>
              </li>
            );
          })}
        </ol>
      )}
    </Sheet>
  );
}
