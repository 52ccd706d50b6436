import { expect, test } from "bun:test";
import { readFailure } from "../../src/client/failure.ts";
import { limits } from "../../src/core/limits.ts";
import type { ContextOutcome } from "../../src/record/witness/context-cosigning.ts";
import { ContextRequests } from "../../src/record/witness/context-requests.ts";
import { LedgerClock } from "../support/ledger-clock.ts";

interface World {
  readonly clock: LedgerClock;
  /** The contexts for which the witnesses were asked. Each answer has one entry more than the one before. */
  readonly asked: readonly string[];
  /** Resolves with the cosigned size, or the reason of the refusal. */
  readonly call: (contextId: string, size: number, caller?: string) => Promise<number | string>;
}

function world(kind: "cosigned" | "away" = "cosigned"): World {
  const clock = new LedgerClock();
  const asked: string[] = [];
  const cosign = async (contextId: string): Promise<ContextOutcome> => {
    const checkpoint = {
      size: asked.push(contextId),
      root: new Uint8Array(),
      origin: "",
      note: "",
      policy: "",
    };
    return kind === "cosigned" ? { kind, checkpoint } : { kind, answers: [] };
  };
  const requests = new ContextRequests({ contexts: { cosign }, clock });
  const call: World["call"] = (contextId, size, id = "") =>
    requests.cosign(contextId, size, { id }).then(
      (checkpoint) => checkpoint.size,
      (error: unknown) => readFailure(error).reason,
    );
  return { clock, asked, call };
}

test("calls for one context share an answer, and a newer entry waits a second", async () => {
  const { clock, asked, call } = world();
  const sizes = Promise.all([1, 1, 2, 2, 1].map((size) => call("orders", size)));
  await clock.advance(1000);
  expect(asked).toHaveLength(1);
  await clock.advance(100);
  expect(await sizes).toEqual([1, 1, 2, 2, 2]);
});

test("a failure is not tried again within a second", async () => {
  const { clock, asked, call } = world("away");
  for (const expected of [1, 1, 2]) {
    const reason = call("orders", 1);
    await clock.advance(600);
    expect([await reason, asked.length]).toEqual(["QUORUM_NOT_MET", expected]);
  }
});

test("a reader of many contexts gets 40 a second, and makes room for another reader", async () => {
  const { clock, asked, call } = world();
  const flood = Array.from({ length: limits.cosigningsWaitingMax + 10 }, (_, at) =>
    call(`c${at}`, 1, "greedy"),
  );
  const modest = call("orders", 1, "modest");
  await clock.advance(1000);
  expect(asked).toHaveLength(40);
  await clock.advance(6000);
  expect(await modest).toBeNumber();
  expect((await Promise.all(flood)).filter((outcome) => outcome === "COSIGNINGS_TOO_MANY")).toHaveLength(11);
  expect(asked).toHaveLength(limits.cosigningsWaitingMax);
});
