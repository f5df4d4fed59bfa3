// What is being typed, for a read that should not follow every key.

import { useEffect, useState } from "react";

/** The value as it was when typing last paused for this long. */
export function useAfterPause<T>(value: T, pauseMs: number): T {
  const [paused, setPaused] = useState(value);
  useEffect(() => {
    const timer = setTimeout(() => setPaused(value), pauseMs);
    return () => clearTimeout(timer);
  }, [value, pauseMs]);
  return paused;
}
