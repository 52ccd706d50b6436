/** The row of a running chat is read from its resume point. However the entries arrive, it is that of a fresh reading. */

import { describe, expect, spyOn, test } from "bun:test";
import type { ModelStep, Step } from "../../scripts/bench/rows/catalog/month.ts";
import { isFeedbackContext } from "../../src/readers/feedback/contexts.ts";
import { TraceReader } from "../../src/readers/formats/otel/trace-reader.ts";
import { LedgerPort } from "../../src/readers/ledger-port.ts";
import type { Message } from "../../src/readers/message.ts";
import * as conversations from "../../src/readers/read-conversation.ts";
import { readWhole } from "../../src/readers/shared-reading.ts";
import { ReadCache } from "../../src/record/ledger/read-cache.ts";
import { erase } from "../erasure/erasing.ts";
import { SeededRandom } from "../sim/harness/seeded-random.ts";
import { sized, sizedLimitMs } from "../support/sized.ts";
import { type Arrival, type Chat, disordered, joined, recordedChats } from "./arrivals.ts";
import { type ChatKind, chatKinds, entryOf, ForkingChat } from "./forking-chats.ts";
import { Rows } from "./resumed-rows.ts";
import { decodedBy } from "./shown-chats.ts";

async function running(kind: ChatKind, turns: number): Promise<{ chat: ForkingChat; rows: Rows }> {
  const chat = new ForkingChat(kind, 1);
  const rows = new Rows(chat.id);
  for (let turn = 0; turn < turns; turn += 1) {
    await rows.add(chat.next());
    await rows.read();
  }
  return { chat, rows };
}

async function expectFreshRows({ id, pieces }: Chat): Promise<void> {
  const rows = new Rows(id);
  for (const [at, piece] of pieces.entries()) {
    await rows.add(piece);
    await rows.expectFreshRowAndRetry(`after piece ${at}`);
  }
}

const recorded = recordedChats(/\/(?:otel|langgraph|ai-sdk)\/[^/]+$/, 7);

test.each(recorded.map(([name, load], seed) => [name, load, seed] as const))(
  "the row of %s equals a fresh one after each piece",
  async (_, load, seed) => {
    const [chat, random] = [load(), new SeededRandom(2, seed)];
    const pieces = joined(chat.pieces, random, sized(12, 40)).map((run) => run.flat());
    await expectFreshRows({ ...chat, pieces });
    await expectFreshRows(disordered(chat, random, 8));
  },
  sizedLimitMs(120_000),
);

/** Each returns the entries of a turn that has to do with an earlier one. */
const upsets: Record<string, (chat: ForkingChat, at: number) => Arrival[]> = {
  fork(chat, at) {
    chat.turns.length = at;
    return chat.next();
  },
  regeneration(chat, at) {
    const text = chat.turns.splice(at)[0]?.steps[0]?.text ?? "";
    return chat.next((steps) => steps.map((step, nth) => (nth === 0 ? { ...step, text } : step)));
  },
  edit(chat, at) {
    const edited = (step: Step): Step => (step.text === "" ? step : { ...step, text: "Taken back." });
    chat.turns = chat.turns.map((turn, nth) =>
      nth === at ? { ...turn, steps: turn.steps.map(edited) } : turn,
    );
    return chat.next();
  },
  "repeated id"(chat, at) {
    const id = chat.turns[at]?.steps.at(-1)?.id ?? "";
    return chat.next((steps) => steps.map((step) => (step === steps.at(-1) ? { ...step, id } : step)));
  },
  "repeated words"(chat, at) {
    const earlier = chat.turns[at]?.steps ?? [];
    return chat.next((steps) =>
      [0, -1].map((nth) => ({ ...(steps.at(nth) as Step), text: earlier.at(nth)?.text ?? "" })),
    );
  },
  "missing answer": (chat) => chat.next((steps) => steps.slice(0, Math.max(2, steps.length - 2))),
};

