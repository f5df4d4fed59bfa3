// Asks what unclear consent values and columns that look like flags mean: in a preview, and for a campaign's lists.

import { Alert, Radio } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";
import { linkTo } from "../../address";
import { useText } from "../../context";
import { Wrong } from "../../orders/parts";
import { Sheet } from "../../parts";
import { useRead } from "../../read";
import { useWrite } from "../../write";
import { Table } from "../parts";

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
  const { t } = useText();
  const consentText = useConsentText();
  const { run, isBusy, error } = useWrite({ isInline: true });
  if (values.length === 0) return null;
  const decide = (json: Http.ConsentDecision): Promise<boolean> =>
    run((call) => call("PUT /campaigns/{campaign}/consent-values", { path: { campaign }, json }).then(onDecided));
  const label = (value: string): string => (value === "*" ? t("planConsentOthers") : consentText(value));
  return (
    <Sheet title={t("planConsentAsk")} data-testid="consent-values">
      <div className="soft">{t("planConsentAskHelp")}</div>
      <Table title="planConsentAsk" headings={["planConsent", "planLeads", "meaning"]}>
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
      </Table>
      <Wrong error={error} />
    </Sheet>
  );
}

/** The node reads every open lead for this, and a running campaign changes all the time. */
const SELDOM = { throttleMs: 30_000 };

/** Counts questions and not leads, because one lead may raise several. */
export function OpenConsentQuestions({ campaign }: { campaign: number }): ReactElement | null {
  const { t } = useText();
  const { answer, error } = useRead("GET /campaigns/{campaign}/consent-values", { path: { campaign } }, SELDOM);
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
  const { answer, error } = useRead("GET /campaigns/{campaign}/consent-values", { path: { campaign } }, SELDOM);
  if (error) return <Alert type="error" showIcon title={error} />;
  return <ConsentValues campaign={campaign} values={answer?.items} />;
}
