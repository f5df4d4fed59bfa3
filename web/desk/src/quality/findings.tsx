// The findings in one contact: each plays its evidence, and a supervisor confirms or overrules it.

import { Button } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import { useDesk, useText } from "../context";
import { OneOf } from "../inbox/settings/fields";
import { Sheet } from "../parts";
import { SaveDialog } from "../sales/parts";
import { useWrite } from "../write";
import type { Choices } from "./api";
import type { Moments } from "./contact";
import { detailOf, FindingMark } from "./parts";

interface Props {
  findings: Http.QualityFinding[];
  choices: Choices;
  moments: Moments;
}

export function FindingList({ findings, choices, moments }: Props): ReactElement {
  const { t } = useText();
  const { api, person } = useDesk();
  const { run } = useWrite();
  const [assigning, setAssigning] = useState<{ finding: number; course: string | null }>();
  const decide = (finding: number, is_right: boolean, course: number | null = null): Promise<unknown> =>
    api.call("POST /quality/findings/{finding}", { path: { finding }, json: { is_right, course } });

  function actions({ number, state }: Http.QualityFinding): ReactElement {
    return (
      <>
        <Button size="small" disabled={state === "confirmed"} onClick={() => run(() => decide(number, true))}>
          {t("qaConfirm")}
        </Button>
        <Button size="small" disabled={state === "overruled"} onClick={() => run(() => decide(number, false))}>
          {t("qaOverrule")}
        </Button>
        {choices.courses.length > 0 && (
          <Button
            size="small"
            onClick={() => setAssigning({ finding: number, course: choices.courses[0]?.value ?? null })}
          >
            {t("qaAssignCourse")}
          </Button>
        )}
      </>
    );
  }
  return (
    <Sheet title={t("qaFindings")} data-testid="findings">
      <ul className="staff-items">
        {findings.map((finding) => {
          const { number, name, evidence, decided_by, course } = finding;
          const facts = [
            detailOf(t, evidence),
            choices.nameOf(evidence.agent),
            decided_by && t("qaDecidedBy", { name: choices.nameOf(decided_by) }),
          ];
          return (
            <li key={number}>
              <div className="row">
                <b>{name}</b>
                <FindingMark finding={finding} />
              </div>
              <div className="soft">{facts.filter(Boolean).join(" · ")}</div>
              {course && (
                <div className="soft">{t("qaCourseGiven", { course: choices.known?.courses[course] ?? course })}</div>
              )}
              <div className="row">
                {moments.show && (
                  <Button size="small" onClick={() => moments.show?.(evidence.from)}>
                    {t("qaShowEvidence", { time: moments.name(evidence.from) })}
                  </Button>
                )}
                {choices.isReviewer && evidence.agent !== person.agent && actions(finding)}
              </div>
            </li>
          );
        })}
      </ul>
      {assigning && (
        <SaveDialog
          title={t("qaAssignCourse")}
          close={() => setAssigning(undefined)}
          save={() => decide(assigning.finding, true, Number(assigning.course))}
        >
          <OneOf
            label={t("qaCourse")}
            value={assigning.course}
            options={choices.courses}
            change={(course) => setAssigning({ ...assigning, course })}
          />
        </SaveDialog>
      )}
    </Sheet>
  );
}
