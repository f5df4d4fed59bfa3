// For administrators: the libraries with their rights, and all of them as one archive.

import { App, Button, Checkbox, Input, Select } from "antd";
import { useState } from "react";
import type { Http } from "tandem-client";

import { useColleagues } from "../colleagues";
import { useDesk, useText } from "../context";
import { ExportButton } from "../export-button";
import { FormNotice, useForm } from "../form";
import { useJob } from "../jobs/follow";
import { JobProgress } from "../jobs/progress";
import { Form, Pick, Wrong } from "../orders/parts";
import { Sheet } from "../parts";
import { useWrite } from "../write";
import { libraryName, optionsOf } from "./words";

const RIGHTS = { readers: "knowRightRead", writers: "knowRightWrite", reviewers: "knowRightReview", approvers: "knowRightApprove", publishers: "knowRightPublish" } as const;
const SWITCHES = { public: "knowPublic", needs_review: "knowNeedsReview", four_eyes: "knowFourEyes" } as const;
const ROLES = { handler: "knowEverybody", agent: "knowFromAgents", supervisor: "knowFromSupervisors", administrator: "knowAdministrators" } as const;

const BLANK: Http.Library = {
  number: 0, four_eyes: true, readers: { role: "handler" }, writers: { role: "agent" }, reviewers: { role: "supervisor" }, approvers: { role: "supervisor" }, publishers: { role: "supervisor" },
};

const IMPORT_WITHIN_MS = 3_600_000;

function Rights({ saved, close }: { saved: Http.Library; close: () => void }) {
  const form = useForm({ name: `library.${saved.number}`, saved });
  const { value: library, change } = form;
  const { t } = useText();
  const { modal } = App.useApp();
  const chosen = optionsOf(RIGHTS, t).flatMap(({ value }) => library[value]?.people ?? []);
  const colleagues = useColleagues({ chosen: [...new Set(chosen)], label: ({ name }) => name });
  const remove = () => modal.confirm({
    title: t("knowDeleteAsk", { title: libraryName(library, t) }), okText: t("knowDelete"), cancelText: t("cancel"), okButtonProps: { danger: true },
    onOk: () => form.submit(({ number = 0 }, call) => call("DELETE /libraries/{library}", { path: { library: number } }).then(close)),
  });
  return (
    <Form send={() => form.submit((json, call) => call("POST /libraries", { json }).then(close))}>
      <label className="order-field">{t("knowLibraryName")}<Input autoFocus required={library.number !== 1} maxLength={100} value={library.name} onChange={(event) => change({ name: event.target.value })} /></label>
      {optionsOf(SWITCHES, t).map(({ value, label }) => <Checkbox key={value} checked={library[value]} onChange={(event) => change({ [value]: event.target.checked })}>{label}</Checkbox>)}
      {optionsOf(RIGHTS, t).map(({ value, label }) => (
        <div key={value} className="know-right">
          <span>{label}</span>
          <Select aria-label={`${label}${t("colon")}${t("role")}`} value={library[value]?.role ?? "administrator"} options={optionsOf(ROLES, t)} onChange={(role) => change({ [value]: { ...library[value], role } })} />
          <Select
            mode="tags" aria-label={`${label}${t("colon")}${t("knowPeople")}`} placeholder={t("knowPeople")} value={library[value]?.people ?? []}
            {...colleagues} onChange={(people) => change({ [value]: { ...library[value], people } })}
          />
        </div>
      ))}
      <FormNotice form={form} />
      <div className="row">
        <Button type="primary" htmlType="submit" loading={form.isBusy}>{t("save")}</Button>
        <Button onClick={() => (form.discard(), close())}>{t("cancel")}</Button>
        {(library.number ?? 0) > 1 && <Button danger onClick={remove}>{t("knowDelete")}</Button>}
      </div>
    </Form>
  );
}

export function Libraries({ libraries }: { libraries: Http.LibraryView[] }) {
  const { api } = useDesk();
  const { t } = useText();
  const { message } = App.useApp();
  const [number, edit] = useState<number>();
  const edited = number === 0 ? BLANK : libraries.find(({ library }) => library.number === number)?.library;
  const { isBusy, error, run: does } = useWrite({ isInline: true });
  const { job, run } = useJob();
  const take = (body: File) => does(async () => {
    const { taken } = await run("POST /knowledge/archive", { body }, IMPORT_WITHIN_MS);
    void message.success(t("knowTaken", { count: taken }));
  });
  return (
    <div className="know-two">
      <div className="stack">
        <Sheet title={t("knowLibraries")} extra={<Button onClick={() => edit(0)}>{t("knowNewLibrary")}</Button>}>
          <ul className="know-tree">
            {libraries.map(({ library, folders }) => (
              <li key={library.number}>
                <button type="button" aria-current={library.number === edited?.number} onClick={() => edit(library.number)}>
                  <span>{libraryName(library, t)} {library.public && <span className="know-tag">{t("knowForCustomers")}</span>}</span>
                  <span className="number small">{folders.reduce((sum, of) => sum + of.articles, 0)}</span>
                </button>
              </li>
            ))}
          </ul>
        </Sheet>
        <Sheet title={t("knowWhole")}>
          <p className="soft">{t("knowWholeHint")}</p>
          <div className="row">
            <ExportButton name="knowledge" formats={["zip"]} disabled={isBusy} file={() => api.download("GET /knowledge/archive", {})} />
            <Pick label={t("knowImport")} isBusy={isBusy} take={take} />
          </div>
          {job && <JobProgress job={job} />}
          <Wrong error={error} />
        </Sheet>
      </div>
      {edited && <Sheet data-testid="library" title={edited.number ? libraryName(edited, t) : t("knowNewLibrary")}><Rights key={edited.number} saved={edited} close={() => edit(undefined)} /></Sheet>}
    </div>
  );
}
