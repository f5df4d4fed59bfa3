// A text that somebody is typing, kept over a reload and over whatever the page shows meanwhile.

import { useState } from "react";

/** Removes the text of this name, and those whose names continue it after a dot. */
export function dropKept(name: string): void {
  const place = `tandem.typed.${name}`;
  for (const key of Object.keys(sessionStorage)) if (key === place || key.startsWith(`${place}.`)) sessionStorage.removeItem(key);
}

export function useKept(name: string): [string, (text: string) => void] {
  const place = `tandem.typed.${name}`;
  const [text, setText] = useState(() => sessionStorage.getItem(place) ?? "");
  return [text, (text) => {
    if (text) sessionStorage.setItem(place, text);
    else sessionStorage.removeItem(place);
    setText(text);
  }];
}
