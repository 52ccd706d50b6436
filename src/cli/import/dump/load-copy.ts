/**
 * Sends one context as a snapshot, which the server stores whole or not at all.
 *
 * @module
 */

import type { Hasher } from "../../../core/hasher.ts";
import { joinBytes } from "../../../core/join-bytes.ts";
import { SnapshotWriter } from "../../../record/snapshots/format/snapshot-writer.ts";
import { createZstd } from "../../../system/decoders.ts";
import { loadInChunks, untilWithinRate } from "../../load-stream.ts";
import type { Session } from "../../session.ts";
import type { CopyTable } from "./copy-table.ts";

/** A larger snapshot is streamed, which takes a connection of its own. */
const messageBytesMax = 1024 * 1024;

export async function loadCopy(
  session: Session,
  table: CopyTable,
  contextId: string,
  hasher: Hasher,
): Promise<void> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of snapshotOf(table, contextId, hasher)) {
    bytes += chunk.length;
    if (bytes > messageBytesMax) break;
    chunks.push(chunk);
  }
  if (bytes <= messageBytesMax)
    await session.client.load(contextId, joinBytes(chunks), { signal: session.signal });
  else
    await untilWithinRate(session, () =>
      loadInChunks(session, { contextId }, snapshotOf(table, contextId, hasher)),
    );
}

async function* snapshotOf(
  table: CopyTable,
  contextId: string,
  hasher: Hasher,
): AsyncGenerator<Uint8Array, void> {
  const damaged = (sequence: number): Error =>
    new Error(`the copy of ${contextId}@${sequence} is too large, or damaged`);
  const writer = new SnapshotWriter({
    contextId,
    createdAtNs: BigInt(Date.now()) * 1_000_000n,
    hasher,
    damaged,
  });
  const zstd = createZstd();
  async function* compressed(blocks: readonly Uint8Array[]): AsyncGenerator<Uint8Array, void> {
    for (const block of blocks) yield* writer.compressed(await zstd.compress(block), block.length);
  }
  yield* writer.begin();
  for (const row of table.rows(contextId)) {
    const blocks = writer.add([row]);
    if (blocks.length > 0) yield* compressed(blocks);
  }
  yield* compressed(writer.rest());
  yield* writer.finish().chunks;
}
