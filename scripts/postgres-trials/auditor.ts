/**
 * Takes checkpoints, evidence and proofs of growth at any server, and verifies them with the one key that it got at the beginning.
 * It must be asked for one audit of a log at a time, so that its checkpoints have an order.
 *
 * @module
 */

import { checkSignatures } from "../../src/client/check-signatures.ts";
import { verifyEvidence } from "../../src/client/evidence.ts";
import type { Hasher } from "../../src/core/hasher.ts";
import { loadHasher } from "../../src/hash/load-hasher.ts";
import { verifyConsistency } from "../../src/core/merkle/consistency-proof.ts";
import { type Checkpoint, parseCheckpoint } from "../../src/core/tlog/checkpoint.ts";
import { formatEvidence } from "../../src/core/tlog/evidence.ts";
import { matchKeys, parseNote } from "../../src/core/tlog/signed-note.ts";
import { formatVerifierKey, parseVerifierKey } from "../../src/core/tlog/verifier-key.ts";
import type { Call, Calls } from "./calls.ts";

export class Auditor {
  readonly #calls: Calls;
  readonly #hasher: Hasher;
  readonly #publicKey: Uint8Array;
  /** The last checkpoint of each origin. */
  readonly #notes = new Map<string, string>();

  private constructor(calls: Calls, hasher: Hasher, key: string) {
    this.#calls = calls;
    this.#hasher = hasher;
    this.#publicKey = parseVerifierKey(key, hasher).publicKey;
  }

  static async start(calls: Calls): Promise<Auditor> {
    const { verifierKeys } = await calls.pick().running.api.integrity.getVerifierKeys({ nodeLog: true });
    return new Auditor(calls, await loadHasher(), verifierKeys[0] ?? "");
  }

  /** Takes a checkpoint of a context, and evidence of one of its entries. */
  async audit(contextId: string): Promise<void> {
    const signed = await this.#ask(contextId, (api, options) =>
      api.integrity.getCheckpoint({ contextId }, options),
    );
    if (signed === undefined) return;
    await this.#take(contextId, signed.checkpoint);
    const index = Math.floor(Math.random() * Number(signed.treeSize));
    const request = { contextId, sequence: BigInt(index + 1), checkpoint: true };
    const entry = await this.#ask(contextId, (api, options) =>
      api.integrity.proveInclusion(request, options),
    );
    if (entry !== undefined) await this.#takeEvidence(contextId, index, entry);
  }

  /** Takes evidence that the log of logs has a context. A server may wait a second before it answers. */
  async auditLogOfLogs(contextId: string): Promise<void> {
    const head = await this.#ask(contextId, (api, options) =>
      api.integrity.proveContext({ contextId }, options),
    );
    if (head !== undefined) await this.#takeEvidence("", Number(head.proof?.leafIndex), head);
  }

  async #takeEvidence(
    contextId: string,
    index: number,
    { record, proof, checkpoint }: Evidence,
  ): Promise<void> {
    await this.#verify(contextId, async () => {
      const text = formatEvidence({ record, index, hashes: proof?.hashes ?? [], checkpoint });
      await verifyEvidence(text, {
        keys: [this.#keyOf(checkpointOf(checkpoint).origin)],
        hasher: this.#hasher,
      });
    });
    await this.#take(contextId, checkpoint);
  }

  async #take(contextId: string, note: string): Promise<void> {
    await this.#verify(contextId, async () => {
      const checkpoint = checkpointOf(note);
      const { origin, size, root } = checkpoint;
      const matched = matchKeys(parseNote(note), origin, [
        parseVerifierKey(this.#keyOf(origin), this.#hasher),
      ]);
      if (typeof matched === "string") throw new Error(matched);
      await checkSignatures(matched.signatures);
      this.#calls.history.checkpoints.push({ contextId, origin, size, root: root.toBase64() });
      const before = this.#notes.get(origin);
      this.#notes.set(origin, note);
      if (before !== undefined) await this.#requireGrowth(contextId, before, checkpoint);
    });
  }

  async #requireGrowth(contextId: string, knownCheckpoint: string, second: Checkpoint): Promise<void> {
    const first = checkpointOf(knownCheckpoint);
    if (first.size >= second.size) return;
    const log = { contextId, nodeLog: contextId === "" };
    const request = {
      ...log,
      firstSize: BigInt(first.size),
      secondSize: BigInt(second.size),
      knownCheckpoint,
    };
    const proof = await this.#ask(contextId, (api, options) =>
      api.integrity.proveConsistency(request, options),
    );
    if (proof === undefined || verifyConsistency({ first, second, hashes: proof.hashes }, this.#hasher))
      return;
    // The proof may be of a generation that has begun since.
    const now = await this.#ask(contextId, (api, options) => api.integrity.getVerifierKeys(log, options));
    if (now?.origin === second.origin)
      throw new Error(`${now.origin} has not only grown from ${first.size} to ${second.size}`);
  }

  async #verify(contextId: string, verify: () => Promise<void>): Promise<void> {
    this.#calls.history.proofs.push({ contextId, flaw: await verify().then(() => undefined, String) });
  }

  async #ask<T>(contextId: string, call: Call<T>): Promise<T | undefined> {
    return (await this.#calls.retried(contextId, call, { timeoutMs: 2000 })).answer;
  }

  #keyOf(origin: string): string {
    return formatVerifierKey(origin, this.#publicKey, this.#hasher);
  }
}

interface Evidence {
  readonly record: Uint8Array;
  readonly proof?: { readonly hashes: readonly Uint8Array[] } | undefined;
  readonly checkpoint: string;
}

function checkpointOf(note: string): Checkpoint {
  return parseCheckpoint(parseNote(note).text);
}
