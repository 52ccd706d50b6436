/** The transcript of a stored and traced chat has the tokens and costs that the sums of its rows count. */

import { expect, test } from "bun:test";
import * as fc from "fast-check";
import type { Conversation, PlacedMessage } from "../../src/readers/conversation.ts";
import type { Message, Part } from "../../src/readers/message.ts";
import { conversationSteps, type StepRow } from "../../src/readers/rows/step-rows.ts";
import { joinedChat } from "../../src/readers/twins/chat.ts";
import { joinedSteps } from "../../src/readers/twins/step-pairs.ts";

type Usage = Pick<Message, "tokens" | "cost">;

/** What one half reports of a model call. */
interface Call extends Usage {
  readonly hasFailed?: boolean;
  /** The cost is that of all calls since the last such total. */
  readonly isTotal?: boolean;
  /** The answer is two messages, and the second has the cost. */
  readonly isSplit?: boolean;
}

/** A half may lack a turn. */
type Turn = Readonly<Record<"stored" | "traced", Call | undefined>>;

function halfOf(
  id: string,
  source: Conversation["source"],
  calls: readonly (Call | undefined)[],
): Conversation {
  const messages = calls.flatMap((call, turn): Message[] => {
    if (call === undefined) return [];
    const { tokens, cost, hasFailed, isTotal, isSplit } = call;
    const timeNs = BigInt(turn + 1) * 10n ** 9n;
    const answer = { role: "assistant", responseId: `response-${turn}`, timeNs };
    const costs = { cost, costSinceNs: isTotal ? 0n : undefined };
    const parts: Part[] = [{ kind: "text", text: `Answer ${turn}` }];
    if (hasFailed) parts.push({ kind: "notice", text: "overloaded", isError: true });
    const question: Message = { role: "user", parts: [{ kind: "text", text: `Question ${turn}` }], timeNs };
    if (!isSplit) return [question, { ...answer, parts, tokens, ...costs }];
    return [
      question,
      { ...answer, parts, tokens },
      { ...answer, parts: [{ kind: "text", text: "." }], ...costs },
    ];
  });
  const placed = messages.map((message, at): PlacedMessage => ({
    ...message,
    contextId: id,
    sequence: BigInt(at + 1),
  }));
  return {
    id,
    source,
    user: undefined,
    users: [],
    title: undefined,
    members: [],
    caveats: [],
    lacksBeginning: false,
    messages: placed,
  };
}

function sumOf(items: readonly Usage[]): Record<"input" | "output" | "cost", number> {
  const sum = (of: (item: Usage) => number | undefined): number =>
    items.reduce((total, item) => total + (of(item) ?? 0), 0);
  return {
    input: sum(({ tokens }) => tokens?.input),
    output: sum(({ tokens }) => tokens?.output),
    cost: sum(({ cost }) => cost),
  };
}

async function sumsOf(
  turns: readonly Turn[],
): Promise<Record<"transcript" | "rows", ReturnType<typeof sumOf>>> {
  const halves = [
    halfOf(
      "chats/7",
      "plain",
      turns.map(({ stored }) => stored),
    ),
    halfOf(
      "otel/shop/7",
      "otel",
      turns.map(({ traced }) => traced),
    ),
  ];
  const owners = { ownerOf: () => Promise.resolve(undefined) };
  const withRows = await Array.fromAsync(halves, async (half) => {
    const steps: readonly StepRow[] = (await conversationSteps(half, owners, () => undefined)).rows;
    return { ...half, steps };
  });
  return { transcript: sumOf(joinedChat(halves)?.messages ?? []), rows: sumOf(joinedSteps(withRows)) };
}

const optional = <Value>(value: fc.Arbitrary<Value>): fc.Arbitrary<Value | undefined> =>
  fc.option(value, { nil: undefined, freq: 3 });
const count = fc.constantFrom(0, 7, 30, 200);
const anyCall = fc.record({
  tokens: optional(fc.record({ input: count, output: count })),
  // Sums of these are exact in any order.
  cost: optional(fc.constantFrom(0, 0.25, 1, 8)),
  hasFailed: fc.boolean(),
  isTotal: fc.boolean(),
  isSplit: fc.boolean(),
});

test("the tokens and the cost of a joined transcript are the sums of its rows", async () => {
  const anyTurn = fc.record({ stored: optional(anyCall), traced: optional(anyCall) });
  await fc.assert(
    fc.property(fc.array(anyTurn, { maxLength: 6 }), async (turns) => {
      const { transcript, rows } = await sumsOf(turns);
      expect(transcript).toEqual(rows);
    }),
    { numRuns: 1000 },
  );
});

const tokens = { input: 30, output: 7 };

test.each<[string, Turn[], ReturnType<typeof sumOf>]>([
  [
    "a span's tokens and cost come first",
    [{ stored: { tokens: { input: 9, output: 9 }, cost: 8 }, traced: { tokens, cost: 1 } }],
    { ...tokens, cost: 1 },
  ],
  [
    "a span that has lost its output takes the stored tokens",
    [{ stored: { tokens }, traced: { tokens: { input: 30, output: 0 }, cost: 1 } }],
    { ...tokens, cost: 1 },
  ],
  [
    "a stored call that alone has tokens keeps its cost",
    [{ stored: { tokens, cost: 8 }, traced: { cost: 1 } }],
    { ...tokens, cost: 8 },
  ],
  [
    "a failed span without tokens takes the stored ones",
    [{ stored: { tokens }, traced: { hasFailed: true } }],
    { ...tokens, cost: 0 },
  ],
  [
    "a stored total is not added to the costs of its spans",
    [
      { stored: {}, traced: { tokens, cost: 1 } },
      { stored: { cost: 8, isTotal: true }, traced: { tokens } },
    ],
    { input: 60, output: 14, cost: 1 },
  ],
  [
    "the cost of an answer in two messages counts once",
    [{ stored: { tokens, cost: 8, isSplit: true }, traced: { tokens } }],
    { ...tokens, cost: 8 },
  ],
])("%s", async (_, turns, sums) => {
  expect(await sumsOf(turns)).toEqual({ transcript: sums, rows: sums });
});
