/** Saved messages of the AI SDK, alone and beside their streams, in the shapes that random chats lack. */

import { describe, expect, test } from "bun:test";
import { type Line, outlineOf, read } from "../../../conversations/stored-lines.ts";

const text = (words: string): object => ({ type: "text", text: words });
const step = { type: "step-start" };
const asked = (id: string, words: string): object => ({ id, role: "user", parts: [text(words)] });
const answer = (id: string, ...parts: object[]): object => ({
  id,
  role: "assistant",
  parts: [step, ...parts],
});
const saved = (json: unknown, key = "message"): Line => ({ key, json });
const locate = { type: "tool-locate", toolCallId: "call-1", input: {} };
const [open, located] = [
  { ...locate, state: "input-available" },
  { ...locate, state: "output-available", output: "Bergen" },
];
const totalUsage = (inputTokens: number): object => ({ metadata: { totalUsage: { inputTokens } } });
const said = (delta: string): object[] => [{ type: "start-step" }, { type: "text-delta", id: "0", delta }];
const called = [
  { type: "start-step" },
  { type: "tool-input-available", toolCallId: "call-1", toolName: "locate", input: {} },
];

/** A pair is a stream: its `start`, and its events. */
function linesOf(...items: (Line | [start: object, events: object[]])[]): Line[] {
  const lines: Line[] = [];
  for (const item of items)
    if (!Array.isArray(item)) lines.push(item);
    else {
      const producer = String(
        lines.push({ key: "start", json: { silenceMs: 100, continues: null, ...item[0] } }),
      );
      lines.push({
        key: "chunks",
        metadata: { producer, batch: "1" },
        json: [...item[1], { type: "finish" }],
      });
    }
  return lines;
}

describe("a saved answer", () => {
  test("is one answer although it has got its id only from the page", () => {
    const lines = [
      saved(asked("q", "Where?")),
      saved({ ...answer("", open), ...totalUsage(10) }),
      saved({ ...answer("a", located, step, text("In Bergen.")), ...totalUsage(20) }),
    ];
    expect(outlineOf("plain", lines)).toBe("Where?|locate() Bergen|In Bergen.");
    expect(read("plain", lines).messages.slice(1)).toMatchObject(
      [10, 20].map((input) => ({ messageId: "a", tokens: { input } })),
    );
  });

  test("does not count the tokens of its first run again for a continuation that was stopped", () => {
    const stopped = answer("a", located, step, { ...text("In"), state: "streaming" });
    const lines = [answer("a", open), stopped].map((json) => saved({ ...json, ...totalUsage(10) }));
    expect(read("plain", lines).messages.map(({ tokens }) => tokens?.input)).toEqual([10, undefined]);
  });

  test("has the tokens of its end if it was saved while it grew", () => {
    const lines = [answer("a", text("In")), { ...answer("a", text("In Bergen.")), ...totalUsage(10) }];
    expect(
      read(
        "plain",
        lines.map((json) => saved(json)),
      ).messages,
    ).toMatchObject([{ tokens: { input: 10 } }]);
  });

  test("has no call whose input has not ended", () => {
    const json = answer("a", text("Wait."), { ...locate, state: "input-streaming" });
    expect(outlineOf("plain", [saved(json)])).toBe("Wait.");
  });

  test("has its steps in a tree of imported messages", () => {
    const metadata = { id: "a", parent: "", "chat-updated": "1" };
    const lines = [answer("a", open), answer("a", located, step, text("In Bergen."))];
    expect(
      outlineOf(
        "plain",
        lines.map((json) => ({ key: "message", json, metadata })),
      ),
    ).toBe("locate() Bergen|In Bergen.");
  });
});

test("a steering message is the user's, saved, streamed or both", () => {
  const steering = { type: "steering-message", id: "s", parts: [text("Shorter!")] };
  const message = saved(answer("a", text("Once"), step, steering, text("The end.")), "answer");
  const stream: [object, object[]] = [
    {},
    [{ type: "start", messageId: "a" }, ...said("Once"), ...said("The end.").toSpliced(1, 0, steering)],
  ];
  expect(read("plain", [message]).messages.map(({ role }) => role)).toEqual([
    "assistant",
    "user",
    "assistant",
  ]);
  for (const lines of [[message], linesOf(stream), linesOf(stream, message)])
    expect(outlineOf("ai-sdk", lines)).toBe("Once|Shorter!|The end.");
});

