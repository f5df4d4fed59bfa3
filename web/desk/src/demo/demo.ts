// Whether the centre behind the pages is a demonstration, asked once.

import { useEffect, useState } from "react";

import type { Api } from "../api";
import type { Gives } from "../routes";

type Demo = Gives<"GET /demo">;

let asked: Promise<Demo | undefined> | undefined;

/** Nothing until it is known. */
export function useDemo(api: Api): Demo | undefined {
  const [demo, setDemo] = useState<Demo>();
  useEffect(() => {
    asked ??= api.call("GET /demo", {}).catch(() => (asked = undefined));
    void asked.then(setDemo);
  }, [api]);
  return demo;
}
