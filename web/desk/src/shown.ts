// A value that components read, and are told of when it changes.

import { useSyncExternalStore } from "react";

export class Shown<T> {
  private readonly listeners = new Set<() => void>();

  constructor(private value: T) {}

  get = (): T => this.value;

  set(value: T): void {
    this.value = value;
    this.listeners.forEach((listener) => listener());
  }

  listen = (listener: () => void): (() => void) => {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  };
}

export function useShown<T>(shown: Shown<T>): T {
  return useSyncExternalStore(shown.listen, shown.get);
}
