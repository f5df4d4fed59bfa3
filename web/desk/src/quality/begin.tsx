// Begins a review of a contact, or a calibration among several reviewers.

import { Button } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import { useNavigateIfShown } from "../address";
import { useDesk, useText } from "../context";
import { ManyOf, OneOf } from "../inbox/settings/fields";
import { Hint } from "../parts";
import { useRead } from "../read";
import type { Call } from "../routes";
import { SaveDialog } from "../sales/parts";
import type { Choices } from "./api";

interface Props {
  kind: Http.ContactKind;
  id: string;
  contact: Http.InspectedContact;
  choices: Choices;
}

interface Form {
  card: string | null;
  agent: string | null;
  reviewers: string[];
}

export function Begin({ kind, id, contact, choices }: Props): ReactElement {
  const { t } = useText();
  const { person } = useDesk();
  const navigate = useNavigateIfShown();
  const cards = useRead("GET /quality/setup", {}).answer?.cards;
  const [form, setForm] = useState<Form>();
  if (cards?.length === 0) return <Button href="#/quality/setup">{t("qaCardAdd")}</Button>;

  async function begin({ card, ...rest }: Form, call: Call): Promise<void> {
    const json = { kind, contact: id, card: Number(card), ...rest };
    const { number } = await call("POST /quality/reviews", { json });
    navigate(`/quality/review/${number}`);
  }
  const blank = { card: String(cards?.[0]?.id), agent: contact.agents.at(-1) ?? null, reviewers: [person.agent] };
  return (
    <>
      <Button
        type={contact.reviews.length > 0 ? "default" : "primary"}
        disabled={!cards}
        onClick={() => setForm(blank)}
      >
        {t("qaBegin")}
      </Button>
      {form && (
        <SaveDialog
          title={t("qaBegin")}
          buttons={[t("qaBegin"), t("cancel")]}
          close={() => setForm(undefined)}
          save={(call) => begin(form, call)}
        >
          <OneOf
            label={t("qaCard")}
            value={form.card}
            options={(cards ?? []).map(({ id, name }) => ({ value: String(id), label: name }))}
            change={(card) => setForm({ ...form, card })}
          />
          <OneOf
            label={t("agent")}
            value={form.agent}
            options={contact.agents.map((value) => ({ value, label: choices.nameOf(value) }))}
            change={(agent) => setForm({ ...form, agent })}
          />
          <ManyOf
            label={t("qaReviewers")}
            value={form.reviewers}
            options={choices.reviewers}
            change={(reviewers) => setForm({ ...form, reviewers })}
          />
          <Hint>{t("qaCalibrationHint")}</Hint>
        </SaveDialog>
      )}
    </>
  );
}
