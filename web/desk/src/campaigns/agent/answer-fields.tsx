// The inputs of a campaign's form, for an agent and for a manager who corrects a result.

import { Input, Select } from "antd";
import type { ReactNode } from "react";
import type { Http } from "tandem-client";
import { useText } from "../../context";
import { Labelled } from "../parts";
import { answerOf, type ResultDraft } from "./result";

/** The server's limit. */
const ANSWER_CHARACTERS_MAX = 500;

export interface DraftProps {
  draft: ResultDraft;
  change: (part: Partial<ResultDraft>) => void;
}

export function AnswerFields({ form, draft, change }: DraftProps & { form: Http.CampaignField[] }): ReactNode {
  const { t } = useText();
  return form.map(({ name, label, choices = [], required }) => {
    const value = answerOf(draft, name);
    const set = (answer?: string | null): void => change({ answers: { ...draft.answers, [name]: answer ?? "" } });
    const options = choices.map((choice) => ({ value: choice }));
    return (
      <Labelled key={name} label={required ? `${label} (${t("leadNeededForSale")})` : label}>
        {choices.length > 0 ? (
          <Select<string | null> allowClear showSearch value={value || null} onChange={set} options={options} />
        ) : (
          <Input maxLength={ANSWER_CHARACTERS_MAX} value={value} onChange={({ target }) => set(target.value)} />
        )}
      </Labelled>
    );
  });
}
