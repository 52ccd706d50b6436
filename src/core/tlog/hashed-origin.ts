/**
 * The origin under which witnesses cosign one context: `<ledger name>:context:<hash>[@<generation>]`. The ledger name is `--log-name`.
 * No node name and no key is part of it, so all servers of a ledger meet the same state at a witness.
 *
 * @module
 */

import type { SingleHasher } from "../hasher.ts";
import { hex } from "../hex.ts";
import { encodeUtf8 } from "../utf8.ts";
import { firstGeneration, isAboveItsLog, nodeOrigin, parseNodeOrigin } from "./origin.ts";

export interface HashedOrigin {
  readonly ledgerName: string;
  /** In hexadecimal. */
  readonly hash: string;
  readonly generation: number;
}

export function hashedOrigin(
  ledgerName: string,
  contextId: string,
  generation: number,
  hasher: SingleHasher,
): string {
  const hash = hasher.sha256(encodeUtf8(`converge-ledger/context-origin/v1\n${ledgerName}\n${contextId}`));
  return nodeOrigin(`${ledgerName}:context:${hex(hash)}`, generation);
}

/** Returns undefined unless `origin` is written exactly as {@link hashedOrigin} writes one. */
export function parseHashedOrigin(origin: string): HashedOrigin | undefined {
  const [, name, hash, suffix = ""] = /^([^:@]+):context:([0-9a-f]{64})(@\d+)?$/.exec(origin) ?? [];
  if (name === undefined || hash === undefined) return undefined;
  const log = parseNodeOrigin(name + suffix);
  return log && { ledgerName: log.logName, hash, generation: log.generation };
}

/** Returns the ledger name in the origin of a log of logs, which is all before the node name; undefined if there is none. */
export function ledgerNameOf(logOrigin: string): string | undefined {
  return /^(.+)\/[^/]+$/.exec(parseNodeOrigin(logOrigin)?.logName ?? "")?.[1];
}

/** Tells if a context began again in a way that the auditor's keys do not show. Witnesses begin again with each hashed origin. */
export function beganAgain(generation: number, origin: string): boolean {
  const hashed = parseHashedOrigin(origin);
  return hashed === undefined ? isAboveItsLog(generation, origin) : hashed.generation > firstGeneration;
}
