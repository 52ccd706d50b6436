/**
 * The log of logs in an export. Witnesses see only that it grows, so it could hold two histories of one context.
 *
 * @module
 */

import { open } from "node:fs/promises";
import { asError } from "../../core/errors.ts";
import { packHashes } from "../../core/hasher.ts";
import { hex } from "../../core/hex.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import { emptyFrontier, frontierRoot } from "../../core/merkle/frontier.ts";
import type { Checkpoint } from "../../core/tlog/checkpoint.ts";
import { recordsOfBundle } from "../../core/tlog/entry-bundle.ts";
import { leafHash } from "../../core/tlog/evidence.ts";
import { type HeadRecord, parseHeadRecord } from "../../core/tlog/records.ts";
import { formatTilePath, tileWidth } from "../../core/tlog/tile-path.ts";
import { escapeText } from "../text.ts";
import type { DiskTree } from "./disk-tree.ts";
import type { Job } from "./entries.ts";
import { headLine, parseHeadLine } from "./lines.ts";
import { mismatch } from "./mismatch.ts";

const fileName = "node-log.jsonl";
const bundleTimeoutMs = 60_000;

/** Writes all records below a checkpoint. Returns the largest size that they give the context in the generation of `head`. */
export async function writeNodeLog(job: Job, checkpoint: Checkpoint, head: HeadRecord): Promise<number> {
  const { session, hasher, folder } = job;
  const { origin } = await session.client.integrity.verifierKeys(
    { nodeLog: true },
    { signal: session.signal },
  );
  if (origin !== checkpoint.origin)
    throw mismatch(
      "node",
      `the evidence is signed by the node ${escapeText(checkpoint.origin)}, and this server has the log of ${escapeText(origin)}`,
      `give the address of ${escapeText(checkpoint.origin)} as --url`,
    );
  await using file = await folder.create(fileName);
  const log = `node${/@\d+$/.exec(origin)?.[0] ?? ""}`;
  let frontier = emptyFrontier;
  let largest = head.size;
  for (let index = 0; index * tileWidth < checkpoint.size; index += 1) {
    const width = Math.min(tileWidth, checkpoint.size - index * tileWidth);
    const records = await readBundle(
      job,
      `/tlog/${log}/${formatTilePath({ kind: "entries", index, width })}`,
    );
    const leaves = packHashes(records.map((record) => leafHash(record, hasher)));
    frontier = hasher.extend(frontier, leaves, "rfc6962");
    const heads = records.map((record) => parseHeadRecord(record));
    for (const { contextId, generation, size } of heads)
      if (contextId === head.contextId && generation === head.generation) largest = Math.max(largest, size);
    await file.add(heads.map(headLine).join(""));
  }
  if (
    frontier.size !== checkpoint.size ||
    !sameBytes(frontierRoot(frontier, "rfc6962", hasher), checkpoint.root)
  )
    throw mismatch("node-log", "the records of the log of logs do not have the root that was signed");
  await file.end();
  return largest;
}

async function readBundle({ session }: Job, path: string): Promise<Uint8Array[]> {
  const failed = (why: string): Error => new Error(`cannot read ${path}: ${escapeText(why)}`);
  const signal = AbortSignal.any([session.signal, AbortSignal.timeout(bundleTimeoutMs)]);
  const response = await session.credentials
    .fetch(`${session.url.replace(/\/$/, "")}${path}`, { signal, redirect: "manual" })
    .catch((error: unknown) => Promise.reject(failed(asError(error).message)));
  if (!response.ok) {
    if (response.status === 403) throw failed("--with-node-log needs the scope read:*");
    throw failed(`status ${response.status}, ${(await response.text()).trim().slice(0, 300)}`);
  }
  return recordsOfBundle(new Uint8Array(await response.arrayBuffer()));
}

/** Throws if a record of the context is no beginning of `entries`. Those of earlier generations are counted instead. */
export async function checkHeads(
  { folder, session }: Job,
  head: HeadRecord,
  entries: DiskTree,
): Promise<number> {
  await using file = await open(folder.draft(fileName));
  let superseded = 0;
  for await (const line of file.readLines({ autoClose: false })) {
    session.signal.throwIfAborted();
    const other = parseHeadLine(line);
    if (other.contextId !== head.contextId || entries.has(other)) continue;
    if (other.generation >= head.generation)
      throw mismatch(
        "history",
        `the log of logs has a second history of the context, with the root ${other.size}:${hex(other.root)}`,
        "keep the checkpoint and the tiles of /tlog/node: they prove it",
      );
    superseded += 1;
  }
  return superseded;
}
