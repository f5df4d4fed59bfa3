// A text that somebody is typing, kept over a reload and over whatever the page shows meanwhile.

import { useState } from "react";

export function useKept(name: string): [string, (text: string) => void] {
  const place = `tandem.typed.${name}`;
  const [text, setText] = useState(() => sessionStorage.getItem(place) ?? "");
  return [text, (text) => {
    if (text) sessionStorage.setItem(place, text);
    else sessionStorage.removeItem(place);
    setText(text);
  }];
}
