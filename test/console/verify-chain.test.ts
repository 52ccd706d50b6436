import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { generationsIn } from "../../console/verify/generations.ts";
import { verdictOf } from "../../console/verify/verdict.ts";
import { defined } from "../../src/core/defined.ts";
import { isChain } from "../../src/core/tlog/chain-file.ts";
import { chainCases, type ChainOptions, wholeText } from "../chains/chain-cases.ts";
import { nodeKeys, policy } from "../chains/signed-ledger.ts";

const key = nodeKeys.join("\n");

function linesOf(accepted: ChainOptions["accept_generation"]): string {
  return typeof accepted === "object"
    ? Object.entries(accepted)
        .map(([id, generation]) => `${id}@${generation}\n`)
        .join("")
    : String(accepted ?? "");
}

const outcomes: Readonly<Record<string, string>> = {
  CHAIN_INCOMPLETE: "incomplete",
  GENERATION_NOT_ACCEPTED: "refused",
  CONTEXT_NOT_COSIGNED: "refused",
  "EVIDENCE_MISMATCH key": "not checked",
};

test.each(chainCases.filter(({ text }) => isChain(text)))(
  "as for the command: $name",
  async ({ text, options, verdict }) => {
    const found = await verdictOf(
      {
        evidence: new Blob([text]),
        key: options.policy ?? options.keys?.join("\n") ?? "",
        payload: options.payload ?? "",
      },
      {
        generations: linesOf(options.accept_generation),
        ...defined({
          acceptIncomplete: options.accept_incomplete,
          requireCosignedContext: options.require_cosigned_context,
        }),
      },
    ).catch(() => ({ kind: "not checked" }) as const);
    const outcome = found?.kind === "chain" && !found.isAccepted ? "incomplete" : found?.kind;
    expect<string | undefined>(outcome).toBe(
      "refused" in verdict ? (outcomes[verdict.refused] ?? "mismatch") : "chain",
    );
  },
);

test("a chain may be larger than other evidence, up to its own limit", async () => {
  const padded = (bytes: number): Blob => new Blob([wholeText, "x".repeat(bytes)]);
  expect((await verdictOf({ evidence: padded(2 ** 21), key }))?.kind).toBe("mismatch");
  await expect(verdictOf({ evidence: padded(2 ** 26), key })).rejects.toThrow("larger than 64 MiB");
});

test.each([
  ["needs a policy", key, { generations: "2" }],
  ["needs a policy", key, { requireCosignedContext: true }],
  ["must be N or CONTEXT@N", policy, { generations: "any" }],
  ["must be N or CONTEXT@N", policy, { generations: "0" }],
  ["one accepted generation", policy, { generations: "2\na@2" }],
  ["one accepted generation", policy, { generations: "a@2\na@3" }],
])("a choice is refused: %s", async (message, key, choices) => {
  await expect(verdictOf({ evidence: wholeText, key }, choices)).rejects.toThrow(message);
});

test("generations are read as they were written", async () => {
  const id = fc.string({ unit: fc.constantFrom("a", "7", "@", " ", "/", "é"), minLength: 1 });
  const generation = fc.integer({ min: 1 });
  await fc.assert(
    fc.property(fc.oneof(generation, fc.dictionary(id, generation, { minKeys: 1 })), (accepted) => {
      expect(generationsIn(linesOf(accepted))).toEqual(accepted);
    }),
    { seed: 36 },
  );
});