describe.each([...chatKinds])("a running %s chat", (kind) => {
  test.each(Array.from({ length: sized(8, 120) }, (_, seed) => seed))(
    "has fresh rows with late entries, edits, forks and erasures of seed %d",
    async (seed) => {
      const random = new SeededRandom(3, seed);
      const chat = new ForkingChat(kind, seed);
      const upsetAt = random.between(2, 8);
      const pieces = Array.from({ length: 9 }, (_, turn) =>
        turn === upsetAt
          ? random.pick(Object.values(upsets))(chat, random.below(chat.turns.length))
          : chat.next(),
      );
      const whole = { id: chat.id, pieces };
      const inOrder = random.chance(0.5) ? pieces : joined(pieces.flat(), random, 20);
      const rows = new Rows(chat.id);
      for (const [at, piece] of (seed % 3 === 0 ? disordered(whole, random, 12).pieces : inOrder).entries()) {
        await rows.add(piece);
        // The readers are not told, as if another server had erased it.
        if (piece[0] !== undefined && random.chance(0.03)) await erase(rows.ledger, piece[0][0], 1);
        if (seed % 2 === 1 && at % 3 === 0) rows.readers.resumePoints.takeDecoded(chat.id);
        await rows.expectFreshRowAndRetry(`after piece ${at}`);
      }
    },
  );

  test.each(Object.keys(upsets))("has a fresh row after the %s of any turn", async (name) => {
    for (const at of [0, 3, 4]) {
      const { chat, rows } = await running(kind, 5);
      expect(rows.hasPoint).toBe(true);
      for (const piece of [upsets[name]?.(chat, at) ?? [], chat.next()]) {
        await rows.add(piece);
        await rows.expectFreshRow(`of turn ${at}`);
      }
    }
  });

  test("decodes and tells no more for turn 200 than for turn 5", async () => {
    const chat = new ForkingChat(kind, 1);
    const rows = new Rows(chat.id);
    const plainTurn = (): Arrival[] => chat.next((steps) => [0, -1].flatMap((at) => steps.at(at) ?? []));
    const workOfTurn = async (turn: number): Promise<{ entries: number; messages: number }> => {
      while (chat.turns.length < turn - 1) await rows.add(plainTurn());
      // Only a chat that is old by its own times needs the second reading.
      await rows.read();
      await rows.read();
      await rows.add(plainTurn());
      using read = spyOn(conversations, "readConversation");
      const entries = await decodedBy(async () =>
        expect((await rows.read()).row.steps).toHaveLength(2 * turn),
      );
      const told = await Promise.all(read.mock.results.map(({ value }) => value as ReturnType<typeof read>));
      // What the merged pieces of a thread repeat is only recognised.
      const isTold = ({ fromHistory }: Message): boolean => kind !== "thread" || fromHistory === undefined;
      return { entries, messages: told.flatMap((each) => each?.messages ?? []).filter(isTold).length };
    };
    const [early, late] = [await workOfTurn(5), await workOfTurn(200)];
    expect(early.messages).toBeGreaterThanOrEqual(4);
    expect(late.entries).toBeLessThanOrEqual(early.entries);
    expect(late.messages).toBeLessThanOrEqual(early.messages);
    expect(await rows.expectFreshRow()).toBeUndefined();
  }, 120_000);

  test("has kept readers only while somebody has it open", async () => {
    const { chat, rows } = await running(kind, 24);
    expect([rows.hasPoint, rows.readers.has(chat.id)]).toEqual([true, false]);
    using port = new LedgerPort(rows.call);
    await readWhole(port, [chat.id], { isShown: true });
    await rows.add(chat.next());
    expect(await rows.expectFreshRow()).toBeUndefined();
    expect(rows.readers.has(chat.id)).toBe(true);
    rows.readers.expire(600_000);
    expect([rows.hasPoint, rows.readers.has(chat.id)]).toEqual([true, false]);
  });

  test("loses its point with an erasure in any member, also during a reading", async () => {
    for (const at of [0, 1, -1]) {
      const { rows } = await running(kind, 4);
      const { members } = (await rows.read()).row;
      rows.readers.forget(["another"]);
      expect(rows.hasPoint).toBe(true);
      const reading = rows.read();
      rows.readers.forget([members.at(at) ?? members[0] ?? ""]);
      await reading;
      expect(rows.hasPoint).toBe(false);
    }
  });

  test("is read from its start after an erasure that it is not told of", async () => {
    const erased = await running(kind, 4);
    await erase(erased.rows.ledger, (await erased.rows.read()).row.members[1] ?? erased.chat.id, 1);
    expect(await erased.rows.expectFreshRow()).toBe("changed");
  });
});

