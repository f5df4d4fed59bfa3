// The dashboard: saved reports that refresh themselves, and the list of all saved reports with their mails.

import { App, Button, Popconfirm, Spin } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { Refused } from "../../api";
import { useDesk, useText } from "../../context";
import { useWork } from "../../orders/asking";
import { Wrong } from "../../orders/parts";
import { Sheet, Vacant, When } from "../../parts";
import { useGet } from "../../query";
import { roleIn } from "../../rights";
import { useSendTo } from "../../send";
import { periodOf } from "../figures";
import { type Definition, REPORTS, useNames } from "./api";
import { FREQUENCIES, periodNameOf } from "./save";
import { ReportView } from "./view";

const REFRESH_MS = 60_000;

export function Dashboard(): ReactElement {
  const { t } = useText();
  const { person } = useDesk();
  const { message } = App.useApp();
  const names = useNames();
  const send = useSendTo(`${REPORTS}/saved`);
  const work = useWork();
  const { answer: all, error } = useGet<Http.StoredReport[]>(`${REPORTS}/saved`, {
    after: ({ subject }) => subject === "reports",
    everyMs: REFRESH_MS,
  });
  if (!all) return error ? <Wrong error={error} /> : <Spin />;
  if (all.length === 0) {
    return (
      <Vacant title={t("rbNoSaved")} hint={t("rbNoSavedHint")}>
        <Button type="primary" href="#/reports/builder">
          {t("rbBuilder")}
        </Button>
      </Vacant>
    );
  }
  const link = (id: number): string => `#/reports/builder?saved=${id}`;

  function row({
    id,
    owner,
    saved: { name, schedule, is_shared },
    next,
    mailed,
    problem,
  }: Http.StoredReport): ReactElement {
    const mayChange = owner === person.agent || roleIn(person, "reports") === "administrator";
    const mail = (): Promise<unknown> => send("POST", `${id}/mail`).then(() => void message.info(t("rbQueued")));
    return (
      <li key={id}>
        <div className="row">
          <a className="staff-link" href={link(id)}>
            {name}
          </a>
          <span className="soft staff-grow">
            {[names.value("agent", owner), is_shared && t("rbIsShared")].filter(Boolean).join(" · ")}
          </span>
          {mayChange && schedule && (
            <Button size="small" disabled={work.isBusy} onClick={() => work.does(mail)}>
              {t("rbMailNow")}
            </Button>
          )}
          {mayChange && (
            <Popconfirm
              title={t("rbDeleteAsk", { name })}
              okButtonProps={{ danger: true }}
              onConfirm={() => work.does(() => send("DELETE", String(id)))}
            >
              <Button size="small" danger aria-label={`${t("remove")} ${name}`}>
                {t("remove")}
              </Button>
            </Popconfirm>
          )}
        </div>
        {schedule && next && (
          <div className="soft small">
            {t(FREQUENCIES[schedule.frequency])} · {schedule.to.join(", ")} · {t("rbNextMail")} <When at={next} />
            {mailed && ` · ${t("rbLastMail")} `}
            {mailed && <When at={mailed} />}
          </div>
        )}
        <Wrong error={problem && new Refused(problem)} />
      </li>
    );
  }
  const shown = all.filter(({ owner, saved }) => saved.on_dashboard && (saved.is_shared || owner === person.agent));
  return (
    <div className="stack">
      <div className="columns">
        {shown.map(({ id, saved: { name, report, period } }) => (
          <ReportView
            key={id}
            title={`${name} · ${t(periodNameOf(period))}`}
            report={report as Definition}
            period={periodOf(periodNameOf(period))}
            names={names}
            everyMs={REFRESH_MS}
            actions={<Button href={link(id)}>{t("rbCustomize")}</Button>}
          />
        ))}
      </div>
      <Sheet title={t("rbSavedReports")} data-testid="saved-reports">
        <ul className="staff-items">{all.map(row)}</ul>
        <Wrong error={work.error} />
      </Sheet>
    </div>
  );
}
