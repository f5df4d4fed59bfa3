// Errors of nodes in the reader's language, found by the code of their reason.
//
// generate-errors.mjs writes the texts. An error without a known reason is shown as the node wrote it,
// in a Chinese page after a sentence that says what kind of error it is.

import type { ErrorCode, ErrorReason } from "tandem-client";

import { formatDate } from "./dates";
import type { Kind, Named } from "./house";
import { apart, type Language } from "./text";

/** An error of a request, a fault of a draft, or a step of a test. */
export interface Explained {
  code?: string;
  message: string;
  reason?: ErrorReason | null;
}

/** The desk's own reason for a request that reached no node. */
export const NO_ANSWER = "no-node-answers";
/** The desk's own reason for a body that was refused before it reached a node. */
export const PROXY_LIMIT = "proxy-limit";
/** The desk's own reason for a file whose end never came. */
export const BROKE_OFF = "download-broke-off";
/** The desk's own reason for a write whose answer never came. */
export const UNCONFIRMED = "write-unconfirmed";
/** The desk's own reason for an edited retry of a write that had arrived. */
export const EARLIER_ARRIVED = "earlier-attempt-arrived";

const TEXTS = new Map<string, Record<Language, string>>([
  [
    UNCONFIRMED,
    {
      en: "the server has not confirmed this; you can try again, and it will not be done twice",
      zh: "服务器尚未确认此操作；可以重试，不会重复执行",
    },
  ],
  [
    EARLIER_ARRIVED,
    {
      en: "your earlier attempt did arrive, so what you changed since was not sent",
      zh: "上一次提交其实已经成功，因此之后的修改没有发送",
    },
  ],
  [NO_ANSWER, { en: "the server cannot be reached; try again", zh: "无法连接服务器，请重试" }],
  [BROKE_OFF, { en: "the download broke off; try again", zh: "下载中断，请重试" }],
  [PROXY_LIMIT, { en: "the file is larger than the proxy allows", zh: "文件超出代理的大小限制" }],
]);

/** The texts load beside the first page, which does not wait for them. Without them an error reads as the node wrote it. */
export const errorTextsLoaded: Promise<void> = import("./error-texts.json").then(
  ({ default: generated }) => {
    for (const [code, texts] of Object.entries(generated)) TEXTS.set(code, texts);
  },
  (error: unknown) => console.error("the texts of errors were not loaded", error),
);

const KINDS: Partial<Record<ErrorCode, string>> = {
  "bad-request": "输入有误",
  "too-large": "内容超出限制",
  "not-logged-in": "请重新登录",
  "wrong-role": "您没有此权限",
  "not-found": "内容不存在或已被删除",
  "wrong-state": "当前状态不允许此操作",
  "not-allowed": "不是可选的值",
  conflict: "与现有内容冲突，请刷新后重试",
  unavailable: "服务暂时不可用，请稍后重试",
  unknown: "无法确认是否已完成，请刷新后查看",
};

/** The parameters that hold ids, each with its kind. */
const ID_PARAMS: Record<string, Kind> = {
  ...Object.fromEntries(["agent", "person", "who", "owner", "holder"].map((param) => [param, "person"])),
  ...Object.fromEntries(["queue", "flow", "channel", "unit", "trunk", "partner"].map((kind) => [kind, kind])),
};

const OTHER_IS_PERSON = ["article-locked", "suggestion-answered"];

/** Kept beside the reasons, whose parameters stay ids for the code that reads them. */
const NAMES = new WeakMap<ErrorReason, Map<string, Named | undefined>>();

export function idsIn(reason: Explained["reason"]): { param: string; kind: Kind; id: string }[] {
  const params = OTHER_IS_PERSON.includes(reason?.code ?? "") ? { ...ID_PARAMS, other: "person" } : ID_PARAMS;
  return Object.entries<Kind>(params).flatMap(([param, kind]) => {
    const id = reason?.params[param];
    return id ? [{ param, kind, id }] : [];
  });
}

/** An id without a name stays, since it may be the mistake that the error is about. */
export function setNames(reason: ErrorReason, find: (kind: Kind, id: string) => Named | undefined): void {
  NAMES.set(reason, new Map(idsIn(reason).map(({ param, kind, id }) => [param, find(kind, id)])));
}

/** The text of an error. `named` can replace a parameter, such as a key of the configuration, with its label. */
export function errorText(
  language: Language,
  { code, message, reason }: Explained,
  named: (value: string) => string = (value) => value,
): string {
  const template = reason && TEXTS.get(reason.code)?.[language];
  if (!reason || !template) {
    const kind = language === "zh" && code && (KINDS[code as ErrorCode] ?? "操作失败");
    return kind ? `${kind}（${message}）` : message;
  }
  return template.replace(/\{(\w+)\}/g, (_, name: string) => {
    const value = reason.params[name] ?? "";
    const known = NAMES.get(reason)?.get(name);
    if (known?.name) return apart((language === "zh" && known.name_zh) || known.name);
    // This parameter is a time in milliseconds.
    if (name !== "at") return apart(named(value));
    const locale = language === "zh" ? "zh-CN" : "en-GB";
    return formatDate(new Date(Number(value)), locale, { dateStyle: "medium", timeStyle: "short" });
  });
}

/** The text with a capital first letter. */
export function sentence(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** The language of the page, for code outside components. */
export function pageLanguage(): Language {
  return globalThis.document?.documentElement.lang.startsWith("zh") ? "zh" : "en";
}
