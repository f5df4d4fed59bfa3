// What a colleague can change while a page shows it, and the pages that must then follow by themselves.

import type { Http } from "tandem-client";

import { type Demo, publish } from "./demo";

export interface Changeable {
  /** Addresses, as in `View.at`. */
  shownAt: string[];
  /** Makes the thing show this text, through the API. */
  change: (demo: Demo, text: string) => Promise<unknown>;
}

const renames =
  (kind: string, id: string): Changeable["change"] =>
  ({ ask }, name) =>
    ask(`configuration/objects/${kind}/${id}`, "PUT", { value: { name } });

export const CHANGEABLES: Record<string, Changeable> = {
  "a customer's name": {
    shownAt: ["customers/:customer", "inbox/:conversation", "orders/:order", "calls?number=%2B442079460101"],
    change: ({ ask, ids }, name) => ask(`customers/${ids["customer"]}`, "PATCH", { name }),
  },
  "a queue's name": {
    shownAt: ["floor", "admin/queue", "inbox/:conversation"],
    change: renames("queue", "unstaffed"),
  },
  "a person's name": {
    shownAt: ["shifts", "admin/agent", "admin/accounts"],
    change: renames("agent", "chinese"),
  },
  "an order's notes": {
    shownAt: ["orders/:order"],
    change: ({ ask, ids }, text) => ask(`orders/${ids["order"]}`, "POST", { verb: "note", text }),
  },
  "a conversation's notes": {
    shownAt: ["inbox/:conversation"],
    change: ({ ask, ids }, text) => ask(`conversations/${ids["conversation"]}`, "POST", { verb: "whisper", text }),
  },
  "an article": {
    shownAt: ["knowledge/:fare"],
    async change({ ask, ids }, body) {
      const path = `articles/${ids["fare"]}`;
      const { article, content } = await ask<Http.ArticleDetail>(path);
      await ask(path, "POST", { verb: "save", version: article.version, content: { ...content, body } });
      await publish(ask, article.number);
    },
  },
  "a campaign's name": {
    shownAt: ["campaigns", "campaigns/:campaign"],
    async change({ ask, ids }, name) {
      const path = `campaigns/${ids["campaign"]}`;
      const { revision, settings } = await ask<Http.CampaignDetails>(path);
      await ask(path, "PUT", { revision, settings: { ...settings, name } });
    },
  },
  "a product": {
    shownAt: ["sales/products"],
    change: ({ ask }, name) => ask("sales/products/tour", "PUT", { name, price: 500 }),
  },
  "the question banks": {
    shownAt: ["learning/banks"],
    change: ({ ask }, title) => ask("learning", "POST", { do: "save", thing: { bank: { title } } }),
  },
};
