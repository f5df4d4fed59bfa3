// Grows the demo's records to any size, by copying its rows with other ids, people, texts and times.
//
// Every size has the same recent days and the same open work. A larger one only has a longer past, so most questions get the same answer.

import { DatabaseSync } from "node:sqlite";

const DAY_MS = 86_400_000;

/** Calls, orders and conversations of one day, each. */
const PER_DAY = 3_000;

/** The newest orders and conversations are open. */
const OPEN = 1_000;

/** Each length of time that reports sum up divides this one. */
const SUMS_REPEAT_MS = 8 * DAY_MS;

const SYLLABLES = [..."bcdfghklmnprstvw"].flatMap((first) => [..."aeiou"].map((second) => first + second));

/** A number from 0 to 1 that depends only on the two given ones. */
function chance(of: number, place: number): number {
  let mixed = Math.imul(of * 64 + place, 0x9e3779b1);
  mixed = Math.imul(mixed ^ (mixed >>> 15), 0x85ebca6b);
  return ((mixed ^ (mixed >>> 13)) >>> 0) / 2 ** 32;
}

/** Few words are frequent, and most are rare. */
export function word(of: number, place: number): string {
  const rank = Math.floor(50_000 ** chance(of, place)) * 7_919;
  return [1, 80, 6_400].map((unit) => SYLLABLES[Math.floor(rank / unit) % 80]).join("");
}

export const nameOf = (person: number): string => `${word(person, 0)} ${word(person, 1)}`;
export const phoneOf = (person: number): string => `+4420${50_000_000 + person}`;
export const idOf = (person: number): string => (0xc0000000 + person).toString(16).padStart(16, "0");

/** Postcard's form of a whole number. */
function varint(value: bigint): Buffer {
  const bytes: number[] = [];
  for (; value > 127n; value >>= 7n) bytes.push(Number(value & 127n) | 128);
  return Buffer.from([...bytes, Number(value)]);
}

/** Replaces numbers in an encoded record. They come in pairs, and ids are hexadecimal. */
function renumbered(whole: Uint8Array, ...pairs: (string | number)[]): Buffer {
  const record = Buffer.from(whole);
  const encoded = pairs.map((value) => varint(BigInt(typeof value === "string" ? `0x${value}` : value)));
  for (let place = 0; place < encoded.length; place += 2) {
    const found = record.indexOf(encoded[place]!);
    if (found >= 0) encoded[place + 1]!.copy(record, found);
  }
  return record;
}

class Copier {
  private readonly db: DatabaseSync;
  private readonly now = Date.now();

  constructor(file: string) {
    // A defensive connection keeps its journal, and would write everything twice.
    this.db = new DatabaseSync(file, { defensive: false });
    const define = (name: string, compute: (...values: never[]) => string | Buffer): void =>
      this.db.function(name, { varargs: true }, compute as () => string);
    define("name_of", nameOf);
    define("words", (of: number) => Array.from({ length: 14 }, (_, place) => word(of, place + 2)).join(" "));
    define("tokens", (text: string) =>
      text.replace(/\w+/g, (whole) => [...whole].map((_, at) => whole.slice(at, at + 3)).join(" ")),
    );
    define("shifted", (json: string, by: number) => json.replace(/(?<=:)1\d{12}\b/g, (at) => `${Number(at) + by}`));
    define("renumbered", renumbered);
  }

  /** Adds the rows of `table` that `on` joins to each row of `made`. Times move by `made.shift`, and other columns stay unless set. */
  private copy(table: string, on: string, set: Record<string, string> = {}): void {
    const columns = this.db.prepare("SELECT name FROM pragma_table_info(?)").all(table);
    const values = columns.map(({ name }) => {
      if (name === "log_index") return set[name] ?? "-1000000 - made.n";
      const own = `its.${name}`;
      return set[`${name}`] ?? (own.endsWith("_ms") ? `iif(${own} > 1e12, ${own} + made.shift, ${own})` : own);
    });
    this.db.exec(`INSERT OR IGNORE INTO ${table} SELECT ${values} FROM made CROSS JOIN seed_${table} AS its ON ${on}`);
  }

