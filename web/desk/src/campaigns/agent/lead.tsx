// What an agent needs to know about a lead: why it is theirs, its fields, its local time and earlier attempts.

import { Fragment, type ReactNode } from "react";
import type { Http } from "tandem-client";

import { useDesk, useNow, useText } from "../../context";
import { nameIn } from "../../house";
import { useWords } from "../../orders/words";
import { When } from "../../parts";
import { useShown } from "../../shown";
import { outcomeWords } from "../timeline";
import { timeIn } from "./result";
import type { Item } from "./work";

/** Why an automatic call was given to a person. Empty for other leads. */
export function useHandoverReason({ handover }: Http.CampaignLead): string {
  const { t, say } = useWords();
  if (!handover) return "";
  const { outcome, question, answer } = handover;
  if (question) return t("leadAnswerWas", { question, answer: answer ?? "" });
  return t("leadOutcomeWas", { outcome: say(outcomeWords(outcome)) });
}

export function LeadFacts({ lead }: { lead: Http.CampaignLead }): ReactNode {
  const { t } = useText();
  const own = [
    [t("leadOtherNumbers"), lead.phones.filter((phone) => phone !== lead.phone).join(", ")],
    [t("leadReference"), lead.reference],
  ];
  const fields = Object.entries(lead.fields)
    .filter(([name]) => name !== "first_name" && name !== "last_name")
    .map(([name, value]) => [name.replaceAll("_", " "), value]);
  return (
    <dl className="desk-facts">
      <dt>{t("leadLocalTime")}</dt>
      <dd>
        <LocalTime zones={lead.zones} />
      </dd>
      {[...own, ...fields]
        .filter(([, value]) => value)
        .map(([name, value]) => (
          <Fragment key={name}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </Fragment>
        ))}
    </dl>
  );
}

function LocalTime({ zones }: { zones: string }): ReactNode {
  return timeIn(zones, useNow(), useText().language);
}

export function Attempts({ attempts }: { attempts: Item["attempts"] }): ReactNode {
  const { t, say } = useWords();
  const house = useShown(useDesk().directory.house);
  if (attempts.length === 0) return null;
  return (
    <div>
      <h3>{t("leadAttempts")}</h3>
      <ul className="desk-lines">
        {attempts.map(({ at_ms, outcome, agent, result, note, answers }) => {
          const given = Object.entries(answers).map(([name, answer]) => `${name}${t("colon")}${answer}`);
          return (
            <li key={at_ms}>
              <div className="desk-line">
                <span>{result ?? say(outcomeWords(outcome))}</span>
                <span className="soft small">
                  {agent && `${nameIn(house, agent)} · `}
                  <When at={at_ms} />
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