describe("beside streams", () => {
  const [first, second] = [{ questionId: "q1" }, { questionId: "q2", previousQuestionId: "q1" }];

  test.each<[string, Line[], string]>([
    [
      "messages of another shape are shown once",
      linesOf(
        saved({ role: "user", content: "Hi" }),
        [first, said("Yes")],
        saved({ role: "assistant", content: "Yes" }),
        saved({ role: "user", content: "Sure?" }),
        [second, said("Yes")],
        saved({ role: "assistant", content: "Yes" }),
      ),
      "Hi|Yes|Sure?|Yes",
    ],
    [
      "an answer from before the first stream stays",
      linesOf(saved([asked("q0", "Hi"), answer("a0", text("Yes")), asked("q1", "Sure?")]), [
        first,
        said("Yes"),
      ]),
      "Hi|Yes|Sure?|Yes",
    ],
    [
      "a regenerated answer is on a branch",
      linesOf(
        saved(asked("q1", "Hi")),
        [first, said("One")],
        saved(answer("", text("One"))),
        [first, said("Two")],
        saved(answer("", text("Two"))),
      ),
      "Hi|~One|Two",
    ],
    [
      "an edit discards the later questions",
      linesOf(
        saved(asked("q1", "Hi")),
        [first, said("One")],
        saved(asked("q2", "More")),
        [second, said("Two")],
        saved(asked("q1", "Hello")),
        [first, said("Three")],
      ),
      "Hello (was Hi)|~One|Three|~More|~Two",
    ],
    [
      "a question that is stored after its stream has begun stands before it",
      linesOf([first, said("One")], saved(asked("q1", "Hi"))),
      "Hi|One",
    ],
    [
      "copies whose id is a small number are one answer",
      linesOf(
        [first, called],
        saved(answer("2", located)),
        [{ ...first, continues: { sequence: 3 } }, said("In Bergen.")],
        saved(answer("2", located, step, text("In Bergen."))),
      ),
      "locate() Bergen|In Bergen.",
    ],
    [
      "a stream whose start is stored after its continuation is no regeneration",
      linesOf(
        saved(answer("a", located)),
        [{ ...first, continues: { sequence: 1 } }, said("In Bergen.")],
        [first, called],
      ),
      "locate() Bergen|In Bergen.",
    ],
    [
      "a step that the SDK has taken back is gone",
      linesOf([first, [...said("Wrong"), ...called.slice(1), { type: "reset-step" }, ...called.slice(1)]]),
      "locate()",
    ],
  ])("%s", (_, lines, outline) => {
    expect(outlineOf("ai-sdk", lines)).toBe(outline);
  });

  test("streams are read in a context that its first entries have shown to be a plain one", () => {
    const lines = linesOf(saved(asked("q1", "Hi")), [first, said("One")], saved({ step: 1 }, "start"));
    expect(outlineOf("plain", lines)).toBe("Hi|One");
    expect(read("plain", lines).foreign).toEqual([4n]);
  });

  test("the page's copy of an answer gives no tokens, cost or model", () => {
    const metadata = { totalUsage: { inputTokens: 9999 }, cost: 5, model: "forged" };
    const continued: [object, object[]] = [{ ...first, continues: { sequence: 3 } }, said("In Bergen.")];
    const factsWith = (copy: object): unknown[] =>
      read("ai-sdk", linesOf([first, called], saved(copy), continued)).messages.map(
        ({ tokens, cost, model }) => ({ tokens, cost, model }),
      );
    expect(factsWith({ ...answer("a", located), metadata })).toEqual(factsWith(answer("a", located)));
  });

  test("the page's copy of an answer names no user, and the application's list does", () => {
    const copy = saved({ ...answer("a", located), metadata: { userId: "user-2" } });
    const list = saved({ userId: "user-1", messages: [asked("q1", "Where?")] }, "chat");
    expect(read("ai-sdk", linesOf(list, [first, called], copy)).users).toEqual(["user-1"]);
  });
});
