/** The parts of a conversation's page that need no browser. */

import { describe, expect, test } from "bun:test";
import * as fc from "fast-check";
import { askedPlaceOf, inputLink } from "../../console/chat/input/answers.ts";
import { passagesOf } from "../../console/chat/input/instruction-changes.ts";
import { soughtRowOf } from "../../console/chat/sought-row.ts";
import { callStatesOf } from "../../console/chat/tools/call-states.ts";
import { labelChangesOf, labelledTurnsOf } from "../../console/chat/turn-labels.ts";
import { rowsOf } from "../../console/context/rows.ts";
import type { TranscriptState } from "../../console/context/transcript.ts";
import type { Feedback } from "../../src/client/feedback.ts";
import { jsonOf, type Message, noticeOf } from "../../src/readers/message.ts";

const said = (role: string, text: string, facts: Partial<Message> = {}): Message => ({
  role,
  parts: [{ kind: "text", text }],
  ...facts,
});
const call = (name: string, agent?: string): Message => ({
  role: "assistant",
  agent,
  parts: [{ kind: "call", id: name, name, arguments: jsonOf({}) }],
});
const failure = (callId: string, text: string): Message => ({
  role: "tool",
  parts: [{ kind: "result", callId, value: jsonOf(text), isError: true }],
});

describe("an interrupt, which names no call,", () => {
  const asked = noticeOf("May I?", false, { question: "q", isAnswer: false });
  const resumed = noticeOf("Yes.", false, { question: "q", isAnswer: true });
  const rolesOf = (...messages: Message[]): string[] =>
    rowsOf({ messages, others: { entries: new Map() } } as unknown as TranscriptState).map(
      ({ turn, pauses }) => `${turn?.message.role}${pauses ? " paused" : ""}`,
    );

  test("joins the only open call, with its answer and the result", () => {
    expect(rolesOf(call("pay"), asked, resumed, failure("pay", "down"))).toEqual(["assistant paused"]);
  });

  test.each([
    ["two calls are open", [call("pay"), call("mail")]],
    ["the call is another agent's", [call("pay", "helper")]],
    ["the call was left behind", [call("pay"), said("user", "Go on.")]],
    ["the call is on another branch", [{ ...call("pay"), dropped: "branch" as const }]],
  ])("stays apart if %s", (_, before) => {
    expect(rolesOf(...before, asked, resumed)).toEqual([
      ...before.map(({ role }) => role),
      "system",
      "system",
    ]);
  });
});

describe("a call without a result", () => {
  const messages = [
    call("earlier turn"),
    said("user", "Go on."),
    call("left behind"),
    said("assistant", "Trying another way."),
    call("task"),
    said("assistant", "Reading.", { agent: "helper" }),
    call("read", "helper"),
  ];
  const statesOf = (waitsFor: string, isRunning: boolean): string[] =>
    Array.from(callStatesOf(messages, waitsFor, isRunning), ([{ name }, state]) => `${name} ${state}`).sort();

  test("is running only until its agent goes on", () => {
    expect(statesOf("", true)).toEqual(["read running", "task running"]);
  });

  test("is not running in a chat that is silent, or that waits", () => {
    expect(statesOf("", false)).toEqual([]);
    expect(statesOf("approval", true)).toEqual(["left behind waiting", "read waiting", "task waiting"]);
  });
});

test("a turn shows its changed labels, but no id of its request, and a turn without labels changes none", () => {
  const messages = [
    ["plan=free", "release=1.4", "request=a"],
    undefined,
    ["plan=free", "release=1.4", "request=b"],
    ["release=1.5", "request=c", "tag=beta"],
  ].flatMap((labels, at) => [said("user", `${at}`), said("assistant", "Yes.", { labels })]);
  expect([...labelChangesOf(labelledTurnsOf(messages))]).toEqual([
    [
      said("user", "3"),
      [
        { name: "release", before: ["1.4"], after: ["1.5"] },
        { name: "tag", before: [], after: ["beta"] },
        { name: "plan", before: ["free"], after: [] },
      ],
    ],
  ]);
});

test("instructions before a question have the labels of that question's turn", () => {
  const turn = (release: string, request: string, ...opening: Message[]): Message[] =>
    [...opening, said("user", "Well?"), said("assistant", "Yes.")].map((message) => ({
      ...message,
      labels: [
        `release=${release}`,
        `request=${request}`,
        ...(message.role === "system" ? [] : ["tag=stored"]),
      ],
    }));
  const changed = turn("1.5", "b", said("system", "Guess."));
  const messages = [...turn("1.4", "a", said("system", "Ask.")), ...changed, ...turn("1.5", "c")];
  expect([...labelChangesOf(labelledTurnsOf(messages))]).toEqual([
    [changed[0] as Message, [{ name: "release", before: ["1.4"], after: ["1.5"] }]],
  ]);
});

