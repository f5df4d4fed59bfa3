// Whether the centre behind the pages is a demonstration, asked once.

import { useEffect, useState } from "react";

import type { Api } from "../api";

export interface Demo {
  /** Everybody who calls is simulated. */
  simulated: boolean;
  nodes: number;
}

let asked: Promise<Demo | undefined> | undefined;

/** Nothing until it is known. */
export function useDemo(api: Api): Demo | undefined {
  const [demo, setDemo] = useState<Demo>();
  useEffect(() => {
    asked ??= api.ask<Demo>("/api/v1/demo").catch(() => (asked = undefined));
    void asked.then(setDemo);
  }, [api]);
  return demo;
}