describe("what the reader has learned from a closed turn", () => {
  const decoder = new TextDecoder();

  /** Each turn is a question and its answer. `rewrite` gets each payload, and the answers so far. */
  async function expectFreshRowsOf(
    kind: ChatKind,
    rewrite: (payload: string, answers: readonly Step[]) => unknown,
  ): Promise<void> {
    const chat = new ForkingChat(kind, 1);
    const rows = new Rows(chat.id);
    for (let turn = 0; turn < 5; turn += 1) {
      const arrivals = chat.next((steps) => [0, -1].flatMap((at) => steps.at(at) ?? []));
      const answers = chat.turns.flatMap(({ steps }) => steps.at(-1) ?? []);
      await rows.add(
        arrivals.map(([contextId, { key, payload, metadata }]) => [
          contextId,
          entryOf(key, rewrite(decoder.decode(payload), answers), metadata),
        ]),
      );
      if (turn > 0) await rows.expectFreshRow(`after turn ${turn}`);
      if (turn !== 1) continue;
      // A chat that is old by its own times gets its point with the second reading.
      await rows.read();
      expect(rows.hasPoint).toBe(true);
    }
  }

  test("holds for the name of a thread's only agent", () =>
    expectFreshRowsOf("thread", (payload, answers) => {
      const names = new Map(answers.map(({ id }, at) => [id, ["sales", "sales", "", "", "billing"][at]]));
      return JSON.parse(payload, (key, value: { id: string }) =>
        key === "kwargs" && names.get(value.id) ? { ...value, name: names.get(value.id) } : value,
      );
    }));

  test("holds for the member of an envelope that has the answer", () =>
    expectFreshRowsOf("traced", (payload, answers) =>
      JSON.parse(payload, (key, value: Record<string, unknown>) => {
        const { "gen_ai.output.messages": output, ...others } = key === "attributes" ? value : {};
        if (output === undefined || ![1, 5].includes(answers.length)) return value;
        return { ...others, "output.value": JSON.stringify({ spoken: answers.at(-1)?.text, mood: "calm" }) };
      }),
    ));

  test("holds for the member of a function's result that has the answer", () =>
    expectFreshRowsOf("traced", (payload, answers) =>
      JSON.parse(payload, (key, value: Record<string, unknown>) => {
        if (key !== "attributes" || !("session.id" in value)) return value;
        const spoken = [undefined, answers.at(-1)?.text, undefined, undefined, "Withheld"][
          answers.length - 1
        ];
        const result = spoken && { "output.value": JSON.stringify({ spoken, mood: "calm" }) };
        return { ...value, "openinference.span.kind": "AGENT", ...result };
      }),
    ));

  test("holds for the contexts that a trace has made it look at", () =>
    expectFreshRowsOf("traced", (payload, answers) =>
      JSON.parse(payload, (key, value: Record<string, unknown>) => {
        if (key !== "attributes") return value;
        if ("session.id" in value) return { ...value, "openinference.span.kind": "AGENT" };
        const isInner = answers.length === 3 && "gen_ai.input.messages" in value;
        return isInner ? { ...value, "session.id": "inner" } : value;
      }),
    ));
});

describe("a rule that compares distant turns", () => {
  type Json = Record<string, unknown>;

  /** `rewrite` gets each object in the payloads of a turn. It drops a span by returning undefined. */
  async function expectFreshRowsOf(
    kind: ChatKind,
    stepsOf: (steps: readonly Step[], turn: number) => readonly Step[],
    rewrite: (value: Json, turn: number, steps: readonly Step[]) => Json | undefined,
  ): Promise<void> {
    const chat = new ForkingChat(kind, 1);
    const rows = new Rows(chat.id);
    for (let turn = 0; turn < 6; turn += 1) {
      const arrivals = chat.next((steps) => stepsOf(steps, turn));
      const steps = chat.turns.at(-1)?.steps ?? [];
      await rows.add(
        arrivals.flatMap(([contextId, { key, payload, metadata }]): Arrival[] => {
          const json: unknown = JSON.parse(new TextDecoder().decode(payload), (_, value: unknown) =>
            value?.constructor === Object ? rewrite(value as Json, turn, steps) : value,
          );
          return json === undefined ? [] : [[contextId, entryOf(key, json, metadata)]];
        }),
      );
      await rows.expectFreshRow(`after turn ${turn}`);
      await rows.read();
    }
  }

  const withoutTools = (steps: readonly Step[]): Step[] => [0, -1].flatMap((at) => steps.at(at) ?? []);

  test("holds for an argument that is the question only if it changes", () => {
    const words = ["blue shoes", "red hats", "green coats", "blue shoes", "warm socks", "long scarves"];
    return expectFreshRowsOf(
      "traced",
      (steps, turn) =>
        withoutTools(steps).map((step, at) =>
          at === 0 ? { ...step, text: `Find this in the catalog:\n\n${words[turn]}\n\nBe brief.` } : step,
        ),
      (value, turn) =>
        "session.id" in value
          ? {
              ...value,
              "openinference.span.kind": "AGENT",
              "input.value": JSON.stringify({ wish: words[turn], page: 1 }),
            }
          : value,
    );
  });

  test("holds for a result that is a status only if it never changes", () =>
    expectFreshRowsOf("traced", withoutTools, (value, turn, steps) => {
      if (!("session.id" in value)) return value;
      const message = turn === 4 ? "Your request has been put off." : "Your request has been handled.";
      const result = JSON.stringify({ message, spoken: steps.at(-1)?.text });
      return { ...value, "openinference.span.kind": "AGENT", "output.value": result };
    }));

  test("holds for a tool's span without an id, which fits the request of an earlier turn", () =>
    expectFreshRowsOf(
      "traced",
      (steps, turn) => {
        const [question, answer] = withoutTools(steps) as [Step, ModelStep];
        const call = { id: `call_${turn}`, tool: "plans", input: { query: `plan ${turn}` } };
        const { timeMs } = question;
        return [
          question,
          { ...answer, id: crypto.randomUUID(), timeMs: timeMs + 1, text: "", call },
          {
            kind: "tool",
            id: crypto.randomUUID(),
            timeMs: timeMs + 600,
            text: `Found ${turn}`,
            call,
            hasFailed: false,
          },
          { ...answer, timeMs: timeMs + 1200 },
        ];
      },
      (value, turn) => {
        if (turn === 0 && value["name"] === "execute_tool plans") return undefined;
        const { "gen_ai.tool.call.id": id, ...others } = value;
        const query = `plan ${turn === 5 ? 0 : turn}`;
        return id === undefined
          ? value
          : { ...others, "gen_ai.tool.call.arguments": JSON.stringify({ query }) };
      },
    ));

  test("holds for the projects of one service", () =>
    expectFreshRowsOf("traced", withoutTools, (value, turn) => {
      if (!("service.name" in value)) return value;
      const project = ["default", "default", undefined, undefined, undefined, "desk"][turn];
      return { ...value, "openinference.project.name": project };
    }));

  test("holds for a human message with the name of a later node", async () => {
    const chat = new ForkingChat("thread", 1);
    const rows = new Rows(chat.id);
    for (let turn = 0; turn < 5; turn += 1) {
      const arrivals = chat.next(withoutTools).map(([contextId, { key, payload, metadata }]): Arrival => {
        const asked = chat.turns[0]?.steps[0]?.id;
        const json: unknown = JSON.parse(new TextDecoder().decode(payload), (name, value: Json) => {
          if (name === "kwargs" && value["id"] === asked) return { ...value, name: "critic" };
          return name === "versions_seen" && turn === 4 ? { ...value, critic: {} } : value;
        });
        const path = metadata["path"]?.replace("__start__", "intake");
        return [contextId, entryOf(key, json, { ...metadata, ...(path && { path }) })];
      });
      await rows.add(arrivals);
      await rows.expectFreshRow(`after turn ${turn}`);
      await rows.read();
    }
  });
});

