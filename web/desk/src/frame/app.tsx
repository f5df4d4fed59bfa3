// Who is there, in which language and light.

import { QueryClientProvider } from "@tanstack/react-query";
import { App as Notices, ConfigProvider, Segmented, Spin } from "antd";
import en from "antd/locale/en_US";
import zh from "antd/locale/zh_CN";
import { lazy, useEffect, useState, useSyncExternalStore, type ReactNode } from "react";
import { HashRouter } from "react-router";

import { Api, type Person } from "../api";
import { loadBranding, useBranding } from "../branding";
import { DeskContext, TextContext, useText } from "../context";
import { Desk } from "../desk";
import { dropErasedDrafts } from "../erased-drafts";
import { keepCurrent, queries } from "../freshness";
import { isAtLeast } from "../rights";
import { firstLanguage, say, type Key, type Language } from "../text";
import { UnsavedPrompt } from "../unsaved-prompt";
import { Guarded } from "./guarded";
import { Frame } from "./frame";
import { Login } from "./login";
import { NOTICES } from "./notices";
import { paint, themeOf } from "./theme";

const Written = lazy(() => import("../inbox/told"));
const SetPassword = lazy(() => import("../sign-in/set-password"));

const linkToken = (): string | undefined => /^#\/set-password\/(.+)/.exec(location.hash)?.[1];

function onHashChange(changed: () => void): () => void {
  addEventListener("hashchange", changed);
  return () => removeEventListener("hashchange", changed);
}

export const api = new Api();

const BRANDING_EVERY_MS = 300_000;

export function App() {
  const token = useSyncExternalStore(onHashChange, linkToken);
  return <Appearance>{token ? <Guarded><SetPassword key={token} api={api} token={token} /></Guarded> : <Session />}</Appearance>;
}

function Session() {
  const { choices } = useText();
  const [desk, setDesk] = useState<Desk | undefined>();
  const [isAsked, setAsked] = useState(false);
  useEffect(() => {
    void api.resume().then((person) => {
      if (person) enter(person);
      setAsked(true);
    });
  }, []);

  function enter(person: Person) {
    const desk = new Desk(api, person);
    desk.start();
    setDesk(desk);
  }

  if (desk) return <SignedIn desk={desk} leave={() => (desk.stop(), setDesk(undefined))} />;
  return isAsked ? <Login api={api} enter={enter} choices={choices} /> : <Spin fullscreen />;
}

export function SignedIn({ desk, leave }: { desk: Desk; leave: () => void }) {
  useEffect(() => keepCurrent(desk), [desk]);
  useEffect(() => dropErasedDrafts(desk), [desk]);
  return (
    <DeskContext value={desk}>
      <QueryClientProvider client={queries}>
        <HashRouter useTransitions={false}>
          <Frame leave={leave} />
          <UnsavedPrompt />
          {isAtLeast(desk.person, "agent", "conversations") && <Guarded><Written /></Guarded>}
        </HashRouter>
      </QueryClientProvider>
    </DeskContext>
  );
}

export function Appearance({ children }: { children: ReactNode }) {
  const branding = useBranding();
  const [chosen, setChosen] = useState<Language>();
  const language = chosen ?? firstLanguage(branding.language);
  function setLanguage(to: Language): void {
    localStorage.setItem("tandem.language", to);
    setChosen(to);
  }
  const [isDark, setDark] = useState(() => localStorage.getItem("tandem.dark") === "true");

  useEffect(() => {
    void loadBranding(api);
    const timer = setInterval(() => void loadBranding(api), BRANDING_EVERY_MS);
    return () => clearInterval(timer);
  }, []);
  useEffect(() => {
    document.documentElement.lang = language === "zh" ? "zh-CN" : "en";
  }, [language]);
  useEffect(() => {
    localStorage.setItem("tandem.dark", String(isDark));
    paint(isDark, branding.colour);
  }, [isDark, branding.colour]);

  const t = (key: Key, places?: Record<string, string | number>) => say(language, key, places);
  const choices = (
    <>
      <Segmented
        size="small" value={language} aria-label="Language / 语言" onChange={setLanguage}
        options={[{ label: "English", value: "en" }, { label: "中文", value: "zh" }]}
      />
      <Segmented
        size="small" value={isDark} aria-label={t("dark")} onChange={setDark}
        options={[{ label: t("light"), value: false }, { label: t("dark"), value: true }]}
      />
    </>
  );
  return (
    <ConfigProvider locale={language === "zh" ? zh : en} button={{ autoInsertSpace: false }} theme={themeOf(isDark, branding.colour)}>
      <Notices notification={NOTICES}>
        <TextContext value={{ language, setLanguage, t, choices }}>
          {children}
        </TextContext>
      </Notices>
    </ConfigProvider>
  );
}
