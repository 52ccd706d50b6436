/** Traces that were stored, and not listed. */

import { describe, expect, spyOn, test } from "bun:test";
import { type RepairParts, repairPointers } from "../../src/answers/pointers/repair-pointers.ts";
import { checkTiming, type TraceCheckParts, TraceChecks } from "../../src/answers/pointers/trace-checks.ts";
import { createReceiver } from "../../src/api/otel/receive.ts";
import { refused } from "../../src/core/reasons.ts";
import type { ScheduleState } from "../../src/record/erasure/context-schedule.ts";
import { getDefaults } from "../../src/record/ledger/ledger-api.ts";
import { attributes, newId, span, spansOf } from "../adapters/otel/requests.ts";
import { input, ledgerWorld } from "../support/ledger-world.ts";
import { openPass } from "../support/open-pass.ts";

const { signal } = new AbortController();
const lists = ["otel/shop", "otel/shop/a"];

function world(
  mayAppend: RepairParts["mayAppend"] = async () => undefined,
  refusal = refused("NO_HOME", "its node is down"),
) {
  const { ledger } = ledgerWorld();
  const interrupted: string[] = [];
  const parts: RepairParts = {
    ledger,
    erasures: ledger.erasures,
    mayAppend,
    onInterrupted: (ids) => void interrupted.push(...ids),
  };
  const receive = createReceiver(1, { warn() {} }, parts);
  return {
    ledger,
    interrupted,
    repair: (traceId: string) => repairPointers(parts, traceId, signal),
    pointers: () =>
      Array.fromAsync(
        lists,
        async (contextId) => (await ledger.get({ ...getDefaults, contextId, key: "trace" })).entries.length,
      ),
    /** Exports a turn whose appends to `failing` fail, and returns its trace. */
    async send(failing: readonly string[], author?: string, service = "shop"): Promise<string> {
      const appendBatch = ledger.appendBatch.bind(ledger);
      using _ = spyOn(ledger, "appendBatch").mockImplementation(async (contextId, inputs, terms) => {
        if (failing.includes(contextId)) throw refusal;
        return await appendBatch(contextId, inputs, { ...terms, author });
      });
      const id = newId();
      const body = spansOf(service, [span(id, "turn", attributes({ "session.id": "a" }))]);
      const request = new Request("http://localhost/v1/traces", {
        method: "POST",
        body,
        headers: { "content-type": "application/json" },
      });
      await receive(request, "/v1/traces", openPass(ledger)).catch(() => {});
      return `otel/traces/${id}`;
    },
  };
}

describe("a repair", () => {
  test.each([[lists], [["otel/shop/a"]], [["otel/shop"]]])(
    "adds the pointers that %j have missed, once",
    async (failing) => {
      const { send, repair, pointers, interrupted } = world();
      expect(await repair(await send([]))).toBe(0);
      const traceId = await send(failing);
      expect(interrupted).toEqual([traceId]);
      expect([await repair(traceId), await repair(traceId), await pointers()]).toEqual([
        failing.length,
        0,
        [2, 2],
      ]);
    },
  );

  test("is asked for if a quota has refused a pointer, although the export is answered", async () => {
    const { send, repair, interrupted } = world(undefined, refused("QUOTA_EXCEEDED", "the prefix is full"));
    await send([]);
    const traceId = await send(["otel/shop/a"]);
    expect(interrupted).toEqual([traceId]);
    expect(await repair(traceId)).toBe(1);
  });

  test("does not bring back a conversation that was erased since", async () => {
    const { ledger, send, repair, pointers } = world();
    await send([]);
    const traceId = await send(lists);
    const all = { from: undefined, to: undefined, by: "", reason: "", idempotencyKey: "" };
    await ledger.erasures.erase({ ...all, contextId: "otel/shop/a" }, signal);
    await repair(traceId);
    expect(await pointers()).toEqual([2, 0]);
  });

  test("does not bring it back under another service", async () => {
    const { ledger, send, repair } = world();
    await send([]);
    const traceId = await send(["otel/billing", "otel/billing/a"], undefined, "billing");
    const all = { from: undefined, to: undefined, by: "", reason: "", idempotencyKey: "" };
    await ledger.erasures.erase({ ...all, contextId: "otel/shop/a" }, signal);
    await repair(traceId);
    expect((await ledger.get({ ...getDefaults, contextId: "otel/billing/a" })).entries).toEqual([]);
  });

  test("lists only what the sender could have listed", async () => {
    const { send, repair } = world(async (author) => ({ exporter: true, intruder: false })[author]);
    await send([], "person");
    const repaired = await Array.fromAsync(["exporter", "intruder", "person", "stranger"], async (author) =>
      repair(await send(lists, author)),
    );
    expect(repaired).toEqual([2, 0, 2, 0]);
  });
});

