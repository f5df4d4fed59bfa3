// Holidays from calendars in the forms that Google, Outlook and Apple save.

import { expect, test } from "vitest";

import { type Holidays, holidaysFrom } from "../src/ical";

function file(...events: string[]): string {
  const body = events.map((event) => `BEGIN:VEVENT|${event}|END:VEVENT|`).join("");
  return `BEGIN:VCALENDAR|VERSION:2.0|${body}END:VCALENDAR|`.replaceAll("|", "\r\n");
}

const ofBytes = (bytes: Buffer): Holidays => holidaysFrom(new Uint8Array(bytes).buffer, "2027-01-02");
const read = (...events: string[]): Holidays => ofBytes(Buffer.from(file(...events)));
const on = (day: string, rest: string): string => `DTSTART;VALUE=DATE:${day}|${rest}`;

test("whole days from today on are taken, and other events are named", () => {
  const holidays = read(
    on("20270101", "DTEND;VALUE=DATE:20270104|DESCRIPTION:Public holiday"),
    on("20270214", "SUMMARY:Valentine|DESCRIPTION:Observance\\nMore"),
    on("20260214", "SUMMARY:Past|DESCRIPTION:Observance"),
    on("20270301", "STATUS:CANCELLED"),
    on("20270230", "SUMMARY:No day"),
    "DTSTART:20270103|DURATION:P2D",
    'DTSTART;TZID="W. Europe Standard Time":20270328T000000|DTEND;TZID="W. Europe Standard Time":20270329T000000',
    "DTSTART:20270401T090000Z|DTEND:20270401T100000Z|SUMMARY:Meeting",
  );
  const closed = ["2027-01-02", "2027-01-03", "2027-01-04", "2027-03-28"];
  expect(holidays).toEqual({ closed, working: [], skipped: ["Valentine", "No day", "Meeting"] });
});

test.each([
  ["20001225", "YEARLY;BYMONTHDAY=25;BYMONTH=12|DURATION:P2D", "12-25 12-26"],
  ["20261126", "YEARLY;COUNT=3;BYMONTH=11;BYDAY=4TH", "2027-11-25 2028-11-23"],
  ["20261126", "YEARLY;COUNT=3;BYDAY=TH;BYMONTH=11;BYSETPOS=4", "2027-11-25 2028-11-23"],
  ["20260525", "MONTHLY;INTERVAL=12;COUNT=3;BYDAY=MO;BYSETPOS=-1", "2027-05-31 2028-05-29"],
  ["20300501", "YEARLY|EXDATE;VALUE=DATE:20310501", "2030-05-01 2032-05-01"],
  ["20240229", "YEARLY", "2028-02-29 2032-02-29"],
  ["20271001", "DAILY;UNTIL=20271001T160000Z", "2027-10-01 2027-10-02"],
  ["20271001", "DAILY;UNTIL=20271001T155959Z", "2027-10-01"],
])("an event of %s recurs by %s", (day, rule, closed) => {
  expect(read(on(day, `RRULE:FREQ=${rule}`)).closed).toEqual(closed.split(" "));
});

test.each([
  "SECONDLY",
  "YEARLY;RSCALE=CHINESE",
  "DAILY;BYMONTH=2;BYMONTHDAY=30",
  "YEARLY;BYMONTH=2;BYMONTHDAY=30",
  "MONTHLY;BYDAY=1MO;BYMONTHDAY=20",
  "MONTHLY;BYDAY=MO;BYSETPOS=9",
  "YEARLY;BYMONTH=2;BYDAY=1MO;BYMONTHDAY=20",
])("the rule %s is skipped", (rule) => {
  expect(read(on("20270206", `SUMMARY:Odd|RRULE:FREQ=${rule}`))).toEqual({ closed: [], working: [], skipped: ["Odd"] });
});

test("a moved occurrence replaces its day", () => {
  const moved = on("20270503", "UID:a|RECURRENCE-ID;VALUE=DATE:20270501");
  expect(read(on("20270501", "UID:a|RRULE:FREQ=YEARLY;COUNT=2"), moved).closed).toEqual(["2027-05-03", "2028-05-01"]);
});

test("make-up days are working days", () => {
  const holiday = on("20271001", "SUMMARY:国庆节（休）|X-APPLE-SPECIAL-DAY:WORK-HOLIDAY");
  const found = read(holiday, on("20271009", "SUMMARY:国庆节（班）"), on("20271008", "SUMMARY:寒露"));
  expect(found).toEqual({ closed: ["2027-10-01"], working: ["2027-10-09"], skipped: ["寒露"] });
  expect(read(on("20271012", "SUMMARY:西班牙国庆，不上班")).closed).toEqual(["2027-10-12"]);
  // 补班 in GBK, and in UTF-8 with a fold inside a character.
  for (const title of ["\xb2\xb9\xb0\xe0", "\xe8\xa1| \xa5\xe7\x8f\xad"])
    expect(ofBytes(Buffer.from(file(on("20271009", `SUMMARY:${title}`)), "latin1")).working).toEqual(["2027-10-09"]);
});

test("other files, cut files and large files are refused", () => {
  for (const text of ["", "name,date", file(on("20271009", "UID:a")).slice(0, -30)])
    expect(() => ofBytes(Buffer.from(text))).toThrow();
  expect(() => ofBytes(Buffer.alloc(3 << 20))).toThrow(RangeError);
  expect(() => read(on("20000101", "DURATION:P300D|RRULE:FREQ=WEEKLY"))).toThrow(RangeError);
});
