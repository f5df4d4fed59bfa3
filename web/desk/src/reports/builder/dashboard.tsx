// The dashboard: saved reports that refresh themselves, and the list of all saved reports with their mails.

import { App, Button, Popconfirm, Spin } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { Refused } from "../../api";
import { useDesk, useText } from "../../context";
import { useNames } from "../../names";
import { Wrong } from "../../orders/parts";
import { Sheet, Vacant, When } from "../../parts";
import { useRead } from "../../read";
import { roleIn } from "../../rights";
import { useWrite } from "../../write";
import { periodOf } from "../figures";
import type { Definition } from "./api";
import { FREQUENCIES, periodNameOf } from "./save";
import { ReportView } from "./view";

/** A dashboard may stay open overnight, when its periods move on. */
const REFRESH_MS = 60_000;

export function Dashboard(): ReactElement {
  const { t } = useText();
  const { person } = useDesk();
  const { message } = App.useApp();
  const nameOf = useNames();
  const { run, isBusy } = useWrite();
  const { answer: all, error } = useRead("GET /reports/saved", {}, { everyMs: REFRESH_MS });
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
    const path = { report: id };
    const mail = () =>
      run((call) => call("POST /reports/saved/{report}/mail", { path }).then(() => void message.info(t("rbQueued"))));
    return (
      <li key={id}>
        <div className="row">
          <a className="staff-link" href={link(id)}>
            {name}
          </a>
          <span className="soft staff-grow">
            {[nameOf("person", owner), is_shared && t("rbIsShared")].filter(Boolean).join(" · ")}
          </span>
          {mayChange && schedule && (
            <Button size="small" disabled={isBusy} onClick={mail}>
              {t("rbMailNow")}
            </Button>
          )}
          {mayChange && (
            <Popconfirm
              title={t("rbDeleteAsk", { name })}
              okButtonProps={{ danger: true }}
              onConfirm={() => run((call) => call("DELETE /reports/saved/{report}", { path }))}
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
            actions={<Button href={link(id)}>{t("rbCustomize")}</Button>}
          />
        ))}
      </div>
      <Sheet title={t("rbSavedReports")} data-testid="saved-reports">
        <ul className="staff-items">{all.map(row)}</ul>
      </Sheet>
    </div>
  );
}
