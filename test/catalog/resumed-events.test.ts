/** A chat keeps its resume point through failures, retries, side calls, subagents and feedback, and its row is that of a fresh reading. */

import { describe, expect, test } from "bun:test";
import { feedbackContextOf, feedbackKey, markerKey } from "../../src/readers/feedback/contexts.ts";
import { Targets } from "../../src/readers/feedback/targets.ts";
import { LedgerPort } from "../../src/readers/ledger-port.ts";
import { readConversation } from "../../src/readers/read-conversation.ts";
import { erase } from "../erasure/erasing.ts";
import { SeededRandom } from "../sim/harness/seeded-random.ts";
import { sized } from "../support/sized.ts";
import { type Arrival, disordered, joined } from "./arrivals.ts";
import { callOn } from "./entries-call.ts";
import {
  guardrail,
  type Happening,
  happenings,
  type Json,
  startMs,
  turn,
  turnMs,
  turnWith,
  withSpans,
} from "./eventful-chats.ts";
import { type ChatKind, chatKinds, entryOf, ForkingChat } from "./forking-chats.ts";
import { Rows } from "./resumed-rows.ts";

class RunningChat extends Rows {
  readonly chat: ForkingChat;

  constructor(kind: ChatKind, number = 1) {
    const chat = new ForkingChat(kind, number);
    super(chat.id);
    this.chat = chat;
  }

  /** Stores a piece in the pause after the last turn. */
  override add(piece: readonly Arrival[]): Promise<void> {
    const pauseNs = BigInt(startMs + turnMs * (this.chat.turnsMade - 0.5)) * 1_000_000n;
    this.clock.wallNs = this.clock.wallNs < pauseNs ? pauseNs : this.clock.wallNs + 1_000_000n;
    return super.add(piece);
  }

  /** A chat that is old by its own times gets its point with the second reading. */
  async begin(first: Happening = turn): Promise<this> {
    await this.add(first(this.chat));
    await this.read();
    await this.read();
    expect(this.hasPoint).toBe(true);
    return this;
  }

  async expectResumed(piece: readonly Arrival[]): Promise<void> {
    await this.add(piece);
    await this.expectFreshRow();
    expect(this.hasPoint, `the point after turn ${this.chat.turnsMade}`).toBe(true);
  }

  async expectResumedTurns(count: number): Promise<void> {
    for (let at = 0; at < count; at += 1) await this.expectResumed(turn(this.chat));
  }

  /** Expects that the point does not fit, and ends the pause after it. */
  async expectReadingFromStart(): Promise<void> {
    await this.expectFreshRowAndRetry("from the start");
    expect(this.hasPoint).toBe(false);
    await this.read();
  }

  /** Returns an item about the nth answer. */
  async feedback(at: number, item: Json): Promise<Arrival> {
    using port = new LedgerPort(callOn(this.ledger));
    const read = await readConversation(port, this.chat.id);
    const answer = read?.messages
      .filter(({ role, parts }) => role === "assistant" && parts.at(-1)?.kind === "text")
      .at(at);
    const target = read && answer && new Targets(read).at(answer.contextId, answer.sequence, undefined);
    const messageId = item["thumb"] === "down" ? target?.messageId : undefined;
    return this.record({ anchor: target?.anchor, messageId, ...item });
  }

  record(item: Json, ownerId = this.chat.id): Arrival {
    return [feedbackContextOf(ownerId), entryOf(feedbackKey, item)];
  }
}

