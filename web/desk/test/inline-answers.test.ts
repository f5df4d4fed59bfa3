// Answers inside the quoted text of a mail.

import { expect, test } from "vitest";

import { inlineAnswers } from "../src/inbox/inline-answers";

const SENT = "Hello Ann,\n\n1. **Red** or blue?\n1. Which size, by [our table](https://example.org/sizes)?";

function answers(body: string, sent = SENT): string {
  const head = "________\nFrom: Help <help@example.org>\nSent: Monday\nSubject: Hello Ann\n\n";
  return inlineAnswers(`${head}${body}\n\n-- \nBo, Help\n\n[tandem.1.2.ab]\n> older`, [sent, "Hello Ann,\nAny news?"]);
}

test("a quote that the mail program only reformatted has no answers", () => {
  expect(answers("Hello Ann,\n  1.  Red or blue?\n  2.  Which size, by our\ntable<https://safe.example/x>?")).toBe("");
  expect(answers("> Hello Ann,\n> Any news?")).toBe("");
  expect(answers("Somebody else's mail")).toBe("");
});

test("answers below or behind a question are shown with it", () => {
  const edited = "Red or blue?\nRed\nWhich size, by our table? [Ann] 42";
  expect(answers(`Hello Ann,\n\n${edited}`)).toBe(edited);
  expect(answers("您好：\n请问需要发票吗？\n需要\n谢谢", "您好：\n请问需要发票吗？\n谢谢")).toBe(
    "请问需要发票吗？\n需要",
  );
});
