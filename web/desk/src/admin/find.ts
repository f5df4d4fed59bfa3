// Finds pages, fields and objects of the Admin area for the global search, in either language.

import type { Http } from "tandem-client";

import type { Language } from "../text";
import { CONTENTS, PAGES } from "./contents";
import { keysOf, TOGETHER } from "./layout";
import { Catalog, LISTS, SINGLES } from "./objects";
import { word, wordOf } from "./words";

const OTHER_NAMES: Record<string, string> = {
  wrap_up_seconds: "ACW after-call work 整理时间 话后处理",
  dispositions: "disposition codes wrap-up codes 通话结果",
  shows: "CLI CID outbound number 来电显示 主叫号码",
  record: "call recording 通话录音",
  service_seconds: "service level SLA 服务水平",
  overflow_wait: "no answer timeout 无人接听",
  waiting_flow: "music on hold MOH position 等待音乐",
  music: "music on hold MOH 保持音乐",
  forward_busy: "call forwarding divert CFB 呼叫转移 呼叫前转",
  forward_no_answer: "call forwarding divert CFNA 呼叫转移 呼叫前转",
  follow_me: "follow me simultaneous ring twinning cell phone 同振 顺振 一号通",
  rewrite: "dial plan pattern digit manipulation translation 号码变换 改号",
  emergency_caller_id: "E911 ELIN callback",
  mobile: "cell phone remote agent 手机坐席",
};

const plain = (text: string): string => text.normalize("NFKC").toLowerCase().replace(/[-_]/g, "");

/** A hit's id is its address. Pages come first, and among them those with the words in their title. */
export function findSettings(
  language: Language,
  kinds: Catalog["kinds"],
  text: string,
  limit: number,
): Pick<Http.FeatureHits, "hits" | "has_more"> {
  const words = plain(text).split(/\s+/).filter(Boolean);
  // Latin words match from their start, so that "ring" does not find "during".
  const matches = (...names: unknown[]): boolean => {
    const all = ` ${plain(`${names.join(" ")} ${names.join(" ").replace(/[-_(]/g, " ")}`)}`;
    return words.every((one) => all.includes(/^[a-z]/.test(one) ? ` ${one}` : one));
  };
  const both = (kind: string, key: string): string => `${wordOf("en", kind, key)} ${wordOf("zh", kind, key)}`;
  const section = (page: string): string => word(language, `section:${page}`);
  const hit = (id: string, title: string, page: string): Http.SearchHit => ({
    kind: "setting",
    id,
    title,
    detail: section(page),
  });
  const pages = CONTENTS.flatMap((group) =>
    Object.entries(group.pages).flatMap(([page, names]) =>
      matches(both("", `section:${page}`), names) ? hit(`#/admin/${page}`, section(page), group.path) : [],
    ),
  ).sort((one, other) => Number(matches(other.title)) - Number(matches(one.title)));
  const forms = [
    ...PAGES.map((page) => [page, page] as const),
    ...(TOGETHER["+kind"] ?? []).map((table) => ["channel", table] as const),
  ];
  const fields = forms.flatMap(([page, form]) =>
    keysOf(form).flatMap((key) =>
      matches(both(form, key), key, OTHER_NAMES[key])
        ? hit(`#/admin/${page}?field=${encodeURIComponent(key)}`, wordOf(language, form, key), page)
        : [],
    ),
  );
  const catalog = new Catalog(kinds);
  const objects = Object.keys(kinds)
    .filter((kind) => ![...LISTS, ...SINGLES].includes(kind))
    .flatMap((kind) =>
      catalog
        .all(kind)
        .flatMap(({ id, value: { login, email, extension } }) =>
          matches(catalog.title(kind, id), login, email, extension)
            ? hit(catalog.link(kind, id), catalog.title(kind, id), catalog.formKind(kind, id))
            : [],
        ),
    );
  const hits = [...new Map([...pages, ...objects, ...fields].map((one) => [one.id, one])).values()];
  return { hits: hits.slice(0, limit), has_more: hits.length > limit };
}