describe("the open turns of a traced chat", () => {
  async function spansDecodedBy(rows: Rows): Promise<number> {
    using add = spyOn(TraceReader.prototype, "add");
    await rows.read();
    return add.mock.calls.filter(([{ key }]) => key === "span").length;
  }

  test("are decoded once, and again after three minutes without a reading", async () => {
    const { chat, rows } = await running("traced", 5);
    const arrivals = chat.next();
    const spans = arrivals.filter(([, { key }]) => key === "span");
    await rows.add(arrivals);
    expect([await spansDecodedBy(rows), await spansDecodedBy(rows)]).toEqual([spans.length, 0]);
    rows.readers.expire(600_000);
    expect(await spansDecodedBy(rows)).toBe(spans.length);
  });

  test("count the memory of spans without messages", async () => {
    const { chat, rows } = await running("traced", 5);
    const arrivals = chat.next();
    const [traceId = "", first] = arrivals.find(([, { key }]) => key === "span") ?? [];
    const parent = JSON.parse(new TextDecoder().decode(first?.payload)) as Record<string, unknown>;
    const queries = Array.from({ length: 200 }, (_, at): Arrival => {
      const ids = { spanId: String(at + 1).padStart(16, "0"), parentSpanId: parent["spanId"] };
      return [traceId, entryOf("span", { ...parent, ...ids, name: "SELECT", attributes: {} })];
    });
    await rows.add([...arrivals, ...queries]);
    expect(await rows.expectFreshRow()).toBeUndefined();
    expect(rows.readers.expire(600_000)).toBeGreaterThan(200 * queries.length);
  });

  test("go with an erasure in a closed turn, whose texts they repeat", async () => {
    const { chat, rows } = await running("traced", 5);
    rows.readers.forget((await rows.read()).row.members.slice(1, 2));
    expect(rows.readers.resumePoints.takeDecoded(chat.id)).toBeUndefined();
  });

  test("show no text of a span that another server has erased", async () => {
    const { rows } = await running("traced", 5);
    await erase(rows.ledger, (await rows.read()).row.members.at(-1) ?? "", 1);
    expect(await rows.expectFreshRow()).toBe("changed");
  });
});

test("the traces that rows read twice displace nothing in the ledger's cache", async () => {
  using nominate = spyOn(ReadCache.prototype, "nominate");
  const { chat } = await running("traced", 5);
  expect(new Set(nominate.mock.calls.map(([{ id }]) => id).filter((id) => !isFeedbackContext(id)))).toEqual(
    new Set([chat.id]),
  );
});
