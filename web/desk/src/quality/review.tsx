// The score card of one review, with its comments and the steps that are this person's to take.

import { Button, Input, Popconfirm, Radio } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { useNavigateIfShown } from "../address";
import { useModule } from "../branding";
import { useDesk, useText } from "../context";
import { FormNotice, useForm } from "../form";
import { refreshed } from "../freshness";
import { OneOf } from "../inbox/settings/fields";
import { useWords } from "../orders/words";
import { Mark, Sheet, When } from "../parts";
import type { Key } from "../text";
import { useWrite } from "../write";
import type { Choices } from "./api";
import type { Moments } from "./contact";
import { ReviewMark, Score } from "./parts";

const ANSWERS: Record<Http.ReviewAnswer, Key> = {
  yes: "yes",
  partly: "qaPartly",
  no: "no",
  "not-applicable": "qaNotApplicable",
};
const PURPOSES: Record<string, Key> = {
  appeal: "qaAppeal",
  decision: "qaDecision",
  correction: "qaCorrection",
  withdrawal: "qaWithdrawn",
};

interface Props {
  detail: Http.ReviewDetail;
  /** All reviews of the contact. Those of the same calibration are compared. */
  others: Http.QualityReview[];
  /** Who handled the contact. */
  agents: string[];
  choices: Choices;
  moments: Moments;
}

interface Draft {
  /** By the place of their question. */
  answers: Record<number, Http.ReviewAnswer | null>;
  course?: string | null;
  isCorrecting?: boolean;
  /** Whom the review was meant for. */
  agent?: string | null;
}

