// The audit log says in words what was changed, and the Sign-in page says who can sign in.

import type { Http } from "tandem-client";
import { expect, test } from "vitest";

import { detailsOf } from "../src/access/details";
import { Catalog } from "../src/admin/objects";
import "../src/admin/texts";
import { stateOf } from "../src/sign-in/state";
import type { Language } from "../src/text";

const object = (id: string, name: string, archived = false) => ({
  id,
  version: 1,
  archived,
  secrets: [],
  value: { id, name },
});
const catalog = new Catalog({
  queue: [object("queue-nzzcgf", "售后")],
  agent: [object("ana", "Ana Müller"), object("ben", "Ben Gone", true)],
});

function words(about: string, what = "system change", language: Language = "en"): string {
  const [area = "", action = ""] = what.split(" ");
  return detailsOf({ language, catalog, campaigns: [{ number: 3, name: "Spring" }] }, { area, action, about });
}

const CHANGES = "POST /api/v1/configuration/changes revision=12";
const RULE = `${CHANGES} retention all entries=[{"keep_days":90,"queue":"queue-nzzcgf"}`;

test("a changed setting reads as words, also if the node has cut it", () => {
  expect(words(`${RULE}]`)).toBe("Recording retention · Retention period: 90 days; Queue: 售后");
  expect(words(`${RULE}]`, "system change", "zh")).toBe("录音保留 · 保留天数：90 天; 队列：售后");
  expect(words(`${RULE},{"keep_da`)).toBe(`${words(`${RULE}]`)} …`);
  for (let end = 0; end < RULE.length; end++) expect(words(RULE.slice(0, end))).not.toMatch(/[[{"]/);
  expect(words('PUT /api/v1/configuration/people/ana revision=3 password=… name="A \\"b\\" c=d"')).toBe(
    'People: Ana Müller · Initial password: …; Name: A "b" c=d',
  );
  expect(words(`${CHANGES} agent ana, queue queue-nzzcgf`)).toBe("People: Ana Müller · Queues: 售后");
  expect(words(`${CHANGES} agent ben removed`)).toBe("People: Ben Gone · Removed");
});

test("people and things have their names, and a search stays as it was typed", () => {
  expect(words("ben", "system end-sessions")).toBe("Ben Gone");
  expect(words("ana ben", "workforce plan")).toBe("Ana Müller · Ben Gone");
  expect(words("5 of campaign 3", "campaign-leads reset-leads")).toBe("5 · Spring");
  expect(words("7 into 9", "customer-data merge")).toBe("#7 → #9");
  expect(words("GET /api/v1/cdrs queue=queue-nzzcgf", "system read")).toBe("Call records · Queue: 售后");
  expect(words("7 into 9 revision=1", "customers searched")).toBe("7 into 9 revision=1");
});

test("only somebody who can sign in is active", () => {
  const account = { id: "a", login: "a", name: "A", state: "active", has_password: false, is_refused: false } as const;
  const state = (more: Partial<Http.SignInAccount>): string => stateOf({ ...account, ...more }, 10)[0];
  expect(state({})).toBe("accountNoPassword");
  expect(state({ state: "invited", link_expires: 11 })).toBe("accountInvited");
  expect(state({ state: "invited", link_expires: 10 })).toBe("accountInvitationExpired");
  expect(state({ has_password: true, link_expires: 10 })).toBe("active");
  expect(state({ identity: "i#a" })).toBe("active");
  expect(state({ identity: "i#a", is_refused: true })).toBe("accountRefused");
  expect(state({ state: "suspended", has_password: true })).toBe("accountSuspended");
});
