// Stops a write that depends on a form with unsaved changes, and asks what to do with them.

import { Button, Modal } from "antd";
import { type ReactElement, useEffect, useState } from "react";

import { useDesk, useText } from "./context";
import { draftsOf } from "./drafts";
import { refreshed } from "./freshness";
import { Cancelled } from "./refused";

type Choice = "save" | "review" | "discard" | "cancel";

interface Question {
  canSave: boolean;
  choose: (choice: Choice) => void;
}

export function UnsavedPrompt(): ReactElement | undefined {
  const { api, person } = useDesk();
  const { t } = useText();
  const [question, setQuestion] = useState<Question>();

  useEffect(() => {
    const drafts = draftsOf(person.agent);
    api.settle = async (path, savedForm) => {
      // Saving a form depends on no other form.
      if (savedForm !== undefined) return;
      // A form that was just saved keeps its draft until the page has read the result.
      if (drafts.about(path).length > 0) await refreshed();
      for (const [name, { hash }] of drafts.about(path)) {
        const canSave = drafts.savers.has(name);
        const choice = await new Promise<Choice>((choose) => setQuestion({ canSave, choose }));
        setQuestion(undefined);
        if (choice === "discard") drafts.set(name, undefined);
        else if (choice !== "save" || !(await drafts.savers.get(name)?.())) {
          if (choice === "review") location.hash = hash;
          throw new Cancelled();
        }
      }
    };
  }, [api, person]);

  if (!question) return undefined;
  const { canSave, choose } = question;
  const footer = (
    <>
      <Button onClick={() => choose("cancel")}>{t("cancel")}</Button>
      <Button danger onClick={() => choose("discard")}>
        {t("unsavedDiscard")}
      </Button>
      <Button type="primary" onClick={() => choose(canSave ? "save" : "review")}>
        {t(canSave ? "unsavedSave" : "unsavedReview")}
      </Button>
    </>
  );
  // Above the dialog or confirmation that may have started the action.
  return (
    <Modal open zIndex={2_100} title={t("unsavedTitle")} footer={footer} onCancel={() => choose("cancel")}>
      {t("unsavedHint")}
    </Modal>
  );
}