describe.each([...chatKinds])("a running %s chat", (kind) => {
  const all = Object.entries(happenings[kind]).map(([name, [happen, sign]]) => [name, happen, sign] as const);

  test.each(all)("resumes after %s", async (_, happen, sign) => {
    const rows = await new RunningChat(kind).begin();
    const stepsText = async (): Promise<string> => JSON.stringify((await rows.read()).row.steps);
    expect(await stepsText()).not.toContain(sign);
    for (const next of [turn, happen, turn, turn, happen, happen, turn, turn, turn])
      await rows.expectResumed(next(rows.chat));
    expect(await stepsText()).toContain(sign);
    const closed = rows.readers.resumePoints.get(rows.chat.id)?.closed.steps ?? [];
    expect(closed.filter((step) => step.kind === "user")).toHaveLength(rows.chat.turnsMade - 1);
  });

  test.each(all)("has fresh rows if any entry of %s comes late or is erased", async (_, happen) => {
    const random = new SeededRandom(4, 0);
    for (let run = 0; run < sized(3, 20); run += 1) {
      const rows = await new RunningChat(kind).begin();
      const arrivals = happen(rows.chat);
      const late = arrivals.splice(random.below(arrivals.length), 1);
      const pieces = [arrivals, ...[1, 2, 3, 4].map(() => turn(rows.chat))].toSpliced(
        random.between(1, 4),
        0,
        late,
      );
      for (const [at, piece] of pieces.entries()) {
        await rows.add(piece);
        await rows.expectFreshRowAndRetry(`after piece ${at} of run ${run}`);
        await rows.read();
      }
      await erase(rows.ledger, late[0]?.[0] ?? "", 1);
      await rows.expectFreshRow(`after the erasure of run ${run}`);
    }
  });

  test.each(Array.from({ length: sized(6, 60) }, (_, seed) => seed))(
    "has fresh rows with any events, feedback, late entries and erasures of seed %d",
    async (seed) => {
      const random = new SeededRandom(5, seed);
      const rows = await new RunningChat(kind, seed).begin();
      const turns = Array.from({ length: 9 }, () =>
        (random.chance(0.5) ? random.pick(all)[1] : turn)(rows.chat),
      );
      const orders = [
        turns,
        joined(turns.flat(), random, 20),
        disordered({ id: "", pieces: turns }, random, 14).pieces,
      ];
      for (const [at, piece] of (orders[seed % 3] ?? []).entries()) {
        await rows.add(piece);
        const item = random.pick<Json>([
          { thumb: "up" },
          { thumb: "down" },
          { thumb: "none" },
          { note: "Slow." },
        ]);
        if (random.chance(0.3)) await rows.add([await rows.feedback(-random.between(1, 3), item)]);
        if (piece[0] !== undefined && random.chance(0.02)) await erase(rows.ledger, piece[0][0], 1);
        await rows.expectFreshRowAndRetry(`after piece ${at}`);
        await rows.read();
      }
    },
  );

  test("resumes after titles, scores, and feedback on its last answer", async () => {
    const rows = await new RunningChat(kind).begin();
    for (const item of [{ thumb: "up" }, { thumb: "down", note: "Wrong." }, { name: "tone", score: 0.5 }]) {
      await rows.expectResumed([
        await rows.feedback(-1, item),
        rows.record({ title: `Plans ${rows.chat.turnsMade}` }),
      ]);
      await rows.expectResumedTurns(2);
    }
    await rows.expectResumed([
      await rows.feedback(0, { name: "tone", score: 1 }),
      rows.record({ note: "Fine." }),
    ]);
    await rows.expectResumedTurns(3);
    expect((await rows.read()).row.line.summary).toMatchObject({
      title: "Plans 5",
      feedback: { thumbsUp: 1, thumbsDown: 1, notes: 2, scores: 2 },
    });
  });

  test("is read from its start if the feedback of a closed turn comes, changes or is erased, and then resumes", async () => {
    const rows = await new RunningChat(kind).begin();
    await rows.expectResumedTurns(3);
    for (const item of [{ thumb: "up", note: "Good." }, { thumb: "none" }, undefined]) {
      if (item === undefined) await erase(rows.ledger, feedbackContextOf(rows.chat.id), 1);
      else await rows.add([await rows.feedback(1, item)]);
      await rows.expectReadingFromStart();
      await rows.expectResumedTurns(1);
    }
  });
});

test("a chat store is read from its start if an answer is regenerated after its reading, and then resumes", async () => {
  const rows = await new RunningChat("chat store").begin();
  await rows.expectResumedTurns(2);
  const [question, , , answer] = turn(rows.chat) as [Arrival, Arrival, Arrival, Arrival];
  const place = { ...answer[1].metadata, node: "0".repeat(16) };
  const first = { id: place.node, role: "assistant", parts: [{ type: "text", text: "Perhaps." }] };
  await rows.expectResumed([question, [answer[0], entryOf("message", first, place)]]);
  await rows.add([answer]);
  await rows.expectReadingFromStart();
  await rows.expectResumedTurns(3);
});

