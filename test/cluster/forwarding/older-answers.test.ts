import { describe, expect, test } from "bun:test";
import * as fc from "fast-check";
import type { GetRequest } from "../../../src/record/ledger/ledger-api.ts";
import type { GetResult } from "../../../src/record/ledger/reader.ts";
import { completed } from "../../../src/cluster/forwarding/cluster-reads.ts";
import { append, appendBatch, ledgerWorld } from "../../support/ledger-world.ts";
import { sized } from "../../support/sized.ts";

const unset = { afterSequence: 0n, limit: 0, maxBytes: 0, minSequence: 0n, resumeToken: new Uint8Array() };
const keys = Array.from({ length: 60 }, (_, i) => (i % 9 === 0 ? "rare" : "often"));

/** An entry from the read cache has its encoding with it, and one from the store does not. */
function withoutCachedFields(result: GetResult): GetResult {
  const entries = result.entries.map(({ sequence, contentHash, wire }) => ({ sequence, contentHash, wire }));
  return { ...result, entries };
}

describe("an answer of a node that ignores newest_first and before_sequence", () => {
  test("becomes what was asked for, whatever that was", async () => {
    const { ledger } = ledgerWorld();
    await appendBatch(
      ledger,
      "c",
      keys.map((key) => ({ key })),
    );
    const fromOlder = async (request: GetRequest): Promise<GetResult> =>
      await ledger.get({ ...request, newestFirst: false, beforeSequence: 0n });
    const bound = fc.bigInt({ min: 0n, max: 62n });
    const asked = fc.record({
      afterSequence: bound,
      beforeSequence: bound,
      key: fc.constantFrom("", "rare", "often", "none"),
      limit: fc.nat({ max: 62 }),
      maxBytes: fc.constantFrom(0, 1, 900),
      newestFirst: fc.boolean(),
    });
    const cutAtEnd = {
      afterSequence: 25n,
      beforeSequence: 35n,
      key: "",
      limit: 0,
      maxBytes: 900,
      newestFirst: false,
    } as const;
    await fc.assert(
      fc.property(asked, async (parts) => {
        const request: GetRequest = { contextId: "c", ...unset, ...parts };
        const answer = await completed(request, await fromOlder(request), fromOlder);
        const expected = await ledger.get(request);
        // If max_bytes cuts the older node's answer at the end of the range, an empty page follows.
        if (answer.more && !expected.more && !request.newestFirst) {
          const next = { ...request, afterSequence: 0n, resumeToken: answer.resumeToken };
          const rest = await completed(next, await fromOlder(next), fromOlder);
          expect(rest).toMatchObject({ entries: [], more: false });
          expect(withoutCachedFields(answer)).toEqual(withoutCachedFields({ ...expected, more: true }));
        } else expect(withoutCachedFields(answer)).toEqual(withoutCachedFields(expected));
      }),
      { numRuns: sized(60, 150), examples: [[cutAtEnd]] },
    );
  });

  test("is refused if it is too large, and cut where it may be", async () => {
    const { ledger } = ledgerWorld();
    const payload = Buffer.alloc(4 * 1024 * 1024);
    for (let i = 0; i < 20; i += 1) await append(ledger, "c", { key: "k", payload });
    await append(ledger, "c", { key: "k" });
    const fromOlder = async (request: GetRequest): Promise<GetResult> =>
      await ledger.get({ ...request, newestFirst: false, beforeSequence: 0n });
    const asked = { contextId: "c", key: "", ...unset, newestFirst: true, limit: 20 };
    const first = await fromOlder({ ...asked, limit: 1 });
    await expect(completed(asked, first, fromOlder)).rejects.toThrow("over 67108864 bytes");
    const cut = { ...asked, maxBytes: 9 * 1024 * 1024 };
    const answer = await completed(cut, first, fromOlder);
    expect(withoutCachedFields(answer)).toEqual(withoutCachedFields(await ledger.get(cut)));
  });
});
