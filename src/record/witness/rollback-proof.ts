/**
 * A witness's refusal is not signed, and proves nothing. The proof of a rollback is a checkpoint with the log's own signature that the
 * log lacks; witnesses serve the one that they have cosigned last.
 *
 * @module
 */

import { hash } from "node:crypto";
import { sameBytes } from "../../core/same-bytes.ts";
import type { CheckpointSigner, Integrity } from "../proofs/integrity.ts";
import { checkpointIn } from "../../core/tlog/checkpoint.ts";
import type { Witness } from "../../core/tlog/policy.ts";
import { get } from "./call-outsider.ts";

export interface ProofRequest {
  readonly origin: string;
  readonly signer: Pick<CheckpointSigner, "hasSigned">;
  readonly signal: AbortSignal;
}

/** Below the address of a witness: the monitoring prefix that tlog-witness allows, and that of this ledger. */
const monitoringPaths = ["", "/witness"];

/** Returns the checkpoint that a witness serves for `origin`, if this node has signed it. Never rejects. */
export async function fetchOwnCheckpoint(
  { url = "" }: Witness,
  { origin, signer, signal }: ProofRequest,
): Promise<string | undefined> {
  const originHash = hash("sha256", origin);
  const fetchFrom = async (path: string): Promise<string | undefined> => {
    const { body } = await get(`${url.replace(/\/+$/, "")}${path}/${originHash}/checkpoint`, signal);
    const note = body.toString();
    const isOwn = checkpointIn(note).origin === origin && signer.hasSigned(origin, note);
    return isOwn ? note : undefined;
  };
  const notes = await Promise.all(monitoringPaths.map((path) => fetchFrom(path).catch(() => undefined)));
  return notes.find((note) => note !== undefined);
}

/** Says how a checkpoint differs from the log of logs; undefined if the log has that state. Rejects with LedgerError. */
export async function differenceFromLog(
  note: string,
  integrity: Pick<Integrity, "treeHead">,
): Promise<string | undefined> {
  const { size, root } = checkpointIn(note);
  const head = await integrity.treeHead({ kind: "node" }, undefined, "rfc6962");
  if (size > head.size) return `has cosigned ${size} leaves, and the log has only ${head.size}`;
  const own = await integrity.treeHead({ kind: "node" }, BigInt(size), "rfc6962");
  return sameBytes(own.root, root) ? undefined : `has cosigned ${size} leaves that are not those of this log`;
}
