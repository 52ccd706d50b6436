import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { ContextsReader, quickTiming } from "../../support/contexts-reader.ts";
import { nextTurn } from "../../support/ledger-clock.ts";
import { appendBatch, ledgerWorld } from "../../support/ledger-world.ts";
import { sized, sizedLimitMs } from "../../support/sized.ts";

const names = ["a", "a/1", "a/2", "a/3", "b"];

const step = fc.oneof(
  {
    weight: 5,
    arbitrary: fc.record({
      kind: fc.constant("append" as const),
      contextId: fc.constantFrom(...names),
      keys: fc.array(fc.constantFrom("x", "y"), { minLength: 1, maxLength: 5 }),
      bytes: fc.constantFrom(10, 10, 300_000),
    }),
  },
  { weight: 4, arbitrary: fc.record({ kind: fc.constant("take" as const), items: fc.nat({ max: 8 }) }) },
  { weight: 2, arbitrary: fc.constant({ kind: "turn" as const }) },
  { weight: 1, arbitrary: fc.constant({ kind: "cut" as const }) },
);

test(
  "every entry comes once and in order within its context, however slow the client and wherever it is cut off",
  async () => {
    await fc.assert(
      fc.property(
        fc.array(step, { maxLength: 40 }),
        fc.constantFrom("", "x"),
        fc.integer({ min: 1, max: 3 }),
        async (steps, key, waitingMax) => {
          const { ledger } = ledgerWorld();
          const expected = new Map<string, number[]>();
          const timing = { ...quickTiming, waitingMax, catchingUpMax: 2 };
          await using reader = new ContextsReader(ledger, { prefix: "a", key, timing });
          const received = (): string[] => reader.events.filter((event) => /^a[^ ]*:/.test(event));
          const appending: Promise<unknown>[] = [];
          const lengths = new Map<string, number>();
          for (const action of steps) {
            switch (action.kind) {
              case "append": {
                const { contextId, keys, bytes } = action;
                const payload = "x".repeat(bytes);
                appending.push(
                  appendBatch(
                    ledger,
                    contextId,
                    keys.map((one) => ({ key: one, payload })),
                  ),
                );
                for (const one of keys) {
                  const sequence = (lengths.get(contextId) ?? 0) + 1;
                  lengths.set(contextId, sequence);
                  if (key !== "" && one !== key) continue;
                  expected.set(contextId, [...(expected.get(contextId) ?? []), sequence]);
                }
                break;
              }
              case "take": {
                await Promise.all(appending);
                const wanted = [...expected]
                  .filter(([id]) => id.startsWith("a"))
                  .flatMap(([, all]) => all).length;
                for (let i = 0; i < action.items && received().length < wanted; i += 1) await reader.next();
                break;
              }
              case "turn":
                await nextTurn();
                break;
              case "cut":
                await reader.cut();
                break;
            }
          }
          await Promise.all(appending);
          expected.delete("b");
          const wanted = [...expected.values()].flat().length;
          while (received().length < wanted) await reader.next();
          for (const [contextId, sequences] of expected)
            expect(received().filter((event) => event.startsWith(`${contextId}:`))).toEqual(
              sequences.map((sequence) => `${contextId}:${sequence}`),
            );
          expect(received()).toHaveLength(wanted);
        },
      ),
      { numRuns: sized(100, 300) },
    );
  },
  sizedLimitMs(60_000),
);
