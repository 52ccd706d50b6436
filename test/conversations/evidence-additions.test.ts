/** Which later readings only add to an earlier one. */

import { expect, test } from "bun:test";
import { isExtendedBy, isExtractExtendedBy } from "../../src/answers/evidence/additions.ts";
import type { Reading, ReadingMessage, ReadingPart } from "../../src/answers/evidence/reading.ts";

const place = { contextId: "chat", sequence: 1 };
const part = (text: string, more: Partial<ReadingPart> = {}): ReadingPart => ({
  kind: "text",
  name: "",
  failed: false,
  text,
  ...more,
});
const message = (role: string, ...parts: ReadingPart[]): ReadingMessage => ({
  ...place,
  role,
  agent: "",
  model: "",
  timeS: 9,
  marks: [],
  parts,
});
const refund = part('{"order":7}', { kind: "call", name: "refund" });
const [question, call] = [message("user", part("Refund it.")), message("assistant", refund)];
const answer = message("assistant", part("(not recorded)", { kind: "notice" }));
const listed: Reading = {
  user: "",
  lacksBeginning: false,
  caveats: ["an old notice"],
  withEarlierWordings: false,
  members: [{ contextId: "chat", role: "main", sharedWith: [], unreadable: 0 }],
  missing: [],
  messages: [question, call, answer],
};
const withQuestion = (change: Partial<ReadingMessage>): Partial<Reading> => ({
  messages: [{ ...question, ...change }, call, answer],
});

test.each<[string, Partial<Reading>, boolean]>([
  ["a user", { user: "user-42" }, true],
  ["other notices", { caveats: ["a new notice"] }, true],
  ["a model", withQuestion({ model: "small-1" }), true],
  ["the mark of a history", withQuestion({ marks: ["history"] }), true],
  ["the mark of a cut answer", withQuestion({ marks: ["length"] }), true],
  ["a further notice", { messages: [question, answer, call, answer] }, true],
  ["a further message", { messages: [question, call, question, answer] }, false],
  [
    "a further call",
    { messages: [question, call, message("assistant", { ...refund, text: "{}" }), answer] },
    false,
  ],
  [
    "a further gap",
    { messages: [question, message("system", part("", { kind: "gap" })), call, answer] },
    false,
  ],
  [
    "a result",
    { messages: [question, message("assistant", { ...refund, result: { ...place, text: "done" } }), answer] },
    false,
  ],
  [
    "an answer that was not recorded",
    { messages: [question, call, message("assistant", part("Done."))] },
    false,
  ],
  ["another author", withQuestion({ role: "prompt" }), false],
  ["another agent", withQuestion({ agent: "judge" }), false],
  ["other words", withQuestion({ parts: [part("Refund")] }), false],
  ["another time", withQuestion({ timeS: 10 }), false],
  ["the mark of a branch", withQuestion({ marks: ["branch"] }), false],
  ["another order", { messages: [call, question, answer] }, false],
  ["a message less", { messages: [question, answer] }, false],
  ["a context that the file lacks", { missing: ["trace"] }, false],
  ["a lost beginning", { lacksBeginning: true }, false],
  ["other members", { members: [] }, false],
])("a reading with %s", (_, change, isAddition) => {
  expect(isExtendedBy(listed, { ...listed, ...change })).toBe(isAddition);
});

test.each([
  ["Stopped: CancelledError()", true],
  ["Stopped: another error", false],
])("a failure that is read as %s", (text, isAddition) => {
  const ending = (notice: string, failed: boolean): Reading => ({
    ...listed,
    messages: [question, message("system", part(notice, { kind: "notice", failed }))],
  });
  const [before, now] = [ending("CancelledError()", true), ending(text, false)];
  expect([isExtendedBy(before, now), isExtractExtendedBy(before, now)]).toEqual([isAddition, isAddition]);
});

test("an answer may be read as several steps, if they keep its order and its author", () => {
  const [first, last] = [part("Let me see."), part("Done.")];
  const whole = { ...listed, messages: [message("assistant", first, refund, last)] };
  const isKeptBy = (...messages: ReadingMessage[]): boolean => isExtendedBy(whole, { ...listed, messages });
  expect(isKeptBy(message("assistant", first, refund), message("assistant", last))).toBe(true);
  expect(isKeptBy(message("assistant", last), message("assistant", first, refund))).toBe(false);
  expect(isKeptBy(message("assistant", first, refund), message("user", last))).toBe(false);
});

test("a tool's call may get the answer that has asked for it, if it stays the same call", () => {
  const [words, run] = [part("One moment."), { ...message("tool", refund), timeS: 10 }];
  const reading = (...messages: ReadingMessage[]): Reading => ({ ...listed, messages });
  const [unasked, asked] = [reading(message("assistant", words), run), message("assistant", words, refund)];
  expect(isExtendedBy(unasked, reading(asked))).toBe(true);
  expect(isExtendedBy(reading(asked), unasked)).toBe(false);
  expect(isExtendedBy(reading(asked, run), reading(asked))).toBe(false);
  expect(isExtendedBy(unasked, reading({ ...asked, parts: [words, { ...refund, text: "{}" }] }))).toBe(false);
  expect(isExtendedBy(reading(message("tool", words)), reading(message("assistant", words)))).toBe(false);
});

test("another user or result contradicts a reading", () => {
  const withResult = (text: string): Reading => ({
    ...listed,
    messages: [message("assistant", { ...refund, result: { ...place, text } })],
  });
  expect(isExtendedBy({ ...listed, user: "user-1" }, { ...listed, user: "user-2" })).toBe(false);
  expect(isExtendedBy(withResult("done"), withResult("refused"))).toBe(false);
});

test("an extract is extended by further notices, and by nothing else", () => {
  const more = message("assistant", part("Stopped.", { kind: "notice" }));
  expect(isExtractExtendedBy(listed, { ...listed, messages: [question, call, more] })).toBe(true);
  for (const messages of [
    [call, more],
    [question, call, message("assistant", part("Done."))],
  ])
    expect(isExtractExtendedBy(listed, { ...listed, messages })).toBe(false);
});