export function ReviewForm({ detail, others, agents, choices, moments }: Props): ReactElement {
  const { review, card, comments } = detail;
  const { t } = useText();
  const { content } = useWords();
  const { api, person } = useDesk();
  const hasLearning = useModule("learning");
  const navigate = useNavigateIfShown();
  const { isBusy, error, run } = useWrite({ isInline: true });
  const name = `review.${review.number}.${review.state}`;
  const form = useForm<Draft>({ name: `${name}.score`, saved: { answers: { ...review.answers } } });
  const { course = null, agent = null, isCorrecting = false } = form.value;
  // The reason for a correction must not be sent as a comment or a decision.
  const note = useForm({ name: `${name}.${isCorrecting ? "correction" : "comment"}`, saved: "" });
  const text = note.value;
  const send = (json: Http.ReviewStep): Promise<unknown> =>
    api.call("POST /quality/reviews/{review}", { path: { review: review.number }, json });
  const isOwnWork = review.agent === person.agent;
  const judges = choices.isReviewer && !isOwnWork;
  const isOpen = judges && review.state === "open";
  const scores = isOpen && (review.reviewer ?? person.agent) === person.agent;
  const mayCorrect = judges && typeof review.score === "number" && !review.is_calibration;
  const corrects = mayCorrect && isCorrecting;
  const otherAgents = [...new Set(agents)].filter((id) => id !== review.agent && id !== person.agent);
  const decides = judges && !corrects && review.state === "appealed";
  const answers = card.sections
    .flatMap(({ questions }) => questions)
    .map((_, place) => form.value.answers[place] ?? null);
  const peers = others.filter(
    (other) =>
      review.is_calibration && other.is_calibration && other.agent === review.agent && other.number !== review.number,
  );

  function step(
    label: Key,
    body: Http.ReviewStep,
    options: { isMain?: boolean; needsText?: boolean } = {},
  ): ReactElement {
    async function take(): Promise<void> {
      // A comment that was typed but not added must not be lost with the score.
      if (body.do === "comment" || (body.do === "submit" && text.trim())) {
        await send({ do: "comment", text, about: moments.current() ?? null });
        note.discard();
      }
      if (body.do === "comment") return;
      await send(body);
      await refreshed();
      if (body.do !== "save") for (const draft of [form, note]) draft.discard();
    }
    return (
      <Button
        type={options.isMain ? "primary" : "default"}
        disabled={isBusy || Boolean(options.needsText && !text.trim())}
        onClick={() => run(take)}
      >
        {t(label)}
      </Button>
    );
  }
  function question({ text, weight, is_critical }: Http.ScoreCardQuestion, place: number): ReactElement {
    const given = answers[place];
    const former = review.corrections
      ?.map(({ former_answers }) => former_answers[place])
      .findLast((answer) => answer !== review.answers[place]);
    const differing = peers.flatMap(({ reviewer, answers }) => {
      const other = answers[place];
      return other && other !== given ? [`${choices.nameOf(reviewer)}${t("colon")}${t(ANSWERS[other])}`] : [];
    });
    return (
      <li key={place}>
        <div>
          {text} <span className="soft small">{t("qaWeightOf", { weight })}</span>{" "}
          {is_critical && <Mark tone="talks">{t("qaCritical")}</Mark>}
        </div>
        {scores || decides || (corrects && !agent) ? (
          <Radio.Group
            aria-label={text}
            name={`answer-${place}`}
            value={given}
            options={Object.entries(ANSWERS).map(([value, key]) => ({ value, label: t(key) }))}
            onChange={(event) => form.change({ answers: { ...form.value.answers, [place]: event.target.value } })}
          />
        ) : (
          <b>{given ? t(ANSWERS[given]) : "–"}</b>
        )}
        {former && <div className="soft small">{t("qaFormerAnswer", { answer: t(ANSWERS[former]) })}</div>}
        {differing.map((other) => (
          <Mark key={other} tone="held">
            {other}
          </Mark>
        ))}
      </li>
    );
  }
  function formerScore(at: number): ReactElement | null {
    const score = review.corrections?.find((correction) => correction.at === at)?.former_score;
    return typeof score === "number" ? <span className="soft">{t("qaFormerScore", { score })}</span> : null;
  }
  const hint = corrects ? "qaCorrectionHint" : decides ? "qaDecisionHint" : "qaCommentHint";
  const firstOf = (section: number): number =>
    card.sections.slice(0, section).reduce((count, { questions }) => count + questions.length, 0);
  const answersNow = isOwnWork && review.state === "scored";
  const discard = (): Promise<void> => send({ do: "discard" }).then(() => navigate("/quality"));
  return (
    <Sheet title={card.name} extra={<ReviewMark review={review} />} data-testid="review">
      <div className="staff-form">
        <div className="soft">
          {t("qaParties", {
            agent: choices.nameOf(review.agent),
            reviewer: choices.nameOf(review.reviewer),
            version: review.card_version,
            mark: card.pass_mark,
          })}
        </div>
        {typeof review.score === "number" && (
          <div className="row" data-testid="score">
            <b>{t("qaScore")}</b>
            <Score review={review} />
            {typeof review.first_score === "number" && (
              <span className="soft">{t("qaFirstScore", { score: review.first_score })}</span>
            )}
          </div>
        )}
        {hasLearning && review.course && (
          <a className="staff-link" href="#/learning">
            {t("qaCourseGiven", { course: choices.known?.courses[review.course] ?? review.course })}
          </a>
        )}
        {card.sections.map(({ name, weight, questions }, section) => (
          <section key={firstOf(section)}>
            <h3>
              {name} <span className="soft small">{t("qaWeightOf", { weight })}</span>
            </h3>
            <ol className="staff-items">{questions.map((one, place) => question(one, firstOf(section) + place))}</ol>
          </section>
        ))}
        <ol className="staff-items" data-testid="comments">
          {comments.map(({ at, author, purpose, about, text }) => (
            <li key={`${at} ${purpose} ${text}`}>
              <div className="row small">
                <b>{choices.nameOf(author)}</b>
                <When at={at} />
                {PURPOSES[purpose] && <Mark tone="held">{t(PURPOSES[purpose])}</Mark>}
                {formerScore(at)}
                {about && moments.show && (
                  <Button size="small" onClick={() => moments.show?.(about)}>
                    {t("qaShowEvidence", { time: moments.name(about) })}
                  </Button>
                )}
              </div>
              <div className="staff-text" dir="auto">
                {content(text)}
              </div>
            </li>
          ))}
        </ol>
        {(judges || answersNow) && (
          <Input.TextArea
            rows={2}
            maxLength={2_000}
            aria-label={t("qaComment")}
            placeholder={t(answersNow ? "qaAppealHint" : hint)}
            value={text}
            onChange={(event) => note.set(event.target.value)}
          />
        )}
        {scores && !review.is_calibration && choices.courses.length > 0 && (
          <OneOf
            label={t("qaAssignCourse")}
            none={t("nobody")}
            value={course}
            options={choices.courses}
            change={(course) => form.change({ course })}
          />
        )}
        {corrects && otherAgents.length > 0 && (
          <OneOf
            label={t("qaRightAgent")}
            none={t("nobody")}
            value={agent}
            options={otherAgents.map((value) => ({ value, label: choices.nameOf(value) }))}
            change={(agent) => form.change({ agent })}
          />
        )}
        <div className="row">
          {scores &&
            step("qaSubmit", { do: "submit", answers, course: course ? Number(course) : null }, { isMain: true })}
          {scores && step("qaSaveDraft", { do: "save", answers })}
          {decides && step("qaResolve", { do: "resolve", answers, text }, { isMain: true, needsText: true })}
          {judges && !corrects && step("qaAddComment", { do: "comment", text }, { needsText: true })}
          {corrects &&
            !agent &&
            step("qaSaveCorrection", { do: "correct", answers, text }, { isMain: true, needsText: true })}
          {corrects && step(agent ? "qaMove" : "qaWithdraw", { do: "withdraw", text, agent }, { needsText: true })}
          {mayCorrect && (
            <Button onClick={() => (corrects ? form.discard() : form.change({ isCorrecting: true }))}>
              {t(corrects ? "cancel" : "qaCorrect")}
            </Button>
          )}
          {isOpen && !scores && !review.is_calibration && step("qaTake", { do: "take" })}
          {answersNow && step("qaAccept", { do: "accept" }, { isMain: !text.trim() })}
          {answersNow && step("qaAppeal", { do: "appeal", text }, { needsText: true })}
          {isOpen && (
            <Popconfirm
              title={t("qaDiscardAsk", { number: review.number })}
              okButtonProps={{ danger: true }}
              onConfirm={() => run(discard)}
            >
              <Button danger>{t("qaDiscard")}</Button>
            </Popconfirm>
          )}
        </div>
        <FormNotice form={{ ...form, error }} />
      </div>
    </Sheet>
  );
}
