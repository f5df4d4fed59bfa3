// The lines that differ between two configurations, with some context.

import type { ReactElement } from "react";

import { useText } from "../context";
import { difference } from "./difference";
import { useCatalog } from "./objects";
import type { Texts } from "./types";

export function TextDifference({ before, after }: { before: Texts; after: Texts }): ReactElement {
  const { t } = useText();
  const catalog = useCatalog();
  const flows = Object.keys({ ...before.flows, ...after.flows }).map((id) => [
    `${t("flow")} ${catalog.title("flow", id)}`,
    before.flows[id],
    after.flows[id],
  ]);
  const files = [[t("configuration"), before.text, after.text], ...flows].filter(([, old, now]) => old !== now);
  if (files.length === 0) return <span className="soft">{t("adminNoDifference")}</span>;
  return (
    <div className="set-difference">
      {files.map(([name, old = "", now = ""]) => (
        <section key={name}>
          <strong>{name}</strong>
          <pre>
            {[...difference(old, now).entries()].map(([at, { lines, added, removed }]) => {
              const shown =
                added || removed || lines.length <= 6 ? lines : [...lines.slice(0, 3), "…", ...lines.slice(-3)];
              const [sign, style] = added ? ["+", "set-came"] : removed ? ["-", "set-went"] : [" ", ""];
              return (
                <div key={at} className={style}>
                  {shown.map((line) => `${sign} ${line}`).join("\n")}
                </div>
              );
            })}
          </pre>
        </section>
      ))}
    </div>
  );
}
