// Who the call is with, as a link, above a line of details.

import type { ReactNode } from "react";

import { useParty } from "../agent/who";
import { Verstat } from "../diagnostics/verstat";
import type { Call } from "../floor";

export function Party({ call, children }: { call: Call; children: ReactNode }): ReactNode {
  const { name, number, href } = useParty(call);
  return (
    <div className="bar-party">
      {/* The agent desk shows an unknown caller's history, and can add them as a customer. */}
      <a href={href ?? "#/desk"} title={name ? `${name} ${number}` : number}>
        {name ?? number}
      </a>
      <div className="bar-details">
        <Verstat variables={call.variables} />
        {children}
      </div>
    </div>
  );
}
