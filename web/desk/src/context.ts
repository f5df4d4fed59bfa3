// What every component may ask for: the desk, the language, and the cluster's time.

import { App } from "antd";
import { createContext, useCallback, useContext, type ReactNode } from "react";
import type { Do } from "tandem-client";

import { mayDial } from "./campaigns/agent/do-not-call";
import { Shown, useShown, wrong, type Desk } from "./desk";
import type { Key, Language } from "./text";

export interface Text {
  language: Language;
  setLanguage: (language: Language) => void;
  t: (key: Key, places?: Record<string, string | number>) => string;
  /** Where the language and the light are chosen. */
  choices: ReactNode;
}

export const DeskContext = createContext<Desk | undefined>(undefined);
export const TextContext = createContext<Text | undefined>(undefined);

export function useDesk(): Desk {
  return useContext(DeskContext)!;
}

export function useText(): Text {
  return useContext(TextContext)!;
}

export function useFloor() {
  return useShown(useDesk().floor);
}

/** One second for all times on the screen: hundreds of them go on together. */
const second = new Shown(Date.now());
setInterval(() => second.set(Date.now()), 1_000);

/** The cluster's clock, each second. */
export function useNow(): number {
  const { floor } = useDesk();
  return useShown(second) + floor.get().clockOff;
}

/** Does something, and says what was wrong if it was not done. */
export function useCommand(): (command: Do) => Promise<boolean> {
  const desk = useDesk();
  const { message, modal } = App.useApp();
  const { t } = useText();
  return useCallback(async (command) => {
    try {
      if (command.do === "dial" && !(await mayDial(desk.api, { message, modal }, t, command.to.replace(/^tel:/, "")))) return false;
      await desk.command(command);
      return true;
    } catch (error) {
      void message.error(wrong(error));
      return false;
    }
  }, [desk, message, modal, t]);
}