describe("the answer that a list's filters select", () => {
  const turn = (release: string, ...answers: Message[]): Message[] =>
    [said("user", "Well?"), ...answers].map((message) => ({ ...message, labels: [`release=${release}`] }));
  const messages = [
    ...turn("1", said("assistant", "good")),
    ...turn("2", call("track"), failure("track", "Order 1234 is unknown")),
    ...turn("3", said("assistant", "good too")),
    ...turn("4", said("assistant", "cut", { finish: "length" })),
    ...turn("4", said("assistant", "disliked")),
    ...turn("4", call("refund"), failure("refund", "Refunds are closed")),
    ...turn("5", said("assistant", "before the crash"), noticeOf("The graph has crashed", true)),
  ].map((message, at) => ({ ...message, contextId: "", sequence: BigInt(at + 1), timeNs: BigInt(at) }));
  const rows = rowsOf({ messages, others: { entries: new Map() } } as unknown as TranscriptState);
  const nameOf = (row: (typeof rows)[number] | undefined): string | undefined => {
    const part = row?.turn?.parts[0];
    return part?.kind === "call" ? part.name : part?.kind === "text" ? part.text : undefined;
  };
  const feedback = {
    source: "api",
    thumb: "down",
    name: "relevance",
    score: 0.2,
    label: "",
    note: "",
  } as Feedback;

  test.each([
    ["failed=true", "track"],
    ["failed=true&label=release=4", "refund"],
    ["failed=true&label=release=5", "before the crash"],
    ["failed=true&tool=refund", "refund"],
    ["error=Refunds are closed", "refund"],
    ["error=Order … is unknown", "track"],
    ["finish=length", "cut"],
    ["feedback=down", "disliked"],
    ["feedback=relevance<0.5", "disliked"],
    ["label=release=4", "refund"],
    ["label=release=3", "good too"],
    ["label=release=1", undefined],
    ["feedback=up", undefined],
    ["feedback=<", undefined],
    ["failed=true&label=release=3", "good too"],
  ])("%s", (query, expected) => {
    const row = soughtRowOf(rows, new URLSearchParams(query), (each) =>
      nameOf(each) === "disliked" ? [feedback] : [],
    );
    expect(nameOf(row)).toBe(expected);
  });

  test.each([
    ["failed=true", 5n, undefined, "refund"],
    ["failed=true", 14n, 99n, "before the crash"],
    ["failed=true", undefined, 5n, "track"],
    ["label=release=4", 7n, 11n, "cut"],
    ["finish=length", 14n, undefined, "cut"],
  ])("%s prefers the period from %p to %p", (query, sinceNs, untilNs, expected) => {
    expect(nameOf(soughtRowOf(rows, new URLSearchParams(query), () => [], { sinceNs, untilNs }))).toBe(
      expected,
    );
  });
});

test("the address of an input names any place, and keeps the rest of the page's", async () => {
  const places = fc.record({
    context: fc.string({ minLength: 1 }),
    sequence: fc.bigInt({ min: 1n, max: 10n ** 14n }),
    index: fc.option(fc.nat(9999), { nil: undefined }),
  });
  const page = new URL("http://localhost/console/c/a?view=conversation#3");
  await fc.assert(
    fc.property(places, (place) => {
      const link = new URL(inputLink(page, place));
      expect(askedPlaceOf(link.searchParams)).toEqual(place);
      expect(inputLink(link, undefined)).toBe(page.href);
    }),
  );
  for (const query of ["input=a", "input=@1", "input=a@0", "input=a@1&index=-1"])
    expect(askedPlaceOf(new URLSearchParams(query))).toBeUndefined();
});

test("the difference of instructions leaves out unchanged lines, and marks the words of a long one", () => {
  const same = (text: string) => ({ kind: "same", text });
  const long = "Be kind. ".repeat(200);
  const passages = passagesOf([
    ...["a", "b", "c"].map(same),
    { kind: "removed", text: `${long}Always ask first.` },
    { kind: "added", text: `${long}Never ask first.` },
    same("d"),
    { kind: "added", text: "Be brief." },
  ]);
  const marked = passages.map(({ kind, pieces }) => [
    kind,
    ...pieces.map(({ text, isMarked }) => (isMarked ? `*${text}` : text.slice(-11))),
  ]);
  expect(marked).toEqual([
    ["skipped", "2"],
    ["kept", "c"],
    ["removed", "d. Be kind.", "* Always", " ask first."],
    ["added", "d. Be kind.", "* Never", " ask first."],
    ["kept", "d"],
    ["added", "Be brief."],
  ]);
  expect(passages[2]?.pieces[0]?.text).toContain("[…]");
});