describe("a running traced chat", () => {
  test("resumes after evaluations in its spans, and after feedback on its traces", async () => {
    const rows = await new RunningChat("traced").begin();
    const attributes = { "gen_ai.evaluation.name": "tone", "gen_ai.evaluation.score.value": 0.5 };
    const events = [{ name: "gen_ai.evaluation.result", attributes }];
    const arrivals = withSpans(turn(rows.chat), (spans) => spans.with(2, { ...spans[2], events }));
    const [traceId = ""] = arrivals[0] ?? [];
    await rows.expectResumed(arrivals);
    await rows.expectResumed([[traceId, entryOf(markerKey, {})], rows.record({ thumb: "up" }, traceId)]);
    await rows.expectResumedTurns(3);
    await rows.expectResumed([rows.record({ name: "facts", score: 1 }, traceId)]);
    expect((await rows.read()).row.line.summary.feedback).toMatchObject({ thumbsUp: 1, scores: 2 });
    await rows.add([rows.record({ thumb: "down" }, traceId)]);
    await rows.expectReadingFromStart();
  });

  test("is read from its start if a side call has the instructions of a closed turn", async () => {
    const instructions = "You answer questions about invoices.";
    const rows = await new RunningChat("traced").begin((chat) =>
      withSpans(
        turn(chat),
        (spans) =>
          JSON.parse(
            JSON.stringify(spans).replaceAll(/(?:Answer questions about plans[^.]*\. )+/g, instructions),
          ) as Json[],
      ),
    );
    await rows.expectResumedTurns(3);
    await rows.add(turnWith(rows.chat, { ...guardrail, instructions }));
    await rows.expectReadingFromStart();
  });

  test("is read from its start if a call without a parent may retry a closed turn", async () => {
    const rows = await new RunningChat("traced").begin();
    await rows.expectResumed(happenings.traced["a turn that fails"]?.[0](rows.chat) ?? []);
    const asked = rows.chat.turns.pop()?.steps[0]?.text;
    await rows.expectResumedTurns(3);
    await rows.add(
      withSpans(turn(rows.chat, 4, asked), ([, , call = {}, root = {}]) => {
        const attributes = { ...(call["attributes"] as Json), ...(root["attributes"] as Json) };
        return [{ ...call, attributes, parentSpanId: undefined }];
      }),
    );
    await rows.expectReadingFromStart();
  });

  test("is read from its start if an answer may open the envelope of a closed side call", async () => {
    const verdict = "All is well with the plan.";
    const rows = await new RunningChat("traced").begin();
    await rows.expectResumed(
      withSpans(turnWith(rows.chat, guardrail), ([call = {}, ...others]) => {
        const { "gen_ai.output.messages": _, ...attributes } = call["attributes"] as Json;
        const output = { "output.value": JSON.stringify({ verdict, mood: "calm" }) };
        return [{ ...call, attributes: { ...attributes, ...output } }, ...others];
      }),
    );
    await rows.expectResumedTurns(1);
    const arrivals = turn(rows.chat);
    const said = JSON.stringify([{ role: "assistant", parts: [{ type: "text", content: verdict }] }]);
    await rows.add(
      withSpans(arrivals, (spans) => withAttribute(spans, 2, "gen_ai.output.messages", () => said)),
    );
    await rows.expectReadingFromStart();
  });

  test("has a fresh row if the sender cuts the input of a side call at the same place again", async () => {
    const rows = await new RunningChat("traced").begin();
    const kept = {
      "gen_ai.input.messages": undefined,
      "gen_ai.prompt.0.role": "user",
      "gen_ai.prompt.0.content": "Suggest further questions.",
    };
    const withCutInput: Happening = (chat) =>
      withSpans(turnWith(chat, { ...guardrail, startMs: 8300 }), ([call = {}, ...others]) => [
        { ...call, attributes: { ...(call["attributes"] as Json), ...kept }, droppedAttributesCount: 4 },
        ...others,
      ]);
    for (const next of [withCutInput, turn, withCutInput]) {
      await rows.add(next(rows.chat));
      await rows.expectFreshRowAndRetry(`after turn ${rows.chat.turnsMade}`);
      if (!rows.hasPoint) await rows.read();
    }
  });

  test("is read from its start if a history that has lost its beginning may have a side call's summary", async () => {
    const summary = "The user has asked about plans and invoices so far.";
    const rows = await new RunningChat("traced").begin();
    await rows.expectResumed(
      turnWith(rows.chat, { instructions: "Sum this up.", answer: summary, startMs: 500 }),
    );
    await rows.expectResumedTurns(3);
    rows.chat.turns.shift();
    await rows.add(turn(rows.chat));
    await rows.expectReadingFromStart();
  });

  test("is read from its start if such a history may have a side call's structured output", async () => {
    const result = { summary: "The user has asked about plans and invoices so far." };
    const parts = [{ type: "tool_call", id: "call_1", name: "final_result", arguments: result }];
    const rows = await new RunningChat("traced").begin();
    await rows.expectResumed(
      withSpans(turnWith(rows.chat, { ...guardrail, instructions: "Sum this up." }), (spans) =>
        withAttribute(spans, 0, "gen_ai.output.messages", () =>
          JSON.stringify([{ role: "assistant", parts }]),
        ),
      ),
    );
    await rows.expectResumedTurns(3);
    rows.chat.turns.shift();
    const summary = { role: "system", parts: [{ type: "text", content: JSON.stringify(result) }] };
    await rows.add(
      withSpans(turnWith(rows.chat, guardrail), (spans) =>
        withAttribute(spans, 1, "gen_ai.input.messages", (input) =>
          JSON.stringify((JSON.parse(input) as Json[]).toSpliced(1, 0, summary)),
        ),
      ),
    );
    await rows.expectReadingFromStart();
  });

  test("counts the names of its agents in the size of its point", async () => {
    const name = "agent ".repeat(10_000);
    const rows = await new RunningChat("traced").begin((chat) =>
      withSpans(turn(chat), (spans) => withAttribute(spans, 2, "gen_ai.agent.name", () => name)),
    );
    await rows.expectResumedTurns(1);
    const { resumePoints } = rows.readers;
    resumePoints.takeDecoded(rows.chat.id);
    expect(resumePoints.expire(Infinity)).toBeGreaterThan(name.length);
  });
});

function withAttribute(
  spans: readonly Json[],
  at: number,
  name: string,
  change: (value: string) => string,
): Json[] {
  const attributes = spans[at]?.["attributes"] as Json;
  return spans.with(at, {
    ...spans[at],
    attributes: { ...attributes, [name]: change(String(attributes[name])) },
  });
}
