// The SIP messages of a call, for administrators. The nodes are asked only when the section is opened.

import "./diagnostics.css";

import { Button, Spin } from "antd";
import { type ReactNode, useState } from "react";
import type { Http } from "tandem-client";

import { useDesk, useText } from "../context";
import { saveAs } from "../customers/save";
import { Wrong } from "../orders/parts";
import { useRead } from "../read";
import { isAtLeast } from "../rights";

export function SipTrace({ call }: { call: string }): ReactNode {
  const { t } = useText();
  const [isOpen, setOpen] = useState(false);
  if (!isAtLeast(useDesk().person, "administrator", "system")) return null;
  return (
    <details data-testid="sip-trace" onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>{t("sipTrace")}</summary>
      {isOpen && <Messages call={call} />}
    </details>
  );
}

function Messages({ call }: { call: string }): ReactNode {
  const { t } = useText();
  // Every node searches its trace for it, and the call has ended.
  const { answer, error } = useRead("GET /calls/{id}/sip-trace", { path: { id: call } }, { isFrozen: true });
  if (!answer) return error ? <Wrong error={error} /> : <Spin />;
  const { messages, omitted } = answer;
  const began = messages[0]?.at_us ?? 0;
  const notes = [
    ...(messages.length === 0 ? [t("sipTraceEmpty")] : []),
    ...(omitted > 0 ? [t("sipTraceOmitted", { count: omitted })] : []),
    ...answer.unreachable_nodes.map((node) => t("sipTraceUnreachable", { node })),
    ...answer.expired_nodes.map((node) => t("sipTraceExpired", { node })),
  ];
  const save = (): void => saveAs(new Blob([[...messages.map(asText), ...notes].join("\n")]), `sip-${call}.txt`);
  return (
    <>
      {notes.map((note) => (
        <p key={note}>{note}</p>
      ))}
      {messages.map(({ at_us, node, direction, remote, text }) => (
        <details key={`${node} ${at_us} ${direction} ${remote}`} className="sip-message">
          <summary>
            <span className="number soft">+{((at_us - began) / 1e6).toFixed(3)}</span> <b lang="en">{title(text)}</b>{" "}
            <span className="soft">{t(direction === "in" ? "sipTraceFrom" : "sipTraceTo", { node, remote })}</span>
          </summary>
          <pre className="quote" lang="en">
            {text.trimEnd()}
          </pre>
        </details>
      ))}
      {messages.length > 0 && (
        <p>
          <Button onClick={save}>{t("sipTraceSave")}</Button>
        </p>
      )}
    </>
  );
}

/** The method of a request, or the status of a response. */
function title(text: string): string {
  return /^SIP\/2\.0 (.*)/.exec(text)?.[1] ?? text.split(" ", 1).join("");
}

function asText({ at_us, node, direction, transport, local, remote, text }: Http.TracedMessage): string {
  const ends = direction === "in" ? [remote, local] : [local, remote];
  return `--- ${new Date(at_us / 1000).toISOString()} node ${node} ${transport} ${ends.join(" -> ")}\n${text}`;
}
