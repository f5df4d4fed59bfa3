// Learning: one's own file for everybody, the rest for trainers. #/learning/sitting/7 is the address of a paper.

import { Spin } from "antd";
import type { Http } from "tandem-client";

import { usePathParts } from "../address";
import { useDesk, useText } from "../context";
import { useNames } from "../names";
import { Wrong } from "../orders/parts";
import { Head, Mark, Sheet, Vacant } from "../parts";
import { useRead } from "../read";
import { roleIn } from "../rights";
import { TabBar } from "../tab-bar";
import type { Key } from "../text";
import { VisibleRows } from "../visible-rows";
import { Article } from "./articles";
import { place, show } from "./asking";
import { Bank } from "./bank";
import { File, Trainees } from "./file";
import { Far, Sittings } from "./parts";
import { Results } from "./results";
import { Sitting } from "./sitting";
import { CourseFields, ExamFields, PlanFields, Things } from "./things";

const TABS: Record<string, Key> = {
  mine: "learnMine", banks: "learnBanks", exams: "learnExams", courses: "learnCourses", plans: "learnPlans", marking: "learnMarking", trainees: "learnTrainees",
};

export default function LearningPage() {
  const { person } = useDesk();
  const { t } = useText();
  const isTrainer = ["supervisor", "administrator"].includes(roleIn(person, "training"));
  const [part = "", shown = ""] = usePathParts();
  const tab = part === "sitting" || (isTrainer && Object.hasOwn(TABS, part)) ? part : "mine";
  const { answer: setup, error } = useRead("GET /learning", isTrainer ? {} : undefined);
  const waiting = setup?.to_mark.length ? ` (${setup.to_mark.length})` : "";
  const tabs = Object.entries(TABS).map(([value, key]) => ({ value, label: t(key) + (value === "marking" ? waiting : "") }));
  return (
    <>
      <Head title={t("learning")} />
      {isTrainer && <TabBar label={t("learning")} tabs={tabs} value={tab} onChange={show} />}
      {tab === "sitting" ? <Sitting key={shown} number={Number(shown)} />
        : tab === "mine" ? <File person={person.agent} />
        : tab === "trainees" && shown ? <File key={shown} person={shown} />
        : setup ? <Trainer key={tab} tab={tab} shown={shown} setup={setup} />
        : error ? <Wrong error={error} /> : <Spin />}
    </>
  );
}

function Trainer({ setup, ...which }: { tab: string; shown: string; setup: Http.LearningSetup }) {
  const { t } = useText();
  const { answer, error } = useRead("GET /learning/trainees", ["banks", "courses"].includes(which.tab) ? undefined : {});
  const all = answer?.items ?? [];
  const names = new Map(all.map(({ trainee }) => [trainee.person, trainee.name]));
  const name = useNames();
  // A workbook cannot wait for names that are looked up.
  const nameOf = (person: string) => names.get(person) ?? name("person", person);
  const archived = setup.archived_articles ?? [];
  switch (which.tab) {
    case "banks":
      return <Things {...which} all={setup.banks} words={["learnBankNew", "learnBankHint"]} blank={{ title: "" }} thing={(bank) => ({ bank })} more={({ number }) => <Bank bank={number} />} />;
    case "exams":
      return (
        <Things<Http.Exam>
          {...which} all={setup.exams} words={["learnExamNew", "learnExamHint"]} thing={(exam) => ({ exam })}
          blank={{ title: "", parts: setup.banks.slice(-1).map(({ number }) => ({ bank: number })), minutes: 30, pass_percent: 80, attempts: 3, shuffles: true, for_all: true }}
          fields={(it, change) => <ExamFields it={it} change={change} setup={setup} />} more={({ number }) => <Results exam={number} nameOf={nameOf} />}
        />
      );
    case "courses":
      return (
        <Things<Http.Course>
          {...which} all={setup.courses} words={["learnCourseNew", "learnCourseHint"]} blank={{ title: "", steps: [] }} thing={(course) => ({ course })}
          fields={(it, change) => <CourseFields it={it} change={change} archived={archived} />}
          warning={({ steps }) => steps.some(({ article }) => archived.includes(article)) && <Mark tone="held">{t("learnHasArchived")}</Mark>}
          more={({ it }) => <Sheet>{it.steps.map((step) => <div key={step.article} className="learning-line"><Article {...step} isArchived={archived.includes(step.article)} /></div>)}</Sheet>}
        />
      );
    case "plans":
      return (
        <Things<Http.LearningPlan>
          {...which} all={setup.plans} words={["learnPlanNew", "learnPlanHint"]} blank={{ title: "", roles: ["agent"] }} thing={(plan) => ({ plan })}
          fields={(it, change) => <PlanFields it={it} change={change} setup={setup} people={all.map(({ trainee }) => trainee)} />}
          more={({ number }) => (
            <Sheet title={t("learnTrainees")}>
              <table className="list">
                <VisibleRows items={all.flatMap(({ trainee, plans }) => plans.filter((plan) => plan.number === number).map((plan) => ({ trainee, plan })))} row={({ trainee, plan }) => (
                  <tr key={trainee.person}><th><a className="learning-link" href={place("trainees", trainee.person)}>{trainee.name}</a></th><td><Far plan={plan} /></td></tr>
                )} />
              </table>
            </Sheet>
          )}
        />
      );
    case "marking":
      return <Sheet>{setup.to_mark.length ? <Sittings all={setup.to_mark} heading={t("name")} name={({ person, title }) => `${nameOf(person)} · ${title}`} /> : <Vacant title={t("learnAllMarked")} />}</Sheet>;
    default:
      return error ? <Wrong error={error} /> : <Trainees all={all} />;
  }
}