  /** `made` gets a row for each copy, the oldest first: its `key` in the samples, its time and its customer. */
  private plan(rows: number, samples: string, tables: Record<string, string>): void {
    for (const [table, key] of Object.entries(tables))
      this.db.exec(`DROP TABLE IF EXISTS temp.seed_${table};
        CREATE TEMP TABLE seed_${table} AS SELECT * FROM ${table} WHERE ${table === "contact" ? "log_index > -1000000" : 1};
        CREATE INDEX temp.seed_${table}_key ON seed_${table} (${key})`);
    this.db.exec(`DROP TABLE IF EXISTS temp.made; DROP TABLE IF EXISTS temp.sample;
      CREATE TEMP TABLE sample AS ${samples};
      CREATE TEMP TABLE made AS
      WITH RECURSIVE ago (age) AS (SELECT ${rows} UNION ALL SELECT age - 1 FROM ago WHERE age > 1),
        timed AS (SELECT age, ${this.now - 900_000} - age * ${DAY_MS / PER_DAY} AS at,
                         1001 + iif(age % 50, age * 7919 % ${rows}, age / 50 % 200) AS person FROM ago)
      SELECT 10001 + ${rows} - age AS n, age, key, at, at - sample.began AS shift, person, '+4420' || (50000000 + person) AS phone,
             printf('%016x', 0xc0000000 + person) AS customer, printf('01%010x0000', at % (1 << 40)) AS call
      FROM timed CROSS JOIN sample ON sample.rowid = 1 + age % (SELECT max(rowid) FROM sample)`);
  }

  private customers(rows: number): void {
    this.db.exec(`CREATE TEMP TABLE person AS
      WITH RECURSIVE counted (n) AS (SELECT 1001 UNION ALL SELECT n + 1 FROM counted WHERE n < 1000 + ${rows})
      SELECT n, name_of(n) AS name FROM counted;
      INSERT INTO customer SELECT n, printf('%016x', 0xc0000000 + n), 1, 'K-' || (7000000 + n), name, NULL, NULL, '{}', NULL,
        ${this.now - DAY_MS}, 'admin' FROM person;
      INSERT INTO customer_contact SELECT n, place, channel, iif(place, 'person' || n || '@example.com', '+4420' || (50000000 + n))
        FROM person CROSS JOIN (SELECT 0 AS place, 'phone' AS channel UNION ALL SELECT 1, 'email');
      INSERT INTO customer_words (rowid, tokens) SELECT n, tokens(name || ' k ' || (7000000 + n)) FROM person`);
  }

  private calls(rows: number): void {
    const parts = ["segment", "stint", "disposition", "score", "call_by"];
    const tables = Object.fromEntries([...["cdr", ...parts].map((table) => [table, "call"]), ["contact", "id"]]);
    this.plan(rows, "SELECT call AS key, arrived_ms AS began FROM cdr WHERE log_index < 0 LIMIT 997", tables);
    const [on, call] = ["its.call = made.key", "made.call"];
    this.copy("cdr", on, {
      call,
      from_number: "made.phone",
      recording: `iif(its.recording NOT NULL, ${call}, NULL)`,
      whole: `renumbered(whole, its.call, ${call}, arrived_ms, made.at, ended_ms, ended_ms + shift)`,
    });
    for (const table of parts) this.copy(table, on, { call });
    this.copy("contact", "its.id = made.key AND source = 'call'", { id: call });
    this.db.exec(`INSERT OR IGNORE INTO recording SELECT recording, call, ended_ms, NULL, NULL FROM cdr WHERE recording NOT NULL;
      INSERT INTO call_customer SELECT call, customer, 'number', at, NULL, -1000000 - n FROM made WHERE age % 10`);
  }

