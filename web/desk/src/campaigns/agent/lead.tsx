// What an agent needs to know about a lead: why it is theirs, its fields, its local time and earlier attempts.

import { Fragment, type ReactNode } from "react";
import type { Http } from "tandem-client";
import { useNow, useText } from "../../context";
import { useNames } from "../../names";
import { useWords } from "../../orders/words";
import { Sheet, When } from "../../parts";
import { ASKED_FOR_PERSON, answerWords, outcomeWords } from "../timeline";
import { timeIn } from "./result";
import type { Item } from "./work";

/** The label of a form field, or the text of a question. A node of the previous release sends no texts. */
function labelOf({ form, question_texts = {} }: Item, name: string): string {
  return form.find((field) => field.name === name)?.label ?? new Map(Object.entries(question_texts)).get(name) ?? name;
}

/** Why an automatic call was given to a person. Empty for other leads. */
export function useHandoverReason(item: Item): string {
  const { t, say } = useWords();
  const { handover } = item.lead;
  if (!handover) return "";
  const { outcome, question, answer } = handover;
  if (question === ASKED_FOR_PERSON) return say(answerWords(question, ""));
  if (question) return t("leadAnswerWas", { question: labelOf(item, question), answer: answer ?? "" });
  return t("leadOutcomeWas", { outcome: say(outcomeWords(outcome)) });
}

export function LeadFacts({ lead }: { lead: Http.CampaignLead }): ReactNode {
  const { t } = useText();
  const own = [
    [t("leadOtherNumbers"), lead.phones.filter((phone) => phone !== lead.phone).join(", ")],
    [t("reference"), lead.reference],
  ];
  const fields = Object.entries(lead.fields)
    .filter(([name]) => name !== "first_name" && name !== "last_name")
    .sort(([one], [other]) => one.localeCompare(other, "en", { numeric: true }))
    .map(([name, value]) => [name.replaceAll("_", " "), value]);
  const facts = [...own, ...fields].filter(([, value]) => value);
  if (facts.length === 0) return null;
  return (
    <Sheet title={t("leadData")} data-testid="lead-facts">
      <dl className="desk-facts lead-facts">
        {facts.map(([name, value]) => (
          <Fragment key={name}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </Fragment>
        ))}
      </dl>
    </Sheet>
  );
}

export function LocalTime({ zones }: { zones: string }): ReactNode {
  return timeIn(zones, useNow(), useText().language);
}

interface AttemptsProps {
  title: string;
  item: Item;
  /** Earlier calls, or earlier parts of this one, which have no time or outcome. */
  attempts: Partial<Item["attempts"][number]>[];
}

export function Attempts({ title, item, attempts }: AttemptsProps): ReactNode {
  const { say } = useWords();
  const nameOf = useNames();
  if (attempts.length === 0) return null;
  return (
    <div>
      <h3>{title}</h3>
      <ul className="desk-lines">
        {attempts.map(({ at_ms, outcome = "", agent, result, note, answers = {} }) => {
          const given = Object.entries(answers).map(([name, answer]) =>
            say(answerWords(name, answer, labelOf(item, name))),
          );
          return (
            <li key={`${at_ms} ${agent}`}>
              <div className="desk-line">
                <span>{result ?? say(outcomeWords(outcome))}</span>
                <span className="soft small">
                  {agent && nameOf("person", agent)}
                  {agent && at_ms && " · "}
                  {at_ms && <When at={at_ms} />}
                </span>
              </div>
              {given.length > 0 && <p className="desk-said soft">{given.join(" · ")}</p>}
              {note && <p className="desk-said">{note}</p>}
            </li>
          );
        })}
      </ul>
    </div>
  );
}
