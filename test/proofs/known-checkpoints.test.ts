import { describe, expect, test } from "bun:test";
import { checkpointBody } from "../../src/core/tlog/checkpoint.ts";
import { formatNote } from "../../src/core/tlog/signed-note.ts";
import type { LogName } from "../../src/record/proofs/integrity.ts";
import { appendMany, factsOf, type LedgerWorld, ledgerWorld } from "../support/ledger-world.ts";

const context: LogName = { kind: "context", contextId: "c" };
const node: LogName = { kind: "node" };
const other = new Uint8Array(32).fill(7);

/** Returns a signed checkpoint, which is by whose name is `signer`. */
function noteOf(origin: string, size: number, root: Uint8Array, signer = origin): string {
  const signature = { name: signer, keyId: 1, signature: new Uint8Array(64) };
  return formatNote(checkpointBody({ origin, size, root }), [signature]);
}

async function filled(): Promise<LedgerWorld & { readonly root: Uint8Array }> {
  const world = ledgerWorld();
  await appendMany(world.ledger, "c", 5);
  const { root } = await world.ledger.integrity.treeHead(context, undefined, "rfc6962");
  return { ...world, root };
}

const lost = { code: "DATA_LOSS", reason: "SIGNED_HISTORY_CHANGED" };

describe("a checkpoint that a client shows", () => {
  test("changes nothing if it fits, is of an ended generation, of another log, or not signed here", async () => {
    const { ledger, signer, root } = await filled();
    for (const note of [
      noteOf("test.local/n1/c", 5, root),
      noteOf("test.local/n2/c", 9, other),
      noteOf("test.local/n1/d", 9, other),
      noteOf("test.local/n1/c", 9, other, "test.local/n2/c"),
    ])
      expect(await ledger.integrity.consistency(context, 2n, undefined, note)).toMatchObject({
        first: { size: 2 },
        second: { size: 5 },
      });
    expect(signer.contradictions).toBe(0);
    expect(await ledger.integrity.checkpoint(context)).toMatchObject({ size: 5 });
  });

  test.each([
    ["larger", 9],
    ["of the same size", 5],
    ["smaller", 2],
  ])(
    "and that is %s, with another root, ends signing under that name, also after a restart",
    async (_, size) => {
      const { ledger, signer, store, clock } = await filled();
      const note = noteOf("test.local/n1/c", size, other);
      const shown = ledger.integrity.consistency(context, 0n, undefined, note);
      expect(await factsOf(shown)).toMatchObject({ ...lost, sequence: size });
      expect(signer.contradictions).toBe(1);
      await appendMany(ledger, "c", 10);
      expect(await factsOf(ledger.integrity.checkpoint(context))).toMatchObject(lost);
      const later = ledgerWorld({ store, clock });
      expect(await factsOf(later.ledger.integrity.checkpoint(context))).toMatchObject(lost);
      expect([...signer.signed, ...later.signer.signed]).toEqual([]);
    },
  );

  test("and that is of a later generation ends the one that the ledger is in", async () => {
    const { ledger, root } = await filled();
    const shown = ledger.integrity.consistency(context, 0n, undefined, noteOf("test.local/n1/c@3", 5, root));
    expect(await factsOf(shown)).toMatchObject(lost);
    expect(await ledger.integrity.checkpoint(context)).toMatchObject({
      origin: "test.local/n1/c@3",
      size: 5,
    });
  });

  test("may be of the log of logs", async () => {
    const { ledger } = await filled();
    await ledger.updateNodeLog();
    const shown = ledger.integrity.consistency(node, 0n, undefined, noteOf("test.local/n1", 1, other));
    expect(await factsOf(shown)).toMatchObject(lost);
    await appendMany(ledger, "d", 1);
    expect(await factsOf(ledger.updateNodeLog())).toMatchObject(lost);
  });
});
