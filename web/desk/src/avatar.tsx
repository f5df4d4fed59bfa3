// A person's initials in a circle, beside their name in a list.
import type { ReactNode } from "react";

/** The first letters of the first and last word. Empty for a phone number. */
export function initials(name: string): string {
  const words =
    name
      .normalize()
      .replace(/@.*|\s*[(（].*/, "")
      .match(/\p{L}[\p{L}\p{M}'’]*/gu) ?? [];
  const letters = words.map((word) => [...word][0]);
  return [letters.shift(), letters.pop()].join("").toUpperCase();
}

/** Decorative: the style sheet draws the letters, so they are not read aloud, copied or found with the name. */
export function Avatar({ name }: { name: string }): ReactNode {
  return <span className="avatar" aria-hidden="true" data-initials={initials(name) || "#"} />;
}
