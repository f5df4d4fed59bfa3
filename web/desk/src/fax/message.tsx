// A fax in a conversation: its first page, and how its transmission went.

import { Button, Popconfirm } from "antd";
import { type ReactElement, useEffect, useState } from "react";
import type { Http } from "tandem-client";

import { useDesk } from "../context";
import { Wrong } from "../orders/parts";
import { useWords } from "../orders/words";
import { Mark } from "../parts";
import type { Key } from "../text";
import { useWrite } from "../write";
import { Paper } from "./paper";
import { type FaxPage, readPdf } from "./pdf";
import { Viewer } from "./viewer";

const FAILURES: Record<Http.FaxFailure, Key> = {
  busy: "faxBusy",
  "no-answer": "o_noAnswer",
  "invalid-number": "faxInvalidNumber",
  "call-limit": "f_callLimit",
  "not-allowed": "faxNotAllowed",
  "call-failed": "faxCallFailed",
  transmission: "faxTransmissionFailed",
  interrupted: "faxInterrupted",
  document: "faxDocumentFailed",
  cancelled: "faxCancelled",
};

interface Props {
  detail: Http.ConversationDetail;
  said: Http.Said;
  fax: Http.FaxDetails;
  /** Its pages are fetched without a click. */
  isRecent: boolean;
  mayAct: boolean;
}

export function FaxMessage({ detail, said, fax, isRecent, mayAct }: Props): ReactElement {
  const { api } = useDesk();
  const { t } = useWords();
  const { run } = useWrite();
  const [{ pages, failure }, setLoaded] = useState<{ pages?: FaxPage[]; failure?: unknown }>({});
  const [isOpen, setOpen] = useState(false);
  const [conversation, hash] = [detail.conversation.number, fax.document];
  useEffect(() => {
    if (!hash || pages || !(isRecent || isOpen)) return;
    api
      .download("GET /conversations/{conversation}/files/{hash}", { path: { conversation, hash } })
      .then(readPdf)
      .then(
        (read) => setLoaded({ pages: read }),
        (why: unknown) => setLoaded({ failure: why }),
      );
  }, [api, conversation, hash, pages, isRecent, isOpen]);

  const cancel = (): unknown => run((call) => call("POST /faxes/{message}/cancel", { path: { message: said.number } }));
  const close = (): void => setOpen(false);
  return (
    <>
      {pages && (
        <button type="button" className="fax-thumbnail" onClick={() => setOpen(true)}>
          <Paper pages={pages} index={0} />
        </button>
      )}
      <Status said={said} fax={fax} />
      <div className="row">
        {hash && (
          <Button size="small" onClick={() => setOpen(!isOpen)}>
            {t("faxOpen")}
          </Button>
        )}
        {(said.fate === "waiting" || said.fate === "sending") && (
          <Popconfirm title={t("faxStopAsk")} okText={t("stopSending")} onConfirm={cancel}>
            <Button size="small">{t("stopSending")}</Button>
          </Popconfirm>
        )}
      </div>
      {(fax.text || fax.text_failure) && (
        <details className="inbox-quoted">
          <summary>{t("faxRecognised")}</summary>
          {fax.text_failure && <p className="soft">{t("faxNotRecognised", { why: fax.text_failure })}</p>}
          <p>{fax.text}</p>
        </details>
      )}
      <Wrong error={failure} />
      {isOpen && pages && <Viewer detail={detail} said={said} pages={pages} mayAct={mayAct} close={close} />}
    </>
  );
}

function Status({ said, fax }: Pick<Props, "said" | "fax">): ReactElement {
  const { t, time } = useWords();
  const { pages, confirmed, attempts, failure, damaged_pages: damaged } = fax;
  const isReceived = said.by === "customer";
  const facts = [
    pages > 0 && t(isReceived ? "faxPages" : "faxConfirmed", { pages, confirmed }),
    attempts > 1 && t("faxAttempt", { attempts }),
    failure && said.fate !== "sending" && t(FAILURES[failure]),
    isReceived && said.detail,
    fax.retry_at && t("faxRetryAt", { time: time(fax.retry_at) }),
  ];
  const line = [fax.remote_id, fax.t38 ? "T.38" : "G.711", `${fax.bit_rate} bit/s`, fax.ecm && "ECM"];
  return (
    <div className="small" data-testid="fax-status">
      {isReceived && failure && (
        <p>
          <Mark tone="talks">{t(pages > 0 ? "faxIncomplete" : "faxNoPages")}</Mark>
        </p>
      )}
      {damaged.length > 0 && (
        <p>
          <Mark tone="held">{t("faxDamaged", { pages: damaged.join(", ") })}</Mark>
        </p>
      )}
      <p>{facts.filter(Boolean).join(" · ")}</p>
      {fax.bit_rate > 0 && <p className="soft">{line.filter(Boolean).join(" · ")}</p>}
    </div>
  );
}