  private orders(rows: number): void {
    const tables = { work_order: "number", order_step: "work_order", contact: "id" };
    this.plan(rows, "SELECT number AS key, opened_ms AS began FROM work_order WHERE type <> 'sales_order'", tables);
    const ifOpen = (open: string, closed: string): string => `iif(age <= ${OPEN}, ${open}, ${closed})`;
    this.copy("work_order", "its.number = made.key", {
      number: "n",
      holder: ifOpen("holder", "NULL"),
      ending: ifOpen("ending", "coalesce(ending, 'answered')"),
      answered_ms: ifOpen("answered_ms + shift", "made.at + 3600000"),
      phone: "made.phone",
      reference: "iif(age % 10, NULL, 'partner:city ' || n)",
      body: `json_set(shifted(body, shift), '$.number', n, '$.text', words(n), '$.state', ${ifOpen("body ->> 'state'", "'closed'")},
        '$.major', json(iif(age % 2000, 'false', 'true')), '$.reporter.name', name_of(person), '$.reporter.phone', made.phone,
        '$.reporter.customer', made.customer)`,
    });
    this.copy("order_step", "its.work_order = made.key", { number: "NULL", work_order: "n" });
    this.copy("contact", "its.id = CAST(made.key AS TEXT) AND source = 'order'", { id: "n" });
    this.db.exec(
      `UPDATE order_count SET accepted = 10000 + ${rows}; INSERT INTO written SELECT NULL, 0, 'orders', n FROM made`,
    );
  }

  private conversations(rows: number): void {
    const tables = { conversation: "number", said: "conversation", contact: "id" };
    this.plan(rows, "SELECT number AS key, began_ms AS began FROM conversation", tables);
    const state = `iif(age <= ${OPEN}, 'answered', 'closed')`;
    this.copy("conversation", "its.number = made.key", {
      number: "n",
      address: "printf('%032x', n)",
      state,
      customer: "made.customer",
      phone: "made.phone",
      due_ms: "NULL",
      body: `json_set(shifted(body, shift), '$.number', n, '$.state', ${state}, '$.who.name', name_of(person),
        '$.who.phone', made.phone, '$.who.customer', made.customer)`,
      course: "shifted(course, shift)",
    });
    this.copy("said", "its.conversation = made.key", {
      number: "NULL",
      conversation: "n",
      known_as: "NULL",
      letter: "NULL",
      body: "iif(who = 'customer', json_set(body, '$.text', words(n + its.number)), body)",
    });
    this.copy("contact", "its.id = CAST(made.key AS TEXT) AND source = 'conversation'", { id: "n" });
    this.db.exec("INSERT INTO written SELECT NULL, 0, 'conversation', n FROM made");
  }

  /** The stored sums get as many rows as the past needs. Their figures are the demo's, and do not add up to the copies. */
  private sums(rows: number): void {
    const repeats = Math.ceil(((rows / PER_DAY) * DAY_MS) / SUMS_REPEAT_MS);
    this.db.exec(`DROP TABLE made; CREATE TEMP TABLE made AS
      WITH RECURSIVE ago (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM ago WHERE n < ${repeats}) SELECT n, -n * ${SUMS_REPEAT_MS} AS shift FROM ago;
      CREATE TEMP TABLE seed_contact_sum AS SELECT * FROM contact_sum; CREATE TEMP TABLE seed_agent_sum AS SELECT * FROM agent_sum`);
    this.copy("contact_sum", "1");
    this.copy("agent_sum", "1", { quarter: "quarter + shift / 900000" });
  }

  /** Triggers would count the copies again, and an index is built faster afterwards. */
  grow(rows: number): void {
    const list = "SELECT type, name, sql FROM sqlite_schema WHERE type IN ('index', 'trigger') AND sql NOT NULL";
    const derived = this.db.prepare(list).all();
    this.db.exec("PRAGMA journal_mode = OFF; PRAGMA synchronous = OFF; PRAGMA cache_size = -1000000; BEGIN");
    for (const { type, name } of derived) this.db.exec(`DROP ${type} ${name}`);
    this.customers(rows);
    this.calls(rows);
    this.orders(rows);
    this.conversations(rows);
    this.sums(rows);
    for (const { sql } of derived) this.db.exec(`${sql}`);
    this.db.exec("COMMIT; PRAGMA journal_mode = WAL");
    this.db.close();
  }
}

/** Adds so many customers, calls, orders and conversations to the records of a node that is not running. */
export function grow(file: string, rows: number): void {
  new Copier(file).grow(rows);
}
