// Asks what unclear consent values and columns that look like flags mean: in a preview, and for a campaign's lists.

import { Alert, Radio } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { linkTo } from "../../address";
import { useDesk, useText } from "../../context";
import { useWork } from "../../orders/asking";
import { Wrong } from "../../orders/parts";
import { Sheet } from "../../parts";
import { type Fetched, useGet } from "../../query";
import { CAMPAIGNS, send } from "../api";

interface Props {
  campaign: number;
  values: Http.ConsentValue[] | undefined;
  onDecided?: () => unknown;
}

/** The node asks about another column as `column = value`. */
const isFlag = (value: string): boolean => value.includes(" = ");

/** The node stores this before a consent value whose date is in the future. */
const FUTURE = "future date: ";

/** Shows a stored consent value in the language of the page. */
export function useConsentText(): (value: string | null | undefined) => string {
  const { t } = useText();
  return (value) =>
    value?.startsWith(FUTURE) ? t("planConsentFuture", { value: value.slice(FUTURE.length) }) : (value ?? "");
}

export function ConsentValues({ campaign, values = [], onDecided }: Props): ReactElement | null {
  const { api } = useDesk();
  const { t } = useText();
  const consentText = useConsentText();
  const { isBusy, error, does } = useWork();
  if (values.length === 0) return null;
  const decide = (json: Http.ConsentDecision): void =>
    does(() => send(api, "PUT", `/${campaign}/consent-values`, json).then(onDecided));
  const label = (value: string): string => (value === "*" ? t("planConsentOthers") : consentText(value));
  return (
    <Sheet title={t("planConsentAsk")} data-testid="consent-values">
      <div className="soft">{t("planConsentAskHelp")}</div>
      <table className="list">
        <thead>
          <tr>
            <th>{t("planConsent")}</th>
            <th>{t("planLeads")}</th>
            <th>{t("planConsentMeaning")}</th>
          </tr>
        </thead>
        <tbody>
          {values.map(({ value, leads, is_consent }) => (
            <tr key={value}>
              <th scope="row">{label(value)}</th>
              <td>{leads}</td>
              <td>
                <Radio.Group
                  aria-label={label(value)}
                  disabled={isBusy}
                  value={is_consent}
                  onChange={(event) => decide({ value, is_consent: event.target.value })}
                >
                  <Radio value={true}>{t(isFlag(value) ? "planFlagAllows" : "planConsentYes")}</Radio>
                  <Radio value={false}>{t("planConsentNo")}</Radio>
                </Radio.Group>
              </td>
            </tr>
          ))}
        </tbody>
      </table>
      <Wrong error={error} />
    </Sheet>
  );
}

/** The node reads every open lead for this, so it is not polled. */
function useConsentValues(campaign: number): Fetched<{ items: Http.ConsentValue[] }> {
  return useGet(`${CAMPAIGNS}/${campaign}/consent-values`);
}

/** Counts questions and not leads, because one lead may raise several. */
export function OpenConsentQuestions({ campaign }: { campaign: number }): ReactElement | null {
  const { t } = useText();
  const { answer, error } = useConsentValues(campaign);
  if (error) return <Alert type="error" showIcon title={error} />;
  const count = answer?.items.filter(({ is_consent }) => typeof is_consent !== "boolean").length ?? 0;
  if (count === 0) return null;
  return (
    <div>
      <div className="plan-attention">{t("planConsentOpen", { count })}</div>
      <a href={`${linkTo.campaign(campaign)}/lists`}>{t("planConsentAnswer")}</a>
    </div>
  );
}

export function LoadedConsentValues({ campaign }: { campaign: number }): ReactElement {
  const { answer, error } = useConsentValues(campaign);
  if (error) return <Alert type="error" showIcon title={error} />;
  return <ConsentValues campaign={campaign} values={answer?.items} />;
}