describe("the checks of traces", () => {
  function checked(isMine?: TraceCheckParts["isMine"]) {
    const { ledger, store } = ledgerWorld();
    const state = {
      nowMs: 0,
      saved: undefined as ScheduleState | undefined,
      repaired: [] as string[],
      isDown: false,
      unreadable: "",
    };
    const start = (): TraceChecks =>
      new TraceChecks({
        store,
        isMine,
        clock: { monotonicMs: () => state.nowMs },
        saved: { load: async () => state.saved, save: async (_, saved) => void (state.saved = saved) },
        async repair(traceId) {
          if (state.isDown) throw refused("NO_HOME", "its node is down");
          if (traceId === state.unreadable) throw new RangeError("a reader has failed");
          state.repaired.push(traceId);
        },
      });
    return {
      state,
      start,
      async store(entries = 1, traceId = `otel/traces/${newId()}`): Promise<string> {
        for (let left = entries; left > 0; left -= 500)
          await ledger.appendBatch(
            traceId,
            Array.from({ length: Math.min(left, 500) }, () => input()),
            { minCopies: 0 },
          );
        return traceId;
      },
      /** Returns the traces that the rounds after so long have repaired. */
      async after(checks: TraceChecks, ms: number): Promise<string[]> {
        state.nowMs += ms;
        while ((await checks.round(signal)) < checkTiming.roundMs);
        return state.repaired.splice(0);
      },
    };
  }

  test("of a server alone take what an earlier process has stored, and failed exports until they succeed", async () => {
    const { state, start, store, after } = checked();
    const earlier = await store(5000);
    const checks = start();
    expect(await after(checks, 0)).toEqual([earlier]);
    const [, failed] = [await store(), await store()];
    checks.suspect([failed]);
    state.isDown = true;
    expect(await after(checks, checkTiming.saveMs)).toEqual([]);
    expect(await after(start(), 0)).toEqual([]);
    expect(state.saved).toBeUndefined();
    state.isDown = false;
    expect(await after(checks, checkTiming.saveMs)).toEqual([failed]);
    const last = await store();
    expect(await after(start(), 0)).toEqual([last]);
  });

  test("of a server alone leave out what it has stored before the first round, unless the trace is older", async () => {
    const { start, store, after } = checked();
    const [earlier, continued] = [await store(), await store()];
    const checks = start();
    await checks.noteStart();
    await store(1, continued);
    await store();
    expect(await after(checks, checkTiming.roundMs)).toEqual([earlier, continued]);
  });

  test("of a server that has stopped in order are not repeated, unless an export was running or has failed", async () => {
    const { start, store, after } = checked();
    const stopped = async (during: (checks: TraceChecks, traceId: string) => unknown): Promise<string> => {
      const checks = start();
      await after(checks, 0);
      const traceId = await store(5000);
      during(checks, traceId);
      await checks.saveAtStop();
      return traceId;
    };
    await stopped((checks) => checks.beginExport()[Symbol.dispose]());
    expect(await after(start(), 0)).toEqual([]);
    const running = await stopped((checks) => checks.beginExport());
    expect(await after(start(), 0)).toEqual([running]);
    const failed = await stopped((checks, traceId) => checks.suspect([traceId]));
    expect(await after(start(), 0)).toEqual([running, failed]);
  });

  test("go on past a trace that always fails", async () => {
    const { state, start, store, after } = checked();
    state.unreadable = await store();
    const later = await store();
    const checks = start();
    for (let round = 0; round < 2; round += 1) await after(checks, checkTiming.saveMs).catch(() => {});
    expect(state.repaired).toEqual([later]);
  });

  test("remember a bounded number of failed exports, and find the others in the commit order", async () => {
    const { start, store, after } = checked();
    const checks = start();
    await checks.noteStart();
    await after(checks, 0);
    const stored = await store();
    checks.suspect([...Array.from({ length: 150_000 }, (_, at) => `otel/traces/${at}`), stored]);
    const repaired = [...(await after(checks, checkTiming.roundMs)), ...(await after(checks, 0))];
    expect([repaired.length, repaired.at(-1)]).toEqual([100_001, stored]);
  });

  test("among servers take a share, also the one that falls to this server when another has crashed", async () => {
    const mine = new Set<string>();
    const { start, store, after } = checked(async (traceId) => mine.has(traceId));
    const checks = start();
    await after(checks, 0);
    const [own, inherited] = [await store(), await store(), await store()];
    mine.add(own);
    expect([await after(checks, 0), await after(checks, checkTiming.firstLookMs)]).toEqual([[], [own]]);
    mine.add(inherited);
    expect(await after(checks, checkTiming.lastLookMs)).toEqual([inherited]);
  });
});
