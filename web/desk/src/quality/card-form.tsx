// Edits a score card: its sections and their questions.

import { Button, Checkbox, Input, InputNumber } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { useText } from "../context";
import { NameField, NumberField } from "../inbox/settings/fields";

const NEW_QUESTION: Http.ScoreCardQuestion = { text: "", weight: 1 };
const NEW_SECTION: Http.ScoreCardSection = { name: "", weight: 1, questions: [NEW_QUESTION] };
export const NEW_CARD: Http.ScoreCard = { name: "", pass_mark: 80, sections: [NEW_SECTION] };

/** The list with one entry changed, or without it. */
function edited<T>(list: T[], place: number, changes: Partial<T> | undefined): T[] {
  return list.flatMap((one, at) => (at !== place ? [one] : changes ? [{ ...one, ...changes }] : []));
}

interface RowProps {
  label: string;
  text: string;
  weight: number;
  maxLength: number;
  write: (text: string) => void;
  weigh: (weight: number) => void;
  remove: () => void;
  children?: ReactElement;
}

function Row({ label, text, weight, maxLength, write, weigh, remove, children }: RowProps): ReactElement {
  const { t } = useText();
  return (
    <div className="row">
      <Input
        className="staff-grow"
        aria-label={label}
        placeholder={label}
        maxLength={maxLength}
        value={text}
        onChange={(event) => write(event.target.value)}
      />
      <span className="soft small">{t("weight")}</span>
      <InputNumber
        aria-label={`${t("weight")}${t("colon")}${label}`}
        min={1}
        max={100}
        precision={0}
        value={weight || null}
        onChange={(value) => weigh(value ?? 0)}
      />
      {children}
      <Button size="small" aria-label={`${t("remove")} ${label}`} onClick={remove}>
        {t("remove")}
      </Button>
    </div>
  );
}

interface Props {
  card: Http.ScoreCard;
  edit: (changes: Partial<Http.ScoreCard>) => void;
}

export function CardForm({ card, edit }: Props): ReactElement {
  const { t } = useText();

  function section({ name, weight, questions }: Http.ScoreCardSection, place: number): ReactElement {
    const change = (changes?: Partial<Http.ScoreCardSection>): void =>
      edit({ sections: edited(card.sections, place, changes) });
    const question = ({ text, weight, is_critical = false }: Http.ScoreCardQuestion, at: number): ReactElement => {
      const ask = (changes?: Partial<Http.ScoreCardQuestion>): void =>
        change({ questions: edited(questions, at, changes) });
      return (
        <Row
          key={at}
          label={t("qaQuestionNumber", { number: `${place + 1}.${at + 1}` })}
          text={text}
          weight={weight}
          maxLength={300}
          write={(text) => ask({ text })}
          weigh={(weight) => ask({ weight })}
          remove={() => ask()}
        >
          <Checkbox checked={is_critical} onChange={(event) => ask({ is_critical: event.target.checked })}>
            {t("qaCritical")}
          </Checkbox>
        </Row>
      );
    };
    return (
      <li key={place}>
        <Row
          label={t("qaSectionNumber", { number: place + 1 })}
          text={name}
          weight={weight}
          maxLength={100}
          write={(name) => change({ name })}
          weigh={(weight) => change({ weight })}
          remove={() => change()}
        />
        <div className="staff-form staff-inner">
          {questions.map(question)}
          <div>
            <Button size="small" onClick={() => change({ questions: [...questions, NEW_QUESTION] })}>
              {t("qaQuestionAdd")}
            </Button>
          </div>
        </div>
      </li>
    );
  }
  return (
    <>
      <div className="order-fields">
        <NameField label={t("qaName")} value={card.name} change={(name) => edit({ name })} />
        <NumberField
          label={t("qaPassMark")}
          min={1}
          max={100}
          value={card.pass_mark || null}
          change={(mark) => edit({ pass_mark: mark ?? 0 })}
        />
      </div>
      <ol className="staff-items">{card.sections.map(section)}</ol>
      <div>
        <Button onClick={() => edit({ sections: [...card.sections, NEW_SECTION] })}>{t("qaSectionAdd")}</Button>
      </div>
    </>
  );
}
