// The company's own pages beside a call.

import { type ReactNode, useEffect, useState } from "react";

import { useDesk, useText } from "../context";
import type { Call } from "../floor";
import { Sheet } from "../parts";
import { useRead } from "../read";
import { fillUrl, valuesOf } from "./calls";
import { KeptFrame } from "./kept-frame";

/** A page can neither navigate the desk nor block it with a dialog. */
const SANDBOX = "allow-scripts allow-forms allow-popups allow-downloads";

export default function CallPages({ call }: { call: Call }): ReactNode {
  const { agent } = useDesk().person;
  const { answer, error } = useRead("GET /call-pages", {});
  // A later change of the call must not reload a form that is being filled in.
  const [values] = useState(() => valuesOf(call, agent));
  if (!answer) return error && <div className="soft">{error}</div>;
  return answer.items
    .filter(({ queues }) => !queues?.length || queues.includes(values.queue))
    .map(({ name, url }) => <CallPage key={name} call={call.id} name={name} url={fillUrl(url, values)} />);
}

function CallPage({ call, name, url }: { call: string; name: string; url: string }): ReactNode {
  const { t } = useText();
  const [isBlocked, setBlocked] = useState(false);
  useEffect(() => {
    function note({ effectiveDirective }: SecurityPolicyViolationEvent): void {
      if (effectiveDirective === "frame-src") setBlocked(true);
    }
    addEventListener("securitypolicyviolation", note);
    return () => removeEventListener("securitypolicyviolation", note);
  }, []);
  // With the desk's own origin, it could leave the sandbox.
  const sandbox = new URL(url).origin === location.origin ? SANDBOX : `${SANDBOX} allow-same-origin`;
  return (
    <Sheet
      title={name}
      extra={
        <a href={url} target="_blank" rel="noreferrer">
          {t("callPageOpen")}
        </a>
      }
    >
      {isBlocked && <p role="alert">{t("callPageBlocked")}</p>}
      <KeptFrame call={call} title={name} src={url} sandbox={sandbox} />
    </Sheet>
  );
}
